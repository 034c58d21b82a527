//! `yq`: the YAML processor.
//!
//! Models `yq eval` of mikefarah/yq v4. Departure: it keeps neither comments nor anchors, and says
//! so when it prints a collection from a source that has them.

use super::filter::Dialect;
use super::json::{Layout, Reader};
use super::run::{Evaluator, Item};
use super::value::Json;
use super::yaml::Yaml;
use super::{Call, SUPPORT, ToolResult, environment, message, parse};
use crate::Stream;
use crate::files::FileKind;
use crate::getopt::{Args, Flags, Style};
use orrery_api::Str;
use orrery_sim::support::Table;
use orrery_sim::{Printout, declined, wrap};

/// Implements `yq [eval] [FLAG]... [EXPRESSION] [FILE]...`.
pub(crate) fn yq(call: &mut Call<'_>) -> ToolResult {
    let given: Vec<&str> = call.args.iter().map(Str::as_str).collect();
    let (message, code) =
        match Flags::new("yq", &[Table::of(SUPPORT, "yq")], Style::Pflag).parse(&given) {
            Ok(args) if args.has('V') => {
                call.print("yq (https://github.com/mikefarah/yq/) version v4.53.2\n");
                return Ok(0);
            }
            Ok(mut args) => {
                let expression = take_expression(call, &mut args);
                if expression.is_ok()
                    && !args.has('n')
                    && (args.operands.is_empty() || args.operands.contains(&"-"))
                {
                    call.stdin_to_eof()?;
                }
                match expression.and_then(|expression| eval(call, &args, &expression)) {
                    Ok(()) => return Ok(0),
                    Err(error) => (wrap!(error, "Error: {error}"), 1),
                }
            }
            Err(error) => (error.message, error.code),
        };
    call.output.push((Stream::Err, message + "\n"));
    Ok(code)
}

fn read_file(call: &Call<'_>, name: &str) -> Result<Str, Printout> {
    match call.stdin_to_eof() {
        Ok(text) if name == "-" => Ok(text.into()),
        _ => call.read(name).map_err(|it| wrap!(it, "open {name}: {}", it.to_lowercase())),
    }
}

/// Removes the subcommand and the expression from the operands, which leaves the files.
fn take_expression(call: &Call<'_>, args: &mut Args<'_>) -> Result<Str, Printout> {
    match args.operands.first().copied() {
        Some("e" | "eval") => _ = args.operands.remove(0),
        Some(other @ ("ea" | "eval-all" | "completion" | "help")) => {
            return Err(declined!("{other} is not simulated"));
        }
        _ => {}
    }
    let expression =
        match (args.value("from-file"), args.value("expression"), args.operands.first()) {
            (Some(name), ..) => read_file(call, name)?,
            (_, Some(expression), _) => expression.into(),
            (.., Some(first)) if *first != "-" && call.read(first).is_err() => {
                args.operands.remove(0).into()
            }
            _ => ".".into(),
        };
    match args.has('i') && args.operands.first().is_none_or(|name| *name == "-") {
        true => Err(
            "write in place flag only applicable when giving an expression and at least one file"
                .into(),
        ),
        false => Ok(expression),
    }
}

/// Returns whether a format flag, or else `default`, selects JSON instead of YAML.
fn is_json(format: Option<&str>, default: bool) -> Result<bool, Printout> {
    match format {
        None | Some("a" | "auto") => Ok(default),
        Some("j" | "json") => Ok(true),
        Some("y" | "yaml" | "yml") => Ok(false),
        Some(other) => Err(declined!("the format {other} is not simulated")),
    }
}

fn eval(call: &mut Call<'_>, args: &Args, expression: &str) -> Result<(), Printout> {
    let is_on = |flag: char| args.value(flag).map(|value| value != "false");
    let is_json_file = args.operands.first().is_some_and(|name| name.ends_with(".json"));
    let reads_json = is_json(args.value('p'), is_json_file)?;
    let writes_json = is_json(args.value('o'), args.has('j') || is_json_file && !args.has('p'))?;
    let indent = args.value('I').and_then(|width| width.parse().ok()).unwrap_or(2).min(9);
    let mut yaml = Yaml::default();
    (yaml.indent, yaml.is_pretty) = (indent.max(2), is_on('P') == Some(true));
    let globals = [environment(call)];
    let program = parse::parse(expression, Dialect::Yq, &[])?;
    let mut evaluator = Evaluator::new(&program, &globals);
    let names =
        if args.operands.is_empty() && !args.has('n') { &["-"] } else { &args.operands[..] };
    for name in names {
        let text = read_file(call, name)?;
        evaluator.budget.step(text.len() as u64)?;
        let mut reader = Reader::new(&text);
        let documents = match reads_json {
            true => std::iter::from_fn(|| reader.read()).collect(),
            false => yaml.read(&text),
        };
        let documents: Vec<Json> =
            documents.map_err(|error| wrap!(error, "bad file '{name}': {error}"))?;
        evaluator
            .inputs
            .extend(documents.into_iter().zip(0..).map(|(it, at)| (it, (*name).into(), at)));
    }
    if evaluator.inputs.is_empty() {
        evaluator.inputs.push_back(Default::default());
    }
    let layout = Layout { indent: " ".repeat(indent), ..Layout::default() };
    let mut out = String::new();
    let mut has_match = false;
    let mut has_collection = false;
    let mut end = Ok(());
    while let Some(input) = evaluator.next_input().filter(|_| end.is_ok()) {
        let (items, outcome) = evaluator.run(&Item::root(input));
        end = outcome.map_err(|stop| message(&stop));
        if !items.is_empty() && !out.is_empty() && !writes_json && !args.has('N') {
            out += "---\n";
        }
        for Item { value, path } in &items {
            let key = path.as_ref().and_then(|path| path.iter().rev().find_map(Json::as_str));
            let text = match value.as_str().filter(|_| is_on('r').unwrap_or(!writes_json)) {
                Some(text) => format!("{text}\n"),
                None if writes_json => layout.format(value) + "\n",
                None => yaml.format(value, key.unwrap_or_default()),
            };
            evaluator.budget.allocate(text.len())?;
            out += &text;
            has_match |= value.is_true();
            has_collection |= value.node().is_some();
        }
    }
    let end = end.and_then(|()| {
        if args.has('e') && !has_match { Err("no matches found".into()) } else { Ok(()) }
    });
    match names.first().filter(|_| args.has('i')) {
        None => call.print(out),
        Some(name) => {
            end.clone()?;
            let written = call.world.write(&call.path(name), FileKind::Text(out.into()));
            written.map_err(|error| wrap!(error, "open {name}: {}", error.to_lowercase()))?;
        }
    }
    if let Some(losses) = yaml.losses().filter(|_| has_collection && !writes_json) {
        call.print_error(declined!(
            "the output lacks the input's {losses}: keeping them is not simulated"
        ));
    }
    end
}
