//! kube-proxy rules and CoreDNS responses, compared with recordings of the real programs.

use std::fs;
use std::path::PathBuf;

use orrery::scenario::network::{Difference, lookups, rules};

use orrery::sim::SharedSort;
use orrery_testkit::recordings;

fn format_differences(differences: &[Difference]) -> String {
    differences.iter().map(|difference| format!("{difference}\n")).collect()
}

#[test]
fn kube_proxy_rules_match_the_recordings() {
    let cases = fs::read_dir(recordings("network").join("kube-proxy")).expect("recordings");
    let mut cases: Vec<PathBuf> = cases.map(|case| case.expect("readable").path()).collect();
    cases.shared_sort();
    assert!(!cases.is_empty(), "there are recordings");
    let mut failures = String::new();
    for case in cases {
        let read = |name: &str| fs::read_to_string(case.join(name)).ok();
        let differences =
            rules(&read).unwrap_or_else(|error| panic!("{}: {error}", case.display()));
        if !differences.is_empty() {
            failures.push_str(&format!("{}\n{}", case.display(), format_differences(&differences)));
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn dns_lookups_match_the_recordings() {
    let dir = recordings("network").join("dns");
    let read = |name: &str| fs::read_to_string(dir.join(name)).ok();
    let found = lookups(&read).expect("recordings");
    assert!(found.lookups > 0 && found.commands > 0, "there are recordings");
    assert!(found.wrong_lookups.is_empty(), "{}", format_differences(&found.wrong_lookups));
    assert!(found.wrong_commands.is_empty(), "{}", format_differences(&found.wrong_commands));
}
