//! Custom resources, and the built-in objects that stand for those of Argo Rollouts and KEDA.

use super::item::{field_mut, name_of};
use super::{Input, Item, Place};
use orrery_api::{Key, Resource, Step, Value};
use orrery_finding_texts::stress::{self as texts, supply};

/// The label that Argo adds to a Rollout's pods and to the selectors of its Services.
const ROLLOUT_HASH: &str = "rollouts-pod-template-hash";
/// KEDA's default for `maxReplicaCount`.
const KEDA_MAX: i64 = 100;

#[derive(Clone, Debug)]
pub struct Custom {
    pub place: Place,
    pub value: Value,
}

impl Custom {
    pub(super) fn new(place: Place, mut value: Value, namespace: &str) -> Self {
        let own = value.entry_path(&["metadata", "namespace"]);
        if own.is_empty() {
            *own = namespace.into();
        }
        Self { place, value }
    }

    pub fn kind(&self) -> &str {
        self.value.at("kind").text()
    }

    pub fn name(&self) -> &str {
        name_of(&self.value)
    }

    pub fn namespace(&self) -> &str {
        self.value.at("metadata").at("namespace").text()
    }

    fn is(&self, group: &str, kind: &str) -> bool {
        self.kind() == kind && self.value.at("apiVersion").text().split('/').next() == Some(group)
    }

    /// Returns a built-in object with its name and place.
    fn as_item(&self, resource: Resource, kind: &'static str, spec: Value) -> Item {
        let key = Key::new(self.namespace(), self.name());
        let item = Item::new(resource, &key, Value::map([("spec", spec)]));
        Item { place: Some(self.place.clone()), stands_for: Some(kind), ..item }
    }
}

/// Returns whether a document holds the settings of a tool, such as Skaffold, kind or Grafana.
pub(super) fn is_of_other_tool(document: &Value) -> bool {
    let version = document.at("apiVersion");
    let kind = document.at("kind").text();
    if version.is_null() || Resource::all().any(|it| it.info().kind == kind) {
        return false;
    }
    let is_foreign = |group: &str| {
        !group.contains('.')
            && group != "extensions"
            && Resource::all().all(|it| it.info().group != group)
    };
    document.at("metadata").is_null()
        || version.text().split_once('/').is_some_and(|(group, _)| is_foreign(group))
}

impl Item {
    /// Returns the place of the object in which a field is written.
    pub fn place_of(&self, field: &[Step]) -> Option<&Place> {
        let is_in_template = field.get(1) == Some(&Step::Key("template".into()));
        self.template_place.as_ref().filter(|_| is_in_template).or(self.place.as_ref())
    }
}

impl Input {
    /// Returns an autoscaler's maximum, which KEDA reaches by triggers that the runs may lack.
    pub fn max_replicas(&self, autoscaler: &Item) -> Option<i64> {
        if autoscaler.stands_for.is_none() {
            return autoscaler.spec().at("maxReplicas").as_int();
        }
        let written = self.written(autoscaler.place.as_ref()?).at("spec");
        written.at("maxReplicaCount").as_int().or(Some(KEDA_MAX))
    }

    /// Replaces the custom resources whose effect is known, and notes the others.
    pub(super) fn replace_custom_resources(&mut self) {
        let all = std::mem::take(&mut self.custom);
        for custom in &all {
            if custom.is("argoproj.io", "Rollout") {
                self.add_rollout(custom);
            } else if custom.is("keda.sh", "ScaledObject") && self.add_autoscaler(custom) {
                self.notes.name(supply::scaled_object, custom.kind(), custom.name());
            } else if custom.kind() == "HelmRelease" {
                self.notes.name(supply::flux_release, custom.kind(), custom.name());
            } else {
                self.notes.name(texts::custom_resource, custom.kind(), custom.name());
            }
        }
        self.custom = all;
        for item in &mut self.items {
            if let Some(target) = field_mut(&mut item.value, &["spec", "scaleTargetRef"])
                && target.at("kind").text() == "Rollout"
            {
                *target.entry("apiVersion") = "apps/v1".into();
                *target.entry("kind") = "Deployment".into();
            }
            if !item.spec().at("selector").at(ROLLOUT_HASH).is_null() {
                item.value.entry_path(&["spec", "selector"]).make_map().remove(ROLLOUT_HASH);
            }
        }
        self.start_at_keda_minimum();
    }

