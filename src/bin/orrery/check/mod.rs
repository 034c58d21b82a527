//! `orrery check`: runs a stress test on all cores, and prints its report.
//!
//! The `flags` and the `config` say which `versions` to read. `output` prints the report, and `fix`
//! writes the proposals into the files. `init` writes a repository's first settings.

pub(crate) mod bench;
mod config;
mod fix;
mod flags;
mod helm_flags;
pub(crate) mod init;
mod output;
mod versions;

use std::collections::BTreeMap;
use std::io::{IsTerminal, Write, stderr};

use clap::ArgMatches;
use orrery::scenario::link;
use orrery_output::run_name;
use orrery_stress::{Lang, Progress, Report, RunId, StressTest};
use orrery_stress::{Options, Recipe, Suite};

use crate::threads::{cores, in_parallel};
pub(crate) use config::configured;
pub(crate) use flags::Flags;
use flags::{FailOn, Format, RunName};

/// The runs that each thread plays between two updates of the progress line.
const RUNS_PER_THREAD: usize = 35;

/// Runs `orrery check [FLAG...] PATH...`. Returns whether no finding counts. Without such a
/// finding, it fails if anything could not be tested.
pub(crate) fn check(flags: &Flags, matches: &ArgMatches) -> crate::CommandResult {
    let options = flags.options(matches);
    let helm = flags.helm.recipe(matches, &flags.namespace)?;
    if flags.fix.diff {
        return fix::diff(flags, &options, &helm);
    }
    if flags.fix.fix {
        fix::write(flags, &options, &helm)?;
    }
    let suite = suite(flags, options, &helm)?;
    if let Some(run) = &flags.link {
        println!("{}", only_link(suite, run, flags)?);
        if stderr().is_terminal() {
            _ = writeln!(
                stderr(),
                "{}",
                Lang::En.pick(&orrery_finding_texts::stress::LINK_CONTENTS)
            );
        }
        return Ok(true);
    }
    let has_links = flags.page.is_some() && matches!(flags.output, Format::Json | Format::Markdown);
    let mut links = BTreeMap::new();
    let report = suite.run(Lang::En, &mut |test| {
        play(test, flags.threads());
        if has_links {
            let report = test.report(Lang::En);
            for finding in &report.findings {
                let link = link_of(test, finding.worst, flags);
                links.extend(link.map(|it| (run_name(&report, finding), it)));
            }
        }
    });
    let report = report.map_err(printable)?;
    output::print(&report, flags, &links)?;
    outcome(&report, flags.fail_on)
}

fn suite(flags: &Flags, options: Options, helm: &Recipe) -> Result<Suite, String> {
    let repository = versions::read(flags, &options, helm)?;
    let mut suite = Suite::new(repository, options).map_err(printable)?;
    if !output::shows_fragile_proposals(flags, suite.workloads().len()) {
        suite.skip_fragile_proposals();
    }
    Ok(suite)
}

fn outcome(report: &Report, fail_on: FailOn) -> crate::CommandResult {
    let fails = match fail_on {
        FailOn::Broken => report.is_broken(),
        FailOn::Severity(severity) => report.fails_on(severity),
    };
    match fails {
        false if !report.not_tested.is_empty() => Err(NOT_ALL_TESTED.to_owned()),
        fails => Ok(!fails),
    }
}

const NOT_ALL_TESTED: &str =
    "The report names what was not tested. To leave out a path or a workload, use --exclude.";

/// Returns a message without the control characters that a file may have put into it.
fn printable(error: impl ToString) -> String {
    error.to_string().replace(|c: char| c.is_control() && c != '\n', " ")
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
    let report = report.map_err(printable)?;
    if report.rows.is_empty() {
        let reason =
            report.not_tested.first().map_or("the change does not touch the workload", |it| it);
        return Err(printable(reason));
    }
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
