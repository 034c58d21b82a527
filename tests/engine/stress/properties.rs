//! Seeded properties of the recorded cases: names decide nothing, and the editor agrees with the
//! command.

use std::collections::{BTreeMap, BTreeSet};

use super::report;
use crate::tidy::walk;
use orrery::stress::Disruption::{Crash, RollingUpdate};
use orrery::stress::{Lang, Report, Source, StressTest};
use orrery_api::{Resource, Value, decode};
use orrery_images::conventions::{self as words, Convention};
use orrery_load::input::Input;
use orrery_manifest::{read, to_yaml};
use orrery_repair::{Checker, Offline, Server, TextFinding};
use orrery_rules::near_miss::is_slip;
use orrery_rules::references::{has_field, has_text};
use orrery_sim::Rng;
use orrery_testkit::{checkout, seeds};

const PORT_WORDS: [Convention; 4] =
    [words::MONITORING_PORTS, words::INTERNAL_PORTS, words::CLIENT_PORTS, words::WEBHOOK_NAMES];
const NAME_WORDS: [Convention; 10] = [
    words::CONTROLLER_NAMES,
    words::WORKER_NAMES,
    words::SINGLE_PROGRAMS,
    words::PROXY_NAMES,
    words::API_NAMES,
    words::MONITORING_PORTS,
    words::MONITORING_PEERS,
    words::WEBHOOK_NAMES,
    words::INJECTION_KEYS,
    words::STOP_COMMANDS,
];
/// The names of programs that the catalog knows, and names that only contain a convention's word.
const PROGRAMS: [&str; 8] =
    ["redis", "etcd", "nginx", "postgres", "cloud-sql-proxy", "skills", "secretary", "injector"];

struct Case {
    path: String,
    text: String,
}

/// Returns each file of the recorded cases that has a workload and can be read by itself.
fn cases() -> Vec<Case> {
    let mut all = BTreeMap::new();
    walk(&checkout().join("tests/recordings/stress"), "", &mut |path, text| {
        if load(text).is_some_and(|it| it.items.iter().any(|it| it.is_workload())) {
            all.insert(path.to_owned(), text.to_owned());
        }
    });
    assert!(all.len() > 80, "{}", all.len());
    all.into_iter().map(|(path, text)| Case { path, text }).collect()
}

fn load(text: &str) -> Option<Input> {
    Input::load(vec![Source::new("web.yaml", text)], &Default::default()).ok()
}

fn objects(text: &str) -> Vec<Value> {
    read(text).0.into_iter().map(|it| it.value).collect()
}

fn text_of(objects: &[Value]) -> String {
    objects.iter().map(to_yaml).collect::<Vec<_>>().join("---\n")
}

fn pick<T: Copy>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.below(all.len() as u64) as usize]
}

fn pick_word(rng: &mut Rng, lists: &[Convention]) -> &'static str {
    let list = pick(rng, lists).list();
    pick(rng, list)
}

/// New names for the workloads of a case, wherever they are named, and for its labels and images.
struct Renaming {
    /// The word that follows each workload's name.
    endings: BTreeMap<String, &'static str>,
    /// What replaces the label `app`.
    label: &'static str,
    /// What the names of private images become.
    program: &'static str,
}

impl Renaming {
    fn new(objects: &[Value], rng: &mut Rng) -> Self {
        let is_fixed = |name: &str| {
            objects.iter().any(|object| {
                has_field(object, &|key, value| {
                    let is_program = matches!(key, "image" | "command" | "mountPath");
                    let has_name = |text: &str| !text.starts_with("acme/") && text.contains(name);
                    key == name || is_program && has_text(value, &has_name)
                })
            })
        };
        let mut endings = BTreeMap::new();
        for object in objects.iter().filter(|it| !it.at("spec").at("template").is_null()) {
            let name = object.at("metadata").at("name").text();
            let ending = pick_word(rng, &NAME_WORDS);
            let is_new = endings.values().all(|it| *it != ending);
            if is_new && name.chars().all(char::is_alphanumeric) && !is_fixed(name) {
                endings.insert(name.to_owned(), ending);
            }
        }
        let label = pick_word(rng, &NAME_WORDS);
        let names = [pick(rng, &PROGRAMS), pick_word(rng, &NAME_WORDS)];
        Self { endings, label, program: pick(rng, &names) }
    }

    /// Renames each word of a text. A typo of a name stays one.
    fn text(&self, text: &str) -> String {
        let mut renamed = String::new();
        for part in text.split_inclusive(|c: char| !c.is_alphanumeric()) {
            let word = part.trim_end_matches(|c: char| !c.is_alphanumeric());
            let is_name = |name: &str| {
                word == name
                    || word.len() > 3 && word.starts_with(&name[..1]) && is_slip(word, name)
            };
            renamed += word;
            if let Some((_, ending)) = self.endings.iter().find(|(name, _)| is_name(name)) {
                renamed.extend(["-", ending]);
            }
            renamed += &part[word.len()..];
        }
        renamed
    }

