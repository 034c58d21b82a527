//! Values of the wrong type: numbers with units, missing quotes, a map where a list belongs.

use orrery_api::decode::DecodeError;
use orrery_api::schema::Ty;
use orrery_api::{Fields, Path, Quantity, Value, base64};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;

use super::{Object, below, entries, is_scalar, name_of, parent, selector, shown};
use crate::{Finding, Fix, TextFinding, text};

pub(super) fn check(object: &Object, mistakes: &[DecodeError]) -> Vec<Finding> {
    let mistakes = mistakes.iter().take(object.findings_max);
    mistakes.map(|it| explain(object, &it.path).quoting(&it.text)).collect()
}

fn explain(object: &Object, path: &Path) -> Finding {
    let name = name_of(path);
    let value = object.at(path);
    let written = object.written(path);
    let error = |sentence| Finding::error(object.span(path), sentence);
    let set = |value: Value| object.setting(path, value);
    let offer = |sentence, fix: Option<Fix>| error(sentence).with_choice(Vec::from_iter(fix));
    match object.type_at(path) {
        Some(Ty::List(item)) => offer(say::needs_list(name), as_list(object, path, *item)),
        Some(ty @ (Ty::Map(_) | Ty::Object(_))) => {
            offer(say::needs_map(name), as_map(object, path, ty))
        }
        _ if !is_scalar(value) => nested(object, path),
        Some(Ty::Text) => {
            let change = Edit::Set(path.clone(), written.as_str().into());
            error(say::needs_text(name, &written)).with(object.fix(say::QUOTE.into(), vec![change]))
        }
        Some(Ty::Int32 | Ty::Int64) => {
            let fix = whole_number(name, &written).map(|it| set(it.into()));
            let fix = fix.filter(|_| value.as_int().is_none());
            error(say::needs_number(name)).with(fix.unwrap_or_else(|| object.question(path, "1")))
        }
        Some(Ty::Bool) => {
            let flag = written.to_ascii_lowercase().parse::<bool>().ok();
            offer(say::needs_boolean(name), flag.map(|it| set(it.into())))
        }
        Some(Ty::Quantity) => {
            let example = if name.ends_with("cpu") { "500m" } else { "512Mi" };
            let fix = quantity(&written).map(|it| set(it.into()));
            let fix = fix.unwrap_or_else(|| object.question(path, example));
            error(say::needs_quantity(&written, example)).with(fix)
        }
        Some(Ty::Bytes) => {
            // The value may also be base64 that was cut short.
            let change = Edit::Set(path.clone(), base64::encode_text(&written).into());
            let fix = object.fix(say::ENCODE.into(), vec![change]).uncertain();
            error(say::needs_base64(name)).with(fix)
        }
        _ => error(say::invalid_value(name, &written)),
    }
}

/// Explains a map or a list that stands where a single value belongs.
fn nested(object: &Object, path: &Path) -> Finding {
    let name = name_of(path);
    let owner = parent(path);
    let value = object.at(path);
    let error = |sentence| Finding::error(object.span(path), sentence);
    if name == "matchLabels" && entries(object.at(&owner)).len() == 1 {
        let fix = object.fix(say::LIST_LABELS.into(), vec![Edit::Set(owner, value.clone())]);
        return error(say::plain_selector(name_of(&parent(path)))).with(fix);
    }
    // A field that is indented too far ends up among the labels.
    let mut place = owner;
    while place.0.pop().is_some() {
        let to = place.key(name);
        if matches!(object.type_at(&to), Some(Ty::Object(_) | Ty::Map(_) | Ty::List(_)))
            && object.at(&to).is_null()
        {
            let label = match place.0[..] {
                [] => say::MOVE_TO_TOP.into(),
                _ => say::move_to(&place.to_string()),
            };
            let fix = object.fix(label, vec![Edit::Move(path.clone(), to)]);
            return error(say::too_deep(name)).with(fix);
        }
    }
    let finding = error(say::needs_scalar(name));
    match value.items() {
        [only] if is_scalar(only) => finding.with(object.setting(path, only.clone()).uncertain()),
        _ => finding,
    }
}

