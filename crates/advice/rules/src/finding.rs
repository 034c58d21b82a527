//! What a rule finds, and the change that it offers.

use orrery_api::{Path, Value};
use orrery_app::Breakage;
use orrery_edit::Edit;
use orrery_finding_texts::repair;
use orrery_lang::{Lang, Message};

use crate::application::Manifest;

pub use orrery_report::Severity;

/// A fault of one field of one object.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The name of the rule.
    pub rule: &'static str,
    pub severity: Severity,
    /// Whether what the objects lack is assumed to be kept elsewhere. Such a finding is an `Info`.
    pub is_assumed: bool,
    /// The index of the object that has the fault.
    pub object: usize,
    pub field: Path,
    /// What is wrong, without a period.
    pub headline: Message,
    /// What was probably meant, or what is assumed.
    pub detail: Option<Message>,
    /// The index of the object that the field was meant for.
    pub meant: Option<usize>,
    /// What a pod lacks, if it cannot start.
    pub lack: Option<Breakage>,
    /// Alternatives, of which the user chooses one.
    pub fixes: Vec<Fix>,
}

/// A new value for a field of the object that has the fault.
#[derive(Clone, PartialEq, Debug)]
pub struct Fix {
    pub label: Message,
    pub field: Path,
    pub value: Value,
}

impl Finding {
    /// Creates an error. The list of rules fills in `rule`.
    pub(crate) fn new(object: &Manifest, field: &str, headline: Message) -> Self {
        Self { object: object.index, ..Self::at(field, headline) }
    }

    /// Creates an error in the first object, without the name of a rule.
    pub fn at(field: &str, headline: Message) -> Self {
        Self {
            rule: "",
            severity: Severity::Error,
            is_assumed: false,
            object: 0,
            field: Path::parse(field),
            headline,
            detail: None,
            meant: None,
            lack: None,
            fixes: Vec::new(),
        }
    }

    pub(crate) fn severity(self, severity: Severity) -> Self {
        Self { severity, ..self }
    }

    /// Takes it that what the objects lack is kept elsewhere.
    #[must_use]
    pub fn assumed(self) -> Self {
        Self { severity: Severity::Info, is_assumed: true, ..self }
    }

    /// Returns how much it matters, from the least to the most.
    pub(crate) fn rank(&self) -> (Severity, bool) {
        (self.severity, !self.is_assumed)
    }

    pub(crate) fn detail(self, detail: impl Into<Message>) -> Self {
        Self { detail: Some(detail.into()), ..self }
    }

    pub(crate) fn meant(self, meant: &Manifest) -> Self {
        Self { meant: Some(meant.index), ..self }
    }

    /// Offers a value for the faulty field.
    pub(crate) fn offer(mut self, value: impl Into<Value>) -> Self {
        self.fixes.push(Fix::new(self.field.clone(), value.into()));
        self
    }

    /// Returns the headline and the detail as sentences. `format` words one message.
    pub fn sentences(&self, lang: Lang, format: fn(&Message, Lang) -> String) -> String {
        let headline = format(&self.headline, lang);
        match &self.detail {
            Some(detail) => format!("{headline}. {}", format(detail, lang)),
            None => format!("{headline}."),
        }
    }

    /// Returns whether two findings are of one rule, and at one place.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.rule == other.rule && self.object == other.object && self.field == other.field
    }
}

impl Fix {
    pub(crate) fn new(field: Path, value: Value) -> Self {
        let shown = value.as_str().map_or_else(|| value.to_json(), str::to_owned);
        Self { label: repair::change_to(&shown), field, value }
    }

    pub fn edit(&self) -> Edit {
        Edit::Set(self.field.clone(), self.value.clone())
    }
}
