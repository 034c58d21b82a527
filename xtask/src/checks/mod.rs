//! `cargo xtask test`: runs all tests, ordered so that cheap failures come first.
//!
//! Invariant: each step is listed once, in `STEPS`, and can run alone. The summary names every step
//! that failed and every test that did not run.

#[cfg(test)]
mod features;
mod generators;
mod install;
mod javascript;
mod libtest;
mod native;
mod quick;
mod report;
mod requirements;
pub mod rustc_wrapper;
mod web;

use std::sync::LazyLock;
use std::{env, thread};

use crate::console::{Stopwatch, run};
use crate::modules::Profile;
use crate::{Result, page, size, tools, unknown_argument};
use report::Report;
use requirements::Tool::{
    self, Chromium, Firefox, Fonts, Generators, Git, Kubectl, Linters, Node, Python, Wasm, WebKit,
};

/// One kind of test.
struct Step {
    name: &'static str,
    title: &'static str,
    tools: &'static [Tool],
    needs_page: bool,
    /// The step's function, which receives the arguments after `--`.
    run: fn(&[String], &mut Report) -> Result<()>,
}

/// The step that runs only when it is named, because the others include it.
const QUICK: &str = "quick";
const SIZE: &str = "size";

/// The result of compressing the page. That takes one core, so it starts during the replays.
static SIZE_ERRORS: LazyLock<Result<Vec<String>>> = LazyLock::new(size::compress);

const STEPS: [Step; 8] = [
    Step {
        name: QUICK,
        title: "tests of what changed",
        tools: &[Linters, Git],
        needs_page: false,
        run: quick::test,
    },
    Step {
        name: "lint",
        title: "formatting and lints",
        tools: &[Linters, Node, Wasm],
        needs_page: false,
        run: lint,
    },
    Step {
        name: "native",
        title: "native tests",
        tools: &[Linters, Node, Kubectl, Python],
        needs_page: false,
        run: native::test,
    },
    Step {
        name: "wasm",
        title: "unit tests in WebAssembly",
        tools: &[Node, Wasm],
        needs_page: false,
        run: web::unit_tests,
    },
    Step {
        name: "install",
        title: "downstream use",
        tools: &[Git, Kubectl],
        needs_page: false,
        run: install::test_downstream,
    },
    Step {
        name: "replay",
        title: "replays in the shipped engine",
        tools: &[Node, Wasm],
        needs_page: true,
        run: web::replay,
    },
    Step {
        name: SIZE,
        title: "size of the page",
        tools: &[Node, Wasm],
        needs_page: true,
        run: size,
    },
    Step {
        name: "e2e",
        title: "end-to-end tests",
        tools: &[Node, Wasm, Chromium, Fonts, Firefox, WebKit, Generators],
        needs_page: true,
        run: web::e2e,
    },
];

/// Runs `cargo xtask test`.
pub fn run_steps(args: &[String]) -> Result<()> {
    let split = args.iter().position(|arg| arg == "--").unwrap_or(args.len());
    let steps = choose(&args[..split])?;
    let filter = args.get(split + 1..).unwrap_or_default();
    if !filter.is_empty() && steps.len() != 1 {
        return Err("arguments after -- need exactly one step name before it".to_owned());
    }
    let total = Stopwatch::start();
    requirements::check(steps.iter().flat_map(|step| step.tools).copied().collect())?;
    let mut page = match steps.iter().position(|step| step.needs_page) {
        Some(first) => Some(page::Build::start(Profile::Release, first > 0)?),
        None => None,
    };
    let checks_size = steps.iter().any(|step| step.name == SIZE);
    let mut report = Report::default();
    for step in steps {
        if let Some(page) = page.take_if(|_| step.needs_page) {
            // The wall time covers only the remaining wait; the CPU time covers the whole build.
            let is_built = report.step("the shipped page", |_| page.finish(&page::dist()));
            if !is_built {
                report.skip("the remaining steps", "make the page build");
                break;
            }
            if checks_size {
                thread::spawn(|| LazyLock::force(&SIZE_ERRORS));
            }
        }
        let title = format!("{} (cargo xtask test {})", step.title, step.name);
        report.step(&title, |report| (step.run)(filter, report));
    }
    println!("{}{}  total", report.summary(), total.read());
    println!("\n== {}", report.verdict(forbids_skips())?);
    Ok(())
}

fn choose(names: &[String]) -> Result<Vec<&'static Step>> {
    if let Some(name) = names.iter().find(|name| STEPS.iter().all(|step| step.name != **name)) {
        return Err(unknown_argument("test", name));
    }
    let is_chosen = |step: &&Step| match names {
        [] => step.name != QUICK,
        _ => names.iter().any(|name| name == step.name),
    };
    Ok(STEPS.iter().filter(is_chosen).collect())
}

/// Returns whether a skipped test fails the run.
fn forbids_skips() -> bool {
    env::var_os("ORRERY_NO_SKIPS").is_some()
}

fn lint(_filter: &[String], report: &mut Report) -> Result<()> {
    run(tools::cargo().args(["fmt", "--all", "--check"]))?;
    javascript::check()?;
    // The page is linted for wasm only, everything else natively only.
    native::lint(report)?;
    native::clippy(&["--target", tools::WASM_TARGET, "--package", "playground"], report)
}

fn size(_filter: &[String], report: &mut Report) -> Result<()> {
    let errors = SIZE_ERRORS.clone()?;
    if tools::is_ci() && !errors.is_empty() {
        return Err(errors.join("\n"));
    }
    // Another version of Rust gives other sizes.
    errors.into_iter().for_each(|error| report.warn(error));
    Ok(())
}
