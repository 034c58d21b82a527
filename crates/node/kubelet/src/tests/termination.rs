//! Pod termination tests: completion, deletion and deadlines.

use super::*;

fn conditions(status: &PodStatus) -> Vec<String> {
    let line =
        |c: &orrery_api::types::PodCondition| format!("{} {} {}", c.kind, c.status, c.reason);
    status.conditions.iter().map(line).collect()
}

#[test]
fn deletion_completes_when_the_containers_exit() {
    let mut harness = Harness::ready();
    harness.create(pod("web", ""));
    harness.run_until(15.0);
    harness.delete("web", None);
    harness.run_until(20.0);
    assert!(!harness.exists("web"));
    assert_eq!(
        harness.records_since(15.0),
        [
            "0.001 SyncLoop DELETE default/web",
            "0.001 Status of default/web changed, phase Running",
            "0.001 Killing container c of default/web with a grace period of 30s",
            "0.061 Container c of default/web exited with 0",
            "0.161 StopPodSandbox for default/web returned successfully",
            "0.161 Status of default/web changed, phase Succeeded",
            "0.163 Pod default/web fully terminated and removed from etcd",
            "0.165 SyncLoop REMOVE default/web",
        ]
    );
    assert!(
        harness
            .events("web")
            .contains(&"Normal Killing spec.containers{c}: Stopping container c".to_owned())
    );
    assert_eq!(harness.kubelet.runtime().pods().count(), 0, "the runtime is empty");
}

#[test]
fn a_container_that_ignores_sigterm_is_killed_after_the_grace_period() {
    let mut harness = Harness::ready();
    harness.create(pod("stubborn", "image: busybox\ncommand: sleep|3600"));
    harness.run_until(20.0);
    harness.delete("stubborn", None);
    harness.run_until(49.9);
    assert!(harness.exists("stubborn"));
    assert_eq!(harness.status("stubborn").phase, "Running");
    harness.run_until(51.0);
    assert!(!harness.exists("stubborn"));
    let (_, _, last) = harness.statuses.last().unwrap();
    let terminated = last.container_statuses[0].state.terminated.clone().unwrap();
    assert_eq!((last.phase.as_str(), terminated.exit_code), ("Failed", 137));
    assert_eq!(terminated.reason, "Error");
}

#[test]
fn a_second_deletion_shortens_the_grace_period() {
    let mut harness = Harness::ready();
    harness.create(pod("stubborn", "image: busybox\ncommand: sleep|3600"));
    harness.run_until(20.0);
    harness.delete("stubborn", None);
    harness.run_until(25.0);
    harness.delete("stubborn", Some(1));
    harness.run_until(28.0);
    assert!(!harness.exists("stubborn"), "the minimum grace period is 2 seconds");
}

#[test]
fn force_deletion_removes_the_object_before_the_containers() {
    let mut harness = Harness::ready();
    harness.create(pod("stubborn", "image: busybox\ncommand: sleep|3600"));
    harness.run_until(20.0);
    harness.delete("stubborn", Some(0));
    harness.run_until(21.0);
    assert!(!harness.exists("stubborn"));
    assert_eq!(harness.kubelet.runtime().pods().count(), 1);
    harness.run_until(60.0);
    assert_eq!(harness.kubelet.runtime().pods().count(), 0);
}

#[test]
fn the_pre_stop_hook_counts_against_the_grace() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "lifecycle.preStop.exec.command: sleep|10"));
    harness.create(pod(
        "slow",
        "lifecycle.preStop.sleep.seconds: 60\n.terminationGracePeriodSeconds: 5",
    ));
    harness.run_until(20.0);
    harness.delete("web", None);
    harness.delete("slow", None);
    harness.run_until(29.9);
    assert!(harness.exists("web"));
    assert!(!harness.exists("slow"), "the grace period cut the hook short");
    harness.run_until(31.0);
    assert!(!harness.exists("web"));
}

#[test]
fn sidecars_stop_last_in_reverse_order() {
    let mut harness = Harness::ready();
    let notation = "
        command: sh|-c|trap 'exit 0' TERM; sleep 1000 & wait
        lifecycle.preStop.sleep.seconds: 3
        * first
        restartPolicy: Always
        * second
        image: redis:7
        restartPolicy: Always
    ";
    harness.create(pod("web", notation));
    harness.run_until(30.0);
    harness.delete("web", None);
    harness.run_until(40.0);
    let exits: Vec<_> = harness
        .records_since(30.0)
        .into_iter()
        .filter(|line| line.contains("exited") || line.contains("Killing"))
        .collect();
    assert_eq!(
        exits,
        [
            "0.001 Killing container c of default/web with a grace period of 30s",
            "3.001 Container c of default/web exited with 0",
            "3.001 Killing container second of default/web with a grace period of 27s",
            "3.061 Container second of default/web exited with 0",
            "3.061 Killing container first of default/web with a grace period of 26s",
            "3.121 Container first of default/web exited with 0",
        ]
    );
    assert!(!harness.exists("web"));
}

