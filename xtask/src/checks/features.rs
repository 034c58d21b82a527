//! Tests that `crates/dev/workspace-hack` is current.

use std::collections::BTreeSet;

use crate::console::capture;
use crate::tools;

/// Returns a line `PACKAGE|FEATURES` for each package that a selection builds.
fn resolved(selection: &str) -> BTreeSet<String> {
    let mut tree = tools::cargo();
    tree.args(["tree", "--prefix=none", "--format={p}|{f}"]).args(selection.split_whitespace());
    capture(&mut tree).unwrap().lines().map(|line| line.replace(" (*)", "")).collect()
}

#[test]
fn every_cargo_command_builds_the_engine_with_the_same_features() {
    let package = |line: &String| line.split('|').next().unwrap().to_owned();
    let engine: Vec<String> =
        resolved("-p orrery-presenter -e no-dev").iter().map(package).collect();
    let of_cargo_test = resolved("");
    for selection in
        ["-e no-dev", "-p orrery -e no-dev", "-p orrery-controllers", "-p orrery-presenter"]
    {
        let mut differing = &resolved(selection) - &of_cargo_test;
        differing.retain(|line| engine.contains(&package(line)));
        assert!(
            differing.is_empty(),
            "with {selection}, {differing:?} lack features; add them to crates/dev/workspace-hack"
        );
    }
}
