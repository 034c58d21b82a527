//! Kubelet options: checks flags and configuration keys against their support tables, and reads
//! the settings for resources, DNS and registration.
//!
//! Models cmd/kubelet/app/options and pkg/kubelet/eviction ParseThresholdConfig.

use crate::components::Flag;
use orrery_api::types::{ResourceList, Taint};
use orrery_api::{Quantity, Str, Value, parse_duration, quote};
use orrery_kubelet::{Options, Threshold};
use orrery_sim::support::{Support, Table};

const SUPPORT: &str = include_str!("kubelet.support");
const KUBEADM_CONFIG: &str = include_str!("../kubeadm/kubelet-config.yaml");

/// The labels in the Kubernetes namespaces that a kubelet may set on its node.
const ALLOWED_LABELS: &str = "beta.kubernetes.io/arch, beta.kubernetes.io/instance-type, \
    beta.kubernetes.io/os, failure-domain.beta.kubernetes.io/region, \
    failure-domain.beta.kubernetes.io/zone, kubernetes.io/arch, kubernetes.io/hostname, \
    kubernetes.io/os, node.kubernetes.io/instance-type, topology.kubernetes.io/region, \
    topology.kubernetes.io/zone";

/// Returns what the simulation does with a flag; `None` if the kubelet does not know it.
pub(super) fn flag_support(name: &str) -> Option<Support> {
    Table::of(SUPPORT, "kubelet").support(name)
}

/// The settings that have no effect.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Ignored {
    /// The flags and keys that are not simulated, as they are written.
    pub unsimulated: Vec<String>,
    /// The keys that the real kubelet does not know either.
    pub unknown: Vec<String>,
}

impl Ignored {
    /// Adds the keys of a KubeletConfiguration.
    pub fn add_config(&mut self, config: &Value) {
        let usual = orrery_manifest::read(KUBEADM_CONFIG).0.into_iter().next();
        self.add_keys("", config, &usual.map(|it| it.value).unwrap_or_default());
    }

    fn add_keys(&mut self, parent: &str, config: &Value, usual: &Value) {
        let table = orrery_kubelet::configuration_keys();
        for (key, value) in config.as_map().into_iter().flat_map(|all| all.iter()) {
            let path = format!("{parent}{key}");
            let usual = usual.at(key);
            let section = format!("{path}.");
            match table.support(&path) {
                Some(Support::NotSimulated) if value != usual && !value.is_null() => {
                    self.unsimulated.push(path)
                }
                Some(_) => {}
                None if table.entries().any(|it| it.names.starts_with(&section)) => {
                    self.add_keys(&section, value, usual)
                }
                None => self.unknown.push(path),
            }
        }
    }
}

/// Writes the flags that have a configuration key into `config`, since flags take precedence.
pub(super) fn apply_flags(flags: &[Flag], config: &mut Value) -> Result<(), String> {
    for Flag { name, value } in flags {
        let invalid = |reason: String| {
            format!("invalid argument {} for \"--{name}\" flag: {reason}", quote(value))
        };
        let items = || value.split(',').map(str::trim).filter(|it| !it.is_empty());
        let pairs = |sign: char| {
            let mut all = Value::Null;
            for item in items() {
                let malformed = || invalid(format!("malformed pair, expect string{sign}string"));
                let (key, amount) = item.split_once(sign).ok_or_else(malformed)?;
                *all.entry(key) = amount.into();
            }
            Ok::<_, String>(all)
        };
        let number = || {
            let reason = format!("strconv.ParseInt: parsing {}: invalid syntax", quote(value));
            value.parse().map(Value::Int).map_err(|_| invalid(reason))
        };
        let text = Value::from(value.as_str());
        let (key, setting) = match name.as_str() {
            "pod-manifest-path" => ("staticPodPath", text),
            "container-runtime-endpoint" => ("containerRuntimeEndpoint", text),
            "client-ca-file" => ("authentication.x509.clientCAFile", text),
            "cluster-domain" => ("clusterDomain", text),
            "cluster-dns" => ("clusterDNS", items().map(Value::from).collect()),
            "allowed-unsafe-sysctls" => {
                ("allowedUnsafeSysctls", items().map(Value::from).collect())
            }
            "max-pods" => ("maxPods", number()?),
            "pods-per-core" => ("podsPerCore", number()?),
            "healthz-port" => ("healthzPort", number()?),
            "fail-swap-on" => ("failSwapOn", (value != "false").into()),
            "eviction-hard" => ("evictionHard", pairs('<')?),
            "system-reserved" => ("systemReserved", pairs('=')?),
            "kube-reserved" => ("kubeReserved", pairs('=')?),
            "register-with-taints" => ("registerWithTaints", items().map(parse_taint).collect()),
            "eviction-pressure-transition-period" => {
                parse_duration(value).map_err(invalid)?;
                ("evictionPressureTransitionPeriod", text)
            }
            _ => continue,
        };
        *config.entry_path(&key.split('.').collect::<Vec<_>>()) = setting;
    }
    Ok(())
}

