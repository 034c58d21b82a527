//! The causes by which failures are grouped into findings.

use serde::{Deserialize, Serialize};

use orrery_i18n::{Message, Texts, stress as texts};

macro_rules! causes {
    ($($variant:ident = $name:literal, $($title:ident)::+;)*) => {
        /// Why a run failed.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
        pub enum Cause {
            $($variant),*
        }

        impl Cause {
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// Returns its name in reports, and in the list of accepted findings.
            pub const fn name(self) -> &'static str {
                [$($name),*][self as usize]
            }

            pub fn title(self) -> Texts {
                [$(texts::$($title)::+),*][self as usize]
            }
        }
    };
}

// Of two causes with as many runs in a row, the earlier one is the row's main cause.
causes! {
    SelectsNoPod = "selects-no-pod", SELECTS_NO_POD;
    SelectsOtherPods = "selects-other-pods", SELECTS_OTHER_PODS;
    BrokenRoute = "broken-route", BROKEN_ROUTE;
    PolicyBlocks = "policy-blocks", POLICY_BLOCKS;
    WrongAddress = "wrong-address", WRONG_ADDRESS;
    NearMiss = "near-miss", NEAR_MISS;
    NeverUp = "never-up", NEVER_UP;
    NeverServes = "never-serves", NEVER_SERVES;
    IdleAutoscaler = "idle-autoscaler", IDLE_AUTOSCALER;
    BudgetBlocks = "budget-blocks", BUDGET_BLOCKS;
    DrainStuck = "drain-stuck", DRAIN_STUCK;
    RolloutStuck = "rollout-stuck", ROLLOUT_STUCK;
    JobStuck = "job-stuck", release::JOB_STUCK;
    RecreatedByTool = "recreated-by-tool", RECREATED_BY_TOOL;
    ReplicasReset = "replicas-reset", REPLICAS_RESET;
    ReplacedAtOnce = "replaced-at-once", REPLACED_AT_ONCE;
    SingleReplica = "single-replica", SINGLE_REPLICA;
    NoMajority = "no-majority", NO_MAJORITY;
    NoSpread = "no-spread", NO_SPREAD;
    NoBudget = "no-budget", NO_BUDGET;
    NoProbe = "no-readiness-probe", NO_PROBE;
    ShallowProbe = "shallow-probe", SHALLOW_PROBE;
    ReadyTooEarly = "ready-too-early", READY_TOO_EARLY;
    UnreadyPublished = "unready-published", UNREADY_PUBLISHED;
    JobBehindService = "job-behind-service", JOB_BEHIND_SERVICE;
    Overload = "overload", OVERLOAD;
    Restarts = "restarts", RESTARTS;
    PreStopFails = "prestop-fails", PRESTOP_FAILS;
    SidecarStopsFirst = "sidecar-stops-first", SIDECAR_STOPS_FIRST;
    StopsEarly = "stops-early", STOPS_EARLY;
    OtherWorkload = "other-workload", OTHER_WORKLOAD;
    Other = "other", OTHER_FAILURE;
    ApplyRefused = "apply-refused", transition::APPLY_REFUSED;
    WorkloadReplaced = "workload-replaced", transition::WORKLOAD_REPLACED;
    SelectorChanged = "selector-changed", transition::SELECTOR_CHANGED;
    PortMoved = "port-moved", transition::PORT_MOVED;
    AddressRemoved = "address-removed", transition::ADDRESS_REMOVED;
    DataLost = "data-lost", transition::DATA_LOST;
    PodsLost = "pods-lost", transition::PODS_LOST;
    BreaksLater = "breaks-later", transition::BREAKS_LATER;
    ChangeFails = "change-fails", transition::CHANGE_FAILS;
}

impl Cause {
    /// Returns the cause that has a rule's name.
    pub(crate) fn of_rule(name: &str) -> Self {
        Self::ALL.iter().copied().find(|it| it.name() == name).unwrap_or(Self::Other)
    }

    /// Explains the cause. `lag` is the longest time that the nodes take to learn of a change.
    pub fn explanation(self, workload: &str, lag: &str) -> Message {
        match self {
            Self::ApplyRefused => texts::transition::apply_refused(workload),
            Self::WorkloadReplaced => texts::transition::workload_replaced(workload),
            Self::SelectorChanged => texts::transition::selector_changed(workload),
            Self::PortMoved => texts::transition::port_moved(workload),
            Self::AddressRemoved => texts::transition::address_removed(workload),
            Self::DataLost => texts::transition::data_lost(workload),
            Self::PodsLost => texts::transition::pods_lost(workload),
            Self::BreaksLater => texts::transition::breaks_later(workload),
            Self::ChangeFails => texts::transition::change_fails(workload),
            Self::SelectsNoPod => texts::selects_no_pod(workload),
            Self::SelectsOtherPods => texts::selects_other_pods(workload),
            Self::BrokenRoute => texts::broken_route(workload),
            Self::PolicyBlocks => texts::policy_blocks(workload),
            Self::WrongAddress => texts::wrong_address(workload),
            Self::NearMiss => texts::near_miss(workload),
            Self::NeverUp => texts::never_up(workload),
            Self::NeverServes => texts::never_serves(workload),
            Self::IdleAutoscaler => texts::idle_autoscaler(workload),
            Self::BudgetBlocks => texts::budget_blocks(workload),
            Self::DrainStuck => texts::drain_stuck(workload),
            Self::RolloutStuck => texts::rollout_stuck(workload),
            Self::JobStuck => texts::release::job_stuck(workload),
            Self::RecreatedByTool => texts::recreated_by_tool(workload),
            Self::ReplicasReset => texts::replicas_reset(workload),
            Self::ReplacedAtOnce => texts::replaced_at_once(workload),
            Self::SingleReplica => texts::single_replica(workload),
            Self::NoMajority => texts::no_majority(workload),
            Self::NoSpread => texts::no_spread(workload),
            Self::NoBudget => texts::no_budget(workload),
            Self::NoProbe => texts::no_probe(workload),
            Self::ShallowProbe => texts::shallow_probe(workload),
            Self::ReadyTooEarly => texts::ready_too_early(workload),
            Self::UnreadyPublished => texts::unready_published(workload),
            Self::JobBehindService => texts::job_behind_service(workload),
            Self::Overload => texts::overload(workload),
            Self::Restarts => texts::restarts(workload),
            Self::PreStopFails => texts::prestop_fails(workload),
            Self::SidecarStopsFirst => texts::sidecar_stops_first(workload),
            Self::StopsEarly => texts::stops_early(workload, lag),
            Self::OtherWorkload => texts::other_workload(workload),
            Self::Other => texts::other_failure(workload),
        }
    }
}
