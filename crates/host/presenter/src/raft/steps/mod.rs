//! The meaning of a step in the Raft view, from the members before and after its event.
//!
//! `messages` explains a message between members, and `logs` a change of a member's log.
//!
//! Invariant: every name and count in a sentence is read from the members.

mod logs;
mod messages;

use smol_str::{SmolStr, format_smolstr};

use crate::events::label;
use crate::raft::messages::is_peer;
use crate::raft::{leader, name_of, running_members, voters, writes};
use crate::records::{self, Entry};
use crate::stepping;
use orrery_apiserver::Stored;
use orrery_cluster::{
    Cluster, Component, PayloadSummary, Record, Session, StoreVerb, Summary, Timer, port,
};
use orrery_etcd::raft::{RawNode, Role};
use orrery_etcd::{self as etcd, Proposal};
use orrery_i18n::{Message, in_each, raft_steps as texts, story};
use orrery_view::Bilingual;
use orrery_view::story::{ActivityEvent, WriteStage};

type Node = RawNode<Proposal<Stored>>;

/// What one event means.
pub(crate) struct RaftStep {
    /// The stage of the user's write, and the last log index that has reached it; 0 if it has none.
    pub stage: Option<(WriteStage, u64)>,
    /// Whether only the timers advance, so that no member is highlighted.
    pub is_idle: bool,
    text: Bilingual<SmolStr>,
}

impl RaftStep {
    pub(crate) fn new(message: impl Into<Message>) -> Self {
        Self { stage: None, is_idle: false, text: message.into().brief_in_both() }
    }

    /// Appends another sentence.
    fn and(self, more: &Self) -> Self {
        let text = [0, 1].map(|at| format_smolstr!("{} {}", self.text[at], more.text[at]));
        Self { text, ..self }
    }

    fn of_write(self, stage: WriteStage, index: u64) -> Self {
        Self { stage: Some((stage, index)), ..self }
    }

    pub(crate) fn into_event(self) -> ActivityEvent {
        ActivityEvent::Explained(self.stage.map(|(stage, _)| stage), self.text)
    }
}

/// One member before and after an event.
#[derive(Clone, Copy)]
struct Transition<'a> {
    cluster: &'a Cluster,
    name: &'a str,
    before: &'a Node,
    after: &'a Node,
    voters: usize,
    quorum: usize,
}

/// Describes who leads, for moments that are not a step.
pub(crate) fn leadership(cluster: &Cluster) -> RaftStep {
    let leader = leader(cluster);
    let voters = voters(cluster, leader);
    let quorum = voters / 2 + 1;
    let Some(leader) = leader else { return RaftStep::new(texts::no_leader(quorum, voters)) };
    let name = name_of(cluster, leader.node().id());
    let own = cluster.topology().host(&name);
    let hosts = leader.state().membership.voters().filter_map(|it| Some(it.address?.host));
    let reachable = hosts.filter(|host| {
        cluster.etcd(host.0 as u8).is_some()
            && own.is_some_and(|own| own == *host || !crate::raft::is_cut(cluster, own, *host))
    });
    let text = if reachable.count() >= quorum { texts::leads } else { texts::leads_minority };
    RaftStep::new(text(&name, leader.node().term(), quorum, voters))
}

/// Explains the session's last event, which is replayed on a copy to see the members before it.
/// `folds` is true if a step that folds repeats has led here.
pub(crate) fn explain_last(session: &Session, folds: bool) -> Option<RaftStep> {
    let position = session.cluster().moment().position;
    let issued = session.done().last();
    if issued.is_some_and(|it| it.at.position == position) {
        return None;
    }
    let mut earlier = session.clone();
    earlier.seek_position(position.checked_sub(1)?);
    if folds && stepping::is_repeat(&stepping::EtcdState::of(earlier.cluster()), session) {
        return Some(
            timers(session.cluster()).iter().fold(RaftStep::new(texts::FOLDED), RaftStep::and),
        );
    }
    explain(earlier.cluster(), session)
}

/// Explains the one event that led from `before` to the session's cluster; `None` if it does not
/// concern Raft.
pub(crate) fn explain(before: &Cluster, session: &Session) -> Option<RaftStep> {
    let news = writes::news(before, session.cluster()).into_iter().map(RaftStep::new);
    explain_members(before, session).into_iter().chain(news).reduce(|step, more| step.and(&more))
}

