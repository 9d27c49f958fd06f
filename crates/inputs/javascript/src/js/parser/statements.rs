//! Parses statements.

use super::{Exit, Form, Parsed, Parser};
use crate::js::lexer::TokenKind;
use crate::js::syntax::{
    Declaration, Each, ExprId, Label, Loop, Pattern, ScopeId, Statement, StatementKind, Switch, Try,
};
use crate::js::value::Value;

fn declaration(word: &str) -> Option<Declaration> {
    match word {
        "var" => Some(Declaration::Var),
        "let" => Some(Declaration::Let),
        "const" => Some(Declaration::Const),
        _ => None,
    }
}

impl<'a> Parser<'a> {
    pub(super) fn statement(&mut self) -> Parsed<Statement> {
        self.placed(|parser| parser.nested(Self::statement_kind))
    }

    /// Parses a statement with `parse`, and records its line and the range of its expressions' ids.
    pub(super) fn placed(
        &mut self,
        parse: impl FnOnce(&mut Self) -> Parsed<StatementKind>,
    ) -> Parsed<Statement> {
        let line = self.token().line;
        let first = self.program.expressions.len();
        parse(self).map(|kind| Statement { kind, line, expressions: first..self.program.expressions.len() })
    }

    pub(super) fn is_at_function(&self) -> bool {
        self.text_at(self.at + usize::from(self.is_at_async())) == "function"
    }

    fn statement_kind(&mut self) -> Parsed<StatementKind> {
        match self.peek() {
            "{" => self.block().map(|block| block.kind),
            _ if self.is_at_function() => self.function_declaration(),
            "class" => self.class_declaration(),
            "if" => self.branch(),
            "for" | "while" | "do" => self.any_loop(None),
            "switch" => self.switch(),
            "try" => self.attempt(),
            name if self.is_at_name() && self.text_at(self.at + 1) == ":" => {
                self.refuse_reserved(self.at)?;
                if self.exits.iter().any(|exit| exit.name == Some(name)) {
                    return self.error(format!("an outer loop already has the label `{name}`"));
                }
                self.at += 2;
                self.any_loop(Some(name))
            }
            _ => self.simple_statement().and_then(|kind| self.end_statement().map(|()| kind)),
        }
    }

    /// Parses a statement that ends with a semicolon, without it.
    fn simple_statement(&mut self) -> Parsed<StatementKind> {
        Ok(match self.peek() {
            ";" => StatementKind::Empty,
            "var" | "let" | "const" => self.declarations()?,
            "break" | "continue" => self.jump()?,
            "return" if self.current_function() == 0 => {
                return self.error("`return` stands outside a function");
            }
            "return" => {
                self.advance();
                if self.is_in_constructor() && !self.may_end_statement() {
                    return self.error("a constructor cannot return a value here. Write a static method");
                }
                StatementKind::Return((!self.may_end_statement()).then(|| self.expression()).transpose()?)
            }
            "throw" => {
                self.advance();
                if self.token().is_first_in_line {
                    return self.error("the value must begin in the line of its `throw`");
                }
                StatementKind::Throw(self.expression()?)
            }
            _ => StatementKind::Expr(self.expression()?),
        })
    }

    fn may_end_statement(&self) -> bool {
        matches!(self.peek(), ";" | "}")
            || self.token().is_first_in_line
            || self.token().kind == TokenKind::End
    }

    pub(super) fn end_statement(&mut self) -> Parsed<()> {
        if self.eat(";") || self.may_end_statement() { Ok(()) } else { self.unexpected("`;` or a new line") }
    }

    pub(super) fn statements_in_braces(&mut self) -> Parsed<Vec<Statement>> {
        self.expect("{")?;
        let mut statements = Vec::new();
        while !self.eat("}") {
            statements.push(self.statement()?);
        }
        Ok(statements)
    }

