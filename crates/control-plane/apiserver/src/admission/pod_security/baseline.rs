//! The baseline Pod Security Standard, which prevents known privilege escalations.
//!
//! Models pod-security-admission/policy: the baseline checks, ordered by name.

use super::{
    LevelVersion, Violation, bad_containers, containers, pluralized, quoted, security_context,
    setters,
};
use orrery_api::{Fields, Value, quote};
use orrery_sim::SharedSort;
use orrery_validation::profiles::{CONTAINER_APP_ARMOR, CONTAINER_SECCOMP, POD_SECCOMP};

/// The capabilities that containers have by default.
const DEFAULT_CAPABILITIES: [&str; 13] = [
    "AUDIT_WRITE",
    "CHOWN",
    "DAC_OVERRIDE",
    "FOWNER",
    "FSETID",
    "KILL",
    "MKNOD",
    "NET_BIND_SERVICE",
    "SETFCAP",
    "SETGID",
    "SETPCAP",
    "SETUID",
    "SYS_CHROOT",
];
/// The namespaced sysctls that are allowed, each with the minor version that first allows it.
const SAFE_SYSCTLS: [(&str, u32); 12] = [
    ("kernel.shm_rmid_forced", 0),
    ("net.ipv4.ip_local_port_range", 0),
    ("net.ipv4.ip_local_reserved_ports", 27),
    ("net.ipv4.ip_unprivileged_port_start", 0),
    ("net.ipv4.ping_group_range", 0),
    ("net.ipv4.tcp_fin_timeout", 29),
    ("net.ipv4.tcp_keepalive_intvl", 29),
    ("net.ipv4.tcp_keepalive_probes", 29),
    ("net.ipv4.tcp_keepalive_time", 29),
    ("net.ipv4.tcp_rmem", 32),
    ("net.ipv4.tcp_syncookies", 0),
    ("net.ipv4.tcp_wmem", 32),
];
/// The SELinux types that are allowed, each with the minor version that first allows it.
const SELINUX_TYPES: [(&str, u32); 5] = [
    ("", 0),
    ("container_engine_t", 31),
    ("container_init_t", 0),
    ("container_kvm_t", 0),
    ("container_t", 0),
];

/// Returns the baseline violations of a pod or a template, skipping checks that the restricted
/// level overrides.
pub(super) fn violations(pod: &Value, level: &LevelVersion) -> Vec<Violation> {
    let spec = pod.at("spec");
    let annotations = pod.at_path(&["metadata", "annotations"]);
    let is_restricted = level.is_restricted();
    let mut found = Vec::new();
    let mut add = |reason, detail: Option<String>| {
        found.extend(detail.map(|detail| Violation { reason, detail }));
    };
    let (profiles, detail) = app_armor(spec, annotations);
    let plural = "forbidden AppArmor profiles";
    add(if profiles == 1 { "forbidden AppArmor profile" } else { plural }, detail);
    if !(is_restricted && level.is_at_least(22)) {
        add("non-default capabilities", added_capabilities(spec, &DEFAULT_CAPABILITIES));
    }
    add("host namespaces", host_namespaces(spec));
    if !is_restricted {
        let item = |volume: &&Value| !volume.at("hostPath").is_null();
        let volumes = spec.at("volumes").items().iter().filter(item);
        let names: Vec<String> = volumes.map(|v| v.at("name").text().to_owned()).collect();
        add(
            "hostPath volumes",
            (!names.is_empty()).then(|| pluralized("volume", "volumes", &names)),
        );
    }
    add("hostPort", host_ports(spec));
    if level.is_at_least(34) {
        add("probe or lifecycle host", probed_hosts(spec));
    }
    let is_privileged = |c: &Value| security_context(c, &["privileged"]).as_bool() == Some(true);
    add("privileged", {
        let setters = setters(false, &bad_containers(spec, is_privileged));
        setters.map(|offenders| format!("{offenders} must not set securityContext.privileged=true"))
    });
    // From v1.35, the restricted level has its own check, without the exemption.
    if !(is_restricted && level.is_at_least(35) || level.exempts_user_namespace(spec)) {
        add("procMount", proc_mount(spec));
    }
    add("seLinuxOptions", selinux(spec, level));
    if !level.is_at_least(19) {
        add("seccompProfile", seccomp_annotations(spec, annotations));
    } else if !is_restricted {
        add("seccompProfile", unconfined(spec));
    }
    let sysctls = security_context(spec, &["sysctls"]).items().iter();
    let sysctls = sysctls.map(|sysctl| sysctl.at("name").text());
    let sysctls: Vec<&str> = sysctls.filter(|name| !level.allows(&SAFE_SYSCTLS, name)).collect();
    add("forbidden sysctls", (!sysctls.is_empty()).then(|| sysctls.join(", ")));
    let path = ["windowsOptions", "hostProcess"];
    let is_host = |item: &Value| security_context(item, &path).as_bool() == Some(true);
    add("hostProcess", {
        let setters = setters(is_host(spec), &bad_containers(spec, is_host));
        setters.map(|offenders| {
            format!("{offenders} must not set securityContext.windowsOptions.hostProcess=true")
        })
    });
    found
}

