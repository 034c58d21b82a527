//! What an object owns, selects and names.

use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Object, Resource, Value};
use orrery_app::references;
use orrery_view::close_up::objects::Relation;
use orrery_view::subject::ObjectId;
use smol_str::SmolStr;

use crate::map::picture::Keys;
use crate::map::pods::{owner_id, workload};
use crate::names::{id_of, object_id};

#[derive(Clone, PartialEq)]
pub(super) struct Link {
    pub from: ObjectId,
    pub to: ObjectId,
    pub relation: Relation,
    pub label: SmolStr,
    /// Whether something fails if the object that it names does not exist.
    pub may_dangle: bool,
}

impl Link {
    pub(super) fn has_ends_of(&self, other: &Self) -> bool {
        (&self.from, &self.to) == (&other.from, &other.to)
    }
}

/// The links of one object.
struct Links {
    id: ObjectId,
    all: Vec<Link>,
}

/// Returns the links of an object. Selectors and owners are looked for among `drawn`.
pub(super) fn of(object: &Object, drawn: &[Object], keys: &Keys) -> Vec<Link> {
    let mut links = Links { id: id_of(object), all: Vec::new() };
    let body = object.body_value();
    let spec = body.at("spec");
    let is_drawn = |id: &ObjectId| drawn.iter().any(|it| id_of(it) == *id);
    for owner in object.meta().owner_references.iter() {
        let direct = owner_id(object, owner);
        // Without its ReplicaSet, a pod hangs from its Deployment.
        let owner = if is_drawn(&direct) { direct.clone() } else { workload(object, keys) };
        let between = if owner == direct { "" } else { &direct.kind };
        links.add(owner, links.id.clone(), Relation::Owns, between);
    }
    match links.id.kind.clone().as_str() {
        "Pod" => links.of_pod(spec, drawn),
        "Service" if !spec.at("selector").is_empty() => {
            links.selects(&Value::map([("matchLabels", spec.at("selector").clone())]), drawn);
        }
        "PodDisruptionBudget" if !spec.at("selector").is_null() => {
            links.selects(spec.at("selector"), drawn);
        }
        "NetworkPolicy" => links.selects(spec.at("podSelector"), drawn),
        "Ingress" => links.of_ingress(spec),
        "HTTPRoute" => links.of_route(&body),
        "Gateway" => links.follows("GatewayClass", "", spec.at("gatewayClassName"), ""),
        "RoleBinding" | "ClusterRoleBinding" => links.of_binding(&body),
        "HorizontalPodAutoscaler" => {
            let target = spec.at("scaleTargetRef");
            links.names(target.at("kind").text(), object.namespace(), target.at("name"), "");
        }
        "StatefulSet" => links.follows("Service", object.namespace(), spec.at("serviceName"), ""),
        "PersistentVolumeClaim" if spec.at("volumeName").text().is_empty() => {
            links.names("StorageClass", "", spec.at("storageClassName"), "");
        }
        "PersistentVolumeClaim" => links.names("PersistentVolume", "", spec.at("volumeName"), ""),
        "PersistentVolume" => {
            links.names("StorageClass", "", spec.at("storageClassName"), "");
            // A class that no object defines still matches claims to volumes.
            links.all.iter_mut().for_each(|it| it.may_dangle = false);
        }
        _ => {}
    }
    let info = object.resource().info();
    let definition = format!("{}.{}", info.plural, info.group);
    let containers =
        [("CustomResourceDefinition", definition.as_str()), ("Namespace", object.namespace())];
    for id in containers.map(|(kind, name)| ObjectId::new(kind, "", name)) {
        // An object that has an owner is in that owner's namespace.
        if is_drawn(&id) && object.meta().owner_references.is_empty() {
            links.add(id, links.id.clone(), Relation::IsNamedBy, "");
        }
    }
    links.all
}

impl Links {
    /// Adds a link, or its label to the one that has the same ends.
    fn add(&mut self, from: ObjectId, to: ObjectId, relation: Relation, label: &str) {
        let may_dangle = !matches!(relation, Relation::Owns | Relation::Selects);
        let link = Link { from, to, relation, label: label.into(), may_dangle };
        match self.all.iter_mut().find(|it| it.has_ends_of(&link)) {
            Some(old) if !old.label.split(", ").any(|it| it == label) => {
                old.label = format!("{}, {label}", old.label).into()
            }
            Some(_) => {}
            None => self.all.push(link),
        }
    }

    /// Adds an object that this one names, and that is drawn after it.
    fn names(&mut self, kind: &str, namespace: &str, name: &Value, label: &str) {
        if !name.text().is_empty() {
            let other = ObjectId::new(kind, namespace, name.text());
            self.add(self.id.clone(), other, Relation::Names, label);
        }
    }

