//! Deserializes a protocol's parameters from a JSON object.
//!
//! serde_json's deserializer also accepts an array for a struct, and that code would be compiled for every protocol.

use serde::de::value::StringDeserializer;
use serde::de::{DeserializeOwned, DeserializeSeed, Deserializer, Error as _, MapAccess, Visitor};
use serde::forward_to_deserialize_any;
use serde_json::{Error, Value, map};

pub(crate) fn read<T: DeserializeOwned>(params: Value) -> Result<T, Error> {
    T::deserialize(Params(params))
}

struct Params(Value);

impl<'de> Deserializer<'de> for Params {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(Fields::of(self.0)?)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option seq tuple
        tuple_struct map struct enum identifier ignored_any
    }
}

struct Fields {
    rest: map::IntoIter,
    /// The value of the field whose name was read last.
    value: Value,
}

impl Fields {
    fn of(params: Value) -> Result<Fields, Error> {
        match params {
            Value::Object(fields) => Ok(Fields { rest: fields.into_iter(), value: Value::Null }),
            _ => Err(Error::custom("parameters are an object")),
        }
    }

    fn next_name(&mut self) -> Option<StringDeserializer<Error>> {
        let (name, value) = self.rest.next()?;
        self.value = value;
        Some(StringDeserializer::new(name))
    }
}

impl<'de> MapAccess<'de> for Fields {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        let Some(name) = self.next_name() else { return Ok(None) };
        Ok(Some(seed.deserialize(name)?))
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        seed.deserialize(self.value.take())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde::Deserialize;
    use serde_json::json;

    use super::*;

    #[derive(Debug, Default, PartialEq, Deserialize)]
    #[serde(default, deny_unknown_fields)]
    struct Sample {
        count: u32,
        names: Vec<String>,
        limit: Option<u64>,
    }

    #[test]
    fn parameters_read_as_serde_json_reads_an_object() {
        for params in [
            json!({}),
            json!({ "count": 3, "names": ["a", "b"], "limit": 7 }),
            json!({ "count": 3, "limit": null }),
            json!({ "count": "three" }),
            json!({ "count": -1 }),
            json!({ "unknown": 1 }),
        ] {
            let expected =
                serde_json::from_value::<Sample>(params.clone()).map_err(|error| error.to_string());
            assert_eq!(read::<Sample>(params).map_err(|error| error.to_string()), expected);
        }
        assert_eq!(read::<BTreeMap<String, u64>>(json!({ "x": 1 })).ok(), Some([("x".to_owned(), 1)].into()));
    }

    #[test]
    fn what_is_no_object_is_refused() {
        let refused = read::<Sample>(json!([1, [], null])).expect_err("a list").to_string();
        assert_eq!(refused, "parameters are an object");
    }
}
