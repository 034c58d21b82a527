//! Computed cells for the declarative table printers.
//!
//! Models the helpers of pkg/printers/internalversion/printers.go.

use super::cells;
use orrery_api::types::LabelSelector;
use orrery_api::volumes::short_modes;
use orrery_api::{Codec, StrMap, Timestamp, Value, age};
use orrery_sim::Time;

/// Maximum number of entries listed in a cell.
const SHOWN_MAX: usize = 3;

/// Returns the value at a dot-separated path.
pub(super) fn at<'a>(value: &'a Value, path: &str) -> &'a Value {
    path.split('.').fold(value, |value, step| value.at(step))
}

/// Formats a scalar; null, lists and maps give the empty string.
pub(super) fn text(value: &Value) -> String {
    match value {
        Value::Str(text) => text.to_string(),
        Value::Null | Value::List(_) | Value::Map(_) => String::new(),
        other => other.to_json(),
    }
}

fn or_none(text: String) -> String {
    if text.is_empty() { cells::NONE.to_string() } else { text }
}

fn number(value: &Value, path: &str) -> i64 {
    at(value, path).as_int().unwrap_or(0)
}

fn joined(value: &Value, separator: &str, of: impl Fn(&Value) -> String) -> String {
    value.items().iter().map(of).collect::<Vec<_>>().join(separator)
}

/// Joins the first few entries and counts the rest. Models formatEndpoints and formatHosts.
fn list_with_more(all: &[String], fallback: &str) -> String {
    match all.len() {
        0 => fallback.to_owned(),
        count if count > SHOWN_MAX => {
            format!("{} + {} more...", all[..SHOWN_MAX].join(","), count - SHOWN_MAX)
        }
        _ => all.join(","),
    }
}

/// Joins one field of every container in a pod template.
pub(super) fn containers(value: &Value, template: &str, field: &str) -> String {
    joined(at(value, template).at_path(&["spec", "containers"]), ",", |c| text(c.at(field)))
}

/// Formats a selector in kubectl's syntax.
pub(super) fn selector(value: &Value) -> String {
    match value {
        Value::Null => cells::NONE.to_string(),
        value => cells::selector(&LabelSelector::load(value)).to_string(),
    }
}

/// Formats labels as `a=1,b=2`.
pub(super) fn labels(value: &Value) -> String {
    cells::labels(&StrMap::load(value)).to_string()
}

/// Returns the status of a condition, or `fallback` if it is absent.
pub(super) fn condition(value: &Value, kind: &str, fallback: &str) -> String {
    let found = find_condition(value, kind);
    found.map_or_else(|| fallback.to_owned(), |found| found.at("status").text().to_owned())
}

fn find_condition<'a>(value: &'a Value, kind: &str) -> Option<&'a Value> {
    let conditions = at(value, "status.conditions").items();
    conditions.iter().find(|condition| condition.at("type").text() == kind)
}

fn is_true(value: &Value, kind: &str) -> bool {
    condition(value, kind, "") == "True"
}

/// Returns a field of a ComponentStatus's `Healthy` condition.
pub(super) fn health_field(component: &Value, field: &str) -> String {
    let conditions = component.at("conditions").items();
    let found = conditions.iter().find(|condition| condition.at("type").text() == "Healthy");
    found.map(|condition| text(condition.at(field))).unwrap_or_default()
}

/// Models printComponentStatus.
pub(super) fn health(component: &Value, _: Time) -> String {
    match health_field(component, "status").as_str() {
        "" => "Unknown",
        "True" => "Healthy",
        _ => "Unhealthy",
    }
    .to_owned()
}

/// Models printJob.
pub(super) fn job_status(job: &Value, _: Time) -> String {
    let deleting = !at(job, "metadata.deletionTimestamp").is_null();
    let status = match () {
        () if is_true(job, "Complete") => "Complete",
        () if is_true(job, "Failed") => "Failed",
        () if deleting => "Terminating",
        () if is_true(job, "Suspended") => "Suspended",
        () if is_true(job, "FailureTarget") => "FailureTarget",
        () if is_true(job, "SuccessCriteriaMet") => "SuccessCriteriaMet",
        () => "Running",
    };
    status.to_owned()
}

