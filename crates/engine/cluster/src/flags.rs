//! Control-plane flags: applies the flags in a machine's files to each component's settings.
//!
//! Invalid values never reach this module, because the program has already exited
//! (`machines::components::start`).

use std::sync::Arc;

use super::{AnySink, Cluster};
use orrery_api::gates::Gates;
use orrery_api::{Format, Key, Quantity, Resource, Str, parse_duration};
use orrery_apiserver::{self as apiserver, Options, Range};
use orrery_controllers as controllers;
use orrery_etcd::Tuning;
use orrery_kubelet as kubelet;
use orrery_machines::components::{Flag, encryption, values};
use orrery_machines::kubelet::KubeletSettings;
use orrery_machines::launch::LaunchConfig;
use orrery_machines::manifest::ContainerFs;
use orrery_sim::{Duration, HostId, RecordId};
use orrery_terminal::Files;

/// The lower bound for `--node-monitor-period`.
const PERIOD_MIN: Duration = Duration::from_millis(100);

/// Overwrites `target` if the value was parsed successfully.
fn set<T>(target: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *target = value;
    }
}

impl Cluster {
    /// Returns a control-plane program's launch specification from its machine's possibly edited
    /// files, along with those files.
    pub(super) fn launch(&self, host: HostId, name: &str) -> Option<(LaunchConfig, &Files)> {
        let files = &self.terminal.host(host)?.files;
        let state = self.hosts.state(host)?;
        Some((LaunchConfig::find(name, state.manifest_dir(), &state.units, files)?, files))
    }

    /// Applies the flags of a master's apiserver to `settings`.
    pub(super) fn configure_apiserver(&mut self, at: u8, settings: &mut apiserver::Settings) {
        let host = self.topology.master(at);
        let Some((launch, files)) = self.launch(host, "kube-apiserver") else { return };
        let visible = ContainerFs { pod: &launch.pod, files };
        let authorizers = vec!["AlwaysAllow".into()];
        let mut log = None;
        let mut options = Options { authorizers, enabled: Vec::new(), ..Options::default() };
        for Flag { name, value } in launch.flags() {
            let list = value.split(',').map(Str::from);
            match name.as_str() {
                "authorization-mode" => options.authorizers = list.collect(),
                "enable-admission-plugins" => options.enabled.extend(list),
                "disable-admission-plugins" => options.disabled.extend(list),
                "service-cluster-ip-range" => {
                    set(&mut options.services, value.split(',').find_map(Range::parse))
                }
                "service-node-port-range" => {
                    set(&mut options.node_ports, values::parse_port_range(&value))
                }
                "default-not-ready-toleration-seconds" => {
                    set(&mut options.tolerations[0], value.parse().ok())
                }
                "default-unreachable-toleration-seconds" => {
                    set(&mut options.tolerations[1], value.parse().ok())
                }
                "event-ttl" => set(
                    &mut settings.event_ttl,
                    parse_duration(&value).ok().filter(|it| it.as_secs() > 0),
                ),
                "audit-policy-file" => {
                    set(&mut options.audit, values::audit_policy(&value, &visible).ok())
                }
                "encryption-provider-config" => {
                    set(&mut options.encryption, encryption::prefixes(&value, &visible).ok())
                }
                "feature-gates" => set(&mut options.gates, Gates::read(&value).ok()),
                "anonymous-auth" => {
                    options.allows_anonymous = orrery_api::parse_bool(&value) != Ok(false)
                }
                "audit-log-path" => log = visible.path(&value),
                _ => {}
            }
        }
        options.outside_ip = self.topology.ip(self.topology.balancer()).clone();
        settings.options = options.into();
        self.hosts.state_or_default(host).audit_log = log.map(Str::from);
    }

    /// Applies the flags of a master's controller manager to `config`.
    pub(super) fn configure_controllers(&self, at: u8, config: &mut controllers::Config) {
        config.root_ca = super::bootstrap::root_ca(&self.config, &self.topology);
        self.configure_node_cidrs(at, config);
        let launch = self.launch(self.topology.master(at), "kube-controller-manager");
        for Flag { name, value } in launch.iter().flat_map(|(launch, _)| launch.flags()) {
            let duration = parse_duration(&value).ok();
            match name.as_str() {
                "controllers" => {
                    let all = controllers::Name::all();
                    config.disabled =
                        all.filter(|it| !values::is_enabled(it.as_str(), &value)).collect();
                }
                "allocate-node-cidrs" if value == "false" => config.node_cidrs = None,
                "node-monitor-period" => {
                    set(&mut config.node_monitor_period, duration.map(|it| it.max(PERIOD_MIN)))
                }
                "node-monitor-grace-period" => set(&mut config.node_monitor_grace_period, duration),
                "node-startup-grace-period" => set(&mut config.node_startup_grace_period, duration),
                "large-cluster-size-threshold" => set(&mut config.large_zone, value.parse().ok()),
                "terminated-pod-gc-threshold" => {
                    config.finished_pods_max =
                        value.parse().ok().filter(|it| *it > 0).unwrap_or(usize::MAX);
                }
                _ => {}
            }
        }
    }

