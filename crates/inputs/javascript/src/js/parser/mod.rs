//! A recursive-descent parser. This file has its tools, patterns and functions.

mod classes;
mod expressions;
mod statements;

use ecow::EcoString;

use self::classes::OpenClass;
use super::builtins::instead_of;
use super::lexer::{KEYWORDS, Token, TokenKind, tokens};
use super::stop::Problem;
use super::syntax::{
    Declaration, Expr, ExprId, ExprKind, Function, Label, Pattern, Place, Program, Scope, ScopeId, Statement,
    StatementKind, Variable,
};
use super::value::Value;

/// The longest program, in bytes.
const LONGEST: usize = 64_000;
/// The deepest nesting of statements, expressions and patterns.
const DEEPEST: u32 = 100;

/// The words that strict mode refuses as names, beside the keywords.
const RESERVED: [&str; 7] = ["eval", "implements", "interface", "package", "private", "protected", "public"];

type Parsed<T> = Result<T, Problem>;

struct Parser<'a> {
    source: &'a str,
    tokens: Vec<Token>,
    /// For each opening bracket, the index of the token after its closing one.
    after: Vec<Option<usize>>,
    at: usize,
    depth: u32,
    scope: ScopeId,
    /// The enclosing loops and switches of the current function, innermost last.
    exits: Vec<Exit<'a>>,
    class: Option<OpenClass>,
    /// Whether an `await` may stand here, if the function is async.
    may_wait: bool,
    program: &'a mut Program,
}

/// The ways to write a function.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    Plain,
    /// A function expression, with the token of its own name.
    Named(usize),
    Arrow,
    /// The value of a class's field.
    Initialiser,
}

struct Exit<'a> {
    label: Label,
    name: Option<&'a str>,
    is_loop: bool,
}

/// Whether two programs have the same syntax tree. Comments, layout, quotes and optional punctuation do not count.
pub fn has_same_syntax(one: &str, other: &str) -> bool {
    let tree = |source: &str| {
        let source = source.replace("\r\n", "\n").replace('\r', "\n");
        let mut program = Program { functions: vec![Function::default()], ..Program::default() };
        program.functions[0].body = program.top_level(&source, without_lines(&source)).ok()?;
        Some(program)
    };
    one.len().max(other.len()) <= LONGEST && tree(one).is_some_and(|one| Some(one) == tree(other))
}

fn without_lines(source: &str) -> Vec<Token> {
    tokens(source).into_iter().map(|token| Token { line: 0, ..token }).collect()
}

impl Program {
    pub fn parse(source: &str) -> Result<Program, Problem> {
        if source.len() > LONGEST {
            return Err(Problem { line: 0, text: "the program is longer than 64 kB".to_owned() });
        }
        let source = source.replace("\r\n", "\n").replace('\r', "\n");
        let mut program = Program { functions: vec![Function::default()], ..Program::default() };
        let own = program.top_level(&source, tokens(&source))?;

        let library = program.needed_library();
        let mut body = program.top_level(&library, without_lines(&library))?;

        body.extend(own);
        program.functions[0].body = body;
        program.source = source;
        program.resolve()?;
        Ok(program)
    }

    /// Parses a text in a top-level scope of its own.
    fn top_level(&mut self, source: &str, mut tokens: Vec<Token>) -> Parsed<Vec<Statement>> {
        tokens.retain(|token| token.kind != TokenKind::Comment);
        let after = bracket_ends(source, &tokens);
        let scope = self.scopes.len();
        self.scopes.push(Scope::default());

        let mut parser = Parser {
            source,
            tokens,
            after,
            at: 0,
            depth: 0,
            scope,
            exits: Vec::new(),
            class: None,
            may_wait: true,
            program: self,
        };
        let mut body = Vec::new();
        while parser.token().kind != TokenKind::End {
            body.push(parser.statement()?);
        }
        Ok(body)
    }
}

fn bracket_ends(source: &str, tokens: &[Token]) -> Vec<Option<usize>> {
    let (mut after, mut open) = (vec![None; tokens.len()], Vec::new());
    for (index, token) in tokens.iter().enumerate().filter(|(_, token)| token.kind == TokenKind::Sign) {
        match &source[token.span.clone()] {
            "(" | "[" | "{" => open.push(index),
            ")" | "]" | "}" => open.pop().into_iter().for_each(|start| after[start] = Some(index + 1)),
            _ => {}
        }
    }
    after
}

