//! What the old version of a change tells, and the custom resources that the test follows.

use super::since::{BUMP, ONE, compare};
use super::*;

const SEALED: &str = "---\napiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata: {name: database}\n\
    spec: {encryptedData: {password: AgB}}\n";
const ISTIO: &str = "---\napiVersion: networking.istio.io/v1\nkind: VirtualService\nmetadata: {name: shop}\n\
    spec: {http: [{route: [{destination: {host: web, port: {number: 80}}}]}]}\n";

fn breaks(old: &str, new: &str) -> bool {
    assert_ne!(old, new);
    let report = compare(old, new, Disruption::Crash, 1);
    assert_eq!(report.not_tested, [""; 0]);
    report.is_broken()
}

fn with_secret(name: &str, key: &str) -> String {
    let variable =
        format!("{{name: A, valueFrom: {{secretKeyRef: {{name: {name}, key: {key}}}}}}}");
    spoiled(&[(PRE_STOP, &format!("{PRE_STOP}        env: [{variable}]\n"))])
}

#[test]
fn a_generated_secret_must_stay_and_have_its_keys() {
    let workload = with_secret("database", "password");
    let old = workload.clone() + SEALED;
    assert!(breaks(&old, &workload));
    assert!(breaks(&old, &(with_secret("database", "pass") + SEALED)));
    assert!(!breaks(&old, &old.replace("AgB", "AgC")));
    assert!(!breaks(&old, &with_secret("from-terraform", "password")));
}

#[test]
fn what_both_versions_lack_is_kept_elsewhere_and_hides_no_change() {
    let old = with_secret("databse", "password") + SEALED;
    let report = compare(&old, &old.replace(ONE.0, ONE.1), Disruption::Crash, 1);
    assert_eq!(causes(&report), ["single-replica"]);
}

#[test]
fn a_slip_in_the_name_of_an_outside_secret_is_a_warning() {
    let report =
        compare(&with_secret("database", "a"), &with_secret("databse", "a"), Disruption::Crash, 1);
    assert_eq!((causes(&report), report.is_broken()), (vec!["near-miss"], false));
}

#[test]
fn a_route_of_istio_must_keep_reaching_pods() {
    let old = STURDY.to_owned() + ISTIO;
    for (from, to) in
        [("number: 80", "number: 8080"), ("host: web", "host: pay"), ("replicas: 3", "replicas: 0")]
    {
        assert!(breaks(&old, &old.replace(from, to)), "{to}");
    }
    assert!(!breaks(&old, &old.replace("host: web", "host: web.default.svc.cluster.local")));
    let twice = old.clone() + &ISTIO.replace("shop", "admin");
    assert!(breaks(&twice, &twice.replacen("host: web", "host: pay", 1)));
}

#[test]
fn a_program_keeps_its_port_unless_something_tells_it() {
    let old = spoiled(&[
        ("containerPort: 8080", "containerPort: 8080, name: http"),
        ("targetPort: 8080", "targetPort: http"),
        ("port: 8080", "port: http"),
    ]);
    let moved = old.replace("8080", "9090");
    assert!(breaks(&old, &moved));
    assert!(!breaks(&old, &moved.replace(BUMP.0, BUMP.1)));
    assert!(!breaks(
        &old,
        &moved.replace(PRE_STOP, &format!("{PRE_STOP}        args: [--port=9090]\n"))
    ));
    assert!(!breaks(&spoiled(&[(PROBE, "")]), &spoiled(&[("port: 8080", "port: 8081")])));
}

#[test]
fn a_volume_may_reserve_a_claim_whose_namespace_is_unknown() {
    let volume = "      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n";
    let new = spoiled(&[(CONTAINERS, &[volume, CONTAINERS].concat())])
        + "---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: a, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: data}
spec:
  storageClassName: a
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  hostPath: {path: /data}
  claimRef: {name: data, namespace: shop}
";
    assert!(!breaks(STURDY, &new));
}

