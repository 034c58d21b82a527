//! Tests of `Relay`, the page's intent queue, connected to a real engine.

use orrery_cluster::Config;
use orrery_protocol::host::{Change, Host};
use orrery_protocol::relay::Relay;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{ClockView, Speed};
use orrery_view::picture::{Picture, PictureChange};
use orrery_view::raft::SandboxMembers;

use crate::{Presenter, preview};

/// Returns the last clock change from `relay`.
fn clock(relay: &mut Relay) -> ClockView {
    let clocks = relay.changes().into_iter().filter_map(|change| match change {
        Change::Clock(clock) => Some(clock),
        _ => None,
    });
    clocks.last().expect("a clock")
}

/// Connects an engine to `relay`.
fn connected(mut relay: Relay) -> Relay {
    relay.connect(Box::new(Presenter::new(Config::teaching(7))));
    relay
}

/// Runs the engine until idle.
fn work(relay: &mut Relay) {
    while relay.run(Duration::ZERO).busy {}
}

#[test]
fn early_commands_run_after_boot() {
    let mut relay = Relay::new(7);
    relay.send(Intent::Run("kubectl get nodes".into()));
    relay.send(Intent::Play);
    assert!(clock(&mut relay).playing, "the button responds immediately");
    assert!(!relay.run(Duration::ZERO).busy, "but there is nothing to do");

    let mut relay = connected(relay);
    assert!(!relay.report().contains("kubectl"), "the cluster is not up yet");
    assert!(clock(&mut relay).playing, "the button keeps its state");
    work(&mut relay);
    assert!(relay.report().contains("kubectl get nodes"), "{}", relay.report());
    assert!(!clock(&mut relay).booting);
}

#[test]
fn queued_document_opens_before_queued_commands() {
    let mut relay = Relay::new(7);
    relay.send(Intent::Run("kubectl get nodes".into()));
    relay.send(Intent::Open("cluster teaching\nseed 9\n$ kubectl get pods\n".into()));
    let mut relay = connected(relay);
    work(&mut relay);
    let report = relay.report();
    assert!(report.contains("seed 9") && report.contains("kubectl get nodes"), "{report}");
}

#[test]
fn playback_catches_up_after_connecting() {
    const FRAME: Duration = Duration::from_millis(16);
    let mut relay = Relay::new(7);
    relay.send(Intent::Play);
    assert_eq!(relay.speed(), Some(Speed::REAL));
    assert_eq!(relay.run(Duration::from_secs(1)).simulated, Duration::from_secs(1));
    let mut relay = connected(relay);
    work(&mut relay);
    let start = clock(&mut relay).time;
    for _ in 0..100 {
        let mut budget = relay.speed().expect("it plays").simulated(FRAME);
        while !budget.is_zero() {
            budget = budget.saturating_sub(relay.run(budget).simulated);
        }
    }
    relay.send(Intent::Pause);
    let passed = clock(&mut relay).time - start;
    let late = (FRAME * 100 + Duration::from_secs(1)).saturating_sub(passed);
    assert!(late < FRAME, "{passed:?}");
}

#[test]
fn queued_sandbox_members_apply_before_boot() {
    let mut relay = Relay::new(7);
    relay.send(Intent::Troupe(SandboxMembers::Alone(5)));
    let mut relay = connected(relay);
    let masters = relay
        .changes()
        .into_iter()
        .filter(|change| matches!(change, Change::Picture(PictureChange::Master(_))));
    assert_eq!(masters.count(), usize::from(SandboxMembers::MEMBERS_MAX), "with their spares");
}

fn draw(picture: &mut Picture, relay: &mut Relay) {
    for change in relay.changes() {
        if let Change::Picture(change) = change {
            picture.apply(change);
        }
    }
}

#[test]
fn the_preview_is_the_first_cluster_and_stays_while_it_boots() {
    let (mut relay, mut picture) = (Relay::new(7), Picture::default());
    relay.show_preview(preview());
    draw(&mut picture, &mut relay);
    assert_eq!((picture.masters.len(), picture.workers.len()), (3, 3));
    let recorded = picture.clone();
    let mut relay = connected(relay);
    while relay.run(Duration::ZERO).busy {
        draw(&mut picture, &mut relay);
        assert_eq!(picture, recorded);
    }
    assert!(!relay.shows_preview());
}

#[test]
fn preview_is_cleared_for_another_cluster() {
    for intent in [Intent::Masters(1), Intent::Open("cluster etcd 3\n".into())] {
        let [with, without] = [preview(), Vec::new()].map(|recorded| {
            let (mut relay, mut picture) = (Relay::new(7), Picture::default());
            relay.show_preview(recorded);
            relay.send(intent.clone());
            let mut relay = connected(relay);
            while relay.run(Duration::ZERO).busy {
                draw(&mut picture, &mut relay);
            }
            draw(&mut picture, &mut relay);
            picture
        });
        assert_eq!(with, without, "{intent:?}");
    }
}
