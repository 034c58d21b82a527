//! Compares the calls that `traffic calls` lists with those that real applications make.
//!
//! The real calls are model-labelled, from each application's source and documentation.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use orrery_testkit::json;

use crate::helpers::{advance, run, run_script};
use crate::trials::with_data;

/// The share of the calls named in manifests that must be listed.
const RECALL_PERCENT: usize = 90;
/// The share of the listed calls that must be real.
const PRECISION_PERCENT: usize = 85;

pub(crate) fn trials() -> Vec<Trial> {
    vec![with_data("calls::listed_calls_are_the_real_ones", "calls", compare)]
}

fn rows(file: &Path) -> Vec<Vec<String>> {
    let text = fs::read_to_string(file).unwrap();
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| line.split('\t').map(str::to_owned).collect()).collect()
}

/// Applies a manifest, and returns its calls as `APP CALLER SERVICE`.
fn listed_calls(app: &str, namespace: &str, manifest: &str) -> Vec<String> {
    let script = format!("cluster teaching\nfile app.yaml <<EOF\n{manifest}\nEOF\n");
    let mut session = run_script(&script);
    run(&mut session, &format!("kubectl create namespace {namespace}"));
    run(&mut session, &format!("kubectl config set-context --current --namespace {namespace}"));
    run(&mut session, "kubectl apply -f app.yaml");
    advance(&mut session, 30);
    let answer = json(&run(&mut session, "traffic calls -A -o json"));
    let calls = answer.at("calls").items().iter();
    calls.map(|it| [app, it.at("caller").text(), it.at("service").text()].join(" ")).collect()
}

fn compare(dir: &Path) {
    let edges = rows(&dir.join("edges.tsv"));
    let mut real = BTreeSet::new();
    let mut named = BTreeSet::new();
    let mut listed = BTreeSet::new();
    for row in rows(&dir.join("apps.tsv")) {
        let app = &row[0];
        let Ok(manifest) = fs::read_to_string(dir.join(format!("manifests/{app}.yaml"))) else {
            continue;
        };
        listed.extend(listed_calls(app, &row[5], &manifest));
        for edge in edges.iter().filter(|edge| edge[0] == *app) {
            real.insert(edge[..3].join(" "));
            if edge[3] == "yes" {
                named.insert(edge[..3].join(" "));
            }
        }
    }
    assert!(!named.is_empty());
    let missed: Vec<_> = named.difference(&listed).collect();
    assert!(missed.len() * 100 <= named.len() * (100 - RECALL_PERCENT), "missed: {missed:#?}");
    let wrong: Vec<_> = listed.difference(&real).collect();
    assert!(wrong.len() * 100 <= listed.len() * (100 - PRECISION_PERCENT), "false: {wrong:#?}");
}
