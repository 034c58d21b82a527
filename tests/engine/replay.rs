//! Deterministic replay: the same seed and commands produce the same history, regardless of
//! seeking.
//!
//! The tests compare the state hash and the record hash, which covers every record so far.

use std::time::Duration;

use orrery::cluster::{Command, Component, Config, Limit, Session, StepSize, Style, Time};
use orrery::sim::Rng;

const STEP: Limit = Limit { events: 1, time: Duration::from_secs(60) };

/// A cluster's position and time, with its hashes at that point.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Checkpoint {
    position: u64,
    time: Time,
    record_hash: u64,
    state_hash: u64,
}

fn checkpoint(session: &Session) -> Checkpoint {
    let cluster = session.cluster();
    Checkpoint {
        position: cluster.moment().position,
        time: cluster.now(),
        record_hash: cluster.record_hash(),
        state_hash: cluster.state_hash(),
    }
}

/// Returns the configurations under test: a kubeadm cluster and a bare one.
fn configs() -> [Config; 2] {
    [Config::teaching(7), Config { masters: 3, ..Config::bare(7, 4) }]
}

/// Returns the user's commands, each with the second at which it is issued.
fn commands(style: Style) -> Vec<(u64, Command)> {
    let typed = |line: &str| Command::Type { line: line.to_owned() };
    let host = || "node-2".to_owned();
    let fault = match style {
        Style::Bare => Command::PowerOff { host: host() },
        _ => Command::Stop { component: Component::Etcd(1) },
    };
    vec![
        (20, typed("kubectl create deployment web --image=nginx:1.28 --replicas=5")),
        (40, typed("kubectl scale deployment web --replicas=8")),
        (50, fault),
        (60, Command::Cut { a: "master-1".to_owned(), b: "master-3".to_owned() }),
        (70, typed("kubectl set image deployment/web nginx=nginx:1.29")),
        (80, Command::MendAll),
        (90, Command::Start { component: Component::Etcd(1) }),
        (100, Command::PowerOn { host: host() }),
    ]
}

/// Plays until `second` seconds after `start`.
fn play_until(session: &mut Session, start: Time, second: u64) {
    session.play(start + Duration::from_secs(second), u64::MAX);
}

/// Simulates two minutes, taking a checkpoint every three seconds. No checkpoint coincides with a
/// command, because the states before and after a command share one position.
fn simulate(config: &Config) -> (Session, Vec<Checkpoint>) {
    let mut session = Session::new(config.clone());
    let start = session.cluster().now();
    let mut checkpoints = Vec::new();
    let mut commands = commands(config.style).into_iter().peekable();
    for second in (1..=120).step_by(3) {
        while let Some((at, command)) = commands.next_if(|(at, _)| *at <= second) {
            play_until(&mut session, start, at);
            session.execute(command);
        }
        play_until(&mut session, start, second);
        // Stop just after the last event of an instant, so that position and time identify the same
        // state.
        session.step(StepSize::Message, STEP);
        session.play(session.cluster().now(), u64::MAX);
        checkpoints.push(checkpoint(&session));
    }
    (session, checkpoints)
}

#[test]
fn same_commands_produce_the_same_history() {
    for config in configs() {
        let (first, checkpoints) = simulate(&config);
        let (second, again) = simulate(&config);
        assert_eq!(checkpoints, again);
        assert_eq!(checkpoint(&first), checkpoint(&second));
        let (other, _) = simulate(&Config { seed: config.seed + 1, ..config });
        assert_ne!(
            checkpoint(&first).record_hash,
            checkpoint(&other).record_hash,
            "the seed matters"
        );
    }
}

#[test]
fn seeking_restores_the_original_state() {
    for config in configs() {
        let (mut session, checkpoints) = simulate(&config);
        let head = checkpoint(&session);
        let mut rng = Rng::new(11);
        for _ in 0..60 {
            let target = checkpoints[rng.below(checkpoints.len() as u64) as usize];
            if rng.chance(500_000) {
                session.seek_position(target.position);
            } else {
                session.seek(target.time);
                while !session.seek_on(1 + rng.below(5000)) {}
            }
            assert_eq!(checkpoint(&session), target);
            if rng.chance(300_000) {
                // Steps are whole events, so one step forward and one back restores the state.
                session.step(StepSize::Message, STEP);
                session.step_back(StepSize::Message);
                assert_eq!(checkpoint(&session).record_hash, target.record_hash);
            }
        }
        session.seek(head.time);
        while !session.seek_on(u64::MAX) {}
        assert_eq!(checkpoint(&session), head);
        assert_eq!(session.branches().len(), 1, "seeking creates no branch");
    }
}

#[test]
fn a_branch_matches_a_fresh_run() {
    for config in configs() {
        let (mut session, checkpoints) = simulate(&config);
        let target = checkpoints[15];
        let head = checkpoint(&session);
        let other = Command::Type { line: "kubectl delete deployment web --wait=false".to_owned() };
        session.seek_position(target.position);
        session.execute(other.clone());
        let end = target.time + Duration::from_secs(40);
        session.play(end, u64::MAX);
        let branch = checkpoint(&session);
        assert_ne!(branch.record_hash, head.record_hash);

        // A fresh session that never ran the original branch must reach the same state.
        let mut fresh = Session::new(config.clone());
        let start = fresh.cluster().now();
        for (second, command) in commands(config.style) {
            let at = start + Duration::from_secs(second);
            if at < target.time {
                fresh.play(at, u64::MAX);
                fresh.execute(command);
            }
        }
        fresh.play(target.time, u64::MAX);
        assert_eq!(checkpoint(&fresh), target);
        fresh.execute(other);
        fresh.play(end, u64::MAX);
        assert_eq!(checkpoint(&fresh), branch);

        session.switch(0);
        session.seek_on(u64::MAX);
        assert_eq!(checkpoint(&session), head, "the original branch is kept");
        session.switch(1);
        session.seek_on(u64::MAX);
        assert_eq!(checkpoint(&session), branch, "the new branch is kept");
    }
}
