//! Replaces the values of Secrets, and what `scan` takes for a password in the other `fields`.
//!
//! Invariant: two passwords get the same placeholder exactly if they are equal, and a placeholder
//! tells nothing else about its password.

mod fields;
pub mod scan;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use self::fields::Masker;
use self::scan::{Scanner, first_folder, is_opaque, names_password};
use super::item::field_mut;
use super::{Input, Item, Notes, Place};
use crate::words::Error;
use orrery_api::{Resource, Step, Value, base64};
use orrery_finding_texts::stress as texts;
use orrery_manifest::SyntaxError;
use orrery_report::Source;
use orrery_rules::references::has_text;

pub(super) const MASK: &str = "placeholder";
/// The annotation in which kubectl repeats an object.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

#[derive(Clone)]
pub(super) struct HiddenLines {
    pub source: usize,
    pub lines: RangeInclusive<u32>,
}

/// Numbers the passwords in the order in which they are met.
#[derive(Clone, Default)]
pub struct Placeholders(BTreeMap<String, usize>);

impl Placeholders {
    fn of(&mut self, password: &str) -> String {
        let next = self.0.len() + 1;
        format!("{MASK}{}", self.0.entry(password.to_owned()).or_insert(next))
    }

    /// Returns whether a text has a placeholder that is not a word of the user's own `file`.
    pub fn is_any_in(text: &str, file: &str) -> bool {
        let digits = text.split(MASK).skip(1).filter_map(|it| it.chars().next());
        digits.filter(char::is_ascii_digit).any(|it| !file.contains(&format!("{MASK}{it}")))
    }
}

/// Returns a parser's error, without its words if those may quote a password.
pub(super) fn syntax_error(source: &Source, error: &SyntaxError) -> Error {
    let line = error.at.from.line.max(1);
    let lines: Vec<&str> = source.text.lines().collect();
    let (before, after) = lines.split_at(lines.len().min(line as usize));
    let is_inside = |it: &&&str| !it.starts_with("---");
    let mut document =
        before.iter().rev().take_while(is_inside).chain(after.iter().take_while(is_inside));
    let is_sensitive = document.any(|it| {
        ["Secret", "ata:", "env"].iter().any(|word| it.replace("metadata", "").contains(word))
    });
    // The parser's own sentences quote single characters only.
    let mut quoted = error.problem.split(['\'', '"', '`']).skip(1).step_by(2);
    let has_quote = quoted.any(|it| it.len() > 1) || error.problem.contains("map[");
    let error = match is_sensitive && has_quote {
        true => Error::new(texts::supply::UNREADABLE_SECRET),
        false => Error::verbatim(&error.problem),
    };
    error.at(&format!("{}:{line}", source.name))
}

impl Input {
    /// Keeps the lines of an object's field out of every diff.
    pub(super) fn hide_lines(&mut self, place: &Place, field: &[Step]) {
        let path = [&place.prefix[..], field].concat();
        let span = self.documents[place.source][place.document].spot.value_span(&path);
        // A block ends where the next line starts.
        let last = span.to.line - u32::from(span.to.column == 1);
        self.secrets.push(HiddenLines { source: place.source, lines: span.from.line..=last });
    }

    pub(super) fn mask_passwords(&mut self) {
        let pods: Value = self.items.iter().map(|it| it.pod_spec().clone()).collect();
        let scanner = scanner(&self.items);
        let mut items = std::mem::take(&mut self.items);
        for item in &mut items {
            if !item.value.at_path(&["metadata", "annotations", LAST_APPLIED]).is_null() {
                item.value.entry_path(&["metadata", "annotations"]).make_map().remove(LAST_APPLIED);
            }
            if item.resource == Resource::SECRETS {
                mask_secret(&mut item.value, &pods, &mut self.placeholders, &mut self.notes);
                continue;
            }
            for field in Masker::mask(&mut item.value, &scanner, &mut self.placeholders) {
                self.notes.add(texts::supply::MASKED_VARIABLES);
                item.place.iter().for_each(|place| self.hide_lines(place, &field));
            }
        }
        self.items = items;
    }
}

