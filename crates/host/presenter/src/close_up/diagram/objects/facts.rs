//! The few fields by which an object of each kind is understood.
//!
//! Invariant: no fact holds a Secret's value.

use orrery_api::types::Pod;
use orrery_api::{Object, Quantity, Value};
use orrery_apiserver::printers;
use orrery_cluster::Cluster;
use orrery_view::close_up::Diagram;
use orrery_view::close_up::objects::{FACTS_MAX, Fact, NO_RULE};
use orrery_view::pod::PodDisplayState;
use smol_str::SmolStr;

use crate::close_up::diagram::changes::scalar_text;
use crate::map::pods::status;

/// For each kind, the columns of `kubectl get -o wide` that it shows, and its further fields.
const SHOWN: [(&str, &str, &str); 17] = [
    ("Deployment", "Ready", ""),
    ("ReplicaSet", "", "spec.replicas"),
    ("StatefulSet", "Ready", ""),
    ("DaemonSet", "Desired,Ready", ""),
    ("Job", "Status,Completions", "spec.backoffLimit"),
    ("CronJob", "Schedule", "spec.timeZone spec.concurrencyPolicy"),
    ("Service", "Type,External-IP", ""),
    ("Ingress", "Hosts", ""),
    ("HorizontalPodAutoscaler", "Targets,Replicas", "spec.minReplicas spec.maxReplicas"),
    ("PodDisruptionBudget", "", "spec.minAvailable spec.maxUnavailable status.disruptionsAllowed"),
    ("PersistentVolumeClaim", "Status,StorageClass", "spec.resources.requests.storage"),
    ("PersistentVolume", "Status,Capacity,Reclaim Policy,StorageClass", ""),
    ("Lease", "Holder", ""),
    ("StorageClass", "ReclaimPolicy", "provisioner volumeBindingMode"),
    ("PriorityClass", "", "value preemptionPolicy"),
    ("IngressClass", "Controller", ""),
    ("EndpointSlice", "Endpoints,Ports", ""),
];

#[derive(Default)]
struct Facts(Vec<Fact>);

pub(super) fn of(object: &Object, cluster: &Cluster, diagram: &Diagram) -> Vec<Fact> {
    let mut facts = Facts::default();
    let body = object.body_value();
    let spec = body.at("spec");
    let kind = object.resource().info().kind;
    if object.meta().is_deleting() && kind != "Pod" {
        facts.add_bad("", "Terminating");
    }
    if let Some((_, columns, fields)) = SHOWN.iter().find(|it| it.0 == kind) {
        facts.add_columns(object, columns, cluster);
        for path in fields.split_whitespace() {
            let name = path.rsplit('.').next().unwrap_or_default();
            facts.add(name, &scalar_text(path.split('.').fold(&body, Value::at)));
        }
    }
    match kind {
        "Pod" => facts.of_pod(object, cluster, diagram),
        "Service" => facts.of_service(spec),
        "ReplicaSet" => {
            let revision = object.meta().annotation("deployment.kubernetes.io/revision");
            facts.add("revision", revision.unwrap_or_default());
            let first = spec.at_path(&["template", "spec", "containers"]).items().first();
            facts.add("", first.map_or("", |it| it.at("image").text()));
            facts.0.reverse();
        }
        "ConfigMap" => facts.add_fields(body.at("data")),
        "Secret" => match object.meta().label("owner") {
            Some("helm") => facts.add("status", object.meta().label("status").unwrap_or_default()),
            _ => entries(body.at("data")).for_each(|(key, _)| facts.add(key, "•••••")),
        },
        "Role" | "ClusterRole" => body.at("rules").items().iter().for_each(|rule| {
            facts.add(&scalar_text(rule.at("resources")), &scalar_text(rule.at("verbs")));
            facts.add("resourceNames", &scalar_text(rule.at("resourceNames")));
        }),
        "ResourceQuota" => facts.of_quota(body.at("status")),
        "NetworkPolicy" => facts.of_policy(spec),
        "Gateway" => spec.at("listeners").items().iter().for_each(|listener| {
            let from = listener.at_path(&["allowedRoutes", "namespaces", "from"]);
            facts.add("port", &scalar_text(listener.at("port")));
            facts.add("allowedRoutes", from.text());
        }),
        "CustomResourceDefinition" => facts.of_definition(spec),
        "Node" => facts.of_node(object, spec),
        "Namespace" => facts.add_labels(object),
        "HTTPRoute" => facts.add("", &scalar_text(spec.at("hostnames"))),
        _ if crate::names::resource_of(kind).is_none() => {
            facts.add("finalizers", &object.meta().finalizers.join(", "));
            facts.add_fields(spec);
        }
        _ => {}
    }
    facts.0
}

