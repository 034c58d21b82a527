//! Removes what could be a password from a message of Helm or kustomize.

use orrery_api::base64;
use orrery_view::stress::Recipe;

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
/// The endings of the keys whose values a chart's own message must not repeat.
const KEYS: [&str; 8] =
    ["password", "passwd", "pass", "secret", "token", "apikey", "accesskey", "secretkey"];
/// The length below which a value is more likely a word of the message, such as `false`.
const VALUE_MIN: usize = 6;

pub(super) fn redact(message: &str, recipe: &Recipe) -> String {
    // A schema has one item for each value that it refuses.
    let items: Vec<String> = message.split("- at '").map(without_quotations).collect();
    let mut message = without_logins(&items.join("- at '"));
    let defaults = recipe.files.iter().filter(|it| it.name.ends_with("values.yaml"));
    let lines = recipe.values.iter().chain(defaults).flat_map(|it| it.text.lines());
    let flags = recipe.flags.iter().map(|it| it.split_once('=').map_or("", |(_, value)| value));
    let given = lines.chain(flags).flat_map(|it| [it].into_iter().chain(it.split([',', '{'])));
    let files = recipe.set_files.iter().map(|it| it.text.trim());
    for value in given.filter_map(password).chain(files).filter(|it| it.len() >= VALUE_MIN) {
        message = message.replace(value, MASK).replace(&base64::encode_text(value), MASK);
    }
    message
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

/// Returns the value of `KEY: VALUE` or `KEY=VALUE`, if the key is that of a password.
fn password(assignment: &str) -> Option<&str> {
    let (key, value) = assignment.split_once([':', '='])?;
    let key = key.to_lowercase().replace(['_', '-', '"', ' '], "");
    let value = value.split(" #").next()?.trim_matches([' ', '"', '\'', '}']);
    KEYS.iter().any(|it| key.ends_with(it)).then_some(value)
}
