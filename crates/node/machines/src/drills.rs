//! Troubleshooting drills: faults injected into a machine for the user to fix, taken from the
//! recorded drills.
//!
//! Each fault is a change that an administrator could have made, and leaves no other trace.

use super::diagnosis::APISERVER_CERT;
use super::kubelet::{CONFIG, KUBECONFIG};
use super::launch::LaunchConfig;
use super::tools::{Effect, MachineContext, Unit};
use super::{Certificate, read_text};
use orrery_sim::Duration;

const DROP_IN: &str = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";

/// The change that a drill makes to a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum FaultSpec {
    /// A text replacement in a control plane component's manifest or unit: component, old, new.
    Flag(&'static str, &'static str, &'static str),
    /// A text replacement in a kubelet file, followed by a kubelet restart: path, old, new.
    Setting(&'static str, &'static str, &'static str),
    /// A file moved to /root.
    Move(&'static str),
    StopKubelet,
    StopRuntime,
    /// An expired API server certificate.
    Expire,
}

/// An injectable fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Drill {
    /// The name used in scripts.
    pub name: &'static str,
    fault: FaultSpec,
}

const fn drill(name: &'static str, fault: FaultSpec) -> Drill {
    Drill { name, fault }
}

/// All drills. Shared links replay a random pick by index, so this list is part of the link format.
pub const DRILLS: [Drill; 14] = [
    drill("apiserver-flag", FaultSpec::Flag("kube-apiserver", "--etcd-servers=", "--etcd-server=")),
    drill(
        "apiserver-etcd-port",
        FaultSpec::Flag("kube-apiserver", "127.0.0.1:2379", "127.0.0.1:2397"),
    ),
    drill(
        "apiserver-cert-path",
        FaultSpec::Flag("kube-apiserver", "pki/apiserver.crt", "pki/api-server.crt"),
    ),
    drill("apiserver-cert-expired", FaultSpec::Expire),
    drill("scheduler-moved", FaultSpec::Move("/etc/kubernetes/manifests/kube-scheduler.yaml")),
    drill(
        "scheduler-kubeconfig",
        FaultSpec::Flag(
            "kube-scheduler",
            "--kubeconfig=/etc/kubernetes/",
            "--kubeconfig=/etc/kube/",
        ),
    ),
    drill(
        "controller-manager-command",
        FaultSpec::Flag(
            "kube-controller-manager",
            "- kube-controller-manager",
            "- kube-controller-manger",
        ),
    ),
    drill("kubelet-stopped", FaultSpec::StopKubelet),
    drill("kubelet-client-ca", FaultSpec::Setting(CONFIG, "pki/ca.crt", "pki/CA.crt")),
    drill("kubelet-value", FaultSpec::Setting(CONFIG, "healthzPort: 10248", "healthzPort: 1O248")),
    drill("kubelet-server", FaultSpec::Setting(KUBECONFIG, ":6443", ":6553")),
    drill(
        "kubelet-path",
        FaultSpec::Setting(DROP_IN, "/usr/bin/kubelet", "/usr/local/bin/kubelet"),
    ),
    drill("runtime-stopped", FaultSpec::StopRuntime),
    drill("cni-missing", FaultSpec::Move("/etc/cni/net.d/10-bridge.conflist")),
];

impl Drill {
    /// Returns whether the drill targets a master rather than a worker.
    pub fn is_for_masters(&self) -> bool {
        match self.fault {
            FaultSpec::Flag(..) | FaultSpec::Expire => true,
            FaultSpec::Move(path) => path.starts_with(super::MANIFESTS),
            _ => false,
        }
    }

    /// Returns the effects that inject the fault and those that revert it, or `None` if the machine
    /// lacks the target.
    pub fn effects(&self, ctx: &MachineContext<'_>) -> Option<[Vec<Effect>; 2]> {
        let service = |unit| ctx.services.iter().find(|it| it.unit == unit && it.stopped.is_none());
        let stop =
            |unit| service(unit).map(|_| [vec![Effect::Stop(unit)], vec![Effect::Start(unit)]]);
        let edit = |path: &str, from: &str, to: &str, unit| {
            let text = read_text(path, ctx.files).filter(|text| text.contains(from))?;
            Some([text.replacen(from, to, 1).into(), text].map(|text| {
                let restart = service(unit)
                    .map(|_| [Effect::DaemonReload, Effect::Stop(unit), Effect::Start(unit)]);
                std::iter::once(Effect::Write(path.to_owned(), text))
                    .chain(restart.into_iter().flatten())
                    .collect()
            }))
        };
        match self.fault {
            FaultSpec::Flag(name, from, to) => edit(
                &LaunchConfig::find(name, ctx.static_pod_dir, ctx.units, ctx.files)?.file,
                from,
                to,
                Unit::ControlPlane(name),
            ),
            FaultSpec::Setting(path, from, to) => {
                service(Unit::Kubelet).and(edit(path, from, to, Unit::Kubelet))
            }
            FaultSpec::Move(path) => {
                let entry = ctx.files.entry(path).ok()?;
                let destination = format!("/root/{}", path.rsplit('/').next()?);
                let moved = |from: &str, to: &str| {
                    vec![Effect::Remove(from.into()), Effect::Put(to.into(), entry.clone())]
                };
                Some([moved(path, &destination), moved(&destination, path)])
            }
            FaultSpec::StopKubelet => stop(Unit::Kubelet),
            FaultSpec::StopRuntime => stop(Unit::for_runtime(ctx.info.runtime).next()?),
            FaultSpec::Expire => {
                let text = read_text(APISERVER_CERT, ctx.files)?;
                let old = Certificate {
                    not_after: ctx.now - Duration::from_secs(1),
                    ..Certificate::from_pem(&text)?
                };
                let old = old.to_pem(ctx.rng, &format!("apiserver of {}", ctx.hostname));
                Some(
                    [old.into(), text]
                        .map(|text| vec![Effect::Write(APISERVER_CERT.to_owned(), text)]),
                )
            }
        }
    }
}
