//! Plays transcripts recorded on real clusters and compares the output of every command.
//!
//! `tests/known_failures` pins the commands that still differ.
//!
//! A traffic script's `# accept` range runs from half the lowest real count of failures to 1.5
//! times the highest, plus 2 in `tests/recordings/traffic`. The real runs had 25 requests a second.

use std::fs;
use std::path::{Path, PathBuf};

use libtest_mimic::Trial;
use orrery::api::diff;
use orrery::scenario::{self, Action, Script, Transcript, normalise};
use orrery::sim::SharedSort;
use orrery_testkit::known_failures::{self, Differences};
use orrery_testkit::{checkout, recordings, third_party_data};

use crate::helpers::run_script;
use crate::trials::{scripts, stem, test, without_data};

/// The directories whose expectations were recorded from real programs.
const RECORDED: [&str; 6] =
    ["encodings", "found/shell", "kustomize", "masters", "pods", "questions"];
/// The directories whose expectations are model-labelled, from upstream's source, documentation and
/// public reports.
const MODEL_LABELLED: [&str; 11] = [
    "found/app",
    "found/cluster",
    "found/control-plane",
    "found/files",
    "found/images",
    "found/labs",
    "found/load",
    "found/machines",
    "found/masters",
    "found/pods",
    "snapshots",
];
/// The recorded directories that have a floor on their matching lines: a known failure would
/// otherwise hide regressions in the rest of that command's output.
const FLOORS: [(&str, usize); 2] = [("cloud", 1520), ("drills", 1730)];

pub(crate) fn trials() -> Vec<Trial> {
    let mut trials = traffic_trials();
    // Some of kubectl's recordings contain a course's manifests, and are not in the repository.
    let kubectl = third_party_data("kubectl").unwrap_or_else(|| {
        trials.push(without_data("conformance::kubectl/course", "kubectl"));
        recordings("kubectl")
    });
    let others = RECORDED.into_iter().chain(MODEL_LABELLED).map(|kind| (kind, recordings(kind)));
    for (kind, dir) in others.chain([("kubectl", kubectl)]) {
        for file in with_own_scripts(&dir, kind) {
            let name = format!("conformance::{kind}/{}", stem(&file));
            trials.push(test(&name, move || _ = compare(kind, &file)));
        }
    }
    for (kind, floor) in FLOORS {
        trials.push(test(&format!("conformance::{kind}"), move || {
            let files = scripts(&recordings(kind));
            let equal: usize = files.iter().map(|file| compare(kind, file)).sum();
            assert!(equal >= floor, "{equal} lines are as recorded");
        }));
    }
    trials
}

/// Returns the scripts in `dir`, and those of this kind that only the repository has.
fn with_own_scripts(dir: &Path, kind: &str) -> Vec<PathBuf> {
    let mut files = scripts(dir);
    let mut own = scripts(&checkout().join("tests/recordings").join(kind));
    own.retain(|file| files.iter().all(|other| other.file_name() != file.file_name()));
    files.append(&mut own);
    files
}

/// Returns a test for each script that has a line `# accept LOW HIGH`.
fn traffic_trials() -> Vec<Trial> {
    let mut files = scripts(&recordings("traffic"));
    files.extend(scripts(&checkout().join("tests/scenarios")));
    let mut trials = Vec::new();
    for file in files {
        let text = fs::read_to_string(&file).unwrap();
        let Some(range) = text.lines().find_map(|line| line.strip_prefix("# accept ")) else {
            continue;
        };
        let (low, high) = range.split_once(' ').expect("LOW HIGH");
        let low = low.parse().unwrap();
        let high = high.parse().unwrap();
        let name = format!("traffic/{}", stem(&file));
        trials.push(test(&format!("conformance::{name}"), move || {
            compare_failed_requests(&name, &text, low, high);
        }));
    }
    assert!(trials.len() >= 33, "only {} scripts count failed requests", trials.len());
    trials
}

/// Plays a script with five seeds. The median of the number that it prints last must be from `low`
/// to `high`. Where a real cluster lost nothing, no seed may.
fn compare_failed_requests(name: &str, script: &str, low: u32, high: u32) {
    let mut failed = [1, 2, 3, 4, 5].map(|seed| {
        let session = run_script(&script.replace("\nseed 1\n", &format!("\nseed {seed}\n")));
        let screen = session.cluster().terminal().screen();
        screen.output(screen.commands_end() - 1).trim().parse::<u32>().unwrap()
    });
    failed.shared_sort();
    let [_, _, median, _, most] = failed;
    let mut found = Differences::new();
    if median < low || median > high || (high == 0 && most > 0) {
        found.insert(format!("{name} failed"), format!("-[{low}, {high}]\n+{failed:?}"));
    }
    known_failures::check(|case| case == name, found);
}

/// Plays a recording and returns the number of matching lines.
fn compare(kind: &str, file: &Path) -> usize {
    let name = if kind == "kubectl" { stem(file) } else { format!("{kind}/{}", stem(file)) };
    let (script, problems) = Script::parse(&fs::read_to_string(file).unwrap());
    assert_eq!(problems, [], "{name}");
    let transcript = scenario::run(&script);
    let mut found = Differences::new();
    for (command, summary) in transcript.differences() {
        let difference = output_diff(&transcript, command).unwrap_or(summary);
        found.insert(format!("{name} {command}"), difference);
    }
    known_failures::check(|case| case == name, found);
    transcript.lines().0
}

/// Diffs the recorded and actual output of a command, counted from 1, if they differ.
fn output_diff(transcript: &Transcript, command: usize) -> Option<String> {
    let steps = transcript.script.steps.iter().zip(&transcript.played);
    let mut commands = steps.filter_map(|(step, played)| match &step.action {
        Action::Run { expected, .. } if step.line > 0 => Some((expected, &played.output)),
        _ => None,
    });
    let (expected, output) = commands.nth(command.checked_sub(1)?)?;
    let [expected, output] = [expected.as_ref()?, output.as_ref()?].map(|text| normalise(text));
    Some(diff::unified_with_context(&expected, &output, 0)).filter(|diff| !diff.is_empty())
}
