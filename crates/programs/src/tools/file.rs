//! File manipulation utilities: `mkdir`, `cp`, `rm` and others.
//!
//! Models coreutils and BusyBox.

use super::{Args, Call, ToolResult};
use crate::files::{FILES_MAX, FileKind, FsError, read_link, walk};
use orrery_api::Str;

/// Prints `cannot ACTION 'NAME': ERROR`, in GNU or BusyBox wording.
fn print_cannot(call: &mut Call<'_>, action: &str, name: &str, error: FsError) {
    let cannot = if call.is_busybox() { "can't" } else { "cannot" };
    call.print_error(&format!("{cannot} {action} '{name}': {}", error.message()));
}

fn fail_missing(call: &mut Call<'_>, what: &str) -> ToolResult {
    let name = call.name.to_owned();
    call.fail(1, &format!("missing {what}\nTry '{name} --help' for more information."))
}

/// Implements `basename PATH [SUFFIX]`.
pub fn basename(call: &mut Call<'_>) -> ToolResult {
    let Some(path) = call.args.first() else { return fail_missing(call, "operand") };
    let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    let suffix = call.args.get(1).map_or("", Str::as_str);
    let short = name.strip_suffix(suffix).filter(|name| !name.is_empty()).unwrap_or(name);
    call.print(format!("{short}\n"));
    Ok(0)
}

/// Implements `dirname PATH`.
pub fn dirname(call: &mut Call<'_>) -> ToolResult {
    let Some(path) = call.args.first() else { return fail_missing(call, "operand") };
    let dir = match path.trim_end_matches('/').rsplit_once('/') {
        Some(("", _)) => "/",
        Some((dir, _)) => dir,
        None => ".",
    };
    call.print(format!("{dir}\n"));
    Ok(0)
}

/// Implements `touch FILE...`.
pub fn touch(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "dtr");
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let kind = match call.world.entry(&path) {
            Ok(entry) if entry.is_dir() => continue,
            Ok(entry) => entry.kind,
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
pub fn mkdir(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "m");
    if args.operands.is_empty() {
        return fail_missing(call, "operand");
    }
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let is_new = call.world.entry(&path).is_err();
        let created =
            if args.has('p') { create_dir_all(call, &path) } else { call.world.create_dir(&path) };
        let mode = args.value('m').filter(|_| is_new).map(|mode| parse_mode(mode, 0o777));
        let created =
            created.and_then(|()| mode.map_or(Ok(()), |it| call.world.set_mode(&path, it)));
        if let Err(error) = created {
            print_cannot(call, "create directory", name, error);
            code = 1;
        }
    }
    Ok(code)
}

/// Creates a directory and its missing parents.
fn create_dir_all(call: &mut Call<'_>, path: &str) -> Result<(), FsError> {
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
pub fn rmdir(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    if args.operands.is_empty() {
        return fail_missing(call, "operand");
    }
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let removed = match call.world.entry(&path) {
            Ok(entry) if !entry.is_dir() => Err(FsError::NotDir),
            Ok(_) => call.world.remove(&path),
            Err(error) => Err(error),
        };
        if let Err(error) = removed {
            code = 1;
            match call.is_busybox() {
                true => call.print_error(&format!("'{name}': {}", error.message())),
                false => {
                    call.print_error(&format!("failed to remove '{name}': {}", error.message()))
                }
            }
        }
    }
    Ok(code)
}

/// Implements `rm [-rf] FILE...`.
pub fn rm(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let (forced, recursive) = (args.has('f'), args.has('r') || args.has('R'));
    if args.operands.is_empty() && !forced {
        return fail_missing(call, "operand");
    }
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let is_link = read_link(&*call.world, &path).is_some();
        let removed = match call.world.entry(&path) {
            Ok(entry) if entry.is_dir() && !recursive && !is_link => Err(FsError::IsDir),
            Err(FsError::NotFound) if forced && !is_link => Ok(()),
            _ => remove_all(call, &path),
        };
        if let Err(error) = removed {
            print_cannot(call, "remove", name, error);
            code = 1;
        }
    }
    Ok(code)
}

/// Removes a file, a symlink or a directory tree.
fn remove_all(call: &mut Call<'_>, path: &str) -> Result<(), FsError> {
    let is_dir = call.world.entry(path).is_ok_and(|entry| entry.is_dir());
    if is_dir && read_link(&*call.world, path).is_none() {
        for (inner, _) in walk(&*call.world, path).into_iter().rev() {
            call.world.remove(&format!("{path}/{inner}"))?;
        }
    }
    call.world.remove(path)
}

/// Implements `cp [-r] FROM... TO`.
pub fn cp(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "t");
    let recursive = ['r', 'R', 'a'].iter().any(|letter| args.has(*letter));
    copy_or_move(call, &args.operands, recursive, false)
}

/// Implements `mv FROM... TO`.
pub fn mv(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "t");
    copy_or_move(call, &args.operands, true, true)
}

