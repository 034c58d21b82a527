//! `orrery.yaml`: a stored sample, the flags that override it, and its errors.

use std::path::PathBuf;

use super::command::{QUICK, check, directory, json};
use super::*;
use orrery::api::Value;

const SAMPLE: &str = include_str!("orrery.yaml");
const PROFILE: &str = "apiVersion: orrery.sim/v1\nkind: ImageProfile\nimages:\n";

fn repository(name: &str) -> PathBuf {
    let template = spoiled(&[("replicas: 3", "replicas: {{ .Values.replicas }}")]);
    let files = [
        ("shop/orrery.yaml", SAMPLE),
        ("shop/images.yaml", &format!("{PROFILE}- {{image: acme/web, request-time: 30ms}}\n")),
        ("shop/deploy/redis.yaml", &STURDY.replace("web", "redis")),
        ("shop/deploy/legacy/old.yaml", "apiVersion: v1\nkind: Service\nspec: ["),
        ("shop/charts/web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
        ("shop/charts/web/values.yaml", "replicas: 3\n"),
        ("shop/charts/web/templates/web.yaml", &template),
        ("shop/env/common.yaml", "replicas: 2\n"),
        ("shop/env/small.yaml", "replicas: 1\n"),
    ];
    directory(name, &files)
}

fn each<'a>(report: &'a Value, list: &str, field: &str) -> Vec<&'a str> {
    report.at(list).items().iter().map(|it| it.at(field).text()).collect()
}

#[test]
fn the_stored_sample_works_from_any_directory() {
    let dir = repository("config-sample");
    for (start, args) in [("shop", ""), ("", "shop"), ("shop/env", "--config ../orrery.yaml")] {
        let (code, report) = json(&dir.join(start), &format!("{args} -o json"));
        assert_eq!(code, 0, "{}", report.to_json());
        assert_eq!(each(&report, "rows", "disruption"), ["crash"]);
        assert_eq!(each(&report, "accepted", "name"), ["single-replica:shop/web"]);
        assert_eq!(each(&report, "accepted", "reason"), ["Only the staff use it."]);
        assert!(
            report.at("setup").text().contains("1 seed. 5 requests/s, on 4 workers in 2 zones")
        );
        let assumptions = concat!(
            r#"{"delayMs":[0,1000],"keepAlive":true,"requestCpuMicroseconds":2000,"#,
            r#""requestMs":[50,50],"requestsPerSecond":5,"sigterm":["close","serve"],"#,
            r#""startupMs":[3000,4000]}"#
        );
        assert_eq!(report.at("assumptions").to_json(), assumptions);
        let drawn = report.at("accepted").items()[0].at("worst").at("assumed").text();
        assert!(drawn.contains("5 s") && drawn.contains("30 ms"), "{drawn}");
    }
}

#[test]
fn flags_win() {
    let dir = repository("config-flags").join("shop");
    let (_, report) = json(&dir, "charts -f env/common.yaml --only node-loss --rate 10 -o json");
    assert_eq!(each(&report, "rows", "disruption"), ["node-loss"]);
    assert_eq!(each(&report, "accepted", "cause"), [""; 0]);
    assert_eq!(report.at("assumptions").at("requestsPerSecond").as_int(), Some(10));
    assert_eq!(check(&dir, "-n other --no-proposals", "").0, 1);
    let ignored = check(&dir, "--no-config --only crash --seeds 1 --no-proposals", "").1;
    assert!(ignored.contains("deploy/legacy"), "{ignored}");
}

#[test]
fn a_file_of_that_name_may_hold_only_profiles_or_manifests() {
    let profile = format!("{PROFILE}- {{image: acme/web, exists: false}}\n");
    for text in [profile.clone(), format!("{profile}---\n{STURDY}")] {
        let dir = directory("config-profile", &[("orrery.yaml", &text), ("web.yaml", STURDY)]);
        for args in [".", "web.yaml orrery.yaml", "web.yaml --profile orrery.yaml"] {
            let (_, report) = json(&dir, &format!("{args} -o json {QUICK}"));
            assert_eq!(each(&report, "findings", "cause"), ["never-up"], "{args}");
        }
    }
}

