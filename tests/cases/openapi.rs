//! Checks the recorded list of atomic types against Kubernetes' OpenAPI document. A unit test of
//! `api` checks server-side apply against that list.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use orrery_testkit::json;

use crate::trials::with_data;

pub(crate) fn trials() -> Vec<Trial> {
    vec![with_data("openapi::atomic_types_are_listed", "openapi", atomic_types_are_listed)]
}

fn atomic_types_are_listed(dir: &Path) {
    let document = json(&fs::read_to_string(dir.join("swagger-v2.json")).unwrap());
    let definitions = document.at("definitions").as_map().unwrap().iter();
    let atomic = definitions.filter(|(_, ty)| ty.at("x-kubernetes-map-type").text() == "atomic");
    let atomic: BTreeSet<&str> = atomic.map(|(name, _)| name.as_str()).collect();
    assert_eq!(atomic, include_str!("../recordings/openapi/atomic-types.txt").lines().collect());
}
