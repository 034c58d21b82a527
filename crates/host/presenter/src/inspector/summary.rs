//! The field sections of an object: the `kubectl get -o wide` columns for every kind, plus details
//! from `kubectl describe` for pods, nodes, Deployments, Ingresses and HTTPRoutes.

use smol_str::{SmolStr, format_smolstr};

use crate::map::pods::owner_id;
use crate::names::{backend_label, object_id};
use orrery_api::types::{Container, ContainerStatus, Pod, ResourceList};
use orrery_api::{Body, Object, Resource};
use orrery_apiserver::printers;
use orrery_cluster::Cluster;
use orrery_sim::Time;
use orrery_view::inspector::{Field, Section, Value};
use orrery_view::subject::ObjectId;

use super::{field, link, text};

pub(super) fn section(title: &str, fields: Vec<Field>) -> Section {
    Section { title: title.into(), fields }
}

/// Returns the non-empty sections for an object.
pub(super) fn sections(object: &Object, cluster: &Cluster) -> Vec<Section> {
    let mut sections = vec![section("", general(object, cluster.now()))];
    match object.body() {
        Body::Pod(pod) => {
            sections.extend(pod.spec.containers.iter().map(|it| container(it, pod)));
            let conditions = pod.status.conditions.iter();
            let lines = conditions.map(|it| (&it.kind, &it.status, &it.reason));
            sections.push(conditions_of(lines));
        }
        Body::Node(node) => {
            sections.push(section("Allocatable", amounts(&node.status.allocatable)));
            let conditions = node.status.conditions.iter();
            let lines = conditions.map(|it| (&it.kind, &it.status, &it.reason));
            sections.push(conditions_of(lines));
        }
        Body::Deployment(deployment) => {
            let conditions = deployment.status.conditions.iter();
            let lines = conditions.map(|it| (&it.kind, &it.status, &it.reason));
            sections.push(conditions_of(lines));
        }
        _ => sections.push(section("Rules", rules(object, cluster))),
    }
    sections.retain(|section| !section.fields.is_empty());
    sections
}

/// Returns the `kubectl get -o wide` columns, controller, taints and labels.
fn general(object: &Object, now: Time) -> Vec<Field> {
    let row = printers::row(object, now);
    let columns = printers::columns(object.resource());
    let cells = columns.iter().zip(row.cells).skip(1);
    let shown = cells.filter(|(_, cell)| !cell.is_empty() && cell != "<none>");
    let mut fields: Vec<Field> = shown
        .map(|(column, cell)| match column.name.as_str() {
            "Node" => field("Node", link(ObjectId::node(&cell))),
            name => field(name, text(cell)),
        })
        .collect();
    if let Some(owner) = object.meta().controller() {
        fields.push(field("Controlled By", link(owner_id(object, owner))));
    }
    if let Body::Node(node) = object.body() {
        fields.extend(chips("Taints", node.spec.taints.iter().map(orrery_diagnosis::taint)));
    }
    let labels = object.meta().labels.iter().map(|(key, value)| format_smolstr!("{key}={value}"));
    fields.extend(chips("Labels", labels));
    fields
}

/// Returns each host and path of an Ingress or an HTTPRoute, with a link to its Service.
fn rules(entry: &Object, cluster: &Cluster) -> Vec<Field> {
    let mut fields = Vec::new();
    for rule in orrery_app::rules_of(cluster, entry) {
        let name = if rule.path.is_empty() { "Default backend".to_owned() } else { rule.label() };
        for (key, port) in &rule.backends {
            let service = object_id(Resource::SERVICES, key);
            fields
                .push(field(&name, Value::Link(backend_label(key, *port).into(), service.into())));
        }
        if rule.backends.is_empty() {
            fields.push(field(&name, text("<none>")));
        }
    }
    fields
}

fn chips(key: &str, chips: impl Iterator<Item = SmolStr>) -> Option<Field> {
    let chips: Vec<SmolStr> = chips.collect();
    (!chips.is_empty()).then(|| field(key, Value::Chips(chips)))
}

fn container(container: &Container, pod: &Pod) -> Section {
    let status = pod.status.container_statuses.iter().find(|it| it.name == container.name);
    let mut fields = vec![field("Image", text(&container.image))];
    if let Some(status) = status {
        fields.push(field("State", text(state(status))));
        fields.push(field("Restart Count", text(status.restart_count.to_string())));
    }
    let ports = container.ports.iter();
    let ports = ports.map(|port| format_smolstr!("{}/{}", port.container_port, port.protocol));
    fields.extend(chips("Ports", ports));
    for (title, list) in
        [("Requests", &container.resources.requests), ("Limits", &container.resources.limits)]
    {
        let amounts: Vec<String> =
            list.iter().map(|(name, amount)| format!("{name} {amount}")).collect();
        if !amounts.is_empty() {
            fields.push(field(title, text(amounts.join(", "))));
        }
    }
    section(&format!("Container {}", container.name), fields)
}

/// Formats a container's state with its reason.
fn state(status: &ContainerStatus) -> String {
    let state = &status.state;
    match (&state.running, &state.waiting, &state.terminated) {
        (Some(_), ..) => "Running".to_owned(),
        (_, _, Some(ended)) => format!("Terminated: {} ({})", ended.reason, ended.exit_code),
        (_, Some(waiting), _) if !waiting.message.is_empty() => {
            format!("Waiting: {}: {}", waiting.reason, waiting.message)
        }
        (_, Some(waiting), _) => format!("Waiting: {}", waiting.reason),
        _ => "Waiting".to_owned(),
    }
}

fn amounts(list: &ResourceList) -> Vec<Field> {
    list.iter().map(|(name, amount)| field(name, text(amount.to_string()))).collect()
}

fn conditions_of<'a>(
    lines: impl Iterator<Item = (&'a SmolStr, &'a SmolStr, &'a SmolStr)>,
) -> Section {
    let line = |(kind, status, reason): (&SmolStr, &SmolStr, &SmolStr)| {
        let value =
            if reason.is_empty() { status.to_string() } else { format!("{status}, {reason}") };
        field(kind, text(value))
    };
    section("Conditions", lines.map(line).collect())
}
