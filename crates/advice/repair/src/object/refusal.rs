//! The server's refusals and warnings, at their lines and in plain words.

use orrery_api::{Cause, Path, Resource, Status, Step, TypedCause, Value};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;
use orrery_lang::Message;
use orrery_rules::Severity;

use super::{Object, below, entries, has, is_scalar, is_slip, item, meant, name_of, parent};
use super::{selector, shown, values};
use crate::repair::Repair;
use crate::template::suggest;
use crate::{Finding, Fix, TextFinding, text};

pub(super) fn warning(object: &Object, text: &str) -> Finding {
    let field = text.split_once(": ").map(|it| it.0).filter(|it| !it.contains(' '));
    let path = Path::parse(field.unwrap_or("kind"));
    let subject = if field.is_some() { name_of(&path) } else { object.kind() };
    let finding = Finding::warning(object.span(&path), say::server_warns(subject)).quoting(&text);
    Finding { severity: Severity::Info, ..finding }
}

/// Returns a finding for each field that the server refuses.
pub(super) fn check(
    object: &Object,
    all: &[Object],
    status: &Status,
    skips_selector: bool,
) -> Vec<Finding> {
    if status.causes.is_empty() {
        let finding = late_namespace(object, all, status);
        return vec![finding.unwrap_or_else(|| without_field(object, status).refused_with(status))];
    }
    if let Some(finding) = split_item(object, status) {
        return vec![finding.quoting(status)];
    }
    let mut findings = values::check_millibytes(object);
    let mut seen: Vec<Path> = Vec::new();
    for cause in status.causes.iter().take(object.findings_max) {
        if let Some(size) = findings.first_mut().filter(|it| it.severity == Severity::Warning)
            && cause.message.contains("memory limit")
        {
            *size = Finding { severity: Severity::Error, ..size.clone() }.quoting(cause);
            continue;
        }
        let path = locate(object, cause);
        // A mount does not find a volume that is itself refused.
        let is_consequence = cause.reason == "FieldValueNotFound"
            && status.causes.iter().any(|it| it.field.contains(".volumes["));
        // A `targetPort` that is not written repeats the `port`, and a request its limit.
        let is_copy = name_of(&path) == "targetPort" || cause.field.contains(".requests[");
        let is_default = is_copy && !has(object.value, &path.0);
        let is_explained = skips_selector && selector::is_about_selector(cause);
        if is_explained
            || seen.contains(&path)
            || !seen.is_empty() && (is_consequence || is_default)
        {
            continue;
        }
        findings.push(Refusal { object, all, cause, path: &path }.explain().quoting(cause));
        seen.push(path);
    }
    findings
}

/// Explains that an object's Namespace comes after it.
fn late_namespace(object: &Object, all: &[Object], status: &Status) -> Option<Finding> {
    let is_its = |it: &&Object| it.kind() == "Namespace" && it.name() == object.namespace();
    let namespace = all.iter().find(is_its)?;
    let is_later =
        namespace.key_span(&Path::default()).from > object.key_span(&Path::default()).from;
    if !is_later || !status.is_not_found() || status.name != object.namespace() {
        return None;
    }
    let span = object.span(&Path::parse("metadata.namespace"));
    let finding = Finding::error(span, say::late_namespace(namespace.name()));
    if namespace.part.index == object.part.index {
        return Some(finding);
    }
    let repair = Repair::MoveUp { part: namespace.part.index, above: object.part.index };
    Some(finding.quoting(status).with(Fix::new(say::MOVE_NAMESPACE.into(), repair)))
}

fn without_field(object: &Object, status: &Status) -> Finding {
    let at = |path: &str, sentence| Finding::error(object.span(&Path::parse(path)), sentence);
    if status.is_not_found() && status.kind == "namespaces" {
        at("metadata.namespace", say::no_namespace(&status.name))
    } else if let Some(TypedCause::Missing(Resource::SERVICEACCOUNTS, key)) = status.cause() {
        at("spec.serviceAccountName", say::no_service_account(key.name()))
    } else if object.name().is_empty() {
        let fix = object.question(&Path::parse("metadata.name"), "app");
        at("metadata", say::missing("metadata.name")).with(fix)
    } else {
        at("metadata.name", say::refused(object.kind(), object.name()))
    }
}

