//! Values: how they are read, and how the user's are merged with a chart's defaults.
//!
//! Models helm/pkg/cli/values and pkg/chart/common/util/coalesce.go. As in Helm, a number from a
//! file is a float64 and one from `--set` an int64.

use crate::chart::Chart;
use crate::command::Invocation;
use crate::strvals;
use orrery_api::{Fields, Value};
use orrery_kubectl::step::CommandEnv;
use orrery_manifest as manifest;
use orrery_sim::{Printout, declined, wrap};

pub(crate) fn empty() -> Value {
    Fields::new().into()
}

/// Returns the entries of a map; none for another type.
pub(crate) fn entries(value: &Value) -> impl Iterator<Item = (&orrery_api::Str, &Value)> {
    value.as_map().into_iter().flat_map(Fields::iter)
}

/// Returns the value at a path with dots.
pub(crate) fn at_dotted<'a>(value: &'a Value, path: &str) -> &'a Value {
    path.split('.').fold(value, Value::at)
}

fn map_scalars(value: &Value, change: fn(&Value) -> Option<Value>) -> Value {
    match value {
        Value::List(items) => items.iter().map(|item| map_scalars(item, change)).collect(),
        Value::Map(fields) => {
            let all = fields.iter().map(|(key, it)| (key.clone(), map_scalars(it, change)));
            all.collect::<Fields>().into()
        }
        scalar => change(scalar).unwrap_or_else(|| scalar.clone()),
    }
}

/// Turns every integer into a float64, as decoding into a Go interface does.
pub(crate) fn floats(value: &Value) -> Value {
    map_scalars(value, |it| it.as_int().map(|number| Value::Float(number as f64)))
}

/// Turns every whole float64 into an integer, as a round trip through JSON does.
pub(crate) fn integers(value: &Value) -> Value {
    map_scalars(value, |it| match it {
        Value::Float(it) if it.fract() == 0.0 && it.abs() < 9e18 => Some(Value::Int(*it as i64)),
        _ => None,
    })
}

pub(crate) fn to_yaml(value: &Value) -> String {
    manifest::to_yaml(&integers(value))
}

/// Parses every document of a YAML text.
pub(crate) fn parse_documents(text: &str) -> Result<Vec<Value>, String> {
    match manifest::read(text) {
        (documents, None) => Ok(documents.into_iter().map(|it| it.value).collect()),
        (_, Some(error)) => Err(error.message),
    }
}

/// Parses the first document of a YAML text.
pub(crate) fn parse_yaml(text: &str) -> Result<Value, String> {
    match manifest::read_as(text, manifest::Dialect::UNMARSHAL) {
        (documents, None) => Ok(documents.into_iter().next().unwrap_or_default().value),
        (_, Some(error)) => Err(error.message),
    }
}

pub(crate) fn parse_json(text: &str) -> Result<Value, String> {
    manifest::parse_json(text).map_err(|error| error.to_string())
}

/// Returns Go's error for decoding `value` into a `wanted`.
pub(crate) fn unmarshal_error(value: &Value, wanted: &str) -> String {
    let kind = value.go_kind();
    format!(
        "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {kind} into Go value \
         of type {wanted}"
    )
}

/// Checks that a document is a map or empty.
pub(crate) fn table(value: Value) -> Result<Value, String> {
    match value {
        Value::Null => Ok(empty()),
        Value::Map(_) => Ok(value),
        other => Err(unmarshal_error(&other, "map[string]interface {}")),
    }
}

/// Parses a values file. Models LoadValues.
pub(crate) fn parse(text: &str) -> Result<Value, String> {
    let mut all = empty();
    let invalid = |error| format!("cannot unmarshal yaml document: {error}");
    // Helm splits lines before it decodes, and adds a newline to the half that is left of the last.
    if orrery_api::bytes::from_text(text).starts_with(&[0xff, 0xfe]) {
        return Err(invalid(
            "error converting YAML to JSON: yaml: incomplete UTF-16 character".into(),
        ));
    }
    for document in parse_documents(text).map_err(invalid)? {
        overlay(&mut all, &floats(&table(document).map_err(invalid)?));
    }
    Ok(all)
}

