//! `cargo xtask test`: runs the chosen `steps`.
//!
//! Invariant: each step can run alone. The summary names every step that failed, every test that
//! was skipped, and what the command leaves out.

mod child;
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
mod steps;
mod trunk;
mod web;

use std::sync::LazyLock;
use std::{env, thread};

use crate::console::{Stopwatch, run};
use crate::modules::Profile;
use crate::{Result, page, size, tools};
use report::Report;
use steps::{Options, Plan};

/// The result of compressing the page. That takes one core, so it starts during the replays.
static SIZE_ERRORS: LazyLock<Result<Vec<String>>> = LazyLock::new(|| size::compress(&page::dist()));

/// Runs `cargo xtask test`.
pub fn run_steps(args: &[String]) -> Result<()> {
    let plan = Plan::parse(args)?;
    let total = Stopwatch::start();
    // In CI, Clippy compiles the native tests.
    let linters = tools::is_ci().then_some(requirements::Tool::Linters);
    requirements::check(plan.tools().into_iter().chain(linters).collect())?;
    let mut page = match plan.steps.iter().position(|step| step.needs_page) {
        Some(first) => Some(page::Build::start(Profile::Release, first > 0)?),
        None => None,
    };
    let mut report = Report::default();
    for step in &plan.steps {
        if let Some(page) = page.take_if(|_| step.needs_page) {
            // The wall time covers only the remaining wait; the CPU time covers the whole build.
            let is_built = report.step("the shipped page", |_| page.finish(&page::dist()));
            if !is_built {
                report.skip("the remaining steps", "make the page build");
                break;
            }
            if plan.has(steps::SIZE) {
                thread::spawn(|| LazyLock::force(&SIZE_ERRORS));
            }
        }
        let title = format!("{} (cargo xtask test {})", step.title, step.name);
        report.step(&title, |report| (step.run)(&plan.options, report));
    }
    println!("{}{}  total", report.summary(), total.read());
    print!("{}", report::section("left out", &plan.left_out()));
    println!("\n== {}", report.verdict(forbids_skips())?);
    Ok(())
}

/// Returns whether a skipped test fails the run.
fn forbids_skips() -> bool {
    env::var_os("ORRERY_NO_SKIPS").is_some()
}

fn lint(_options: &Options, report: &mut Report) -> Result<()> {
    run(tools::cargo().args(["fmt", "--all", "--check"]))?;
    javascript::check()?;
    // The page is linted for wasm only, everything else natively only.
    native::lint(report)?;
    if tools::is_ci() {
        // There, the step `wasm` lints the page.
        return Ok(());
    }
    native::clippy(
        &["--target", tools::WASM_TARGET, "--package", "playground", "--all-targets"],
        report,
    )
}

fn size(_options: &Options, report: &mut Report) -> Result<()> {
    let errors = SIZE_ERRORS.clone()?;
    if tools::is_ci() && !errors.is_empty() {
        return Err(errors.join("\n"));
    }
    // Another version of Rust gives other sizes.
    errors.into_iter().for_each(|error| report.warn(error));
    Ok(())
}
