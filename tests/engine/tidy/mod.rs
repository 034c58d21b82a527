//! Style lints as a test: scans the source tree and reports violations.
//!
//! `tokens` has the rules for Rust code (function length, line width, banned names) and `text`
//! those for plain text (headers, file length, colors). Each message explains the fix.
//!
//! Invariant: a rule depends only on one file's path and contents, so it can be unit tested on a
//! few lines.

mod text;
mod tokens;

use std::fmt;
use std::fs;
use std::path::Path;

use orrery::sim::SharedSort;

/// A rule violation.
pub(crate) struct Finding {
    /// The `/`-separated path, relative to the repository root.
    pub path: String,
    /// The 1-based line number.
    pub line: usize,
    /// The problem and how to fix it.
    pub advice: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.path, self.line, self.advice)
    }
}

/// Directories that contain no project sources.
const SKIPPED_DIRS: [&str; 5] = ["target", "dist", "dist.staging", "node_modules", ".git"];

/// The list of released items, which is long and has the names of its time.
const RELEASED_ITEMS: &str = "tests/released/items.rs";

/// Returns all findings in one file, sorted by line.
fn check(path: &str, text: &str) -> Vec<Finding> {
    if path == RELEASED_ITEMS {
        return Vec::new();
    }
    let mut findings = text::check(path, text);
    if path.ends_with(".rs") {
        findings.extend(tokens::check(path, text));
    }
    findings.shared_sort_by_key(|finding| finding.line);
    findings
}

/// Calls `visit` with the path and contents of every UTF-8 file outside `SKIPPED_DIRS`.
pub(crate) fn walk(dir: &Path, path: &str, visit: &mut impl FnMut(&str, &str)) {
    let mut entries: Vec<_> = fs::read_dir(dir).unwrap().map(Result::unwrap).collect();
    entries.shared_sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let name = entry.file_name().into_string().expect("our file names are UTF-8");
        let path = if path.is_empty() { name.clone() } else { format!("{path}/{name}") };
        if entry.file_type().unwrap().is_dir() {
            if !SKIPPED_DIRS.contains(&name.as_str()) {
                walk(&entry.path(), &path, visit);
            }
        } else if let Ok(text) = fs::read_to_string(entry.path()) {
            visit(&path, &text);
        }
    }
}

#[test]
fn the_tree_is_tidy() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut findings = Vec::new();
    let mut sources = 0;
    walk(root, "", &mut |path, text| {
        sources += usize::from(path.ends_with(".rs"));
        findings.extend(check(path, text).iter().map(Finding::to_string));
    });
    assert!(sources > 10, "the tree was not found below {}", root.display());
    assert!(findings.is_empty(), "{} findings\n{}", findings.len(), findings.join("\n"));
}

/// `core.autocrlf=true` is the default of Git for Windows.
#[test]
fn git_converts_no_line_endings() {
    let rules =
        include_str!("../../../.gitattributes").lines().filter(|line| !line.starts_with('#'));
    assert_eq!(rules.collect::<Vec<_>>(), ["* -text"]);
}

/// Asserts that a file produces exactly these findings, each given as (line, message substring).
#[track_caller]
fn expect(path: &str, text: &str, expected: &[(usize, &str)]) {
    let found = check(path, text);
    let messages: Vec<String> = found.iter().map(Finding::to_string).collect();
    assert_eq!(found.len(), expected.len(), "{path}\n{text}\n{messages:#?}");
    for (finding, (line, part)) in found.iter().zip(expected) {
        assert!(
            finding.line == *line && finding.advice.contains(part),
            "{line} {part}: {messages:#?}"
        );
    }
}