    /// Applies the settings from a kubelet's files to `config`.
    pub(super) fn configure_kubelet(
        &self,
        host: HostId,
        settings: KubeletSettings,
        config: &mut kubelet::Config,
    ) {
        (config.static_pods, config.is_external) =
            (self.manifests(host), settings.has_external_cloud_provider);
        (config.restarts, config.options) = (settings.backoff, settings.options);
        // Labels and taints apply only when the kubelet registers a new Node.
        let nodes = self.collection(Resource::NODES);
        if nodes.is_none_or(|all| all.get(&Key::new("", &config.name)).is_none()) {
            for (key, value) in settings.labels {
                config.labels = config.labels.clone().with(key, value);
            }
            config.taints = config.taints.iter().cloned().chain(settings.taints).collect();
        }
        let cores = config.capacity.get("cpu").map_or(1, Quantity::value);
        let per_core = settings.pods_per_core.map(|pods| pods.saturating_mul(cores));
        let amount = |(name, default): (&Str, Quantity)| {
            let pods =
                settings.pods_max.unwrap_or(default.value()).min(per_core.unwrap_or(i64::MAX));
            (
                name.clone(),
                if name == "pods" { Quantity::new(pods, Format::DecimalSi) } else { default },
            )
        };
        config.capacity = config.capacity.iter().map(amount).collect();
    }

    /// Returns `--quota-backend-bytes` of a master's etcd, if set.
    pub(super) fn etcd_quota(&self, at: u8) -> Option<u64> {
        let flags = self.launch(self.topology.master(at), "etcd")?.0.flags();
        let flag = flags.iter().rfind(|flag| flag.name == "quota-backend-bytes")?;
        flag.value.parse().ok().filter(|bytes| *bytes > 0)
    }

    /// Returns whether a master's etcd starts with `--force-new-cluster`.
    pub(super) fn forces_new_cluster(&self, at: u8) -> bool {
        let Some((launch, _)) = self.launch(self.topology.master(at), "etcd") else { return false };
        let flags = launch.flags();
        let flag = flags.iter().rfind(|flag| flag.name == "force-new-cluster");
        flag.is_some_and(|flag| ["", "1", "t", "true"].contains(&&*flag.value.to_lowercase()))
    }

    /// Applies the user's etcd tuning to the running members and writes it to their files.
    pub(super) fn set_tuning(&mut self, tuning: Tuning, record: RecordId, sink: &mut AnySink) {
        let before = self.tuning;
        self.tune(tuning, record, sink);
        for at in 0..self.topology.masters() {
            self.write_tuning(self.topology.master(at), before);
            self.reload_units(self.topology.master(at));
        }
        self.sync_host_files(record, sink);
    }

    /// Returns the Raft tuning in a master's etcd flags, if it differs from the current one. Tuning
    /// set on one member applies to all.
    pub(super) fn tuning_from_flags(&self, host: HostId) -> Option<Tuning> {
        let mut tuning = self.tuning;
        for Flag { name, value } in self.launch(host, "etcd")?.0.flags() {
            match name.as_str() {
                "heartbeat-interval" => tuning.heartbeat_ms = value.parse().ok()?,
                "election-timeout" if value != tuning.election_ms.to_string() => {
                    tuning.election_ms = value.parse().ok()?;
                    tuning.spread_ms = tuning.election_ms;
                }
                "pre-vote" => tuning.pre_vote = value != "false",
                "snapshot-count" => tuning.snapshot_count = value.parse().ok()?,
                _ => {}
            }
        }
        Some(tuning).filter(|tuning| *tuning != self.tuning)
    }

    /// Writes the flags that the user has tuned since `before` into the file from which a machine
    /// starts etcd.
    pub(super) fn write_tuning(&mut self, host: HostId, before: Tuning) {
        let flags = |it: Tuning| {
            [
                ("heartbeat-interval", it.heartbeat_ms.to_string()),
                ("election-timeout", it.election_ms.to_string()),
                ("pre-vote", it.pre_vote.to_string()),
                ("snapshot-count", it.snapshot_count.to_string()),
            ]
        };
        for (name, value) in flags(self.tuning).into_iter().filter(|it| !flags(before).contains(it))
        {
            let Some((launch, files)) = self.launch(host, "etcd") else { return };
            let text = launch.with_flag(name, &value, files);
            let files = Arc::make_mut(&mut self.terminal).host_files_mut(host);
            _ = files.map(|files| files.put(&launch.file, text.into()));
        }
    }
}
