//! What fails before any disruption, where the requests go, and what runs with a workload.

use super::since::compare;
use super::{PRE_STOP, STURDY, causes, options, play, report, spoiled};
use orrery::stress::Disruption::{Crash, Drain, RollingUpdate, Spike};
use orrery::stress::{Lang, Report, RowState, RunId, Severity};

const PORTS: &str = "ports: [{port: 80, targetPort: 8080}]";
const GATEWAY_API: &str = "gateway.networking.k8s.io/v1";

fn object(version: &str, kind: &str, spec: &str) -> String {
    format!("---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: it}}\nspec: {{{spec}}}\n")
}

fn ingress(service: &str) -> String {
    let spec = format!("defaultBackend: {{service: {{{service}}}}}");
    object("networking.k8s.io/v1", "Ingress", &spec)
}

fn policy(rules: &str) -> String {
    object("networking.k8s.io/v1", "NetworkPolicy", &format!("podSelector: {{}}, {rules}"))
}

fn with_lines(lines: &str) -> String {
    spoiled(&[(PRE_STOP, &format!("{PRE_STOP}{lines}\n"))])
}

/// Asserts that a manifest has only a finding with this cause and evidence; none if that is empty.
#[track_caller]
fn expect(text: &str, cause: &str, evidence: &str) -> Report {
    let found = report(text, &[Crash], 1);
    let seen: String = found.findings.iter().map(|it| it.evidence.as_str()).collect();
    assert_eq!(causes(&found).concat(), cause, "{seen} {:?}\n{text}", found.not_covered);
    assert!(seen.contains(evidence), "{seen}");
    found
}

/// Returns the causes of the workload `web` in a rolling update, and the script of that run.
fn update(text: &str, keep_alive: bool) -> (String, String) {
    let mut options = options(&[RollingUpdate], 1);
    options.proposes = false;
    options.keep_alive = keep_alive;
    options.workers = Some(6);
    options.has_fixed_size = true;
    options.workloads = vec!["web".to_owned()];
    let test = play(text, options);
    let script = test.script(RunId::new(0, RollingUpdate, 1)).unwrap();
    (causes(&test.report(Lang::En)).concat(), script)
}

#[test]
fn a_rule_needs_its_service_and_its_port() {
    for (backend, cause, evidence) in [
        ("name: web-svc, port: {number: 80}", "broken-route", "Did you mean `web`?"),
        ("name: web, port: {name: http}", "broken-route", "port `http`"),
        ("name: redirect, port: {name: use-annotation}", "", ""),
    ] {
        let text = STURDY.to_owned() + &ingress(backend);
        let found = expect(&text, cause, evidence);
        assert!(found.findings.iter().all(|it| it.line as usize == text.lines().count()));
    }
}

#[test]
fn a_rule_in_another_namespace_names_the_flag() {
    let rule = ingress("name: web, port: {number: 80}");
    let rule = rule.replace("name: it", "name: it, namespace: shop");
    expect(&format!("{STURDY}{rule}"), "broken-route", "`-n shop`");
}

#[test]
fn a_start_that_only_the_slowest_seed_fails_is_a_warning() {
    let probe = "        livenessProbe: {tcpSocket: {port: 8080}, periodSeconds: 3}";
    let found = expect(&with_lines(probe), "never-up", "livenessProbe");
    assert_eq!(found.findings[0].severity, Severity::Warning);
    assert!(found.findings[0].explanation.contains("do come up"));
}

#[test]
fn one_replica_of_a_webhook_or_a_stateful_store_is_info() {
    let single = spoiled(&[("replicas: 3", "replicas: 1")]);
    let webhook = "---\napiVersion: admissionregistration.k8s.io/v1\n\
        kind: MutatingWebhookConfiguration\nmetadata: {name: it}\n\
        webhooks: [{clientConfig: {service: {namespace: default, name: web, port: 80}}}]\n";
    let store = single.replace("acme/web", "acme/tempo");
    let container = "{name: it, image: acme/certgen, args: [--host=web.default.svc]}";
    let pod = format!("template: {{spec: {{restartPolicy: Never, containers: [{container}]}}}}");
    let job = object("batch/v1", "Job", &pod);
    for (text, severity) in [
        (format!("{single}{webhook}"), Severity::Info),
        (format!("{single}{webhook}{job}"), Severity::Info),
        (format!("{single}{}", webhook.replace(", port: 80", "")), Severity::Warning),
        (store.replace("Deployment", "StatefulSet"), Severity::Info),
        (store, Severity::Warning),
    ] {
        assert_eq!(expect(&text, "single-replica", "").findings[0].severity, severity, "{text}");
    }
}

