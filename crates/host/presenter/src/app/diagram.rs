//! The cards and the edges of an application's graph, without its traffic.

use smol_str::{SmolStr, format_smolstr};

use orrery_api::types::Service;
use orrery_api::{Key, Resource};
use orrery_app::{Call, Entry, EntryKind, Graph, ObjectRef, Objects, SourceKind, Workload};
use orrery_cluster::Cluster;
use orrery_i18n::{Lang, app as texts, in_each, story};
use orrery_sim::{SharedSort, VecMap};
use orrery_view::app::{AppView, CardKind, CardView, EdgeKind, EdgeView};

use super::controllers::Controllers;
use super::tiles::LostNodes;
use super::{chips, services, tiles};
use crate::map::picture::PictureTracker;
use crate::names::id_of_ref;
use crate::traffic::likeliest_front;

const WORKLOADS_MAX: usize = 100;
const CARDS_MAX: usize = 160;
const EDGES_MAX: usize = 600;
/// The most cards and pods of an application whose pods can be drawn on their nodes.
const SMALL_CARDS_MAX: usize = 8;
const SMALL_PODS_MAX: usize = 150;
/// The index of the users' card.
const USERS: usize = 0;

#[derive(Clone, Default)]
pub(super) struct Diagram {
    pub view: AppView,
    /// The card of each object; `None` for one that was left out.
    cards: VecMap<ObjectRef, Option<usize>>,
}

pub(super) fn drawn_workloads(graph: &Graph) -> &[Workload] {
    &graph.workloads[..graph.workloads.len().min(WORKLOADS_MAX)]
}

fn service_ref(key: &Key) -> ObjectRef {
    ObjectRef { resource: Resource::SERVICES, key: key.clone() }
}

/// Returns the Service that a call goes to, or would go to if it existed.
fn called_service(caller: &Workload, call: &Call) -> Option<Key> {
    let missing = call.missing_service(caller.id.key.namespace());
    call.service().cloned().or(missing.filter(|_| !call.is_secret() && !call.is_skipped))
}

fn add_name(edge: &mut EdgeView, name: SmolStr) {
    if !edge.names.contains(&name) {
        edge.names.push(name);
    }
}

impl Diagram {
    pub(super) fn of(
        graph: &Graph,
        objects: &dyn Objects,
        cluster: &Cluster,
        lost: &LostNodes,
        pictures: &PictureTracker,
    ) -> Self {
        let mut diagram = Self::default();
        let kind = if graph.entries.is_empty() { CardKind::Clients } else { CardKind::Users };
        diagram.view.cards.push(CardView { key: "users".into(), kind, ..CardView::default() });
        diagram.add_entries(graph, objects, lost, pictures);
        let workloads = drawn_workloads(graph);
        diagram.view.omitted += graph.workloads.len() - workloads.len();
        for workload in workloads {
            diagram.add_workload(workload, lost, pictures);
        }
        for service in &graph.services {
            diagram.add_service(graph, service);
        }
        for entry in &graph.entries {
            diagram.add_routes(entry, objects);
        }
        for workload in workloads {
            for call in &workload.calls {
                diagram.add_call(workload, call, objects);
            }
        }
        diagram.add_broken(graph, objects);
        if graph.entries.is_empty() {
            diagram.add_front(graph, cluster);
        }
        // Declaring a call changes its place among the calls, which must move no card.
        diagram.view.edges.shared_sort_by_key(|edge| (edge.from, edge.to));
        diagram.finish_cards();
        let pods: usize = graph.workloads.iter().map(|it| it.pods.len()).sum();
        let cards = diagram.view.cards.len().max(graph.services.len());
        if pictures.loads().is_none() && cards <= SMALL_CARDS_MAX && pods <= SMALL_PODS_MAX {
            diagram.view.can_show_nodes = true;
            for service in &graph.services {
                let Some(at) = diagram.card_of_service(&service.key) else { continue };
                diagram.view.cards[at].services.extend(services::view(cluster, &service.object));
            }
        }
        diagram
    }

    /// Returns the card of the users outside or inside the cluster, which is added if it is new.
    pub(super) fn users(&mut self, is_outside: bool) -> usize {
        let cards = &mut self.view.cards;
        let kind = if is_outside { CardKind::Users } else { CardKind::Clients };
        if is_outside {
            cards[USERS].kind = kind;
        }
        cards.iter().position(|card| card.kind == kind).unwrap_or_else(|| {
            cards.push(CardView { key: "clients".into(), kind, ..CardView::default() });
            cards.len() - 1
        })
    }

    pub(super) fn card_of(&self, object: &ObjectRef) -> Option<usize> {
        *self.cards.get(object)?
    }

    pub(super) fn card_of_service(&self, key: &Key) -> Option<usize> {
        self.card_of(&service_ref(key))
    }

