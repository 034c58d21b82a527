//! Findings and their fixes, as the editor shows them.

use orrery_api::Status;
use orrery_lang::{Bilingual, Lang, Message, in_each};
use orrery_manifest::Span;

use crate::repair::Repair;

/// One cause of trouble in a text. It is an `Error` if applying fails, a `Warning` if the text does
/// not do what is meant, and otherwise an `Info`.
pub type Finding = orrery_rules::Finding<InText, Fix>;

/// A range of a text, with what the server says about it.
#[derive(Clone, PartialEq, Debug)]
pub struct InText {
    pub span: Span,
    /// Kubernetes' own words; empty if it has none.
    pub original: String,
    /// The server's refusal, if the finding is about no single field of it.
    pub refusal: Option<Box<Status>>,
    /// Whether the values in its sentence are shown in full, however long.
    pub is_unabridged: bool,
}

impl From<Span> for InText {
    fn from(span: Span) -> Self {
        Self { span, original: String::new(), refusal: None, is_unabridged: false }
    }
}

/// A change of the text that resolves a finding.
#[derive(Clone, PartialEq, Debug)]
pub struct Fix {
    pub label: Bilingual,
    /// Whether this is the one reading of something that is refused, and loses nothing.
    pub is_certain: bool,
    /// The values to ask for.
    pub fields: Vec<Field>,
    pub(crate) repair: Repair,
}

/// An input of a fix's form.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Field {
    pub name: String,
    /// The suggested value.
    pub value: String,
}

/// A text after all certain fixes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FixedText {
    pub text: String,
    /// Each problem with the label of its fix, in the order in which they were fixed.
    pub labels: Vec<Bilingual>,
}

fn brief(message: &Message) -> Bilingual {
    [message.brief(Lang::En), message.brief(Lang::Ko)]
}

/// What only a finding in a text has.
pub trait TextFinding: Sized {
    /// Returns its plain sentence in English and Korean, with names in backticks.
    fn sentence(&self) -> Bilingual;

    #[must_use]
    fn quoting(self, original: &dyn std::fmt::Display) -> Self;

    #[must_use]
    fn refused_with(self, status: &Status) -> Self;

    /// Adds alternatives. Of several, none is certain.
    #[must_use]
    fn with_choice(self, fixes: Vec<Fix>) -> Self;
}

impl TextFinding for Finding {
    fn sentence(&self) -> Bilingual {
        let format = if self.at.is_unabridged { Message::text } else { Message::brief };
        in_each(|lang| self.sentences(lang, format))
    }

    fn quoting(mut self, original: &dyn std::fmt::Display) -> Self {
        self.at.original = original.to_string();
        self
    }

    fn refused_with(mut self, status: &Status) -> Self {
        self.at.refusal = Some(status.clone().into());
        self.quoting(status)
    }

    fn with_choice(mut self, mut fixes: Vec<Fix>) -> Self {
        const CHOICES_MAX: usize = 6;
        fixes.dedup_by(|a, b| a.repair == b.repair);
        fixes.truncate(CHOICES_MAX);
        let is_alone = fixes.len() == 1;
        self.fixes.extend(fixes.into_iter().map(|fix| fix.certain_if(is_alone)));
        self
    }
}

impl Fix {
    pub(crate) fn new(label: Message, repair: Repair) -> Self {
        Self { label: brief(&label), is_certain: true, fields: Vec::new(), repair }
    }

    pub(crate) fn certain_if(self, condition: bool) -> Self {
        Self { is_certain: self.is_certain && condition, ..self }
    }

    pub(crate) fn uncertain(self) -> Self {
        self.certain_if(false)
    }

    pub(crate) fn asking(self, fields: Vec<Field>) -> Self {
        Self { fields, ..self.uncertain() }
    }

    /// Returns the fixed text. `text` is the one that was checked, and `values` answer `fields` in
    /// order; the suggestions stand in for missing ones. `None` if the text cannot be edited so.
    pub fn apply(&self, text: &str, values: &[String]) -> Option<String> {
        let mut answers = self.fields.clone();
        for (answer, value) in answers.iter_mut().zip(values) {
            answer.value = value.trim().replace(['\r', '\n'], " ");
        }
        self.repair.apply_keeping_line_ends(text, &answers)
    }
}