/// Returns the facts with their earlier values. Those that have changed are never left out.
pub(super) fn compared(facts: &[Fact], before: &[Fact]) -> Vec<Fact> {
    let has = |all: &[Fact], fact: &Fact| {
        all.iter().any(|it| (&it.name, &it.value) == (&fact.name, &fact.value))
    };
    let compare = |fact: &Fact| {
        let is_replaced = |old: &&Fact| old.name == fact.name && !has(facts, old);
        let old = before.iter().find(is_replaced).map(|it| it.value.clone()).unwrap_or_default();
        Fact { before: (!has(before, fact)).then_some(old), ..fact.clone() }
    };
    let mut all: Vec<Fact> = facts.iter().map(compare).collect();
    while all.len() > FACTS_MAX {
        all.remove(all.iter().rposition(|it| it.before.is_none()).unwrap_or(FACTS_MAX));
    }
    all
}

/// Returns the end of a taint's or a toleration's key, with its value.
fn taint_text(taint: &Value) -> String {
    let key = taint.at("key").as_str().unwrap_or("*").rsplit('/').next().unwrap_or_default();
    format!("{key}={}", taint.at("value").text()).trim_end_matches('=').to_owned()
}

fn entries(value: &Value) -> impl Iterator<Item = (&str, &Value)> {
    value.as_map().into_iter().flat_map(|it| it.iter()).map(|(key, value)| (key.as_str(), value))
}

impl Facts {
    /// Adds a fact, unless it has no value.
    fn add(&mut self, name: &str, value: &str) {
        let is_known = self.0.iter().any(|it| it.name == name && it.value == value);
        if !["", "<none>"].contains(&value) && !is_known {
            let is_bad = matches!(value, "Pending" | "<pending>" | "Failed" | "Lost");
            let name = name.into();
            let value = value.into();
            self.0.push(Fact { name, value, before: None, is_bad, is_status: false, share: None });
        }
    }

    fn add_bad(&mut self, name: &str, value: &str) {
        self.add(name, value);
        self.0.last_mut().into_iter().for_each(|it| it.is_bad = true);
    }

    fn add_columns(&mut self, object: &Object, names: &str, cluster: &Cluster) {
        let columns = printers::columns(object.resource());
        let cells = printers::row(object, cluster.now()).cells;
        for name in names.split_terminator(',') {
            let at = columns.iter().position(|it| it.name.eq_ignore_ascii_case(name));
            let is_plain = matches!(name, "Status" | "Type" | "Hosts" | "Targets" | "Capacity");
            let label = if is_plain { "" } else { name };
            let first = self.0.len();
            self.add(label, at.and_then(|at| cells.get(at)).map_or("", SmolStr::as_str));
            let is_status = matches!(name, "Status" | "Ready" | "Completions" | "Targets");
            self.0[first..].iter_mut().for_each(|it| it.is_status = is_status);
        }
    }

    fn add_fields(&mut self, fields: &Value) {
        let plain = entries(fields).filter(|(_, value)| value.as_map().is_none());
        plain.take(FACTS_MAX).for_each(|(key, value)| self.add(key, &scalar_text(value)));
    }

    /// Adds the labels that a person has set.
    fn add_labels(&mut self, object: &Object) {
        for (key, value) in object.meta().labels.iter() {
            let is_set_by_system = key.starts_with("kubernetes.io/")
                || key.starts_with("beta.")
                || key.ends_with("-hash")
                || key.ends_with("-generation");
            if !is_set_by_system {
                self.add(key.rsplit('/').next().unwrap_or_default(), value);
            }
        }
    }

    fn of_pod(&mut self, object: &Object, cluster: &Cluster, diagram: &Diagram) {
        let Some(pod) = object.get::<Pod>() else { return };
        match status(object, pod) {
            (PodDisplayState::Ready, _) => {}
            (PodDisplayState::NotReady, _) => self.add_bad("Ready", "False"),
            (PodDisplayState::Failed, text) => self.add_bad("", &text),
            (_, text) => self.add("", &text),
        }
        self.0.iter_mut().for_each(|it| it.is_status = true);
        // The values that the running container has read, which may be older than their source.
        let kubelet =
            cluster.topology().host(&pod.spec.node_name).and_then(|it| cluster.kubelet(it));
        let first = pod.spec.init_containers.len();
        let variables = kubelet.and_then(|it| it.report_variables(object.uid(), first));
        for variable in variables.iter().flatten() {
            let value = variable
                .value
                .clone()
                .map_or("•••••".into(), |it| scalar_text(&Value::Str(it)));
            match &variable.source {
                Some(source) if source.has_changed => self.add_bad(&variable.name, &value),
                Some(_) => self.add(&variable.name, &value),
                None => {}
            }
        }
        if diagram.has("labels") {
            self.add_labels(object);
        }
        if diagram.has("image") {
            pod.spec.containers.iter().for_each(|it| self.add("", &it.image));
        }
        if diagram.has("address") {
            self.add("IP", &pod.status.pod_ip);
        }
        let draws = |wanted: &str| diagram.kinds().iter().any(|(kind, _)| *kind == wanted);
        if draws("priorityclass") {
            self.add("priority", &scalar_text(object.body_value().at("spec").at("priority")));
        }
        if draws("node") {
            self.of_placement(object.body_value().at("spec"));
        }
    }

