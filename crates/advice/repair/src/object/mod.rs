//! Checks of parsed objects: their kind, fields and values, the server's verdict, and the rules.

mod exported;
mod fields;
mod header;
mod image;
mod patch;
mod refusal;
mod rules;
mod selector;
mod values;
mod versions;

use std::collections::BTreeSet;

use orrery_api::schema::{Ty, Type};
use orrery_api::{Path, Resource, Status, Step, Value, decode};
use orrery_edit::{Edit, has, value_at};
use orrery_finding_texts::repair as say;
use orrery_lang::Message;
use orrery_manifest::{Diagnostic, Issue, Span};
use orrery_rules::Severity;
use orrery_rules::near_miss::is_slip;

use crate::checker::{Part, Purpose};
use crate::repair::{DocumentEdit, Repair};
use crate::{Finding, Fix, Server, TextFinding, text};

/// A document, or an item of a List.
struct Object<'a> {
    part: &'a Part<'a>,
    document: usize,
    /// Its path in the document.
    root: Path,
    value: &'a Value,
    /// `None` unless its kind and version are built in.
    resource: Option<Resource>,
    /// The most findings that are worth making.
    findings_max: usize,
}

fn parent(path: &Path) -> Path {
    Path(path.0[..path.0.len().saturating_sub(1)].to_vec())
}

fn item(path: &Path, index: usize) -> Path {
    Path([&path.0[..], &[Step::Index(index)]].concat())
}

fn below(path: &Path, rest: &str) -> Path {
    Path([path.0.clone(), Path::parse(rest).0].concat())
}

/// Returns the last key of a path.
fn name_of(path: &Path) -> &str {
    let key = path.0.iter().rev().find_map(|step| match step {
        Step::Key(key) => Some(key.as_str()),
        Step::Index(_) => None,
    });
    key.unwrap_or_default()
}

fn entries(value: &Value) -> Vec<(&str, &Value)> {
    let fields = value.as_map().into_iter().flat_map(|it| it.iter());
    fields.map(|(key, value)| (key.as_str(), value)).collect()
}

fn is_scalar(value: &Value) -> bool {
    !matches!(value, Value::Map(_) | Value::List(_) | Value::Null)
}

/// Formats a value for a sentence.
fn shown(value: &Value) -> String {
    match value {
        Value::Str(text) => text.to_string(),
        Value::Map(_) => {
            let entries =
                entries(value).into_iter().map(|(key, it)| format!("{key}: {}", shown(it)));
            entries.collect::<Vec<_>>().join(", ")
        }
        other => other.to_json(),
    }
}

/// Returns the name that was probably meant.
fn meant<'a>(written: &str, names: &[&'a str]) -> Option<&'a str> {
    let plain = written.replace(['-', '_', ' '], "");
    let same = names.iter().copied().find(|name| name.eq_ignore_ascii_case(&plain));
    same.or_else(|| orrery_manifest::nearest(written, names.iter().copied()))
}

