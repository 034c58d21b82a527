//! confchange.Restore: rebuilds a configuration from a snapshot's `ConfState`.
//!
//! Models etcd-io/raft `confchange/restore.go`. Invariant: the rebuilt configuration converts back
//! to the same `ConfState`.

use super::{ChangeError, Changer, ConfChangeSingle, ConfChangeType, ConfState};
use crate::tracker::{Config, Limits, ProgressMap};

/// Rebuilds `state` by applying changes to an empty configuration. If it is joint, the outgoing
/// voters are added one by one and then replaced in one joint change. Otherwise the members are
/// added one by one.
pub(crate) fn restore(
    state: &ConfState,
    limits: Limits,
    last_index: u64,
) -> Result<(Config, ProgressMap), ChangeError> {
    use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
    let changes_for = |kind, ids: &[u64]| -> Vec<ConfChangeSingle> {
        let change = |&node_id| ConfChangeSingle { kind, node_id };
        ids.iter().map(change).collect()
    };
    let outgoing = changes_for(AddNode, &state.voters_outgoing);
    let incoming = [
        changes_for(RemoveNode, &state.voters_outgoing),
        changes_for(AddNode, &state.voters),
        changes_for(AddLearnerNode, &state.learners),
        changes_for(AddLearnerNode, &state.learners_next),
    ]
    .concat();

    let mut changer =
        Changer { config: Config::default(), progress: ProgressMap::new(), limits, last_index };
    let is_joint = !outgoing.is_empty();
    for change in if is_joint { &outgoing } else { &incoming } {
        let (config, progress) = changer.clone().simple(std::slice::from_ref(change))?;
        (changer.config, changer.progress) = (config, progress);
    }
    if is_joint {
        return changer.enter_joint(state.auto_leave, &incoming);
    }
    Ok((changer.config, changer.progress))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conf_state_round_trips() {
        let check = |voters: &[u64], learners: &[u64], outgoing: &[u64], next: &[u64], leave| {
            let state = ConfState {
                voters: voters.into(),
                learners: learners.into(),
                voters_outgoing: outgoing.into(),
                learners_next: next.into(),
                auto_leave: leave,
            };
            let (config, progress) = restore(&state, Limits::default(), 10).unwrap();
            assert_eq!(config.conf_state(), state);
            let members = config.voters.ids().0.len() + config.learners.len();
            assert_eq!(progress.len(), members);
        };
        check(&[], &[], &[], &[], false);
        check(&[1, 2, 3], &[], &[], &[], false);
        check(&[1, 2, 3], &[4, 5], &[], &[], false);
        check(&[1, 2, 3], &[5], &[1, 2, 4, 6], &[4], false);
        check(&[1], &[], &[1, 2], &[2], true);
    }
}
