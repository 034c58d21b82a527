//! `cargo xtask bench --instructions`: compares the checkout with a base commit, in instructions
//! and in wall time.
//!
//! Callgrind ends a profile whenever `orrery bench` reads its clock, so a count covers what the
//! benchmark times and not its set-up. Invariant: both builds are unmodified release builds.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use crate::console::{capture, output, run, step};
use crate::files::{copy, read, remove_directory, with_path};
use crate::{Result, tools};

/// Release 0.4.0.
pub const DEFAULT_BASE: &str = "887ba909";
const DEFAULT_NAMES: [&str; 3] = ["deploy-1000", "scheduling-basic-5000", "idle-100-nodes"];
/// What the names of the loads of `growth` begin with.
const GROWTH_PREFIX: &str = "growth-";
/// The function with which `orrery bench` reads the time.
const CLOCK: &str = "orrery::clock";
/// How often each build runs without Valgrind. The number is odd, so that the median is a run.
const WALL_RUNS: usize = 5;

/// Prints the instructions and the median wall-time result of each benchmark, for both builds.
/// A load of `growth` is a ratio already, so only the checkout runs it.
pub fn compare(base: &str, names: &[&str]) -> Result<()> {
    tools::ensure_program("valgrind")?;
    let home = tools::target()?.join("instructions");
    let (loads, names): (Vec<&str>, Vec<&str>) = match names {
        [] => (Vec::new(), DEFAULT_NAMES.into()),
        names => names.iter().partition(|name| name.starts_with(GROWTH_PREFIX)),
    };
    let checkout = build(&tools::root(), &tools::target()?)?;
    for name in loads {
        let spans = count_spans(&checkout, name, &home.join(name))?;
        println!("{name} {:.2} x, in instructions", growth(&spans));
    }
    if names.is_empty() {
        return Ok(());
    }
    let builds = [build_commit(&home, base)?, checkout];
    for name in names {
        let profiles = ["base", "checkout"].map(|build| home.join(name).join(build));
        let [before, after] = thread::scope(|scope| {
            let before = scope.spawn(|| count(&builds[0], name, &profiles[0]));
            let after = count(&builds[1], name, &profiles[1]);
            [before.join().expect("counting does not panic"), after]
        });
        println!("{}", comparison(name, "M instructions", [before? / 1e6, after? / 1e6]));
        let (medians, unit) = time(&builds, name)?;
        println!("{}", comparison(name, &unit, medians));
    }
    println!("The profiles are in {}; callgrind_annotate reads them.", home.display());
    Ok(())
}

/// Builds the `orrery` command of `source`, and returns its path.
fn build(source: &Path, target: &Path) -> Result<PathBuf> {
    let mut cargo = tools::cargo();
    cargo.current_dir(source).args(["build", "--release", "--bin", "orrery", "--target-dir"]);
    run(cargo.arg(target))?;
    Ok(target.join("release").join(tools::executable("orrery")))
}

/// Builds the `orrery` command of a commit, once, and returns its path.
fn build_commit(home: &Path, revision: &str) -> Result<PathBuf> {
    let revision_commit = format!("{revision}^{{commit}}");
    let commit = output(tools::git().args(["rev-parse", "--verify", &revision_commit]))
        .ok_or_else(|| format!("this clone has no commit `{revision}`"))?;
    let program = home.join(tools::executable(&commit));
    if !program.is_file() {
        let source = home.join("source");
        remove_directory(&source)?;
        step(&format!("building {revision} (once)"), || {
            let clone = ["clone", "--quiet", "--shared", "--no-checkout", "."];
            run(tools::git().args(clone).arg(&source))?;
            run(tools::git().current_dir(&source).args(["checkout", "--quiet", &commit]))?;
            copy(&build(&source, &source.join("target"))?, &program)
        })?;
        remove_directory(&source)?;
    }
    Ok(program)
}

