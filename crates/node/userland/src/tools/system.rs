//! System and user information utilities: `hostname`, `id`, `df`, `uname`.
//!
//! Models coreutils, procps and BusyBox.

use super::metadata::human_size;
use super::{Call, ToolResult};
use crate::ProcessEnv;
use crate::files::{read_link, resolve_symlinks};
use orrery_api::Str;
use orrery_sim::{SharedSort, declined};

/// The kernel release printed by `uname -r`.
const KERNEL: &str = "6.1.0";

/// Implements `hostname [-f] [-i] [-s]`.
pub(super) fn hostname(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if !args.operands.is_empty() {
        return call.fail(2, declined!("setting the hostname is not simulated"));
    }
    let process_env = call.world.process_env();
    let text = match () {
        () if args.has('i') || args.has('I') => process_env.address.clone(),
        () if args.has('f') => process_env.fqdn.clone(),
        () if args.has('d') => process_env.fqdn.split_once('.').unwrap_or_default().1.into(),
        () if args.has('s') => process_env.hostname.split('.').next().unwrap_or_default().into(),
        () => process_env.hostname.clone(),
    };
    call.print(format!("{text}\n"));
    Ok(0)
}

/// Looks up the name of a UID in `/etc/passwd`.
pub(super) fn user_name(call: &Call<'_>, number: u32) -> Option<String> {
    let text = call.read("/etc/passwd").unwrap_or_default();
    lookup_name(&text, number).or((number == 0).then(|| "root".to_owned()))
}

pub(super) fn group_name(call: &Call<'_>, number: u32) -> Option<String> {
    let text = call.read("/etc/group").unwrap_or_default();
    lookup_name(&text, number).or((number == 0).then(|| "root".to_owned()))
}

/// Looks up the name of an ID in text formatted like `/etc/passwd`.
pub(super) fn lookup_name(text: &str, number: u32) -> Option<String> {
    text.lines().find_map(|line| {
        let mut parts = line.split(':');
        let name = parts.next()?;
        (parts.nth(1)?.parse() == Ok(number)).then(|| name.to_owned())
    })
}

pub(super) fn whoami(call: &mut Call<'_>) -> ToolResult {
    let number = call.world.process_env().uid;
    match user_name(call, number) {
        Some(name) => {
            call.print(format!("{name}\n"));
            Ok(0)
        }
        None if call.is_busybox() => call.fail(1, format!("unknown uid {number}")),
        None => call.fail(1, format!("cannot find name for user ID {number}")),
    }
}

/// Implements `id [-u] [-g] [-G] [-n]`.
pub(super) fn id(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let ProcessEnv { uid: user, gid: group, groups, .. } = call.world.process_env().clone();
    if args.operands.iter().any(|name| user_name(call, user).as_deref() != Some(name)) {
        return call.fail(2, declined!("looking up another user is not simulated"));
    }
    let mut all = groups;
    if !all.contains(&group) {
        all.push(group);
    }
    all.shared_sort();
    let id_and_name = |number: u32, name: Option<String>| match name {
        Some(name) => format!("{number}({name})"),
        None => number.to_string(),
    };
    let id_or_name = |number: u32, name: Option<String>| match name.filter(|_| args.has('n')) {
        Some(name) => name,
        None => number.to_string(),
    };
    let text = match () {
        () if args.has('u') => id_or_name(user, user_name(call, user)),
        () if args.has('g') => id_or_name(group, group_name(call, group)),
        () if args.has('G') => {
            let all = all.iter().map(|group| id_or_name(*group, group_name(call, *group)));
            all.collect::<Vec<_>>().join(" ")
        }
        () => {
            let groups = all.iter().map(|group| id_and_name(*group, group_name(call, *group)));
            format!(
                "uid={} gid={} groups={}",
                id_and_name(user, user_name(call, user)),
                id_and_name(group, group_name(call, group)),
                groups.collect::<Vec<_>>().join(",")
            )
        }
    };
    call.print(text + "\n");
    Ok(0)
}

/// Implements `env` without a command.
pub(super) fn env(call: &mut Call<'_>) -> ToolResult {
    // The order is that of a container's environment: `PATH` first, `HOME` last.
    let rank = |name: &str| match name {
        "PATH" => 0,
        "HOSTNAME" => 1,
        "HOME" => 3,
        _ => 2,
    };
    let mut all: Vec<(&Str, &Str)> = call.shell.exported().collect();
    all.shared_sort_by_key(|(name, _)| rank(name));
    let lines: String = all.into_iter().map(|(name, value)| format!("{name}={value}\n")).collect();
    call.print(lines);
    Ok(0)
}

/// Implements `printenv [NAME]...`.
pub(super) fn printenv(call: &mut Call<'_>) -> ToolResult {
    if call.options.operands.is_empty() {
        return env(call);
    }
    let mut code = 0;
    for name in &call.options.operands {
        let found = call.shell.exported().find(|(known, _)| known.as_str() == *name);
        match found.map(|(_, value)| format!("{value}\n")) {
            Some(line) => call.print(line),
            None => code = 1,
        }
    }
    Ok(code)
}