#[test]
fn the_placeholder_port_of_a_worker_gets_no_requests() {
    let pod = "metadata: {labels: {a: b}}, spec: {containers: [{name: it, image: acme/it}]}";
    let spec = format!("replicas: 3, selector: {{matchLabels: {{a: b}}}}, template: {{{pod}}}");
    let worker = object("apps/v1", "Deployment", &spec);
    for (port, cause) in [(55555, ""), (8080, "no-readiness-probe")] {
        let spec = format!("clusterIP: None, selector: {{a: b}}, ports: [{{port: {port}}}]");
        expect(&(worker.clone() + &object("v1", "Service", &spec)), cause, "");
    }
}

#[test]
fn one_replica_on_a_port_of_a_database_is_info() {
    let edits = [("replicas: 3", "replicas: 1"), (PRE_STOP, ""), (PORTS, "ports: [{port: 8080}]")];
    let found = report(&spoiled(&edits).replace("8080", "5432"), &[RollingUpdate, Crash], 1);
    assert_eq!(causes(&found), ["stops-early", "single-replica"]);
    assert!(found.findings.iter().all(|it| it.severity == Severity::Info));
}

#[test]
fn a_route_needs_a_listener_that_accepts_it() {
    let listener = "listeners: [{name: http, port: 80, protocol: HTTP, hostname: '*.example.com'}]";
    for (fields, cause, evidence) in [
        ("parentRefs: [{name: it}, {name: shared}], hostnames: [a.example.com]", "", ""),
        ("parentRefs: [{name: it, sectionName: https}]", "broken-route", "sectionName"),
        ("parentRefs: [{name: it}], hostnames: [example.org]", "broken-route", "hostnames"),
    ] {
        let spec = format!("{fields}, rules: [{{backendRefs: [{{name: web, port: 80}}]}}]");
        let gateway = object(GATEWAY_API, "Gateway", listener);
        let route = object(GATEWAY_API, "HTTPRoute", &spec);
        expect(&format!("{STURDY}{gateway}{route}"), cause, evidence);
    }
}

#[test]
fn every_port_for_users_is_called_and_a_scraped_one_is_not() {
    let both = "ports: [{name: metrics, port: 8080}, {name: http, port: 80, targetPort: www}]";
    expect(&spoiled(&[(PORTS, both)]), "never-serves", "no port of that name");
    expect(&spoiled(&[("port: 80,", "protocol: UDP, port: 80,")]), "never-serves", "no TCP");
    let headless = "clusterIP: None\n  ports: [{name: unused, port: 1}]";
    expect(&spoiled(&[(PORTS, headless)]), "", "");
    let scraped = spoiled(&[(PORTS, "ports: [{name: metrics, port: 8080}]")]);
    assert_eq!(report(&scraped, &[Spike], 1).rows[0].state, RowState::NotTested);
}

#[test]
fn a_service_that_selects_too_much_is_one_finding() {
    let worker = STURDY.split("---").next().unwrap().replace("8080", "7000");
    let worker = worker.replace("name: web", "name: queue").replace("app: web", "app: web, a: b");
    expect(&format!("{STURDY}---\n{worker}"), "selects-other-pods", "Deployment queue");
}

#[test]
fn a_policy_must_admit_whoever_calls_the_port() {
    let routed = STURDY.to_owned() + &ingress("name: web, port: {number: 80}");
    let exposed = spoiled(&[(PORTS, &format!("type: LoadBalancer\n  {PORTS}"))]);
    let neighbors = "ingress: [{from: [{podSelector: {}}]}]";
    for (text, rules, cause, evidence) in [
        (STURDY, "ingress: [{ports: [{port: 80}]}]", "policy-blocks", "which is 8080"),
        (STURDY, neighbors, "", ""),
        (&routed, neighbors, "policy-blocks", "admits no controller"),
        (&routed, "ingress: [{from: [{namespaceSelector: {matchLabels: {a: b}}}]}]", "", ""),
        (&exposed, neighbors, "policy-blocks", "admits only pods"),
    ] {
        expect(&format!("{text}{}", policy(rules)), cause, evidence);
    }
}

#[test]
fn a_call_that_can_never_connect_is_a_finding_of_the_caller() {
    let cart = STURDY.replace("web", "cart");
    for (url, rules, cause, evidence) in [
        ("http://cart", "ingress: [{from: [{podSelector: {}}]}]", "", ""),
        ("http://cart", "policyTypes: [Egress]", "policy-blocks", "DNS lookup failed"),
        ("http://cart:8080", "ingress: [{}]", "wrong-address", "The Service has port 80."),
        ("http://carts", "ingress: [{}]", "wrong-address", "Did you mean `cart`?"),
        ("postgres://db.example.com", "policyTypes: [Egress]", "policy-blocks", "DNS lookup"),
        ("http://payments", "ingress: [{}]", "", ""),
    ] {
        let web = with_lines(&format!("        env: [{{name: API_URL, value: '{url}'}}]"));
        let found = expect(&format!("{web}---\n{cart}{}", policy(rules)), cause, evidence);
        let severity = if url.starts_with("http") { Severity::Warning } else { Severity::Error };
        assert!(found.findings.iter().all(|it| it.severity == severity));
    }
}

