//! `jq`: the JSON processor.
//!
//! Models jq 1.7 as commonly used on `kubectl -o json` output. Departure: object keys are always
//! sorted.

mod parse;
mod run;

use super::{Args, Call, ToolResult};
use orrery_api::{Str, Value};
use orrery_manifest as manifest;

/// Implements `jq [-r] [-c] [-n] [-s] [-e] [--arg NAME VALUE] FILTER [FILE]...`.
pub fn jq(call: &mut Call<'_>) -> ToolResult {
    let (mut given, mut vars, mut rest) = (Vec::new(), Vec::new(), call.args.iter());
    while let Some(arg) = rest.next() {
        match (arg.as_str(), rest.len()) {
            ("--arg" | "--argjson", 2..) => {
                let (name, value) = (rest.next().cloned(), rest.next().cloned());
                let value = value.unwrap_or_default();
                let value = match arg.as_str() {
                    "--arg" => Value::Str(value),
                    _ => manifest::parse_json(&value).unwrap_or_default(),
                };
                vars.push((name.unwrap_or_default(), value));
            }
            ("--raw-output", _) => given.push(Str::new_static("-r")),
            ("--compact-output", _) => given.push(Str::new_static("-c")),
            ("--null-input", _) => given.push(Str::new_static("-n")),
            ("--slurp", _) => given.push(Str::new_static("-s")),
            _ => given.push(arg.clone()),
        }
    }
    let args = Args::coreutils(&given, "");
    let mut operands = args.operands.clone();
    let source = if operands.is_empty() { "." } else { operands.remove(0) };
    let filter = match parse::parse(source) {
        Ok(filter) => filter,
        Err(error) => return call.fail(3, &format!("error: {error}\njq: 1 compile error")),
    };
    let mut inputs = Vec::new();
    if args.has('n') {
        inputs.push(Value::Null);
    } else {
        let (texts, all_read) = call.file_contents(&operands, false)?;
        if !all_read {
            return Ok(2);
        }
        for (_, text) in texts.iter().filter(|(_, text)| !text.trim().is_empty()) {
            match parse_inputs(text) {
                Ok(values) => inputs.extend(values),
                Err(error) => return call.fail(2, &format!("parse error: {error}")),
            }
        }
        if args.has('s') {
            inputs = vec![inputs.into()];
        }
    }
    let mut last = Value::Null;
    let mut evaluator = run::JqEvaluator::new(&vars);
    let mut out = String::new();
    let result = inputs.iter().try_for_each(|input| {
        for value in evaluator.eval(&filter, input)? {
            evaluator.meter.read(&value)?;
            let text = format_value(&value, args.has('r'), args.has('c'));
            evaluator.meter.print(text.len() + 1)?;
            out.extend([&text, "\n"]);
            last = value;
        }
        Ok::<(), String>(())
    });
    call.print(out);
    if let Err(error) = result {
        return call.fail(5, &format!("error (at <stdin>:0): {error}"));
    }
    let is_falsy = matches!(last, Value::Null | Value::Bool(false));
    Ok(i32::from(args.has('e') && is_falsy))
}

/// Parses the input as one JSON value, or else as one value per line.
fn parse_inputs(text: &str) -> Result<Vec<Value>, String> {
    if let Ok(value) = manifest::parse_json(text) {
        return Ok(vec![value]);
    }
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    lines.map(|line| manifest::parse_json(line).map_err(|error| format!("{error:?}"))).collect()
}

fn format_value(value: &Value, is_raw: bool, is_compact: bool) -> String {
    match value {
        Value::Str(text) if is_raw => text.to_string(),
        value if is_compact => value.to_json(),
        value => {
            let text = value.to_json_pretty();
            let lines = text.lines().map(|line| {
                let inner = line.trim_start_matches(' ');
                format!("{}{inner}", " ".repeat((line.len() - inner.len()) / 2))
            });
            lines.collect::<Vec<_>>().join("\n")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filters_are_applied() {
        let pods = r#"{"items": [{"metadata": {"name": "web", "labels": {"app": "a"}}, "n": 1},
            {"metadata": {"name": "db"}, "n": 3}]}"#;
        let input = manifest::parse_json(pods).expect("valid JSON");
        let check = |source: &str, expected: &str| {
            let filter = parse::parse(source).unwrap_or_else(|near| panic!("{source}: {near}"));
            let found = run::JqEvaluator::new(&[]).eval(&filter, &input);
            let found = found.unwrap_or_else(|error| panic!("{source}: {error}"));
            let text: Vec<String> =
                found.iter().map(|value| format_value(value, true, true)).collect();
            assert_eq!(text.join(" "), expected, "{source}");
        };
        check(".items[].metadata.name", "web db");
        check(".items | length", "2");
        check(".items[0].metadata.labels.app", "a");
        check(".items[] | select(.n > 1) | .metadata.name", "db");
        check("[.items[].n] | add", "4");
        check(".items | map({name: .metadata.name, n}) | .[1]", r#"{"n":3,"name":"db"}"#);
        check(".items[] | \"\\(.metadata.name): \\(.n + 1)\"", "web: 2 db: 4");
        check(".items[1].metadata.labels.app // \"none\"", "none");
        check(".items | sort_by(-.n) | .[0].n", "3");
        check(".items[0] | keys | join(\",\")", "metadata,n");
        check("if .items[0].n == 1 then \"one\" else \"more\" end", "one");
        check(".items[] | .metadata.labels? | select(. != null) | to_entries[] | .key", "app");
        check("[.items[].n] == [1, 3] and (.x | not)", "true");
        assert!(parse::parse(&"[".repeat(10_000)).is_err() && parse::parse(".a |").is_err());
    }

    /// Runs a filter on `null`, with the stack of WebAssembly.
    fn run(source: String) -> Result<String, String> {
        let run = move || {
            let found = run::JqEvaluator::new(&[]).eval(&parse::parse(&source)?, &Value::Null)?;
            Ok(found.iter().map(Value::to_json).collect::<Vec<_>>().join(" "))
        };
        std::thread::Builder::new().stack_size(1 << 20).spawn(run).unwrap().join().unwrap()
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
            ("[{b:1},{a:2},{b:3}]|add", "", "", r#"{"a":2,"b":3}"#),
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
            (format!("\"abcd\" {}", "| . + .".repeat(60)), "steps"),
            (format!("1 {}", "| [., .]".repeat(60)), "MiB"),
            (format!("1 {}", "| [.]".repeat(30_000)), "nesting"),
            ("{a:".repeat(30_000), "nesting"),
            ("(".repeat(30_000), "nesting"),
            (format!("{}1{}", "1|1,null//1<1+1*(".repeat(99), ")".repeat(99)), "nesting"),
        ] {
            let error = run(source).unwrap_err();
            assert!(error.starts_with("simulation limit") && error.contains(limit), "{error}");
        }
    }
}
