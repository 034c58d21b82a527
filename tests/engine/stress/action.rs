//! The scripts of `action.yml`, on local repositories that have a pull request or a release.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::command::{QUICK, directory};
use super::*;
use orrery::api::Value;
use orrery_testkit::checkout;

const FILE: &str = "my $(app).yaml";

/// Returns a command that has none of this machine's Git settings or GitHub variables.
fn isolated(program: &str, dir: &Path) -> Command {
    let mut command = Command::new(program);
    command.current_dir(dir).env_clear().env("PATH", std::env::var_os("PATH").unwrap());
    command.env("GIT_CONFIG_NOSYSTEM", "1");
    command
}

pub(super) fn git(dir: &Path, args: &str) -> String {
    let args = format!("-c user.name=Test -c user.email=test@example.com {args}");
    let output = isolated("git", dir).args(args.split(' ')).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

/// Returns a shallow clone of the merge of a pull request, as actions/checkout makes it.
fn pull_request(name: &str, old: &str, new: &str) -> PathBuf {
    let dir = directory(name, &[(&format!("origin/{FILE}"), old)]);
    let origin = dir.join("origin");
    for args in ["init -b main", "add .", "commit -m old", "switch -c topic"] {
        git(&origin, args);
    }
    fs::write(origin.join(FILE), new).unwrap();
    for args in ["commit -am new", "switch -c merge main", "merge --no-ff -m merge topic"] {
        git(&origin, args);
    }
    git(&dir, "clone --no-local --depth=1 origin clone");
    dir.join("clone")
}

fn steps() -> Vec<Value> {
    let text = fs::read_to_string(checkout().join("action.yml")).unwrap();
    orrery::manifest::read(&text).0[0].value.at("runs").at("steps").items().to_vec()
}

/// Returns the command of a step, with empty inputs and the runner's files in `temp`.
fn step_command(id: &str, dir: &Path, temp: &Path) -> Command {
    let step = steps().into_iter().find(|it| it.at("id").text() == id).unwrap();
    let mut command = isolated("bash", dir);
    for (name, _) in step.at("env").as_map().unwrap().iter() {
        command.env(name.as_str(), "");
    }
    for name in ["GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"] {
        fs::write(temp.join(name), "").unwrap();
        command.env(name, temp.join(name));
    }
    command.env("GITHUB_ACTION_PATH", checkout()).env("RUNNER_TEMP", temp);
    command.args(["-ec", step.at("run").text()]);
    command
}

struct Outcome {
    code: String,
    summary: String,
    sarif: Option<String>,
}

fn run(clone: &Path, variables: &[(&str, &str)]) -> Outcome {
    let temp = clone.parent().unwrap();
    let origin = temp.join("origin");
    let output = step_command("check", clone, temp)
        .env("GITHUB_EVENT_NAME", "pull_request")
        .env("GITHUB_SHA", git(&origin, "rev-parse merge"))
        .env("BASE_SHA", git(&origin, "rev-parse main"))
        .env("INPUT_COMMAND", env!("CARGO_BIN_EXE_orrery"))
        .env("INPUT_PATHS", format!("{FILE}\n"))
        .env("INPUT_ARGS", QUICK.replace(' ', "\n"))
        .envs(variables.iter().copied())
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let outputs = fs::read_to_string(temp.join("GITHUB_OUTPUT")).unwrap();
    let value = |key: &str| outputs.lines().find_map(|line| line.strip_prefix(key));
    Outcome {
        code: value("exit-code=").unwrap().to_owned(),
        summary: fs::read_to_string(temp.join("GITHUB_STEP_SUMMARY")).unwrap(),
        sarif: value("sarif=").map(|path| fs::read_to_string(path).unwrap()),
    }
}

#[test]
fn no_expression_is_pasted_into_a_script() {
    assert!(steps().iter().all(|it| !it.at("run").text().contains("${{")));
}

#[test]
fn a_harmful_pull_request_gets_a_summary_and_sarif_before_it_fails() {
    let clone = pull_request("action-harm", STURDY, &STURDY.replace("8080", "9090"));
    let outcome = run(&clone, &[]);
    assert_eq!(outcome.code, "1", "{}", outcome.summary);
    assert!(outcome.summary.contains("port-moved"), "{}", outcome.summary);
    assert!(outcome.sarif.unwrap().contains(r#""ruleId": "port-moved""#));
    assert_eq!(git(&clone, "status --porcelain"), "");
}

#[test]
fn an_old_finding_counts_only_without_a_base() {
    let old = spoiled(&[("replicas: 3", "replicas: 1")]);
    let clone = pull_request("action-old", &old, &format!("# A comment\n{old}"));
    assert_eq!(run(&clone, &[("GITHUB_EVENT_NAME", "merge_group")]).code, "0");
    assert_eq!(run(&clone, &[]).code, "0");
    assert_eq!(run(&clone, &[("GITHUB_EVENT_NAME", "push")]).code, "0");
    assert_eq!(run(&clone, &[("GITHUB_EVENT_NAME", "schedule")]).code, "1");
    assert_eq!(run(&clone, &[("INPUT_SINCE", "none")]).code, "1");
}

#[test]
fn a_checkout_of_the_branch_needs_its_history() {
    let clone = pull_request("action-branch", STURDY, &format!("# A comment\n{STURDY}"));
    git(&clone, "fetch --depth=1 origin topic");
    git(&clone, "checkout FETCH_HEAD");
    let outcome = run(&clone, &[]);
    assert_eq!(outcome.code, "2");
    assert!(outcome.summary.contains("fetch-depth: 0") && outcome.sarif.is_none());
    git(&clone, "fetch --unshallow");
    assert_eq!(run(&clone, &[]).code, "0");
}

/// Returns the summary of a run whose command only prints each argument in brackets.
fn arguments(clone: &Path, variables: &[(&str, &str)]) -> String {
    let mock = clone.with_file_name("mock.sh");
    fs::write(&mock, r#"mock() { printf '[%s]' "$@"; }"#).unwrap();
    let mut all = vec![("BASH_ENV", mock.to_str().unwrap()), ("INPUT_COMMAND", "mock")];
    all.extend(variables.iter().copied());
    run(clone, &all).summary
}

#[test]
fn a_push_is_compared_with_the_commit_before_it_or_else_its_parent() {
    let clone = pull_request("action-push", "old", "new");
    let origin = clone.with_file_name("origin");
    let parent = git(&origin, "rev-parse main");
    let topic = git(&origin, "rev-parse topic");
    let zeros = "0".repeat(40);
    let lost = "1".repeat(40);
    let push =
        |before: &str| arguments(&clone, &[("GITHUB_EVENT_NAME", "push"), ("BEFORE_SHA", before)]);
    for (before, since) in [(&topic, &topic), (&zeros, &parent), (&lost, &parent)] {
        let summary = push(before);
        assert!(summary.contains(&format!("[--since={since}]")), "{summary}");
        assert_eq!(summary.contains("could not be fetched"), *before == lost);
        git(&clone, &format!("cat-file -e {since}"));
    }
    git(&clone, &format!("checkout {parent}"));
    assert!(push(&zeros).starts_with("[check][--only]"), "a root commit has no old version");
}

#[test]
fn without_paths_the_command_gets_none() {
    let clone = pull_request("action-paths", "old", "new");
    assert!(arguments(&clone, &[("INPUT_PATHS", "")]).ends_with("[--]"));
}

#[test]
fn only_a_line_that_starts_with_a_flag_and_a_space_is_split() {
    let clone = pull_request("action-args", "old", "new");
    for (args, expected) in [
        ("--fail-on error", "[--fail-on][error]"),
        ("-n shop  --set 'a=b c'", "[-n][shop][--set][a=b c]"),
        ("--accept * --set a=$PATH", "[--accept][*][--set][a=$PATH]"),
        ("--set=a=b c\n\n--keep-alive\n", "[--set=a=b c][--keep-alive]"),
        ("--set\na=it's b", "[--set][a=it's b]"),
    ] {
        let summary = arguments(&clone, &[("INPUT_SINCE", "none"), ("INPUT_ARGS", args)]);
        assert!(summary.starts_with(&format!("[check]{expected}[--output")), "{summary}");
    }
    let outcome = run(&clone, &[("INPUT_ARGS", "--set 'a=b")]);
    assert_eq!(outcome.code, "2");
    assert!(outcome.summary.contains("'args' has an unmatched quote"), "{}", outcome.summary);
}

const TAG: &str = concat!("v", env!("CARGO_PKG_VERSION"));
const ARCHIVE: &str = "orrery-linux-x86_64.tar.gz";

fn assets(origin: &Path) -> PathBuf {
    origin.join("releases/download").join(TAG)
}

/// Returns a repository with a release at GitHub's paths, and one commit after the release's tag.
fn released(name: &str) -> PathBuf {
    let program = format!("origin/releases/download/{TAG}/orrery");
    let origin = directory(name, &[(&program, "the command")]).join("origin");
    git(&origin, "init -b main");
    git(&origin, "commit --allow-empty -m release");
    git(&origin, &format!("tag -m release {TAG}"));
    git(&origin, "commit --allow-empty -m later");
    let pack = format!(
        "tar -czf {ARCHIVE} orrery; (sha256sum orrery* || shasum -a 256 orrery*) > SHA256SUMS"
    );
    let output = isolated("bash", &assets(&origin)).arg("-ec").arg(pack).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    origin
}

#[derive(Debug, PartialEq)]
enum Installation {
    Downloaded,
    NeedsBuild,
    WrongChecksum,
}

fn install(origin: &Path, action_ref: &str, arch: &str) -> Installation {
    let temp = origin.parent().unwrap();
    _ = fs::remove_dir_all(temp.join("orrery"));
    let output = step_command("install", temp, temp)
        .env("GITHUB_SERVER_URL", format!("file://{}", temp.display()).replace(' ', "%20"))
        .env("ACTION_REPOSITORY", "origin")
        .env("ACTION_REF", action_ref)
        .env("RUNNER_OS", "Linux")
        .env("RUNNER_ARCH", arch)
        .output()
        .unwrap();
    let outputs = fs::read_to_string(temp.join("GITHUB_OUTPUT")).unwrap();
    let is_installed = temp.join("orrery/bin/orrery").exists();
    match (output.status.success(), is_installed, outputs.as_str()) {
        (true, true, "") => Installation::Downloaded,
        (true, false, "build=true\n") => Installation::NeedsBuild,
        (false, false, "") if output.stdout.starts_with(b"::error::") => {
            Installation::WrongChecksum
        }
        _ => panic!("{output:?}"),
    }
}

#[test]
fn a_release_is_downloaded_only_for_its_tag_or_its_commit() {
    let origin = released("action-release");
    let tagged = git(&origin, "rev-parse HEAD^");
    let later = git(&origin, "rev-parse HEAD");
    assert_eq!(install(&origin, TAG, "X64"), Installation::Downloaded);
    assert_eq!(install(&origin, &tagged, "X64"), Installation::Downloaded);
    for other in [later.as_str(), "main", "v0.0.1", ""] {
        assert_eq!(install(&origin, other, "X64"), Installation::NeedsBuild, "{other}");
    }
    // A lightweight tag replaces the annotated one.
    git(&origin, &format!("tag -f {TAG} {tagged}"));
    assert_eq!(install(&origin, &tagged, "X64"), Installation::Downloaded);
}

#[test]
fn a_release_without_the_archive_or_the_checksums_needs_a_build() {
    let origin = released("action-missing");
    assert_eq!(install(&origin, TAG, "ARM64"), Installation::NeedsBuild);
    assert_eq!(install(&origin, TAG, "X86"), Installation::NeedsBuild);
    fs::remove_file(assets(&origin).join("SHA256SUMS")).unwrap();
    assert_eq!(install(&origin, TAG, "X64"), Installation::NeedsBuild);
}

#[test]
fn a_wrong_checksum_fails_and_installs_nothing() {
    let origin = released("action-checksum");
    for sums in [format!("{}  {ARCHIVE}\n", "0".repeat(64)), String::new()] {
        fs::write(assets(&origin).join("SHA256SUMS"), sums).unwrap();
        assert_eq!(install(&origin, TAG, "X64"), Installation::WrongChecksum);
    }
}
