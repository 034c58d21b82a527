//! OpenAPI `format` in CRD schemas: the formats that each type supports, and the checks for string
//! formats. Numbers are checked in `validate`.
//!
//! Models apiextensions-apiserver/pkg/apiserver/validation/formats.go on top of kube-openapi's
//! pkg/validation/strfmt. Unknown formats are ignored.

use orrery_api::{Value, base64, parse_rfc3339};
use orrery_cidr::Prefix;
use orrery_validation::{dns1123_label, dns1123_subdomain};

/// The supported string formats, with dashes removed.
const STRING_FORMATS: [&str; 20] = [
    "bsonobjectid",
    "byte",
    "cidr",
    "date",
    "datetime",
    "duration",
    "email",
    "hexcolor",
    "hostname",
    "ipv4",
    "ipv6",
    "k8slongname",
    "k8sshortname",
    "mac",
    "password",
    "uri",
    "uuid",
    "uuid3",
    "uuid4",
    "uuid5",
];
/// The names of each duration unit; the last name also matches as a prefix.
const UNITS: [&[&str]; 9] = [
    &["ns", "nano"],
    &["us", "µs", "micro"],
    &["ms", "milli"],
    &["s", "sec"],
    &["m", "min"],
    &["h", "hr", "hour"],
    &["d", "day"],
    &["w", "week"],
    &["wk", "week"],
];

/// Returns a schema's format if it is supported for the schema's type, and otherwise an empty
/// string.
pub(super) fn supported_format(schema: &Value) -> &str {
    let format = schema.at("format").text();
    let is_int_or_string = schema.at("x-kubernetes-int-or-string").as_bool() == Some(true);
    let kind = if is_int_or_string { "" } else { schema.at("type").text() };
    let is_supported = match kind {
        "" | "string" => is_string_format(format),
        "integer" => matches!(format, "int32" | "int64"),
        "number" => matches!(format, "float" | "double"),
        _ => false,
    };
    if is_supported { format } else { "" }
}

/// Returns whether `format` is a supported string format.
pub(super) fn is_string_format(format: &str) -> bool {
    STRING_FORMATS.contains(&format.replace('-', "").as_str())
}

/// Returns whether `text` is valid for `format`.
pub(super) fn is_valid(format: &str, text: &str) -> bool {
    match format.replace('-', "").as_str() {
        "datetime" => parse_rfc3339(text).is_some(),
        "date" => parse_rfc3339(&format!("{text}T00:00:00Z")).is_some(),
        "duration" => is_duration(text),
        "ipv4" => text.parse::<std::net::Ipv4Addr>().is_ok(),
        "ipv6" => text.parse::<std::net::Ipv6Addr>().is_ok(),
        "cidr" => Prefix::parse(text).is_some(),
        "mac" => is_mac(text),
        "byte" => !text.is_empty() && base64::decode(text).is_ok(),
        "uri" => is_uri(text),
        "email" => is_email(text),
        "hostname" => is_hostname(text),
        "hexcolor" => {
            let digits = text.strip_prefix('#').unwrap_or(text);
            matches!(digits.len(), 3 | 6) && is_hex(digits)
        }
        "bsonobjectid" => text.len() == 24 && is_hex(text),
        "k8sshortname" => dns1123_label(text).is_empty(),
        "k8slongname" => dns1123_subdomain(text).is_empty(),
        "uuid" => is_uuid(text, None),
        "uuid3" => is_uuid(text, Some('3')),
        "uuid4" => is_uuid(text, Some('4')),
        "uuid5" => is_uuid(text, Some('5')),
        _ => true,
    }
}

fn is_hex(text: &str) -> bool {
    text.bytes().all(|b| b.is_ascii_hexdigit())
}

/// Returns whether `text` is 32 hex digits in UUID groups; the dashes are optional.
fn is_uuid(text: &str, version: Option<char>) -> bool {
    let mut rest = text;
    for (at, length) in [8, 4, 4, 4, 12].into_iter().enumerate() {
        rest = if at > 0 { rest.strip_prefix('-').unwrap_or(rest) } else { rest };
        let Some((group, after)) = rest.split_at_checked(length) else { return false };
        let is_expected = match (at, version) {
            (2, Some(version)) => group.starts_with(version),
            (3, Some('4' | '5')) => group.starts_with(['8', '9', 'a', 'b', 'A', 'B']),
            _ => true,
        };
        if !is_expected || !is_hex(group) {
            return false;
        }
        rest = after;
    }
    rest.is_empty()
}

