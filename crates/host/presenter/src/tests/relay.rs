//! Tests of `Relay`, the page's intent queue, connected to a real engine.

use super::*;

use crate::preview;

#[test]
fn early_commands_run_after_boot() {
    let mut page = Page::waiting();
    page.send(Intent::Run("kubectl get nodes".into()));
    page.send(Intent::Play);
    assert!(page.clock.playing, "the button responds immediately");
    assert!(!page.host.run(Duration::ZERO).busy, "but there is nothing to do");

    let mut page = page.connect();
    assert!(!page.host.report().contains("kubectl"), "the cluster is not up yet");
    page.drain();
    assert!(page.clock.playing, "the button keeps its state");
    page.work();
    assert!(page.host.report().contains("kubectl get nodes"), "{}", page.host.report());
    assert!(!page.clock.booting);
}

#[test]
fn queued_document_opens_before_queued_commands() {
    let mut page = Page::waiting();
    page.send(Intent::Run("kubectl get nodes".into()));
    page.send(Intent::Open("cluster teaching\nseed 9\n$ kubectl get pods\n".into()));
    let mut page = page.connect();
    page.work();
    let report = page.host.report();
    assert!(report.contains("seed 9") && report.contains("kubectl get nodes"), "{report}");
}

#[test]
fn playback_catches_up_after_connecting() {
    const FRAME: Duration = Duration::from_millis(16);
    let mut page = Page::waiting();
    page.send(Intent::Play);
    assert_eq!(page.host.speed(), Some(Speed::REAL));
    assert_eq!(page.host.run(Duration::from_secs(1)).simulated, Duration::from_secs(1));
    let mut page = page.connect();
    page.work();
    let start = page.clock.time;
    for _ in 0..100 {
        let mut budget = page.host.speed().expect("it plays").simulated(FRAME);
        while !budget.is_zero() {
            budget = budget.saturating_sub(page.host.run(budget).simulated);
        }
    }
    page.send(Intent::Pause);
    let passed = page.clock.time - start;
    let late = (FRAME * 100 + Duration::from_secs(1)).saturating_sub(passed);
    assert!(late < FRAME, "{passed:?}");
}

#[test]
fn queued_sandbox_members_apply_before_boot() {
    let mut page = Page::waiting();
    page.send(Intent::Troupe(SandboxMembers::Alone(5)));
    let mut page = page.connect();
    page.drain();
    let masters = page.picture.masters.keys();
    assert_eq!(masters.count(), usize::from(SandboxMembers::MEMBERS_MAX), "with their spares");
}

#[test]
fn the_preview_is_the_first_cluster_and_stays_while_it_boots() {
    let mut page = Page::waiting();
    page.host.show_recording(preview());
    page.drain();
    assert_eq!((page.picture.masters.len(), page.picture.workers.len()), (3, 3));
    let recorded = page.picture.clone();
    let mut page = page.connect();
    while page.host.run(Duration::ZERO).busy {
        page.drain();
        assert_eq!(page.picture, recorded);
    }
    assert!(!page.host.shows_recording());
}

#[test]
fn preview_is_cleared_for_another_cluster() {
    for intent in [Intent::Masters(1), Intent::Open("cluster etcd 3\n".into())] {
        let [with, without] = [preview(), Default::default()].map(|recorded| {
            let mut page = Page::waiting();
            page.host.show_recording(recorded);
            page.send(intent.clone());
            let mut page = page.connect();
            page.work();
            page.picture
        });
        assert_eq!(with, without, "{intent:?}");
    }
}

#[test]
fn intents_wait_in_order_behind_one_that_needs_the_descriptions() {
    let mut page = Page::waiting();
    page.host.defer_descriptions();
    let mut page = page.connect();
    page.perform(Intent::Type("kubectl get nodes".into()));
    assert!(!page.host.awaits_descriptions());
    page.perform(Intent::Type("kubectl explain node".into()));
    page.perform(Intent::Interrupt);
    assert!(!page.host.awaits_descriptions(), "Ctrl+C gives the line up");
    page.perform(Intent::Type("kubectl explain pod".into()));
    page.perform(Intent::Type("echo after".into()));
    assert_eq!(page.host.queued_lines(), ["kubectl explain pod", "echo after"]);
    assert!(page.host.awaits_descriptions() && !page.host.report().contains("explain"));
    page.host.provide_descriptions(String::new());
    page.work();
    let report = page.host.report();
    let lines: Vec<&str> = report.lines().filter_map(|it| Some(it.split_once("$ ")?.1)).collect();
    assert_eq!(lines, ["kubectl get nodes", "kubectl explain pod", "echo after"], "{report}");
}
