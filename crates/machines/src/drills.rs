//! Troubleshooting drills: faults injected into a machine for the user to fix, taken from the
//! recorded drills.
//!
//! Each fault is a change that an administrator could have made, and leaves no other trace.

use super::diagnosis::CERTIFICATE;
use super::kubelet::{CONFIG, KUBECONFIG};
use super::launch::Launch;
use super::tools::{Deed, Look, Unit};
use super::{Certificate, text_of};
use orrery_sim::Duration;

const DROP_IN: &str = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";

/// The change that a drill makes to a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Harm {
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
    harm: Harm,
}

const fn drill(name: &'static str, harm: Harm) -> Drill {
    Drill { name, harm }
}

/// All drills. Shared links replay a random pick by index, so this list is part of the link format.
pub const DRILLS: [Drill; 14] = [
    drill("apiserver-flag", Harm::Flag("kube-apiserver", "--etcd-servers=", "--etcd-server=")),
    drill("apiserver-etcd-port", Harm::Flag("kube-apiserver", "127.0.0.1:2379", "127.0.0.1:2397")),
    drill(
        "apiserver-cert-path",
        Harm::Flag("kube-apiserver", "pki/apiserver.crt", "pki/api-server.crt"),
    ),
    drill("apiserver-cert-expired", Harm::Expire),
    drill("scheduler-moved", Harm::Move("/etc/kubernetes/manifests/kube-scheduler.yaml")),
    drill(
        "scheduler-kubeconfig",
        Harm::Flag("kube-scheduler", "--kubeconfig=/etc/kubernetes/", "--kubeconfig=/etc/kube/"),
    ),
    drill(
        "controller-manager-command",
        Harm::Flag(
            "kube-controller-manager",
            "- kube-controller-manager",
            "- kube-controller-manger",
        ),
    ),
    drill("kubelet-stopped", Harm::StopKubelet),
    drill("kubelet-client-ca", Harm::Setting(CONFIG, "pki/ca.crt", "pki/CA.crt")),
    drill("kubelet-value", Harm::Setting(CONFIG, "healthzPort: 10248", "healthzPort: 1O248")),
    drill("kubelet-server", Harm::Setting(KUBECONFIG, ":6443", ":6553")),
    drill("kubelet-path", Harm::Setting(DROP_IN, "/usr/bin/kubelet", "/usr/local/bin/kubelet")),
    drill("runtime-stopped", Harm::StopRuntime),
    drill("cni-missing", Harm::Move("/etc/cni/net.d/10-bridge.conflist")),
];

impl Drill {
    /// Returns whether the drill targets a master rather than a worker.
    pub fn is_for_masters(&self) -> bool {
        match self.harm {
            Harm::Flag(..) | Harm::Expire => true,
            Harm::Move(path) => path.starts_with(super::MANIFESTS),
            _ => false,
        }
    }

    /// Returns the effects that inject the fault and those that revert it, or `None` if the machine
    /// lacks the target.
    pub fn deeds(&self, look: &Look<'_>) -> Option<[Vec<Deed>; 2]> {
        let service =
            |unit| look.services.iter().find(|it| it.unit == unit && it.stopped.is_none());
        let stop = |unit| service(unit).map(|_| [vec![Deed::Stop(unit)], vec![Deed::Start(unit)]]);
        let edit = |path: &str, from: &str, to: &str, unit| {
            let text = text_of(path, look.files).filter(|text| text.contains(from))?;
            Some([text.replacen(from, to, 1).into(), text].map(|text| {
                let restart =
                    service(unit).map(|_| [Deed::Reload, Deed::Stop(unit), Deed::Start(unit)]);
                std::iter::once(Deed::Write(path.to_owned(), text))
                    .chain(restart.into_iter().flatten())
                    .collect()
            }))
        };
        match self.harm {
            Harm::Flag(name, from, to) => edit(
                &Launch::of(name, look.folder, look.units, look.files)?.file,
                from,
                to,
                Unit::Control(name),
            ),
            Harm::Setting(path, from, to) => {
                service(Unit::Kubelet).and(edit(path, from, to, Unit::Kubelet))
            }
            Harm::Move(path) => {
                let (entry, away) =
                    (look.files.entry(path).ok()?, format!("/root/{}", path.rsplit('/').next()?));
                let moved = |from: &str, to: &str| {
                    vec![Deed::Remove(from.into()), Deed::Put(to.into(), entry.clone())]
                };
                Some([moved(path, &away), moved(&away, path)])
            }
            Harm::StopKubelet => stop(Unit::Kubelet),
            Harm::StopRuntime => stop(Unit::of(look.about.runtime).next()?),
            Harm::Expire => {
                let text = text_of(CERTIFICATE, look.files)?;
                let old = Certificate {
                    not_after: look.now - Duration::from_secs(1),
                    ..Certificate::read(&text)?
                };
                let old = old.to_pem(look.luck, &format!("apiserver of {}", look.hostname));
                Some([old.into(), text].map(|text| vec![Deed::Write(CERTIFICATE.to_owned(), text)]))
            }
        }
    }
}
