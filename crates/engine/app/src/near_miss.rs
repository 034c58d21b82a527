//! Near misses: when a name or a selector was probably meant as another.
//!
//! Only a near miss is a fault. Whatever else the objects lack may be kept elsewhere.

use orrery_api::StrMap;
use orrery_diff::{EditCosts, edit_distance};
use orrery_images::conventions::{self, Server};

/// The length of the suffix that kustomize gives to a generated object.
const HASH_LENGTH: usize = 10;
/// No name has a longer word, and a distance takes the product of two lengths.
const WORD_MAX: usize = 63;
const COSTS: EditCosts = EditCosts { edit: 1, case: 0, swap: 1 };

/// Returns whether two names differ by no more than case, punctuation and a typo in one word.
/// Siblings such as `db-1` and `db-2`, or `db-ro` and `db-rw`, differ by more.
pub fn is_slip(one: &str, other: &str) -> bool {
    let squeezed = |it: &str| it.replace(['-', '_', '.', ' '], "").to_ascii_lowercase();
    if squeezed(one) == squeezed(other) {
        return true;
    }
    let mut different = one.split('-').zip(other.split('-')).filter(|(a, b)| a != b);
    let Some((a, b)) = different.next() else { return false };
    let letters = |it: &str| it.replace(|c: char| c.is_ascii_digit(), "");
    let length = a.len().max(b.len());
    // In a short word, any other letter makes another word.
    let is_swap = a.len() == b.len() && a.chars().all(|c| b.contains(c));
    different.next().is_none()
        && one.split('-').count() == other.split('-').count()
        && letters(a) != letters(b)
        && (length > 3 || is_swap)
        && length <= WORD_MAX
        && edit_distance(a, b, COSTS) <= 1 + length / 10
}

/// Returns a name without an ending such as `-svc`, or a hash.
pub fn stem(name: &str) -> &str {
    let is_hash = |it: &str| it.len() == HASH_LENGTH && !it.contains(['a', 'e', 'i', 'o', 'u']);
    match name.rsplit_once('-') {
        Some((stem, end)) if is_hash(end) || conventions::NAME_FILLERS.contains(end) => stem,
        _ => name.strip_suffix("service").filter(|it| !it.is_empty()).unwrap_or(name),
    }
}

/// Returns whether `wanted` was probably meant as `found`, which may have a release's prefix.
pub fn is_near(wanted: &str, found: &str) -> bool {
    is_slip(wanted, found)
        || [found, stem(found)].iter().any(|found| {
            [wanted, stem(wanted)].contains(found) || found.ends_with(&format!("-{wanted}"))
        })
}

/// Returns whether a name was probably meant for an object that nothing else refers to. It is
/// enough then that one name has all words of the other.
pub fn is_near_unused(wanted: &str, found: &str) -> bool {
    let is_part = |part: &str, whole: &str| {
        stem(part).split('-').all(|word| whole.split('-').any(|it| it == word))
    };
    // `mongo` and `mongodb` are two words for one server.
    let server = Server::named(stem(wanted)).filter(|_| !wanted.ends_with(char::is_numeric));
    let is_synonym = server.is_some() && server == Server::named(stem(found));
    is_near(wanted, found) || is_synonym || is_part(wanted, found) || is_part(found, wanted)
}

/// How the labels of a selector compare with those of a pod. The least is the nearest.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Comparison {
    /// The labels that the pod lacks, or has with another value.
    pub wrong: usize,
    /// The labels whose value has a slip, or stands under another key.
    pub slips: usize,
    pub equal: usize,
}

pub fn compare(selector: &StrMap, labels: &StrMap) -> Comparison {
    let mut comparison = Comparison::default();
    for (key, wanted) in selector.iter() {
        let mut spare = labels.iter().filter(|(key, _)| selector.get(key).is_none());
        *match labels.get(key) {
            Some(actual) if actual == wanted => &mut comparison.equal,
            Some(actual) if is_slip(wanted, actual) => &mut comparison.slips,
            None if spare.any(|(_, actual)| actual == wanted) => &mut comparison.slips,
            _ => &mut comparison.wrong,
        } += 1;
    }
    comparison
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_is_near_and_a_sibling_is_not() {
        for (wanted, found, is_expected, is_expected_if_unused) in [
            ("shop-licence", "shop-license", true, true),
            ("wbe", "web", true, true),
            ("cart-api", "cart", true, true),
            ("cartservice", "cart-service", true, true),
            ("cartservice", "cart", true, true),
            ("settings", "prod-settings-7gh5k2m9tc", true, true),
            ("orders-db", "orders", false, true),
            ("mongo", "mongodb-svc", false, true),
            ("api", "app", false, false),
            ("db-ro", "db-rw", false, false),
            ("shard1", "shard2", false, false),
            ("shop-tls", "shop-db", false, false),
        ] {
            assert_eq!(is_near(wanted, found), is_expected, "{wanted} {found}");
            assert_eq!(is_near_unused(wanted, found), is_expected_if_unused, "{wanted} {found}");
        }
    }
}
