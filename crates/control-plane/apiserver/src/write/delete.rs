//! Object deletion: immediate, graceful, or deferred by finalizers.
//!
//! Models apiserver/pkg/registry/rest/delete.go BeforeDelete, generic/registry/store.go Delete and
//! pkg/registry/core/{pod,namespace}/strategy.go.

use super::evict;
use crate::custom::lifecycle;
use crate::plan::{PlanError, TxnExtras, WriteContext, WritePlan};
use crate::{admission, allocation};
use orrery_api::rpc::{DeleteOptions, Propagation, Request};
use orrery_api::types::{Namespace, ObjectMeta, Pod};
use orrery_api::{Object, Reason, Resource, Status, Str, Timestamp, Value, quote};
use orrery_sim::Duration;
use orrery_validation::SYSTEM_PRIORITY_CLASSES;

/// Namespaces that cannot be deleted. Models NamespaceLifecycle's immortal namespaces.
const IMMORTAL: [&str; 3] = ["default", "kube-system", "kube-public"];
/// The finalizers that request a propagation policy from the garbage collector.
const ORPHAN: &str = "orphan";
const FOREGROUND: &str = "foregroundDeletion";

pub(super) fn plan(
    current: &Object,
    options: &DeleteOptions,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let resource = current.resource();
    let name = current.name();
    check_preconditions(current, options)?;
    let is_system = |(class, _): &(&str, i64)| *class == name;
    if resource == Resource::PRIORITYCLASSES && SYSTEM_PRIORITY_CLASSES.iter().any(is_system) {
        let reason = "this is a system priority class and cannot be deleted";
        return Err(Status::forbidden(resource, name, reason).into());
    }
    if resource == Resource::NAMESPACES && IMMORTAL.contains(&name) {
        let reason = "this namespace may not be deleted";
        return Err(Status::forbidden(resource, name, reason).into());
    }
    match options.evicts {
        true => {
            let eviction = || eviction(current);
            admission::admit_dynamic(("CREATE", "eviction"), Some(&eviction), None, request, ctx)?;
        }
        false => admission::admit_dynamic(("DELETE", ""), None, Some(current), request, ctx)?,
    }
    if resource == Resource::NAMESPACES {
        return Ok(namespace(current, ctx));
    }
    let mut extra = TxnExtras::default();
    if options.evicts {
        evict::check_and_decrement(current, ctx, &mut extra)?;
    }
    let grace = grace_seconds(current, options);
    let mut finalizers = finalizers(current, options);
    let is_crd = resource == Resource::CUSTOMRESOURCEDEFINITIONS;
    let has_cleanup_finalizer =
        finalizers.iter().any(|finalizer| finalizer == lifecycle::CLEANUP_FINALIZER);
    if is_crd && !current.meta().is_deleting() && !has_cleanup_finalizer {
        finalizers.push(Str::new_static(lifecycle::CLEANUP_FINALIZER));
    }
    let has_finalizers = !finalizers.is_empty();
    let is_immediate = grace == 0 && !has_finalizers;
    if is_immediate && must_be_marked(current, request) {
        return Ok(WritePlan::Store(current.with_meta(|meta| mark_deleted(meta, 0, ctx)), extra));
    }
    if is_immediate {
        let released = allocation::release(current);
        extra.guards.extend(released.guards);
        extra.ops.extend(released.ops);
        return Ok(WritePlan::Remove(current.clone(), extra));
    }
    let new = current.with_meta(|meta| {
        meta.finalizers = finalizers.iter().cloned().collect();
        mark_deleted(meta, grace, ctx);
    });
    let new = match is_crd && !current.meta().is_deleting() {
        true => mark_crd_terminating(&new, ctx),
        false if options.evicts => evict::add_disruption_target(&new, ctx.now),
        false => new,
    };
    Ok(match super::replace(current, new) {
        WritePlan::Store(object, _) => WritePlan::Store(object, extra),
        other => other,
    })
}

/// Builds the Eviction object that a client would send for `pod`.
fn eviction(pod: &Object) -> Value {
    let meta = [("name", pod.name().into()), ("namespace", pod.namespace().into())];
    Value::map([
        ("apiVersion", "policy/v1".into()),
        ("kind", "Eviction".into()),
        ("metadata", Value::map(meta)),
    ])
}

