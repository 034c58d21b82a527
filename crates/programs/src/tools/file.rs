//! File manipulation utilities: `mkdir`, `cp`, `rm` and others.
//!
//! Models coreutils and BusyBox.

use super::{Args, Call, Outcome};
use crate::files::{Fault, Kind, link_at, walk};
use orrery_api::Str;

/// Prints `cannot ACTION 'NAME': ERROR`, in GNU or BusyBox wording.
fn refuse(call: &mut Call<'_>, what: &str, name: &str, fault: Fault) {
    let cannot = if call.is_busybox() { "can't" } else { "cannot" };
    call.complain(&format!("{cannot} {what} '{name}': {}", fault.text()));
}

fn missing(call: &mut Call<'_>, what: &str) -> Outcome {
    let name = call.name.to_owned();
    call.fail(1, &format!("missing {what}\nTry '{name} --help' for more information."))
}

/// Implements `basename PATH [SUFFIX]`.
pub fn basename(call: &mut Call<'_>) -> Outcome {
    let Some(path) = call.args.first() else { return missing(call, "operand") };
    let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    let suffix = call.args.get(1).map_or("", Str::as_str);
    let short = name.strip_suffix(suffix).filter(|name| !name.is_empty()).unwrap_or(name);
    call.say(format!("{short}\n"));
    Ok(0)
}

/// Implements `dirname PATH`.
pub fn dirname(call: &mut Call<'_>) -> Outcome {
    let Some(path) = call.args.first() else { return missing(call, "operand") };
    let folder = match path.trim_end_matches('/').rsplit_once('/') {
        Some(("", _)) => "/",
        Some((folder, _)) => folder,
        None => ".",
    };
    call.say(format!("{folder}\n"));
    Ok(0)
}

/// Implements `touch FILE...`.
pub fn touch(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "dtr");
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let kind = match call.world.entry(&path) {
            Ok(entry) if entry.is_folder() => continue,
            Ok(entry) => entry.kind,
            Err(Fault::Missing) => Kind::Text(Str::default()),
            Err(fault) => {
                call.blame(name, fault);
                code = 1;
                continue;
            }
        };
        if let Err(fault) = call.world.write(&path, kind) {
            code = 1;
            match call.is_busybox() {
                true => call.blame(name, fault),
                false => refuse(call, "touch", name, fault),
            }
        }
    }
    Ok(code)
}

/// Implements `mkdir [-p] DIR...`.
pub fn mkdir(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "m");
    if args.operands.is_empty() {
        return missing(call, "operand");
    }
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        let made =
            if args.has('p') { make_all(call, &path) } else { call.world.make_folder(&path) };
        if let Err(fault) = made {
            refuse(call, "create directory", name, fault);
            code = 1;
        }
    }
    Ok(code)
}

/// Creates a directory and its missing parents.
fn make_all(call: &mut Call<'_>, path: &str) -> Result<(), Fault> {
    for (end, _) in path.match_indices('/').skip(1).chain([(path.len(), "")]) {
        match call.world.entry(&path[..end]) {
            Ok(entry) if entry.is_folder() => {}
            Ok(_) => return Err(Fault::NotFolder),
            Err(_) => call.world.make_folder(&path[..end])?,
        }
    }
    Ok(())
}

/// Implements `rmdir DIR...`.
pub fn rmdir(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    if args.operands.is_empty() {
        return missing(call, "operand");
    }
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let removed = match call.world.entry(&path) {
            Ok(entry) if !entry.is_folder() => Err(Fault::NotFolder),
            Ok(_) => call.world.remove(&path),
            Err(fault) => Err(fault),
        };
        if let Err(fault) = removed {
            code = 1;
            match call.is_busybox() {
                true => call.complain(&format!("'{name}': {}", fault.text())),
                false => call.complain(&format!("failed to remove '{name}': {}", fault.text())),
            }
        }
    }
    Ok(code)
}

/// Implements `rm [-rf] FILE...`.
pub fn rm(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let (forced, deep) = (args.has('f'), args.has('r') || args.has('R'));
    if args.operands.is_empty() && !forced {
        return missing(call, "operand");
    }
    let mut code = 0;
    for name in args.operands {
        let path = call.path(name);
        let is_link = link_at(&*call.world, &path).is_some();
        let removed = match call.world.entry(&path) {
            Ok(entry) if entry.is_folder() && !deep && !is_link => Err(Fault::IsFolder),
            Err(Fault::Missing) if forced && !is_link => Ok(()),
            _ => remove(call, &path),
        };
        if let Err(fault) = removed {
            refuse(call, "remove", name, fault);
            code = 1;
        }
    }
    Ok(code)
}

