//! `orrery tutorial check` as a process. A model wrote the pages and the expectations.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use libtest_mimic::Trial;

use crate::trials::{test, with_data};

const NAMESPACE: &str = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lab\n";

pub(crate) fn trials() -> Vec<Trial> {
    let mut trials = vec![
        with_data("tutorials::the_sites_tutorial_passes", "sites", the_sites_tutorial_passes),
        test("tutorials::problems_have_their_lines", problems_have_their_lines),
        test("tutorials::a_course_keeps_its_cluster", a_course_keeps_its_cluster),
        test("tutorials::local_files_are_supplied", local_files_are_supplied),
        test("tutorials::the_repository_is_read_on_demand", the_repository_is_read_on_demand),
        test("tutorials::nothing_else_is_read", nothing_else_is_read),
        test("tutorials::a_command_reads_a_limited_number", a_command_reads_a_limited_number),
        test("tutorials::printed_outputs_are_the_test", printed_outputs_are_the_test),
        test("tutorials::marks_say_when_and_where", marks_say_when_and_where),
        test("tutorials::remedies_become_a_set_up", remedies_become_a_set_up),
        test("tutorials::mistakes_get_no_remedy", mistakes_get_no_remedy),
        test("tutorials::what_cannot_run_exits_with_2", what_cannot_run_exits_with_2),
        with_data("tutorials::both_formats_of_labs_run_whole", "labs", both_formats_run_whole),
        test("tutorials::reported_pages_are_read_rightly", reported_pages_are_read_rightly),
        test("tutorials::a_lab_says_why_it_is_not_whole", a_lab_says_why_it_is_not_whole),
    ];
    if std::env::var_os("ORRERY_ALL").is_some() {
        trials.push(with_data("tutorials::official_pages_pass", "tutorials", official_pages_pass));
    }
    trials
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

/// Returns a command's block, and that of the output which the page shows for it.
fn with_output(command: &str, output: &str) -> String {
    format!("{}```\n{output}\n```\n", block("", command))
}

/// Each page of kubernetes.io keeps at least the passing blocks that `official.tsv` lists.
fn official_pages_pass(dir: &Path) {
    let addresses = [
        "k8s.io/examples",
        "kubernetes.io/examples",
        "raw.githubusercontent.com/kubernetes/website/main/content/en/examples",
    ];
    let mut lost = Vec::new();
    for row in include_str!("../tutorials/official.tsv").lines().skip(1) {
        let (page, expected) = row.split_once('\t').unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
        command.args(["tutorial", "check", &format!("en/{page}.md")]);
        command.args(addresses.map(|it| format!("--download=https://{it}=examples")));
        let output = command.current_dir(dir.join("kubernetes.io")).output().unwrap();
        let printed = String::from_utf8(output.stdout).unwrap();
        let summary = printed.lines().last().unwrap_or_default();
        let passed = summary.split(' ').nth(1).and_then(|it| it.parse::<usize>().ok());
        if passed < Some(expected.parse().unwrap()) {
            lost.push(format!("{page} had {expected}: {summary}"));
        }
    }
    assert!(lost.is_empty(), "{lost:#?}");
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
        block("", "kubectl describe secret <your-secret>"),
        block("separate", "kubectl create namespace lab"),
        block("", "kubectl create namespace lab\nmeshctl"),
        "Finish with `kubectl delete ns lab`.\n".to_owned(),
    ];
    let page = format!("\u{feff}{}", page.concat().replace('\n', "\r\n"));
    let parts = [
        "a.md:3: exit code 1: kubectl get pod absent\n    Error from server (NotFound)",
        "a.md:11: the block is marked `fails`, but it succeeded",
        "a.md:15: not simulated: docker run",
        "a.md:23: the reader must fill in <your-secret>",
        "a.md:32: warning: taken for output and not run: meshctl",
        "a.md:34: warning: not in a code block, so not run: kubectl delete ns lab",
        "a.md: 3 of 7 blocks passed; 1 left to the reader; the block at line 19 has no Run button",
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
    expect(&dir, "a.md", 1, &["a.md:7: its download is not supplied", "1 left to the reader"]);
    expect(&dir, &format!("{flags} a.md"), 0, &["namespace/lab created", "AlreadyExists"]);
    expect(&dir, &format!("{flags} above.md"), 1, &["0 of 1"]);
}

fn config_map(name: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n")
}

fn the_repository_is_read_on_demand() {
    let page = [
        block("", "kubectl apply -f beside.yaml -f ../above.yaml"),
        block("", "kubectl apply -f many/"),
        block("", "cd overlay\nkubectl apply -k ."),
    ];
    let files = [
        (".git/HEAD", ""),
        ("above.yaml", &config_map("above")),
        ("lab/a.md", &page.concat()),
        ("lab/beside.yaml", &config_map("beside")),
        ("lab/many/one.yaml", &config_map("one")),
        ("lab/many/two.yaml", &config_map("two")),
        ("lab/overlay/kustomization.yaml", "namePrefix: dev-\nresources: [../base]\n"),
        ("lab/base/kustomization.yaml", "resources: [map.yaml]\n"),
        ("lab/base/map.yaml", &config_map("base")),
    ];
    let parts = ["/beside created", "/above created", "/two created", "/dev-base created"];
    expect(&dir_with("on-demand", &files), "-v lab/a.md", 0, &parts);
}

fn nothing_else_is_read() {
    let paths = ["../outside.txt", ".git/config", "ignored.txt", "link.txt", "linked/outside.txt"];
    let refused = paths.map(|path| block("fails", &format!("cat {path}")));
    let page = refused.concat() + &block("", "cat tracked.txt");
    let files = [
        ("outside.txt", "private"),
        ("repo/.git/config", "private"),
        ("repo/.gitignore", "ignored.txt\n"),
        ("repo/ignored.txt", "private"),
        ("repo/tracked.txt", "public\n"),
        ("repo/a.md", &page),
    ];
    let dir = dir_with("private", &files);
    #[cfg(unix)]
    for (link, target) in [("repo/link.txt", "../outside.txt"), ("repo/linked", "..")] {
        std::os::unix::fs::symlink(target, dir.join(link)).unwrap();
    }
    expect(&dir, "-v repo/a.md", 0, &["    public\n", "6 of 6 blocks passed"]);
}

fn a_command_reads_a_limited_number() {
    let names: Vec<String> = (100..400).map(|number| format!("many/{number}.txt")).collect();
    let page = block("", "cat many/*.txt | wc -l");
    let mut files: Vec<_> = names.iter().map(|name| (name.as_str(), "line\n")).collect();
    files.push(("a.md", &page));
    expect(&dir_with("limit", &files), "-v a.md", 1, &["    200\n", "has left out some"]);
}

fn printed_outputs_are_the_test() {
    let table = |row: &str| format!("NAME READY STATUS RESTARTS AGE\n{row}");
    let page = [
        block("", "kubectl run web --image=nginx:1.28\nkubectl run typo --image=nginx:1.288"),
        with_output("kubectl get pod web", &table("web 1/1 Running 0 3d")),
        with_output("kubectl get pod typo", &table("typo 1/1 Running 0 3d")),
        with_output("kubectl get pod a", "Error from server (NotFound): pods \"a\" not found"),
        with_output("kubectl get ns default -o name", "namespace/other"),
        block("", "kubectl create deployment shop --imag=nginx"),
        block("", "kubectl scale deployment shop --replicas=2"),
    ];
    let parts = [
        "the output contradicts the page: kubectl get pod typo",
        "The page shows typo Running, but this cluster has typo",
        "warning: the output lacks what the page shows: namespace/other",
        "exit code 1, as a consequence of line",
        "4 of 7 blocks passed; 1 failed as a consequence",
    ];
    expect(&dir_with("outputs", &[("a.md", &page.concat())]), "a.md", 1, &parts);
}

fn marks_say_when_and_where() {
    let page = [
        block("on=node-2", "hostname"),
        block("", "kubectl run nap --image=busybox:1.37 --restart=Never -- sleep 240"),
        block("wait=5m", "kubectl get pod nap"),
        block("", "while true; do echo line >> loop.txt; sleep 1; done"),
        block("stop", "rm loop.txt"),
        block("wait=5s fails", "cat loop.txt"),
        block("", "kubectl run slow --image=busybox:1.37 -- sleep 600"),
        block("", "kubectl delete pod slow"),
        with_output("kubectl get pod slow", "NAME READY STATUS\nslow 1/1 Terminating"),
    ];
    let dir = dir_with("marks", &[("a.md", &page.concat())]);
    expect(&dir, "-v a.md", 0, &["    node-2\n", " Completed ", " Terminating ", "9 of 9 blocks"]);
}

fn remedies_become_a_set_up() {
    let page = block("", "kubectl -n lab create configmap a") + &block("", "kubectl top nodes");
    let dir = dir_with("remedies", &[(".git/HEAD", ""), ("a.md", &page), ("ns.yaml", NAMESPACE)]);
    let parts =
        ["remedy: Orrery first ran: kubectl create namespace lab", "2 of them with a remedy"];
    expect(&dir, "--write-setup s.case a.md", 0, &parts);
    expect(&dir, "--setup s.case a.md", 0, &["2 of 2 blocks passed\n"]);
}

fn mistakes_get_no_remedy() {
    let page = [
        block("", "kubectl -n nowhere create configmap a"),
        block("", "kubectl apply -f nss.yaml"),
        block("", "kubectl cordon node-1\nkubectl cordon node-11"),
    ];
    let files = [(".git/HEAD", ""), ("a.md", &page.concat()), ("ns.yaml", NAMESPACE)];
    expect(&dir_with("mistakes", &files), "a.md", 1, &["0 of 3 blocks passed\n"]);
}

fn what_cannot_run_exits_with_2() {
    let files = [
        ("prose.md", "# Only words\n"),
        ("long.md", &"words ".repeat(200_000)),
        ("skipped.md", &block("skip", "ls")),
        ("mark.md", &block("fail", "ls")),
        ("setup.md", &(block("", "ls") + &block("setup", "wait soon"))),
        ("good.case", "nodes 1\n"),
        ("bad.case", "nodes 1\nwait soon\n"),
    ];
    let dir = dir_with("errors", &files);
    expect(&dir, "absent.md prose.md", 2, &["absent.md: ", "prose.md: the file has no block"]);
    expect(&dir, "long.md", 2, &["long.md: a page can have at most 1 MiB"]);
    expect(&dir, "skipped.md", 2, &["skipped.md: the file has no block"]);
    expect(&dir, "mark.md", 2, &["mark.md:3: unknown mark \"fail\""]);
    expect(&dir, "--setup good.case setup.md", 2, &["setup.md:7: "]);
    expect(&dir, "--setup bad.case setup.md", 2, &["bad.case:2: "]);
    expect(&dir, "--download repo setup.md", 2, &["expected URL=PATH"]);
}

fn both_formats_run_whole(dir: &Path) {
    let summary = "ran whole; 2 of 2 checks passed, 0 of them before their step";
    expect(dir, "cases/scenario-a", 0, &[summary]);
    expect(dir, "cases/scenario-b/index.json", 0, &[summary, "the nearest cluster: killercoda-2"]);
}

fn a_lab_says_why_it_is_not_whole() {
    let index = r#"{"backend": {"imageid": "kubernetes-kubeadm-1node"}, "details": {
        "intro": {"background": "setup.sh", "foreground": "wait.sh"},
        "steps": [{"text": "step.md", "verify": "check.sh"}]}}"#;
    let solution = "`kubectl create namespace lab`{{exec}}";
    let check = "kubectl get namespace lab";
    let pod = "kubectl run web --image=nginx; kubectl wait --for=condition=Ready pod/web";
    let serving = "timeout 5 kubectl port-forward pod/web 8080:80; exit 4";
    for (setup, step, check, expected) in [
        ("set -e; wget https://example.org/a.tgz", solution, check, "lab: needs the internet"),
        ("true", "Create it. `kubectl get ns`{{exec}}", check, "lab: needs the reader"),
        ("true", solution, "python3 check.py; exit 0", "lab: not simulated; 0 of 1"),
        ("true", solution, "/usr/bin/python3 check.py", "lab: not simulated; 0 of 1"),
        ("true", solution, "kubectl get namespace other", "lab: failed"),
        (pod, solution, serving, "Not yet. The check says:"),
        ("exit 3", solution, check, "A set-up script ended with exit code 3."),
    ] {
        let setup = format!("{setup}\ntouch /tmp/ready");
        let files = [
            ("lab/index.json", index),
            ("lab/setup.sh", &setup),
            ("lab/wait.sh", "until [ -f /tmp/ready ]; do sleep 1; done"),
            ("lab/step.md", step),
            ("lab/check.sh", check),
        ];
        expect(&dir_with("lab", &files), "lab", 1, &[expected]);
    }
}

