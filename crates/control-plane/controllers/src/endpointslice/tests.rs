//! Tests of the EndpointSlice controller against a fake apiserver.

use crate::testing::World;
use orrery_api::codec::StrMap;
use orrery_api::rpc::DeleteOptions;
use orrery_api::types::*;
use orrery_api::{IntOrString, Object, Str};
use orrery_sim::{Duration, SharedSort};

fn meta(name: &str) -> ObjectMeta {
    let labels = StrMap::from([("app", "web")]);
    ObjectMeta { name: name.into(), namespace: "default".into(), labels, ..ObjectMeta::default() }
}

fn service() -> Object {
    let port = ServicePort {
        port: 80,
        protocol: "TCP".into(),
        target_port: IntOrString::Str("http".into()),
        ..ServicePort::default()
    };
    let spec = ServiceSpec {
        cluster_ip: "10.96.0.7".into(),
        ip_families: ["IPv4".into()].into(),
        ports: [port].into(),
        selector: StrMap::from([("app", "web")]),
        kind: "ClusterIP".into(),
        ..ServiceSpec::default()
    };
    Object::new(meta("web"), Service { spec: spec.into(), ..Service::default() })
}

fn pod(name: &str, number: i32) -> Object {
    let port = ContainerPort {
        name: "http".into(),
        container_port: number,
        protocol: "TCP".into(),
        ..ContainerPort::default()
    };
    let settings = ContainerSettings { ports: [port].into(), ..ContainerSettings::default() };
    let container = Container { rest: settings.into(), ..Container::default() };
    let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
    Object::new(meta(name), Pod { spec: spec.into(), ..Pod::default() })
}

/// A slice's port, and the name, `ready` and `terminating` of each endpoint.
type SliceSummary = (i32, Vec<(Str, bool, bool)>);

/// Returns a sorted summary of all slices.
fn slices(world: &World) -> Vec<SliceSummary> {
    let summary = |endpoint: &Endpoint| {
        let conditions = &endpoint.conditions;
        let name = endpoint.target_ref.as_ref().unwrap().name.clone();
        (name, conditions.ready.unwrap(), conditions.terminating.unwrap())
    };
    let slice = |slice: &EndpointSlice| {
        let port = slice.body.ports.first().and_then(|port| port.port).unwrap_or_default();
        (port, slice.body.endpoints.iter().map(summary).collect())
    };
    let mut slices: Vec<_> = world.all::<EndpointSlice>().iter().map(|s| slice(s)).collect();
    slices.shared_sort();
    slices
}

fn world() -> World {
    let mut world = World::new();
    world.run(5000);
    world.add_node("node-1");
    world.create(service());
    world.run(2000);
    world
}

#[test]
fn slices_track_the_pods() {
    let mut world = world();
    assert_eq!(slices(&world), [(0, vec![])]);
    world.create(pod("a", 8080));
    world.create(pod("b", 8080));
    world.run(3000);
    let ready = |name: &str| (Str::from(name), true, false);
    assert_eq!(slices(&world), [(8080, vec![ready("a"), ready("b")])]);
    let slice = &world.all::<EndpointSlice>()[0];
    assert!(slice.name().starts_with("web-"));
    assert_eq!(slice.meta().label("kubernetes.io/service-name"), Some("web"));
    assert_eq!(slice.meta().label("app"), Some("web"));
    assert!(slice.meta().annotation("endpoints.kubernetes.io/last-change-trigger-time").is_some());
    // A terminating pod stays in the slice, marked as terminating.
    world.unresponsive_nodes.insert("node-1".into());
    world.delete::<Pod>("a", &DeleteOptions::default());
    world.run(2000);
    assert_eq!(slices(&world), [(8080, vec![("a".into(), false, true), ready("b")])]);
    let now = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
    world.delete::<Pod>("a", &now);
    world.delete::<Pod>("b", &now);
    world.run(2000);
    assert_eq!(slices(&world), [(0, vec![])]);
}

#[test]
fn ports_may_differ_from_pod_to_pod() {
    let mut world = world();
    world.create(pod("a", 8080));
    world.create(pod("b", 9090));
    world.run(3000);
    let ready = |name: &str| vec![(Str::from(name), true, false)];
    assert_eq!(slices(&world), [(8080, ready("a")), (9090, ready("b"))]);
}

#[test]
fn a_stale_cache_creates_no_duplicate_slice() {
    let mut world = world();
    world.watch_lag = Duration::from_secs(3);
    for n in 0..20 {
        world.create(pod(&format!("pod-{n:02}"), 8080));
        world.run(400);
    }
    world.run(60_000);
    assert_eq!(slices(&world).len(), 1);
    assert_eq!(slices(&world)[0].1.len(), 20);
    assert_eq!(world.request_count("create endpointslices"), 1);
}

#[test]
fn external_changes_are_reverted() {
    let mut world = world();
    world.create(pod("a", 8080));
    world.run(3000);
    let slice = world.all::<EndpointSlice>().remove(0);
    let emptied = slice.with(|slice| {
        let mut body = (*slice.body).clone();
        body.endpoints = [].into();
        slice.body = body.into();
    });
    world.replace(emptied.into());
    world.run(2000);
    assert_eq!(slices(&world), [(8080, vec![("a".into(), true, false)])]);
    let key = slice.key();
    world.delete::<EndpointSlice>(key.name(), &DeleteOptions::default());
    world.run(2000);
    assert_eq!(slices(&world), [(8080, vec![("a".into(), true, false)])]);
}

