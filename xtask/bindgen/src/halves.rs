//! Cuts the engine in two: what brings a cluster up comes first, the rest after it.
//!
//! Which functions that takes is watched: [`watched`] is an engine that tells of every function
//! that is entered, and `rehearse.mjs` brings a cluster up with it. Invariant: the cut changes only
//! when something is there, never what it does. What is called before it has come fetches it at
//! once.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, bail, ensure};
use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, DataCountSection, DataSection, ElementSection, Elements,
    EntityType, ExportKind, ExportSection, Function, FunctionSection, ImportSection, Instruction,
    Module, RefType, TableSection, TableType, TypeSection, ValType,
};
use wasmparser::{ElementItems, ElementKind, FunctionBody, Operator, Parser, Payload, TypeRef};

/// The modules that parts import from: the page, and the first part.
const PAGE: &str = "__wasm_split";
const FIRST: &str = "first";
/// What the first part imports to fetch the second at once, and its own table of what lies there.
const REST: &str = "rest";

/// Long texts that only functions of the second part read, and that come with them. The rehearsal
/// does without, so a cluster that needs one to come up does not.
const LATE: [&str; 10] = [
    include_str!("../../../src/api/gates.txt"),
    include_str!("../../../src/machines/components/flags.txt"),
    include_str!("../../../src/machines/tools/kubeadm/init-defaults.yaml"),
    include_str!("../../../src/machines/tools/kubeadm/join-defaults.yaml"),
    include_str!("../../../src/terminal/etcdctl/help.txt"),
    include_str!("../../../src/machines/tools/kubeadm/help.txt"),
    include_str!("../../../src/machines/tools/kubeadm/init-begins.txt"),
    include_str!("../../../src/machines/tools/kubeadm/init-ends.txt"),
    include_str!("../../../src/machines/tools/kubeadm/join-master.txt"),
    include_str!("../../../src/machines/tools/kubeadm/join-master-ends.txt"),
];

/// The engine as it was compiled.
struct Engine<'a> {
    types: Vec<wasmparser::FuncType>,
    imports: Vec<wasmparser::Import<'a>>,
    /// The type of each function.
    functions: Vec<u32>,
    /// Where in the page's table each function lies that is called by its place.
    places: BTreeMap<u32, u32>,
    bodies: Vec<FunctionBody<'a>>,
    data: Vec<wasmparser::Data<'a>>,
}

/// Bytes that lie in memory from the start.
struct Bytes {
    at: i32,
    bytes: Vec<u8>,
}

/// Both parts of an engine.
pub struct Halves {
    /// What brings a cluster up.
    pub first: Vec<u8>,
    /// What is left. It imports from the first.
    pub rest: Vec<u8>,
}

/// The engine with a call of `watch.enter` at the head of each function, which says its number.
pub fn watched(module: &[u8]) -> anyhow::Result<Vec<u8>> {
    let engine = Engine::read(module)?;
    let mut part = Part::of(&engine, 1);
    let enter = EntityType::Function(part.type_of(&[ValType::I32]));
    part.imports.import("watch", "enter", enter);
    let all: Vec<u32> = (0..engine.count()).collect();
    part.number(&all);
    for &function in &all {
        let head = [Instruction::I32Const(function as i32), Instruction::Call(0)];
        part.define(&engine, function, &head)?;
    }
    part.place(&engine.places);
    let mut bytes = engine.bytes()?;
    take_late(&mut bytes);
    part.finish(&bytes)
}

