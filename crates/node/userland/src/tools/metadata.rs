//! File metadata utilities: `ls`, `stat`, `du`, `readlink`.
//!
//! Models coreutils and BusyBox.

use super::file::print_cannot;
use super::printf::pad;
use super::system::lookup_name;
use super::{Args, Call, ToolResult};
use crate::files::{Entry, FileKind, FsError, parent_dir, read_link, resolve_symlinks, walk};
use orrery_api::{Str, Timestamp};
use orrery_sim::{SharedSort, declined, wrap};

/// The output options of `ls`.
#[derive(Clone, Copy)]
struct ListOptions {
    long: bool,
    numeric_ids: bool,
    classify: bool,
    marks_dirs: bool,
    human_readable: bool,
    busybox: bool,
}

/// Implements `ls [OPTION]... [FILE]...`.
pub(super) fn ls(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut names = if args.operands.is_empty() { vec!["."] } else { args.operands.clone() };
    names.shared_sort();
    let options = ListOptions {
        long: args.has("l|n"),
        numeric_ids: args.has('n'),
        classify: args.has('F'),
        marks_dirs: args.has("F|p"),
        human_readable: args.has('h'),
        busybox: call.is_busybox(),
    };
    let mut code = 0;
    let mut operands = Vec::new();
    let failure = if options.busybox { 1 } else { 2 };
    for name in &names {
        let follows = args.has('L') || !args.has("l|n|d|F") || name.ends_with('/');
        match call.entry(name, follows).or_else(|_| call.entry(name, false)) {
            Ok(entry) => operands.push((Str::from(*name), entry)),
            Err(error) => {
                code = failure;
                match options.busybox {
                    true => call.print_fs_error(name, error),
                    false => print_cannot(call, "access", name, error),
                }
            }
        }
    }
    sort(&mut operands, args);
    let (mut dirs, files): (Vec<_>, Vec<_>) =
        operands.into_iter().partition(|(_, entry)| entry.is_dir() && !args.has('d'));
    let id_files = ["/etc/passwd", "/etc/group"].map(|path| call.read(path).unwrap_or_default());
    let mut has_printed = !files.is_empty();
    call.print(lines(&files, options, &id_files, &links(call, "", &files, options)));
    dirs.reverse();
    while let Some((name, _)) = dirs.pop().filter(|_| !call.is_output_full()) {
        let children = match children(call, &name) {
            Ok(children) => children,
            Err(error) => {
                print_cannot(
                    call,
                    if options.busybox { "open" } else { "open directory" },
                    &name,
                    error,
                );
                code = failure;
                continue;
            }
        };
        if names.len() > 1 || args.has('R') {
            call.print(format!("{}{name}:\n", if has_printed { "\n" } else { "" }));
        }
        has_printed = true;
        if options.long {
            let blocks: u64 = children.iter().map(|(_, entry)| blocks(entry)).sum();
            let total = if options.human_readable {
                human_size(blocks << 10, options.busybox)
            } else {
                blocks.to_string()
            };
            call.print(format!("total {total}\n"));
        }
        call.print(lines(&children, options, &id_files, &links(call, &name, &children, options)));
        for (child, entry) in children.into_iter().rev() {
            if args.has('R') && entry.is_dir() && !matches!(child.as_str(), "." | "..") {
                dirs.push((format!("{}/{child}", name.trim_end_matches('/')).into(), entry));
            }
        }
    }
    Ok(code)
}

/// Returns the entries that `ls` shows of a directory, in order.
fn children(call: &Call<'_>, name: &str) -> Result<Vec<(Str, Entry)>, FsError> {
    let args = call.options;
    let path = call.path(name);
    let mut children = call.world.list(&path)?;
    children.retain(|(name, _)| !name.starts_with('.') || args.has("a|A"));
    for (name, entry) in children.iter_mut().filter(|_| args.has('L')) {
        if let Ok(target) = call.entry(&format!("{path}/{name}"), true) {
            *entry = target;
        }
    }
    if args.has('a') {
        let entry = |path: &str| call.world.entry(path).unwrap_or_else(|_| Entry::dir());
        children
            .splice(0..0, [(".".into(), entry(&path)), ("..".into(), entry(parent_dir(&path)))]);
    }
    sort(&mut children, args);
    Ok(children)
}

/// Orders entries that are sorted by name as `-t`, `-S` and `-r` ask.
fn sort(entries: &mut [(Str, Entry)], args: &Args<'_>) {
    let by_size = args.has('S');
    if by_size || args.has('t') {
        let key = |entry: &Entry| if by_size { entry.size() } else { entry.modified.as_micros() };
        entries.shared_sort_by_key(|(_, entry)| std::cmp::Reverse(key(entry)));
    }
    if args.has('r') {
        entries.reverse();
    }
}

/// Returns the disk usage in KiB. Symlinks and sticky directories (assumed to be tmpfs) use none.
fn blocks(entry: &Entry) -> u64 {
    match &entry.kind {
        FileKind::Link(_) => 0,
        FileKind::Dir if entry.mode & 0o1000 != 0 => 0,
        FileKind::Dir => 4,
        _ => entry.size().div_ceil(4096) * 4,
    }
}

