//! Golden tests: runs the scripts in `tests/scenarios/*.case`, which include their expected output.
//!
//! `ORRERY_REWRITE=1 cargo test scenarios` rewrites the expected output; review the resulting diff.

use std::fs;
use std::path::Path;

use orrery::scenario::{Script, ScriptRunner, Transcript};

use super::record_hashes::{Hashes, assert_unchanged};

#[test]
fn scenarios_produce_the_expected_output() {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios");
    let rewrite = std::env::var_os("ORRERY_REWRITE").is_some();
    let mut failures = Vec::new();
    let mut hashes = Hashes::new();
    for file in fs::read_dir(&dir).expect("the scenarios are there") {
        let file = file.expect("a readable entry").path();
        let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let text = fs::read_to_string(&file).expect("scripts are text");
        let (script, problems) = Script::parse(&text);
        assert_eq!(problems, [], "{name}");
        let mut runner = ScriptRunner::new(&script);
        let played = script.steps.iter().map(|step| runner.play(step)).collect();
        let transcript = Transcript { script, played };
        let hash = runner.session().cluster().record_hash();
        hashes.insert(name.trim_end_matches(".case").to_owned(), hash);
        if rewrite && transcript.differences().next().is_some() {
            fs::write(&file, transcript.to_string()).expect("scripts can be written");
        }
        failures.extend(transcript.differences().map(|(_, text)| format!("{name}, {text}")));
    }
    assert!(!hashes.is_empty(), "no scripts in {}", dir.display());
    assert!(rewrite || failures.is_empty(), "{}", failures.join("\n"));
    assert_unchanged("scenarios", &hashes);
}
