//! The main step of `action.yml`, on clones of a local repository that has a pull request.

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

struct Outcome {
    code: String,
    summary: String,
    sarif: Option<String>,
}

fn run(clone: &Path, variables: &[(&str, &str)]) -> Outcome {
    let temp = clone.parent().unwrap();
    let origin = temp.join("origin");
    let step = steps().into_iter().find(|it| it.at("id").text() == "check").unwrap();
    let mut command = isolated("bash", clone);
    for (name, _) in step.at("env").as_map().unwrap().iter() {
        command.env(name.as_str(), "");
    }
    for name in ["GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"] {
        fs::write(temp.join(name), "").unwrap();
        command.env(name, temp.join(name));
    }
    command
        .env("GITHUB_ACTION_PATH", checkout())
        .env("GITHUB_EVENT_NAME", "pull_request")
        .env("GITHUB_SHA", git(&origin, "rev-parse merge"))
        .env("RUNNER_TEMP", temp)
        .env("BASE_SHA", git(&origin, "rev-parse main"))
        .env("INPUT_COMMAND", env!("CARGO_BIN_EXE_orrery"))
        .env("INPUT_PATHS", format!("{FILE}\n"))
        .env("INPUT_ARGS", QUICK.replace(' ', "\n"))
        .envs(variables.iter().copied());
    let output = command.args(["-ec", step.at("run").text()]).output().unwrap();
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
    assert_eq!(run(&clone, &[("GITHUB_EVENT_NAME", "push")]).code, "1");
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
