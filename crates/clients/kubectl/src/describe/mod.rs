//! `kubectl describe`: prints objects in detail, followed by their events.
//!
//! Models kubectl/pkg/cmd/describe/describe.go and kubectl/pkg/describe/describe.go. Each kind has
//! a describer module, registered in `DESCRIBERS`; other kinds are printed field by field.
//!
//! Invariant: describers are stateless; they read only their object and what they request from the
//! server.

mod autoscaler;
mod config_map;
mod containers;
mod deployment;
mod disruption_budget;
mod endpoint_slice;
mod endpoints;
pub mod events;
mod generic;
mod ingress;
mod ip_address;
mod job;
mod limit_range;
mod namespace;
mod network_policy;
mod node;
mod pod;
mod pod_sets;
pub(crate) mod prefix_writer;
mod priority_class;
mod quota;
mod replica_set;
mod role;
mod secret;
mod service;
mod service_account;
mod signing_request;
mod storage;
pub mod template;
mod volumes;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::resources::{self, FindOptions, Keys, Target};
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource};
use prefix_writer::PrefixWriter;

pub const COMMAND: Subcommand = Subcommand {
    path: "describe",
    usage: "(-f FILENAME | TYPE [NAME_PREFIX | -l label] | TYPE/NAME)",
    about: "Show objects in detail, with the events about them",
    flags: &[
        options::FILES,
        options::SELECTOR,
        options::ALL_NAMESPACES,
        options::CHUNK_SIZE,
        &[Flag::switch("show-events", "End with the events about the object.").default("true")],
    ],
    required: &[],
    start,
};

