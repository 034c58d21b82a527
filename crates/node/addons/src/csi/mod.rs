//! CSI drivers and their sidecars, which provision, attach and expand disks.
//!
//! Models external-provisioner 6.3, external-attacher 4.12, external-resizer 2.2 and
//! node-driver-registrar 2.17. A real sidecar queries its driver over a socket; here it reads the
//! driver's flags. Disk contents are stored by the cluster.

mod attacher;
mod provisioner;
mod registrar;
mod resizer;
mod snapshots;

pub(crate) use attacher::Attacher;
pub(crate) use provisioner::{Provisioner, without_finalizer};
pub(crate) use registrar::Registrar;
pub(crate) use resizer::Resizer;
pub(crate) use snapshots::{SnapshotController, Snapshotter};

use super::program::ProgramContext;
use orrery_api::types::Pod;
use orrery_api::{Object, Str};
use orrery_sim::Fingerprint;

/// The identity and limits of a CSI driver.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct DriverInfo {
    /// The driver name, such as `hostpath.csi.k8s.io`.
    pub name: Str,
    /// The topology key: the node label that determines which nodes can access a disk. `None` if
    /// all can.
    pub topology: Option<Str>,
    /// Maximum number of volumes per node.
    pub limit: Option<u32>,
    /// Maximum volume size in bytes.
    pub max_volume_size: i64,
}

/// Default driver names, by a substring of the image.
const NAMES: [(&str, &str); 3] = [
    ("hostpathplugin", "hostpath.csi.k8s.io"),
    ("nfsplugin", "nfs.csi.k8s.io"),
    ("smbplugin", "smb.csi.k8s.io"),
];
/// Default maximum volume size of the hostpath driver, in bytes.
const MAX_VOLUME_SIZE: i64 = 1 << 40;

impl DriverInfo {
    /// Reads the configuration of the driver in a sidecar's pod.
    pub(crate) fn from_pod(ctx: &ProgramContext) -> Self {
        let spec = ctx.pod.get::<Pod>().map(|pod| pod.spec.clone()).unwrap_or_default();
        let flag = |names: &[&str]| {
            let args =
                spec.containers.iter().flat_map(|it| it.args.iter().chain(it.command.iter()));
            let values = args.filter_map(|arg| arg.trim_start_matches('-').split_once('='));
            values
                .filter(|(name, _)| names.contains(name))
                .map(|(_, value)| Str::from(value))
                .next()
        };
        let by_image = || {
            let images = spec.containers.iter().map(|container| container.image.as_str());
            let entry_for = |image: &str| NAMES.iter().find(|(part, _)| image.contains(part));
            images.filter_map(entry_for).map(|(_, name)| Str::new_static(name)).next()
        };
        Self {
            name: flag(&["drivername", "driver-name"]).or_else(by_image).unwrap_or_default(),
            topology: flag(&["topology-key"]),
            limit: flag(&["max-volumes-per-node", "maxvolumespernode"])
                .and_then(|limit| limit.parse().ok())
                .filter(|limit| *limit > 0),
            max_volume_size: flag(&["max-volume-size"])
                .and_then(|it| it.parse().ok())
                .unwrap_or(MAX_VOLUME_SIZE),
        }
    }
}

/// Returns a UUID derived from an object's UID, used as a sidecar identity or as a volume or
/// snapshot handle.
fn derived_uuid(object: &Object) -> String {
    let mut hash = Fingerprint::new();
    hash.str(&object.uid().to_string());
    let high = hash.finish();
    hash.str("identity");
    orrery_api::types::Uid::random(high, hash.finish()).to_string()
}
