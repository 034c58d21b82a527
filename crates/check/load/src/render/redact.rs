//! Removes what could be a password from a message of Helm or kustomize.

use std::collections::BTreeSet;

use crate::input::scan::{Scanner, names_credential};
use orrery_api::{Value, base64};
use orrery_manifest::read;
use orrery_report::Recipe;

const MASK: &str = "…";
/// The words before and after each place where a message quotes its input. Without the latter,
/// the quotation lasts to the end of the message.
const QUOTATIONS: [(&str, &str); 22] = [
    ("anchor '", "' "),
    ("cannot decode ", " as a !!"),
    ("invalid map key: ", ""),
    ("key: <nil>, value: ", ""),
    ("document separator: ", ""),
    (" data: key ", " has no value"),
    ("error parsing index: ", ""),
    ("end of array index: ", ""),
    ("': '", "' does not match pattern"),
    ("literal sources ", ": invalid literal source"),
    ("invalid literal source ", ", expected key=value"),
    ("]: line ", " has invalid utf8 bytes"),
    ("invalid utf8 bytes : ", ""),
    ("with config: `", "`: "),
    ("[patch: ", ""),
    ("patch and path in\n", ""),
    ("set at the same time\n", ""),
    ("`: decoding ", ""),
    ("node contents:", ""),
    ("out of bounds for value ", ""),
    (" in object ", ""),
    ("map[string]interface {}{", ""),
];
/// The words before a message that a template has composed, from any of its values.
const COMPOSED: [&str; 2] = ["execution error at (", "error calling "];
/// The length below which a value is more likely a word of the message, such as `false`.
const VALUE_MIN: usize = 6;

pub(super) fn redact(message: &str, recipe: &Recipe) -> String {
    // A schema has one item for each value that it refuses.
    let items: Vec<String> = message.split("- at '").map(without_quotations).collect();
    let mut message = without_logins(&items.join("- at '"));
    let settings = settings(recipe);
    for Setting { key, value } in &settings {
        let mut passwords: Vec<&str> =
            Scanner::default().find(value).into_iter().map(|it| &value[it]).collect();
        passwords.extend(names_credential(key).then_some(value.trim()));
        for password in passwords.into_iter().rev().filter(|it| it.len() >= VALUE_MIN) {
            message = message.replace(password, MASK).replace(&base64::encode_text(password), MASK);
        }
    }
    without_values(&message, recipe, &settings)
}

/// One value of a chart.
struct Setting {
    key: String,
    value: String,
}

fn settings(recipe: &Recipe) -> Vec<Setting> {
    let mut all = Vec::new();
    let defaults = recipe.files.iter().filter(|it| it.name.ends_with("values.yaml"));
    for document in recipe.values.iter().chain(defaults).flat_map(|it| read(&it.text).0) {
        add_settings("", &document.value, &mut all);
    }
    let flags = recipe.flags.iter().filter_map(|it| it.strip_prefix("--set")?.split_once('='));
    let pairs = flags.flat_map(|(_, list)| [list].into_iter().chain(list.split(',')));
    for (key, value) in pairs.filter_map(|it| it.split_once('=')) {
        add_settings(key.rsplit('.').next().unwrap_or(key), &value.into(), &mut all);
    }
    // A file is as secret as a password, whichever key it is for.
    for file in &recipe.set_files {
        add_settings("password", &file.text.as_str().into(), &mut all);
    }
    all
}

fn add_settings(key: &str, value: &Value, all: &mut Vec<Setting>) {
    match value {
        Value::Map(fields) => fields.iter().for_each(|(key, it)| add_settings(key, it, all)),
        Value::List(items) => items.iter().for_each(|it| add_settings(key, it, all)),
        Value::Str(text) => all.push(Setting { key: key.to_owned(), value: text.to_string() }),
        _ => all.push(Setting { key: key.to_owned(), value: value.to_json() }),
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split("\\n")
        .flat_map(|it| it.split(|c: char| !c.is_alphanumeric()))
        .filter(|it| !it.is_empty())
}

/// Masks the words of a composed message that come from values, and not from the templates.
fn without_values(message: &str, recipe: &Recipe, settings: &[Setting]) -> String {
    let [by_chart, by_function] = COMPOSED;
    let intro = message.find(by_chart).or_else(|| message.rfind(by_function));
    let Some(start) = intro.and_then(|at| Some(at + message[at..].find(": ")?)) else {
        return message.to_owned();
    };
    let templates = recipe
        .files
        .iter()
        .filter(|it| it.name.contains("templates/") || it.name.ends_with("Chart.yaml"));
    let public = templates.map(|it| &it.text).chain(settings.iter().map(|it| &it.key));
    let public: BTreeSet<&str> = public.flat_map(|it| words(it)).collect();
    let given: BTreeSet<&str> = settings.iter().flat_map(|it| words(&it.value)).collect();
    // Only then is every other word a value, however the template has encoded it.
    let has_all_words =
        message.contains(by_chart) && !recipe.files.iter().any(|it| it.name.ends_with("gz"));
    let is_value = |word: &str| !public.contains(word) && (has_all_words || given.contains(word));
    let mut masked = message[..start].to_owned();
    for part in message[start..].split_inclusive(char::is_whitespace) {
        let word = part.trim_end();
        masked += if words(word).any(is_value) { MASK } else { word };
        masked += &part[word.len()..];
    }
    masked
}

fn without_quotations(message: &str) -> String {
    let mut message = message.to_owned();
    for (before, after) in QUOTATIONS {
        let Some(start) = message.find(before).map(|at| at + before.len()) else { continue };
        let rest = &message[start..];
        let length = rest.rfind(after).or_else(|| rest.rfind("' is not valid"));
        if let Some(length) = length {
            message.replace_range(start..start + length, MASK);
        }
    }
    message
}

/// Masks the user and the password of each URL.
fn without_logins(message: &str) -> String {
    let mut parts: Vec<String> = message.split("://").map(str::to_owned).collect();
    for rest in parts.iter_mut().skip(1) {
        if let Some(end) = rest.split(['/', ' ']).next().and_then(|it| it.rfind('@')) {
            rest.replace_range(..end, MASK);
        }
    }
    parts.join("://")
}
