//! `add-nodes`: creates and configures the nodes of a script.
//!
//! Models etcd-io/raft `rafttest/interaction_env_handler_add_nodes.go`: no limits, an election
//! timeout of three ticks, and an initial snapshot instead of a log.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{
    CommandError, CommandResult, InteractionEnv, Member, first_arg, parse_bool, parse_number,
};
use crate::conform::script::Arg;
use crate::{
    Bytes, ConfState, Config, EntryId, Level, Limits, RawNode, ReadOnlyOption, Snapshot,
    SnapshotSource, Storage, UNLIMITED,
};
use orrery_sim::Rng;

impl InteractionEnv {
    pub(super) fn add_nodes(&mut self, args: &[Arg]) -> CommandResult {
        let count = parse_number(&first_arg(args)?.key)?;
        let mut config = Config {
            election_tick: 3,
            size_per_msg_max: UNLIMITED,
            committed_size_per_ready_max: UNLIMITED,
            limits: Limits { inflight_msgs_max: i32::MAX as u64, inflight_bytes_max: 0 },
            check_quorum: false,
            pre_vote: false,
            log_level: Level::Debug,
            ..Config::new(1)
        };
        let mut snapshot =
            Snapshot { last: EntryId::default(), conf_state: ConfState::default(), data: () };
        let mut is_bootstrapped = false;
        for Arg { key, values } in &args[1..] {
            for value in values {
                match key.as_str() {
                    "voters" => snapshot.conf_state.voters.push(parse_number(value)?),
                    "learners" => snapshot.conf_state.learners.push(parse_number(value)?),
                    "index" => {
                        config.applied = parse_number(value)?;
                        snapshot.last.index = config.applied;
                    }
                    "content" => {}
                    _ => configure(&mut config, key, value)?,
                }
                is_bootstrapped |=
                    matches!(key.as_str(), "voters" | "learners" | "index" | "content");
            }
        }
        if is_bootstrapped {
            // The snapshot index must exceed 1, which is the index of the first entry.
            if snapshot.last.index <= 1 {
                let reason = "index must be specified as > 1 due to bootstrap";
                return Err(CommandError::Printed(reason.to_owned()));
            }
            snapshot.last.term = 1;
        }
        let snapshot = Arc::new(snapshot);
        (0..count).try_for_each(|_| self.add_node(config, &snapshot, is_bootstrapped))
    }

    fn add_node(
        &mut self,
        config: Config,
        snapshot: &Arc<Snapshot<Bytes>>,
        is_bootstrapped: bool,
    ) -> CommandResult {
        let id = self.members.len() as u64 + 1;
        let storage = match is_bootstrapped {
            true => Storage::from_snapshot(Arc::clone(snapshot)),
            false => Storage::new(),
        };
        let node = RawNode::new(Config { id, ..config }, storage, Rng::new(id));
        let mut node = node.map_err(|error| CommandError::Malformed(error.to_string()))?;
        node.set_snapshot_source(SnapshotSource::Offered(Arc::clone(snapshot)));
        node.drain_lines().for_each(|line| self.output.line(&line));
        self.members.push(Member {
            node,
            append_work: VecDeque::new(),
            apply_work: VecDeque::new(),
            applied: Arc::clone(snapshot),
        });
        Ok(())
    }
}

fn configure(config: &mut Config, key: &str, value: &str) -> CommandResult {
    match (key, value) {
        ("inflight", _) => config.limits.inflight_msgs_max = parse_number(value)?,
        ("async-storage-writes", _) => config.async_storage_writes = parse_bool(value)?,
        ("prevote", _) => config.pre_vote = parse_bool(value)?,
        ("checkquorum", _) => config.check_quorum = parse_bool(value)?,
        ("max-committed-size-per-ready", "0") => config.committed_size_per_ready_max = UNLIMITED,
        ("max-committed-size-per-ready", _) => {
            config.committed_size_per_ready_max = parse_number(value)?;
        }
        ("max-size-per-msg", _) => config.size_per_msg_max = parse_number(value)?,
        ("max-uncommitted-size", _) => config.uncommitted_size_max = parse_number(value)?,
        ("disable-proposal-forwarding", _) => {
            config.disable_proposal_forwarding = parse_bool(value)?
        }
        ("disable-conf-change-validation", _) => {
            config.disable_conf_change_validation = parse_bool(value)?;
        }
        ("read-only", "safe") => config.read_only = ReadOnlyOption::Safe,
        ("read-only", "lease-based") => config.read_only = ReadOnlyOption::LeaseBased,
        ("read-only", _) => {
            return Err(CommandError::Printed(format!("invalid read-only option \"{value}\"")));
        }
        ("step-down-on-removal", _) => config.step_down_on_removal = parse_bool(value)?,
        ("heartbeat-tick", _) => config.heartbeat_tick = parse_number(value)?,
        ("election-tick", _) => config.election_tick = parse_number(value)?,
        _ => {}
    }
    Ok(())
}
