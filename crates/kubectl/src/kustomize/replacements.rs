//! The `replacements` transformer: copies a value from one resource into fields of others.
//!
//! Models kustomize/api/filters/replacement and kyaml/yaml/match.go. A path may descend into a
//! string that contains JSON or YAML.

use super::fields;
use super::id::{Gvk, Id};
use super::loader::Loader;
use super::place;
use super::resource::{self, scalar};
use super::resources::{Meant, Resources};
use super::target::misconfigured;
use orrery_api::{Value, quote};
use orrery_manifest as manifest;

/// Loads a kustomization's replacements, both inline and from files.
pub fn read(settings: &Value, loader: &Loader<'_>) -> Result<Vec<Value>, String> {
    let all = settings.at("replacements");
    let config = || Value::map([("Replacements", all.clone())]);
    let read = all.items().iter().map(|item| read_one(item, loader));
    let read = read.collect::<Result<Vec<_>, String>>().map(|all| all.concat());
    read.map_err(|why| misconfigured("ReplacementTransformer", &config(), &why))
}

fn read_one(item: &Value, loader: &Loader<'_>) -> Result<Vec<Value>, String> {
    let path = item.at("path").text();
    if path.is_empty() {
        return Ok(vec![item.clone()]);
    }
    if !item.at("source").is_null() || !item.at("targets").items().is_empty() {
        return Err("cannot specify both path and inline replacement".to_owned());
    }
    let (documents, error) = manifest::read(&loader.read(path)?);
    if let Some(error) = error {
        return Err(resource::problem(&error).to_owned());
    }
    let value = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
    match &value {
        Value::List(items) => {
            items.iter().map(|item| fields::read("ReplacementField", item)).collect()
        }
        Value::Map(_) => Ok(vec![fields::read("ReplacementField", &value)?]),
        _ => {
            Err("unsupported replacement type encountered within replacement path: invalid".into())
        }
    }
}

/// Applies the replacements in order.
pub fn apply(resources: &mut Resources, replacements: &[Value]) -> Result<(), String> {
    for replacement in replacements {
        let (source, targets) = (replacement.at("source"), replacement.at("targets"));
        let literal = replacement.at("sourceValue");
        if literal.is_null() && source.is_null() || targets.is_null() {
            return Err("replacements must specify a source and at least one target".to_owned());
        }
        let value = match (literal, source) {
            (Value::Null, source) => value_of(resources, source)?,
            (literal, Value::Null) => literal.clone(),
            _ => return Err("value and resource selectors are mutually exclusive".to_owned()),
        };
        for target in targets.items() {
            put(resources, &value, target)?;
        }
    }
    Ok(())
}

