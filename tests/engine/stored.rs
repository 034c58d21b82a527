//! What a release stored opens whole. The README beside the samples says how each was made.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use orrery::scenario::link;
use orrery_testkit::checkout;
use orrery_view::player::Outcome;
use orrery_view::progress::Progress;

use super::helpers::{run, run_script};

fn samples() -> PathBuf {
    checkout().join("tests/recordings/stored/0.9.2")
}

fn sample(name: &str) -> String {
    fs::read_to_string(samples().join(name)).unwrap()
}

/// Runs `orrery` among the samples, asserts that it succeeds, and returns its output.
fn run_orrery(args: &[&str]) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    let output = command.current_dir(samples()).args(args).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn a_saved_session_has_its_objects_and_files() {
    let mut session = run_script(&sample("cluster.orrery"));
    assert!(run(&mut session, "kubectl get deployment shop").contains(" 2/2 "));
    assert_eq!(run(&mut session, "kubectl get cm one -o name"), "configmap/one\n");
    assert_eq!(run(&mut session, "cat note.txt"), "안녕\n");
}

#[test]
fn a_saved_session_has_its_image_profile() {
    let mut session = run_script(&sample("profile.orrery"));
    assert!(run(&mut session, "kubectl logs shop").contains("shop v1 has started"));
}

#[test]
fn a_tutorial_has_its_cluster() {
    let stored: serde_json::Value = serde_json::from_str(&sample("tutorials.json")).unwrap();
    let script = link::read(stored[0][1]["state"].as_str().unwrap()).unwrap().text;
    let mut session = run_script(&script);
    assert_eq!(run(&mut session, "kubectl get namespace shop -o name"), "namespace/shop\n");
}

#[test]
fn a_progress_file_has_its_outcomes_and_its_exam() {
    let text = sample("orrery-progress.txt");
    let progress = Progress::parse(&text).unwrap();
    assert_eq!(progress.outcomes.get("closed-shop"), Some(&Outcome::Solved));
    assert_eq!(progress.to_text(), text);
}

#[test]
fn a_hand_in_of_a_challenge_keeps_its_grade() {
    let csv = Path::new(env!("CARGO_TARGET_TMPDIR")).join("stored-grades.csv");
    let path = csv.to_str().unwrap();
    run_orrery(&["lesson", "grade", "image-pull", "hand-in.orrery", "--csv", path]);
    assert_eq!(fs::read_to_string(csv).unwrap(), sample("grades.csv"));
}

#[test]
fn settings_accept_each_cause_by_its_name() {
    let output = run_orrery(&["check", "-o", "json"]);
    let report: serde_json::Value = serde_json::from_str(&output).unwrap();
    let accepted = report["accepted"].as_array().unwrap();
    assert!(accepted.iter().any(|it| it["name"] == "single-replica:default/web"), "{output}");
}
