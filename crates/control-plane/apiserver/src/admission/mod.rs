//! Admission control: the mutating chain before validation, and the validating chain after it.
//!
//! One plugin per file, run in upstream's order. Models pkg/kubeapiserver/options/plugins.go and
//! plugin/pkg/admission.

pub(crate) mod certificates;
mod claim_resize;
mod connect;
mod default_classes;
mod default_toleration_seconds;
mod limit_ranger;
mod matching;
mod mountable_secrets;
mod namespace_lifecycle;
pub(crate) mod node_restriction;
mod optional;
pub(crate) mod pod_limit;
mod pod_resize;
mod pod_security;
mod pod_topology_labels;
mod policy;
mod priority;
pub(crate) mod resource_quota;
mod runtime_class;
pub(crate) mod service_account;
mod storage_object_in_use;
mod taint_nodes_by_condition;
mod webhook;

use super::custom::rules;
use super::plan::{PlanError, WriteContext};
use orrery_api::rpc::{Part, Request};
use orrery_api::{Cause, Object, Resource, Str, Value};

pub(crate) use matching::Attributes;

/// Runs mutating admission for a create.
pub(crate) fn mutate(
    resource: Resource,
    object: &mut Value,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    let attributes = Attributes {
        operation: "CREATE",
        resource: request.call.resource(),
        subresource: "",
        object: None,
        old: None,
        request,
    };
    run_mutating_chain(object, attributes, &|object, ctx| run_plugins(resource, object, ctx), ctx)
}

/// Runs the built-in mutating plugins, then policies, then webhooks. If one of the latter mutates
/// the object, all plugins and those that request reinvocation run again. Models
/// apiserver/pkg/admission/reinvocation.go.
fn run_mutating_chain(
    object: &mut Value,
    attributes: Attributes<'_>,
    run_plugins: &dyn Fn(&mut Value, &mut WriteContext<'_>) -> Result<(), PlanError>,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    run_plugins(object, ctx)?;
    if let Some(reinvocations) = policy::mutate(object, attributes, None, ctx)? {
        record_mutation("MutatingAdmissionPolicy", ctx);
        run_plugins(object, ctx)?;
        policy::mutate(object, attributes, Some(&reinvocations), ctx)?;
    }
    if let Some(reinvocations) = webhook::mutate(object, attributes, None, ctx)? {
        record_mutation("MutatingAdmissionWebhook", ctx);
        run_plugins(object, ctx)?;
        webhook::mutate(object, attributes, Some(reinvocations), ctx)?;
    }
    Ok(())
}

/// Returns whether no plugin, policy or webhook can change or refuse a new Event in `namespace`.
pub(crate) fn ignores_events_in(namespace: &str, ctx: &WriteContext<'_>) -> bool {
    let found = ctx.find(Resource::NAMESPACES, &orrery_api::Key::new("", namespace));
    matches!(found, Ok(Some(found)) if !namespace_lifecycle::is_terminating(&found))
        && !ctx.cache.options.admits_by("AlwaysDeny")
        && !is_dynamic(ctx)
}

/// Returns whether a pod that was just admitted would be again under another generated name.
pub(crate) fn is_repeatable(ctx: &WriteContext<'_>) -> bool {
    pod_limit::has_room(pod_count(ctx)) && !is_dynamic(ctx)
}

/// Returns whether any policy or webhook is configured.
fn is_dynamic(ctx: &WriteContext<'_>) -> bool {
    policy::any_configured(ctx) || webhook::any_configured(ctx)
}

fn pod_count(ctx: &WriteContext<'_>) -> usize {
    ctx.cache.collection(Resource::PODS).map_or(0, |pods| pods.len())
}

/// Records in the trace that a plugin mutated the object.
fn record_mutation(plugin: &'static str, ctx: &mut WriteContext<'_>) {
    let recorded = &ctx.stages.changed_by;
    if !recorded.contains(&plugin) {
        ctx.stages.changed_by = recorded.iter().copied().chain([plugin]).collect();
    }
}

/// Runs the built-in mutating plugins on a new object.
fn run_plugins(
    resource: Resource,
    object: &mut Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    let options = &ctx.cache.options;
    if options.admits_by("NamespaceLifecycle") {
        namespace_lifecycle::admit(resource, object, ctx)?;
    }
    let plugins: &[Plugin] = match resource {
        Resource::PODS => &POD_PLUGINS,
        Resource::NODES => &[("TaintNodesByCondition", |node, _| {
            taint_nodes_by_condition::admit(node);
            Ok(())
        })],
        Resource::INGRESSES => &[("DefaultIngressClass", |ingress, ctx| {
            default_classes::admit_ingress(ingress, ctx);
            Ok(())
        })],
        Resource::PERSISTENTVOLUMECLAIMS => &CLAIM_PLUGINS,
        Resource::PERSISTENTVOLUMES => &[("StorageObjectInUseProtection", |volume, _| {
            storage_object_in_use::admit(Resource::PERSISTENTVOLUMES, volume);
            Ok(())
        })],
        _ => &[],
    };
    for (name, admit) in plugins.iter().filter(|(name, _)| options.admits_by(name)) {
        let before = object.clone();
        admit(object, ctx)?;
        if before != *object {
            record_mutation(name, ctx);
        }
    }
    Ok(())
}

/// Runs mutating admission for an update of `old`.
pub(crate) fn mutate_update(
    part: Part,
    object: &mut Value,
    old: &Value,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    let resource = request.call.resource();
    let run_plugins = |object: &mut Value, ctx: &mut WriteContext<'_>| {
        match (resource, part) {
            (Resource::PODS, Part::Main) => {
                priority::preserve_on_update(object, old);
                if ctx.cache.options.admits_by("DefaultTolerationSeconds") {
                    default_toleration_seconds::admit(object, ctx.cache.options.tolerations);
                }
            }
            (Resource::PODS, Part::Resize) if ctx.cache.options.admits_by("LimitRanger") => {
                limit_ranger::admit(object, ctx);
            }
            _ => {}
        }
        Ok(())
    };
    let subresource = part.name();
    let old = Some(old);
    let attributes =
        Attributes { operation: "UPDATE", resource, subresource, object: None, old, request };
    run_mutating_chain(object, attributes, &run_plugins, ctx)
}

