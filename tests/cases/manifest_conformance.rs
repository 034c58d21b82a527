//! Manifest validation and defaulting, compared with recordings of a real API server.
//!
//! `tests/known_failures` lists the remaining differences as `manifest:verdict NAME REASON` and
//! `manifest:defaulted NAME REASON`; a stale entry fails the test.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use orrery::api::Fields;
use orrery::manifest::parse_json;
use orrery::scenario::{ManifestVerdict, Manifests};
use orrery_testkit::known_failures::{self, Differences};

use crate::trials::with_data;

pub(crate) fn trials() -> Vec<Trial> {
    vec![with_data(
        "manifest_conformance::validation_and_defaulting_match_the_recordings",
        "manifests",
        validation_and_defaulting_match_the_recordings,
    )]
}

fn validation_and_defaulting_match_the_recordings(dir: &Path) {
    let read = |name: &str| {
        fs::read_to_string(dir.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
    };
    let table = |name: &str| parse_json(&read(name)).expect("recordings are JSON");
    let verdicts = table("verdicts.json");
    let defaulted = table("defaulted.json");
    let mut manifests = Manifests::default();
    let mut found = Differences::new();
    for (name, verdict) in verdicts.as_map().into_iter().flat_map(Fields::iter) {
        let recorded = ManifestVerdict {
            exit: verdict.at("exit").as_int().and_then(|exit| exit.try_into().ok()).unwrap_or(0),
            output: verdict.at("output").text().to_owned(),
            defaulted: defaulted.at(name).as_str().map(str::to_owned),
        };
        let (verdict, defaults) = manifests.compare(name, &read(name), &recorded);
        for (aspect, difference) in [("verdict", verdict), ("defaulted", defaults)] {
            let Some(difference) = difference else { continue };
            found.insert(format!("manifest:{aspect} {name}"), difference.to_string());
        }
    }
    assert!(verdicts.as_map().is_some_and(|all| !all.is_empty()), "there are recordings");
    known_failures::check(|case| case.starts_with("manifest:"), found);
}
