//! Volume mounts: the disks behind a pod's volumes, and the files that the kubelet writes into
//! them.
//!
//! Models pkg/volume (configmap, secret, downwardapi, projected, emptydir).

use super::Around;
use crate::given::Given;
use crate::host::Host;
use crate::worker::{PodWorker, nth};
use orrery_api::{Quantity, Resource, Str, Value, token};
use orrery_programs::files::Entry;
use orrery_sim::Time;
use orrery_workload::{Disk, Disks, MACHINE, Mount, expanded};

/// Rewrites the pod's volumes whose sources have changed, skipping those not created yet. Returns
/// whether any changed.
pub fn refresh(worker: &PodWorker, host: &mut Host, now: Time) -> bool {
    let (pod, config) = (&worker.pod, host.config.clone());
    let services = Default::default();
    let given = Given { services, objects: worker.mounted(host) };
    let address = worker.report.status().pod_ip.clone();
    let container = nth(&pod.spec, 0);
    let started = now;
    let around = Around {
        pod,
        container,
        given: &given,
        address: &address,
        config: &config,
        locations: &[],
        started,
    };
    let mut is_new = false;
    for volume in pod.spec.volumes.iter() {
        let (id, _) = around.disk(volume);
        let Some(disk) = host.runtime.disks.get(&id) else { continue };
        let Some((texts, mode)) = around.texts(volume) else { continue };
        if !disk.has_texts(&texts) {
            is_new = true;
            host.runtime.disks.put(id, Disk::of_texts(&texts, mode, now));
        }
    }
    is_new
}

impl Around<'_> {
    /// Returns the disk that backs a volume, and the directory on it.
    pub(super) fn disk(&self, volume: &Value) -> (Str, Str) {
        let name = volume.at("name").text();
        if let Some(place) = self.locations.iter().find(|place| place.volume == name) {
            return (place.disk.clone(), place.part.clone());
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
            let ((mut id, folder), texts) = (self.disk(volume), self.texts(volume));
            let part = format!("{folder}/{}", part.trim_matches('/')).trim_matches('/').to_owned();
            let is_written = texts.is_some();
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
                let disk = match texts {
                    Some((texts, mode)) => Disk::of_texts(&texts, mode, self.started),
                    None => self.empty(volume),
                };
                disks.put(id.clone(), disk);
            }
            let is_there = disks.get(&id).is_some_and(|disk| disk.entry(&part).is_some());
            if let Some(disk) = disks.get_mut(&id).filter(|_| !is_there) {
                let is_file = volume.at_path(&["hostPath", "type"]).text() == "FileOrCreate";
                let ends = part.match_indices('/').map(|(at, _)| at).chain([part.len()]);
                for end in ends.filter(|end| *end > 0) {
                    if disk.entry(&part[..end]).is_none() {
                        let is_file = is_file && end == part.len();
                        let made = if is_file { Entry::text("") } else { Entry::folder() };
                        // This fails only on a full disk, which leaves the path missing.
                        _ = disk.put(&part[..end], Entry { changed: self.started, ..made });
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
    fn empty(&self, volume: &Value) -> Disk {
        let group = self.pod.spec.other("securityContext").and_then(|it| it.at("fsGroup").as_int());
        let group = group.and_then(|group| u32::try_from(group).ok());
        let mode = if group.is_some() { 0o2777 } else { 0o777 };
        let scratch = volume.at("emptyDir");
        let limit = Quantity::parse(scratch.at("sizeLimit").text()).map(Quantity::value);
        let mut disk = Disk::new(mode, group.unwrap_or(0), self.started);
        disk.limit = limit.and_then(|limit| u64::try_from(limit).ok()).filter(|limit| *limit > 0);
        disk.is_memory = scratch.at("medium").text() == "Memory";
        disk
    }

    /// Returns the files that the kubelet writes into a volume and their mode, or `None` for other
    /// volume types.
    fn texts(&self, volume: &Value) -> Option<(Vec<(String, Str)>, u16)> {
        let mut all = Vec::new();
        for kind in ["configMap", "secret", "downwardAPI", "projected"] {
            let source = volume.at(kind);
            if !source.is_null() {
                all.extend(self.texts_of(kind, source));
                for part in source.at("sources").items() {
                    for kind in ["configMap", "secret", "downwardAPI", "serviceAccountToken"] {
                        if !part.at(kind).is_null() {
                            all.extend(self.texts_of(kind, part.at(kind)));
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

    fn texts_of(&self, kind: &str, source: &Value) -> Vec<(String, Str)> {
        match kind {
            "configMap" => picked(self.data(Resource::CONFIGMAPS, source.at("name")), source),
            "secret" => {
                let name = source.at("secretName");
                let name = if name.is_null() { source.at("name") } else { name };
                picked(self.data(Resource::SECRETS, name), source)
            }
            "downwardAPI" => {
                let item = |item: &Value| (item.at("path").text().to_owned(), self.downward(item));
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

/// Selects a volume's files from an object's data: those in `items`, or all.
fn picked(data: Vec<(String, Str)>, source: &Value) -> Vec<(String, Str)> {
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
