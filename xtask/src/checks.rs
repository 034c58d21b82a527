//! `cargo xtask test`: runs all tests, ordered so that cheap failures come first.
//!
//! Invariant: each step is listed once, in `STEPS`, can run alone, and shares compiled dependencies
//! with the other steps where possible. The engine is built three times: for the native tests, for
//! the shipped page, and by `cargo install`.

use std::fs;
use std::path::{Path, PathBuf};

use crate::console::{Stopwatch, run};
use crate::files::{remove_directory, with_path};
use crate::modules::Profile;
use crate::tools::Bindgen;
use crate::{Result, install, javascript, page, scorm, size, tools, unit_tests, unknown_argument};

/// The timeout for all wasm tests together, in seconds.
const WASM_TESTS_SECONDS_MAX: &str = "300";
/// The timeout for one end-to-end file, in milliseconds: about three times the longest run on a
/// slow machine. Each wait inside a file has its own timeout.
const SPEC_MS_MAX: &str = "900000";
/// The flags with which ChromeDriver starts Chromium: headless, usable as root, and without
/// background network traffic.
const CHROMIUM_FLAGS: [&str; 8] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
];

/// One kind of test.
struct Step {
    name: &'static str,
    title: &'static str,
    needs_page: bool,
    /// The step's function, which receives the arguments after `--`.
    run: fn(&[String]) -> Result<()>,
}

const STEPS: [Step; 6] = [
    Step { name: "lint", title: "formatting and lints", needs_page: false, run: lint },
    Step { name: "native", title: "native tests", needs_page: false, run: native },
    Step { name: "wasm", title: "tests in the browser", needs_page: false, run: wasm },
    Step {
        name: "install",
        title: "downstream use",
        needs_page: false,
        run: install::test_downstream,
    },
    Step { name: "size", title: "size of the page", needs_page: true, run: size },
    Step { name: "e2e", title: "end-to-end tests", needs_page: true, run: e2e },
];

/// Runs `cargo xtask test`.
pub fn run_steps(args: &[String]) -> Result<()> {
    let split = args.iter().position(|arg| arg == "--").unwrap_or(args.len());
    let (names, filter) = (&args[..split], args.get(split + 1..).unwrap_or_default());
    if let Some(name) = names.iter().find(|name| STEPS.iter().all(|step| step.name != **name)) {
        return Err(unknown_argument("test", name));
    }
    if !filter.is_empty() && names.len() != 1 {
        return Err("arguments after -- need exactly one step name before it".to_owned());
    }
    let chosen = |step: &&Step| names.is_empty() || names.iter().any(|name| name == step.name);
    let steps: Vec<&Step> = STEPS.iter().filter(chosen).collect();
    let total = Stopwatch::start();
    let mut page = match steps.iter().position(|step| step.needs_page) {
        Some(first) => Some(page::Build::start(Profile::Release, first > 0)?),
        None => None,
    };
    let mut timings = Vec::new();
    for step in steps {
        if let Some(page) = page.take_if(|_| step.needs_page) {
            // The wall time covers only the remaining wait; the CPU time covers the whole build.
            timings.push(timed("the shipped page", || page.finish(&page::dist()))?);
        }
        let title = format!("{} ({})", step.title, step.name);
        timings.push(timed(&title, || (step.run)(filter)).map_err(|error| {
            format!("{error}\n\n{} failed; rerun: cargo xtask test {}", step.title, step.name)
        })?);
    }
    println!("\n== all passed\n{}\n{}  total", timings.join("\n"), total.read());
    Ok(())
}

/// Runs one step and returns its summary line.
fn timed(title: &str, work: impl FnOnce() -> Result<()>) -> Result<String> {
    println!("\n== {title}");
    let stopwatch = Stopwatch::start();
    work()?;
    let line = format!("{}  {title}", stopwatch.read());
    println!("== {line}");
    Ok(line)
}

