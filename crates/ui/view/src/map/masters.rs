//! The masters, seen as one control plane.

use crate::node::{Duty, MasterView, NodeCondition, Power};
use crate::picture::Cut;
use crate::subject::Part;

/// Returns the master whose replica of a component does the work: the etcd leader, the holder of
/// the lease, or the first API server that runs.
pub fn working(masters: &[MasterView], part: Part) -> Option<&MasterView> {
    let mut all = masters.iter();
    match part {
        // A leader that is cut off takes itself for one a while longer.
        Part::Etcd => all.filter(|it| it.leads()).max_by_key(|it| Some(it.etcd.as_ref()?.term)),
        Part::Scheduler => all.find(|it| it.scheduler == Some(Duty::Active)),
        Part::Controllers => all.find(|it| it.controllers == Some(Duty::Active)),
        _ => all.find(|it| it.apiserver.is_some()),
    }
}

/// Returns whether a master runs all its components, and reaches the other masters.
pub fn is_well(master: &MasterView, masters: &[MasterView], cuts: &[Cut]) -> bool {
    let is_cut = |other: &MasterView| cuts.contains(&Cut::between(&master.name, &other.name));
    master.power == Power::On
        && (!master.has_node || master.condition == NodeCondition::Ready)
        && master.etcd.is_some()
        && master.apiserver.is_some()
        && master.scheduler.is_some()
        && master.controllers.is_some()
        && !masters.iter().any(is_cut)
}

/// Returns whether a master is unwell in a way that the control plane, drawn as one, cannot show.
/// It can show that no master runs a scheduler, or a controller manager.
pub fn differs(master: &MasterView, masters: &[MasterView], cuts: &[Cut]) -> bool {
    let unless_all_stopped = |duty: fn(&MasterView) -> Option<Duty>| {
        duty(master).or(masters.iter().all(|it| duty(it).is_none()).then_some(Duty::Standby))
    };
    let scheduler = unless_all_stopped(|it| it.scheduler);
    let controllers = unless_all_stopped(|it| it.controllers);
    !is_well(&MasterView { scheduler, controllers, ..master.clone() }, masters, cuts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{EtcdView, RaftRole};

    fn masters() -> Vec<MasterView> {
        crate::sample::teaching().masters.into_values().collect()
    }

    #[test]
    fn of_two_leaders_the_one_with_the_later_term_works() {
        let mut masters = masters();
        masters[0].etcd = Some(EtcdView { role: RaftRole::Leader, term: 90, commit: 1 });
        masters[2].etcd = Some(EtcdView { role: RaftRole::Leader, term: 89, commit: 1 });
        assert_eq!(working(&masters, Part::Etcd), Some(&masters[0]));
    }

    #[test]
    fn an_isolated_worker_leaves_the_masters_well() {
        let masters = masters();
        let survives_cut =
            |other: &str| is_well(&masters[0], &masters, &[Cut::between(&masters[0].name, other)]);
        assert!(survives_cut("node-1"));
        assert!(!survives_cut(&masters[1].name));
    }
}
