//! `kubectl apply --prune`: deletes previously applied objects that are no longer in the manifests.
//!
//! Models kubectl/pkg/cmd/apply/prune.go. Invariant: objects without the last-applied annotation
//! are never pruned.

use crate::error::Error;
use crate::flags::Flags;
use crate::last_applied::LAST_APPLIED;
use crate::manifests::Manifest;
use crate::options::DryRun;
use crate::output;
use crate::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, DeleteOptions, Selection};
use orrery_api::{Object, Resource, Str, Value};
use orrery_sim::VecSet;

/// The kinds to prune without `--prune-allowlist`.
const DEFAULT_ALLOWLIST: [(&str, &str); 16] = [
    ("v1", "ConfigMap"),
    ("v1", "Endpoints"),
    ("v1", "PersistentVolumeClaim"),
    ("v1", "Pod"),
    ("v1", "ReplicationController"),
    ("v1", "Secret"),
    ("v1", "Service"),
    ("batch/v1", "Job"),
    ("batch/v1", "CronJob"),
    ("networking.k8s.io/v1", "Ingress"),
    ("apps/v1", "DaemonSet"),
    ("apps/v1", "Deployment"),
    ("apps/v1", "ReplicaSet"),
    ("apps/v1", "StatefulSet"),
    ("v1", "Namespace"),
    ("v1", "PersistentVolume"),
];

/// The resources and label selector that limit pruning.
#[derive(Clone, Debug)]
pub(super) struct Pruner {
    resources: Vec<Resource>,
    labels: Selector,
    /// The UIDs of the applied objects, which are kept.
    uids: Vec<Str>,
    /// The namespaces of the applied objects. No other is searched.
    namespaces: VecSet<Str>,
}

impl Pruner {
    /// Parses the prune flags.
    pub(super) fn of(flags: &Flags, env: &crate::step::CommandEnv) -> Result<Self, Error> {
        let labels = flags.text("selector");
        if labels.is_empty() && !flags.is_on("all") {
            return Err(Error::plain(
                "all resources selected for prune without explicitly passing --all. To prune all \
                 resources, pass the --all flag. If you did not mean to prune all resources, \
                 specify a label selector",
            ));
        }
        let allowlist = flags.list("prune-allowlist");
        let mut resources = Vec::new();
        for name in allowlist {
            let parts: Vec<_> = name.split('/').collect();
            let [group, version, kind] = parts[..] else {
                return Err(Error::plain(format!(
                    "invalid GroupVersionKind format: {name}, please follow \
                     <group/version/kind>"
                )));
            };
            let group_version = match group {
                "" | "core" => version.to_owned(),
                _ => format!("{group}/{version}"),
            };
            let resource = Resource::of_kind(&group_version, kind).ok_or_else(|| {
                let kind = orrery_api::quote(kind);
                let version = orrery_api::quote(&group_version);
                Error::plain(format!("no matches for kind {kind} in version {version}"))
            })?;
            resources.push(resource);
        }
        if allowlist.is_empty() {
            resources.extend(
                DEFAULT_ALLOWLIST.iter().filter_map(|(v, kind)| Resource::of_kind(v, kind)),
            );
        }
        let labels = Selector::parse(labels).map_err(|error| Error::plain(error.to_string()))?;
        let given = env.globals.namespace_given.then(|| env.globals.namespace.clone());
        Ok(Self { resources, labels, uids: Vec::new(), namespaces: given.into_iter().collect() })
    }

    /// Notes an object that was applied.
    pub(super) fn visit(&mut self, manifest: &Manifest, object: &Value) {
        self.uids.push(object.at_path(&["metadata", "uid"]).text().into());
        if manifest.resource.info().namespaced {
            self.namespaces.insert(manifest.key.namespace().into());
        }
    }

    /// Deletes stale objects: in each visited namespace, and then those of no namespace.
    pub(super) fn run(
        &self,
        ctx: &mut Ctx<'_>,
        dry_run: DryRun,
        delete_options: &DeleteOptions,
    ) -> Flow<()> {
        let scopes =
            self.namespaces.iter().cloned().chain([Str::default()]).flat_map(|namespace| {
                let is_namespaced = !namespace.is_empty();
                let resources =
                    self.resources.iter().filter(move |it| it.info().namespaced == is_namespaced);
                resources.map(move |resource| (*resource, namespace.clone()))
            });
        for (resource, namespace) in scopes {
            let labels = self.labels.clone();
            let selection = Selection { namespace, labels, ..Selection::all(resource) };
            let (objects, _) = ctx.list(selection)??;
            for object in objects.iter().filter(|object| is_stale(object, &self.uids)) {
                if dry_run != DryRun::Client {
                    let options = delete_options.clone();
                    let call = Call::Delete { resource, key: object.key(), options };
                    ctx.request(call, dry_run.request_options())??;
                }
                let named = output::name_link(resource, &object.key());
                ctx.println(named.with(format!(" pruned{}", dry_run.suffix())));
            }
        }
        Ok(())
    }
}

fn is_stale(object: &Object, applied_uids: &[Str]) -> bool {
    let uid = object.uid().to_string();
    object.meta().annotation(LAST_APPLIED).is_some()
        && !applied_uids.iter().any(|other| *other == uid)
}
