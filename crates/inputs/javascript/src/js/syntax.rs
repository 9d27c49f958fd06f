//! The syntax tree. Expressions refer to each other by index, so a long chain of them is dropped without recursion.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ecow::EcoString;

use super::heap::Heap;
use super::list::List;
use super::operators::{Binary, Logical, Unary};
use super::value::{Kind, Value};

pub(super) type ExprId = usize;
pub(super) type ScopeId = usize;
pub(super) type ClassId = u16;
/// Identifies a loop or a `switch` for `break` and `continue`, by the number of loops and switches that enclose it.
pub(super) type Label = usize;

#[derive(Default, PartialEq)]
pub(crate) struct Program {
    pub source: String,
    pub(super) expressions: Vec<Expr>,
    /// Function 0 is the program's top-level code.
    pub(super) functions: Vec<Function>,
    /// Scope 0 is the program's top level.
    pub(super) scopes: Vec<Scope>,
    pub(super) bindings: Vec<Binding>,
    /// The slots of the top-level variables that are set as in `let disk = durable(…)`.
    pub(super) disk_slots: Vec<usize>,
    pub(super) classes: Vec<Class>,
    /// The number of top-level variables, with those of the library.
    pub(super) global_count: usize,
    /// The library's functions, by name.
    pub(super) library: BTreeMap<EcoString, usize>,
    /// The key of each member that is assigned to, such as `b` in `a.b = 1`. Used for warnings.
    pub(super) assigned_keys: BTreeSet<ExprId>,
    /// The keys that destructuring reads without a default value, such as `b` in `const { b } = a`. Used for warnings.
    pub(super) unpacked_keys: Vec<ExprId>,
}

pub(super) struct Expr {
    pub kind: ExprKind,
    pub line: u32,
    pub span: Range<usize>,
    /// For an object literal with constant keys: the list of keys, which all objects that it creates share.
    pub keys: Option<Box<List>>,
}

/// Ignores the place in the source.
impl PartialEq for Expr {
    fn eq(&self, other: &Expr) -> bool {
        self.kind == other.kind
    }
}

#[derive(PartialEq)]
// An explicit tag is quicker to read than one that the compiler packs into a field's niche.
#[repr(u8)]
pub(super) enum ExprKind {
    Constant(Value),
    Variable(Variable),
    Template(Vec<ExprId>),
    Array(Vec<ExprId>),
    /// Keys and values. A spread has no key.
    Object(Vec<(Option<ExprId>, ExprId)>),
    /// `...x` in an array or among arguments.
    Spread(ExprId),
    Function(usize),
    Member {
        object: ExprId,
        key: ExprId,
        is_optional: bool,
    },
    Call {
        callee: ExprId,
        arguments: Vec<ExprId>,
        is_optional: bool,
    },
    /// Encloses the members and calls that a `?.` skips.
    Chain(ExprId),
    New {
        class: ExprId,
        arguments: Vec<ExprId>,
    },
    Unary(Unary, ExprId),
    Delete(ExprId),
    Binary(Binary, ExprId, ExprId),
    Logical(Logical, ExprId, ExprId),
    Conditional([ExprId; 3]),
    Sequence(ExprId, ExprId),
    Assign(Pattern, ExprId),
    Update(Update, ExprId),
    Await {
        operand: ExprId,
        scope: ScopeId,
    },
    /// The declaration of a class.
    Class(ClassId),
    /// `super(…)` in the constructor of `class`.
    Super {
        class: ClassId,
        this: ExprId,
        arguments: Vec<ExprId>,
    },
    /// `super.key` in a member of `class`.
    Inherited {
        class: ClassId,
        is_static: bool,
        this: ExprId,
        key: Value,
    },
}

/// An assignment that first reads its target.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Update {
    Binary(Binary, ExprId),
    Logical(Logical, ExprId),
    Count { by: f64, is_prefix: bool },
}

