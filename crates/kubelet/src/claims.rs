//! The volume manager: resolves a pod's claims to PersistentVolumes, and those to attached disks or
//! host directories.
//!
//! Models pkg/kubelet/volumemanager and the SetUp of pkg/volume's csi, hostpath and local.

use super::given::Reference;
use super::host::{Host, Out};
use super::start::HEAR;
use super::worker::PodWorker;
use orrery_api::{Key, Object, Resource, Status, Str, Value, volumes};
use orrery_sim::{Duration, SharedSort, Time};
use orrery_workload::MACHINE;

/// The interval for polling whether a disk is attached.
const LOOK: Duration = Duration::from_millis(300);

/// The reason a volume cannot be mounted yet.
pub(super) enum Hold {
    /// A lookup or attachment is pending; check again after this delay.
    Waits(Duration),
    /// The mount failed with this event message.
    Fails(String),
}

impl Hold {
    /// Wraps a failure to resolve the claim of `volume` in the pod-level message, which lists `all`
    /// volumes.
    fn of(self, volume: &str, all: &[Value]) -> Self {
        let Self::Fails(why) = self else { return self };
        let mut all: Vec<&str> = all.iter().map(|it| it.at("name").text()).collect();
        all.shared_sort();
        Self::Fails(format!(
            "Unable to attach or mount volumes: unmounted volumes=[{}], unattached volumes=[], \
             failed to process volumes=[{volume}]: {why}",
            all.join(" ")
        ))
    }
}

/// The backing storage of a pod's volume.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Location {
    /// The volume's name in the pod.
    pub volume: Str,
    /// The disk's ID.
    pub disk: Str,
    /// The directory on the disk; empty for its root.
    pub part: Str,
}

/// Resolves the volumes of one pod.
struct Search<'a> {
    host: &'a mut Host,
    out: &'a mut Out,
    /// Lookups older than this are stale.
    since: Time,
}

impl PodWorker {
    /// Resolves the pod's persistent volumes and checks its inline ones. Fails while a disk is not
    /// attached.
    pub(super) fn find_volumes(&mut self, host: &mut Host, out: &mut Out) -> Result<(), Hold> {
        let pod = self.pod.clone();
        let since = *self.searching.get_or_insert(out.now());
        let mut search = Search { host, out, since };
        let mut found = Vec::new();
        for volume in pod.spec.volumes.iter() {
            let name = Str::from(volume.at("name").text());
            let place = match volumes::claim_of(&pod.meta().name, volume) {
                Some(claim) => {
                    let found = search.claimed(&Key::new(pod.namespace(), &claim));
                    let found = found.map_err(|hold| hold.of(&name, &pod.spec.volumes))?;
                    search.place(&found, &mut self.disks)?
                }
                None => search.own(volume)?,
            };
            if let Some((disk, part)) = place {
                found.push(Location { volume: name, disk, part });
            }
        }
        for location in &found {
            host.runtime.disks.want(&location.disk, out.now());
        }
        (self.locations, self.searching) = (found.into(), None);
        Ok(())
    }
}

/// Builds a `MountVolume.SetUp` failure.
fn failed(volume: &str, why: impl std::fmt::Display) -> Hold {
    Hold::Fails(format!("MountVolume.SetUp failed for volume \"{volume}\" : {why}"))
}

/// Returns `now - by`, saturating at zero.
pub(super) fn before(now: Time, by: Duration) -> Time {
    Time::from_micros(now.as_micros().saturating_sub(by.as_micros() as u64))
}

