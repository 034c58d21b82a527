//! File metadata utilities: `ls`, `stat`, `du`, `readlink`.
//!
//! Models coreutils and BusyBox.

use super::system::lookup_name;
use super::{Args, Call, ToolResult};
use crate::files::{Entry, FileKind, FsError, parent_dir, read_link, walk};
use orrery_api::{Str, Timestamp};
use orrery_sim::SharedSort;

/// The output options of `ls`.
#[derive(Clone, Copy)]
struct ListOptions {
    long: bool,
    numeric_ids: bool,
    classify: bool,
    human_readable: bool,
    busybox: bool,
}

/// Implements `ls [-laRdnhF1] [FILE]...`.
pub fn ls(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let mut names = if args.operands.is_empty() { vec!["."] } else { args.operands.clone() };
    names.shared_sort();
    let options = ListOptions {
        long: args.has('l') || args.has('n'),
        numeric_ids: args.has('n'),
        classify: args.has('F') || args.has('p'),
        human_readable: args.has('h'),
        busybox: call.is_busybox(),
    };
    let (mut code, mut files, mut dirs) = (0, Vec::new(), Vec::new());
    for name in &names {
        match call.world.entry(&call.path(name)) {
            Ok(entry) if entry.is_dir() && !args.has('d') => dirs.push((*name).to_owned()),
            Ok(entry) => files.push((Str::from(*name), entry)),
            Err(error) => {
                code = if options.busybox { 1 } else { 2 };
                match options.busybox {
                    true => call.print_fs_error(name, error),
                    false => {
                        call.print_error(&format!("cannot access '{name}': {}", error.message()))
                    }
                }
            }
        }
    }
    let id_files = ["/etc/passwd", "/etc/group"].map(|path| call.read(path).unwrap_or_default());
    let mut has_printed = !files.is_empty();
    let links = links(call, "", &files, options);
    call.print(lines(&files, options, &id_files, &links));
    if args.has('R') {
        dirs = dirs.iter().flat_map(|name| with_subdirs(call, name)).collect();
    }
    for name in &dirs {
        let path = call.path(name);
        let mut children = match call.world.list(&path) {
            Ok(children) => children,
            Err(error) => {
                call.print_error(&format!("can't open '{name}': {}", error.message()));
                code = 1;
                continue;
            }
        };
        children.retain(|(name, _)| !name.starts_with('.') || args.has('a') || args.has('A'));
        if args.has('a') {
            let entry = |path: &str| call.world.entry(path).unwrap_or_else(|_| Entry::dir());
            let parent = entry(parent_dir(&path));
            children.splice(0..0, [(".".into(), entry(&path)), ("..".into(), parent)]);
        }
        if args.has('t') {
            children.shared_sort_by_key(|(_, entry)| std::cmp::Reverse(entry.modified));
        }
        if args.has('r') {
            children.reverse();
        }
        if dirs.len() > 1 || names.len() > 1 || args.has('R') {
            call.print(format!("{}{name}:\n", if has_printed { "\n" } else { "" }));
        }
        has_printed = true;
        if options.long {
            let blocks: u64 = children.iter().map(|(_, entry)| blocks(entry)).sum();
            call.print(format!("total {blocks}\n"));
        }
        let links = self::links(call, name, &children, options);
        call.print(lines(&children, options, &id_files, &links));
    }
    Ok(code)
}

/// Returns a directory and all its subdirectories.
fn with_subdirs(call: &Call<'_>, name: &str) -> Vec<String> {
    let all = walk(&*call.world, &call.path(name)).into_iter();
    let subdirs = all.filter(|(_, entry)| entry.is_dir());
    let subdirs = subdirs.map(|(path, _)| format!("{}/{path}", name.trim_end_matches('/')));
    std::iter::once(name.to_owned()).chain(subdirs).collect()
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
    if !options.long {
        let mark = |entry: &Entry| match &entry.kind {
            FileKind::Dir if options.classify => "/",
            FileKind::Link(_) if options.classify => "@",
            _ => "",
        };
        return files.iter().map(|(name, entry)| format!("{name}{}\n", mark(entry))).collect();
    }
    let size = |entry: &Entry| {
        if options.human_readable { human_size(entry.size()) } else { entry.size().to_string() }
    };
    let width = files.iter().map(|(_, entry)| size(entry).len()).max().unwrap_or_default();
    let links_width = links.iter().max().map_or(1, |links| links.to_string().len());
    let line = |((name, entry), links): (&(Str, Entry), &usize)| {
        let size = size(entry);
        let id_name = |number: u32, id_files: &str| match lookup_name(id_files, number) {
            _ if options.numeric_ids => number.to_string(),
            Some(name) => name,
            None if number == 0 => "root".to_owned(),
            None => number.to_string(),
        };
        let (owner, group) =
            (id_name(entry.owner, &id_files[0]), id_name(entry.group, &id_files[1]));
        let (time, mode) = (format_mtime(entry), format_mode(entry));
        let end = match &entry.kind {
            FileKind::Link(target) => format!(" -> {target}"),
            FileKind::Dir if options.classify => "/".to_owned(),
            _ => String::new(),
        };
        match options.busybox {
            true => {
                format!("{mode} {links:>4} {owner:<8} {group:<8} {size:>9} {time} {name}{end}\n")
            }
            false => {
                format!(
                    "{mode} {links:>links_width$} {owner} {group} {size:>width$} {time} {name}{end}\n"
                )
            }
        }
    };
    files.iter().zip(links).map(line).collect()
}

