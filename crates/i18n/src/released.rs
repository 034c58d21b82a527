//! Tests that `Lang` gains no public method. It is exported as `orrery::stress::Lang`, so every
//! later release would have to keep that method.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// Returns the text of all files below a folder.
pub(crate) fn read_all(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries.map(|it| read_all(&it.unwrap().path())).collect(),
        Err(_) => String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned(),
    }
}

/// Returns the identifier that a text starts with.
fn identifier(text: &str) -> Option<&str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').next().filter(|it| !it.is_empty())
}

/// Returns the public methods that formatted source code gives `Lang`, by hand or with a macro.
fn methods(source: &str) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    let mut block = "";
    for line in source.lines().filter(|it| !it.is_empty()) {
        let Some(item) = line.strip_prefix("    ") else {
            block = line;
            continue;
        };
        if ["messages! {", "aliases! {"].iter().any(|it| block.ends_with(it)) {
            names.extend(identifier(item));
        } else if block.ends_with("Lang {") && item.starts_with("pub ") {
            names.extend(item.split_once("fn ").and_then(|(_, rest)| identifier(rest)));
        }
    }
    names
}

#[test]
fn lang_has_only_the_methods_that_were_released() {
    let source = read_all(Path::new("src"));
    let defined = methods(&source);
    let releases = read_all(Path::new("../../tests/released"));
    let uses = releases.lines().filter(|line| line.trim_start().starts_with("let _ ="));
    let mut released: BTreeSet<&str> =
        uses.filter_map(|line| identifier(line.split_once("::Lang::")?.1)).collect();
    // It was released too, but those files list no generic method.
    released.insert("pick");

    let unseen: Vec<_> = released.difference(&defined).collect();
    assert!(unseen.is_empty(), "these released methods of `Lang` were not found: {unseen:?}");
    let added: Vec<_> = defined.difference(&released).collect();
    assert!(
        added.is_empty(),
        "{added:?} would join the public API as methods of `Lang`. Define a new message with \
         `texts!` (crates/i18n/src/message.rs), or write a function that takes a `Lang`."
    );
}