impl Search<'_> {
    fn get(&mut self, what: Reference) -> Result<Result<Object, Status>, Hold> {
        self.get_since(self.since, what)
    }

    /// Returns an object as read at `at` or later.
    fn get_since(&mut self, at: Time, what: Reference) -> Result<Result<Object, Status>, Hold> {
        self.host.look_up(what, at, self.out).ok_or(Hold::Waits(HEAR))
    }

    /// Validates an inline `hostPath` or `csi` volume.
    fn own(&mut self, volume: &Value) -> Result<Option<(Str, Str)>, Hold> {
        let name = volume.at("name").text();
        let path = volume.at_path(&["hostPath", "path"]).text();
        if !path.is_empty() {
            let kind = volume.at_path(&["hostPath", "type"]).text();
            return match self.check(path, kind) {
                Ok(()) => Ok(None),
                Err(why) => Err(failed(name, format!("hostPath type check failed: {path} {why}"))),
            };
        }
        let driver = volume.at_path(&["csi", "driver"]).text();
        if driver.is_empty() {
            return Ok(None);
        }
        if !self.has_driver(driver) {
            return Err(failed(
                name,
                format!(
                    "kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name \
                     {driver} not found in the list of registered CSI drivers"
                ),
            ));
        }
        let known = self.get((Resource::CSIDRIVERS, Key::new("", driver)))?;
        let known = known.map(|driver| driver.to_value()).unwrap_or_default();
        let modes = known.at_path(&["spec", "volumeLifecycleModes"]).items();
        if !modes.iter().any(|mode| mode.text() == "Ephemeral") {
            let modes: Vec<String> = modes.iter().map(Value::to_json).collect();
            return Err(failed(
                name,
                format!(
                    "kubernetes.io/csi: mounter.SetUpAt failed to check volume lifecycle mode: volume \
                     mode \"Ephemeral\" not supported by driver {driver} (only supports [{}])",
                    modes.join(" ")
                ),
            ));
        }
        Ok(None)
    }

    /// Checks that a host path has the given `hostPath.type`. Models hostPathTypeChecker.
    fn check(&mut self, path: &str, kind: &str) -> Result<(), &'static str> {
        if !matches!(kind, "Directory" | "File" | "Socket" | "CharDevice" | "BlockDevice") {
            return Ok(());
        }
        let disks = &mut self.host.runtime.disks;
        disks.open_machine(self.out.now());
        let entry = disks.get(MACHINE).and_then(|disk| disk.entry(path.trim_matches('/')));
        match (kind, entry.map(|entry| entry.is_folder())) {
            ("Directory", Some(true)) | ("File", Some(false)) => Ok(()),
            ("Directory", _) => Err("is not a directory"),
            ("File", _) => Err("is not a file"),
            ("Socket", _) => Err("is not a socket file"),
            ("CharDevice", _) => Err("is not a character device"),
            _ => Err("is not a block device"),
        }
    }

    fn has_driver(&self, name: &str) -> bool {
        self.host.runtime.drivers.iter().any(|driver| driver.name == name)
    }

    /// Returns the PersistentVolume bound to a claim.
    fn claimed(&mut self, key: &Key) -> Result<Object, Hold> {
        let problem = |why: String| Hold::Fails(format!("error processing PVC {key}: {why}"));
        let claim =
            self.get((Resource::PERSISTENTVOLUMECLAIMS, key.clone()))?.map_err(|status| {
                problem(format!("failed to fetch PVC from API server: {}", status.message))
            })?;
        if claim.meta().is_deleting()
            && !claim.meta().finalizers.iter().any(|it| it.contains("pvc-"))
        {
            return Err(problem("can't use PVC because it is being deleted".to_owned()));
        }
        let value = claim.to_value();
        let name = value.at_path(&["spec", "volumeName"]).text();
        if value.at_path(&["status", "phase"]).text() != "Bound" || name.is_empty() {
            return Err(problem("PVC is not bound".to_owned()));
        }
        let volume = self.get((Resource::PERSISTENTVOLUMES, Key::new("", name)))?;
        volume.map_err(|status| {
            problem(format!("failed to fetch PV {name} from API server: {}", status.message))
        })
    }

    /// Returns the disk and the directory on it that back a PersistentVolume.
    fn place(&mut self, volume: &Object, disks: &mut Vec<Str>) -> Result<Option<(Str, Str)>, Hold> {
        let (name, value) = (volume.name(), volume.to_value());
        let spec = value.at("spec");
        let (path, local) =
            (spec.at_path(&["hostPath", "path"]).text(), spec.at_path(&["local", "path"]).text());
        if !local.is_empty() && self.check(local, "Directory").is_err() {
            return Err(Hold::Fails(format!(
                "MountVolume.NewMounter initialization failed for volume \"{name}\" : path \
                 \"{local}\" does not exist"
            )));
        }
        if !path.is_empty() || !local.is_empty() {
            if let Err(why) = self.check(path, spec.at_path(&["hostPath", "type"]).text()) {
                return Err(failed(name, format!("hostPath type check failed: {path} {why}")));
            }
            let path = if path.is_empty() { local } else { path };
            return Ok(Some((Str::new_static(MACHINE), path.trim_matches('/').into())));
        }
        if !spec.at("csi").is_null() {
            self.disk((name, spec.at("csi")), disks)?;
        }
        let disk = match spec.at("nfs") {
            Value::Null => orrery_workload::disk_of_volume(name).into(),
            nfs => format!("pv:{}:{}", nfs.at("server").text(), nfs.at("path").text()),
        };
        Ok(Some((disk.into(), Str::default())))
    }

    /// Checks that a CSI volume can be mounted: it must be attached and listed in the node's
    /// `volumesInUse`.
    fn disk(&mut self, (name, csi): (&str, &Value), disks: &mut Vec<Str>) -> Result<(), Hold> {
        let driver = csi.at("driver").text();
        let known = self.get((Resource::CSIDRIVERS, Key::new("", driver)))?;
        let known = known.map(|driver| driver.to_value()).unwrap_or_default();
        if known.at_path(&["spec", "attachRequired"]).as_bool() != Some(false) {
            let unique = volumes::unique_name(csi);
            if !disks.contains(&unique) {
                disks.push(unique.clone());
                self.host.has_other_disks = true;
            }
            let attachment = volumes::attachment_name(csi, &self.host.config.name);
            let key = Key::new("", &attachment);
            // The attachment state must be fresh.
            let now = before(self.out.now(), LOOK);
            let attachment = self.get_since(now, (Resource::VOLUMEATTACHMENTS, key))?;
            let is_attached = attachment.is_ok_and(|attachment| {
                attachment.to_value().at_path(&["status", "attached"]).as_bool() == Some(true)
            });
            if !is_attached || !self.host.runtime.in_use.contains(&unique) {
                return Err(Hold::Waits(LOOK));
            }
        }
        if !self.has_driver(driver) {
            return Err(Hold::Fails(format!(
                "MountVolume.MountDevice failed for volume \"{name}\" : kubernetes.io/csi: \
                 attacher.MountDevice failed to create newCsiDriverClient: driver name {driver} not \
                 found in the list of registered CSI drivers"
            )));
        }
        Ok(())
    }
}
