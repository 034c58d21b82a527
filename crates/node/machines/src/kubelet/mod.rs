//! Kubelet startup: loads and validates the kubelet's flags and configuration from a machine's
//! files.
//!
//! Models cmd/kubelet/app/server.go, with the flags from the systemd unit and the `--config` file.

mod options;

pub use options::Ignored;

use super::components::{self, Flag, values};
use super::systemd::{self, UnitFiles};
use super::{MachineInfo, read_text};

use orrery_api::gates::Gates;
use orrery_api::types::Taint;
use orrery_api::{Str, Value, parse_duration, quote};
use orrery_kubelet::{Options, Waits};
use orrery_manifest as manifest;
use orrery_sim::support::Support;
use orrery_userland::files::Files;

/// The path at which kubeadm writes the KubeletConfiguration.
pub const CONFIG: &str = "/var/lib/kubelet/config.yaml";
/// The environment files that supply extra flags.
pub const FLAG_FILES: [&str; 2] = ["/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet"];
/// Integer fields of KubeletConfiguration.
const INTEGER_FIELDS: [&str; 9] = [
    "healthzPort",
    "imageGCHighThresholdPercent",
    "imageGCLowThresholdPercent",
    "kubeAPIBurst",
    "kubeAPIQPS",
    "maxPods",
    "podsPerCore",
    "port",
    "readOnlyPort",
];
/// Boolean fields of KubeletConfiguration that guides edit.
const BOOLEAN_FIELDS: [&str; 4] =
    ["failSwapOn", "mergeDefaultEvictionSettings", "rotateCertificates", "serverTLSBootstrap"];
/// The fields that map names to strings.
const STRING_MAP_FIELDS: [&str; 3] = ["evictionHard", "kubeReserved", "systemReserved"];
/// Duration fields, each prefixed with the name of the Go type that declares it.
const DURATION_FIELDS: [&str; 20] = [
    "CrashLoopBackOffConfig.crashLoopBackOff.maxContainerRestartPeriod",
    "KubeletConfiguration.containerLogMonitorInterval",
    "KubeletConfiguration.cpuCFSQuotaPeriod",
    "KubeletConfiguration.cpuManagerReconcilePeriod",
    "KubeletConfiguration.evictionPressureTransitionPeriod",
    "KubeletConfiguration.fileCheckFrequency",
    "KubeletConfiguration.httpCheckFrequency",
    "KubeletConfiguration.imageMaximumGCAge",
    "KubeletConfiguration.imageMinimumGCAge",
    "KubeletConfiguration.nodeStatusReportFrequency",
    "KubeletConfiguration.nodeStatusUpdateFrequency",
    "KubeletConfiguration.runtimeRequestTimeout",
    "KubeletConfiguration.shutdownGracePeriod",
    "KubeletConfiguration.shutdownGracePeriodCriticalPods",
    "KubeletConfiguration.streamingConnectionIdleTimeout",
    "KubeletConfiguration.syncFrequency",
    "KubeletConfiguration.volumeStatsAggPeriod",
    "KubeletWebhookAuthentication.authentication.webhook.cacheTTL",
    "KubeletWebhookAuthorization.authorization.webhook.cacheAuthorizedTTL",
    "KubeletWebhookAuthorization.authorization.webhook.cacheUnauthorizedTTL",
];

/// The default port of the health endpoint.
pub const HEALTHZ_PORT: u16 = 10_248;
/// The kubelet's kubeconfig.
pub const KUBECONFIG: &str = "/etc/kubernetes/kubelet.conf";

/// Returns the API server host and port from a kubeconfig file.
pub fn server_address(kubeconfig: &str, files: &dyn Files) -> Option<(String, u16)> {
    let text = read_text(kubeconfig, files)?;
    let config = manifest::read(&text).0.into_iter().next()?.value;
    let cluster = config.at("clusters").items().first()?;
    let url = cluster.at_path(&["cluster", "server"]).text();
    let (host, port) = url.strip_prefix("https://")?.trim_end_matches('/').rsplit_once(':')?;
    Some((host.to_owned(), port.parse().ok()?))
}

