//! The settings of a profile's entry, and the behavior that only a profile can describe.

use std::sync::Arc;

use crate::calls::DeclaredCall;
use crate::facts::Property;
use crate::images::Toolset;
use crate::overrides::{Overrides, duration};
use orrery_api::Str;
use orrery_sim::Duration;

/// The keys that no annotation has, each with an example of its value.
pub(super) const KEYS: [(&str, &str); 18] = [
    ("responses", "[{path: /, body: hello}]"),
    ("request-log", "{method} {path}"),
    ("files", "{/tmp/ready: ok}"),
    ("tools", "curl,dig"),
    ("shell", "false"),
    ("fail-from-request", "5"),
    ("fail-after", "30s"),
    ("fail-response", "broken"),
    ("exists", "false"),
    ("probes-need-calls", "true"),
    ("startup-needs-calls", "wait"),
    ("needs-majority", "true"),
    ("keeps-data", "true"),
    ("never-exits", "true"),
    ("serves-users", "false"),
    ("forwards", "true"),
    ("database", "true"),
    ("resolves-outside", "true"),
];

/// One key of an entry, with its value.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct Setting {
    pub key: &'static str,
    pub line: u32,
    /// The value as an annotation would have it, or a summary of `items`.
    pub text: Str,
    pub items: Option<Items>,
}

/// A value that is more than a text.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Items {
    Responses(Arc<[Response]>),
    /// Each file's path and content.
    Files(Arc<[(Str, Str)]>),
    /// Each call with its line.
    Calls(Vec<(DeclaredCall, u32)>),
}

/// The response to the requests for a path.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct Response {
    /// A path, or a prefix and `*`.
    pub path: Str,
    pub status: u16,
    pub body: Option<Str>,
}

/// What a program does if a required call cannot connect at its start.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Startup {
    Wait,
    Exit,
}

/// The behavior that only a profile can describe.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Described {
    /// True if a profile gives the program's ports, log or responses, so that it is not unknown.
    pub is_known: bool,
    /// True if `log` comes from a profile. The text of an annotation has no placeholders.
    pub fills_log: bool,
    /// The same for `response`.
    pub fills_response: bool,
    pub responses: Arc<[Response]>,
    pub request_log: Str,
    pub files: Arc<[(Str, Str)]>,
    pub tools: Toolset,
    pub fail_from_request: Option<u64>,
    pub fail_after: Option<Duration>,
    pub fail_response: Option<Str>,
    /// True if every probe fails while a required call does.
    pub probes_need_calls: bool,
    /// The paths that fail while a required call does.
    pub paths_need_calls: Vec<Str>,
    pub startup_needs_calls: Option<Startup>,
    pub needs_majority: bool,
}

impl Described {
    pub(crate) fn has_dependencies(&self) -> bool {
        self.needs_majority || self.health_needs_calls() || self.startup_needs_calls.is_some()
    }

    pub(crate) fn health_needs_calls(&self) -> bool {
        self.probes_need_calls || !self.paths_need_calls.is_empty()
    }
}

/// Splits a list at its commas. Returns `None` if an item is invalid.
fn list(text: &str, is_valid: fn(&str) -> bool) -> Option<Vec<Str>> {
    let items = text.split(',').map(str::trim).filter(|item| !item.is_empty());
    items.map(|item| is_valid(item).then(|| item.into())).collect()
}

impl Setting {
    /// Returns whether it describes the image itself, and so holds for any command.
    pub(crate) fn is_of_image(&self) -> bool {
        matches!(self.key, "tools" | "shell" | "exists")
    }

    /// Applies the setting. Returns `None` if its value is invalid.
    pub(crate) fn apply(&self, overrides: &mut Overrides, described: &mut Described) -> Option<()> {
        let text = self.text.as_str();
        match (self.key, &self.items) {
            (_, Some(Items::Responses(responses))) => described.responses = responses.clone(),
            (_, Some(Items::Files(files))) => described.files = files.clone(),
            (_, Some(Items::Calls(_))) => {}
            ("request-log", _) => described.request_log = self.text.clone(),
            ("tools", _) => {
                described.tools.listed = Some(list(text, |it| !it.contains([' ', '/']))?)
            }
            ("shell", _) => described.tools.has_shell = Some(text.parse().ok()?),
            ("fail-from-request", _) => {
                described.fail_from_request = Some(text.parse().ok().filter(|it| *it > 0)?);
            }
            ("fail-after", _) => described.fail_after = Some(duration(text)?),
            ("fail-response", _) => described.fail_response = Some(self.text.clone()),
            ("exists", _) => _ = text.parse::<bool>().ok()?,
            ("probes-need-calls", _) => match text.parse() {
                Ok(is_set) => described.probes_need_calls = is_set,
                Err(_) => described.paths_need_calls = list(text, |it| it.starts_with('/'))?,
            },
            ("startup-needs-calls", _) => {
                described.startup_needs_calls = match text {
                    "wait" => Some(Startup::Wait),
                    "exit" => Some(Startup::Exit),
                    "false" => None,
                    _ => return None,
                };
            }
            ("needs-majority", _) => described.needs_majority = text.parse().ok()?,
            (key, _) if Property::ALL.iter().any(|it| it.key() == key) => {
                _ = text.parse::<bool>().ok()?;
            }
            (key, _) => overrides.set(key, text)?,
        }
        described.is_known |= matches!(self.key, "ports" | "log" | "response" | "responses");
        described.fills_log |= self.key == "log";
        described.fills_response |= self.key == "response";
        Some(())
    }
}
