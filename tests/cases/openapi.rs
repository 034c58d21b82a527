//! Checks the served `/openapi/v2`, and the recorded list of atomic types, against Kubernetes'
//! OpenAPI document. A unit test of `api` checks server-side apply against that list.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use orrery::api::Value;
use orrery_testkit::json;

use crate::helpers::{run, run_script};
use crate::trials::with_data;

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        with_data("openapi::atomic_types_are_listed", "openapi", atomic_types_are_listed),
        with_data("openapi::v2_is_as_recorded", "openapi", v2_is_as_recorded),
    ]
}

fn v2_is_as_recorded(dir: &Path) {
    let recorded = json(&fs::read_to_string(dir.join("swagger-v2.json")).unwrap());
    let mut session = run_script("cluster kubeadm\n");
    let served = json(&run(&mut session, "kubectl get --raw /openapi/v2"));
    assert_same(&served, &recorded, "");
}

/// Compares two documents member by member, so that a failure shows only the first difference.
fn assert_same(served: &Value, recorded: &Value, path: &str) {
    let Some((ours, theirs)) = served.as_map().zip(recorded.as_map()) else {
        assert_eq!(served, recorded, "{path}");
        return;
    };
    let keys: BTreeSet<&str> =
        ours.iter().chain(theirs.iter()).map(|(key, _)| key.as_str()).collect();
    for key in keys {
        assert_same(ours.at(key), theirs.at(key), &format!("{path} {key}"));
    }
}

fn atomic_types_are_listed(dir: &Path) {
    let document = json(&fs::read_to_string(dir.join("swagger-v2.json")).unwrap());
    let definitions = document.at("definitions").as_map().unwrap().iter();
    let atomic = definitions.filter(|(_, ty)| ty.at("x-kubernetes-map-type").text() == "atomic");
    let atomic: BTreeSet<&str> = atomic.map(|(name, _)| name.as_str()).collect();
    assert_eq!(atomic, include_str!("../recordings/openapi/atomic-types.txt").lines().collect());
}
