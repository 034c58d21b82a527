//! A second kube-scheduler in a pod, which places the pods that name one of its profiles.
//!
//! Models cmd/kube-scheduler with the default plugins. Departure: it holds no Lease, so each
//! replica schedules; one that would wait for the Lease of the first scheduler does nothing.
//!
//! It also ignores disruption budgets when it preempts.

use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Selection};
use orrery_api::types::{Node, Pod, PodCondition};
use orrery_api::{Collection, Fields, Key, Object, Resource, Str, Timestamp, Typed, Value};
use orrery_client::Delta;
use orrery_scheduler::cache::Cache;
use orrery_scheduler::cycle::{Algorithm, Verdict};
use orrery_scheduler::framework::{Ctx, Listers};
use orrery_scheduler::nominations::Nominations;
use orrery_scheduler::pod::PodInfo;
use orrery_scheduler::{LEASE, NAME, plugins};
use orrery_sim::support::{Support, Table};
use orrery_sim::{Duration, Rng, VecMap};

pub(crate) const REPOSITORY: &str = "kube-scheduler";
/// The annotation that carries the configuration file in the program's own copy of its pod.
const CONFIG_FILE: &str = "config-file";
/// The delay before another attempt at a pod that was not bound.
const RETRY_DELAY: Duration = Duration::from_secs(10);
const WATCHED: [Resource; 11] = [
    Resource::PODS,
    Resource::NODES,
    Resource::NAMESPACES,
    Resource::SERVICES,
    Resource::REPLICATIONCONTROLLERS,
    Resource::REPLICASETS,
    Resource::STATEFULSETS,
    Resource::PERSISTENTVOLUMECLAIMS,
    Resource::PERSISTENTVOLUMES,
    Resource::STORAGECLASSES,
    Resource::CSINODES,
];

#[derive(Clone, Debug)]
pub(crate) struct SecondScheduler {
    pod: Key,
    /// The `schedulerName` of each profile; none if it never becomes the leader.
    names: Vec<Str>,
    /// The configuration keys that have no effect here.
    ignored: Vec<Str>,
    algorithm: Algorithm,
    /// The nodes of the pods whose binding the cache does not show yet.
    assumed: VecMap<Key, Str>,
    rng: Rng,
}

/// Returns the context of a container that runs a second scheduler, with the file that `--config`
/// names among its ConfigMap volumes. Returns `None` for any other container.
pub fn second_scheduler(
    ctx: &ProgramContext,
    config_maps: Option<&Collection>,
) -> Option<ProgramContext> {
    let container = ctx.manifest().filter(|it| crate::installed::run_by(it) == Some(REPOSITORY))?;
    let mut args = container.command.iter().chain(container.args.iter());
    let path = args.clone().skip_while(|arg| *arg != "--config").nth(1).map(Str::as_str);
    let path = path.or_else(|| args.find_map(|arg| arg.strip_prefix("--config=")))?;
    let volumes = &ctx.pod.get::<Pod>()?.spec.volumes;
    let mounts = orrery_api::Codec::dump(container);
    let text = mounts.at("volumeMounts").items().iter().find_map(|mount| {
        let rest = path.strip_prefix(mount.at("mountPath").text())?.trim_start_matches('/');
        let file = if rest.is_empty() { mount.at("subPath").text() } else { rest };
        let source = volumes.iter().find(|it| it.at("name") == mount.at("name"))?.at("configMap");
        let item = source.at("items").items().iter().find(|it| it.at("path").text() == file);
        let map = config_maps?.get(&Key::new(ctx.pod.namespace(), source.at("name").text()))?;
        let key = item.map_or(file, |item| item.at("key").text());
        map.to_value().at_path(&["data", key]).as_str().map(Str::from)
    })?;
    let pod = ctx.pod.with_meta(|meta| meta.annotations = meta.annotations.with(CONFIG_FILE, text));
    Some(ProgramContext { pod, ..ctx.clone() })
}

impl SecondScheduler {
    /// Creates the program for a context from [`second_scheduler`].
    pub(crate) fn begin(ctx: &ProgramContext, rng: Rng) -> Self {
        let (documents, _) =
            orrery_manifest::read(ctx.pod.meta().annotation(CONFIG_FILE).unwrap_or(""));
        let config = documents.first().map_or(Value::null(), |document| &document.value);
        let profiles = config.at("profiles").items();
        let election = config.at("leaderElection");
        let elects = match ctx.flag("--leader-elect=") {
            Some(flag) => flag != "false",
            None => election.at("leaderElect").as_bool() != Some(false),
        };
        let lease = ctx.flag("--leader-elect-resource-name=");
        let lease = lease.as_deref().or(election.at("resourceName").as_str()).unwrap_or(LEASE);
        let namespace = election.at("resourceNamespace").as_str().unwrap_or("kube-system");
        let leads = !elects || (namespace, lease) != ("kube-system", LEASE);
        let name = |profile: &Value| profile.at("schedulerName").as_str().unwrap_or(NAME).into();
        let table = Table::of(include_str!("scheduler.support"), "kube-scheduler in a pod");
        let keys = profiles.iter().chain([config]).filter_map(Value::as_map).flat_map(Fields::iter);
        let is_ignored =
            |key: &Str| table.support(key).is_none_or(|it| it == Support::NotSimulated);
        let percentage = config.at("percentageOfNodesToScore").as_int().unwrap_or(0).clamp(0, 100);
        Self {
            pod: ctx.pod.key(),
            names: profiles.iter().filter(|_| leads).map(name).collect(),
            ignored: keys.map(|(key, _)| key.clone()).filter(is_ignored).collect(),
            algorithm: Algorithm::new(plugins::DEFAULT, percentage as u8),
            assumed: VecMap::new(),
            rng,
        }
    }

