//! Our Raft beside another: what the crate `raft` 0.7, which TiKV runs, did with the same to do.
//!
//! `tests/recordings/raft.txt` tells it of 90 clusters. Members stand for election, are asked to
//! append and to say from where to read, hand leadership over, become voters, learners or nobody,
//! compact their logs, start anew, are cut off and joined again; after each of these all messages
//! are delivered, and then ours must be in the state that was recorded: roles, terms, votes,
//! leaders, configurations, logs, commit indexes, answers to reads. What is not compared is what
//! the two do not share: the messages by which they get there, asynchronous storage, how much of a
//! log a snapshot replaces, and what the crate lacks.
//!
//! The recording has one line for each thing done (`campaign 1`, `change 2 +3 ~1 -2`, where `~` is
//! a learner) and, after it, one for each member whose state is another. Of its log it says what is
//! new, `INDEX:TERM/NUMBER`. It was made by this folder as it was in commit 9bec0eb, which ran the
//! crate.

mod ours;
mod recording;

use std::collections::BTreeMap;
use std::fmt;

use orrery::etcd::raft::{ConfChangeType, ConfState, EntryData};
use orrery::sim::Fingerprint;
use orrery_testkit::recordings;
use ours::Ours;
use recording::Line;

/// Rounds of heartbeats after which whoever can hear a leader has its log.
const ROUNDS: usize = 6;

/// What is proposed: a number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Number(pub u64);

impl EntryData for Number {
    type Snapshot = ();

    fn encoded_len(&self) -> u64 {
        8
    }

    fn quote(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }

    fn fingerprint(&self, hash: &mut Fingerprint) {
        hash.u64(self.0);
    }
}

/// What of a member must be equal.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Seen {
    pub term: u64,
    pub vote: u64,
    pub leader: u64,
    pub role: String,
    pub commit: u64,
    pub last: u64,
    pub conf: ConfState,
    /// What was answered to reads: their numbers, and from which index on.
    pub reads: Vec<(u64, u64)>,
    /// Terms and numbers by index; `None` for what is no number.
    pub log: BTreeMap<u64, (u64, Option<u64>)>,
}

/// How a cluster is set up.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    pub count: u64,
    pub pre_vote: bool,
    pub check_quorum: bool,
}

/// Something a cluster is given to do.
#[derive(Clone, Debug)]
pub enum Deed {
    Campaign(u64),
    Propose(u64, u64),
    Read(u64, u64),
    Transfer(u64, u64),
    Change(u64, Vec<(ConfChangeType, u64)>),
    Compact(u64),
    Restart(u64),
}

impl Seen {
    /// Leaves of two logs what both have: what was compacted away is not the same.
    fn meet(&mut self, other: &mut Self) {
        let first = |seen: &Self| seen.log.keys().next().copied().unwrap_or(u64::MAX);
        let both = first(self).max(first(other));
        self.log.retain(|index, _| *index >= both);
        other.log.retain(|index, _| *index >= both);
    }
}

#[test]
fn ours_comes_to_what_was_recorded() {
    let file = recordings("raft.txt");
    let text = std::fs::read_to_string(&file).expect("the recording is part of the repository");
    let lines: Vec<(usize, Line)> = (1..).zip(text.lines().map(recording::read)).collect();
    let clusters = lines.split(|(_, line)| matches!(line, Line::Cluster(_)));
    let setups = lines.iter().filter_map(|(_, line)| match line {
        Line::Cluster(setup) => Some(*setup),
        _ => None,
    });
    let mut compared = 0;
    for (setup, lines) in setups.zip(clusters.skip(1)) {
        let mut ours = Ours::new(setup);
        let mut theirs = vec![Seen::default(); setup.count as usize];
        let mut cut = Vec::new();
        for (number, line) in lines {
            match line {
                Line::Cut(pairs) => cut.clone_from(pairs),
                Line::Do(deed) => {
                    ours.begin(deed);
                    ours.exhaust(&cut);
                    for _ in 0..ROUNDS {
                        ours.beat();
                        ours.exhaust(&cut);
                    }
                }
                Line::Seen(member, change) => change.apply(&mut theirs[*member as usize - 1]),
                Line::Cluster(_) => unreachable!("clusters are taken apart there"),
            }
            // Compared when all that is said of this deed has been read.
            let is_last = !matches!(lines.get(number - lines[0].0 + 1), Some((_, Line::Seen(..))));
            if is_last && !matches!(line, Line::Cut(_)) {
                for (at, (mut our, their)) in ours.seen().into_iter().zip(&theirs).enumerate() {
                    let mut their = their.clone();
                    our.meet(&mut their);
                    assert_eq!(our, their, "member {}, {}:{number}", at + 1, file.display());
                    compared += 1;
                }
            }
        }
    }
    assert!(compared > 5000, "only {compared} states were compared");
}
