//! Admission tests: denials, mutations and warnings.

use crate::testkit::{TestServer, request};
use orrery_api::rpc::*;
use orrery_api::{Key, Resource, Value};

const POLICY: &str = "
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: few.example.com}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}
  matchConditions:
  - {name: not-big, expression: \"object.metadata.name != 'big'\"}
  variables:
  - {name: most, expression: \"has(object.metadata.labels) && 'most' in object.metadata.labels ? int(object.metadata.labels['most']) : 5\"}
  validations:
  - {expression: object.spec.replicas <= variables.most}
  - {expression: \"object.spec.template.spec.containers.all(c, c.image.startsWith('ok/'))\", message: only images of ok}
";

const BINDING: &str = "
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: few-bound}
spec: {policyName: few.example.com, validationActions: [Deny]}
";

fn deployment(name: &str, replicas: u32, image: &str) -> String {
    format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{replicas: \
         {replicas}, selector: {{matchLabels: {{a: b}}}}, template: {{metadata: {{labels: {{a: \
         b}}}}, spec: {{containers: [{{name: c, image: {image}}}]}}}}}}}}"
    )
}

#[test]
fn bound_policies_deny_requests() {
    let mut server = TestServer::new();
    server.create(POLICY).unwrap();
    let mut check = |text: &str, expected: Option<&str>| {
        let actual = server.create(text).err().map(|status| (status.code, status.message));
        let expected = expected
            .map(|reason| (422, format!("deployments.apps \"web\" is forbidden: {reason}").into()));
        assert_eq!(actual, expected, "{text}");
    };
    // A policy without a binding has no effect.
    check(&deployment("free", 9, "ok/a"), None);
    check(BINDING, None);
    const HEAD: &str = "ValidatingAdmissionPolicy 'few.example.com' with binding 'few-bound' \
                        denied request:";
    check(
        &deployment("web", 9, "ok/a"),
        Some(&format!("{HEAD} failed expression: object.spec.replicas <= variables.most")),
    );
    check(&deployment("web", 1, "b"), Some(&format!("{HEAD} only images of ok")));
    check(&deployment("web", 5, "ok/a"), None);
    check(&deployment("big", 50, "ok/a"), None);
    let more =
        deployment("more", 9, "ok/a").replace("name: more", "name: more, labels: {most: '9'}");
    check(&more, None);
}

#[test]
fn policies_that_do_not_compile_are_rejected() {
    let mut server = TestServer::new();
    let status = server.create(&POLICY.replace("variables.most", "most")).unwrap_err();
    assert_eq!(
        status.message,
        "ValidatingAdmissionPolicy.admissionregistration.k8s.io \"few.example.com\" is invalid: \
         spec.validations[0].expression: Invalid value: \"object.spec.replicas <= most\": \
         compilation failed: ERROR: <input>:1:25: undeclared reference to 'most' (in container \
         '')\n | object.spec.replicas <= most\n | ........................^"
    );
}

#[test]
fn policies_can_warn_and_use_params() {
    let mut server = TestServer::new();
    let policy = POLICY
        .replace(
            "failurePolicy: Fail",
            "failurePolicy: Fail\n  paramKind: {apiVersion: v1, kind: ConfigMap}",
        )
        .replace("<= variables.most", "<= int(params.data.most)");
    server.create(&policy).unwrap();
    let binding = BINDING.replace(
        "validationActions: [Deny]",
        "paramRef: {name: limits, namespace: default, parameterNotFoundAction: Deny}, \
         validationActions: [Warn]",
    );
    server.create(&binding).unwrap();
    // A misconfigured binding denies the request, even if its action is only `Warn`.
    let error = server.create(&deployment("a", 4, "ok/a")).unwrap_err();
    assert_eq!(
        error.message,
        "deployments.apps \"a\" is forbidden: ValidatingAdmissionPolicy 'few.example.com' with \
         binding 'few-bound' denied request: failed to configure binding: no params found for \
         policy binding with `Deny` parameterNotFoundAction"
    );
    const HEAD: &str = "Validation failed for ValidatingAdmissionPolicy 'few.example.com' with \
                        binding 'few-bound':";
    let limits = "{apiVersion: v1, kind: ConfigMap, metadata: {name: limits}, data: {most: '3'}}";
    server.create(limits).unwrap();
    let creation = server.create_request(&deployment("b", 4, "ok/a"));
    let response = server.request(creation);
    assert_eq!(
        response.warnings.to_vec(),
        [format!("{HEAD} failed expression: object.spec.replicas <= int(params.data.most)")]
    );
    // A variable that fails to evaluate is an error only where it is referenced.
    let invalid =
        POLICY.replace("'most' in object", "'most' in object.none").replace("has(", "!has(");
    server.create(&invalid.replace("few", "wrong")).unwrap();
    server.create(&BINDING.replace("few", "wrong").replace("Deny", "Warn")).unwrap();
    let creation = server.create_request(&deployment("c", 1, "ok/a"));
    assert_eq!(
        server.request(creation).warnings.to_vec(),
        ["Validation failed for ValidatingAdmissionPolicy 'wrong.example.com' with binding \
          'wrong-bound': expression 'object.spec.replicas <= variables.most' resulted in error: \
          composited variable \"most\" fails to evaluate: no such key: none"]
    );
}