    fn of_placement(&mut self, spec: &Value) {
        for toleration in spec.at("tolerations").items() {
            let key = toleration.at("key").as_str().unwrap_or("*");
            // Admission and the DaemonSet controller add these by themselves.
            let seconds = toleration.at("tolerationSeconds").as_int().filter(|it| *it != 300);
            if !key.starts_with("node.kubernetes.io/") || seconds.is_some() {
                let limit = seconds.map(|it| format!(" {it}s")).unwrap_or_default();
                self.add("tolerates", &(taint_text(toleration) + &limit));
            }
        }
        for (key, value) in entries(spec.at("nodeSelector")) {
            self.add("nodeSelector", &format!("{key}={}", value.text()));
        }
    }

    fn of_node(&mut self, object: &Object, spec: &Value) {
        for taint in spec.at("taints").items() {
            self.add_bad("taint", &taint_text(taint));
        }
        self.add_labels(object);
    }

    fn of_service(&mut self, spec: &Value) {
        // Every other type is one of these too.
        self.0.retain(|it| it.value != "ClusterIP");
        let pair = |(key, value): (&str, &Value)| format!("{key}={}", value.text());
        self.add("selector", &entries(spec.at("selector")).map(pair).collect::<Vec<_>>().join(","));
        if spec.at("clusterIP").text() == "None" {
            self.add("clusterIP", "None");
        }
        for port in spec.at("ports").items() {
            for name in ["nodePort", "port", "targetPort"] {
                self.add(name, &scalar_text(port.at(name)));
            }
        }
    }

    fn of_quota(&mut self, status: &Value) {
        let amount =
            |it: &Value| Quantity::parse(it.text()).map_or(0.0, |it| it.milli_value() as f64);
        for (name, hard) in entries(status.at("hard")) {
            let used = status.at("used").at(name);
            let share = (amount(used) * 100.0 / amount(hard).max(1.0)).min(100.0) as u8;
            let value = format!("{} / {}", used.text(), hard.text()).into();
            let is_bad = share == 100;
            self.0.push(Fact {
                name: name.into(),
                value,
                before: None,
                is_bad,
                is_status: false,
                share: Some(share),
            });
        }
    }

    fn of_policy(&mut self, spec: &Value) {
        for way in spec.at("policyTypes").items().iter().map(Value::text) {
            let rules = spec.at(&way.to_lowercase()).items();
            if rules.is_empty() {
                self.add_bad(way, NO_RULE);
            }
            let peers =
                rules.iter().flat_map(|it| it.at("from").items().iter().chain(it.at("to").items()));
            for peer in peers {
                let selectors =
                    ["namespaceSelector", "podSelector"].map(|it| peer.at(it).at("matchLabels"));
                let labels = selectors.into_iter().flat_map(entries);
                let pairs = labels.map(|(key, value)| format!("{key}={}", value.text()));
                let short = pairs.map(|it| it.rsplit('/').next().unwrap_or_default().to_owned());
                self.add(way, &short.collect::<Vec<_>>().join(" + "));
            }
        }
    }

    fn of_definition(&mut self, spec: &Value) {
        self.add("kind", spec.at("names").at("kind").text());
        let version = spec.at("versions").items().first().unwrap_or(Value::null());
        let schema = version.at_path(&["schema", "openAPIV3Schema", "properties", "spec"]);
        for (name, field) in entries(schema.at("properties")).take(FACTS_MAX) {
            let bound = |(key, sign)| field.at(key).as_int().map(|it| format!(" {sign}{it}"));
            let bounds: String =
                [("minimum", '≥'), ("maximum", '≤')].into_iter().filter_map(bound).collect();
            let is_required = schema.at("required").items().iter().any(|it| it.text() == name);
            let need = if is_required { ", required" } else { "" };
            self.add(name, &format!("{}{bounds}{need}", field.at("type").text()));
        }
    }
}