/// Removes a file, a symlink or a directory tree.
fn remove(call: &mut Call<'_>, path: &str) -> Result<(), Fault> {
    let is_folder = call.world.entry(path).is_ok_and(|entry| entry.is_folder());
    if is_folder && link_at(&*call.world, path).is_none() {
        for (inner, _) in walk(&*call.world, path).into_iter().rev() {
            call.world.remove(&format!("{path}/{inner}"))?;
        }
    }
    call.world.remove(path)
}

/// Implements `cp [-r] FROM... TO`.
pub fn cp(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "t");
    let deep = ['r', 'R', 'a'].iter().any(|letter| args.has(*letter));
    place_all(call, &args.operands, deep, false)
}

/// Implements `mv FROM... TO`.
pub fn mv(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "t");
    place_all(call, &args.operands, true, true)
}

fn place_all(call: &mut Call<'_>, names: &[&str], deep: bool, moves: bool) -> Outcome {
    let [from @ .., to] = names else { return missing(call, "file operand") };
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
    let is_into = at.as_ref().is_ok_and(|entry| entry.is_folder());
    if from.len() > 1 && !is_into {
        let why = if at.is_ok() { Fault::NotFolder } else { Fault::Missing };
        return call.fail(1, &format!("target '{to}': {}", why.text()));
    }
    let mut code = 0;
    for name in from {
        let source = call.path(name);
        let last = source.rsplit('/').next().unwrap_or_default();
        let slash = if target == "/" { "" } else { "/" };
        let (target, shown) = match is_into {
            true => {
                (format!("{target}{slash}{last}"), format!("{}/{last}", to.trim_end_matches('/')))
            }
            false => (target.clone(), (*to).to_owned()),
        };
        let is_placed = place(call, (name, &source), (&shown, &target), deep);
        if !is_placed {
            code = 1;
        } else if moves && let Err(fault) = remove(call, &source) {
            refuse(call, "remove", name, fault);
            code = 1;
        }
    }
    Ok(code)
}

/// Copies one file or directory. Prints an error and returns `false` on failure.
fn place(
    call: &mut Call<'_>,
    (from, source): (&str, &str),
    (to, target): (&str, &str),
    deep: bool,
) -> bool {
    if source == target {
        call.complain(&format!("'{from}' and '{to}' are the same file"));
        return false;
    }
    let entry = match call.world.entry(source) {
        Ok(entry) => entry,
        Err(fault) => {
            refuse(call, "stat", from, fault);
            return false;
        }
    };
    if !entry.is_folder() {
        let is_new = call.world.entry(target).is_err();
        let written = call.world.write(target, entry.kind);
        if is_new && written.is_ok() {
            _ = call.world.set_mode(target, entry.mode);
        }
        if let Err(fault) = written {
            match call.is_busybox() {
                true => refuse(call, "create", to, fault),
                false => refuse(call, "create regular file", to, fault),
            }
        }
        return written.is_ok();
    }
    if !deep {
        match call.is_busybox() {
            true => call.complain(&format!("omitting directory '{from}'")),
            false => call.complain(&format!("-r not specified; omitting directory '{from}'")),
        }
        return false;
    }
    if target.strip_prefix(source).is_some_and(|rest| rest.starts_with('/')) {
        let text = match call.name {
            "mv" => format!("cannot move '{from}' to a subdirectory of itself, '{to}'"),
            _ => format!("cannot copy a directory, '{from}', into itself, '{to}'"),
        };
        call.complain(&text);
        return false;
    }
    let inside = walk(&*call.world, source);
    let mut made = match call.world.entry(target) {
        Ok(_) => Ok(()),
        Err(_) => call.world.make_folder(target),
    };
    for (path, entry) in inside {
        let path = format!("{target}/{path}");
        made = made.and_then(|()| match entry.kind {
            Kind::Folder => match call.world.make_folder(&path) {
                Err(Fault::Exists) => Ok(()),
                made => made,
            },
            kind => call.world.write(&path, kind),
        });
    }
    if let Err(fault) = made {
        refuse(call, "create directory", to, fault);
    }
    made.is_ok()
}

/// Implements `ln -s TARGET NAME`.
pub fn ln(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let [target, name] = args.operands[..] else { return missing(call, "file operand") };
    let path = call.path(name);
    if args.has('f') {
        _ = call.world.remove(&path);
    }
    if call.world.entry(&path).is_ok() || link_at(&*call.world, &path).is_some() {
        match call.is_busybox() {
            true => call.blame(name, Fault::Exists),
            false => call.complain(&format!(
                "failed to create symbolic link '{name}': {}",
                Fault::Exists.text()
            )),
        }
        return Ok(1);
    }
    let kind = match args.has('s') {
        true => Kind::Link(target.into()),
        false => match call.world.entry(&call.path(target)) {
            Ok(entry) => entry.kind,
            Err(fault) => {
                call.blame(target, fault);
                return Ok(1);
            }
        },
    };
    match call.world.write(&path, kind) {
        Ok(()) => Ok(0),
        Err(fault) => {
            call.blame(name, fault);
            Ok(1)
        }
    }
}

