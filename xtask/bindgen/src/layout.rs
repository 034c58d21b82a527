//! Orders the functions of a module so that it compresses better.
//!
//! wasm-bindgen sorts functions by size. That separates the copies of a generic function, and gives
//! the small ones, which are called most, the longest indexes.

use std::cmp::Reverse;
use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, FunctionSectionReader, Operator, Parser, Payload, TypeRef};

/// The number of function indexes that are encoded in one byte.
const ONE_BYTE_INDEXES: usize = 128;
/// The number of functions that are ordered by their calls first, and so have short indexes.
const OFTEN_CALLED: usize = 2048;

/// A new order of the functions that a module defines.
struct Layout {
    /// The number of imported functions, which come first and keep their indexes.
    imported: u32,
    /// The old position at each new one.
    order: Vec<usize>,
    /// The new position at each old one.
    positions: Vec<u32>,
}

/// Returns `module`, which must have no section with names, with its functions in the new order.
pub fn reorder(module: &[u8]) -> anyhow::Result<Vec<u8>> {
    let mut reordered = Module::new();
    Layout::of(module)?.parse_core_module(&mut reordered, Parser::new(0), module)?;
    Ok(reordered.finish())
}

impl Layout {
    fn of(module: &[u8]) -> anyhow::Result<Self> {
        let mut imported = 0;
        let mut bodies = Vec::new();
        let mut callees = Vec::new();
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        imported += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                    }
                }
                Payload::CodeSectionEntry(body) => {
                    for operator in body.get_operators_reader()? {
                        if let Operator::Call { function_index } = operator? {
                            callees.extend(function_index.checked_sub(imported));
                        }
                    }
                    bodies.push(body.as_bytes());
                }
                _ => {}
            }
        }
        let mut calls = vec![0; bodies.len()];
        callees.into_iter().for_each(|callee| calls[callee as usize] += 1);
        let mut order: Vec<usize> = (0..bodies.len()).collect();
        order.sort_by_key(|at| Reverse(calls[*at]));
        let [one_byte, often_called] = [ONE_BYTE_INDEXES, OFTEN_CALLED]
            .map(|end| end.saturating_sub(imported as usize).min(order.len()));
        // Functions that begin alike become neighbors.
        order[one_byte..often_called].sort_by_key(|at| bodies[*at]);
        order[often_called..].sort_by_key(|at| bodies[*at]);
        let mut positions = vec![0; order.len()];
        (0..).zip(&order).for_each(|(new, old)| positions[*old] = new);
        Ok(Self { imported, order, positions })
    }
}

impl Reencode for Layout {
    type Error = Infallible;

    fn function_index(&mut self, index: u32) -> Result<u32, Error> {
        let defined = index.checked_sub(self.imported);
        Ok(defined.map_or(index, |at| self.imported + self.positions[at as usize]))
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types: Vec<u32> = section.into_iter().collect::<Result<_, _>>()?;
        self.order.iter().for_each(|at| _ = functions.function(types[*at]));
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error> {
        let bodies: Vec<_> = section.into_iter().collect::<Result<_, _>>()?;
        let order = self.order.clone();
        order.into_iter().try_for_each(|at| self.parse_function_body(code, bodies[at].clone()))
    }
}