#[test]
fn namespace_labels_set_the_pod_security_level() {
    let mut server = TestServer::new();
    let namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: safe, labels: \
                     {pod-security.kubernetes.io/enforce: baseline, \
                     pod-security.kubernetes.io/warn: restricted}}}";
    server.create(namespace).unwrap();
    let account =
        "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: safe}}";
    server.create(account).unwrap();
    let pod = |spec: &str| {
        format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: p, namespace: safe}}, spec: \
             {{containers: [{{name: c, image: i}}]{spec}}}}}"
        )
    };
    let denied = server.create(&pod(", hostNetwork: true")).unwrap_err();
    assert_eq!(
        denied.message,
        "pods \"p\" is forbidden: violates PodSecurity \"baseline:latest\": host namespaces \
         (hostNetwork=true)"
    );
    let creation = server.create_request(&pod(""));
    let response = server.request(creation);
    assert!(response.result.is_ok());
    assert_eq!(response.warnings.len(), 1);
    assert!(
        response.warnings[0].starts_with("would violate PodSecurity \"restricted:latest\": allow")
    );
    // Changing the enforce level checks the existing pods.
    let labels = "pod-security.kubernetes.io/enforce";
    let change = |level: &str| Call::Patch {
        resource: Resource::NAMESPACES,
        key: Key::new("", "safe"),
        part: Part::Main,
        patch: Patch::Merge(orrery_testkit::document(&format!(
            "{{metadata: {{labels: {{{labels}: {level}}}}}}}"
        ))),
    };
    let warnings = server.request(request(change("restricted"))).warnings;
    assert_eq!(
        warnings.to_vec(),
        [
            "existing pods in namespace \"safe\" violate the new PodSecurity enforce level \
         \"restricted:latest\"",
            "p: allowPrivilegeEscalation != false, unrestricted capabilities, runAsNonRoot != true, \
         seccompProfile",
        ]
    );
    let invalid = server.call(change("strict")).unwrap_err();
    assert_eq!(
        invalid.message,
        "Namespace \"safe\" is invalid: metadata.labels[pod-security.kubernetes.io/enforce]: \
         Invalid value: \"strict\": must be one of privileged, baseline, restricted"
    );
}

#[test]
fn pods_share_one_projected_token_volume_allocation() {
    let mut server = TestServer::new();
    let mut volume = |name: &str| {
        let pod = format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {{containers: [{{name: \
             c, image: a}}]}}}}"
        );
        let object = server.create(&pod).unwrap();
        object.to_value().at_path(&["spec", "volumes"]).items()[0].at("projected").clone()
    };
    let (Value::Map(one), Value::Map(other)) = (volume("one"), volume("other")) else {
        panic!("a volume is a map")
    };
    assert!(std::sync::Arc::ptr_eq(&one, &other));
}

