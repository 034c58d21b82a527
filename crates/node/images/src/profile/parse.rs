//! Reads a profile's text into entries, with a diagnostic at the line of each problem.
//!
//! An entry has at most 32 calls, and any other list at most 100 items. A text has at most 16 KiB,
//! and is cut at 64 KiB once its placeholders are filled in.

use super::settings::{self, Described, Items, Response, Setting};
use super::{API_VERSION, Entry, KIND, Pattern};
use crate::calls::{self, CALLS_MAX, DeclaredCall, Restriction};
use crate::overrides::{self, Overrides};
use crate::{Protocol, template};
use orrery_api::{Path, Step, Str, Value, quote};
use orrery_manifest::{Diagnostic, Document, Hint, Issue, Pos, Severity, Span, nearest};
use orrery_sim::SharedSort;
use orrery_userland::files::absolute_path;

const FILE_BYTES_MAX: usize = 256 << 10;
const TEXT_BYTES_MAX: usize = 16 << 10;
const PATH_BYTES_MAX: usize = 255;
const ENTRIES_MAX: usize = 200;
/// The most items of a list within an entry.
const ITEMS_MAX: usize = 100;
const DIAGNOSTICS_MAX: usize = 100;

/// A value with its place in the document.
#[derive(Clone)]
struct Node<'a> {
    value: &'a Value,
    path: Path,
}

/// Reads one document.
struct Reader<'a> {
    document: &'a Document,
    diagnostics: &'a mut Vec<Diagnostic>,
}

/// Returns the entries and the diagnostics of a text. After an error, the entries are incomplete.
pub(super) fn parse(text: &str) -> (Vec<Entry>, Vec<Diagnostic>) {
    let mut entries = Vec::new();
    if text.len() > FILE_BYTES_MAX {
        let message = format!("a profile may have at most {} KiB", FILE_BYTES_MAX >> 10);
        return (entries, vec![file_error(message)]);
    }
    let mut diagnostics = Vec::new();
    let (documents, syntax_error) = orrery_manifest::read_with_strict_booleans(text);
    for document in &documents {
        Reader { document, diagnostics: &mut diagnostics }.read(&mut entries);
    }
    if let Some(it) = syntax_error {
        diagnostics.push(error(it.at, Issue::Syntax(it.problem), None));
    } else if documents.is_empty() {
        diagnostics.push(file_error(Issue::NoApiVersion.to_string()));
    }
    diagnostics.shared_sort_by_key(|it| (it.span.from, it.severity));
    (entries, diagnostics)
}

fn error(span: Span, issue: Issue, hint: Option<Hint>) -> Diagnostic {
    Diagnostic { span, severity: Severity::Error, issue, hint }
}

/// Returns an error that concerns the whole file.
pub(super) fn file_error(message: String) -> Diagnostic {
    error(Span::at(Pos { line: 1, column: 1 }), Issue::WrongType(message.into()), None)
}

fn did_you_mean(word: &str, known: &[&str]) -> Option<Hint> {
    nearest(word, known.iter().copied()).map(|name| Hint::DidYouMean(name.into()))
}

/// Returns whether a setting lists only ports without HTTP, such as a Dockerfile's `8080/tcp`.
fn rules_out_http(setting: &Setting) -> bool {
    let mut overrides = Overrides::default();
    setting.key == "ports"
        && overrides.set(setting.key, &setting.text).is_some()
        && overrides.listeners().all(|it| matches!(it.1, Protocol::Tcp | Protocol::Grpc))
}

impl Node<'_> {
    fn at(&self, key: &str) -> Self {
        Self { value: self.value.at(key), path: self.path.key(key) }
    }

    /// Returns a field if it is written, even without a value.
    fn get(&self, key: &str) -> Option<Self> {
        self.value.as_map()?.get(key).map(|_| self.at(key))
    }
}

impl<'a> Reader<'a> {
    fn report(&mut self, diagnostic: Diagnostic) {
        // Warnings must not crowd out an error.
        let alike = self.diagnostics.iter().filter(|it| it.severity == diagnostic.severity);
        if alike.count() < DIAGNOSTICS_MAX {
            self.diagnostics.push(diagnostic);
        }
    }