/// Builds a cluster with three nodes in two zones, and a Service with the given traffic
/// distribution and topology mode.
fn zones(distribution: &str, annotation: &str) -> World {
    let mut world = World::new();
    world.run(5000);
    for (name, zone) in [("node-1", "a"), ("node-2", "a"), ("node-3", "b")] {
        world.add_node(name);
        let cpu = ("cpu".into(), orrery_api::Quantity::milli(1000));
        let node = world.get::<Node>(name).unwrap().with(|node| {
            let mut status = (*node.status).clone();
            status.allocatable = [cpu].into_iter().collect();
            node.status = status.into();
        });
        let zone = StrMap::from([("topology.kubernetes.io/zone", zone)]);
        world.replace(node.with_meta(|meta| meta.labels = zone).into());
    }
    world.create(routed(service(), distribution, annotation));
    for name in ["p", "q", "r"] {
        world.create(pod(name, 8080));
        world.run(1000);
    }
    world.run(5000);
    world
}

fn routed(service: Object, distribution: &str, annotation: &str) -> Object {
    let service = service.typed::<Service>().unwrap().with(|service| {
        let mut spec = (*service.spec).clone();
        match distribution {
            "" => _ = spec.rest.remove("trafficDistribution"),
            some => spec.rest.insert("trafficDistribution", some.into()),
        }
        service.spec = spec.into();
    });
    let annotations = match annotation {
        "" => StrMap::default(),
        mode => StrMap::default().with("service.kubernetes.io/topology-mode", mode),
    };
    service.with_meta(|meta| meta.annotations = annotations).into()
}

/// Returns each endpoint's node and its hints as JSON.
fn hints(world: &World) -> Vec<(Str, String)> {
    let slices = world.all::<EndpointSlice>();
    let all = slices.iter().flat_map(|slice| slice.body.endpoints.iter());
    let summary = |endpoint: &Endpoint| {
        let hints = endpoint.rest.get("hints").map_or(String::new(), |hints| hints.to_json());
        (endpoint.node_name.clone().unwrap(), hints)
    };
    let mut summary: Vec<_> = all.map(summary).collect();
    summary.shared_sort();
    summary
}

#[test]
fn hints_follow_traffic_distribution() {
    let nodes = ["node-1", "node-2", "node-3"];
    let zones_of = ["a", "a", "b"];
    let expected = |with_nodes: bool| -> Vec<(Str, String)> {
        let one = |(node, zone): (&str, &str)| {
            let nodes = match with_nodes {
                true => format!(r#""forNodes":[{{"name":"{node}"}}],"#),
                false => String::new(),
            };
            (node.into(), format!(r#"{{{nodes}"forZones":[{{"name":"{zone}"}}]}}"#))
        };
        nodes.into_iter().zip(zones_of).map(one).collect()
    };
    let none: Vec<(Str, String)> = nodes.map(|node| (node.into(), String::new())).into();
    assert_eq!(hints(&zones("", "")), none);
    assert_eq!(hints(&zones("PreferClose", "")), expected(false));
    assert_eq!(hints(&zones("PreferSameZone", "")), expected(false));
    let mut world = zones("PreferSameNode", "");
    assert_eq!(hints(&world), expected(true));
    // Hints are removed when the Service no longer requests them.
    let service = world.get::<Service>("web").unwrap();
    world.replace(routed(service.into(), "", ""));
    world.run(3000);
    assert_eq!(hints(&world), none);
}

#[test]
fn hints_by_annotation_follow_the_cpu_of_the_zones() {
    let mut world = zones("", "Auto");
    let of = |zone: &str| format!(r#"{{"forZones":[{{"name":"{zone}"}}]}}"#);
    let expected = [("node-1", "a"), ("node-2", "a"), ("node-3", "b")];
    let expected = expected.map(|(node, zone)| (Str::from(node), of(zone)));
    assert_eq!(hints(&world), expected);
    let enabled = "Topology Aware Hints has been enabled, addressType: IPv4";
    assert_eq!(world.events("TopologyAwareHintsEnabled"), [Str::from(enabled)]);
    // No hints are set when there are fewer endpoints than zones.
    world.delete::<Pod>("p", &DeleteOptions::default());
    world.delete::<Pod>("q", &DeleteOptions::default());
    world.run(3000);
    assert!(hints(&world).iter().all(|(_, hints)| hints.is_empty()));
    let disabled = world.events("TopologyAwareHintsDisabled");
    let message = "Insufficient number of endpoints (1 endpoints, 2 zones), addressType: IPv4";
    assert!(disabled.iter().any(|text| text == message), "{disabled:?}");
}

#[test]
fn a_rejected_write_is_retried_after_a_second() {
    let mut world = world();
    let error = orrery_api::Status::bad_request("no");
    world.injected_errors.push(("update", orrery_api::Resource::ENDPOINTSLICES, error));
    world.create(pod("a", 8080));
    world.run(1000);
    let tries = |world: &World| world.request_count("update endpointslices");
    assert_eq!(tries(&world), 1);
    world.run(900);
    assert_eq!(tries(&world), 2);
    world.run(1000);
    assert_eq!(tries(&world), 2);
    world.run(1000);
    assert_eq!(tries(&world), 3);
}