/// Asserts the result of creating a Deployment under a policy with one mutation: its labels,
/// replicas and container names, or the error message.
#[track_caller]
fn check_mutation(kind: &str, field: &str, expression: &str, expected: &str) {
    let policy = format!(
        "
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {{name: m.example.com}}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - {{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}}
  mutations:
  - {{patchType: {kind}, {field}: {{expression: \"{expression}\"}}}}
"
    );
    let binding = "{apiVersion: admissionregistration.k8s.io/v1, kind: \
                   MutatingAdmissionPolicyBinding, metadata: {name: mb}, spec: {policyName: \
                   m.example.com}}";
    let mut server = TestServer::new();
    let created = server
        .create(&policy)
        .and_then(|_| server.create(binding))
        .and_then(|_| server.create(&deployment("web", 1, "a")));
    let found = match created {
        Ok(created) => {
            let value = created.to_value();
            let containers = value.at_path(&["spec", "template", "spec", "containers"]).items();
            let names: Vec<&str> = containers.iter().map(|it| it.at("name").text()).collect();
            let labels = value.at_path(&["metadata", "labels"]).to_json();
            let replicas = value.at_path(&["spec", "replicas"]).to_json();
            format!("{labels} {replicas} {}", names.join(" "))
        }
        Err(status) => status.message.to_string(),
    };
    assert_eq!(found, expected, "{expression}");
}

#[test]
fn policies_mutate_with_apply_configuration() {
    let apply = |expression: &str, expected: &str| {
        check_mutation("ApplyConfiguration", "applyConfiguration", expression, expected);
    };
    const HEAD: &str = "policy 'm.example.com' with binding 'mb' denied request:";
    apply("Object{metadata: Object.metadata{labels: {'x': 'y'}}}", "{\"x\":\"y\"} 1 c");
    apply(
        "Object{spec: Object.spec{replicas: object.spec.replicas + 2, template: \
         Object.spec.template{spec: Object.spec.template.spec{containers: \
         [Object.spec.template.spec.containers{name: 'side', image: 'z'}]}}}}",
        "null 3 c side",
    );
    apply(
        "Object{spec: Object.wrong{replicas: 3}}",
        &format!(
            "{HEAD} type mismatch: unexpected type name \"Object.wrong\", expected \
             \"Object.spec\", which matches field name path from root Object type"
        ),
    );
    apply(
        "Object{spec: Object.spec{selector: Object.spec.selector{matchLabels: {'x': 'y'}}}}",
        &format!(
            "{HEAD} error applying patch: invalid ApplyConfiguration: may not mutate atomic \
             arrays, maps or structs: .spec.selector"
        ),
    );
    apply(
        "Object{spec: Object.spec{foo: 3}}",
        &format!(
            "{HEAD} error applying patch: failed to convert patch object to typed object: \
             .spec.foo: field not declared in schema"
        ),
    );
    apply(
        "3",
        "MutatingAdmissionPolicy.admissionregistration.k8s.io \"m.example.com\" is invalid: \
         spec.mutations[0].applyConfiguration.expression: Invalid value: \"3\": must evaluate to \
         Object but got int",
    );
}

#[test]
fn policies_mutate_with_json_patch() {
    let patch = |expression: &str, expected: &str| {
        check_mutation("JSONPatch", "jsonPatch", expression, expected);
    };
    patch(
        "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'a/b': 'c'}}, JSONPatch{op: \
         'add', path: '/metadata/labels/' + jsonpatch.escapeKey('d/e'), value: 'f'}]",
        "{\"a/b\":\"c\",\"d/e\":\"f\"} 1 c",
    );
    patch(
        "[JSONPatch{op: 'test', path: '/spec/replicas', value: 7}, JSONPatch{op: 'replace', path: \
         '/spec/replicas', value: 9}]",
        "null 1 c",
    );
    patch(
        "[JSONPatch{op: 'add', path: '/spec/foo', value: 3}]",
        "Internal error occurred: strict decoding error: unknown field \"spec.foo\"",
    );
    patch(
        "[JSONPatch{op: 'add', path: '/spec/selector', value: Object.spec.selector{matchLabels: \
         Object.wrong{}}}]",
        "policy 'm.example.com' with binding 'mb' denied request: type mismatch: unexpected type \
         name \"Object.wrong\", expected \"Object.spec.selector.matchLabels\", which matches field \
         name path from root Object type",
    );
}

/// A policy with `IfNeeded` is reinvoked after later mutations, if it ran in the first pass.
/// Built-in plugins are always reinvoked.
#[test]
fn mutation_triggers_reinvocation() {
    let policy = |name: &str, reinvocation: &str, condition: &str, container: &str| {
        format!(
            "
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {{name: {name}}}
spec:
  reinvocationPolicy: {reinvocation}
  matchConstraints:
    resourceRules:
    - {{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}}
  matchConditions: [{{name: c, expression: \"{condition}\"}}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: \"[JSONPatch{{op: 'add', path: '/spec/containers/-', value: \
             Object.spec.containers{{name: {container}, image: 'i'}}}}]\"
"
        )
    };
    let counted = |letter: &str| format!("'{letter}' + string(object.spec.containers.size())");
    let mut server = TestServer::new();
    for (name, reinvocation, condition) in [
        ("a", "IfNeeded", "true"),
        ("b", "Never", "true"),
        ("c", "IfNeeded", "object.spec.containers.size() > 3"),
    ] {
        server.create(&policy(name, reinvocation, condition, &counted(name))).unwrap();
        let binding = format!(
            "{{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, \
             metadata: {{name: {name}}}, spec: {{policyName: {name}}}}}"
        );
        server.create(&binding).unwrap();
    }
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: own, \
               image: i}]}}";
    let pod = server.create(pod).unwrap().to_value();
    let containers = pod.at_path(&["spec", "containers"]).items();
    let names: Vec<&str> = containers.iter().map(|it| it.at("name").text()).collect();
    assert_eq!(names, ["own", "a1", "b2", "a3"]);
    let volume = pod.at_path(&["spec", "volumes"]).items();
    assert_eq!(volume.len(), 1);
    let mounts = containers.iter().map(|it| it.at("volumeMounts").items());
    // The last container was added after the built-in plugins' second pass, so it has no mount.
    assert_eq!(mounts.map(<[_]>::len).collect::<Vec<_>>(), [1, 1, 1, 0]);
}

/// A policy sees and mutates objects in the version it matches, whatever the request's version.
#[test]
fn policies_mutate_requests_in_another_version() {
    let policy = "
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: m}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - apiGroups: [autoscaling]
      apiVersions: [v1]
      operations: [CREATE]
      resources: [horizontalpodautoscalers]
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: 'Object{spec: Object.spec{targetCPUUtilizationPercentage: 70}}'
";
    let binding = "{apiVersion: admissionregistration.k8s.io/v1, kind: \
                   MutatingAdmissionPolicyBinding, metadata: {name: mb}, spec: {policyName: m}}";
    let scaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: h}, \
                  spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, \
                  name: d}}}";
    let mut server = TestServer::new();
    server.create(policy).unwrap();
    server.create(binding).unwrap();
    let created = server.create(scaler).unwrap().to_value();
    assert_eq!(created.at("apiVersion").text(), "autoscaling/v2");
    let metric = created.at_path(&["spec", "metrics"]).items()[0].at_path(&["resource", "target"]);
    assert_eq!(metric.at("averageUtilization").as_int(), Some(70));
}