/// Returns a StatefulSet's template for claims of 1Gi.
fn claim(name: &str) -> Value {
    let requests = Value::map([("storage", "1Gi".into())]);
    let spec = Value::map([
        ("accessModes", vec![Value::from("ReadWriteOnce")].into()),
        ("resources", Value::map([("requests", requests)])),
    ]);
    Value::map([("metadata", Value::map([("name", name.into())])), ("spec", spec)])
}

/// Returns the path in the manifest that a cause is about.
fn locate(object: &Object, cause: &Cause) -> Path {
    let mut path = Path::parse(&cause.field);
    // The server names some fields as its internal types do.
    if cause.field.starts_with("spec.clusterIPs") && !has(object.value, &path.0) {
        return Path::parse("spec.clusterIP");
    }
    if cause.field.ends_with("resources[storage]") {
        return below(&parent(&path), "requests.storage");
    }
    if cause.field.ends_with("template.labels") || cause.field.ends_with("template.annotations") {
        path = parent(&path).key("metadata").key(name_of(&path));
    }
    // For a list or a map, the message quotes the entry.
    let Some(quoted) = cause.message.split('"').nth(1) else { return path };
    let value = object.at(&path);
    if let Some(index) = value.items().iter().position(|it| it.as_str() == Some(quoted)) {
        return item(&path, index);
    }
    let entry = entries(value).into_iter().find(|it| it.1.as_str() == Some(quoted));
    entry.map_or(path.clone(), |(key, _)| path.key(key))
}

/// Finds a list item that a needless dash has cut in two.
fn split_item(object: &Object, status: &Status) -> Option<Finding> {
    status.causes.iter().take(object.findings_max).find_map(|cause| {
        let field = Path::parse(&cause.field);
        let owner = parent(&field);
        let Step::Index(index) = *owner.0.last()? else { return None };
        let list = parent(&owner);
        let mut items = object.at(&list).items().to_vec();
        let earlier = items.get_mut(index.checked_sub(1)?)?.make_map();
        if !earlier.contains_key(name_of(&field)) {
            return None;
        }
        for (key, value) in object.at(&owner).as_map()?.iter() {
            if earlier.insert(key.clone(), value.clone()).is_some() {
                return None;
            }
        }
        items.remove(index);
        let finding = Finding::error(object.span(&owner), say::extra_dash(name_of(&list)));
        let change = Edit::Set(list, items.into());
        Some(finding.with(object.fix(say::JOIN_ITEMS.into(), vec![change])))
    })
}

struct Refusal<'a> {
    object: &'a Object<'a>,
    all: &'a [Object<'a>],
    cause: &'a Cause,
    path: &'a Path,
}

