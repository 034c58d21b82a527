//! Generates `docs/reference/generated/renamed.md` from the deprecated items in the source.
//!
//! It reads the source text, and relies on rustfmt's indentation to find an item's parents.

use std::fmt::Write;

use orrery_testkit::checkout;

const INTRODUCTION: &str = "# Renamed items

<!-- Generated from the code: ORRERY_REWRITE=1 cargo test --test engine manual_renamed:: -->

These names of [the library](../library.md) are deprecated, and still compile.
Rust does not warn about a deprecated re-export, so search your code for them.
";

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Returns the name that a line declares, or the type of an `impl` block.
fn name(line: &str) -> &str {
    let keywords = [" as ", "fn ", "type ", "mod ", "const ", "impl ", "> "];
    let found = keywords.into_iter().find_map(|keyword| line.split_once(keyword));
    let (_, rest) = found.unwrap_or_else(|| panic!("no name in {line:?}"));
    rest.split(['(', '<', ':', ';', ' ']).next().unwrap()
}

/// Returns the path, within its file, of the item that the last line declares.
fn item_path(lines: &[&str]) -> String {
    let mut names = Vec::new();
    let mut depth = usize::MAX;
    for line in lines.iter().rev().filter(|line| !line.is_empty()) {
        if indentation(line) < depth {
            depth = indentation(line);
            names.insert(0, name(line));
        }
    }
    names.join("::")
}

/// Appends a row for each deprecated item of a file.
fn write_rows(page: &mut String, owner: &str, source: &str) {
    let lines: Vec<&str> = source.lines().collect();
    for (at, line) in lines.iter().enumerate() {
        if !line.trim_start().starts_with("#[deprecated") {
            continue;
        }
        let item = item_path(&lines[..at + 2]);
        let note = line.split('"').nth(1).expect("the note is on the attribute's line");
        writeln!(page, "| `{owner}` | `{item}` | {note} |").unwrap();
    }
}

/// Appends a row for each line `OLD(…) -> TYPE = NEW;` of the renamed methods of `Lang`.
fn write_lang_rows(page: &mut String, source: &str) {
    let (_, block) = source.split_once("\nrenamed! {").expect("the list of methods");
    for method in block.trim_end_matches(['}', '\n']).split_terminator(';') {
        let old = name(method);
        let new = method.rsplit("= ").next().unwrap();
        writeln!(page, "| `orrery::stress` | `Lang::{old}` | renamed to `{new}` |").unwrap();
    }
}

#[test]
fn the_page_of_renamed_items_is_current() {
    let mut page = INTRODUCTION.to_owned();
    page.push_str("\n## Items\n\n| Module | Item | Change |\n|---|---|---|\n");
    crate::tidy::walk(&checkout().join("src/compat"), "orrery", &mut |path, source| {
        if path.ends_with("lang/renamed.rs") {
            write_lang_rows(&mut page, source);
        } else if let Some(module) = path.strip_suffix(".rs") {
            write_rows(&mut page, &module.trim_end_matches("/mod").replace('/', "::"), source);
        }
    });
    page.push_str("\n## Methods of re-exported types\n\n");
    page.push_str("| Crate | Method | Change |\n|---|---|---|\n");
    crate::tidy::walk(&checkout().join("crates"), "", &mut |path, source| {
        if path.ends_with(".rs") {
            write_rows(&mut page, path.split('/').nth(1).unwrap(), source);
        }
    });
    crate::manual::assert_generated("renamed.md", &page);
}
