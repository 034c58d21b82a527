//! `jq`, the JSON processor, and `yq`, which shares its evaluator.
//!
//! Models jq 1.7. Departure: every number is a double, as in jq 1.6.
//!
//! The crate jaq is not used because its work cannot be bounded. Its README says that it takes no
//! measures against exhausting time, memory or the stack, and jaq-core 3.1 has no hook for a
//! budget: its filters recurse on the native stack, and `def f: f; f` never returns control.
//! jaq-json and jaq-std would also add big integers, hash maps and a second regex engine.
//!
//! Regular expressions have no lookaround or backreferences. An endless generator, as in
//! `limit(3; repeat(1))`, exceeds the budget.

mod filter;
mod json;
mod parse;
mod run;
mod value;
mod yaml;
mod yq;

pub(super) use yq::yq;

use self::filter::Dialect;
use self::json::{Layout, Reader};
use self::run::{Evaluator, Stop};
use self::value::Json;
use super::{Call, ToolResult};
use crate::Stream;
use crate::getopt::{Args, Flags, Style};
use orrery_api::Str;
use orrery_sim::support::Table;
use orrery_sim::{Printout, wrap};

const SUPPORT: &str = include_str!("jq.support");

/// Returns the variable `$ENV`.
fn environment(call: &Call<'_>) -> (Str, Json) {
    let all = call.shell.exported().map(|(name, value)| (name.clone(), Json::Text(value.clone())));
    ("$ENV".into(), Json::object(all.collect()))
}

fn message(stop: &Stop) -> Printout {
    match stop {
        Stop::Error(error) => error.to_text().into(),
        Stop::Break(label) => format!("label {label} is not defined").into(),
        Stop::Halt(_) => Printout::default(),
        Stop::Declined(text) => text.clone(),
    }
}

/// Removes the flags that define a variable from `args`, and returns the names and values.
fn named_arguments(call: &Call<'_>, args: &mut Vec<&str>) -> Result<Vec<(Str, Json)>, Printout> {
    const FLAGS: [&str; 4] = ["--arg", "--argjson", "--rawfile", "--slurpfile"];
    let mut named = Vec::new();
    while let Some(at) = args.iter().position(|arg| FLAGS.contains(arg)) {
        let [flag, name, text, ..] = args[at..] else {
            return Err(
                format!("{0} takes two parameters (e.g. {0} varname value)", args[at]).into()
            );
        };
        let bad = |error: Printout| wrap!(error, "Bad JSON in {flag} {name} {text}: {error}");
        let file = || call.read(text).map_err(|error| bad(error.printout()));
        let value = match flag {
            "--arg" => text.into(),
            "--argjson" => {
                json::parse(text).map_err(|_| "invalid JSON text passed to --argjson")?
            }
            "--rawfile" => Json::Text(file()?),
            _ => {
                let text = file()?;
                let mut reader = Reader::new(&text);
                let values: Result<_, _> = std::iter::from_fn(|| reader.read()).collect();
                Json::array(values.map_err(bad)?)
            }
        };
        named.push((name.into(), value));
        args.drain(at..at + 3);
    }
    Ok(named)
}

/// Returns all variables of the command line. With `--args`, takes the operands as `$ARGS`.
fn variables(
    call: &Call<'_>,
    named: Vec<(Str, Json)>,
    args: &mut Args<'_>,
) -> Result<Vec<(Str, Json)>, Printout> {
    let mut positional = Vec::new();
    if args.has("args|jsonargs") {
        for text in std::mem::take(&mut args.operands) {
            positional.push(if args.has("args") { text.into() } else { json::parse(text)? });
        }
    }
    let mut all: Vec<_> =
        named.iter().map(|(name, it)| (format!("${name}").into(), it.clone())).collect();
    let arguments =
        Json::record("positional named", vec![Json::array(positional), Json::object(named)]);
    all.extend([("$ARGS".into(), arguments), environment(call)]);
    Ok(all)
}

/// Queues the inputs in the files' texts, up to a syntax error, which it returns.
fn read_inputs(
    evaluator: &mut Evaluator,
    args: &Args,
    texts: &[(String, Str)],
) -> Result<(), Printout> {
    for (name, text) in texts {
        let name = Str::from(if name.is_empty() { "<stdin>" } else { name });
        if args.has('R') && args.has('s') {
            evaluator.inputs.push_back((Json::Text(text.clone()), name, 0));
        } else if args.has('R') {
            let lines = text.split_terminator('\n').zip(1..);
            evaluator
                .inputs
                .extend(lines.map(|(line, number)| (line.into(), name.clone(), number)));
        } else {
            let mut reader = Reader::new(text);
            let mut before = text.as_str();
            let mut lines = 0;
            while let Some(value) = reader.read() {
                lines += before[..before.len() - reader.rest.len()].matches('\n').count();
                before = reader.rest;
                let line = lines + usize::from(before.ends_with('\n'));
                evaluator.budget.step(2)?;
                evaluator.inputs.push_back((value?, name.clone(), line));
            }
        }
    }
    if args.has('s') {
        let all: Vec<Json> = std::iter::from_fn(|| evaluator.next_input()).collect();
        let all = match args.has('R') {
            true => all.iter().map(Json::to_text).collect::<String>().into(),
            false => Json::array(all),
        };
        let (name, line) = evaluator.position.take().unwrap_or_default();
        evaluator.inputs.push_back((all, name, line));
    }
    Ok(())
}

