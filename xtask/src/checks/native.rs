//! The native tests and their lints.

use std::process::Command;

use super::report::Report;
use super::steps::Options;
use super::{libtest, rustc_wrapper};
use crate::console::{run, step};
use crate::{Result, tools};

/// Selects the workspace's default members.
const ENGINE: &[&str] = &["--features", "orrery-wasm/bench"];
/// Selects the build tools. Built together with the engine, they would change its dependencies'
/// features.
const TOOLS: &[&str] = &["-pbindgen", "-pcompress", "-pconformance", "-pschema", "-pxtask"];
/// Selects the integration tests.
const INTEGRATION: &[&str] = &["--test", "*"];
/// Parts of the names of the integration tests that start git, bash, kubectl or Python.
const WITH_PROGRAMS: [&str; 4] =
    ["real_clients::", "stress::action::", "stress::since::", "_with_git"];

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

/// Runs the integration tests that need nothing but Rust.
pub fn test_engine(options: &Options, report: &mut Report) -> Result<()> {
    step("compiling", || run(cargo("test")?.args(INTEGRATION).arg("--no-run")))?;
    let skips = WITH_PROGRAMS.map(|name| format!("--skip={name}"));
    let args = [options.filter, &skips].concat();
    libtest::run(cargo("test")?.args(INTEGRATION).envs(options.variable()), &args, report)
}

/// Runs the integration tests that `test_engine` leaves out.
pub fn test_with_programs(options: &Options, report: &mut Report) -> Result<()> {
    let kubectl = tools::kubectl()?.map(|program| ("KUBECTL", program));
    let mut test = |args: &[String]| {
        libtest::run(cargo("test")?.args(INTEGRATION).envs(kubectl.clone()), args, report)
    };
    if !options.filter.is_empty() {
        return test(options.filter);
    }
    // The harness of `cases` takes one filter at a time.
    WITH_PROGRAMS.map(|name| test(&[name.to_owned()])).into_iter().collect()
}

/// Runs the unit tests and doc tests of the engine, and the tests of the tools.
pub fn test_units(options: &Options, report: &mut Report) -> Result<()> {
    let selections: [&[&str]; 3] = [&["--lib", "--bins"], &["--doc", "--package=orrery"], TOOLS];
    let results = selections.map(|targets| {
        libtest::run(cargo("test")?.args(targets).envs(options.variable()), options.filter, report)
    });
    results.into_iter().collect()
}
