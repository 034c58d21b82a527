//! Host configuration: applies changes in a machine's files to its kubelet and control plane.
//!
//! Models the kubelet's watch of the static pod directory, and the container runtime starting and
//! stopping the control plane. Invariant: a machine that no user has logged in to has kubeadm's
//! files, and they are valid.

use super::hosts::StoppedKubelet;
use super::static_pods::PROCESSES;
use super::topology::Component;
use super::{AnySink, Cluster, bootstrap};
use orrery_api::types::Pod;
use orrery_api::{List, Str, Typed};
use orrery_kubelet::cri::{Failure, Plugins};
use orrery_kubelet::{self as kubelet, Kubelet};
use orrery_machines::containers::UnmanagedContainer;
use orrery_machines::kubelet::KubeletSettings;
use orrery_machines::systemd::UnitFiles;
use orrery_machines::tools::journal::Journal;
use orrery_machines::tools::{ServiceFailure, Unit};
use orrery_machines::{self as machines, components, manifest};
use orrery_pki::certificate::Certificate;
use orrery_sim::{Address, HostId, RecordId, Time, VecMap};
use orrery_telemetry::klog;
use orrery_terminal::Files;
use orrery_userland::Files as _;
use std::sync::Arc;

/// The configuration loaded from a machine's files, and the state of its services.
#[derive(Clone, Debug, Default)]
pub(crate) struct HostState {
    /// The file system version when it was last read.
    version: u64,
    /// The static pod directory that the kubelet watches.
    manifest_dir: Str,
    /// The manifests last read from that directory.
    pub manifests: Vec<(Str, Str, Time)>,
    /// The CNI configuration.
    plugins: Plugins,
    /// The time at which `plugins` last changed.
    pub network_changed: Time,
    /// The settings with which the kubelet last started; `None` if they are kubeadm's.
    pub kubelet: Option<Arc<KubeletSettings>>,
    pub journal: Journal,
    /// The IDs of the exited containers that `crictl rm` has removed.
    pub removed_containers: Vec<String>,
    /// The unit files as last loaded by systemd.
    pub units: UnitFiles,
    /// The services that failed to start, and why.
    pub failures: VecMap<Unit, ServiceFailure>,
    /// The time each service was last started or stopped.
    pub last_transition: VecMap<Unit, Time>,
    /// The time each service last started successfully.
    pub last_start: VecMap<Unit, Time>,
    /// The path of the apiserver's audit log.
    pub audit_log: Option<Str>,
    /// The time the container runtime stopped; `None` while it is running.
    pub runtime_stopped: Option<Time>,
    /// The stop times of the runtime's stopped services, other than its main one.
    pub helpers_stopped: VecMap<Unit, Time>,
    /// Whether the container runtime runs without serving the CRI.
    pub lacks_cri: bool,
    /// The runtime handlers that the container runtime read when it last started.
    pub runtime_handlers: Vec<Str>,
    /// The unsimulated flags of the control plane that the user has been told of.
    reported_flags: Vec<(&'static str, String)>,
    /// Containers that the user created outside Kubernetes.
    pub containers: Vec<UnmanagedContainer>,
    /// The apiserver's serving certificate.
    pub(super) certificate: Option<Arc<Certificate>>,
}

impl HostState {
    /// Loads the state of a machine on first login.
    pub(crate) fn new(files: &Files) -> Self {
        Self {
            manifest_dir: Str::new_static(machines::MANIFESTS),
            manifests: manifest::read_text_files(machines::MANIFESTS, files),
            version: files.version(),
            plugins: machines::network::cni_status(files),
            units: UnitFiles::read(files),
            ..Self::default()
        }
    }

    /// Returns the static pod directory that the kubelet watches.
    pub(crate) fn manifest_dir(&self) -> &str {
        &self.manifest_dir
    }

    /// Returns the CNI configuration.
    pub(crate) fn plugins(&self) -> &Plugins {
        &self.plugins
    }
}

impl Cluster {
    /// Applies file changes on every machine whose file system has been created.
    pub(super) fn sync_host_files(&mut self, record: RecordId, sink: &mut AnySink) {
        for host in self.hosts.with_state() {
            if self.sync_files_of(host, record, sink) {
                self.sync_files_to_pods(host, record, sink);
            }
        }
    }

