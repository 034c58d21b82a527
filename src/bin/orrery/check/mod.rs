//! `orrery check`: runs a stress test on all cores, and prints its report.
//!
//! A `walk` finds each `chart`, `kustomization` and file. `repository` reads each as a `part`, and
//! `units` groups the parts that are deployed together.

pub(crate) mod bench;
mod chart;
mod files;
mod flags;
mod gitignore;
mod helm_flags;
mod kustomization;
mod part;
mod repository;
mod units;
mod walk;

use std::collections::BTreeMap;
use std::io::{IsTerminal, Write, stderr};

use clap::ArgMatches;
use orrery::scenario::link;
use orrery::stress::{self, Lang, Progress, Report, RunId, StressTest};
use orrery_stress::Suite;

use crate::platform::{Platform, shell_word};
use crate::threads::{cores, in_parallel};
pub(crate) use flags::Flags;
use flags::{Format, RunName};

/// The runs that each thread plays between two updates of the progress line.
const RUNS_PER_THREAD: usize = 35;

/// Runs `orrery check [FLAG...] PATH...`. Returns whether no finding counts. Without such a
/// finding, it fails if anything could not be tested.
pub(crate) fn check(flags: &Flags, matches: &ArgMatches) -> crate::CommandResult {
    let options = flags.options(matches);
    let helm = flags.helm.recipe(matches, &flags.namespace)?;
    let repository = repository::read(flags, &options, &helm)?;
    let suite = Suite::new(repository, options).map_err(printable)?;
    if let Some(run) = &flags.link {
        println!("{}", only_link(suite, run, flags)?);
        if stderr().is_terminal() {
            _ = writeln!(stderr(), "{}", Lang::En.pick(&orrery_i18n::stress::LINK_CONTENTS));
        }
        return Ok(true);
    }
    let has_links = flags.page.is_some() && matches!(flags.output, Format::Json | Format::Markdown);
    let mut links = BTreeMap::new();
    let report = suite.run(Lang::En, &mut |test| {
        play(test, flags.threads());
        if has_links {
            let report = test.report(Lang::En);
            for run in report.findings.iter().map(|it| it.worst) {
                links.extend(link_of(test, run, flags).map(|it| (run_name(&report, run), it)));
            }
        }
    });
    let mut report = report.map_err(printable)?;
    if flags.output == Format::Sarif {
        for finding in &mut report.findings {
            finding.file = Platform::HOST.uri_path(&finding.file);
        }
    }
    let worst = |at: usize| run_name(&report, report.findings[at].worst);
    let as_link = |at: usize| links.get(&worst(at)).cloned();
    let as_flag = |at: usize| Some(format!("add --link {}", shell_word(&worst(at))));
    let output = match flags.output {
        Format::Text => stress::text(&report, Lang::En, &as_flag),
        Format::Markdown => stress::markdown(&report, Lang::En, &as_link),
        Format::Json => stress::json(&report, &as_link),
        Format::Sarif => stress::sarif(&report, Lang::En),
    };
    print!("{output}");
    match report.fails_on(flags.fail_on) {
        false if !report.not_tested.is_empty() => Err(NOT_ALL_TESTED.to_owned()),
        fails => Ok(!fails),
    }
}

const NOT_ALL_TESTED: &str =
    "The report names what was not tested. To leave out a path or a workload, use --exclude.";

/// Returns a message without the control characters that a file may have put into it.
fn printable(error: stress::Error) -> String {
    error.to_string().replace(|c: char| c.is_control() && c != '\n', " ")
}

/// Returns a run as `--link` names it.
fn run_name(report: &Report, run: RunId) -> String {
    format!("{}:{}:{}", report.workloads[run.workload], run.disruption.name(), run.seed)
}

fn link_of(test: &StressTest, run: RunId, flags: &Flags) -> Option<String> {
    let page = flags.page.as_deref().unwrap_or_default();
    Some(format!("{page}#{}", link::write(&test.script(run)?).trim_start_matches('#')))
}

fn only_link(suite: Suite, run: &RunName, flags: &Flags) -> Result<String, String> {
    if let several @ [_, _, ..] = &suite.workloads()[..] {
        return Err(format!("--link needs one of these workloads: {}", several.join(", ")));
    }
    let mut link = None;
    let report = suite.run(Lang::En, &mut |test| {
        play(test, flags.threads());
        link = link_of(test, RunId::new(0, run.disruption, run.seed), flags);
    });
    report.map_err(printable)?;
    Ok(link.ok_or("this disruption does not apply to the workload")?)
}

/// Plays a test to its end, with a line of progress if stderr is a terminal.
fn play(test: &mut StressTest, threads: usize) {
    let show = |text: &str| {
        if stderr().is_terminal() {
            _ = write!(stderr(), "\r{text:<48}\r{text}");
        }
    };
    loop {
        let Progress { done, total, has_rows, is_finished, .. } =
            test.advance(threads * RUNS_PER_THREAD, &|count, job| in_parallel(threads, count, job));
        if is_finished {
            return show("");
        }
        let stage = if has_rows { "Testing proposals" } else { "Testing" };
        show(&format!("{stage}: {done} of {total} runs"));
    }
}
