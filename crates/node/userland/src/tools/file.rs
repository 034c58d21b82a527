//! File manipulation utilities: `mkdir`, `rm`, `chmod` and others.
//!
//! Models coreutils and BusyBox.

use super::printf::pad;
use super::{Call, ToolResult};
use crate::files::{FILES_MAX, FileKind, FsError, read_link, walk};
use orrery_api::Str;
use orrery_sim::{declined, wrap};

/// Prints `cannot ACTION 'NAME': ERROR`, in GNU or BusyBox wording.
pub(crate) fn print_cannot(call: &mut Call<'_>, action: &str, name: &str, error: FsError) {
    let cannot = if call.is_busybox() { "can't" } else { "cannot" };
    call.print_error(wrap!(error, "{cannot} {action} '{name}': {error}"));
}

/// Implements `basename PATH [SUFFIX]` and `basename -a [-s SUFFIX] PATH...`.
pub(crate) fn basename(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (paths, suffix) = match &args.operands[..] {
        [] => return call.fail_missing("operand"),
        paths if args.has("a|s") => (paths, args.value('s')),
        [_, _, extra, ..] => return call.fail_usage(&format!("extra operand '{extra}'")),
        paths => (&paths[..1], paths.get(1).copied()),
    };
    for path in paths {
        let name = path.rsplit('/').find(|name| !name.is_empty()).unwrap_or(path);
        let short = name.strip_suffix(suffix.unwrap_or_default()).filter(|name| !name.is_empty());
        call.print(format!("{}\n", short.unwrap_or(name)));
    }
    Ok(0)
}

/// Implements `dirname PATH...`.
pub(crate) fn dirname(call: &mut Call<'_>) -> ToolResult {
    for path in &call.options.operands {
        let dir = match path.trim_end_matches('/').rsplit_once('/') {
            Some((dir, _)) if !dir.is_empty() => dir,
            _ if path.starts_with('/') => "/",
            _ => ".",
        };
        call.print(format!("{dir}\n"));
    }
    if call.options.operands.is_empty() { call.fail_missing("operand") } else { Ok(0) }
}

/// Implements `touch FILE...`.
pub(crate) fn touch(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let kind = match call.world.entry(&path) {
            Ok(entry) if entry.is_dir() => continue,
            Ok(entry) => entry.kind,
            Err(FsError::NotFound) if args.has('c') => continue,
            Err(FsError::NotFound) => FileKind::Text(Str::default()),
            Err(error) => {
                call.print_fs_error(name, error);
                code = 1;
                continue;
            }
        };
        if let Err(error) = call.world.write(&path, kind) {
            code = 1;
            match call.is_busybox() {
                true => call.print_fs_error(name, error),
                false => print_cannot(call, "touch", name, error),
            }
        }
    }
    Ok(code)
}

/// Implements `mkdir [-p] [-m MODE] DIR...`.
pub(crate) fn mkdir(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if args.operands.is_empty() {
        return call.fail_missing("operand");
    }
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let is_new = call.world.entry(&path).is_err();
        let created =
            if args.has('p') { create_dir_all(call, &path) } else { call.world.create_dir(&path) };
        let mode = args.value('m').filter(|_| is_new).and_then(|mode| parse_mode(mode, 0o777));
        let created =
            created.and_then(|()| mode.map_or(Ok(()), |it| call.world.set_mode(&path, it)));
        if let Err(error) = created {
            print_cannot(call, "create directory", name, error);
            code = 1;
        } else if is_new && args.has('v') {
            call.print(format!("mkdir: created directory '{name}'\n"));
        }
    }
    Ok(code)
}

/// Creates a directory and its missing parents.
pub(crate) fn create_dir_all(call: &mut Call<'_>, path: &str) -> Result<(), FsError> {
    for (end, _) in path.match_indices('/').skip(1).chain([(path.len(), "")]) {
        match call.world.entry(&path[..end]) {
            Ok(entry) if entry.is_dir() => {}
            Ok(_) => return Err(FsError::NotDir),
            Err(_) => call.world.create_dir(&path[..end])?,
        }
    }
    Ok(())
}

