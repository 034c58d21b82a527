//! Container validation shared by all container types. Models
//! pkg/apis/core/validation/validation.go validateContainerCommon.

use super::volume::{descending_path, has_backsteps};
use super::{Errors, Field, PodContext, dns_label, env, resources, security};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::VecSet;

const PROTOCOLS: [&str; 3] = ["SCTP", "TCP", "UDP"];

/// Validates the fields common to regular, init and ephemeral containers.
pub(super) fn common(container: &Field, context: &PodContext, errors: &mut Errors) {
    let name = container.at("name");
    if name.is_empty() {
        errors.required(&name, "");
    } else {
        dns_label(&name, errors);
    }
    let image = container.at("image");
    if image.is_empty() {
        errors.required(&image, "");
    }
    let policy = container.at("terminationMessagePolicy");
    match policy.text() {
        "File" | "FallbackToLogsOnError" => {}
        "" => errors.required(&policy, ""),
        other => errors.not_supported(&policy, other, &["File", "FallbackToLogsOnError"]),
    }
    ports(&container.at("ports"), errors);
    env::variables(&container.at("env"), errors);
    env::sources(&container.at("envFrom"), errors);
    mounts(container, context, errors);
    devices(container, context, errors);
    pull_policy(&container.at("imagePullPolicy"), errors);
    resources::requirements(&container.at("resources"), context, errors);
    resize_policy(&container.at("resizePolicy"), context, errors);
    security::container_context(&container.at("securityContext"), context.host_users, errors);
}

/// Validates an image pull policy. Models validatePullPolicy.
pub(super) fn pull_policy(policy: &Field, errors: &mut Errors) {
    match policy.text() {
        "Always" | "IfNotPresent" | "Never" => {}
        "" => errors.required(policy, ""),
        other => errors.not_supported(policy, other, &["Always", "IfNotPresent", "Never"]),
    }
}

/// Requires SCTP, TCP or UDP.
pub(crate) fn protocol(protocol: &Field, errors: &mut Errors) {
    if protocol.is_empty() {
        errors.required(protocol, "");
    } else if !PROTOCOLS.contains(&protocol.text()) {
        errors.not_supported(protocol, protocol.text(), &PROTOCOLS);
    }
}

/// Rejects duplicate host ports across `containers`, or within the container at index `only`.
/// Models AccumulateUniqueHostPorts.
pub(super) fn host_ports(containers: &Field, only: Option<usize>, errors: &mut Errors) {
    let mut taken = VecSet::new();
    let items = containers.value.items();
    for index in only.map_or(0..items.len(), |only| only..only + 1) {
        for (at, port) in items[index].at("ports").items().iter().enumerate() {
            let Some(number) = port.at("hostPort").as_int().filter(|number| *number != 0) else {
                continue;
            };
            let protocol = port.at("protocol").text();
            let ip = port.at("hostIP").text();
            let key = format!("{protocol}/{ip}/{number}");
            if taken.contains(&key) {
                // Upstream checks each init container as a list of one, so the path has index 0.
                let container = containers.index(if only.is_some() { 0 } else { index });
                let ports = container.at("ports");
                errors.duplicate(&ports.index(at).at("hostPort"), &key, "");
            } else {
                taken.insert(key);
            }
        }
    }
}

/// Validates a container's restart policy and restart rules. Models validateContainerRestartPolicy.
pub(super) fn restart_policy(container: &Field, errors: &mut Errors) {
    let policy = container.at("restartPolicy");
    let rules = container.at("restartPolicyRules");
    const POLICIES: [&str; 3] = ["Always", "Never", "OnFailure"];
    if policy.is_set() && !POLICIES.contains(&policy.text()) {
        errors.not_supported(&policy, policy.text(), &POLICIES);
    }
    if rules.is_empty() {
        return;
    }
    if !policy.is_set() {
        let detail = "must specify restartPolicy when restart rules are used";
        errors.required(&policy, detail);
    }
    if rules.len() > 20 {
        errors.too_many(&rules, rules.len(), 20);
    }
    for rule in rules.items() {
        restart_rule(&rule, errors);
    }
}

