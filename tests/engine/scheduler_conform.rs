//! Scheduler conformance: compares filtering, scoring and preemption with recorded decisions of
//! kube-scheduler.

use std::fs;

use orrery::api::{Fields, Value};
use orrery::scheduler::conform::{Report, run};

use orrery_testkit::recordings;

#[test]
fn filtering_and_scoring_match_the_recording() {
    let report = replay("random.json");
    assert!(report.decisions.of > 0 && report.scores.of > 0, "{report}");
    assert!(report.decisions.is_full() && report.scores.is_full(), "{report}");
    assert!(report.gaps.is_empty(), "{report}");
}

#[test]
fn preemption_matches_the_recording() {
    let report = replay("preemption.json");
    assert!(report.preemptions.of > 0, "{report}");
    assert!(report.decisions.is_full() && report.preemptions.is_full(), "{report}");
    assert!(report.gaps.is_empty(), "{report}");
}

fn replay(name: &str) -> Report {
    let text = fs::read_to_string(recordings("scheduler").join(name)).expect("a recording");
    let document: serde_yaml::Value = serde_yaml::from_str(&text).expect("recordings are JSON");
    let report = run(&convert(&document));
    println!("{name}\n{report}");
    report
}

fn convert(value: &serde_yaml::Value) -> Value {
    match value {
        serde_yaml::Value::Null => Value::Null,
        serde_yaml::Value::Bool(flag) => Value::Bool(*flag),
        serde_yaml::Value::Number(number) => Value::Int(number.as_i64().expect("whole numbers")),
        serde_yaml::Value::String(text) => text.as_str().into(),
        serde_yaml::Value::Sequence(items) => items.iter().map(convert).collect(),
        serde_yaml::Value::Mapping(entries) => {
            let field = |(key, value): (&serde_yaml::Value, _)| {
                (key.as_str().expect("keys are text").into(), convert(value))
            };
            Value::from(entries.iter().map(field).collect::<Fields>())
        }
        serde_yaml::Value::Tagged(_) => unreachable!("JSON has no tags"),
    }
}
