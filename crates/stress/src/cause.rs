//! The causes by which failures are grouped into findings.

use orrery_i18n::stress::{self as texts, CauseText};

macro_rules! causes {
    ($($variant:ident = $name:literal, $text:ident;)*) => {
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

            pub(crate) fn text(self) -> &'static CauseText {
                [$(&texts::$text),*][self as usize]
            }
        }
    };
}

// Of two causes with as many runs in a row, the earlier one is the row's main cause.
causes! {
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