impl<'a> Parser<'a> {
    fn token(&self) -> &Token {
        &self.tokens[self.at]
    }

    /// The text of a word or a sign; empty for other tokens.
    fn text_at(&self, index: usize) -> &'a str {
        let token =
            self.tokens.get(index).filter(|token| matches!(token.kind, TokenKind::Word | TokenKind::Sign));
        token.map_or("", |token| &self.source[token.span.clone()])
    }

    fn peek(&self) -> &'a str {
        self.text_at(self.at)
    }

    /// The word or sign after the brackets that open at the current token.
    fn after_brackets(&self) -> &'a str {
        self.after[self.at].map_or("", |index| self.text_at(index))
    }

    fn advance(&mut self) -> &'a str {
        let text = self.peek();
        self.at = (self.at + 1).min(self.tokens.len() - 1);
        text
    }

    fn eat(&mut self, text: &str) -> bool {
        self.peek() == text && !self.advance().is_empty()
    }

    fn expect(&mut self, text: &str) -> Parsed<()> {
        if self.eat(text) { Ok(()) } else { self.unexpected(&format!("`{text}`")) }
    }

    fn error<T>(&self, text: impl Into<String>) -> Parsed<T> {
        Err(Problem { line: self.token().line, text: text.into() })
    }

    fn unexpected<T>(&self, wanted: &str) -> Parsed<T> {
        let found = super::shorten(&self.source[self.token().span.clone()], 30);
        match (&self.token().kind, instead_of(self.peek())) {
            (TokenKind::Error(text), _) => self.error(text),
            (_, Some(advice)) if KEYWORDS.contains(&self.peek()) => self.error(advice),
            (TokenKind::End, _) => {
                let is_open = |&index: &usize| {
                    matches!(self.text_at(index), "(" | "[" | "{") && self.after[index].is_none()
                };
                Err(match (0..self.at).rfind(is_open) {
                    Some(index) => Problem {
                        line: self.tokens[index].line,
                        text: format!("this `{}` is never closed", self.text_at(index)),
                    },
                    None => Problem {
                        line: self.tokens[self.at.saturating_sub(1)].line,
                        text: format!("expected {wanted}, but the program ends"),
                    },
                })
            }
            _ => self.error(format!("expected {wanted}, but found `{found}`")),
        }
    }

    /// Runs `parse` one nesting level deeper. Fails beyond `DEEPEST`, which keeps the parser's own stack small.
    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        if self.depth >= DEEPEST {
            return self.error("the program is nested more than 100 deep here");
        }
        self.depth += 1;
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    /// Parses items with commas between them, up to and including `close`.
    fn list(&mut self, close: &str, mut item: impl FnMut(&mut Self) -> Parsed<()>) -> Parsed<()> {
        while !self.eat(close) {
            item(self)?;
            if self.peek() != close && !self.eat(",") {
                return self.unexpected(&format!("`,` or `{close}`"));
            }
        }
        Ok(())
    }

    /// Adds an expression that reaches from the token `start` to the last one taken.
    fn add(&mut self, start: usize, kind: ExprKind) -> ExprId {
        let (first, last) = (&self.tokens[start], &self.tokens[self.at.saturating_sub(1).max(start)]);
        let span = first.span.start..last.span.end;
        self.program.expressions.push(Expr { kind, line: first.line, span, keys: None });
        self.program.expressions.len() - 1
    }

    fn constant(&mut self, start: usize, value: Value) -> ExprId {
        self.add(start, ExprKind::Constant(value))
    }

    fn open_scope(&mut self, function: usize) -> ScopeId {
        let expressions = self.program.expressions.len()..usize::MAX;
        self.program.scopes.push(Scope {
            parent: Some(self.scope),
            function,
            expressions,
            ..Scope::default()
        });
        self.scope = self.program.scopes.len() - 1;
        self.scope
    }

    fn open_block(&mut self) -> ScopeId {
        self.open_scope(self.current_function())
    }

    fn current_function(&self) -> usize {
        self.program.scopes[self.scope].function
    }

    /// Whether the current token is `async`, and the next token is on the same line.
    fn is_at_async(&self) -> bool {
        self.peek() == "async" && !self.tokens[self.at + 1].is_first_in_line
    }

    /// Runs `parse` with `await` forbidden, for code in which the evaluator cannot suspend a call.
    fn without_await<T>(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        let outer = std::mem::replace(&mut self.may_wait, false);
        let parsed = parse(self);
        self.may_wait = outer;
        parsed
    }

    fn close_scope(&mut self) {
        self.program.scopes[self.scope].expressions.end = self.program.expressions.len();
        self.scope = self.program.scopes[self.scope].parent.unwrap_or_default();
    }

    fn is_at_name(&self) -> bool {
        self.token().kind == TokenKind::Word
            && !KEYWORDS.contains(&self.peek())
            && !self.peek().starts_with('#')
    }

    fn refuse_reserved(&self, token: usize) -> Parsed<()> {
        let name = self.text_at(token);
        if !RESERVED.contains(&name) {
            return Ok(());
        }
        let text = format!("`{name}` is a reserved word in JavaScript. Choose another name");
        Err(Problem { line: self.tokens[token].line, text })
    }

    /// Takes a name, and declares it if `declaration` is given.
    fn variable(&mut self, declaration: Option<Declaration>) -> Parsed<ExprId> {
        if !self.is_at_name() {
            return self.unexpected("a name");
        }
        self.advance();
        self.variable_at(self.at - 1, declaration)
    }

    fn variable_at(&mut self, token: usize, declaration: Option<Declaration>) -> Parsed<ExprId> {
        let name = EcoString::from(self.text_at(token));
        if let Some(declaration) = declaration {
            self.refuse_reserved(token)?;
            self.program.declare(self.scope, &name, declaration, self.tokens[token].line)?;
        }
        let is_in_pattern = !self.may_wait && declaration.is_none();
        let variable =
            Variable { name, is_in_pattern, scope: self.scope, is_assigned: false, place: Place::Unresolved };
        Ok(self.add(token, ExprKind::Variable(variable)))
    }

    /// Checks that an expression can be assigned to.
    fn target(&mut self, id: ExprId) -> Parsed<ExprId> {
        match &mut self.program.expressions[id].kind {
            ExprKind::Variable(variable) if variable.name != "this" => variable.is_assigned = true,
            ExprKind::Member { key, .. } => {
                self.program.assigned_keys.insert(*key);
            }
            _ => return self.error("only a variable or a field can be assigned to. To compare, write `===`"),
        }
        Ok(id)
    }

    /// Parses the left side of a declaration, or of an assignment if `declaration` is `None`.
    fn pattern(&mut self, declaration: Option<Declaration>) -> Parsed<Pattern> {
        let is_member = matches!(self.after_brackets(), "." | "[");
        let pattern = |parser: &mut Self| match (parser.peek(), declaration) {
            ("[", _) if !is_member => parser.array_pattern(declaration),
            ("{", _) if !is_member => parser.object_pattern(declaration),
            (_, Some(_)) => parser.variable(declaration).map(Pattern::Target),
            (_, None) => parser.chain().and_then(|id| parser.target(id)).map(Pattern::Target),
        };
        self.nested(|parser| parser.without_await(pattern))
    }

    fn with_default(&mut self, pattern: Pattern) -> Parsed<Pattern> {
        Ok(if self.eat("=") { Pattern::Default(Box::new(pattern), self.assignment()?) } else { pattern })
    }

    /// Parses `...rest`, if it comes next.
    fn rest(&mut self, declaration: Option<Declaration>, close: &str) -> Parsed<Option<Pattern>> {
        let rest = self.eat("...").then(|| self.pattern(declaration)).transpose()?;
        if rest.is_some() && self.peek() != close { self.unexpected(&format!("`{close}`")) } else { Ok(rest) }
    }

    fn array_pattern(&mut self, declaration: Option<Declaration>) -> Parsed<Pattern> {
        let (mut items, mut rest) = (Vec::new(), None);
        self.advance();
        self.list("]", |parser| {
            rest = parser.rest(declaration, "]")?.map(Box::new);
            if parser.peek() == "," {
                items.push(None);
            } else if rest.is_none() {
                let pattern = parser.pattern(declaration)?;
                items.push(Some(parser.with_default(pattern)?));
            }
            Ok(())
        })?;
        Ok(Pattern::Array { items, rest })
    }

    fn object_pattern(&mut self, declaration: Option<Declaration>) -> Parsed<Pattern> {
        let (mut fields, mut rest) = (Vec::new(), None);
        self.advance();
        self.list("}", |parser| {
            rest = parser.rest(declaration, "}")?.map(Box::new);
            if rest.is_some() {
                return Ok(());
            }
            let (start, is_name) = (parser.at, parser.is_at_name());
            let key = parser.key()?;
            if is_name && parser.peek() != ":" {
                parser.at = start;
            } else {
                parser.expect(":")?;
            }
            let pattern = parser.pattern(declaration)?;
            // Record the key for the warning about fields that are never written. Skip one with a default value, which
            // shows that the author expects the field to be missing at times.
            if parser.peek() != "=" {
                parser.program.unpacked_keys.push(key);
            }
            fields.push((key, parser.with_default(pattern)?));
            Ok(())
        })?;
        Ok(Pattern::Object { fields, rest })
    }

    /// Parses the key of an object literal or pattern.
    fn key(&mut self) -> Parsed<ExprId> {
        let start = self.at;
        let key = match &self.token().kind {
            TokenKind::Word if !self.peek().starts_with('#') => Value::text(self.peek()),
            TokenKind::Text(text) => Value::Text(text.clone()),
            TokenKind::Number(number) => Value::Number(*number),
            _ if self.peek() == "[" => {
                self.advance();
                return self.assignment().and_then(|key| self.expect("]").map(|()| key));
            }
            _ => return self.unexpected("the name of a field"),
        };
        self.advance();
        Ok(self.constant(start, key))
    }

    /// Parses a function from its parameters on, and returns its index.
    fn function(&mut self, form: Form, is_async: bool) -> Parsed<usize> {
        let index = self.program.functions.len();
        let parent = self.current_function();
        let (scope, line) = (self.open_scope(index), self.token().line);
        let is_made_once = parent == 0 && !self.exits.iter().any(|exit| exit.is_loop);
        let is_arrow = form == Form::Arrow;
        self.program.functions.push(Function {
            parent,
            scope,
            line,
            is_made_once,
            is_arrow,
            is_async,
            ..Function::default()
        });

        let exits = std::mem::take(&mut self.exits);
        let may_wait = std::mem::replace(&mut self.may_wait, true);
        let (parameters, rest) = match form {
            Form::Initialiser => (Vec::new(), None),
            _ => self.without_await(|parser| parser.parameters(is_arrow))?,
        };
        let body = if form == Form::Initialiser || (is_arrow && self.peek() != "{") {
            vec![self.placed(|parser| Ok(StatementKind::Return(Some(parser.assignment()?))))?]
        } else {
            self.statements_in_braces()?
        };

        let own_name = match form {
            Form::Named(token) if !self.program.scopes[scope].names.contains_key(self.text_at(token)) => {
                Some(token)
            }
            _ => None,
        };
        let own_name = own_name.map(|token| self.variable_at(token, Some(Declaration::Const))).transpose()?;
        self.close_scope();
        self.exits = exits;
        self.may_wait = may_wait;

        let function = &mut self.program.functions[index];
        (function.parameters, function.rest, function.body, function.own_name) =
            (parameters, rest, body, own_name);
        Ok(index)
    }

    fn parameters(&mut self, is_arrow: bool) -> Parsed<(Vec<Pattern>, Option<Pattern>)> {
        let (mut parameters, mut rest, declaration) = (Vec::new(), None, Some(Declaration::Parameter));
        if is_arrow && self.peek() != "(" {
            parameters.push(self.pattern(declaration)?);
        } else {
            self.expect("(")?;
            self.list(")", |parser| {
                rest = parser.rest(declaration, ")")?;
                if rest.is_none() {
                    let pattern = parser.pattern(declaration)?;
                    parameters.push(parser.with_default(pattern)?);
                }
                Ok(())
            })?;
        }
        if is_arrow {
            if self.token().is_first_in_line {
                return self.error("`=>` must stand in the line of its parameters");
            }
            self.expect("=>")?;
        }
        Ok((parameters, rest))
    }
}
