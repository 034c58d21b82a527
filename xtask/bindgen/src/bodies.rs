//! Rewrites a module's function bodies so that they compress better, without changing what they do.
//!
//! Similar code then has the same bytes more often: locals are numbered by how often they are used,
//! and no load or store promises an alignment, which is only a hint.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode, utils};
use wasm_encoder::{CodeSection, Function, Instruction, MemArg, Module, ValType};
use wasmparser::{FunctionBody, Parser, Payload};

struct Normalizer {
    /// The number of parameters of each function that is still to be rewritten.
    parameters: VecDeque<usize>,
}

/// Rewrites the bodies of `module`, which must have no names and no atomic instructions.
pub fn normalize(module: &[u8]) -> anyhow::Result<Vec<u8>> {
    let mut by_type = Vec::new();
    let mut parameters = VecDeque::new();
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::TypeSection(types) => {
                for signature in types.into_iter_err_on_gc_types() {
                    by_type.push(signature?.params().len());
                }
            }
            Payload::FunctionSection(functions) => {
                for type_index in functions {
                    parameters.push_back(by_type[type_index? as usize]);
                }
            }
            _ => {}
        }
    }
    let mut normalized = Module::new();
    Normalizer { parameters }.parse_core_module(&mut normalized, Parser::new(0), module)?;
    Ok(normalized.finish())
}

impl Reencode for Normalizer {
    type Error = Infallible;

    fn mem_arg(&mut self, arg: wasmparser::MemArg) -> Result<MemArg, Error> {
        Ok(MemArg { align: 0, ..utils::mem_arg(self, arg)? })
    }

    fn parse_function_body(
        &mut self,
        code: &mut CodeSection,
        body: FunctionBody<'_>,
    ) -> Result<(), Error> {
        let parameters = self.parameters.pop_front().expect("each body has a declaration");
        let mut locals = Vec::new();
        let mut instructions = Vec::new();
        for group in body.get_locals_reader()? {
            let (count, kind) = group?;
            locals.extend(vec![self.val_type(kind)?; count as usize]);
        }
        for operator in body.get_operators_reader()? {
            instructions.push(self.instruction(operator?)?);
        }
        code.function(&renumbered(parameters, &locals, instructions));
        Ok(())
    }
}

/// Builds a function whose `locals`, which follow the parameters, are sorted by type and then use.
fn renumbered(
    parameters: usize,
    locals: &[ValType],
    mut instructions: Vec<Instruction<'_>>,
) -> Function {
    let mut uses = vec![0; parameters + locals.len()];
    instructions.iter_mut().filter_map(local_index).for_each(|index| uses[*index as usize] += 1);
    let kind = |index: usize| locals[index - parameters];
    let mut order: Vec<usize> = (0..uses.len()).collect();
    order[parameters..].sort_by_key(|index| (kind(*index), Reverse(uses[*index])));
    let mut indexes = vec![0; order.len()];
    (0..).zip(&order).for_each(|(new, old)| indexes[*old] = new);
    for index in instructions.iter_mut().filter_map(local_index) {
        *index = indexes[*index as usize];
    }
    let mut function = Function::new_with_locals_types(order.drain(parameters..).map(kind));
    instructions.iter().for_each(|instruction| _ = function.instruction(instruction));
    function
}

fn local_index<'a>(instruction: &'a mut Instruction<'_>) -> Option<&'a mut u32> {
    match instruction {
        Instruction::LocalGet(index)
        | Instruction::LocalSet(index)
        | Instruction::LocalTee(index) => Some(index),
        _ => None,
    }
}
