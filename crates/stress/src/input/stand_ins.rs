//! Stand-ins for what a real cluster has and the test cluster lacks, so that their absence is not
//! taken for a fault of the manifest. Each leaves a note.

use super::{Item, Notes};
use orrery_api::{Key, Resource, Value, base64, volumes};
use orrery_i18n::stress as texts;
use orrery_sim::SharedSort;

/// The driver of the add-on `csi-disk`.
const DISK_DRIVER: &str = "disk.csi.example.com";
const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
/// The address of the master, at which an NFS server is assumed.
const NFS_SERVER: &str = "192.168.1.11";
/// Fields of a pod that need a program which is not simulated.
const IGNORED_FIELDS: [&str; 3] = ["readinessGates", "runtimeClassName", "schedulerName"];

pub(super) fn add(items: &mut Vec<Item>, notes: &mut Notes) {
    for item in items.iter_mut() {
        match item.resource {
            Resource::SECRETS => mask_secret(&mut item.value, notes),
            Resource::SERVICES if item.spec().at("sessionAffinity").text() == "ClientIP" => {
                let spec = item.value.entry("spec").make_map();
                spec.retain(|key, _| !key.starts_with("sessionAffinity"));
                notes.add(texts::no_affinity(item.name()));
            }
            _ if item.is_workload() => drop_unsimulated_fields(item, notes),
            _ => {}
        }
    }
    add_cluster_ips(items, notes);
    add_shared_volumes(items, notes);
    add_storage_classes(items, notes);
    add_namespaces(items, notes);
    // A claim gets the default StorageClass only if that exists already.
    items.shared_sort_by_key(|item| item.resource.info().namespaced);
}

fn has(items: &[Item], resource: Resource, name: &str) -> bool {
    items.iter().any(|it| it.resource == resource && it.name() == name)
}

/// Replaces the values of a Secret. One that the API server would refuse stays invalid.
fn mask_secret(secret: &mut Value, notes: &mut Notes) {
    // kubectl's annotation repeats the values.
    secret.entry("metadata").make_map().remove("annotations");
    if secret.at("type").text() == "kubernetes.io/service-account-token" {
        secret.make_map().remove("type");
    }
    for (field, values) in secret.make_map().iter_mut() {
        let is_encoded = field == "data";
        if !is_encoded && field != "stringData" || values.is_empty() {
            continue;
        }
        notes.add(texts::MASKED_SECRETS);
        let Value::Map(_) = values else {
            *values = "not a map".into();
            continue;
        };
        for (key, value) in values.make_map().iter_mut() {
            let text = if key.starts_with(".docker") { "{}" } else { "placeholder" };
            *value = match value.as_str() {
                None if value.is_null() => continue,
                None => 0.into(),
                Some(_) if !is_encoded => text.into(),
                Some(old) if base64::decode(old).is_err() => "not base64!".into(),
                Some(_) => base64::encode_text(text).into(),
            };
        }
    }
}

fn drop_unsimulated_fields(workload: &mut Item, notes: &mut Notes) {
    let label = workload.label();
    let mut note = |field: &str| notes.leave_out(texts::ignored_field(&label, field));
    let Some(pod) = field_mut(&mut workload.value, &["spec", "template", "spec"]) else { return };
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
    for container in items_mut(pod, "containers") {
        for part in ["requests", "limits"] {
            let amounts =
                field_mut(container, &["resources", part]).filter(|it| it.as_map().is_some());
            // Devices and huge pages need nodes that have them.
            amounts.into_iter().for_each(|amounts| {
                amounts.make_map().retain(|name, _| {
                    let is_special = name.contains('/') || name.starts_with("hugepages-");
                    is_special.then(|| note(name)).is_none()
                });
            });
        }
    }
}

/// Returns a field that exists. Unlike `entry_path`, it leaves an invalid object invalid.
fn field_mut<'a>(value: &'a mut Value, path: &[&str]) -> Option<&'a mut Value> {
    (!value.at_path(path).is_null()).then(|| value.entry_path(path))
}

fn items_mut<'a>(value: &'a mut Value, field: &str) -> &'a mut [Value] {
    if value.at(field).items().is_empty() { &mut [] } else { value.entry(field).make_list() }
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

