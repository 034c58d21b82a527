//! Fault injection commands: each takes effect, can be serialized, and replays deterministically.

use std::time::Duration;

use orrery::cluster::{
    Cluster, Command, Config, MemberAction, MessageAction, PayloadSummary, Session, Style, Summary,
};
use orrery::etcd::raft::Role;

fn session() -> Session {
    let mut session = Session::new(Config::new(7, 3, Style::Bare));
    advance(&mut session, Duration::from_secs(20));
    session
}

fn advance(session: &mut Session, span: Duration) {
    session.play(session.cluster().now() + span, u64::MAX);
}

/// Advances time until Raft messages are in flight, and returns their sequence numbers.
fn messages(session: &mut Session) -> Vec<u64> {
    loop {
        let in_flight = session.cluster().in_flight();
        let raft_messages = in_flight.filter(|(.., packet)| {
            matches!(PayloadSummary::of(&packet.payload), PayloadSummary::Raft { .. })
        });
        let numbers: Vec<u64> = raft_messages.map(|(_, number, _)| number).collect();
        if !numbers.is_empty() {
            return numbers;
        }
        advance(session, Duration::from_millis(1));
    }
}

fn inject(session: &mut Session, number: u64, action: MessageAction) {
    session.execute(Command::Message { number, deed: action });
}

fn is_in_flight(cluster: &Cluster, number: u64) -> bool {
    cluster.in_flight().any(|(_, seq, _)| seq == number)
}

#[test]
fn messages_can_be_held_delivered_dropped_duplicated_and_delayed() {
    let mut session = session();
    let number = messages(&mut session)[0];
    inject(&mut session, number, MessageAction::Hold);
    assert!(!is_in_flight(session.cluster(), number));
    assert!(session.cluster().held().any(|(held, _)| held == number));
    advance(&mut session, Duration::from_secs(1));
    let count = |session: &Session| session.cluster().in_flight().count();
    let before = count(&session);
    inject(&mut session, number, MessageAction::Deliver);
    assert_eq!((session.cluster().held().count(), count(&session)), (0, before + 1));
    let number = messages(&mut session)[0];
    let before = count(&session);
    inject(&mut session, number, MessageAction::Duplicate);
    assert_eq!(count(&session), before + 1);
    let number = messages(&mut session)[0];
    let before = count(&session);
    inject(&mut session, number, MessageAction::Drop);
    assert_eq!(count(&session), before - 1);
    let number = messages(&mut session)[0];
    inject(&mut session, number, MessageAction::Delay { micros: 500_000 });
    assert!(!is_in_flight(session.cluster(), number), "a delayed message is renumbered");
    inject(&mut session, u64::MAX, MessageAction::Drop);
    advance(&mut session, Duration::from_secs(5));
    assert!(leader(session.cluster()).is_some());
}

fn leader(cluster: &Cluster) -> Option<u8> {
    let is_leader = |at: &u8| cluster.etcd(*at).is_some_and(|m| m.node().role() == Role::Leader);
    (0..cluster.topology().masters()).find(is_leader)
}

/// Returns a sample of commands covering the etcd member, network and timer faults.
fn all_faults() -> Vec<Command> {
    let member = |n: u8, action| Command::Member { host: format!("master-{n}"), deed: action };
    let [a, b] = ["master-1", "master-2"].map(str::to_owned);
    vec![
        member(1, MemberAction::Pause),
        member(1, MemberAction::Resume),
        member(2, MemberAction::TimeOut),
        member(3, MemberAction::Crash),
        member(1, MemberAction::SlowDisk { micros: 20_000 }),
        member(1, MemberAction::FullDisk { is_full: true }),
        member(1, MemberAction::FullDisk { is_full: false }),
        Command::CutOneWay { from: a.clone(), to: b.clone() },
        Command::Worsen {
            a: a.clone(),
            b: b.clone(),
            loss_per_million: 100_000,
            delay_micros: 5_000,
            jitter_micros: 5_000,
        },
        Command::Mend { a: a.clone(), b: b.clone() },
        Command::Partition { groups: vec![vec![a], vec![b, "master-3".to_owned()]] },
        Command::MendAll,
        Command::Timers { aligned: true },
        Command::Timers { aligned: false },
        member(2, MemberAction::CorruptData),
        member(2, MemberAction::CorruptSnapshot),
        member(2, MemberAction::Wipe),
        Command::Restore { directory: "nowhere".to_owned() },
    ]
}

#[test]
fn faults_serialize_and_replay_deterministically() {
    let mut session = session();
    for command in all_faults() {
        let text = serde_json::to_string(&command).expect("commands serialize");
        let read: Command = serde_json::from_str(&text).expect("commands deserialize");
        assert_eq!(read, command);
        session.execute(read);
        advance(&mut session, Duration::from_millis(1500));
    }
    let cluster = session.cluster();
    let hash = cluster.record_hash();
    let state = cluster.state_hash();
    session.seek_position(1000);
    session.seek_head();
    while !session.seek_on(100_000) {}
    let cluster = session.cluster();
    assert_eq!((cluster.record_hash(), cluster.state_hash()), (hash, state));
}

#[test]
fn a_lost_message_is_recorded() {
    let mut session = session();
    let number = messages(&mut session)[0];
    inject(&mut session, number, MessageAction::Drop);
    let last = session.timeline().next_id().0 - 1;
    let record = session.timeline().get(orrery::sim::RecordId(last));
    let lost = record.map(|record| record.payload.clone());
    assert!(
        matches!(
            lost,
            Some(orrery::cluster::Record::Lost(Summary { said: PayloadSummary::Raft { .. }, .. }))
        ),
        "{lost:?}"
    );
}