/// Replaces the values of a Secret. One that the API server would refuse stays invalid.
fn mask_secret(
    secret: &mut Value,
    pods: &Value,
    placeholders: &mut Placeholders,
    notes: &mut Notes,
) {
    secret.make_map().remove("sops");
    let kind = secret.at("type").text();
    if kind == "kubernetes.io/service-account-token" || kind.starts_with("ENC[") {
        secret.make_map().remove("type");
    }
    for (field, value) in secret.make_map().iter_mut() {
        match field.as_str() {
            _ if value.is_empty() => {}
            "apiVersion" | "kind" | "type" | "immutable" => {}
            "metadata" => {
                value
                    .make_map()
                    .retain(|key, _| matches!(key, "name" | "namespace" | "annotations"));
                let annotations = field_mut(value, &["annotations"]).into_iter();
                for (key, text) in annotations.flat_map(|it| it.make_map().iter_mut()) {
                    if !key.starts_with("helm.sh/") && !key.starts_with("argocd.argoproj.io/") {
                        *text = MASK.into();
                    }
                }
            }
            "data" | "stringData" if value.as_map().is_some() => {
                notes.add(texts::MASKED_SECRETS);
                mask_entries(value, field == "data", pods, placeholders);
            }
            _ => *value = MASK.into(),
        }
    }
}

fn mask_entries(
    entries: &mut Value,
    is_encoded: bool,
    pods: &Value,
    placeholders: &mut Placeholders,
) {
    // In `{a:b}` and `{a: b,c}`, a password or a part of it has become a key.
    let is_valid = |key: &str| key.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    let has_invalid_key = entries.make_map().iter().any(|(key, _)| !is_valid(key));
    let is_needed = |key: &str| key.starts_with("tls.") || has_text(pods, &|it| it == key);
    entries.make_map().retain(|key, value| is_valid(key) && (!value.is_null() || is_needed(key)));
    if has_invalid_key {
        *entries.entry("(not shown)") = "".into();
    }
    for (key, value) in entries.make_map().iter_mut() {
        let mut text = placeholders.of(&plain_text(value, is_encoded));
        if key.starts_with(".docker") {
            text = format!("{{\"{text}\": {{}}}}");
        }
        let is_filled_in =
            |old: &str| ["ENC[", "$", "<", "{{", "#{", "ref+"].iter().any(|it| old.starts_with(it));
        *value = match value.as_str() {
            None if !value.is_null() => 0.into(),
            _ if !is_encoded => text.into(),
            Some(old) if base64::decode(old).is_err() && !is_filled_in(old) => "not base64!".into(),
            _ => base64::encode_text(&text).into(),
        };
    }
}

fn plain_text(entry: &Value, is_encoded: bool) -> String {
    let decoded = base64::decode(entry.text()).ok().filter(|_| is_encoded);
    decoded.map_or_else(|| entry.text().to_owned(), |it| orrery_api::bytes::to_text(&it))
}

/// Returns a scanner that knows the mounts of an input, and the passwords that it names as such.
fn scanner(items: &[Item]) -> Scanner {
    let mut scanner = Scanner::default();
    let names: BTreeSet<&str> = items.iter().map(Item::name).collect();
    let mut learn = |name: &str, value: &str| {
        // A password such as `postgres` has other meanings elsewhere.
        if names_password(name) && is_opaque(value) && !names.contains(value) {
            scanner.known.insert(value.to_owned());
        }
    };
    for item in items {
        for field in ["data", "stringData"] {
            let is_encoded = item.resource == Resource::SECRETS && field == "data";
            for (key, entry) in item.value.at(field).as_map().into_iter().flat_map(|it| it.iter()) {
                learn(key, plain_text(entry, is_encoded).trim_end());
            }
        }
        for container in orrery_app::references::containers(item.pod_spec()) {
            for variable in container.at("env").items() {
                learn(variable.at("name").text(), variable.at("value").text());
            }
            let mounts = container.at("volumeMounts").items().iter();
            let folders = mounts.filter_map(|it| first_folder(it.at("mountPath").text()));
            scanner.mounts.extend(folders.map(str::to_owned));
        }
    }
    scanner
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(data: &str, placeholders: Placeholders) -> Input {
        let text = format!("apiVersion: v1\nkind: Secret\nmetadata: {{name: s}}\n{data}");
        Input::load_with(vec![Source::new("a.yaml", text)], &Default::default(), placeholders)
            .unwrap()
    }

    #[test]
    fn two_versions_share_the_placeholders_of_equal_passwords_only() {
        let old = load("data: {b: b25l, c: dHdv}", Placeholders::default());
        let new = load("stringData: {a: three, b: one, c: one}", old.placeholders);
        let entries = ["a", "b", "c"].map(|it| new.items[0].value.at("stringData").at(it).text());
        assert_eq!(entries, ["placeholder3", "placeholder1", "placeholder1"]);
    }
}