    /// Applies changes in a machine's files. Returns whether there were any.
    pub(super) fn sync_files_of(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) -> bool {
        let machine = self.terminal.host(host).map(|machine| &machine.files);
        let Some((files, state)) = machine.zip(self.hosts.state_mut(host)) else {
            return false;
        };
        if std::mem::replace(&mut state.version, files.version()) == files.version() {
            return false;
        }
        let certificate = files.get(machines::diagnosis::APISERVER_CERT);
        state.certificate = certificate.and_then(|text| Certificate::read(text)).map(Arc::new);
        let is_full = files.is_full();
        let plugins = machines::network::cni_status(files);
        let plugins_changed = state.plugins != plugins;
        let texts = manifest::read_text_files(&state.manifest_dir, files);
        let is_same = |(a, b): (&(Str, Str, Time), &(Str, Str, Time))| (&a.0, &a.1) == (&b.0, &b.1);
        let manifests_changed = texts.len() != state.manifests.len()
            || !texts.iter().zip(&state.manifests).all(is_same);
        if plugins_changed || manifests_changed {
            self.record_journal(host);
        }
        let state = self.hosts.state_or_default(host);
        (state.manifests, state.plugins) = (texts, plugins.clone());
        if plugins_changed {
            state.network_changed = self.sim.now;
        }
        if manifests_changed && self.topology.is_master(host) {
            self.hint_at_unsimulated_flags(host);
        }
        if is_full {
            self.fail_etcd_on_full_disk(host, record, sink);
        }
        if !self.is_running(Component::Kubelet(host)) {
            return true;
        }
        if plugins_changed {
            self.run_kubelet(host, kubelet::Input::Network(plugins), record, sink);
        }
        if manifests_changed {
            let pods = self.manifests(host);
            self.run_kubelet(host, kubelet::Input::Manifests(pods), record, sink);
        }
        true
    }

    /// Reads a machine's static pods from its possibly edited files.
    pub(super) fn manifests(&self, host: HostId) -> List<Typed<Pod>> {
        let manifest_dir =
            self.hosts.state(host).map_or(machines::MANIFESTS, |state| &state.manifest_dir);
        let machine = self.terminal.host(host);
        machine
            .into_iter()
            .flat_map(|machine| manifest::load_dir(manifest_dir, &machine.files).0)
            .collect()
    }

    /// Starts and stops control-plane processes as requested by a kubelet.
    pub(super) fn sync_control_plane(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        if !self.hosts[host].kubelet.get().is_some_and(Kubelet::has_process_requests) {
            return;
        }
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        let kills = kubelet.take_process_kills();
        let requests = kubelet.take_process_requests();
        for name in kills {
            self.process_named(host, &name).into_iter().for_each(|it| self.stop(it, record, sink));
        }
        for (name, starts) in requests {
            let Some(component) = self.process_named(host, &name) else { continue };
            if !starts {
                self.terminate(component, record, sink);
            } else if let Err(failure) = self.start_program(component, record, sink) {
                let input = kubelet::Input::Failure { name, failure: Arc::new(failure) };
                self.run_kubelet(host, input, record, sink);
            }
        }
    }

    /// Starts a control-plane program as configured in its machine's files.
    ///
    /// # Errors
    ///
    /// Returns the program's exit status and output if it fails to start.
    pub(super) fn start_program(
        &mut self,
        component: Component,
        record: RecordId,
        sink: &mut AnySink,
    ) -> Result<(), Failure> {
        let host = self.topology.address(component).host;
        let name = component.static_pod().unwrap_or_default();
        self.create_host_paths(host, name);
        self.startup_failure(host, name).map_or(Ok(()), Err)?;
        if let Component::Etcd(at) = component {
            if !self.is_first_start(at) || self.awaits_installation {
                self.load_data_dir(at)?;
            }
            if let Some(tuning) = self.tuning_from_flags(host) {
                self.tune(tuning, record, sink);
            }
        }
        if let Component::Apiserver(_) = component {
            // The kubelets stop logging that they cannot reach it.
            let hosts: Vec<HostId> = self.hosts.with_state();
            hosts.into_iter().for_each(|host| self.record_journal(host));
        }
        self.start(component, record, sink);
        self.log_unsimulated_flags(host, name);
        if let Component::Etcd(at) = component
            && self.etcd(at).is_some()
        {
            self.masters[usize::from(at)].etcd_host.awaits_leader = true;
            self.sim.close_port(self.topology.address(component), record);
        }
        Ok(())
    }