/// Splits `512 MB` into its number and its unit in lower case.
fn split_unit(text: &str) -> (&str, String) {
    let text = text.trim().trim_end_matches([',', ';']);
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    (&text[..end], text[end..].trim().to_ascii_lowercase())
}

fn whole_number(field: &str, text: &str) -> Option<i64> {
    let (number, unit) = split_unit(text);
    if field.to_ascii_lowercase().ends_with("mode") {
        return i64::from_str_radix(text.strip_prefix('0')?, 8).ok();
    }
    let number: i64 = number.parse().ok()?;
    match unit.as_str() {
        "" | "/tcp" => Some(number),
        "%" if field.contains("Utilization") => Some(number),
        _ if !field.contains("Seconds") => None,
        "ms" if number % 1000 == 0 => Some(number / 1000),
        "s" | "sec" | "secs" | "second" | "seconds" | "초" => Some(number),
        "m" | "min" | "minute" | "minutes" | "분" => number.checked_mul(60),
        "h" | "hour" | "hours" => number.checked_mul(3600),
        _ => None,
    }
}

fn quantity(text: &str) -> Option<String> {
    let (number, unit) = split_unit(text);
    let suffix = match unit.as_str() {
        "" | "b" | "core" | "cores" | "cpu" | "cpus" | "vcpu" => "",
        "mcpu" | "millicores" | "millicore" => "m",
        "k" | "kb" | "ki" | "kib" => "Ki",
        "mb" | "mi" | "mib" => "Mi",
        "g" | "gb" | "gi" | "gib" => "Gi",
        "t" | "tb" | "ti" | "tib" => "Ti",
        _ => return None,
    };
    let quantity = format!("{number}{suffix}");
    (!number.is_empty() && Quantity::parse(&quantity).is_some()).then_some(quantity)
}

fn variable(name: &str, value: &str) -> Value {
    Value::map([("name", name.into()), ("value", value.into())])
}

fn as_list(object: &Object, path: &Path, item: Ty) -> Option<Fix> {
    let value = object.at(path);
    let name = name_of(path);
    let fix = |items: Vec<Value>| {
        object.fix(say::MAKE_LIST.into(), vec![Edit::Set(path.clone(), items.into())])
    };
    if let Some(fields) = value.as_map() {
        if name == "env" && !fields.contains_key("name") {
            let all = fields
                .iter()
                .map(|(key, _)| variable(key, &object.written(&path.key(key.clone()))));
            return fields.iter().all(|it| is_scalar(it.1)).then(|| fix(all.collect()));
        }
        let items = if fields.is_empty() { Vec::new() } else { vec![value.clone()] };
        // With repeated keys, several items have lost their dashes.
        let is_one = object.part.documents[object.document].duplicates.is_empty();
        return matches!(item, Ty::Object(_)).then(|| fix(items).certain_if(is_one));
    }
    let line = object.written(path);
    if matches!(name, "command" | "args") && line.contains(' ') {
        let needs_shell = line.contains(|c| "\"'|&;<>$*\n".contains(c));
        let words = match name {
            _ if !needs_shell => line.split_whitespace().collect(),
            "command" => vec!["sh", "-c", &line],
            _ => vec![line.as_str()],
        };
        let is_certain = name == "command" && !needs_shell;
        return Some(fix(words.into_iter().map(Value::from).collect()).certain_if(is_certain));
    }
    let only = if matches!(item, Ty::Text) { line.as_str().into() } else { value.clone() };
    Some(fix(vec![only]).certain_if(!line.contains([' ', ','])))
}

