//! Converts user actions in the Raft sandbox into commands.

use smol_str::SmolStr;

use orrery_cluster::{self as cluster, Cluster, Command, Component, Session, Tuning};
use orrery_view::raft::{Cables, MemberAction, MessageAction, RaftAction, Timing};

use crate::raft::steps::{is_last_line_a_write, is_write};
use crate::raft::{is_cut, leader, name_of};

/// Returns the commands that write the next number. An earlier write that still waits for its
/// response is interrupted, because the terminal would queue this one behind it.
fn write(session: &Session) -> Vec<Command> {
    let cluster = session.cluster();
    let earlier = session
        .done()
        .iter()
        .filter(|it| matches!(&*it.command, Command::Type { line } if is_write(line)));
    let mut line = format!("etcdctl put x {}", earlier.count() + 1);
    if let Some(leader) = leader(cluster) {
        line += &format!(" --endpoints={}:2379", name_of(cluster, leader.node().id()));
    }
    let shell = cluster.terminal().latest();
    let mut commands = Vec::new();
    if shell.is_busy() && is_last_line_a_write(cluster) {
        commands.extend(crate::console::selection(cluster, shell.number()));
        commands.push(Command::Interrupt);
    }
    commands.push(Command::Type { line });
    commands
}

pub(crate) fn commands(action: &RaftAction, session: &Session) -> Vec<Command> {
    let cluster = session.cluster();
    match action {
        RaftAction::Write => write(session),
        RaftAction::Message(number, action) => {
            let action = match action {
                MessageAction::Deliver => cluster::MessageAction::Deliver,
                MessageAction::Hold => cluster::MessageAction::Hold,
                MessageAction::Drop => cluster::MessageAction::Drop,
                MessageAction::Duplicate => cluster::MessageAction::Duplicate,
                MessageAction::Delay => cluster::MessageAction::Delay { micros: 1_000_000 },
            };
            vec![Command::Message { number: *number, deed: action }]
        }
        RaftAction::Member(host, action) => {
            let action = match action {
                MemberAction::TimeOut => cluster::MemberAction::TimeOut,
                MemberAction::Pause => cluster::MemberAction::Pause,
                MemberAction::Resume => cluster::MemberAction::Resume,
                MemberAction::Crash => cluster::MemberAction::CrashStop,
                MemberAction::Start => return start(host, cluster).into_iter().collect(),
                MemberAction::SlowDisk(ms) => {
                    cluster::MemberAction::SlowDisk { micros: u64::from(*ms) * 1000 }
                }
                MemberAction::FullDisk(is_full) => {
                    cluster::MemberAction::FullDisk { is_full: *is_full }
                }
                MemberAction::CorruptSnapshot => cluster::MemberAction::CorruptSnapshot,
                MemberAction::Wipe => cluster::MemberAction::Wipe,
                MemberAction::Answer(is_granted) => {
                    cluster::MemberAction::Answer { is_granted: *is_granted }
                }
            };
            vec![Command::Member { host: host.to_string(), deed: action }]
        }
        RaftAction::Timers { aligned } => vec![Command::Timers { aligned: *aligned }],
        RaftAction::Cables(quality) => set_link_quality(*quality, cluster),
        &RaftAction::Timing(Timing { heartbeat_ms, election_ms, spread_ms }) => {
            let tuning = Tuning { heartbeat_ms, election_ms, spread_ms, ..cluster.tuning() };
            vec![Command::Tune { tuning }]
        }
        RaftAction::Groups(groups) => {
            let names = |group: &Vec<SmolStr>| group.iter().map(SmolStr::to_string).collect();
            vec![Command::Partition { groups: groups.iter().map(names).collect() }]
        }
        RaftAction::CutOneWay(from, to) => {
            vec![Command::CutOneWay { from: from.to_string(), to: to.to_string() }]
        }
        RaftAction::Mend(a, b) => vec![Command::Mend { a: a.to_string(), b: b.to_string() }],
        RaftAction::Isolate(host) => vec![Command::Isolate { host: host.to_string() }],
    }
}

/// Returns the command that starts a stopped member, or its machine if that is off.
fn start(name: &str, cluster: &Cluster) -> Option<Command> {
    let host = cluster.topology().host(name)?;
    Some(match cluster.network().is_up(host) {
        true => Command::Start { component: Component::Etcd(u8::try_from(host.0).ok()?) },
        false => Command::PowerOn { host: name.to_string() },
    })
}

/// Returns the commands that set every uncut link between masters to `quality`.
fn set_link_quality(quality: Cables, cluster: &Cluster) -> Vec<Command> {
    let pairs = cluster.topology().master_pairs();
    let uncut = pairs.filter(|(a, b)| !is_cut(cluster, *a, *b));
    let commands = uncut.flat_map(|(a, b)| {
        let [a, b] = [a, b].map(|host| cluster.topology().name(host).to_string());
        let reset = Command::Mend { a: a.clone(), b: b.clone() };
        let degrade = (quality != Cables::default()).then_some(Command::Worsen {
            a,
            b,
            loss_per_million: quality.loss_percent * 10_000,
            delay_micros: quality.delay_ms * 1000,
            jitter_micros: quality.jitter_ms * 1000,
        });
        std::iter::once(reset).chain(degrade)
    });
    commands.collect()
}
