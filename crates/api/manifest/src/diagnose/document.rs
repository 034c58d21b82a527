//! Schema diagnostics for one parsed document: kind, fields, types and enum values.

use super::kinds::{self, KindSupport};
use super::suggest::nearest;
use super::{Diagnostic, Hint, Issue, Severity};
use crate::position::{Pos, Span};
use crate::read::Document;
use orrery_api::decode::{DecodeError, examine};
use orrery_api::schema::{Ty, Type};
use orrery_api::{Path, Resource, Step, Str, Value};

/// Appends the diagnostics of `document` to `diagnostics`.
pub(super) fn check(document: &Document, diagnostics: &mut Vec<Diagnostic>) {
    for duplicate in document.duplicates.iter().take(super::DIAGNOSTICS_MAX) {
        let issue = Issue::DuplicateKey(duplicate.key.clone());
        diagnostics.push(Diagnostic::new(duplicate.span, Severity::Warning, issue));
    }
    if let Some(from) = document.rest {
        let span = Span { from, to: Pos { column: from.column + 1, ..from } };
        diagnostics.push(Diagnostic::new(span, Severity::Warning, Issue::NotRead));
    }
    let value = &document.value;
    let path = Path::default();
    if value.at("kind").text() != "List" {
        return Checker { document, diagnostics, path }.object(value);
    }
    for (index, item) in value.at("items").items().iter().enumerate() {
        let path = Path(vec![Step::Key("items".into()), Step::Index(index)]);
        Checker { document, diagnostics, path }.object(item);
    }
}

impl Diagnostic {
    fn new(span: Span, severity: Severity, issue: Issue) -> Self {
        Self { span, severity, issue, hint: None }
    }
}

/// The number of diagnostics after which unknown fields get no suggestions, which would be too slow
/// to compute on every keystroke.
const HINTS_MAX: usize = 100;

struct Checker<'a> {
    document: &'a Document,
    diagnostics: &'a mut Vec<Diagnostic>,
    /// The path of the object within the document.
    path: Path,
}

