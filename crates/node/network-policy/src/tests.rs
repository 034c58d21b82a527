//! Tests of common NetworkPolicy recipes.

use std::net::Ipv4Addr;

use super::{End, View};
use orrery_api::{Collection, Object, Resource};
use orrery_network::{Flow, Protocol};
use orrery_testkit::{documents, resource_of};

const CLUSTER: &str = "
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: shop}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: other, labels: {team: other}}}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop, labels: {app: web}}
spec: {containers: [{name: c, ports: [{name: http, containerPort: 8080, protocol: TCP}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: db, namespace: shop, labels: {app: db}}
spec: {containers: [{name: c, ports: [{name: pg, containerPort: 5432, protocol: TCP}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: other, labels: {app: web}}
spec: {containers: [{name: c}]}
";

/// Checks cases of (source, destination, port, expected denial). Each end is `namespace/pod` or an
/// IP; an empty denial means allowed.
fn check(policies: &str, cases: &[(&str, &str, u16, &str)]) {
    let objects: Vec<Object> = documents(&format!("{CLUSTER}---\n{policies}"))
        .iter()
        .map(|value| Object::load(resource_of(value).expect("a known kind"), value))
        .collect();
    let of = |resource| -> Collection {
        objects.iter().filter(|object| object.resource() == resource).cloned().collect()
    };
    let pods = of(Resource::PODS);
    let namespaces = of(Resource::NAMESPACES);
    let policies = of(Resource::NETWORKPOLICIES);
    let view = View { policies: &policies, namespaces: &namespaces };
    let end = |name: &str| match name.parse() {
        Ok(ip) => End { ip, pod: None },
        Err(_) => {
            let at = pods.iter().position(|pod| pod.key().as_str() == name).expect("a pod");
            End { ip: Ipv4Addr::new(10, 244, 1, at as u8), pod: pods.iter().nth(at) }
        }
    };
    for (from, to, port, expected) in cases {
        let from_end = end(from);
        let to_end = end(to);
        let flow = Flow { from: from_end.ip, to: to_end.ip, protocol: Protocol::Tcp, port: *port };
        let verdict = view.evaluate(flow, (from_end, to_end), false);
        let message = verdict.map_or_else(|denial| denial.to_string(), |()| String::new());
        assert_eq!(message, *expected, "{from} to {to}:{port}");
    }
}

#[test]
fn all_traffic_is_allowed_without_policies() {
    check("", &[("other/web", "shop/db", 5432, ""), ("shop/db", "203.0.113.9", 443, "")]);
}

#[test]
fn a_policy_without_rules_denies_all() {
    check(
        "apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny-all, namespace: shop}
spec: {podSelector: {}, policyTypes: [Ingress]}",
        &[
            (
                "shop/web",
                "shop/db",
                5432,
                "NetworkPolicy deny-all blocked the connection: all ingress is denied for db",
            ),
            ("shop/web", "other/web", 80, ""),
            ("shop/db", "shop/db", 5432, ""),
        ],
    );
}

#[test]
fn rules_of_all_policies_add_up() {
    check(
        "apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny-all, namespace: shop}
spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web-to-db, namespace: shop}
spec:
  podSelector: {matchLabels: {app: db}}
  policyTypes: [Ingress]
  ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: pg}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web-out, namespace: shop}
spec:
  podSelector: {matchLabels: {app: web}}
  policyTypes: [Egress]
  egress: [{}]",
        &[
            ("shop/web", "shop/db", 5432, ""),
            (
                "shop/web",
                "shop/db",
                22,
                "NetworkPolicy deny-all, web-to-db blocked the connection: \
                 no ingress rule for db allows it",
            ),
            (
                "other/web",
                "shop/db",
                5432,
                "NetworkPolicy deny-all, web-to-db blocked the connection: \
                 no ingress rule for db allows it",
            ),
            (
                "shop/db",
                "203.0.113.9",
                443,
                "NetworkPolicy deny-all blocked the connection: all egress is denied for db",
            ),
            ("shop/web", "203.0.113.9", 443, ""),
        ],
    );
}

#[test]
fn peers_match_by_namespace_and_ip_block() {
    check(
        "apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: from, namespace: shop}
spec:
  podSelector: {}
  ingress:
  - from:
    - namespaceSelector: {matchLabels: {team: other}}
      podSelector: {matchLabels: {app: web}}
    ports: [{port: 8000, endPort: 8100, protocol: TCP}]
  - from: [{ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.128/25]}}]",
        &[
            ("other/web", "shop/web", 8080, ""),
            (
                "other/web",
                "shop/web",
                80,
                "NetworkPolicy from blocked the connection: \
                 no ingress rule for web allows it",
            ),
            (
                "shop/db",
                "shop/web",
                8080,
                "NetworkPolicy from blocked the connection: \
                 no ingress rule for web allows it",
            ),
            ("192.0.2.7", "shop/web", 80, ""),
            (
                "192.0.2.200",
                "shop/web",
                80,
                "NetworkPolicy from blocked the connection: \
                 no ingress rule for web allows it",
            ),
        ],
    );
}