fn human_size(bytes: u64) -> String {
    match bytes {
        0..1024 => bytes.to_string(),
        1024..1_048_576 => format!("{}.{}K", bytes >> 10, (bytes % 1024) * 10 / 1024),
        _ => format!("{}.{}M", bytes >> 20, (bytes % 1_048_576) * 10 / 1_048_576),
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
pub fn stat(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "c");
    let mut code = 0;
    for name in &args.operands {
        let entry = match call.world.entry(&call.path(name)) {
            Ok(entry) => entry,
            Err(error) => {
                let cannot = if call.is_busybox() { "can't" } else { "cannot" };
                call.print_error(&format!("{cannot} stat '{name}': {}", error.message()));
                code = 1;
                continue;
            }
        };
        let (mode, size) = (entry.mode & 0o7777, entry.size());
        let text = match args.value('c') {
            Some(format) => {
                let text = format.replace("%a", &format!("{mode:o}")).replace("%n", name);
                let text =
                    text.replace("%s", &size.to_string()).replace("%A", &format_mode(&entry));
                let text = text.replace("%u", &entry.owner.to_string());
                text.replace("%g", &entry.group.to_string()) + "\n"
            }
            None => format!(
                "  File: {name}\n  Size: {size}\nAccess: ({mode:04o}/{})  Uid: ({:>5})   Gid: ({:>5})\n",
                format_mode(&entry),
                entry.owner,
                entry.group
            ),
        };
        call.print(text);
    }
    Ok(code)
}

/// Implements `du [-sh] [FILE]...`.
pub fn du(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "d");
    let names = if args.operands.is_empty() { vec!["."] } else { args.operands.clone() };
    for name in names {
        let path = call.path(name);
        let own = call.world.entry(&path).map_or(0, |entry| blocks(&entry));
        let contents: u64 = walk(&*call.world, &path).iter().map(|(_, entry)| blocks(entry)).sum();
        let total = own + contents;
        let size = if args.has('h') { human_size(total * 1024) } else { total.to_string() };
        call.print(format!("{size}\t{name}\n"));
    }
    Ok(0)
}

/// Implements `readlink [-f] FILE`.
pub fn readlink(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let Some(name) = args.operands.first() else { return Ok(1) };
    if args.has('f') {
        return realpath(call);
    }
    match read_link(&*call.world, &call.path(name)) {
        Some(target) => {
            call.print(format!("{target}\n"));
            Ok(0)
        }
        None => Ok(1),
    }
}

/// Implements `realpath FILE`.
pub fn realpath(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    for name in args.operands {
        let path = call.path(name);
        if call.world.entry(&path).is_err() {
            call.print_fs_error(name, FsError::NotFound);
            return Ok(1);
        }
        call.print(format!("{path}\n"));
    }
    Ok(0)
}

/// Implements `fallocate -l SIZE FILE`: creates a file that has a size but no stored content.
pub fn fallocate(call: &mut Call<'_>) -> ToolResult {
    let (size, name) = match call.args {
        [flag, size, name] if *flag == "-l" => (crate::parse_size(size), name.to_string()),
        _ => return call.fail(1, "no length argument specified"),
    };
    let Some(size) = size else { return call.fail(1, "invalid length value specified") };
    let path = call.path(&name);
    match call.world.write(&path, crate::files::FileKind::Bytes(size)) {
        Ok(()) => Ok(0),
        Err(FsError::NoSpace) => call.fail(1, "fallocate failed: No space left on device"),
        Err(error) => call.fail(1, &format!("cannot open {name}: {}", error.message())),
    }
}