/// Returns the hard link count of each entry. A directory has 2, plus one per subdirectory.
fn links(call: &Call<'_>, dir: &str, files: &[(Str, Entry)], options: ListOptions) -> Vec<usize> {
    let count = |(name, entry): &(Str, Entry)| {
        if !entry.is_dir() || !options.long {
            return 1;
        }
        let name = if dir.is_empty() { name.to_string() } else { format!("{dir}/{name}") };
        let children = call.world.list(&call.path(&name)).unwrap_or_default();
        2 + children.iter().filter(|(_, entry)| entry.is_dir()).count()
    };
    files.iter().map(count).collect()
}

fn lines(
    files: &[(Str, Entry)],
    options: ListOptions,
    id_files: &[Str; 2],
    links: &[usize],
) -> String {
    let mark = |entry: &Entry| match &entry.kind {
        FileKind::Link(target) if options.long => format!(" -> {target}"),
        FileKind::Dir if options.marks_dirs => "/".into(),
        FileKind::Link(_) if options.classify => "@".into(),
        _ if options.classify && entry.mode & 0o111 != 0 => "*".into(),
        _ => String::new(),
    };
    if !options.long {
        return files.iter().map(|(name, entry)| format!("{name}{}\n", mark(entry))).collect();
    }
    let cells = |((_, entry), links): (&(Str, Entry), &usize)| {
        let name =
            |id, file: &str| if options.numeric_ids { format!("{id}") } else { id_name(file, id) };
        let size = match options.human_readable {
            true => human_size(entry.size(), options.busybox),
            false => entry.size().to_string(),
        };
        [links.to_string(), name(entry.owner, &id_files[0]), name(entry.group, &id_files[1]), size]
    };
    let rows: Vec<[String; 4]> = files.iter().zip(links).map(cells).collect();
    let widest = |at: usize| rows.iter().map(|row| row[at].len()).max().unwrap_or(0).min(64);
    let [a, b, c, d] = if options.busybox { [4, 8, 8, 9] } else { [0, 1, 2, 3].map(widest) };
    let line = |((name, entry), [links, owner, group, size]): (&(Str, Entry), &[String; 4])| {
        let mode = format_mode(entry);
        let time = format_mtime(entry);
        let mark = mark(entry);
        format!("{mode} {links:>a$} {owner:<b$} {group:<c$} {size:>d$} {time} {name}{mark}\n")
    };
    files.iter().zip(&rows).map(line).collect()
}

/// Returns the name of an ID in text formatted like `/etc/passwd`, or else its number.
fn id_name(file: &str, id: u32) -> String {
    lookup_name(file, id).unwrap_or_else(|| if id == 0 { "root".into() } else { id.to_string() })
}

/// Formats a size such as `4.0K`. GNU rounds up, and omits the decimal from 10.
pub(super) fn human_size(bytes: u64, is_busybox: bool) -> String {
    let Some(power) = (1..5).rfind(|power| bytes >> (10 * power) > 0) else {
        return bytes.to_string();
    };
    let unit = 1_u64 << (10 * power);
    let letter = &"KMGT"[power - 1..power];
    let tenths = bytes.saturating_mul(10);
    match if is_busybox { (tenths / (unit / 2)).div_ceil(2) } else { tenths.div_ceil(unit) } {
        100.. if !is_busybox => format!("{}{letter}", bytes.div_ceil(unit)),
        tenths => format!("{}.{}{letter}", tenths / 10, tenths % 10),
    }
}