/// Parses `KEY[=VALUE]:EFFECT`.
fn parse_taint(text: &str) -> Value {
    let (pair, effect) = text.rsplit_once(':').unwrap_or((text, ""));
    let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
    Value::map([("effect", effect.into()), ("key", key.into()), ("value", value.into())])
}

/// Returns the taints of `registerWithTaints`.
pub(super) fn taints(config: &Value) -> Result<Vec<Taint>, String> {
    let taint = |it: &Value| {
        let [key, value, effect] = ["key", "value", "effect"].map(|at| Str::from(it.at(at).text()));
        if !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect.as_str()) {
            return Err(format!("invalid taint effect: {effect}, unsupported taint effect"));
        }
        Ok(Taint { key, value, effect, ..Taint::default() })
    };
    config.at("registerWithTaints").items().iter().map(taint).collect()
}

/// Parses `--node-labels`. Models ValidateKubeletFlags.
pub(super) fn labels(flag: &str) -> Result<Vec<(Str, Str)>, String> {
    let labels: Vec<_> = flag.split(',').filter_map(|it| it.split_once('=')).collect();
    let is_forbidden = |key: &&str| {
        let domain = format!(".{}", key.split_once('/').unwrap_or_default().0);
        let is_in = |all: [&str; 2]| all.iter().any(|it| domain.ends_with(it));
        is_in([".kubernetes.io", ".k8s.io"])
            && !is_in([".kubelet.kubernetes.io", ".node.kubernetes.io"])
            && !ALLOWED_LABELS.split(", ").any(|it| it == *key)
    };
    let forbidden: Vec<&str> = labels.iter().map(|(key, _)| *key).filter(is_forbidden).collect();
    if !forbidden.is_empty() {
        return Err(format!(
            "failed to validate kubelet flags: unknown 'kubernetes.io' or 'k8s.io' labels \
             specified with --node-labels: [{}]\n--node-labels in the 'kubernetes.io' namespace \
             must begin with an allowed prefix (kubelet.kubernetes.io, node.kubernetes.io) or be \
             in the specifically allowed set ({ALLOWED_LABELS})",
            forbidden.join(" ")
        ));
    }
    Ok(labels.into_iter().map(|(key, value)| (key.into(), value.into())).collect())
}

