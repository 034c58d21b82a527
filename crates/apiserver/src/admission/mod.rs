//! Admission: what the cluster adds to an object before it judges it, and what it refuses after.
//!
//! One plugin a file, in upstream's order. Models pkg/kubeapiserver/options/plugins.go and
//! plugin/pkg/admission.

pub mod certificates;
mod claim_resize;
mod default_classes;
mod default_toleration_seconds;
mod limit_ranger;
mod matching;
mod namespace_lifecycle;
pub mod node_restriction;
mod optional;
mod pod_resize;
mod pod_security;
mod pod_topology_labels;
mod policy;
mod priority;
pub mod resource_quota;
mod runtime_class;
mod service_account;
mod storage_object_in_use;
mod taint_nodes_by_condition;
pub mod webhook;
pub mod webhook_calls;

use super::custom::rules;
use super::plan::{Ctx, Refusal};
use orrery_api::rpc::{Part, Request};
use orrery_api::{Cause, Object, Resource, Str, Value};

pub use matching::Attributes;

/// Lets every plugin see, change or refuse an object that is to be created.
pub fn mutate(
    resource: Resource,
    object: &mut Value,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<(), Refusal> {
    let attributes = Attributes {
        operation: "CREATE",
        resource: request.call.resource(),
        subresource: "",
        object: None,
        old: None,
        request,
    };
    change(object, attributes, &|object, ctx| run_plugins(resource, object, ctx), ctx)
}

/// Lets the plugins that are built in change `object`, then policies, then webhooks. What a policy
/// has changed is looked at once more: by all plugins, and by the policies that want it.
/// Models apiserver/pkg/admission/reinvocation.go.
fn change(
    object: &mut Value,
    attributes: Attributes<'_>,
    run_plugins: &dyn Fn(&mut Value, &mut Ctx<'_>) -> Result<(), Refusal>,
    ctx: &mut Ctx<'_>,
) -> Result<(), Refusal> {
    run_plugins(object, ctx)?;
    if let Some(waiting) = policy::mutate(object, attributes, None, ctx)? {
        note_change("MutatingAdmissionPolicy", ctx);
        run_plugins(object, ctx)?;
        policy::mutate(object, attributes, Some(&waiting), ctx)?;
    }
    webhook::ask(MUTATING, Attributes { object: Some(object), ..attributes }, ctx)
}

/// Notes that a plugin has changed the object.
fn note_change(plugin: &'static str, ctx: &mut Ctx<'_>) {
    let known = &ctx.stages.changed_by;
    if !known.contains(&plugin) {
        ctx.stages.changed_by = known.iter().copied().chain([plugin]).collect();
    }
}

/// Lets the plugins that are built in see, change or refuse a new object.
fn run_plugins(resource: Resource, object: &mut Value, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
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
            default_classes::of_ingress(ingress, ctx);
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
            note_change(name, ctx);
        }
    }
    Ok(())
}

/// Lets the plugins that also look at updates change what is to take the place of `old`.
pub fn mutate_update(
    part: Part,
    object: &mut Value,
    old: &Value,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<(), Refusal> {
    let resource = request.call.resource();
    let run_plugins = |object: &mut Value, ctx: &mut Ctx<'_>| {
        match (resource, part) {
            (Resource::PODS, Part::Main) => {
                priority::keep(object, old);
                if ctx.cache.options.admits_by("DefaultTolerationSeconds") {
                    default_toleration_seconds::admit(object, ctx.cache.options.tolerations);
                }
            }
            (Resource::PODS, Part::Resize) => limit_ranger::admit(object, ctx),
            _ => {}
        }
        Ok(())
    };
    let (subresource, old) = (part.name(), Some(old));
    let attributes =
        Attributes { operation: "UPDATE", resource, subresource, object: None, old, request };
    change(object, attributes, &run_plugins, ctx)
}

const MUTATING: Resource = Resource::MUTATINGWEBHOOKCONFIGURATIONS;
const VALIDATING: Resource = Resource::VALIDATINGWEBHOOKCONFIGURATIONS;

/// Lets the cluster's own policies and webhooks refuse what every other plugin lets pass.
pub fn judge(attributes: Attributes<'_>, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
    policy::validate(attributes, ctx)?;
    webhook::ask(VALIDATING, attributes, ctx)
}

