//! The way of requests through controllers and callers, and addresses outside that way.

use super::{PRE_STOP, STURDY, causes, options, play, report, spoiled};
use orrery::stress::Disruption::{Crash, Drain, RollingUpdate, ZoneLoss};
use orrery::stress::{Disruption, Lang, Mark, Report, RunId, Severity};

pub(super) const INGRESS: &str = "---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {}}
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /blog, pathType: Prefix, backend: {service: {name: blog, port: {number: 80}}}}
";
const ROUTE: &str = "---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: shared, namespace: edge}]
  rules: [{backendRefs: [{name: web, port: 80}]}]
";
const ONE_REPLICA: (&str, &str) = ("replicas: 3", "replicas: 1");

/// The run of seed 2, which is the first that takes the users' way.
struct Entered {
    report: Report,
    mark: Mark,
    script: String,
}

/// Disrupts each workload, and returns that run of the first.
fn enter(text: &str, disruption: Disruption) -> Entered {
    let mut options = options(&[disruption], 2);
    options.proposes = false;
    let test = play(text, options);
    let report = test.report(Lang::En);
    let script = test.script(RunId::new(0, disruption, 2)).unwrap();
    Entered { mark: report.rows[0].runs[1].mark, report, script }
}

impl Entered {
    #[track_caller]
    fn assert_target(&self, target: &str) {
        let command = format!("traffic start {target} ");
        assert!(self.script.contains(&command), "{:#?}", self.report.not_covered);
    }
}

fn with_variable(name: &str, value: &str) -> String {
    spoiled(&[(
        PRE_STOP,
        &format!("{PRE_STOP}        env: [{{name: {name}, value: '{value}'}}]\n"),
    )])
}

fn service(spec: &str) -> String {
    format!("---\napiVersion: v1\nkind: Service\nmetadata: {{name: db}}\nspec: {{{spec}}}\n")
}

#[test]
fn requests_pass_a_controller_that_no_outage_hits() {
    for (rules, target) in [(INGRESS, "ingress/shop"), (ROUTE, "httproute/shop")] {
        let run = enter(&format!("{STURDY}{rules}"), ZoneLoss);
        run.assert_target(target);
        assert_eq!(run.mark, Mark::Unavoidable);
        assert!(run.report.findings.is_empty());
    }
}

#[test]
fn a_controller_without_a_backend_shows_the_cause_of_the_outage() {
    let run = enter(&(spoiled(&[ONE_REPLICA]) + INGRESS), Drain);
    run.assert_target("ingress/shop");
    assert_eq!(run.mark, Mark::Down);
    assert_eq!(causes(&run.report), ["single-replica"]);
}

#[test]
fn the_retries_of_a_controller_hide_no_finding() {
    let run = enter(&(spoiled(&[(PRE_STOP, "")]) + INGRESS), RollingUpdate);
    assert_eq!(causes(&run.report), ["stops-early"]);
}

#[test]
fn what_is_not_simulated_is_noted_and_is_no_finding() {
    let annotated =
        |it: &str| INGRESS.replace("{}", &format!("{{nginx.ingress.kubernetes.io/{it}}}"));
    for (rules, target, note) in [
        (INGRESS.replace("nginx", "alb"), "web", "controller of Ingress shop (`alb`)"),
        (annotated("auth-url: 'http://login'"), "ingress/shop", "without `auth-url`"),
        (annotated("backend-protocol: FCGI"), "web", "do not reach `web:80` through Ingress shop"),
    ] {
        let run = enter(&format!("{STURDY}{rules}"), Crash);
        run.assert_target(target);
        assert!(run.report.findings.is_empty());
        assert!(run.report.not_covered.concat().contains(note), "{:#?}", run.report.not_covered);
    }
}

#[test]
fn the_controller_meets_the_policies_of_the_input() {
    for (namespace, target) in [("ingress-nginx", "ingress/shop"), ("edge", "web")] {
        let peer = format!("matchLabels: {{kubernetes.io/metadata.name: {namespace}}}");
        let policy = format!(
            "---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {{name: it}}\n\
            spec: {{podSelector: {{}}, ingress: [{{from: [{{namespaceSelector: {{{peer}}}}}]}}]}}"
        );
        let run = enter(&format!("{STURDY}{INGRESS}{policy}"), Crash);
        run.assert_target(target);
        assert_eq!(run.script.contains("stress-policy.yaml"), target == "web");
        assert!(run.report.findings.is_empty());
    }
}

#[test]
fn requests_follow_required_calls_to_the_only_workload_at_fault() {
    let calls =
        ("      labels:", "      annotations: {orrery.sim/calls: 'cart:80'}\n      labels:");
    let web = spoiled(&[calls]);
    let cart = with_variable("DB_URL", "postgres://db/shop").replace("web", "cart");
    let db = spoiled(&[ONE_REPLICA, ("port: 80,", "port: 5432,")]).replace("web", "db");
    let run = enter(&format!("{db}---\n{cart}---\n{web}{INGRESS}"), Crash);
    run.assert_target("ingress/shop");
    assert_eq!(run.mark, Mark::Down);
    assert_eq!(causes(&run.report), ["single-replica"]);
    let way = "`db` through Ingress shop → Deployment web → Deployment cart.";
    assert!(run.report.added.concat().contains(way), "{:#?}", run.report.added);
}

#[test]
fn localhost_is_wrong_if_it_plainly_means_another_workload() {
    let cart = STURDY.replace("web", "cart").replace("8080", "7070");
    let db = service("ports: [{port: 5432}]");
    for (name, value, expected) in [
        ("CART_URL", "http://localhost:7070", Some(Severity::Warning)),
        ("DATABASE_URL", "postgres://127.0.0.1/shop", Some(Severity::Error)),
        ("CART_URL", "http://localhost:9000", None),
        ("CART_PUBLIC_URL", "http://localhost:7070", None),
        ("AGENT_URL", "http://localhost:7070", None),
    ] {
        let found = report(&format!("{}---\n{cart}{db}", with_variable(name, value)), &[Crash], 1);
        assert_eq!(causes(&found), expected.map(|_| "wrong-address").as_slice(), "{name} {value}");
        assert_eq!(found.findings.first().map(|it| it.severity), expected);
    }
}

#[test]
fn a_database_that_is_kept_elsewhere_fails_no_caller() {
    for rest in [
        String::new(),
        service("type: ExternalName, externalName: db.example.com"),
        service("ports: [{port: 5432}]"),
        service("clusterIP: None"),
    ] {
        let found = report(&(with_variable("DB_URL", "postgres://db/shop") + &rest), &[Crash], 1);
        assert!(found.findings.is_empty() && found.not_tested.is_empty(), "{rest} {found:#?}");
    }
}

#[test]
fn a_seed_whose_way_fails_at_rest_is_named() {
    let ingress = INGRESS.replace("{}", "{nginx.ingress.kubernetes.io/proxy-read-timeout: '1'}");
    let mut options = options(&[Crash], 6);
    options.proposes = false;
    options.rate = 1;
    options.request.min = std::time::Duration::from_millis(900);
    options.request.max = std::time::Duration::from_secs(5);
    let notes = play(&format!("{STURDY}{ingress}"), options).report(Lang::En).not_covered;
    assert!(notes.iter().any(|it| it.starts_with("With seed 6, requests went")), "{notes:#?}");
}