/// Reads the settings for resources and DNS, or returns the kubelet's error.
pub(super) fn read(config: &Value, ignored: &mut Ignored) -> Result<Options, String> {
    let servers: Vec<&str> = config.at("clusterDNS").items().iter().map(Value::text).collect();
    let mut options = Options {
        cluster_dns: servers.join(",").into(),
        cluster_domain: config.at("clusterDomain").text().into(),
        reserved: reserved(config)?,
        single_process_oom_kill: config.at("singleProcessOOMKill").as_bool() == Some(true),
        unsafe_sysctls: orrery_images::listed(config.at("allowedUnsafeSysctls")),
        ..Options::default()
    };
    let duration = |key: &str| parse_duration(config.at(key).text()).unwrap_or_default();
    options.shutdown_grace =
        (duration("shutdownGracePeriod"), duration("shutdownGracePeriodCriticalPods"));
    if options.shutdown_grace.1 > options.shutdown_grace.0 {
        let text = |key: &str| format!("{{{}}}", config.at(key).as_str().unwrap_or("0s"));
        return Err(format!(
            "invalid configuration: shutdownGracePeriodCriticalPods {} must be <= \
             shutdownGracePeriod {}",
            text("shutdownGracePeriodCriticalPods"),
            text("shutdownGracePeriod")
        ));
    }
    let period = parse_duration(config.at("evictionPressureTransitionPeriod").text());
    if let Some(period) = period.ok().filter(|it| !it.is_zero()) {
        options.pressure_transition = period;
    }
    let Some(thresholds) = config.at("evictionHard").as_map() else { return Ok(options) };
    if config.at("mergeDefaultEvictionSettings").as_bool() != Some(true) {
        // Any `evictionHard` replaces all of the defaults.
        [options.memory_available, options.nodefs_available, options.imagefs_available] =
            [Threshold::OFF; 3];
    }
    for (signal, amount) in thresholds.iter() {
        let support = Table::of(SUPPORT, "kubelet eviction signals").support(signal);
        let support = support.ok_or_else(|| format!("unsupported eviction signal {signal}"))?;
        let threshold = parse_threshold(signal, amount.text())?;
        match signal.as_str() {
            "memory.available" => options.memory_available = threshold,
            "nodefs.available" => options.nodefs_available = threshold,
            "imagefs.available" => options.imagefs_available = threshold,
            _ if support == Support::NotSimulated => ignored.unsimulated.push(signal.to_string()),
            _ => {}
        }
    }
    Ok(options)
}

fn parse_quantity(text: &str) -> Result<Quantity, String> {
    const INVALID: &str = "quantities must match the regular expression \
        '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
    Quantity::parse(text).ok_or_else(|| INVALID.to_owned())
}

/// Models parseThresholdStatement.
fn parse_threshold(signal: &str, text: &str) -> Result<Threshold, String> {
    let Some(percent) = text.strip_suffix('%') else {
        let amount = parse_quantity(text)?;
        if amount.is_zero() || amount.is_negative() {
            return Err(format!("eviction threshold {signal} must be positive: {amount}"));
        }
        return Ok(Threshold::Amount(amount));
    };
    let out_of_range =
        |bound| Err(format!("eviction percentage threshold {signal} must be {bound}%: {text}"));
    match percent.parse::<f64>() {
        _ if percent == "100" => Ok(Threshold::OFF),
        Ok(share) if (0.0..=100.0).contains(&share) => Ok(Threshold::Percent(share)),
        Ok(share) => out_of_range(if share < 0.0 { ">= 0" } else { "<= 100" }),
        Err(_) => Err(format!("strconv.ParseFloat: parsing {}: invalid syntax", quote(percent))),
    }
}

/// Returns the sum of `kubeReserved` and `systemReserved`. Models parseResourceList.
fn reserved(config: &Value) -> Result<ResourceList, String> {
    let mut sums = orrery_sim::VecMap::<Str, Quantity>::new();
    for key in ["kubeReserved", "systemReserved"] {
        for (name, text) in config.at(key).as_map().into_iter().flat_map(|all| all.iter()) {
            let quoted = quote(name);
            let text = text.text();
            if !["cpu", "memory", "ephemeral-storage", "pid"].contains(&name.as_str()) {
                return Err(format!("cannot reserve {quoted} resource"));
            }
            let amount = parse_quantity(text).map_err(|reason| {
                format!("failed to parse quantity {} for {quoted} resource: {reason}", quote(text))
            })?;
            if amount.is_negative() {
                return Err(format!("resource quantity for {quoted} cannot be negative: {text}"));
            }
            let sum = sums.get(name).map_or(amount, |sum| sum.plus(amount));
            sums.insert(name.clone(), sum);
        }
    }
    Ok(sums.into_iter().collect())
}
