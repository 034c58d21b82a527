//! The kernel state that a node needs: swap, modules and parameters.
//!
//! Models the files under /proc that hold it, and the systemd units that set it at boot from
//! /etc/fstab, /etc/modules-load.d and /etc/sysctl.d.

use super::tools::Effect;
use super::{DiskBuilder, MachineInfo, manifest, read_text};
use orrery_api::{Str, Value};
use orrery_sim::VecMap;
use orrery_userland::files::{Entry, Files};

pub const FSTAB: &str = "/etc/fstab";
pub const SWAPS: &str = "/proc/swaps";
pub const MODULES: &str = "/proc/modules";
/// The swap partition of an unprepared machine.
pub const SWAP_DEVICE: &str = "/dev/sda2";
/// The size of that partition in KiB.
pub const SWAP_SIZE: u64 = 2_097_148;
/// The directory of the parameters that exist only while `br_netfilter` is loaded.
const BRIDGE_DIR: &str = "/proc/sys/net/bridge";
const BRIDGE_PARAMETERS: &str = "net.bridge.bridge-nf-call-arptables=1 \
    net.bridge.bridge-nf-call-ip6tables=1 net.bridge.bridge-nf-call-iptables=1";
/// The other parameters, with their values at boot.
const PARAMETERS: &str = "fs.inotify.max_user_instances=128 fs.inotify.max_user_watches=29677 \
    kernel.panic=0 kernel.panic_on_oops=0 net.core.somaxconn=4096 net.ipv4.conf.all.rp_filter=0 \
    net.ipv4.ip_forward=0 net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.all.forwarding=0 \
    net.ipv6.conf.default.disable_ipv6=0 net.ipv6.conf.default.forwarding=0 \
    vm.max_map_count=65530 vm.overcommit_memory=0 vm.panic_on_oom=0 vm.swappiness=60";
/// The modules that can be loaded, with their sizes.
const MODULE_SIZES: &str = "br_netfilter=36864 bridge=311296 ip_tables=36864 ip_vs=188416 \
    ip_vs_rr=16384 ip_vs_sh=16384 ip_vs_wrr=16384 ipip=20480 iptable_filter=16384 \
    iptable_nat=16384 nf_conntrack=188416 nf_nat=57344 nf_tables=303104 overlay=163840 \
    vxlan=106496";
/// The modules of a prepared machine.
const PREPARED_MODULES: &str = "overlay\nbr_netfilter\n";
const PREPARED_PARAMETERS: &str = "net.bridge.bridge-nf-call-iptables = 1\n\
    net.bridge.bridge-nf-call-ip6tables = 1\nnet.ipv4.ip_forward = 1\n";

fn pairs(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split(' ').filter_map(|it| it.split_once('='))
}

/// Returns the lines of a configuration file that are neither blank nor comments.
fn active_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with(['#', ';']))
}

/// Returns the keys and values of a file in sysctl.conf's format.
pub fn assignments(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let all = active_lines(text).filter_map(|line| line.split_once('='));
    all.map(|(key, value)| (key.trim().trim_start_matches('-'), value.trim()))
}

/// Returns the names of all simulated parameters.
pub fn parameters() -> impl Iterator<Item = &'static str> {
    pairs(BRIDGE_PARAMETERS).chain(pairs(PARAMETERS)).map(|(key, _)| key)
}

/// Returns the file of a parameter such as `net.ipv4.ip_forward`.
pub fn parameter_path(key: &str) -> String {
    format!("/proc/sys/{}", key.replace('.', "/"))
}

/// Returns a parameter's value; `None` if it does not exist.
pub fn parameter(key: &str, files: &dyn Files) -> Option<Str> {
    read_text(&parameter_path(key), files).map(|text| text.trim().into())
}

/// Returns the write that sets a parameter.
pub fn set_parameter(key: &str, value: &str) -> Effect {
    write(&parameter_path(key), format!("{value}\n"))
}

fn write(path: &str, text: String) -> Effect {
    Effect::Put(path.into(), Entry::text(text))
}

/// Returns the paths and texts of the files that `sysctl --system` reads, in its order.
pub fn parameter_files(files: &dyn Files) -> Vec<(String, Str)> {
    let mut all = VecMap::new();
    for dir in ["/usr/lib/sysctl.d", "/etc/sysctl.d"] {
        for (name, text, _) in manifest::read_text_files(dir, files) {
            all.insert(name.clone(), (format!("{dir}/{name}"), text));
        }
    }
    let main = read_text("/etc/sysctl.conf", files).map(|it| ("/etc/sysctl.conf".to_owned(), it));
    all.into_values().filter(|(path, _)| path.ends_with(".conf")).chain(main).collect()
}

/// Returns the size of a module; `None` if it is not simulated.
pub fn module_size(name: &str) -> Option<&'static str> {
    pairs(MODULE_SIZES).find(|(known, _)| *known == name).map(|(_, size)| size)
}

/// Returns the names of the loaded modules, newest first.
pub fn modules(files: &dyn Files) -> Vec<Str> {
    let text = read_text(MODULES, files).unwrap_or_default();
    text.lines().filter_map(|line| line.split(' ').next()).map(Str::from).collect()
}

