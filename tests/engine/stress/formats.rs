//! The formats of a report: text, Markdown, SARIF and JSON.

use std::fs;
use std::process::Command;

use super::command::{QUICK, check, directory};
use super::*;
use orrery::stress::{json, markdown, sarif, text};
use pulldown_cmark::{Event, Parser, Tag};
use serde_json::{Value, json};

fn single() -> String {
    spoiled(&[("replicas: 3", "replicas: 1")])
}

fn two_workloads() -> String {
    format!("{}---\n{}", single(), single().replace("web", "cart"))
}

fn with_proposal() -> Report {
    play(&(single() + STATELESS), options(&[Disruption::Crash], 1)).report(Lang::En)
}

#[test]
fn a_clean_result_takes_five_lines_and_verbose_adds_the_marks() {
    let dir = directory("clean-text", &[("web.yaml", STURDY)]);
    let expected = "\
Stress test: no findings in these runs
No change was tested. To test one, add --from OLD or --since GIT_REF.
Orrery simulated 1 run of 1 workload, and assumed how your app behaves.
In 1 run, some requests failed as they would with any manifest.
--verbose shows the runs and the assumptions.
";
    assert_eq!(check(&dir, &format!("web.yaml {QUICK}"), "").1, expected);
    assert!(check(&dir, &format!("web.yaml --verbose {QUICK}"), "").1.contains("\n  web  u  "));
}

#[test]
fn findings_come_first_with_their_lines_and_one_explanation() {
    let dir = directory("findings-text", &[("web.yaml", &(two_workloads() + STATELESS))]);
    let (_, text) = check(&dir, "web.yaml --only crash --seeds 1 --verbose", "");
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines[0], "Stress test: 2 findings (2 warnings), none broken");
    assert!(lines[10].starts_with("warning[single-replica:"), "{text}");
    assert_eq!(lines[11], " --> web.yaml:6");
    assert!(text.contains("5 | spec:\n6 |   replicas: 1\n  |   ^^^^^^^^^^^\n"), "{text}");
    let (_, text) = check(&dir, "web.yaml --only crash --seeds 1 -o markdown", "");
    for once in ["Once the one pod", "+  replicas: 2", "The same as for `web`, above."] {
        assert_eq!(text.matches(once).count(), 1, "{once}: {text}");
    }
}

#[test]
fn each_format_has_the_steps_of_a_change_and_its_rollback() {
    let new = STURDY.replace("8080", "9090");
    let dir = directory("change-text", &[("old.yaml", STURDY), ("new.yaml", &new)]);
    for (format, step) in
        [("text", "Step 1"), ("markdown", "Step 1"), ("sarif", "Step 1"), ("json", "\"files\"")]
    {
        let args = format!("new.yaml --from old.yaml --only crash --seeds 1 -o {format}");
        let (_, output) = check(&dir, &args, "");
        for expected in ["port-moved:default/web", "A rollback", "9090", step] {
            assert!(output.contains(expected), "{expected}: {output}");
        }
        assert!(!output.contains("No change was tested"), "{output}");
    }
}

#[test]
fn the_report_in_the_manual_is_real() {
    let args = "examples/fragile.yaml --only rolling-update --seeds 5";
    let checkout = orrery_testkit::checkout();
    let (_, output) = check(&checkout, args, "");
    let page = fs::read_to_string(checkout.join("docs/check/stress-test.md")).unwrap();
    assert!(page.contains(&format!("$ orrery check {args}\n{output}```")), "{output}");
}

#[test]
fn source_lines_show_no_value_of_a_variable() {
    let env = "        env: [{name: LOGIN, value: swordfish}]\n        image:";
    let manifest = spoiled(&[(PRE_STOP, ""), ("        image:", env)]);
    let report = report(&manifest, &[Disruption::RollingUpdate], 1);
    let finding = &report.findings[0];
    assert_eq!(finding.excerpt.as_ref().unwrap().lines[1].trim(), "env: [{name: LOGIN, value: …");
    assert!(finding.drawn.ends_with("learns after 2 s, plus up to 1 s in kube-proxy."));
}

