//! The order in which people read names: `node-2` before `node-10`.

use std::cmp::Ordering;

/// Compares two names, runs of digits by their value.
pub fn natural(one: &str, other: &str) -> Ordering {
    let (mut a, mut b) = (one, other);
    loop {
        let (head_a, rest_a) = head(a);
        let (head_b, rest_b) = head(b);
        let order = match (head_a.parse::<u64>(), head_b.parse::<u64>()) {
            (Ok(a), Ok(b)) => a.cmp(&b),
            _ => head_a.cmp(head_b),
        };
        if order != Ordering::Equal {
            return order;
        }
        if rest_a.is_empty() || rest_b.is_empty() {
            // `07` and `7` are worth the same; then the letters decide.
            return rest_a.len().cmp(&rest_b.len()).then_with(|| one.cmp(other));
        }
        (a, b) = (rest_a, rest_b);
    }
}

/// The first run of digits, or of anything else, and what follows it.
fn head(name: &str) -> (&str, &str) {
    let digits = name.starts_with(|c: char| c.is_ascii_digit());
    let end = name.find(|c: char| c.is_ascii_digit() != digits).unwrap_or(name.len());
    name.split_at(end)
}

/// Puts things in the order of their keys, equal ones as they were.
///
/// `slice::sort_by_key` is compiled anew for every type, which would be much of the page for the
/// few short lists it sorts. Here only places are sorted.
pub fn sort_by_key<T, K: Ord>(things: &mut Vec<T>, key: impl Fn(&T) -> K) {
    let keys: Vec<K> = things.iter().map(key).collect();
    let places = places_by(keys.len(), &|a, b| keys[a].cmp(&keys[b]));
    let mut taken: Vec<Option<T>> = std::mem::take(things).into_iter().map(Some).collect();
    things.extend(places.into_iter().filter_map(|place| taken[place].take()));
}

fn places_by(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut places: Vec<usize> = (0..count).collect();
    places.sort_by(|a, b| compare(*a, *b));
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_count_by_their_value() {
        let mut names = ["node-10", "node-2", "a", "node", "node-02", "node-1", "node-1b", ""];
        names.sort_by(|a, b| natural(a, b));
        let expected = ["", "a", "node", "node-1", "node-1b", "node-02", "node-2", "node-10"];
        assert_eq!(names, expected);
    }

    #[test]
    fn equal_keys_keep_their_order() {
        let mut words = vec!["bb", "a", "ccc", "b", "aa", "c"];
        sort_by_key(&mut words, |word| word.len());
        assert_eq!(words, ["a", "b", "c", "bb", "aa", "ccc"]);
    }
}
