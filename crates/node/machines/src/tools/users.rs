//! `useradd`: creates accounts for services that should not run as root.
//!
//! Models shadow-utils. Every user gets a group with the same name and ID.
//!
//! Departure: for these users a file's own mode is checked, but not that of its parent directories.

use super::{Effect, MachineContext, ToolResult};
use orrery_userland::files::lookup_id;

/// Runs `useradd [FLAG...] NAME`.
pub(super) fn useradd(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let is_name = |name: &&&str| {
        name.starts_with(char::is_alphabetic)
            && name.chars().all(|c| c.is_alphanumeric() || c == '-')
    };
    let Some(name) = args.last().filter(is_name) else {
        return ToolResult::failed(2, "Usage: useradd [options] LOGIN\n");
    };
    let [users, groups] = ["/etc/passwd", "/etc/group"].map(|it| ctx.read(it).unwrap_or_default());
    if lookup_id(&users, name).is_some() {
        return ToolResult::failed(9, format!("useradd: user '{name}' already exists\n"));
    }
    let uid = 999 + users.lines().filter(|line| !line.starts_with("nobody:")).count();
    let user = format!("{users}{name}:x:{uid}:{uid}::/home/{name}:/bin/sh\n");
    let effects = vec![
        Effect::Write("/etc/passwd".to_owned(), user.into()),
        Effect::Write("/etc/group".to_owned(), format!("{groups}{name}:x:{uid}:\n").into()),
    ];
    ToolResult { effects, ..ToolResult::default() }
}
