//! The `replacements` transformer: copies a value from one resource into fields of others.
//!
//! Models kustomize/api/filters/replacement and kyaml/yaml/match.go. A path may descend into a
//! string that contains JSON or YAML.

use super::field_spec;
use super::fields;
use super::id::{Gvk, ResId};
use super::loader::Loader;
use super::resmap::{ResMap, SelectorRegex};
use super::resource::{self, scalar};
use super::target::plugin_config_error;
use orrery_api::{Value, quote};
use orrery_manifest as manifest;
use orrery_sim::Printout;

/// Loads a kustomization's replacements, both inline and from files.
pub(super) fn read(kustomization: &Value, loader: &Loader<'_>) -> Result<Vec<Value>, Printout> {
    let all = kustomization.at("replacements");
    let config = || Value::map([("Replacements", all.clone())]);
    let read = all.items().iter().map(|item| read_one(item, loader));
    let read = read.collect::<Result<Vec<_>, Printout>>().map(|all| all.concat());
    read.map_err(|error| plugin_config_error("ReplacementTransformer", &config(), &error))
}

fn read_one(item: &Value, loader: &Loader<'_>) -> Result<Vec<Value>, Printout> {
    let path = item.at("path").text();
    if path.is_empty() {
        return Ok(vec![item.clone()]);
    }
    if !item.at("source").is_null() || !item.at("targets").items().is_empty() {
        return Err("cannot specify both path and inline replacement".into());
    }
    let (documents, error) = manifest::read(&loader.read(path)?);
    if let Some(error) = error {
        return Err(resource::yaml_error_message(&error).into());
    }
    let value = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
    match &value {
        Value::List(items) => {
            items.iter().map(|item| Ok(fields::read("ReplacementField", item)?)).collect()
        }
        Value::Map(_) => Ok(vec![fields::read("ReplacementField", &value)?]),
        _ => {
            Err("unsupported replacement type encountered within replacement path: invalid".into())
        }
    }
}

/// Applies the replacements in order.
pub(super) fn apply(resources: &mut ResMap, replacements: &[Value]) -> Result<(), String> {
    for replacement in replacements {
        let source = replacement.at("source");
        let targets = replacement.at("targets");
        let literal = replacement.at("sourceValue");
        if literal.is_null() && source.is_null() || targets.is_null() {
            return Err("replacements must specify a source and at least one target".to_owned());
        }
        let value = match (literal, source) {
            (Value::Null, source) => source_value(resources, source)?,
            (literal, Value::Null) => literal.clone(),
            _ => return Err("value and resource selectors are mutually exclusive".to_owned()),
        };
        for target in targets.items() {
            apply_to_target(resources, &value, target)?;
        }
    }
    Ok(())
}

/// Returns the value that a `source` selects.
fn source_value(resources: &ResMap, source: &Value) -> Result<Value, String> {
    let text = |field: &str| source.at(field).text();
    let wanted = ResId {
        gvk: Gvk::from_fields(source),
        name: text("name").into(),
        namespace: text("namespace").into(),
        is_cluster_scoped: false,
    };
    let found = resources.matching(|id| {
        (wanted.name.is_empty() || wanted.name == id.name)
            && (wanted.namespace.is_empty()
                || wanted.effective_namespace() == id.effective_namespace())
            && id.gvk.is_selected_by(&wanted.gvk)
    });
    let path = match text("fieldPath") {
        "" => "metadata.name",
        path => path,
    };
    let [at] = found[..] else {
        let field = if text("fieldPath").is_empty() { "" } else { ":" };
        let selector = format!("{wanted}{field}{}", text("fieldPath"));
        return Err(match found.is_empty() {
            true => format!("nothing selected by {selector}"),
            false => format!("multiple matches for selector {selector}"),
        });
    };
    let value = lookup(&resources.0[at].value, path);
    let value = value.filter(|it| match it {
        Value::Null | Value::Map(_) | Value::List(_) => !it.is_empty(),
        _ => true,
    });
    let value = value
        .ok_or_else(|| format!("fieldPath `{path}` is missing for replacement source {wanted}"))?;
    let options = source.at("options");
    match options.at("delimiter").text() {
        "" => Ok(value.clone()),
        _ if matches!(value, Value::Map(_) | Value::List(_)) => Err(DELIMITER_ERROR.to_owned()),
        delimiter => {
            let full_value = scalar(value);
            let index = options.at("index").as_int().unwrap_or(0);
            let part =
                usize::try_from(index).ok().and_then(|at| full_value.split(delimiter).nth(at));
            part.map(Value::from).ok_or_else(|| {
                format!("options.index {index} is out of bounds for value {full_value}")
            })
        }
    }
}

