//! `orrery check`: its paths, formats and exit codes, and the cases in `tests/recordings/check`.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::*;
use orrery::api::Value;
use orrery_testkit::recordings;

/// Runs `orrery check` in a directory. Returns its exit code, and stdout followed by stderr.
pub(super) fn check(dir: &Path, args: &str, stdin: &str) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    command.arg("check").args(args.split_whitespace()).current_dir(dir);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(stdin.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    (
        output.status.code().unwrap(),
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
    )
}

pub(super) fn json(dir: &Path, args: &str) -> (i32, Value) {
    let (code, output) = check(dir, args, "");
    let report = output.split_inclusive("\n}\n").next().unwrap_or_default();
    (code, orrery::manifest::parse_json(report).expect(&output))
}

pub(super) fn directory(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("check").join(name);
    _ = fs::remove_dir_all(&dir);
    for (name, text) in files {
        fs::create_dir_all(dir.join(name).parent().unwrap()).unwrap();
        fs::write(dir.join(name), text).unwrap();
    }
    dir
}

fn place(report: &Value) -> (&str, i64) {
    let finding = &report.at("findings").items()[0];
    (finding.at("file").text(), finding.at("line").as_int().unwrap())
}

pub(super) const QUICK: &str = "--only crash --seeds 1 --no-proposals";

#[test]
fn the_exit_code_tells_findings_from_errors() {
    let one = spoiled(&[("replicas: 3", "replicas: 1")]);
    let dir = directory("codes", &[("app/web.yaml", &one), ("app/values.yaml", "a: [")]);
    assert_eq!(check(&dir, &format!("- {QUICK}"), STURDY).0, 0);
    let (code, report) = json(&dir, &format!("app -ojson {QUICK}"));
    assert_eq!((code, place(&report)), (1, ("app/web.yaml", 6)));
    let (code, report) = json(&dir, &format!("app -o json --accept single-replica:web {QUICK}"));
    assert_eq!(
        (code, report.at("findings").items().len(), report.at("accepted").items().len()),
        (0, 0, 1)
    );
    for (args, message) in [
        ("missing.yaml", "missing.yaml: "),
        ("-", "no objects"),
        ("app --skip dran", "invalid value 'dran' for '--skip <NAMES>'"),
        ("app --seeds 0", "from 1 to 100"),
        ("app --startup 9s..1s", "must not exceed"),
        ("app --accept typo", "No finding is called"),
        ("app --workload cart", "no workload `cart`"),
        ("app --accept single-replica:wbe", "no workload `wbe`. It has: web."),
        ("app --exclude wbe", "no workload `wbe`"),
        ("app --exclude web", "Every workload is excluded"),
        ("app --memory 8", "did you mean 8Gi?"),
        ("app --only zone-loss --zones 1", "No chosen disruption applies"),
        ("app --set a=b", "no path is one"),
    ] {
        let (code, output) = check(&dir, args, "");
        assert!(code == 2 && output.contains(message), "{args}: {output}");
    }
}

#[test]
fn the_result_does_not_depend_on_the_number_of_threads() {
    let dir = directory("threads", &[("web.yaml", &spoiled(&[(PRE_STOP, "")]))]);
    let with = |jobs| {
        check(&dir, &format!("web.yaml --only rolling-update --seeds 3 -o json -j {jobs}"), "")
    };
    assert_eq!(with(1), with(3));
}

#[test]
fn markdown_names_the_line_and_a_link_opens_the_run() {
    let dir = directory(
        "formats",
        &[("my web.yaml", &(spoiled(&[("replicas: 3", "replicas: 1")]) + STATELESS))],
    );
    let (_, markdown) =
        check(&dir, ". -o markdown --only crash --seeds 1 --page https://example.org/", "");
    assert!(
        markdown.contains("my web.yaml:6") && markdown.contains("+  replicas: 2"),
        "{markdown}"
    );
    let (code, link) = check(&dir, ". --link web:crash:1 --page https://example.org/", "");
    assert!(code == 0 && markdown.contains(link.trim()), "{link}");
    let script = orrery::scenario::link::read(link.trim().split_once('#').unwrap().1).unwrap();
    assert!(script.text.contains("finish web-") && script.text.contains("\nselect failure "));
}