impl<'a> Object<'a> {
    fn at(&self, path: &Path) -> &'a Value {
        value_at(self.value, &path.0)
    }

    fn get(&self, path: &str) -> &'a Value {
        self.at(&Path::parse(path))
    }

    /// Returns the paths of the items of a list.
    fn items(&self, list: &Path) -> Vec<Path> {
        (0..self.at(list).items().len()).map(|index| item(list, index)).collect()
    }

    fn kind(&self) -> &'a str {
        self.value.at("kind").text()
    }

    fn name(&self) -> &'a str {
        self.value.at("metadata").at("name").text()
    }

    fn namespace(&self) -> &'a str {
        self.value.at("metadata").at("namespace").text()
    }

    fn type_at(&self, path: &Path) -> Option<Ty> {
        path.0.iter().try_fold(Ty::Object(self.resource?.info().ty), |ty, step| match (ty, step) {
            (Ty::Object(id), Step::Key(key)) => Some(id.get().field(key)?.ty),
            (Ty::List(item), Step::Index(_)) | (Ty::Map(item), Step::Key(_)) => Some(*item),
            _ => None,
        })
    }

    fn struct_at(&self, path: &Path) -> Option<&'static Type> {
        match self.type_at(path)? {
            Ty::Object(id) => Some(id.get()),
            _ => None,
        }
    }

    fn in_document(&self, path: &Path) -> Path {
        Path([&self.root.0[..], &path.0].concat())
    }

    /// Returns the span of the key at a path, or of the nearest one above it, within one line.
    fn key_span(&self, path: &Path) -> Span {
        let mut span = self.part.documents[self.document].key_span(&self.in_document(path));
        if span.to.line != span.from.line {
            span = text::row_span(self.part.text, text::row_of(span));
        }
        self.part.in_file(span)
    }

    /// Returns the span of the value at a path if it is a scalar of one line, or else of its key.
    fn span(&self, path: &Path) -> Span {
        let span = self.part.documents[self.document].value_span(&self.in_document(path));
        let is_short = is_scalar(self.at(path)) && span.from.line == span.to.line;
        if is_short { self.part.in_file(span) } else { self.key_span(path) }
    }

    /// Returns a scalar as it was typed: `1.10` and `yes`, not `1.1` and `true`.
    fn written(&self, path: &Path) -> String {
        let span = self.part.documents[self.document].value_span(&self.in_document(path));
        let line = self.part.lines.get(text::row_of(span)).copied().unwrap_or_default();
        let before_end = line.chars().take(span.to.column.saturating_sub(1) as usize);
        let typed: String = before_end.skip(span.from.column.saturating_sub(1) as usize).collect();
        let value = self.at(path);
        let is_literal = value.as_str().is_none() && text::is_word(typed.trim_start_matches('+'));
        if is_literal { typed } else { shown(value) }
    }

    fn edit(&self, changes: Vec<Edit>) -> DocumentEdit {
        let changes = changes.iter().map(|it| it.below(&self.root.0)).collect();
        DocumentEdit { part: self.part.index, document: self.document, changes }
    }

    fn fix(&self, label: Message, changes: Vec<Edit>) -> Fix {
        Fix::new(label, Repair::Documents(vec![self.edit(changes)]))
    }

    fn setting(&self, path: &Path, value: Value) -> Fix {
        let label = match self.at(path) {
            Value::Null => say::add(name_of(path), &shown(&value)),
            _ => say::change_to(&shown(&value)),
        };
        self.fix(label, vec![Edit::Set(path.clone(), value)])
    }

    fn removal(&self, path: &Path) -> Fix {
        self.fix(say::remove(name_of(path)), vec![Edit::Remove(vec![path.clone()])]).uncertain()
    }

    fn question(&self, path: &Path, suggestion: &str) -> Fix {
        let field = crate::Field { name: name_of(path).into(), value: suggestion.into() };
        let repair = Repair::Answer(self.edit(vec![Edit::Set(path.clone(), Value::Null)]));
        Fix::new(say::enter(name_of(path)), repair).asking(vec![field])
    }
}

fn objects<'a>(parts: &'a [Part<'a>], findings_max: usize) -> Vec<Object<'a>> {
    let mut objects = Vec::new();
    for part in parts {
        for (document, whole) in part.documents.iter().map(|it| &it.value).enumerate() {
            let mut add = |root: Path, value: &'a Value| {
                let kind = value.at("kind").text();
                let resource = Resource::of_kind(value.at("apiVersion").text(), kind);
                objects.push(Object { part, document, root, value, resource, findings_max });
            };
            let items = Path::parse("items");
            if whole.at("kind").text().ends_with("List") && has(whole, &items.0) {
                // The items of a typed list, such as a PodList, need no kind of their own.
                let is_typed = whole.at("kind").text() != "List";
                for (index, value) in whole.at("items").items().iter().enumerate() {
                    if !is_typed || !value.at("kind").is_null() {
                        add(item(&items, index), value);
                    }
                }
            } else if !whole.is_null() {
                add(Path::default(), whole);
            }
        }
    }
    objects
}

