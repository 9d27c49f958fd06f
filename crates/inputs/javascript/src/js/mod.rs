//! A large subset of JavaScript, evaluated with fuel.
//!
//! A program that is accepted means what it means in JavaScript's strict mode. Where JavaScript would go on with a value
//! that nobody wants, such as `NaN`, the evaluator stops with an error that `try` cannot catch.
//!
//! | stage | module |
//! |---|---|
//! | text to tokens, to a syntax tree | `lexer`, `parser`, `syntax` |
//! | names to slots | `scopes` |
//! | values within a step, and between steps | `heap`, `tables`; `freeze`, `value`, `graph` |
//! | evaluation | `machine`, `calls`, `statements`, `operators`, `properties`, `builtins` |
//! | classes; `async` and `await` | `classes`; `promises`, `waiting`, `conditions` |
//! | built-in functions in JavaScript | `library` |
//! | likely slips in a text | `warnings` |

mod builtins;
mod calls;
mod classes;
mod conditions;
mod freeze;
mod graph;
mod heap;
mod lexer;
mod library;
mod list;
mod machine;
mod operators;
mod parser;
mod peek;
mod promises;
mod properties;
mod scopes;
mod statements;
mod stop;
mod syntax;
mod tables;
mod text;
mod value;
mod waiting;
mod warnings;

pub(crate) use self::graph::Graph;
pub(crate) use self::heap::Heap;
pub use self::lexer::{Style, styles};
pub(crate) use self::library::REQUESTS;
pub(crate) use self::machine::{Host, Machine};
pub use self::parser::has_same_syntax;
pub(crate) use self::stop::{Problem, Result, refuse, refuse_in};
pub(crate) use self::syntax::Program;
pub(crate) use self::text::shorten;
pub(crate) use self::value::{Kind, Value};
pub use self::warnings::{Warning, syntax_error, warnings};