/// Merges `over` into `base`, where `over` wins. Models MergeMaps.
fn overlay(base: &mut Value, over: &Value) {
    for (key, value) in entries(over) {
        match (base.entry(key), value) {
            (inner @ Value::Map(_), Value::Map(_)) => overlay(inner, value),
            (inner, _) => *inner = value.clone(),
        }
    }
}

/// Returns the values that `-f` and the `--set` flags give.
pub(crate) fn of_flags(invocation: &Invocation, env: &CommandEnv) -> Result<Value, Printout> {
    let read = |name: &str| match name {
        "-" => Ok(env.stdin.clone().unwrap_or_default()),
        _ if name.contains("://") => Err(declined!("reading values from {name} is not simulated")),
        _ => {
            let text = env.files.get(name).cloned();
            text.ok_or_else(|| format!("open {name}: no such file or directory").into())
        }
    };
    let mut all = empty();
    for name in invocation.list("values") {
        let values = parse(&read(name)?);
        overlay(&mut all, &values.map_err(|error| format!("failed to parse {name}: {error}"))?);
    }
    for flag in ["set-json", "set", "set-string", "set-file", "set-literal"] {
        for text in invocation.all(flag) {
            let result = match flag == "set-json" && text.trim_start().starts_with('{') {
                true => parse_json(text)
                    .map_err(Printout::from)
                    .map(|value| overlay(&mut all, &floats(&value))),
                false => strvals::parse_into(&mut all, flag, text, &read),
            };
            result.map_err(|error| wrap!(error, "failed parsing --{flag} data: {error}"))?;
        }
    }
    Ok(all)
}

/// Returns the user's values completed with the defaults of a chart and its subcharts. A null
/// removes a default, unless `keeps_null`. Models CoalesceValues and MergeValues.
pub(crate) fn coalesce(chart: &Chart, given: &Value, keeps_null: bool) -> Result<Value, String> {
    let mut all = if given.is_null() { empty() } else { given.clone() };
    for (key, default) in entries(&chart.values) {
        let is_subchart = chart.subcharts.iter().any(|subchart| subchart.name() == key);
        let cleaned =
            |keeps_null| if keeps_null { default.clone() } else { without_nulls(default) };
        match all.make_map().get_mut(key) {
            Some(Value::Null) if !keeps_null => _ = all.make_map().remove(key),
            Some(inner @ Value::Map(_)) => {
                fill(inner, &cleaned(keeps_null || is_subchart), keeps_null || is_subchart);
            }
            None if keeps_null || !default.is_null() => *all.entry(key) = cleaned(keeps_null),
            _ => {}
        }
    }
    for subchart in &chart.subcharts {
        let name = subchart.name();
        let mut inner =
            table(all.at(name).clone()).map_err(|_| format!("type mismatch on {name}"))?;
        inner.entry("global").make_map();
        overlay(inner.entry("global"), all.at("global"));
        *all.entry(name) = coalesce(subchart, &inner, keeps_null)?;
    }
    Ok(all)
}

/// Adds to `target` what only `defaults` has. Models CoalesceTables and MergeTables.
pub(crate) fn fill(target: &mut Value, defaults: &Value, keeps_null: bool) {
    for (key, default) in entries(defaults) {
        match target.make_map().get_mut(key) {
            Some(Value::Null) if !keeps_null && !default.is_null() => {
                target.make_map().remove(key);
            }
            Some(inner @ Value::Map(_)) => fill(inner, default, keeps_null),
            Some(_) => {}
            None => *target.entry(key) = default.clone(),
        }
    }
}

fn without_nulls(value: &Value) -> Value {
    let Some(fields) = value.as_map() else { return value.clone() };
    let kept = fields.iter().filter(|(_, it)| !it.is_null());
    kept.map(|(key, it)| (key.clone(), without_nulls(it))).collect::<Fields>().into()
}
