//! Golden tests: runs the scripts in `tests/scenarios/*.case`, which include their expected output.
//!
//! `ORRERY_REWRITE=1 cargo test --test cases scenarios::NAME` rewrites the expected output of one.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use orrery::scenario::{Script, ScriptRunner, Transcript};
use orrery_testkit::{checkout, is_rewriting, record_hashes};

use crate::trials::{scripts, stem, test};

pub(crate) fn trials() -> Vec<Trial> {
    let files = scripts(&checkout().join("tests/scenarios"));
    let names: Vec<String> = files.iter().map(|file| stem(file)).collect();
    let mut trials = vec![test("scenarios::every_record_hash_has_its_script", move || {
        record_hashes::assert_no_stale_rows("scenarios", &names);
    })];
    for file in files {
        trials.push(test(&format!("scenarios::{}", stem(&file)), move || play(&file)));
    }
    trials
}

fn play(file: &Path) {
    let (script, problems) = Script::parse(&fs::read_to_string(file).unwrap());
    assert_eq!(problems, []);
    let mut runner = ScriptRunner::new(&script);
    let played = script.steps.iter().map(|step| runner.play(step)).collect();
    let transcript = Transcript { script, played };
    let differences: Vec<String> = transcript.differences().map(|(_, text)| text).collect();
    if !differences.is_empty() {
        assert!(is_rewriting(), "{}", differences.join("\n"));
        fs::write(file, transcript.to_string()).unwrap();
    }
    let hash = runner.session().cluster().record_hash();
    record_hashes::assert_unchanged("scenarios", &stem(file), hash);
}
