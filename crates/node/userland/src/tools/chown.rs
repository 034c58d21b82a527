//! `chown`: changes the owner and group of files.
//!
//! Models coreutils and BusyBox.

use super::{Call, ToolResult};
use crate::files::lookup_id;

/// Implements `chown [-R] [USER][:GROUP] FILE...`.
pub(super) fn chown(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let Some((spec, names)) = args.operands.split_first().filter(|(_, names)| !names.is_empty())
    else {
        return call.fail(1, "missing operand");
    };
    let (user, group) = spec.split_once(':').unwrap_or((spec, ""));
    let mut ids = [None; 2];
    for (at, (name, file, kind)) in
        [(user, "/etc/passwd", "user"), (group, "/etc/group", "group")].into_iter().enumerate()
    {
        ids[at] = lookup_id(&call.read(file).unwrap_or_default(), name);
        if ids[at].is_none() && !name.is_empty() {
            return match call.is_busybox() {
                true => call.fail(1, format!("unknown {kind} {name}")),
                false => call.fail(1, format!("invalid {kind}: '{spec}'")),
            };
        }
    }
    let mut code = 0;
    for name in names {
        let changed = call.tree(name, args.has('R')).into_iter().try_for_each(|path| {
            let entry = call.world.entry(&path)?;
            let owner = ids[0].unwrap_or(entry.owner);
            let group = ids[1].unwrap_or(entry.group);
            call.world.set_owner(&path, owner, group)
        });
        if let Err(error) = changed {
            call.print_fs_error(name, error);
            code = 1;
        }
    }
    Ok(code)
}