/// The effective kubelet settings from flags and configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct KubeletSettings {
    /// The kubeconfig's path.
    pub kubeconfig: Str,
    /// The host and port of the API server in it.
    pub server: Option<(String, u16)>,
    /// The static pod directory.
    pub static_pod_dir: Str,
    /// `maxPods`, if set.
    pub pods_max: Option<i64>,
    /// True with `--cloud-provider=external`.
    pub has_external_cloud_provider: bool,
    /// `--node-labels`.
    pub labels: Vec<(Str, Str)>,
    /// The restart backoff, derived from feature gates and `crashLoopBackOff`.
    pub backoff: Waits,
    /// `podsPerCore`, if set.
    pub pods_per_core: Option<i64>,
    /// `registerWithTaints`.
    pub taints: Vec<Taint>,
    /// The port of the health endpoint on localhost; 0 for none.
    pub healthz_port: u16,
    pub options: Options,
    pub ignored: Ignored,
}

/// Returns the settings of a kubelet that starts now on this machine. `outage` is the CRI
/// connection error, if any.
///
/// # Errors
///
/// Returns the message that the kubelet logs after `"command failed" err=` before exiting.
pub fn start(
    units: &UnitFiles,
    (info, outage): (&MachineInfo, Option<String>),
    files: &dyn Files,
) -> Result<KubeletSettings, String> {
    let (_, command) = units.command("kubelet", files).unwrap_or_default();
    systemd::exec_error(&command, "/usr/bin/kubelet").map_or(Ok(()), Err)?;
    let (flags, mut ignored) = checked_flags(&command, info, files)?;
    let flag = |name: &str| {
        flags.iter().rev().find(|flag| flag.name == name).map(|flag| flag.value.as_str())
    };
    let labels = options::labels(flag("node-labels").unwrap_or_default())?;
    let mut value =
        flag("config").map(|path| load_config(path, files)).transpose()?.unwrap_or_default();
    if let Some(dir) = flag("config-dir") {
        merge_drop_ins(&mut value, dir, files)?;
    }
    ignored.add_config(&value);
    options::apply_flags(&flags, &mut value)
        .map_err(|reason| format!("failed to parse kubelet flag: {reason}"))?;
    let gates = gates(&value, flag("feature-gates").unwrap_or_default())?;
    let invalid = |reason| {
        format!("failed to validate kubelet configuration, error: invalid configuration: {reason}")
    };
    let backoff = crash_loop_backoff(&value, &gates).map_err(invalid)?;
    let taints = options::taints(&value).map_err(invalid)?;
    let client_ca = value.at_path(&["authentication", "x509", "clientCAFile"]).text();
    let socket = value.at("containerRuntimeEndpoint").text().trim_start_matches("unix://");
    let kubeconfig = flag("kubeconfig").unwrap_or(KUBECONFIG);
    let run_error = if !client_ca.is_empty() && files.entry(client_ca).is_err() {
        Some(format!("open {client_ca}: no such file or directory"))
    } else if files.entry(kubeconfig).is_err() {
        let path = "/etc/kubernetes/bootstrap-kubelet.conf";
        Some(format!("unable to load bootstrap kubeconfig: stat {path}: no such file or directory"))
    } else if !socket.is_empty() && socket.trim_start_matches("/var") != info.runtime.socket() {
        Some(super::runtime::dial_error(socket))
    } else {
        let error = flag("cloud-provider").and_then(values::cloud_provider_error).or(outage);
        error.or_else(|| super::kernel::swap_error(&value, files))
    };
    let options = run_error.map_or_else(|| options::read(&value, &mut ignored), Err);
    let options = options.map_err(|reason| format!("failed to run Kubelet: {reason}"))?;
    let positive = |key| value.at(key).as_int().filter(|limit| *limit > 0);
    let healthz_port = value.at("healthzPort").as_int().unwrap_or(HEALTHZ_PORT.into());
    Ok(KubeletSettings {
        kubeconfig: kubeconfig.into(),
        server: server_address(kubeconfig, files),
        static_pod_dir: value.at("staticPodPath").text().into(),
        pods_max: positive("maxPods"),
        has_external_cloud_provider: flag("cloud-provider") == Some("external"),
        labels,
        backoff,
        pods_per_core: positive("podsPerCore"),
        taints,
        healthz_port: healthz_port.try_into().unwrap_or_default(),
        options,
        ignored,
    })
}

