//! `cp`, `mv` and `install`.
//!
//! Models coreutils and BusyBox.

use super::file::{create_dir_all, parse_mode, print_cannot, remove_all};
use super::{Call, ToolResult, lines};
use crate::Stream;
use crate::files::{Entry, FileKind, FsError, lookup_id, parent_dir};
use orrery_sim::wrap;

/// Implements `cp [OPTION]... FROM... TO`, `mv` and `install`.
pub(super) fn copy(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (from, to) = match (args.value('t'), &args.operands[..]) {
        (_, []) => return call.fail_missing("file operand"),
        (_, dirs) if args.has('d') => return install_dirs(call, dirs),
        (Some(to), from) => (from, to),
        (None, [only]) => {
            return call.fail_missing(&format!("destination file operand after '{only}'"));
        }
        (None, [from @ .., to]) => (from, *to),
    };
    let target = call.path(to);
    if args.has('D') {
        _ = create_dir_all(call, if args.has('t') { &target } else { parent_dir(&target) });
    }
    let found = call.world.entry(&target);
    let is_into = found.as_ref().is_ok_and(Entry::is_dir) && !args.has('T');
    if from.len() > 1 && !is_into {
        let reason = if found.is_ok() { FsError::NotDir } else { FsError::NotFound };
        return call.fail(1, wrap!(reason, "target '{to}': {reason}"));
    }
    let mut pairs = Vec::new();
    let mut asked = 0;
    for name in from {
        let last = name.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
        let to = if is_into { format!("{}/{last}", to.trim_end_matches('/')) } else { to.into() };
        let exists =
            args.has("i|n") && call.world.entry(&call.path(&to)).is_ok_and(|it| !it.is_dir());
        if exists && !args.has('n') {
            // Nothing is copied until every question has an answer.
            let text = call.stdin_so_far()?;
            call.output.push((Stream::Err, format!("{}: overwrite '{to}'? ", call.name).into()));
            let answer = lines(text).nth(asked).or(call.stdin_to_eof().ok().map(|_| ""));
            let Some(answer) = answer else { return Ok(0) };
            asked += 1;
            pairs.extend(answer.starts_with(['y', 'Y']).then_some((name, to)));
        } else if !exists {
            pairs.push((name, to));
        }
    }
    call.is_done_reading = true;
    let mut code = 0;
    for (name, to) in pairs {
        if !copy_operand(call, name, &to) {
            code = 1;
        } else if call.name == "mv"
            && let Err(error) = remove_all(call, &call.path(name))
        {
            print_cannot(call, "remove", name, error);
            code = 1;
        }
    }
    Ok(code)
}

/// Copies one file or directory. Prints an error and returns `false` on failure.
fn copy_operand(call: &mut Call<'_>, from: &str, to: &str) -> bool {
    let args = call.options;
    let moves = call.name == "mv";
    let source = call.path(from);
    let target = call.path(to);
    let is_recursive = moves || args.has("r|a");
    let follows = !is_recursive || args.has('L') || from.ends_with(['/', '.']);
    let entry = match call.entry(from, follows) {
        Ok(entry) => entry,
        Err(error) => {
            print_cannot(call, "stat", from, error);
            return false;
        }
    };
    let is_within = target.strip_prefix(&source).is_some_and(|rest| rest.starts_with('/'));
    let refusal = match entry.is_dir() {
        _ if source == target => format!("'{from}' and '{to}' are the same file"),
        true if !is_recursive && call.is_busybox() => format!("omitting directory '{from}'"),
        true if !is_recursive => format!("-r not specified; omitting directory '{from}'"),
        true if is_within && moves => {
            format!("cannot move '{from}' to a subdirectory of itself, '{to}'")
        }
        true if is_within => format!("cannot copy a directory, '{from}', into itself, '{to}'"),
        false if to.ends_with('/') && moves => {
            format!("cannot move '{from}' to '{to}': Not a directory")
        }
        false if to.ends_with('/') => {
            format!("cannot create regular file '{to}': Not a directory")
        }
        _ => return copy_tree(call, from, to, entry),
    };
    call.print_error(&refusal);
    false
}

fn copy_tree(call: &mut Call<'_>, from: &str, to: &str, entry: Entry) -> bool {
    let args = call.options;
    let moves = call.name == "mv";
    let mut stack = vec![(from.to_owned(), to.to_owned(), entry)];
    let mut is_first = true;
    while let Some((from, to, entry)) = stack.pop() {
        if let Err(error) = create(call, &call.path(&to), &entry) {
            let action = match () {
                () if entry.is_dir() => "create directory",
                () if call.is_busybox() => "create",
                () => "create regular file",
            };
            print_cannot(call, action, &to, error);
            return false;
        }
        if args.has('v') && (std::mem::take(&mut is_first) || !moves) {
            call.print(format!("{}'{from}' -> '{to}'\n", if moves { "renamed " } else { "" }));
        }
        let children = entry.is_dir().then(|| call.world.list(&call.path(&from)).ok()).flatten();
        for (name, entry) in children.unwrap_or_default().into_iter().rev() {
            let from = format!("{from}/{name}");
            let to = format!("{to}/{name}");
            let followed = args.has('L').then(|| call.entry(&from, true).ok()).flatten();
            stack.push((from, to, followed.unwrap_or(entry)));
        }
    }
    true
}

/// Creates or replaces one entry, with the mode and owner that the command gives it.
fn create(call: &mut Call<'_>, path: &str, entry: &Entry) -> Result<(), FsError> {
    let existing = call.world.entry(path);
    match &entry.kind {
        FileKind::Dir if existing.as_ref().is_ok_and(Entry::is_dir) => return Ok(()),
        FileKind::Dir => call.world.create_dir(path)?,
        FileKind::Link(_) => {
            _ = call.world.remove(path);
            return call.world.write(path, entry.kind.clone());
        }
        kind => call.world.write(path, kind.clone())?,
    }
    if call.name == "install" {
        return set_attributes(call, path);
    }
    let preserves = call.name == "mv" || call.options.has("p|a");
    if preserves || existing.is_err() {
        _ = call.world.set_mode(path, entry.mode);
    }
    // Only root can give a file away.
    if preserves && call.world.process_env().uid == 0 {
        _ = call.world.set_owner(path, entry.owner, entry.group);
    }
    Ok(())
}

/// Applies `-m`, `-o` and `-g` of `install`.
fn set_attributes(call: &mut Call<'_>, path: &str) -> Result<(), FsError> {
    let args = call.options;
    let entry = call.world.entry(path)?;
    call.world.set_mode(path, args.value('m').and_then(|it| parse_mode(it, 0)).unwrap_or(0o755))?;
    let id = |letter: char, file: &str, old: u32| match args.value(letter) {
        Some(name) => {
            lookup_id(&call.read(file).unwrap_or_default(), name).ok_or(FsError::NotPermitted)
        }
        None => Ok(old),
    };
    let ids = (id('o', "/etc/passwd", entry.owner)?, id('g', "/etc/group", entry.group)?);
    if ids == (entry.owner, entry.group) {
        Ok(())
    } else {
        call.world.set_owner(path, ids.0, ids.1)
    }
}

/// Implements `install -d DIR...`.
fn install_dirs(call: &mut Call<'_>, names: &[&str]) -> ToolResult {
    for name in names {
        let path = call.path(name);
        if let Err(error) = create_dir_all(call, &path).and_then(|()| set_attributes(call, &path)) {
            print_cannot(call, "create directory", name, error);
            return Ok(1);
        }
    }
    Ok(0)
}
