//! "Did you mean" suggestions by edit distance.

use orrery_diff::{EditCosts, edit_distance};

/// A change of case is half an edit.
const COSTS: EditCosts = EditCosts { edit: 2, case: 1, swap: 2 };

/// Returns the candidate closest to `input`, if it is within one edit per three letters. A
/// transposition counts as one edit.
pub fn nearest<'a>(input: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    /// No API name is longer, and the distance takes time proportional to the product of both
    /// lengths.
    const CHARS_MAX: usize = 64;
    let length = input.chars().take(CHARS_MAX + 1).count();
    if length == 0 || length > CHARS_MAX {
        return None;
    }
    let allowed = |name: &str| (length.max(name.len()) / 3).max(1) * 2;
    let similar_length = candidates.filter(|name| length.abs_diff(name.len()) * 2 <= allowed(name));
    let scored = similar_length.map(|name| (edit_distance(input, name, COSTS), name));
    let (best, name) = scored.min_by_key(|&(distance, _)| distance)?;
    (best > 0 && best <= allowed(name)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_the_nearest_name() {
        let fields =
            ["containers", "initContainers", "volumes", "name", "namespace", "labels", "ports"];
        for (input, expected) in [
            ("contaners", Some("containers")),
            ("container", Some("containers")),
            ("Containers", Some("containers")),
            ("namepsace", Some("namespace")),
            ("label", Some("labels")),
            ("port", Some("ports")),
            ("nmae", Some("name")),
            ("replicas", None),
            ("x", None),
            ("", None),
            ("labels", None),
        ] {
            assert_eq!(nearest(input, fields.into_iter()), expected, "{input}");
        }
        assert_eq!(nearest(&"x".repeat(100_000), fields.into_iter()), None);
        assert_eq!(nearest("한글", fields.into_iter()), None);
    }
}
