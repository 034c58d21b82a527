//! The record hashes of the scenarios and the stored links, for each version.
//!
//! A session that was saved with this version is replayed by position, without migration. So an
//! engine that gives any script another record needs a new version.

use std::collections::BTreeMap;
use std::fs;
use std::sync::Mutex;

use crate::{checkout, is_rewriting};

/// Record hashes by the name of their script.
type Hashes = BTreeMap<String, u64>;

/// Serializes the tests that rewrite a file.
static FILES: Mutex<()> = Mutex::new(());

/// Asserts that `hash` is the row `name` of `tests/recordings/hashes/VERSION/KIND.txt`.
/// `ORRERY_REWRITE=1` adds a missing row, and never changes one.
pub fn assert_unchanged(kind: &str, name: &str, hash: u64) {
    let stored = load(kind, |rows| add_missing(rows, name, hash));
    if let Err(advice) = compare(&stored, name, hash) {
        panic!("{kind}.txt, {name}: {advice}");
    }
}

/// Asserts that each row belongs to one of `names`. `ORRERY_REWRITE=1` removes the other rows.
pub fn assert_no_stale_rows(kind: &str, names: &[String]) {
    let stored = load(kind, |rows| rows.retain(|name, _| names.contains(name)));
    let stale: Vec<&String> = stored.keys().filter(|name| !names.contains(name)).collect();
    assert!(stale.is_empty(), "{stale:?} are gone; drop their rows with ORRERY_REWRITE=1");
}

fn add_missing(rows: &mut Hashes, name: &str, hash: u64) {
    rows.entry(name.to_owned()).or_insert(hash);
}

fn compare(stored: &Hashes, name: &str, hash: u64) -> Result<(), &'static str> {
    match stored.get(name) {
        Some(stored) if *stored == hash => Ok(()),
        Some(_) => {
            Err("the record has changed. If the engine changed, raise the version. If only \
                        the script's commands did, delete its row in tests/recordings/hashes")
        }
        None => Err("there is no record hash yet; add it with ORRERY_REWRITE=1"),
    }
}

/// Reads the rows of a file. With `ORRERY_REWRITE`, it applies `rewrite` to the file first.
fn load(kind: &str, rewrite: impl FnOnce(&mut Hashes)) -> Hashes {
    let _lock = FILES.lock().unwrap();
    let dir = checkout().join("tests/recordings/hashes").join(env!("CARGO_PKG_VERSION"));
    let file = dir.join(format!("{kind}.txt"));
    let mut rows = Hashes::new();
    for line in fs::read_to_string(&file).unwrap_or_default().lines() {
        let (name, hash) = line.split_once(' ').expect("NAME HASH");
        rows.insert(name.to_owned(), u64::from_str_radix(hash, 16).unwrap());
    }
    if is_rewriting() {
        rewrite(&mut rows);
        let lines = rows.iter().map(|(name, hash)| format!("{name} {hash:016x}\n"));
        fs::create_dir_all(dir).unwrap();
        fs::write(file, lines.collect::<String>()).unwrap();
    }
    rows
}

#[test]
fn a_changed_hash_is_told_from_a_new_script_and_never_rewritten() {
    let mut stored = Hashes::from([("same".into(), 1), ("changed".into(), 2)]);
    add_missing(&mut stored, "changed", 3);
    assert_eq!(compare(&stored, "same", 1), Ok(()));
    assert!(compare(&stored, "changed", 3).unwrap_err().contains("has changed"));
    assert!(compare(&stored, "new", 4).unwrap_err().contains("no record hash yet"));
}
