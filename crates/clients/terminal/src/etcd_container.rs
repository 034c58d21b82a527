//! The files of an etcd container, for etcdctl and etcdutl under `kubectl exec`.
//!
//! A container has files of its own, and shares with its machine those that it mounts.

use orrery_api::Value;
use orrery_cli_runtime::files::Files;
use orrery_manifest as manifest;

const MANIFEST: &str = "/etc/kubernetes/manifests/etcd.yaml";

/// Returns the path in the container and the path on the machine of each hostPath mount.
fn mounts(machine: &Files) -> Vec<(String, String)> {
    let documents = manifest::read(machine.get(MANIFEST).map_or("", |text| text)).0;
    let spec = documents.first().map_or(Value::null(), |it| it.value.at("spec"));
    let container = spec.at("containers").items().first().unwrap_or(Value::null());
    let mount = |mount: &Value| {
        let volume =
            spec.at("volumes").items().iter().find(|it| it.at("name") == mount.at("name"))?;
        let paths = [mount.at("mountPath"), volume.at_path(&["hostPath", "path"])];
        let [inside, outside] = paths.map(|path| path.text().trim_end_matches('/').to_owned());
        (!outside.is_empty()).then_some((inside, outside))
    };
    container.at("volumeMounts").items().iter().filter_map(mount).collect()
}

/// Copies the entries below the directory `from` to the directory `to`, and returns their paths.
fn copy(source: &Files, from: &str, target: &mut Files, to: &str) -> Vec<orrery_api::Str> {
    let copy_entry = |(path, entry): (orrery_api::Str, _)| {
        let rest = path.strip_prefix(from).filter(|rest| rest.starts_with('/'))?;
        target.insert_with_parents(&format!("{to}{rest}"), entry).ok().map(|()| path.clone())
    };
    source.all().filter_map(copy_entry).collect()
}

/// Returns the files that a container sees: its own and the mounted ones.
pub(crate) fn view(own: &Files, machine: &Files) -> Files {
    let mut all = own.clone();
    for (inside, outside) in mounts(machine) {
        _ = all.insert_with_parents(&inside, orrery_userland::files::Entry::dir());
        copy(machine, &outside, &mut all, &inside);
    }
    all
}

/// Moves the files that a container has written into a mount to its machine.
pub(crate) fn move_mounted(own: &mut Files, machine: &mut Files) {
    for (inside, outside) in mounts(machine) {
        copy(own, &inside, machine, &outside).iter().for_each(|path| own.remove_all(path));
    }
}
