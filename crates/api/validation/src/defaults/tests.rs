//! Tests of defaulting. `tests/cases` compares the results with those of a real API server.

use super::*;
use orrery_api::Fields;
use orrery_testkit::document;

#[test]
fn quantities_are_rounded_up_to_milli() {
    let mut pod = document(
        "{apiVersion: v1, kind: Pod, spec: {containers: [{name: a, image: b, resources: {limits: \
         {cpu: 100u, memory: 1Gi}}}]}}",
    );
    apply(Resource::PODS, &mut pod);
    let resources = pod.at_path(&["spec", "containers"]).items()[0].at("resources");
    let quantities = |list: &str| -> Fields { resources.at(list).as_map().unwrap().clone() };
    assert_eq!(quantities("limits"), quantities("requests"));
    assert_eq!(resources.at_path(&["limits", "cpu"]).text(), "1m");
}

#[test]
fn service_keeps_allocated_values_until_its_type_changes() {
    let old = document(
        "{spec: {type: NodePort, clusterIP: 10.96.0.9, clusterIPs: [10.96.0.9], ports: [{port: 80, \
         protocol: TCP, nodePort: 30080}]}, status: {loadBalancer: {}}}",
    );
    let change = |spec: &str| {
        let mut new = document(&format!("{{spec: {spec}}}"));
        prepare_update(Resource::SERVICES, &mut new, &old);
        new
    };
    let kept = change("{type: NodePort, ports: [{port: 80, protocol: TCP}]}");
    assert_eq!(kept.at_path(&["spec", "clusterIP"]).text(), "10.96.0.9");
    assert_eq!(kept.at_path(&["spec", "ports"]).items()[0].at("nodePort"), &Value::Int(30080));
    let mut internal = old.at("spec").clone();
    *internal.entry("type") = "ClusterIP".into();
    let mut new = Value::map([("spec", internal)]);
    prepare_update(Resource::SERVICES, &mut new, &old);
    assert!(new.at_path(&["spec", "ports"]).items()[0].at("nodePort").is_null());
    assert_eq!(new.at("status"), old.at("status"));
}