impl Checker<'_> {
    fn object(mut self, value: &Value) {
        let start = self.document.value_span(&self.path).from;
        let first = Span { from: start, to: Pos { column: start.column + 1, ..start } };
        if value.as_map().is_none() {
            return self.add(first, Severity::Error, Issue::NotAnObject, None);
        }
        let api_version = value.at("apiVersion").text();
        let kind = value.at("kind").text();
        if api_version.is_empty() {
            self.add(first, Severity::Error, Issue::NoApiVersion, None);
        }
        if kind.is_empty() {
            self.add(first, Severity::Error, Issue::NoKind, None);
        }
        if api_version.is_empty() || kind.is_empty() {
            return;
        }
        let kind_span = self.value_span(&[Step::Key("kind".into())]);
        match kinds::support(api_version, kind) {
            KindSupport::Simulated(resource) => self.fields(resource, value),
            KindSupport::Stored(resource) => {
                self.add(kind_span, Severity::Warning, Issue::NotSimulated(kind.into()), None);
                self.fields(resource, value);
            }
            KindSupport::NotServed => {
                self.add(kind_span, Severity::Warning, Issue::NotServed(kind.into()), None);
            }
            KindSupport::Unknown => self.unknown_kind(api_version, kind, kind_span),
        }
    }

    /// Reports an unknown kind, suggesting the right API version or else a similar kind.
    fn unknown_kind(&mut self, api_version: &str, kind: &str, kind_span: Span) {
        let issue = Issue::UnknownKind { kind: kind.into(), api_version: api_version.into() };
        if let Some((version, _)) = kinds::all().find(|(_, candidate)| *candidate == kind) {
            let span = self.value_span(&[Step::Key("apiVersion".into())]);
            let hint = Some(Hint::DidYouMean(version.into()));
            return self.add(span, Severity::Error, issue, hint);
        }
        let in_version = kinds::all().filter(|(version, _)| version == api_version);
        let suggestion = nearest(kind, in_version.map(|(_, kind)| kind));
        let suggestion = suggestion.or_else(|| nearest(kind, kinds::all().map(|(_, kind)| kind)));
        let hint = suggestion.map(|suggestion| Hint::DidYouMean(suggestion.into()));
        self.add(kind_span, Severity::Error, issue, hint);
    }

    fn fields(&mut self, resource: Resource, value: &Value) {
        let ty = resource.ty();
        let decoded = examine(ty, value);
        for path in decoded.unknown {
            if self.is_full() {
                break;
            }
            let span = self.document.key_span(&self.document_path(&path.0));
            let hint =
                if self.diagnostics.len() < HINTS_MAX { suggest_field(ty, &path) } else { None };
            self.add(span, Severity::Error, Issue::UnknownField(path), hint);
        }
        for DecodeError { path, text, .. } in decoded.mistakes {
            if self.is_full() {
                break;
            }
            let span = self.value_span(&path.0);
            let is_text = matches!(type_at(ty, &path.0), Some(Ty::Text));
            let is_scalar = !text.contains("unmarshal array") && !text.contains("unmarshal object");
            let hint = (is_text && is_scalar).then_some(Hint::Quote);
            self.add(span, Severity::Error, Issue::WrongType(text), hint);
        }
        let mut path = Path::default();
        self.check_enums(ty, value, &mut path);
    }

    /// Reports strings that are outside their field's enum.
    fn check_enums(&mut self, ty: &'static Type, value: &Value, path: &mut Path) {
        for (key, value) in value.as_map().into_iter().flat_map(|fields| fields.iter()) {
            let Some(field) = ty.field(key) else { continue };
            path.0.push(Step::Key(key.clone()));
            match value {
                Value::Str(text) if !field.values.is_empty() => {
                    self.check_enum_value(&field.values, text, path);
                }
                _ => self.check_nested_enums(&field.ty, value, path),
            }
            path.0.pop();
        }
    }

    fn check_nested_enums(&mut self, ty: &'static Ty, value: &Value, path: &mut Path) {
        match (ty, value) {
            (Ty::Object(id), Value::Map(_)) => self.check_enums(id.get(), value, path),
            (Ty::List(item), Value::List(items)) => {
                for (index, value) in items.iter().enumerate() {
                    path.0.push(Step::Index(index));
                    self.check_nested_enums(item, value, path);
                    path.0.pop();
                }
            }
            _ => {}
        }
    }

    fn check_enum_value(&mut self, allowed: &'static [&'static str], text: &Str, path: &Path) {
        if text.is_empty() || allowed.contains(&text.as_str()) {
            return;
        }
        let span = self.value_span(&path.0);
        let hint = nearest(text, allowed.iter().copied())
            .map(|suggestion| Hint::DidYouMean(suggestion.into()));
        let issue = Issue::UnknownValue { value: text.clone(), allowed };
        self.add(span, Severity::Hint, issue, hint);
    }

    fn add(&mut self, span: Span, severity: Severity, issue: Issue, hint: Option<Hint>) {
        if !self.is_full() {
            self.diagnostics.push(Diagnostic { span, severity, issue, hint });
        }
    }

    fn is_full(&self) -> bool {
        self.diagnostics.len() > super::DIAGNOSTICS_MAX
    }

    /// Converts a path relative to the object into a path relative to the document.
    fn document_path(&self, path: &[Step]) -> Path {
        Path(self.path.0.iter().chain(path).cloned().collect())
    }

    fn value_span(&self, path: &[Step]) -> Span {
        self.document.value_span(&self.document_path(path))
    }
}

/// Returns the type at `path` within `ty`.
pub(crate) fn type_at(ty: &'static Type, path: &[Step]) -> Option<&'static Ty> {
    let (first, rest) = path.split_first()?;
    let Step::Key(key) = first else { return None };
    rest.iter().try_fold(&ty.field(key)?.ty, |ty, step| match (ty, step) {
        (Ty::Object(id), Step::Key(key)) => Some(&id.get().field(key)?.ty),
        (Ty::List(item), Step::Index(_)) | (Ty::Map(item), Step::Key(_)) => Some(*item),
        _ => None,
    })
}

/// Suggests a fix for an unknown field: a similarly named field, or the same field one level deeper
/// or higher.
fn suggest_field(ty: &'static Type, path: &Path) -> Option<Hint> {
    let (Step::Key(name), parents) = path.0.split_last()? else { return None };
    let parent_type = struct_at(ty, parents)?;
    if let Some(suggestion) = nearest(name, parent_type.fields.iter().map(|field| field.name)) {
        return Some(Hint::DidYouMean(suggestion.into()));
    }
    let inner = parent_type.fields.iter().find(|field| match field.ty {
        Ty::Object(id) => id.get().field(name).is_some(),
        _ => false,
    });
    if let Some(inner) = inner {
        return Some(Hint::BelongsAt(Path(parents.to_vec()).key(inner.name).key(name.clone())));
    }
    let (_, outer) = parents.split_last()?;
    struct_at(ty, outer)?.field(name)?;
    Some(Hint::BelongsAt(Path(outer.to_vec()).key(name.clone())))
}

fn struct_at(ty: &'static Type, path: &[Step]) -> Option<&'static Type> {
    if path.is_empty() {
        return Some(ty);
    }
    match type_at(ty, path)? {
        Ty::Object(id) => Some(id.get()),
        _ => None,
    }
}
