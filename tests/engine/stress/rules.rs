//! The editor and `orrery check` agree on what the rules find, and a report names its guesses.

use std::collections::BTreeSet;

use super::{PRE_STOP, REPLICAS, STURDY, causes, options, report, spoiled};
use orrery::stress::Disruption::{Crash, RollingUpdate};
use orrery::stress::{Lang, Severity, Source, StressTest};
use orrery_output::{TextStyle, styled_text};
use orrery_repair::{Checker, Offline, TextFinding};
use orrery_rules::RULES;

/// Returns each rule's example, and each recorded case that is one file.
fn manifests() -> Vec<String> {
    let mut all: Vec<String> = RULES.iter().map(|it| it.faulty()).collect();
    for kind in ["incidents", "inputs", "guesses"] {
        let folder = orrery_testkit::checkout().join("tests/recordings/stress").join(kind);
        let files = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
        all.extend(files.filter(|it| it.is_file()).map(|it| std::fs::read_to_string(it).unwrap()));
    }
    all
}

#[test]
fn the_editor_and_the_command_find_the_same_in_the_same_words() {
    let mut rules = BTreeSet::new();
    for text in manifests() {
        let mut shown = Checker::default().check(&text, &mut Offline);
        shown.retain(|it| it.is_of_rule());
        let mut options = options(&[Crash], 1);
        options.proposes = false;
        let mut test = StressTest::new(vec![Source::new("app.yaml", &*text)], options).unwrap();
        test.finish();
        for lang in [Lang::En, Lang::Ko] {
            let report = test.report(lang);
            let evidence = report.findings.iter().map(|it| &it.evidence);
            let said: Vec<&String> = evidence.chain(&report.guesses).collect();
            for finding in &shown {
                let sentence = &finding.sentence()[lang];
                assert!(said.iter().any(|it| it.contains(sentence)), "{sentence}\n{said:#?}");
            }
        }
        // A run can add to the causes of the other rules.
        let only_at_rest = ["selects-no-pod", "broken-route", "near-miss", "idle-autoscaler"];
        for finding in &test.report(Lang::En).findings {
            let is_shown = shown
                .iter()
                .any(|it| it.rule == finding.cause && it.at.span.from.line == finding.line);
            assert!(is_shown || !only_at_rest.contains(&&*finding.cause), "{finding:#?}\n{text}");
        }
        rules.extend(shown.iter().map(|it| it.rule));
    }
    assert_eq!(rules.len(), RULES.len());
}

#[test]
fn each_rule_has_a_cause_of_its_name() {
    for rule in RULES {
        assert!(causes(&report(&rule.faulty(), &[Crash], 1)).contains(&rule.name), "{}", rule.name);
    }
}

#[test]
fn the_short_report_names_each_guess() {
    let foreign = "---\napiVersion: v1\nkind: Service\nmetadata: {name: db}\n\
        spec: {selector: {app: db}, ports: [{port: 5432}]}\n";
    let job = "---\napiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: {template: {spec: {\
        restartPolicy: Never, containers: [{name: a, image: acme/a, args: [--then, kill]}, \
        {name: cache, image: redis}]}}}\n";
    for (text, guess) in [
        (format!("{STURDY}{foreign}"), "defined elsewhere"),
        (format!("{STURDY}{job}"), "does not exit by itself"),
        (
            format!("{STURDY}{}", job.replace("kill", "go").replace("redis", "acme/redis")),
            "never-exits",
        ),
        (spoiled(&[("port: 80,", "name: metrics, port: 80,")]), "for monitoring"),
        (spoiled(&[(PRE_STOP, "")]).replace("web", "tour-operator"), "background program"),
        (spoiled(&[("port: 80,", "name: webhook, port: 443,")]), "serves-users"),
        (
            spoiled(&[("8080}]\n---", "8080, name: http}, {name: stats, port: 81}]\n---")]),
            "web:81 looks like",
        ),
        (
            spoiled(&[(REPLICAS, ""), ("port: 80,", "port: 5432,")]).replace("8080", "5432"),
            "keeps-data",
        ),
    ] {
        let found = report(&text, &[RollingUpdate], 1);
        assert_eq!(found.guesses.len(), 1, "{guess}");
        let style = TextStyle { is_verbose: false, snippet: |_| String::new() };
        let short = styled_text(&found, Lang::En.internal(), &|_| None, style);
        assert!(short.split_whitespace().collect::<Vec<_>>().join(" ").contains(guess), "{short}");
    }
}

#[test]
fn a_profile_ends_a_guess() {
    let operator = spoiled(&[(PRE_STOP, "")]).replace("name: web", "name: web-operator");
    let store = spoiled(&[(REPLICAS, ""), ("port: 80,", "port: 5432,")]).replace("8080", "5432");
    for (text, fact) in [(operator, "serves-users: true"), (store, "keeps-data: false")] {
        let profile = format!(
            "apiVersion: orrery.sim/v1\nkind: ImageProfile\nimages: [{{image: acme/web, {fact}}}]"
        );
        let [guessed, stated] = [text.clone(), format!("{text}---\n{profile}\n")]
            .map(|it| report(&it, &[RollingUpdate, Crash], 1));
        assert_eq!(guessed.findings[0].severity, Severity::Info, "{fact}");
        assert_eq!(stated.findings[0].severity, Severity::Warning, "{fact}");
        assert_eq!(stated.guesses, [""; 0]);
    }
}

#[test]
fn no_name_of_a_port_hides_that_nothing_listens_behind_it() {
    for name in ["http", "health-portal", "metrics", "debug", "admin", "stats"] {
        let port = format!("name: {name}, port: 80, targetPort: 9090");
        let text = spoiled(&[("port: 80, targetPort: 8080", &port)]);
        assert_eq!(causes(&report(&text, &[Crash], 1)), ["never-serves"], "{name}");
    }
}

#[test]
fn no_name_of_a_port_hides_that_it_leads_to_other_pods_too() {
    let case = "tests/recordings/stress/incidents/selects-too-much-a.yaml";
    let text = std::fs::read_to_string(orrery_testkit::checkout().join(case)).unwrap();
    let text = text.replace("{port: 80,", "{name: metrics, port: 80,");
    assert_eq!(causes(&report(&text, &[Crash], 1)), ["selects-other-pods"]);
}

#[test]
fn pasted_characters_are_named_as_in_the_editor() {
    for (text, sentence) in [
        (STURDY.replace("\n  ", "\n\u{a0}\u{a0}"), "no-break space"),
        (STURDY.replace("\n  replicas", "\n\treplicas"), "indented with a tab"),
        (format!("```yaml\n{STURDY}```\n"), "This is Markdown"),
    ] {
        let test = StressTest::new(vec![Source::new("web.yaml", text)], options(&[Crash], 1));
        let error = test.err().unwrap().to_string();
        assert!(error.starts_with("web.yaml:") && error.contains(sentence), "{error}");
    }
}
