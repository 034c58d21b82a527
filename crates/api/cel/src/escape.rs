//! CEL property name escaping, for field names that are not valid CEL identifiers.
//!
//! Models apiserver/pkg/cel/escaping.go.

use orrery_api::formats::RESERVED_IN_CEL;

/// Escape sequences and the characters they stand for.
const ESCAPES: [(&str, &str); 4] =
    [("__underscores__", "__"), ("__dot__", "."), ("__dash__", "-"), ("__slash__", "/")];
/// Returns the field name that an escaped identifier refers to.
pub(crate) fn unescape(name: &str) -> String {
    let inner = name.strip_prefix("__").and_then(|rest| rest.strip_suffix("__"));
    if let Some(keyword) = inner.filter(|keyword| RESERVED_IN_CEL.contains(keyword)) {
        return keyword.to_owned();
    }
    // A single left-to-right pass ensures that unescaped output is not unescaped again.
    let mut out = String::new();
    let mut rest = name;
    while let Some(at) = rest.find("__") {
        out.push_str(&rest[..at]);
        rest = &rest[at..];
        let escape = ESCAPES.iter().find(|(sequence, _)| rest.starts_with(sequence));
        let (sequence, replacement) = escape.copied().unwrap_or(("__", "__"));
        out.push_str(replacement);
        rest = &rest[sequence.len()..];
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unescapes_field_names() {
        let check = |name: &str, field: &str| assert_eq!(unescape(name), field, "{name}");
        check("name", "name");
        check("__namespace__", "namespace");
        check("__while__", "while");
        check("__name__", "__name__");
        check("a__dash__b__dot__c__slash__d", "a-b.c/d");
        check("a__underscores__dot__b", "a__dot__b");
        check("__", "__");
    }
}
