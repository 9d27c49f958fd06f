//! Joins several pieces into one module, which becomes one output file. A piece is a small WebAssembly module from the
//! splitter.
//!
//! The splitter makes a piece for each set of chunks that share code. A lab needs hundreds of them, and a browser takes
//! far longer to start those than to start one module with the same code.
//!
//! All pieces have the same types. They import only the main module's memory, table and globals, and call each other through
//! that table. So joining them only renumbers functions and globals. Each piece has its own stubs for those calls, and the
//! merged module keeps one of each.

use std::collections::BTreeMap;
use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{
    CodeSection, DataSection, ElementSection, FunctionSection, ImportSection, Module, TypeSection,
};
use wasmparser::{FunctionBody, Operator, Parser, Payload, TypeRef};

use crate::Result;

#[derive(Default)]
struct Merged<'a> {
    types: TypeSection,
    imports: ImportSection,
    /// The names of the imported globals, by index.
    globals: Vec<&'a str>,
    other_imports: Vec<&'a str>,
    functions: FunctionSection,
    /// The index of each function that needs no renumbering, by its type and code.
    known: BTreeMap<(u32, &'a [u8]), u32>,
    elements: ElementSection,
    code: CodeSection,
    data: DataSection,
}

pub fn merge(pieces: &[&[u8]]) -> Result<Vec<u8>> {
    let mut merged = Merged::default();
    pieces.iter().try_for_each(|piece| merged.add(piece))?;
    let mut module = Module::new();
    module.section(&merged.types).section(&merged.imports).section(&merged.functions);
    module.section(&merged.elements).section(&merged.code).section(&merged.data);
    Ok(module.finish())
}

impl<'a> Merged<'a> {
    fn add(&mut self, piece: &'a [u8]) -> Result<()> {
        let mut indices = Indices::default();
        let added = self.declare_functions(piece, &mut indices)?;

        for payload in Parser::new(0).parse_all(piece) {
            match payload? {
                Payload::TypeSection(types) if self.types.is_empty() => {
                    indices.parse_type_section(&mut self.types, types)?;
                }
                Payload::TypeSection(types) if types.count() == self.types.len() => {}
                Payload::ImportSection(imports) => {
                    imports.into_imports().try_for_each(|import| self.import(import?, &mut indices))?;
                }
                Payload::ElementSection(all) => indices.parse_element_section(&mut self.elements, all)?,
                Payload::DataSection(segments) => {
                    for segment in segments {
                        let segment = segment?;
                        if !segment.data.is_empty() {
                            indices.parse_data(&mut self.data, segment)?;
                        }
                    }
                }
                Payload::ExportSection(exports) if exports.count() == 0 => {}
                Payload::Version { .. }
                | Payload::DataCountSection { .. }
                | Payload::CodeSectionStart { .. }
                | Payload::CodeSectionEntry(_)
                | Payload::FunctionSection(_)
                | Payload::CustomSection(_)
                | Payload::End(_) => {}
                other => return Err(format!("a piece has a section that cannot be merged: {other:?}").into()),
            }
        }

        for body in added {
            indices.parse_function_body(&mut self.code, body)?;
        }
        Ok(())
    }

