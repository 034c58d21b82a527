//! Node diagnosis: finds what is misconfigured on a machine, down to the file and line.
//!
//! Invariant: it does not know which fault was injected. It dry-runs each component with the code
//! that really starts it, and searches for the line that the error refers to.

use super::components::{self, values};
use super::launch::{Launch, PROGRAMS};
use super::tools::{Look, Service, Unit};
use super::{Certificate, kubelet, manifest, network, text_of};
use orrery_api::Str;
use orrery_kubelet::cri::Plugins;
use orrery_programs::files::{Entry, Kind};
use orrery_sim::{SharedSort, VecMap};

/// The API server's serving certificate.
pub const CERTIFICATE: &str = "/etc/kubernetes/pki/apiserver.crt";
/// The kubeconfig of each component.
const KUBECONFIGS: [(&str, &str); 3] = [
    ("kubelet", kubelet::KUBECONFIG),
    ("kube-scheduler", "/etc/kubernetes/scheduler.conf"),
    ("kube-controller-manager", "/etc/kubernetes/controller-manager.conf"),
];

/// The kind of problem, in order of decreasing severity.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Ailment {
    /// The machine has not joined a cluster.
    NotJoined,
    /// The component's systemd unit is stopped.
    Stopped,
    /// The component fails on startup.
    Fails,
    /// The kubelet cannot parse the component's static pod manifest.
    Unreadable,
    /// The component has no static pod manifest.
    NoManifest,
    /// The component's kubeconfig has the wrong API server address.
    WrongServer,
    /// The component's certificate has expired.
    Expired,
    /// The pod network is not configured.
    NoNetwork,
    /// The node is under disk pressure.
    FullDisk,
    /// The component has a valid flag that the simulation ignores.
    NoEffect,
}

/// A problem found on a machine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    pub ailment: Ailment,
    /// The affected component.
    pub program: Str,
    /// The component's error message, or the subject of the finding, such as a path or flag.
    pub said: String,
    /// The file and one-based line number, if known.
    pub place: Option<(Str, usize)>,
}

/// The state of one diagnosis run.
struct Doctor<'a, 'b> {
    look: &'a Look<'b>,
    /// The machine's files as originally installed.
    installed: VecMap<Str, Entry>,
    found: Vec<Finding>,
}

/// Returns all problems of a machine, the most severe first.
pub fn examine(look: &Look<'_>) -> Vec<Finding> {
    let about = super::About { has_joined: true, ..look.about.clone() };
    let mut doctor = Doctor { look, installed: super::files(&about).collect(), found: Vec::new() };
    let lacks = |path| look.files.entry(path).is_err();
    if !about.is_by_hand() && lacks(kubelet::CONFIG) && lacks(kubelet::KUBECONFIG) {
        doctor.note(Ailment::NotJoined, "kubelet", "", &[]);
        return doctor.found;
    }
    doctor.services();
    doctor.manifests();
    if about.master.is_some() {
        PROGRAMS.into_iter().for_each(|name| doctor.program(name));
    }
    doctor.surroundings();
    doctor.found.shared_sort_by_key(|finding| finding.ailment);
    doctor.found
}

impl Doctor<'_, '_> {
    fn note(&mut self, ailment: Ailment, program: &str, said: &str, files: &[&str]) {
        let place = self.locate(said, files);
        self.found.push(Finding {
            ailment,
            program: program.into(),
            said: said.trim().to_owned(),
            place,
        });
    }

    /// Returns the line that an error most likely refers to, preferring changed and quoted lines.
    fn locate(&self, said: &str, files: &[&str]) -> Option<(Str, usize)> {
        let words = |text: &str| -> Vec<String> {
            let parts =
                text.split([' ', '=', '"', ',', '\\', '\n']).map(|it| it.trim_matches([':', '-']));
            parts
                .filter(|it| it.len() > 3)
                .map(|it| it.trim_start_matches("https://").to_owned())
                .collect()
        };
        let (quoted, mut best) = (words(said), (0, None));
        for path in files {
            let before = match self.installed.get(*path).map(|entry| &entry.kind) {
                Some(Kind::Text(text)) => text.as_str(),
                _ => "",
            };
            let text = text_of(path, self.look.files).unwrap_or_default();
            for (line, number) in text.lines().zip(1..2000) {
                let is_new = !line.trim().is_empty() && before.lines().all(|old| old != line);
                let is_quoted = words(line)
                    .iter()
                    .any(|it| quoted.contains(it) && (is_new || it.contains('/')));
                let weight = 2 * u8::from(is_quoted)
                    + 3 * u8::from(is_new)
                    + u8::from(said.contains(&format!("line {number}:")));
                if weight > best.0 {
                    best = (weight, Some((Str::from(*path), number)));
                }
            }
        }
        best.1
    }

