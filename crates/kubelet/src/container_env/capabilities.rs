//! Linux capabilities of a container's processes.
//!
//! Models containerd's default set, and how Linux shows capabilities in `/proc`.

use orrery_api::{Str, Value};
use orrery_userland::ProcessEnv;

/// The commonly added or dropped capabilities, with their bit numbers.
const NAMES: [(&str, u32); 22] = [
    ("AUDIT_WRITE", 29),
    ("CHOWN", 0),
    ("DAC_OVERRIDE", 1),
    ("DAC_READ_SEARCH", 2),
    ("FOWNER", 3),
    ("FSETID", 4),
    ("IPC_LOCK", 14),
    ("KILL", 5),
    ("MKNOD", 27),
    ("NET_ADMIN", 12),
    ("NET_BIND_SERVICE", 10),
    ("NET_RAW", 13),
    ("SETFCAP", 31),
    ("SETGID", 6),
    ("SETPCAP", 8),
    ("SETUID", 7),
    ("SYS_ADMIN", 21),
    ("SYS_CHROOT", 18),
    ("SYS_MODULE", 16),
    ("SYS_PTRACE", 19),
    ("SYS_RESOURCE", 24),
    ("SYS_TIME", 25),
];
/// containerd's default capability set.
const DEFAULT: u64 = 0xa804_25fb;
/// The set of all capabilities.
const ALL: u64 = 0x01ff_ffff_ffff;

/// Returns the bounding set of a container with these settings.
pub(super) fn bounding_set(capabilities: &Value, is_privileged: bool) -> u64 {
    let bits = |list: &str| {
        let names = capabilities.at(list).items().iter().map(|name| name.text());
        let bit = |name: &str| {
            let name = name.strip_prefix("CAP_").unwrap_or(name);
            let known = NAMES.binary_search_by(|(known, _)| known.cmp(&name)).ok();
            if name == "ALL" { ALL } else { known.map_or(0, |at| 1 << NAMES[at].1) }
        };
        names.fold(0, |all, name| all | bit(name))
    };
    if is_privileged { ALL } else { DEFAULT & !bits("drop") | bits("add") }
}

/// Returns the contents of `/proc/1/status` for a container with this bounding set.
pub(super) fn proc_status(bounding: u64, identity: &ProcessEnv) -> Str {
    // Non-root processes start with no effective capabilities.
    let active = if identity.uid == 0 { bounding } else { 0 };
    let ProcessEnv { uid: user, gid: group, groups, .. } = identity;
    let groups: String = groups.iter().map(|group| format!("{group} ")).collect();
    let ids = |id: u32| format!("{id}\t{id}\t{id}\t{id}");
    let (user, group) = (ids(*user), ids(*group));
    format!(
        "Umask:\t0022\nState:\tS (sleeping)\nTgid:\t1\nPid:\t1\nPPid:\t0\nUid:\t{user}\n\
         Gid:\t{group}\nGroups:\t{groups}\nCapInh:\t{:016x}\nCapPrm:\t{active:016x}\n\
         CapEff:\t{active:016x}\nCapBnd:\t{bounding:016x}\nCapAmb:\t{:016x}\n",
        0, 0
    )
    .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn capabilities_are_added_and_dropped() {
        let list = |names: &[&str]| names.iter().copied().map(Value::from).collect::<Value>();
        let effective = |drop: &[&str], add: &[&str], user| {
            let settings = Value::map([("drop", list(drop)), ("add", list(add))]);
            let text = proc_status(
                bounding_set(&settings, false),
                &ProcessEnv { uid: user, ..ProcessEnv::default() },
            );
            let line = text.lines().find_map(|line| line.strip_prefix("CapEff:\t"));
            line.unwrap().trim_start_matches('0').to_owned()
        };
        assert!(NAMES.is_sorted());
        assert_eq!(effective(&[], &[], 0), "a80425fb");
        assert_eq!(effective(&[], &["NET_ADMIN"], 0), "a80435fb");
        assert_eq!(effective(&["ALL"], &["NET_BIND_SERVICE"], 0), "400");
        assert_eq!(effective(&[], &[], 1000), "");
    }
}