fn copy_or_move(call: &mut Call<'_>, names: &[&str], recursive: bool, moves: bool) -> ToolResult {
    let [from @ .., to] = names else { return fail_missing(call, "file operand") };
    if from.is_empty() {
        let name = call.name.to_owned();
        let text = format!(
            "missing destination file operand after '{to}'\nTry '{name} --help' for more \
             information."
        );
        return call.fail(1, &text);
    }
    let target = call.path(to);
    let at = call.world.entry(&target);
    let is_into = at.as_ref().is_ok_and(|entry| entry.is_dir());
    if from.len() > 1 && !is_into {
        let reason = if at.is_ok() { FsError::NotDir } else { FsError::NotFound };
        return call.fail(1, &format!("target '{to}': {}", reason.message()));
    }
    let mut code = 0;
    for name in from {
        let source = call.path(name);
        let last = source.rsplit('/').next().unwrap_or_default();
        let slash = if target == "/" { "" } else { "/" };
        let (target, display_name) = match is_into {
            true => {
                (format!("{target}{slash}{last}"), format!("{}/{last}", to.trim_end_matches('/')))
            }
            false => (target.clone(), (*to).to_owned()),
        };
        let is_copied = copy_one(call, (name, &source), (&display_name, &target), recursive);
        if !is_copied {
            code = 1;
        } else if moves && let Err(error) = remove_all(call, &source) {
            print_cannot(call, "remove", name, error);
            code = 1;
        }
    }
    Ok(code)
}

/// Copies one file or directory. Prints an error and returns `false` on failure.
fn copy_one(
    call: &mut Call<'_>,
    (from, source): (&str, &str),
    (to, target): (&str, &str),
    recursive: bool,
) -> bool {
    if source == target {
        call.print_error(&format!("'{from}' and '{to}' are the same file"));
        return false;
    }
    let entry = match call.world.entry(source) {
        Ok(entry) => entry,
        Err(error) => {
            print_cannot(call, "stat", from, error);
            return false;
        }
    };
    if !entry.is_dir() {
        let is_new = call.world.entry(target).is_err();
        let written = call.world.write(target, entry.kind);
        if is_new && written.is_ok() {
            _ = call.world.set_mode(target, entry.mode);
        }
        if let Err(error) = written {
            match call.is_busybox() {
                true => print_cannot(call, "create", to, error),
                false => print_cannot(call, "create regular file", to, error),
            }
        }
        return written.is_ok();
    }
    if !recursive {
        match call.is_busybox() {
            true => call.print_error(&format!("omitting directory '{from}'")),
            false => call.print_error(&format!("-r not specified; omitting directory '{from}'")),
        }
        return false;
    }
    if target.strip_prefix(source).is_some_and(|rest| rest.starts_with('/')) {
        let text = match call.name {
            "mv" => format!("cannot move '{from}' to a subdirectory of itself, '{to}'"),
            _ => format!("cannot copy a directory, '{from}', into itself, '{to}'"),
        };
        call.print_error(&text);
        return false;
    }
    let descendants = walk(&*call.world, source);
    let mut created = match call.world.entry(target) {
        Ok(_) => Ok(()),
        Err(_) => call.world.create_dir(target),
    };
    for (path, entry) in descendants {
        let path = format!("{target}/{path}");
        created = created.and_then(|()| match entry.kind {
            FileKind::Dir => match call.world.create_dir(&path) {
                Err(FsError::Exists) => Ok(()),
                created => created,
            },
            kind => call.world.write(&path, kind),
        });
    }
    if let Err(error) = created {
        print_cannot(call, "create directory", to, error);
    }
    created.is_ok()
}

