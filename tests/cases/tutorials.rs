//! `orrery tutorial check` as a process. A model wrote the pages and the expectations.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use libtest_mimic::Trial;

use crate::trials::{test, with_data};

const NAMESPACE: &str = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lab\n";

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        with_data("tutorials::the_sites_tutorial_passes", "sites", the_sites_tutorial_passes),
        test("tutorials::problems_have_their_lines", problems_have_their_lines),
        test("tutorials::a_course_keeps_its_cluster", a_course_keeps_its_cluster),
        test("tutorials::local_files_are_supplied", local_files_are_supplied),
        test("tutorials::what_cannot_run_exits_with_2", what_cannot_run_exits_with_2),
    ]
}

fn dir_with(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("tutorials").join(name);
    _ = fs::remove_dir_all(&dir);
    for (name, text) in files {
        let file = dir.join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    dir
}

/// Returns a shell block with its marks. One command makes four lines, of which it is the third.
fn block(marks: &str, commands: &str) -> String {
    format!("<!-- orrery: {marks} -->\n```sh\n{commands}\n```\n")
}

#[track_caller]
fn expect(dir: &Path, args: &str, code: i32, parts: &[&str]) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    command.args(["tutorial", "check"]).args(args.split(' ')).current_dir(dir);
    let output = command.output().unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{args}:\n{printed}");
    for part in parts {
        assert!(printed.contains(part), "{args} lacks {part:?}:\n{printed}");
    }
}

fn the_sites_tutorial_passes(dir: &Path) {
    let parts = ["web scaled", "pod/solo created", "pod/inline created", "11 of 11 blocks passed"];
    expect(dir, "--verbose tutorial.md", 0, &parts);
}

fn problems_have_their_lines() {
    let page = [
        block("", "kubectl get pod absent"),
        block("fails", "kubectl get pod absent"),
        block("fails", "kubectl get nodes"),
        block("fails", "docker run web"),
        block("skip", "kubectl get pod absent"),
        block("", "kubectl describe node <node-name>"),
        block("separate", "kubectl create namespace lab"),
        block("", "kubectl create namespace lab\nmeshctl"),
        "Finish with `kubectl delete ns lab`.\n".to_owned(),
    ];
    let page = format!("\u{feff}{}", page.concat().replace('\n', "\r\n"));
    let parts = [
        "a.md:3: exit code 1: kubectl get pod absent\n    Error from server (NotFound)",
        "a.md:11: the block is marked `fails`, but it succeeded",
        "a.md:15: not simulated: docker run",
        "a.md:23: the reader must fill in <node-name>",
        "a.md:32: warning: taken for output and not run: meshctl",
        "a.md:34: warning: not in a code block, so not run: kubectl delete ns lab",
        "a.md: 3 of 7 blocks passed; the block at line 19 has no Run button",
    ];
    expect(&dir_with("problems", &[("a.md", &page)]), "a.md", 1, &parts);
}

fn a_course_keeps_its_cluster() {
    let first = block("", NAMESPACE);
    let second = block("", "kubectl get node node01\nkubectl get namespace lab");
    let dir = dir_with("course", &[("a.md", &first), ("b.md", &second), ("s.case", "node node01")]);
    expect(&dir, "--setup s.case a.md b.md", 1, &["a.md: 1 of 1", "b.md:4: exit code 1"]);
    expect(&dir, "--setup s.case --course a.md b.md", 0, &["b.md: 1 of 1"]);
}

fn local_files_are_supplied() {
    let page = block("", "kubectl apply -f k8s/ns.yaml")
        + &block("fails", "kubectl create -f https://example.org/main/k8s/ns.yaml");
    let above = block("", "kubectl apply -f https://example.org/main/../ns.yaml");
    let files = [
        ("a.md", page.as_str()),
        ("above.md", &above),
        ("repo/k8s/ns.yaml", NAMESPACE),
        ("ns.yaml", NAMESPACE),
    ];
    let dir = dir_with("supplies", &files);
    let flags = "-v --files repo --download https://example.org/main=repo";
    expect(&dir, "a.md", 1, &["a.md:7: its download is not supplied", "0 of 2"]);
    expect(&dir, &format!("{flags} a.md"), 0, &["namespace/lab created", "AlreadyExists"]);
    expect(&dir, &format!("{flags} above.md"), 1, &["0 of 1"]);
}

fn what_cannot_run_exits_with_2() {
    let files = [
        ("prose.md", "# Only words\n"),
        ("skipped.md", &block("skip", "ls")),
        ("mark.md", &block("fail", "ls")),
        ("setup.md", &(block("", "ls") + &block("setup", "wait soon"))),
        ("good.case", "nodes 1\n"),
        ("bad.case", "nodes 1\nwait soon\n"),
    ];
    let dir = dir_with("errors", &files);
    expect(&dir, "absent.md prose.md", 2, &["absent.md: ", "prose.md: the file has no block"]);
    expect(&dir, "skipped.md", 2, &["skipped.md: the file has no block"]);
    expect(&dir, "mark.md", 2, &["mark.md:3: unknown mark \"fail\""]);
    expect(&dir, "--setup good.case setup.md", 2, &["setup.md:7: "]);
    expect(&dir, "--setup bad.case setup.md", 2, &["bad.case:2: "]);
    expect(&dir, "--download repo setup.md", 2, &["expected URL=PATH"]);
}