    /// Tells the user, once each, of the flags in a master's files that have no effect.
    fn hint_at_unsimulated_flags(&mut self, host: HostId) {
        let info = self.machine_info(host);
        let of = |name: &'static str| {
            // A flag that stops the component does have an effect.
            let launch =
                self.launch(host, name).filter(|_| self.startup_failure(host, name).is_none());
            let flags = launch.map(|(it, _)| it.unsimulated_flags(name, &info));
            flags.into_iter().flatten().map(move |flag| (name, flag))
        };
        let names = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        let found: Vec<(&str, String)> = names.into_iter().flat_map(of).collect();
        let reported = &mut self.hosts.state_or_default(host).reported_flags;
        let before = std::mem::replace(reported, found.clone());
        for (name, flag) in found.into_iter().filter(|it| !before.contains(it)) {
            let hint = orrery_terminal::Hint::UnsimulatedFlag(name, flag);
            Arc::make_mut(&mut self.terminal).add_hint(hint);
        }
    }

    /// Writes a warning into a component's log for each of its flags that has no effect.
    fn log_unsimulated_flags(&mut self, host: HostId, name: &'static str) {
        let Some((launch, _)) = self.launch(host, name) else { return };
        let now = self.sim.now;
        for flag in launch.unsimulated_flags(name, &self.machine_info(host)) {
            let line = klog::line('W', now, 1, "orrery", &format!("{flag} is not simulated"));
            self.hosts
                .last_kubelet_mut(host)
                .into_iter()
                .for_each(|it| it.log_for(name, now, line.clone()));
        }
    }

    /// Creates a manifest's missing hostPath mounts. The runtime always creates directories, even
    /// if a file was intended.
    fn create_host_paths(&mut self, host: HostId, name: &str) {
        let Some(pod) = self.launch(host, name).map(|(launch, _)| launch.pod) else { return };
        let Some(files) = Arc::make_mut(&mut self.terminal).host_files_mut(host) else { return };
        for volume in pod.spec.volumes.iter() {
            let path = volume.at_path(&["hostPath", "path"]).text();
            if path.starts_with('/') && files.entry(path).is_err() {
                let ends = path.match_indices('/').map(|(at, _)| at).skip(1).chain([path.len()]);
                ends.for_each(|end| _ = files.create_dir(&path[..end]));
            }
        }
    }

    /// Returns the failure that a control-plane process would exit with if it started now.
    fn startup_failure(&self, host: HostId, name: &str) -> Option<Failure> {
        let (launch, files) = self.launch(host, name)?;
        let tuning_error =
            || self.tuning_from_flags(host).filter(|_| name == "etcd")?.check().err();
        let failure = components::start(name, &launch.pod, files, self.sim.now).err();
        let failure = failure
            .or_else(|| components::etcd_bind_failure(&launch.flags(), self.topology.ip(host)));
        let no_space = || components::etcd_disk_full(&launch.flags());
        let failure = failure.or_else(|| (name == "etcd" && files.is_full()).then(no_space));
        failure.or_else(|| {
            tuning_error().map(|error| components::etcd_invalid_flags(&error.to_string()))
        })
    }

    /// Loads the settings of a starting kubelet from its machine's possibly edited files. `None`
    /// means kubeadm's defaults, and an error means that the kubelet exits.
    pub(super) fn load_kubelet_settings(
        &mut self,
        host: HostId,
        cause: RecordId,
    ) -> Result<Option<KubeletSettings>, ()> {
        if !bootstrap::has_joined(&self.config, &self.topology, host) {
            self.init_host_files(host);
        }
        if !self.has_package(host, Unit::Kubelet) {
            return Err(());
        }
        self.record_journal(host);
        let Some(machine) = self.terminal.host(host) else { return Ok(None) };
        let info = self.machine_info(host);
        let outage =
            self.inspect_machine(host, |ctx| ctx.cri_error(info.runtime.socket())).flatten();
        let state = self.hosts.state_or_default(host);
        let started = machines::kubelet::start(&state.units, (&info, outage), &machine.files);
        if let Ok(settings) = &started {
            state.kubelet = Some(settings.clone().into());
            state.manifests = manifest::read_text_files(&settings.static_pod_dir, &machine.files);
            state.manifest_dir = settings.static_pod_dir.clone();
        }
        self.record_start_result(host, Unit::Kubelet, started.as_ref().err().cloned(), cause);
        started.map(Some).map_err(drop)
    }