/// Cuts the engine: first the functions of these numbers.
pub fn cut(module: &[u8], first: &BTreeSet<u32>) -> anyhow::Result<Halves> {
    let engine = Engine::read(module)?;
    let (early, late): (Vec<u32>, Vec<u32>) =
        engine.alike_together()?.into_iter().partition(|function| first.contains(function));
    // What each part calls in the other.
    let mut ahead: BTreeSet<u32> =
        engine.places.values().copied().filter(|function| !first.contains(function)).collect();
    let mut back = BTreeSet::new();
    for function in 0..engine.count() {
        let is_first = first.contains(&function);
        for called in engine.calls(function)? {
            match (is_first, first.contains(&called)) {
                (true, false) => _ = ahead.insert(called),
                (false, true) => _ = back.insert(called),
                _ => {}
            }
        }
    }
    let (ahead, back): (Vec<u32>, Vec<u32>) =
        (ahead.into_iter().collect(), back.into_iter().collect());
    let table = TableType {
        element_type: RefType::FUNCREF,
        table64: false,
        minimum: ahead.len() as u64,
        maximum: Some(ahead.len() as u64),
        shared: false,
    };

    let mut part = Part::of(&engine, 1);
    let fetch = EntityType::Function(part.type_of(&[]));
    part.imports.import(REST, "fetch", fetch);
    part.number(&early);
    part.number(&ahead);
    for &function in &early {
        part.define(&engine, function, &[])?;
    }
    for (place, &function) in ahead.iter().enumerate() {
        part.forward(&engine, function, place as i32);
    }
    part.place(&engine.places);
    part.tables.table(table);
    part.exports.export(REST, ExportKind::Table, 1);
    for (name, function) in back.iter().enumerate() {
        part.exports.export(&short(name), ExportKind::Func, part.numbers[function]);
    }
    let mut bytes = engine.bytes()?;
    let texts = take_late(&mut bytes);
    let first_part = part.finish(&bytes)?;

    let mut part = Part::of(&engine, 0);
    part.imports.import(FIRST, REST, EntityType::Table(table));
    for (name, &function) in back.iter().enumerate() {
        let ty = engine.functions[function as usize];
        part.imports.import(FIRST, &short(name), EntityType::Function(ty));
    }
    part.number(&back);
    part.number(&late);
    for &function in &late {
        part.define(&engine, function, &[])?;
    }
    let is_late = |(_, function): &(&u32, &u32)| !first.contains(function);
    let places = engine.places.iter().filter(is_late).map(|(place, function)| (*place, *function));
    part.place(&places.collect());
    let targets: Vec<u32> = ahead.iter().map(|function| part.numbers[function]).collect();
    part.elements.active(Some(1), &ConstExpr::i32_const(0), Elements::Functions(targets.into()));
    Ok(Halves { first: first_part, rest: part.finish(&texts)? })
}

/// Takes the late texts out of what lies in memory.
fn take_late(all: &mut [Bytes]) -> Vec<Bytes> {
    let mut late = Vec::new();
    for Bytes { at, bytes } in all {
        for text in LATE.map(str::as_bytes) {
            let is_there = |from: &usize| bytes[*from..].starts_with(text);
            let from = (0..bytes.len().saturating_sub(text.len())).find(is_there);
            if let Some(from) = from {
                late.push(Bytes { at: *at + from as i32, bytes: text.to_vec() });
                bytes[from..from + text.len()].fill(0);
            }
        }
    }
    late
}

/// A short name for each number.
fn short(mut number: usize) -> String {
    const LETTERS: &[u8; 52] = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    let mut name = String::new();
    loop {
        name.push(LETTERS[number % LETTERS.len()].into());
        match number / LETTERS.len() {
            0 => return name,
            rest => number = rest - 1,
        }
    }
}