/// Implements `jq [FLAG]... FILTER [FILE]...`.
pub(super) fn jq(call: &mut Call<'_>) -> ToolResult {
    let mut given: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let named = match named_arguments(call, &mut given) {
        Ok(named) => named,
        Err(error) => return call.fail(2, &error),
    };
    let mut args = match Flags::new("jq", &[Table::of(SUPPORT, "jq")], Style::Gnu).parse(&given) {
        Ok(args) => args,
        Err(error) => {
            call.output.push((Stream::Err, error.message + "\n"));
            return Ok(error.code);
        }
    };
    if args.has('V') {
        call.print("jq-1.7.1\n");
        return Ok(0);
    }
    let first = if args.operands.is_empty() { "." } else { args.operands.remove(0) };
    let source = match if args.has('f') { call.read(first) } else { Ok(first.into()) } {
        Ok(source) => source,
        Err(error) => return call.fail(2, wrap!(error, "Could not open {first}: {error}")),
    };
    let globals = match variables(call, named, &mut args) {
        Ok(globals) => globals,
        Err(error) => return call.fail(2, &error),
    };
    let program = match parse::parse(&source, Dialect::Jq, &globals) {
        Ok(program) => program,
        Err(error) => {
            let place = format!("at <top-level>, line 1:\n{source}");
            return call.fail(3, wrap!(error, "error: {error} {place}\njq: 1 compile error"));
        }
    };
    let mut evaluator = Evaluator::new(&program, &globals);
    evaluator.now = call.world.now().as_micros() as f64 / 1e6;
    let mut read = Ok(());
    let mut all_read = true;
    if !args.has('n') || program.reads_inputs {
        let streams = !args.has('s') && !program.reads_inputs && args.operands.is_empty();
        let mut texts;
        (texts, all_read) = call.file_contents(&args.operands, streams)?;
        for (_, text) in &mut texts {
            if let std::borrow::Cow::Owned(valid) = orrery_api::bytes::lossy(text) {
                *text = valid.into();
            }
        }
        for (_, error) in &mut call.output {
            *error = std::mem::take(error)
                .map(|it| it.replacen("jq: ", "jq: error: Could not open file ", 1));
        }
        // Until the end of a stream, its last line and its last value may be incomplete.
        let is_open = streams && call.stdin_to_eof().is_err();
        if let ([(_, text)], true) = (&mut texts[..], is_open) {
            *text = text[..text.rfind('\n').map_or(0, |at| at + 1)].into();
        }
        read = read_inputs(&mut evaluator, &args, &texts);
        read = read.or_else(|error| {
            if is_open && error.as_str().contains(" at EOF ") { Ok(()) } else { Err(error) }
        });
    }
    let code = process(call, &mut evaluator, &args);
    match read {
        Err(error) => call.fail(5, wrap!(error, "parse error: {error}")),
        Ok(()) => Ok(if all_read { code } else { 2 }),
    }
}