/// Returns the value that a `source` selects.
fn value_of(resources: &Resources, source: &Value) -> Result<Value, String> {
    let text = |field: &str| source.at(field).text();
    let wanted = Id {
        gvk: Gvk::named(source),
        name: text("name").into(),
        namespace: text("namespace").into(),
        is_global: false,
    };
    let found = resources.matching(|id| {
        (wanted.name.is_empty() || wanted.name == id.name)
            && (wanted.namespace.is_empty() || wanted.place() == id.place())
            && id.gvk.is_meant_by(&wanted.gvk)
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
    let value = value.filter(|value| !matches!(value, Value::Null) && **value != "".into());
    let value = value
        .ok_or_else(|| format!("fieldPath `{path}` is missing for replacement source {wanted}"))?;
    let options = source.at("options");
    match options.at("delimiter").text() {
        "" => Ok(value.clone()),
        _ if matches!(value, Value::Map(_) | Value::List(_)) => Err(ONLY_SCALARS.to_owned()),
        mark => {
            let (whole, index) = (scalar(value), options.at("index").as_int().unwrap_or(0));
            let part = usize::try_from(index).ok().and_then(|at| whole.split(mark).nth(at));
            part.map(Value::from)
                .ok_or_else(|| format!("options.index {index} is out of bounds for value {whole}"))
        }
    }
}

const ONLY_SCALARS: &str = "delimiter option can only be used with scalar nodes";

/// Writes `value` to the fields that `target` selects.
fn put(resources: &mut Resources, value: &Value, target: &Value) -> Result<(), String> {
    if target.at("select").is_null() {
        return Err("target must specify resources to select".to_owned());
    }
    let meant = Meant::by(target.at("select"))?;
    let rejected = target.at("reject").items().iter().map(Meant::by);
    let rejected = rejected.collect::<Result<Vec<_>, String>>()?;
    let paths: Vec<&str> = match target.at("fieldPaths").items() {
        [] => vec!["metadata.name"],
        paths => paths.iter().map(Value::text).collect(),
    };
    let has = |meant: &Meant, id: &Id| {
        meant.has_kind(&id.gvk) && meant.has_name(&id.name) && meant.has_place(&id.namespace)
    };
    for resource in &mut resources.0 {
        let is_rejected = |other: &Meant| {
            other.says_labels() && other.has_labels(&resource.value)
                || !other.is_nameless() && resource.ids().any(|id| has(other, &id))
        };
        if !meant.has_labels(&resource.value)
            || rejected.iter().any(is_rejected)
            || !resource.ids().any(|id| has(&meant, &id))
        {
            continue;
        }
        for path in &paths {
            put_one(&mut resource.value, value, path, target.at("options"))?;
        }
    }
    Ok(())
}

fn put_one(object: &mut Value, value: &Value, path: &str, options: &Value) -> Result<(), String> {
    let makes = options.at("create").as_bool() == Some(true);
    let change = &mut |field: &mut Value| set(field, value, options);
    let found = visit(object, &parts(path), makes.then_some(value), change);
    let missing = || {
        let what = if makes { "find or create" } else { "find" };
        format!("unable to {what} field {} in replacement target", quote(path))
    };
    match found {
        Ok(0) => Err(missing()),
        Ok(_) => Ok(()),
        Err(why) if why == ONLY_SCALARS => Err(why),
        Err(why) => Err(format!("{}: {why}", missing())),
    }
}

/// Writes `value` to a field, or to one delimited part of it. A numeric field stays numeric if
/// possible.
fn set(field: &mut Value, value: &Value, options: &Value) -> Result<(), String> {
    let mut value = value.clone();
    let mark = options.at("delimiter").text();
    if !mark.is_empty() {
        if matches!(field, Value::Map(_) | Value::List(_)) {
            return Err(ONLY_SCALARS.to_owned());
        }
        let (whole, new) = (scalar(field), scalar(&value));
        let mut parts: Vec<&str> = whole.split(mark).collect();
        match options.at("index").as_int().unwrap_or(0) {
            index if index < 0 => parts.insert(0, &new),
            index => match usize::try_from(index).ok().and_then(|at| parts.get_mut(at)) {
                Some(part) => *part = &new,
                None => parts.push(&new),
            },
        }
        value = parts.join(mark).into();
    }
    *field = match (&*field, value) {
        (Value::Map(_) | Value::List(_) | Value::Null, value) => value,
        (_, value @ (Value::Map(_) | Value::List(_))) => value,
        (Value::Str(_), value) => scalar(&value).into(),
        (_, value) => plain(&scalar(&value)),
    };
    Ok(())
}

/// Parses `text` as an unquoted YAML scalar: a number, a boolean or a string.
fn plain(text: &str) -> Value {
    let (documents, _) = manifest::read(text);
    let read = documents.into_iter().next().map(|document| document.value);
    read.filter(|value| matches!(value, Value::Int(_) | Value::Float(_) | Value::Bool(_)))
        .unwrap_or_else(|| text.into())
}

/// Splits a path at dots, except inside brackets.
fn parts(path: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for part in place::parts(path, '.') {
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
pub fn lookup<'a>(object: &'a Value, path: &str) -> Option<&'a Value> {
    let path = path.replace('[', ".[").replace("..", ".");
    parts(&path).iter().try_fold(object, |value, part| match value {
        Value::Map(fields) => fields.get(part),
        Value::List(items) => match (part.parse::<usize>(), keyed(part)) {
            (Ok(at), _) => items.get(at),
            (_, Some((key, wanted))) => items.iter().find(|item| scalar(item.at(key)) == wanted),
            _ => None,
        },
        _ => None,
    })
}

/// Parses a `[key=value]` path segment.
fn keyed(part: &str) -> Option<(&str, &str)> {
    part.strip_prefix('[')?.strip_suffix(']')?.split_once('=')
}

/// Calls `change` on every match of `path` and returns the match count. Missing fields are created
/// if `create` is `Some`.
fn visit(
    value: &mut Value,
    path: &[String],
    made: Option<&Value>,
    change: place::Change<'_>,
) -> Result<usize, String> {
    let Some((part, rest)) = path.split_first() else { return change(value).map(|()| 1) };
    let index = part.parse::<usize>().ok();
    let is_item = index.is_some() || part == "*" || keyed(part).is_some();
    match value {
        Value::Str(text) => {
            let (changed, count) = visit_text(text, path, made, change)?;
            *value = changed.into();
            Ok(count)
        }
        Value::Null if made.is_none() => Ok(0),
        Value::Map(_) | Value::Null if !is_item => {
            let is_there = place::has(value, part);
            if !is_there && made.is_none() {
                return Ok(0);
            }
            visit(value.entry(part), rest, made, change)
        }
        Value::List(_) | Value::Null if is_item => {
            let items = value.make_list();
            if let Some(at) = index {
                if at == items.len() && made.is_some() {
                    items.push(Value::Null);
                }
                let count = items.len();
                let item = items.get_mut(at).ok_or_else(|| {
                    format!("index {at} specified but only {count} elements found")
                })?;
                return visit(item, rest, made, change);
            }
            visit_items(items, keyed(part), rest, made, change)
        }
        other => {
            Err(place::wrong_kind(if is_item { "SequenceNode" } else { "MappingNode" }, other))
        }
    }
}

/// Continues `visit` in the list items that match `wanted`, a key and a regex, or in all items if
/// it is `None`.
fn visit_items(
    items: &mut Vec<Value>,
    wanted: Option<(&str, &str)>,
    path: &[String],
    made: Option<&Value>,
    change: place::Change<'_>,
) -> Result<usize, String> {
    let pattern = match wanted {
        Some((_, text)) => Some(regex_lite::Regex::new(text).map_err(|e| e.to_string())?),
        None => None,
    };
    let is_meant = |item: &Value| match (wanted, &pattern) {
        (Some(("", _)), Some(pattern)) => pattern.is_match(&scalar(item)),
        (Some((key, _)), Some(pattern)) => {
            place::has(item, key) && pattern.is_match(&scalar(item.at(key)))
        }
        _ => true,
    };
    if let (Some((key, text)), Some(_)) = (wanted, made)
        && !items.iter().any(is_meant)
    {
        items.push(if key.is_empty() { text.into() } else { Value::map([(key, text.into())]) });
    }
    let mut count = 0;
    for item in items.iter_mut().filter(|item| is_meant(item)) {
        count += visit(item, path, made, change)?;
    }
    Ok(count)
}

/// Continues `visit` in a string of JSON or YAML. Returns the new string and the match count.
fn visit_text(
    text: &str,
    path: &[String],
    made: Option<&Value>,
    change: place::Change<'_>,
) -> Result<(String, usize), String> {
    let (documents, _) = manifest::read(text);
    let inner = documents.into_iter().next().map(|document| document.value);
    let Some(mut inner) = inner.filter(|it| matches!(it, Value::Map(_) | Value::List(_))) else {
        return Ok((text.to_owned(), 0));
    };
    let count = visit(&mut inner, path, made, change)?;
    let is_json = text.trim_start().starts_with(['{', '[']);
    let text = match is_json {
        false => manifest::to_yaml(&inner).trim().to_owned(),
        true if text.contains('\n') && text.contains("  ") => {
            // Kustomize indents by two spaces, where kubectl's printer uses four.
            let lines = inner.to_json_pretty();
            let narrow = |line: &str| {
                let inner = line.trim_start();
                format!("{}{inner}", " ".repeat((line.len() - inner.len()) / 2))
            };
            lines.trim_end().lines().map(narrow).collect::<Vec<_>>().join("\n")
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
        let found = put_one(&mut object, &"5".into(), path, &Value::Null);
        assert_eq!(found.map_or_else(|why| why, |()| object.to_json()), expected, "{path}");
    }

    #[test]
    fn paths_lead_into_lists_and_texts() {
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