    fn services(&mut self) {
        let look = self.look;
        let (configuration, _) = super::runtime::configuration(look.about.runtime);
        if look.lacks_cri {
            let said = super::runtime::no_cri_at(look.about.runtime.socket());
            self.note(Ailment::Fails, "kubelet", &said, &[configuration]);
        }
        // A kubelet failure caused by a runtime outage is only a symptom, so it is skipped.
        let is_own = |it: &&Service| {
            it.unit != Unit::Kubelet || it.trouble.is_none() || look.outage("").is_none()
        };
        for service in look.services.iter().filter(|it| it.stopped.is_some()).filter(is_own) {
            let name = service.unit.name();
            match (&service.trouble, service.unit) {
                (None, _) => {
                    self.note(Ailment::Stopped, name, &format!("systemctl start {name}"), &[])
                }
                (Some(trouble), Unit::Kubelet) => {
                    let units = look.units.files(name).iter().map(|(path, _)| path.as_str());
                    let files: Vec<&str> =
                        [kubelet::CONFIG].into_iter().chain(kubelet::FLAGS).chain(units).collect();
                    self.note(Ailment::Fails, name, &trouble.why, &files);
                }
                (Some(trouble), Unit::Runtime(_)) => {
                    self.note(Ailment::Fails, name, &trouble.why, &[configuration]);
                }
                (Some(_), Unit::Control(_)) => {}
            }
        }
    }

    fn manifests(&mut self) {
        for it in manifest::in_folder(self.look.folder, self.look.files).1 {
            let name = it.path.rsplit('/').next().unwrap_or_default().trim_end_matches(".yaml");
            self.note(Ailment::Unreadable, name, &it.why, &[&it.path]);
        }
    }

    fn program(&mut self, name: &str) {
        let look = self.look;
        let Some(launch) = Launch::of(name, look.folder, look.units, look.files) else {
            if self.found.iter().all(|it| it.program != name) {
                self.note(Ailment::NoManifest, name, &format!("{}/{name}.yaml", look.folder), &[]);
            }
            return;
        };
        if let Err(failure) = components::start(name, &launch.pod, look.files, look.now) {
            let line = failure
                .lines
                .iter()
                .map(|(_, line)| line.as_str())
                .find(|line| !line.starts_with('I'));
            return self.note(
                Ailment::Fails,
                name,
                gist(line.unwrap_or_default()),
                &[&launch.file],
            );
        }
        let mut pods = look.kubelet.into_iter().flat_map(|kubelet| kubelet.seen());
        let pod = pods.find(|seen| seen.key().name() == format!("{name}-{}", look.hostname));
        if let Some((_, _, why)) =
            pod.and_then(|pod| pod.waiting().find(|(_, reason, _)| reason.contains("Image")))
        {
            return self.note(Ailment::Fails, name, why, &[&launch.file]);
        }
        let Some(Kind::Text(before)) =
            self.installed.get(launch.file.as_str()).map(|it| it.kind.clone())
        else {
            return;
        };
        for flag in launch.flags().iter().filter(|flag| !values::has_effect(flag)) {
            let [joined, apart] =
                ["=", " "].map(|sign| format!("--{}{sign}{}", flag.name, flag.value));
            if !before.contains(&joined) && !before.contains(&apart) {
                self.note(Ailment::NoEffect, name, joined.trim_end_matches('='), &[&launch.file]);
            }
        }
    }

    fn surroundings(&mut self) {
        let (look, about) = (self.look, self.look.about);
        for (name, path) in KUBECONFIGS {
            let Some((host, port)) = kubelet::server(path, look.files) else { continue };
            let url = format!("https://{host}:{port}");
            let is_master = about.masters.iter().any(|(name, ip)| *name == host || *ip == host);
            if url != about.server && !(is_master && port == 6443) {
                self.note(Ailment::WrongServer, name, &url, &[path]);
            }
        }
        let shown = text_of(CERTIFICATE, look.files).and_then(|text| Certificate::read(&text));
        if shown.is_some_and(|it| it.not_after < look.now) {
            self.note(Ailment::Expired, "kube-apiserver", CERTIFICATE, &[]);
        }
        let Some(kubelet) = look.kubelet else { return };
        match network::plugins(look.files) {
            Plugins::Work => {}
            Plugins::Missing => self.note(Ailment::NoNetwork, "kubelet", "/etc/cni/net.d", &[]),
            Plugins::Fail(why) => self.note(Ailment::NoNetwork, "kubelet", &why, &[]),
        }
        if kubelet.runtime().short_until[1].is_some() {
            self.note(Ailment::FullDisk, "kubelet", "DiskPressure", &[]);
        }
    }
}

/// Extracts the error message from a log line, dropping the timestamp and source.
pub fn gist(line: &str) -> &str {
    let error =
        ["desc = \"", "err=\"", "\"error\":\""].iter().find_map(|mark| line.split_once(mark));
    error.map_or(line.trim(), |(_, rest)| rest.trim_end().trim_end_matches(['}', '"']))
}
