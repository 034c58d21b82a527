//! The helpers of each rule's tests, and what holds for all rules.

use orrery_api::Value;
use orrery_images::profile::Profiles;
use orrery_lang::Lang;
use orrery_sim::Rng;

pub(crate) use crate::manual::WEB;
use crate::{Context, Finding, NoCluster, RULES, Severity, check, manual};

/// Returns a further document, with an object that is called `it`.
pub(crate) fn object(version: &str, kind: &str, spec: &str) -> String {
    format!("---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: it}}\nspec: {{{spec}}}\n")
}

/// Returns the objects of a text. A document may be a plain list of them.
fn objects(text: &str) -> Vec<Value> {
    let (documents, error) = orrery_manifest::read(text);
    assert_eq!(error, None, "{text}");
    let unpack = |value: Value| match value {
        Value::List(items) => items.to_vec(),
        object => vec![object],
    };
    documents.into_iter().flat_map(|it| unpack(it.value)).collect()
}

fn findings_of(objects: &[Value]) -> Vec<Finding> {
    check(
        objects,
        Context { namespace: "default", profiles: &Profiles::default(), live: &NoCluster },
    )
}

pub(crate) fn findings(text: &str) -> Vec<Finding> {
    findings_of(&objects(text))
}

/// Returns the severity of each finding, and whether it is an assumption.
pub(crate) fn verdicts(text: &str) -> Vec<(Severity, bool)> {
    findings(text).iter().map(|it| (it.severity, it.is_assumed)).collect()
}

pub(crate) const ERROR: (Severity, bool) = (Severity::Error, false);
pub(crate) const ASSUMED: (Severity, bool) = (Severity::Info, true);

pub(crate) fn severities(text: &str) -> Vec<Severity> {
    findings(text).iter().map(|it| it.severity).collect()
}

fn names(findings: &[Finding]) -> Vec<&str> {
    findings.iter().map(|it| it.rule).collect()
}

#[test]
fn each_example_has_its_finding_until_it_is_fixed() {
    for rule in RULES {
        let mut faulty = objects(&rule.faulty());
        let found = findings_of(&faulty);
        assert_eq!(names(&found), [rule.name]);
        assert_eq!(names(&findings(&rule.sound())), [""; 0]);
        if let Some(fix) = found[0].fixes.first() {
            fix.edit().apply_to(&mut faulty[found[0].at.object]).unwrap();
            assert_eq!(faulty, objects(&rule.sound()), "{}", rule.name);
        }
    }
}

#[test]
fn the_manual_lists_the_rules() {
    for (lang, file) in [(Lang::En, "rules.md"), (Lang::Ko, "rules.ko.md")] {
        let path = orrery_testkit::checkout().join("docs/reference/generated").join(file);
        if std::env::var_os("ORRERY_REWRITE").is_some() {
            std::fs::write(&path, manual::page(lang)).unwrap();
        }
        let written = std::fs::read_to_string(path).unwrap_or_default();
        assert!(written == manual::page(lang), "run this test with ORRERY_REWRITE=1");
    }
}

#[test]
fn names_that_mean_nothing_to_kubernetes_change_no_finding() {
    const WORDS: [&str; 12] = [
        "secretary",
        "skills",
        "health",
        "metrics",
        "operator",
        "scheduler",
        "exporter",
        "debug",
        "shutdown",
        "admin",
        "proxy",
        "backend",
    ];
    for seed in 0..40 {
        let mut rng = Rng::new(seed);
        let mut words = WORDS.to_vec();
        let mut draw = || words.swap_remove(rng.below(words.len() as u64) as usize);
        let [web, worker, port] = [draw(), draw(), draw()];
        let typo = format!("{}{}", &web[..2], &web[3..]);
        let rename = |text: String| {
            let text = text.replace("wbe", &typo).replace("web", web).replace("worker", worker);
            text.replace(": http}", &format!(": {port}}}"))
                .replace(": http,", &format!(": {port},"))
        };
        for rule in RULES {
            let text = rename(rule.faulty());
            assert_eq!(names(&findings(&text)), [rule.name], "{text}");
            assert_eq!(names(&findings(&rename(rule.sound()))), [""; 0], "{text}");
        }
    }
}

#[test]
fn objects_of_any_shape_cause_no_panic() {
    let all: String = RULES.iter().map(|it| it.faulty() + "---\n").collect();
    let lines: Vec<&str> = all.lines().collect();
    for (row, line) in lines.iter().enumerate() {
        let Some((key, _)) = line.split_once(": ") else { continue };
        for value in ["1", "[[]]", "{a: [1]}"] {
            let changed = format!("{key}: {value}");
            let text = [&lines[..row], &[changed.as_str()], &lines[row + 1..]].concat().join("\n");
            let objects = objects(&text);
            assert!(findings_of(&objects).iter().all(|it| it.at.object < objects.len()));
        }
    }
}
