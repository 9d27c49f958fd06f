//! Derives from the declaration of a kind how its entries are read, written, checked and described in JSON Schema.

use serde_json::{Value, json};

/// Declares all kinds, each as `Variant("name", "older name") { field: Type = default => limit, }`. Older names, defaults and
/// limits are optional. A field may be absent if it has a default or is an `Option`.
///
/// Each kind becomes a variant of `Action`, and a struct of the same name that borrows the fields and implements `Kind`.
macro_rules! kinds {
    ($(
        $(#[doc = $doc:literal])+
        $kind:ident($name:literal $(, $alias:literal)*) {$(
            $(#[doc = $field_doc:literal])+
            $field:ident: $type:ty $(= $default:literal)? $(=> $limit:expr)?,
        )*},
    )*) => {
        /// What a script entry does. Its target is named by causal id; where that does not exist, the entry is inert.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub enum Action {
            $($(#[doc = $doc])+ $kind { $($(#[doc = $field_doc])+ $field: $type,)* },)*
        }

        $(struct $kind<'a> { $($field: &'a $type,)* })*

        /// The names of all kinds: the values of `do`.
        pub const KINDS: [&str; [$($name),*].len()] = [$($name),*];

        impl Action {
            /// The name of its kind: the value of `do`.
            pub fn name(&self) -> &'static str {
                match self {
                    $(Action::$kind { .. } => $name,)*
                }
            }

            /// Looks at it as an entry of its kind.
            pub(crate) fn look<R>(&self, with: impl FnOnce(&dyn Kind) -> R) -> R {
                match self {
                    $(Action::$kind { $($field),* } => with(&$kind { $($field),* }),)*
                }
            }

            /// Checks its fields. `entry` is what errors call its entry, and `at` when that acts.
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
                        if <$type>::ABSENT$(.or(Some($default)))?.as_ref() != Some($field) {
                            map.serialize_entry(stringify!($field), $field)?;
                        }
                    )*})*
                }
                map.end()
            }
        }

        /// Reads what an entry does.
        pub(super) fn read(fields: &mut Fields) -> Read<Action> {
            match fields.what.as_str() {
                $($name $(| $alias)* => Ok(Action::$kind {$(
                    $field: field::read(fields, stringify!($field), <$type>::ABSENT$(.or(Some($default)))?)?,
                )*}),)*
                other => Err(format!("`do` is `{}`; it must be one of {}", excerpt(other), KINDS.join(", "))),
            }
        }

        /// The rows of a node's menu that offer a choice between values.
        pub fn offers(node: NodeId) -> Vec<Offer> {
            [$($kind::offer(node)),*].into_iter().flatten().collect()
        }

        /// The JSON Schema of each kind. It refers to the `$defs` of the schema of scenarios.
        pub fn kind_schemas() -> Vec<Value> {
            vec![$(
                KindSchema::new(&[$name $(, $alias)*], concat!($($doc),+), $kind::conditions())$(.field(
                    stringify!($field),
                    concat!($($field_doc),+),
                    <$type>::schema(None$(.or(Some($limit)))?),
                    <$type>::ABSENT$(.or(Some($default)))?.is_none(),
                ))*.0
            ),*]
        }
    };
}

pub(super) use kinds;

/// Builds the schema of one kind.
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