/// Binds each claim that several nodes mount to an NFS volume, unless the input has volumes.
fn add_shared_volumes(items: &mut Vec<Item>, notes: &mut Notes) {
    let volumes = items.iter().filter(|it| it.resource == Resource::PERSISTENTVOLUMES);
    let volumes: Vec<String> = volumes.map(|it| it.name().to_owned()).collect();
    let mut added = Vec::new();
    for claim in items.iter_mut().filter(|it| it.resource == Resource::PERSISTENTVOLUMECLAIMS) {
        let (key, Some(spec)) = (claim.key(), field_mut(&mut claim.value, &["spec"])) else {
            continue;
        };
        if spec.at("volumeName").as_str().is_some_and(|name| volumes.iter().all(|it| it != name)) {
            spec.make_map().retain(|key, _| !matches!(key, "volumeName" | "storageClassName"));
        }
        let is_shared = spec.at("accessModes").items().iter().any(|it| it.text().ends_with("Many"));
        if !is_shared || !volumes.is_empty() {
            continue;
        }
        let name = format!("placeholder-{}-{:.150}", key.namespace(), key.name());
        let volume = Value::map([
            ("accessModes", spec.at("accessModes").clone()),
            ("capacity", spec.at("resources").at("requests").clone()),
            (
                "nfs",
                Value::map([("server", NFS_SERVER.into()), ("path", format!("/{name}").into())]),
            ),
        ]);
        let fields = Value::map([("spec", volume)]);
        added.push(Item::new(Resource::PERSISTENTVOLUMES, &Key::new("", &name), fields));
        *spec.entry("volumeName") = name.into();
        *spec.entry("storageClassName") = "".into();
        notes.add(texts::shared_volume(key.name()));
    }
    items.extend(added);
}

/// Makes the disk driver provision every claim that nothing in the input would.
fn add_storage_classes(items: &mut Vec<Item>, notes: &mut Notes) {
    let claims = items.iter().flat_map(|item| {
        let own = (item.resource == Resource::PERSISTENTVOLUMECLAIMS).then_some(&item.value);
        let volumes = item.pod_spec().at("volumes").items().iter();
        let ephemeral = volumes.map(|it| it.at("ephemeral").at("volumeClaimTemplate"));
        let templates = item.spec().at("volumeClaimTemplates").items().iter();
        own.into_iter().chain(templates).chain(ephemeral.filter(|it| !it.is_null()))
    });
    let claims = claims.filter(|it| it.at("spec").at("volumeName").is_empty());
    let class =
        |claim: &Value| volumes::has_class(claim).then(|| volumes::class_of(claim).to_owned());
    let wanted: Vec<Option<String>> = claims.map(class).collect();
    if wanted.is_empty() {
        return;
    }
    let images = || items.iter().flat_map(Item::containers).map(|it| it.at("image").text());
    let has_local_path = images().any(|image| image.contains("local-path-provisioner"));
    for class in items.iter_mut().filter(|it| it.resource == Resource::STORAGECLASSES) {
        match class.value.at("provisioner").text() {
            "" | "kubernetes.io/no-provisioner" => {}
            "rancher.io/local-path" if has_local_path => {}
            _ => {
                if !class.value.at("allowedTopologies").is_empty() {
                    notes.leave_out(texts::ignored_field(&class.label(), "allowedTopologies"));
                }
                class
                    .value
                    .make_map()
                    .retain(|key, _| !matches!(key, "parameters" | "allowedTopologies"));
                *class.value.entry("provisioner") = DISK_DRIVER.into();
            }
        }
    }
    for class in wanted {
        let is_default = |it: &Item| {
            it.value.at_path(&["metadata", "annotations", DEFAULT_CLASS]).text() == "true"
        };
        let volumes = || items.iter().filter(|it| it.resource == Resource::PERSISTENTVOLUMES);
        let has_volume = |name: &str| {
            volumes().any(|it| it.place.is_some() && volumes::class_of(&it.value) == name)
        };
        let mut fields = Value::map([
            ("provisioner", DISK_DRIVER.into()),
            ("volumeBindingMode", "WaitForFirstConsumer".into()),
        ]);
        let name = match &class {
            None if items.iter().any(is_default) || has_volume("") => continue,
            None => {
                *fields.entry_path(&["metadata", "annotations", DEFAULT_CLASS]) = "true".into();
                "placeholder-default"
            }
            Some(name) if name.is_empty() || has_volume(name) => continue,
            Some(name) if has(items, Resource::STORAGECLASSES, name) => continue,
            Some(name) => name,
        };
        items.push(Item::new(Resource::STORAGECLASSES, &Key::new("", name), fields));
    }
    if items.iter().any(Item::needs_disk_driver) {
        notes.add(texts::DISK_DRIVER);
    }
}

impl Item {
    pub(crate) fn needs_disk_driver(&self) -> bool {
        self.value.at("provisioner").text() == DISK_DRIVER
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
