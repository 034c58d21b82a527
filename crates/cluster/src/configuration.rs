//! Host configuration: applies changes in a machine's files to its kubelet and control plane.
//!
//! Models the kubelet's watch of the static pod directory, and the container runtime starting and
//! stopping the control plane. Invariant: a machine that no user has logged in to has kubeadm's
//! files, and they are valid.

use super::place::Component;
use super::static_pods::PROCESSES;
use super::{Cluster, Sink, bootstrap};
use orrery_api::certificate::Certificate;
use orrery_api::types::Pod;
use orrery_api::{List, Str, Typed};
use orrery_kubelet::cri::{Failure, Plugins};
use orrery_kubelet::{self as kubelet, Kubelet};
use orrery_machines::containers::Foreign;
use orrery_machines::kubelet::Settings;
use orrery_machines::systemd::Units;
use orrery_machines::tools::{Trouble, Unit};
use orrery_machines::{self as machines, components, manifest};
use orrery_programs::Files as _;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, HostId, RecordId, Time, VecMap};
use orrery_terminal::Files;
use std::sync::Arc;

/// The configuration loaded from a machine's files, and the state of its services.
#[derive(Clone, Debug, Default)]
pub struct Heeded {
    /// The file system version when it was last read.
    version: u64,
    /// The static pod directory that the kubelet watches.
    folder: Str,
    /// The manifests last read from that directory.
    manifests: Vec<(Str, Str, Time)>,
    /// The CNI configuration.
    plugins: Plugins,
    /// The unit files as last loaded by systemd.
    pub units: Units,
    /// The services that failed to start, and why.
    pub troubles: VecMap<Unit, Trouble>,
    /// The time each service was last started or stopped.
    pub switched: VecMap<Unit, Time>,
    /// The path of the apiserver's audit log.
    pub audit_log: Option<Str>,
    /// The time the container runtime stopped; `None` while it is running.
    pub runtime_stopped: Option<Time>,
    /// Whether the container runtime runs without serving the CRI.
    pub lacks_cri: bool,
    /// Containers that the user created outside Kubernetes.
    pub containers: Vec<Foreign>,
    /// The apiserver's serving certificate.
    certificate: Option<Arc<Certificate>>,
}

impl Heeded {
    /// Loads the state of a machine on first login.
    pub fn new(files: &Files) -> Self {
        Self {
            folder: Str::new_static(machines::MANIFESTS),
            manifests: manifest::texts(machines::MANIFESTS, files),
            version: files.version(),
            plugins: machines::network::plugins(files),
            units: Units::read(files),
            ..Self::default()
        }
    }

    /// Returns the static pod directory that the kubelet watches.
    pub fn folder(&self) -> &str {
        &self.folder
    }

    /// Returns the CNI configuration.
    pub fn plugins(&self) -> &Plugins {
        &self.plugins
    }
}

impl Cluster {
    /// Applies file changes on every machine whose file system has been created.
    pub(super) fn heed_files(&mut self, record: RecordId, sink: &mut impl Sink) {
        for host in self.heeded.keys().copied().collect::<Vec<_>>() {
            if self.heed_files_of(host, record, sink) {
                self.lend_files(host, record, sink);
            }
        }
    }

    /// Applies changes in a machine's files. Returns whether there were any.
    pub(super) fn heed_files_of(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut impl Sink,
    ) -> bool {
        let known = self.terminal.host(host).map(|known| &known.files);
        let Some((files, heeded)) = known.zip(self.heeded.get_mut(&host)) else { return false };
        if std::mem::replace(&mut heeded.version, files.version()) == files.version() {
            return false;
        }
        let shown = files.get(machines::diagnosis::CERTIFICATE);
        heeded.certificate = shown.and_then(|text| Certificate::read(text)).map(Arc::new);
        let is_full = files.is_full();
        let plugins = machines::network::plugins(files);
        let is_changed = std::mem::replace(&mut heeded.plugins, plugins.clone()) != plugins;
        let texts = manifest::texts(&heeded.folder, files);
        let is_same = |(a, b): (&(Str, Str, Time), &(Str, Str, Time))| (&a.0, &a.1) == (&b.0, &b.1);
        let before = std::mem::replace(&mut heeded.manifests, texts);
        let has_manifests = before.len() != heeded.manifests.len()
            || !before.iter().zip(&heeded.manifests).all(is_same);
        if is_full {
            self.end_etcd_without_room(host, record, sink);
        }
        if !self.is_running(Component::Kubelet(host)) {
            return true;
        }
        if is_changed {
            self.run_kubelet(host, kubelet::Input::Network(plugins), record, sink);
        }
        if has_manifests {
            let pods = self.manifests(host);
            self.run_kubelet(host, kubelet::Input::Manifests(pods), record, sink);
        }
        true
    }

