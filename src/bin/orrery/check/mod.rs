//! `orrery check`: runs a stress test on all cores, and prints its report.

pub(crate) mod bench;
mod files;
mod flags;

use std::io::{IsTerminal, Write, stderr};
use std::sync::atomic::{AtomicUsize, Ordering};

use flags::{Flags, Format, RunName, USAGE};
use orrery::scenario::link;
use orrery::stress::{self, Lang, Progress, RunId, StressTest};

/// The runs that each thread plays between two updates of the progress line.
const RUNS_PER_THREAD: usize = 35;
/// The stack of a thread: that of the main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// Runs `orrery check [FLAG...] PATH...`. Returns whether there are no findings.
pub(crate) fn check(args: &[String]) -> Result<bool, String> {
    if args.iter().any(|arg| arg == "--help" || arg == "-h") {
        print!("{USAGE}");
        return Ok(true);
    }
    let flags = Flags::parse(args).map_err(|error| format!("{error}; see orrery check --help"))?;
    let sources = files::read(&flags)?;
    let mut test = StressTest::new(sources, flags.options.clone()).map_err(|it| it.to_string())?;
    play(&mut test, flags.jobs);
    let link = |run: RunId| {
        Some(flags.page.clone() + "#" + link::write(&test.script(run)?).trim_start_matches('#'))
    };
    if let Some(RunName { disruption, seed, .. }) = flags.link {
        let link = link(RunId::new(0, disruption, seed));
        println!("{}", link.ok_or("this disruption does not apply to the workload")?);
        return Ok(true);
    }
    let report = test.report(Lang::En);
    let worst = |at: usize| report.findings[at].worst;
    let as_link = |at: usize| (!flags.page.is_empty()).then(|| link(worst(at))).flatten();
    let as_flag = |at: usize| {
        let RunId { workload, disruption, seed, .. } = worst(at);
        Some(format!("add --link {}:{}:{seed}", report.workloads[workload], disruption.name()))
    };
    let output = match flags.format {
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

/// Calls `job` with each number below `count`, on at most `threads` threads.
fn in_parallel(threads: usize, count: usize, job: &(dyn Fn(usize) + Sync)) {
    let next = AtomicUsize::new(0);
    let work = || {
        let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        numbers.take_while(|number| *number < count).for_each(job);
    };
    std::thread::scope(|scope| {
        for _ in 1..threads.min(count) {
            // If the system refuses a thread, the others do its share.
            _ = std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
        }
        work();
    });
}

/// Returns the number of threads that can run at one time.
fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}
