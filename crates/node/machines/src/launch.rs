//! Launch configuration of control plane components: a static pod manifest or a systemd unit.

use super::components::{self, Flag, values};
use super::manifest;
use super::systemd::UnitFiles;
use super::{MachineInfo, read_text};
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Typed, Value};
use orrery_images::argv;
use orrery_userland::files::Files;

/// The control plane components.
pub const COMPONENTS: [&str; 4] =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/// The launch configuration of a component.
#[derive(Clone, Debug)]
pub struct LaunchConfig {
    /// The path of the manifest or unit file.
    pub file: String,
    /// The pod. A systemd service is represented as a pod that mounts the host's root directory and
    /// runs as the unit's `User`, or as -1 if that user does not exist.
    pub pod: Typed<Pod>,
}

impl LaunchConfig {
    /// Finds a component's systemd unit, or else its manifest in the static pod directory `dir`.
    pub fn find(name: &str, dir: &str, units: &UnitFiles, files: &dyn Files) -> Option<Self> {
        if let Some((file, command)) = units.command(name, files) {
            let user = units.user(name, files).map_or(-1, i64::from);
            return Some(Self { file: file.into(), pod: as_pod(name, command, user)? });
        }
        // The last of several files counts. Parsing is slow, so only those with the name are tried.
        let texts = manifest::read_text_files(dir, files).into_iter().rev();
        texts.filter(|(_, text, _)| text.contains(name)).find_map(|(file, text, _)| {
            let pod = manifest::parse(&text).ok().filter(|pod| pod.name() == name)?;
            Some(Self { file: format!("{dir}/{file}"), pod })
        })
    }

    /// Returns the component's command-line flags.
    pub fn flags(&self) -> Vec<Flag> {
        let container = self.pod.spec.containers.first();
        container.map(|it| components::parse_flags(&argv(it, &[]))).unwrap_or_default()
    }

    /// Returns the flags of component `name` that differ from kubeadm's and have no effect.
    pub fn unsimulated_flags(&self, name: &str, info: &MachineInfo) -> Vec<String> {
        let usual =
            super::manifests(&info.without_extra_args()).into_iter().find(|(it, _)| *it == name);
        let usual = usual.map(|(_, text)| text.to_string()).unwrap_or_default();
        let flags = self.flags().into_iter().filter(|it| !values::has_effect(it));
        let texts =
            flags.map(|it| format!("--{}={}", it.name, it.value).trim_end_matches('=').to_owned());
        texts.filter(|text| !usual.contains(text)).collect()
    }

    /// Returns the file's text with a flag set. A new flag's line is formatted like the first
    /// flag's.
    pub fn with_flag(&self, name: &str, value: &str, files: &dyn Files) -> String {
        let text = read_text(&self.file, files).unwrap_or_default();
        let flag = format!("--{name}=");
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let existing = lines.iter().position(|line| line.contains(&flag));
        if let Some(at) = existing.or_else(|| lines.iter().position(|line| line.contains(" --"))) {
            let start = lines[at].split("--").next().unwrap_or_default();
            let end = if lines[at].ends_with('\\') { " \\" } else { "" };
            let line = format!("{start}{flag}{value}{end}");
            lines.splice(at..at + usize::from(existing.is_some()), [line]);
        }
        lines.join("\n") + "\n"
    }
}

fn as_pod(name: &str, command: Vec<Str>, user: i64) -> Option<Typed<Pod>> {
    let mount = Value::map([("mountPath", "/".into()), ("name", "all".into())]);
    let volume =
        Value::map([("hostPath", Value::map([("path", "/".into())])), ("name", "all".into())]);
    let container = Value::map([
        ("command", command.into_iter().map(Value::Str).collect()),
        ("name", name.into()),
        ("securityContext", Value::map([("runAsGroup", user.into()), ("runAsUser", user.into())])),
        ("volumeMounts", vec![mount].into()),
    ]);
    let spec =
        Value::map([("containers", vec![container].into()), ("volumes", vec![volume].into())]);
    Object::load(Resource::PODS, &Value::map([("spec", spec)])).typed()
}
