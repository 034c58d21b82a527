//! Tests of the violation messages at each Pod Security level.

use super::*;
use orrery_testkit::document;

/// Asserts the violations of `spec` at `level`, such as `baseline` or `baseline:v1.20`.
fn check(level: &str, spec: &str, expected: &str) {
    let (level, version) = level.split_once(':').unwrap_or((level, "latest"));
    let level = LevelVersion { level: level.into(), version: version.into() };
    let pod = Value::map([("spec", document(spec))]);
    let text = format_violations(&level.violations(&pod));
    assert_eq!(text, expected, "{level} {spec}");
}

const SAFE: &str = "allowPrivilegeEscalation: false, runAsNonRoot: true, capabilities: {drop: \
                    [ALL]}, seccompProfile: {type: RuntimeDefault}";

#[test]
fn default_pod_passes_baseline_but_not_restricted() {
    check("baseline", "{containers: [{name: c}]}", "");
    check(
        "restricted",
        "{containers: [{name: c}]}",
        "allowPrivilegeEscalation != false (container \"c\" must set \
         securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container \
         \"c\" must set securityContext.capabilities.drop=[\"ALL\"]), runAsNonRoot != true (pod or \
         container \"c\" must set securityContext.runAsNonRoot=true), seccompProfile (pod or \
         container \"c\" must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \
         \"Localhost\")",
    );
    check("restricted", &format!("{{containers: [{{name: c, securityContext: {{{SAFE}}}}}]}}"), "");
}

#[test]
fn baseline_forbids_privilege_escalations() {
    let baseline = |spec: &str, expected: &str| check("baseline", spec, expected);
    baseline(
        "{hostNetwork: true, hostPID: true, containers: [{name: c}]}",
        "host namespaces (hostNetwork=true, hostPID=true)",
    );
    baseline(
        "{containers: [{name: c, securityContext: {privileged: true}}]}",
        "privileged (container \"c\" must not set securityContext.privileged=true)",
    );
    baseline(
        "{containers: [{name: a, securityContext: {capabilities: {add: [SYS_ADMIN, CHOWN]}}}, \
         {name: b, securityContext: {capabilities: {add: [NET_ADMIN]}}}]}",
        "non-default capabilities (containers \"a\", \"b\" must not include \"NET_ADMIN\", \
         \"SYS_ADMIN\" in securityContext.capabilities.add)",
    );
    baseline(
        "{volumes: [{name: v, hostPath: {path: /}}, {name: w, hostPath: {path: /}}], containers: \
         [{name: c}]}",
        "hostPath volumes (volumes \"v\", \"w\")",
    );
    baseline(
        "{containers: [{name: c, ports: [{hostPort: 80}, {hostPort: 443}]}]}",
        "hostPort (container \"c\" uses hostPorts 443, 80)",
    );
    baseline(
        "{containers: [{name: c, securityContext: {procMount: Unmasked}}]}",
        "procMount (container \"c\" must not set securityContext.procMount to \"Unmasked\")",
    );
    baseline(
        "{securityContext: {seLinuxOptions: {type: x, user: y}}, containers: [{name: c}]}",
        "seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type \"x\"; user may \
         not be set)",
    );
    baseline(
        "{securityContext: {seccompProfile: {type: Unconfined}}, containers: [{name: c}]}",
        "seccompProfile (pod must not set securityContext.seccompProfile.type to \"Unconfined\")",
    );
    baseline(
        "{containers: [{name: c, livenessProbe: {httpGet: {host: 10.0.0.1}}, lifecycle: {preStop: \
         {httpGet: {host: a.com}}}}, {name: d, startupProbe: {tcpSocket: {host: 127.0.0.1}}}]}",
        "probe or lifecycle host (containers \"c\", \"d\" use probe or lifecycle hosts \
         \"10.0.0.1\", \"127.0.0.1\", \"a.com\")",
    );
    baseline(
        "{securityContext: {sysctls: [{name: kernel.msgmax}]}, containers: [{name: c}]}",
        "forbidden sysctls (kernel.msgmax)",
    );
}

#[test]
fn older_versions_skip_newer_checks() {
    let pod = "{containers: [{name: c, securityContext: {capabilities: {add: [SYS_TIME]}}}]}";
    check(
        "restricted:v1.18",
        pod,
        "non-default capabilities (container \"c\" must not include \"SYS_TIME\" in \
         securityContext.capabilities.add), allowPrivilegeEscalation != false (container \"c\" \
         must set securityContext.allowPrivilegeEscalation=false), runAsNonRoot != true (pod or \
         container \"c\" must set securityContext.runAsNonRoot=true)",
    );
    let pod = "{containers: [{name: c, livenessProbe: {httpGet: {host: a.com}}}]}";
    check("baseline:v1.33", pod, "");
}

#[test]
fn restricted_forbids_host_volumes_root_and_capabilities() {
    let with = |pod: &str, container: &str, expected: &str| {
        let container = format!("{{name: c, securityContext: {{{SAFE}{container}}}}}");
        check("restricted", &format!("{{{pod}containers: [{container}]}}"), expected);
    };
    with(
        "volumes: [{name: v, hostPath: {path: /}}], ",
        "",
        "restricted volume types (volume \"v\" uses restricted volume type \"hostPath\")",
    );
    with("", ", runAsUser: 0", "runAsUser=0 (container \"c\" must not set runAsUser=0)");
    with("hostUsers: false, ", ", runAsUser: 0", "");
    check(
        "restricted",
        "{securityContext: {runAsNonRoot: false, seccompProfile: {type: Localhost}}, containers: \
         [{name: c, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: \
         [ALL], add: [CHOWN]}}}]}",
        "unrestricted capabilities (container \"c\" must not include \"CHOWN\" in \
         securityContext.capabilities.add), runAsNonRoot != true (pod must not set \
         securityContext.runAsNonRoot=false)",
    );
}

#[test]
fn user_namespaces_relax_checks_from_v1_35() {
    let pod = |setting: &str| {
        let container = format!("{{name: c, securityContext: {{{SAFE}, {setting}}}}}");
        format!("{{hostUsers: false, containers: [{container}]}}")
    };
    let unmasked = pod("procMount: Unmasked");
    let refusal =
        "procMount (container \"c\" must not set securityContext.procMount to \"Unmasked\")";
    check("baseline:v1.35", &unmasked, "");
    for level in ["baseline:v1.34", "restricted:v1.34", "restricted"] {
        check(level, &unmasked, refusal);
    }
    let root = pod("runAsUser: 0");
    check("restricted:v1.35", &root, "");
    check("restricted:v1.34", &root, "runAsUser=0 (container \"c\" must not set runAsUser=0)");
}