/// A function that writes the description of one object.
type Describer = fn(&mut Ctx<'_>, &Object, &mut PrefixWriter) -> Flow<()>;

/// The describer of each resource, and whether events are appended.
const DESCRIBERS: &[(Resource, Describer, bool)] = &[
    (Resource::CERTIFICATESIGNINGREQUESTS, signing_request::describe, true),
    (Resource::CLUSTERROLEBINDINGS, role::describe_binding, false),
    (Resource::CLUSTERROLES, role::describe, false),
    (Resource::CONFIGMAPS, config_map::describe, true),
    (Resource::CRONJOBS, job::describe_cron_job, true),
    (Resource::CSINODES, storage::describe_csi_node, true),
    (Resource::DAEMONSETS, pod_sets::describe_daemon_set, true),
    (Resource::DEPLOYMENTS, deployment::describe, true),
    (Resource::ENDPOINTS, endpoints::describe, true),
    (Resource::ENDPOINTSLICES, endpoint_slice::describe, true),
    (Resource::HORIZONTALPODAUTOSCALERS, autoscaler::describe, true),
    (Resource::INGRESSCLASSES, ingress::describe_ingress_class, true),
    (Resource::INGRESSES, ingress::describe, true),
    (Resource::IPADDRESSES, ip_address::describe, true),
    (Resource::JOBS, job::describe, true),
    (Resource::LIMITRANGES, limit_range::describe, false),
    (Resource::NAMESPACES, namespace::describe, false),
    (Resource::NETWORKPOLICIES, network_policy::describe, false),
    (Resource::NODES, node::describe, true),
    (Resource::PERSISTENTVOLUMECLAIMS, storage::describe_claim, true),
    (Resource::PERSISTENTVOLUMES, storage::describe_volume, true),
    (Resource::PODDISRUPTIONBUDGETS, disruption_budget::describe, true),
    (Resource::PODS, pod::describe, true),
    (Resource::PRIORITYCLASSES, priority_class::describe, true),
    (Resource::REPLICASETS, replica_set::describe, true),
    (Resource::REPLICATIONCONTROLLERS, replica_set::describe, true),
    (Resource::RESOURCEQUOTAS, quota::describe, false),
    (Resource::ROLEBINDINGS, role::describe_binding, false),
    (Resource::ROLES, role::describe, false),
    (Resource::SECRETS, secret::describe, false),
    (Resource::SERVICEACCOUNTS, service_account::describe, true),
    (Resource::SERVICECIDRS, ip_address::describe_service_cidr, true),
    (Resource::SERVICES, service::describe, true),
    (Resource::STATEFULSETS, pod_sets::describe_stateful_set, true),
    (Resource::STORAGECLASSES, storage::describe_storage_class, true),
    (Resource::VOLUMEATTRIBUTESCLASSES, storage::describe_volume_attributes_class, true),
];

/// The state of a running `kubectl describe`.
#[derive(Clone, Debug)]
pub struct DescribeTask {
    walk: Walk,
    pending: Keys,
    count: usize,
    /// The value of `--show-events`. `None` if not given: events are then shown only for a single
    /// object.
    show_events: Option<bool>,
    /// True if the objects were matched by name prefix.
    by_prefix: bool,
    all_namespaces: bool,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if invocation.args.is_empty() && !options::has_file_input(flags) {
        let text = "You must specify the type of resource to describe. Use \"kubectl \
                    api-resources\" for a complete list of supported resources.\n";
        return Err(Error::plain(text));
    }
    let find_options = FindOptions { type_means_all: true, ..FindOptions::default() };
    Ok(Task::from(DescribeTask {
        walk: Walk::of(resources::find(invocation, env, find_options)?),
        pending: Keys::new(),
        count: 0,
        show_events: flags.is_given("show-events").then(|| flags.is_on("show-events")),
        by_prefix: false,
        all_namespaces: flags.is_on("all-namespaces"),
    }))
}

impl DescribeTask {
    /// Describes the next pending object, or resolves the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some((resource, key)) = self.pending.pop() {
            let outcome = self.describe(ctx, resource, &key)?;
            self.walk.collect_error(outcome);
            return Ok(Next::Again);
        }
        if let Some(target) = self.walk.next_target() {
            let is_only = self.walk.targets.list.len() == 1;
            let pending = match target {
                Ok(target) => self.find(ctx, &target)?,
                Err(Error::Manifest(error)) => Err(Error::Bare(error.message())),
                Err(error) => Err(error),
            };
            let outcome = pending.map(|(keys, is_exact)| {
                // Events of multiple objects are shown only with an explicit `--show-events`.
                let is_single = is_only && is_exact && keys.len() == 1;
                self.show_events.get_or_insert(is_single);
                self.by_prefix = !is_exact;
                self.pending = keys;
            });
            self.walk.collect_error(outcome);
            return Ok(Next::Again);
        }
        self.walk.finish()?;
        if self.count == 0 {
            ctx.notify(self.no_resources_message(ctx.env()));
        }
        Ok(Next::Exit(0))
    }

    fn no_resources_message(&self, env: &CommandEnv) -> String {
        match self.all_namespaces {
            true => "No resources found".to_owned(),
            false => format!("No resources found in {} namespace.", env.globals.namespace),
        }
    }

    /// Resolves a target to keys, falling back to a name prefix match if no object has the name.
    /// The flag is `false` after that fallback. Models DescribeMatchingResources.
    fn find(&self, ctx: &mut Ctx<'_>, target: &Target) -> Flow<Result<(Keys, bool), Error>> {
        let Target::Named(resource, key) = target else {
            let keys = self.walk.targets.keys(ctx, target)?;
            return Ok(keys.map(|keys| (keys, true)));
        };
        let Err(error) = ctx.get(*resource, key)? else {
            return Ok(Ok((vec![(*resource, key.clone())], true)));
        };
        if !error.is_not_found() {
            return Ok(Err(error));
        }
        let namespace = key.namespace().into();
        let (objects, _) = match ctx.list(Selection { namespace, ..Selection::all(*resource) })? {
            Ok(listed) => listed,
            Err(_) => return Ok(Err(error)),
        };
        let prefixed = objects.iter().rev().filter(|object| object.name().starts_with(key.name()));
        let keys: Vec<_> = prefixed.map(|object| (*resource, object.key())).collect();
        Ok(if keys.is_empty() { Err(error) } else { Ok((keys, false)) })
    }

    fn describe(
        &mut self,
        ctx: &mut Ctx<'_>,
        resource: Resource,
        key: &Key,
    ) -> Flow<Result<(), Error>> {
        let object = match ctx.get(resource, key)? {
            Ok(object) => object,
            Err(error) => return Ok(Err(error)),
        };
        let registered = DESCRIBERS.iter().find(|(registered, ..)| *registered == resource);
        let (describe, has_events) = match registered {
            Some((_, describe, has_events)) => (*describe, *has_events),
            None => (generic::describe as Describer, true),
        };
        let mut writer = PrefixWriter::new();
        describe(ctx, &object, &mut writer)?;
        if has_events && self.show_events == Some(true) {
            events::describe(ctx, &object, &mut writer)?;
        }
        if self.count > 0 && !self.by_prefix {
            ctx.print("\n\n");
        }
        self.count += 1;
        ctx.print(writer.take());
        if self.by_prefix {
            ctx.print("\n");
        }
        Ok(Ok(()))
    }
}
