//! Stand-ins for what a real cluster has and the test cluster lacks, so that their absence is not
//! taken for a fault of the manifest. Each leaves a note.

use super::item::{containers_mut, field_mut, items_mut};
use super::{Item, Notes};
use orrery_api::{Key, Quantity, Resource, Value};
use orrery_finding_texts::stress as texts;
use orrery_sim::SharedSort;

/// Fields of a pod that need a program which is not simulated.
const IGNORED_FIELDS: [&str; 4] =
    ["readinessGates", "schedulingGates", "runtimeClassName", "schedulerName"];
/// The most bytes of a worker's disk that a container gets.
const SCRATCH_MAX: i64 = 2 << 30;

pub(super) fn add(items: &mut Vec<Item>, notes: &mut Notes) {
    for item in items.iter_mut() {
        // A fixed address belongs to the range of another cluster.
        if item.spec().at("clusterIP").text().parse::<std::net::IpAddr>().is_ok() {
            item.value.entry("spec").make_map().retain(|key, _| !key.starts_with("clusterIP"));
        }
        match item.resource {
            Resource::SERVICES if item.spec().at("sessionAffinity").text() == "ClientIP" => {
                let spec = item.value.entry("spec").make_map();
                spec.retain(|key, _| !key.starts_with("sessionAffinity"));
                notes.add(texts::no_affinity(item.name()));
            }
            _ if item.has_pods() => drop_unsimulated_fields(item, notes),
            _ => {}
        }
    }
    add_cluster_ips(items, notes);
    add_namespaces(items, notes);
    // A claim gets the default StorageClass only if that exists already.
    items.shared_sort_by_key(|item| item.resource.info().namespaced);
}

pub(super) fn has(items: &[Item], resource: Resource, name: &str) -> bool {
    items.iter().any(|it| it.resource == resource && it.name() == name)
}

fn drop_unsimulated_fields(workload: &mut Item, notes: &mut Notes) {
    let label = workload.label();
    let mut note = |field: &str| notes.leave_out(texts::ignored_field(&label, field));
    let Some(pod) = workload.pod_spec_mut() else { return };
    for field in IGNORED_FIELDS {
        if !pod.at(field).is_empty() && pod.at(field).text() != "default-scheduler" {
            pod.make_map().remove(field);
            note(field);
        }
    }
    // Every worker is a Linux machine with an amd64 processor.
    for (key, own) in [("kubernetes.io/arch", "amd64"), ("kubernetes.io/os", "linux")] {
        let required = "requiredDuringSchedulingIgnoredDuringExecution";
        if let Some(wanted) = field_mut(pod, &["nodeSelector", key]).filter(|it| it.text() != own) {
            note(&format!("{key}: {}", std::mem::replace(wanted, own.into()).text()));
        }
        let terms = field_mut(pod, &["affinity", "nodeAffinity", required])
            .map(|it| items_mut(it, "nodeSelectorTerms"));
        for rule in terms.into_iter().flatten().flat_map(|it| items_mut(it, "matchExpressions")) {
            let is_own = |it: &Value| it.text() == own;
            if (rule.at("key").text(), rule.at("operator").text()) == (key, "In")
                && !rule.at("values").items().iter().any(is_own)
            {
                note(key);
                rule.entry("values").make_list().push(own.into());
            }
        }
    }
    for volume in items_mut(pod, "volumes").iter_mut().filter(|it| !it.at("csi").is_null()) {
        note(volume.at("csi").at("driver").text());
        volume.make_map().remove("csi");
        volume.entry("emptyDir").make_map();
    }
    drop_node_profiles(pod, &mut note);
    for container in containers_mut(pod) {
        drop_node_profiles(container, &mut note);
        for part in ["requests", "limits"] {
            let amounts =
                field_mut(container, &["resources", part]).filter(|it| it.as_map().is_some());
            // Devices, huge pages and large disks need nodes that have them.
            amounts.into_iter().for_each(|amounts| {
                amounts.make_map().retain(|name, amount| {
                    let is_large =
                        Quantity::parse(amount.text()).is_some_and(|it| it.value() > SCRATCH_MAX);
                    let is_special = name == "ephemeral-storage" && is_large
                        || name.contains('/')
                        || name.starts_with("hugepages-");
                    is_special.then(|| note(name)).is_none()
                });
            });
        }
    }
}

/// Drops the security settings of a pod or a container for which a node has to be prepared.
fn drop_node_profiles(owner: &mut Value, note: &mut dyn FnMut(&str)) {
    if !owner.at("securityContext").at("sysctls").items().is_empty() {
        owner.entry_path(&["securityContext", "sysctls"]).make_list().retain(|sysctl| {
            let name = sysctl.at("name").text();
            let is_simulated = name == "net.ipv4.ip_unprivileged_port_start";
            if !is_simulated {
                note(name);
            }
            is_simulated
        });
    }
    for field in ["seccompProfile", "appArmorProfile"] {
        if owner.at_path(&["securityContext", field, "type"]).text() == "Localhost" {
            *owner.entry_path(&["securityContext", field]) =
                Value::map([("type", "RuntimeDefault".into())]);
            note(field);
        }
    }
}

/// Gives a Service with a cluster IP to each workload that has only a headless one.
fn add_cluster_ips(items: &mut Vec<Item>, notes: &mut Notes) {
    for index in 0..items.len() {
        let workload = &items[index];
        let services =
            || items.iter().filter(|it| it.resource == Resource::SERVICES && it.targets(workload));
        if !workload.is_workload() || services().any(Item::is_callable) {
            continue;
        }
        let is_headless = |it: &&Item| it.spec().at("clusterIP").text() == "None";
        let Some(headless) = services().filter(is_headless).find(|it| it.tcp_port().is_some())
        else {
            continue;
        };
        notes.add(texts::cluster_ip(headless.name()));
        // It keeps the place of the headless Service, to which a finding about it applies.
        let mut twin = headless.clone();
        *twin.value.entry_path(&["metadata", "name"]) =
            format!("{:.55}-stress", headless.name()).into();
        let spec = twin.value.entry("spec").make_map();
        spec.retain(|key, _| !key.starts_with("clusterIP") && key != "internalTrafficPolicy");
        items.push(twin);
    }
}

fn add_namespaces(items: &mut Vec<Item>, notes: &mut Notes) {
    for index in 0..items.len() {
        let name = items[index].namespace().to_owned();
        let exists = matches!(&*name, "" | "default" | "kube-system" | "kube-public");
        if !exists && !has(items, Resource::NAMESPACES, &name) {
            notes.add(texts::placeholder(&format!("Namespace {name}")));
            items.push(Item::new(Resource::NAMESPACES, &Key::new("", &name), Value::Null));
        }
    }
}
