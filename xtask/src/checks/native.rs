//! The native tests and their lints.

use std::process::Command;

use super::report::Report;
use super::{libtest, rustc_wrapper};
use crate::console::{run, step};
use crate::{Result, tools};

/// Selects the workspace's default members.
const ENGINE: &[&str] = &["--features", "orrery-wasm/bench"];
/// Selects the build tools. Built together with the engine, they would change its dependencies'
/// features.
const TOOLS: &[&str] = &["-pbindgen", "-pcompress", "-pconformance", "-pschema", "-pxtask"];

/// Returns a cargo command for the native tests.
pub fn cargo(subcommand: &str) -> Result<Command> {
    let mut cargo = tools::cargo();
    rustc_wrapper::install(&mut cargo)?;
    cargo.arg(subcommand);
    Ok(cargo)
}

/// Lints the engine, the tools, their tests and the library's documentation.
pub fn lint(report: &mut Report) -> Result<()> {
    if !tools::is_ci() {
        clippy(&[ENGINE, &["--all-targets"]].concat(), report)?;
        clippy(&[TOOLS, &["--all-targets"]].concat(), report)?;
        return document();
    }
    step("compiling the native tests with Clippy and rustdoc", || {
        run(cargo("build")?.args(ENGINE).args(["--keep-going", "--lib", "--bins", "--tests"]))?;
        run(cargo("build")?.args(TOOLS).args(["--keep-going", "--tests"]))
    })
}

fn document() -> Result<()> {
    let mut doc = tools::cargo();
    doc.args(["doc", "--package", "orrery", "--lib", "--no-deps"]);
    step("documenting the library", || run(&mut doc))
}

/// Runs Clippy. Its warnings are errors only in CI, because each new Rust has new lints.
pub fn clippy(args: &[&str], report: &mut Report) -> Result<()> {
    let mut clippy = tools::cargo();
    clippy.arg("clippy").args(args);
    if tools::is_ci() {
        return run(clippy.args(["--", "--deny", "warnings"]));
    }
    run(&mut clippy)?;
    // A second run compiles nothing, and repeats the warnings.
    let output = clippy.output().map_err(|error| format!("cannot start cargo: {error}"))?;
    for line in String::from_utf8_lossy(&output.stderr).lines() {
        if line.contains(") generated ") {
            report.warn(line.to_owned());
        }
    }
    Ok(())
}

/// Runs the tests of the engine and of the tools.
pub fn test(filter: &[String], report: &mut Report) -> Result<()> {
    let kubectl = tools::kubectl()?.map(|program| ("KUBECTL", program));
    let engine = libtest::run(cargo("test")?.envs(kubectl), filter, report);
    let tools = libtest::run(cargo("test")?.args(TOOLS), filter, report);
    engine.and(tools)
}