    pub(super) fn callee(&self, caller: &Workload, call: &Call) -> Option<usize> {
        self.card_of_service(&called_service(caller, call)?)
    }

    pub(super) fn edge_between(&self, from: usize, to: usize) -> Option<usize> {
        self.view.edges.iter().position(|edge| edge.from == from && edge.to == to)
    }

    pub(super) fn edge_of_call(&self, caller: &Workload, call: &Call) -> Option<usize> {
        self.edge_between(self.card_of(&caller.id)?, self.callee(caller, call)?)
    }

    /// Returns the edge between two cards, which is added if it is new.
    pub(super) fn connect(&mut self, from: usize, to: usize, kind: EdgeKind) -> Option<usize> {
        if let Some(edge) = self.edge_between(from, to) {
            return Some(edge);
        }
        if self.view.edges.len() == EDGES_MAX {
            self.view.omitted += 1;
            return None;
        }
        self.view.edges.push(EdgeView {
            key: format_smolstr!("{}:{}", self.view.cards[from].key, self.view.cards[to].key),
            from,
            to,
            kind,
            is_assumed: kind == EdgeKind::Call || from == USERS,
            is_optional: kind == EdgeKind::Call,
            ..EdgeView::default()
        });
        Some(self.view.edges.len() - 1)
    }

    /// Returns the card of an object, which is added if it is new.
    fn add_card(&mut self, object: &ObjectRef, kind: CardKind) -> Option<usize> {
        if let Some(known) = self.cards.get(object) {
            return *known;
        }
        let at = Some(self.view.cards.len()).filter(|at| *at < CARDS_MAX);
        self.cards.insert(object.clone(), at);
        if at.is_none() {
            self.view.omitted += 1;
            return None;
        }
        let id = id_of_ref(object);
        let is_missing = kind == CardKind::Missing;
        self.view.cards.push(CardView {
            key: format_smolstr!("{}/{}/{}", id.kind, id.namespace, id.name),
            kind,
            name: id.name.clone(),
            namespace: id.namespace.clone(),
            subtitle: in_each(|lang| story::kind_name(&id.kind, lang).to_owned()),
            object: (!is_missing).then_some(id),
            ..CardView::default()
        });
        at
    }

    fn add_entries(
        &mut self,
        graph: &Graph,
        objects: &dyn Objects,
        lost: &LostNodes,
        pictures: &PictureTracker,
    ) {
        let mut controllers = None;
        for kind in [EntryKind::Ingress, EntryKind::HttpRoute] {
            for entry in graph.entries.iter().filter(|it| it.kind == kind) {
                let Some(at) = self.add_card(&entry.id, CardKind::Entry) else { continue };
                let card = &mut self.view.cards[at];
                let controllers = controllers.get_or_insert_with(|| Controllers::of(objects));
                tiles::add(card, &controllers.serving(entry), lost, pictures);
                card.without_pods = texts::NO_CONTROLLER.map(SmolStr::new_static);
            }
        }
    }

    fn add_workload(&mut self, workload: &Workload, lost: &LostNodes, pictures: &PictureTracker) {
        let Some(at) = self.add_card(&workload.id, CardKind::Workload) else { return };
        let card = &mut self.view.cards[at];
        let mut without_pods = texts::NO_PODS;
        if workload.id.resource == Resource::CRONJOBS {
            let schedule = workload.object.part("spec").at("schedule").text();
            card.subtitle = card.subtitle.clone().map(|kind| format!("{kind} · {schedule}"));
            without_pods = texts::NO_RUN;
        } else if workload.replicas == Some(0) {
            without_pods = texts::SCALED_TO_ZERO;
        }
        card.without_pods = without_pods.map(SmolStr::new_static);
        card.ready = tiles::ready(workload);
        tiles::add(card, &workload.pods, lost, pictures);
        card.chips = chips::of(workload);
    }

    fn add_service(&mut self, graph: &Graph, service: &orrery_app::Service) {
        let workloads = service.workloads.iter().map(|at| self.card_of(&graph.workloads[*at].id));
        let workloads: Vec<Option<usize>> = workloads.collect();
        let id = service_ref(&service.key);
        // An application's only Service has room for a card of its own.
        let is_alone = graph.services.len() == 1;
        if let [only] = workloads[..]
            && !is_alone
        {
            self.cards.insert(id.clone(), only);
        }
        let Some(at) = self.add_card(&id, CardKind::Plain) else { return };
        for workload in workloads.into_iter().flatten().filter(|it| *it != at) {
            self.connect(at, workload, EdgeKind::Selector);
        }
        let ports = service.object.get::<Service>().into_iter().flat_map(|it| it.spec.ports.iter());
        let ports = ports.filter_map(|it| u16::try_from(it.port).ok());
        self.view.cards[at].addresses.extend(ports.map(|port| (service.key.name().into(), port)));
    }

