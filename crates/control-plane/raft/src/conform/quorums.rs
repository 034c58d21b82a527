//! Data-driven quorum tests: `committed cfg=(1,2) cfgj=(2,3) idx=(5,_,7)` and
//! `vote cfg=(1,2) votes=(y,n)`.
//!
//! Models etcd-io/raft `quorum/datadriven_test.go`. Besides the result, the output shows any
//! disagreement between equivalent ways of computing it.

use std::collections::BTreeMap;
use std::fmt;

use super::Runner;
use super::script::{Arg, Directive};
use crate::{JointConfig, MajorityConfig};

/// The stateless runner for quorum scripts.
pub(super) struct QuorumRunner;

/// A committed index that prints `u64::MAX` as `∞`.
struct Index(u64);

/// The parsed arguments of a command.
#[derive(Default)]
struct QuorumArgs {
    ids: Vec<u64>,
    joint_ids: Vec<u64>,
    is_joint: bool,
    /// One value per distinct ID, in argument order: an index, or a vote (1 for no, 2 for yes). 0
    /// means unknown.
    values: Vec<u64>,
}

impl Runner for QuorumRunner {
    fn run(&mut self, command: &Directive) -> Result<String, String> {
        let parsed = QuorumArgs::parse(&command.args)?;
        let joint = JointConfig {
            incoming: parsed.ids.iter().copied().collect(),
            outgoing: parsed.joint_ids.iter().copied().collect(),
        };
        let voters = joint.ids();
        if voters.0.len() != parsed.values.len() {
            let voters: Vec<String> = voters.0.iter().map(|id| format!("{id}:{{}}")).collect();
            let values: Vec<String> = parsed.values.iter().map(u64::to_string).collect();
            return Ok(format!(
                "error: mismatched input (explicit or _) for voters map[{}]: [{}]",
                voters.join(" "),
                values.join(" ")
            ));
        }
        let by_id = parsed.values_by_id();
        match command.name.as_str() {
            "committed" if parsed.is_joint => Ok(joint_committed(&joint, &by_id)),
            "committed" => Ok(majority_committed(&joint.incoming, &by_id)),
            "vote" => Ok(vote(&joint, &by_id)),
            other => Err(format!("unknown command: {other}")),
        }
    }
}

impl QuorumArgs {
    fn parse(args: &[Arg]) -> Result<Self, String> {
        let number = |text: &str| text.parse::<u64>().map_err(|error| format!("{text}: {error}"));
        let mut parsed = Self::default();
        for Arg { key, values } in args {
            for value in values {
                match (key.as_str(), value.as_str()) {
                    ("cfg", _) => parsed.ids.push(number(value)?),
                    ("cfgj", "zero") => parsed.is_joint = true,
                    ("cfgj", _) => {
                        parsed.is_joint = true;
                        parsed.joint_ids.push(number(value)?);
                    }
                    ("idx" | "votes", "_") => parsed.values.push(0),
                    ("idx", _) => parsed.values.push(number(value)?),
                    ("votes", "n") => parsed.values.push(1),
                    ("votes", "y") => parsed.values.push(2),
                    _ => return Err(format!("unknown argument {key}={value}")),
                }
            }
        }
        Ok(parsed)
    }

    /// Maps each voter to its value, omitting unknown ones.
    fn values_by_id(&self) -> BTreeMap<u64, u64> {
        let mut values = self.values.iter();
        let mut all = BTreeMap::new();
        for &id in self.ids.iter().chain(&self.joint_ids) {
            if !all.contains_key(&id)
                && let Some(&value) = values.next()
            {
                all.insert(id, value);
            }
        }
        all.retain(|_, value| *value != 0);
        all
    }
}

fn majority_committed(config: &MajorityConfig, by_id: &BTreeMap<u64, u64>) -> String {
    let acked = |id| by_id.get(&id).copied();
    let index = config.committed_index(acked);
    let mut text = config.describe(acked);
    let mut compare = |other: u64, method: fmt::Arguments<'_>| {
        if other != index {
            text += &format!("{} <-- {method}", Index(other));
        }
    };
    let joined = |outgoing: MajorityConfig| JointConfig { incoming: config.clone(), outgoing };
    let by_counting = counted_index(config, by_id);
    compare(by_counting, format_args!("via alternative computation\n"));
    let with_none = joined(MajorityConfig::default()).committed_index(acked);
    compare(with_none, format_args!("via zero-joint quorum\n"));
    let with_itself = joined(config.clone()).committed_index(acked);
    compare(with_itself, format_args!("via self-joint quorum\n"));
    // Lowering an index that is already below the committed index must not change the result.
    for (&id, &acked_index) in by_id.iter().filter(|&(_, &acked_index)| acked_index < index) {
        let lowered =
            |to| config.committed_index(|other| if other == id { to } else { acked(other) });
        compare(lowered(Some(acked_index - 1)), format_args!("overlaying {id}->{acked_index}"));
        compare(lowered(Some(0)), format_args!("overlaying {id}->0"));
    }
    text + &format!("{}\n", Index(index))
}

/// Computes the committed index independently, by counting the voters that have reached each index.
fn counted_index(config: &MajorityConfig, by_id: &BTreeMap<u64, u64>) -> u64 {
    if config.is_empty() {
        return u64::MAX;
    }
    let reached = |index: u64| by_id.values().filter(|&&acked_index| acked_index >= index).count();
    let candidates = by_id.values().copied();
    let won = candidates.filter(|&index| reached(index) > config.0.len() / 2);
    won.max().unwrap_or(0)
}

fn joint_committed(joint: &JointConfig, by_id: &BTreeMap<u64, u64>) -> String {
    let acked = |id| by_id.get(&id).copied();
    let index = joint.committed_index(acked);
    let mut text = joint.describe(acked);
    let other = swapped(joint).committed_index(acked);
    if other != index {
        text += &format!("{} <-- via symmetry\n", Index(other));
    }
    text + &format!("{}\n", Index(index))
}

fn vote(joint: &JointConfig, by_id: &BTreeMap<u64, u64>) -> String {
    let vote_of = |id| by_id.get(&id).map(|&value| value != 1);
    let result = joint.vote_result(vote_of);
    let other = swapped(joint).vote_result(vote_of);
    if other != result {
        return format!("{other} <-- via symmetry\n{result}\n");
    }
    format!("{result}\n")
}

fn swapped(joint: &JointConfig) -> JointConfig {
    JointConfig { incoming: joint.outgoing.clone(), outgoing: joint.incoming.clone() }
}

impl fmt::Display for Index {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            u64::MAX => f.write_str("∞"),
            index => write!(f, "{index}"),
        }
    }
}
