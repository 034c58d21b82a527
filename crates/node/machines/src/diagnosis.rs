//! Node diagnosis: finds what is misconfigured on a machine, down to the file and line.
//!
//! Invariant: it does not know which fault was injected. It dry-runs each component with the code
//! that really starts it, and searches for the line that the error refers to.

use super::components;
use super::launch::{COMPONENTS, LaunchConfig};
use super::tools::{MachineContext, Service, Unit};
use super::{Certificate, kubelet, manifest, network, read_text};
use orrery_api::Str;
use orrery_kubelet::cri::Plugins;
use orrery_sim::{SharedSort, VecMap};
use orrery_userland::files::{Entry, FileKind};

/// The API server's serving certificate.
pub const APISERVER_CERT: &str = "/etc/kubernetes/pki/apiserver.crt";
/// The kubeconfig of each component.
const KUBECONFIGS: [(&str, &str); 3] = [
    ("kubelet", kubelet::KUBECONFIG),
    ("kube-scheduler", "/etc/kubernetes/scheduler.conf"),
    ("kube-controller-manager", "/etc/kubernetes/controller-manager.conf"),
];

/// The kind of problem, in order of decreasing severity.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ProblemKind {
    /// The machine has not joined a cluster.
    NotJoined,
    /// The component's systemd unit is stopped.
    Stopped,
    /// The component fails on startup.
    StartupFailure,
    /// The kubelet cannot parse the component's static pod manifest.
    InvalidManifest,
    /// The component has no static pod manifest.
    NoManifest,
    /// The component's kubeconfig has the wrong API server address.
    WrongServer,
    /// The component's certificate has expired.
    ExpiredCertificate,
    /// The pod network is not configured.
    NoNetwork,
    /// The node is under disk pressure.
    DiskPressure,
    /// The component has a valid flag that the simulation ignores.
    IgnoredFlag,
}

/// A problem found on a machine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    pub kind: ProblemKind,
    /// The affected component.
    pub program: Str,
    /// The component's error message, or the subject of the finding, such as a path or flag.
    pub message: String,
    /// The file and one-based line number, if known.
    pub location: Option<(Str, usize)>,
}

/// The state of one diagnosis run.
struct Diagnoser<'a, 'b> {
    ctx: &'a MachineContext<'b>,
    /// The machine's files as originally installed.
    installed: VecMap<Str, Entry>,
    findings: Vec<Finding>,
}

/// Returns all problems of a machine, the most severe first.
pub fn diagnose(ctx: &MachineContext<'_>) -> Vec<Finding> {
    let info = super::MachineInfo { has_joined: true, ..ctx.info.clone() };
    let mut diagnoser =
        Diagnoser { ctx, installed: super::files(&info).collect(), findings: Vec::new() };
    let lacks = |path| ctx.files.entry(path).is_err();
    if !info.is_manual_master() && lacks(kubelet::CONFIG) && lacks(kubelet::KUBECONFIG) {
        diagnoser.report(ProblemKind::NotJoined, "kubelet", "", &[]);
        return diagnoser.findings;
    }
    diagnoser.check_services();
    diagnoser.check_manifests();
    if info.master_index.is_some() {
        COMPONENTS.into_iter().for_each(|name| diagnoser.check_component(name));
    }
    diagnoser.check_environment();
    diagnoser.findings.shared_sort_by_key(|finding| finding.kind);
    diagnoser.findings
}

impl Diagnoser<'_, '_> {
    fn report(&mut self, kind: ProblemKind, program: &str, message: &str, files: &[&str]) {
        let location = self.locate(message, files);
        self.findings.push(Finding {
            kind,
            program: program.into(),
            message: message.trim().to_owned(),
            location,
        });
    }

    /// Returns the line that an error most likely refers to, preferring changed and quoted lines.
    fn locate(&self, message: &str, files: &[&str]) -> Option<(Str, usize)> {
        let tokenize = |text: &str| -> Vec<String> {
            let parts =
                text.split([' ', '=', '"', ',', '\\', '\n']).map(|it| it.trim_matches([':', '-']));
            parts
                .filter(|it| it.len() > 3)
                .map(|it| it.trim_start_matches("https://").to_owned())
                .collect()
        };
        let quoted = tokenize(message);
        let mut best = (0, None);
        for path in files {
            let before = match self.installed.get(*path).map(|entry| &entry.kind) {
                Some(FileKind::Text(text)) => text.as_str(),
                _ => "",
            };
            let text = read_text(path, self.ctx.files).unwrap_or_default();
            for (line, number) in text.lines().zip(1..2000) {
                let is_new = !line.trim().is_empty() && before.lines().all(|old| old != line);
                let is_quoted = tokenize(line)
                    .iter()
                    .any(|it| quoted.contains(it) && (is_new || it.contains('/')));
                let weight = 2 * u8::from(is_quoted)
                    + 3 * u8::from(is_new)
                    + u8::from(message.contains(&format!("line {number}:")));
                if weight > best.0 {
                    best = (weight, Some((Str::from(*path), number)));
                }
            }
        }
        best.1
    }

