//! Objects and their relations, compared with the start of the window.
//!
//! `links` finds what an object owns, selects and names, and `facts` the fields that it shows.

mod facts;
mod links;

use orrery_api::{Object, Resource};
use orrery_cluster::Cluster;
use orrery_view::close_up::objects::{Edge, Fact, ObjectGraph, Relation, Vertex};
use orrery_view::close_up::{Diagram, Presence, is_named};
use orrery_view::masters::PodMark;
use orrery_view::subject::ObjectId;
use smol_str::SmolStr;

use self::links::Link;
use super::timeline::short_name;
use crate::close_up::Source;
use crate::map::picture::objects_with_prefix;
use crate::map::pods::workload;
use crate::names::{custom_resources, id_of};

/// Maximum number of objects that are read, and of vertices.
const OBJECTS_MAX: usize = 120;
const VERTICES_MAX: usize = 24;
/// The built-in kinds that are drawn if the diagram names none. Custom resources are drawn too.
const USUAL_KINDS: &str = "pod deployment statefulset daemonset job cronjob service ingress \
    configmap secret persistentvolumeclaim persistentvolume serviceaccount role rolebinding \
    networkpolicy horizontalpodautoscaler poddisruptionbudget resourcequota limitrange";

/// The objects that the diagram asks for, at one moment.
#[derive(Default)]
struct Scene {
    objects: Vec<(ObjectId, Object, Vec<Fact>)>,
    links: Vec<Link>,
    unread: usize,
}

pub(super) fn of(
    source: Source<'_>,
    diagram: &Diagram,
    start: Option<&Cluster>,
) -> Option<ObjectGraph> {
    let now = Scene::of(source.cluster(), diagram)?;
    let earlier = start.and_then(|it| Scene::of(it, diagram));
    let before = earlier.as_ref().unwrap_or(&now);
    let mut graph = ObjectGraph { vertices: Vec::new(), edges: Vec::new(), hidden: now.unread };
    // The IDs for which each vertex stands, and the workload of its pods.
    let mut members: Vec<(Vec<ObjectId>, Option<ObjectId>)> = Vec::new();
    let gone = before.objects.iter().filter(|(id, ..)| now.get(id).is_none());
    for (id, object, facts) in now.objects.iter().chain(gone) {
        let old = before.get(id).filter(|(_, old, _)| old.uid() == object.uid());
        let presence = match (now.get(id), old) {
            (None, _) => Presence::Gone,
            (_, None) => Presence::New,
            _ => Presence::Kept,
        };
        let mut facts = facts::compared(facts, old.map_or(facts, |(.., facts)| facts));
        facts.retain(|it| {
            if it.is_status { presence != Presence::Gone } else { !source.cx.hides_causes }
        });
        let is_pod = object.resource() == Resource::PODS;
        let pods = Vec::from_iter(is_pod.then(|| pod_mark(source, object)));
        let vertex = Vertex { id: id.clone(), presence, is_missing: false, facts, pods };
        let owner = is_pod.then(|| workload(object, source.cx.pictures.keys()));
        let is_like = |at: &usize| {
            let other = &graph.vertices[*at];
            let (ids, others_owner) = &members[*at];
            owner.is_some()
                && owner == *others_owner
                && (other.presence, &other.facts) == (presence, &vertex.facts)
                && [&now, before].iter().all(|it| it.has_same_links(id, &ids[0]))
        };
        match (0..members.len()).find(is_like) {
            Some(at) => {
                graph.vertices[at].pods.extend(vertex.pods);
                members[at].0.push(id.clone());
            }
            None if members.len() == VERTICES_MAX => graph.hidden += 1,
            None => {
                graph.vertices.push(vertex);
                members.push((vec![id.clone()], owner));
            }
        }
    }
    let members: Vec<Vec<ObjectId>> = members.into_iter().map(|(ids, _)| ids).collect();
    add_edges(&mut graph, members, [before, &now], diagram, source.cx.hides_causes);
    (!graph.vertices.is_empty()).then_some(graph)
}

fn pod_mark(source: Source<'_>, pod: &Object) -> PodMark {
    let mark = source.mark(pod);
    let slot = source.revision_color(pod).unwrap_or(mark.slot);
    PodMark { name: short_name(source, pod), slot, ..mark }
}