#[derive(PartialEq)]
pub(super) struct Variable {
    pub name: EcoString,
    pub scope: ScopeId,
    pub is_assigned: bool,
    /// Whether the variable is read inside a destructuring pattern, as `b` is in `[a = b] = await c`. That read happens
    /// after the `await`, although it comes first in the text.
    pub is_in_pattern: bool,
    pub place: Place,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Unresolved,
    Global(usize),
    /// A slot of the function's frame.
    Local(usize),
    /// The cell in a slot of the function's frame.
    Cell(usize),
    /// A value that the host provides, such as `me`.
    Host(&'static str),
}

#[derive(PartialEq)]
pub(super) enum Pattern {
    /// A variable or a member.
    Target(ExprId),
    /// A pattern with its default value.
    Default(Box<Pattern>, ExprId),
    Array {
        items: Vec<Option<Pattern>>,
        rest: Option<Box<Pattern>>,
    },
    Object {
        fields: Vec<(ExprId, Pattern)>,
        rest: Option<Box<Pattern>>,
    },
}

#[derive(PartialEq)]
pub(super) struct Statement {
    pub kind: StatementKind,
    pub expressions: Range<ExprId>,
    pub line: u32,
}

#[derive(PartialEq)]
#[repr(u8)]
pub(super) enum StatementKind {
    Empty,
    Expr(ExprId),
    Declare(Vec<(Pattern, ExprId)>),
    Block(ScopeId, Vec<Statement>),
    If(ExprId, Box<Statement>, Option<Box<Statement>>),
    Loop(Box<Loop>),
    Each(Box<Each>),
    Switch(Box<Switch>),
    Try(Box<Try>),
    Return(Option<ExprId>),
    Throw(ExprId),
    Break(Label),
    Continue(Label),
}

/// `for`, `while` or `do`.
#[derive(PartialEq)]
pub(super) struct Loop {
    pub label: Label,
    pub scope: ScopeId,
    pub start: Option<Statement>,
    pub test: Option<ExprId>,
    pub tests_first: bool,
    pub update: Option<ExprId>,
    pub body: Statement,
}

/// `for…of` or `for…in`.
#[derive(PartialEq)]
pub(super) struct Each {
    pub label: Label,
    pub scope: ScopeId,
    pub pattern: Pattern,
    pub declares: bool,
    pub takes_keys: bool,
    pub collection: ExprId,
    pub body: Statement,
}

#[derive(PartialEq)]
pub(super) struct Switch {
    pub label: Label,
    pub scope: ScopeId,
    pub value: ExprId,
    /// `default` has no expression.
    pub cases: Vec<(Option<ExprId>, Vec<Statement>)>,
}

#[derive(PartialEq)]
pub(super) struct Try {
    pub body: Statement,
    pub catch: Option<(ScopeId, Option<Pattern>, Statement)>,
    pub finally: Option<Statement>,
}

#[derive(Default, PartialEq)]
pub(super) struct Function {
    pub parent: usize,
    pub scope: ScopeId,
    pub line: u32,
    pub parameters: Vec<Pattern>,
    pub rest: Option<Pattern>,
    /// The variable by which a function expression calls itself.
    pub own_name: Option<ExprId>,
    pub body: Vec<Statement>,
    /// The number of slots for local variables in the function's frame.
    pub slots: usize,
    pub captures: Vec<Capture>,
    /// Whether the function is defined outside all other functions and loops. It is then created only once, so its
    /// index in the program identifies it.
    pub is_made_once: bool,
    pub is_arrow: bool,
    pub is_async: bool,
    /// The hidden parameter `this`, if the function uses it.
    pub this: Option<ExprId>,
    /// In an async function: each variable's slot, and the range of expression ids in which its value may still be
    /// needed.
    pub lives: Vec<(usize, Range<ExprId>)>,
}

#[derive(Default, PartialEq)]
pub(super) struct Class {
    pub name: EcoString,
    pub variable: ExprId,
    pub parent: Option<ClassId>,
    /// The built-in error that the class or an ancestor extends.
    pub error: Option<&'static str>,
    pub constructor: Option<usize>,
    pub fields: Vec<Field>,
    pub static_fields: Vec<Field>,
    /// The methods and accessors by key: first those of instances, then the static ones.
    pub members: [BTreeMap<EcoString, Member>; 2],
}

impl Class {
    pub fn is_derived(&self) -> bool {
        self.parent.is_some() || self.error.is_some()
    }
}

#[derive(PartialEq)]
pub(super) struct Field {
    pub key: Value,
    /// The function that computes the field's initial value.
    pub initialiser: Option<usize>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Member {
    Method(usize),
    Accessor { get: Option<usize>, set: Option<usize> },
}

#[derive(PartialEq)]
pub(super) struct Capture {
    pub binding: usize,
    /// The captured variable's slot in the frame of the enclosing function. `inner` is its slot in the closure's own
    /// frame.
    pub outer: usize,
    pub inner: usize,
}

#[derive(Default, PartialEq)]
pub(super) struct Scope {
    pub parent: Option<ScopeId>,
    pub expressions: Range<ExprId>,
    pub is_loop: bool,
    pub function: usize,
    pub names: BTreeMap<EcoString, usize>,
    /// In the order of declaration.
    pub bindings: Vec<usize>,
    /// The function declarations, which JavaScript hoists to the scope's start: each one's variable, and its index in
    /// `Program::functions`.
    pub hoisted: Vec<(ExprId, usize)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Declaration {
    Var,
    Let,
    Const,
    Function,
    Parameter,
}

#[derive(PartialEq)]
pub(super) struct Binding {
    pub name: EcoString,
    pub declaration: Declaration,
    pub line: u32,
    pub function: usize,
    pub place: Place,
    pub is_assigned: bool,
}

/// A top-level variable.
pub(crate) struct Global<'a> {
    pub name: &'a str,
    pub line: u32,
    pub is_assigned: bool,
}

impl Program {
    /// The top-level variables, in the order of their slots.
    pub fn globals(&self) -> impl Iterator<Item = Global<'_>> {
        self.scopes[0].bindings.iter().map(|&index| {
            let Binding { name, line, is_assigned, .. } = &self.bindings[index];
            Global { name, line: *line, is_assigned: *is_assigned }
        })
    }

    /// The line of a closure; 0 for another value.
    pub fn line_of(&self, heap: &Heap, value: &Value) -> u32 {
        if let Some(Kind::Closure(index)) = heap.kind(value) { self.functions[index].line } else { 0 }
    }

    /// The strings and names that stand in the program's text.
    pub fn words(&self) -> impl Iterator<Item = &EcoString> {
        self.expressions.iter().filter_map(|expr| match &expr.kind {
            ExprKind::Constant(Value::Text(name)) | ExprKind::Variable(Variable { name, .. }) => Some(name),
            _ => None,
        })
    }

    pub fn uses_builtin(&self, name: &str) -> bool {
        self.expressions
            .iter()
            .any(|expr| matches!(expr.kind, ExprKind::Constant(Value::Builtin(used)) if used == name))
    }

    pub(super) fn snippet(&self, id: ExprId) -> String {
        if self.expressions[id].line == 0 {
            return "an argument".to_owned();
        }
        let text = super::shorten(&self.source[self.expressions[id].span.clone()], 60);
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }
}