    fn add_rollout(&mut self, rollout: &Custom) {
        let mut spec = rollout.value.at("spec").clone();
        let referred = rollout.value.at_path(&["spec", "workloadRef", "name"]).text();
        let is_called =
            |it: &Item, name: &str| it.id() == (Resource::DEPLOYMENTS, rollout.namespace(), name);
        let deployment = self.items.iter().find(|it| is_called(it, referred));
        let template_place = deployment.and_then(|it| it.place.clone());
        if let Some(deployment) = deployment {
            for field in ["selector", "template"] {
                *spec.entry(field) = deployment.spec().at(field).clone();
            }
        }
        if spec.at("template").is_null() {
            return self.notes.without_template.push(Key::new(rollout.namespace(), rollout.name()));
        }
        spec.make_map().retain(|key, _| {
            matches!(key, "replicas" | "selector" | "template" | "minReadySeconds")
        });
        self.items.retain(|it| !is_called(it, referred) && !is_called(it, rollout.name()));
        // In a dump, the Rollout's ReplicaSets would double its pods.
        self.items
            .retain(|it| it.template().at_path(&["metadata", "labels", ROLLOUT_HASH]).is_null());
        let item = rollout.as_item(Resource::DEPLOYMENTS, "Rollout", spec);
        self.items.push(Item { template_place, ..item });
        self.notes.add(supply::rollout(rollout.name()));
    }

    /// Adds the autoscaler that KEDA would create. Returns false if it has no target.
    fn add_autoscaler(&mut self, scaled: &Custom) -> bool {
        let own = scaled.value.at("spec");
        let target = own.at("scaleTargetRef");
        if target.at("name").is_empty() {
            return false;
        }
        let metrics: Vec<Value> = own.at("triggers").items().iter().filter_map(metric).collect();
        let min = own.at("minReplicaCount").as_int().unwrap_or(0).max(1);
        let max = own.at("maxReplicaCount").as_int().unwrap_or(KEDA_MAX).max(min);
        let target = Value::map([
            ("apiVersion", "apps/v1".into()),
            ("kind", target.at("kind").as_str().unwrap_or("Deployment").into()),
            ("name", target.at("name").clone()),
        ]);
        let spec = Value::map([
            ("scaleTargetRef", target),
            ("minReplicas", min.into()),
            ("maxReplicas", if metrics.is_empty() { min } else { max }.into()),
            ("metrics", metrics.into()),
        ]);
        let mut item = scaled.as_item(Resource::HORIZONTALPODAUTOSCALERS, "ScaledObject", spec);
        *item.value.entry_path(&["metadata", "name"]) =
            format!("keda-hpa-{}", scaled.name()).into();
        self.items.retain(|it| it.id() != item.id());
        self.items.push(item);
        true
    }

    /// Drops `replicas: 0` under KEDA, which unlike an autoscaler starts the first pod.
    fn start_at_keda_minimum(&mut self) {
        for scaled in self.custom.iter().filter(|it| it.is("keda.sh", "ScaledObject")) {
            let name = scaled.value.at_path(&["spec", "scaleTargetRef", "name"]).text();
            let key = Key::new(scaled.namespace(), name);
            let idle =
                self.items.iter_mut().filter(|it| it.spec().at("replicas").as_int() == Some(0));
            for workload in idle.filter(|it| it.key() == key) {
                workload.value.entry("spec").make_map().remove("replicas");
            }
        }
    }
}

/// Returns the autoscaler's metric for a trigger on CPU or memory.
fn metric(trigger: &Value) -> Option<Value> {
    let name = trigger.at("type").as_str().filter(|it| matches!(*it, "cpu" | "memory"))?;
    let settings = trigger.at("metadata");
    let kind = trigger.at("metricType").as_str().or(settings.at("type").as_str())?;
    let amount = match kind {
        "Utilization" => {
            ("averageUtilization", settings.at("value").text().parse::<i64>().ok()?.into())
        }
        _ => ("averageValue", settings.at("value").clone()),
    };
    let target = Value::map([("type", kind.into()), amount]);
    let mut source = Value::map([("name", name.into()), ("target", target)]);
    let Some(container) = settings.at("containerName").as_str() else {
        return Some(Value::map([("type", "Resource".into()), ("resource", source)]));
    };
    *source.entry("container") = container.into();
    Some(Value::map([("type", "ContainerResource".into()), ("containerResource", source)]))
}