#[test]
fn an_error_names_its_line() {
    for (text, message) in [
        ("exclued: [a]", "2: unknown key \"exclued\"; did you mean \"exclude\"?"),
        ("fix: true", "2: unknown key \"fix\"; the keys are paths, units,"),
        ("startup: 1s", "2: unknown key \"startup\"; it belongs under \"assumptions\""),
        ("assumptions:\n  start-up: 1s", "3: unknown key \"start-up\"; did you mean \"startup\"?"),
        ("assumptions:\n  delay: soon", "3: invalid value 'soon'"),
        ("only: [dran]", "2: invalid value 'dran'"),
        ("seeds: [1]", "2: expected a string or a number"),
        ("zones: 3", "2: the key \"zones\" is repeated"),
        ("paths:\n- web.yaml\n- gone", "4: gone: "),
        ("values: {web.yaml: []}", "2: web.yaml is not a Helm chart"),
        ("accept: [no-budget]", "2: expected a map with these keys: finding, reason"),
        ("accept:\n- finding: no-budget", "3: an acceptance needs both a finding and a reason"),
        ("accept:\n- reason: a\n  finding: typo", "4: No finding is called `typo`."),
        ("---\nseeds: 1", "3: only image profiles may share"),
        ("---\napiVersion: orrery.sim/v1\nkind: Config", "4:7: kind: expected \"ImageProfile\""),
        ("seeds: 0", "2: "),
        ("assumptions:\n\tdelay: 1s", "3: This line is indented with a tab."),
        ("seeds: a: b", "2: mapping values"),
    ] {
        let text = format!("zones: 2\n{text}\n");
        let dir = directory("config-errors", &[("orrery.yaml", &text), ("web.yaml", STURDY)]);
        let (code, output) = check(&dir, &format!(". {QUICK}"), "");
        assert!(code == 2 && output.starts_with(&format!("orrery.yaml:{message}")), "{output}");
    }
}

#[test]
#[cfg(unix)]
fn each_version_of_a_change_gets_its_own_values_with_git() {
    use super::action::git;
    const SETTINGS: &str = "paths: [chart]\nvalues: {chart: [a.yaml]}\n";
    let files = [
        ("new/orrery.yaml", SETTINGS),
        ("new/chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
        ("new/chart/values.yaml", "port: 9090\n"),
        ("new/chart/templates/web.yaml", &STURDY.replace("8080", "{{ .Values.port }}")),
        ("new/a.yaml", "port: 8080\n"),
        ("new/b.yaml", "port: 9090\n"),
    ];
    let dir = directory("config-change", &files).join("new");
    for args in ["init", "add .", "commit -m old", "clone . ../old"] {
        git(&dir, args);
    }
    let expect = |old: &str, names: &[&str]| {
        let (_, report) = json(&dir, &format!("{old} -o json {QUICK}"));
        assert_eq!(each(&report, "findings", "name"), names, "{old}");
        assert_eq!(report.at("notTested").to_json(), "[]", "{old}");
        assert_eq!(report.at("unusedAcceptances").to_json(), "[]", "{old}");
    };
    for old in ["--since HEAD", "--from ../old", "--from ../old/chart"] {
        expect(old, &[]);
    }
    let other_list = SETTINGS.replace("a.yaml", "b.yaml");
    for (file, text) in [("orrery.yaml", &*other_list), ("a.yaml", "port: 9090\n")] {
        git(&dir, "checkout .");
        std::fs::write(dir.join(file), text).unwrap();
        expect("--since HEAD", &["port-moved:default/web"]);
        expect("--from ../old", &["port-moved:default/web"]);
    }
    expect("a.yaml --since HEAD", &["port-moved:default/web@chart"]);
    expect("--since HEAD --accept port-moved:default/web,no-spread", &[]);
}