const DELIMITER_ERROR: &str = "delimiter option can only be used with scalar nodes";

/// Writes `value` to the fields that `target` selects.
fn apply_to_target(resources: &mut ResMap, value: &Value, target: &Value) -> Result<(), String> {
    if target.at("select").is_null() {
        return Err("target must specify resources to select".to_owned());
    }
    let selector = SelectorRegex::compile(target.at("select"))?;
    let rejected = target.at("reject").items().iter().map(SelectorRegex::compile);
    let rejected = rejected.collect::<Result<Vec<_>, String>>()?;
    let paths: Vec<&str> = match target.at("fieldPaths").items() {
        [] => vec!["metadata.name"],
        paths => paths.iter().map(Value::text).collect(),
    };
    let selects = |selector: &SelectorRegex, id: &ResId| {
        selector.matches_gvk(&id.gvk)
            && selector.matches_name(&id.name)
            && selector.matches_namespace(&id.namespace)
    };
    for resource in &mut resources.0 {
        let is_rejected = |other: &SelectorRegex| {
            other.has_label_selector() && other.matches_labels(&resource.value)
                || !other.has_no_id_patterns() && resource.ids().any(|id| selects(other, &id))
        };
        if !selector.matches_labels(&resource.value)
            || rejected.iter().any(is_rejected)
            || !resource.ids().any(|id| selects(&selector, &id))
        {
            continue;
        }
        for path in &paths {
            set_at_path(&mut resource.value, value, path, target.at("options"))?;
        }
    }
    Ok(())
}

fn set_at_path(
    object: &mut Value,
    value: &Value,
    path: &str,
    options: &Value,
) -> Result<(), String> {
    let create = options.at("create").as_bool() == Some(true);
    let change = &mut |field: &mut Value| set_field(field, value, options);
    let found = visit(object, &parts(path), create.then_some(value), change);
    let missing = || {
        let action = if create { "find or create" } else { "find" };
        format!("unable to {action} field {} in replacement target", quote(path))
    };
    match found {
        Ok(0) => Err(missing()),
        Ok(_) => Ok(()),
        Err(error) if error == DELIMITER_ERROR => Err(error),
        Err(error) => Err(format!("{}: {error}", missing())),
    }
}

/// Writes `value` to a field, or to one delimited part of it. A numeric field stays numeric if
/// possible.
fn set_field(field: &mut Value, value: &Value, options: &Value) -> Result<(), String> {
    let mut value = value.clone();
    let delimiter = options.at("delimiter").text();
    if !delimiter.is_empty() {
        if matches!(field, Value::Map(_) | Value::List(_)) {
            return Err(DELIMITER_ERROR.to_owned());
        }
        let full_value = scalar(field);
        let new = scalar(&value);
        let mut parts: Vec<&str> = full_value.split(delimiter).collect();
        match options.at("index").as_int().unwrap_or(0) {
            index if index < 0 => parts.insert(0, &new),
            index => match usize::try_from(index).ok().and_then(|at| parts.get_mut(at)) {
                Some(part) => *part = &new,
                None => parts.push(&new),
            },
        }
        value = parts.join(delimiter).into();
    }
    *field = match (&*field, value) {
        (Value::Map(_) | Value::List(_) | Value::Null, value) => value,
        (_, value @ (Value::Map(_) | Value::List(_))) => value,
        (Value::Str(_), value) => scalar(&value).into(),
        (_, value) => parse_plain_scalar(&scalar(&value)),
    };
    Ok(())
}