/// Returns the instructions of the last span that the benchmark times, and leaves that span's
/// profile in `directory`.
fn count(program: &Path, name: &str, directory: &Path) -> Result<f64> {
    let spans = count_spans(program, name, directory)?;
    copy(&directory.join(format!("part.{}", 2 * spans.len())), &directory.join("profile"))?;
    Ok(spans[spans.len() - 1])
}

/// Returns the instructions of each span that the benchmark times, of which there is at least one.
fn count_spans(program: &Path, name: &str, directory: &Path) -> Result<Vec<f64>> {
    remove_directory(directory)?;
    std::fs::create_dir_all(directory).map_err(with_path(directory))?;
    let mut valgrind = Command::new("valgrind");
    valgrind.current_dir(directory).args(["--quiet", "--tool=callgrind"]);
    valgrind.args(["--callgrind-out-file=part", &format!("--dump-before={CLOCK}")]);
    capture(valgrind.arg(program).args(["bench", name]))?;
    // The clock is read before and after a span, so the odd parts lie between spans.
    let parts = (1..).map(|span| directory.join(format!("part.{}", 2 * span)));
    let count = |part: PathBuf| {
        total(&read(&part)?).ok_or_else(|| format!("{} has no total", part.display()))
    };
    let spans = parts.take_while(|part| part.is_file()).map(count).collect::<Result<Vec<_>>>()?;
    if spans.is_empty() {
        return Err(format!("`{name}` times nothing, so there is nothing to count"));
    }
    Ok(spans)
}

/// Returns the cost of a load's large run, relative to the mean of its usual runs.
fn growth(spans: &[f64]) -> f64 {
    let large = spans.iter().copied().fold(0.0, f64::max);
    large * (spans.len() - 1) as f64 / (spans.iter().sum::<f64>() - large)
}

/// Returns the number of instructions in a Callgrind profile.
fn total(profile: &str) -> Option<f64> {
    profile.lines().find_map(|line| line.strip_prefix("summary: ")?.parse().ok())
}

/// Runs the builds in turn, and returns the median result of each, with the unit.
fn time(builds: &[PathBuf; 2], name: &str) -> Result<([f64; 2], String)> {
    let mut results = [Vec::new(), Vec::new()];
    let mut unit = String::new();
    for _ in 0..WALL_RUNS {
        for (program, results) in builds.iter().zip(&mut results) {
            let printed = capture(Command::new(program).args(["bench", name]))?;
            let (value, its_unit) =
                result(&printed).ok_or_else(|| format!("`{name}` printed no result"))?;
            results.push(value);
            unit = its_unit.to_owned();
        }
    }
    let median = |mut results: Vec<f64>| {
        results.sort_by(f64::total_cmp);
        results[WALL_RUNS / 2]
    };
    Ok((results.map(median), unit))
}

/// Parses the last line of `orrery bench`, `NAME VALUE UNIT`.
fn result(printed: &str) -> Option<(f64, &str)> {
    let mut words = printed.lines().last()?.split(' ').skip(1);
    Some((words.next()?.parse().ok()?, words.next()?))
}

fn comparison(name: &str, unit: &str, [before, after]: [f64; 2]) -> String {
    let digits = if before < 100.0 { 3 } else { 0 };
    let ratio = after / before;
    format!("{name}: base {before:.digits$}, checkout {after:.digits$} {unit}, ratio {ratio:.3}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_profile_gives_its_summary() {
        let profile = "part: 2\nevents: Ir\nsummary: 2105011825\n\nfn=(1) main\n0 12\n";
        assert_eq!(total(profile), Some(2_105_011_825.0));
        assert_eq!(total("events: Ir\n"), None);
    }

    #[test]
    fn growth_compares_the_large_run_with_the_usual_ones() {
        assert_eq!(growth(&[1.0, 3.0, 23.0, 2.0]), 11.5);
    }

    #[test]
    fn results_are_compared_with_the_base() {
        assert_eq!(result("a 1 s\ndeploy-1000 0.840 s\n"), Some((0.84, "s")));
        let line = comparison("deploy-1000", "s", [0.84, 0.42]);
        assert_eq!(line, "deploy-1000: base 0.840, checkout 0.420 s, ratio 0.500");
    }
}
