//! The graph's parts, the rules of entries, and broken references.

use super::*;
use crate::EntryKind;

const TEMPLATE: &str = "template: {metadata: {labels: {app: web}}, spec: {
    containers: [{name: web, image: nginx, envFrom: [{secretRef: {name: gone}}],
        env: [{name: A, valueFrom: {configMapKeyRef: {name: map, key: lost}}}]}],
    volumes: [{name: a, configMap: {name: extra, optional: true}}]}}";

fn broken(graph: &Graph) -> Vec<String> {
    let all = graph.broken.iter().map(|it| &it.location);
    all.map(|it| format!("{} {}", it.object.key.name(), it.path)).collect()
}

#[test]
fn a_workload_without_pods_has_its_services_and_attachments() {
    let claims = "volumeClaimTemplates: [{metadata: {name: data}}]";
    let graph = graph_of(&[
        object("StatefulSet", "web", &format!("spec: {{replicas: 0, {claims}, {TEMPLATE}}}")),
        object("ConfigMap", "map", "data: {}"),
        object("PersistentVolumeClaim", "data-web-0", "spec: {}"),
        object("PersistentVolumeClaim", "data-web-other-0", "spec: {}"),
        object(
            "HorizontalPodAutoscaler",
            "auto",
            "spec: {scaleTargetRef: {kind: StatefulSet, name: web}}",
        ),
        object(
            "HorizontalPodAutoscaler",
            "off",
            "spec: {scaleTargetRef: {kind: Deployment, name: web}}",
        ),
        object("PodDisruptionBudget", "all", "spec: {selector: {}}"),
        object("PodDisruptionBudget", "none", "spec: {}"),
        object(
            "Service",
            "first",
            "spec: {type: NodePort, selector: {apps.kubernetes.io/pod-index: '0'}}",
        ),
        service("web", 80),
        service("wbe", 80),
    ]);
    let web = &graph.workloads[0];
    assert_eq!(web.replicas, Some(0));
    assert_eq!(web.services.iter().map(|it| it.name()).collect::<Vec<_>>(), ["first", "web"]);
    let attached: Vec<_> = web.attachments.iter().map(|it| it.id.key.name()).collect();
    assert_eq!(attached, ["map", "extra", "gone", "data-web-0", "auto", "all"]);
    assert_eq!(graph.entries[0].kind, EntryKind::NodePort);
    assert_eq!(
        broken(&graph),
        [
            "web spec.template.spec.containers[0].env[0].valueFrom.configMapKeyRef.name",
            "web spec.template.spec.containers[0].envFrom[0].secretRef.name",
            "wbe spec.selector",
            "off spec.scaleTargetRef.name",
            "none spec.selector",
        ]
    );
}

#[test]
fn pods_belong_to_their_topmost_owner() {
    let owned = |name: &str, kind: &str, owner: &str| {
        format!("{name}, ownerReferences: [{{kind: {kind}, name: {owner}, controller: true}}]")
    };
    let graph = graph_of(&[
        object("CronJob", "cron", &format!("spec: {{jobTemplate: {{spec: {{{TEMPLATE}}}}}}}")),
        object("Job", &owned("job", "CronJob", "cron"), "spec: {}"),
        object("Pod", &owned("run", "Job", "job"), "spec: {}"),
        object("Pod", &owned("static", "Node", "worker-1"), "spec: {}"),
    ]);
    assert_eq!(graph.workloads.len(), 2);
    let cron = graph.workload(&crate::ObjectRef::new(Resource::CRONJOBS, "shop", "cron")).unwrap();
    assert_eq!(cron.pods[0].name(), "run");
    assert_eq!(cron.spec.containers[0].image, "nginx");
}

#[test]
fn entries_have_a_rule_for_each_host_and_path() {
    let ingress = "spec: {tls: [{hosts: [a.test]}],
        defaultBackend: {service: {name: gone, port: {number: 80}}},
        rules: [{host: a.test, http: {paths: [
            {path: '/api(/|$)(.*)', backend: {service: {name: api, port: {name: http}}}}]}}]}";
    let route = "spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: api, port: 81}],
        matches: [{headers: [{name: a, value: b}], queryParams: [{name: v, value: '2'}]}]}]}";
    let graph = graph_of(&[
        object("Ingress", "in", ingress),
        object("HTTPRoute", "route", route),
        object("Gateway", "edge", "spec: {listeners: [{protocol: HTTP, hostname: b.test}]}"),
        object("Service", "api", "spec: {ports: [{name: http, port: 8000}]}"),
    ]);
    let rules = graph.entries.iter().flat_map(|it| &it.rules);
    let rules = rules
        .map(|it| format!("{}{} {} {}", it.host, it.request_path, it.backends[0].1, it.is_tls));
    assert_eq!(
        rules.collect::<Vec<_>>(),
        ["a.test/api/ 8000 true", "a.test/ 80 true", "b.test/?v=2 81 false"]
    );
    assert_eq!(graph.entries[1].rules[0].headers, [("a".into(), "b".into())]);
    assert_eq!(
        broken(&graph),
        ["in spec.defaultBackend.service.name", "route spec.rules[0].backendRefs[0].port"]
    );
}

#[test]
fn the_request_for_a_rule_is_one_that_the_controller_forwards() {
    let rules = |host: &str| format!("rules: [{{host: {host}, http: {{paths: [{{path: /}}]}}}}]");
    let fallback = "defaultBackend: {service: {name: api, port: {number: 80}}}";
    let forced = "c, annotations: {nginx.ingress.kubernetes.io/force-ssl-redirect: 'true'}";
    let graph = graph_of(&[
        object("Ingress", "a", &format!("spec: {{tls: [{{secretName: a}}], {}}}", rules("a"))),
        object("Ingress", "b", &format!("spec: {{{}}}", rules("a"))),
        object("Ingress", forced, &format!("spec: {{{}}}", rules("c"))),
        object("Ingress", "d", &format!("spec: {{{fallback}, {}}}", rules("d"))),
        object("Ingress", "e", &format!("spec: {{{fallback}}}")),
    ]);
    let found = graph.entries.iter().flat_map(|it| &it.rules);
    let found = found.map(|it| format!("{}{} {}", it.host, it.request_path, it.is_tls));
    assert_eq!(
        found.collect::<Vec<_>>(),
        ["a/ true", "a/ true", "c/ true", "d/ false", " false", "/ false"]
    );
}

#[test]
fn a_pattern_has_an_example() {
    for (pattern, expected) in [
        ("/index.html", "/index.html"),
        ("/api/?(.*)", "/api"),
        (r"^/v[0-9]+/(?:a|b)/\d{2}/.+$", "/v0/a/11/x"),
        ("(?i)/한*/[^/]+", "//x"),
        ("((((((((((((*{[", "((("),
    ] {
        assert_eq!(crate::pattern::example(pattern), expected, "{pattern}");
    }
}
