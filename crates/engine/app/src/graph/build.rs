//! Computes the graph from the objects.

use orrery_api::labels::Selector;
use orrery_api::types::{self, LabelSelector, ServiceSpec};
use orrery_api::{Codec, Collection, IntOrString, Key, Object, Resource, StrMap};
use orrery_sim::SharedSort;

use super::label_index::LabelIndex;
use super::{Attachment, Breakage, BrokenReference, Entry, EntryKind, Graph, Service, Workload};
use crate::objects::owner;
use crate::rules::GATEWAY_GROUP;
use crate::template::KINDS;
use crate::{Location, ObjectRef, Objects, Rule, Sources, Template, calls, references, rules};

struct Builder<'a> {
    objects: &'a dyn Objects,
    namespaces: &'a dyn Fn(&str) -> bool,
    /// The template of each of the graph's workloads.
    templates: Vec<Template<'a>>,
    labels: LabelIndex,
    graph: Graph,
}

impl Graph {
    /// Computes the graph of the namespaces for which `namespaces` returns true.
    pub fn of(sources: &Sources<'_>, namespaces: &dyn Fn(&str) -> bool) -> Self {
        let mut builder = Builder {
            objects: sources.objects,
            namespaces,
            templates: Vec::new(),
            labels: LabelIndex::default(),
            graph: Self::default(),
        };
        builder.add_workloads(sources);
        builder.add_pods();
        for at in 0..builder.templates.len() {
            builder.add_references(at);
            builder.add_generated_claims(at);
        }
        builder.add_routes(sources.objects.collection(Resource::INGRESSES), EntryKind::Ingress);
        for routes in sources.objects.in_all_versions(GATEWAY_GROUP, "httproutes") {
            builder.add_routes(Some(routes), EntryKind::HttpRoute);
        }
        builder.add_services();
        builder.add_autoscalers();
        builder.add_budgets();
        builder.graph
    }
}

impl Workload {
    /// Returns the labels of the template and of each pod.
    fn label_sets(&self) -> impl Iterator<Item = &StrMap> {
        [&self.meta.labels].into_iter().chain(self.pods.iter().map(|pod| &pod.meta().labels))
    }

    fn has_port(&self, name: &str) -> bool {
        let containers = self.spec.containers.iter().chain(self.spec.init_containers.iter());
        containers.flat_map(|it| it.ports.iter()).any(|port| port.name == name)
    }

    fn attach(&mut self, object: &Object, location: Location) {
        let id = ObjectRef::of(object);
        self.attachments.push(Attachment { id, object: Some(object.clone()), location });
    }
}

/// Returns whether an object's owner is gone, so that the garbage collector will delete it.
fn is_garbage(object: &Object) -> bool {
    object.meta().deletion_timestamp.is_some() && object.meta().controller().is_some()
}

impl<'a> Builder<'a> {
    fn included(&self, collection: Option<&'a Collection>) -> Vec<&'a Object> {
        let all = collection.into_iter().flat_map(Collection::iter);
        all.filter(|it| (self.namespaces)(it.namespace())).collect()
    }

    fn list(&self, resource: Resource) -> Vec<&'a Object> {
        self.included(self.objects.collection(resource))
    }

    fn report(&mut self, location: Location, breakage: Breakage) {
        self.graph.broken.push(BrokenReference { location, breakage });
    }

    fn add_workloads(&mut self, sources: &Sources<'_>) {
        let mut kinds = [&KINDS[..], &[Resource::PODS]].concat();
        kinds.shared_sort();
        for kind in kinds {
            let all = self.list(kind).into_iter();
            let tops = all.filter(|it| owner(self.objects, it).is_none() && !is_garbage(it));
            self.templates.extend(tops.filter_map(Template::of));
        }
        for template in &self.templates {
            let found = calls::find(sources, template, &|_| None);
            self.graph.workloads.push(Workload {
                id: ObjectRef::of(template.workload),
                object: template.workload.clone(),
                meta: template.meta.clone(),
                spec: template.spec.clone(),
                replicas: template.replicas(),
                pods: Vec::new(),
                services: Vec::new(),
                calls: found.made,
                removed_calls: found.removed,
                attachments: Vec::new(),
            });
        }
    }

    fn add_pods(&mut self) {
        for pod in self.list(Resource::PODS) {
            if let Some(at) = self.graph.workload_index(&crate::workload_of(self.objects, pod)) {
                self.graph.workloads[at].pods.push(pod.clone());
            }
        }
        for (at, workload) in self.graph.workloads.iter().enumerate() {
            let mut previous = None;
            for labels in workload.label_sets() {
                if previous.replace(labels) != Some(labels) {
                    self.labels.add(workload.id.key.namespace(), labels, at);
                }
            }
        }
    }

    fn add_references(&mut self, at: usize) {
        let spec = self.templates[at].spec.dump();
        let namespace = self.templates[at].workload.namespace();
        for reference in references::all(&spec) {
            let id = ObjectRef::new(reference.resource, namespace, reference.name);
            let object = self.objects.get(id.resource, &id.key);
            let location = self.templates[at].location(&reference.field);
            // A claim template replaces the volume of the same name.
            if self.is_replaced(at, &id) {
                continue;
            }
            match object {
                _ if reference.is_optional => {}
                None => self.report(location.clone(), Breakage::MissingObject(id.clone())),
                Some(object) => {
                    for key in reference.keys.iter().filter(|it| !references::has_key(object, it)) {
                        self.report(
                            location.clone(),
                            Breakage::MissingKey(id.clone(), (*key).into()),
                        );
                    }
                }
            }
            let attachments = &mut self.graph.workloads[at].attachments;
            if attachments.iter().all(|it| it.id != id) {
                attachments.push(Attachment { id, object: object.cloned(), location });
            }
        }
    }