pub(super) fn pwd(call: &mut Call<'_>) -> ToolResult {
    let cwd = &call.shell.cwd;
    let link = |path: &str| read_link(&*call.world, path);
    let resolved = call.options.has('P').then(|| resolve_symlinks(cwd, link).ok()).flatten();
    call.print(format!("{}\n", resolved.as_deref().unwrap_or(cwd)));
    Ok(0)
}

/// Implements `clear`: prints the escape sequences that clear a terminal.
pub(super) fn clear(call: &mut Call<'_>) -> ToolResult {
    call.print("\u{1b}[H\u{1b}[2J\u{1b}[3J");
    Ok(0)
}

pub(super) fn tty(call: &mut Call<'_>) -> ToolResult {
    let has_terminal = call.world.process_env().has_terminal;
    if !call.options.has('s') {
        call.print(if has_terminal { "/dev/pts/0\n" } else { "not a tty\n" });
    }
    Ok(i32::from(!has_terminal))
}

pub(super) fn nproc(call: &mut Call<'_>) -> ToolResult {
    call.print("2\n");
    Ok(0)
}

pub(super) fn arch(call: &mut Call<'_>) -> ToolResult {
    call.print("x86_64\n");
    Ok(0)
}

/// Implements `uname [-amnrs]`.
pub(super) fn uname(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let hostname = call.world.process_env().hostname.clone();
    let parts = [
        ('s', "Linux"),
        ('n', &hostname),
        ('r', KERNEL),
        ('v', "#1 SMP Debian"),
        ('m', "x86_64"),
        ('o', "GNU/Linux"),
    ];
    let is_selected = |letter: char| match args.flags.is_empty() {
        true => letter == 's',
        false => args.has('a') || args.has(letter),
    };
    let selected = parts.iter().filter(|(letter, _)| is_selected(*letter)).map(|(_, text)| *text);
    let text = selected.collect::<Vec<_>>().join(" ");
    call.print(text + "\n");
    Ok(0)
}

/// Implements `which PROGRAM...`.
pub(super) fn which(call: &mut Call<'_>) -> ToolResult {
    let mut code = 0;
    for name in &call.options.operands {
        match call.shell.which(name, call.world) {
            Some(path) => call.print(path + "\n"),
            None => code = 1,
        }
    }
    Ok(code)
}

/// Implements `df [-h] [PATH]...`.
pub(super) fn df(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let all = call.world.mount_points();
    let all = || all.iter().map(|it| it.as_str()).collect();
    let names = if args.operands.is_empty() { all() } else { args.operands.clone() };
    let is_busybox = call.is_busybox();
    let (unit, divisor) = if args.has('m') { ("1M-blocks", 1024) } else { ("1K-blocks", 1) };
    let size = |kilobytes: u64| match args.has('h') {
        true => human_size(kilobytes << 10, is_busybox),
        false => kilobytes.div_ceil(divisor).to_string(),
    };
    let unit = if args.has('h') { "Size" } else { unit };
    let mut out = format!("{:<20} {unit:>9}      Used Available Use% Mounted on\n", "Filesystem");
    for name in names {
        let path = call.path(name);
        let (device, total, used, at) = call.world.disk_usage(&path);
        let left = total.saturating_sub(used);
        let percent = (used * 100).div_ceil(total.max(1));
        out += &format!(
            "{device:<20} {:>9} {:>9} {:>9} {percent:>3}% {at}\n",
            size(total),
            size(used),
            size(left)
        );
    }
    call.print(out);
    Ok(0)
}

/// The memory of a machine as `free` and `ps` assume it.
pub(super) const MEMORY_KIB: u64 = 4_018_880;

/// Implements `free` with fixed figures.
pub(super) fn free(call: &mut Call<'_>) -> ToolResult {
    const MEMORY: [u64; 6] = [MEMORY_KIB, 912_344, 1_853_320, 1284, 1_253_216, 2_869_112];
    let args = call.options;
    let cell = |kibibytes: &u64| match () {
        () if args.has('h') && *kibibytes == 0 => format!("{:>12}", "0B"),
        () if args.has('h') => format!("{:>11}i", human_size(kibibytes << 10, false)),
        () if args.has('g') => format!("{:>12}", kibibytes >> 20),
        () => format!("{:>12}", kibibytes >> if args.has('m') { 10 } else { 0 }),
    };
    let [memory, swap] = [&MEMORY[..], &[0; 3]].map(|row| row.iter().map(cell).collect::<String>());
    call.print(format!(
        "              total        used        free      shared  buff/cache   available\n\
         Mem:   {memory}\nSwap:  {swap}\n"
    ));
    Ok(0)
}

/// Implements `getent DATABASE NAME` from the files in `/etc` only.
pub(super) fn getent(call: &mut Call<'_>) -> ToolResult {
    let [database, names @ ..] = &call.options.operands[..] else { return Ok(1) };
    let file = format!("/etc/{database}");
    let text = call.read(&file).unwrap_or_default();
    let Some(name) = names.first() else {
        call.print(text.as_str());
        return Ok(0);
    };
    let found = text.lines().find(|line| {
        let mut fields = line.split([' ', '\t', ':']);
        fields.any(|field| field == *name)
    });
    match found {
        Some(line) => {
            call.print(format!("{line}\n"));
            Ok(0)
        }
        None => Ok(2),
    }
}
