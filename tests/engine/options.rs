//! Generates `docs/reference/generated/options.md` from the support tables, and checks their form.

use std::fmt::Write;
use std::fs;
use std::path::Path;

use orrery::sim::SharedSort;
use orrery::sim::support::{Support, Table};
use orrery_testkit::checkout;

const INTRODUCTION: &str = "# Flags, keys and annotations

<!-- Generated from the .support files: ORRERY_REWRITE=1 cargo test --test engine options:: -->

Each table lists the options that the real program knows. Any other option is refused as the real program refuses it.

- **Honored:** the option has its real effect.
- **Harmless:** the option is accepted, and its real effect could not be observed here.
- **Not simulated:** using the option says so, on stderr, in the component's log or in a note on the object.
";

/// Appends the texts of the `.support` files below `dir`.
fn collect(dir: &Path, files: &mut Vec<&'static str>) {
    for path in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            collect(&path, files);
        } else if path.extension().is_some_and(|it| it == "support") {
            files.push(fs::read_to_string(path).unwrap().leak());
        }
    }
}

fn files() -> Vec<&'static str> {
    let mut files = Vec::new();
    collect(&checkout().join("crates"), &mut files);
    files
}

fn page() -> String {
    let mut tables: Vec<Table> = files().into_iter().flat_map(Table::all).collect();
    tables.shared_sort_by_key(|table| (table.name.to_lowercase(), table.line("about")));
    let mut page = INTRODUCTION.to_owned();
    for table in tables {
        write!(page, "\n## {}\n\n", table.name.replace('|', ", ")).unwrap();
        page.extend(table.line("about").map(|about| format!("{about}\n\n")));
        for (support, title) in [
            (Support::Honored, "Honored"),
            (Support::Harmless, "Harmless"),
            (Support::NotSimulated, "Not simulated"),
        ] {
            let entries = table.entries().filter(|entry| entry.support == support);
            let names: Vec<String> = entries.map(|entry| format!("`{}`", entry.names)).collect();
            if !names.is_empty() {
                writeln!(page, "- {title}: {}", names.join(", ")).unwrap();
            }
        }
    }
    page
}

#[test]
fn the_page_of_options_is_current() {
    crate::manual::assert_generated("options.md", &page());
}

#[test]
fn every_line_is_known_and_no_name_is_listed_twice() {
    const KEYWORDS: [&str; 7] =
        ["#", "about", "unknown", "unknown-short", "honored", "harmless", "unsimulated"];
    for file in files() {
        for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('[')) {
            assert!(KEYWORDS.contains(&line.split(' ').next().unwrap()), "{line}");
        }
        for table in Table::all(file) {
            let mut names: Vec<&str> = table.entries().flat_map(|it| it.names.split('|')).collect();
            names.shared_sort();
            let twice = names.windows(2).find(|pair| pair[0] == pair[1] || pair[0].is_empty());
            assert_eq!(twice, None, "{}", table.name);
        }
    }
}
