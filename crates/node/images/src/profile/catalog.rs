//! The catalog's own profiles, which are parsed only once one of their images is used.
//!
//! Departures: the workers of dockercoins and the voting app run no loop, and `rng` serves requests
//! side by side. kiada ignores its standard input and `FAIL_AFTER_SECONDS`, and `kubia-pet-peers`
//! has no peers.

use std::sync::LazyLock;

use super::{Entry, parse};
use crate::images::{Image, base_name};

const TEXT: &str = include_str!("../images/teaching.yaml");

static ENTRIES: LazyLock<Vec<Entry>> = LazyLock::new(|| parse::parse(TEXT).0);

/// The last component of every repository that has an entry.
static NAMES: LazyLock<Vec<&'static str>> = LazyLock::new(|| {
    let mut names = Vec::new();
    for entry in TEXT.split("\n- image:").skip(1) {
        // The names end at the entry's next key.
        let words = entry.split_ascii_whitespace().take_while(|word| !word.ends_with(':'));
        for word in words {
            let name = last_component(word.trim_matches(['[', ']', ',', '"']));
            if !names.contains(&name) {
                names.push(name);
            }
        }
    }
    for image in Image::all() {
        if names.contains(&base_name(image.name)) {
            names.extend(image.list("also").iter().map(|path| base_name(path)));
        }
    }
    names
});

/// Returns the last component of an image's repository, without parsing the reference.
fn last_component(image: &str) -> &str {
    let name = base_name(image);
    &name[..name.bytes().position(|byte| matches!(byte, b':' | b'@')).unwrap_or(name.len())]
}

/// Returns the entries, or none if a glance at the name shows that none matches an image.
pub(super) fn candidates(image: &str) -> &'static [Entry] {
    // An `fpm` or `cli` tag runs another program than the image's other tags.
    let is_variant = || {
        let tag = base_name(image).split_once(':').unwrap_or_default().1;
        tag.split('-').any(|word| matches!(word, "fpm" | "cli"))
    };
    if NAMES.contains(&last_component(image)) && !is_variant() { &ENTRIES } else { &[] }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_entry_is_valid_and_can_be_found() {
        assert_eq!(parse::parse(TEXT).1, []);
        for pattern in ENTRIES.iter().flat_map(|entry| &entry.patterns) {
            assert!(!candidates(&pattern.path).is_empty(), "{pattern:?}");
        }
        assert!(candidates("nginx:1.28").is_empty());
    }
}
