//! The scheduler's informers, one for each resource it reads.

use super::framework::{Budget, Listers};
use super::{Out, Token};
use orrery_api::rpc::{Response, Selection, WatchEvent};
use orrery_api::{Collection, Resource, Status};
use orrery_client::{Client, Delta, Informer, Progress};
use orrery_sim::Rng;

/// A resource that the scheduler watches.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Watched {
    /// Pods. Upstream filters out terminal pods (`status.phase!=Succeeded` and so on); here all are
    /// watched, so that all components share one cache, and terminal pods are ignored later.
    Pods,
    Nodes,
    Namespaces,
    Services,
    ReplicationControllers,
    ReplicaSets,
    /// PersistentVolumeClaims.
    Claims,
    /// PersistentVolumes.
    Volumes,
    /// StorageClasses.
    Classes,
    /// CSINodes.
    Drivers,
    /// PodDisruptionBudgets.
    Budgets,
    StatefulSets,
}

/// One informer for each [`Watched`] resource.
#[derive(Clone, Debug)]
pub(crate) struct Informers {
    all: [Informer; Watched::ALL.len()],
    /// The PodDisruptionBudgets, parsed for preemption.
    budgets: Vec<Budget>,
}

impl Watched {
    /// All watched resources.
    pub const ALL: [Self; 12] = [
        Self::Pods,
        Self::Nodes,
        Self::Namespaces,
        Self::Services,
        Self::ReplicationControllers,
        Self::ReplicaSets,
        Self::Claims,
        Self::Volumes,
        Self::Classes,
        Self::Drivers,
        Self::Budgets,
        Self::StatefulSets,
    ];

    fn resource(self) -> Resource {
        match self {
            Self::Pods => Resource::PODS,
            Self::Nodes => Resource::NODES,
            Self::Namespaces => Resource::NAMESPACES,
            Self::Services => Resource::SERVICES,
            Self::ReplicationControllers => Resource::REPLICATIONCONTROLLERS,
            Self::ReplicaSets => Resource::REPLICASETS,
            Self::StatefulSets => Resource::STATEFULSETS,
            Self::Claims => Resource::PERSISTENTVOLUMECLAIMS,
            Self::Volumes => Resource::PERSISTENTVOLUMES,
            Self::Classes => Resource::STORAGECLASSES,
            Self::Drivers => Resource::CSINODES,
            Self::Budgets => Resource::PODDISRUPTIONBUDGETS,
        }
    }
}

impl Informers {
    /// Creates empty informers that have not started.
    pub(crate) fn new() -> Self {
        let all = |watched: Watched| Informer::new(Selection::all(watched.resource()), &[]);
        Self { all: Watched::ALL.map(all), budgets: Vec::new() }
    }

    /// Returns whether every informer has completed its initial list.
    pub(crate) fn are_synced(&self) -> bool {
        self.all.iter().all(Informer::is_synced)
    }

    /// Returns the cached objects of a resource.
    pub(crate) fn objects(&self, watched: Watched) -> &Collection {
        self.all[watched as usize].objects()
    }

    /// Returns the listers that plugins read.
    pub(crate) fn listers(&self) -> Listers<'_> {
        Listers {
            namespaces: self.objects(Watched::Namespaces),
            services: self.objects(Watched::Services),
            replication_controllers: self.objects(Watched::ReplicationControllers),
            replica_sets: self.objects(Watched::ReplicaSets),
            stateful_sets: self.objects(Watched::StatefulSets),
            pods: self.objects(Watched::Pods),
            claims: self.objects(Watched::Claims),
            volumes: self.objects(Watched::Volumes),
            classes: self.objects(Watched::Classes),
            drivers: self.objects(Watched::Drivers),
            budgets: &self.budgets,
        }
    }

    /// Lists a resource, or resumes its watch from the last resource version.
    pub(crate) fn start(&mut self, watched: Watched, api: &mut Client<Token>, out: &mut Out) {
        self.informer(watched).start(api, out, Token::Watch(watched));
    }

    /// Handles the response to a list or watch request.
    pub(crate) fn on_response(
        &mut self,
        watched: Watched,
        response: &Response,
        api: &mut Client<Token>,
        out: &mut Out,
        rng: &mut Rng,
    ) -> Progress {
        let token = Token::Watch(watched);
        let progress = self.informer(watched).on_response(response, api, out, token, rng);
        self.refresh_budgets(watched);
        progress
    }

    fn refresh_budgets(&mut self, watched: Watched) {
        if watched == Watched::Budgets {
            self.budgets = self.objects(watched).iter().map(Budget::of).collect();
        }
    }

    /// Applies watch events and returns the resulting deltas.
    pub(crate) fn on_events(&mut self, watched: Watched, events: &[WatchEvent]) -> Vec<Delta> {
        let deltas = self.informer(watched).on_events(events);
        self.refresh_budgets(watched);
        deltas
    }

    /// Handles the end of a watch.
    pub(crate) fn on_watch_closed(
        &mut self,
        watched: Watched,
        status: Option<&Status>,
        rng: &mut Rng,
    ) -> Progress {
        self.informer(watched).on_watch_closed(status, rng)
    }

    /// Handles a lost connection during a list or watch.
    pub(crate) fn on_failure(&mut self, watched: Watched, rng: &mut Rng) -> Progress {
        self.informer(watched).on_failure(None, rng)
    }

    fn informer(&mut self, watched: Watched) -> &mut Informer {
        &mut self.all[watched as usize]
    }
}