/// Implements `rmdir DIR...`.
pub(crate) fn rmdir(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if args.operands.is_empty() {
        return call.fail_missing("operand");
    }
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let removed = match call.world.entry(&path) {
            Ok(entry) if !entry.is_dir() => Err(FsError::NotDir),
            Ok(_) => call.world.remove(&path),
            Err(error) => Err(error),
        };
        if let Err(error) = removed {
            code = 1;
            match call.is_busybox() {
                true => call.print_error(wrap!(error, "'{name}': {error}")),
                false => call.print_error(wrap!(error, "failed to remove '{name}': {error}")),
            }
        }
    }
    Ok(code)
}

/// Implements `rm [-rf] FILE...`.
pub(crate) fn rm(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let forced = args.has('f');
    let recursive = args.has('r');
    if args.operands.is_empty() && !forced {
        return call.fail_missing("operand");
    }
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let is_link = read_link(&*call.world, &path).is_some();
        let found = call.entry(name, true).map(|entry| entry.is_dir() && !is_link);
        let removed = match found {
            Ok(true) if !recursive && args.has('d') => call.world.remove(&path),
            Ok(true) if !recursive => Err(FsError::IsDir),
            Err(FsError::NotFound | FsError::NotDir) if forced && !is_link => continue,
            Err(FsError::NotDir) => Err(FsError::NotDir),
            _ => remove_all(call, &path),
        };
        if let Err(error) = removed {
            print_cannot(call, "remove", name, error);
            code = 1;
        } else if args.has('v') {
            call.print(format!(
                "removed {}'{name}'\n",
                if found == Ok(true) { "directory " } else { "" }
            ));
        }
    }
    Ok(code)
}

/// Removes a file, a symlink or a directory tree.
pub(crate) fn remove_all(call: &mut Call<'_>, path: &str) -> Result<(), FsError> {
    let is_dir = call.world.entry(path).is_ok_and(|entry| entry.is_dir());
    if is_dir && read_link(&*call.world, path).is_none() {
        for (inner, _) in walk(&*call.world, path).into_iter().rev() {
            call.world.remove(&format!("{path}/{inner}"))?;
        }
    }
    call.world.remove(path)
}

/// Implements `ln -s TARGET NAME`.
pub(crate) fn ln(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (target, name) = match args.operands[..] {
        [] => return call.fail_missing("file operand"),
        [target] => (target, "."),
        [target, name] => (target, name),
        _ => return call.fail(2, declined!("linking several files is not simulated")),
    };
    let is_into = !args.has('T') && call.entry(name, !args.has('n')).is_ok_and(|it| it.is_dir());
    let last = target.rsplit('/').find(|last| !last.is_empty()).unwrap_or_default();
    let name =
        &if is_into { format!("{}/{last}", name.trim_end_matches('/')) } else { name.into() };
    let path = call.path(name);
    if args.has('f') {
        _ = call.world.remove(&path);
    }
    if call.world.entry(&path).is_ok() || read_link(&*call.world, &path).is_some() {
        match call.is_busybox() {
            true => call.print_fs_error(name, FsError::Exists),
            false => call.print_fs_error(
                &format!("failed to create symbolic link '{name}'"),
                FsError::Exists,
            ),
        }
        return Ok(1);
    }
    let kind = match args.has('s') {
        true => FileKind::Link(target.into()),
        false => match call.world.entry(&call.path(target)) {
            Ok(entry) => {
                call.print_error(declined!("hard links are not simulated; '{name}' is a copy"));
                entry.kind
            }
            Err(error) => {
                call.print_fs_error(target, error);
                return Ok(1);
            }
        },
    };
    match call.world.write(&path, kind) {
        Ok(()) => Ok(0),
        Err(error) => {
            call.print_fs_error(name, error);
            Ok(1)
        }
    }
}