fn explain_members(before: &Cluster, session: &Session) -> Option<RaftStep> {
    let cluster = session.cluster();
    let name = |host| cluster.topology().name(host).as_str();
    let transition = |at: u8| {
        let member = cluster.etcd(at)?;
        let voters = member.state().membership.voters().count();
        let before = before.etcd(at)?.node();
        let after = member.node();
        let name = name(cluster.topology().master(at));
        Some(Transition { cluster, name, before, after, voters, quorum: voters / 2 + 1 })
    };
    records::since(session, before.next_record()).find_map(|record| match &record.payload {
        Record::Lost(message) if is_peer(message) => Some(lost(cluster, message)),
        Record::Message(message)
            if [port::ETCD_PEER, port::ETCD_CLIENT].contains(&message.to.port) =>
        {
            let at = message.to.host.0 as u8;
            let sender = name(message.from.host);
            let member = transition(at)?;
            if cluster.is_paused(Component::Etcd(at)) {
                return Some(RaftStep::new(texts::paused(member.name, sender)));
            }
            member.election().or_else(|| member.commit()).or_else(|| match &message.said {
                PayloadSummary::Store(StoreVerb::Maintain, _)
                    if message.to.port == port::ETCD_PEER =>
                {
                    Some(RaftStep::new(texts::asks_hash(member.name, sender)))
                }
                PayloadSummary::Store(verb, key) => {
                    member.request(*verb, key, before.next_record())
                }
                content => member.message(sender, content, before.next_record()),
            })
        }
        Record::Timer(Component::Etcd(at), Timer::Etcd(timer)) => {
            let member = transition(*at).filter(|_| !cluster.is_paused(Component::Etcd(*at)))?;
            member.election().or_else(|| member.commit()).or_else(|| match timer {
                etcd::Timer::Tick => member.tick(),
                etcd::Timer::Persisted => Some(member.persisted()),
                etcd::Timer::Applied => {
                    let applied = |cluster: &Cluster| Some(cluster.etcd(*at)?.state().applied);
                    member.applied(applied(before)? + 1..=applied(cluster)?)
                }
                etcd::Timer::Removed => None,
            })
        }
        _ => client_outcome(record, session),
    })
}

/// Explains a message between members that does not arrive.
fn lost(cluster: &Cluster, message: &Summary) -> RaftStep {
    let [to, from] = [message.to, message.from].map(|it| cluster.topology().name(it.host));
    let is_down = cluster.etcd(message.to.host.0 as u8).is_none();
    let template = if is_down { texts::lost_to_stopped } else { texts::lost };
    let label = label(&message.said);
    let text = in_each(|lang| {
        let kind = story::spell_out_raft_label(&label, lang).unwrap_or_else(|| label.to_string());
        template(to, from, &kind).brief(lang).into()
    });
    RaftStep { stage: None, is_idle: false, text }
}

/// Explains the record that ends a write of etcdctl: its response, or its failure.
pub(crate) fn client_outcome(record: &Entry, session: &Session) -> Option<RaftStep> {
    let cluster = session.cluster();
    match &record.payload {
        Record::Message(message) if message.to.host == cluster.topology().user_host() => {
            let PayloadSummary::Stored(revision, true) = message.said else { return None };
            // Responses to anything but a write are not sent while an entry is applied.
            let cause = &session.timeline().get(record.causes.trigger)?.payload;
            let is_write = matches!(
                cause,
                Record::Etcd(..) | Record::Timer(_, Timer::Etcd(etcd::Timer::Applied))
            );
            let member = cluster.topology().name(message.from.host);
            let step = RaftStep::new(texts::responds(member, revision));
            (is_write && is_last_line_a_write(cluster))
                .then(|| step.of_write(WriteStage::Response, 0))
        }
        Record::Terminal(orrery_terminal::Record::Ended { code: 1 }) => {
            is_last_line_a_write(cluster).then(|| RaftStep::new(texts::CLIENT_FAILS))
        }
        _ => None,
    }
}

/// Returns whether a command line is one write of etcdctl.
pub(crate) fn is_write(line: &str) -> bool {
    let mut args = line.split_whitespace().filter(|arg| !arg.starts_with('-'));
    args.next() == Some("etcdctl")
        && matches!(args.next(), Some("put" | "del"))
        && !line.contains([';', '&'])
}

