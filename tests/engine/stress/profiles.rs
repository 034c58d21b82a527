//! Image profiles and declared calls in a stress test.

use orrery::stress::{Disruption, Lang, RunId, Source, StressTest};

use super::{PRE_STOP, STURDY, causes, options, play, report, spoiled};

fn with_profile(manifest: &str, keys: &str) -> String {
    let header = "apiVersion: orrery.sim/v1\nkind: ImageProfile\nimages:";
    format!("{header}\n- {{image: acme/web, {keys}}}\n---\n{manifest}")
}

#[test]
fn a_profile_replaces_a_range_and_is_in_the_script_of_a_run() {
    let manifest = spoiled(&[(PRE_STOP, "")]);
    let update = [Disruption::RollingUpdate];
    let exits = report(&with_profile(&manifest, "on-sigterm: exit"), &update, 1);
    assert_eq!(causes(&exits), ["stops-early"]);
    let test = play(&with_profile(&manifest, "on-sigterm: 10s"), options(&update, 1));
    let report = test.report(Lang::En);
    assert_eq!(causes(&report), [""; 0]);
    assert!(report.added.concat().contains("`on-sigterm: 10s` (profile web.yaml:4)"));
    assert!(!report.not_covered.concat().contains("describes no image"));
    let script = test.script(RunId::new(0, update[0], 1)).unwrap();
    for part in [" profile web.yaml <<EOF", "assumed-calls no"] {
        assert!(script.contains(part), "{part}");
    }
}

#[test]
fn a_call_that_leaves_the_input_is_listed_as_not_covered_and_causes_no_finding() {
    let annotation = "      annotations: {orrery.sim/calls: 'db:5432'}\n      labels:";
    for text in [
        spoiled(&[("      labels:", annotation)]),
        with_profile(STURDY, "calls: 'db:5432', startup-needs-calls: exit"),
    ] {
        let report = report(&text, &[Disruption::RollingUpdate], 1);
        assert_eq!(causes(&report), [""; 0]);
        assert!(report.not_covered.concat().contains("calls `db:5432`, which is outside"));
    }
}

#[test]
fn a_profile_that_matches_no_image_is_listed() {
    let text = with_profile(STURDY, "startup: 5s").replacen("acme/web", "acme/wbe", 1);
    let report = report(&text, &[Disruption::RollingUpdate], 1);
    assert!(report.not_covered.concat().contains("describes no image"));
}

#[test]
fn a_bad_profile_is_refused_at_its_line() {
    let source = Source::new("web.yaml", with_profile(STURDY, "startup: soon"));
    let error = StressTest::new(vec![source], options(&[Disruption::Crash], 1)).err().unwrap();
    assert!(error.to_string().starts_with("web.yaml:4:"), "{error}");
}
