//! Volume mounts: the disks behind a pod's volumes, and the files that the kubelet writes into
//! them.
//!
//! Models pkg/volume (configmap, secret, downwardapi, projected, emptydir).

use super::ContainerEnvBuilder;
use crate::configmap_secret::ContainerInputs;
use crate::host::Host;
use crate::worker::{PodWorker, container_at};
use orrery_api::{Quantity, Resource, Str, Value, token};
use orrery_programs::files::Entry;
use orrery_sim::Time;
use orrery_workload::{Disk, Disks, MACHINE, Mount, expanded};

/// Rewrites the pod's volumes whose sources have changed, skipping those not created yet. Returns
/// whether any changed.
pub fn refresh(worker: &PodWorker, host: &mut Host, now: Time) -> bool {
    let (pod, config) = (&worker.pod, host.config.clone());
    let services = Default::default();
    let inputs = ContainerInputs {
        services,
        objects: worker.mounted_objects(host),
        root_ca: config.root_ca.clone(),
    };
    let address = worker.status_tracker.status().pod_ip.clone();
    let container = container_at(&pod.spec, 0);
    let started = now;
    let builder = ContainerEnvBuilder {
        pod,
        container,
        inputs: &inputs,
        address: &address,
        config: &config,
        locations: &[],
        started,
    };
    let mut has_changed = false;
    for volume in pod.spec.volumes.iter() {
        let (id, _) = builder.disk(volume);
        let Some(disk) = host.runtime.disks.get(&id) else { continue };
        let Some((files, mode)) = builder.files(volume) else { continue };
        if !disk.has_texts(&files) {
            has_changed = true;
            host.runtime.disks.put(id, written_disk(volume, &files, mode, now));
        }
    }
    has_changed
}

