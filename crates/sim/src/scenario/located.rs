//! Deserializes JSON that a person wrote. Errors name the field, and avoid the names of Rust types.

use serde::de::value::StringDeserializer;
use serde::de::{DeserializeOwned, DeserializeSeed, Deserializer, Error as _, MapAccess, SeqAccess, Visitor};
use serde_json::{Error, Value, map};

use super::entry::shown;
use super::serde_errors::{hint_for, plain};
use crate::ids::excerpt;

/// Like `serde_json::from_value`, for types whose maps have text as keys.
pub fn read<T: DeserializeOwned>(value: Value) -> Result<T, Error> {
    T::deserialize(Located(value)).map_err(|error| error_at("", &error))
}

fn error_at(place: &str, error: &Error) -> Error {
    Error::custom(format!("{place}{}{}", plain(error), hint_for(error)))
}

/// A deserializer that traverses objects and lists itself, to add the field's name or the item's number to an error. It
/// leaves all other values to serde_json.
struct Located(Value);

macro_rules! forward {
    ($($method:ident($($argument:ident: $kind:ty),*))*) => {$(
        fn $method<V: Visitor<'de>>(self, $($argument: $kind,)* visitor: V) -> Result<V::Value, Error> {
            self.0.$method($($argument,)* visitor)
        }
    )*};
}

impl<'de> Deserializer<'de> for Located {
    type Error = Error;

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(Fields::of(self.0)?)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(Items::of(self.0)?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    forward! {
        deserialize_any() deserialize_bool() deserialize_char() deserialize_str() deserialize_string()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64() deserialize_f32()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_f64()
        deserialize_bytes() deserialize_byte_buf() deserialize_identifier() deserialize_ignored_any()
        deserialize_unit() deserialize_unit_struct(name: &'static str) deserialize_newtype_struct(name: &'static str)
        deserialize_tuple(length: usize) deserialize_tuple_struct(name: &'static str, length: usize)
        deserialize_enum(name: &'static str, variants: &'static [&'static str])
    }
}

struct Fields {
    rest: map::IntoIter,
    /// The name and the value of the field that is being read.
    current: (String, Value),
}

impl Fields {
    fn of(value: Value) -> Result<Fields, Error> {
        let fields = match value {
            Value::Object(fields) => fields,
            // Some languages write an empty object as an empty list.
            Value::Array(items) if items.is_empty() => map::Map::new(),
            other => return Err(Error::custom(format!("expected an object, not {}", shown(&other)))),
        };
        Ok(Fields { rest: fields.into_iter(), current: Default::default() })
    }

    fn next_name(&mut self) -> Option<StringDeserializer<Error>> {
        self.current = self.rest.next()?;
        Some(StringDeserializer::new(self.current.0.clone()))
    }

    fn locate(&self, error: &Error) -> Error {
        error_at(&format!("`{}`: ", excerpt(&self.current.0)), error)
    }
}

impl<'de> MapAccess<'de> for Fields {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        self.next_name().map(|name| seed.deserialize(name)).transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        seed.deserialize(Located(self.current.1.take())).map_err(|error| self.locate(&error))
    }
}

struct Items {
    rest: std::vec::IntoIter<Value>,
    /// The number of the item that is being read, from 1.
    number: usize,
}

impl Items {
    fn of(value: Value) -> Result<Items, Error> {
        match value {
            Value::Array(items) => Ok(Items { rest: items.into_iter(), number: 0 }),
            other => Err(Error::custom(format!("expected a list, not {}", shown(&other)))),
        }
    }

    fn locate(&self, error: &Error) -> Error {
        error_at(&format!("number {}: ", self.number), error)
    }
}

impl<'de> SeqAccess<'de> for Items {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Error> {
        let Some(item) = self.rest.next() else { return Ok(None) };
        self.number += 1;
        seed.deserialize(Located(item)).map(Some).map_err(|error| self.locate(&error))
    }
}
