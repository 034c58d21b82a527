//! Tests with lists as long as a request allows. Nothing is timed: a quadratic check would make
//! these tests run for many minutes.

use crate::validate_create;
use orrery_testkit::{document, resource_of};

const ITEMS: usize = 50_000;

const POD: &str = "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: ";
const CONTAINER: &str = "{name: c, image: i";

/// Builds a long YAML list of `item`, replacing `#` with each item's index.
fn list(item: &str) -> String {
    let items: Vec<String> = (0..ITEMS).map(|n| item.replace('#', &n.to_string())).collect();
    format!("[{}]", items.join(", "))
}

/// Returns the number of validation errors in the manifest made of `start`, a long list of `item`,
/// and `end`.
fn error_count(start: &str, item: &str, end: &str) -> usize {
    let object = document(&format!("{start}{}{end}", list(item)));
    validate_create(resource_of(&object).expect("a known kind"), &object).len()
}

#[test]
fn validates_long_lists() {
    let pod = |field: &str, item: &str| error_count(&format!("{POD}{{{field}: "), item, "}}");
    let container = |field: &str, item: &str| {
        error_count(&format!("{POD}{{containers: [{CONTAINER}, {field}: "), item, "}]}}")
    };
    assert!(pod("schedulingGates", "{name: _#}") >= ITEMS);
    assert!(pod("initContainers", "{name: a#, image: i}") >= ITEMS);
    assert!(pod("volumes", "{name: a#, emptyDir: {}}") < ITEMS);
    assert!(pod("topologySpreadConstraints", "{topologyKey: a#, maxSkew: 1}") >= ITEMS);
    assert!(container("ports", "{name: a#, containerPort: 1, hostPort: #}") >= ITEMS);
    assert!(container("volumeMounts", "{name: a#, mountPath: /#}") >= ITEMS);
    let service = "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {ports: ";
    assert!(error_count(service, "{name: a#, port: 80}", "}}") >= ITEMS);
    let node = "{apiVersion: v1, kind: Node, metadata: {name: a}, spec: {taints: ";
    assert_eq!(error_count(node, "{key: a#, effect: NoSchedule}", "}}"), 0);
    let binding = "{apiVersion: admissionregistration.k8s.io/v1, metadata: {name: a}, \
                   kind: ValidatingAdmissionPolicyBinding, spec: {validationActions: ";
    assert!(error_count(binding, "a#", "}}") >= ITEMS);
}

#[test]
fn cross_checks_two_long_lists() {
    let claims = list("{name: a#, resourceClaimName: c}");
    let start =
        format!("{POD}{{resourceClaims: {claims}, containers: [{CONTAINER}, resources: {{claims: ");
    // Each error lists all of the pod's claims, so validation stops after a few.
    assert!((1..ITEMS).contains(&error_count(&start, "{name: b#}", "}}]}}")));
    let keys = list("a#");
    let start = format!(
        "{POD}{{topologySpreadConstraints: [{{topologyKey: a, maxSkew: 1, whenUnsatisfiable: \
         DoNotSchedule, matchLabelKeys: {keys}, labelSelector: {{matchExpressions: "
    );
    assert!(error_count(&start, "{key: a#, operator: Exists}", "}}]}}") < ITEMS);
}
