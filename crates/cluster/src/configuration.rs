//! What the files of the machines say, put into effect.
//!
//! Models the kubelet's watch of its folder of static pods, and the container runtime that starts
//! and ends the control plane. Invariant: a
//! machine that nobody has logged in to has the files of kubeadm, and they are well.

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

/// What has been read of the files of a machine.
#[derive(Clone, Debug, Default)]
pub struct Heeded {
    /// The version of its files then.
    version: u64,
    /// The folder of static pods that its kubelet reads.
    folder: Str,
    /// What was in it.
    manifests: Vec<(Str, Str, Time)>,
    /// How the pod network is configured.
    plugins: Plugins,
    /// What systemd has read of its unit files.
    pub units: Units,
    /// Why services do not run although they should.
    pub troubles: VecMap<Unit, Trouble>,
    /// When services were started or stopped last.
    pub switched: VecMap<Unit, Time>,
    /// The file that its API server writes its audit log to.
    pub audit_log: Option<Str>,
    /// Since when its container runtime does not run, if it does not.
    pub runtime_stopped: Option<Time>,
    /// Whether that runs without serving the CRI.
    pub lacks_cri: bool,
    /// The containers that people have made past Kubernetes.
    pub containers: Vec<Foreign>,
    /// The certificate that its API server shows.
    certificate: Option<Arc<Certificate>>,
}

impl Heeded {
    /// The files of a machine to which somebody logs in for the first time.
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

    /// The folder of static pods that its kubelet reads.
    pub fn folder(&self) -> &str {
        &self.folder
    }

    /// How the pod network is configured.
    pub fn plugins(&self) -> &Plugins {
        &self.plugins
    }
}

impl Cluster {
    /// Looks whether somebody who has logged in has changed files.
    pub(super) fn heed_files(&mut self, record: RecordId, sink: &mut impl Sink) {
        for host in self.heeded.keys().copied().collect::<Vec<_>>() {
            if self.heed_files_of(host, record, sink) {
                self.lend_files(host, record, sink);
            }
        }
    }

    /// Puts into effect what is new in the files of a machine; whether anything is.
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

    /// Whether a master's API server shows a certificate that no component believes.
    pub(super) fn is_distrusted(&self, host: HostId) -> bool {
        let shown = self.heeded.get(&host).and_then(|heeded| heeded.certificate.as_deref());
        shown.is_some_and(|it| !it.is_sound || !(it.not_before..=it.not_after).contains(&self.now))
    }

    /// The static pods of a machine whose files somebody may have changed.
    pub(super) fn manifests(&self, host: HostId) -> List<Typed<Pod>> {
        let folder = self.heeded.get(&host).map_or(machines::MANIFESTS, |heeded| &heeded.folder);
        let known = self.terminal.host(host);
        known.into_iter().flat_map(|known| manifest::in_folder(folder, &known.files).0).collect()
    }

    /// Does what a kubelet has asked for: starts and ends processes of the control plane.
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

    /// Starts a program of the control plane as the files of its machine say.
    ///
    /// # Errors
    ///
    /// How it ends instead.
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

    /// Makes what a manifest mounts and is not there: the runtime makes folders of it, whatever was
    /// meant.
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

    /// Why a process of the control plane would end that is started now.
    fn refusal(&self, host: HostId, name: &str) -> Option<Failure> {
        let (launch, files) = self.launch(host, name)?;
        let wrong = || self.tuned(host).filter(|_| name == "etcd")?.check().err();
        let failure = components::start(name, &launch.pod, files, self.now).err();
        let no_room = || components::no_room(&launch.flags());
        let failure = failure.or_else(|| (name == "etcd" && files.is_full()).then(no_room));
        failure.or_else(|| wrong().map(|why| components::unverified(&why.to_string())))
    }

    /// What a kubelet finds that starts now on a machine whose files somebody may have changed: its
    /// settings, if not those of kubeadm. An error is that it ends again.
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

    /// Where programs of a master look for the API server: at their own, unless they are told
    /// otherwise.
    pub(super) fn server_of_master(&self, at: u8, kubeconfig: &str) -> Address {
        let own = self.places.address(Component::Apiserver(at));
        self.server_told(self.places.master(at), kubeconfig).unwrap_or(own)
    }

    /// Where a kubeconfig of a machine has the API server, if not where kubeadm has put it.
    pub(super) fn server_told(&self, host: HostId, kubeconfig: &str) -> Option<Address> {
        let files = &self.terminal.host(host)?.files;
        let (name, port) = machines::kubelet::server(kubeconfig, files)?;
        if self.about(host).server == format!("https://{name}:{port}") {
            return None;
        }
        let is_it = |host: &HostId| *self.places.ip(*host) == *name;
        let found = self.places.host(&name).or_else(|| self.places.hosts().find(is_it));
        // Nobody listens where nobody is.
        Some(found.map_or(Address::new(self.places.balancer(), 1), |to| Address::new(to, port)))
    }

    /// The components that begin by themselves when a machine is switched on; the others wait until
    /// its kubelet starts their containers.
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
            move |disk: &mut Files| disk.put(FILE, text.into()).expect("there is room")
        };
        let fail = |why: &str| Plugins::Fail(format!("type={why}").into());
        check(&|_| {}, Plugins::Work);
        check(&|disk| disk.remove(FILE).expect("it is there"), Plugins::Missing);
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
                disk.put("/opt/cni/bin/flannel", "".into()).expect("there is room");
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
                let pod = manifest::read(text).expect("it is a pod");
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
