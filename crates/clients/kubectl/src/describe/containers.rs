//! `kubectl describe`: the container sections of a pod or pod template.
//!
//! Models kubectl/pkg/describe describeContainers.

use super::prefix_writer::{PrefixWriter, format_time, is_true, joined, or_none, scalar};
use orrery_api::{Quantity, Value};
use orrery_sim::SharedSort;

/// Describes containers. `running` holds their statuses and their pod, and is `None` for a
/// template. `space` is a template's extra indentation.
pub(super) fn describe(
    label: &str,
    containers: &[Value],
    running: Option<(&[Value], &Value)>,
    space: &str,
    writer: &mut PrefixWriter,
) {
    let none = if containers.is_empty() { " <none>" } else { "" };
    writer.line(0, format!("{space}{label}:{none}"));
    let indent = if space.is_empty() { "" } else { " " };
    for container in containers {
        let name = container.at("name").text();
        let has_name = |status: &&Value| status.at("name").text() == name;
        let status = running.and_then(|(statuses, _)| statuses.iter().find(has_name));
        writer.line(1, format!("{indent}{name}:"));
        describe_basic_info(container, status, writer);
        describe_command("Command", container.at("command"), writer);
        describe_command("Args", container.at("args"), writer);
        if let Some(status) = status {
            describe_status(status, writer);
        }
        resources(container.at("resources"), 2, writer);
        for (title, field) in [
            ("Liveness", "livenessProbe"),
            ("Readiness", "readinessProbe"),
            ("Startup", "startupProbe"),
        ] {
            if !container.at(field).is_null() {
                writer.field(2, title, probe(container.at(field)));
            }
        }
        describe_env(container, running.map(|(_, pod)| pod), writer);
        mounts(container, writer);
    }
}

fn describe_basic_info(container: &Value, status: Option<&Value>, writer: &mut PrefixWriter) {
    if let Some(status) = status {
        writer.field(2, "Container ID", status.at("containerID").text());
    }
    writer.field(2, "Image", container.at("image").text());
    if let Some(status) = status {
        writer.field(2, "Image ID", status.at("imageID").text());
    }
    for (title, field) in [("Port", "containerPort"), ("Host Port", "hostPort")] {
        let port = |port: &Value| {
            let number = port.at(field).as_int().unwrap_or(0);
            let port_name = port.at("name").text();
            let name = if port_name.is_empty() { String::new() } else { format!(" ({port_name})") };
            format!("{number}/{}{name}", port.at("protocol").text())
        };
        let ports: Vec<String> = container.at("ports").items().iter().map(port).collect();
        let plural = if ports.len() > 1 { "s" } else { "" };
        writer.field(2, &format!("{title}{plural}"), or_none(&ports.join(", ")));
    }
    seccomp(container, 2, writer);
}

/// Writes the seccomp profile from the security context of a pod spec or container.
pub(super) fn seccomp(spec: &Value, level: usize, writer: &mut PrefixWriter) {
    let profile = spec.at_path(&["securityContext", "seccompProfile"]);
    if !profile.is_null() {
        writer.field(level, "SeccompProfile", profile.at("type").text());
        writer.field_if_set(level, "LocalhostProfile", profile.at("localhostProfile").text());
    }
}

fn describe_command(title: &str, list: &Value, writer: &mut PrefixWriter) {
    if list.items().is_empty() {
        return;
    }
    writer.line(2, format!("{title}:"));
    for line in list.items().iter().flat_map(|arg| arg.text().split('\n')) {
        writer.line(3, line);
    }
}

fn describe_status(status: &Value, writer: &mut PrefixWriter) {
    state("State", status.at("state"), writer);
    if !status.at_path(&["lastState", "terminated"]).is_null() {
        state("Last State", status.at("lastState"), writer);
    }
    let ready = if is_true(status.at("ready")) { "True" } else { "False" };
    writer.field(2, "Ready", ready);
    writer.field(2, "Restart Count", status.at("restartCount").as_int().unwrap_or(0));
}

/// Writes a container state. Models describeStatus.
fn state(title: &str, state: &Value, writer: &mut PrefixWriter) {
    let running = state.at("running");
    let terminated = state.at("terminated");
    if !running.is_null() {
        writer.field(2, title, "Running");
        writer.time(3, "Started", running.at("startedAt"));
    } else if !terminated.is_null() {
        writer.field(2, title, "Terminated");
        writer.field_if_set(3, "Reason", terminated.at("reason").text());
        writer.field_if_set(3, "Message", terminated.at("message").text());
        writer.field(3, "Exit Code", terminated.at("exitCode").as_int().unwrap_or(0));
        if let Some(signal) = terminated.at("signal").as_int().filter(|&signal| signal > 0) {
            writer.field(3, "Signal", signal);
        }
        writer.field(3, "Started", format_time(terminated.at("startedAt")));
        writer.field(3, "Finished", format_time(terminated.at("finishedAt")));
    } else {
        writer.field(2, title, "Waiting");
        writer.field_if_set(3, "Reason", state.at_path(&["waiting", "reason"]).text());
    }
}

/// Writes resource limits and requests.
pub(super) fn resources(resources: &Value, level: usize, writer: &mut PrefixWriter) {
    for (title, field) in [("Limits", "limits"), ("Requests", "requests")] {
        if let Some(map) = resources.at(field).as_map().filter(|map| !map.is_empty()) {
            writer.line(level, format!("{title}:"));
            for (name, quantity) in map.iter() {
                writer.field(level + 1, name, scalar(quantity));
            }
        }
    }
}