/// Formats a Job's succeeded and required completions.
pub(super) fn completions(job: &Value, _: Time) -> String {
    let succeeded = number(job, "status.succeeded");
    match (at(job, "spec.completions").as_int(), number(job, "spec.parallelism")) {
        (Some(desired), _) => format!("{succeeded}/{desired}"),
        (None, parallelism @ 2..) => format!("{succeeded}/1 of {parallelism}"),
        (None, _) => format!("{succeeded}/1"),
    }
}

/// Formats a Job's total or elapsed run time.
pub(super) fn job_duration(job: &Value, now: Time) -> String {
    let start = at(job, "status.startTime");
    let end = at(job, "status.completionTime");
    if start.is_null() {
        return String::new();
    }
    let end = if end.is_null() { Timestamp::at(now) } else { Timestamp::load(end) };
    age::human(end.0 - Timestamp::load(start).0)
}

/// Formats a CronJob's `suspend` as `True` or `False`.
pub(super) fn suspended(cron_job: &Value, _: Time) -> String {
    let suspended = at(cron_job, "spec.suspend").as_bool() == Some(true);
    if suspended { "True" } else { "False" }.to_owned()
}

/// Formats the time since a CronJob was last scheduled.
pub(super) fn last_schedule(cron_job: &Value, now: Time) -> String {
    match at(cron_job, "status.lastScheduleTime") {
        Value::Null => cells::NONE.to_string(),
        last => age::since(Some(Timestamp::load(last)), now).to_string(),
    }
}

/// Formats ready and desired replicas.
pub(super) fn ready(set: &Value, _: Time) -> String {
    format!("{}/{}", number(set, "status.readyReplicas"), number(set, "spec.replicas"))
}

/// Models formatEndpoints.
pub(super) fn endpoints(object: &Value, _: Time) -> String {
    let mut all = Vec::new();
    for subset in object.at("subsets").items() {
        let addresses =
            subset.at("addresses").items().iter().map(|address| address.at("ip").text());
        let ports = subset.at("ports").items();
        if ports.is_empty() {
            all.extend(addresses.clone().map(str::to_owned));
        }
        for port in ports {
            let port = text(port.at("port"));
            all.extend(addresses.clone().map(|address| format!("{address}:{port}")));
        }
    }
    // Addresses that are not ready leave the cell empty.
    list_with_more(&all, if object.at("subsets").items().is_empty() { "<none>" } else { "" })
}

/// Formats a binding's `roleRef` as `Kind/name`.
pub(super) fn role(binding: &Value, _: Time) -> String {
    let role = binding.at("roleRef");
    format!("{}/{}", role.at("kind").text(), role.at("name").text())
}

fn subjects(binding: &Value, kind: &str) -> String {
    let all = binding.at("subjects").items().iter().filter(|s| s.at("kind").text() == kind);
    let name = |subject: &Value| match (kind, subject.at("namespace").text()) {
        ("ServiceAccount", namespace) => format!("{namespace}/{}", subject.at("name").text()),
        _ => subject.at("name").text().to_owned(),
    };
    all.map(name).collect::<Vec<_>>().join(", ")
}

/// Lists a binding's User subjects.
pub(super) fn users(binding: &Value, _: Time) -> String {
    subjects(binding, "User")
}

/// Lists a binding's Group subjects.
pub(super) fn groups(binding: &Value, _: Time) -> String {
    subjects(binding, "Group")
}

/// Lists a binding's ServiceAccount subjects.
pub(super) fn service_accounts(binding: &Value, _: Time) -> String {
    subjects(binding, "ServiceAccount")
}

/// Formats an HPA's `scaleTargetRef`.
pub(super) fn reference(scaler: &Value, _: Time) -> String {
    let target = at(scaler, "spec.scaleTargetRef");
    format!("{}/{}", target.at("kind").text(), target.at("name").text())
}

/// Models formatHPAMetrics.
pub(super) fn targets(scaler: &Value, _: Time) -> String {
    let specs = at(scaler, "spec.metrics").items();
    let statuses = at(scaler, "status.currentMetrics").items();
    let one = |(at, spec): (usize, &Value)| metric(spec, statuses.get(at).unwrap_or(&Value::Null));
    let all: Vec<String> = specs.iter().enumerate().map(one).collect();
    match all.len() {
        0 => cells::NONE.to_string(),
        count if count > 2 => format!("{} + {} more...", all[..2].join(", "), count - 2),
        _ => all.join(", "),
    }
}

