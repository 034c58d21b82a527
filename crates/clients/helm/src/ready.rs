//! Readiness: when `--wait` and hooks consider an object done. Models kstatus and
//! helm/internal/statusreaders.

use orrery_api::Value;

/// What a wait is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Goal {
    /// Every workload is rolled out; a Job need only have started.
    Ready,
    ReadyWithJobs,
    /// Jobs and pods have succeeded. Other kinds need only exist.
    HookDone,
    Deleted,
}

/// kstatus's status and message for an object that has not reached the goal.
pub(crate) type Pending = (&'static str, String);

pub(crate) const FAILED: &str = "Failed";

/// Returns why `object` has not reached `goal`, or `None` if it has.
pub(crate) fn pending(object: Option<&Value>, goal: Goal) -> Option<Pending> {
    let Some(object) = object else {
        return (goal != Goal::Deleted).then(|| ("NotFound", "Resource not found".into()));
    };
    let kind = object.at("kind").text();
    let spec = object.at("spec");
    let status = object.at("status");
    let count = |field: &str| status.at(field).as_int().unwrap_or(0);
    let condition = |name: &str| {
        let mut all = status.at("conditions").items().iter();
        all.find(|it| it.at("type").text() == name).unwrap_or(Value::null())
    };
    let holds = |name| condition(name).at("status").text() == "True";
    let unless =
        |is_done: bool, message: &str| (!is_done).then(|| ("InProgress", message.to_owned()));
    let phase = status.at("phase").text();
    let name = object.at_path(&["metadata", "name"]).text();
    if !object.at_path(&["metadata", "deletionTimestamp"]).is_null() {
        return Some(("Terminating", "Resource scheduled for deletion".into()));
    }
    match (kind, goal) {
        (_, Goal::Deleted) => Some(("Current", "Resource is current".into())),
        ("Job", _) if holds("Failed") => {
            let wanted = spec.at("completions").as_int().unwrap_or(1);
            Some((FAILED, format!("Job Failed. failed: {}/{wanted}", count("failed"))))
        }
        ("Job", Goal::Ready) => unless(!status.at("startTime").is_null(), "Job not started"),
        ("Job", _) => unless(holds("Complete"), "Job in progress"),
        ("Pod", Goal::HookDone) if phase == "Failed" => {
            Some((FAILED, format!("pod {name} failed")))
        }
        ("Pod", Goal::HookDone) => unless(phase == "Succeeded", "Pod in progress"),
        (_, Goal::HookDone) => None,
        ("Pod", _) => {
            unless(holds("Ready") || matches!(phase, "Succeeded" | "Failed"), "Pod is not Ready")
        }
        ("PersistentVolumeClaim", _) => {
            unless(phase == "Bound", &format!("PVC is not Bound. phase: {phase}"))
        }
        ("CustomResourceDefinition", _) => unless(holds("Established"), "Install in progress"),
        ("Deployment", _) if !spec.at("paused").is_empty() => None,
        ("Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet", _) => {
            let generation = object.at_path(&["metadata", "generation"]).as_int().unwrap_or(0);
            let observed = count("observedGeneration");
            if generation != observed {
                return unless(
                    false,
                    &format!(
                        "{kind} generation is {generation}, but latest observed generation is {observed}"
                    ),
                );
            }
            if condition("Progressing").at("reason").text() == "ProgressDeadlineExceeded" {
                return Some((FAILED, "Progress deadline exceeded".into()));
            }
            rollout(kind, spec, &count).map(|message| ("InProgress", message))
        }
        _ => unless(
            condition("Ready").is_null() || holds("Ready"),
            condition("Ready").at("message").text(),
        ),
    }
}

/// Returns the first count of a workload that is not yet what its spec asks for.
fn rollout(kind: &str, spec: &Value, count: &dyn Fn(&str) -> i64) -> Option<String> {
    let strategy = spec.at("updateStrategy");
    let mut wanted = spec.at("replicas").as_int().unwrap_or(1);
    let stages = match kind {
        "Deployment" => {
            "Replicas:replicas Updated:updatedReplicas Extra:replicas Available:availableReplicas Ready:readyReplicas"
        }
        "StatefulSet" if strategy.at("type").text() == "OnDelete" => "",
        "StatefulSet" if !strategy.at_path(&["rollingUpdate", "partition"]).is_empty() => {
            "Replicas:replicas Ready:readyReplicas Extra:replicas"
        }
        "StatefulSet" => {
            "Replicas:replicas Ready:readyReplicas Extra:replicas Updated:updatedReplicas"
        }
        "DaemonSet" => {
            wanted = count("desiredNumberScheduled");
            "Current:currentNumberScheduled Updated:updatedNumberScheduled Available:numberAvailable Ready:numberReady"
        }
        _ => "Available:availableReplicas Ready:readyReplicas Extra:replicas",
    };
    stages.split(' ').filter_map(|it| it.split_once(':')).find_map(|(label, field)| {
        match (label, count(field)) {
            ("Extra", found) => {
                (found > wanted).then(|| format!("Pending termination: {}", found - wanted))
            }
            (_, found) => (found < wanted).then(|| format!("{label}: {found}/{wanted}")),
        }
    })
}
