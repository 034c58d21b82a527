//! The rules of the advice, and that the lessons teach the same.

use super::Obstacle::*;
use super::*;

fn parse(text: &str) -> Value {
    orrery_manifest::read(&format!("it: {text}")).0.remove(0).value.at("it").clone()
}

#[test]
fn what_runs_once_or_keeps_data_gets_no_second_pod() {
    let scratch = "{name: v, emptyDir: {}}";
    for (name, strategy, container, volume, expected) in [
        ("web", "", "image: acme/web", "", None),
        ("web", "type: Recreate", "", "", Some(RunsOnce)),
        ("web", "rollingUpdate: {maxSurge: 0}", "", "", Some(RunsOnce)),
        ("web", "", "args: [--leader-elect=false]", "", Some(RunsOnce)),
        ("web", "", "args: [--disable-leader-election]", "", Some(RunsOnce)),
        ("web", "", "", "{persistentVolumeClaim: {claimName: own}}", Some(OwnDisk)),
        ("web", "", "", "{persistentVolumeClaim: {claimName: shared}}", None),
        ("web", "", "volumeMounts: [{name: v, mountPath: /var/lib/a}]", scratch, Some(MayKeepData)),
        ("web", "", "volumeMounts: [{name: v, mountPath: /tmp}]", scratch, None),
        ("web", "", "env: [{name: DB, value: 'sqlite:///a'}]", "", Some(MayKeepData)),
        ("web", "", "image: 'grafana/grafana:12'", "", Some(MayKeepData)),
        ("web", "", "ports: [{containerPort: 5432}]", "", Some(MayKeepData)),
        ("web", "", "image: sql-proxy, ports: [{containerPort: 5432}]", "", None),
        ("celery-beat", "", "", "", Some(MayRunOnce)),
        ("db-operator", "", "args: [--leader-elect]", "", None),
    ] {
        let pod = format!("{{containers: [{{{container}}}], volumes: [{volume}]}}");
        let spec = format!("{{strategy: {{{strategy}}}, template: {{spec: {pod}}}}}");
        let workload = parse(&format!("{{metadata: {{name: {name}}}, spec: {spec}}}"));
        let profiles = Profiles::default();
        let with = |replicas| Obstacle::of(&workload, replicas, &profiles, &|it| it == "shared");
        assert_eq!(with(1), expected, "{spec}");
        assert_eq!(with(3), expected.filter(|it| *it == OwnDisk), "{spec}");
    }
}

#[test]
fn a_probe_speaks_the_protocol_of_its_port() {
    for (liveness, path, expected) in [
        ("", None, "tcpSocket: {port: 80}"),
        ("", Some("/"), "httpGet: {path: /, port: 80}"),
        ("grpc: {port: 80}", Some("/"), "grpc: {port: 80}"),
        ("httpGet: {port: web, scheme: HTTPS}", None, "httpGet: {port: web, scheme: HTTPS}"),
        ("httpGet: {port: 9090}", None, "tcpSocket: {port: 80}"),
    ] {
        let ports = "ports: [{name: web, containerPort: 80}]";
        let container = parse(&format!("{{{ports}, livenessProbe: {{{liveness}}}}}"));
        let expected = parse(&format!("{{{expected}, periodSeconds: 2}}"));
        assert_eq!(readiness_probe(&container, &80.into(), path), expected);
    }
}

#[test]
fn the_lessons_teach_the_same_changes() {
    let shop = parse("{kind: Deployment, spec: {selector: {matchLabels: {app: shop}}}}");
    let sleep = sleep_hook(sleep_seconds(Duration::from_secs(1)));
    let probe = readiness_probe(Value::null(), &8080.into(), Some("/"));
    let strict = spread(&shop, true);
    for (lesson, advice, keys) in [
        ("first-steps/pod-stop", &sleep, "sleep"),
        ("first-steps/no-dropped-requests", &sleep, "sleep"),
        ("first-steps/no-dropped-requests", &probe, "httpGet"),
        ("production/stress-test", &sleep, "sleep"),
        ("production/stress-test", &probe, "httpGet periodSeconds"),
        ("production/stress-test", &budget(&shop), "maxUnavailable"),
        ("production/drain", &budget(&shop), "maxUnavailable"),
        ("production/lost-zone", &spread(&shop, false), "whenUnsatisfiable matchLabelKeys"),
        ("production/lost-zone", &strict, "topologyKey maxSkew whenUnsatisfiable nodeTaintsPolicy"),
    ] {
        for lang in ["en", "ko"] {
            let root = env!("CARGO_MANIFEST_DIR");
            let file = format!("{root}/../../../examples/lessons/{lesson}.{lang}.md");
            let text = std::fs::read_to_string(&file).unwrap().replace(' ', "");
            for key in keys.split(' ') {
                let line = format!("{key}:{}", advice.at(key).to_json().replace('"', ""));
                assert!(text.contains(&line), "{file} lacks {line}");
            }
        }
    }
}
