//! "Did you mean" suggestions by edit distance.

/// Returns the candidate closest to `input`, if it is within one edit per three letters. A
/// transposition counts as one edit.
pub fn nearest<'a>(input: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    /// No API name is longer, and the distance takes time proportional to the product of both
    /// lengths.
    const CHARS_MAX: usize = 64;
    let chars: Vec<char> = input.chars().take(CHARS_MAX + 1).collect();
    if chars.is_empty() || chars.len() > CHARS_MAX {
        return None;
    }
    let allowed = |name: &str| (chars.len().max(name.len()) / 3).max(1) * 2;
    let similar_length =
        candidates.filter(|name| chars.len().abs_diff(name.len()) * 2 <= allowed(name));
    let scored = similar_length.map(|name| (distance(&chars, name), name));
    let (best, name) = scored.min_by_key(|&(distance, _)| distance)?;
    (best > 0 && best <= allowed(name)).then_some(name)
}

/// Returns the edit distance, where an insertion, deletion, substitution or transposition costs 2
/// and a change of case costs 1.
fn distance(input: &[char], name: &str) -> usize {
    let name: Vec<char> = name.chars().collect();
    let mut before = vec![0; name.len() + 1];
    let mut last: Vec<usize> = (0..=name.len()).map(|n| n * 2).collect();
    for (i, &a) in input.iter().enumerate() {
        let mut row = vec![(i + 1) * 2];
        for (j, &b) in name.iter().enumerate() {
            let change = match (a == b, a.eq_ignore_ascii_case(&b)) {
                (true, _) => 0,
                (false, true) => 1,
                _ => 2,
            };
            let mut best = (last[j] + change).min(last[j + 1] + 2).min(row[j] + 2);
            if i > 0 && j > 0 && a == name[j - 1] && input[i - 1] == b {
                best = best.min(before[j - 1] + 2);
            }
            row.push(best);
        }
        before = std::mem::replace(&mut last, row);
    }
    last[name.len()]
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