pub(crate) fn is_last_line_a_write(cluster: &Cluster) -> bool {
    last_line(cluster).is_some_and(is_write)
}

fn last_line(cluster: &Cluster) -> Option<&str> {
    Some(&cluster.terminal().latest().last_command()?.typed)
}

/// Returns the key of the terminal's write whose arrival at a member `record` reports.
pub(crate) fn requested_key<'a>(record: &'a Record, cluster: &Cluster) -> Option<&'a str> {
    let Record::Message(message) = record else { return None };
    let PayloadSummary::Store(StoreVerb::Put | StoreVerb::Delete, key) = &message.said else {
        return None;
    };
    (message.from.host == cluster.topology().user_host()).then_some(&**key)
}

impl Transition<'_> {
    /// Explains a won election or the start of one. Either follows the vote that makes a quorum.
    fn election(self) -> Option<RaftStep> {
        let Self { name, before, after, voters, quorum, .. } = self;
        let text = match (before.role(), after.role()) {
            (Role::Leader, _) => return None,
            (_, Role::Leader) => texts::wins(name, after.term(), quorum, voters),
            (Role::PreCandidate, Role::Candidate) => {
                texts::passes_pre_vote(name, after.term(), quorum, voters)
            }
            (_, Role::Candidate) if after.term() > before.term() => {
                texts::campaigns(name, after.term())
            }
            _ => return None,
        };
        Some(RaftStep::new(text))
    }

    fn heartbeats(self) -> RaftStep {
        let Self { cluster, name, after, .. } = self;
        let host = |name: &str| cluster.topology().host(name);
        let is_cut_off = |peer: &SmolStr| {
            peer != name
                && host(name)
                    .zip(host(peer))
                    .is_some_and(|(from, to)| !cluster.network().passes(from, to))
        };
        let mut cut_off: Vec<SmolStr> =
            after.progress().map(|(id, _)| name_of(cluster, id)).filter(is_cut_off).collect();
        orrery_view::order::sort_by(&mut cut_off, SmolStr::cmp);
        RaftStep::new(match cut_off.is_empty() {
            true => texts::sends_heartbeats(name),
            false => texts::heartbeats_cut(name, &cut_off.join(", ")),
        })
    }

    fn tick(self) -> Option<RaftStep> {
        let Self { name, before, after, .. } = self;
        Some(match after.role() {
            Role::Leader if after.progress().count() == 1 => return None,
            Role::Leader => self.heartbeats(),
            _ if before.role() == Role::Leader => RaftStep::new(texts::steps_down(name)),
            Role::PreCandidate if after.election_elapsed() == 0 => {
                RaftStep::new(texts::pre_campaigns(name, after.term() + 1))
            }
            _ => timers(self.cluster)?,
        })
    }
}

/// Lists the election timers that run, those closest to their timeout first.
fn timers(cluster: &Cluster) -> Option<RaftStep> {
    const LISTED_MAX: usize = 2;
    let running = running_members(cluster).filter(|it| !it.is_paused()).map(|it| it.node());
    let mut nodes: Vec<&Node> = running.filter(|it| it.role() != Role::Leader).collect();
    orrery_view::order::sort_by_key(&mut nodes, |it| {
        it.randomized_election_timeout().saturating_sub(it.election_elapsed())
    });
    let timer = |node: &&Node| {
        let name = name_of(cluster, node.id());
        let ticks = node.randomized_election_timeout().saturating_sub(node.election_elapsed());
        let seconds = (ticks * u64::from(cluster.tuning().heartbeat_ms)) as f64 / 1000.0;
        texts::timer(&name, &format!("{seconds:.1}")).brief_in_both()
    };
    let mut timers: Vec<Bilingual<SmolStr>> = nodes.iter().take(LISTED_MAX).map(timer).collect();
    let unlisted = nodes.len() - timers.len();
    timers.extend((unlisted > 0).then(|| texts::more_timers(unlisted).brief_in_both()));
    let text = in_each(|lang| {
        let list: Vec<&str> = timers.iter().map(|it| lang.pick(it).as_str()).collect();
        texts::timers(&list.join(", ")).brief(lang).into()
    });
    (!nodes.is_empty()).then_some(RaftStep { stage: None, is_idle: true, text })
}
