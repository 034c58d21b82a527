//! `kubectl describe`: prints objects in detail, followed by their events.
//!
//! Models kubectl/pkg/cmd/describe/describe.go and kubectl/pkg/describe/describe.go. Each kind has
//! a describer module, registered in `DESCRIBERS`; other kinds are printed field by field.
//!
//! Invariant: describers are stateless; they read only their object and what they request from the
//! server.

mod address;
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
mod job;
mod limit_range;
mod namespace;
mod network_policy;
mod node;
mod pod;
mod pod_sets;
mod priority_class;
mod quota;
mod replicas;
mod role;
mod secret;
mod service;
mod service_account;
pub(crate) mod sheet;
mod signing_request;
mod storage;
pub mod template;
mod volumes;

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::Flag;
use super::options;
use super::resources::{self, Finding, Keys, Target};
use super::script::{Ctx, Env, Flow, Next};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::Selection;
use orrery_api::{Key, Object, Resource};
use sheet::Sheet;

pub const COMMAND: Command = Command {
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
type Describe = fn(&mut Ctx<'_>, &Object, &mut Sheet) -> Flow<()>;

/// The describer of each resource, and whether events are appended.
const DESCRIBERS: &[(Resource, Describe, bool)] = &[
    (Resource::CERTIFICATESIGNINGREQUESTS, signing_request::describe, true),
    (Resource::CLUSTERROLEBINDINGS, role::describe_binding, false),
    (Resource::CLUSTERROLES, role::describe, false),
    (Resource::CONFIGMAPS, config_map::describe, true),
    (Resource::CRONJOBS, job::describe_cron, true),
    (Resource::CSINODES, storage::describe_drivers, true),
    (Resource::DAEMONSETS, pod_sets::describe_daemon_set, true),
    (Resource::DEPLOYMENTS, deployment::describe, true),
    (Resource::ENDPOINTS, endpoints::describe, true),
    (Resource::ENDPOINTSLICES, endpoint_slice::describe, true),
    (Resource::HORIZONTALPODAUTOSCALERS, autoscaler::describe, true),
    (Resource::INGRESSCLASSES, ingress::describe_class, true),
    (Resource::INGRESSES, ingress::describe, true),
    (Resource::IPADDRESSES, address::describe, true),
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
    (Resource::REPLICASETS, replicas::describe, true),
    (Resource::REPLICATIONCONTROLLERS, replicas::describe, true),
    (Resource::RESOURCEQUOTAS, quota::describe, false),
    (Resource::ROLEBINDINGS, role::describe_binding, false),
    (Resource::ROLES, role::describe, false),
    (Resource::SECRETS, secret::describe, false),
    (Resource::SERVICEACCOUNTS, service_account::describe, true),
    (Resource::SERVICECIDRS, address::describe_range, true),
    (Resource::SERVICES, service::describe, true),
    (Resource::STATEFULSETS, pod_sets::describe_stateful_set, true),
    (Resource::STORAGECLASSES, storage::describe_class, true),
    (Resource::VOLUMEATTRIBUTESCLASSES, storage::describe_attributes, true),
];

/// The state of a running `kubectl describe`.
#[derive(Clone, Debug)]
pub struct DescribeTask {
    walk: Walk,
    found: Keys,
    count: usize,
    /// The value of `--show-events`. `None` if not given: events are then shown only for a single
    /// object.
    with_events: Option<bool>,
    /// True if the objects were matched by name prefix.
    by_prefix: bool,
    everywhere: bool,
}

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if invocation.args.is_empty() && !options::are_described(flags) {
        let text = "You must specify the type of resource to describe. Use \"kubectl \
                    api-resources\" for a complete list of supported resources.\n";
        return Err(Error::plain(text));
    }
    let finding = Finding { type_means_all: true, ..Finding::default() };
    Ok(Task::from(DescribeTask {
        walk: Walk::of(resources::find(invocation, env, finding)?),
        found: Keys::new(),
        count: 0,
        with_events: flags.is_given("show-events").then(|| flags.is_on("show-events")),
        by_prefix: false,
        everywhere: flags.is_on("all-namespaces"),
    }))
}

impl DescribeTask {
    /// Describes the next pending object, or resolves the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some((resource, key)) = self.found.pop() {
            let outcome = self.describe(ctx, resource, &key)?;
            self.walk.note(outcome);
            return Ok(Next::Again);
        }
        if let Some(target) = self.walk.target() {
            let is_only = self.walk.targets.list.len() == 1;
            let found = match target {
                Ok(target) => self.find(ctx, &target)?,
                Err(Error::Unread(error)) => Err(Error::Bare(error.message())),
                Err(error) => Err(error),
            };
            let outcome = found.map(|(keys, is_exact)| {
                // Events of multiple objects are shown only with an explicit `--show-events`.
                let is_alone = is_only && is_exact && keys.len() == 1;
                self.with_events.get_or_insert(is_alone);
                self.by_prefix = !is_exact;
                self.found = keys;
            });
            self.walk.note(outcome);
            return Ok(Next::Again);
        }
        self.walk.end()?;
        if self.count == 0 {
            ctx.complain(self.nothing(ctx.env()));
        }
        Ok(Next::Exit(0))
    }

    fn nothing(&self, env: &Env) -> String {
        match self.everywhere {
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
        let alike = objects.iter().rev().filter(|object| object.name().starts_with(key.name()));
        let keys: Vec<_> = alike.map(|object| (*resource, object.key())).collect();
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
        let known = DESCRIBERS.iter().find(|(known, ..)| *known == resource);
        let (describe, has_events) = match known {
            Some((_, describe, has_events)) => (*describe, *has_events),
            None => (generic::describe as Describe, true),
        };
        let mut sheet = Sheet::new();
        describe(ctx, &object, &mut sheet)?;
        if has_events && self.with_events == Some(true) {
            events::describe(ctx, &object, &mut sheet)?;
        }
        if self.count > 0 && !self.by_prefix {
            ctx.print("\n\n");
        }
        self.count += 1;
        ctx.print(sheet.take());
        if self.by_prefix {
            ctx.print("\n");
        }
        Ok(Ok(()))
    }
}