    fn problem(&self, node: &Node<'_>, message: &str, hint: Option<Hint>) -> Diagnostic {
        let span = match node.value {
            Value::Null | Value::List(_) | Value::Map(_) => self.document.key_span(&node.path),
            _ => self.document.value_span(&node.path),
        };
        error(span, Issue::WrongType(format!("{}: {message}", node.path).into()), hint)
    }

    fn reject(&mut self, node: &Node<'_>, message: &str) {
        self.report(self.problem(node, message, None));
    }

    /// Rejects a value unless a condition holds.
    fn require(&mut self, holds: bool, node: &Node<'_>, message: &str) -> Option<()> {
        if !holds {
            self.reject(node, message);
        }
        holds.then_some(())
    }

    fn line(&self, node: &Node<'_>) -> u32 {
        self.document.key_span(&node.path).from.line
    }

    fn read(&mut self, entries: &mut Vec<Entry>) {
        let document = self.document;
        let root = Node { value: &document.value, path: Path::default() };
        for (key, expected) in [("apiVersion", API_VERSION), ("kind", KIND)] {
            if root.value.at(key).text() != expected {
                let message =
                    format!("expected {} in every document of a profile", quote(expected));
                return self.reject(&root.at(key), &message);
            }
        }
        for duplicate in &document.duplicates {
            self.report(error(duplicate.span, Issue::DuplicateKey(duplicate.key.clone()), None));
        }
        if let Some(rest) = document.rest {
            self.report(error(Span::at(rest), Issue::NotRead, None));
        }
        self.check_fields(&root, &["images", "apiVersion", "kind", "metadata"]);
        for node in self.items(&root.at("images"), ENTRIES_MAX) {
            if entries.len() == ENTRIES_MAX {
                return self
                    .reject(&node, &format!("a profile may have at most {ENTRIES_MAX} entries"));
            }
            entries.extend(self.entry(&node));
        }
    }

    /// Reports the unknown fields of a map. Returns `None` if the value is no map.
    fn check_fields(&mut self, node: &Node<'_>, known: &[&str]) -> Option<()> {
        let fields = node.value.as_map();
        self.require(fields.is_some(), node, &format!("expected a map with {}", quote(known[0])))?;
        for (key, _) in fields?.iter().filter(|(key, _)| !known.contains(&key.as_str())) {
            let path = node.path.key(key.as_str());
            let span = self.document.key_span(&path);
            self.report(error(span, Issue::UnknownField(path), did_you_mean(key, known)));
        }
        Some(())
    }