fn restart_rule(rule: &Field, errors: &mut Errors) {
    let action = rule.at("action");
    let codes = rule.at("exitCodes");
    const ACTIONS: [&str; 2] = ["Restart", "RestartAllContainers"];
    if !ACTIONS.contains(&action.text()) {
        errors.not_supported(&action, action.text(), &ACTIONS);
    }
    if !codes.is_set() {
        return errors.required(&codes, "must be specified");
    }
    let operator = codes.at("operator");
    let values = codes.at("values");
    if !matches!(operator.text(), "In" | "NotIn") {
        errors.not_supported(&operator, operator.text(), &["In", "NotIn"]);
    }
    if values.len() > 255 {
        errors.too_many(&values, values.len(), 255);
    }
}

/// Models validateContainerPorts.
fn ports(ports: &Field, errors: &mut Errors) {
    let mut names = VecSet::new();
    for port in ports.value.items().iter().enumerate() {
        let field = ports.index(port.0);
        let name = port.1.at("name").text();
        if !name.is_empty() {
            let messages = text::port_name(name);
            if !messages.is_empty() {
                errors.each(&field.at("name"), messages);
            } else if !names.insert(name) {
                errors.duplicate(&field.at("name"), name, "");
            }
        }
        let number = field.at("containerPort");
        match number.int().unwrap_or(0) {
            0 => errors.required(&number, ""),
            _ => port_number(&number, errors),
        }
        let host = field.at("hostPort");
        if host.int().unwrap_or(0) != 0 {
            port_number(&host, errors);
        }
        protocol(&field.at("protocol"), errors);
    }
}

fn port_number(field: &Field, errors: &mut Errors) {
    let number = field.int().unwrap_or(0);
    for message in text::port_number(number) {
        errors.invalid(field, number, message);
    }
}

/// Models ValidateVolumeMounts.
fn mounts(container: &Field, context: &PodContext, errors: &mut Errors) {
    let mounts = container.at("volumeMounts");
    let device_names = field_values(container, "volumeDevices", "name");
    let device_paths = field_values(container, "volumeDevices", "devicePath");
    let mut paths = VecSet::new();
    for (index, value) in mounts.value.items().iter().enumerate() {
        let mount = mounts.index(index);
        let name = mount.at("name");
        let path = mount.at("mountPath");
        if name.is_empty() {
            errors.required(&name, "");
        }
        if context.volume(name.text()).is_none() {
            errors.not_found(&name, name.text(), "");
        }
        if path.is_empty() {
            errors.required(&path, "");
        }
        if !paths.insert(value.at("mountPath").text()) {
            errors.invalid(&path, path.text(), "must be unique");
        }
        if device_names.contains(name.text()) {
            errors.invalid(&name, name.text(), "must not already exist in volumeDevices");
        }
        if device_paths.contains(path.text()) {
            let detail = "must not already exist as a path in volumeDevices";
            errors.invalid(&path, path.text(), detail);
        }
        mount_options(&mounts, &mount, value, container, errors);
    }
}

/// Collects the field `name` of each item in the container's `list`.
fn field_values<'a>(container: &Field<'a>, list: &str, name: &str) -> VecSet<&'a str> {
    container.value.at(list).items().iter().map(|item| item.at(name).text()).collect()
}

