//! Names of fields that are no names in CEL, and how they are written there.
//!
//! Models apiserver/pkg/cel/escaping.go.

use orrery_api::formats::RESERVED_IN_CEL;

/// What stands for characters that no name may have.
const PARTS: [(&str, &str); 4] =
    [("__underscores__", "__"), ("__dot__", "."), ("__dash__", "-"), ("__slash__", "/")];
/// The field that a name stands for.
pub fn unescaped(name: &str) -> String {
    let inner = name.strip_prefix("__").and_then(|rest| rest.strip_suffix("__"));
    if let Some(word) = inner.filter(|word| RESERVED_IN_CEL.contains(word)) {
        return word.to_owned();
    }
    // Each part is looked for behind the one before, so that what it stands for is left alone.
    let (mut out, mut rest) = (String::new(), name);
    while let Some(at) = rest.find("__") {
        out.push_str(&rest[..at]);
        rest = &rest[at..];
        let part = PARTS.iter().find(|(written, _)| rest.starts_with(written));
        let (written, meant) = part.copied().unwrap_or(("__", "__"));
        out.push_str(meant);
        rest = &rest[written.len()..];
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_have_any_name() {
        let check = |name: &str, field: &str| assert_eq!(unescaped(name), field, "{name}");
        check("name", "name");
        check("__namespace__", "namespace");
        check("__while__", "while");
        check("__name__", "__name__");
        check("a__dash__b__dot__c__slash__d", "a-b.c/d");
        check("a__underscores__dot__b", "a__dot__b");
        check("__", "__");
    }
}