/// Implements `chmod MODE FILE...` with an octal or symbolic mode.
pub fn chmod(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let Some((mode, names)) = args.operands.split_first() else { return missing(call, "operand") };
    let mut code = 0;
    for name in names {
        let path = call.path(name);
        let changed = call.world.entry(&path).and_then(|entry| {
            let mode = u16::from_str_radix(mode, 8).unwrap_or_else(|_| changed(entry.mode, mode));
            call.world.set_mode(&path, mode)
        });
        if let Err(fault) = changed {
            call.blame(name, fault);
            code = 1;
        }
    }
    Ok(code)
}

/// Applies a symbolic mode such as `u+x`.
fn changed(mode: u16, text: &str) -> u16 {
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
pub fn mktemp(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "pt");
    for at in 0..1000 {
        let path = format!("/tmp/tmp.{at:06}");
        if call.world.entry(&path).is_ok() {
            continue;
        }
        let made = match args.has('d') {
            true => call.world.make_folder(&path),
            false => call.world.write(&path, Kind::Text(Str::default())),
        };
        return match made {
            Ok(()) => {
                call.say(format!("{path}\n"));
                Ok(0)
            }
            Err(fault) => call.fail(1, fault.text()),
        };
    }
    call.fail(1, Fault::Full.text())
}

/// Implements `dd if=FILE of=FILE bs=N count=N`.
pub fn dd(call: &mut Call<'_>) -> Outcome {
    let value = |name: &str| {
        let all = call.args.iter().rev();
        all.filter_map(|arg| arg.split_once('=')).find(|(known, _)| *known == name)
    };
    let (from, to) = (value("if").map(|it| it.1.to_owned()), value("of").map(|it| it.1.to_owned()));
    let block = value("bs").and_then(|(_, size)| bytes(size)).unwrap_or(512).max(1);
    let count = value("count").and_then(|(_, count)| bytes(count));
    let is_endless = matches!(from.as_deref(), Some("/dev/zero" | "/dev/urandom" | "/dev/random"));
    let kind = match from.as_deref() {
        _ if is_endless => Kind::Bytes(block.saturating_mul(count.unwrap_or(u64::MAX / block))),
        Some(name) => match call.read(name) {
            Ok(text) => Kind::Text(text),
            Err(fault) => return call.fail(1, &format!("can't open '{name}': {}", fault.text())),
        },
        None => Kind::Text(call.all()?.into()),
    };
    let asked = match &kind {
        Kind::Text(text) => text.len() as u64,
        Kind::Bytes(len) => *len,
        _ => 0,
    };
    let (mut written, mut code) = (asked, 0);
    if let Some(to) = to.filter(|to| to != "/dev/null") {
        let path = call.path(&to);
        if let Err(fault) = call.world.write(&path, kind) {
            // A failed write leaves the part that fit in the file.
            written = call.world.entry(&path).map_or(0, |entry| entry.size());
            code = 1;
            match fault {
                Fault::Full => call.complain(&format!("error writing '{to}': {}", fault.text())),
                fault => call.complain(&format!("can't open '{to}': {}", fault.text())),
            }
            if fault != Fault::Full {
                return Ok(1);
            }
        }
    }
    let (read, out) = (asked.min(written + block).div_ceil(block), written.div_ceil(block));
    let text = format!(
        "{read}+0 records in\n{out}+0 records out\n{written} bytes ({}) copied, 0.010000 seconds, \
         {}/s\n",
        shown(written),
        shown(written.saturating_mul(100)),
    );
    call.said.push((crate::Stream::Err, text));
    Ok(code)
}

/// Parses a size such as `10`, `4k`, `1M` or `2G` into bytes.
pub fn bytes(text: &str) -> Option<u64> {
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
fn shown(bytes: u64) -> String {
    let (unit, name) = match bytes {
        0..1024 => return format!("{bytes}B"),
        1024..1_048_576 => (1 << 10, "KB"),
        1_048_576..1_073_741_824 => (1 << 20, "MB"),
        _ => (1 << 30, "GB"),
    };
    format!("{}.{}{name}", bytes / unit, bytes % unit * 10 / unit)
}
