//! The one type of a finding, and the change that a rule offers.

use orrery_api::{Path, Value};
use orrery_app::Breakage;
use orrery_edit::Edit;
use orrery_finding_texts::repair;
use orrery_lang::{Lang, Message};

use crate::application::Manifest;

pub use orrery_report::Severity;

/// A fault at a place, with its fixes. A rule finds it in an object, and the editor in a text.
#[derive(Clone, PartialEq, Debug)]
pub struct Finding<At = InObject, F = Fix> {
    pub at: At,
    /// The name of the rule; empty if none has found it.
    pub rule: &'static str,
    pub severity: Severity,
    /// Whether what the objects lack is assumed to be kept elsewhere. Such a finding is an `Info`.
    pub is_assumed: bool,
    /// What is wrong. That of a rule has no period.
    pub headline: Message,
    /// What was probably meant, or what is assumed.
    pub detail: Option<Message>,
    /// What a pod lacks, if it cannot start.
    pub lack: Option<Breakage>,
    /// Alternatives, of which the user chooses one.
    pub fixes: Vec<F>,
}

/// A field of one of the objects that are checked.
#[derive(Clone, PartialEq, Debug)]
pub struct InObject {
    /// The index of the object that has the fault.
    pub object: usize,
    pub field: Path,
    /// The index of the object that the field was meant for.
    pub meant: Option<usize>,
}

/// A new value for a field of the object that has the fault.
#[derive(Clone, PartialEq, Debug)]
pub struct Fix {
    pub label: Message,
    pub field: Path,
    pub value: Value,
}

impl<At, F> Finding<At, F> {
    pub fn error(at: impl Into<At>, headline: Message) -> Self {
        Self {
            at: at.into(),
            rule: "",
            severity: Severity::Error,
            is_assumed: false,
            headline,
            detail: None,
            lack: None,
            fixes: Vec::new(),
        }
    }

    pub fn warning(at: impl Into<At>, headline: Message) -> Self {
        Self { severity: Severity::Warning, ..Self::error(at, headline) }
    }

    /// Adds an alternative.
    #[must_use]
    pub fn with(mut self, fix: F) -> Self {
        self.fixes.push(fix);
        self
    }

    /// Returns the same finding at another kind of place, with the fixes that suit that.
    pub fn placed<To, G>(self, at: To, fixes: Vec<G>) -> Finding<To, G> {
        let Self { rule, severity, is_assumed, headline, detail, lack, .. } = self;
        Finding { at, rule, severity, is_assumed, headline, detail, lack, fixes }
    }

    pub const fn is_of_rule(&self) -> bool {
        !self.rule.is_empty()
    }

    /// Returns the headline and the detail as sentences. `format` words one message.
    pub fn sentences(&self, lang: Lang, format: fn(&Message, Lang) -> String) -> String {
        let headline = format(&self.headline, lang);
        let period = if self.is_of_rule() { "." } else { "" };
        match &self.detail {
            Some(detail) => format!("{headline}{period} {}", format(detail, lang)),
            None => format!("{headline}{period}"),
        }
    }
}

impl Finding {
    /// Creates an error. The list of rules fills in `rule`.
    pub(crate) fn new(object: &Manifest, field: &str, headline: Message) -> Self {
        let at = InObject { object: object.index, field: Path::parse(field), meant: None };
        Self::error(at, headline)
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

    pub(crate) fn meant(mut self, meant: &Manifest) -> Self {
        self.at.meant = Some(meant.index);
        self
    }

    /// Offers a value for the faulty field.
    pub(crate) fn offer(mut self, value: impl Into<Value>) -> Self {
        self.fixes.push(Fix::new(self.at.field.clone(), value.into()));
        self
    }

    /// Returns whether two findings are of one rule, and at one place.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.rule == other.rule
            && self.at.object == other.at.object
            && self.at.field == other.at.field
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
