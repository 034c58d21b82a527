//! `minikube addons` and `minikube tunnel`, which apply manifests.
//!
//! Invariant: an add-on is enabled if its object exists. minikube keeps no state of its own.
//!
//! `ingress` listens on ports 80 and 443 of the primary node, and also serves Ingresses without a
//! class. The storage add-ons keep all volumes on that node. `metallb` has the addresses
//! 192.168.1.240 to 192.168.1.250.

use orrery_api::Resource;
use orrery_machines::tools::ToolResult;
use orrery_sim::declined;
use orrery_userland::getopt::Args;

use super::{exiting, table};
use crate::Cluster;
use crate::logins::script::{Outcome, echo, kubectl, printed, run_script};

const INGRESS: &str = include_str!("../../../../../../examples/ingress-nginx.yaml");
const ADMISSION: &str = include_str!("ingress-admission.yaml");
const METRICS: &str = include_str!("../../../../../../examples/metrics-server.yaml");
const METALLB: &str = include_str!("../../../../../../examples/metallb.yaml");
const POOL: &str = include_str!("../../../../../../examples/metallb-pool.yaml");

/// The edits that make the library's ingress-nginx serve every Ingress at the primary node.
const INGRESS_EDITS: [(&str, &str); 8] = [
    ("- --ingress-class=nginx", "- --ingress-class=nginx\n        - --validating-webhook=:8443"),
    ("type: LoadBalancer", "type: NodePort"),
    (
        "--publish-service=$(POD_NAMESPACE)/ingress-nginx-controller",
        "--watch-ingress-without-class=true",
    ),
    ("containerPort: 80", "containerPort: 80, hostPort: 80"),
    ("containerPort: 443", "containerPort: 443, hostPort: 443"),
    (
        "  template:\n    metadata:\n      labels: {",
        "  strategy: {rollingUpdate: {maxUnavailable: 1}}\n  template:\n    metadata:\n      \
         labels: {app.kubernetes.io/component: controller, ",
    ),
    (
        "      containers:",
        "      nodeSelector: {kubernetes.io/hostname: \"PRIMARY\"}\n      containers:",
    ),
    (
        "  name: nginx\n",
        "  name: nginx\n  annotations: {ingressclass.kubernetes.io/is-default-class: \"true\"}\n",
    ),
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Addon {
    StorageClass,
    Ingress,
    MetalLb,
    Metrics,
    Provisioner,
}

impl Addon {
    const ALL: [Self; 5] =
        [Self::StorageClass, Self::Ingress, Self::MetalLb, Self::Metrics, Self::Provisioner];

    pub(super) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name() == name)
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::StorageClass => "default-storageclass",
            Self::Ingress => "ingress",
            Self::MetalLb => "metallb",
            Self::Metrics => "metrics-server",
            Self::Provisioner => "storage-provisioner",
        }
    }

    /// Returns the namespace and name of its Deployment.
    const fn deployment(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::StorageClass => None,
            Self::Ingress => Some(("ingress-nginx", "ingress-nginx-controller")),
            Self::MetalLb => Some(("metallb-system", "controller")),
            Self::Metrics | Self::Provisioner => Some(("kube-system", self.name())),
        }
    }

    fn manifest(self, primary: &str) -> String {
        let edit = |text: String, (old, new): &(&str, &str)| text.replace(old, new);
        let text = match self {
            Self::StorageClass => include_str!("storage-class.yaml").into(),
            Self::Ingress => INGRESS_EDITS.iter().fold(INGRESS.to_owned(), edit) + ADMISSION,
            Self::MetalLb => METALLB.into(),
            Self::Metrics => METRICS.into(),
            Self::Provisioner => include_str!("storage-provisioner.yaml").into(),
        };
        text.replace("PRIMARY", primary)
    }

    /// Returns the script that installs it and waits until it runs.
    pub(super) fn enable(self, primary: &str) -> String {
        let mut script = String::new();
        let mut rollouts = Vec::new();
        if let Some((namespace, name)) = self.deployment() {
            script += &echo(&format!("* Verifying {} addon...", self.name()));
            rollouts.push(format!("-n {namespace} deployment/{name}"));
        }
        script += &kubectl("apply", &self.manifest(primary));
        if self == Self::MetalLb {
            script += "kubectl wait --for=condition=Established crd --all >/dev/null\n";
            script += &kubectl("apply", POOL);
            rollouts.push("-n metallb-system daemonset/speaker".into());
        }
        for target in rollouts {
            script += &format!("kubectl rollout status {target} --timeout=3m >/dev/null\n");
        }
        script + &echo(&format!("* The '{}' addon is enabled", self.name()))
    }

    fn disable(self, primary: &str) -> String {
        kubectl("delete --ignore-not-found", &self.manifest(primary))
            + &echo(&format!("* The '{}' addon is disabled", self.name()))
    }
}

impl Cluster {
    fn has_minikube_addon(&self, addon: Addon) -> bool {
        let object = match addon.deployment() {
            Some((namespace, name)) => self.served_object(Resource::DEPLOYMENTS, namespace, name),
            None => self.served_object(Resource::STORAGECLASSES, "", "standard"),
        };
        object.is_some()
    }

    pub(super) fn minikube_addons(&self, args: &Args<'_>) -> Outcome {
        let primary = self.topology.name(self.running_primary()?);
        let find = |name: &str| {
            let known = Addon::ALL.map(Addon::name).join(", ");
            let text =
                declined!("minikube: the addon {name} is not simulated\nOrrery has: {known}\n");
            Addon::named(name).ok_or_else(|| ToolResult::failed(2, text))
        };
        match args.operands[..] {
            ["list"] => {
                let mut rows = vec![vec!["ADDON NAME".into(), "PROFILE".into(), "STATUS".into()]];
                for addon in Addon::ALL {
                    let status =
                        if self.has_minikube_addon(addon) { "enabled" } else { "disabled" };
                    rows.push(vec![addon.name().into(), "minikube".into(), status.into()]);
                }
                Ok(printed(table(&rows)))
            }
            ["enable", name] => Ok(run_script(&find(name)?.enable(primary))),
            ["disable", name] => Ok(run_script(&find(name)?.disable(primary))),
            [verb @ ("configure" | "images" | "open"), ..] => {
                Err(ToolResult::not_simulated(&format!("minikube addons {verb}")))
            }
            _ => Err(exiting(14, "MK_USAGE: minikube addons list | enable NAME | disable NAME")),
        }
    }

    pub(super) fn minikube_tunnel(&self) -> Outcome {
        let primary = self.topology.name(self.running_primary()?);
        let mut script = echo(
            "* Orrery uses a load balancer instead of a tunnel, so this command ends\n\
             * Call a Service at its EXTERNAL-IP and an Ingress at its ADDRESS, not at 127.0.0.1",
        );
        if self.cloud().is_some() {
            script += &echo("* This cluster gets its load balancers from the cloud");
        } else if self.has_minikube_addon(Addon::MetalLb) {
            script += &echo("* MetalLB is already installed, and needs an IPAddressPool to work");
        } else {
            script += &Addon::MetalLb.enable(primary);
        }
        Ok(run_script(&script))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_edit_has_one_place_in_the_library_manifest() {
        for (old, _) in INGRESS_EDITS {
            assert_eq!(INGRESS.matches(old).count(), 1, "{old}");
        }
    }
}
