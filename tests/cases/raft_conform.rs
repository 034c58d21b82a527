//! Raft conformance: replays the interaction, quorum and confchange test scripts of etcd-io/raft
//! and compares the output byte for byte.

use std::fs;
use std::path::{Path, PathBuf};

use libtest_mimic::Trial;
use orrery::etcd::raft::conform::{self, FileResult, Suite};

use orrery::sim::SharedSort;

use crate::trials::with_data;

pub(crate) fn trials() -> Vec<Trial> {
    vec![with_data("raft_conform::reference_scripts", "etcd-raft", reference_scripts)]
}

fn replay(dir: &Path, suite: Suite) -> Vec<FileResult> {
    let files = fs::read_dir(dir.join(suite.dir_name())).expect("each suite has a directory");
    let mut paths: Vec<PathBuf> = files.map(|file| file.expect("readable").path()).collect();
    paths.shared_sort();
    let replay = |path: &PathBuf| {
        let text = fs::read_to_string(path).expect("scripts are text");
        conform::run(suite, &path.display().to_string(), &text)
    };
    paths.iter().map(replay).collect()
}

fn reference_scripts(dir: &Path) {
    let results: Vec<FileResult> =
        Suite::ALL.iter().flat_map(|&suite| replay(dir, suite)).collect();
    assert!(!results.is_empty(), "no scripts in {}", dir.display());
    let failed: Vec<String> =
        results.iter().filter(|result| !result.is_ok()).map(FileResult::to_string).collect();
    assert!(
        failed.is_empty(),
        "{} of {} scripts differ:\n{}",
        failed.len(),
        results.len(),
        failed.join("\n")
    );
}