    fn check_services(&mut self) {
        let ctx = self.ctx;
        let (configuration, _) = super::runtime::configuration(ctx.info.runtime);
        if ctx.lacks_cri {
            let message = super::runtime::unimplemented_error(ctx.info.runtime.socket());
            self.report(ProblemKind::StartupFailure, "kubelet", &message, &[configuration]);
        }
        // A kubelet failure caused by a runtime outage is only a symptom, so it is skipped.
        let is_root_cause = |it: &&Service| {
            it.unit != Unit::Kubelet || it.failure.is_none() || ctx.cri_error("").is_none()
        };
        // Kubernetes does not need the NFS server.
        let is_down = |it: &&Service| it.stopped.is_some() && it.unit != Unit::Nfs;
        for service in ctx.services.iter().filter(is_down).filter(is_root_cause) {
            let name = service.unit.name();
            match (&service.failure, service.unit) {
                (None, _) => {
                    self.report(ProblemKind::Stopped, name, &format!("systemctl start {name}"), &[])
                }
                (Some(failure), Unit::Kubelet) => {
                    let units = ctx.units.files(name).iter().map(|(path, _)| path.as_str());
                    let files: Vec<&str> = [kubelet::CONFIG]
                        .into_iter()
                        .chain(kubelet::FLAG_FILES)
                        .chain(units)
                        .collect();
                    self.report(ProblemKind::StartupFailure, name, &failure.reason, &files);
                }
                (Some(failure), Unit::Runtime(_)) => {
                    self.report(
                        ProblemKind::StartupFailure,
                        name,
                        &failure.reason,
                        &[configuration],
                    );
                }
                (Some(_), Unit::ControlPlane(_) | Unit::Nfs) => {}
            }
        }
    }

    fn check_manifests(&mut self) {
        for it in manifest::load_dir(self.ctx.static_pod_dir, self.ctx.files).1 {
            let name = it.path.rsplit('/').next().unwrap_or_default().trim_end_matches(".yaml");
            self.report(ProblemKind::InvalidManifest, name, &it.reason, &[&it.path]);
        }
    }

    fn check_component(&mut self, name: &str) {
        let ctx = self.ctx;
        let Some(launch) = LaunchConfig::find(name, ctx.static_pod_dir, ctx.units, ctx.files)
        else {
            if self.findings.iter().all(|it| it.program != name) {
                self.report(
                    ProblemKind::NoManifest,
                    name,
                    &format!("{}/{name}.yaml", ctx.static_pod_dir),
                    &[],
                );
            }
            return;
        };
        if let Err(failure) = components::start(name, &launch.pod, ctx.files, ctx.now) {
            let line = failure
                .lines
                .iter()
                .map(|(_, line)| line.as_str())
                .find(|line| !line.starts_with('I'));
            return self.report(
                ProblemKind::StartupFailure,
                name,
                extract_error(line.unwrap_or_default()),
                &[&launch.file],
            );
        }
        let mut pods = ctx.kubelet.into_iter().flat_map(|kubelet| kubelet.seen());
        let pod = pods.find(|seen| seen.key().name() == format!("{name}-{}", ctx.hostname));
        if let Some((_, _, error)) =
            pod.and_then(|pod| pod.waiting().find(|(_, reason, _)| reason.contains("Image")))
        {
            return self.report(ProblemKind::StartupFailure, name, error, &[&launch.file]);
        }
        for flag in launch.unsimulated_flags(name, ctx.info) {
            self.report(ProblemKind::IgnoredFlag, name, &flag, &[&launch.file]);
        }
    }

    fn check_environment(&mut self) {
        let ctx = self.ctx;
        let info = self.ctx.info;
        for (name, path) in KUBECONFIGS {
            let Some((host, port)) = kubelet::server_address(path, ctx.files) else { continue };
            let url = format!("https://{host}:{port}");
            let is_master = info.masters.iter().any(|(name, ip)| *name == host || *ip == host);
            if url != info.server_url && !(is_master && port == 6443) {
                self.report(ProblemKind::WrongServer, name, &url, &[path]);
            }
        }
        let serving_cert =
            read_text(APISERVER_CERT, ctx.files).and_then(|text| Certificate::from_pem(&text));
        if serving_cert.is_some_and(|it| it.not_after < ctx.now) {
            self.report(ProblemKind::ExpiredCertificate, "kube-apiserver", APISERVER_CERT, &[]);
        }
        let Some(kubelet) = ctx.kubelet else { return };
        match network::cni_status(ctx.files) {
            Plugins::Work => {}
            Plugins::Missing => {
                self.report(ProblemKind::NoNetwork, "kubelet", "/etc/cni/net.d", &[])
            }
            Plugins::Fail(error) => self.report(ProblemKind::NoNetwork, "kubelet", &error, &[]),
        }
        // Pods get their addresses from the Node's `podCIDR`.
        let cidr = |[a, b, c]: [u8; 3]| format!("{a}.{b}.{c}.0/24");
        let usual = [kubelet.runtime().prefix(), ctx.pod_prefix].map(cidr);
        if let Some((subnet, path)) = network::subnet(ctx.files)
            && usual.iter().all(|it| *it != *subnet)
        {
            self.report(ProblemKind::IgnoredFlag, "CNI", &format!("subnet {subnet}"), &[&path]);
        }
        for setting in ctx.kubelet_settings.iter().flat_map(|it| &it.ignored.unsimulated) {
            let files = [kubelet::CONFIG, kubelet::FLAG_FILES[0], kubelet::FLAG_FILES[1]];
            self.report(ProblemKind::IgnoredFlag, "kubelet", setting, &files);
        }
        if kubelet.runtime().short_until[1].is_some() {
            self.report(ProblemKind::DiskPressure, "kubelet", "DiskPressure", &[]);
        }
    }
}

/// Extracts the error message from a log line, dropping the timestamp and source.
pub fn extract_error(line: &str) -> &str {
    let error =
        ["desc = \"", "err=\"", "\"error\":\""].iter().find_map(|mark| line.split_once(mark));
    error.map_or(line.trim(), |(_, rest)| rest.trim_end().trim_end_matches(['}', '"']))
}