/// Implements `ln -s TARGET NAME`.
pub fn ln(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let [target, name] = args.operands[..] else { return fail_missing(call, "file operand") };
    let path = call.path(name);
    if args.has('f') {
        _ = call.world.remove(&path);
    }
    if call.world.entry(&path).is_ok() || read_link(&*call.world, &path).is_some() {
        match call.is_busybox() {
            true => call.print_fs_error(name, FsError::Exists),
            false => call.print_error(&format!(
                "failed to create symbolic link '{name}': {}",
                FsError::Exists.message()
            )),
        }
        return Ok(1);
    }
    let kind = match args.has('s') {
        true => FileKind::Link(target.into()),
        false => match call.world.entry(&call.path(target)) {
            Ok(entry) => entry.kind,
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

/// Implements `chmod MODE FILE...` with an octal or symbolic mode.
pub fn chmod(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let Some((mode, names)) = args.operands.split_first() else {
        return fail_missing(call, "operand");
    };
    let mut code = 0;
    for name in names {
        let path = call.path(name);
        let entry = call.world.entry(&path);
        let result = entry.and_then(|it| call.world.set_mode(&path, parse_mode(mode, it.mode)));
        if let Err(error) = result {
            call.print_fs_error(name, error);
            code = 1;
        }
    }
    Ok(code)
}

/// Parses an octal mode, or applies a symbolic one to `current`.
fn parse_mode(text: &str, current: u16) -> u16 {
    u16::from_str_radix(text, 8).unwrap_or_else(|_| apply_symbolic_mode(current, text))
}

/// Applies a symbolic mode such as `u+x`.
fn apply_symbolic_mode(mode: u16, text: &str) -> u16 {
    text.split(',').fold(mode, |mode, part| {
        let Some(at) = part.find(['+', '-', '=']) else { return mode };
        let (who, what) = part.split_at(at);
        let bits = what[1..].chars().fold(0, |bits, c| match c {
            'r' => bits | 0o444,
            'w' => bits | 0o222,
            'x' => bits | 0o111,
            _ => bits,
        });
        let mask = who.chars().fold(0, |mask, c| match c {
            'u' => mask | 0o700,
            'g' => mask | 0o070,
            'o' => mask | 0o007,
            _ => mask | 0o777,
        });
        let mask = if who.is_empty() { 0o777 } else { mask };
        match &what[..1] {
            "+" => mode | bits & mask,
            "-" => mode & !(bits & mask),
            _ => mode & !mask | bits & mask,
        }
    })
}

/// Implements `mktemp [-d]`.
pub fn mktemp(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "pt");
    for at in 0..=FILES_MAX {
        let path = format!("/tmp/tmp.{at:06}");
        if call.world.entry(&path).is_ok() {
            continue;
        }
        let created = match args.has('d') {
            true => call.world.create_dir(&path),
            false => call.world.write(&path, FileKind::Text(Str::default())),
        };
        return match created {
            Ok(()) => {
                call.print(format!("{path}\n"));
                Ok(0)
            }
            Err(error) => call.fail(1, error.message()),
        };
    }
    call.fail(1, FsError::NoSpace.message())
}

/// Reads a file, leaving one of which only the size is stored as it is.
fn read_kind(call: &Call<'_>, name: &str) -> Result<FileKind, FsError> {
    match call.world.stat(&call.path(name)).map(|entry| entry.kind) {
        Ok(kind @ FileKind::Bytes(_)) => Ok(kind),
        _ => call.read(name).map(FileKind::Text),
    }
}

/// Implements `dd if=FILE of=FILE bs=N count=N`.
pub fn dd(call: &mut Call<'_>) -> ToolResult {
    let value = |name: &str| {
        let all = call.args.iter().rev();
        all.filter_map(|arg| arg.split_once('=')).find(|(known, _)| *known == name)
    };
    let (from, to) = (value("if").map(|it| it.1.to_owned()), value("of").map(|it| it.1.to_owned()));
    let block = value("bs").and_then(|(_, size)| parse_size(size)).unwrap_or(512).max(1);
    let count = value("count").and_then(|(_, count)| parse_size(count));
    let is_endless = matches!(from.as_deref(), Some("/dev/zero" | "/dev/urandom" | "/dev/random"));
    let kind = match from.as_deref() {
        _ if is_endless => FileKind::Bytes(block.saturating_mul(count.unwrap_or(u64::MAX / block))),
        Some(name) => match read_kind(call, name) {
            Ok(kind) => kind,
            Err(error) => {
                return call.fail(1, &format!("can't open '{name}': {}", error.message()));
            }
        },
        None => FileKind::Text(call.stdin_to_eof()?.into()),
    };
    let requested = match &kind {
        FileKind::Text(text) => text.len() as u64,
        FileKind::Bytes(len) => *len,
        _ => 0,
    };
    let (mut written, mut code) = (requested, 0);
    if to.is_none() {
        match kind.read() {
            Ok(text) => call.print(text),
            Err(error) => {
                return call.fail(1, &format!("error writing 'standard output': {error}"));
            }
        }
    } else if let Some(to) = to.filter(|to| to != "/dev/null") {
        let path = call.path(&to);
        if let Err(error) = call.world.write(&path, kind) {
            // A failed write leaves the part that fit in the file.
            written = call.world.entry(&path).map_or(0, |entry| entry.size());
            code = 1;
            match error {
                FsError::NoSpace | FsError::Limit(_) => {
                    call.print_error(&format!("error writing '{to}': {}", error.message()))
                }
                error => call.print_error(&format!("can't open '{to}': {}", error.message())),
            }
            if error != FsError::NoSpace {
                return Ok(1);
            }
        }
    }
    let (read, out) =
        (requested.min(written.saturating_add(block)).div_ceil(block), written.div_ceil(block));
    let text = format!(
        "{read}+0 records in\n{out}+0 records out\n{written} bytes ({}) copied, 0.010000 seconds, \
         {}/s\n",
        format_size(written),
        format_size(written.saturating_mul(100)),
    );
    call.output.push((crate::Stream::Err, text));
    Ok(code)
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

/// Formats a size such as `8.0MB`.
fn format_size(bytes: u64) -> String {
    let (unit, name) = match bytes {
        0..1024 => return format!("{bytes}B"),
        1024..1_048_576 => (1 << 10, "KB"),
        1_048_576..1_073_741_824 => (1 << 20, "MB"),
        _ => (1 << 30, "GB"),
    };
    format!("{}.{}{name}", bytes / unit, bytes % unit * 10 / unit)
}