/// Runs the validating policies and webhooks, which come after the built-in plugins.
pub(crate) fn validate_dynamic(
    attributes: Attributes<'_>,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    policy::validate(attributes, ctx)?;
    webhook::validate(attributes, ctx)
}

/// Runs webhooks and validating policies for a request that no built-in plugin handles: a delete,
/// a connection, or a typed write by a component. Patches are discarded. Objects are converted to
/// values only if a policy or webhook exists.
pub(crate) fn admit_dynamic(
    (operation, subresource): (&'static str, &str),
    object: Option<&dyn Fn() -> Value>,
    old: Option<&Object>,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    if !is_dynamic(ctx) {
        return Ok(());
    }
    let object = object.map(|object| object());
    let old = old.map(Object::to_value);
    let attributes = Attributes {
        operation,
        resource: request.call.resource(),
        subresource,
        object: object.as_ref(),
        old: old.as_ref(),
        request,
    };
    webhook::mutate(&mut object.clone().unwrap_or_default(), attributes, None, ctx)?;
    validate_dynamic(attributes, ctx)
}

/// A mutating plugin, with its upstream name.
type Plugin = (&'static str, fn(&mut Value, &mut WriteContext<'_>) -> Result<(), PlanError>);

const POD_PLUGINS: [Plugin; 7] = [
    ("LimitRanger", |pod, ctx| {
        limit_ranger::admit(pod, ctx);
        Ok(())
    }),
    ("ServiceAccount", service_account::admit),
    ("AlwaysPullImages", optional::always_pull),
    ("Priority", |pod, ctx| priority::admit(pod, ctx)),
    ("DefaultTolerationSeconds", |pod, ctx| {
        default_toleration_seconds::admit(pod, ctx.cache.options.tolerations);
        Ok(())
    }),
    ("RuntimeClass", runtime_class::admit),
    ("PodTopologyLabels", |pod, ctx| {
        pod_topology_labels::admit(pod, ctx);
        Ok(())
    }),
];

const CLAIM_PLUGINS: [Plugin; 2] = [
    ("StorageObjectInUseProtection", |claim, _| {
        storage_object_in_use::admit(Resource::PERSISTENTVOLUMECLAIMS, claim);
        Ok(())
    }),
    ("DefaultStorageClass", |claim, ctx| {
        default_classes::admit_claim(claim, ctx);
        Ok(())
    }),
];

