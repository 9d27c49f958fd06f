//! Macros that declare a protocol's parameters, variants and operations. A crate that uses them must depend on `serde`.

use std::any::TypeId;

use lightcone_sim::Ns;

/// Declares a struct of parameters, each with its default and its help text.
///
/// ```text
/// params! {
///     pub struct Params {
///         pub timeout: Ns = Ns::ms(200) => "how long a client waits, in ns",
///         pub kind as "type": Type = Type::Set => "the data type: set or map",
///     }
/// }
/// ```
///
/// The struct gets the traits that `Protocol::Params` needs. `Params::INFO` is an `Info` with the help texts, in
/// which the fields of type `Ns` are durations. End the protocol's own `Info` with `..Params::INFO`.
/// Users know a parameter by its field's name, or by the name after `as`.
#[macro_export]
macro_rules! params {
    ($(#[$attribute:meta])* pub struct $params:ident {
        $($(#[doc = $doc:literal])*
        $vis:vis $field:ident $(as $name:literal)?: $type:ty = $default:expr => $help:literal,)*
    }) => {
        $(#[$attribute])*
        #[derive(Clone, Debug, PartialEq, Eq, ::serde::Serialize, ::serde::Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct $params {
            $(
                #[doc = concat!($help, ".")]
                $(#[doc = $doc])*
                $(#[serde(rename = $name)])?
                $vis $field: $type,
            )*
        }

        impl Default for $params {
            fn default() -> Self {
                Self { $($field: $default,)* }
            }
        }

        impl $params {
            pub(crate) const INFO: ::lightcone_sim::protocol::Info = ::lightcone_sim::protocol::Info {
                params: &[$(($crate::params!(@name $field $($name)?), $help),)*],
                is_duration: |param| {
                    [$(($crate::params!(@name $field $($name)?), $crate::declare::is_ns::<$type>()),)*].contains(&(param, true))
                },
                ..::lightcone_sim::protocol::Info::NONE
            };
        }
    };
    (@name $field:ident) => { stringify!($field) };
    (@name $field:ident $name:literal) => { $name };
}

#[doc(hidden)]
pub fn is_ns<T: 'static>() -> bool {
    TypeId::of::<T>() == TypeId::of::<Ns>()
}

/// Declares an enum of a protocol's variants. The first is the default, and users write `NoFencing` as `no-fencing`.
///
/// `ALL` lists the variants in order. The explorer's settings name them by that index, so add a variant at the end.
///
/// A variant that breaks the protocol names the rule that it leaves out: `NoFencing => "refuse an old token"`.
/// `missing_rule` is the value for `Info::missing_rule`.
#[macro_export]
macro_rules! variants {
    ($(#[$attribute:meta])* $vis:vis enum $enum:ident { $($(#[$doc:meta])* $variant:ident $(=> $rule:literal)?,)+ }) => {
        $(#[$attribute])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ::serde::Serialize, ::serde::Deserialize)]
        #[serde(rename_all = "kebab-case")]
        $vis enum $enum {
            #[default]
            $($(#[$doc])* $variant,)+
        }

        impl $enum {
            /// All variants, in the order of their declaration.
            $vis const ALL: [Self; [$($enum::$variant),+].len()] = [$(Self::$variant),+];

            #[allow(dead_code, reason = "a protocol need not name its rules")]
            pub(crate) fn missing_rule(name: &str) -> Option<&'static str> {
                $crate::declare::missing_rule(&[$($((stringify!($variant), $rule),)?)+], name)
            }
        }
    };
}

/// Looks up a name such as `no-fencing` among identifiers such as `NoFencing`.
#[doc(hidden)]
pub fn missing_rule(rules: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    let name = name.replace('-', "");
    rules.iter().find(|(variant, _)| variant.eq_ignore_ascii_case(&name)).map(|&(_, rule)| rule)
}

/// Implements `FromStr` and `Display` for operations that are written as a verb and one word for each argument.
///
/// ```text
/// operations! {
///     Op { "put" => Op::Put(key, value), "count" => Op::Count }
///     usage: "it must be `put KEY VALUE` or `count`",
///     max_bytes: 80 => "it must be shorter than that",
/// }
/// ```
///
/// Arguments use their own `FromStr` and `Display`. `usage` is the error for any other text. `max_bytes` is optional.
#[macro_export]
macro_rules! operations {
    (
        $op:ident { $($verb:literal => $($path:ident)::+ $(($($argument:ident),+))?),+ $(,)? }
        usage: $usage:literal $(, max_bytes: $max:literal => $too_long:literal)? $(,)?
    ) => {
        impl ::std::str::FromStr for $op {
            type Err = &'static str;

            fn from_str(text: &str) -> Result<Self, &'static str> {
                match text.split_whitespace().collect::<Vec<_>>()[..] {
                    $(_ if text.len() > $max => Err($too_long),)?
                    $([$verb $($(, $argument)+)?] => {
                        Ok($($path)::+ $(($($argument.parse().map_err(|_| $usage)?),+))?)
                    })+
                    _ => Err($usage),
                }
            }
        }

        impl ::std::fmt::Display for $op {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                match self {
                    $($($path)::+ $(($($argument),+))? => {
                        f.write_str($verb)?;
                        $($(write!(f, " {}", $argument)?;)+)?
                    })+
                }
                Ok(())
            }
        }
    };
}

/// Returns `choices[index]`, for an explorer setting given as a number. If `index` is out of range, the error uses
/// `plural` as the noun for the choices.
pub fn numbered<T: Copy>(plural: &str, index: u64, choices: &[T]) -> Result<T, String> {
    let choice = usize::try_from(index).ok().and_then(|index| choices.get(index));
    choice.copied().ok_or_else(|| match choices.len() {
        2 => format!("there are {plural} 0 and 1"),
        count => format!("there are {plural} 0 to {}", count.saturating_sub(1)),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::numbered;

    params! {
        pub struct Params {
            tries: u8 = 3 => "attempts",
            variant as "type": Variant = Variant::default() => "the mistake",
        }
    }

    variants! {
        enum Variant {
            Correct,
            NoFencing,
        }
    }

    enum Op {
        Put(String, u8),
        Count,
    }

    operations! {
        Op { "put" => Op::Put(key, value), "count" => Op::Count }
        usage: "usage",
        max_bytes: 10 => "too long",
    }

    #[test]
    fn parameters_have_the_same_names_in_help_and_json() {
        assert_eq!(Params::INFO.params, [("tries", "attempts"), ("type", "the mistake")]);
        assert_eq!(json!(Params::default()), json!({ "tries": 3, "type": "correct" }));
        let partial: Params = from_value(json!({ "type": "no-fencing" })).unwrap();
        assert_eq!(partial, Params { tries: 3, variant: Variant::NoFencing });
        assert!(from_value::<Params>(json!({ "variant": "correct" })).is_err());
    }

    #[test]
    fn choices_are_numbered_from_zero() {
        assert_eq!(numbered("variants", 1, &Variant::ALL), Ok(Variant::NoFencing));
        assert_eq!(numbered("variants", 2, &Variant::ALL).unwrap_err(), "there are variants 0 and 1");
        assert_eq!(numbered("forms", u64::MAX, &[(); 3]).unwrap_err(), "there are forms 0 to 2");
    }

    #[test]
    fn operations_are_parsed_and_printed() {
        let printed = |text: &str| text.parse::<Op>().map_or_else(str::to_owned, |op| op.to_string());
        assert_eq!([" put  x 1 ", "count", "put key 100"].map(printed), ["put x 1", "count", "too long"]);
        assert_eq!(["", "get", "put x", "put x 256", "count 1"].map(printed), ["usage"; 5]);
    }
}