/// Returns whether `text` is `0` or contains a number followed by a unit, as in `1h30m` or
/// `3 days`.
fn is_duration(text: &str) -> bool {
    let starts = text.char_indices().filter(|(at, c)| {
        c.is_ascii_digit() && !text[..*at].ends_with(|before: char| before.is_ascii_digit())
    });
    text == "0"
        || starts.into_iter().any(|(at, _)| {
            let unit = text[at..].trim_start_matches(|c: char| c.is_ascii_digit()).trim_start();
            let end = unit.find(|c: char| !c.is_alphabetic()).unwrap_or(unit.len());
            let unit = unit[..end].to_lowercase();
            let is_unit = |names: &&[&str]| {
                names.contains(&unit.as_str())
                    || names.last().is_some_and(|last| unit.starts_with(last))
            };
            UNITS.iter().any(is_unit)
        })
}

fn is_mac(text: &str) -> bool {
    let groups = |separator: char, size: usize| {
        let all: Vec<&str> = text.split(separator).collect();
        all.iter().all(|group| group.len() == size && is_hex(group)).then_some(all.len() * size)
    };
    let length = groups(':', 2).or_else(|| groups('-', 2)).or_else(|| groups('.', 4));
    matches!(length, Some(12 | 16 | 40))
}

/// Returns whether `text` is an absolute path or has a scheme. Models net/url ParseRequestURI.
fn is_uri(text: &str) -> bool {
    let is_scheme = |scheme: &str| {
        scheme.starts_with(|c: char| c.is_ascii_alphabetic())
            && scheme.bytes().all(|b| b.is_ascii_alphanumeric() || b"+-.".contains(&b))
    };
    !text.bytes().any(|b| b.is_ascii_control() || b == b' ')
        && (text.starts_with('/')
            || text.split_once(':').is_some_and(|(prefix, _)| is_scheme(prefix)))
}

/// Returns whether `text` is an address, bare or as `Name <address>`. Models net/mail ParseAddress.
fn is_email(text: &str) -> bool {
    let address = match text.rsplit_once('<') {
        Some((_, inner)) => inner.strip_suffix('>').unwrap_or_default(),
        None => text,
    };
    let is_part = |part: &str| {
        !part.is_empty()
            && !part.contains(|c: char| c.is_whitespace() || "()<>[]:;@\\,\"".contains(c))
            && part.split('.').all(|atom| !atom.is_empty())
    };
    address.rsplit_once('@').is_some_and(|(name, host)| is_part(name) && is_part(host))
}

fn is_hostname(text: &str) -> bool {
    let labels: Vec<&str> = text.split('.').collect();
    let is_label = |label: &&str| {
        (1..=63).contains(&label.len())
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label.chars().all(|c| c == '-' || c.is_alphanumeric())
    };
    let is_tld = |label: &str| label.len() > 1 && label.chars().all(char::is_alphabetic);
    text.len() <= 255
        && labels.iter().all(is_label)
        && (labels.len() == 1 || labels.last().is_some_and(|last| is_tld(last)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn string_formats_are_validated() {
        let check = |format: &str, good: &[&str], bad: &[&str]| {
            good.iter().for_each(|text| assert!(is_valid(format, text), "{format} {text}"));
            bad.iter().for_each(|text| assert!(!is_valid(format, text), "{format} {text}"));
        };
        check("date-time", &["2020-01-02T03:04:05Z"], &["now", "2020-01-02"]);
        check("date", &["2020-01-02"], &["2020-13-01"]);
        check("duration", &["1h30m", "3 days", "22 ns", "0"], &["1x", "h", ""]);
        check("uri", &["http://a/b", "/a", "mailto:a@b"], &["::", "a", "", "http://a b"]);
        check("email", &["a@b.c", "A <a@b>"], &["a", "a@", "@b", "a b@c"]);
        check("hostname", &["a", "a.example.com", "1a"], &["_a", "a.b.c1", "-a", ""]);
        check("cidr", &["10.0.0.0/8", "::/0"], &["10.0.0.0", "10.0.0.0/33"]);
        check("mac", &["00:00:5e:00:53:01", "0000.5e00.5301"], &["00:00", "x"]);
        check("uuid", &["123e4567-e89b-12d3-a456-426614174000"], &["x", "123e4567"]);
        check(
            "uuid4",
            &["123e4567-e89b-42d3-a456-426614174000"],
            &["123e4567-e89b-12d3-a456-426614174000"],
        );
        check("hexcolor", &["#fff", "aabbcc"], &["#ff", "#ggg"]);
        check("k8s-short-name", &["a-b"], &["A", "a.b"]);
        check("byte", &["YQ=="], &["***"]);
    }
}
