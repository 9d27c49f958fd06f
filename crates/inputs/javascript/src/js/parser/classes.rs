//! Parses classes, `this`, `super` and private names.

use ecow::{EcoString, eco_format};

use super::{Form, Parsed, Parser};
use crate::js::classes::PRIVATE;
use crate::js::lexer::TokenKind;
use crate::js::stop::Problem;
use crate::js::syntax::{
    Class, ClassId, Declaration, ExprId, ExprKind, Field, Member, Place, StatementKind, Variable,
};
use crate::js::value::Value;

pub(super) const NOT_AT_TOP: &str = "declare a class at the top level, as in `class Name { … }`";

/// The class whose body is being parsed.
pub(super) struct OpenClass {
    index: ClassId,
    is_derived: bool,
    /// Whether the current member is static.
    is_static: bool,
    /// The constructor's index in `Program::functions`, once the parser has reached it.
    constructor: Option<usize>,
    /// Each use of a private name, such as `#count`: its key and the index of its token.
    private: Vec<(EcoString, usize)>,
}

impl Class {
    fn declares(&self, key: &str) -> bool {
        self.members.iter().any(|members| members.contains_key(key))
            || self.fields.iter().chain(&self.static_fields).any(|field| field.key.as_text() == Some(key))
    }
}

impl Parser<'_> {
    pub(super) fn class_declaration(&mut self) -> Parsed<StatementKind> {
        if self.scope != 0 {
            return self.error(NOT_AT_TOP);
        }
        let start = self.at;
        self.advance();
        let mut class = Class {
            name: self.peek().into(),
            variable: self.variable(Some(Declaration::Const))?,
            ..Class::default()
        };
        if self.eat("extends") {
            self.parent(&mut class)?;
        }

        // The cast cannot overflow: a program of 64 kB has too few classes for that.
        let index = self.program.classes.len() as ClassId;
        self.class = Some(OpenClass {
            index,
            is_derived: class.is_derived(),
            is_static: false,
            constructor: None,
            private: Vec::new(),
        });
        self.expect("{")?;
        while !self.eat("}") {
            if !self.eat(";") {
                self.class_member(&mut class)?;
            }
        }

        let mut private = self.class.take().into_iter().flat_map(|open| open.private);
        if let Some((_, token)) = private.find(|(key, _)| !class.declares(key)) {
            let text = format!("`{}` is not declared in this class", self.text_at(token));
            return Err(Problem { line: self.tokens[token].line, text });
        }
        self.program.classes.push(class);
        Ok(StatementKind::Expr(self.add(start, ExprKind::Class(index))))
    }

    fn parent(&mut self, class: &mut Class) -> Parsed<()> {
        let name = self.peek();
        class.parent =
            self.program.classes.iter().position(|other| other.name == name).map(|index| index as ClassId);
        class.error = match class.parent {
            Some(parent) => self.program.class(parent).error,
            None if self.program.binding(0, name).is_some() => None,
            None => ["Error", "TypeError", "RangeError"].into_iter().find(|&error| error == name),
        };
        if !class.is_derived() {
            return self.error(
                "a class can extend `Error`, or a class that stands above it. Keep anything else in a field",
            );
        }
        if self.program.lineage(class.parent).count() > 20 {
            return self.error("a class may have 20 ancestors");
        }
        self.advance();
        Ok(())
    }

    /// Takes a word such as `static` or `get`, unless it is the member's name.
    pub(super) fn modifier(&mut self, word: &str) -> bool {
        let is_name = matches!(self.text_at(self.at + 1), "(" | "=" | ";" | "}" | ":" | ",");
        !is_name && (word != "async" || self.is_at_async()) && self.eat(word)
    }

    fn class_member(&mut self, class: &mut Class) -> Parsed<()> {
        let is_static = self.modifier("static");
        let modifier = ["async", "get", "set"].into_iter().find(|word| self.modifier(word));
        let key = self.member_name(class)?;
        let is_method = self.peek() == "(" || modifier.is_some();

        let is_constructor = key == "constructor";
        if is_constructor && (is_static || modifier.is_some() || !is_method || class.constructor.is_some()) {
            return self.error("a class has one `constructor`, which is a plain method");
        }
        if is_method
            && !is_static
            && class.error.is_some()
            && matches!(key.as_str(), "name" | "message" | "toString")
        {
            return self.error(format!(
                "an error cannot compute its `{key}` here. Set `this.name` and `this.message`"
            ));
        }
        let (get, set) = match class.members[usize::from(is_static)].get(&key) {
            Some(&Member::Accessor { get, set }) => (get, set),
            _ => (None, None),
        };
        let completes_pair =
            matches!((modifier, get, set), (Some("get"), None, Some(_)) | (Some("set"), Some(_), None));
        if key.contains(PRIVATE) && class.declares(&key) && !completes_pair {
            return self.error(format!("`{}` is already declared", self.text_at(self.at - 1)));
        }

        if let Some(open) = &mut self.class {
            open.is_static = is_static;
            open.constructor = is_constructor.then_some(self.program.functions.len());
        }
        if !is_method {
            let initialiser = self.eat("=").then(|| self.function(Form::Initialiser, false)).transpose()?;
            let fields = if is_static { &mut class.static_fields } else { &mut class.fields };
            fields.push(Field { key: Value::Text(key), initialiser });
            return self.end_statement();
        }

        let index = self.function(Form::Plain, modifier == Some("async"))?;
        let function = &self.program.functions[index];
        let member = match (modifier, function.parameters.len(), &function.rest) {
            (Some("get"), 0, None) => Member::Accessor { get: Some(index), set },
            (Some("set"), 1, None) => Member::Accessor { get, set: Some(index) },
            (Some("get" | "set"), ..) => {
                return Err(Problem {
                    line: function.line,
                    text: "a getter has no parameter, and a setter has one".to_owned(),
                });
            }
            _ => Member::Method(index),
        };
        if is_constructor {
            class.constructor = Some(index);
        } else {
            class.members[usize::from(is_static)].insert(key, member);
        }
        Ok(())
    }

    fn member_name(&mut self, class: &Class) -> Parsed<EcoString> {
        self.refuse_generator()?;
        match self.peek() {
            "[" => self.error("a member of a class needs a plain name"),
            "{" => self
                .error(format!("`static` blocks are not supported. Write the code after `{}`", class.name)),
            name @ ("toJSON" | "valueOf" | "prototype") => self.error(format!(
                "`{name}` is not supported. Give the method another name, and call it yourself"
            )),
            _ => self.field_name(),
        }
    }

    /// Takes the name after a dot, or of a class's member. Returns its key.
    pub(super) fn field_name(&mut self) -> Parsed<EcoString> {
        if self.token().kind != TokenKind::Word {
            return self.unexpected("the name of a field");
        }
        let mut key = EcoString::from(self.peek());
        if key.starts_with('#') {
            let Some(open) = &mut self.class else {
                return self
                    .error(format!("`{key}` is private to its class. Give the class a getter for it"));
            };
            key = eco_format!("{key}{PRIVATE}{}", open.index);
            open.private.push((key.clone(), self.at));
        }
        self.advance();
        Ok(key)
    }

    pub(super) fn is_in_constructor(&self) -> bool {
        self.class.as_ref().is_some_and(|open| open.constructor == Some(self.current_function()))
    }

    /// The innermost function that is no arrow.
    fn owner_of_this(&self) -> usize {
        let mut function = self.current_function();
        while self.program.functions[function].is_arrow {
            function = self.program.functions[function].parent;
        }
        function
    }

    /// Parses `this` or `super` as a variable that refers to the method's hidden parameter `this`. The first use in a
    /// method declares that parameter.
    pub(super) fn this(&mut self) -> Parsed<ExprId> {
        let owner = self.owner_of_this();
        if owner == 0 {
            return self.error("`this` stands outside a method. In an object, write `name() { … }` instead of `name: () => …`");
        }

        let start = self.at;
        let is_in_pattern = !self.may_wait;
        let variable = |scope| {
            ExprKind::Variable(Variable {
                name: "this".into(),
                scope,
                is_assigned: false,
                is_in_pattern,
                place: Place::Unresolved,
            })
        };
        if self.program.functions[owner].this.is_none() {
            let scope = self.program.functions[owner].scope;
            self.program.declare(scope, &"this".into(), Declaration::Const, self.token().line)?;
            self.program.functions[owner].this = Some(self.add(start, variable(scope)));
        }
        self.advance();
        Ok(self.add(start, variable(self.scope)))
    }

    pub(super) fn super_use(&mut self) -> Parsed<ExprKind> {
        let is_in_member = self.program.functions[self.owner_of_this()].parent == 0;
        let Some(&OpenClass { index: class, is_static, .. }) =
            self.class.as_ref().filter(|open| open.is_derived && is_in_member)
        else {
            return self.error("`super` belongs in a method of a class that `extends` another");
        };

        let this = self.this()?;
        if self.is_in_constructor() && self.eat("(") {
            return Ok(ExprKind::Super { class, this, arguments: self.elements(")")? });
        }
        if !self.eat(".") || self.peek().starts_with('#') {
            return self.error("write `super(…)` in the constructor itself, and `super.name` elsewhere");
        }
        Ok(ExprKind::Inherited { class, is_static, this, key: Value::Text(self.field_name()?) })
    }
}