#[test]
fn a_finding_in_a_kustomization_names_the_file_that_sets_the_field() {
    let overlay = "namePrefix: prod-\nresources: [../base]\npatches: [{path: small.yaml}]\n";
    let patch =
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 1\n";
    let dir = directory(
        "kustomize",
        &[
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", &spoiled(&[(PROBE, "")])),
            ("prod/kustomization.yaml", overlay),
            ("prod/small.yaml", patch),
        ],
    );
    let (_, report) =
        json(&dir, "prod -o json --only rolling-update,drain --seeds 1 --no-proposals");
    let places = report
        .at("findings")
        .items()
        .iter()
        .map(|it| format!("{}:{}", it.at("file").text(), it.at("line").to_json()));
    assert_eq!(places.collect::<Vec<_>>(), ["base/web.yaml:15", "prod/small.yaml:5"]);
}

#[test]
fn a_chart_takes_values_from_files_and_flags() {
    let dir = directory(
        "helm",
        &[
            ("web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
            ("web/values.yaml", "replicas: 3\n"),
            (
                "web/templates/all.yaml",
                &spoiled(&[("replicas: 3", "replicas: {{ .Values.replicas }}")]),
            ),
            ("small.yaml", "replicas: 1\n"),
        ],
    );
    let (code, report) = json(&dir, &format!("web -f small.yaml -o json {QUICK}"));
    assert_eq!((code, place(&report)), (1, ("web/templates/all.yaml", 6)));
    assert_eq!(json(&dir, &format!("web -f small.yaml --set replicas=2 -o json {QUICK}")).0, 0);
}

/// A case's lines `# finds:` and `# clean:` name disruptions that must and must not have a finding.
/// They are model-labelled.
#[test]
fn the_shared_cases_get_their_findings() {
    let dir = recordings("check");
    let files: Vec<_> = fs::read_dir(&dir).unwrap().map(|it| it.unwrap().file_name()).collect();
    assert!(files.len() >= 5);
    for file in files {
        let text = fs::read_to_string(dir.join(&file)).unwrap();
        let named = |key: &str| {
            text.lines().find_map(|it| it.strip_prefix(key)).unwrap().split_whitespace()
        };
        let only = named("# finds:").chain(named("# clean:")).collect::<Vec<_>>().join(",");
        let (code, report) =
            json(&dir, &format!("{} -o json --no-proposals --only {only}", file.display()));
        let found =
            report.at("findings").items().iter().flat_map(|it| it.at("disruptions").items());
        let found: Vec<&str> = found.map(Value::text).collect();
        assert!(named("# finds:").all(|it| found.contains(&it)), "{file:?}: {found:?}");
        assert!(named("# clean:").all(|it| !found.contains(&it)), "{file:?}: {found:?}");
        assert_eq!(code, i32::from(!found.is_empty()), "{file:?}");
    }
}

#[test]
fn a_profile_comes_from_its_flag_or_from_among_the_paths() {
    let profile = "apiVersion: orrery.sim/v1\nkind: ImageProfile\n\
                   images: [{image: acme/web, exists: false}]\n";
    let dir = directory("profile", &[("web.yaml", STURDY), ("images.yaml", profile)]);
    for (paths, expected, text) in [
        ("web.yaml --profile images.yaml", 1, "never-up"),
        (".", 1, "never-up"),
        ("web.yaml --profile web.yaml", 2, "needs a file with kind: ImageProfile"),
    ] {
        let (code, output) = check(&dir, &format!("{paths} {QUICK}"), "");
        assert!(code == expected && output.contains(text), "{paths}: {output}");
    }
}
