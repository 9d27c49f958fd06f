//! Parses expressions, from the loosest operator to the tightest.

use super::classes::NOT_AT_TOP;
use super::{Form, Parsed, Parser};
use crate::js::builtins::instead_of;
use crate::js::lexer::TokenKind;
use crate::js::operators::{Binary, Logical, Unary};
use crate::js::syntax::{ExprId, ExprKind, Pattern, Update};
use crate::js::value::Value;

impl Parser<'_> {
    pub(super) fn expression(&mut self) -> Parsed<ExprId> {
        let start = self.at;
        let mut left = self.assignment()?;
        while self.eat(",") {
            let right = self.assignment()?;
            left = self.add(start, ExprKind::Sequence(left, right));
        }
        Ok(left)
    }

    pub(super) fn assignment(&mut self) -> Parsed<ExprId> {
        self.nested(|parser| {
            let start = parser.at;
            let kind = match (parser.peek(), parser.after_brackets()) {
                _ if parser.is_arrow_at(start) => ExprKind::Function(parser.function(Form::Arrow, false)?),
                _ if parser.is_at_async() && parser.is_arrow_at(start + 1) => {
                    parser.advance();
                    ExprKind::Function(parser.function(Form::Arrow, true)?)
                }
                ("[" | "{", "=") => {
                    let pattern = parser.pattern(None)?;
                    parser.expect("=")?;
                    ExprKind::Assign(pattern, parser.assignment()?)
                }
                _ => return parser.binary(0).and_then(|left| parser.after_operand(start, left)),
            };
            Ok(parser.add(start, kind))
        })
    }

    fn is_arrow_at(&self, token: usize) -> bool {
        match self.after[token] {
            Some(after) => self.text_at(token) == "(" && self.text_at(after) == "=>",
            None => self.tokens[token].kind == TokenKind::Word && self.text_at(token + 1) == "=>",
        }
    }

    /// Parses the rest of a conditional or an assignment that begins with `left`, if one follows.
    fn after_operand(&mut self, start: usize, left: ExprId) -> Parsed<ExprId> {
        let operator = self.peek().strip_suffix('=');
        let kind = if self.eat("?") {
            let then = self.assignment()?;
            self.expect(":")?;
            ExprKind::Conditional([left, then, self.assignment()?])
        } else if let Some(operator) = operator {
            let target = self.target(left)?;
            self.advance();
            let right = self.assignment()?;
            match (Binary::named(operator), Logical::named(operator)) {
                (Some((binary, _)), _) => ExprKind::Update(Update::Binary(binary, right), target),
                (_, Some((logical, _))) => ExprKind::Update(Update::Logical(logical, right), target),
                _ => ExprKind::Assign(Pattern::Target(target), right),
            }
        } else {
            return Ok(left);
        };
        Ok(self.add(start, kind))
    }

    /// Parses operators that bind tighter than `loosest`.
    fn binary(&mut self, loosest: u8) -> Parsed<ExprId> {
        let start = self.at;
        let is_unary = Unary::named(self.peek()).is_some() || self.peek() == "await";
        let mut left = self.unary()?;
        loop {
            let (binary, logical) = (Binary::named(self.peek()), Logical::named(self.peek()));
            let rank = binary.map(|(_, rank)| rank).or(logical.map(|(_, rank)| rank));
            let Some(rank) = rank.filter(|&rank| rank > loosest) else { return Ok(left) };
            let is_power = self.advance() == "**";
            if is_power && is_unary {
                return self.error("put the left side of `**` in parentheses");
            }
            // `**` groups from the right.
            let right = self.nested(|parser| parser.binary(rank - u8::from(is_power)))?;
            let kind = match (binary, logical) {
                (Some((binary, _)), _) => ExprKind::Binary(binary, left, right),
                (_, Some((logical, _))) if !self.mixes(logical, left) && !self.mixes(logical, right) => {
                    ExprKind::Logical(logical, left, right)
                }
                _ => return self.error("`??` beside `||` or `&&` needs parentheses"),
            };
            left = self.add(start, kind);
        }
    }

    fn mixes(&self, operator: Logical, operand: ExprId) -> bool {
        let is_nullish = |operator| operator == Logical::Nullish;
        matches!(self.program.expressions[operand].kind, ExprKind::Logical(other, ..) if is_nullish(other) != is_nullish(operator))
    }

    fn unary(&mut self) -> Parsed<ExprId> {
        let (start, sign) = (self.at, self.peek());
        let count = |sign, is_prefix| Update::Count { by: if sign == "++" { 1.0 } else { -1.0 }, is_prefix };
        let kind = if sign == "await" {
            self.wait()?
        } else if Unary::named(sign).is_some() || matches!(sign, "++" | "--" | "delete") {
            self.advance();
            let operand = self.nested(Self::unary)?;
            match (Unary::named(sign), &self.program.expressions[operand].kind) {
                (Some(unary), _) => ExprKind::Unary(unary, operand),
                _ if sign == "delete" && self.text_at(self.at - 1).starts_with('#') => {
                    return self.error("a private field cannot be deleted. Set it to null");
                }
                (_, ExprKind::Member { .. }) if sign == "delete" => ExprKind::Delete(operand),
                _ if sign == "delete" => {
                    return self.error("`delete` takes a field, as in `delete votes[from]`");
                }
                _ => ExprKind::Update(count(sign, true), self.target(operand)?),
            }
        } else {
            let operand = self.chain()?;
            if !matches!(self.peek(), "++" | "--") || self.token().is_first_in_line {
                return Ok(operand);
            }
            let target = self.target(operand)?;
            ExprKind::Update(count(self.advance(), false), target)
        };
        Ok(self.add(start, kind))
    }

    fn wait(&mut self) -> Parsed<ExprKind> {
        match self.current_function() {
            0 => self.error("the top level cannot `await`. Write `async function main() { … }`, and call it"),
            function if !self.program.functions[function].is_async => {
                self.error("`await` needs `async` before its function, as in `async (call) => …`")
            }
            _ if !self.may_wait => self.error(
                "`await` cannot stand in a pattern, a parameter or a `case`. Give its result a name first",
            ),
            _ => {
                self.advance();
                Ok(ExprKind::Await { operand: self.nested(Self::unary)?, scope: self.scope })
            }
        }
    }

    /// Parses the name after a dot.
    fn dotted(&mut self, object: ExprId, is_optional: bool) -> Parsed<ExprKind> {
        let name = self.field_name()?;
        Ok(ExprKind::Member { object, key: self.constant(self.at - 1, Value::Text(name)), is_optional })
    }

    /// Parses an operand with its fields, indexes and calls.
    pub(super) fn chain(&mut self) -> Parsed<ExprId> {
        let start = self.at;
        let (mut object, mut may_end_early) = (self.primary()?, false);
        loop {
            let (is_optional, line) = (self.eat("?."), self.token().line);
            may_end_early |= is_optional;
            let kind = if self.eat("(") {
                ExprKind::Call { callee: object, arguments: self.elements(")")?, is_optional }
            } else if self.eat("[") {
                let key = self.expression()?;
                self.expect("]")?;
                ExprKind::Member { object, key, is_optional }
            } else if is_optional || self.eat(".") {
                self.dotted(object, is_optional)?
            } else if matches!(self.token().kind, TokenKind::Template { is_first: true, .. }) {
                return self.error("tagged templates are not supported. Is a `;` or an operator missing?");
            } else {
                return Ok(if may_end_early { self.add(start, ExprKind::Chain(object)) } else { object });
            };
            object = self.add(start, kind);
            self.program.expressions[object].line = line;
        }
    }

    pub(super) fn elements(&mut self, close: &str) -> Parsed<Vec<ExprId>> {
        let mut elements = Vec::new();
        self.list(close, |parser| {
            let (start, is_spread) = (parser.at, parser.eat("..."));
            let element = parser.assignment()?;
            elements.push(if is_spread { parser.add(start, ExprKind::Spread(element)) } else { element });
            Ok(())
        })?;
        Ok(elements)
    }

    fn primary(&mut self) -> Parsed<ExprId> {
        let start = self.at;
        let value = match (&self.token().kind, self.peek()) {
            (TokenKind::Number(number), _) => Value::Number(*number),
            (TokenKind::Text(text), _) => Value::Text(text.clone()),
            (TokenKind::Template { is_first: true, .. }, _) => return self.template(),
            (_, word @ ("true" | "false")) => Value::Bool(word == "true"),
            (_, "null") => Value::Null,
            (_, "(") => return self.parenthesised(),
            (_, "this") => return self.this(),
            (_, "class") => return self.error(NOT_AT_TOP),
            (_, word) if matches!(word, "[" | "{" | "new" | "super") || self.is_at_function() => {
                return self.compound().map(|kind| self.add(start, kind));
            }
            (_, "/" | "/=") => {
                return self
                    .error("regular expressions are not supported. Use `split`, `includes` or `startsWith`");
            }
            _ if self.is_at_name() => return self.variable(None),
            _ => return self.unexpected("a value"),
        };
        self.advance();
        Ok(self.constant(start, value))
    }

    fn parenthesised(&mut self) -> Parsed<ExprId> {
        let start = self.at;
        self.advance();
        let inner = self.expression()?;
        self.expect(")")?;
        // Wrapping in `Chain` changes no value. It records the parentheses, without which `??` may not be mixed with
        // `||`.
        let is_logical = matches!(self.program.expressions[inner].kind, ExprKind::Logical(..));
        Ok(if is_logical { self.add(start, ExprKind::Chain(inner)) } else { inner })
    }

    fn compound(&mut self) -> Parsed<ExprKind> {
        if self.peek() == "super" {
            return self.super_use();
        }
        let is_async = self.eat("async");
        Ok(match self.advance() {
            "[" => ExprKind::Array(self.elements("]")?),
            "{" => {
                let mut fields = Vec::new();
                self.list("}", |parser| parser.field().map(|field| fields.push(field)))?;
                ExprKind::Object(fields)
            }
            "function" => {
                self.refuse_generator()?;
                let name = self.is_at_name().then_some(self.at);
                self.at += usize::from(name.is_some());
                ExprKind::Function(self.function(name.map_or(Form::Plain, Form::Named), is_async)?)
            }
            _ => {
                let start = self.at;
                let mut class = match self.peek() {
                    "." => self.error("`new.target` is not supported. Use `this.constructor`"),
                    "this" | "(" | "class" => self.primary(),
                    _ => self.variable(None),
                }?;
                while self.peek() == "[" || self.peek() == "." {
                    let member = if self.eat(".") {
                        self.dotted(class, false)?
                    } else {
                        ExprKind::Member { object: class, key: self.key()?, is_optional: false }
                    };
                    class = self.add(start, member);
                }
                ExprKind::New {
                    class,
                    arguments: if self.eat("(") { self.elements(")")? } else { Vec::new() },
                }
            }
        })
    }

    pub(super) fn refuse_generator(&self) -> Parsed<()> {
        if self.peek() == "*" { self.error(instead_of("yield").unwrap_or_default()) } else { Ok(()) }
    }

    fn field(&mut self) -> Parsed<(Option<ExprId>, ExprId)> {
        if self.eat("...") {
            return Ok((None, self.assignment()?));
        }
        if self.modifier("get") || self.modifier("set") {
            return self.error("only a class can have getters and setters here. Write an ordinary method");
        }
        let is_async = self.modifier("async");
        self.refuse_generator()?;

        let (start, is_name) = (self.at, self.is_at_name());
        let key = self.key()?;
        let value = match self.peek() {
            next if next == "(" || is_async => self
                .function(Form::Plain, is_async)
                .map(|function| self.add(start, ExprKind::Function(function)))?,
            "," | "}" if is_name => self.variable_at(start, None)?,
            _ => self.expect(":").and_then(|()| self.assignment())?,
        };
        Ok((Some(key), value))
    }

    fn template(&mut self) -> Parsed<ExprId> {
        let (start, mut parts) = (self.at, Vec::new());
        loop {
            let TokenKind::Template { text, is_last, .. } = self.token().kind.clone() else {
                return self.unexpected("`}`");
            };
            self.advance();
            parts.push(self.constant(start, Value::Text(text)));
            if is_last {
                return Ok(self.add(start, ExprKind::Template(parts)));
            }
            parts.push(self.expression()?);
        }
    }
}
