//! The baseline Pod Security Standard, which prevents known privilege escalations.
//!
//! Models pod-security-admission/policy: the baseline checks, ordered by name.

use super::{
    LevelVersion, Violation, bad_containers, containers, pluralized, quoted, security_context,
    setters,
};
use orrery_api::{Str, Value, quote};
use orrery_sim::SharedSort;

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
const SAFE_SYSCTLS: [(&str, u32); 10] = [
    ("kernel.shm_rmid_forced", 0),
    ("net.ipv4.ip_local_port_range", 0),
    ("net.ipv4.ip_local_reserved_ports", 27),
    ("net.ipv4.ip_unprivileged_port_start", 0),
    ("net.ipv4.ping_group_range", 0),
    ("net.ipv4.tcp_fin_timeout", 29),
    ("net.ipv4.tcp_keepalive_intvl", 29),
    ("net.ipv4.tcp_keepalive_probes", 29),
    ("net.ipv4.tcp_keepalive_time", 29),
    ("net.ipv4.tcp_syncookies", 0),
];
/// The hosts that probes and lifecycle handlers may target: the pod itself.
const LOCAL_HOSTS: [&str; 3] = ["", "127.0.0.1", "::1"];
const SELINUX_TYPES: [&str; 5] =
    ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"];

/// Returns the baseline violations of a pod spec, skipping checks that the restricted level
/// overrides.
pub(super) fn violations(spec: &Value, level: &LevelVersion) -> Vec<Violation> {
    let is_restricted = level.is_restricted();
    let mut found = Vec::new();
    let mut add = |reason, detail: Option<String>| {
        found.extend(detail.map(|detail| Violation { reason, detail }));
    };
    let (profiles, detail) = app_armor(spec);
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
    add("procMount", proc_mount(spec));
    add("seLinuxOptions", selinux(spec));
    if !is_restricted && level.is_at_least(19) {
        add("seccompProfile", unconfined(spec));
    }
    let sysctls = security_context(spec, &["sysctls"]).items().iter();
    let sysctls = sysctls.map(|sysctl| sysctl.at("name").text());
    let is_safe = |name: &str| {
        SAFE_SYSCTLS.iter().any(|(safe, since)| *safe == name && level.is_at_least(*since))
    };
    let sysctls: Vec<&str> = sysctls.filter(|name| !is_safe(name)).collect();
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

fn app_armor(spec: &Value) -> (usize, Option<String>) {
    let kind =
        |item: &Value| Str::from(security_context(item, &["appArmorProfile", "type"]).text());
    let is_bad = |item: &Value| kind(item) == "Unconfined";
    let bad = bad_containers(spec, is_bad);
    let setters = setters(is_bad(spec), &bad);
    let detail = setters.map(|offenders| {
        format!("{offenders} must not set AppArmor profile type to \"Unconfined\"")
    });
    (usize::from(is_bad(spec)) + bad.len(), detail)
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

/// Describes the containers whose probes or lifecycle handlers target another host.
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
        hosts.filter(|host| !LOCAL_HOSTS.contains(&host.as_str())).collect()
    };
    collect_forbidden(spec, hosts).map(|(offenders, verb, used)| {
        let noun = if used.len() == 1 { "host" } else { "hosts" };
        format!("{offenders} {verb} probe or lifecycle {noun} {}", quoted(&used))
    })
}

fn proc_mount(spec: &Value) -> Option<String> {
    // A pod in a user namespace may use any `procMount`.
    if spec.at("hostUsers").as_bool() == Some(false) {
        return None;
    }
    let mount = |container: &Value| match security_context(container, &["procMount"]).text() {
        "" | "Default" => Vec::new(),
        other => vec![other.to_owned()],
    };
    collect_forbidden(spec, mount).map(|(offenders, _, mounts)| {
        format!("{offenders} must not set securityContext.procMount to {}", quoted(&mounts))
    })
}

fn selinux(spec: &Value) -> Option<String> {
    let options = |item: &Value| security_context(item, &["seLinuxOptions"]).clone();
    let is_bad = |item: &Value| {
        let options = options(item);
        !SELINUX_TYPES.contains(&options.at("type").text())
            || !options.at("user").text().is_empty()
            || !options.at("role").text().is_empty()
    };
    let offenders = setters(is_bad(spec), &bad_containers(spec, is_bad))?;
    let all = std::iter::once(spec).chain(containers(spec)).map(options);
    let all: Vec<Value> = all.collect();
    let types = all.iter().map(|options| options.at("type").text());
    let mut types: Vec<&str> = types.filter(|kind| !SELINUX_TYPES.contains(kind)).collect();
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