    /// Adds an object that this one names, and that is drawn before it.
    fn follows(&mut self, kind: &str, namespace: &str, name: &Value, label: &str) {
        if !name.text().is_empty() {
            let other = ObjectId::new(kind, namespace, name.text());
            self.add(other, self.id.clone(), Relation::IsNamedBy, label);
        }
    }

    fn selects(&mut self, selector: &Value, drawn: &[Object]) {
        let selector = Selector::from(&LabelSelector::load(selector));
        let namespace = self.id.namespace.clone();
        let pods = drawn.iter().filter(|it| it.resource() == Resource::PODS);
        for pod in
            pods.filter(|it| it.namespace() == namespace && selector.matches(&it.meta().labels))
        {
            self.add(self.id.clone(), id_of(pod), Relation::Selects, &selector.to_string());
        }
    }

    fn of_pod(&mut self, spec: &Value, drawn: &[Object]) {
        let namespace = self.id.namespace.clone();
        for reference in references::all(spec).iter().filter(|it| !it.is_optional) {
            let id =
                object_id(reference.resource, &orrery_api::Key::new(&namespace, reference.name));
            let label = mount_path(spec, &reference.field).unwrap_or("env");
            self.add(self.id.clone(), id, Relation::Names, label);
        }
        self.names("ServiceAccount", &namespace, spec.at("serviceAccountName"), "");
        self.names("PriorityClass", "", spec.at("priorityClassName"), "");
        if drawn.iter().any(|it| it.resource() == Resource::NODES) {
            self.names("Node", "", spec.at("nodeName"), "");
        }
    }

    fn of_ingress(&mut self, spec: &Value) {
        let namespace = self.id.namespace.clone();
        self.follows("IngressClass", "", spec.at("ingressClassName"), "");
        self.names(
            "Service",
            &namespace,
            spec.at_path(&["defaultBackend", "service", "name"]),
            "*",
        );
        for path in spec.at("rules").items().iter().flat_map(|it| it.at("http").at("paths").items())
        {
            let service = path.at("backend").at("service");
            let port = service.at("port").at("number").as_int().map(|it| format!(" :{it}"));
            let label = format!("{}{}", path.at("path").text(), port.unwrap_or_default());
            self.names("Service", &namespace, service.at("name"), &label);
        }
    }

    fn of_route(&mut self, body: &Value) {
        let own = self.id.namespace.clone();
        let namespace = |it: &Value| SmolStr::from(it.at("namespace").as_str().unwrap_or(&own));
        for parent in body.at("spec").at("parentRefs").items() {
            let statuses = body.at("status").at("parents").items().iter();
            let of_parent =
                statuses.filter(|it| it.at("parentRef").at("name") == parent.at("name"));
            let mut conditions = of_parent.flat_map(|it| it.at("conditions").items());
            let is_refusal = |it: &&Value| {
                it.at("type").text() == "Accepted" && it.at("status").text() == "False"
            };
            let gateway = ObjectId::new("Gateway", &namespace(parent), parent.at("name").text());
            match conditions.find(is_refusal) {
                Some(it) => {
                    self.add(gateway, self.id.clone(), Relation::Refuses, it.at("reason").text())
                }
                None => self.add(gateway, self.id.clone(), Relation::IsNamedBy, "parentRefs"),
            }
        }
        for rule in body.at("spec").at("rules").items() {
            let first = rule.at("matches").items().first();
            let path = first.and_then(|it| it.at("path").at("value").as_str()).unwrap_or("/");
            for backend in rule.at("backendRefs").items() {
                self.names("Service", &namespace(backend), backend.at("name"), path);
            }
        }
    }

    fn of_binding(&mut self, body: &Value) {
        let own = self.id.namespace.clone();
        for subject in body.at("subjects").items() {
            let kind = subject.at("kind").text();
            let namespace = subject.at("namespace").as_str().unwrap_or(&own);
            let namespace = if kind == "ServiceAccount" { namespace } else { "" };
            self.follows(kind, namespace, subject.at("name"), "subjects");
        }
        let role = body.at("roleRef");
        let kind = role.at("kind").text();
        self.names(kind, if kind == "Role" { &own } else { "" }, role.at("name"), "roleRef");
    }
}

/// Returns where the volume is mounted in which a reference's field lies, if it lies in one.
fn mount_path<'a>(spec: &'a Value, field: &str) -> Option<&'a str> {
    let index: usize = field.strip_prefix("spec.volumes[")?.split(']').next()?.parse().ok()?;
    let volume = spec.at("volumes").items().get(index)?;
    let mut mounts = references::containers(spec).flat_map(|it| it.at("volumeMounts").items());
    let mount = mounts.find(|it| it.at("name") == volume.at("name"));
    Some(mount.map_or("volume", |it| it.at("mountPath").text()))
}