fn as_map(object: &Object, path: &Path, ty: Ty) -> Option<Fix> {
    let value = object.at(path);
    if let Value::List(items) = value {
        let mut merged = Fields::new();
        for item in items.iter() {
            let written = pair(item.text()).map(|(key, value)| Value::map([(key, value.into())]));
            for (key, value) in written.as_ref().unwrap_or(item).as_map()?.iter() {
                if merged.insert(key.clone(), value.clone()).is_some() {
                    return None;
                }
            }
        }
        let change = Edit::Set(path.clone(), merged.into());
        return Some(object.fix(say::MAKE_MAP.into(), vec![change]));
    }
    let set = |value: Value| object.setting(path, value);
    // The only entry of a map has lost its colon.
    if let Some((key, rest)) = value.text().split_once(' ')
        && text::is_word(key)
        && text::is_word(rest)
        && object.type_at(&path.key(key)).is_some()
    {
        return Some(set(Value::map([(key, rest.into())])));
    }
    let is_plain = text::is_word(&shown(value));
    let under = |key: &str| set(Value::map([(key, value.clone())])).certain_if(is_plain);
    let Ty::Object(id) = ty else {
        let is_labels = matches!(name_of(path), "labels" | "matchLabels" | "selector");
        // Only a label's value has no comma and no space.
        let is_certain = is_labels || !value.text().contains([',', ' ']);
        return pairs(value.text())
            .map(|it| set(it).certain_if(is_certain))
            .or_else(|| is_labels.then(|| under("app").uncertain()));
    };
    Some(match id.get().name {
        "ContainerPort" => under("containerPort"),
        "ServicePort" | "TCPSocketAction" => under("port"),
        "ServiceBackendPort" if value.as_int().is_some() => under("number"),
        "ServiceBackendPort" | "LocalObjectReference" => under("name"),
        "ConfigMapEnvSource" | "SecretEnvSource" | "ConfigMapVolumeSource" => under("name"),
        "PersistentVolumeClaimVolumeSource" => under("claimName"),
        "HostPathVolumeSource" => under("path"),
        "DeploymentStrategy" => under("type"),
        "EnvVar" => {
            let (name, value) = value.text().split_once('=')?;
            set(variable(name, value))
        }
        _ => set(pairs(value.text())?),
    })
}

/// Splits `KEY=VALUE` or `KEY:VALUE` at its first sign.
fn pair(text: &str) -> Option<(&str, &str)> {
    text.split_once(['=', ':']).filter(|it| text::is_word(it.0))
}

/// Reads `app=web,tier=front`.
fn pairs(text: &str) -> Option<Value> {
    let mut fields = Fields::new();
    for written in text.split([',', ' ']).filter(|it| !it.is_empty()) {
        let (key, value) = pair(written)?;
        fields.insert(key, value.into());
    }
    (!fields.is_empty()).then(|| fields.into())
}

/// Finds sizes such as `512m`, which Kubernetes reads as thousandths of a byte.
pub(super) fn check_millibytes(object: &Object) -> Vec<Finding> {
    let mut owners = vec![Path::parse("spec")];
    if let Some(template) = selector::pod_template(object) {
        owners.extend(object.items(&below(&template, "spec.containers")));
        owners.extend(object.items(&below(&template, "spec.initContainers")));
    }
    let mut findings = Vec::new();
    for owner in owners {
        for (list, sizes) in entries(object.at(&owner).at("resources")) {
            for name in ["memory", "storage", "ephemeral-storage"] {
                let number = sizes.at(name).text().strip_suffix('m');
                // The server itself writes 1.1Gi as a long number of thousandths.
                if let Some(number) = number.filter(|it| it.len() <= 6) {
                    let path = owner.key("resources").key(list).key(name);
                    let right = format!("{number}Mi");
                    let sentence = say::millibytes(&shown(sizes.at(name)), &right);
                    let finding = Finding::warning(object.span(&path), sentence);
                    findings.push(finding.with(object.setting(&path, right.into())));
                }
            }
        }
    }
    findings
}