/// Validates the sub-path, propagation and recursive read-only settings of a mount. Most of these
/// errors have the path of the list, without an index.
fn mount_options(
    mounts: &Field,
    mount: &Field,
    value: &Value,
    container: &Field,
    errors: &mut Errors,
) {
    let part = |name| mounts.called(name, value.at(name));
    let sub_path = part("subPath");
    let expression = part("subPathExpr");
    descending_path(&sub_path, sub_path.text(), errors);
    if !expression.is_empty() {
        if !sub_path.is_empty() {
            let detail = "subPathExpr and subPath are mutually exclusive";
            errors.invalid(&mount.at("subPathExpr"), expression.text(), detail);
        }
        descending_path(&expression, expression.text(), errors);
    }
    let propagation = part("mountPropagation");
    match propagation.text() {
        _ if !propagation.is_set() => {}
        "None" | "HostToContainer" => {}
        "Bidirectional" => {
            let privileged = container.value.at_path(&["securityContext", "privileged"]);
            if privileged.as_bool() != Some(true) {
                let detail =
                    "Bidirectional mount propagation is available only to privileged containers";
                errors.forbidden(&propagation, detail);
            }
        }
        other => {
            errors.not_supported(
                &propagation,
                other,
                &["Bidirectional", "HostToContainer", "None"],
            );
        }
    }
    let recursive = part("recursiveReadOnly");
    match recursive.text() {
        _ if !recursive.is_set() => {}
        "Disabled" => {}
        "Enabled" | "IfPossible" => {
            if value.at("readOnly").as_bool() != Some(true) {
                errors.forbidden(&recursive, "may only be specified when readOnly is true");
            }
            if propagation.is_set() && propagation.text() != "None" {
                let detail = "may only be specified when mountPropagation is None or not specified";
                errors.forbidden(&recursive, detail);
            }
        }
        other => errors.not_supported(&recursive, other, &["Disabled", "Enabled", "IfPossible"]),
    }
}

/// Models ValidateVolumeDevices.
fn devices(container: &Field, context: &PodContext, errors: &mut Errors) {
    let devices = container.at("volumeDevices");
    let mount_names = field_values(container, "volumeMounts", "name");
    let mount_paths = field_values(container, "volumeMounts", "mountPath");
    let mut paths = VecSet::new();
    let mut names = VecSet::new();
    for (index, value) in devices.value.items().iter().enumerate() {
        let device = devices.index(index);
        let name = device.at("name");
        let path = device.at("devicePath");
        let name_text = value.at("name").text();
        let path_text = value.at("devicePath").text();
        if name.is_empty() {
            errors.required(&name, "");
        }
        if names.contains(name_text) {
            errors.invalid(&name, name_text, "must be unique");
        }
        match context.volume(name_text) {
            Some(volume) => {
                let claims = ["persistentVolumeClaim", "ephemeral"];
                if claims.iter().all(|claim| volume.at(claim).is_null()) {
                    let detail = "can only use volume source type of PersistentVolumeClaim or \
                                  Ephemeral for block mode";
                    errors.invalid(&name, name_text, detail);
                }
            }
            None => errors.not_found(&name, name_text, ""),
        }
        if path.is_empty() {
            errors.required(&path, "");
        }
        if paths.contains(path_text) {
            errors.invalid(&path, path_text, "must be unique");
        }
        if has_backsteps(path_text) {
            errors.invalid(&path, path_text, "can not contain backsteps ('..')");
        } else {
            paths.insert(path_text);
        }
        if mount_names.contains(name_text) {
            errors.invalid(&name, name_text, "must not already exist in volumeMounts");
        }
        if mount_paths.contains(path_text) {
            let detail = "must not already exist as a path in volumeMounts";
            errors.invalid(&path, path_text, detail);
        }
        if !name_text.is_empty() {
            names.insert(name_text);
        }
    }
}

/// Models validateResizePolicy.
fn resize_policy(policies: &Field, context: &PodContext, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for (index, value) in policies.value.items().iter().enumerate() {
        let resource = value.at("resourceName").text();
        let policy = value.at("restartPolicy").text();
        if !seen.insert(resource) {
            errors.duplicate(&policies.index(index), resource, "");
        }
        match resource {
            "cpu" | "memory" => {}
            "" => errors.required(policies, ""),
            other => errors.not_supported(policies, other, &["cpu", "memory"]),
        }
        match policy {
            "NotRequired" | "RestartContainer" => {}
            "" => errors.required(policies, ""),
            other => errors.not_supported(policies, other, &["NotRequired", "RestartContainer"]),
        }
        if context.restart_policy == "Never" && policy != "NotRequired" {
            let detail = "must be 'NotRequired' when pod `restartPolicy` is 'Never'";
            errors.invalid(policies, policy, detail);
        }
    }
}
