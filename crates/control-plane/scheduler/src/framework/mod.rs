//! The scheduling framework: one trait per extension point.
//!
//! Models staging/src/k8s.io/kube-scheduler/framework/interface.go and
//! pkg/scheduler/framework/runtime/framework.go. A plugin is a unit struct that declares its
//! extension points. PreFilter and PreScore return the per-pod state as a value that then filters
//! or scores each node, so there is no CycleState, and Filter cannot run before PreFilter.
//!
//! Invariant: plugins are read-only. They borrow the pod, the cache and the listers; the scheduler
//! applies the decision.

mod event;
mod runtime;
mod status;

pub use event::{Event, EventKind, Hint};
pub use runtime::{Filters, Framework, PluginSet, Scores};
pub use status::{Code, Diagnosis, Status};

use std::collections::BTreeSet;

use orrery_api::labels::Selector;
use orrery_api::rpc::Call;
use orrery_api::{Collection, Key, Str};
use orrery_sim::{Rng, Time};

use super::cache::Cache;
use super::cycle::Search;
use super::node_info::NodeInfo;
use super::pod::PodInfo;

/// The maximum normalized score. Models interface.go MaxNodeScore.
pub const SCORE_MAX: i64 = 100;

/// The input of plugins in one scheduling cycle.
#[derive(Clone, Copy, Debug)]
pub struct Ctx<'a> {
    /// The pod being scheduled.
    pub pod: &'a PodInfo,
    pub cache: &'a Cache,
    pub listers: Listers<'a>,
}

/// The informer caches that plugins read in addition to the scheduler cache.
#[derive(Clone, Copy, Debug)]
pub struct Listers<'a> {
    /// Namespaces, for their labels.
    pub namespaces: &'a Collection,
    /// Services, whose selectors feed the default topology spread constraints.
    pub services: &'a Collection,
    /// ReplicationControllers, for the same purpose.
    pub replication_controllers: &'a Collection,
    /// ReplicaSets, for the same purpose.
    pub replica_sets: &'a Collection,
    /// StatefulSets, for the same purpose.
    pub stateful_sets: &'a Collection,
    /// Full pods, for fields that the scheduler cache omits, such as the start time.
    pub pods: &'a Collection,
    /// PersistentVolumeClaims.
    pub claims: &'a Collection,
    /// PersistentVolumes.
    pub volumes: &'a Collection,
    /// StorageClasses.
    pub classes: &'a Collection,
    /// CSINodes: each node's drivers and their volume limits.
    pub drivers: &'a Collection,
    /// PodDisruptionBudgets.
    pub budgets: &'a [Budget],
}

impl<'a> Listers<'a> {
    /// Creates listers that all read the collection `empty`.
    pub fn of(empty: &'a Collection) -> Self {
        Self {
            namespaces: empty,
            services: empty,
            replication_controllers: empty,
            replica_sets: empty,
            stateful_sets: empty,
            pods: empty,
            claims: empty,
            volumes: empty,
            classes: empty,
            drivers: empty,
            budgets: &[],
        }
    }
}

/// The fields of a PodDisruptionBudget that preemption reads.
#[derive(Clone, PartialEq, Debug)]
pub struct Budget {
    pub namespace: Str,
    pub selector: Selector,
    /// `status.disruptionsAllowed`.
    pub allowed: i64,
    /// The names in `status.disruptedPods`, which are already counted.
    pub disrupted: BTreeSet<Str>,
}

/// A scheduler plugin: its name and extension points.
pub trait Plugin: Sync {
    /// Returns the name used in configurations and decisions.
    fn name(&self) -> &'static str;

    /// Returns the PreEnqueue extension, if implemented.
    fn as_pre_enqueue(&self) -> Option<&dyn PreEnqueue> {
        None
    }

    /// Returns the QueueSort extension, if implemented.
    fn as_queue_sort(&self) -> Option<&dyn QueueSort> {
        None
    }

    /// Returns the PreFilter extension, if implemented.
    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        None
    }

    /// Returns the PostFilter extension, if implemented.
    fn as_post_filter(&self) -> Option<&dyn PostFilter> {
        None
    }

    /// Returns the PreScore extension, if implemented.
    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        None
    }

    /// Returns the Reserve extension, if implemented.
    fn as_reserve(&self) -> Option<&dyn Reserve> {
        None
    }

    /// Returns the Permit extension, if implemented.
    fn as_permit(&self) -> Option<&dyn Permit> {
        None
    }

    /// Returns the PreBind extension, if implemented.
    fn as_pre_bind(&self) -> Option<&dyn PreBind> {
        None
    }

    /// Returns the Bind extension, if implemented.
    fn as_bind(&self) -> Option<&dyn Bind> {
        None
    }

    /// Returns the cluster events that may make a pod rejected by this plugin schedulable.
    fn listens_to(&self) -> &'static [EventKind] {
        &[]
    }

    /// Returns whether the plugin's queueing hint handles node taint changes. If not, and the
    /// plugin registers NodeAdd, a taint change counts as NodeAdd, because the node may have been
    /// unschedulable when it was added. Models buildQueueingHintMap.
    fn judges_taints(&self) -> bool {
        false
    }

    /// Returns the queueing hint: whether a registered `event` may make the rejected `pod`
    /// schedulable.
    fn hint(&self, _pod: &PodInfo, _event: &Event<'_>) -> Hint {
        Hint::Skip
    }
}