/// Runs the built-in validating plugins on a new object that has passed validation.
pub(crate) fn validate(
    object: &Object,
    value: &Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    optional::validate(object.resource(), value, Value::null(), ctx)?;
    pod_limit::validate(object, value, pod_count(ctx))?;
    match object.resource() {
        Resource::PODS | Resource::PERSISTENTVOLUMECLAIMS
            if ctx.cache.options.admits_by("LimitRanger") =>
        {
            limit_ranger::validate(object, ctx)?
        }
        Resource::CERTIFICATESIGNINGREQUESTS => certificates::restrict_subject(object)?,
        Resource::PRIORITYCLASSES => priority::validate(object, ctx)?,
        Resource::NAMESPACES if ctx.cache.options.admits_by("PodSecurity") => {
            pod_security::validate_namespace(value, None, ctx)?
        }
        _ => {}
    }
    if !ctx.cache.options.admits_by("PodSecurity") {
        return Ok(());
    }
    pod_security::validate(object, value, ctx)
}

/// Runs the built-in validating plugins on an update of `old`; they may reject or warn.
pub(crate) fn validate_update(
    object: &Object,
    value: &Value,
    old: &Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    match object.resource() {
        Resource::NAMESPACES if ctx.cache.options.admits_by("PodSecurity") => {
            pod_security::validate_namespace(value, Some(old), ctx)?
        }
        Resource::PRIORITYCLASSES => priority::validate(object, ctx)?,
        Resource::PERSISTENTVOLUMECLAIMS => {
            let is_deleting = !old.at_path(&["metadata", "deletionTimestamp"]).is_null();
            if ctx.cache.options.admits_by("LimitRanger") && !is_deleting {
                limit_ranger::validate(object, ctx)?;
            }
            claim_resize::validate(object, value, old, ctx)?;
        }
        _ => {}
    }
    optional::validate(object.resource(), value, old, ctx)?;
    if !ctx.cache.options.admits_by("PodSecurity") {
        return Ok(());
    }
    pod_security::validate_update(object, value, old, ctx)
}

/// Returns the topology labels that a pod gets when it is bound to `node`.
pub(crate) fn labels_of_node<'a>(
    node: &str,
    ctx: &'a WriteContext<'_>,
) -> impl Iterator<Item = (&'a Str, &'a Str)> {
    pod_topology_labels::topology_labels(node, ctx)
}

/// Runs the validating plugins on ephemeral containers added to a running pod.
pub(crate) fn validate_containers(
    pod: &Object,
    value: &Value,
    ctx: &mut WriteContext<'_>,
) -> Result<(), PlanError> {
    if ctx.cache.options.admits_by("ServiceAccount") {
        service_account::validate_ephemeral(pod, value.at("spec"), ctx)?;
    }
    if !ctx.cache.options.admits_by("PodSecurity") {
        return Ok(());
    }
    pod_security::validate(pod, value, ctx)
}

/// Runs the validating plugins on an in-place pod resize.
pub(crate) fn validate_resize(
    pod: &Object,
    old: &Object,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    if ctx.cache.options.admits_by("LimitRanger") && !old.meta().is_deleting() {
        limit_ranger::validate(pod, ctx)?;
    }
    pod_resize::validate(pod, old, ctx)
}

/// Validates the CEL expressions in an object to be stored. `others` are its other validation
/// errors.
pub(crate) fn validate_expressions(
    resource: Resource,
    object: &Value,
    others: &[Cause],
) -> Vec<Cause> {
    match resource {
        Resource::MUTATINGADMISSIONPOLICIES | Resource::VALIDATINGADMISSIONPOLICIES => {
            policy::check_policy_expressions(object)
        }
        Resource::MUTATINGWEBHOOKCONFIGURATIONS | Resource::VALIDATINGWEBHOOKCONFIGURATIONS => {
            policy::check_webhook_expressions(object)
        }
        // Rules cannot be checked against an invalid schema.
        Resource::CUSTOMRESOURCEDEFINITIONS if others.is_empty() => {
            rules::validate_definition(object)
        }
        _ => Vec::new(),
    }
}

/// Returns the name of a new object for error messages; upstream rejects before it generates a
/// name. Models apiserver/pkg/admission/errors.go extractResourceName.
fn name_for_error(object: &Value) -> Str {
    let meta = object.at("metadata");
    let names = ["generateName", "name"].map(|field| meta.at(field).text());
    names.into_iter().find(|name| !name.is_empty()).unwrap_or("Unknown").into()
}
