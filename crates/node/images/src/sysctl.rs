//! `sysctl`: reads and writes kernel parameters.
//!
//! Models the BusyBox and procps versions. Departure: a value has no effect, and only the container
//! that wrote it sees it.

use super::launch::{done, failed};
use super::view::View;
use orrery_sim::{Printout, declined, wrap};
use orrery_userland::files::{Entry, FileKind, Files};
use orrery_userland::{Flavour, ProgramState, Stream};

/// The commonly tuned parameters, with the values in a new pod.
const DEFAULTS: [(&str, &str); 8] = [
    ("kernel.shm_rmid_forced", "0"),
    ("net.core.somaxconn", "4096"),
    ("net.ipv4.ip_local_port_range", "32768\t60999"),
    ("net.ipv4.tcp_keepalive_time", "7200"),
    ("net.ipv4.tcp_syncookies", "1"),
    ("vm.max_map_count", "65530"),
    ("vm.overcommit_memory", "1"),
    ("vm.swappiness", "60"),
];
/// The number of capabilities, all of which a privileged container has.
const CAPABILITIES: u32 = 41;

/// Returns the file that holds a parameter.
pub fn sysctl_path(key: &str) -> String {
    format!("/proc/sys/{}", key.replace('.', "/"))
}

/// Runs `sysctl [-nqw] KEY[=VALUE]...`.
pub(crate) fn sysctl(view: &mut View<'_>, args: &[&str]) -> ProgramState {
    let (flags, settings): (Vec<&str>, Vec<&str>) = args.iter().partition(|it| it.starts_with('-'));
    let flags = flags.concat();
    if settings.is_empty() || flags.contains(|c| !"-enqw".contains(c)) {
        return failed(1, declined!("sysctl: only reading and writing single keys is simulated\n"));
    }
    let mut text = String::new();
    let mut has_written = false;
    for setting in settings {
        let (key, new) = setting.split_once('=').map_or((setting, None), |it| (it.0, Some(it.1)));
        has_written |= new.is_some();
        let result = if let Some(value) = new { write(view, key, value) } else { read(view, key) };
        match result {
            Ok(_) if new.is_some() && flags.contains('q') => {}
            Ok(value) if flags.contains('n') => text += &format!("{value}\n"),
            Ok(value) => text += &format!("{key} = {value}\n"),
            Err(reason) => {
                let output = vec![
                    (Stream::Out, text.into()),
                    (Stream::Err, wrap!(reason, "sysctl: {reason}\n")),
                ];
                return ProgramState::Exited { output, code: 1 };
            }
        }
    }
    if !has_written {
        return done(0, text);
    }
    let note = declined!("sysctl: the effect on programs and other containers is not simulated\n");
    ProgramState::Exited { output: vec![(Stream::Out, text.into()), (Stream::Err, note)], code: 0 }
}

fn read(view: &View<'_>, key: &str) -> Result<String, Printout> {
    if let Ok(FileKind::Text(text)) = view.entry(&sysctl_path(key)).map(|entry| entry.kind) {
        return Ok(text.trim_end().to_owned());
    }
    let known = DEFAULTS.iter().find(|(known, _)| *known == key);
    known.map(|(_, value)| (*value).to_owned()).ok_or_else(|| declined!("{key} is not simulated"))
}

fn write(view: &mut View<'_>, key: &str, value: &str) -> Result<String, Printout> {
    let config = view.container().config.clone();
    let is_privileged = config.dropped_capabilities.trailing_zeros() >= CAPABILITIES;
    if !is_privileged || config.place.uid != 0 {
        let reason = if is_privileged { "Permission denied" } else { "Read-only file system" };
        return Err(match config.place.flavour {
            Flavour::Busybox => format!("error setting key '{key}': {reason}").into(),
            Flavour::Gnu => format!("setting key \"{key}\": {reason}").into(),
        });
    }
    let files = &mut view.container_mut().writable_layer;
    if key.len() + value.len() > 256 || files.len() > 10_000 {
        return Err(declined!("simulation limit exceeded: too many or too long settings"));
    }
    files.insert(sysctl_path(key).into(), Some(Entry::text(format!("{value}\n"))));
    Ok(value.to_owned())
}