/// Parses the kubelet's flags, and returns them with those that are not simulated.
fn checked_flags(
    command: &[Str],
    info: &MachineInfo,
    files: &dyn Files,
) -> Result<(Vec<Flag>, Ignored), String> {
    let mut flags = components::parse_flags(command);
    let mut ignored = Ignored::default();
    for Flag { name, value } in &mut flags {
        *name = name.replace('_', "-");
        let is_simulated = match (name.as_str(), options::flag_support(name)) {
            ("hostname-override", _) => *value == *info.name,
            ("node-ip", _) => *value == *info.ip,
            (_, Some(support)) => support != Support::NotSimulated,
            // v1.35 removed this flag.
            ("pod-infra-container-image", _)
                if super::packages::version("kubelet", files).starts_with("1.34.") =>
            {
                true
            }
            (_, None) => {
                return Err(format!("failed to parse kubelet flag: unknown flag: --{name}"));
            }
        };
        if !is_simulated {
            ignored.unsimulated.push(format!("--{name}={value}").trim_end_matches('=').to_owned());
        }
    }
    Ok((flags, ignored))
}

/// Merges the `.conf` files of `--config-dir` into `config`, in the order of their names.
fn merge_drop_ins(config: &mut Value, dir: &str, files: &dyn Files) -> Result<(), String> {
    fn merge(config: &mut Value, patch: &Value) {
        match patch.as_map() {
            Some(all) => all.iter().for_each(|(key, value)| merge(config.entry(key), value)),
            None => *config = patch.clone(),
        }
    }
    let entries = files.list(dir).map_err(|_| {
        format!(
            "failed to merge kubelet configs: failed to walk through kubelet dropin directory {}: \
             lstat {dir}: no such file or directory",
            quote(dir)
        )
    })?;
    for (name, _) in entries.iter().filter(|(name, _)| name.ends_with(".conf")) {
        merge(config, &load_config(&format!("{dir}/{name}"), files)?);
    }
    Ok(())
}

/// Merges the feature gates of the configuration and the flag; the flag wins.
fn gates(config: &Value, flag: &str) -> Result<Gates, String> {
    let named = config.at("featureGates").as_map().into_iter().flat_map(|all| all.iter());
    let text: String = named.map(|(name, is_on)| format!("{name}={},", is_on.to_json())).collect();
    Gates::read(&(text + flag)).map_err(|reason| {
        format!("failed to set feature gates from initial flags-based config: {reason}")
    })
}

/// Returns the restart backoff, or the validation error. Models pkg/kubelet/kubelet.go
/// newCrashLoopBackOff.
fn crash_loop_backoff(config: &Value, gates: &Gates) -> Result<Waits, String> {
    const FIELD: &str = "CrashLoopBackOff.MaxContainerRestartPeriod";
    const GATE: &str = "KubeletCrashLoopBackOffMax";
    let is_reduced = gates.get("ReduceDefaultCrashLoopBackOffDecay") == Some(true);
    let defaults = if is_reduced { Waits::REDUCED } else { Waits::USUAL };
    let max_period = config.at_path(&["crashLoopBackOff", "maxContainerRestartPeriod"]).text();
    let Ok(max_period) = parse_duration(max_period) else { return Ok(defaults) };
    if gates.get(GATE) == Some(false) {
        return Err(format!("FeatureGate {GATE} not enabled, {FIELD} must not be set"));
    }
    if !(Waits::REDUCED.first..=Waits::USUAL.longest).contains(&max_period) {
        let seconds = max_period.as_secs_f64();
        return Err(format!("{FIELD} (got: {seconds} seconds) must be set between 1s and 300s"));
    }
    Ok(Waits { longest: max_period, ..defaults })
}

/// Loads the `--config` file.
fn load_config(path: &str, files: &dyn Files) -> Result<Value, String> {
    let load_error = |reason: String| {
        format!(
            "failed to load kubelet config file, path: {path}, error: failed to load Kubelet \
             config file {path}, error failed to {reason}"
        )
    };
    let Some(config) = read_text(path, files) else {
        let reason = format!("open {path}: no such file or directory");
        return Err(load_error(format!(
            "read kubelet config file {}, error: {reason}",
            quote(path)
        )));
    };
    let decode_error = |reason: &str| load_error(format!("decode: {reason}"));
    let (documents, error) = manifest::read(&config);
    if let Some(error) = error {
        return Err(decode_error(&error.message));
    }
    let value = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
    check_kind(&value).and(check_types(&value)).map_err(|reason| decode_error(&reason))?;
    Ok(value)
}

