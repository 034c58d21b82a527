//! Reads `tests/known_failures`, which pins every known difference from the recordings.
//!
//! An entry is a line `CASE COMMAND REASON` followed by the indented difference. A test fails if a
//! difference is new, has changed or is gone. `ORRERY_REWRITE=1` rewrites those that have changed.

use std::collections::BTreeMap;
use std::fs;
use std::sync::Mutex;

const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/known_failures");
const INDENT: &str = "    ";

/// Serializes the tests that rewrite the file.
static FILE: Mutex<()> = Mutex::new(());

/// Differences by `CASE COMMAND`.
pub type Differences = BTreeMap<String, String>;

/// Asserts that `found` equals the entries of the cases that `is_played` selects.
pub fn check(is_played: impl Fn(&str) -> bool, found: Differences) {
    let errors = {
        let _lock = FILE.lock().unwrap();
        let text = fs::read_to_string(PATH).unwrap();
        let rewrite = crate::is_rewriting();
        let (errors, updated) = compare(&text, is_played, found, rewrite);
        if rewrite {
            fs::write(PATH, updated).unwrap();
        }
        errors
    };
    assert!(errors.is_empty(), "{}", errors.join("\n"));
}

/// Returns the errors, and the file's text with the current differences.
fn compare(
    text: &str,
    is_played: impl Fn(&str) -> bool,
    mut found: Differences,
    rewrite: bool,
) -> (Vec<String>, String) {
    let mut errors = Vec::new();
    let mut updated = String::new();
    let mut lines = text.split_inclusive('\n').peekable();
    while let Some(line) = lines.next() {
        let mut pinned: String =
            std::iter::from_fn(|| lines.next_if(|line| line.starts_with(INDENT))).collect();
        if !line.starts_with('#') && !line.trim().is_empty() {
            let [case, command, _reason] = line.splitn(3, ' ').collect::<Vec<_>>()[..] else {
                panic!("expected CASE COMMAND REASON: {line}");
            };
            let key = format!("{case} {command}");
            match found.remove(&key).map(|difference| indented(&difference)) {
                Some(now) if rewrite => pinned = now,
                Some(now) if now != pinned => errors.push(format!(
                    "{key} differs in another way; if it is no worse, run with ORRERY_REWRITE=1\n{}",
                    orrery_diff::unified(&pinned, &now)
                )),
                None if is_played(case) => {
                    errors.push(format!("{key} matches now: remove it from tests/known_failures"));
                }
                _ => {}
            }
        }
        updated.extend([line, &pinned]);
    }
    errors.extend(found.iter().map(|(key, text)| format!("{key} differs:\n{}", indented(text))));
    (errors, updated)
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("{INDENT}{}\n", line.trim_end())).collect()
}

#[test]
fn a_difference_that_is_new_changed_or_gone_is_an_error() {
    let text = "# comment\na 1 a reason\n    -x\n    +y\nother 1 not played\n    -z\n";
    let run = |found: &[(&str, &str)], rewrite| {
        let found = found.iter().map(|(key, text)| (key.to_string(), text.to_string())).collect();
        compare(text, |case| case == "a", found, rewrite)
    };
    assert_eq!(run(&[("a 1", "-x\n+y")], false), (vec![], text.to_owned()));
    assert!(run(&[("a 1", "-x\n+worse")], false).0[0].contains("in another way"));
    assert!(run(&[], true).0[0].contains("matches now"));
    assert!(run(&[("a 1", "-x\n+y"), ("a 2", "-n")], true).0[0].starts_with("a 2 differs"));
    assert_eq!(run(&[("a 1", "-x\n+z")], true), (vec![], text.replace("+y", "+z")));
}
