//! The mount table of a container, as `mount` and `/proc/mounts` show it.

use super::launch::{done, not_simulated};
use super::view::View;
use orrery_userland::ProgramState;

/// The files that hold the table.
pub(crate) const TABLES: [&str; 3] = ["/proc/1/mounts", "/proc/mounts", "/proc/self/mounts"];
/// The files that the runtime mounts from the node.
const FILES: [&str; 4] =
    ["/etc/hosts", "/dev/termination-log", "/etc/hostname", "/etc/resolv.conf"];

/// Returns the device, path, type and options of each mount.
fn all<'a>(view: &'a View<'_>) -> Vec<[&'a str; 4]> {
    let config = &view.container().config;
    let access = |is_read_only| if is_read_only { "ro,relatime" } else { "rw,relatime" };
    let mut all = vec![
        ["overlay", "/", "overlay", access(config.is_read_only)],
        ["proc", "/proc", "proc", "rw,nosuid,nodev,noexec,relatime"],
        ["tmpfs", "/dev", "tmpfs", "rw,nosuid,size=65536k,mode=755"],
        ["sysfs", "/sys", "sysfs", "ro,nosuid,nodev,noexec,relatime"],
        ["cgroup", "/sys/fs/cgroup", "cgroup2", "ro,nosuid,nodev,noexec,relatime"],
    ];
    all.extend(FILES.map(|path| ["/dev/sda1", path, "ext4", access(false)]));
    for mount in &config.mounts {
        let is_memory = view.disks.get(&mount.disk).is_some_and(|disk| disk.is_memory);
        let (device, kind) = if is_memory { ("tmpfs", "tmpfs") } else { ("/dev/sda1", "ext4") };
        all.push([device, &mount.at, kind, access(mount.is_read_only)]);
    }
    all
}

/// Returns the content of `/proc/mounts`.
pub(crate) fn table(view: &View<'_>) -> String {
    all(view).iter().map(|fields| fields.join(" ") + " 0 0\n").collect()
}

/// Runs `mount [-t TYPES]`, which lists the mounts.
pub(crate) fn list(view: &View<'_>, args: &[&str]) -> ProgramState {
    let types = match args {
        [] => None,
        ["-t", types] => Some(types),
        _ => return not_simulated("mount with arguments"),
    };
    let mut out = String::new();
    for [device, path, kind, options] in all(view) {
        if types.is_none_or(|types| types.split(',').any(|wanted| wanted == kind)) {
            out += &format!("{device} on {path} type {kind} ({options})\n");
        }
    }
    done(0, out)
}
