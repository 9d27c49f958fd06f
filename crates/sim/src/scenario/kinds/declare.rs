//! Collects the declarations of all kinds, and derives how entries are read, written, checked and described in JSON Schema.
//!
//! An enum must be written in one piece, but its variants are declared in many modules. The macros gather them like this:
//!
//! 1. In each module, `declare!` stores the declarations in a small macro, `hand_on!`.
//! 2. `kinds!` lists the modules, and starts `collect!`.
//! 3. `collect!` calls the next module's `hand_on!`, which calls `collect!` again with that module's declarations.
//! 4. After the last module, `collect!` passes all declarations to `define_action!`.

use serde_json::{Value, json};

/// Declares the kinds of a module, each as `Variant("name", "older name") { field: Type = default => limit, },`. Older names,
/// defaults and limits are optional; doc comments are required. A field may be absent if it has a default or is an `Option`.
///
/// Each kind becomes a variant of `Action`, and a struct `super::Variant` that borrows the fields. The module implements `Kind`
/// for that struct.
macro_rules! declare {
    ($($declarations:tt)*) => {
        macro_rules! hand_on {
            ($modules:tt $earlier:tt) => {
                collect! { $modules $earlier { $($declarations)* } }
            };
        }
        pub(super) use hand_on;
    };
}

/// Lists the modules that declare kinds. `cargo fmt` does not find modules in a macro: run `rustfmt` on their files.
macro_rules! kinds {
    ($(mod $module:ident;)*) => {
        $(mod $module;)*
        collect! { [$($module)*] {} {} }
    };
}

/// Accumulates declarations, one module at a time. The arguments are the remaining modules, the declarations collected
/// so far, and those of the module just visited.
macro_rules! collect {
    ([$next:ident $($rest:ident)*] { $($earlier:tt)* } { $($latest:tt)* }) => {
        $next::hand_on! { [$($rest)*] { $($earlier)* $($latest)* } }
    };
    ([] { $($earlier:tt)* } { $($latest:tt)* }) => {
        define_action! { $($earlier)* $($latest)* }
    };
}

macro_rules! define_action {
    ($(
        $(#[doc = $doc:literal])+
        $kind:ident($name:literal $(, $alias:literal)*) {$(
            $(#[doc = $field_doc:literal])+
            $field:ident: $type:ty $(= $default:literal)? $(=> $limit:expr)?,
        )*},
    )*) => {
        /// The action of a script entry. If its target does not exist in the run, the entry has no effect.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub enum Action {
            $($(#[doc = $doc])+ $kind { $($(#[doc = $field_doc])+ $field: $type,)* },)*
        }

        $(struct $kind<'a> { $($field: &'a $type,)* })*

        /// The names of all kinds: the values of `do`.
        pub const KINDS: [&str; [$($name),*].len()] = [$($name),*];

        impl Action {
            /// The name of the action's kind: the value of `do`.
            pub fn name(&self) -> &'static str {
                match self {
                    $(Action::$kind { .. } => $name,)*
                }
            }

            pub(crate) fn look<R>(&self, with: impl FnOnce(&dyn Kind) -> R) -> R {
                match self {
                    $(Action::$kind { $($field),* } => with(&$kind { $($field),* }),)*
                }
            }

            /// Validates the fields. `entry` names the entry in errors, and `at` is its time.
            pub(crate) fn check(&self, entry: &str, at: Ns) -> Result<(), BadScenario> {
                match self {
                    $(Action::$kind { $($field),* } => {
                        $($field.check(Site { entry, at, field: stringify!($field) }, None$(.or(Some($limit)))?)?;)*
                    })*
                }
                self.look(|kind| kind.check(entry))
            }
        }

        impl Serialize for Action {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                let mut map = to.serialize_map(None)?;
                map.serialize_entry("do", self.name())?;
                match self {
                    $(Action::$kind { $($field),* } => {$(
                        if <$type as Field>::ABSENT$(.or(Some($default)))?.as_ref() != Some($field) {
                            map.serialize_entry(stringify!($field), $field)?;
                        }
                    )*})*
                }
                map.end()
            }
        }

        pub(super) fn read(fields: &mut Fields) -> Read<Action> {
            match fields.what.as_str() {
                $($name $(| $alias)* => Ok(Action::$kind {$(
                    $field: field::read(
                        fields,
                        stringify!($field),
                        <$type as Field>::ABSENT$(.or(Some($default)))?,
                        None$(.or(Some($limit)))?,
                    )?,
                )*}),)*
                other => Err(format!("`do` is `{}`; it must be one of {}", excerpt(other), KINDS.join(", "))),
            }
        }

        /// The rows of a node's menu that offer a choice between values.
        pub fn offers(node: NodeId) -> Vec<Offer> {
            [$(<$kind<'_> as Kind>::offer(node)),*].into_iter().flatten().collect()
        }

        /// The JSON Schema of each kind. It refers to the `$defs` of the schema of scenarios.
        pub fn kind_schemas() -> Vec<Value> {
            vec![$(
                KindSchema::new(&[$name $(, $alias)*], concat!($($doc),+), <$kind<'_> as Kind>::conditions())$(.field(
                    stringify!($field),
                    concat!($($field_doc),+),
                    <$type as Field>::schema(None$(.or(Some($limit)))?),
                    <$type as Field>::ABSENT$(.or(Some($default)))?.is_none(),
                ))*.0
            ),*]
        }
    };
}

pub(super) struct KindSchema(pub Value);

impl KindSchema {
    pub fn new(names: &[&str], description: &str, conditions: Value) -> KindSchema {
        let mut schema = conditions;
        schema["description"] = description.trim().into();
        schema["properties"]["do"] = match names {
            [name] => json!({ "const": name }),
            _ => json!({ "enum": names }),
        };
        schema["required"] = json!([]);
        KindSchema(schema)
    }

    pub fn field(
        mut self,
        name: &str,
        description: &str,
        mut schema: Value,
        is_required: bool,
    ) -> KindSchema {
        schema["description"] = description.trim().into();
        self.0["properties"][name] = schema;
        if is_required && let Some(required) = self.0["required"].as_array_mut() {
            required.push(name.into());
        }
        self
    }
}
