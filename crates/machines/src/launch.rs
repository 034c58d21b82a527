//! How a program of the control plane is started: from a static pod, or from a unit of systemd.

use super::components::{self, Flag};
use super::manifest;
use super::systemd::Units;
use super::text_of;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Typed, Value};
use orrery_kubelet::workload::words;
use orrery_programs::files::Files;
use orrery_sim::SharedSort;

/// The programs of the control plane.
pub const PROGRAMS: [&str; 4] =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/// How a program is started.
#[derive(Clone, Debug)]
pub struct Launch {
    /// The file that says so.
    pub file: String,
    /// Its pod. A service is taken for a pod that sees all files of its machine, and runs
    /// as its `User`, or as -1 if there is none of that name.
    pub pod: Typed<Pod>,
}

impl Launch {
    /// How a machine with this folder of static pods starts a program, if it does.
    pub fn of(name: &str, folder: &str, units: &Units, files: &dyn Files) -> Option<Self> {
        if let Some((file, command)) = units.command(name, files) {
            let user = units.user(name, files).map_or(-1, i64::from);
            return Some(Self { file: file.into(), pod: as_pod(name, command, user)? });
        }
        let mut texts = manifest::texts(folder, files);
        // Reading takes its time, and mostly the file is called as its pod is.
        texts.shared_sort_by_key(|(file, ..)| !file.starts_with(name));
        texts.into_iter().find_map(|(file, text, _)| {
            let pod = manifest::read(&text).ok().filter(|pod| pod.name() == name)?;
            Some(Self { file: format!("{folder}/{file}"), pod })
        })
    }

    /// Its flags.
    pub fn flags(&self) -> Vec<Flag> {
        let container = self.pod.spec.containers.first();
        container.map(|it| components::flags(&words(it, &[]))).unwrap_or_default()
    }

    /// The text of its file with a flag set, in a line like that of its first flag.
    pub fn with_flag(&self, name: &str, value: &str, files: &dyn Files) -> String {
        let (text, flag) = (text_of(&self.file, files).unwrap_or_default(), format!("--{name}="));
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let own = lines.iter().position(|line| line.contains(&flag));
        if let Some(at) = own.or_else(|| lines.iter().position(|line| line.contains(" --"))) {
            let start = lines[at].split("--").next().unwrap_or_default();
            let end = if lines[at].ends_with('\\') { " \\" } else { "" };
            let line = format!("{start}{flag}{value}{end}");
            lines.splice(at..at + usize::from(own.is_some()), [line]);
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