    /// Assigns each function of `piece` its index in the merged module. Returns the bodies that the merged module
    /// lacks.
    fn declare_functions(&mut self, piece: &'a [u8], indices: &mut Indices) -> Result<Vec<FunctionBody<'a>>> {
        let mut types = Vec::new();
        let mut bodies = Vec::new();
        for payload in Parser::new(0).parse_all(piece) {
            match payload? {
                Payload::FunctionSection(all) => types.extend(all),
                Payload::CodeSectionEntry(body) => bodies.push(body),
                _ => {}
            }
        }

        let mut added = Vec::new();
        for (ty, body) in types.into_iter().zip(bodies) {
            let ty = ty?;
            let next = self.functions.len();
            let index = if needs_renumbering(&body) {
                next
            } else {
                *self.known.entry((ty, body.as_bytes())).or_insert(next)
            };
            indices.functions.push(index);
            if index == next {
                self.functions.function(ty);
                added.push(body);
            }
        }
        Ok(added)
    }

    fn import(&mut self, import: wasmparser::Import<'a>, indices: &mut Indices) -> Result<()> {
        let names = match import.ty {
            TypeRef::Global(_) => &mut self.globals,
            TypeRef::Memory(_) | TypeRef::Table(_) => &mut self.other_imports,
            _ => return Err(format!("a piece imports {}, and cannot be merged", import.name).into()),
        };
        let index = names.iter().position(|&name| name == import.name).unwrap_or(names.len());
        if index == names.len() {
            names.push(import.name);
            self.imports.import(import.module, import.name, indices.entity_type(import.ty)?);
        }
        if matches!(import.ty, TypeRef::Global(_)) {
            indices.globals.push(index as u32);
        }
        Ok(())
    }
}

/// Whether the code names a function or a global. Equal bytes then mean different things in different pieces.
fn needs_renumbering(body: &FunctionBody<'_>) -> bool {
    use Operator::{Call, GlobalGet, GlobalSet, RefFunc, ReturnCall};

    let mut operators = body.get_operators_reader().into_iter().flatten().flatten();
    operators.any(|it| {
        matches!(it, Call { .. } | ReturnCall { .. } | RefFunc { .. } | GlobalGet { .. } | GlobalSet { .. })
    })
}

/// Maps the indices of a piece to those of the merged module.
#[derive(Default)]
struct Indices {
    functions: Vec<u32>,
    globals: Vec<u32>,
}

impl Reencode for Indices {
    type Error = Infallible;

    fn function_index(&mut self, index: u32) -> std::result::Result<u32, Error> {
        Ok(self.functions[index as usize])
    }

    fn global_index(&mut self, index: u32) -> std::result::Result<u32, Error> {
        Ok(self.globals[index as usize])
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::Instruction::{self, Call, End, GlobalGet, I32Const};
    use wasm_encoder::{ConstExpr, Elements, Function, GlobalType, StartSection, ValType};

    use super::*;

    /// Builds a piece for a test. Each of `functions` is an index in the function table, and the function's only
    /// instruction.
    fn module(globals: &[&str], functions: &[(i32, Instruction<'_>)]) -> Vec<u8> {
        let (mut all, mut module) = (Merged::default(), Module::new());
        all.types.ty().function([], [ValType::I32]);
        for name in globals {
            all.imports.import(
                "main",
                name,
                GlobalType { val_type: ValType::I32, mutable: true, shared: false },
            );
        }
        for (index, (place, body)) in (0..).zip(functions) {
            all.functions.function(0);
            all.elements.active(None, &ConstExpr::i32_const(*place), Elements::Functions(vec![index].into()));
            all.code.function(Function::new([]).instruction(body).instruction(&End));
        }
        module.section(&all.types).section(&all.imports).section(&all.functions);
        module.section(&all.elements).section(&all.code).section(&all.data);
        module.finish()
    }

    #[test]
    fn calls_globals_and_table_entries_keep_their_targets() {
        let one = module(&["a"], &[(7, GlobalGet(0))]);
        let other = module(&["b", "a"], &[(3, GlobalGet(0)), (4, Call(0))]);
        let both = module(&["a", "b"], &[(7, GlobalGet(0)), (3, GlobalGet(1)), (4, Call(1))]);
        assert_eq!(merge(&[&one, &other]).unwrap(), both);
    }

    #[test]
    fn a_function_that_two_pieces_have_is_kept_once() {
        let one = module(&[], &[(1, I32Const(5)), (2, I32Const(6))]);
        let other = module(&[], &[(3, I32Const(6)), (4, Call(0))]);
        let merged = merge(&[&one, &other]).unwrap();

        let code = Parser::new(0).parse_all(&merged).filter_map(|payload| match payload.unwrap() {
            Payload::CodeSectionEntry(body) => body.get_operators_reader().unwrap().read().ok(),
            _ => None,
        });
        let expected = [
            Operator::I32Const { value: 5 },
            Operator::I32Const { value: 6 },
            Operator::Call { function_index: 1 },
        ];
        assert_eq!(code.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_unexpected_section_is_refused_and_not_dropped() {
        let mut piece = Module::new();
        piece.section(&StartSection { function_index: 0 });
        assert!(merge(&[&piece.finish()]).unwrap_err().to_string().contains("StartSection"));
    }
}