/// Implements `chmod [-R] MODE FILE...` with an octal or symbolic mode.
pub(crate) fn chmod(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let [mode, names @ ..] = &args.operands[..] else { return call.fail_missing("operand") };
    if parse_mode(mode, 0).is_none() {
        return call.fail_usage(&format!("invalid mode: '{mode}'"));
    }
    let mut code = 0;
    for name in names {
        let changed = call.tree(name, args.has('R')).iter().try_for_each(|path| {
            let entry = call.world.entry(path)?;
            // `X` is `x` for directories and programs.
            let is_searchable = entry.is_dir() || entry.mode & 0o111 != 0;
            let mode = mode.replace('X', if is_searchable { "x" } else { "" });
            call.world.set_mode(path, parse_mode(&mode, entry.mode).unwrap_or(entry.mode))
        });
        if let Err(error) = changed {
            code = 1;
            match (call.is_busybox(), error) {
                (true, _) => call.print_fs_error(name, error),
                (_, FsError::NotFound) => print_cannot(call, "access", name, error),
                _ => call.print_error(wrap!(error, "changing permissions of '{name}': {error}")),
            }
        }
    }
    Ok(code)
}

/// Parses an octal mode, or applies a symbolic one such as `u+x,go=r` to `current`.
pub(crate) fn parse_mode(text: &str, current: u16) -> Option<u16> {
    if let Ok(mode @ ..0o10000) = u16::from_str_radix(text, 8) {
        return Some(mode);
    }
    let bits = |letters: &str, known: &str, values: &[u16]| {
        letters.chars().try_fold(0, |bits, c| Some(bits | values[known.find(c)?]))
    };
    text.split(',').try_fold(current, |mode, part| {
        let (who, what) = part.split_at(part.find(['+', '-', '='])?);
        // Without a class, the usual umask keeps the group and others from getting write access.
        let mask = bits(who, "ugoa", &[0o4700, 0o2070, 0o1007, 0o7777])?;
        let mask = if who.is_empty() { 0o7755 } else { mask };
        let bits =
            bits(&what[1..], "rwxXst", &[0o444, 0o222, 0o111, 0o111, 0o6000, 0o1000])? & mask;
        Some(match &what[..1] {
            "+" => mode | bits,
            "-" => mode & !bits,
            _ => mode & !mask | bits,
        })
    })
}

/// Implements `mktemp [-dtu] [-p DIR] [TEMPLATE]`.
pub(crate) fn mktemp(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let template = args.operands.first().copied().unwrap_or("tmp.XXXXXX");
    let Some(end) = template.rfind(&"X".repeat(3)).map(|at| at + 3) else {
        return call.fail(1, format!("too few X's in template '{template}'"));
    };
    let stem = template[..end].trim_end_matches('X');
    let tail = &template[end..];
    let dir = args.value('p').or((args.has('t') || args.operands.is_empty()).then_some("/tmp"));
    let dir = dir.map(|dir| format!("{}/", dir.trim_end_matches('/'))).unwrap_or_default();
    let suffix = args.value("suffix").unwrap_or_default();
    let name = |at: usize| {
        format!("{dir}{stem}{}{tail}{suffix}", pad(&at.to_string(), end - stem.len(), "0"))
    };
    let free = (0..=FILES_MAX).map(name).find(|name| call.world.entry(&call.path(name)).is_err());
    let name = free.unwrap_or_default();
    let path = call.path(&name);
    let created = match () {
        () if args.has('u') => Ok(()),
        () if args.has('d') => call.world.create_dir(&path),
        () => call.world.write(&path, FileKind::Text(Str::default())),
    };
    if let Err(error) = created {
        return call.fail(1, error.printout());
    }
    _ = call.world.set_mode(&path, if args.has('d') { 0o700 } else { 0o600 });
    call.print(name + "\n");
    Ok(0)
}

/// Parses a size such as `10`, `4k`, `1M` or `2G` into bytes.
pub fn parse_size(text: &str) -> Option<u64> {
    let len = text.bytes().take_while(u8::is_ascii_digit).count();
    let unit = match text[len..].trim_end_matches(['B', 'i', 'b']) {
        "" => 1,
        "k" | "K" => 1 << 10,
        "m" | "M" => 1 << 20,
        "g" | "G" => 1 << 30,
        _ => return None,
    };
    text[..len].parse::<u64>().ok().map(|count| count.saturating_mul(unit))
}