/// The extension point that decides whether a pod may enter the active queue.
pub trait PreEnqueue {
    /// Rejects a pod that is not ready to be scheduled.
    fn pre_enqueue(&self, pod: &PodInfo) -> Result<(), Status>;
}

/// The extension point that orders the queue.
pub trait QueueSort {
    /// Returns the sort key, lowest first. `since` is when the pod was queued.
    fn rank(&self, pod: &PodInfo, since: Time) -> (i64, Time);
}

/// The extension point that runs once per cycle, before nodes are filtered.
pub trait PreFilter {
    /// Prepares the filter for this cycle.
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a>;
}

/// The result of PreFilter.
pub enum PreFiltered<'a> {
    /// The plugin does not apply to this pod.
    Skip,
    /// The filter to run on each node.
    Filter(Box<dyn Filter + 'a>),
    /// The filter to run on the named nodes; all other nodes are rejected.
    Only(Box<dyn Filter + 'a>, BTreeSet<Str>),
    /// The pod is rejected on all nodes.
    Refused(Status),
}

/// A node filter prepared for one pod.
pub trait Filter {
    /// Returns an error status if the pod does not fit on `node`.
    fn filter(&self, node: &NodeInfo) -> Result<(), Status>;

    /// Returns how many of `nodes` pass before the first that does not, without a dynamic call for
    /// each.
    fn count_passing(&self, nodes: &[&NodeInfo]) -> usize {
        nodes.iter().take_while(|node| self.filter(node).is_ok()).count()
    }
}

/// The extension point that runs when no node is feasible, typically to preempt.
pub trait PostFilter {
    /// Tries to make the pod schedulable, given the status of each node.
    fn post_filter(&self, input: &mut PostFilterContext<'_>) -> PostFiltered;
}

/// The input of a PostFilter plugin.
#[derive(Debug)]
pub struct PostFilterContext<'a> {
    /// The context of the failed cycle.
    pub ctx: Ctx<'a>,
    /// The filter runner, for dry runs.
    pub search: &'a Search<'a>,
    /// The rejection status of each node.
    pub diagnosis: &'a Diagnosis,
    pub rng: &'a mut Rng,
}

/// The result of PostFilter.
#[derive(Clone, PartialEq, Debug)]
pub enum PostFiltered {
    /// The pod stays unschedulable, for this reason.
    Refused(Str),
    /// The pod stays unschedulable, for this reason, and loses its nominated node.
    Hopeless(Str),
    /// An error; the remaining PostFilter plugins are skipped.
    Failed(Str),
    /// The pod will fit once the victims are gone.
    Nominated(Preemption),
}

/// A preemption to carry out.
#[derive(Clone, PartialEq, Debug)]
pub struct Preemption {
    /// The nominated node.
    pub node: Str,
    /// The pods to delete, highest priority first.
    pub victims: Vec<Key>,
}

/// The extension point that runs once per cycle on the feasible nodes, before they are scored.
pub trait PreScore {
    /// Prepares the scorer for this cycle; `None` skips the plugin.
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, nodes: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>>;
}

/// A node scorer prepared for one pod.
pub trait Score {
    /// Returns the raw score of `node`.
    fn score(&self, node: &NodeInfo) -> i64;

    /// Appends the raw score of each of `nodes` to `scores`, without a dynamic call for each.
    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        scores.extend(nodes.iter().map(|node| self.score(node)));
    }

    /// Maps raw scores to 0..=[`SCORE_MAX`], where higher is better. `scores` is parallel to
    /// `nodes`.
    fn normalize(&self, _nodes: &[&NodeInfo], _scores: &mut [i64]) {}
}

/// The extension point that reserves plugin-specific resources on the selected node. The cache
/// itself reserves CPU, memory and ports.
pub trait Reserve {
    /// Rejects `node` if what the pod needs is no longer available.
    fn reserve(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Result<(), Status>;
}

/// The extension point that approves or denies the selected node.
pub trait Permit {
    /// Returns an error status to deny `node`.
    fn permit(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Result<(), Status>;
}

/// The extension point for writes that must precede the binding, such as binding a PVC.
pub trait PreBind {
    /// Returns the requests to send, in order, before the pod is bound to `node`.
    fn pre_bind(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Vec<Call>;

    /// Returns whether the binding of `pod` must still wait after those requests have succeeded.
    fn waits(&self, _pod: &PodInfo, _listers: Listers<'_>) -> bool {
        false
    }
}

/// The extension point that binds a pod to a node.
pub trait Bind {
    /// Returns the request that binds `pod` to `node`.
    fn bind(&self, pod: &PodInfo, node: &Str) -> Call;
}
