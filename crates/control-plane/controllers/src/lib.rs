//! kube-controller-manager v1.36: one process that runs many controllers.
//!
//! [`Manager`] is the process. It holds the leader elector, the shared informer [`Caches`] and, for
//! each controller, a work queue, workers, a rate-limited client and an event broadcaster (see
//! `runner`). Each controller implements [`Controller`], lives in one file or directory, and has
//! one line in the list below.
//!
//! A controller can opt in to waiting until the caches show its writes (`own_writes`). Controllers
//! are trait objects, to limit code size. Work per event does not grow with the cluster, with these
//! exceptions:
//!
//! - A DaemonSet visits every node, and a StatefulSet every replica. Both keep a list of their pods
//!   (`pod_owners::owned_pods`), and decode only those that changed (`pod_cache`).
//! - A ReplicaSet counts its pods from events, but reads them if it has `minReadySeconds`.
//! - The PersistentVolume controller groups equivalent free volumes (`binding_hash`) and checks one
//!   of each group. For a claim with a selector, it searches the group.
//!
//! Invariants: controllers interact only through the API; `reconcile` depends only on the caches,
//! the controller's own state and API responses; only the reflectors write to the caches.
//!
//! Models cmd/kube-controller-manager and pkg/controller.

mod caches;
mod condition;
mod config;
mod controller;
mod dyn_controller;
mod manager;
mod own_writes;
mod ownership;
mod record;
mod runner;

mod api_services;
mod attach_detach;
mod autoscaler;
mod bootstrap_tokens;
mod certificates;
mod clusterrole_aggregation;
mod cronjob;
mod deployment;
mod disruption;
mod endpoints;
mod endpointslice;
mod endpointslice_mirroring;
mod ephemeral_volume;
mod garbage_collector;
mod namespace;
mod node_ipam;
mod node_lifecycle;
mod node_ttl;
mod persistentvolume;
mod pod_owners;
mod podgc;
mod released;
mod replicaset;
mod resourcequota;
mod root_ca;
mod service_cidrs;
mod serviceaccount;
mod taint_eviction;
mod token_secrets;
mod trigger_time;
mod ttl_after_finished;
mod volume_expand;
mod volume_protection;

#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;

pub use autoscaler::unsimulated_hpa_options;
pub use caches::Caches;
pub use config::{Config, Costs};
pub use controller::{Controller, Ctx, Keys, Next, Profile, Replies};
pub use endpointslice::slices;
pub use manager::{Input, Manager, Out, Timer, Wake};
pub use orrery_client::EventSpec;
pub use record::{Failure, Line, Record, Subject};

use orrery_api::Resource;
use orrery_sim::{Address, Rng, Shared, unshared};
use runner::{DynRunner, Runner, add_watcher};

/// Declares the controllers that the manager runs, one instance of each.
macro_rules! controllers {
    ($($field:ident: $controller:ty,)*) => {
        /// One runner per controller. A checkpoint shares those that have done nothing since.
        #[derive(Clone, Debug)]
        struct Controllers {
            $($field: Shared<Runner<<$controller as Controller>::Key>>,)*
        }

        /// Controller names, in declaration order.
        const NAMES: &[&str] = &[$(<$controller as Controller>::PROFILE.name,)*];

        impl Controllers {
            /// Creates every controller in its initial state.
            fn new(server: Address, first_space: u8, config: &Config, rng: &Rng) -> Self {
                let mut names = Name::all();
                $(let $field = {
                    let name = names.next().expect("a controller has a name");
                    let rng = rng.split(name.as_str());
                    let controller = dyn_controller::boxed::<$controller>(config, rng);
                    Shared::new(Runner::new(name, controller, server, first_space + name.0, config))
                };)*
                Self { $($field,)* }
            }

            /// Returns every runner, in declaration order.
            fn all(&self) -> [&dyn DynRunner; NAMES.len()] {
                [$(&*self.$field,)*]
            }

            /// Returns each watched resource with the controllers that watch it, sorted by
            /// resource.
            fn watches() -> Vec<(Resource, Vec<Name>)> {
                let mut names = Name::all();
                let mut watches = Vec::new();
                $(
                    let name = names.next().expect("a controller has a name");
                    add_watcher(name, <$controller>::watches(), &mut watches);
                )*
                watches
            }

            /// Returns the runner of the controller `name`.
            fn at(&mut self, name: Name) -> &mut dyn DynRunner {
                const RUNNERS: [fn(&mut Controllers) -> &mut dyn DynRunner; NAMES.len()] =
                    [$(|all| unshared::<Runner<_>>(&mut all.$field),)*];
                RUNNERS[usize::from(name.0)](self)
            }
        }
    };
}

controllers! {
    deployment: deployment::Deployments,
    replicaset: replicaset::ReplicaSets,
    replication_controller: replicaset::ReplicationControllers,
    daemonset: pod_owners::DaemonSets,
    statefulset: pod_owners::StatefulSets,
    job: pod_owners::Jobs,
    cronjob: cronjob::CronJobs,
    disruption: disruption::Disruption,
    autoscaler: autoscaler::Autoscalers,
    node_lifecycle: node_lifecycle::NodeLifecycle,
    taint_eviction: taint_eviction::TaintEviction,
    endpoints: endpoints::EndpointsController,
    endpointslice: endpointslice::EndpointSlices,
    endpointslice_mirroring: endpointslice_mirroring::EndpointSliceMirroring,
    garbage_collector: garbage_collector::GarbageCollector,
    namespace: namespace::Namespaces,
    serviceaccount: serviceaccount::ServiceAccounts,
    root_ca: root_ca::RootCa,
    podgc: podgc::PodGc,
    resourcequota: resourcequota::ResourceQuotas,
    node_ttl: node_ttl::NodeTtl,
    node_ipam: node_ipam::NodeIpam,
    role_aggregation: clusterrole_aggregation::RoleAggregation,
    token_secrets: token_secrets::TokenSecrets,
    volume_binder: persistentvolume::VolumeBinder,
    attach_detach: attach_detach::AttachDetach,
    volume_expand: volume_expand::VolumeExpand,
    claim_protection: volume_protection::ClaimProtection,
    volume_protection: volume_protection::VolumeProtection,
    service_cidrs: service_cidrs::ServiceCidrs,
    ephemeral_volume: ephemeral_volume::EphemeralVolumes,
    certificates: certificates::Certificates,
    ttl_after_finished: ttl_after_finished::TtlAfterFinished,
    api_services: api_services::ApiServices,
    bootstrap_signer: bootstrap_tokens::BootstrapSigner,
    token_cleaner: bootstrap_tokens::TokenCleaner,
}

/// A controller's identifier: its index in the list of controllers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Name(u8);

impl Name {
    /// Returns all controllers, in declaration order.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..NAMES.len() as u8).map(Self)
    }

    /// Returns the controller's name, such as `deployment-controller`.
    pub fn as_str(self) -> &'static str {
        NAMES[usize::from(self.0)]
    }

    /// Returns the controller at `index`, or `None` if out of range.
    fn at(index: u8) -> Option<Self> {
        (usize::from(index) < NAMES.len()).then_some(Self(index))
    }
}