/// Parses `text` as an unquoted YAML scalar: a number, a boolean or a string.
fn parse_plain_scalar(text: &str) -> Value {
    let (documents, _) = manifest::read(text);
    let read = documents.into_iter().next().map(|document| document.value);
    read.filter(|value| matches!(value, Value::Int(_) | Value::Float(_) | Value::Bool(_)))
        .unwrap_or_else(|| text.into())
}

/// Splits a path at dots, except inside brackets.
fn parts(path: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for part in field_spec::parts(path, '.') {
        match parts.last_mut().filter(|last| last.starts_with('[') && !last.ends_with(']')) {
            Some(open) => *open += &format!(".{part}"),
            None => parts.push(part),
        }
    }
    for part in &mut parts {
        if part.starts_with('[') && !part.contains('=') {
            *part = part.trim_matches(['[', ']']).to_owned();
        }
    }
    parts
}

/// Returns the single value at a path such as `spec.containers.0.name`.
pub(super) fn lookup<'a>(object: &'a Value, path: &str) -> Option<&'a Value> {
    let path = path.replace('[', ".[").replace("..", ".");
    parts(&path).iter().try_fold(object, |value, part| match value {
        Value::Map(fields) => fields.get(part),
        Value::List(items) => match (part.parse::<usize>(), parse_key_filter(part)) {
            (Ok(at), _) => items.get(at),
            (_, Some((key, wanted))) => items.iter().find(|item| scalar(item.at(key)) == wanted),
            _ => None,
        },
        _ => None,
    })
}

/// Parses a `[key=value]` path segment.
fn parse_key_filter(part: &str) -> Option<(&str, &str)> {
    part.strip_prefix('[')?.strip_suffix(']')?.split_once('=')
}

/// Calls `change` on every match of `path` and returns the match count. Missing fields are created
/// if `create` is `Some`.
fn visit(
    value: &mut Value,
    path: &[String],
    create: Option<&Value>,
    change: field_spec::FieldVisitor<'_>,
) -> Result<usize, String> {
    let Some((part, rest)) = path.split_first() else { return change(value).map(|()| 1) };
    let index = part.parse::<usize>().ok();
    let is_item = index.is_some() || part == "*" || parse_key_filter(part).is_some();
    match value {
        Value::Str(text) => {
            let (changed, count) = visit_embedded(text, path, create, change)?;
            *value = changed.into();
            Ok(count)
        }
        Value::Null if create.is_none() => Ok(0),
        Value::Map(_) | Value::Null if !is_item => {
            let exists = field_spec::has_field(value, part);
            if !exists && create.is_none() {
                return Ok(0);
            }
            visit(value.entry(part), rest, create, change)
        }
        Value::List(_) | Value::Null if is_item => {
            let items = value.make_list();
            if let Some(at) = index {
                if at == items.len() && create.is_some() {
                    items.push(Value::Null);
                }
                let count = items.len();
                let item = items.get_mut(at).ok_or_else(|| {
                    format!("index {at} specified but only {count} elements found")
                })?;
                return visit(item, rest, create, change);
            }
            visit_items(items, parse_key_filter(part), rest, create, change)
        }
        other => {
            Err(field_spec::wrong_kind(if is_item { "SequenceNode" } else { "MappingNode" }, other))
        }
    }
}

