//! Flag value validation, and which flags the simulation honors.
//!
//! Models pflag and the Validate methods of the components' options.

use super::{Flag, named_list};
use crate::manifest::ContainerFs;
use orrery_api::gates::Gates;
use orrery_api::{Value, parse_duration, quote};
use orrery_manifest as manifest;
use orrery_userland::files::FileKind;

/// Returns the error for a `--cloud-provider` value other than empty or `external`.
pub fn cloud_provider_error(name: &str) -> Option<String> {
    (!matches!(name, "" | "external")).then(|| {
        format!(
            "cloud provider {} was specified, but built-in cloud providers are disabled. Please \
             set --cloud-provider=external and migrate to an external cloud provider",
            quote(name)
        )
    })
}

/// Returns the pflag error if a value does not parse as the flag's type.
pub fn parse_error(Flag { name, value }: &Flag) -> Option<String> {
    let is_in = |list: &str| named_list(list).contains(&name.as_str());
    let reason = match name.as_str() {
        _ if is_in("durations") => parse_duration(value).err()?,
        _ if is_in("numbers") && value.parse::<i64>().is_err() => {
            format!("strconv.ParseInt: parsing {}: invalid syntax", quote(value))
        }
        "service-node-port-range" if parse_port_range(value).is_none() => {
            format!("unable to parse port range: {value}")
        }
        _ => return None,
    };
    Some(format!("invalid argument {} for \"--{name}\" flag: {reason}", quote(value)))
}

/// Returns the validation error if a component rejects a flag's value.
pub fn validation_error(
    program: &str,
    Flag { name, value }: &Flag,
    fs: &ContainerFs<'_>,
) -> Option<String> {
    let first_unknown = |list: &str| {
        let known: Vec<&str> = named_list(list).into_iter().flat_map(|it| it.split('=')).collect();
        let mut all = value.split(',').map(|it| it.trim_start_matches('-'));
        all.find(|it| !it.is_empty() && *it != "*" && !known.contains(it)).map(quote)
    };
    Some(match name.as_str() {
        "authorization-mode" => {
            format!("authorization-mode {} is not a valid mode", first_unknown("modes")?)
        }
        "enable-admission-plugins" | "disable-admission-plugins" => {
            format!("{name} plugin {} is unknown", first_unknown("plugins")?)
        }
        "controllers" => {
            format!("{} is not in the list of known controllers", first_unknown("controllers")?)
        }
        // etcd has its own set of feature gates.
        "feature-gates" if program != "etcd" => Gates::read(value).err()?,
        "cloud-provider" => cloud_provider_error(value)?,
        "encryption-provider-config" => super::encryption::prefixes(value, fs).err()?,
        "audit-policy-file" => {
            format!(
                "loading audit policy file: {}: from file {value}",
                audit_policy(value, fs).err()?
            )
        }
        _ => return None,
    })
}

/// Parses a port range such as `30000-32767` into its first and last port.
pub fn parse_port_range(value: &str) -> Option<(i64, i64)> {
    let (first, last) = value.split_once('-')?;
    let first: u16 = first.parse().ok()?;
    let last: u16 = last.parse().ok()?;
    (0 < first && first <= last).then_some((first.into(), last.into()))
}

/// Loads the audit policy from a file.
///
/// # Errors
///
/// Fails if the file is unreadable or the policy is invalid.
pub fn audit_policy(path: &str, fs: &ContainerFs<'_>) -> Result<Value, String> {
    let Ok(FileKind::Text(text)) = fs.entry(path).map(|entry| entry.kind) else {
        return Err("failed to read file".to_owned());
    };
    let (documents, error) = manifest::read(&text);
    let policy = documents.into_iter().next().map(|it| it.value).unwrap_or_default();
    match error {
        Some(error) => Err(format!("failed decoding: {}", error.message)),
        None => super::audit::validate(&policy).map(|()| policy),
    }
}

/// Returns whether the `--controllers` value enables this controller. Models IsControllerEnabled.
pub fn is_enabled(controller: &str, value: &str) -> bool {
    let normalize = |name: &str| name.trim_end_matches("-controller").replace('-', "");
    let mut known = named_list("controllers").into_iter();
    // Controllers that upstream runs outside kube-controller-manager cannot be disabled by this
    // flag.
    let Some(names) =
        known.find(|names| names.split('=').any(|it| normalize(it) == normalize(controller)))
    else {
        return true;
    };
    let setting =
        value.split(',').find(|it| names.split('=').any(|name| name == it.trim_start_matches('-')));
    let is_on_by_default =
        !matches!(controller, "bootstrap-signer-controller" | "token-cleaner-controller");
    setting
        .map_or(is_on_by_default && value.split(',').any(|it| it == "*"), |it| !it.starts_with('-'))
}

/// Returns whether the simulation honors a flag, including every item of a list value.
pub fn has_effect(flag: &Flag) -> bool {
    let honored = named_list("honored");
    let is_list = flag.name.ends_with("-admission-plugins")
        || matches!(flag.name.as_str(), "authorization-mode" | "feature-gates");
    match is_list {
        true => {
            flag.value.split(',').all(|it| honored.contains(&it.split('=').next().unwrap_or(it)))
        }
        false => honored.contains(&flag.name.as_str()),
    }
}
