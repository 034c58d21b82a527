//! Tests of the Job controller against a fake apiserver.

use super::*;
use orrery_sim::SharedSort;

const JOBS: Resource = Resource::JOBS;

/// Returns the names of pods that are not terminating; nothing here finishes terminating pods.
fn non_terminating(world: &World) -> Vec<String> {
    let pods = world.all::<Pod>();
    let non_terminating = pods.iter().filter(|pod| !pod.object().meta().is_deleting());
    non_terminating.map(|pod| pod.name().to_owned()).collect()
}

#[test]
fn a_job_completes_when_its_pods_succeed() {
    let mut world = world(1);
    let spec = r#""completions":2,"parallelism":1,"backoffLimit":1,"#;
    world.create(object(Resource::JOBS, &with_template("job", spec)));
    for _ in 0..2 {
        world.run(3000);
        let running: Vec<String> = world
            .all::<Pod>()
            .iter()
            .filter(|pod| pod.status.phase == "Running")
            .map(|pod| pod.name().to_owned())
            .collect();
        assert_eq!(running.len(), 1);
        world.change::<Pod>(&running[0], |pod| {
            let mut status = (*pod.status).clone();
            status.phase = "Succeeded".into();
            pod.status = status.into();
        });
    }
    world.run(3000);
    assert_eq!(status(&world, Resource::JOBS, "job", "succeeded"), Value::Int(2));
    let conditions = status(&world, Resource::JOBS, "job", "conditions");
    let kinds: Vec<&str> = conditions.items().iter().map(|c| c.at("type").text()).collect();
    assert_eq!(kinds, ["SuccessCriteriaMet", "Complete"]);
    assert_eq!(world.events("Completed").len(), 1);
}

#[test]
fn at_most_500_pods_are_created_per_sync() {
    let mut world = world(1);
    world.pods_run = false;
    world.create(object(JOBS, &with_template("job", r#""parallelism":560,"#)));
    let mut counts = Vec::new();
    for _ in 0..60 {
        world.run(1000);
        let active = status(&world, JOBS, "job", "active").as_int().unwrap_or(0);
        if counts.last() != Some(&active) {
            counts.push(active);
        }
    }
    // The fake apiserver may generate a name twice; the second creation is then retried.
    assert!(counts[1] > 400 && counts[1] <= 500 && counts.last() == Some(&560), "{counts:?}");
}

#[test]
fn scaling_down_an_indexed_job_removes_the_highest_indexes() {
    let mut world = world(1);
    let spec = r#""completions":4,"parallelism":4,"completionMode":"Indexed","#;
    world.create(object(JOBS, &with_template("job", spec)));
    world.run(3000);
    let indexes = |world: &World| {
        let mut all: Vec<String> = non_terminating(world)
            .iter()
            .map(|name| name.split('-').nth(1).unwrap_or("").into())
            .collect();
        all.shared_sort();
        all
    };
    assert_eq!(indexes(&world), ["0", "1", "2", "3"]);
    for field in ["completions", "parallelism"] {
        edit(&mut world, JOBS, "job", &["spec", field], 2.into());
    }
    world.run(5000);
    assert_eq!(indexes(&world), ["0", "1"]);
}

#[test]
fn suspending_a_job_clears_its_start_time() {
    let mut world = world(1);
    world.create(object(JOBS, &with_template("job", r#""completions":1,"parallelism":1,"#)));
    world.run(3000);
    assert!(!status(&world, JOBS, "job", "startTime").is_null());
    edit(&mut world, JOBS, "job", &["spec", "suspend"], true.into());
    world.run(5000);
    assert!(status(&world, JOBS, "job", "startTime").is_null());
    assert_eq!(non_terminating(&world).len(), 0);
    edit(&mut world, JOBS, "job", &["spec", "suspend"], false.into());
    world.run(5000);
    assert!(!status(&world, JOBS, "job", "startTime").is_null());
}

#[test]
fn an_ignored_failure_does_not_fail_the_index() {
    let mut world = world(1);
    let spec = r#""completions":1,"parallelism":1,"completionMode":"Indexed",
        "backoffLimitPerIndex":0,"podFailurePolicy":{"rules":[{"action":"Ignore",
        "onPodConditions":[{"type":"Ready","status":"False"}]}]},"#;
    world.create(object(JOBS, &with_template("job", spec)));
    world.run(3000);
    let first = names(&world).remove(0);
    run(&mut world, &first, "Failed", false);
    world.run(15_000);
    let pods = world.all::<Pod>();
    let next = pods.iter().find(|pod| pod.name() != first).expect("another pod");
    let next = next.object();
    let count =
        |kind: &str| next.meta().annotation(&format!("batch.kubernetes.io/job-index-{kind}"));
    assert_eq!(count("failure-count"), Some("0"));
    assert_eq!(count("ignored-failure-count"), Some("1"));
}

#[test]
fn a_pod_that_a_job_adopts_is_counted() {
    let mut world = world(1);
    let pod = r#"{"metadata":{"name":"mine","labels":{"a":"b"}},"spec":{"containers":[]}}"#;
    world.create(object(Resource::PODS, pod));
    world.run(1000);
    world.create(object(JOBS, &with_template("job", r#""completions":1,"parallelism":1,"#)));
    world.run(3000);
    assert_eq!(names(&world), ["mine"]);
    run(&mut world, "mine", "Succeeded", false);
    world.run(5000);
    assert_eq!(status(&world, JOBS, "job", "succeeded"), Value::Int(1));
}
