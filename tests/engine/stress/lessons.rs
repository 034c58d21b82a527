//! The stress test agrees with each lesson that calls its solution safe.

use orrery::api::Resource;
use orrery::cluster::Command;
use orrery::scenario::{Script, ScriptRunner};
use orrery::stress::{Range, RowState};
use orrery::view::library::built_in;
use orrery_cluster::portable::clean;
use orrery_scenario::Action;
use orrery_sim::Duration;

use super::*;

const KINDS: [&str; 5] =
    ["Deployment", "Service", "Ingress", "PodDisruptionBudget", "HorizontalPodAutoscaler"];

fn script(lesson: &str) -> Script {
    Script::parse(&built_in().named(lesson).unwrap().text).0
}

fn profiles(script: &Script) -> Vec<Source> {
    let profiles = script.steps.iter().filter_map(|step| match &step.action {
        Action::Do(Command::Profile { name, text }) => Some(Source::new(name, text)),
        _ => None,
    });
    profiles.collect()
}

/// Returns a lesson's image profiles, and the shop's objects once its task is solved.
fn solution(lesson: &str) -> Vec<Source> {
    let script = script(lesson);
    let task = script.beats.iter().rfind(|step| step.is_graded()).unwrap().line;
    let end = script.steps.iter().position(|it| it.line == task && it.action == Action::Conclude);
    let mut runner = ScriptRunner::new(&script);
    script.steps[..=end.unwrap()].iter().for_each(|step| _ = runner.play(step));
    let cluster = runner.session().cluster();
    let mut manifests = Vec::new();
    for resource in Resource::all().filter(|it| KINDS.contains(&it.info().kind)) {
        let objects = cluster.collection(resource).into_iter();
        let objects = objects.flat_map(|it| it.in_namespace("default"));
        let shop = objects.filter(|it| it.name() == "shop");
        manifests.extend(shop.map(|it| clean(resource, &it.to_value()).to_json()));
    }
    [profiles(&script), vec![Source::new("shop.yaml", manifests.join("\n---\n"))]].concat()
}

#[track_caller]
fn assert_safe(lesson: &str, mut test: StressTest) {
    test.finish();
    let report = test.report(Lang::En);
    assert_eq!(causes(&report), [""; 0], "{lesson}");
    assert!(report.not_tested.is_empty(), "{lesson}: {:?}", report.not_tested);
    assert!(report.rows.iter().any(|row| row.state == RowState::Tested), "{lesson}");
}

/// Runs the disruptions that a lesson's claim is about. `assume` sets what the lesson's own
/// cluster has in place of the stress test's harsher defaults.
#[track_caller]
fn check(lesson: &str, disruptions: &[Disruption], assume: fn(&mut Options)) {
    let mut options = options(disruptions, 2);
    options.proposes = false;
    assume(&mut options);
    assert_safe(lesson, StressTest::new(solution(lesson), options).unwrap());
}

fn exactly(millis: u64) -> Range {
    Range::new(Duration::from_millis(millis), Duration::from_millis(millis))
}

#[test]
fn the_first_steps_that_promise_no_lost_request_lose_none() {
    let update = [Disruption::RollingUpdate];
    check("no-dropped-requests", &update, |_| ());
    check("rollback", &[Disruption::BrokenRelease], |_| ());
    // These two come before the lesson that combines a probe with a preStop sleep.
    check("pod-stop", &update, |it| it.startup = exactly(0));
    check("rolling-update", &update, |it| (it.delay, it.request) = (exactly(100), exactly(20)));
}

#[test]
fn the_production_lessons_survive_what_they_say() {
    check("keep-alive", &[Disruption::RollingUpdate], |_| ());
    check("drain", &[Disruption::Drain], |_| ());
    check("lost-zone", &[Disruption::ZoneLoss], |_| ());
    // These shops are small on purpose: the default rate would overload them.
    check("bad-probes", &[Disruption::BrokenRelease], |it| it.rate = 4);
    check("autoscaler-lag", &[Disruption::Spike], |it| it.rate = 1);
    check("stress-test", &Options::default().disruptions, |_| ());
}

#[test]
fn each_release_of_the_lesson_on_two_steps_is_a_safe_change() {
    let script = script("two-steps");
    let task = script.beats.iter().rfind(|step| step.is_graded()).unwrap().line;
    let versions = script.steps.iter().filter_map(|step| match &step.action {
        Action::Do(Command::Write { name, text }) if name == "shop.yaml" => Some((step.line, text)),
        _ => None,
    });
    let (before, solution): (Vec<_>, Vec<_>) = versions.partition(|(line, _)| *line < task);
    let versions = [before[0].1, solution[0].1, solution[1].1];
    let sources = |text| [profiles(&script), vec![Source::new("shop.yaml", text)]].concat();
    for pair in versions.windows(2) {
        let mut options = options(&[Disruption::RollingUpdate], 2);
        options.proposes = false;
        let test = StressTest::of_change(sources(pair[0]), sources(pair[1]), options);
        assert_safe("two-steps", test.unwrap());
    }
}
