//! File metadata utilities: `ls`, `stat`, `du`, `readlink`.
//!
//! Models coreutils and BusyBox.

use super::machine::name_in;
use super::{Args, Call, Outcome};
use crate::files::{Entry, Fault, Kind, folder_of, link_at, walk};
use orrery_api::{Str, Timestamp};
use orrery_sim::SharedSort;

/// The output options of `ls`.
#[derive(Clone, Copy)]
struct Shown {
    long: bool,
    numbers: bool,
    marked: bool,
    readable: bool,
    busybox: bool,
}

/// Implements `ls [-laRdnhF1] [FILE]...`.
pub fn ls(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let mut names = if args.operands.is_empty() { vec!["."] } else { args.operands.clone() };
    names.shared_sort();
    let shown = Shown {
        long: args.has('l') || args.has('n'),
        numbers: args.has('n'),
        marked: args.has('F') || args.has('p'),
        readable: args.has('h'),
        busybox: call.is_busybox(),
    };
    let (mut code, mut files, mut folders) = (0, Vec::new(), Vec::new());
    for name in &names {
        match call.world.entry(&call.path(name)) {
            Ok(entry) if entry.is_folder() && !args.has('d') => folders.push((*name).to_owned()),
            Ok(entry) => files.push((Str::from(*name), entry)),
            Err(fault) => {
                code = if shown.busybox { 1 } else { 2 };
                match shown.busybox {
                    true => call.blame(name, fault),
                    false => call.complain(&format!("cannot access '{name}': {}", fault.text())),
                }
            }
        }
    }
    let known = ["/etc/passwd", "/etc/group"].map(|path| call.read(path).unwrap_or_default());
    let mut has_said = !files.is_empty();
    let links = links(call, "", &files, shown);
    call.say(lines(&files, shown, &known, &links));
    if args.has('R') {
        folders = folders.iter().flat_map(|name| with_inner(call, name)).collect();
    }
    for name in &folders {
        let path = call.path(name);
        let mut inside = match call.world.list(&path) {
            Ok(inside) => inside,
            Err(fault) => {
                call.complain(&format!("can't open '{name}': {}", fault.text()));
                code = 1;
                continue;
            }
        };
        inside.retain(|(name, _)| !name.starts_with('.') || args.has('a') || args.has('A'));
        if args.has('a') {
            let entry = |path: &str| call.world.entry(path).unwrap_or_else(|_| Entry::folder());
            let above = entry(folder_of(&path));
            inside.splice(0..0, [(".".into(), entry(&path)), ("..".into(), above)]);
        }
        if args.has('t') {
            inside.shared_sort_by_key(|(_, entry)| std::cmp::Reverse(entry.changed));
        }
        if args.has('r') {
            inside.reverse();
        }
        if folders.len() > 1 || names.len() > 1 || args.has('R') {
            call.say(format!("{}{name}:\n", if has_said { "\n" } else { "" }));
        }
        has_said = true;
        if shown.long {
            let blocks: u64 = inside.iter().map(|(_, entry)| blocks(entry)).sum();
            call.say(format!("total {blocks}\n"));
        }
        let links = self::links(call, name, &inside, shown);
        call.say(lines(&inside, shown, &known, &links));
    }
    Ok(code)
}

/// Returns a directory and all its subdirectories.
fn with_inner(call: &Call<'_>, name: &str) -> Vec<String> {
    let all = walk(&*call.world, &call.path(name)).into_iter();
    let below = all.filter(|(_, entry)| entry.is_folder());
    let below = below.map(|(path, _)| format!("{}/{path}", name.trim_end_matches('/')));
    std::iter::once(name.to_owned()).chain(below).collect()
}

/// Returns the disk usage in KiB. Symlinks and sticky directories (assumed to be tmpfs) use none.
fn blocks(entry: &Entry) -> u64 {
    match &entry.kind {
        Kind::Link(_) => 0,
        Kind::Folder if entry.mode & 0o1000 != 0 => 0,
        Kind::Folder => 4,
        _ => entry.size().div_ceil(4096) * 4,
    }
}

/// Returns the hard link count of each entry. A directory has 2, plus one per subdirectory.
fn links(call: &Call<'_>, folder: &str, files: &[(Str, Entry)], shown: Shown) -> Vec<usize> {
    let count = |(name, entry): &(Str, Entry)| {
        if !entry.is_folder() || !shown.long {
            return 1;
        }
        let name = if folder.is_empty() { name.to_string() } else { format!("{folder}/{name}") };
        let inside = call.world.list(&call.path(&name)).unwrap_or_default();
        2 + inside.iter().filter(|(_, entry)| entry.is_folder()).count()
    };
    files.iter().map(count).collect()
}

fn lines(files: &[(Str, Entry)], shown: Shown, known: &[Str; 2], links: &[usize]) -> String {
    if !shown.long {
        let mark = |entry: &Entry| match &entry.kind {
            Kind::Folder if shown.marked => "/",
            Kind::Link(_) if shown.marked => "@",
            _ => "",
        };
        return files.iter().map(|(name, entry)| format!("{name}{}\n", mark(entry))).collect();
    }
    let size = |entry: &Entry| {
        if shown.readable { readable(entry.size()) } else { entry.size().to_string() }
    };
    let width = files.iter().map(|(_, entry)| size(entry).len()).max().unwrap_or_default();
    let most = links.iter().max().map_or(1, |links| links.to_string().len());
    let line = |((name, entry), links): (&(Str, Entry), &usize)| {
        let size = size(entry);
        let who = |number: u32, known: &str| match name_in(known, number) {
            _ if shown.numbers => number.to_string(),
            Some(name) => name,
            None if number == 0 => "root".to_owned(),
            None => number.to_string(),
        };
        let (owner, group) = (who(entry.owner, &known[0]), who(entry.group, &known[1]));
        let (time, mode) = (time_of(entry), mode_of(entry));
        let end = match &entry.kind {
            Kind::Link(target) => format!(" -> {target}"),
            Kind::Folder if shown.marked => "/".to_owned(),
            _ => String::new(),
        };
        match shown.busybox {
            true => {
                format!("{mode} {links:>4} {owner:<8} {group:<8} {size:>9} {time} {name}{end}\n")
            }
            false => {
                format!("{mode} {links:>most$} {owner} {group} {size:>width$} {time} {name}{end}\n")
            }
        }
    };
    files.iter().zip(links).map(line).collect()
}