impl Refusal<'_> {
    fn error(&self, sentence: Message) -> Finding {
        Finding::error(self.object.span(self.path), sentence)
    }

    fn set(&self, value: Value) -> Fix {
        self.object.setting(self.path, value)
    }

    fn explain(&self) -> Finding {
        let Self { object, path, .. } = *self;
        let name = name_of(path);
        let value = object.at(path);
        let written = shown(value);
        // The server quotes the value before its explanation, and the value may have any words.
        let quoted = orrery_api::quote(value.text());
        let whole = self.cause.message.as_str();
        let message = whole.split_once(&quoted).map_or(whole, |(_, rest)| rest);
        let message = if value.text().is_empty() { whole } else { message };
        let says = |words: &str| message.contains(words);
        let allowed =
            message.split_once("supported values: ").or(message.split_once("valid values: "));
        if let Some((_, allowed)) = allowed {
            return self.unsupported(allowed);
        }
        if says("immutable") || says("updates to statefulset") || says("may not change") {
            return self.error(say::immutable(name, object.kind()));
        }
        if says("standard resource") {
            return self.unknown_resource();
        }
        if name == "nodePort" && !value.is_null() {
            return self.node_port();
        }
        if says("IP is already allocated") {
            return self.error(say::CLUSTER_IP_TAKEN.into());
        }
        if let Ok(number) = value.text().parse::<i64>()
            && (says("at least one letter") || says("percent"))
        {
            return self.error(say::quoted_number(name)).with(self.set(number.into()));
        }
        if (says("RFC 1123") || says("DNS-1035") || says("must not contain dots"))
            && is_scalar(value)
        {
            return self.invalid_name();
        }
        let is_label = says("a valid label must") || name_of(&parent(path)) == "labels";
        if is_label && is_scalar(value) {
            let fix = object.question(path, text::first_word(&written));
            return self.error(say::invalid_value(name, &written)).with(fix);
        }
        if says("must be less than or equal to") && says(" limit") {
            return self.error(say::ABOVE_LIMIT.into());
        }
        if says("between 1 and 65535") && !value.is_null() {
            return self.error(say::port_range(name)).with(object.question(path, "80"));
        }
        match self.cause.reason.trim_start_matches("FieldValue") {
            "Required" if value.is_empty() => self.required(),
            "Invalid" if value.is_null() && name == "port" => self.required(),
            "NotFound" if self.cause.field.contains("volumeMounts") => self.missing_volume(),
            "Duplicate" => self.error(say::duplicate_value(name, &written)),
            "Forbidden" if !value.is_null() && matches!(path.0[..], [_, .., Step::Key(_)]) => {
                self.error(say::forbidden(name)).with(object.removal(path))
            }
            _ if is_scalar(value) => self.error(say::invalid_value(name, &written)),
            _ if name.is_empty() || name == "<nil>" => {
                self.error(say::refused(object.kind(), object.name()))
            }
            _ => self.error(say::invalid_field(name)),
        }
    }

    fn unsupported(&self, list: &str) -> Finding {
        let allowed: Vec<&str> =
            list.split('"').skip(1).step_by(2).filter(|it| !it.is_empty()).collect();
        let value = self.object.at(self.path);
        let written = value.text();
        let finding = self.error(say::one_of(name_of(self.path), &allowed.join(", ")));
        if matches!(value, Value::Map(_) | Value::List(_)) {
            return finding;
        }
        match meant(written, &allowed).filter(|it| is_slip(written, it)) {
            Some(right) => finding.with(self.set(right.into())),
            None => {
                let fixes = allowed.iter().map(|it| self.set((*it).into()).uncertain());
                finding.with_choice(fixes.collect())
            }
        }
    }

    fn unknown_resource(&self) -> Finding {
        let Self { object, path, .. } = *self;
        let name = name_of(path);
        let finding = Finding::error(object.key_span(path), say::unknown_resource(name));
        let Some(right) = meant(name, &["cpu", "memory", "ephemeral-storage"]) else {
            return finding.with(object.removal(path));
        };
        let change = Edit::Move(path.clone(), parent(path).key(right));
        finding.with(object.fix(say::change_to(right), vec![change]))
    }

    fn required(&self) -> Finding {
        let Self { object, path, .. } = *self;
        let name = name_of(path);
        let owner = parent(path);
        // A map takes any key, so a misspelled one shows only as a missing one.
        let siblings = entries(object.at(&owner));
        if object.struct_at(&owner).is_none()
            && let Some((key, _)) = siblings.iter().find(|it| it.0 != name && is_slip(it.0, name))
        {
            let from = owner.key(*key);
            let finding = Finding::error(object.key_span(&from), say::misspelled(key, name));
            let change = Edit::Move(from, path.clone());
            return finding.with(object.fix(say::change_to(name), vec![change]));
        }
        let finding = self.error(say::missing(&path.to_string()));
        let fix = match name {
            "pathType" => self.set("ImplementationSpecific".into()),
            "accessModes" => self.set(vec![Value::from("ReadWriteOnce")].into()).uncertain(),
            "name" if name_of(&owner) == "ports" => {
                let port = object.at(&owner);
                let protocol = port.at("protocol").as_str().unwrap_or("TCP").to_ascii_lowercase();
                self.set(format!("{protocol}-{}", shown(port.at("port"))).into())
            }
            "ports" if object.kind() == "Service" => {
                object.question(&below(path, "[0].port"), "80")
            }
            "name" => object.question(path, "app"),
            _ => match suggest::for_key(name) {
                Some(suggestion) => object.question(path, suggestion),
                None => return finding,
            },
        };
        finding.with(fix)
    }

    fn node_port(&self) -> Finding {
        let Self { object, path, cause, .. } = *self;
        let port = object.at(path).as_int().unwrap_or_default();
        if cause.reason == "FieldValueForbidden" {
            let fix = object.setting(&Path::parse("spec.type"), "NodePort".into()).uncertain();
            return self.error(say::NODE_PORT_TYPE.into()).with(fix).with(object.removal(path));
        }
        let sentence = match cause.message.split_once("valid ports is ") {
            Some((_, range)) => say::node_port_range(port, range),
            None if cause.message.contains("allocated") => say::node_port_taken(port),
            None => say::invalid_value("nodePort", &port.to_string()),
        };
        let removal = object.fix(say::ANY_NODE_PORT.into(), vec![Edit::Remove(vec![path.clone()])]);
        let near = 30_000 + port.rem_euclid(1000);
        let suggestion = if near == port { near + 1 } else { near };
        let question = object.question(path, &suggestion.to_string());
        self.error(sentence).with(removal.uncertain()).with(question)
    }

    fn missing_volume(&self) -> Finding {
        let object = self.object;
        let name = object.at(self.path).text();
        let finding = self.error(say::no_volume(name));
        let Some(template) = selector::pod_template(object) else { return finding };
        let list = below(&template, "spec.volumes");
        let volumes = object.at(&list).items();
        let mut fixes: Vec<Fix> =
            volumes.iter().take(4).map(|it| self.set(it.at("name").clone())).collect();
        // A StatefulSet's data is meant to last, and it cannot get a claim template later.
        let (label, list, added) = if object.kind() == "StatefulSet" {
            (say::ADD_CLAIM_TEMPLATE, Path::parse("spec.volumeClaimTemplates"), claim(name))
        } else {
            let source = orrery_api::Fields::new().into();
            (say::ADD_VOLUME, list, Value::map([("name", name.into()), ("emptyDir", source)]))
        };
        let change = Edit::Set(item(&list, object.at(&list).items().len()), added);
        fixes.push(object.fix(label.into(), vec![change]).uncertain());
        finding.with_choice(fixes)
    }

    /// Offers a valid name, in all fields of the text that refer to it.
    fn invalid_name(&self) -> Finding {
        let old = self.object.at(self.path).text();
        let field = name_of(self.path);
        let allows_dots = self.cause.message.contains("subdomain");
        let is_invalid = |c: char| !(c.is_ascii_alphanumeric() || allows_dots && c == '.');
        let words: Vec<&str> = old.split(is_invalid).filter(|it| !it.is_empty()).collect();
        let new = words.join("-").to_ascii_lowercase();
        if !is_reference(field) {
            return self.error(say::invalid_value(field, old));
        }
        let finding = self.error(say::invalid_name(old));
        if new.is_empty() || new == old || !old.is_ascii() {
            return finding.with(self.object.question(self.path, "app"));
        }
        let mut edits = Vec::new();
        let mut is_certain = true;
        for object in self.all {
            let mut paths = Vec::new();
            mentions(object.value, old, &mut Path::default(), &mut paths);
            // A program may look for the old name.
            is_certain &= !paths.iter().any(|it| is_setting(it) && self.object.kind() == "Service");
            is_certain &= object.name() != new || object.kind() != self.object.kind();
            paths.retain(|path| {
                let is_field =
                    object.struct_at(&parent(path)).is_some() || object.resource.is_none();
                let is_free = matches!(name_of(&parent(path)), "env" | "labels" | "matchLabels");
                is_field && !is_free && is_reference(name_of(path)) && object.at(path).text() == old
            });
            let changes = paths.into_iter().map(|path| Edit::Set(path, new.as_str().into()));
            edits.push(object.edit(changes.collect()));
        }
        edits.retain(|edit| !edit.changes.is_empty());
        finding
            .with(Fix::new(say::change_to(&new), Repair::Documents(edits)).certain_if(is_certain))
    }
}

fn is_reference(field: &str) -> bool {
    matches!(field, "name" | "namespace" | "serviceAccount") || field.ends_with("Name")
}

fn is_setting(path: &Path) -> bool {
    matches!(name_of(path), "value" | "command" | "args") || name_of(&parent(path)) == "data"
}

/// Collects the paths of the strings that contain `text`.
fn mentions(value: &Value, text: &str, path: &mut Path, found: &mut Vec<Path>) {
    if value.text().contains(text) {
        found.push(path.clone());
    }
    let fields = entries(value).into_iter().map(|(key, it)| (Step::Key(key.into()), it));
    let items = value.items().iter().enumerate().map(|(index, it)| (Step::Index(index), it));
    for (step, inner) in fields.chain(items) {
        path.0.push(step);
        mentions(inner, text, path, found);
        path.0.pop();
    }
}