/// Returns what keeps an object from being decoded.
fn check_shape(object: &Object, all: &[Object], server: &dyn Server) -> Vec<Finding> {
    let Some(resource) = object.resource else {
        return header::check(object, all, server).into_iter().collect();
    };
    let decoded = decode::examine(resource.ty(), object.value);
    let whole = patch::check_directives(object, &decoded.unknown);
    if let Some(finding) = whole.or_else(|| versions::check_old_fields(object, &decoded.unknown)) {
        return vec![finding];
    }
    let mut findings = fields::check(object, &decoded.unknown);
    findings.extend(values::check(object, &decoded.mistakes));
    findings
}

pub(crate) fn check(
    parts: &[Part],
    known: &[Diagnostic],
    server: &mut dyn Server,
    purpose: Purpose,
) -> Vec<Finding> {
    let mut objects = objects(parts, purpose.findings_max());
    for diagnostic in known {
        if let Issue::NotServed(kind) = &diagnostic.issue {
            objects.retain(|it| it.kind() != kind);
        }
    }
    let mut findings = Vec::new();
    let mut decodable = Vec::new();
    // Whether the objects say what is meant, so that the rules can compare them.
    let mut is_readable = parts.iter().all(|part| part.error.is_none());
    for object in &objects {
        let found = check_shape(object, &objects, server);
        if found.is_empty() {
            decodable.push(object);
        } else if !header::is_custom(object) {
            is_readable = false;
        }
        findings.extend(found);
        if findings.len() >= purpose.findings_max() {
            return findings;
        }
    }
    let verdicts = Verdicts::of(&decodable, &objects, server);
    findings.extend(verdicts.findings);
    // The server also warns of a size in thousandths, but has no fix.
    let fixable: BTreeSet<_> =
        findings.iter().filter(|it| !it.fixes.is_empty()).map(|it| it.at.span.from).collect();
    findings.retain(|it| it.severity != Severity::Info || !fixable.contains(&it.at.span.from));
    if purpose == Purpose::Showing && is_readable && !verdicts.has_invalid {
        findings.extend(rules::check(&objects, server));
    }
    findings
}

/// What the server says of the objects that it can decode.
#[derive(Default)]
struct Verdicts {
    findings: Vec<Finding>,
    /// Whether it refuses a field of any.
    has_invalid: bool,
}

impl Verdicts {
    fn of(decodable: &[&Object], all: &[Object], server: &mut dyn Server) -> Self {
        let mut verdicts = Self::default();
        let mut exported = exported::check(all);
        let mut refusals: Vec<Status> = Vec::new();
        let values: Vec<Value> = decodable.iter().map(|it| it.value.clone()).collect();
        for (object, verdict) in decodable.iter().zip(server.dry_run(&values)) {
            let findings = &mut verdicts.findings;
            let status = match verdict {
                Ok(warnings) => {
                    findings.extend(warnings.iter().map(|it| refusal::warning(object, it)));
                    findings.extend(values::check_millibytes(object));
                    findings.extend(image::check(object));
                    continue;
                }
                Err(status) => status,
            };
            // A missing namespace is one cause, however many objects go into it.
            if status.is_not_found() && refusals.iter().any(|it| it.message == status.message) {
                continue;
            }
            verdicts.has_invalid |= !status.causes.is_empty();
            let explained = exported.as_mut().filter(|_| exported::explains(object, &status));
            if let Some(finding) = explained {
                finding.severity = Severity::Error;
                *finding = finding.clone().refused_with(&status);
            } else if let Some(finding) = patch::check_refusal(object, &status) {
                findings.push(finding);
            } else if refusals.len() < object.findings_max {
                let mismatch = selector::check(object, all, &status, server);
                findings.extend(refusal::check(object, all, &status, mismatch.is_some()));
                findings.extend(mismatch);
            }
            refusals.push(status);
        }
        verdicts.findings.extend(exported);
        verdicts
    }
}