/// Formats a probe on one line. Models DescribeProbe.
fn probe(probe: &Value) -> String {
    let number = |field: &str| probe.at(field).as_int().unwrap_or(0);
    let attributes = format!(
        "delay={}s timeout={}s period={}s #success={} #failure={}",
        number("initialDelaySeconds"),
        number("timeoutSeconds"),
        number("periodSeconds"),
        number("successThreshold"),
        number("failureThreshold"),
    );
    let http = probe.at("httpGet");
    let tcp = probe.at("tcpSocket");
    let grpc = probe.at("grpc");
    if !probe.at("exec").is_null() {
        let command = joined(probe.at_path(&["exec", "command"]), " ");
        return format!("exec [{command}] {attributes}");
    }
    if !http.is_null() {
        let scheme = http.at("scheme").text().to_lowercase();
        let host = http.at("host").text();
        let port = scalar(http.at("port"));
        let path = http.at("path").text();
        return format!("http-get {scheme}://{host}:{port}{path} {attributes}");
    }
    if !tcp.is_null() {
        let host = tcp.at("host").text();
        let port = scalar(tcp.at("port"));
        return format!("tcp-socket {host}:{port} {attributes}");
    }
    if !grpc.is_null() {
        let port = scalar(grpc.at("port"));
        let service = grpc.at("service").text();
        return format!("grpc <pod>:{port} {service} {attributes}");
    }
    format!("unknown {attributes}")
}

fn describe_env(container: &Value, pod: Option<&Value>, writer: &mut PrefixWriter) {
    let sources = container.at("envFrom").items();
    if !sources.is_empty() {
        writer.line(2, "Environment Variables from:");
        for source in sources {
            let (kind, reference) = match source.at("configMapRef") {
                Value::Null => ("Secret", source.at("secretRef")),
                reference => ("ConfigMap", reference),
            };
            let name = reference.at("name").text();
            let optional = is_true(reference.at("optional"));
            let prefix = match source.at("prefix").text() {
                "" => String::new(),
                prefix => format!(" with prefix '{prefix}'"),
            };
            writer.line(3, format!("{name}\t{kind}{prefix}\tOptional: {optional}"));
        }
    }
    let variables = container.at("env").items();
    let none = if variables.is_empty() { "\t<none>" } else { "" };
    writer.line(2, format!("Environment:{none}"));
    for variable in variables {
        let name = variable.at("name").text();
        let mut lines = env_value_lines(variable, container, pod);
        let first = if lines.is_empty() { String::new() } else { lines.remove(0) };
        writer.field(3, name, first);
        for line in lines {
            writer.line(3, format!("\t{line}"));
        }
    }
}

/// Returns the lines that show an environment variable's value or its `valueFrom` source.
fn env_value_lines(variable: &Value, container: &Value, pod: Option<&Value>) -> Vec<String> {
    let from = variable.at("valueFrom");
    if from.is_null() {
        return variable.at("value").text().split('\n').map(str::to_owned).collect();
    }
    let field = from.at("fieldRef");
    let resource = from.at("resourceFieldRef");
    if !field.is_null() {
        let version = field.at("apiVersion").text();
        let path = field.at("fieldPath").text();
        let parts: Vec<&str> = path.split('.').collect();
        let value = pod.map_or("", |pod| pod.at_path(&parts).text());
        return vec![format!("{value} ({version}:{path})")];
    }
    if !resource.is_null() {
        let name = resource.at("resource").text();
        let amount = amount(resource, container);
        let text = match amount.as_str() {
            "0" if matches!(name, "limits.cpu" | "limits.memory") => "node allocatable",
            amount => amount,
        };
        return vec![format!("{text} ({name})")];
    }
    let (kind, reference) = match from.at("configMapKeyRef") {
        Value::Null => ("in secret", from.at("secretKeyRef")),
        reference => ("of config map", reference),
    };
    let key = reference.at("key").text();
    let name = reference.at("name").text();
    let optional = is_true(reference.at("optional"));
    vec![format!("<set to the key '{key}' {kind} '{name}'>\tOptional: {optional}")]
}

/// Resolves a `resourceFieldRef`: the container's request or limit, divided by the divisor and
/// rounded up. Models ExtractContainerResourceValue.
pub(super) fn amount(reference: &Value, container: &Value) -> String {
    let path: Vec<&str> = reference.at("resource").text().splitn(2, '.').collect();
    let [part, name] = path[..] else { return String::new() };
    let read = |value: &Value| Quantity::parse(&scalar(value));
    let amount = read(container.at_path(&["resources", part, name])).unwrap_or_default();
    let divisor = read(reference.at("divisor")).filter(|divisor| !divisor.is_zero());
    let (amount, divisor) = match name {
        "cpu" => (amount.milli_value(), divisor.map_or(1000, Quantity::milli_value)),
        _ => (amount.value(), divisor.map_or(1, Quantity::value)),
    };
    (amount.saturating_add(divisor - 1) / divisor.max(1)).to_string()
}

fn mounts(container: &Value, writer: &mut PrefixWriter) {
    let mut mounts: Vec<&Value> = container.at("volumeMounts").items().iter().collect();
    let none = if mounts.is_empty() { "\t<none>" } else { "" };
    writer.line(2, format!("Mounts:{none}"));
    mounts.shared_sort_by_key(|mount| mount.at("mountPath").text().to_owned());
    for mount in mounts {
        let mut flags = vec![if is_true(mount.at("readOnly")) { "ro" } else { "rw" }.to_owned()];
        let sub_path = mount.at("subPath").text();
        if !sub_path.is_empty() {
            flags.push(format!("path=\"{sub_path}\""));
        }
        let path = mount.at("mountPath").text();
        let volume = mount.at("name").text();
        writer.line(3, format!("{path} from {volume} ({})", flags.join(",")));
    }
}