    fn apply(&self, key: &str, value: &mut Value) {
        match value {
            Value::Str(image) if key == "image" => {
                if let Some((name, tag)) =
                    image.strip_prefix("acme/").and_then(|it| it.split_once(':'))
                {
                    *value = format!("acme/{name}/{}:{tag}", self.program).into();
                }
            }
            Value::Str(text) => *value = self.text(text).into(),
            Value::List(_) => value.make_list().iter_mut().for_each(|it| self.apply(key, it)),
            Value::Map(_) => {
                let fields = value.make_map();
                if matches!(key, "labels" | "matchLabels" | "selector")
                    && let Some(name) = fields.remove("app")
                {
                    fields.insert(self.label, name);
                }
                // The name of a port has at most 15 characters.
                for (key, field) in fields.iter_mut().filter(|(key, _)| key.as_str() != "ports") {
                    self.apply(key, field);
                }
            }
            _ => {}
        }
    }
}

fn renamed(text: &str, seed: u64) -> String {
    let mut objects = objects(text);
    let renaming = Renaming::new(&objects, &mut Rng::new(seed));
    objects.iter_mut().for_each(|it| renaming.apply("", it));
    text_of(&objects)
}

/// Returns what is known without a run: the findings of the rules, and the Jobs that never end.
fn faults_at_rest(text: &str) -> Vec<&'static str> {
    let input = load(text).unwrap_or_else(|| panic!("{text}"));
    let endless = input.jobs.iter().filter(|it| it.endless.is_some()).map(|_| "job-stuck");
    input.findings.iter().map(|it| it.found.rule).chain(endless).collect()
}

/// Manifests that fail. `NAME` is a file, a key or a path, `LOG` a line of output,
/// and `LOOP` the head of an endless loop.
const WORDED: [&str; 5] = [
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {NAME.conf: 'server { listen 80 }'}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {volumes: [{name: conf, configMap: {name: site}}], containers: [{name: app, image: 'nginx:1.28', volumeMounts: [{name: conf, mountPath: /etc/nginx/conf.d}]}]}}}}",
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'busybox:1.37', command: [sh, -c, 'echo LOG; exit 1']}]}}}}",
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'busybox:1.37', command: [cat, /etc/NAME]}]}}}}",
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {mode: a}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'nginx:1.28', env: [{name: A, valueFrom: {configMapKeyRef: {name: site, key: NAME}}}]}]}}}}",
    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'nginx:1.28'}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: once}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'busybox:1.37', command: [echo, done]}, {name: side, image: 'busybox:1.37', command: [sh, -c, 'LOOP; do echo LOG; sleep 5; done']}]}}}}",
];

#[test]
fn file_names_keys_log_lines_and_spellings_change_no_cause() {
    const NAMES: [&str; 5] = ["placeholder", "not-simulated", "orrery", "denied", "not-found"];
    const LOGS: [&str; 6] = [
        "this is not simulated",
        "Permission denied",
        "psql: not found",
        "No such file or directory",
        "Connection refused",
        "break or exit",
    ];
    const LOOPS: [&str; 4] = ["while :", "until false", "while [ 1 ]", "while sleep 1"];
    let causes_with = |template: &str, [name, log, head]: [&str; 3]| {
        let text = template.replace("NAME", name).replace("LOG", log).replace("LOOP", head);
        let found = report(&text, &[RollingUpdate], 1);
        let causes = Vec::from_iter(causes(&found).into_iter().map(str::to_owned));
        ((causes, !found.guesses.is_empty()), text)
    };
    for template in WORDED {
        let (expected, text) = causes_with(template, ["plain", "hello", "while true"]);
        // An image's files are not all known, so a missing one is a guess and no finding.
        assert_ne!(expected, (Vec::new(), false), "{text}");
        for seed in seeds("REWORDED", 4) {
            let rng = &mut Rng::new(seed);
            let words = [pick(rng, &NAMES), pick(rng, &LOGS), pick(rng, &LOOPS)];
            let (found, text) = causes_with(template, words);
            assert_eq!(found, expected, "seed {seed}\n{text}");
        }
    }
}

fn causes(report: &Report) -> BTreeSet<&str> {
    super::causes(report).into_iter().collect()
}

#[test]
fn renaming_changes_no_finding_at_rest() {
    for Case { path, text } in cases() {
        let expected = faults_at_rest(&text);
        for seed in seeds("RENAMED_AT_REST", 10) {
            let renamed = renamed(&text, seed);
            assert_eq!(faults_at_rest(&renamed), expected, "{path}, seed {seed}\n{renamed}");
        }
    }
}

