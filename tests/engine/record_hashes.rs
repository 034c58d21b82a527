//! The record hashes of the scenarios and the stored links, for each version.
//!
//! A session that was saved with this version is replayed by position, without migration. So an
//! engine that gives any script another record needs a new version.

use std::collections::BTreeMap;
use std::fs;

use orrery::scenario::VERSION;
use orrery_testkit::checkout;

/// Record hashes by the name of their script.
pub(crate) type Hashes = BTreeMap<String, u64>;

/// Returns the scripts whose hash has changed, and those that have no stored hash.
fn compare<'a>(stored: &Hashes, actual: &'a Hashes) -> (Vec<&'a str>, Vec<&'a str>) {
    let differing = actual.iter().filter(|(name, hash)| stored.get(*name) != Some(hash));
    differing.map(|(name, _)| name.as_str()).partition(|name| stored.contains_key(*name))
}

/// Asserts that `actual` is what `tests/recordings/hashes/VERSION/KIND.txt` holds.
/// `ORRERY_REWRITE=1` adds and removes rows, and never changes one.
pub(crate) fn assert_unchanged(kind: &str, actual: &Hashes) {
    let dir = checkout().join("tests/recordings/hashes").join(VERSION);
    let file = dir.join(format!("{kind}.txt"));
    let text = fs::read_to_string(&file).unwrap_or_default();
    let rows = text.lines().map(|line| line.split_once(' ').expect("NAME HASH"));
    let stored: Hashes =
        rows.map(|(name, hash)| (name.into(), u64::from_str_radix(hash, 16).unwrap())).collect();
    let (changed, new) = compare(&stored, actual);
    assert!(
        changed.is_empty(),
        "the records of {changed:?} have changed. If the engine changed, raise the version. If only \
         a script's commands did, delete its row from {}",
        file.display()
    );
    if std::env::var_os("ORRERY_REWRITE").is_some() {
        let rows: String =
            actual.iter().map(|(name, hash)| format!("{name} {hash:016x}\n")).collect();
        fs::create_dir_all(dir).unwrap();
        return fs::write(file, rows).unwrap();
    }
    assert!(new.is_empty(), "{new:?} have no record hash yet; add them with ORRERY_REWRITE=1");
    assert_eq!(stored.len(), actual.len(), "a script is gone; drop its row with ORRERY_REWRITE=1");
}

#[test]
fn a_changed_hash_is_told_from_a_new_script() {
    let stored = Hashes::from([("same".into(), 1), ("changed".into(), 2)]);
    let actual = Hashes::from([("same".into(), 1), ("changed".into(), 3), ("new".into(), 4)]);
    assert_eq!(compare(&stored, &actual), (vec!["changed"], vec!["new"]));
}