    /// Returns the card of a Service that `referrer` names, even if the graph lacks it.
    fn add_named(&mut self, key: &Key, referrer: &ObjectRef, all: &dyn Objects) -> Option<usize> {
        let id = service_ref(key);
        if all.get(Resource::SERVICES, key).is_some() {
            return self.add_card(&id, CardKind::Plain);
        }
        let at = self.add_card(&id, CardKind::Missing)?;
        self.view.cards[at].chips = vec![chips::missing(&id, referrer)];
        Some(at)
    }

    fn add_routes(&mut self, entry: &Entry, objects: &dyn Objects) -> Option<()> {
        let card = self.card_of(&entry.id)?;
        let way_in = self.connect(USERS, card, EdgeKind::Route)?;
        self.view.edges[way_in].is_assumed = false;
        if let Some(Service { spec, status, .. }) = entry.object.get() {
            let port = spec.ports.iter().find(|it| it.protocol == "TCP").or(spec.ports.first());
            let name = match port {
                // Until a load balancer has an address, users come by its node port.
                Some(port) if port.node_port > 0 && status.load_balancer.ingress.is_empty() => {
                    format_smolstr!("NodePort {}", port.node_port)
                }
                _ => spec.kind.clone(),
            };
            add_name(&mut self.view.edges[way_in], name);
            return Some(());
        }
        let has_hosts = entry.rules.windows(2).any(|pair| pair[0].host != pair[1].host);
        for rule in &entry.rules {
            let host = if has_hosts { rule.host.as_str() } else { "" };
            let path = if rule.path.is_empty() { "/*" } else { rule.path.as_str() };
            for (service, _) in &rule.backends {
                let Some(to) = self.add_named(service, &entry.id, objects) else { continue };
                let Some(edge) = self.connect(card, to, EdgeKind::Route) else { continue };
                add_name(&mut self.view.edges[edge], format_smolstr!("{host}{path}"));
            }
        }
        Some(())
    }

    fn add_call(&mut self, caller: &Workload, call: &Call, objects: &dyn Objects) -> Option<()> {
        let from = self.card_of(&caller.id)?;
        let to = self.add_named(&called_service(caller, call)?, &caller.id, objects)?;
        let edge = self.connect(from, to, EdgeKind::Call)?;
        let edge = &mut self.view.edges[edge];
        edge.is_assumed &= call.is_assumed();
        edge.is_optional &= !call.is_required;
        match &call.source.kind {
            SourceKind::Env(name) | SourceKind::File { name, .. } => add_name(edge, name.clone()),
            SourceKind::Args => add_name(edge, "args".into()),
            _ if !call.path.is_empty() && !call.is_secret() => add_name(edge, call.path.clone()),
            _ => {}
        }
        Some(())
    }

    fn add_broken(&mut self, graph: &Graph, objects: &dyn Objects) {
        for broken in &graph.broken {
            let owner = &broken.location.object;
            let is_left_out = graph.workload_index(owner).is_some_and(|at| at >= WORKLOADS_MAX);
            let has_card = matches!(&broken.breakage,
                orrery_app::Breakage::MissingObject(id) if self.card_of(id).is_some());
            if is_left_out || has_card {
                continue;
            }
            if let Some(at) = self.add_card(owner, CardKind::Plain) {
                chips::add_broken(&mut self.view.cards[at].chips, broken, objects);
            }
        }
    }

    /// Leads the users of an application without an entry to its likeliest front.
    fn add_front(&mut self, graph: &Graph, cluster: &Cluster) -> Option<usize> {
        let front = self.card_of_service(likeliest_front(cluster, graph)?)?;
        self.connect(USERS, front, EdgeKind::Route)
    }

    fn finish_cards(&mut self) {
        let cards = &mut self.view.cards[1..];
        let has_namespaces = cards.windows(2).any(|pair| pair[0].namespace != pair[1].namespace);
        for card in cards {
            card.chips.shared_sort_by_key(|chip| chip.kind);
            card.subtitle = in_each(|lang| subtitle(card, has_namespaces, lang));
        }
    }
}

/// Puts a card's namespace and its Services before its kind.
fn subtitle(card: &CardView, has_namespaces: bool, lang: Lang) -> String {
    let mut parts = Vec::from_iter(has_namespaces.then(|| card.namespace.to_string()));
    if !card.addresses.is_empty() {
        let mut services = story::kind_name("Service", lang).to_owned();
        let mut previous = &card.name;
        for (name, port) in &card.addresses {
            let shown = if name == previous { "" } else { name.as_str() };
            services += &format!(" {shown}:{port}");
            previous = name;
        }
        parts.push(services);
    }
    if card.addresses.is_empty() || card.kind == CardKind::Workload {
        parts.push(card.subtitle[lang].clone());
    }
    parts.join(" · ")
}
