//! Replaces the values of Secrets, and what may be a password in variables and arguments.

use super::item::{field_mut, items_mut};
use super::near_miss::has_text;
use super::{Input, Item, Notes, Place};
use crate::words::Error;
use orrery_api::{Path, Resource, Value, base64};
use orrery_i18n::stress as texts;
use orrery_images::Image;
use orrery_manifest::SyntaxError;
use orrery_view::stress::Source;

const MASK: &str = "placeholder";
/// The annotation in which kubectl repeats an object.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// Endings of the words that name a credential.
const CREDENTIALS: &str = "auth authorization cookie credential credentials key keys pass passphrase passwd \
    password passwords pin pw pwd salt secret sig token";
/// Last words of the names that only say where a credential is, or where it is checked.
const POINTERS: &str = "addr address conf dir endpoint file host method name namespace path port server service \
    type uri url";
/// The length from which a word of letters and digits is taken for a token.
const TOKEN_MIN: usize = 20;
/// The most tokens that are replaced in one URL.
const TOKENS_MAX: usize = 100;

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
    pub(super) fn hide_lines(&mut self, place: &Place, field: &str) {
        let path = [&place.prefix[..], &Path::parse(field).0].concat();
        let span = self.documents[place.source][place.document].spot.value_span(&path);
        // A block ends where the next line starts.
        let last = span.to.line - u32::from(span.to.column == 1);
        self.secrets.push((place.source, span.from.line, last));
    }

    pub(super) fn mask_passwords(&mut self) {
        let pods: Value =
            self.items.iter().map(|it| it.pod_spec().clone()).collect::<Vec<_>>().into();
        let mut items = std::mem::take(&mut self.items);
        for item in &mut items {
            if !item.value.at_path(&["metadata", "annotations", LAST_APPLIED]).is_null() {
                item.value.entry_path(&["metadata", "annotations"]).make_map().remove(LAST_APPLIED);
            }
            let fields = match item.resource {
                Resource::SECRETS => {
                    mask_secret(&mut item.value, &pods, &mut self.notes);
                    continue;
                }
                Resource::CONFIGMAPS => mask_config(&mut item.value),
                _ => mask_containers(item),
            };
            for field in fields {
                self.notes.add(texts::supply::MASKED_VARIABLES);
                item.place.iter().for_each(|place| self.hide_lines(place, &field));
            }
        }
        self.items = items;
    }
}

/// Replaces the values of a Secret. One that the API server would refuse stays invalid.
fn mask_secret(secret: &mut Value, pods: &Value, notes: &mut Notes) {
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
                mask_entries(value, field == "data", pods);
            }
            _ => *value = MASK.into(),
        }
    }
}

fn mask_entries(entries: &mut Value, is_encoded: bool, pods: &Value) {
    // In `{a:b}` and `{a: b,c}`, a password or a part of it has become a key.
    let is_valid = |key: &str| key.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    let has_invalid_key = entries.make_map().iter().any(|(key, _)| !is_valid(key));
    let is_needed = |key: &str| key.starts_with("tls.") || has_text(pods, &|it| it == key);
    entries.make_map().retain(|key, value| is_valid(key) && (!value.is_null() || is_needed(key)));
    if has_invalid_key {
        *entries.entry("(not shown)") = "".into();
    }
    for (key, value) in entries.make_map().iter_mut() {
        let text = if key.starts_with(".docker") { "{}" } else { MASK };
        let is_filled_in =
            |old: &str| ["ENC[", "$", "<", "{{", "#{", "ref+"].iter().any(|it| old.starts_with(it));
        *value = match value.as_str() {
            None if !value.is_null() => 0.into(),
            _ if !is_encoded => text.into(),
            Some(old) if base64::decode(old).is_err() && !is_filled_in(old) => "not base64!".into(),
            _ => base64::encode_text(text).into(),
        };
    }
}

/// Masks the entries of a ConfigMap that can be variables, and returns their paths.
fn mask_config(config: &mut Value) -> Vec<String> {
    let data = field_mut(config, &["data"]).filter(|it| it.as_map().is_some());
    let entries = data.into_iter().flat_map(|it| it.make_map().iter_mut());
    let variables = entries.filter(|(_, it)| !it.text().trim_end().contains('\n'));
    variables
        .filter_map(|(key, it)| mask(it, names_credential(key)).then(|| format!("data[{key}]")))
        .collect()
}

