//! The tests that run WebAssembly, under Node.js or in a browser.

use std::process::Command;

use super::generators;
use super::report::Report;
use super::steps::Options;
use crate::console::run;
use crate::tools::Bindgen;
use crate::{Result, files, scorm, tools};

/// Runs the allocator's unit tests on the target that uses it.
pub fn unit_tests(options: &Options, _report: &mut Report) -> Result<()> {
    let mut tests = tools::cargo();
    tests.args(["test", "--target", tools::WASM_TARGET, "--package", "orrery-alloc"]);
    tests.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", tools::bindgen(Bindgen::TestRunner)?);
    run(tests.arg("--").args(options.filter))
}

/// Replays the scenarios and the stored links in the shipped engine.
pub fn replay(options: &Options, report: &mut Report) -> Result<()> {
    let mut node = tools::node()?;
    node.args(["--test", "--test-reporter=spec"]);
    node.args(options.filter.iter().map(|pattern| format!("--test-name-pattern={pattern}")));
    run_and_report(node.arg("tests/replay/engine.spec.mjs"), report)
}

/// Drives the shipped page in a browser.
pub fn e2e(options: &Options, report: &mut Report) -> Result<()> {
    tools::install_npm_packages(scorm::PACKAGE)?;
    let mut node = tools::browser_script()?;
    node.envs(options.variable());
    if options.is_exhaustive {
        node.envs(tools::firefox()?.map(|program| ("FIREFOX", program)));
        node.envs(tools::webkit_driver()?.map(|program| ("WEBKIT_DRIVER", program)));
        node.envs(generators::install()?.map(|packages| ("MKDOCS_PACKAGES", packages)));
    }
    // The shell renders as Chromium does, but has no browser window to maintain and draw.
    node.envs(tools::headless_shell().map(|program| ("CHROME", program)));
    node.current_dir(tools::root().join("tests/e2e"));
    run_and_report(
        node.args(["node_modules/@playwright/test/cli.js", "test"]).args(options.filter),
        report,
    )
}

/// Runs tests that write a row each into the file that `ORRERY_REPORT` names.
fn run_and_report(tests: &mut Command, report: &mut Report) -> Result<()> {
    let file = tools::scratch_dir()?.join("report.tsv");
    files::write(&file, "")?;
    let result = run(tests.env("ORRERY_REPORT", &file));
    let rows = files::read(&file)?;
    report.add_rows(&rows)?;
    result?;
    if rows.is_empty() { Err("no test ran".to_owned()) } else { Ok(()) }
}
