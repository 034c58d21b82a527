//! systemd unit files: loads units and drop-ins, and resolves their command lines.
//!
//! Models systemd.service(5) and systemd.exec(5) for `ExecStart`, `Environment` and
//! `EnvironmentFile`. systemd reads units at boot and on `daemon-reload`, and environment files at
//! every start.

use std::sync::Arc;

use super::tools::Unit;
use super::{DiskBuilder, MachineInfo, manifest, read_text};
use orrery_api::Str;
use orrery_sim::VecMap;
use orrery_userland::files::{Entry, FileKind, Files, lookup_id, read_link};
use orrery_userland::split_args;

/// The unit search path, highest precedence first.
const UNIT_DIRS: [&str; 2] = ["/etc/systemd/system", "/usr/lib/systemd/system"];
/// Maximum number of arguments in a command.
const ARGS_MAX: usize = 1000;

/// The loaded services: for each, the path and text of its unit file and drop-ins.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct UnitFiles(Arc<VecMap<Str, Vec<(Str, Str)>>>);

impl UnitFiles {
    /// Loads all service units from disk.
    pub fn read(files: &dyn Files) -> Self {
        let list_dir = |dir: String| {
            let all = manifest::read_text_files(&dir, files).into_iter();
            all.map(move |(name, text, _)| {
                (name.clone(), (Str::from(format!("{dir}/{name}")), text))
            })
        };
        let list_merged = |subdir: &str| -> VecMap<Str, (Str, Str)> {
            UNIT_DIRS.iter().rev().flat_map(|dir| list_dir(format!("{dir}{subdir}"))).collect()
        };
        let unit = |(file, unit_file): (Str, (Str, Str))| {
            let name = Str::from(file.strip_suffix(".service")?);
            let drop_ins = list_merged(&format!("/{file}.d"))
                .into_values()
                .filter(|(path, _)| path.ends_with(".conf"));
            Some((name, std::iter::once(unit_file).chain(drop_ins).collect()))
        };
        Self(Arc::new(list_merged("").into_iter().filter_map(unit).collect()))
    }

    /// Returns the path and text of a service's unit file and drop-ins.
    pub fn files(&self, name: &str) -> &[(Str, Str)] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the UID of a service's `User`, or `None` if that user does not exist.
    pub fn user(&self, name: &str, files: &dyn Files) -> Option<u32> {
        let lines = self.files(name).iter().flat_map(|(_, text)| text.lines());
        let user = lines.rev().find_map(|line| line.trim().strip_prefix("User=")).unwrap_or("root");
        lookup_id(&read_text("/etc/passwd", files).unwrap_or_default(), user)
    }

    /// Returns the file with the effective `ExecStart`, and its arguments with variables expanded.
    pub fn command(&self, name: &str, files: &dyn Files) -> Option<(Str, Vec<Str>)> {
        let mut variables = VecMap::new();
        let mut start = None;
        let mut assign = |line: &str| {
            if let Some((name, value)) = line.trim().trim_matches('"').split_once('=') {
                variables.insert(name.to_owned(), value.trim_matches(['"', '\'']).to_owned());
            }
        };
        for (path, text) in self.files(name) {
            for line in text.replace("\\\n", " ").lines() {
                match line.trim().split_once('=') {
                    Some(("Environment", value)) => assign(value),
                    Some(("EnvironmentFile", file)) => {
                        read_text(file.trim_start_matches('-'), files)
                            .unwrap_or_default()
                            .lines()
                            .for_each(&mut assign);
                    }
                    Some(("ExecStart", command)) => {
                        start = Some((path.clone(), split_args(command)))
                    }
                    _ => {}
                }
            }
        }
        let expand = |arg: Str| match arg.strip_prefix('$') {
            Some(name) => {
                variables.get(name.trim_matches(['{', '}'])).map(split_args).unwrap_or_default()
            }
            None => vec![arg],
        };
        start.map(|(path, args)| (path, args.into_iter().flat_map(expand).take(ARGS_MAX).collect()))
    }
}

/// Returns the path of the symlink that makes a service start at boot.
pub fn enabling_link(name: &str) -> String {
    format!("{}/multi-user.target.wants/{name}.service", UNIT_DIRS[0])
}

/// Returns the path at which a symlink to `/dev/null` masks a service.
pub fn masking_link(name: &str) -> String {
    format!("{}/{name}.service", UNIT_DIRS[0])
}

/// Returns the path of a service's unit file.
pub fn unit_path(unit: Unit) -> String {
    let dir = UNIT_DIRS[usize::from(!matches!(unit, Unit::ControlPlane(_)))];
    format!("{dir}/{}.service", unit.name())
}

pub fn symlink(target: &str) -> Entry {
    Entry { kind: FileKind::Link(target.into()), ..Entry::text("") }.with_mode(0o777)
}

/// Returns `enabled`, `disabled` or `masked`.
pub fn unit_file_state(name: &str, files: &dyn Files) -> &'static str {
    match read_link(files, &masking_link(name)) {
        Some(target) if target == "/dev/null" => "masked",
        _ if read_link(files, &enabling_link(name)).is_some() => "enabled",
        _ => "disabled",
    }
}

/// Enables the services of a new machine.
pub(super) fn enable_services(info: &MachineInfo, disk: &mut DiskBuilder) {
    let units: Vec<Unit> = match info.is_manual_master() {
        true => super::launch::COMPONENTS.map(Unit::ControlPlane).to_vec(),
        false => Unit::for_runtime(info.runtime).chain([Unit::Kubelet]).collect(),
    };
    for unit in units {
        disk.put(&enabling_link(unit.name()), symlink(&unit_path(unit)));
    }
}

/// systemd's error for a service whose user does not exist.
pub const UNKNOWN_USER_ERROR: &str = "Failed to determine user credentials: No such process";

/// Returns systemd's error if `command` does not run the executable at `installed`.
pub fn exec_error(command: &[Str], installed: &str) -> Option<String> {
    let program = command.first().map_or("", Str::as_str);
    (program != installed)
        .then(|| format!("Failed to locate executable {program}: No such file or directory"))
}

/// Installs the control plane "the hard way": as systemd services with kubeadm's flags.
pub(super) fn install(info: &MachineInfo, disk: &mut DiskBuilder) {
    let member = |(name, ip): &(Str, Str)| format!("{name}=https://{ip}:2380");
    let members = info.masters.iter().map(member).collect::<Vec<_>>().join(",");
    for (name, text) in super::manifests(info) {
        let flags = text.lines().filter_map(|line| line.trim().strip_prefix("- --"));
        let line = |flag: &str| match flag.split('=').next() {
            Some("initial-cluster") => {
                format!(" \\\n  --initial-cluster {members} \\\n  --initial-cluster-state new")
            }
            Some("initial-cluster-state") => String::new(),
            _ => format!(" \\\n  --{flag}"),
        };
        let unit = format!(
            "[Unit]\nDescription={name}\n\n[Service]\nExecStart=/usr/local/bin/{name}{}\n\
             Restart=on-failure\nRestartSec=10\n\n[Install]\nWantedBy=multi-user.target\n",
            flags.map(line).collect::<String>()
        );
        disk.text(&format!("{}/{name}.service", UNIT_DIRS[0]), 0o644, unit);
    }
}