#[test]
fn an_autoscaler_needs_its_target_and_the_requests_that_it_measures() {
    let limited = with_lines("        resources: {limits: {cpu: 1}}");
    for (text, name, cause, evidence) in [
        (STURDY, "web", "idle-autoscaler", "container `web` requests none"),
        (&limited, "web", "", ""),
        (&limited, "web-app", "idle-autoscaler", "Deployment `web-app` does not exist"),
    ] {
        let target = format!("{{apiVersion: apps/v1, kind: Deployment, name: {name}}}");
        let spec = format!("scaleTargetRef: {target}, minReplicas: 3, maxReplicas: 5");
        let autoscaler = object("autoscaling/v2", "HorizontalPodAutoscaler", &spec);
        expect(&format!("{text}{autoscaler}"), cause, evidence);
    }
}

#[test]
fn an_error_status_at_rest_counts_as_an_answer() {
    let status = ("      labels:", "      annotations: {orrery.sim/status: '401'}\n      labels:");
    let probe = ("httpGet: {path: /ready, ", "tcpSocket: {");
    assert_eq!(update(&spoiled(&[status, probe]), false).0, "");
    assert_eq!(update(&spoiled(&[status, probe, (PRE_STOP, "")]), false).0, "stops-early");
}

#[test]
fn requests_follow_a_call_to_a_sidecar() {
    let lines = "        env: [{name: DATABASE_URL, value: 'postgres://localhost:5432/a'}]
      - name: proxy
        image: acme/proxy:1
        args: [--port=5432]";
    assert_eq!(update(&with_lines(lines), false).0, "sidecar-stops-first");
    assert_eq!(update(&with_lines(&format!("{lines}\n{PRE_STOP}")), false).0, "");
}