    fn block(&mut self) -> Parsed<Statement> {
        let (line, scope) = (self.token().line, self.open_block());
        let statements = self.statements_in_braces()?;
        self.close_scope();
        let expressions = self.program.scopes[scope].expressions.clone();
        Ok(Statement { kind: StatementKind::Block(scope, statements), line, expressions })
    }

    /// Parses the body of an `if` or a loop.
    fn body(&mut self) -> Parsed<Statement> {
        if matches!(self.peek(), "let" | "const" | "class") || self.is_at_function() {
            return self.error("a declaration needs braces here");
        }
        self.statement()
    }

    fn condition(&mut self) -> Parsed<ExprId> {
        self.expect("(")?;
        let test = self.expression()?;
        self.expect(")").map(|()| test)
    }

    fn function_declaration(&mut self) -> Parsed<StatementKind> {
        let is_async = self.eat("async");
        self.advance();
        self.refuse_generator()?;

        // A function of the library is a constant, and takes no place in the server's memory.
        if self.scope > 0 && self.program.scopes[self.scope].parent.is_none() {
            let name = self.advance().into();
            let function = self.function(Form::Plain, is_async)?;
            self.program.library.insert(name, function);
            return Ok(StatementKind::Empty);
        }

        let variable = self.variable(Some(Declaration::Function))?;
        let function = self.function(Form::Plain, is_async)?;
        self.program.scopes[self.scope].hoisted.push((variable, function));
        Ok(StatementKind::Empty)
    }

    fn declarations(&mut self) -> Parsed<StatementKind> {
        let (declaration, mut all) = (declaration(self.advance()), Vec::new());
        loop {
            let pattern = self.pattern(declaration)?;
            match (self.eat("="), &pattern, declaration) {
                (true, ..) => all.push((pattern, self.assignment()?)),
                (_, Pattern::Target(_), Some(Declaration::Var)) => {}
                (_, Pattern::Target(_), Some(Declaration::Let)) => {
                    all.push((pattern, self.constant(self.at - 1, Value::Undefined)))
                }
                _ => return self.unexpected("`=` and a value"),
            }
            if !self.eat(",") {
                return Ok(StatementKind::Declare(all));
            }
        }
    }

    fn branch(&mut self) -> Parsed<StatementKind> {
        self.advance();
        let (test, then) = (self.condition()?, Box::new(self.body()?));
        let otherwise = self.eat("else").then(|| self.body()).transpose()?;
        Ok(StatementKind::If(test, then, otherwise.map(Box::new)))
    }

    fn jump(&mut self) -> Parsed<StatementKind> {
        let (line, word) = (self.token().line, self.advance());
        let name = (self.is_at_name() && !self.may_end_statement()).then(|| self.advance());
        let fits =
            |exit: &&Exit<'_>| (exit.is_loop || word == "break") && (name.is_none() || exit.name == name);
        match self.exits.iter().rfind(fits) {
            Some(exit) if word == "break" => Ok(StatementKind::Break(exit.label)),
            Some(exit) => Ok(StatementKind::Continue(exit.label)),
            None => Err(super::Problem {
                line,
                text: format!("`{word}` stands outside its loop. In `forEach`, write `return`"),
            }),
        }
    }

    fn any_loop(&mut self, name: Option<&'a str>) -> Parsed<StatementKind> {
        if !matches!(self.peek(), "for" | "while" | "do") {
            return self
                .error("only a loop can have a label. To return an object from `=>`, put it in parentheses");
        }
        let label = self.exits.len();
        let scope = self.open_block();
        self.program.scopes[scope].is_loop = true;
        self.exits.push(Exit { label, name, is_loop: true });
        let plain = |test, tests_first, body| {
            StatementKind::Loop(Box::new(Loop {
                label,
                scope,
                start: None,
                test: Some(test),
                tests_first,
                update: None,
                body,
            }))
        };
        let kind = match self.advance() {
            "while" => plain(self.condition()?, true, self.body()?),
            "do" => {
                let body = self.body()?;
                self.expect("while")?;
                let test = self.condition()?;
                self.eat(";");
                plain(test, false, body)
            }
            _ => self.for_loop(label, scope)?,
        };
        self.exits.pop();
        self.close_scope();
        Ok(kind)
    }