/// Formats a mode such as `drwxr-xr-x`.
fn format_mode(entry: &Entry) -> String {
    let (kind, mode) = match &entry.kind {
        FileKind::Dir => ("d", entry.mode),
        // A symlink always shows 0777; the permissions of its target apply.
        FileKind::Link(_) => ("l", 0o777),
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
fn format_mtime(entry: &Entry) -> String {
    let text = Timestamp::at(entry.modified).rfc1123();
    let part = |range: std::ops::Range<usize>| text.get(range).unwrap_or_default().to_owned();
    let day = part(5..7);
    format!("{} {:>2} {}", part(8..11), day.trim_start_matches('0'), part(17..22))
}

/// Implements `stat FILE...`.
pub(super) fn stat(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut code = 0;
    for name in &args.operands {
        let entry = match call.entry(name, args.has('L') || name.ends_with('/')) {
            Ok(entry) => entry,
            Err(error) => {
                print_cannot(call, "stat", name, error);
                code = 1;
                continue;
            }
        };
        let format = args.value('c').unwrap_or(
            "  File: %n\n  Size: %s\t%F\nAccess: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)\n\
             Modify: %y",
        );
        let mut pieces = format.split('%');
        call.print(pieces.next().unwrap_or_default());
        for piece in pieces {
            let (width, rest) =
                piece.split_at(piece.bytes().take_while(u8::is_ascii_digit).count());
            let Some(text) = rest.chars().next().and_then(|it| stat_field(call, it, name, &entry))
            else {
                return call.fail(2, declined!("%{rest:.1} is not simulated"));
            };
            let fill = if width.starts_with('0') { "0" } else { " " };
            call.print(pad(&text, width.parse::<u8>().unwrap_or(0).into(), fill) + &rest[1..]);
        }
        call.print("\n");
    }
    Ok(code)
}

fn stat_field(call: &Call<'_>, letter: char, name: &str, entry: &Entry) -> Option<String> {
    Some(match letter {
        'a' => format!("{:o}", entry.mode & 0o7777),
        'A' => format_mode(entry),
        'n' => name.into(),
        's' => entry.size().to_string(),
        'u' => entry.owner.to_string(),
        'g' => entry.group.to_string(),
        'U' => id_name(&call.read("/etc/passwd").unwrap_or_default(), entry.owner),
        'G' => id_name(&call.read("/etc/group").unwrap_or_default(), entry.group),
        'Y' => Timestamp::at(entry.modified).0.to_string(),
        'y' => super::time::long_time(entry.modified),
        'F' => match entry.kind {
            FileKind::Dir => "directory",
            FileKind::Link(_) => "symbolic link",
            _ if entry.size() == 0 => "regular empty file",
            _ => "regular file",
        }
        .into(),
        _ => return None,
    })
}

/// Implements `du [-achms] [-d DEPTH] [FILE]...`.
pub(super) fn du(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let is_busybox = call.is_busybox();
    let depth_max = args.value('d').and_then(|depth| depth.parse().ok()).unwrap_or(usize::MAX);
    let depth_max = if args.has('s') { 0 } else { depth_max };
    let line = |blocks: u64, name: &str| match () {
        () if args.has('h') => format!("{}\t{name}\n", human_size(blocks << 10, is_busybox)),
        () => format!("{}\t{name}\n", blocks.div_ceil(if args.has('m') { 1024 } else { 1 })),
    };
    let mut total = 0;
    let mut code = 0;
    for name in if args.operands.is_empty() { &["."] } else { &args.operands[..] } {
        let entry = match call.entry(name, true) {
            Ok(entry) => entry,
            Err(error) => {
                print_cannot(call, "access", name, error);
                code = 1;
                continue;
            }
        };
        // The entries that enclose the current one, with their blocks so far and whether to print.
        let mut open = vec![(name.to_string(), blocks(&entry), true)];
        let entries = walk(&*call.world, &call.path(name));
        for next in entries.iter().map(Some).chain([None]) {
            let depth = next.map_or(0, |(path, _)| path.matches('/').count() + 1);
            while open.len() > depth
                && let Some((path, sum, is_shown)) = open.pop()
            {
                call.print(if is_shown { line(sum, &path) } else { String::new() });
                *open.last_mut().map_or(&mut total, |(_, sum, _)| sum) += sum;
            }
            open.extend(next.map(|(path, entry)| {
                let is_shown = depth <= depth_max && (entry.is_dir() || args.has('a'));
                (format!("{}/{path}", name.trim_end_matches('/')), blocks(entry), is_shown)
            }));
        }
    }
    call.print(if args.has('c') { line(total, "total") } else { String::new() });
    Ok(code)
}

/// Implements `readlink [-efm] FILE...` and `realpath`.
pub(super) fn readlink(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let is_realpath = call.name == "realpath";
    let mut code = i32::from(args.operands.is_empty());
    for name in &args.operands {
        let link = |path: &str| read_link(&*call.world, path);
        let exists = |path: &String| {
            args.has('m')
                || call.world.entry(if args.has('e') { path } else { parent_dir(path) }).is_ok()
        };
        let found = match is_realpath || args.has("e|f|m") {
            true => resolve_symlinks(&call.path(name), link).ok().filter(exists),
            false => link(&call.path(name)).map(|target| target.to_string()),
        };
        code |= i32::from(found.is_none());
        match found {
            Some(path) => call.print(path + "\n"),
            None if is_realpath => call.print_fs_error(name, FsError::NotFound),
            None => {}
        }
    }
    Ok(code)
}

/// Implements `fallocate -l SIZE FILE`: creates a file that has a size but no stored content.
pub(super) fn fallocate(call: &mut Call<'_>) -> ToolResult {
    let (size, name) = match (call.options.value('l'), &call.options.operands[..]) {
        (Some(size), [name]) => (crate::parse_size(size), name),
        _ => return call.fail(1, "no length argument specified"),
    };
    let Some(size) = size else { return call.fail(1, "invalid length value specified") };
    let path = call.path(name);
    match call.world.write(&path, crate::files::FileKind::Bytes(size)) {
        Ok(()) => Ok(0),
        Err(FsError::NoSpace) => call.fail(1, "fallocate failed: No space left on device"),
        Err(error) => call.fail(1, wrap!(error, "cannot open {name}: {error}")),
    }
}