    /// Returns whether a master's apiserver serves a certificate that components reject.
    pub(super) fn is_distrusted(&self, host: HostId) -> bool {
        let shown = self.heeded.get(&host).and_then(|heeded| heeded.certificate.as_deref());
        shown.is_some_and(|it| !it.is_sound || !(it.not_before..=it.not_after).contains(&self.now))
    }

    /// Reads a machine's static pods from its possibly edited files.
    pub(super) fn manifests(&self, host: HostId) -> List<Typed<Pod>> {
        let folder = self.heeded.get(&host).map_or(machines::MANIFESTS, |heeded| &heeded.folder);
        let known = self.terminal.host(host);
        known.into_iter().flat_map(|known| manifest::in_folder(folder, &known.files).0).collect()
    }

    /// Starts and stops control-plane processes as requested by a kubelet.
    pub(super) fn carry_processes(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        let at = usize::from(host.0);
        if !self.kubelets[at].get().is_some_and(Kubelet::has_asked) {
            return;
        }
        let asked = self.kubelets[at].get_mut().map(Kubelet::take_asked).unwrap_or_default();
        for (name, starts) in asked {
            let components = self.processes_on(host).into_iter();
            let called = |component: &Component| component.static_pod() == Some(name.as_str());
            let Some(component) = components.into_iter().find(called) else { continue };
            if !starts {
                if let Component::Scheduler(at) = component {
                    self.run_scheduler(at, scheduler::Input::Terminate, record, sink);
                }
                self.stop(component, record, sink);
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
        sink: &mut impl Sink,
    ) -> Result<(), Failure> {
        let (host, name) =
            (self.places.address(component).host, component.static_pod().unwrap_or_default());
        self.mount_folders(host, name);
        self.refusal(host, name).map_or(Ok(()), Err)?;
        let mut is_other_data = false;
        if let Component::Etcd(at) = component {
            is_other_data = self.change_data(at)?;
            if let Some(tuning) = self.tuned(host) {
                self.tune(tuning, record, sink);
            }
        }
        self.start(component, record, sink);
        if is_other_data {
            self.forget_history(record, sink);
        }
        Ok(())
    }

    /// Creates a manifest's missing hostPath mounts. The runtime always creates directories, even
    /// if a file was intended.
    fn mount_folders(&mut self, host: HostId, name: &str) {
        let Some(pod) = self.launch(host, name).map(|(launch, _)| launch.pod) else { return };
        let Some(files) = Arc::make_mut(&mut self.terminal).files_of(host) else { return };
        for volume in pod.spec.volumes.iter() {
            let path = volume.at_path(&["hostPath", "path"]).text();
            if path.starts_with('/') && files.entry(path).is_err() {
                let ends = path.match_indices('/').map(|(at, _)| at).skip(1).chain([path.len()]);
                ends.for_each(|end| _ = files.make_folder(&path[..end]));
            }
        }
    }

    /// Returns the failure that a control-plane process would exit with if it started now.
    fn refusal(&self, host: HostId, name: &str) -> Option<Failure> {
        let (launch, files) = self.launch(host, name)?;
        let wrong = || self.tuned(host).filter(|_| name == "etcd")?.check().err();
        let failure = components::start(name, &launch.pod, files, self.now).err();
        let no_room = || components::no_room(&launch.flags());
        let failure = failure.or_else(|| (name == "etcd" && files.is_full()).then(no_room));
        failure.or_else(|| wrong().map(|why| components::unverified(&why.to_string())))
    }

    /// Loads the settings of a starting kubelet from its machine's possibly edited files. `None`
    /// means kubeadm's defaults, and an error means that the kubelet exits.
    pub(super) fn read_configuration(
        &mut self,
        host: HostId,
        cause: RecordId,
    ) -> Result<Option<Settings>, ()> {
        if !bootstrap::has_joined(&self.config, &self.places, host) {
            self.introduce(host);
        }
        let Some(known) = self.terminal.host(host) else { return Ok(None) };
        let runtime = bootstrap::engine(&self.config, &self.places, host);
        let outage = self.look_into(host, |look| look.outage(runtime.socket())).flatten();
        let heeded = self.heeded.entry(host).or_default();
        let started = machines::kubelet::start(&heeded.units, (runtime, outage), &known.files);
        if let Ok(settings) = &started {
            heeded.manifests = manifest::texts(&settings.folder, &known.files);
            heeded.folder = settings.folder.clone();
        }
        self.note_start(host, Unit::Kubelet, started.as_ref().err().cloned(), cause);
        started.map(Some).map_err(drop)
    }

    /// Returns the apiserver address for a master's component: the local apiserver, unless
    /// `kubeconfig` overrides it.
    pub(super) fn server_of_master(&self, at: u8, kubeconfig: &str) -> Address {
        let own = self.places.address(Component::Apiserver(at));
        self.server_told(self.places.master(at), kubeconfig).unwrap_or(own)
    }

    /// Returns the apiserver address in a machine's kubeconfig, if it differs from what kubeadm
    /// wrote.
    pub(super) fn server_told(&self, host: HostId, kubeconfig: &str) -> Option<Address> {
        let files = &self.terminal.host(host)?.files;
        let (name, port) = machines::kubelet::server(kubeconfig, files)?;
        if self.about(host).server == format!("https://{name}:{port}") {
            return None;
        }
        let is_it = |host: &HostId| *self.places.ip(*host) == *name;
        let found = self.places.host(&name).or_else(|| self.places.hosts().find(is_it));
        // An unknown host maps to a closed port.
        Some(found.map_or(Address::new(self.places.balancer(), 1), |to| Address::new(to, port)))
    }

    /// Returns whether a component starts by itself at boot. Otherwise it waits for the kubelet to
    /// start its container.
    pub(super) fn begins_alone(&mut self, host: HostId, component: Component) -> bool {
        let is_untouched = self.terminal.host(host).is_none()
            && bootstrap::has_joined(&self.config, &self.places, host);
        if component.static_pod().is_none() || self.unit_of(component).is_some() || is_untouched {
            return true;
        }
        if let Some((kubelet, _)) = &mut self.rested[usize::from(host.0)] {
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
    fn pods_are_connected_as_the_files_of_the_network_say() {
        const FILE: &str = "/etc/cni/net.d/10-bridge.conflist";
        let check = |change: &dyn Fn(&mut Files), expected: Plugins| {
            let mut disk = Files::of(files(&machines::sample_master()), ROOT_HOME, ROOT);
            change(&mut disk);
            assert_eq!(machines::network::plugins(&disk), expected);
        };
        let write = |text: &'static str| {
            move |disk: &mut Files| disk.put(FILE, text.into()).expect("disk has space")
        };
        let fail = |why: &str| Plugins::Fail(format!("type={why}").into());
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
    fn every_flag_of_kubeadm_is_known_and_every_file_is_there() {
        let about = machines::sample_master();
        let disk = Files::of(files(&about), ROOT_HOME, ROOT);
        for (name, text) in manifests(&about) {
            let check = |text: &str, disk: &Files| {
                let pod = manifest::read(text).expect("valid pod");
                components::start(name, &pod, disk, about.installed)
            };
            assert_eq!(check(&text, &disk), Ok(()), "{name}");
            let wrong = text.replacen("    - --", "    - --no-such-", 1);
            let failure = check(&wrong, &disk).expect_err("there is no such flag");
            assert!(failure.lines[0].1.contains("-no-such-"), "{failure:?}");
            let other = text.replacen(&format!("    - {name}\n"), "    - other\n", 1);
            assert_eq!(check(&other, &disk).map_err(|failure| failure.code), Err(128));
        }
    }
}
