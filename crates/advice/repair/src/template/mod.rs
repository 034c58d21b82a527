//! The values of a template: Helm's actions, `<placeholders>` and `${VARIABLES}`, in one form.
//!
//! The form's fields are the values that filling in the template asks for.
//!
//! The chart is not at hand, so they include named templates and the results of uncommon functions.

mod expression;
mod parse;
mod placeholders;
mod render;
pub(crate) mod suggest;

use orrery_finding_texts::repair as say;
use orrery_manifest::artifacts::{self, Artifact, Found};

use crate::checker::{RootCause, is_profile};
use crate::repair::Repair;
use crate::{Field, Finding, Fix, text};

/// The most fields of a form. Further values take their suggestions.
const FIELDS_MAX: usize = 200;

/// The values of a template, in the order in which it needs them.
struct Form {
    fields: Vec<Field>,
    /// The port to suggest.
    port: String,
}

impl Form {
    fn new(text: &str, answers: &[Field]) -> Self {
        let ports =
            text.lines().filter(|it| matches!(text::key(it), "containerPort" | "targetPort"));
        let port = ports.map(text::value).find(|it| it.parse::<u16>().is_ok());
        Self { fields: answers.to_vec(), port: port.unwrap_or("80").to_owned() }
    }

    /// Returns the answer for `name`, or else adds the field with its suggestion.
    fn ask(&mut self, name: &str, suggestion: &str) -> String {
        if let Some(field) = self.fields.iter().find(|it| it.name == name) {
            return field.value.clone();
        }
        if self.fields.len() < FIELDS_MAX {
            self.fields.push(Field { name: name.into(), value: suggestion.into() });
        }
        suggestion.into()
    }
}

/// What is known of a line of the text.
#[derive(Clone, Copy, Default)]
struct Line {
    /// Whether it is in an image profile, whose placeholders are its own.
    is_profile: bool,
    is_secret: bool,
    /// Whether it has braces that cannot be meant literally.
    has_action: bool,
    /// Whether it has a variable that cannot be meant literally.
    has_variable: bool,
}

fn classify(text: &str, found: &[Found]) -> Vec<Line> {
    let mut lines = Vec::new();
    for part in text::split(text) {
        let is_secret = part.lines().any(|it| it.trim_end() == "kind: Secret");
        let line = Line { is_profile: is_profile(part), is_secret, ..Line::default() };
        lines.extend(part.lines().map(|_| line));
    }
    for found in found {
        if let Some(line) = lines.get_mut(text::row_of(found.span)).filter(|it| !it.is_profile) {
            line.has_action |= found.artifact == Artifact::Template;
            line.has_variable |= matches!(found.artifact, Artifact::Variable(_));
        }
    }
    lines
}

pub(crate) fn check(text: &str, found: &[Found]) -> Option<RootCause> {
    if found.is_empty() && !text.contains('<') && !text.contains("]/") {
        return None;
    }
    let lines = classify(text, found);
    let mut form = Form::new(text, &[]);
    let (filled, mut rows) = placeholders::fill(text, &lines, &mut form);
    let has_actions = lines.iter().any(|it| it.has_action);
    rows.extend((0..lines.len()).filter(|row| lines[*row].has_action));
    let span = text::row_span(text, *rows.iter().min()?);
    let finding = if has_actions && render::render(&filled, &lines, &mut form).is_none() {
        Finding::warning(span, say::HARD_TEMPLATE.into())
    } else {
        let sentence = match &form.fields[..] {
            [only] if !has_actions => say::placeholder(&only.name),
            [first, ..] if !has_actions => say::placeholders(form.fields.len(), &first.name),
            _ => say::TEMPLATE.into(),
        };
        let fix = Fix::new(say::FILL_IN.into(), Repair::FillTemplate).asking(form.fields);
        Finding::warning(span, sentence).with(fix)
    };
    Some(RootCause { finding, rows, explains_document: false })
}

pub(crate) fn fill(text: &str, answers: &[Field]) -> Option<String> {
    let lines = classify(text, &artifacts::find(text));
    let mut form = Form::new(text, answers);
    let (filled, _) = placeholders::fill(text, &lines, &mut form);
    match lines.iter().any(|it| it.has_action) {
        true => render::render(&filled, &lines, &mut form),
        false => Some(filled),
    }
}
