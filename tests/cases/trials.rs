//! Builds the harness's tests from functions that panic on failure.

use std::fs;
use std::path::{Path, PathBuf};

use libtest_mimic::{Completion, Trial};
use orrery::sim::SharedSort;
use orrery_testkit::third_party_data;

/// Returns a test that always runs.
pub(crate) fn test(name: &str, body: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name, || {
        body();
        Ok(())
    })
}

/// Returns a test that is reported as ignored, with `remedy` as the reason.
pub(crate) fn skipped(name: &str, remedy: String) -> Trial {
    Trial::ignorable_test(name, || Ok(Completion::ignored_with(remedy)))
}

/// Returns a test that is ignored for lack of the third-party data `kind`.
pub(crate) fn without_data(name: &str, kind: &str) -> Trial {
    skipped(
        name,
        format!("set ORRERY_CONFORMANCE to a directory with {kind}/; see docs/develop/testing.md"),
    )
}

/// Returns a test that gets the directory of the third-party data `kind`.
pub(crate) fn with_data(name: &str, kind: &str, body: fn(&Path)) -> Trial {
    match third_party_data(kind) {
        Some(dir) => test(name, move || body(&dir)),
        None => without_data(name, kind),
    }
}

/// Returns the sorted `.case` files of a directory, which must have one.
pub(crate) fn scripts(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "case"));
    files.shared_sort();
    assert!(!files.is_empty(), "no scripts in {}", dir.display());
    files
}

/// Returns a file's name without its extension.
pub(crate) fn stem(file: &Path) -> String {
    file.file_stem().unwrap().to_string_lossy().into_owned()
}