fn readable(bytes: u64) -> String {
    match bytes {
        0..1024 => bytes.to_string(),
        1024..1_048_576 => format!("{}.{}K", bytes >> 10, (bytes % 1024) * 10 / 1024),
        _ => format!("{}.{}M", bytes >> 20, (bytes % 1_048_576) * 10 / 1_048_576),
    }
}

/// Formats a mode such as `drwxr-xr-x`.
fn mode_of(entry: &Entry) -> String {
    let (kind, mode) = match &entry.kind {
        Kind::Folder => ("d", entry.mode),
        // A symlink always shows 0777; the permissions of its target apply.
        Kind::Link(_) => ("l", 0o777),
        _ => ("-", entry.mode),
    };
    let mut text = String::from(kind);
    for at in (0..9).rev() {
        let letter = ['x', 'w', 'r'][at % 3];
        text.push(if mode >> at & 1 == 1 { letter } else { '-' });
    }
    let special = [(0o4000, 3, 's'), (0o2000, 6, 's'), (0o1000, 9, 't')];
    for (_, at, letter) in special.into_iter().filter(|(bit, ..)| entry.mode & bit != 0) {
        let is_set = text.as_bytes()[at] == b'x';
        let letter = if is_set { letter } else { letter.to_ascii_uppercase() };
        text.replace_range(at..=at, letter.encode_utf8(&mut [0; 4]));
    }
    text
}

/// Formats the modification time, such as `Dec 23 17:19`.
fn time_of(entry: &Entry) -> String {
    let text = Timestamp::at(entry.changed).rfc1123();
    let part = |range: std::ops::Range<usize>| text.get(range).unwrap_or_default().to_owned();
    let day = part(5..7);
    format!("{} {:>2} {}", part(8..11), day.trim_start_matches('0'), part(17..22))
}

/// Implements `stat FILE...`.
pub fn stat(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "c");
    let mut code = 0;
    for name in &args.operands {
        let entry = match call.world.entry(&call.path(name)) {
            Ok(entry) => entry,
            Err(fault) => {
                let cannot = if call.is_busybox() { "can't" } else { "cannot" };
                call.complain(&format!("{cannot} stat '{name}': {}", fault.text()));
                code = 1;
                continue;
            }
        };
        let (mode, size) = (entry.mode & 0o7777, entry.size());
        let text = match args.value('c') {
            Some(format) => {
                let text = format.replace("%a", &format!("{mode:o}")).replace("%n", name);
                let text = text.replace("%s", &size.to_string()).replace("%A", &mode_of(&entry));
                let text = text.replace("%u", &entry.owner.to_string());
                text.replace("%g", &entry.group.to_string()) + "\n"
            }
            None => format!(
                "  File: {name}\n  Size: {size}\nAccess: ({mode:04o}/{})  Uid: ({:>5})   Gid: ({:>5})\n",
                mode_of(&entry),
                entry.owner,
                entry.group
            ),
        };
        call.say(text);
    }
    Ok(code)
}

/// Implements `du [-sh] [FILE]...`.
pub fn du(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "d");
    let names = if args.operands.is_empty() { vec!["."] } else { args.operands.clone() };
    for name in names {
        let path = call.path(name);
        let own = call.world.entry(&path).map_or(0, |entry| blocks(&entry));
        let inside: u64 = walk(&*call.world, &path).iter().map(|(_, entry)| blocks(entry)).sum();
        let total = own + inside;
        let size = if args.has('h') { readable(total * 1024) } else { total.to_string() };
        call.say(format!("{size}\t{name}\n"));
    }
    Ok(0)
}

/// Implements `readlink [-f] FILE`.
pub fn readlink(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    let Some(name) = args.operands.first() else { return Ok(1) };
    if args.has('f') {
        return realpath(call);
    }
    match link_at(&*call.world, &call.path(name)) {
        Some(target) => {
            call.say(format!("{target}\n"));
            Ok(0)
        }
        None => Ok(1),
    }
}

/// Implements `realpath FILE`.
pub fn realpath(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "");
    for name in args.operands {
        let path = call.path(name);
        if call.world.entry(&path).is_err() {
            call.blame(name, Fault::Missing);
            return Ok(1);
        }
        call.say(format!("{path}\n"));
    }
    Ok(0)
}

/// Implements `fallocate -l SIZE FILE`: creates a file that has a size but no stored content.
pub fn fallocate(call: &mut Call<'_>) -> Outcome {
    let (size, name) = match call.args {
        [flag, size, name] if *flag == "-l" => (crate::bytes(size), name.to_string()),
        _ => return call.fail(1, "no length argument specified"),
    };
    let Some(size) = size else { return call.fail(1, "invalid length value specified") };
    let path = call.path(&name);
    match call.world.write(&path, crate::files::Kind::Bytes(size)) {
        Ok(()) => Ok(0),
        Err(Fault::Full) => call.fail(1, "fallocate failed: No space left on device"),
        Err(fault) => call.fail(1, &format!("cannot open {name}: {}", fault.text())),
    }
}
