//! `NOTICE` credits the third-party data that the page and the command contain.
//!
//! Invariant: each text file of data among the sources is either credited or listed as Orrery's.

use orrery_testkit::checkout;

use super::tidy::walk;

const NOTICE: &str = include_str!("../../NOTICE");
/// The directories whose files are built into the page or the command.
const SOURCE_DIRS: [&str; 4] = ["crates", "page/src", "src", "style"];
/// The extensions of code and of Orrery's own formats.
const CODE: [&str; 8] = [".case", ".css", ".js", ".md", ".mjs", ".rs", ".support", ".toml"];
/// The data files that were written for Orrery.
const OWN_DATA: [&str; 10] = [
    "crates/engine/cluster/src/addons/cloud-manager.yaml",
    "crates/clients/helm/src/charts/addon.txt",
    "crates/clients/helm/src/charts/redis.txt",
    "crates/clients/helm/src/charts/web.txt",
    "crates/node/images/src/images/conventions.txt",
    "crates/node/images/src/images/servers.txt",
    "crates/engine/scenario/src/link/dictionary.txt",
    "crates/node/userland/src/tools/jq/yq.jq",
    "page/src/icons.svg",
    "style/icon.svg",
];

/// Returns Orrery's own data files, and the files and directories that `NOTICE` credits.
fn listed_paths() -> impl Iterator<Item = &'static str> {
    NOTICE.lines().filter_map(|line| line.strip_prefix("  ")).chain(OWN_DATA)
}

fn is_shipped_data(path: &str) -> bool {
    !path.contains("/tests/") && !CODE.iter().any(|extension| path.ends_with(extension))
}

#[test]
fn every_data_file_has_a_known_origin() {
    let mut unknown = Vec::new();
    for dir in SOURCE_DIRS {
        walk(&checkout().join(dir), dir, &mut |path, _| {
            if is_shipped_data(path) && !listed_paths().any(|listed| path.starts_with(listed)) {
                unknown.push(path.to_owned());
            }
        });
    }
    assert!(unknown.is_empty(), "credit these in NOTICE, or add them to OWN_DATA: {unknown:#?}");
}

#[test]
fn every_listed_path_exists() {
    for path in listed_paths() {
        assert!(checkout().join(path).exists(), "{path} is missing: update NOTICE or OWN_DATA");
    }
}
