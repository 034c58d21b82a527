//! A Deployment that stands in for a workload that calls the tested one.
//!
//! Invariant: it is rolled out only when the real one is. Until then, it keeps its old addresses.

use std::time::Duration;

use super::revision::Revision;
use crate::tested::STAND_IN;
use orrery_api::{Key, Resource, Value};
use orrery_app::Call;
use orrery_load::input::Item;
use orrery_rules::references::has_field;

const LABEL: &str = "stress-test/caller";
const PORT: i64 = 8080;
/// The seconds for which it keeps serving once it is deleted.
const PRE_STOP: i64 = 5;

#[derive(Clone)]
pub(super) struct Caller {
    /// The name of the Deployment and of its Service.
    pub key: Key,
    /// Its pods in each revision; `None` if the real one is gone.
    versions: Vec<Option<Pods>>,
}

#[derive(Clone)]
struct Pods {
    labels: Value,
    /// The number of rollouts so far.
    revision: usize,
    /// The addresses that the running pods call.
    running: String,
    /// The addresses that a new pod would call.
    configured: String,
}

/// Returns whether a failure of a call may fail a request. That is unknown for an assumed one.
pub(super) fn matters(call: &Call) -> bool {
    call.is_required || call.is_assumed()
}

impl Caller {
    /// Follows the calls of a workload to some Services; `None` if no such call matters.
    pub(super) fn new(revisions: &[Revision], old: &Item, services: &[Key]) -> Option<Self> {
        let is_own = |call: &Call| call.service().is_some_and(|it| services.contains(it));
        let calls = revisions[0].input.calls_of(old).iter().filter(|it| matters(it) && is_own(it));
        let calls: Vec<&Call> = calls.collect();
        calls.first()?;
        let mut versions: Vec<Option<Pods>> = Vec::new();
        let mut template = old.template();
        for Revision { input, .. } in revisions {
            let Some(item) = input.item(old.resource, &old.key()).filter(|it| it.is_workload())
            else {
                versions.push(None);
                continue;
            };
            let made = input.calls_of(item).iter().filter(|it| matters(it));
            // A call whose Service is gone has lost the port that it had from it.
            let made = made.filter_map(|call| match is_own(call) {
                true => Some(call),
                false => calls.iter().copied().find(|it| it.host == call.host),
            });
            let configured =
                made.filter_map(Call::annotation_address).collect::<Vec<_>>().join(", ");
            let is_reloaded = has_field(item.value.at("metadata"), &|key, _| {
                key.split_once('/')
                    .is_some_and(|(domain, _)| domain.ends_with("reloader.stakater.com"))
            });
            let is_same = std::mem::replace(&mut template, item.template()) == item.template();
            let pods = match versions.last().cloned().flatten() {
                Some(before) if is_same && !is_reloaded => Pods { configured, ..before },
                _ => Pods {
                    labels: template.at("metadata").at("labels").clone(),
                    revision: versions.len(),
                    running: configured.clone(),
                    configured,
                },
            };
            versions.push(Some(pods));
        }
        let name = format!("stand-in-{:.40}", old.name()).replace('.', "-");
        Some(Self { key: Key::new(old.namespace(), name.trim_end_matches('-')), versions })
    }

    /// Returns the same caller after its pods have been replaced.
    pub(super) fn restarted(&self) -> Self {
        let mut restarted = self.clone();
        for pods in restarted.versions.iter_mut().flatten() {
            pods.running.clone_from(&pods.configured);
        }
        restarted
    }

    /// Returns its Deployment and its Service in a revision.
    pub(super) fn objects(&self, revision: usize, node: &str, startup: Duration) -> Vec<Value> {
        let Some(pods) = &self.versions[revision] else { return Vec::new() };
        let mut template = orrery_manifest::read(STAND_IN).0.remove(0).value;
        let meta = template.entry("metadata");
        *meta.entry("labels") = pods.labels.clone();
        *meta.entry_path(&["labels", LABEL]) = self.key.name().into();
        let annotations = meta.entry("annotations");
        *annotations.entry(crate::census::RELEASE) = pods.revision.to_string().into();
        *annotations.entry("orrery.sim/startup") = format!("{}ms", startup.as_millis()).into();
        if !pods.running.is_empty() {
            *annotations.entry("orrery.sim/calls") = pods.running.as_str().into();
        }
        *template.entry_path(&["spec", "nodeName"]) = node.into();
        let container = &mut template.entry_path(&["spec", "containers"]).make_list()[0];
        *container.entry("ports") = vec![Value::map([("containerPort", PORT.into())])].into();
        *container.entry_path(&["readinessProbe", "tcpSocket", "port"]) = PORT.into();
        *container.entry_path(&["readinessProbe", "periodSeconds"]) = 2_i64.into();
        *container.entry_path(&["lifecycle", "preStop", "sleep", "seconds"]) = PRE_STOP.into();
        let selector = Value::map([(LABEL, self.key.name().into())]);
        let ports = vec![Value::map([("port", PORT.into())])];
        let service = Value::map([("selector", selector.clone()), ("ports", ports.into())]);
        let selector = Value::map([("matchLabels", selector)]);
        let deployment = Value::map([("selector", selector), ("template", template)]);
        let object =
            |resource, spec| Item::new(resource, &self.key, Value::map([("spec", spec)])).value;
        vec![object(Resource::DEPLOYMENTS, deployment), object(Resource::SERVICES, service)]
    }
}