#[test]
fn sarif_has_what_github_requires_and_paths_from_the_root() {
    let dir = directory("sarif", &[(".git/HEAD", ""), ("app/my web.yaml", &two_workloads())]);
    check(&dir.join("app"), &format!(". --sarif-file ../out.sarif {QUICK}"), "");
    let log: Value = serde_json::from_slice(&fs::read(dir.join("out.sarif")).unwrap()).unwrap();
    let rule = &log["runs"][0]["tool"]["driver"]["rules"][0];
    assert_eq!(rule["id"], "single-replica");
    for field in ["shortDescription", "fullDescription", "help"] {
        assert!((1..=1024).contains(&rule[field]["text"].as_str().unwrap().len()), "{field}");
    }
    let results = &log["runs"][0]["results"];
    let location = json!({
        "artifactLocation": {"uri": "app/my%20web.yaml"},
        "region": {"startLine": 6, "startColumn": 3, "endLine": 6, "endColumn": REPLICAS.len()},
    });
    assert_eq!(results[0]["locations"][0]["physicalLocation"], location);
    let hash = |at: usize| &results[at]["partialFingerprints"]["primaryLocationLineHash"];
    assert_ne!(hash(0).as_str().unwrap(), hash(1).as_str().unwrap());
}

#[test]
fn json_keeps_its_released_fields() {
    let report: Value = serde_json::from_str(&json(&with_proposal(), &|_| None)).unwrap();
    for (path, fields) in [
        ("", "accepted added linkNotice notCovered notTested setup summary version"),
        ("/assumptions", "delayMs keepAlive requestCpuMicroseconds requestMs"),
        ("/assumptions", "requestsPerSecond sigterm startupMs"),
        ("/rows/0", "disruption remark tested verdict workload"),
        ("/rows/0/runs/0", "failed mark outageMs"),
        ("/findings/0", "advice cause disruptions evidence explanation file line number"),
        ("/findings/0", "rendered runs severity title workload"),
        ("/findings/0/worst", "assumed disruption link seed"),
        ("/findings/0/proposal", "also cost diff effect file line remains rows runs summary"),
    ] {
        for field in fields.split(' ') {
            assert!(report.pointer(&format!("{path}/{field}")).is_some(), "{path}/{field}");
        }
    }
}

#[test]
fn markdown_fits_a_comment() {
    let mut report = with_proposal();
    let long = markdown(&report, Lang::En, &|_| Some("a".repeat(200_000)));
    assert!(long.contains("`--link web:crash:1`") && !long.contains("was cut"), "{long}");
    report.findings = vec![report.findings[0].clone(); 1_000];
    report.not_tested = vec!["a".repeat(100_000); 100];
    let cut = markdown(&report, Lang::En, &|_| Some("a".repeat(2_000)));
    assert!(cut.len() < 65_536 && cut.starts_with("## Stress test: 1"));
    assert!(cut.contains("### 1. ") && cut.contains("\n100. Warning") && cut.contains("was cut"));
}

#[test]
fn a_users_text_stays_text() {
    let original = with_proposal();
    let with = |text: &str| {
        let mut report = original.clone();
        report.workloads[0] = text.into();
        report.not_tested = vec![text.into()];
        report.unused_acceptances = vec![text.into()];
        let finding = &mut report.findings[0];
        finding.file = text.into();
        finding.evidence = text.into();
        finding.proposal.as_mut().unwrap().diff[0].text = text.into();
        let mut accepted = finding.clone();
        accepted.is_accepted = true;
        accepted.reason = text.into();
        report.findings.push(accepted);
        report
    };
    let structure = |report: &Report| {
        let text = markdown(report, Lang::En, &|_| None);
        let mut is_code = false;
        let mut events = Vec::new();
        for event in Parser::new_ext(&text, pulldown_cmark::Options::all()) {
            match event {
                Event::Text(it) => assert!(is_code || !it.contains(['@', '#']), "{it}"),
                Event::Code(_) => {}
                other => {
                    is_code = matches!(other, Event::Start(Tag::CodeBlock(_)));
                    events.push(other.into_static());
                }
            }
        }
        events
    };
    let samples = ["``` <h1>[a](b) `", "# a", "1. a", "`a`@b|*c*`d`", "---", "a\n```\n\x1b[2J"];
    for sample in samples {
        let report = with(sample);
        assert_eq!(structure(&report), structure(&with("a")), "{sample}");
        assert!(!text(&report, Lang::En, &|_| None).contains('\x1b'));
        let log: Value = serde_json::from_str(&sarif(&report, Lang::En)).unwrap();
        assert!(!log["runs"][0]["results"][0]["message"].to_string().contains("]("));
    }
}

#[test]
fn open_reads_a_link_from_standard_input() {
    let script = "$ kubectl get pods\n";
    let link = orrery::scenario::link::write(script) + "\n";
    let input = fs::File::open(directory("open", &[("link", &link)]).join("link")).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    assert_eq!(
        command.args(["open", "-"]).stdin(input).output().unwrap().stdout,
        script.as_bytes()
    );
}