/// Runs the filter on each input and prints its outputs. Returns the exit code.
fn process(call: &mut Call<'_>, evaluator: &mut Evaluator, args: &Args) -> i32 {
    let width = args.value("indent").and_then(|width| width.parse().ok()).unwrap_or(2).min(7);
    let indent = if args.has("tab") { "\t".to_owned() } else { " ".repeat(width) };
    let indent = if args.has('c') { String::new() } else { indent };
    let layout = Layout { indent, sorts_keys: args.has('S'), is_ascii: args.has('a') };
    let is_raw = args.has("r|j|raw-output0") && !layout.is_ascii;
    let end = if args.has("raw-output0") { "\0" } else { &"\n"[usize::from(args.has('j'))..] };
    let mut code = if args.has('e') { 4 } else { 0 };
    let has_null_input = args.has('n');
    let mut out = String::new();
    let mut errors = Printout::default();
    let mut next = if has_null_input { Some(Json::Null) } else { evaluator.next_input() };
    while let Some(input) = next {
        let (items, mut outcome) = evaluator.run(&input.into());
        code = if code == 5 { 0 } else { code };
        for value in items.iter().map(|item| &item.value) {
            let text = value
                .as_str()
                .filter(|_| is_raw)
                .map_or_else(|| layout.format(value), str::to_owned);
            if let Err(limit) = evaluator.budget.allocate(text.len() + 1) {
                outcome = Err(limit.into());
                break;
            }
            out.extend([&text, end]);
            code = i32::from(args.has('e') && !value.is_true());
        }
        errors += &std::mem::take(&mut evaluator.stderr);
        match &outcome {
            Ok(()) => {}
            Err(Stop::Halt(status)) => code = *status,
            Err(stop) => {
                let place =
                    evaluator.position.as_ref().map(|(file, line)| format!("{file}:{line}"));
                let is_other = matches!(stop, Stop::Error(error) if error.as_str().is_none());
                let note = if is_other { " (not a string)" } else { "" };
                let place = place.as_deref().unwrap_or("<unknown>");
                let message = message(stop);
                errors += wrap!(message, "jq: error (at {place}){note}: {message}\n");
                code = 5;
            }
        }
        let goes_on = matches!(outcome, Ok(()) | Err(Stop::Error(_)))
            && errors.as_str().len() < crate::BYTES_MAX;
        next = if goes_on && !has_null_input { evaluator.next_input() } else { None };
    }
    call.print(out);
    call.output.extend((!errors.is_empty()).then_some((Stream::Err, errors)));
    code
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a filter on `null`, with the stack of WebAssembly.
    fn run(source: String) -> Result<String, Printout> {
        let run = move || {
            let program = parse::parse(&source, Dialect::Jq, &[])?;
            match Evaluator::new(&program, &[]).run(&Json::Null.into()) {
                (_, Err(stop)) => Err(message(&stop)),
                (found, _) => {
                    Ok(found.iter().map(|it| it.value.to_json()).collect::<Vec<_>>().join(" "))
                }
            }
        };
        std::thread::Builder::new().stack_size(1 << 20).spawn(run).unwrap().join().unwrap()
    }

    #[test]
    fn every_function_of_the_libraries_parses() {
        for (dialect, library) in
            [(Dialect::Jq, include_str!("library.jq")), (Dialect::Yq, include_str!("yq.jq"))]
        {
            for source in library.split("\ndef ").skip(1).filter(|it| !it.contains("env(")) {
                let head = source.split(':').next().unwrap();
                let (name, parameters) = head.split_once('(').unwrap_or((head, ""));
                let args = vec!["."; parameters.split(';').count()].join(";");
                let call =
                    if parameters.is_empty() { name.into() } else { format!("{name}({args})") };
                assert_eq!(parse::parse(&call, dialect, &[]).err(), None, "{call}");
            }
        }
    }

    #[test]
    fn long_chains_and_ranges_run() {
        for (first, link, last, expected) in [
            ("", ".a", "", "null"),
            ("1", "|.", "", "1"),
            ("[1", ",1", "]|length", "30001"),
            ("0", "+1", "", "30000"),
            ("null", "//null", "//2", "2"),
            ("1|.a", "?", "", ""),
            ("[range(200000)]|length", "", "", "200000"),
            ("[range(200000)|\"ab\"]|add|length", "", "", "400000"),
            ("range(2;4), range(4;0;-2)", "", "", "2 3 4 2"),
            ("(1,2)+(10,20)", "", "", "11 12 21 22"),
            ("[{b:1},{a:2},{b:3}]|add", "", "", r#"{"b":3,"a":2}"#),
        ] {
            let found = run(format!("{first}{}{last}", link.repeat(30_000)));
            assert_eq!(found.as_deref(), Ok(expected), "{first}{link}{last}");
        }
    }

    #[test]
    fn limits_are_named_and_cannot_be_caught() {
        for (source, limit) in [
            ("{a:range(1000),b:range(1000),c:range(1000)}".to_owned(), "MiB"),
            ("range(10000000000)? // 1".to_owned(), "MiB"),
            ("[range(100000)] | map([range(100000)])?".to_owned(), "steps"),
            (format!("\"abcd\" {}", "| . + .".repeat(60)), "MiB"),
            (format!("1 {}", "| [., .]".repeat(60)), "MiB"),
            (format!("1 {}", "| [.]".repeat(30_000)), "nesting"),
            ("def f: 1 + f; try f".to_owned(), "nesting"),
            ("def f: [[1] | walk(f)]; f".to_owned(), "nesting"),
            ("reduce range(200) as $i (1; {a: .})".to_owned(), "nesting"),
            ("setpath([range(1000)]; 1)".to_owned(), "nesting"),
            (".[1e12] = 1".to_owned(), "MiB"),
            ("\"x\" * 1e12".to_owned(), "MiB"),
            ("try ".repeat(30_000), "nesting"),
            (". as $x | ".repeat(30_000), "nesting"),
            ("{a:".repeat(30_000), "nesting"),
            ("(".repeat(30_000), "nesting"),
            (format!("{}1{}", "1|1,null//1<1+1*(".repeat(99), ")".repeat(99)), "nesting"),
        ] {
            let error = run(source).unwrap_err();
            assert!(error.is_declined() && error.as_str().contains(limit), "{error:?}");
        }
    }
}