#[test]
fn renaming_changes_no_cause_and_no_severity_without_a_guess() {
    let cases = cases();
    for seed in seeds("RENAMED", 30) {
        // The stride reaches every case before it repeats one.
        let Case { path, text } = &cases[seed as usize * 997 % cases.len()];
        let renamed = renamed(text, seed);
        // The API server refuses an object of some cases, which leaves them without runs.
        let is_refused = |text: &str| {
            StressTest::new(vec![Source::new("web.yaml", text)], Default::default()).is_err()
        };
        if is_refused(text) {
            assert!(is_refused(&renamed), "{path}, seed {seed}\n{renamed}");
            continue;
        }
        let [before, after] = [text, &renamed].map(|it| report(it, &[RollingUpdate], 1));
        assert_eq!(causes(&after), causes(&before), "{path}, seed {seed}\n{renamed}");
        let worst = |report: &Report| report.findings.iter().map(|it| it.severity).max();
        let is_lowered = worst(&after) < worst(&before);
        assert!(!is_lowered || !after.guesses.is_empty(), "{path}, seed {seed}\n{renamed}");
    }
}

/// Gives a conventional name to each port of a Service, unless an Ingress names that port.
fn with_renamed_ports(text: &str, seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let mut objects = objects(text);
    let ingresses = objects.iter().filter(|it| it.at("kind").text() == "Ingress");
    let ingresses: Value = ingresses.cloned().collect::<Vec<_>>().into();
    for service in objects.iter_mut().filter(|it| it.at("kind").text() == "Service") {
        for (at, port) in service.entry_path(&["spec", "ports"]).make_list().iter_mut().enumerate()
        {
            if !has_text(&ingresses, &|it| it == port.at("name").text()) {
                *port.entry("name") = format!("{}-{at}", pick_word(&mut rng, &PORT_WORDS)).into();
            }
        }
    }
    text_of(&objects)
}

#[test]
fn renaming_a_port_hides_no_fault() {
    const FAULTY: [&str; 8] = [
        "first-port-a",
        "ingress-backend-a",
        "name-hides-wrong-port",
        "other-port-a",
        "policy-blocks-call-a",
        "route-backend-a",
        "selects-too-much-a",
        "target-port-a",
    ];
    let cases = cases();
    for name in FAULTY {
        let Case { text, .. } = cases.iter().find(|it| it.path.contains(name)).unwrap();
        let before = report(text, &[Crash], 1);
        assert!(!before.findings.is_empty(), "{name}");
        for seed in seeds("RENAMED_PORTS", 4) {
            let renamed = with_renamed_ports(text, seed);
            let after = report(&renamed, &[Crash], 1);
            assert!(causes(&after).is_superset(&causes(&before)), "{name}, seed {seed}\n{renamed}");
        }
    }
}

/// Returns whether an API server accepts every object of a text, with all of its fields.
fn is_accepted(text: &str) -> bool {
    let objects = objects(text);
    let is_known = |object: &Value| {
        let kind = Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text());
        kind.is_some_and(|kind| decode::examine(kind.ty(), object).unknown.is_empty())
    };
    read(text).1.is_none()
        && objects.iter().all(is_known)
        && Offline.dry_run(&objects).iter().all(Result::is_ok)
}

/// Returns each case as it is, and with a character dropped in ways that the server accepts.
fn accepted_texts() -> Vec<String> {
    let mut all = Vec::new();
    for (number, Case { text, .. }) in cases().into_iter().enumerate() {
        let letters = text.match_indices(|c: char| c.is_ascii_alphanumeric());
        let in_values = letters.map(|(at, _)| at).filter(|at| {
            let line = text[..*at].rsplit('\n').next().unwrap_or_default();
            line.contains(": ") && !line.contains('#')
        });
        let places: Vec<usize> = in_values.collect();
        for seed in seeds("TYPOS", 10) {
            let mut typo = text.clone();
            typo.remove(pick(&mut Rng::new(seed * 1000 + number as u64), &places));
            all.extend(is_accepted(&typo).then_some(typo));
        }
        all.push(text);
    }
    all
}

#[test]
fn the_editor_and_the_command_agree_at_rest() {
    let mut compared = 0;
    for text in accepted_texts() {
        // The editor applies to `default`, while the command may infer another namespace.
        let Some(input) = load(&text).filter(|it| it.namespace == "default") else { continue };
        let mut shown = Checker::default().check(&text, &mut Offline);
        shown.retain(|it| it.is_of_rule());
        let mut reported = input.notes.guesses(Lang::En.internal());
        reported.extend(input.findings.iter().map(|it| it.evidence[Lang::En].clone()));
        for finding in &shown {
            let sentence = &finding.sentence()[Lang::En];
            assert!(reported.iter().any(|it| it.contains(sentence)), "{sentence}\n{text}");
        }
        for finding in &input.findings {
            let evidence = &finding.evidence[Lang::En];
            let is_shown = shown.iter().any(|it| {
                it.rule == finding.found.rule && evidence.contains(&it.sentence()[Lang::En])
            });
            assert!(is_shown, "{evidence}\n{text}");
        }
        compared += input.findings.len();
    }
    assert!(compared > 100, "{compared}");
}

#[test]
fn fix_all_leaves_an_accepted_manifest_as_it_is() {
    for text in accepted_texts().into_iter().filter(|it| is_accepted(it)) {
        assert_eq!(Checker::default().fix_all(&text, &mut Offline).text, text);
    }
}
