//! The options in an object that an add-on would act on and that are not simulated.
//!
//! The add-ons report them in Events and logs, and the inspector as notes.
//!
//! Invariant: the result depends only on stored objects and the support tables.

use super::flags::Flags;
use super::{cloud, gateway, metallb, nginx};
use orrery_api::{Object, Resource, Value};
use orrery_sim::support::{Support, Table};

/// The options that are on by default, so that `false` changes something.
const ON_BY_DEFAULT: &str = "use-http2 generate-request-id ignore-invalid-headers deep-inspect \
    enable-annotation-validation update-status-on-shutdown update-gatewayclass-status \
    scale-up-from-zero scale-down-unready-enabled skip-nodes-with-custom-controller-pods \
    cordon-node-before-terminating daemonset-eviction-for-occupied-nodes enable-ds-eviction";

/// An option that is not simulated: the program that knows it, and its name.
pub type Unsimulated = (&'static str, String);

/// Returns whether an option with this value differs from leaving it out.
pub(crate) fn is_in_effect(name: &str, value: &str) -> bool {
    !value.is_empty() && (value != "false" || ON_BY_DEFAULT.split(' ').any(|it| it == name))
}

/// Returns whether a table lists an option as not simulated, and the value makes use of it.
pub(crate) fn is_unsimulated(table: Table, name: &str, value: &str) -> bool {
    table.support(name) == Some(Support::NotSimulated) && is_in_effect(name, value)
}

/// Returns the options in an object that are not simulated.
pub fn unsimulated(object: &Object) -> Vec<Unsimulated> {
    let info = object.resource().info();
    let (program, options) = match (object.resource(), info.group) {
        (Resource::INGRESSES, _) => (nginx::NAME, nginx::unsimulated_annotations(object)),
        (Resource::SERVICES, _) => {
            let table = Table::of(metallb::SUPPORT, "MetalLB annotations");
            (metallb::NAME, annotations(object, "metallb.io/", table))
        }
        (Resource::PODS, _) if !object.meta().annotations.is_empty() => {
            let table = Table::of(cloud::SUPPORT, "cluster-autoscaler annotations");
            (cloud::AUTOSCALER, annotations(object, cloud::ANNOTATION_PREFIX, table))
        }
        (Resource::NODES, _) => {
            let keys = object.meta().annotations.iter().map(|(key, _)| key.to_string());
            let delays = |key: &String| key.starts_with("delay-deletion.cluster-autoscaler.");
            (cloud::AUTOSCALER, keys.filter(delays).collect())
        }
        (_, "gateway.networking.k8s.io" | "gateway.nginx.org") => {
            (gateway::NAME, custom_resource(object, gateway::SUPPORT))
        }
        (_, "metallb.io") => {
            let mut options = custom_resource(object, metallb::SUPPORT);
            let ranges = object.part("spec").at("addresses").items().iter().map(Value::text);
            options.extend(ranges.filter(|it| it.contains(':')).map(|it| format!("IPv6 ({it})")));
            (metallb::NAME, options)
        }
        _ => return Vec::new(),
    };
    options.into_iter().map(|option| (program, option)).collect()
}

/// Returns the flags that are not simulated in the containers of a pod or of a pod template.
pub fn unsimulated_flags(object: &Object) -> Vec<Unsimulated> {
    let of = |flags: Flags| flags.unsimulated.into_iter().map(move |it| (flags.program, it));
    container_flags(object).into_iter().flat_map(of).collect()
}

/// Returns the keys that are not simulated in a ConfigMap, if `workload` runs an add-on that reads
/// it.
pub fn unsimulated_keys(config: &Object, workload: &Object) -> Vec<Unsimulated> {
    let reads = |flags: &Flags| flags.text("configmap", "") == config.key().as_str();
    if !container_flags(workload).iter().any(reads) {
        return Vec::new();
    }
    nginx::Config::read(config).unsimulated.into_iter().map(|key| (nginx::NAME, key)).collect()
}

fn container_flags(object: &Object) -> Vec<Flags> {
    let value = object.to_value();
    let pod =
        if object.resource() == Resource::PODS { &value } else { value.at("spec").at("template") };
    let of = |container: &Value| {
        let args = container.at("command").items().iter().chain(container.at("args").items());
        let args = args.map(Value::text).collect();
        Flags::parse(container.at("image").text(), args, object.namespace())
    };
    pod.at("spec").at("containers").items().iter().map(of).collect()
}

/// Returns the keys of an object's annotations that start with `prefix` and are not simulated.
pub(crate) fn annotations(object: &Object, prefix: &str, table: Table) -> Vec<String> {
    let found = object.meta().annotations.iter().filter(|(key, value)| {
        key.strip_prefix(prefix).is_some_and(|name| is_unsimulated(table, name, value))
    });
    found.map(|(key, _)| key.to_string()).collect()
}

/// Returns the fields of a custom resource that are not simulated, or its kind if it has no table.
fn custom_resource(object: &Object, file: &'static str) -> Vec<String> {
    let kind = object.resource().info().kind;
    let kinds = Table::all(file).next().unwrap_or_default();
    match kinds.support(kind) {
        Some(Support::NotSimulated) => vec![kind.to_owned()],
        _ => Table::find(file, kind).map_or(Vec::new(), |it| fields(it, "", object.part("spec"))),
    }
}

/// Returns the fields below `path` that the table does not know or lists as not simulated. A path
/// starts below `spec` and has no list indexes.
pub(crate) fn fields(table: Table, path: &str, value: &Value) -> Vec<String> {
    let mut found = Vec::new();
    collect_fields(table, path, value, &mut found);
    found
}

fn collect_fields(table: Table, path: &str, value: &Value, found: &mut Vec<String>) {
    let support = table.support(path).or_else(|| table.support(&format!("{path}.")));
    match (support, value) {
        (Some(Support::Honored | Support::Harmless), _) => {}
        (None, Value::List(items)) => {
            items.iter().for_each(|item| collect_fields(table, path, item, found));
        }
        (None, Value::Map(map)) => {
            for (name, value) in map.iter() {
                let path = format!("{path}.{name}");
                collect_fields(table, path.trim_start_matches('.'), value, found);
            }
        }
        _ => {
            let field = format!("spec.{path}");
            if !value.is_empty() && !found.contains(&field) {
                found.push(field);
            }
        }
    }
}

/// Returns the sentence that reports options in an Event, a log or a response.
pub(crate) fn message(options: &[String]) -> String {
    format!("{} {} not simulated", options.join(", "), if options.len() > 1 { "are" } else { "is" })
}

/// Returns the kinds that the first table of a support file lists as not simulated.
pub(crate) fn kinds(file: &'static str) -> Vec<String> {
    let entries = Table::all(file).next().unwrap_or_default().entries();
    entries.filter(|it| it.support == Support::NotSimulated).map(|it| it.name().into()).collect()
}