/// Returns the writes that change the loaded modules from `old` to `new`.
pub fn set_modules(old: &[Str], new: &[Str]) -> Vec<Effect> {
    let line = |name: &Str| Some(format!("{name} {} 0 - Live 0x0\n", module_size(name)?));
    let mut effects = vec![write(MODULES, new.iter().filter_map(line).collect())];
    match [old, new].map(|all| all.iter().any(|name| name == "br_netfilter")) {
        [false, true] => {
            effects.extend(pairs(BRIDGE_PARAMETERS).map(|(key, value)| set_parameter(key, value)));
        }
        [_, false] => effects.push(Effect::Remove(BRIDGE_DIR.to_owned())),
        [true, true] => {}
    }
    effects
}

/// Adds a module to the list of loaded ones, unless it is there.
pub fn load(name: &str, loaded: &mut Vec<Str>) {
    let name = Str::from(name.replace('-', "_"));
    if !loaded.contains(&name) {
        loaded.insert(0, name);
    }
}

/// Returns whether swap is in use.
pub fn has_swap(files: &dyn Files) -> bool {
    read_text(SWAPS, files).is_some_and(|text| text.lines().count() > 1)
}

/// Returns the kubelet's error if swap is in use and its configuration does not allow that.
pub fn swap_error(kubelet_config: &Value, files: &dyn Files) -> Option<String> {
    let text = "running with swap on is not supported, please disable swap or set --fail-swap-on \
                flag to false";
    (has_swap(files) && kubelet_config.at("failSwapOn").as_bool() != Some(false))
        .then(|| text.to_owned())
}

/// Returns whether /etc/fstab has a swap entry that is mounted at boot.
pub fn has_swap_entry(files: &dyn Files) -> bool {
    let is_swap =
        |line: &str| line.split_whitespace().nth(2) == Some("swap") && !line.contains("noauto");
    active_lines(&read_text(FSTAB, files).unwrap_or_default()).any(is_swap)
}

/// Returns the write that turns swap on or off.
pub fn set_swap(is_on: bool) -> Effect {
    let mut text = "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n".to_owned();
    if is_on {
        text += &format!("{SWAP_DEVICE:<40}partition\t{SWAP_SIZE}\t\t0\t\t-2\n");
    }
    write(SWAPS, text)
}

/// Returns the writes that give a kernel its state at boot.
fn initial_state(has_swap: bool, modules: &str, settings: &str) -> Vec<Effect> {
    let mut loaded = Vec::new();
    active_lines(modules).for_each(|name| load(name, &mut loaded));
    let mut effects = set_modules(&[], &loaded);
    effects.push(set_swap(has_swap));
    let has_bridge = loaded.iter().any(|name| name == "br_netfilter");
    let exists = |key: &str| {
        parameters().any(|it| it == key) && (has_bridge || !key.starts_with("net.bridge."))
    };
    let all = pairs(PARAMETERS).chain(assignments(settings).filter(|(key, _)| exists(key)));
    effects.extend(all.map(|(key, value)| set_parameter(key, value)));
    effects
}

/// Returns the writes that reset the kernel's state to what the machine's files configure, and
/// drop what the pod network keeps in memory.
pub fn boot(files: &dyn Files) -> Vec<Effect> {
    let lists = manifest::read_text_files("/etc/modules-load.d", files).into_iter();
    let lists = lists.filter(|(name, ..)| name.ends_with(".conf")).map(|(_, text, _)| text);
    let modules: String =
        lists.chain(read_text("/etc/modules", files)).map(|text| format!("{text}\n")).collect();
    let settings: String =
        parameter_files(files).iter().map(|(_, text)| format!("{text}\n")).collect();
    let mut effects = initial_state(has_swap_entry(files), &modules, &settings);
    // /run is a tmpfs.
    effects.push(Effect::Remove(super::network::FLANNEL_SUBNET_FILE.into()));
    effects
}

/// Writes a new machine's kernel configuration and state.
pub(super) fn install(info: &MachineInfo, disk: &mut DiskBuilder) {
    let (modules, settings, comment) =
        if info.is_prepared { (PREPARED_MODULES, PREPARED_PARAMETERS, "#") } else { ("", "", "") };
    let fstab = format!(
        "# <file system> <mount point> <type> <options> <dump> <pass>\n\
         /dev/sda1 / ext4 errors=remount-ro 0 1\n{comment}{SWAP_DEVICE} none swap sw 0 0\n"
    );
    disk.text(FSTAB, 0o644, fstab);
    disk.text("/etc/sysctl.conf", 0o644, "#net.ipv4.ip_forward=1\n");
    for (dir, text) in [("/etc/modules-load.d", modules), ("/etc/sysctl.d", settings)] {
        disk.dir(dir, 0o755);
        if info.is_prepared {
            disk.text(&format!("{dir}/99-kubernetes-cri.conf"), 0o644, text);
        }
    }
    for effect in initial_state(!info.is_prepared, modules, settings) {
        if let Effect::Put(path, entry) = effect {
            disk.put(&path, entry);
        }
    }
}