#[test]
fn a_proxy_is_not_blamed_for_its_upstream() {
    let mount = "        volumeMounts: [{name: conf, mountPath: /etc/nginx/conf.d}]
      volumes: [{name: conf, configMap: {name: conf}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: conf}
data:
  a.conf: server { listen 8080; location /ready { return 200; }
    location / { proxy_pass http://cart; } }";
    let web = with_lines(mount).replace("acme/web:1", "nginx:1.27");
    let cart = spoiled(&[(PRE_STOP, "")]).replace("web", "cart");
    let text = format!("{web}---\n{cart}");
    assert_eq!(causes(&report(&text, &[Drain], 1)), ["stops-early"]);
    expect(&text.replace("//cart", "//cart:81"), "wrong-address", "`cart:81`");
}

#[test]
fn pods_that_their_node_rejects_end_the_start() {
    let pinned = with_lines("        resources: {requests: {cpu: 3}}\n      nodeName: node-1");
    expect(&pinned, "never-up", "OutOfcpu");
}

#[test]
fn a_sleep_does_not_move_a_keep_alive_connection() {
    let (cause, script) = update(STURDY, true);
    assert!(script.contains("--keep-alive 21"), "{script}");
    assert_eq!(cause, "stops-early");
}

#[test]
fn the_lag_of_a_load_balancer_is_listed_as_not_covered() {
    let local = format!("type: LoadBalancer\n  externalTrafficPolicy: Local\n  {PORTS}");
    let notes = expect(&spoiled(&[(PORTS, &local)]), "", "").not_covered.concat();
    assert!(notes.contains("Local` was not tested") && notes.contains("`--delay`"), "{notes}");
}

#[test]
fn many_other_workloads_take_their_room_without_running() {
    let six = |text: &str| {
        let others = (0..5).map(|at| text.replace("web", &format!("other{at}")));
        others.chain([text.to_owned()]).collect::<Vec<_>>().join("---\n")
    };
    for (pods, expected) in [(18, "rollout-stuck"), (19, "")] {
        let quota = object("v1", "ResourceQuota", &format!("hard: {{pods: {pods}}}"));
        let (cause, script) = update(&(six(STURDY) + &quota), false);
        assert_eq!(cause, expected);
        assert!(!script.contains("other0"));
    }
    let large = with_lines("        resources: {requests: {cpu: 800m}}");
    let (cause, script) = update(&six(&large), false);
    assert_eq!(cause, "");
    assert!(script.contains("other-workloads") && !script.contains("other0"));
}

#[test]
fn a_workload_that_waits_for_a_broken_one_is_not_tested() {
    let wait = "      initContainers:
      - {name: wait, image: busybox, command: [sh, -c, 'until nc -z cart 80; do sleep 9; done']}";
    let cart = STURDY.replace("web", "cart").replace("acme/cart:1", "ngnix");
    let found = expect(&format!("{}---\n{cart}", with_lines(wait)), "never-up", "does not exist");
    assert!(found.not_tested.concat().contains("`web` was not tested"), "{found:#?}");
}

#[test]
fn manifests_go_into_the_namespace_of_their_rule_if_that_is_named_after_them() {
    let rule = ingress("name: web, port: {number: 80}");
    let text = STURDY.to_owned() + &rule.replace("name: it", "name: it, namespace: web-live");
    assert!(expect(&text, "", "").added.concat().contains("`-n web-live`"));
    let created = "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: web-live}\n";
    expect(&(text + created), "broken-route", "`-n web-live`");
}

#[test]
fn a_controller_or_a_worker_serves_users_only_if_something_leads_to_it() {
    let caller = with_lines("        env: [{name: API_URL, value: 'http://pdf-worker'}]");
    for (name, rest, severity) in [
        ("db-controller-manager", String::new(), Severity::Info),
        ("ingress-controller", String::new(), Severity::Warning),
        ("pdf-worker", ingress("name: pdf-worker, port: {number: 80}"), Severity::Warning),
        ("pdf-worker", format!("---\n{caller}"), Severity::Warning),
        ("pdf-worker", format!("---\n{}", caller.replace("web", "operator")), Severity::Info),
    ] {
        let text = spoiled(&[("replicas: 3", "replicas: 1")]).replace("web", name) + &rest;
        assert_eq!(expect(&text, "single-replica", "").findings[0].severity, severity, "{text}");
    }
}

#[test]
fn the_default_load_fits_a_tiny_cpu_limit_and_a_given_one_need_not() {
    let text = with_lines("        resources: {limits: {cpu: 2m}}");
    assert!(expect(&text, "", "").added.concat().contains("100 µs"));
    let mut options = options(&[Crash], 1);
    options.proposes = false;
    options.request_cpu *= 5;
    assert_eq!(causes(&play(&text, options).report(Lang::En)), ["overload"]);
}

#[test]
fn an_api_service_and_a_node_agent_serve_no_users() {
    let service = "service: {namespace: default, name: web, port: 80}";
    let extension = STURDY.to_owned() + &object("apiregistration.k8s.io/v1", "APIService", service);
    let logs = with_lines("      volumes: [{name: logs, hostPath: {path: /var/log}}]");
    let daemon_set = logs.replace("Deployment", "DaemonSet").replace(super::REPLICAS, "");
    for text in [extension, daemon_set] {
        let found = report(&text.replace(PRE_STOP, ""), &[RollingUpdate], 1);
        assert_eq!(causes(&found), ["stops-early"]);
        assert_eq!(found.findings[0].severity, Severity::Info);
    }
}

#[test]
fn an_exporter_gets_requests_unless_its_port_or_a_scraper_confirms_its_name() {
    let exporter = spoiled(&[(PRE_STOP, "")]).replace(": web", ": web-exporter");
    let found = report(&exporter, &[RollingUpdate], 1);
    assert_eq!(causes(&found), ["stops-early"]);
    assert_eq!(found.findings[0].severity, Severity::Info);
    assert!(found.guesses.concat().contains("only info"), "{:?}", found.guesses);

    let labels = "      labels:";
    let annotated = format!("      annotations: {{prometheus.io/scrape: 'true'}}\n{labels}");
    for scraped in [exporter.replace("8080", "9187"), exporter.replace(labels, &annotated)] {
        let found = report(&scraped, &[RollingUpdate], 1);
        assert!(found.findings.is_empty(), "{scraped}");
        assert!(found.guesses.concat().contains("for monitoring"), "{:?}", found.guesses);
    }
}

#[test]
fn the_report_names_the_guess_that_a_program_needs_its_database() {
    let database = STURDY.replace("web", "postgres").replace("port: 80,", "port: 6432,");
    let with_host = |host: &str| {
        let web = with_lines(&format!("        env: [{{name: DB_HOST, value: '{host}'}}]"));
        format!("{web}---\n{database}")
    };
    for host in ["postgress", "postgres:5432"] {
        let found = expect(&with_host(host), "wrong-address", "");
        assert!(!found.is_broken(), "the program may ignore {host}");
        assert!(compare(&with_host("postgres:6432"), &with_host(host), Crash, 1).is_broken());
        assert!(found.guesses.concat().contains("address of a database"), "{host}");
    }
    let labels = "      labels: {app: web}";
    let declared = format!("      annotations: {{orrery.sim/calls: postgress none}}\n{labels}");
    expect(&with_host("postgress").replace(labels, &declared), "", "");
    let needed = declared.replace(" none", ":6432");
    assert!(report(&with_host("postgress").replace(labels, &needed), &[Crash], 1).is_broken());
}