    fn for_loop(&mut self, label: Label, scope: ScopeId) -> Parsed<StatementKind> {
        if self.peek() == "await" {
            return self.error("`for await` is not supported. Write `await` in the body of a `for…of`");
        }
        self.expect("(")?;
        let declaration = declaration(self.peek());
        let first = self.at + usize::from(declaration.is_some());
        if matches!(self.text_at(self.after[first].unwrap_or(first + 1)), "of" | "in") {
            self.at = first;
            let (pattern, takes_keys) = (self.pattern(declaration)?, self.advance() == "in");
            let collection = self.expression()?;
            self.expect(")")?;
            let (declares, body) = (declaration.is_some(), self.body()?);
            return Ok(StatementKind::Each(Box::new(Each {
                label,
                scope,
                pattern,
                declares,
                takes_keys,
                collection,
                body,
            })));
        }
        let start = Some(self.placed(|parser| match parser.peek() {
            ";" => Ok(StatementKind::Empty),
            _ if declaration.is_some() => parser.declarations(),
            _ => parser.expression().map(StatementKind::Expr),
        })?);
        self.expect(";")?;
        let (test, update, body) = (self.expression_before(";")?, self.expression_before(")")?, self.body()?);

        Ok(StatementKind::Loop(Box::new(Loop { label, scope, start, test, tests_first: true, update, body })))
    }

    fn expression_before(&mut self, end: &str) -> Parsed<Option<ExprId>> {
        let expression = (self.peek() != end).then(|| self.expression()).transpose()?;
        self.expect(end).map(|()| expression)
    }

    fn switch(&mut self) -> Parsed<StatementKind> {
        let label = self.exits.len();
        self.advance();
        let (value, scope, mut cases) = (self.condition()?, self.open_block(), Vec::new());
        self.exits.push(Exit { label, name: None, is_loop: false });
        self.expect("{")?;
        while !self.eat("}") {
            let test = if self.eat("default") {
                if cases.iter().any(|case| matches!(case, (None, _))) {
                    return self.error("this `switch` already has a `default`");
                }
                None
            } else {
                Some(self.expect("case").and_then(|()| self.without_await(Self::expression))?)
            };
            self.expect(":")?;
            let mut statements = Vec::new();
            while !matches!(self.peek(), "case" | "default" | "}") {
                statements.push(self.statement()?);
            }
            cases.push((test, statements));
        }
        self.exits.pop();
        self.close_scope();
        Ok(StatementKind::Switch(Box::new(Switch { label, scope, value, cases })))
    }

    fn attempt(&mut self) -> Parsed<StatementKind> {
        self.advance();
        let (body, mut catch) = (self.block()?, None);
        if self.eat("catch") {
            let scope = self.open_block();
            let pattern = self.eat("(").then(|| self.pattern(Some(Declaration::Let))).transpose()?;
            if pattern.is_some() {
                self.expect(")")?;
            }
            let inner = self.program.scopes.len();
            catch = Some((scope, pattern, self.block()?));
            let scopes = &self.program.scopes;
            if let Some((name, &index)) =
                scopes[inner].names.iter().find(|(name, _)| scopes[scope].names.contains_key(*name))
            {
                let text = format!("`{name}` is already declared, by `catch`");
                return Err(super::Problem { line: self.program.bindings[index].line, text });
            }
            self.close_scope();
        }
        let finally = self.eat("finally").then(|| self.block()).transpose()?;
        if catch.is_none() && finally.is_none() {
            return self.unexpected("`catch` or `finally`");
        }
        Ok(StatementKind::Try(Box::new(Try { body, catch, finally })))
    }
}