impl<'a> Engine<'a> {
    fn read(module: &'a [u8]) -> anyhow::Result<Self> {
        let mut engine = Self {
            types: Vec::new(),
            imports: Vec::new(),
            functions: Vec::new(),
            places: BTreeMap::new(),
            bodies: Vec::new(),
            data: Vec::new(),
        };
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::TypeSection(types) => {
                    engine.types = types.into_iter_err_on_gc_types().collect::<Result<_, _>>()?;
                }
                Payload::ImportSection(imports) => {
                    engine.imports = imports.into_imports().collect::<Result<_, _>>()?;
                }
                Payload::FunctionSection(functions) => {
                    engine.functions = functions.into_iter().collect::<Result<_, _>>()?;
                }
                Payload::ElementSection(elements) => {
                    for element in elements {
                        engine.take_places(element?)?;
                    }
                }
                Payload::CodeSectionEntry(body) => engine.bodies.push(body),
                Payload::DataSection(data) => {
                    engine.data = data.into_iter().collect::<Result<_, _>>()?;
                }
                Payload::Version { .. }
                | Payload::DataCountSection { .. }
                | Payload::CodeSectionStart { .. }
                | Payload::ExportSection(_)
                | Payload::CustomSection(_)
                | Payload::End(_) => {}
                other => bail!("the engine has a part that nobody expects: {other:?}"),
            }
        }
        // It exports nothing: the page calls it through the table.
        let brings_functions = |import: &wasmparser::Import| matches!(import.ty, TypeRef::Func(_));
        ensure!(!engine.imports.iter().any(brings_functions), "the engine imports functions");
        Ok(engine)
    }

    fn take_places(&mut self, element: wasmparser::Element<'a>) -> anyhow::Result<()> {
        let ElementKind::Active { offset_expr, .. } = element.kind else {
            bail!("the engine has functions without a place");
        };
        let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
            bail!("the engine's functions have no fixed place");
        };
        let ElementItems::Functions(functions) = element.items else {
            bail!("the engine computes which functions it places");
        };
        for (place, function) in (value as u32..).zip(functions) {
            self.places.insert(place, function?);
        }
        Ok(())
    }

    /// What lies in memory from the start, and where.
    fn bytes(&self) -> anyhow::Result<Vec<Bytes>> {
        let one = |data: &wasmparser::Data| {
            let wasmparser::DataKind::Active { offset_expr, .. } = &data.kind else {
                bail!("the engine has bytes without a place");
            };
            let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                bail!("the engine's bytes have no fixed place");
            };
            Ok(Bytes { at: value, bytes: data.data.to_vec() })
        };
        self.data.iter().map(one).collect()
    }

    fn count(&self) -> u32 {
        self.functions.len() as u32
    }

    /// All functions, in the order of their instructions: those that are alike, such as the copies
    /// of one generic function, compress better side by side.
    fn alike_together(&self) -> anyhow::Result<Vec<u32>> {
        let mut shapes = Vec::new();
        for (body, function) in self.bodies.iter().zip(0..) {
            let (mut operators, mut shape) = (body.get_operators_reader()?, Vec::new());
            while !operators.eof() {
                shape.push(body.as_bytes()[operators.read_with_offset()?.1 - body.range().start]);
            }
            shapes.push((shape, function));
        }
        shapes.sort();
        Ok(shapes.into_iter().map(|(_, function)| function).collect())
    }

    /// The functions that one calls by name.
    fn calls(&self, function: u32) -> anyhow::Result<Vec<u32>> {
        let mut calls = Vec::new();
        let mut operators = self.bodies[function as usize].get_operators_reader()?;
        while !operators.eof() {
            match operators.read()? {
                Operator::Call { function_index }
                | Operator::ReturnCall { function_index }
                | Operator::RefFunc { function_index } => calls.push(function_index),
                _ => {}
            }
        }
        Ok(calls)
    }
}

/// A module that is being written.
struct Part {
    types: TypeSection,
    /// What the types are, for those that are looked for.
    known: Vec<(Vec<ValType>, Vec<ValType>)>,
    imports: ImportSection,
    functions: FunctionSection,
    tables: TableSection,
    exports: ExportSection,
    elements: ElementSection,
    code: CodeSection,
    /// The number that each function of the engine has here.
    numbers: BTreeMap<u32, u32>,
    next: u32,
}

impl Part {
    /// One that imports what the engine does, and so many functions before all others.
    fn of(engine: &Engine, imported: u32) -> Self {
        let mut part = Self {
            types: TypeSection::new(),
            known: Vec::new(),
            imports: ImportSection::new(),
            functions: FunctionSection::new(),
            tables: TableSection::new(),
            exports: ExportSection::new(),
            elements: ElementSection::new(),
            code: CodeSection::new(),
            numbers: BTreeMap::new(),
            next: imported,
        };
        let values = |types: &[wasmparser::ValType]| -> Vec<ValType> {
            types.iter().map(|ty| (*ty).try_into().expect("plain values")).collect()
        };
        for ty in &engine.types {
            part.add_type(values(ty.params()), values(ty.results()));
        }
        for import in &engine.imports {
            let ty = EntityType::try_from(import.ty).expect("a memory, a table or a global");
            part.imports.import(PAGE, import.name, ty);
        }
        part
    }

