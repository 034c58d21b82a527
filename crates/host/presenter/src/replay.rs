//! Replays a link and summarizes the result, so that two builds of the engine can be compared.

use orrery_scenario::{OpenPosition, Script, ScriptRunner, Verdict, Workspace, link, write};

/// Number of events that run between two calls, as when the page opens a link in slices.
const SLICE: u64 = 100;

/// Opens a link. Returns one line each for the moment that it reaches, the record hash, the state
/// hash and the link written again. A line follows for each step that misses its expectation.
///
/// # Errors
///
/// Fails if the link is damaged or its script has errors.
pub fn replay(hash: &str) -> Result<String, String> {
    let text = link::read(hash).map_err(|error| format!("{error:?}"))?.text;
    let (script, errors) = Script::parse(&text);
    if let Some(first_error) = errors.first() {
        return Err(first_error.to_string());
    }
    let mut runner = ScriptRunner::switched_on(&script);
    let mut differences = String::new();
    for step in &script.steps {
        while !runner.begin(step) {
            while !runner.go_on(SLICE) {}
        }
        while !runner.go_on(SLICE) {}
        if matches!(runner.played(step).verdict, Verdict::Differs { .. }) {
            differences += &format!("line {} differs: {}\n", step.line, step.source);
        }
    }
    while runner.catch_up() {
        while !runner.go_on(SLICE) {}
    }
    let session = runner.into_session();
    let workspace = Workspace { titles: script.titles, beats: script.beats, ..script.desk };
    let cluster = session.cluster();
    Ok(format!(
        "{:?}\n{:#x}\n{:#x}\n{}\n{differences}",
        cluster.moment(),
        cluster.record_hash(),
        cluster.state_hash(),
        link::write(&write(&session, &workspace, OpenPosition::Here)),
    ))
}
