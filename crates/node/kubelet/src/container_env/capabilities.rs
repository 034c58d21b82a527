//! Linux capabilities of a container's processes.
//!
//! Models containerd's default set, and how Linux shows capabilities in `/proc`.
//!
//! Dropping `CHOWN`, `DAC_OVERRIDE`, `FOWNER`, `SETUID`, `SETGID`, `NET_RAW` or `NET_BIND_SERVICE`
//! has its real effect. Ports below 1024 are privileged only on the host's network, as with
//! containerd 2.

use orrery_api::{Str, Value};
use orrery_userland::ProcessEnv;

/// The capabilities, in the order of their bits.
const NAMES: &str = "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP \
    LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE \
    SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME \
    SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG \
    WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE";
/// containerd's default capability set.
const DEFAULT: u64 = 0xa804_25fb;
/// The set of all capabilities.
const ALL: u64 = 0x01ff_ffff_ffff;

/// Returns the bounding set of a container with these settings.
pub(super) fn bounding_set(capabilities: &Value, is_privileged: bool) -> u64 {
    let names =
        |list: &str| capabilities.at(list).items().iter().map(|it| it.text().to_uppercase());
    let bits = |list: &str| {
        let bit = |name: String| {
            NAMES.split(' ').position(|known| known == name.strip_prefix("CAP_").unwrap_or(&name))
        };
        names(list).filter_map(bit).fold(0, |all, at| all | 1 << at)
    };
    let has_all = |list: &str| names(list).any(|name| name == "ALL");
    match (has_all("add"), has_all("drop")) {
        _ if is_privileged => ALL,
        (_, true) => bits("add") & !bits("drop"),
        (true, false) => ALL & !bits("drop"),
        (false, false) => (DEFAULT | bits("add")) & !bits("drop"),
    }
}

/// Returns the contents of `/proc/1/status` for a container with this bounding set.
pub(super) fn proc_status(bounding: u64, identity: &ProcessEnv) -> Str {
    // Non-root processes start with no effective capabilities.
    let active = if identity.uid == 0 { bounding } else { 0 };
    let ProcessEnv { uid: user, gid: group, groups, .. } = identity;
    let groups: String = groups.iter().map(|group| format!("{group} ")).collect();
    let ids = |id: u32| format!("{id}\t{id}\t{id}\t{id}");
    let user = ids(*user);
    let group = ids(*group);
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
        assert_eq!(effective(&["CHOWN"], &["ALL"], 0), "1fffffffffe");
        assert_eq!(effective(&["all"], &["bpf"], 0), "8000000000");
        assert_eq!(effective(&[], &[], 0), "a80425fb");
        assert_eq!(effective(&[], &["NET_ADMIN"], 0), "a80435fb");
        assert_eq!(effective(&["ALL"], &["NET_BIND_SERVICE"], 0), "400");
        assert_eq!(effective(&[], &[], 1000), "");
    }
}
