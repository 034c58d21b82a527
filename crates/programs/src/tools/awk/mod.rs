//! `awk`: pattern scanning and text processing.
//!
//! Models POSIX awk as commonly used in pipelines: patterns, fields, variables, arrays, arithmetic,
//! loops, `printf` and string functions.

mod lex;
mod parse;
mod run;
mod value;

use super::{Args, Call, Outcome};

/// Implements `awk [-F SEPARATOR] [-v NAME=VALUE] PROGRAM [FILE]...`.
pub fn awk(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "Fvf");
    let mut words = args.operands.clone();
    let file;
    let source = match args.value('f') {
        Some(name) => match call.read(name) {
            Ok(text) => {
                file = text;
                file.as_str()
            }
            Err(fault) => {
                call.blame(name, fault);
                return Ok(2);
            }
        },
        None if words.is_empty() => {
            return call.fail(2, "usage: awk [-F fs][-v var=value][prog | -f progfile][file ...]");
        }
        None => words.remove(0),
    };
    let program = match parse::parse(source) {
        Ok(program) => program,
        Err(near) => return call.fail(2, &format!("syntax error at or near {near}")),
    };
    let mut run = run::Run::new(&program);
    if let Some(border) = args.value('F') {
        run.set("FS", &border.replace("\\t", "\t"));
    }
    for value in args.values('v') {
        if let Some((name, value)) = value.split_once('=') {
            run.set(name, value);
        }
    }
    if !program.reads {
        let code = run.whole(&[]);
        call.say(run.out);
        return Ok(code);
    }
    let (texts, is_whole) = call.texts(&words, program.end.is_empty())?;
    let code = run.whole(&texts.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>());
    call.has_enough |= run.has_ended;
    call.say(run.out);
    Ok(if is_whole { code } else { 2 })
}
