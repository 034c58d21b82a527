//! The causes by which failures are grouped into findings.

use orrery_i18n::{Message, Texts, stress as texts};

macro_rules! causes {
    ($($variant:ident = $name:literal, $title:ident;)*) => {
        /// Why a run failed.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub(crate) enum Cause {
            $($variant),*
        }

        impl Cause {
            pub(crate) const ALL: &[Self] = &[$(Self::$variant),*];

            /// Returns its name in reports, and in the list of accepted findings.
            pub(crate) const fn name(self) -> &'static str {
                [$($name),*][self as usize]
            }

            pub(crate) fn title(self) -> Texts {
                [$(texts::$title),*][self as usize]
            }
        }
    };
}

// Of two causes with as many runs in a row, the earlier one is the row's main cause.
causes! {
    SelectsNoPod = "selects-no-pod", SELECTS_NO_POD;
    NeverUp = "never-up", NEVER_UP;
    NeverServes = "never-serves", NEVER_SERVES;
    BudgetBlocks = "budget-blocks", BUDGET_BLOCKS;
    DrainStuck = "drain-stuck", DRAIN_STUCK;
    RolloutStuck = "rollout-stuck", ROLLOUT_STUCK;
    ReplacedAtOnce = "replaced-at-once", REPLACED_AT_ONCE;
    SingleReplica = "single-replica", SINGLE_REPLICA;
    NoSpread = "no-spread", NO_SPREAD;
    NoBudget = "no-budget", NO_BUDGET;
    NoProbe = "no-readiness-probe", NO_PROBE;
    ShallowProbe = "shallow-probe", SHALLOW_PROBE;
    ReadyTooEarly = "ready-too-early", READY_TOO_EARLY;
    UnreadyPublished = "unready-published", UNREADY_PUBLISHED;
    Overload = "overload", OVERLOAD;
    Restarts = "restarts", RESTARTS;
    StopsEarly = "stops-early", STOPS_EARLY;
    OtherWorkload = "other-workload", OTHER_WORKLOAD;
    Other = "other", OTHER_FAILURE;
}

impl Cause {
    /// Explains the cause. `lag` is the longest time that the nodes take to learn of a change.
    pub(crate) fn explanation(self, workload: &str, lag: &str) -> Message {
        match self {
            Self::SelectsNoPod => texts::selects_no_pod(workload),
            Self::NeverUp => texts::never_up(workload),
            Self::NeverServes => texts::never_serves(workload),
            Self::BudgetBlocks => texts::budget_blocks(workload),
            Self::DrainStuck => texts::drain_stuck(workload),
            Self::RolloutStuck => texts::rollout_stuck(workload),
            Self::ReplacedAtOnce => texts::replaced_at_once(workload),
            Self::SingleReplica => texts::single_replica(workload),
            Self::NoSpread => texts::no_spread(workload),
            Self::NoBudget => texts::no_budget(workload),
            Self::NoProbe => texts::no_probe(workload),
            Self::ShallowProbe => texts::shallow_probe(workload),
            Self::ReadyTooEarly => texts::ready_too_early(workload),
            Self::UnreadyPublished => texts::unready_published(workload),
            Self::Overload => texts::overload(workload),
            Self::Restarts => texts::restarts(workload),
            Self::StopsEarly => texts::stops_early(workload, lag),
            Self::OtherWorkload => texts::other_workload(workload),
            Self::Other => texts::other_failure(workload),
        }
    }
}
