//! Parser for `tests/recordings/raft.txt`.

use orrery_etcd::raft::ConfChangeType;

use super::{MemberState, RaftAction, Setup};

/// One line of the recording.
pub(super) enum Line {
    /// The start of a new cluster.
    Cluster(Setup),
    /// The pairs of members that are partitioned from now on.
    Cut(Vec<(u64, u64)>),
    Action(RaftAction),
    /// A member's ID and its state change after the preceding action.
    State(u64, StateChange),
}

/// A member's state change, as the unparsed tokens of its line.
pub(super) struct StateChange(Vec<String>);

/// Parses a line. Panics if it is malformed.
pub(super) fn parse_line(line: &str) -> Line {
    let mut tokens = line.split(' ');
    let first = tokens.next().unwrap_or_default();
    if let Some(member) = first.strip_suffix(':') {
        return Line::State(number(member), StateChange(tokens.map(str::to_owned).collect()));
    }
    let rest: Vec<&str> = tokens.collect();
    let at = |index: usize| number(rest[index]);
    Line::Action(match first {
        "cluster" => {
            let has = |token| rest.contains(&token);
            let pre_vote = has("pre-vote");
            let check_quorum = has("check-quorum");
            return Line::Cluster(Setup { count: at(0), pre_vote, check_quorum });
        }
        "cut" => {
            let pairs = rest.iter().filter_map(|pair| pair.split_once('-'));
            return Line::Cut(pairs.map(|(a, b)| (number(a), number(b))).collect());
        }
        "campaign" => RaftAction::Campaign(at(0)),
        "propose" => RaftAction::Propose(at(0), at(1)),
        "read" => RaftAction::Read(at(0), at(1)),
        "transfer" => RaftAction::Transfer(at(0), at(1)),
        "compact" => RaftAction::Compact(at(0)),
        "restart" => RaftAction::Restart(at(0)),
        "change" => {
            RaftAction::Change(at(0), rest[1..].iter().map(|token| change(token)).collect())
        }
        _ => panic!("unrecognized line: {line}"),
    })
}

fn change(token: &str) -> (ConfChangeType, u64) {
    let (sign, node) = token.split_at(1);
    let kind = match sign {
        "+" => ConfChangeType::AddNode,
        "~" => ConfChangeType::AddLearnerNode,
        _ => ConfChangeType::RemoveNode,
    };
    (kind, number(node))
}

fn number(text: &str) -> u64 {
    text.parse().unwrap_or_else(|_| panic!("{text:?} is not a number"))
}

impl StateChange {
    /// Applies this change to the member's previous state.
    pub(super) fn apply(&self, state: &mut MemberState) {
        let ids = |text: &str| text.split(',').filter(|id| !id.is_empty()).map(number).collect();
        state.role.clone_from(&self.0[0]);
        state.conf = Default::default();
        let mut first = None;
        for token in &self.0[1..] {
            match token.split_once('=') {
                Some(("term", value)) => state.term = number(value),
                Some(("vote", value)) => state.vote = number(value),
                Some(("leader", value)) => state.leader = number(value),
                Some(("commit", value)) => state.commit = number(value),
                Some(("last", value)) => state.last = number(value),
                Some(("first", value)) => first = Some(number(value)),
                Some(("voters", value)) => state.conf.voters = ids(value),
                Some(("learners", value)) => state.conf.learners = ids(value),
                Some(("outgoing", value)) => state.conf.voters_outgoing = ids(value),
                Some(("next", value)) => state.conf.learners_next = ids(value),
                Some(("read", value)) => {
                    let (request, index) = value.split_once('@').expect("NUMBER@INDEX");
                    state.reads.push((number(request), number(index)));
                }
                _ if token == "auto-leave" => state.conf.auto_leave = true,
                _ => {
                    let (index, entry) = token.split_once(':').expect("INDEX:TERM/NUMBER");
                    let (term, payload) = entry.split_once('/').unwrap_or((entry, ""));
                    let payload = (!payload.is_empty()).then(|| number(payload));
                    state.log.insert(number(index), (number(term), payload));
                }
            }
        }
        let last = state.last;
        state.log.retain(|index, _| *index <= last && first.is_none_or(|first| *index >= first));
    }
}
