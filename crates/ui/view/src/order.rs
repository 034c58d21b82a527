//! Natural sort order (`node-2` before `node-10`) and the page's sort functions.

use std::cmp::Ordering;

/// Compares two names, treating runs of digits as numbers.
pub fn natural(one: &str, other: &str) -> Ordering {
    let mut a = one;
    let mut b = other;
    loop {
        let (head_a, rest_a) = split_run(a);
        let (head_b, rest_b) = split_run(b);
        let order = match (head_a.parse::<u64>(), head_b.parse::<u64>()) {
            (Ok(a), Ok(b)) => a.cmp(&b),
            _ => head_a.cmp(head_b),
        };
        if order != Ordering::Equal {
            return order;
        }
        if rest_a.is_empty() || rest_b.is_empty() {
            // `07` and `7` have the same value, so string order breaks the tie.
            return rest_a.len().cmp(&rest_b.len()).then_with(|| one.cmp(other));
        }
        (a, b) = (rest_a, rest_b);
    }
}

/// Splits off the leading run of digits or non-digits.
fn split_run(name: &str) -> (&str, &str) {
    let digits = name.starts_with(|c: char| c.is_ascii_digit());
    let end = name.find(|c: char| c.is_ascii_digit() != digits).unwrap_or(name.len());
    name.split_at(end)
}

/// Sorts stably by a key.
pub fn sort_by_key<T, K: Ord>(items: &mut Vec<T>, key: impl Fn(&T) -> K) {
    let keys: Vec<K> = items.iter().map(key).collect();
    reorder(items, sorted_indices(keys.len(), &|a, b| keys[a].cmp(&keys[b])));
}

/// Sorts stably. Only indices are sorted, so the page holds one copy of the standard sort. The
/// engine has `orrery_sim::SharedSort` for this, which the page does not depend on.
pub fn sort_by<T>(items: &mut Vec<T>, compare: impl Fn(&T, &T) -> Ordering) {
    let indices = sorted_indices(items.len(), &|a, b| compare(&items[a], &items[b]));
    reorder(items, indices);
}

fn reorder<T>(items: &mut Vec<T>, indices: Vec<usize>) {
    let mut taken: Vec<Option<T>> = std::mem::take(items).into_iter().map(Some).collect();
    items.extend(indices.into_iter().filter_map(|index| taken[index].take()));
}

#[allow(clippy::disallowed_methods)]
fn sorted_indices(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..count).collect();
    indices.sort_by(|a, b| compare(*a, *b));
    indices
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digit_runs_sort_numerically() {
        let mut names = vec!["node-10", "node-2", "a", "node", "node-02", "node-1", "node-1b", ""];
        sort_by(&mut names, |a, b| natural(a, b));
        let expected = ["", "a", "node", "node-1", "node-1b", "node-02", "node-2", "node-10"];
        assert_eq!(names, expected);
    }

    #[test]
    fn equal_keys_keep_their_order() {
        let mut names = vec!["bb", "a", "ccc", "b", "aa", "c"];
        sort_by_key(&mut names, |name| name.len());
        assert_eq!(names, ["a", "b", "c", "bb", "aa", "ccc"]);
    }
}
