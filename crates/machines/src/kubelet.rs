//! Kubelet startup: loads and validates the kubelet's flags and configuration from a machine's
//! files.
//!
//! Models cmd/kubelet/app/server.go, with the flags from the systemd unit and the `--config` file.

use super::components::{self, values};
use super::systemd::{self, UnitFiles};
use super::{Engine, read_text};

use orrery_api::gates::Gates;
use orrery_api::{Str, Value, parse_duration, quote};
use orrery_kubelet::Waits;
use orrery_manifest as manifest;
use orrery_programs::files::Files;

/// The path at which kubeadm writes the KubeletConfiguration.
pub const CONFIG: &str = "/var/lib/kubelet/config.yaml";
/// The environment files that supply extra flags.
pub const FLAG_FILES: [&str; 2] = ["/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet"];
/// Removed flags that still appear in old guides.
const REMOVED_FLAGS: [&str; 9] = [
    "allow-privileged",
    "cni-bin-dir",
    "cni-conf-dir",
    "container-runtime",
    "docker-endpoint",
    "experimental-bootstrap-kubeconfig",
    "network-plugin",
    "network-plugin-mtu",
    "non-masquerade-cidr",
];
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
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KubeletSettings {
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
}

/// Returns the settings of a kubelet that starts now with this runtime. `outage` is the CRI
/// connection error, if any.
///
/// # Errors
///
/// Returns the message that the kubelet logs after `"command failed" err=` before exiting.
pub fn start(
    units: &UnitFiles,
    (runtime, outage): (Engine, Option<String>),
    files: &dyn Files,
) -> Result<KubeletSettings, String> {
    let (_, command) = units.command("kubelet", files).unwrap_or_default();
    systemd::exec_error(&command, "/usr/bin/kubelet").map_or(Ok(()), Err)?;
    let flags = components::parse_flags(&command);
    if let Some(flag) = flags.iter().find(|flag| REMOVED_FLAGS.contains(&flag.name.as_str())) {
        return Err(format!("failed to parse kubelet flag: unknown flag: --{}", flag.name));
    }
    let flag = |name: &str| {
        flags.iter().rev().find(|flag| flag.name == name).map(|flag| flag.value.as_str())
    };
    let value =
        flag("config").map(|path| load_config(path, files)).transpose()?.unwrap_or_default();
    let gates = gates(&value, flag("feature-gates").unwrap_or_default())?;
    let backoff = crash_loop_backoff(&value, &gates).map_err(|reason| {
        format!("failed to validate kubelet configuration, error: invalid configuration: {reason}")
    })?;
    let client_ca = value.at_path(&["authentication", "x509", "clientCAFile"]).text();
    let endpoint =
        flag("container-runtime-endpoint").unwrap_or(value.at("containerRuntimeEndpoint").text());
    let socket = endpoint.trim_start_matches("unix://");
    let run_error = if !client_ca.is_empty() && files.entry(client_ca).is_err() {
        Some(format!("open {client_ca}: no such file or directory"))
    } else if files.entry(flag("kubeconfig").unwrap_or(KUBECONFIG)).is_err() {
        let path = "/etc/kubernetes/bootstrap-kubelet.conf";
        Some(format!("unable to load bootstrap kubeconfig: stat {path}: no such file or directory"))
    } else if !socket.is_empty() && socket.trim_start_matches("/var") != runtime.socket() {
        Some(super::runtime::dial_error(socket))
    } else {
        flag("cloud-provider").and_then(values::cloud_provider_error).or(outage)
    };
    if let Some(reason) = run_error {
        return Err(format!("failed to run Kubelet: {reason}"));
    }
    let labels =
        flag("node-labels").unwrap_or_default().split(',').filter_map(|it| it.split_once('='));
    let pods_max = flag("max-pods").and_then(|it| it.parse().ok()).or(value.at("maxPods").as_int());
    Ok(KubeletSettings {
        static_pod_dir: flag("pod-manifest-path")
            .unwrap_or(value.at("staticPodPath").text())
            .into(),
        pods_max: pods_max.filter(|limit| *limit > 0),
        has_external_cloud_provider: flag("cloud-provider") == Some("external"),
        labels: labels.map(|(key, value)| (key.into(), value.into())).collect(),
        backoff,
    })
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
    check_types(&value).map_err(|reason| decode_error(&reason))?;
    Ok(value)
}

/// Checks integer and duration fields, returning the Go decoder's error for an invalid one.
fn check_types(config: &Value) -> Result<(), String> {
    let type_error = |found: &str, field: &str, wanted: &str| {
        Err(format!("json: cannot unmarshal {found} into Go struct field {field} of type {wanted}"))
    };
    for field in INTEGER_FIELDS {
        if let Value::Str(_) = config.at(field) {
            return type_error("string", &format!("KubeletConfiguration.{field}"), "int32");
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