/// Returns the number of distinct forbidden AppArmor settings, and their description.
fn app_armor(spec: &Value, annotations: &Value) -> (usize, Option<String>) {
    let is_bad =
        |item: &Value| security_context(item, &["appArmorProfile", "type"]).text() == "Unconfined";
    let mut offenders = Vec::new();
    let mut values = Vec::new();
    if let Some(fields) = setters(is_bad(spec), &bad_containers(spec, is_bad)) {
        offenders.push(fields);
        values.push("Unconfined".to_owned());
    }
    let mut annotated = Vec::new();
    for (key, profile) in annotations.as_map().into_iter().flat_map(Fields::iter) {
        let profile = profile.text();
        if key.starts_with(CONTAINER_APP_ARMOR) && !profile.is_empty() && !confines(profile) {
            annotated.push(format!("{key}={}", quote(profile)));
        }
    }
    if !annotated.is_empty() {
        let noun = if annotated.len() == 1 { "annotation" } else { "annotations" };
        offenders.push(noun.to_owned());
        annotated.shared_sort();
        values.extend(annotated);
    }
    let detail = (!values.is_empty()).then(|| {
        let offenders = offenders.join(" and ");
        format!("{offenders} must not set AppArmor profile type to {}", quoted(&values))
    });
    (values.len(), detail)
}

/// Describes the seccomp annotations that name a forbidden profile.
fn seccomp_annotations(spec: &Value, annotations: &Value) -> Option<String> {
    let keys = containers(spec).map(|it| [CONTAINER_SECCOMP, it.at("name").text()].concat());
    let mut forbidden = Vec::new();
    for key in keys.chain([POD_SECCOMP.to_owned()]) {
        let Some(profile) = annotations.at(&key).as_str() else { continue };
        if profile != "docker/default" && !confines(profile) {
            forbidden.push(format!("{key}={}", quote(profile)));
        }
    }
    forbidden.shared_sort();
    let noun = if forbidden.len() == 1 { "annotation" } else { "annotations" };
    (!forbidden.is_empty()).then(|| format!("forbidden {noun} {}", forbidden.join(", ")))
}

/// Returns whether an annotation's value names the runtime's profile or one on the node.
fn confines(profile: &str) -> bool {
    profile == "runtime/default" || profile.starts_with("localhost/")
}

/// Collects the forbidden values that `forbidden` finds in each container. Returns the formatted
/// containers, the verb (`use` or `uses`) and the sorted values.
fn collect_forbidden(
    spec: &Value,
    forbidden: impl Fn(&Value) -> Vec<String>,
) -> Option<(String, &'static str, Vec<String>)> {
    let bad = bad_containers(spec, |container| !forbidden(container).is_empty());
    let mut all: Vec<String> = containers(spec).flat_map(forbidden).collect();
    all.shared_sort();
    all.dedup();
    let verb = if bad.len() == 1 { "uses" } else { "use" };
    setters(false, &bad).map(|offenders| (offenders, verb, all))
}

/// Describes the containers that add capabilities outside `allowed`.
pub(super) fn added_capabilities(spec: &Value, allowed: &[&str]) -> Option<String> {
    let added = |container: &Value| -> Vec<String> {
        let added = security_context(container, &["capabilities", "add"]).items().iter();
        let added = added.map(|capability| capability.text().to_owned());
        added.filter(|capability| !allowed.contains(&capability.as_str())).collect()
    };
    collect_forbidden(spec, added).map(|(offenders, _, capabilities)| {
        let capabilities = quoted(&capabilities);
        format!("{offenders} must not include {capabilities} in securityContext.capabilities.add")
    })
}

fn host_namespaces(spec: &Value) -> Option<String> {
    let names = ["hostNetwork", "hostPID", "hostIPC"];
    let used = names.into_iter().filter(|name| spec.at(name).as_bool() == Some(true));
    let used: Vec<String> = used.map(|name| format!("{name}=true")).collect();
    (!used.is_empty()).then(|| used.join(", "))
}

