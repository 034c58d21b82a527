//! Keeps `tests/recordings/replays` current: links, each with the result of its native replay.
//! `tests/replay` compares the shipped WebAssembly engine with them.

use std::fs;

use orrery::cluster::Session;
use orrery_testkit::{checkout, is_rewriting};

/// Asserts that `link` replays to the record hash of `session`, and that the case `name` holds the
/// link and the result.
pub(crate) fn check(name: &str, session: &Session, link: &str) {
    let replayed = orrery_presenter::replay(link).unwrap();
    let hash = format!("{:#x}", session.cluster().record_hash());
    assert_eq!(replayed.lines().nth(1), Some(hash.as_str()), "{name}");
    let file = checkout().join(format!("tests/recordings/replays/{name}.txt"));
    let case = format!("{link}\n{replayed}");
    if is_rewriting() {
        fs::write(&file, &case).unwrap();
    }
    let stored = fs::read_to_string(file).unwrap_or_default();
    assert_eq!(stored, case, "the case {name} is out of date; run with ORRERY_REWRITE=1");
}