/// Checks the UID and resource version preconditions. Models the preconditions of BeforeDelete,
/// whose error names the kind rather than the resource.
fn check_preconditions(current: &Object, options: &DeleteOptions) -> Result<(), Status> {
    let uid = current.uid();
    let revision = current.revision;
    let reason = match (options.uid, options.revision) {
        (Some(expected), _) if expected != uid => format!(
            "the UID in the precondition ({expected}) does not match the UID in record ({uid}). The \
             object might have been deleted and then recreated"
        ),
        (_, Some(expected)) if expected != revision => format!(
            "the ResourceVersion in the precondition ({expected}) does not match the \
             ResourceVersion in record ({revision}). The object might have been modified"
        ),
        _ => return Ok(()),
    };
    let info = current.resource().info();
    let name = quote(current.name());
    let kind = Str::from(info.with_group(info.kind));
    let text = format!("Operation cannot be fulfilled on {kind} {name}: {reason}");
    let status = Status::new(409, Reason::Conflict, text);
    Err(Status { kind, name: current.name().into(), ..status })
}

/// Returns the CRD with its status marked as terminating.
fn mark_crd_terminating(definition: &Object, ctx: &WriteContext<'_>) -> Object {
    let mut value = definition.to_value();
    lifecycle::mark_deleted(&mut value, ctx.now);
    Object::load(definition.resource(), &value).at_revision(definition.revision)
}

/// Returns whether a kubelet's deletion of its mirror pod only marks it; the kubelet then repeats
/// it. Upstream marks every pod before it removes it, which a full etcd refuses. So etcd's own pod
/// stays listed after its quota was lowered. Other pods save that write.
fn must_be_marked(current: &Object, request: &Request) -> bool {
    let meta = current.meta();
    !meta.is_deleting()
        && current.resource() == Resource::PODS
        && request.user.starts_with("system:node:")
        && meta.annotation("kubernetes.io/config.mirror").is_some()
}

/// Returns the grace period in seconds; 0 for anything but a pod.
fn grace_seconds(current: &Object, options: &DeleteOptions) -> i64 {
    let Some(pod) = current.get::<Pod>() else { return 0 };
    // An unscheduled or terminal pod has no processes to stop.
    if !pod.is_assigned() || pod.is_terminal() {
        return 0;
    }
    let grace = options.grace_period_seconds.or(pod.spec.termination_grace_period_seconds);
    let grace = grace.unwrap_or(30);
    let grace = if grace < 0 { 1 } else { grace };
    // A pending deletion's grace period can be shortened but not extended.
    match current.meta().deletion_grace_period_seconds {
        Some(pending) if current.meta().is_deleting() => grace.min(pending),
        _ => grace,
    }
}

/// Returns the object's finalizers after applying the propagation policy. Models
/// deletionFinalizersForGarbageCollection.
fn finalizers(current: &Object, options: &DeleteOptions) -> Vec<Str> {
    let has = |finalizer: &str| current.meta().finalizers.iter().any(|f| f == finalizer);
    let policy = match options.propagation {
        Some(propagation) => propagation,
        None if has(ORPHAN) => Propagation::Orphan,
        None if has(FOREGROUND) => Propagation::Foreground,
        // ReplicationControllers predate garbage collection, so they orphan by default.
        None if current.resource() == Resource::REPLICATIONCONTROLLERS => Propagation::Orphan,
        None => Propagation::Background,
    };
    let others = current.meta().finalizers.iter().filter(|f| *f != ORPHAN && *f != FOREGROUND);
    let mut finalizers: Vec<Str> = others.cloned().collect();
    match policy {
        Propagation::Orphan => finalizers.push(Str::new_static(ORPHAN)),
        Propagation::Foreground => finalizers.push(Str::new_static(FOREGROUND)),
        Propagation::Background => {}
    }
    finalizers
}

fn mark_deleted(meta: &mut ObjectMeta, grace: i64, ctx: &WriteContext<'_>) {
    let was_deleting = meta.is_deleting();
    if was_deleting && meta.deletion_grace_period_seconds.is_some_and(|pending| pending <= grace) {
        return;
    }
    let end = ctx.now + Duration::from_secs(grace.unsigned_abs());
    meta.deletion_timestamp = Some(Timestamp::at(end));
    meta.deletion_grace_period_seconds = Some(grace);
    if !was_deleting && meta.generation > 0 {
        meta.generation += 1;
    }
}

/// Plans a namespace deletion. The namespace stays Terminating until its controller has emptied it.
fn namespace(current: &Object, ctx: &WriteContext<'_>) -> WritePlan {
    let Some(namespace) = current.get::<Namespace>() else {
        return WritePlan::Unchanged(current.clone());
    };
    if namespace.spec.finalizers.is_empty() && current.meta().finalizers.is_empty() {
        return WritePlan::Remove(current.clone(), TxnExtras::default());
    }
    let mut terminating = namespace.clone();
    let mut status = (*namespace.status).clone();
    status.phase = Str::new_static("Terminating");
    terminating.status = status.into();
    let new = current.with_body(terminating).with_meta(|meta| {
        if !meta.is_deleting() {
            meta.deletion_timestamp = Some(Timestamp::at(ctx.now));
        }
    });
    super::replace(current, new)
}
