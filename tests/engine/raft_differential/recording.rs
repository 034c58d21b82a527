//! Parser for `tests/recordings/raft.txt`.

use orrery::etcd::raft::ConfChangeType;

use super::{Deed, Seen, Setup};

/// One line of the recording.
pub enum Line {
    /// The start of a new cluster.
    Cluster(Setup),
    /// The pairs of members that are partitioned from now on.
    Cut(Vec<(u64, u64)>),
    Do(Deed),
    /// A member's ID and its state change after the preceding action.
    Seen(u64, Change),
}

/// A member's state change, as the unparsed tokens of its line.
pub struct Change(Vec<String>);

/// Parses a line. Panics if it is malformed.
pub fn read(line: &str) -> Line {
    let mut words = line.split(' ');
    let first = words.next().unwrap_or_default();
    if let Some(member) = first.strip_suffix(':') {
        return Line::Seen(number(member), Change(words.map(str::to_owned).collect()));
    }
    let rest: Vec<&str> = words.collect();
    let at = |index: usize| number(rest[index]);
    Line::Do(match first {
        "cluster" => {
            let has = |word| rest.contains(&word);
            let (pre_vote, check_quorum) = (has("pre-vote"), has("check-quorum"));
            return Line::Cluster(Setup { count: at(0), pre_vote, check_quorum });
        }
        "cut" => {
            let pairs = rest.iter().filter_map(|pair| pair.split_once('-'));
            return Line::Cut(pairs.map(|(a, b)| (number(a), number(b))).collect());
        }
        "campaign" => Deed::Campaign(at(0)),
        "propose" => Deed::Propose(at(0), at(1)),
        "read" => Deed::Read(at(0), at(1)),
        "transfer" => Deed::Transfer(at(0), at(1)),
        "compact" => Deed::Compact(at(0)),
        "restart" => Deed::Restart(at(0)),
        "change" => Deed::Change(at(0), rest[1..].iter().map(|word| change(word)).collect()),
        _ => panic!("unrecognized line: {line}"),
    })
}

fn change(word: &str) -> (ConfChangeType, u64) {
    let (sign, node) = word.split_at(1);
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

impl Change {
    /// Applies this change to the member's previous state.
    pub fn apply(&self, seen: &mut Seen) {
        let ids = |text: &str| text.split(',').filter(|id| !id.is_empty()).map(number).collect();
        seen.role.clone_from(&self.0[0]);
        seen.conf = Default::default();
        let mut first = None;
        for word in &self.0[1..] {
            match word.split_once('=') {
                Some(("term", value)) => seen.term = number(value),
                Some(("vote", value)) => seen.vote = number(value),
                Some(("leader", value)) => seen.leader = number(value),
                Some(("commit", value)) => seen.commit = number(value),
                Some(("last", value)) => seen.last = number(value),
                Some(("first", value)) => first = Some(number(value)),
                Some(("voters", value)) => seen.conf.voters = ids(value),
                Some(("learners", value)) => seen.conf.learners = ids(value),
                Some(("outgoing", value)) => seen.conf.voters_outgoing = ids(value),
                Some(("next", value)) => seen.conf.learners_next = ids(value),
                Some(("read", value)) => {
                    let (request, index) = value.split_once('@').expect("NUMBER@INDEX");
                    seen.reads.push((number(request), number(index)));
                }
                _ if word == "auto-leave" => seen.conf.auto_leave = true,
                _ => {
                    let (index, entry) = word.split_once(':').expect("INDEX:TERM/NUMBER");
                    let (term, what) = entry.split_once('/').unwrap_or((entry, ""));
                    let what = (!what.is_empty()).then(|| number(what));
                    seen.log.insert(number(index), (number(term), what));
                }
            }
        }
        let last = seen.last;
        seen.log.retain(|index, _| *index <= last && first.is_none_or(|first| *index >= first));
    }
}
