//! Plays transcripts recorded on real clusters and compares the output of every command.
//!
//! `tests/known_failures` pins the commands that still differ.

use std::fs;
use std::path::PathBuf;

use orrery::api::diff;
use orrery::scenario::{self, Action, Script, Transcript, normalise};

use super::known_failures::{self, Differences};
use super::player::{played, run};
use orrery::sim::SharedSort;
use orrery_testkit::recordings;

#[test]
fn recorded_commands_print_what_they_printed() {
    compare("kubectl");
}

#[test]
fn recorded_kustomizations_come_to_the_same() {
    compare("kustomize");
}

#[test]
fn recorded_pods_live_as_they_did() {
    compare("pods");
}

#[test]
fn learners_get_the_right_answers() {
    compare("questions");
}

/// Also sets a floor on matching lines: a known failure would otherwise hide regressions in the
/// rest of that command's output.
#[test]
fn machines_break_and_mend_as_they_did() {
    let equal = compare("drills");
    assert!(equal >= 1730, "{equal} lines are as recorded");
}

#[test]
fn clouds_disks_and_metrics_do_as_they_did() {
    let equal = compare("cloud");
    assert!(equal >= 1520, "{equal} lines are as recorded");
}

#[test]
fn kubeadm_writes_and_says_what_it_did() {
    let recorded = |name: &str| fs::read_to_string(recordings("kubeadm").join(name)).expect(name);
    // Strips tokens, keys, hashes and durations, and the phase that only some runs have.
    let steady = |text: &str| -> Vec<String> {
        let marks = ["healthy after", "token", "certificate-key "];
        let cut = |line: &str| {
            marks
                .iter()
                .fold(line, |line, mark| line.split(mark).next().unwrap_or_default())
                .to_owned()
        };
        let lines = text
            .lines()
            .map(str::trim_end)
            .filter(|line| line.contains(' ') && !line.starts_with("[kubelet-finalize]"));
        lines.map(cut).collect()
    };
    let (mut one, mut three) =
        (played("cluster empty\nmaster master-1"), played("cluster empty cni=yes\nmasters 3"));
    assert_eq!(
        steady(&run(&mut one, "ssh master-1 kubeadm init")),
        steady(&recorded("one/kubeadm-init.txt"))
    );
    let said = run(&mut three, "ssh master-1 kubeadm init --upload-certs");
    assert_eq!(steady(&said), steady(&recorded("kubeadm-init-upload-certs.txt")));
    let join = said
        .split("\n\n")
        .find(|part| part.contains("--control-plane"))
        .unwrap()
        .replace("\\\n\t", "");
    for master in ["master-2", "master-3"] {
        let said = run(&mut three, &format!("sleep 20; ssh {master} {join}"));
        assert!(said.contains("a new control plane instance was created"), "{said}");
    }
    for name in orrery::machines::launch::PROGRAMS {
        let cat = |host| format!("ssh {host} cat /etc/kubernetes/manifests/{name}.yaml");
        assert_eq!(run(&mut one, &cat("master-1")), recorded(&format!("one/{name}.yaml")));
        assert_eq!(run(&mut three, &cat("master-3")), recorded(&format!("third/{name}.yaml")));
    }
    let both = recorded("one/kubelet-config.yaml") + &recorded("one/instance-config.yaml");
    assert_eq!(run(&mut one, "ssh master-1 cat /var/lib/kubelet/{,instance-}config.yaml"), both);
}

/// Returns the sorted `.case` files in the recordings directory `kind`.
fn files(kind: &str) -> Vec<PathBuf> {
    let folder = recordings(kind);
    let files = fs::read_dir(&folder).expect("the recordings can be listed");
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("readable").path()).collect();
    files.retain(|file| file.extension().is_some_and(|end| end == "case"));
    files.shared_sort();
    assert!(!files.is_empty(), "no recordings in {}", folder.display());
    files
}

/// Plays all recordings of a directory and returns the number of matching lines.
fn compare(kind: &str) -> usize {
    let (mut found, mut cases, mut equal) = (Differences::new(), Vec::new(), 0);
    for file in files(kind) {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let name = if kind == "kubectl" { name } else { format!("{kind}/{name}") };
        let text = fs::read_to_string(&file).expect("recordings are text");
        let (script, problems) = Script::parse(&text);
        assert_eq!(problems, [], "{name}");
        let transcript = scenario::run(&script);
        equal += transcript.lines().0;
        for (command, summary) in transcript.differences() {
            let difference = output_diff(&transcript, command).unwrap_or(summary);
            found.insert(format!("{name} {command}"), difference);
        }
        cases.push(name);
    }
    known_failures::check(|case| cases.iter().any(|played| played == case), found);
    equal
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
