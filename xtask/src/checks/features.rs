//! Tests that no dependency is compiled twice because its features differ.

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
fn the_components_tests_reuse_the_leptos_of_the_shipped_page() {
    let wasm = format!("--target {} -e normal", tools::WASM_TARGET);
    let shipped = resolved(&format!("{wasm} -p playground -p orrery-wasm"));
    let tested = resolved(&format!("{wasm},dev -p playground -p orrery-alloc"));
    let package = |line: &String| line.split('|').next().unwrap().to_owned();
    let of_leptos = resolved(&format!("{wasm} -p leptos"));
    let of_leptos: Vec<String> = of_leptos.iter().map(package).collect();
    let mut differing = &tested - &shipped;
    differing.retain(|line| of_leptos.contains(&package(line)));
    assert!(of_leptos.len() > 50 && differing.is_empty(), "{differing:?}");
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