fn metric(spec: &Value, status: &Value) -> String {
    let unknown = |text: String| if text.is_empty() { "<unknown>".to_owned() } else { text };
    let kind = spec.at("type").text();
    let part = match kind {
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        "Pods" => "pods",
        "Object" => "object",
        _ => "external",
    };
    let spec = spec.at(part);
    let status = status.at(part);
    let target = spec.at("target");
    let current = status.at("current");
    let name = spec.at("name").text();
    if let Some(utilization) = target.at("averageUtilization").as_int() {
        let actual = current.at("averageUtilization").as_int().map(|actual| format!("{actual}%"));
        return format!("{name}: {}/{utilization}%", unknown(actual.unwrap_or_default()));
    }
    let average = text(target.at("averageValue"));
    let (actual, desired, suffix) = match average.is_empty() {
        false => (text(current.at("averageValue")), average, " (avg)"),
        true => (text(current.at("value")), text(target.at("value")), ""),
    };
    match part {
        "resource" | "containerResource" => format!("{name}: {}/{desired}", unknown(actual)),
        "pods" => format!("{}/{desired}", unknown(actual)),
        _ => format!("{}/{desired}{suffix}", unknown(actual)),
    }
}

/// Models formatHosts.
pub(super) fn hosts(ingress: &Value, _: Time) -> String {
    let hosts = at(ingress, "spec.rules").items().iter().map(|rule| rule.at("host").text());
    let hosts: Vec<String> = hosts.filter(|host| !host.is_empty()).map(str::to_owned).collect();
    list_with_more(&hosts, "*")
}

/// Lists an Ingress's load balancer addresses.
pub(super) fn ingress_address(ingress: &Value, _: Time) -> String {
    joined(at(ingress, "status.loadBalancer.ingress"), ",", |entry| match entry.at("ip").text() {
        "" => entry.at("hostname").text().to_owned(),
        ip => ip.to_owned(),
    })
}

/// Models formatPorts.
pub(super) fn ingress_ports(ingress: &Value, _: Time) -> String {
    let encrypted = !at(ingress, "spec.tls").items().is_empty();
    if encrypted { "80, 443" } else { "80" }.to_owned()
}

/// Formats an IngressClass's `parameters` reference.
pub(super) fn parameters(class: &Value, _: Time) -> String {
    let parameters = at(class, "spec.parameters");
    if parameters.is_null() {
        return cells::NONE.to_string();
    }
    let group = parameters.at("apiGroup").text();
    let dot = if group.is_empty() { "" } else { "." };
    format!("{}{dot}{group}/{}", parameters.at("kind").text(), parameters.at("name").text())
}

/// Formats a CSR's requested certificate duration.
pub(super) fn duration(request: &Value, _: Time) -> String {
    at(request, "spec.expirationSeconds").as_int().map_or("<none>".to_owned(), age::human)
}

/// Formats an IPAddress's `parentRef`.
pub(super) fn parent(address: &Value, _: Time) -> String {
    let parent = at(address, "spec.parentRef");
    let group = parent.at("group").text();
    let dot = if group.is_empty() { "" } else { "." };
    let parts = ["resource", "namespace", "name"].map(|field| parent.at(field).text());
    format!("{}{dot}{group}/{}/{}", parts[0], parts[1], parts[2])
}

/// Lists the audiences of a CSIDriver's `tokenRequests`.
pub(super) fn audiences(driver: &Value, _: Time) -> String {
    let requests = at(driver, "spec.tokenRequests");
    if requests.is_null() {
        return "<unset>".to_owned();
    }
    let audiences: Vec<_> =
        requests.items().iter().map(|request| request.at("audience").text()).collect();
    audiences.join(",")
}

/// Formats an admission policy's `paramKind`.
pub(super) fn param_kind(policy: &Value, _: Time) -> String {
    let kind = at(policy, "spec.paramKind");
    if kind.is_null() {
        return "<unset>".to_owned();
    }
    format!("{}/{}", kind.at("apiVersion").text(), kind.at("kind").text())
}

/// Formats an admission policy binding's `paramRef`.
pub(super) fn param_ref(binding: &Value, _: Time) -> String {
    let param = at(binding, "spec.paramRef");
    match (param.at("namespace").text(), param.at("name").text()) {
        ("", "") => "<unset>".to_owned(),
        ("", name) => format!("*/{name}"),
        (namespace, name) => format!("{namespace}/{name}"),
    }
}