    /// Returns the items of a list. Any other value is a list of one.
    fn items(&mut self, node: &Node<'a>, max: usize) -> Vec<Node<'a>> {
        let Value::List(items) = node.value else { return vec![node.clone()] };
        self.require(items.len() <= max, node, &format!("a list may have at most {max} items"));
        let item = |(index, value)| {
            let mut path = node.path.clone();
            path.0.push(Step::Index(index));
            Node { value, path }
        };
        items.iter().take(max).enumerate().map(item).collect()
    }

    fn text(&mut self, node: &Node<'_>) -> Option<Str> {
        self.require(!node.value.is_null(), node, "a value is required")?;
        match node.value {
            Value::Str(text) if text.len() <= TEXT_BYTES_MAX => return Some(text.clone()),
            Value::Int(_) | Value::Bool(_) => return Some(node.value.to_json().into()),
            Value::Str(_) => {
                self.reject(node, &format!("a text may have at most {} KiB", TEXT_BYTES_MAX >> 10))
            }
            _ => self.report(self.problem(node, "expected a text", Some(Hint::Quote))),
        }
        None
    }

    /// Reads a text, and warns of what looks like a misspelled placeholder.
    fn template(&mut self, node: &Node<'_>) -> Option<Str> {
        let text = self.text(node)?;
        for (name, _) in text.split('{').skip(1).filter_map(|it| it.split_once('}')).take(ITEMS_MAX)
        {
            if let Some(hint) = did_you_mean(name, &template::NAMES) {
                let problem =
                    self.problem(node, &format!("{{{name}}} is not a placeholder"), Some(hint));
                self.report(Diagnostic { severity: Severity::Warning, ..problem });
            }
        }
        Some(text)
    }

    fn request_path(&mut self, node: &Node<'_>) -> Option<Str> {
        let path = self.text(node)?;
        let prefix = path.strip_suffix('*').unwrap_or(&path);
        let is_valid = prefix.starts_with('/') && !prefix.contains(['*', '?', ' ']);
        self.require(is_valid, node, "expected a path such as /cart or /api/*")?;
        Some(path)
    }

    fn entry(&mut self, node: &Node<'a>) -> Option<Entry> {
        let keys = || overrides::all_keys().chain(settings::KEYS);
        let known: Vec<&str> = ["image"].into_iter().chain(keys().map(|(key, _)| key)).collect();
        self.check_fields(node, &known)?;
        let names = self.items(&node.at("image"), ITEMS_MAX);
        self.require(!names.is_empty(), &node.at("image"), "a value is required");
        let patterns = names.iter().filter_map(|name| self.pattern(name)).collect();
        if node.get("responses").is_some()
            && let Some(other) = node.get("status").or(node.get("response"))
        {
            self.reject(&other, "this key would hide \"responses\"; add the path /* there instead");
        }
        let settings =
            keys().filter_map(|(key, example)| self.setting(&node.get(key)?, key, example));
        let settings: Vec<Setting> = settings.collect();
        if let Some(responses) = node.get("responses").or(node.get("response")) {
            let message = "no port of this entry speaks HTTP; write one as in 8080/http";
            self.require(!settings.iter().any(rules_out_http), &responses, message);
        }
        Some(Entry { patterns, settings })
    }

    fn pattern(&mut self, node: &Node<'_>) -> Option<Pattern> {
        let name = self.text(node)?;
        let pattern = Pattern::parse(&name);
        self.require(pattern.is_some(), node, &overrides::invalid_value(&name, "acme/shop:v2"))?;
        pattern
    }

    fn setting(&mut self, node: &Node<'a>, key: &'static str, example: &str) -> Option<Setting> {
        let line = self.line(node);
        let mut parts: Vec<Str> = Vec::new();
        let mut items = None;
        match key {
            "responses" => {
                let responses = self.responses(node);
                parts.extend(responses.iter().map(|it| it.path.clone()));
                items = Some(Items::Responses(responses.into()));
            }
            "files" => {
                let files = self.files(node)?;
                parts.extend(files.iter().map(|(path, _)| path.clone()));
                items = Some(Items::Files(files.into()));
            }
            "calls" => items = Some(Items::Calls(self.calls(node))),
            "log" | "request-log" => {
                for item in self.items(node, ITEMS_MAX) {
                    parts.extend(self.template(&item));
                }
            }
            "ports" | "tools" | "probes-need-calls" => {
                for item in self.items(node, ITEMS_MAX) {
                    let text = self.text(&item)?;
                    parts.push(
                        self.checked(&item, Setting { key, line, text, items: None }, example)?
                            .text,
                    );
                }
            }
            "response" | "fail-response" => parts.push(self.template(node)?),
            _ => parts.push(self.text(node)?),
        }
        let text = parts.join(if key.ends_with("log") { "\n" } else { ", " }).into();
        self.checked(node, Setting { key, line, text, items }, example)
    }

    /// Returns a setting if it can be applied.
    fn checked(&mut self, node: &Node<'_>, setting: Setting, example: &str) -> Option<Setting> {
        if setting.apply(&mut Overrides::default(), &mut Described::default()).is_some() {
            return Some(setting);
        }
        let words: &[&str] = match setting.key {
            "ports" => &overrides::PROTOCOLS.map(|(name, _)| name),
            "on-sigterm" => &["exit", "drain", "ignore"],
            "startup-needs-calls" => &["wait", "exit"],
            _ => &[],
        };
        let hint = did_you_mean(setting.text.rsplit('/').next()?, words);
        self.report(self.problem(node, &overrides::invalid_value(&setting.text, example), hint));
        None
    }

    fn responses(&mut self, node: &Node<'a>) -> Vec<Response> {
        let mut responses: Vec<Response> = Vec::new();
        for item in self.items(node, ITEMS_MAX) {
            let Some(response) = self.response(&item) else { continue };
            let is_new = responses.iter().all(|it| it.path != response.path);
            self.require(is_new, &item.at("path"), "this path already has a response");
            responses.push(response);
        }
        responses
    }

    fn response(&mut self, node: &Node<'_>) -> Option<Response> {
        self.check_fields(node, &["path", "status", "body"])?;
        let mut status = Some(200);
        if let Some(field) = node.get("status") {
            status = overrides::status(&self.text(&field)?);
            self.require(status.is_some(), &field, "the status must be between 200 and 599");
        }
        let body = node.get("body").and_then(|body| self.template(&body));
        Some(Response { path: self.request_path(&node.at("path"))?, status: status?, body })
    }

    fn files(&mut self, node: &Node<'_>) -> Option<Vec<(Str, Str)>> {
        let fields = node.value.as_map().filter(|fields| fields.len() <= ITEMS_MAX);
        let message = format!("expected a map of at most {ITEMS_MAX} paths, each with a text");
        self.require(fields.is_some(), node, &message)?;
        let message = format!("expected a file's absolute path of at most {PATH_BYTES_MAX} bytes");
        let mut files = Vec::new();
        for (path, _) in fields?.iter() {
            let file = node.at(path);
            let is_valid = (2..=PATH_BYTES_MAX).contains(&path.len())
                && absolute_path("/", path) == path.as_str();
            self.require(is_valid, &file, &message);
            files.extend(self.template(&file).map(|text| (path.clone(), text)));
        }
        Some(files)
    }

    /// Reads the items of a field, if it is written.
    fn list<T>(
        &mut self,
        node: &Node<'a>,
        key: &str,
        read: fn(&mut Self, &Node<'_>) -> Option<T>,
    ) -> Vec<T> {
        let items = node.get(key).map(|it| self.items(&it, ITEMS_MAX)).unwrap_or_default();
        items.iter().filter_map(|it| read(self, it)).collect()
    }

    fn prefix(&mut self, node: &Node<'_>) -> Option<Str> {
        Some(self.request_path(node)?.trim_end_matches('*').into())
    }

    fn method(&mut self, node: &Node<'_>) -> Option<Str> {
        Some(self.text(node)?.to_ascii_uppercase().into())
    }

    fn port(&mut self, node: &Node<'_>) -> Option<u16> {
        let port = self.text(node)?.parse().ok();
        self.require(port.is_some(), node, "expected a port's number")?;
        port
    }

    fn calls(&mut self, node: &Node<'a>) -> Vec<(DeclaredCall, u32)> {
        let mut all = Vec::new();
        for mut item in self.items(node, CALLS_MAX) {
            let mut on_paths = Vec::new();
            let mut only = Restriction::default();
            if item.value.as_map().is_some() {
                self.check_fields(&item, &["to", "paths", "except", "methods", "ports"]);
                on_paths = self.list(&item, "paths", Self::prefix);
                only.except = self.list(&item, "except", Self::prefix);
                only.methods = self.list(&item, "methods", Self::method);
                only.ports = self.list(&item, "ports", Self::port);
                item = item.at("to");
            }
            match calls::parse_list(&self.text(&item).unwrap_or_default()) {
                Ok(calls) => {
                    for call in calls {
                        all.push((
                            DeclaredCall { on_paths: on_paths.clone(), only: only.clone(), ..call },
                            self.line(&item),
                        ));
                    }
                }
                Err(message) => self.reject(&item, &message),
            }
        }
        self.require(all.len() <= CALLS_MAX, node, &calls::too_many());
        all
    }
}
