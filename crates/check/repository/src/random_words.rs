//! Replaces the words that differ between two runs of a command, such as a chart's random password.
//! Otherwise every commit would seem to change them.

use orrery_finding_texts::stress as texts;
use orrery_load::{Gap, GapKind};
use orrery_sim::Fingerprint;

/// What stands for a random word. It is a valid name, a valid label and valid base64.
const STABLE_WORD: &str = "random00";
/// What stands for a checksum of a random text, until the rest of that text is known.
const CHECKSUM: &str = "checksum0of0random00";
/// The number of hexadecimal digits of SHA-256.
const CHECKSUM_LENGTH: usize = 64;

/// Returns the first output without its random words, and the note on them if it has any.
pub(crate) fn replace(first: String, second: &str) -> (String, Option<Gap>) {
    let stable = without_differences(&first, second);
    if stable == first {
        return (first, None);
    }
    let reason = texts::RANDOM_WORDS.into();
    let gap = Gap { reason, inputs: STABLE_WORD.to_owned(), kind: GapKind::RandomWords };
    (stable.replace(CHECKSUM, &checksum(&stable)), Some(gap))
}

/// Returns a word that changes with the rest of each Secret and ConfigMap that has a random word.
/// An edit to one then restarts the pods that carry its checksum, as the real checksum would.
fn checksum(stable: &str) -> String {
    let is_config = |line: &str| matches!(line.trim_end(), "kind: Secret" | "kind: ConfigMap");
    let mut hash = Fingerprint::new();
    for document in stable.split("\n---") {
        if document.contains(STABLE_WORD) && document.lines().any(is_config) {
            hash.str(document);
        }
    }
    format!("checksum{:016x}", hash.finish())
}

/// Returns the first text, with a fixed word wherever the second has another.
fn without_differences(first: &str, second: &str) -> String {
    let is_separator = |c: char| !c.is_ascii_alphanumeric() && !"+/=".contains(c);
    if !first.matches(is_separator).eq(second.matches(is_separator)) {
        return first.to_owned();
    }
    let mut stable = String::new();
    for (own, other) in
        first.split_inclusive(is_separator).zip(second.split_inclusive(is_separator))
    {
        let word = own.trim_end_matches(is_separator);
        stable += if own == other { word } else { replacement(word) };
        stable += &own[word.len()..];
    }
    stable
}

fn replacement(word: &str) -> &str {
    // A number and the seconds of a timestamp must stay valid.
    if word.trim_end_matches('Z').bytes().all(|it| it.is_ascii_digit()) {
        word
    } else if word.len() == CHECKSUM_LENGTH && word.bytes().all(|it| it.is_ascii_hexdigit()) {
        CHECKSUM
    } else {
        STABLE_WORD
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_random_word_is_replaced() {
        for (first, second, expected) in [
            (
                "a: \"x+1/Q==\"\nname: job-k3x\n",
                "a: \"y2b3A==\"\nname: job-p9z\n",
                "a: \"random00\"\nname: job-random00\n",
            ),
            ("at: 10:15:07Z\nn: 1", "at: 10:15:08Z\nn: 2", "at: 10:15:07Z\nn: 1"),
            ("a: b", "a: c d", "a: b"),
        ] {
            let (stable, gap) = replace(first.to_owned(), second);
            assert_eq!((stable.as_str(), gap.is_some()), (expected, first != expected));
        }
    }

    #[test]
    fn a_random_checksum_follows_the_rest_of_its_secret() {
        let checksum_line = |user: &str, random: [&str; 2]| {
            let [first, second] = random.map(|it| {
                let sum = it.repeat(CHECKSUM_LENGTH);
                format!("kind: Secret\nuser: {user}\npassword: {it}\n---\nchecksum/secret: {sum}")
            });
            replace(first, &second).0.lines().last().unwrap().to_owned()
        };
        assert_eq!(checksum_line("kim", ["a", "b"]), checksum_line("kim", ["c", "d"]));
        assert_ne!(checksum_line("kim", ["a", "b"]), checksum_line("lee", ["a", "b"]));
    }
}