fn phase(object: &Value) -> String {
    match at(object, "metadata.deletionTimestamp") {
        Value::Null => at(object, "status.phase").text().to_owned(),
        _ => "Terminating".to_owned(),
    }
}

pub(super) fn claim_phase(claim: &Value, _: Time) -> String {
    phase(claim)
}

pub(super) fn volume_phase(volume: &Value, _: Time) -> String {
    phase(volume)
}

/// Formats a PVC's capacity: empty without a volume, and 0 if it names one but is not yet bound.
pub(super) fn claim_capacity(claim: &Value, _: Time) -> String {
    match (at(claim, "spec.volumeName").text(), at(claim, "status.capacity.storage")) {
        ("", _) => String::new(),
        (_, Value::Null) => "0".to_owned(),
        (_, capacity) => text(capacity),
    }
}

/// Formats the access modes in a PVC's status.
pub(super) fn claim_modes(claim: &Value, _: Time) -> String {
    match at(claim, "spec.volumeName").text() {
        "" => String::new(),
        _ => short_modes(at(claim, "status.accessModes")),
    }
}

/// Formats a PersistentVolume's `claimRef`.
pub(super) fn claim(volume: &Value, _: Time) -> String {
    let claim = at(volume, "spec.claimRef");
    match claim.at("name").text() {
        "" => String::new(),
        name => format!("{}/{name}", claim.at("namespace").text()),
    }
}

/// Formats a ResourceClaim's allocation state.
pub(super) fn claim_state(claim: &Value, _: Time) -> String {
    let mut states = Vec::new();
    if !at(claim, "metadata.deletionTimestamp").is_null() {
        states.push("deleted");
    }
    match at(claim, "status.allocation") {
        Value::Null if states.is_empty() => states.push("pending"),
        Value::Null => {}
        _ => states.push("allocated"),
    }
    if !at(claim, "status.reservedFor").items().is_empty() {
        states.push("reserved");
    }
    states.join(",")
}

/// Formats a StorageClass's name, marking the default class.
pub(super) fn storage_class(class: &Value, _: Time) -> String {
    let name = at(class, "metadata.name").text();
    let annotations = at(class, "metadata.annotations");
    let keys = [
        "storageclass.kubernetes.io/is-default-class",
        "storageclass.beta.kubernetes.io/is-default-class",
    ];
    match keys.iter().any(|key| annotations.at(key).text() == "true") {
        true => format!("{name} (default)"),
        false => name.to_owned(),
    }
}

/// Formats an APIService's backing Service, or `Local`.
pub(super) fn api_service(service: &Value, _: Time) -> String {
    let backend = at(service, "spec.service");
    match backend.at("name").text() {
        "" => "Local".to_owned(),
        name => format!("{}/{name}", backend.at("namespace").text()),
    }
}

/// Formats an APIService's `Available` condition.
pub(super) fn available(service: &Value, _: Time) -> String {
    match find_condition(service, "Available") {
        None => "Unknown".to_owned(),
        Some(found) if found.at("status").text() == "True" => "True".to_owned(),
        Some(found) => format!("{} ({})", found.at("status").text(), found.at("reason").text()),
    }
}

/// Formats a CSR's approval and issuance state.
pub(super) fn csr_condition(request: &Value, _: Time) -> String {
    let has = |kind: &str| !condition(request, kind, "").is_empty();
    let mut states: Vec<&str> = Vec::new();
    for (kind, state) in [("Approved", "Approved"), ("Denied", "Denied"), ("Failed", "Failed")] {
        if has(kind) {
            states.push(state);
        }
    }
    if states.is_empty() {
        states.push("Pending");
    }
    if !at(request, "status.certificate").is_null() {
        states.push("Issued");
    }
    states.join(",")
}

/// Formats a ControllerRevision's controller owner reference.
pub(super) fn controller(revision: &Value, _: Time) -> String {
    let owners = at(revision, "metadata.ownerReferences").items();
    let owner = owners.iter().find(|owner| owner.at("controller").as_bool() == Some(true));
    let named = owner.map(|owner| {
        let version = owner.at("apiVersion").text();
        let kind = owner.at("kind").text();
        let group = version.split_once('/').map_or("", |(group, _)| group);
        let dot = if group.is_empty() { "" } else { "." };
        format!("{}{dot}{group}/{}", kind.to_lowercase(), owner.at("name").text())
    });
    or_none(named.unwrap_or_default())
}
