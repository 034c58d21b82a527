//! The tests that run WebAssembly, under Node.js or in a browser.

use std::process::Command;
use std::thread;

use super::report::Report;
use super::steps::Options;
use super::{generators, rustc_wrapper};
use crate::console::run;
use crate::tools::Bindgen;
use crate::{Result, files, tools, web};

/// Keeps Chromium from contacting its maker's servers.
const CHROMIUM_FLAGS: &str =
    r#"["--disable-background-networking", "--disable-component-update", "--disable-sync"]"#;

/// How the tested packages differ from the shipped ones. The components' tests compile sooner
/// unoptimized, and the allocator's arithmetic is checked as in a debug build.
const TEST_SETTINGS: [&str; 3] = [
    "playground.opt-level=0",
    "orrery-alloc.debug-assertions=true",
    "orrery-alloc.overflow-checks=true",
];

/// Runs wasm-bindgen-test: the allocator's tests in Node.js, and the components' in Chromium.
pub fn unit_tests(options: &Options, _report: &mut Report) -> Result<()> {
    let capabilities = tools::scratch_dir()?.join("webdriver.json");
    let binary = tools::headless_shell().map_or_else(tools::chromium, Ok)?;
    let chrome = format!(r#"{{"binary": {binary:?}, "args": {CHROMIUM_FLAGS}}}"#);
    files::write(&capabilities, format!(r#"{{"goog:chromeOptions": {chrome}}}"#))?;

    // The tests compile on one core, so their runner is built meanwhile.
    let mut compile = cargo_test()?;
    let compiling = thread::spawn(move || run(compile.arg("--no-run")));
    let runner = tools::bindgen(Bindgen::TestRunner);
    compiling.join().expect("running a command does not panic")?;

    let mut tests = cargo_test()?;
    tests.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner?);
    tests.env("CHROMEDRIVER", tools::chromedriver()?);
    tests.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities);
    run(tests.arg("--").args(options.filter))
}

/// Returns the `cargo test` of the allocator and the components.
fn cargo_test() -> Result<Command> {
    let mut cargo = tools::cargo();
    if tools::is_ci() {
        // Clippy compiles the tests, which saves `cargo clippy` checking Leptos once more.
        rustc_wrapper::install_for_all_crates(&mut cargo)?;
    }
    // The shipped page's profile, in which Leptos is compiled anyway.
    cargo.args(["test", "--target", tools::WASM_TARGET, "--profile", "page", "--lib"]);
    for setting in TEST_SETTINGS {
        cargo.args(["--config", &format!("profile.page.package.{setting}")]);
    }
    cargo.args(["--no-fail-fast", "--package", "orrery-alloc", "--package", "playground"]);
    Ok(cargo)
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
    tools::install_npm_packages(web::PACKAGE)?;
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