#[test]
fn a_pod_that_never_started_can_be_deleted() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "image: ngnix\nimagePullPolicy: Always"));
    harness.run_until(10.4);
    harness.delete("web", None);
    harness.run_until(12.0);
    assert!(!harness.exists("web"));
    let (_, _, last) = harness.statuses.last().unwrap();
    let terminated = last.container_statuses[0].state.terminated.clone().unwrap();
    assert_eq!((last.phase.as_str(), terminated.exit_code), ("Failed", 137));
    assert_eq!(terminated.reason, "ContainerStatusUnknown");
    assert_eq!(
        terminated.message,
        "The container could not be located when the pod was terminated"
    );
    // The pod has left the pull queue.
    harness.create(pod("next", "image: redis:7"));
    harness.run_until(20.0);
    assert_eq!(harness.status("next").phase, "Running");
}

#[test]
fn a_completed_pod_succeeds() {
    let mut harness = Harness::ready();
    harness.create(pod("job", "image: busybox\ncommand: sleep|3\n.restartPolicy: Never"));
    harness.run_until(30.0);
    let status = harness.status("job");
    assert_eq!(status.phase, "Succeeded");
    assert_eq!(
        conditions(&status),
        [
            "PodReadyToStartContainers False ",
            "Initialized True PodCompleted",
            "Ready False PodCompleted",
            "ContainersReady False PodCompleted",
            "PodScheduled True ",
        ]
    );
    let terminated = status.container_statuses[0].state.terminated.clone().unwrap();
    assert_eq!((terminated.reason.as_str(), terminated.exit_code), ("Completed", 0));
    assert_eq!(status.pod_ip, "10.244.1.2", "the pod IP stays in the status");
    harness.delete("job", None);
    harness.run_until(31.0);
    assert_eq!(harness.kubelet.runtime().pods().count(), 0);
}

#[test]
fn failure_depends_on_the_restart_policy() {
    let mut harness = Harness::ready();
    let command = "image: busybox\ncommand: sh|-c|sleep 1; exit 4";
    harness.create(pod("never", &format!("{command}\n.restartPolicy: Never")));
    harness.create(pod("retry", &format!("{command}\n.restartPolicy: OnFailure")));
    let init = "* setup\nimage: busybox\ncommand: false\n.restartPolicy: Never";
    harness.create(pod("init", init));
    harness.run_until(20.0);
    let never = harness.status("never");
    assert_eq!(never.phase, "Failed");
    assert_eq!(conditions(&never)[2], "Ready False PodFailed");
    let retry = harness.status("retry");
    assert_eq!(retry.phase, "Running");
    assert_eq!(retry.container_statuses[0].restart_count, 1);
    assert_eq!(harness.status("init").phase, "Failed");
}

#[test]
fn finish_exits_containers_with_the_given_code() {
    let mut harness = Harness::ready();
    harness.create(pod("job-a", ".restartPolicy: Never"));
    harness.create(pod("web", ""));
    harness.run_until(15.0);
    harness.input(Input::Finish { prefix: "job".into(), code: 1 });
    harness.run_until(20.0);
    assert_eq!(harness.status("job-a").phase, "Failed");
    assert_eq!(harness.status("web").phase, "Running");
    harness.input(Input::Finish { prefix: "web".into(), code: 0 });
    harness.run_until(25.0);
    let status = harness.status("web");
    assert_eq!((status.phase.as_str(), status.container_statuses[0].restart_count), ("Running", 1));
}

#[test]
fn the_active_deadline_fails_a_pod() {
    let mut harness = Harness::ready();
    harness.create(pod("late", ".activeDeadlineSeconds: 5\nimage: busybox\ncommand: sleep|600"));
    harness.run_until(60.0);
    let status = harness.status("late");
    assert_eq!((status.phase.as_str(), status.reason.as_str()), ("Failed", "DeadlineExceeded"));
    assert_eq!(status.message, "Pod was active on the node longer than the specified deadline");
    assert!(harness.exists("late"), "the pod object is kept");
    assert!(!harness.kubelet.runtime().pod(harness.uid("late")).unwrap().any_running());
}
