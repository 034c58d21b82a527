//! The states that pods, their containers and nodes have had in etcd.

use std::collections::BTreeMap;

use orrery_api::types::{Node, Pod, Uid};
use orrery_api::{Object, Resource, Value};
use orrery_apiserver::printers;
use orrery_cluster::{Cluster, Command, Record, Session};
use orrery_kubelet::{self as kubelet, About, ContainerRecord};
use orrery_sim::{RecordId, SharedSort, Time};
use orrery_view::close_up::timeline::{Incident, Life, LifeKind, Requests, Span, Timeline};
use orrery_view::close_up::{Diagram, is_named};
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::is_system;
use smol_str::{SmolStr, format_smolstr};

use super::history::Change;
use super::window::{Window, is_change, is_traffic};
use crate::close_up::Source;
use crate::map::picture::objects_with_prefix;
use crate::map::pods::{has_generated_name, status};
use crate::names::id_of;
use crate::records::Entry;

/// Maximum number of rows, and of the pods that are read for them.
const LIVES_MAX: usize = 30;
const PODS_MAX: usize = 500;
const COMMANDS_MAX: usize = 12;
const PROBES_MAX: usize = 100;

/// An object's versions, each with the time from which it held. `None` stands for its removal.
struct Versions {
    latest: Object,
    all: Vec<(Option<u64>, Option<Object>)>,
}

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    matches!(record, Record::Power(..)) || failed_probe(record).is_some()
}

fn failed_probe(record: &Record) -> Option<&About> {
    match record {
        Record::Kubelet(
            _,
            kubelet::Record::Container(about, _, ContainerRecord::Probed(_, false)),
        ) => Some(about),
        _ => None,
    }
}