#[test]
fn a_job_in_a_file_of_its_own_is_taken_to_be_created_anew() {
    let job = "---\napiVersion: batch/v1\nkind: Job\nmetadata: {name: dump}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: 'acme/dump:1'}]}}}\n";
    let next = job.replace("dump:1", "dump:2");
    assert!(breaks(&[STURDY, job].concat(), &[STURDY, &next].concat()));
    let files = [
        ("old/web.yaml", STURDY),
        ("old/job.yaml", job),
        ("new/web.yaml", STURDY),
        ("new/job.yaml", &next),
    ];
    let (code, report) = since::quick(&command::directory("job-by-hand", &files), "new --from old");
    assert!(code == 0 && report.at("guesses").to_json().contains("create it anew"));
}

#[test]
fn a_new_egress_policy_must_allow_dns() {
    let old = with_secret("database", "url");
    let with = |port: &str| {
        format!(
            "{old}---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {{name: out}}\n\
         spec: {{podSelector: {{}}, policyTypes: [Egress], egress: [{{ports: [{port}]}}]}}\n"
        )
    };
    assert!(breaks(&old, &with("{port: 5432}")));
    assert!(!breaks(&old, &with("{port: 5432}, {port: 53, protocol: UDP}")));
}

#[test]
fn a_liveness_probe_on_a_closed_port_is_broken_with_any_start_up_time() {
    let old = spoiled(&[(
        PRE_STOP,
        &format!("{PRE_STOP}        livenessProbe: {{tcpSocket: {{port: 8080}}}}\n"),
    )]);
    assert!(
        compare(&old, &old.replace("{port: 8080}}", "{port: 8081}}"), Disruption::Crash, 2)
            .is_broken()
    );
}

#[test]
fn a_change_to_what_works_in_neither_version_is_not_tested() {
    let old = spoiled(&[("targetPort: 8080", "targetPort: 81")]);
    let report = compare(&old, &old.replace(ONE.0, ONE.1), Disruption::Crash, 1);
    assert!(report.not_tested[0].contains("neither version works"));
}

#[test]
fn a_subset_needs_its_rule_and_a_load_balancer_its_pods() {
    let rule = "---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: web}\n\
        spec: {host: web, subsets: [{name: v1}]}\n";
    let old = [STURDY, &ISTIO.replace("host: web", "host: web, subset: v1"), rule].concat();
    assert!(breaks(&old, &old.replace("subset: v1", "subset: v2")));
    let exposed = spoiled(&[("  selector: {app", "  type: LoadBalancer\n  selector: {app")]);
    assert!(breaks(&exposed, &exposed.replace("replicas: 3", "replicas: 0")));
}

fn with_files(fields: &str, source: &str) -> String {
    let volumes = format!("      volumes: [{{name: files, {source}}}]\n{CONTAINERS}");
    spoiled(&[(PRE_STOP, &format!("{PRE_STOP}        {fields}\n")), (CONTAINERS, &volumes)])
}

#[test]
fn a_container_must_keep_the_files_that_it_names() {
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {app.yaml: x}\n";
    let folder = "volumeMounts: [{name: files, mountPath: /etc/app/}]";
    for (fields, is_named) in [
        (format!("{folder}\n        args: [--config=/etc/app/app.yaml]"), true),
        (format!("{folder}\n        env: [{{name: A, value: /etc/app/app.yaml}}]"), true),
        ("volumeMounts: [{name: files, mountPath: /app.conf, subPath: app.yaml}]".to_owned(), true),
        (format!("{folder}\n        args: [/etc/app, '/etc/app/*.yaml', /etc/apps/a]"), false),
        (format!("{folder}\n        args: [/etc/app/optional.yaml]"), false),
    ] {
        let old = with_files(&fields, "configMap: {name: a}") + map;
        assert_eq!(breaks(&old, &old.replace("app.yaml: x", "app.yml: x")), is_named, "{fields}");
    }
}

#[test]
fn a_file_that_items_lacks_is_no_missing_key() {
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {app.yaml: x}\n";
    let fields = "volumeMounts: [{name: files, mountPath: /app.conf, subPath: app.yaml}]";
    let source = "configMap: {name: a, items: [{key: app.yaml, path: app.yaml}]}";
    let old = with_files(fields, source) + map;
    let new = old.replace("path: app.yaml", "path: other.yaml");
    let evidence = &compare(&old, &new, Disruption::Crash, 1).findings[0].evidence;
    assert!(evidence.contains("has no path `app.yaml` in its `items`"), "{evidence}");
}

