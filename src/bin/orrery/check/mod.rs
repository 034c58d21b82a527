//! `orrery check`: runs a stress test on all cores, and prints its report.

pub(crate) mod bench;
mod files;
mod flags;

use std::io::{IsTerminal, Write, stderr};

use clap::ArgMatches;
use orrery::scenario::link;
use orrery::stress::{self, Lang, Progress, RunId, StressTest};

use crate::platform::Platform;
use crate::threads::{cores, in_parallel};
pub(crate) use flags::Flags;
use flags::{Format, RunName};

/// The runs that each thread plays between two updates of the progress line.
const RUNS_PER_THREAD: usize = 35;

/// Runs `orrery check [FLAG...] PATH...`. Returns whether there are no findings.
pub(crate) fn check(flags: &Flags, matches: &ArgMatches) -> crate::CommandResult {
    let options = flags.options(matches);
    let sources = files::read(flags, &flags.helm_sets(matches))?;
    let mut test = StressTest::new(sources, options).map_err(|it| it.to_string())?;
    play(&mut test, flags.threads());
    let page = flags.page.as_deref().unwrap_or_default();
    let link = |run: RunId| {
        Some(page.to_owned() + "#" + link::write(&test.script(run)?).trim_start_matches('#'))
    };
    if let Some(RunName { disruption, seed, .. }) = flags.link {
        let link = link(RunId::new(0, disruption, seed));
        println!("{}", link.ok_or("this disruption does not apply to the workload")?);
        return Ok(true);
    }
    let mut report = test.report(Lang::En);
    if flags.output == Format::Sarif {
        for finding in &mut report.findings {
            finding.file = Platform::HOST.uri_path(&finding.file);
        }
    }
    let worst = |at: usize| report.findings[at].worst;
    let as_link = |at: usize| (!page.is_empty()).then(|| link(worst(at))).flatten();
    let as_flag = |at: usize| {
        let RunId { workload, disruption, seed, .. } = worst(at);
        Some(format!("add --link {}:{}:{seed}", report.workloads[workload], disruption.name()))
    };
    let output = match flags.output {
        Format::Text => stress::text(&report, Lang::En, &as_flag),
        Format::Markdown => stress::markdown(&report, Lang::En, &as_link),
        Format::Json => stress::json(&report, &as_link),
        Format::Sarif => stress::sarif(&report, Lang::En),
    };
    print!("{output}");
    Ok(report.open_findings() == 0)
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
