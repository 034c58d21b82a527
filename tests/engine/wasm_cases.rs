//! Writes links and their native replay results for `tests/e2e/engine.spec.mjs`, which replays them
//! in the shipped WebAssembly engine.

use std::fs;
use std::path::Path;

use orrery::cluster::Session;

/// Asserts that `link` replays to the record hash of `session`, and writes the link and the result
/// as the case `name`.
pub(crate) fn write(name: &str, session: &Session, link: &str) {
    let expected = orrery_presenter::replay(link).unwrap();
    let hash = format!("{:#x}", session.cluster().record_hash());
    assert_eq!(expected.lines().nth(1), Some(hash.as_str()), "{name}");
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("wasm-cases");
    fs::create_dir_all(&directory).unwrap();
    fs::write(directory.join(name), format!("{link}\n{expected}")).unwrap();
}
