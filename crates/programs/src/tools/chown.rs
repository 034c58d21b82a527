//! `chown`: changes the owner and group of files.
//!
//! Models coreutils and BusyBox.

use super::{Args, Call, Outcome};
use crate::files::{account, walk};

/// Implements `chown [-R] [USER][:GROUP] FILE...`.
pub fn chown(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let Some((who, names)) = args.operands.split_first().filter(|(_, names)| !names.is_empty())
    else {
        return call.fail(1, "missing operand");
    };
    let (user, group) = who.split_once(':').unwrap_or((who, ""));
    let mut numbers = [None; 2];
    for (at, (name, file, what)) in
        [(user, "/etc/passwd", "user"), (group, "/etc/group", "group")].into_iter().enumerate()
    {
        numbers[at] = account(&call.read(file).unwrap_or_default(), name);
        if numbers[at].is_none() && !name.is_empty() {
            return match call.is_busybox() {
                true => call.fail(1, &format!("unknown {what} {name}")),
                false => call.fail(1, &format!("invalid {what}: '{who}'")),
            };
        }
    }
    let mut code = 0;
    for name in names {
        let path = call.path(name);
        let below = if args.has('R') { walk(&*call.world, &path) } else { Vec::new() };
        let mut paths = below.iter().map(|(it, _)| format!("{path}/{it}")).chain([path.clone()]);
        let changed = paths.try_for_each(|path| {
            let entry = call.world.entry(&path)?;
            let (owner, group) =
                (numbers[0].unwrap_or(entry.owner), numbers[1].unwrap_or(entry.group));
            call.world.set_owner(&path, owner, group)
        });
        if let Err(fault) = changed {
            call.blame(name, fault);
            code = 1;
        }
    }
    Ok(code)
}
