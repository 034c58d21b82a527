//! Tests of restored indentation.

use std::collections::BTreeSet;

use orrery_api::Value;
use orrery_sim::Rng;

use super::{Reading, choose, read};

fn objects(text: &str) -> Vec<Value> {
    orrery_manifest::read(text).0.into_iter().map(|it| it.value).collect()
}

/// Removes the indentation in one of the ways that sites do.
fn flatten(text: &str, rng: &mut Rng) -> String {
    let margin = ["", "", " ", "\u{a0}"][rng.below(4) as usize];
    let ending = ["\n", "\r\n", "\n\n", " \n", "\n# a: comment\n"][rng.below(5) as usize];
    let line = |line: &str| {
        let margin = if line.starts_with(' ') { margin } else { "" };
        format!("{margin}{}{ending}", line.trim_start())
    };
    text.lines().map(line).collect()
}

/// Prints a value as YAML, with the keys of each mapping in random order.
fn shuffled(value: &Value, rng: &mut Rng) -> String {
    let mut parts: Vec<String> = Vec::new();
    for (key, child) in value.as_map().into_iter().flat_map(|it| it.iter()) {
        let is_block = matches!(child, Value::Map(_) | Value::List(_)) && !child.is_empty();
        let gap = if is_block { "\n" } else { " " };
        let entry = format!("{key}:{gap}{}", shuffled(child, rng));
        parts.insert(rng.below(parts.len() as u64 + 1) as usize, entry);
    }
    parts.extend(value.items().iter().map(|item| format!("- {}", shuffled(item, rng))));
    if parts.is_empty() {
        return value.to_json();
    }
    parts.iter().map(|it| it.replace('\n', "\n  ")).collect::<Vec<_>>().join("\n")
}

fn examples() -> Vec<String> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../examples");
    let mut paths: BTreeSet<_> =
        std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|it| it == "yaml"));
    paths.iter().map(|path| std::fs::read_to_string(path).unwrap()).collect()
}

/// Returns whether some answers lead to these objects.
fn can_reach(text: &str, wanted: &[Value]) -> bool {
    match read(text) {
        Reading::Intact => objects(text) == wanted,
        Reading::Restored { text, .. } => objects(&text) == wanted,
        Reading::Ambiguous { parents, .. } => {
            (0..parents.len()).any(|parent| can_reach(&choose(text, parent).unwrap(), wanted))
        }
        Reading::Unreadable { .. } => false,
    }
}

#[test]
fn the_repair_gives_the_original_objects_or_declines() {
    let mut restored = 0;
    let mut declined = 0;
    for seed in orrery_testkit::seeds("INDENTATION", 6) {
        let mut rng = Rng::new(seed);
        for example in examples() {
            assert_eq!(read(&example), Reading::Intact, "{example}");
            // An example that teaches a misplaced field has no reading by the schema.
            let is_error = |it: &orrery_manifest::Diagnostic| {
                matches!(it.issue, orrery_manifest::Issue::UnknownField(_))
            };
            if orrery_manifest::diagnose(&example).iter().any(is_error) {
                continue;
            }
            let mut originals: Vec<String> =
                objects(&example).iter().map(|it| shuffled(it, &mut rng)).collect();
            originals.push(example);
            for original in originals {
                let flat = flatten(&original, &mut rng);
                if let Reading::Restored { text, .. } = read(&flat) {
                    assert!(objects(&text) == objects(&original), "{seed}:\n{original}\n{text}");
                    assert!(text.split_whitespace().eq(flat.split_whitespace()));
                    assert_eq!(read(&text), Reading::Intact);
                    restored += 1;
                } else {
                    declined += 1;
                }
            }
        }
    }
    assert!(restored > declined, "{restored} restored, {declined} declined");
}

#[test]
fn each_open_question_is_asked_in_turn() {
    let service = "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  \
        labels:\n    app: web\n  namespace: shop\n\
        spec:\n  selector:\n    app: web\n  type: NodePort\n  ports:\n  - port: 80\n";
    let flat: String = service.lines().map(|it| format!("{}\n", it.trim())).collect();
    let question = |line, key: &str, parents: [&str; 2]| Reading::Ambiguous {
        line,
        key: key.into(),
        parents: parents.map(String::from).into(),
    };
    assert_eq!(read(&flat), question(7, "namespace", ["metadata.labels", "metadata"]));
    let answered = choose(&flat, 1).unwrap();
    assert_eq!(read(&answered), question(11, "type", ["spec.selector", "spec"]));
    assert_eq!(objects(&choose(&answered, 1).unwrap()), objects(service));
    assert_eq!(choose(&flat, 2), None);
    let twice = format!("{service}---\n{service}");
    assert!(can_reach(&format!("{flat}---\n{flat}"), &objects(&twice)));
}

#[test]
fn what_the_schema_does_not_place_is_declined_at_its_line() {
    let start = "apiVersion: v1\nkind: ConfigMap\nmetadata:\nname: a\n";
    assert_eq!(read(&format!("{start}data:\na.yaml: |\nb: c\n")), Reading::Unreadable { line: 6 });
    assert_eq!(read(&format!("{start}foo:\nb: c\n")), Reading::Unreadable { line: 5 });
    assert_eq!(read(&start.replace("ConfigMap", "Cat")), Reading::Unreadable { line: 4 });
    let definition = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec:\n\
        versions:\n- schema:\nopenAPIV3Schema:\nproperties:\na:\ntype: array\nitems:\ntype: string";
    assert_eq!(read(definition), Reading::Unreadable { line: 10 });
    let many: String = (0..50_000).map(|at| format!("key{at}: a\n")).collect();
    assert_eq!(read(&format!("{start}data:\n{many}")), Reading::Unreadable { line: 1001 });
}