/// Lets policies and webhooks see a request that no other plugin would say anything of: a deletion,
/// or what a component writes of which it knows the type. Values are made only if there is somebody
/// to see them.
pub fn see(
    (operation, subresource): (&'static str, &str),
    object: Option<&dyn Fn() -> Value>,
    old: Option<&Object>,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<(), Refusal> {
    if !policy::are_any(ctx) && !webhook::are_any(ctx) {
        return Ok(());
    }
    let (object, old) = (object.map(|object| object()), old.map(Object::to_value));
    let attributes = Attributes {
        operation,
        resource: request.call.resource(),
        subresource,
        object: object.as_ref(),
        old: old.as_ref(),
        request,
    };
    webhook::ask(MUTATING, attributes, ctx)?;
    judge(attributes, ctx)
}

/// A plugin that may change an object, by upstream's name.
type Plugin = (&'static str, fn(&mut Value, &mut Ctx<'_>) -> Result<(), Refusal>);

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
        default_classes::of_claim(claim, ctx);
        Ok(())
    }),
];

/// Lets every plugin refuse an object that is valid by itself.
pub fn validate(object: &Object, value: &Value, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
    optional::validate(object.resource(), value, Value::null(), ctx)?;
    match object.resource() {
        Resource::PODS | Resource::PERSISTENTVOLUMECLAIMS
            if ctx.cache.options.admits_by("LimitRanger") =>
        {
            limit_ranger::validate(object, ctx)?
        }
        Resource::CERTIFICATESIGNINGREQUESTS => certificates::restrict(object)?,
        Resource::PRIORITYCLASSES => priority::validate(object, ctx)?,
        Resource::NAMESPACES => pod_security::validate_namespace(value, None, ctx)?,
        _ => {}
    }
    if !ctx.cache.options.admits_by("PodSecurity") {
        return Ok(());
    }
    pod_security::validate(object, value, ctx)
}

/// Lets every plugin refuse what is to take the place of `old`, or warn of it.
pub fn validate_update(
    object: &Object,
    value: &Value,
    old: &Value,
    ctx: &mut Ctx<'_>,
) -> Result<(), Refusal> {
    match object.resource() {
        Resource::NAMESPACES => pod_security::validate_namespace(value, Some(old), ctx)?,
        Resource::PRIORITYCLASSES => priority::validate(object, ctx)?,
        Resource::PERSISTENTVOLUMECLAIMS => {
            if old.at_path(&["metadata", "deletionTimestamp"]).is_null() {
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

/// What a pod is labelled with because it is bound to `node`.
pub fn labels_of_node<'a>(
    node: &str,
    ctx: &'a Ctx<'_>,
) -> impl Iterator<Item = (&'a Str, &'a Str)> {
    pod_topology_labels::of(node, ctx)
}

/// Lets plugins refuse containers that are added to a pod while it runs.
pub fn validate_containers(pod: &Object, value: &Value, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
    pod_security::validate(pod, value, ctx)
}

/// Lets plugins refuse other resources for a pod that exists.
pub fn validate_resize(pod: &Object, old: &Object, ctx: &Ctx<'_>) -> Result<(), Refusal> {
    limit_ranger::validate(pod, ctx)?;
    pod_resize::validate(pod, old, ctx)
}

/// What is wrong with the expressions of an object that is to be stored and has no other mistakes
/// than `others`.
pub fn mistakes(resource: Resource, object: &Value, others: &[Cause]) -> Vec<Cause> {
    match resource {
        Resource::MUTATINGADMISSIONPOLICIES | Resource::VALIDATINGADMISSIONPOLICIES => {
            policy::mistakes(object)
        }
        Resource::MUTATINGWEBHOOKCONFIGURATIONS | Resource::VALIDATINGWEBHOOKCONFIGURATIONS => {
            policy::webhook_mistakes(object)
        }
        // Nothing can be said of expressions over a schema that is none.
        Resource::CUSTOMRESOURCEDEFINITIONS if others.is_empty() => rules::mistakes(object),
        _ => Vec::new(),
    }
}

/// What a refusal calls an object that is to be created: upstream refuses before it makes a name.
/// Models apiserver/pkg/admission/errors.go extractResourceName.
fn called(object: &Value) -> Str {
    let meta = object.at("metadata");
    let names = ["generateName", "name"].map(|field| meta.at(field).text());
    names.into_iter().find(|name| !name.is_empty()).unwrap_or("Unknown").into()
}