#[test]
fn csr_for_system_masters_is_forbidden() {
    const REQUEST: &str = "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIZ01JR0hBZ0VBTUNVeEZ6QVZCZ05W\
                           QkFvTURuTjVjM1JsYlRwdFlYTjBaWEp6TVFvd0NBWURWUVFEREFGNApNRmt3RXdZSEtvWkl6ajBDQVFZ\
                           SUtvWkl6ajBEQVFjRFFnQUVUcnd2UkVhTHJLTVN0a2d5RkxFbjQzK3h4NVhiCndWQXhRR1UxTStkS01H\
                           enljelBvVUZMbTRpYUpqbXkvSTQzNVBSdXY5VkdBNEJLMmVSUFlnYWJkdmFBQU1Bb0cKQ0NxR1NNNDlC\
                           QU1DQTBnQU1FVUNJR2JSYW8yZllNVmdReDQzUFNxYmhpSzI4T0s3RGlwL3lWbkxmeGRtZ3FQMQpBaUVB\
                           d05GWnBYeUNsS2diaUFoUVIvdXVhZXpJZGJvVC9JNWRvT2FFVDdEbDV3ST0KLS0tLS1FTkQgQ0VSVElG\
                           SUNBVEUgUkVRVUVTVC0tLS0tCg==";
    let mut server = TestServer::new();
    let error = server
        .create(&format!(
            "{{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: \
             {{name: x}}, spec: {{request: {REQUEST}, usages: [client auth], signerName: \
             kubernetes.io/kube-apiserver-client}}}}"
        ))
        .unwrap_err();
    assert_eq!(
        error.message,
        "certificatesigningrequests.certificates.k8s.io \"x\" is forbidden: use of \
         kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed"
    );
}
