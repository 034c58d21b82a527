//! The cluster's answers to the questions of `orrery_repair`. Asking changes nothing in it.

use std::cell::Cell;

use super::dry_run::DryRun;
use orrery_api::types::{ObjectMeta, PodSpec};
use orrery_api::{Codec, Key, Object, Resource, StrMap, Value};
use orrery_apiserver::Apiserver;
use orrery_apiserver::rehearsal::{self, Rehearsal};
use orrery_cluster::Cluster;
use orrery_images::behavior::Behavior;
use orrery_images::profile::Profiles;
use orrery_kubectl::apply::requests::Requests;
use orrery_repair::{Live, Server, Verdict};
use orrery_sim::VecSet;

/// Maximum number of pods that a selector is tried on. Among more, it is taken to match.
const PODS_MAX: usize = 2000;

/// The cluster as the terminal's kubectl sees it.
pub(super) struct LiveServer<'a> {
    cluster: &'a Cluster,
    apiserver: &'a Apiserver,
    kubectl: Requests,
    file: &'a str,
    /// The loaded image profiles, and the file's own.
    profiles: &'a Profiles,
    pub dry_run: &'a mut DryRun,
    /// The resources on whose objects an answer depends.
    pub read: Cell<VecSet<Resource>>,
}

/// Returns the most up-to-date apiserver that is ready.
pub(super) fn ready_apiserver(cluster: &Cluster) -> Option<&Apiserver> {
    let running = (0..cluster.topology().masters()).filter_map(|at| cluster.apiserver(at));
    running.filter(|it| it.is_ready(cluster.now())).max_by_key(|it| it.revision())
}

impl<'a> LiveServer<'a> {
    /// Returns `None` if kubectl would reach no apiserver that is ready.
    pub(super) fn of(
        cluster: &'a Cluster,
        file: &'a str,
        profiles: &'a Profiles,
        dry_run: &'a mut DryRun,
    ) -> Option<Self> {
        let apiserver = ready_apiserver(cluster)?;
        let kubectl =
            Requests::new(cluster.terminal().kubeconfig()?, rehearsal::served(apiserver))?;
        let read = Cell::default();
        Some(Self { cluster, apiserver, kubectl, file, profiles, dry_run, read })
    }

    fn note_read(&self, resource: Resource) {
        let mut read = self.read.take();
        read.insert(resource);
        self.read.set(read);
    }
}

impl Server for LiveServer<'_> {
    fn dry_run(&mut self, objects: &[Value]) -> Vec<Verdict> {
        let rehearsal = Rehearsal::new(self.apiserver, self.cluster.now());
        self.dry_run.run(rehearsal, &self.kubectl, self.file, objects)
    }

    fn serves(&self, api_version: &str, kind: &str) -> bool {
        let mut served = self.kubectl.env().custom_resources().map(|it| it.resource);
        served.any(|it| it.info().kind == kind && it.api_version() == api_version)
    }

    fn namespace(&self) -> &str {
        &self.kubectl.env().globals.namespace
    }

    fn profiles(&self) -> Profiles {
        self.profiles.clone()
    }
}

impl Live for LiveServer<'_> {
    fn has(&self, resource: Resource, namespace: &str, name: &str) -> bool {
        self.note_read(resource);
        self.apiserver.collection(resource).is_some_and(|all| match name {
            "" => all.in_namespace(namespace).next().is_some(),
            _ => all.get(&Key::new(namespace, name)).is_some(),
        })
    }

    fn has_pods(&self, namespace: &str, selector: &Value) -> bool {
        self.note_read(Resource::PODS);
        let Some(all) = self.apiserver.collection(Resource::PODS) else { return false };
        let wanted = StrMap::load(selector);
        let matches = |pod: &Object| {
            wanted
                .iter()
                .all(|(key, value)| pod.meta().labels.get(key).is_some_and(|it| it == value))
        };
        let pods =
            all.in_namespace(if namespace.is_empty() { self.namespace() } else { namespace });
        pods.enumerate().any(|(at, pod)| at == PODS_MAX || matches(pod))
    }

    fn listening_ports(&self, template: &Value) -> Option<Vec<u16>> {
        let spec = PodSpec::load(template.at("spec"));
        let meta = ObjectMeta::load(template.at("metadata"));
        let has_volumes = !template.at("spec").at("volumes").is_empty();
        let sidecars = spec.init_containers.iter().filter(|it| orrery_images::is_sidecar(it));
        let mut ports = Vec::new();
        for container in spec.containers.iter().chain(sidecars) {
            let behavior = Behavior::of(container, &spec, &meta, self.profiles);
            let has_command = !container.command.is_empty() || !container.args.is_empty();
            // A simulated program reads its flags and its configuration files.
            let is_configured = !behavior.is_assumed() && (has_command || has_volumes);
            let own = behavior.ports();
            let is_unknown =
                is_configured || own.is_empty() || orrery_addons::is_known(&container.image);
            if is_unknown && behavior.stated("ports").is_none() {
                return None;
            }
            ports.extend(own.into_iter().map(|(port, _)| port));
        }
        (!ports.is_empty()).then_some(ports)
    }
}
