//! Edit distances, for "did you mean" suggestions.

/// The cost of each kind of edit.
#[derive(Clone, Copy, Debug)]
pub struct EditCosts {
    /// An insertion, a deletion or a substitution.
    pub edit: usize,
    /// A substitution that changes only the case of an ASCII letter.
    pub case: usize,
    /// A swap of two adjacent characters.
    pub swap: usize,
}

impl EditCosts {
    /// The Levenshtein distance, in which a swap is two substitutions.
    pub const LEVENSHTEIN: Self = Self { edit: 1, case: 1, swap: 2 };
}

/// Returns the lowest cost of the edits that turn `from` into `to`. The time is proportional to the
/// product of their lengths.
pub fn edit_distance(from: &str, to: &str, costs: EditCosts) -> usize {
    let to: Vec<char> = to.chars().collect();
    let mut before: Vec<usize> = Vec::new();
    let mut last: Vec<usize> = (0..=to.len()).map(|n| n * costs.edit).collect();
    let mut previous = None;
    for a in from.chars() {
        let mut row = vec![last[0] + costs.edit];
        for (j, &b) in to.iter().enumerate() {
            let change = match (a == b, a.eq_ignore_ascii_case(&b)) {
                (true, _) => 0,
                (false, true) => costs.case,
                _ => costs.edit,
            };
            let mut best = (last[j] + change).min(last[j + 1].min(row[j]) + costs.edit);
            if j > 0 && a == to[j - 1] && previous == Some(b) {
                best = best.min(before[j - 1] + costs.swap);
            }
            row.push(best);
        }
        before = std::mem::replace(&mut last, row);
        previous = Some(a);
    }
    last[to.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_edit_has_its_cost() {
        let weighted = EditCosts { edit: 4, case: 1, swap: 3 };
        for (from, to, plain, cost) in [
            ("kitten", "sitting", 3, 12),
            ("", "get", 3, 12),
            ("Name", "name", 1, 1),
            ("naem", "name", 2, 3),
            ("파드", "파드", 0, 0),
        ] {
            assert_eq!(edit_distance(from, to, EditCosts::LEVENSHTEIN), plain, "{from}");
            assert_eq!(edit_distance(from, to, weighted), cost, "{from}");
        }
    }
}
