//! The causes by which failures are grouped into findings.
//!
//! One `Definition` has all that a finding says for a cause. `verdict` finds the cause of a run.

mod at_rest;
pub(crate) mod changed_fields;
mod of_change;
mod outage;
mod requests;
mod stuck;

use serde::{Deserialize, Serialize};

use crate::change::Change;
use crate::proposal::Candidate;
use crate::tested::TestedWorkload;
use crate::verdict::Impact;
use orrery_lang::{Message, Texts};
use orrery_load::input::Item;
use orrery_report::{Mark, Severity};

/// Explains a cause, given the workload's name.
enum Explanation {
    Plain(fn(&str) -> Message),
    /// It also takes the lag of the nodes.
    WithLag(fn(&str, &str) -> Message),
}

/// An object, and the path of one of its fields.
pub(crate) type ObjectField<'a> = (&'a Item, String);

pub(crate) struct Definition {
    name: &'static str,
    title: Texts,
    explanation: Explanation,
    /// How much it matters in a run of a disruption.
    pub severity: fn(Impact) -> Severity,
    /// How much it matters in a run of a change, given the run's mark.
    pub severity_in_change: fn(&Change, Mark) -> Severity,
    /// The field or the object whose absence makes a workload fragile; empty for any other cause.
    pub missing: &'static str,
    /// Whether the manifest plainly asks for what it describes.
    pub is_chosen: fn(&TestedWorkload) -> bool,
    /// The field of the workload that a finding points to.
    pub field: fn(&TestedWorkload) -> String,
    /// A field that wins over that one, and can be in another object.
    pub other_field: fn(&TestedWorkload) -> Option<ObjectField<'_>>,
    /// The patterns of the changed fields that can lead to it, the likeliest first.
    pub changed_fields: &'static [&'static str],
    /// The candidates for its proposal, the likeliest first.
    pub candidates: fn(&TestedWorkload) -> Vec<Option<Candidate>>,
    /// What to do if nothing is proposed.
    pub advice: fn(&TestedWorkload) -> Option<Texts>,
}

impl Definition {
    /// Like [`Self::base`], for an explanation that takes only the workload's name.
    const fn new(name: &'static str, title: Texts, explain: fn(&str) -> Message) -> Self {
        Self::base(name, title, Explanation::Plain(explain))
    }

    /// Defines a cause that has the usual severities, points to the workload and proposes nothing.
    const fn base(name: &'static str, title: Texts, explanation: Explanation) -> Self {
        Self {
            name,
            title,
            explanation,
            severity: Impact::of_outage,
            severity_in_change: Change::severity_of,
            missing: "",
            is_chosen: |_| false,
            field: |_| "metadata.name".into(),
            other_field: |_| None,
            changed_fields: &[],
            candidates: |_| Vec::new(),
            advice: |_| None,
        }
    }
}

macro_rules! causes {
    ($($variant:ident = $definition:path;)*) => {
        /// Why a run failed.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
        pub enum Cause {
            $($variant),*
        }

        impl Cause {
            pub const ALL: &[Self] = &[$(Self::$variant),*];
        }

        static DEFINITIONS: &[Definition] = &[$($definition),*];
    };
}

// Of two causes with as many runs in a row, the earlier one is the row's main cause.
causes! {
    SelectsNoPod = at_rest::SELECTS_NO_POD;
    SelectsOtherPods = at_rest::SELECTS_OTHER_PODS;
    BrokenRoute = at_rest::BROKEN_ROUTE;
    PolicyBlocks = at_rest::POLICY_BLOCKS;
    WrongAddress = at_rest::WRONG_ADDRESS;
    NearMiss = at_rest::NEAR_MISS;
    NeverUp = at_rest::NEVER_UP;
    NeverServes = at_rest::NEVER_SERVES;
    IdleAutoscaler = at_rest::IDLE_AUTOSCALER;
    BudgetBlocks = stuck::BUDGET_BLOCKS;
    DrainStuck = stuck::DRAIN_STUCK;
    RolloutStuck = stuck::ROLLOUT_STUCK;
    JobStuck = stuck::JOB_STUCK;
    RecreatedByTool = outage::RECREATED_BY_TOOL;
    ReplicasReset = outage::REPLICAS_RESET;
    ReplacedAtOnce = outage::REPLACED_AT_ONCE;
    SingleReplica = outage::SINGLE_REPLICA;
    NoMajority = outage::NO_MAJORITY;
    NoSpread = outage::NO_SPREAD;
    NoBudget = outage::NO_BUDGET;
    NoProbe = requests::NO_PROBE;
    ShallowProbe = requests::SHALLOW_PROBE;
    ReadyTooEarly = requests::READY_TOO_EARLY;
    UnreadyPublished = requests::UNREADY_PUBLISHED;
    JobBehindService = requests::JOB_BEHIND_SERVICE;
    Overload = outage::OVERLOAD;
    Restarts = outage::RESTARTS;
    PreStopFails = requests::PRE_STOP_FAILS;
    SidecarStopsFirst = requests::SIDECAR_STOPS_FIRST;
    StopsEarly = requests::STOPS_EARLY;
    OtherWorkload = requests::OTHER_WORKLOAD;
    Other = requests::OTHER;
    ApplyRefused = of_change::APPLY_REFUSED;
    WorkloadReplaced = of_change::WORKLOAD_REPLACED;
    SelectorChanged = of_change::SELECTOR_CHANGED;
    PortMoved = of_change::PORT_MOVED;
    AddressRemoved = of_change::ADDRESS_REMOVED;
    DataLost = of_change::DATA_LOST;
    PodsLost = of_change::PODS_LOST;
    BreaksLater = of_change::BREAKS_LATER;
    ChangeFails = of_change::CHANGE_FAILS;
}

impl Cause {
    pub(crate) fn definition(self) -> &'static Definition {
        &DEFINITIONS[self as usize]
    }

    /// Returns the cause that has a rule's name.
    pub(crate) fn of_rule(name: &str) -> Self {
        Self::ALL.iter().copied().find(|it| it.name() == name).unwrap_or(Self::Other)
    }

    /// Returns its name in reports, and in the list of accepted findings.
    pub fn name(self) -> &'static str {
        self.definition().name
    }

    pub fn title(self) -> Texts {
        self.definition().title
    }

    /// Explains the cause. `lag` is the longest time that the nodes take to learn of a change.
    pub fn explanation(self, workload: &str, lag: &str) -> Message {
        match self.definition().explanation {
            Explanation::Plain(explain) => explain(workload),
            Explanation::WithLag(explain) => explain(workload, lag),
        }
    }
}