fn reported_pages_are_read_rightly() {
    let restarts = block("", "kubectl run brief --image=busybox:1.37 -- sleep 20")
        + &with_output(
            "kubectl get pod brief",
            "NAME READY STATUS RESTARTS AGE\nbrief 1/1 Running 1 1m",
        );
    let excerpt = "Add this to `lab.yaml`:\n\n```yaml\ndata: {b: two}\n```\n".to_owned()
        + &block("", "kubectl apply -f lab.yaml -o jsonpath='{.metadata.name} {.data.b}'");
    let far_name = block("", "cat other.yaml || true")
        + &format!("## Next\n\n```yaml\n{NAMESPACE}```\n")
        + &block("", "test ! -e other.yaml");
    let files = [
        ("restarts.md", restarts.as_str()),
        ("excerpt.md", &excerpt),
        ("start/lab.yaml", &config_map("lab")),
        ("far.md", &far_name),
        ("flag.md", &block("", "kubectl run web --image=nginx --generator=run-pod/v1")),
        ("html.md", "Type:\n\n    $ cat > a <<EOF\n    <div>\n    EOF\n    $ grep -x '<div>' a\n"),
    ];
    let dir = dir_with("reported", &files);
    expect(&dir, "-v restarts.md", 0, &["Running   1 ("]);
    expect(&dir, "-v excerpt.md", 0, &["lab two"]);
    expect(&dir, "far.md html.md", 0, &["3 of 3", "1 of 1"]);
    expect(&dir, "flag.md", 1, &["no flag --generator. An older kubectl may have had it."]);
}