fn lint(_filter: &[String]) -> Result<()> {
    cargo("fmt --all --check")?;
    javascript::check()?;
    tools::ensure_wasm_target()?;
    // The page and its tests are linted for wasm only, everything else natively only.
    cargo("clippy --all-targets --features orrery-wasm/bench -- --deny warnings")?;
    cargo(
        "clippy --all-targets --package xtask --package schema --package compress \
         --package conformance -- --deny warnings",
    )?;
    cargo(
        "clippy --target wasm32-unknown-unknown --package playground --all-targets \
         -- --deny warnings",
    )
}

fn native(filter: &[String]) -> Result<()> {
    let mut tests = tools::cargo();
    unit_tests::skip_optimization(&mut tests)?;
    run(tests.args(["test", "--no-fail-fast", "--"]).args(filter))?;
    let tools = ["schema", "conformance", "xtask"].map(|name| ["--package", name]);
    run(tools::cargo().arg("test").args(tools.concat()).arg("--").args(filter))
}

fn wasm(filter: &[String]) -> Result<()> {
    tools::ensure_wasm_target()?;
    let runner = tools::bindgen(Bindgen::TestRunner)?;
    let browser = tools::browser()?;
    let mut tests = tools::cargo();
    tests
        .args(["test", "--target", "wasm32-unknown-unknown", "--package", "playground"])
        .args(["--test", "web", "--"])
        .args(filter)
        .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner)
        .env("CHROMEDRIVER", &browser.chromedriver)
        .env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities(&browser.chromium)?)
        .env("WASM_BINDGEN_TEST_TIMEOUT", WASM_TESTS_SECONDS_MAX);
    run(&mut tests)
}

fn size(_filter: &[String]) -> Result<()> {
    size::check()
}

fn e2e(filter: &[String]) -> Result<()> {
    let dir = tools::root().join("tests/e2e");
    let wanted = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.ends_with(".spec.mjs")
            && (filter.is_empty() || filter.iter().any(|part| name.contains(part)))
    };
    let entries = fs::read_dir(&dir).map_err(with_path(&dir))?;
    let mut specs: Vec<PathBuf> =
        entries.flatten().map(|entry| entry.path()).filter(wanted).collect();
    specs.sort();
    if specs.is_empty() {
        return Err(format!("no tests/e2e/*.spec.mjs file matches {filter:?}"));
    }
    let runs = |name: &str| specs.iter().any(|spec| spec.ends_with(name));
    let firefox = if runs("firefox.spec.mjs") { tools::firefox()? } else { None };
    // These native tests store the cases that the browsers replay in the shipped engine.
    let cases = tools::target()?.join("tmp/wasm-cases");
    if runs("engine.spec.mjs") || firefox.is_some() {
        remove_directory(&cases)?;
        cargo("test --test engine -- constant:: documents::")?;
    }
    if runs("scorm.spec.mjs") {
        tools::install_npm_packages(scorm::PACKAGE)?;
    }
    let mut node = tools::browser_script()?;
    node.env("ORRERY_WASM_CASES", cases).envs(firefox.map(|program| ("FIREFOX", program)));
    // The shell renders as Chromium does, but has no browser window to maintain and draw.
    node.envs(tools::headless_shell().map(|program| ("CHROME", program)));
    // A third file uses the time in which the others wait for playback.
    node.args(["--test", "--test-concurrency=3", "--test-reporter=spec"]);
    run(node.arg(format!("--test-timeout={SPEC_MS_MAX}")).args(specs))
}

fn cargo(arguments: &str) -> Result<()> {
    run(tools::cargo().args(arguments.split_whitespace()))
}

/// Writes the WebDriver capabilities file with Chromium's path and flags.
fn capabilities(chromium: &Path) -> Result<PathBuf> {
    let file = tools::scratch_dir()?.join("webdriver.json");
    // `Debug` output is valid JSON as long as the path and flags are plain ASCII.
    let json = format!(
        "{{\"goog:chromeOptions\": {{\"binary\": {:?}, \"args\": {CHROMIUM_FLAGS:?}}}}}",
        chromium.to_string_lossy()
    );
    fs::write(&file, json).map_err(with_path(&file))?;
    Ok(file)
}