fn check_kind(config: &Value) -> Result<(), String> {
    match (config.at("apiVersion").text(), config.at("kind").text()) {
        ("kubelet.config.k8s.io/v1beta1", "KubeletConfiguration") => Ok(()),
        (_, "") => Err("Object 'Kind' is missing".to_owned()),
        ("", _) => Err("Object 'apiVersion' is missing".to_owned()),
        (version, kind) => {
            Err(format!("no kind {} is registered for version {}", quote(kind), quote(version)))
        }
    }
}

/// Checks the types of fields, returning the Go decoder's error for an invalid one.
fn check_types(config: &Value) -> Result<(), String> {
    let type_error = |found: &str, field: &str, wanted: &str| {
        Err(format!("json: cannot unmarshal {found} into Go struct field {field} of type {wanted}"))
    };
    for field in INTEGER_FIELDS {
        if let Value::Str(_) = config.at(field) {
            return type_error("string", &format!("KubeletConfiguration.{field}"), "int32");
        }
    }
    let mismatch = |value: &Value, field: &str, wanted: &str| {
        type_error(value.go_kind(), &format!("KubeletConfiguration.{field}"), wanted)
    };
    for field in BOOLEAN_FIELDS {
        if !matches!(config.at(field), Value::Null | Value::Bool(_)) {
            return mismatch(config.at(field), field, "bool");
        }
    }
    if !matches!(config.at("clusterDNS"), Value::Null | Value::List(_)) {
        return mismatch(config.at("clusterDNS"), "clusterDNS", "[]string");
    }
    for field in STRING_MAP_FIELDS.into_iter().filter(|field| !config.at(field).is_null()) {
        let Some(all) = config.at(field).as_map() else {
            return mismatch(config.at(field), field, "map[string]string");
        };
        if let Some((_, value)) = all.iter().find(|(_, value)| value.as_str().is_none()) {
            return mismatch(value, field, "string");
        }
    }
    for field in DURATION_FIELDS {
        match field.split('.').skip(1).fold(config, |value, name| value.at(name)) {
            Value::Null => {}
            Value::Str(text) => _ = parse_duration(text)?,
            Value::Bool(_) => return type_error("bool", field, "string"),
            Value::List(_) => return type_error("array", field, "string"),
            Value::Map(_) => return type_error("object", field, "string"),
            _ => return type_error("number", field, "string"),
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_durations_are_rejected() {
        let check = |text: &str| check_types(&orrery_testkit::document(text));
        assert_eq!(check("{syncFrequency: 0s, maxPods: 3}"), Ok(()));
        for (text, expected) in [
            (
                "crashLoopBackOff: {maxContainerRestartPeriod: soon}",
                "time: invalid duration \"soon\"",
            ),
            ("syncFrequency: '30'", "time: missing unit in duration \"30\""),
            (
                "syncFrequency: 30",
                "json: cannot unmarshal number into Go struct field \
                 KubeletConfiguration.syncFrequency of type string",
            ),
            (
                "authorization: {webhook: {cacheAuthorizedTTL: true}}",
                "json: cannot unmarshal bool into Go struct field \
                 KubeletWebhookAuthorization.authorization.webhook.cacheAuthorizedTTL of type string",
            ),
        ] {
            assert_eq!(check(text).unwrap_err(), expected);
        }
    }

    #[test]
    fn max_container_restart_period_is_validated() {
        let seconds = |max_period: &str, gates: &str| {
            let period = Value::map([("maxContainerRestartPeriod", Value::from(max_period))]);
            let config = Value::map([("crashLoopBackOff", period)]);
            crash_loop_backoff(&config, &Gates::read(gates).unwrap()).map(|it| it.longest.as_secs())
        };
        assert_eq!((seconds("", ""), seconds("30s", "")), (Ok(300), Ok(30)));
        assert!(seconds("10m", "").unwrap_err().contains("(got: 600 seconds) must be set between"));
        assert!(seconds("500ms", "").unwrap_err().contains("(got: 0.5 seconds)"));
        let off = seconds("30s", "KubeletCrashLoopBackOffMax=false").unwrap_err();
        assert!(off.ends_with("must not be set"));
    }
}
