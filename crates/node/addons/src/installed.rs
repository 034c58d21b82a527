//! The table that maps container images to add-on programs.

use super::program::{Addon, ProgramContext};
use super::{
    certgen, cloud, csi, fluent_bit, gateway, local_path, metallb, metrics, nginx, websites,
};
use orrery_api::types::Container;
use orrery_sim::Rng;

/// Declares the programs, each with the suffix of its image repository.
macro_rules! installed {
    ($($name:ident($program:ty) $repository:literal,)*) => {
        /// An instance of any add-on program.
        #[derive(Clone, Debug)]
        pub(crate) enum Installed {
            $($name($program),)*
        }

        /// The repositories of all known programs.
        pub const REPOSITORIES: &[&str] = &[$($repository,)*];

        impl Installed {
            /// Creates the programs of a container; none if its image is unknown.
            pub(crate) fn begin(ctx: &ProgramContext, rng: &Rng) -> Vec<Self> {
                let known = ctx.manifest().and_then(run_by);
                let mut all = Vec::new();
                $(if known == Some($repository) {
                    all.push(Self::$name(<$program>::begin(ctx, rng.split("luck"))));
                })*
                all
            }

            pub(crate) fn program(&self) -> &dyn Addon {
                match self {
                    $(Self::$name(program) => program,)*
                }
            }

            pub(crate) fn program_mut(&mut self) -> &mut dyn Addon {
                match self {
                    $(Self::$name(program) => program,)*
                }
            }
        }
    };
}

installed! {
    Balancer(metallb::MetalLbController) "metallb/controller",
    Speaker(metallb::Speaker) "metallb/speaker",
    Ingress(nginx::IngressController) "ingress-nginx/controller",
    Certificate(certgen::CertGen) "ingress-nginx/kube-webhook-certgen",
    Gateway(gateway::GatewayController) "nginx/nginx-gateway-fabric",
    Metrics(metrics::MetricsServer) "metrics-server/metrics-server",
    Provisioner(csi::Provisioner) "sig-storage/csi-provisioner",
    Attacher(csi::Attacher) "sig-storage/csi-attacher",
    Resizer(csi::Resizer) "sig-storage/csi-resizer",
    Registrar(csi::Registrar) "sig-storage/csi-node-driver-registrar",
    Snapshots(csi::SnapshotController) "sig-storage/snapshot-controller",
    Snapshotter(csi::Snapshotter) "sig-storage/csi-snapshotter",
    LocalPath(local_path::LocalPathProvisioner) "local-path-provisioner",
    Autoscaler(cloud::Autoscaler) "cluster-autoscaler",
    Scheduler(crate::scheduler::SecondScheduler) "kube-scheduler",
    Collector(fluent_bit::FluentBit) "fluent/fluent-bit",
    Websites(websites::WebsiteOperator) "orrery/website-operator",
    CloudNodes(cloud::CloudNodeController) "cloud-controller-manager",
    CloudLifecycle(cloud::CloudNodeLifecycleController) "cloud-controller-manager",
    CloudRoutes(cloud::RouteController) "cloud-controller-manager",
    CloudBalancers(cloud::ServiceController) "cloud-controller-manager",
}

/// Returns whether an image runs a simulated add-on. kube-scheduler is one only where
/// [`crate::second_scheduler`] says so.
pub fn is_known(image: &str) -> bool {
    known(image).is_some_and(|repository| repository != crate::scheduler::REPOSITORY)
}

/// Returns the entry of `REPOSITORIES` whose program a container runs. A scheduler is often built
/// into an image of one's own, so its command tells.
pub(crate) fn run_by(container: &Container) -> Option<&'static str> {
    let program = container.command.first().or(container.args.first());
    match program.and_then(|it| it.rsplit('/').next()) {
        Some(crate::scheduler::REPOSITORY) => Some(crate::scheduler::REPOSITORY),
        _ => known(&container.image),
    }
}

/// Returns the entry of `REPOSITORIES` that matches an image, ignoring registry, tag and digest.
pub(crate) fn known(image: &str) -> Option<&'static str> {
    let image = image.split('@').next().unwrap_or_default();
    let tag = image.rfind(':').filter(|at| !image[*at..].contains('/'));
    let repository = &image[..tag.unwrap_or(image.len())];
    let is_match = |known: &&&str| {
        let registry = repository.strip_suffix(**known);
        registry.is_some_and(|registry| registry.is_empty() || registry.ends_with('/'))
    };
    REPOSITORIES.iter().find(is_match).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_are_identified_by_image_repository() {
        let check = |image: &str, expected| assert_eq!(known(image), expected, "{image}");
        check("quay.io/metallb/controller:v0.15.2", Some("metallb/controller"));
        check("metallb/speaker", Some("metallb/speaker"));
        check("quay.io/metallb/speaker:v0.15.2@sha256:f95a79", Some("metallb/speaker"));
        check("localhost:5000/metallb/speaker", Some("metallb/speaker"));
        check("team/controller", None);
        check("quay.io/notmetallb/controller", None);
        check("", None);
    }
}
