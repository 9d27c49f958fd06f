//! Parses script entries. Each is a flat JSON object whose `do` field selects the other fields.
//!
//! The parser is hand-written, so that errors can name an action's missing or unknown field, and the wasm stays small.

use std::str::FromStr;

use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use crate::Ns;
use crate::ids::{BadId, EntryId, excerpt};
use crate::scenario::{Entry, KINDS, kinds, shorthand, spelling};

/// A JSON object whose fields are removed as they are parsed.
pub(crate) struct Fields {
    pub what: String,
    pub rest: Map<String, Value>,
    /// Names that were looked up but missing. A leftover field may be a misspelling of one.
    absent: Vec<String>,
}

pub(crate) type Read<T> = Result<T, String>;

impl Fields {
    pub fn new(what: String, rest: Map<String, Value>) -> Fields {
        Fields { what, rest, absent: Vec::new() }
    }

    pub fn take(&mut self, name: &str) -> Option<Value> {
        let value = self.rest.remove(name);
        if value.is_none() {
            self.absent.push(name.to_owned());
        }
        value.filter(|value| !value.is_null())
    }

    fn missing<T>(&self, name: &str) -> Read<T> {
        Err(format!("`{}` needs `{name}`", excerpt(&self.what)))
    }

    pub fn must<T>(&self, name: &str, found: Option<T>) -> Read<T> {
        found.map_or_else(|| self.missing(name), Ok)
    }

    pub fn whole(&mut self, name: &str, least: i128, most: i128) -> Read<Option<i128>> {
        let Some(value) = self.take(name) else { return Ok(None) };
        let number = value.as_i64().map(i128::from).or_else(|| value.as_u64().map(i128::from));
        match number.filter(|number| (least..=most).contains(number)) {
            Some(number) => Ok(Some(number)),
            None => {
                Err(format!("`{name}` must be a whole number from {least} to {most}, not {}", shown(&value)))
            }
        }
    }

    pub fn time(&mut self, name: &str) -> Read<Option<Ns>> {
        self.take(name).map(|value| shorthand::time(name, &value)).transpose()
    }

    /// Converts a signed time such as `"-50ms"` in this field to a number of ns.
    pub fn offset_to_ns(&mut self, name: &str) {
        self.rest.get_mut(name).into_iter().for_each(shorthand::offset_to_ns);
    }

    pub fn small(&mut self, name: &str) -> Read<Option<u32>> {
        Ok(self.whole(name, 0, u32::MAX.into())?.map(|number| number as u32))
    }

    pub fn signed(&mut self, name: &str) -> Read<Option<i64>> {
        Ok(self.whole(name, i64::MIN.into(), i64::MAX.into())?.map(|number| number as i64))
    }

    pub fn truth(&mut self, name: &str) -> Read<Option<bool>> {
        match self.take(name) {
            None => Ok(None),
            Some(Value::Bool(truth)) => Ok(Some(truth)),
            Some(other) => Err(format!("`{name}` must be true or false, not {}", shown(&other))),
        }
    }

    pub fn text(&mut self, name: &str) -> Read<Option<String>> {
        match self.take(name) {
            None => Ok(None),
            Some(Value::String(text)) => Ok(Some(text)),
            Some(other) => Err(format!("`{name}` must be text, not {}", shown(&other))),
        }
    }

    pub fn id<T: FromStr<Err = BadId>>(&mut self, name: &str) -> Read<Option<T>> {
        let text = self.text(name)?;
        text.map(|text| text.parse().map_err(|bad: BadId| format!("`{name}`: {bad}"))).transpose()
    }

    pub fn words(&mut self, name: &str) -> Read<String> {
        let text = self.text(name)?;
        self.must(name, text)
    }

    fn entry(&mut self) -> Read<Entry> {
        let (id, at) = (self.small("id")?, self.time("at")?);
        let (id, at) = (EntryId(self.must("id", id)?), self.must("at", at)?);
        let rank = self.small("rank")?.unwrap_or(0);
        let action = kinds::read(self)?;
        self.end()?;
        Ok(Entry { id, at, rank, action })
    }

    /// Fails if an unknown field is left.
    pub fn end(&self) -> Read<()> {
        let Some(name) = self.rest.keys().next() else { return Ok(()) };
        let hint = spelling::hint(name, &self.absent.iter().map(String::as_str).collect::<Vec<_>>());
        Err(format!("`{}` has no field `{}`{hint}", self.what, excerpt(name)))
    }
}

pub(crate) fn shown(value: &Value) -> String {
    excerpt(&value.to_string())
}

impl<'de> Deserialize<'de> for Entry {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Entry, D::Error> {
        let mut rest = Map::deserialize(from)?;
        let what = match rest.remove("do") {
            Some(Value::String(what)) => what,
            _ => {
                return Err(serde::de::Error::custom(format!(
                    "an entry needs `do`: one of {}",
                    KINDS.join(", ")
                )));
            }
        };
        Fields::new(what, rest).entry().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(json: &str) -> Result<Entry, String> {
        serde_json::from_str(json).map_err(|error| error.to_string())
    }

    #[test]
    fn what_is_written_reads_back() {
        let json = r#"{"id":3,"at":5,"do":"partition","groups":[["A","B"],["C"]],"until":9,"one_way":true}"#;
        let entry = read(json).unwrap();
        assert_eq!(read(&serde_json::to_string(&entry).unwrap()), Ok(entry));
    }

    #[test]
    fn lies_read_back() {
        for json in [
            r#"{"id":1,"at":5,"do":"rewrite","message":"A#7/3","field":"term","value":-4}"#,
            r#"{"id":1,"at":5,"do":"byzantine","node":"A","how":"lie","to":"B","field":"term","value":9,"until":7}"#,
            r#"{"id":1,"at":5,"do":"byzantine","node":"A","how":"honest"}"#,
        ] {
            assert_eq!(serde_json::to_string(&read(json).unwrap()).unwrap(), json);
        }
        let error = read(r#"{"id":1,"at":5,"do":"byzantine","node":"A","how":"shout"}"#).unwrap_err();
        assert!(error.contains("shout"), "{error}");
    }

    #[test]
    fn an_error_names_the_field() {
        let error = |json| read(json).unwrap_err();
        assert!(error(r#"{"id":1,"at":0,"do":"crash"}"#).contains("`crash` needs `node`"));
        assert!(
            error(r#"{"id":1,"at":0,"do":"crash","node":"A","op":"x"}"#)
                .contains("`crash` has no field `op`")
        );
        let misspelt = error(r#"{"id":1,"at":0,"do":"cut","from":"A","to":"B","untill":5}"#);
        assert!(misspelt.contains("has no field `untill` (did you mean `until`?)"), "{misspelt}");
        assert!(error(r#"{"id":1,"at":0,"do":"explode"}"#).contains("one of crash, crash-inside"));
        assert!(error(r#"{"id":1,"at":0,"do":"crash","node":"A","why":1}"#).contains("why"));
    }
}