fn host_ports(spec: &Value) -> Option<String> {
    let ports = |container: &Value| -> Vec<String> {
        let ports = container.at("ports").items().iter();
        let ports = ports.filter_map(|port| port.at("hostPort").as_int());
        ports.filter(|port| *port != 0).map(|port| port.to_string()).collect()
    };
    collect_forbidden(spec, ports).map(|(offenders, verb, used)| {
        let noun = if used.len() == 1 { "hostPort" } else { "hostPorts" };
        format!("{offenders} {verb} {noun} {}", used.join(", "))
    })
}

/// Describes the containers whose probes or lifecycle handlers name a host, even the loopback.
fn probed_hosts(spec: &Value) -> Option<String> {
    const HANDLERS: [&[&str]; 5] = [
        &["livenessProbe"],
        &["readinessProbe"],
        &["startupProbe"],
        &["lifecycle", "postStart"],
        &["lifecycle", "preStop"],
    ];
    let hosts = |container: &Value| -> Vec<String> {
        let handlers = HANDLERS.iter().map(|path| container.at_path(path));
        let hosts = handlers.flat_map(|handler| {
            ["httpGet", "tcpSocket"].map(|action| handler.at(action).at("host").text().to_owned())
        });
        hosts.filter(|host| !host.is_empty()).collect()
    };
    let (_, verb, used) = collect_forbidden(spec, hosts)?;
    // Only this check sorts the containers.
    let mut names = bad_containers(spec, |container| !hosts(container).is_empty());
    names.shared_sort();
    let offenders = pluralized("container", "containers", &names);
    let noun = if used.len() == 1 { "host" } else { "hosts" };
    Some(format!("{offenders} {verb} probe or lifecycle {noun} {}", quoted(&used)))
}

/// Describes the containers that do not mask `/proc`.
pub(super) fn proc_mount(spec: &Value) -> Option<String> {
    let mount = |container: &Value| match security_context(container, &["procMount"]).text() {
        "" | "Default" => Vec::new(),
        other => vec![other.to_owned()],
    };
    collect_forbidden(spec, mount).map(|(offenders, _, mounts)| {
        format!("{offenders} must not set securityContext.procMount to {}", quoted(&mounts))
    })
}

fn selinux(spec: &Value, level: &LevelVersion) -> Option<String> {
    let options = |item: &Value| security_context(item, &["seLinuxOptions"]).clone();
    let is_bad = |item: &Value| {
        let options = options(item);
        !level.allows(&SELINUX_TYPES, options.at("type").text())
            || !options.at("user").text().is_empty()
            || !options.at("role").text().is_empty()
    };
    let offenders = setters(is_bad(spec), &bad_containers(spec, is_bad))?;
    let all = std::iter::once(spec).chain(containers(spec)).map(options);
    let all: Vec<Value> = all.collect();
    let types = all.iter().map(|options| options.at("type").text());
    let mut types: Vec<&str> = types.filter(|kind| !level.allows(&SELINUX_TYPES, kind)).collect();
    types.shared_sort();
    types.dedup();
    let mut details = Vec::new();
    if !types.is_empty() {
        let noun = if types.len() == 1 { "type" } else { "types" };
        let types: Vec<String> = types.into_iter().map(quote).collect();
        details.push(format!("{noun} {}", types.join(", ")));
    }
    for field in ["user", "role"] {
        if all.iter().any(|options| !options.at(field).text().is_empty()) {
            details.push(format!("{field} may not be set"));
        }
    }
    Some(format!(
        "{offenders} set forbidden securityContext.seLinuxOptions: {}",
        details.join("; ")
    ))
}

/// Describes the pod or containers that set a forbidden seccomp profile type.
pub(super) fn unconfined(spec: &Value) -> Option<String> {
    let is_bad = |item: &Value| {
        !matches!(
            security_context(item, &["seccompProfile", "type"]).text(),
            "" | "RuntimeDefault" | "Localhost"
        )
    };
    let offenders = setters(is_bad(spec), &bad_containers(spec, is_bad))?;
    let all = std::iter::once(spec).chain(containers(spec)).filter(|item| is_bad(item));
    let mut kinds: Vec<String> = all
        .map(|item| security_context(item, &["seccompProfile", "type"]).text().to_owned())
        .collect();
    kinds.shared_sort();
    kinds.dedup();
    Some(format!(
        "{offenders} must not set securityContext.seccompProfile.type to {}",
        quoted(&kinds)
    ))
}