/// Masks the variables and arguments of an object's containers, and returns their paths.
fn mask_containers(item: &mut Item) -> Vec<String> {
    let prefix = item.template_field();
    let mut fields = Vec::new();
    let Some(pod) = item.pod_spec_mut() else { return fields };
    for list in ["initContainers", "containers"] {
        for (at, container) in items_mut(pod, list).iter_mut().enumerate() {
            let mut add = |field: &str| fields.push(format!("{prefix}spec.{list}[{at}].{field}"));
            let is_run = Image::find(container.at("image").text()).is_some();
            for (at, variable) in items_mut(container, "env").iter_mut().enumerate() {
                if mask_name(variable) {
                    add(&format!("env[{at}].name"));
                }
                let name = variable.at("name").text();
                let is_secret = names_credential(name)
                    || !is_run && !is_pointer(name) && is_opaque(variable.at("value").text());
                if field_mut(variable, &["value"]).is_some_and(|it| mask(it, is_secret)) {
                    add(&format!("env[{at}].value"));
                }
            }
            for list in ["command", "args"] {
                let mut follows_flag = false;
                for (at, arg) in items_mut(container, list).iter_mut().enumerate() {
                    let is_flag = arg.text().starts_with('-');
                    if mask(arg, follows_flag && !is_flag) {
                        add(&format!("{list}[{at}]"));
                    }
                    follows_flag = is_credential_flag(arg.text());
                }
            }
        }
    }
    fields
}

/// Masks the value in `name: KEY=VALUE`, which the API server's refusal would quote.
fn mask_name(variable: &mut Value) -> bool {
    let Some((key, _)) = variable.at("name").text().split_once('=') else { return false };
    let masked = format!("{key}={MASK}");
    *variable.entry("name") = masked.into();
    true
}

fn is_pointer(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    POINTERS.split(' ').any(|it| name.ends_with(it))
}

fn names_credential(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let mut words = lower.split(|c: char| !c.is_ascii_alphabetic());
    !is_pointer(name) && words.any(|word| CREDENTIALS.split(' ').any(|it| word.ends_with(it)))
}

/// Returns whether a value is neither a word, an amount, an address nor a list of options.
fn is_opaque(text: &str) -> bool {
    let has_digit = text.contains(|c: char| c.is_ascii_digit());
    let has_capital = text.contains(|c: char| c.is_ascii_uppercase());
    text.chars().filter(char::is_ascii_alphabetic).count() > 3
        && !text.trim_end_matches('=').contains([':', '.', ' ', '=', ','])
        && (has_digit && (has_capital || !text.contains('-'))
            || text.contains(['!', '#', '%', '^']))
}

/// Returns whether a value is a switch, a path or a reference to a variable.
fn is_harmless(text: &str) -> bool {
    let is_path = text.starts_with('/') && !text.contains(|c: char| c.is_ascii_uppercase());
    let is_variable = text.strip_prefix('$').is_some_and(|rest| {
        rest.starts_with(['(', '{']) || rest.chars().all(|c| c.is_ascii_uppercase() || c == '_')
    });
    let switches = ["", "0", "1", "true", "false", "yes", "no", "on", "off", "none"];
    is_path || is_variable || switches.iter().any(|it| text.eq_ignore_ascii_case(it))
}

/// Masks all of a secret value, or the credentials within another. Returns whether it has changed.
fn mask(value: &mut Value, is_secret: bool) -> bool {
    let new: Value = match value.as_str() {
        Some(text) if is_secret && !is_harmless(text) && !text.starts_with("http://") => {
            MASK.into()
        }
        Some(text) => mask_words(text).into(),
        // It stays invalid.
        None if is_secret && !value.is_null() => 0.into(),
        None => return false,
    };
    std::mem::replace(value, new) != *value
}

fn is_credential_flag(word: &str) -> bool {
    word.starts_with('-') && !word.contains(['=', ' ', ';']) && names_credential(word)
}

fn mask_words(text: &str) -> String {
    let mut previous = "";
    let words = text.split_inclusive(char::is_whitespace).map(|word| {
        let flag = std::mem::replace(&mut previous, word);
        let value = word.trim_end().trim_end_matches(';').trim_matches(['"', '\'']);
        let is_value = flag.ends_with(' ') && !value.starts_with(['-', '\\', '&', '|', '>', '`']);
        match is_value && is_credential_flag(flag.trim_end()) && !is_harmless(value) {
            true => word.replacen(value, MASK, 1),
            false => mask_word(word),
        }
    });
    let text: String = words.collect();
    let text = mask_after(&text, "password=", ",;&\"' \t\n");
    let text = mask_after(&text, "password\":\"", "\"");
    mask_after(&text, "password\": \"", "\"")
}

