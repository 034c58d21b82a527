//! `awk`: pattern scanning and text processing.
//!
//! Models POSIX awk as commonly used in pipelines: patterns, fields, variables, arrays, arithmetic,
//! loops, `printf` and string functions.

mod lex;
mod parse;
mod run;
mod value;

use super::{Args, Call, ToolResult};

/// Implements `awk [-F SEPARATOR] [-v NAME=VALUE] PROGRAM [FILE]...`.
pub fn awk(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "Fvf");
    let mut operands = args.operands.clone();
    let file;
    let source = match args.value('f') {
        Some(name) => match call.read(name) {
            Ok(text) => {
                file = text;
                file.as_str()
            }
            Err(error) => {
                call.print_fs_error(name, error);
                return Ok(2);
            }
        },
        None if operands.is_empty() => {
            return call.fail(2, "usage: awk [-F fs][-v var=value][prog | -f progfile][file ...]");
        }
        None => operands.remove(0),
    };
    let program = match parse::parse(source) {
        Ok(program) => program,
        Err(error) => return call.fail(2, &error),
    };
    let mut interpreter = run::AwkInterpreter::new(&program);
    if let Some(separator) = args.value('F') {
        interpreter.set("FS", &separator.replace("\\t", "\t"));
    }
    for value in args.values('v') {
        if let Some((name, value)) = value.split_once('=') {
            interpreter.set(name, value);
        }
    }
    if !program.reads_input {
        let code = interpreter.run(&[]);
        return finish(call, interpreter, code);
    }
    let (texts, all_read) = call.file_contents(&operands, program.end.is_empty())?;
    let code = interpreter.run(&texts.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>());
    call.is_done_reading |= interpreter.has_exited;
    finish(call, interpreter, if all_read { code } else { 2 })
}

fn finish(call: &mut Call<'_>, interpreter: run::AwkInterpreter<'_>, code: i32) -> ToolResult {
    call.print(interpreter.out);
    interpreter.error.map_or(Ok(code), |error| call.fail(2, &error))
}
