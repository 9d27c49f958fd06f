//! Makes a module smaller to download: merges identical functions, and puts similar ones next to each other.
//!
//! Generic code leaves many identical functions, and the WebAssembly linker does not merge them.

use std::collections::BTreeMap;
use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode, utils};
use wasm_encoder::{CodeSection, ElementSection, FunctionSection, Module};
use wasmparser::{
    CodeSectionReader, ConstExpr, Element, ElementItems, FunctionBody, FunctionSectionReader, Operator,
    Parser, Payload, TypeRef,
};

use crate::Result;

struct Function<'a> {
    type_index: u32,
    body: FunctionBody<'a>,
    /// The body without the operands of its calls, which are in `callees`.
    shape: Vec<u8>,
    callees: Vec<usize>,
}

impl<'a> Function<'a> {
    fn read(type_index: u32, body: FunctionBody<'a>) -> Result<Function<'a>> {
        let (bytes, mut copied) = (body.as_bytes(), 0);
        let (mut shape, mut callees) = (Vec::new(), Vec::new());
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            let start = bytes.len() - operators.get_binary_reader().bytes_remaining();
            if let Operator::Call { function_index } = operators.read()? {
                shape.extend(&bytes[copied..=start]);
                copied = bytes.len() - operators.get_binary_reader().bytes_remaining();
                callees.push(function_index as usize);
            }
        }
        shape.extend(&bytes[copied..]);
        Ok(Function { type_index, body, shape, callees })
    }
}

pub fn compact(module: &[u8]) -> Result<Vec<u8>> {
    let (mut imported, mut types, mut functions) = (0, Vec::new(), Vec::new());
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::FunctionSection(section) => {
                types = section.into_iter().collect::<wasmparser::Result<_>>()?
            }
            Payload::CodeSectionEntry(body) => functions.push(Function::read(types[functions.len()], body)?),
            _ => {}
        }
    }
    let originals = originals(imported, &functions);
    let mut kept: Vec<_> =
        (imported..).zip(&functions).filter(|&(index, _)| originals[index] == index).collect();
    kept.sort_by_key(|&(_, function)| (function.type_index, &function.shape));
    let mut places: Vec<usize> = (0..originals.len()).collect();
    for (place, &(index, _)) in (imported..).zip(&kept) {
        places[index] = place;
    }
    let mut writer = Writer {
        indices: originals.iter().map(|&original| places[original] as u32).collect(),
        kept: kept.into_iter().map(|(_, function)| function).collect(),
    };
    let mut compacted = Module::new();
    writer.parse_core_module(&mut compacted, Parser::new(0), module)?;
    Ok(compacted.finish())
}

/// For each function index, the first function that is identical. Merging two functions can make their callers identical, so
/// this repeats until nothing changes.
fn originals(imported: usize, functions: &[Function<'_>]) -> Vec<usize> {
    let mut originals: Vec<usize> = (0..imported + functions.len()).collect();
    loop {
        let (before, mut first) = (originals.clone(), BTreeMap::new());
        for (index, function) in (imported..).zip(functions) {
            let callees: Vec<usize> = function.callees.iter().map(|&callee| before[callee]).collect();
            originals[index] = *first.entry((function.type_index, &function.shape, callees)).or_insert(index);
        }
        if originals == before {
            return originals;
        }
    }
}

struct Writer<'a> {
    /// The index in the result, by the index in the given module.
    indices: Vec<u32>,
    kept: Vec<&'a Function<'a>>,
}

type Written<T> = std::result::Result<T, Error>;

impl Reencode for Writer<'_> {
    type Error = Infallible;

    fn function_index(&mut self, index: u32) -> Written<u32> {
        Ok(self.indices[index as usize])
    }

    fn parse_function_section(
        &mut self,
        section: &mut FunctionSection,
        _: FunctionSectionReader<'_>,
    ) -> Written<()> {
        for function in &self.kept {
            section.function(function.type_index);
        }
        Ok(())
    }

    /// Skips the segments that name no function. The splitter writes thousands of them, for the chunks' places in the
    /// table, which are null anyway.
    fn parse_element(&mut self, section: &mut ElementSection, element: Element<'_>) -> Written<()> {
        let is_null = |item: wasmparser::Result<ConstExpr<'_>>| {
            matches!(item.and_then(|it| it.get_operators_reader().read()), Ok(Operator::RefNull { .. }))
        };
        let is_empty = match element.items.clone() {
            ElementItems::Functions(items) => items.count() == 0,
            ElementItems::Expressions(_, items) => items.into_iter().all(is_null),
        };
        if is_empty { Ok(()) } else { utils::parse_element(self, section, element) }
    }

    fn parse_code_section(&mut self, section: &mut CodeSection, _: CodeSectionReader<'_>) -> Written<()> {
        self.kept
            .clone()
            .into_iter()
            .try_for_each(|function| self.parse_function_body(section, function.body.clone()))
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::Instruction::{self, Call, End, Nop, Unreachable};
    use wasm_encoder::{Elements, HeapType, RefType};

    use super::*;

    fn module(bodies: &[Instruction<'_>]) -> Vec<u8> {
        let (mut functions, mut code, mut module) =
            (FunctionSection::new(), CodeSection::new(), Module::new());
        for body in bodies {
            functions.function(0);
            code.function(wasm_encoder::Function::new([]).instruction(body).instruction(&End));
        }
        module.section(&functions).section(&code);
        module.finish()
    }

    #[test]
    fn only_segments_that_name_a_function_stay() {
        let with = |segments: &[Elements<'_>]| {
            let (mut module, mut section) = (Module::new(), ElementSection::new());
            for items in segments {
                section.active(None, &wasm_encoder::ConstExpr::i32_const(1), items.clone());
            }
            module.section(FunctionSection::new().function(0)).section(&section);
            module.section(CodeSection::new().function(wasm_encoder::Function::new([]).instruction(&End)));
            module.finish()
        };
        let null = vec![wasm_encoder::ConstExpr::ref_null(HeapType::FUNC)];
        let named = Elements::Functions(vec![0].into());
        let empty = Elements::Functions(vec![].into());
        let given = with(&[empty, Elements::Expressions(RefType::FUNCREF, null.into()), named.clone()]);
        assert_eq!(compact(&given).unwrap(), with(&[named]));
    }

    #[test]
    fn callers_merge_only_if_their_callees_do() {
        let given = module(&[Call(3), Call(4), Call(5), Nop, Nop, Unreachable]);
        assert_eq!(compact(&given).unwrap(), module(&[Unreachable, Nop, Call(1), Call(0)]));
    }
}
