//! `awk`: pattern scanning and text processing.
//!
//! Models POSIX awk as commonly used in pipelines: patterns, fields, variables, arrays, arithmetic,
//! loops, `printf` and string functions.

mod ast;
mod lex;
mod parse;
mod run;
mod value;

use self::run::{AwkInterpreter, Input, Output};
use super::{Call, ToolResult};
use crate::Stream;
use crate::files::FileKind;
use crate::shell::lex::is_name;
use orrery_sim::{Printout, wrap};

/// Implements `awk [-F SEPARATOR] [-v NAME=VALUE] PROGRAM [FILE | NAME=VALUE]...`.
pub(super) fn awk(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut operands = args.operands.clone();
    let mut source = String::new();
    for name in args.values('f') {
        match call.read(name) {
            Ok(text) => source.extend([&text, "\n"]),
            Err(error) => return call.fail(2, wrap!(error, "cannot open {name} ({error})")),
        }
    }
    if source.is_empty() && operands.is_empty() {
        return call.fail(2, "usage: awk [-F fs][-v var=value][prog | -f progfile][file ...]");
    }
    let source = if source.is_empty() { operands.remove(0) } else { &source };
    let program = match parse::parse(source) {
        Ok(program) => program,
        Err(error) => return call.fail(2, &error),
    };
    let names: Vec<&str> = operands.iter().copied().filter(|it| assignment(it).is_none()).collect();
    let (texts, all_read) = match program.reads_input {
        true => call.file_contents(&names, !program.needs_eof && !source.contains("RS"))?,
        false => (Vec::new(), true),
    };
    let mut files = texts.iter().map(|(name, text)| Input::File(name, text));
    let input = |operand| match assignment(operand) {
        Some((name, value)) => Some(Input::Assignment(name, value)),
        None => files.next(),
    };
    let mut inputs: Vec<Input<'_>> = operands.iter().copied().filter_map(input).collect();
    inputs.extend(files);
    let mut interpreter = AwkInterpreter::new(&program);
    if let Some(separator) = args.value('F') {
        interpreter.set("FS", separator);
    }
    for (name, value) in args.values('v').into_iter().filter_map(assignment) {
        interpreter.set(name, value);
    }
    call.shell.exported().for_each(|(name, value)| interpreter.set_environment(name, value));
    let code = interpreter.run(inputs);
    call.is_done_reading |= interpreter.has_exited;
    let written = interpreter.outputs.into_iter().try_for_each(|(to, text)| write(call, to, text));
    match interpreter.error.or(written.err()) {
        Some(error) => call.fail(2, &error),
        None => Ok(if all_read { code } else { 2 }),
    }
}

fn assignment(operand: &str) -> Option<(&str, &str)> {
    operand.split_once('=').filter(|(name, _)| is_name(name))
}

fn write(call: &mut Call<'_>, output: Output, text: String) -> Result<(), Printout> {
    match output {
        Output::Stdout if call.commands.is_empty() => call.output.push((Stream::Out, text.into())),
        Output::Stdout => call.run_after(&["printf", "%s", &text]),
        Output::Stderr => call.output.push((Stream::Err, text.into())),
        Output::System => call.run_after(&["sh", "-c", &text]),
        Output::Pipe(command) => {
            call.run_after(&["sh", "-c", &format!("printf %s \"$1\" | ({command})"), "sh", &text])
        }
        Output::File(name, _) if name == "/dev/null" => {}
        Output::File(name, appends) => {
            let path = call.path(&name);
            let written = match appends {
                true => call.world.append(&path, &text),
                false => call.world.write(&path, FileKind::Text(text.into())),
            };
            written.map_err(|error| wrap!(error, "cannot open \"{name}\" for output ({error})"))?;
        }
    }
    Ok(())
}
