//! What recordings of the real kubectl say, compared with what ours prints.
//!
//! `tests/known_failures` lists what differs still; an entry that has come right must go.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use orrery::scenario::{self, Script};

use super::player::{played, run};
use orrery::sim::SharedSort;
use orrery_testkit::recordings;

/// The commands that are known to differ: of each case, their numbers with the reasons.
fn known_failures() -> BTreeMap<String, BTreeMap<usize, String>> {
    let text = include_str!("../known_failures");
    let mut known: BTreeMap<String, BTreeMap<usize, String>> = BTreeMap::new();
    let is_ours =
        |line: &&str| !line.is_empty() && !line.starts_with('#') && !line.starts_with("manifest:");
    for line in text.lines().filter(is_ours) {
        let mut words = line.splitn(3, ' ');
        let mut word = || words.next().unwrap_or_else(|| panic!("CASE COMMAND REASON: {line}"));
        let (case, command, reason) = (word(), word(), word());
        let command = command.parse().unwrap_or_else(|_| panic!("no number: {line}"));
        known.entry(case.to_owned()).or_default().insert(command, reason.to_owned());
    }
    known
}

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

/// Plays all recordings of a folder; how many of their lines are equal.
fn compare(kind: &str) -> usize {
    let (known, mut equal) = (known_failures(), 0);
    let mut wrong = Vec::new();
    for file in files(kind) {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let name = if kind == "kubectl" { name } else { format!("{kind}/{name}") };
        let text = fs::read_to_string(&file).expect("recordings are text");
        let (script, problems) = Script::parse(&text);
        assert_eq!(problems, [], "{name}");
        let transcript = scenario::run(&script);
        equal += transcript.lines().0;
        let none = BTreeMap::new();
        let known = known.get(&name).unwrap_or(&none);
        let found: BTreeMap<usize, String> = transcript.differences().collect();
        let new = found.iter().filter(|(command, _)| !known.contains_key(command));
        wrong.extend(new.map(|(command, text)| format!("{name} {command}, {text}")));
        let gone = known.keys().filter(|command| !found.contains_key(command));
        wrong.extend(gone.map(|command| {
            format!("{name} {command} is as recorded now: take it out of tests/known_failures")
        }));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    equal
}