/// Masks what follows each `key` in a list of options or in JSON, up to a character of `ends`.
fn mask_after(text: &str, key: &str, ends: &str) -> String {
    let lower = text.to_ascii_lowercase();
    let mut masked = String::new();
    let mut done = 0;
    while let Some(at) = lower[done..].find(key) {
        let start = done + at + key.len();
        let value = text[start..].split(|c: char| ends.contains(c)).next().unwrap_or_default();
        let is_kept = is_harmless(value) || value.starts_with(['`', '\\', '\'']);
        masked.push_str(&text[done..start]);
        masked.push_str(if is_kept { value } else { MASK });
        done = start + value.len();
    }
    masked.push_str(&text[done..]);
    masked
}

/// Masks `user:PASSWORD@host`, `password=PASSWORD` and the tokens in a URL.
fn mask_word(word: &str) -> String {
    let mut word = word.to_owned();
    let start = word.find("://").map_or(0, |at| at + 3);
    if let Some(end) = word.rfind('@').filter(|at| *at > start && !word.contains("@sha256"))
        && let Some(colon) = word[start..end].find(':').map(|at| start + at + 1)
        && !is_harmless(&word[colon..end])
        // A list such as `0@a:9093,1@b:9093` has no password.
        && word[colon..end].split_once(',').is_none_or(|(port, _)| port.parse::<u16>().is_err())
    {
        word.replace_range(colon..end, MASK);
    }
    let is_end = |c: char| c.is_whitespace() || ";&?".contains(c);
    let parts = word.split_inclusive(is_end).map(|part| {
        let Some((name, rest)) = part.split_once('=') else { return part.to_owned() };
        let value = rest.trim_end_matches(is_end).trim_matches(['"', '\'']);
        match names_credential(name) && !is_harmless(value) && !value.starts_with('`') {
            true => format!("{name}={}", rest.replacen(value, MASK, 1)),
            false => part.to_owned(),
        }
    });
    let word: String = parts.collect();
    let tokens = word.split(|c: char| !c.is_ascii_alphanumeric());
    let tokens = tokens.filter(|it| start > 0 && it.len() >= TOKEN_MIN && is_opaque(it));
    tokens.take(TOKENS_MAX).fold(word.clone(), |word, token| word.replace(token, MASK))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_in_the_name_of_a_variable_is_masked() {
        let mut variable = Value::map([("name", Value::from("PASSWORD=abc"))]);
        assert!(mask_name(&mut variable));
        assert_eq!(variable.at("name").text(), "PASSWORD=placeholder");
    }

    #[test]
    fn credentials_are_masked_and_addresses_stay() {
        for (name, value, expected) in [
            ("PGPASSWORD", "a b", "placeholder"),
            ("SECRET_KEY_BASE", "abc", "placeholder"),
            ("DB", "postgres://app:p@ss@db:5432/x", "postgres://app:placeholder@db:5432/x"),
            ("DB", "Host=db;Password=abc;Port=1", "Host=db;Password=placeholder;Port=1"),
            ("OPTS", "-Xmx1g -Ddb.password='abc'", "-Xmx1g -Ddb.password='placeholder'"),
            ("HOOK_URL", "https://a.io/T0/a1b2c3d4e5f6a7b8c9d0", "https://a.io/T0/placeholder"),
            ("OPTS", "--requirepass abc --port 1", "--requirepass placeholder --port 1"),
            ("DB", "db,name=가,Password=나,ssl=1", "db,name=가,Password=placeholder,ssl=1"),
            ("DB", r#"{"password":"a b"}"#, r#"{"password":"placeholder"}"#),
            ("AUTH_URL", "http://auth:8080", "http://auth:8080"),
            ("VOTERS", "0@a:9093,1@b:9093", "0@a:9093,1@b:9093"),
            ("ALLOW_EMPTY_PASSWORD", "yes", "yes"),
            ("TOKEN", "$(OTHER)", "$(OTHER)"),
        ] {
            let mut value = Value::from(value);
            mask(&mut value, names_credential(name));
            assert_eq!(value.text(), expected);
        }
    }
}