    fn add_type(&mut self, parameters: Vec<ValType>, results: Vec<ValType>) -> u32 {
        self.types.ty().function(parameters.iter().copied(), results.iter().copied());
        self.known.push((parameters, results));
        self.known.len() as u32 - 1
    }

    /// The type of functions that take these and return nothing.
    fn type_of(&mut self, parameters: &[ValType]) -> u32 {
        let is_it = |(takes, gives): &(Vec<_>, Vec<_>)| takes == parameters && gives.is_empty();
        let known = self.known.iter().position(is_it).map(|at| at as u32);
        known.unwrap_or_else(|| self.add_type(parameters.to_vec(), Vec::new()))
    }

    /// Gives the next numbers to these.
    fn number(&mut self, functions: &[u32]) {
        for function in functions {
            self.numbers.insert(*function, self.next);
            self.next += 1;
        }
    }

    /// Writes a function, and these instructions before its own.
    fn define(
        &mut self,
        engine: &Engine,
        function: u32,
        head: &[Instruction],
    ) -> anyhow::Result<()> {
        let wrong = || format!("function {function} of the engine");
        self.functions.function(engine.functions[function as usize]);
        let body = &engine.bodies[function as usize];
        let mut numbers = Numbers(&self.numbers);
        let mut written = numbers.new_function_with_parsed_locals(body).with_context(wrong)?;
        for instruction in head {
            written.instruction(instruction);
        }
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            written.instruction(&numbers.parse_instruction(&mut operators).with_context(wrong)?);
        }
        self.code.function(&written);
        Ok(())
    }

    /// Writes a function that hands over to the one at this place of the table of the rest, and
    /// fetches the rest if it has not come.
    fn forward(&mut self, engine: &Engine, function: u32, place: i32) {
        let ty = engine.functions[function as usize];
        self.functions.function(ty);
        let mut written = Function::new([]);
        written
            .instruction(&Instruction::I32Const(place))
            .instruction(&Instruction::TableGet(1))
            .instruction(&Instruction::RefIsNull)
            .instruction(&Instruction::If(BlockType::Empty))
            .instruction(&Instruction::Call(0))
            .instruction(&Instruction::End);
        for parameter in 0..self.known[ty as usize].0.len() {
            written.instruction(&Instruction::LocalGet(parameter as u32));
        }
        written
            .instruction(&Instruction::I32Const(place))
            .instruction(&Instruction::CallIndirect { type_index: ty, table_index: 1 })
            .instruction(&Instruction::End);
        self.code.function(&written);
    }

    /// Puts functions into the page's table.
    fn place(&mut self, places: &BTreeMap<u32, u32>) {
        let mut run: (u32, Vec<u32>) = (0, Vec::new());
        for (&place, function) in places {
            if run.0 + run.1.len() as u32 != place {
                self.place_run(std::mem::replace(&mut run, (place, Vec::new())));
            }
            run.1.push(self.numbers[function]);
        }
        self.place_run(run);
    }

    fn place_run(&mut self, (place, functions): (u32, Vec<u32>)) {
        if !functions.is_empty() {
            let place = ConstExpr::i32_const(place as i32);
            self.elements.active(None, &place, Elements::Functions(functions.into()));
        }
    }

    fn finish(self, bytes: &[Bytes]) -> anyhow::Result<Vec<u8>> {
        let mut module = Module::new();
        module.section(&self.types).section(&self.imports).section(&self.functions);
        if !self.tables.is_empty() {
            module.section(&self.tables);
        }
        if !self.exports.is_empty() {
            module.section(&self.exports);
        }
        module.section(&self.elements);
        module.section(&DataCountSection { count: bytes.len() as u32 });
        module.section(&self.code);
        let mut data = DataSection::new();
        for one in bytes {
            data.active(0, &ConstExpr::i32_const(one.at), one.bytes.iter().copied());
        }
        module.section(&data);
        Ok(module.finish())
    }
}

/// Gives functions the numbers they have in a part.
struct Numbers<'a>(&'a BTreeMap<u32, u32>);

impl Reencode for Numbers<'_> {
    type Error = std::convert::Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error<Self::Error>> {
        Ok(self.0[&function])
    }
}