#[test]
fn a_certificate_has_its_own_keys_and_its_secret_outlives_it() {
    let certificate = "---\napiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: a}\n\
        spec: {secretName: keys}\n";
    let fields = "volumeMounts: [{name: files, mountPath: /tls}]\n        args: [/tls/cert]";
    let old = with_files(fields, "secret: {secretName: keys}");
    assert!(breaks(&old, &(old.clone() + certificate)));
    let right = old.replace("/tls/cert", "/tls/tls.crt");
    assert!(!breaks(&old, &(right.clone() + certificate)));
    let report = compare(&(right.clone() + certificate), &right, Disruption::Crash, 1);
    assert!(!report.is_broken() && report.findings[0].evidence.contains("nothing renews it"));
}

#[test]
fn a_program_follows_the_option_that_named_its_port() {
    let with = |field: &str| spoiled(&[(PRE_STOP, &format!("{PRE_STOP}        {field}\n"))]);
    for option in ["env: [{name: PORT, value: 'N'}]", "args: [--http-port, 'N']"] {
        let [old, told] = ["'8080'", "'9090'"].map(|it| with(&option.replace("'N'", it)));
        assert!(breaks(&old, &told), "{option}");
    }
    let old = with("env: [{name: PORT, value: '8080'}, {name: LOG, value: info}]")
        .replace("containerPort: 8080", "containerPort: 8080, name: http")
        .replace("targetPort: 8080", "targetPort: http")
        .replace("port: 8080", "port: http");
    assert!(breaks(&old, &old.replace("Port: 8080", "Port: 9090").replace("info", "debug")));
    assert!(!breaks(&old, &old.replace("8080", "9090")));
    let caller =
        with("env: [{name: PAY_HOST, value: pay.example.com}, {name: PAY_PORT, value: '8080'}]");
    assert!(!breaks(&caller, &caller.replace("'8080'", "'9090'")));
}

#[test]
fn production_must_not_turn_to_the_secret_of_another_environment() {
    let version = |own: &str, named: &str| {
        with_secret(&format!("app-{named}"), "a")
            + &format!("---\napiVersion: v1\nkind: Secret\nmetadata: {{name: app-{own}}}\n")
    };
    let report = compare(&version("prod", "prod"), &version("prod", "uat"), Disruption::Crash, 1);
    assert!(report.is_broken());
    assert!(report.guesses.concat().contains("production lacks it"), "{:?}", report.guesses);
    assert!(!breaks(&version("uat", "uat"), &version("uat", "prod")));
}

#[test]
fn a_route_of_openshift_names_a_port_of_the_pods() {
    let route = "---\napiVersion: route.openshift.io/v1\nkind: Route\nmetadata: {name: shop}\n\
        spec: {host: a.example.com, to: {name: web}, port: {targetPort: 8080}}\n";
    let with = |from: &str, to: &str| STURDY.to_owned() + &route.replace(from, to);
    let old = STURDY.to_owned() + route;
    assert!(breaks(&old, &with("8080", "80")));
    assert!(breaks(&old, &with("name: web", "name: pay")));
    assert!(!breaks(&old, &with("a.example", "b.example")));
    let by_name = |text: &str| {
        let named = text.replace("{containerPort", "{name: http, containerPort");
        named.replace("80, targetPort: 8080", "80, targetPort: http")
    };
    assert!(breaks(&by_name(&old), &by_name(&with("8080", "8081"))));
    assert!(!breaks(&by_name(&old), &by_name(&with("a.example", "b.example"))));
}

#[test]
fn a_renamed_port_is_why_the_requests_of_an_ingress_fail() {
    let ingress = "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: shop}\n\
        spec: {defaultBackend: {service: {name: web, port: {name: http}}}}\n";
    let old = spoiled(&[("{port: 80,", "{name: http, port: 80,")]) + ingress;
    let new = old.replace("name: http, port", "name: web, port");
    let report = compare(&old, &new, Disruption::Crash, 1);
    let seen: String = report.findings.iter().map(|it| it.evidence.as_str()).collect();
    assert!(seen.contains("Service web has no port named http"), "{seen}");
    assert!(!seen.contains("not synced"), "{seen}");
}
