//! Shortens the names by which a module imports its bindings.
//!
//! wasm-bindgen ends each name with a hash, which does not compress, and stands in both files.

use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{ImportSection, Module};
use wasmparser::{ImportSectionReader, Parser};

use crate::Result;

/// Returns the module with numbered imports, and renames them in `script` too.
pub fn shorten(module: &[u8], script: &mut String) -> Result<Vec<u8>> {
    let mut shortened = Module::new();
    Renamer { script }.parse_core_module(&mut shortened, Parser::new(0), module)?;
    Ok(shortened.finish())
}

struct Renamer<'a> {
    script: &'a mut String,
}

impl Reencode for Renamer<'_> {
    type Error = Infallible;

    fn parse_import_section(
        &mut self,
        section: &mut ImportSection,
        imports: ImportSectionReader<'_>,
    ) -> std::result::Result<(), Error> {
        for (number, import) in imports.into_imports().enumerate() {
            let import = import?;
            let mut name = import.name.to_owned();
            let key = format!(" {name}: ");
            if name.starts_with("__wbg_") && self.script.contains(&key) {
                name = format!("i{number}");
                *self.script = self.script.replace(&key, &format!(" {name}: "));
            }
            section.import(import.module, &name, self.entity_type(import.ty)?);
        }
        Ok(())
    }
}