    fn is_waiting(&self, pod: &Typed<Pod>) -> bool {
        let is_done = pod.is_assigned() || pod.is_terminal() || pod.meta().is_deleting();
        !is_done && self.names.contains(&pod.spec.scheduler_name)
    }

    /// Builds the scheduler cache from the informers and the assumed pods.
    fn cache(&self, caches: &Caches) -> Cache {
        let mut cache = Cache::default();
        let nodes = caches.all(Resource::NODES).iter().filter_map(Object::typed::<Node>);
        nodes.for_each(|node| cache.set_node(node));
        for pod in caches.all(Resource::PODS).iter().filter_map(Object::typed::<Pod>) {
            if pod.is_assigned() && !pod.is_terminal() {
                cache.add_pod(&pod);
            } else if let Some(node) = self.assumed.get(&pod.key()) {
                cache.assume(&PodInfo::new(pod), node);
            }
        }
        cache.arrange();
        cache
    }

    /// Runs one scheduling cycle, and binds the pod or reports why it cannot.
    fn schedule(&mut self, pod: &PodInfo, work: &mut ReconcileContext<'_>) {
        let caches = work.caches;
        let object = pod.object().object();
        let listers = Listers {
            namespaces: caches.all(Resource::NAMESPACES),
            services: caches.all(Resource::SERVICES),
            replication_controllers: caches.all(Resource::REPLICATIONCONTROLLERS),
            replica_sets: caches.all(Resource::REPLICASETS),
            stateful_sets: caches.all(Resource::STATEFULSETS),
            pods: caches.all(Resource::PODS),
            claims: caches.all(Resource::PERSISTENTVOLUMECLAIMS),
            volumes: caches.all(Resource::PERSISTENTVOLUMES),
            classes: caches.all(Resource::STORAGECLASSES),
            drivers: caches.all(Resource::CSINODES),
            budgets: &[],
        };
        let ctx = Ctx { pod, cache: &self.cache(caches), listers };
        let outcome = self.algorithm.schedule(ctx, &Nominations::default(), &mut self.rng);
        if let Some(node) = outcome.chosen.map(|at| outcome.feasible[at]) {
            let mut calls = plugins::DEFAULT.binding(&ctx, node);
            if plugins::DEFAULT.waits(pod, listers) {
                // The next attempt binds the pod, once its claims are bound.
                calls.pop();
            } else {
                self.assumed.insert(object.key(), node.name.clone());
                let text = format!("Successfully assigned {} to {}", object.key(), node.name);
                work.normal(object, "Scheduled", text);
            }
            return calls.into_iter().for_each(|(_, call)| work.request(call));
        }
        if let Verdict::Unfit(Some(preemption)) = outcome.verdict {
            for key in preemption.victims {
                let resource = Resource::PODS;
                let options = DeleteOptions::default();
                work.request(Call::Delete { resource, key, options });
            }
        }
        report_unschedulable(pod.object(), outcome.diagnosis.message().into(), work);
    }
}

/// Sets the `PodScheduled` condition and emits an event, unless the reason is unchanged.
fn report_unschedulable(pod: &Typed<Pod>, message: Str, work: &mut ReconcileContext<'_>) {
    let condition = PodCondition {
        kind: "PodScheduled".into(),
        status: "False".into(),
        reason: "Unschedulable".into(),
        message: message.clone(),
        ..PodCondition::default()
    };
    let mut status = (*pod.status).clone();
    status.set_condition(condition, Timestamp::at(work.now));
    if status != *pod.status {
        let patch = Patch::Status(pod.with(|pod| pod.status = status.into()).into());
        let resource = Resource::PODS;
        let key = pod.key();
        work.request(Call::Patch { resource, key, part: Part::Status, patch });
        work.warning(pod.object(), "FailedScheduling", message);
    }
}

impl Addon for SecondScheduler {
    fn source(&self) -> Str {
        self.names.first().cloned().unwrap_or(Str::new_static(REPOSITORY))
    }

    fn watches(&self) -> Vec<Selection> {
        WATCHED.map(Selection::all).into()
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let Some(pod) = delta.object().typed::<Pod>() else { return };
        if delta.after.is_some() && self.is_waiting(&pod) {
            tasks.add(Resource::PODS, pod.key());
        } else {
            self.assumed.remove(&pod.key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(Resource::PODS, caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(pod) = work.caches.typed::<Pod>(key) else { return };
        if *key == self.pod {
            for key in std::mem::take(&mut self.ignored) {
                let text = format!("kube-scheduler: the configuration key {key} is not simulated");
                work.warning(pod.object(), "NotSimulated", text);
            }
        }
        if !self.is_waiting(&pod) || self.assumed.contains_key(key) {
            return;
        }
        let pod = PodInfo::new(pod);
        if plugins::DEFAULT.pre_enqueue(&pod).is_ok() {
            self.schedule(&pod, work);
            work.requeue_after(RETRY_DELAY);
        }
    }

    fn on_error(&mut self, (_, key): &WorkItem, _: &Str) {
        self.assumed.remove(key);
    }
}