impl ContainerEnvBuilder<'_> {
    /// Returns the disk that backs a volume, and the directory on it.
    pub(super) fn disk(&self, volume: &Value) -> (Str, Str) {
        let name = volume.at("name").text();
        if let Some(location) = self.locations.iter().find(|location| location.volume == name) {
            return (location.disk.clone(), location.sub_path.clone());
        }
        match volume.at_path(&["hostPath", "path"]) {
            Value::Null => (format!("{}/{name}", self.pod.uid()).into(), Str::default()),
            path => (Str::new_static(MACHINE), path.text().trim_matches('/').into()),
        }
    }

    /// Returns the container's mounts, creating the disks that do not exist yet.
    pub(super) fn mounts(&self, env: &[(Str, Str)], disks: &mut Disks) -> Vec<Mount> {
        let mut all = Vec::new();
        for mount in self.container.volume_mounts.iter() {
            let name = mount.at("name").text();
            let mut volumes = self.pod.spec.volumes.iter();
            let Some(volume) = volumes.find(|volume| volume.at("name").text() == name) else {
                continue;
            };
            let part = match mount.at("subPath").text() {
                "" => expanded(mount.at("subPathExpr").text(), env),
                part => part.to_owned(),
            };
            let ((mut id, dir), files) = (self.disk(volume), self.files(volume));
            let part = format!("{dir}/{}", part.trim_matches('/')).trim_matches('/').to_owned();
            let is_written = files.is_some();
            // A `subPath` mount of a kubelet-written volume is not updated while the container
            // runs.
            let is_copy = is_written && !part.is_empty();
            if is_copy {
                id = format!("{id}@{}", self.container.name).into();
            }
            if id == MACHINE {
                disks.open_machine(self.started);
            }
            if is_copy || disks.get(&id).is_none() {
                let disk = match files {
                    Some((files, mode)) => written_disk(volume, &files, mode, self.started),
                    None => self.empty_disk(volume),
                };
                disks.put(id.clone(), disk);
            }
            let exists = disks.get(&id).is_some_and(|disk| disk.entry(&part).is_some());
            if let Some(disk) = disks.get_mut(&id).filter(|_| !exists) {
                let is_file = volume.at_path(&["hostPath", "type"]).text() == "FileOrCreate";
                let ends = part.match_indices('/').map(|(at, _)| at).chain([part.len()]);
                for end in ends.filter(|end| *end > 0) {
                    if disk.entry(&part[..end]).is_none() {
                        let is_file = is_file && end == part.len();
                        let created = if is_file { Entry::text("") } else { Entry::dir() };
                        // This fails only on a full disk, which leaves the path missing.
                        _ = disk.put(&part[..end], Entry { modified: self.started, ..created });
                    }
                }
            }
            let at = Str::from(mount.at("mountPath").text().trim_end_matches('/'));
            let sources = ["persistentVolumeClaim", "csi", "nfs"];
            let is_read_only = is_written
                || mount.at("readOnly").as_bool() == Some(true)
                || sources
                    .iter()
                    .any(|it| volume.at_path(&[it, "readOnly"]).as_bool() == Some(true));
            all.push(Mount { at, disk: id, part: part.into(), is_read_only });
        }
        all
    }

    /// Creates an empty, writable disk for a volume.
    fn empty_disk(&self, volume: &Value) -> Disk {
        let group = self.pod.spec.other("securityContext").and_then(|it| it.at("fsGroup").as_int());
        let group = group.and_then(|group| u32::try_from(group).ok());
        let mode = if group.is_some() { 0o2777 } else { 0o777 };
        let empty_dir = volume.at("emptyDir");
        let limit = Quantity::parse(empty_dir.at("sizeLimit").text()).map(Quantity::value);
        let mut disk = Disk::new(mode, group.unwrap_or(0), self.started);
        disk.limit = limit.and_then(|limit| u64::try_from(limit).ok()).filter(|limit| *limit > 0);
        disk.is_memory = empty_dir.at("medium").text() == "Memory";
        disk
    }

    /// Returns the files that the kubelet writes into a volume and their mode, or `None` for other
    /// volume types.
    fn files(&self, volume: &Value) -> Option<(Vec<(String, Str)>, u16)> {
        let mut all = Vec::new();
        for kind in ["configMap", "secret", "downwardAPI", "projected"] {
            let source = volume.at(kind);
            if !source.is_null() {
                all.extend(self.source_files(kind, source));
                for part in source.at("sources").items() {
                    for kind in ["configMap", "secret", "downwardAPI", "serviceAccountToken"] {
                        if !part.at(kind).is_null() {
                            all.extend(self.source_files(kind, part.at(kind)));
                        }
                    }
                }
                let mode =
                    source.at("defaultMode").as_int().and_then(|mode| u16::try_from(mode).ok());
                return Some((all, mode.unwrap_or(0o644)));
            }
        }
        None
    }

    fn source_files(&self, kind: &str, source: &Value) -> Vec<(String, Str)> {
        match kind {
            "configMap" => select_items(self.data(Resource::CONFIGMAPS, source.at("name")), source),
            "secret" => {
                let name = source.at("secretName");
                let name = if name.is_null() { source.at("name") } else { name };
                select_items(self.data(Resource::SECRETS, name), source)
            }
            "downwardAPI" => {
                let item =
                    |item: &Value| (item.at("path").text().to_owned(), self.downward_api(item));
                source.at("items").items().iter().map(item).collect()
            }
            "serviceAccountToken" => {
                let (pod, account) = (self.pod, self.pod.spec.service_account_name.as_str());
                let token = token::of_pod(
                    (pod.namespace(), account),
                    (pod.name(), pod.uid()),
                    self.started,
                );
                vec![(source.at("path").text().to_owned(), token.into())]
            }
            _ => Vec::new(),
        }
    }
}

/// Creates the disk of a volume that the kubelet writes. All but a ConfigMap's are a tmpfs.
fn written_disk(volume: &Value, files: &[(String, Str)], mode: u16, now: Time) -> Disk {
    let mut disk = Disk::of_texts(files, mode, now);
    disk.is_memory = volume.at("configMap").is_null();
    disk
}

/// Selects a volume's files from an object's data: those in `items`, or all.
fn select_items(data: Vec<(String, Str)>, source: &Value) -> Vec<(String, Str)> {
    let items = source.at("items").items();
    if items.is_empty() {
        return data;
    }
    let pick = |item: &Value| {
        let (_, text) = data.iter().find(|(name, _)| name == item.at("key").text())?;
        Some((item.at("path").text().to_owned(), text.clone()))
    };
    items.iter().filter_map(pick).collect()
}