/// Adds the links of both moments, and a vertex for each object that is only named.
fn add_edges(
    graph: &mut ObjectGraph,
    mut members: Vec<Vec<ObjectId>>,
    [before, now]: [&Scene; 2],
    diagram: &Diagram,
    hides_causes: bool,
) {
    let gone = before.links.iter().filter(|old| !now.links.iter().any(|it| it.has_ends_of(old)));
    let kept = now.links.iter().map(|it| match before.links.contains(it) {
        true => (it, Presence::Kept),
        false => (it, Presence::New),
    });
    for (link, presence) in kept.chain(gone.map(|it| (it, Presence::Gone))) {
        let place = |members: &[Vec<ObjectId>], id| members.iter().position(|it| it.contains(id));
        let named = if link.relation == Relation::Names { &link.to } else { &link.from };
        let is_missing = link.may_dangle && now.unread == 0 && place(&members, named).is_none();
        if is_missing && !hides_causes && members.len() < VERTICES_MAX && is_wanted(diagram, named)
        {
            let facts = Vec::new();
            let pods = Vec::new();
            let presence = if presence == Presence::Gone { presence } else { Presence::Kept };
            graph.vertices.push(Vertex { id: named.clone(), presence, is_missing, facts, pods });
            members.push(vec![named.clone()]);
        }
        let Some((from, to)) = place(&members, &link.from).zip(place(&members, &link.to)) else {
            continue;
        };
        let is_hidden = hides_causes && link.relation == Relation::Refuses;
        let is_drawn = graph.edges.iter().any(|it| (it.from, it.to) == (from, to));
        // An object that was created again under its name never had the old one's links.
        let is_of_namesake = presence == Presence::Gone
            && [from, to].iter().any(|at| graph.vertices[*at].presence == Presence::New);
        if from != to && !is_drawn && !is_hidden && !is_of_namesake {
            let is_secret = hides_causes && link.relation != Relation::Owns;
            let label = if is_secret { SmolStr::default() } else { link.label.clone() };
            graph.edges.push(Edge { from, to, relation: link.relation, label, presence });
        }
    }
}

/// Returns whether the diagram draws an object, or would if it existed.
fn is_wanted(diagram: &Diagram, id: &ObjectId) -> bool {
    let is_given = id.is_system()
        || id.name.starts_with("system:")
        || id.name == "kube-root-ca.crt"
        || id.kind == "Service" && id.name == "kubernetes"
        || id.kind == "Namespace" && (id.name.starts_with("kube-") || id.name == "default");
    let kinds = diagram.kinds();
    if kinds.is_empty() {
        let is_usual = USUAL_KINDS.split(' ').any(|it| id.kind.eq_ignore_ascii_case(it));
        let is_custom = crate::names::resource_of(&id.kind).is_none();
        let is_default = id.kind == "ServiceAccount" && id.name == "default";
        return (is_usual || is_custom)
            && !is_given
            && !is_default
            && id.namespace != "kube-public";
    }
    let names = |(kind, name): &(&str, &str)| match *name {
        "*" => id.kind.eq_ignore_ascii_case(kind) && !is_given && id.namespace != "kube-public",
        name => {
            let full = format!("{}/{}", id.namespace, id.name);
            id.kind.eq_ignore_ascii_case(kind)
                && (is_named(&id.name, name) || is_named(&full, name))
        }
    };
    kinds.iter().any(names)
}

impl Scene {
    /// Reads etcd, so that it needs no API server.
    fn of(cluster: &Cluster, diagram: &Diagram) -> Option<Self> {
        let keys = cluster.store()?.keys();
        let kinds = diagram.kinds();
        let is_listed = |it: &Resource| {
            let is_it = |kind: &str| it.info().kind.eq_ignore_ascii_case(kind);
            match kinds.is_empty() {
                true => USUAL_KINDS.split(' ').any(is_it),
                false => kinds.iter().any(|(kind, _)| is_it(kind)),
            }
        };
        let built_in = Resource::all().filter(|it| *it == it.stored() && is_listed(it));
        let custom = custom_resources(keys).filter(|it| kinds.is_empty() || is_listed(it));
        let all = built_in.chain(custom).flat_map(|it| objects_with_prefix(keys, it, ""));
        let mut wanted = all.filter(|it| is_wanted(diagram, &id_of(it)));
        let objects: Vec<Object> = wanted.by_ref().take(OBJECTS_MAX).collect();
        let links = objects.iter().flat_map(|it| links::of(it, &objects, keys)).collect();
        let entry = |it: &Object| (id_of(it), it.clone(), facts::of(it, cluster, diagram));
        let mut scene =
            Self { objects: objects.iter().map(entry).collect(), links, unread: wanted.count() };
        scene.add_subjects();
        Some(scene)
    }

    /// Adds the users and groups that bindings name, which are no objects.
    fn add_subjects(&mut self) {
        for link in self.links.clone() {
            let is_subject = matches!(link.from.kind.as_str(), "User" | "Group");
            if let Some((_, binding, _)) = self.get(&link.to).filter(|_| is_subject)
                && self.get(&link.from).is_none()
            {
                self.objects.push((link.from, binding.clone(), Vec::new()));
            }
        }
    }

    fn get(&self, id: &ObjectId) -> Option<&(ObjectId, Object, Vec<Fact>)> {
        self.objects.iter().find(|(own, ..)| own == id)
    }

    fn has_same_links(&self, one: &ObjectId, other: &ObjectId) -> bool {
        self.neighbors(one).eq(self.neighbors(other))
    }

    fn neighbors<'a>(&'a self, id: &'a ObjectId) -> impl Iterator<Item = &'a ObjectId> {
        let other_end = move |it: &'a Link| match (it.from == *id, it.to == *id) {
            (true, _) => Some(&it.to),
            (_, true) => Some(&it.from),
            _ => None,
        };
        self.links.iter().filter_map(other_end).filter(|it| self.get(it).is_some())
    }
}