    /// Returns the apiserver that a kubeconfig on a machine names. As kubeadm writes them, a
    /// master's name its own apiserver, and a worker's the control plane's endpoint.
    pub(super) fn server_of(&self, host: HostId, kubeconfig: &str) -> Address {
        let files = self.terminal.host(host).map(|machine| &machine.files);
        let named = files.and_then(|files| machines::kubelet::server_address(kubeconfig, files));
        let Some((name, port)) = named else {
            let own = Address::new(host, super::port::APISERVER);
            return if self.topology.is_master(host) { own } else { self.topology.endpoint() };
        };
        let url = format!("https://{name}:{port}");
        let urls = self.server_urls(host);
        let known = urls.iter().find(|(known, _)| *known == *url).map(|(_, address)| *address);
        let found = self.topology.resolve(&name);
        // An unknown host maps to a closed port.
        let closed = Address::new(self.topology.balancer(), 1);
        known.or(found.map(|to| Address::new(to, port))).unwrap_or(closed)
    }

    /// Returns whether a component starts by itself at boot. Otherwise it waits for the kubelet to
    /// start its container.
    pub(super) fn starts_at_boot(&mut self, host: HostId, component: Component) -> bool {
        if self.unit_of(component).is_some_and(|unit| !self.is_enabled(host, unit)) {
            return false;
        }
        let is_untouched = self.terminal.host(host).is_none()
            && bootstrap::has_joined(&self.config, &self.topology, host);
        if component.static_pod().is_none() || self.unit_of(component).is_some() || is_untouched {
            return true;
        }
        if let Some(StoppedKubelet { kubelet, .. }) = &mut self.hosts[host].stopped_kubelet {
            Arc::make_mut(kubelet).expect_processes(&PROCESSES);
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_machines::{files, manifests};
    use orrery_terminal::{ROOT, ROOT_HOME};

    #[test]
    fn cni_state_follows_config_files() {
        const FILE: &str = "/etc/cni/net.d/10-bridge.conflist";
        let check = |change: &dyn Fn(&mut Files), expected: Plugins| {
            let mut disk = Files::with_entries(files(&machines::sample_master()), ROOT_HOME, ROOT);
            change(&mut disk);
            assert_eq!(machines::network::cni_status(&disk), expected);
        };
        let write = |text: &'static str| {
            move |disk: &mut Files| disk.put(FILE, text.into()).expect("disk has space")
        };
        let fail = |error: &str| Plugins::Fail(format!("type={error}").into());
        check(&|_| {}, Plugins::Work);
        check(&|disk| disk.remove(FILE).expect("file exists"), Plugins::Missing);
        check(&write("{plugins: [}"), Plugins::Missing);
        check(
            &write(r#"{"plugins": [{"type": "brigde"}]}"#),
            fail(
                "\"brigde\" failed (add): failed to find plugin \"brigde\" in path [/opt/cni/bin]",
            ),
        );
        check(
            &|disk| {
                write(r#"{"plugins": [{"type": "flannel"}]}"#)(disk);
                disk.put("/opt/cni/bin/flannel", "".into()).expect("disk has space");
            },
            fail(
                "\"flannel\" failed (add): loadFlannelSubnetEnv failed: open /run/flannel/subnet.env: \
                 no such file or directory",
            ),
        );
    }

    #[test]
    fn kubeadm_manifests_use_known_flags_and_existing_files() {
        let info = machines::sample_master();
        let disk = Files::with_entries(files(&info), ROOT_HOME, ROOT);
        for (name, text) in manifests(&info) {
            let check = |text: &str, disk: &Files| {
                let pod = manifest::parse(text).expect("valid pod");
                components::start(name, &pod, disk, info.installed_at)
            };
            assert_eq!(check(&text, &disk), Ok(()), "{name}");
            let bad_flag = text.replacen("    - --", "    - --no-such-", 1);
            let failure = check(&bad_flag, &disk).expect_err("there is no such flag");
            assert!(failure.lines[0].1.contains("-no-such-"), "{failure:?}");
            let other = text.replacen(&format!("    - {name}\n"), "    - other\n", 1);
            assert_eq!(check(&other, &disk).map_err(|failure| failure.code), Err(128));
        }
    }
}