pub(super) fn of(
    source: Source<'_>,
    diagram: &Diagram,
    window: &Window<'_>,
    writes: &[Change<'_>],
    records: &[RecordId],
) -> Option<Timeline> {
    let millis = |time: Time| time.since(window.time.min(time)).as_millis() as u64;
    let names = diagram.values("pod:");
    let is_wanted = |it: &Object| match names.is_empty() {
        true => diagram.has("system") || !is_system(it.namespace(), it.name()),
        false => names.iter().any(|name| is_named(it.name(), name)),
    };
    let (pods, unread) = versions(source, Resource::PODS, writes, &is_wanted, &millis);
    let (nodes, _) = versions(source, Resource::NODES, writes, &|_| true, &millis);
    let mut lives: Vec<Life> = nodes.iter().map(|it| node_life(source, it)).collect();
    let records = &records[records.partition_point(|id| *id < window.record)..];
    let entries = || records.iter().filter_map(|id| source.cx.session.timeline().get(*id));
    for entry in entries() {
        let Record::Power(host, is_on) = entry.payload else { continue };
        let name = source.cluster().topology().name(host);
        let incident = if is_on { Incident::PowerOn } else { Incident::PowerOff };
        let life = lives.iter_mut().find(|it| it.name == *name);
        life.into_iter().for_each(|it| it.incidents.push((millis(entry.time), incident)));
    }
    let is_calm =
        |it: &Life| it.spans.iter().all(|span| span.from.is_none() && span.status == "Ready");
    lives.retain(|it| !is_calm(it) || it.ended.is_some() || !it.incidents.is_empty());
    let has_tags = pods.iter().any(|it| image_tag(&it.latest) != image_tag(&pods[0].latest));
    let mut of_pods: Vec<Life> = pods.iter().map(|it| pod_life(source, it, has_tags)).collect();
    let slices = diagram
        .has("endpoints")
        .then(|| versions(source, Resource::ENDPOINTSLICES, writes, &|_| true, &millis).0);
    for (life, pod) in of_pods.iter_mut().zip(&pods).take(LIVES_MAX) {
        let is_own =
            |it: &&Entry| failed_probe(&it.payload).is_some_and(|it| it.uid == pod.latest.uid());
        let probes = entries().filter(|_| diagram.has("probes")).filter(is_own).take(PROBES_MAX);
        life.incidents.extend(probes.map(|it| (millis(it.time), Incident::ProbeFailed)));
        life.served = slices.iter().flatten().flat_map(|it| served(it, &pod.latest)).collect();
    }
    let ready = if of_pods.len() > 1 && unread == 0 { ready_counts(&of_pods) } else { Vec::new() };
    match diagram.has("containers") {
        true => lives.extend(pods.iter().flat_map(|it| container_lives(source, it))),
        false => lives.extend(of_pods),
    }
    let hidden = lives.len().saturating_sub(LIVES_MAX) + unread;
    lives.truncate(LIVES_MAX);
    let line = |command: &Command| match command {
        Command::Type { line } => Some(line.trim_start_matches("kubectl ").into()),
        _ => None,
    };
    // Beside another command, the start of traffic only resets its counts.
    let has_other = window.commands.iter().any(|it| is_change(it) && !is_traffic(it));
    let commands =
        window.commands.iter().filter(|it| is_change(it) && !(has_other && is_traffic(it)));
    let commands = commands.filter_map(|it| Some((millis(it.at.time), line(&it.command)?)));
    // The picture is drawn again once a second at most.
    let length = millis(source.cluster().now()).div_ceil(1000).max(1) * 1000;
    (!lives.is_empty()).then(|| Timeline {
        length,
        commands: commands.take(COMMANDS_MAX).collect(),
        lives,
        hidden,
        ready: if diagram.has("containers") { Vec::new() } else { ready },
        requests: requests(source.cluster(), window.time, length),
    })
}

/// Returns the versions of the wanted objects, oldest object first, and the number left unread.
fn versions(
    source: Source<'_>,
    resource: Resource,
    writes: &[Change<'_>],
    is_wanted: &dyn Fn(&Object) -> bool,
    millis: &dyn Fn(Time) -> u64,
) -> (Vec<Versions>, usize) {
    let mut all: BTreeMap<Uid, Versions> = BTreeMap::new();
    for Change { write, before, after } in writes {
        let Some(object) = after.as_ref().or(before.as_ref()) else { continue };
        if object.resource() != resource || !is_wanted(object) {
            continue;
        }
        let first = || Versions {
            latest: object.clone(),
            all: before.iter().map(|it| (None, Some(it.clone()))).collect(),
        };
        let own = all.entry(object.uid()).or_insert_with(first);
        own.latest = object.clone();
        own.all.push((Some(millis(write.time)), after.clone()));
    }
    let keys = source.cluster().store().map_or(source.cx.pictures.keys(), |it| it.keys());
    for object in objects_with_prefix(keys, resource, "").filter(is_wanted) {
        let only = || Versions { latest: object.clone(), all: vec![(None, Some(object.clone()))] };
        all.entry(object.uid()).or_insert_with(only);
    }
    let mut all: Vec<Versions> = all.into_values().collect();
    all.shared_sort_by_key(|it| (it.all[0].0, SmolStr::from(it.latest.name())));
    let unread = all.len().saturating_sub(PODS_MAX);
    all.truncate(PODS_MAX);
    (all, unread)
}

/// Returns the stretches in which an EndpointSlice has listed a pod as ready.
fn served(slice: &Versions, pod: &Object) -> Vec<(Option<u64>, Option<u64>)> {
    let lists = |slice: &Object| {
        let is_pod = |it: &&Value| it.at("targetRef").at("name").text() == pod.name();
        let body = slice.body_value();
        let mut own = body.at("endpoints").items().iter().filter(is_pod);
        slice.namespace() == pod.namespace()
            && own.any(|it| it.at("conditions").at("ready").as_bool() == Some(true))
    };
    let mut all: Vec<(Option<u64>, Option<u64>)> = Vec::new();
    for (time, version) in &slice.all {
        match (all.last_mut().filter(|it| it.1.is_none()), version.as_ref().is_some_and(lists)) {
            (Some(open), false) => open.1 = *time,
            (None, true) => all.push((*time, None)),
            _ => {}
        }
    }
    all
}

type State = (PodDisplayState, SmolStr, i64);

/// Builds a row from each version's look, status and restart count.
fn life(source: Source<'_>, versions: &Versions, state: &dyn Fn(&Object) -> State) -> Life {
    let mark = source.mark(&versions.latest);
    let disruption = versions.latest.get::<Pod>().and_then(|it| it.condition("DisruptionTarget"));
    let mut life = Life {
        object: id_of(&versions.latest),
        kind: LifeKind::Pod,
        name: versions.latest.name().into(),
        note: SmolStr::default(),
        slot: source.revision_color(&versions.latest).unwrap_or(mark.slot),
        spans: Vec::new(),
        incidents: Vec::new(),
        served: Vec::new(),
        ended: None,
        disruption: disruption.map(|it| it.reason.clone()).unwrap_or_default(),
    };
    let mut restarts = None;
    for (from, object) in &versions.all {
        let Some(object) = object else {
            life.ended = *from;
            break;
        };
        let (look, status, count) = state(object);
        if life.spans.last().is_none_or(|it| (it.look, &it.status) != (look, &status)) {
            life.spans.push(Span { from: *from, look, status });
        }
        if restarts.replace(count).is_some_and(|before| before < count) {
            life.incidents.extend(from.map(|at| (at, Incident::Restart)));
        }
    }
    life
}

fn node_life(source: Source<'_>, versions: &Versions) -> Life {
    let state = |object: &Object| {
        let status = printers::row(object, Time::default()).cells.swap_remove(1);
        let look = match object.get::<Node>().is_some_and(Node::is_ready) {
            true if status == "Ready" => PodDisplayState::Succeeded,
            true => PodDisplayState::NotReady,
            false => PodDisplayState::Failed,
        };
        (look, status, 0)
    };
    Life { kind: LifeKind::Node, ..life(source, versions, &state) }
}

fn container_statuses(body: &Value) -> impl Iterator<Item = &Value> {
    let lists = ["initContainerStatuses", "containerStatuses"];
    lists.into_iter().flat_map(|it| body.at("status").at(it).items())
}

fn restarts(status: &Value) -> i64 {
    status.at("restartCount").as_int().unwrap_or(0)
}

fn image_tag(pod: &Object) -> Option<&str> {
    Some(pod.get::<Pod>()?.spec.containers.first()?.image.rsplit_once(':')?.1)
}

fn pod_life(source: Source<'_>, versions: &Versions, has_tags: bool) -> Life {
    let pod = &versions.latest;
    let state = |object: &Object| {
        let unknown = (PodDisplayState::Unknown, SmolStr::default());
        let (look, text) = object.get::<Pod>().map_or(unknown, |it| status(object, it));
        // A pod that has been told to stop is drawn so until it is gone, whatever it exits with.
        match object.meta().is_deleting() {
            true => (PodDisplayState::Terminating, "Terminating".into(), 0),
            false => (look, text, container_statuses(&object.body_value()).map(restarts).sum()),
        }
    };
    let node = pod.field("spec.nodeName").unwrap_or_default();
    let note = match image_tag(pod).filter(|_| has_tags) {
        Some(tag) => format_smolstr!(":{tag} {node}"),
        None => node,
    };
    Life { name: short_name(source, pod), note, ..life(source, versions, &state) }
}

/// Returns a generated name without the hash of the template.
pub(super) fn short_name(source: Source<'_>, pod: &Object) -> SmolStr {
    let hash = pod.meta().label("pod-template-hash").filter(|_| has_generated_name(pod));
    match hash.and_then(|it| pod.name().split_once(&format!("-{it}-"))) {
        Some((workload, _)) => format_smolstr!("{workload}…{}", source.mark(pod).name),
        None => pod.name().into(),
    }
}

fn container_lives(source: Source<'_>, versions: &Versions) -> Vec<Life> {
    // The containers of a static pod outlive its mirror, so that says nothing of them.
    if versions.latest.meta().controller().is_some_and(|it| it.kind == "Node") {
        return Vec::new();
    }
    let body = versions.latest.body_value();
    let lists = [("initContainers", LifeKind::InitContainer), ("containers", LifeKind::Container)];
    let of_list = |(list, kind)| body.at("spec").at(list).items().iter().map(move |it| (it, kind));
    let row = |(container, kind): (&Value, LifeKind)| {
        let name = container.at("name").text();
        let state = |object: &Object| {
            let body = object.body_value();
            let own = container_statuses(&body).find(|it| it.at("name").text() == name);
            container_state(own.unwrap_or(Value::null()))
        };
        let note = short_name(source, &versions.latest);
        Life { kind, name: name.into(), note, ..life(source, versions, &state) }
    };
    lists.into_iter().flat_map(of_list).map(row).collect()
}

fn container_state(status: &Value) -> State {
    let state = status.at("state");
    let reason = |part: &str| state.at(part).at("reason").as_str();
    let text = match state.at("running").is_null() {
        true => reason("waiting").or(reason("terminated")).unwrap_or("Pending"),
        false => "Running",
    };
    let look = PodDisplayState::from_status(text, status.at("ready").as_bool() == Some(true));
    (look, text.into(), restarts(status))
}

fn ready_counts(lives: &[Life]) -> Vec<(Option<u64>, usize)> {
    let mut steps: Vec<(Option<u64>, isize)> = vec![(None, 0)];
    for life in lives {
        let states = life.spans.iter().map(|it| (it.from, it.look == PodDisplayState::Ready));
        let mut was_ready = false;
        for (from, is_ready) in states.chain(life.ended.map(|at| (Some(at), false))) {
            steps.push((from, isize::from(is_ready) - isize::from(was_ready)));
            was_ready = is_ready;
        }
    }
    steps.shared_sort_by_key(|(from, _)| *from);
    let mut counts: Vec<(Option<u64>, usize)> = Vec::new();
    let mut count: usize = 0;
    for instant in steps.chunk_by(|a, b| a.0 == b.0) {
        count = count.saturating_add_signed(instant.iter().map(|it| it.1).sum());
        if counts.last().is_none_or(|it| it.1 != count) {
            counts.push((instant[0].0, count));
        }
    }
    counts
}

fn requests(cluster: &Cluster, start: Time, length: u64) -> Vec<Requests> {
    let history = &cluster.steady_traffic().history;
    let period = history.period().as_millis() as u64;
    let mut all: Vec<Requests> = Vec::new();
    for (at, counts) in history.periods.iter().enumerate() {
        let end = history.start + history.period() * (at as u32 + 1);
        if end <= start || counts.answered == 0 && counts.failed == 0 {
            continue;
        }
        let end = end.since(start).as_millis() as u64;
        let from = end.saturating_sub(period).min(length);
        let to = end.min(length);
        match all.last_mut() {
            // At a low rate, some periods have no request.
            Some(last) if (last.failed > 0) == (counts.failed > 0) && from <= last.to + 1000 => {
                last.to = to;
                last.failed = last.failed.saturating_add(counts.failed);
            }
            _ => all.push(Requests { from, to, failed: counts.failed }),
        }
    }
    // The period in which the diagram begins may hold only earlier requests.
    all.retain(|it| it.to > period);
    all
}