    fn is_replaced(&self, at: usize, claim: &ObjectRef) -> bool {
        let template = &self.templates[at];
        let generated = template.workload.part("spec").at("volumeClaimTemplates").items();
        claim.resource == Resource::PERSISTENTVOLUMECLAIMS
            && template.spec.volumes.iter().any(|volume| {
                volume.at("persistentVolumeClaim").at("claimName").text() == claim.key.name()
                    && generated.iter().any(|it| it.at("metadata").at("name") == volume.at("name"))
            })
    }

    /// Attaches the claims that a StatefulSet has created, which outlive its pods.
    fn add_generated_claims(&mut self, at: usize) {
        let Some(claims) = self.objects.collection(Resource::PERSISTENTVOLUMECLAIMS) else {
            return;
        };
        let set = self.templates[at].workload;
        for (index, template) in
            set.part("spec").at("volumeClaimTemplates").items().iter().enumerate()
        {
            let name = format!("{}-{}-", template.at("metadata").at("name").text(), set.name());
            let prefix = Key::new(set.namespace(), &name);
            for (key, claim) in claims.starting_at(&prefix) {
                let Some(ordinal) = key.as_str().strip_prefix(prefix.as_str()) else { break };
                if ordinal.parse::<u32>().is_ok() {
                    let field = format!("spec.volumeClaimTemplates[{index}]");
                    self.graph.workloads[at].attach(claim, Location::new(set, &field));
                }
            }
        }
    }

    fn add_entry(&mut self, object: &Object, kind: EntryKind, rules: Vec<Rule>) {
        let id = ObjectRef::of(object);
        self.graph.entries.push(Entry { id, object: object.clone(), kind, rules });
    }

    fn add_routes(&mut self, routes: Option<&'a Collection>, kind: EntryKind) {
        for route in self.included(routes) {
            self.add_entry(route, kind, rules::rules_of(self.objects, route));
            self.graph.broken.extend(rules::broken_backends(self.objects, route));
        }
    }

    fn add_services(&mut self) {
        for object in self.list(Resource::SERVICES) {
            let Some(service) = object.get::<types::Service>() else { continue };
            if calls::is_apiserver(&object.key()) {
                continue;
            }
            let workloads = self.select(object, &service.spec);
            self.graph.services.push(Service {
                key: object.key(),
                object: object.clone(),
                workloads,
            });
            let kind = match service.spec.kind.as_str() {
                "LoadBalancer" => EntryKind::LoadBalancer,
                "NodePort" => EntryKind::NodePort,
                _ => continue,
            };
            let rules = service.spec.ports.iter().enumerate().map(|(at, port)| Rule {
                request_path: "/".into(),
                backends: vec![(object.key(), u16::try_from(port.port).unwrap_or(0))],
                field: format!("spec.ports[{at}]").into(),
                ..Rule::default()
            });
            self.add_entry(object, kind, rules.collect());
        }
    }

    /// Ties a Service to the workloads that it selects, and returns them.
    fn select(&mut self, service: &Object, spec: &ServiceSpec) -> Vec<usize> {
        if spec.selector.is_empty() || spec.kind == "ExternalName" {
            return Vec::new();
        }
        let selector = Selector::from_map(&spec.selector);
        let mut selected = self.labels.candidates(service.namespace(), &spec.selector).to_vec();
        selected.retain(|at| {
            self.templates[*at].is_selected_by(&spec.selector)
                || self.graph.workloads[*at].label_sets().any(|it| selector.matches(it))
        });
        if selected.is_empty() {
            self.report(Location::new(service, "spec.selector"), Breakage::SelectsNothing);
            return selected;
        }
        for at in &selected {
            self.graph.workloads[*at].services.push(service.key());
        }
        for (index, port) in spec.ports.iter().enumerate() {
            if let IntOrString::Str(name) = &port.target_port
                && !name.is_empty()
                && !selected.iter().any(|at| self.graph.workloads[*at].has_port(name))
            {
                let location = Location::new(service, &format!("spec.ports[{index}].targetPort"));
                self.report(location, Breakage::MissingTargetPort(name.clone()));
            }
        }
        selected
    }

    fn add_autoscalers(&mut self) {
        for autoscaler in self.list(Resource::HORIZONTALPODAUTOSCALERS) {
            let target = autoscaler.part("spec").at("scaleTargetRef");
            let kind = Resource::mapped_kind(target.at("kind").text());
            let kind = KINDS.iter().find(|it| it.info().kind == kind);
            let Some(kind) = kind else { continue };
            let id = ObjectRef::new(*kind, autoscaler.namespace(), target.at("name").text());
            let location = Location::new(autoscaler, "spec.scaleTargetRef.name");
            if let Some(at) = self.graph.workload_index(&id) {
                self.graph.workloads[at].attach(autoscaler, location);
            } else if self.objects.get(id.resource, &id.key).is_none() {
                self.report(location, Breakage::MissingObject(id));
            }
        }
    }

    fn add_budgets(&mut self) {
        for budget in self.list(Resource::PODDISRUPTIONBUDGETS) {
            let written = budget.part("spec").at("selector");
            let labels = LabelSelector::load(written);
            let selector = Selector::from((!written.is_null()).then_some(&labels));
            let location = Location::new(budget, "spec.selector");
            let mut selected =
                self.labels.candidates(budget.namespace(), &labels.match_labels).to_vec();
            selected
                .retain(|at| self.graph.workloads[*at].label_sets().any(|it| selector.matches(it)));
            for at in &selected {
                self.graph.workloads[*at].attach(budget, location.clone());
            }
            if selected.is_empty() {
                self.report(location, Breakage::SelectsNothing);
            }
        }
    }
}