/// Continues `visit` in the list items that match `wanted`, a key and a regex, or in all items if
/// it is `None`.
fn visit_items(
    items: &mut Vec<Value>,
    wanted: Option<(&str, &str)>,
    path: &[String],
    create: Option<&Value>,
    change: field_spec::FieldVisitor<'_>,
) -> Result<usize, String> {
    let pattern = match wanted {
        Some((_, text)) => Some(regex_lite::Regex::new(text).map_err(|e| e.to_string())?),
        None => None,
    };
    let is_selected = |item: &Value| match (wanted, &pattern) {
        (Some(("", _)), Some(pattern)) => pattern.is_match(&scalar(item)),
        (Some((key, _)), Some(pattern)) => {
            field_spec::has_field(item, key) && pattern.is_match(&scalar(item.at(key)))
        }
        _ => true,
    };
    if let (Some((key, text)), Some(_)) = (wanted, create)
        && !items.iter().any(is_selected)
    {
        items.push(if key.is_empty() { text.into() } else { Value::map([(key, text.into())]) });
    }
    let mut count = 0;
    for item in items.iter_mut().filter(|item| is_selected(item)) {
        count += visit(item, path, create, change)?;
    }
    Ok(count)
}

/// Continues `visit` in a string of JSON or YAML. Returns the new string and the match count.
fn visit_embedded(
    text: &str,
    path: &[String],
    create: Option<&Value>,
    change: field_spec::FieldVisitor<'_>,
) -> Result<(String, usize), String> {
    let (documents, _) = manifest::read(text);
    let inner = documents.into_iter().next().map(|document| document.value);
    let Some(mut inner) = inner.filter(|it| matches!(it, Value::Map(_) | Value::List(_))) else {
        return Ok((text.to_owned(), 0));
    };
    let count = visit(&mut inner, path, create, change)?;
    let is_json = text.trim_start().starts_with(['{', '[']);
    let text = match is_json {
        false => manifest::to_yaml(&inner).trim().to_owned(),
        true if text.contains('\n') && text.contains("  ") => {
            // Kustomize indents by two spaces, where kubectl's printer uses four.
            let lines = inner.to_json_pretty();
            let halve_indent = |line: &str| {
                let inner = line.trim_start();
                format!("{}{inner}", " ".repeat((line.len() - inner.len()) / 2))
            };
            lines.trim_end().lines().map(halve_indent).collect::<Vec<_>>().join("\n")
        }
        true => inner.to_json(),
    };
    Ok((text, count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(object: &str, path: &str, expected: &str) {
        let mut object = manifest::parse_json(object).expect("valid JSON");
        let found = set_at_path(&mut object, &"5".into(), path, &Value::Null);
        assert_eq!(found.map_or_else(|error| error, |()| object.to_json()), expected, "{path}");
    }

    #[test]
    fn paths_descend_into_lists_and_embedded_json() {
        check(r#"{"a":{"b":1}}"#, "a.b", r#"{"a":{"b":5}}"#);
        check(
            r#"{"a":[{"n":"x","v":""},{"n":"y"}]}"#,
            "a.[n=x].v",
            r#"{"a":[{"n":"x","v":"5"},{"n":"y"}]}"#,
        );
        check(r#"{"a":[{"v":"1"},{"v":"2"}]}"#, "a.*.v", r#"{"a":[{"v":"5"},{"v":"5"}]}"#);
        check(r#"{"a":[{"v":"1"},{"v":"2"}]}"#, "a.1.v", r#"{"a":[{"v":"1"},{"v":"5"}]}"#);
        check(r#"{"a":{"b.c":"1"}}"#, r"a.b\.c", r#"{"a":{"b.c":"5"}}"#);
        check(r#"{"a":{"b.c":"1"}}"#, "a.[b.c]", r#"{"a":{"b.c":"5"}}"#);
        check(r#"{"a":"{\"b\": 1}"}"#, "a.b", r#"{"a":"{\"b\":5}"}"#);
        check("{}", "a", r#"unable to find field "a" in replacement target"#);
    }
}
