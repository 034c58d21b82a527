//! `tar`: creates, lists and extracts archives.
//!
//! Models the parts of GNU and BusyBox tar that `kubectl cp` and typical commands use. Archives are
//! POSIX ustar, so real clients can read them.

use super::{Args, Call, ToolResult};
use crate::files::{Entry, FileKind, FsError, walk};
use crate::{Stream, glob, gzip};
use orrery_api::Str;
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::budget::check_size;
use orrery_sim::{Printout, declined, wrap};

/// The archive block size in bytes.
const BLOCK: usize = 512;

/// Implements `tar c|x|t [-f ARCHIVE] [-C DIR] [NAME...]`.
pub(super) fn tar(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let cwd = call.path(args.value('C').unwrap_or("."));
    let archive = args.value('f').filter(|name| *name != "-").map(|name| call.path(name));
    if args.has('t') && args.has('v') {
        call.print_error(declined!("the long listing of -tv is not simulated"));
    }
    match () {
        () if args.has('c') => pack(call, args, &cwd, archive),
        () if args.has('x') || args.has('t') => {
            let text = match archive {
                Some(path) => match call.read(&path) {
                    Ok(text) => text,
                    Err(error) => {
                        return call.fail(2, wrap!(error, "can't open '{path}': {error}"));
                    }
                },
                None => Str::from(call.stdin_to_eof()?),
            };
            let bytes = from_text(&text);
            if !args.has('z') && !bytes.starts_with(&gzip::MAGIC) {
                return unpack(call, args, &cwd, &bytes);
            }
            match gzip::decompress(&bytes) {
                Ok(bytes) => unpack(call, args, &cwd, &bytes),
                Err(reason) => call.fail(2, &reason),
            }
        }
        () => call.fail(2, "You must specify one of the '-ctx' options"),
    }
}

fn pack(call: &mut Call<'_>, args: &Args<'_>, cwd: &str, archive: Option<String>) -> ToolResult {
    let mut text = String::new();
    let mut code = 0;
    let mut listed = String::new();
    let mut has_warned = false;
    for name in &args.operands {
        let path = crate::files::absolute_path(cwd, name);
        let Ok(entry) = call.world.entry(&path) else {
            let reason = FsError::NotFound.printout();
            call.print_error(&match call.is_busybox() {
                true => wrap!(reason, "{name}: {reason}"),
                false => wrap!(reason, "{name}: Cannot stat: {reason}"),
            });
            code = if call.is_busybox() { 1 } else { 2 };
            continue;
        };
        if name.starts_with('/') && !std::mem::replace(&mut has_warned, true) {
            call.print_error(match call.is_busybox() {
                true => "removing leading '/' from member names",
                false => "Removing leading `/' from member names",
            });
        }
        let root = name.trim_matches('/');
        let descendants = if entry.is_dir() { walk(&*call.world, &path) } else { Vec::new() };
        let descendants =
            descendants.into_iter().map(|(relative, entry)| (format!("{root}/{relative}"), entry));
        for (name, entry) in std::iter::once((root.to_owned(), entry)).chain(descendants) {
            if is_excluded(args, &name) {
                continue;
            }
            // A symlink is archived as its target.
            let entry = match entry.kind {
                FileKind::Link(_) => {
                    let path = crate::files::absolute_path(cwd, &name);
                    call.world.entry(&path).unwrap_or(entry)
                }
                _ => entry,
            };
            listed += &format!("{name}{}\n", if entry.is_dir() { "/" } else { "" });
            if let Err(reason) = append_member(&mut text, &name, &entry) {
                return call.fail(2, wrap!(reason, "{name}: {reason}"));
            }
        }
    }
    text += &"\0".repeat(2 * BLOCK);
    if args.has('z') {
        text = to_text(&gzip::compress(&from_text(&text)));
    }
    if args.has('v') {
        call.output
            .push((if archive.is_some() { Stream::Out } else { Stream::Err }, listed.into()));
    }
    match archive {
        None => call.print(text),
        Some(path) => {
            if let Err(error) = call.world.write(&path, FileKind::Text(text.into())) {
                return call.fail(2, wrap!(error, "can't open '{path}': {error}"));
            }
        }
    }
    Ok(code)
}

/// Returns whether a pattern of `--exclude` matches a member or a directory that contains it.
fn is_excluded(args: &Args<'_>, name: &str) -> bool {
    let matches =
        |pattern: &&str| glob::matches_text(&format!("*/{pattern}/*"), &format!("/{name}/"));
    args.values("exclude").iter().any(matches)
}

/// Returns an archive of executable scripts, each given by its path and its text.
pub fn of_programs(scripts: impl Iterator<Item = (String, String)>) -> String {
    let mut archive = String::new();
    for (path, text) in scripts {
        _ = append_member(&mut archive, &path, &Entry::text(text).with_mode(0o755));
    }
    archive + &"\0".repeat(2 * BLOCK)
}

/// Appends a file or directory to an archive.
fn append_member(text: &mut String, name: &str, entry: &Entry) -> Result<(), Printout> {
    let body = match &entry.kind {
        FileKind::Dir | FileKind::Link(_) => Str::default(),
        kind => kind.read().map_err(FsError::printout)?,
    };
    let is_dir = entry.is_dir();
    let len = from_text(&body).len();
    let name = if is_dir { format!("{name}/") } else { name.to_owned() };
    // A name over 100 bytes is split across the prefix and name fields.
    let fits = |at: &usize| (1..=155).contains(at) && (1..=100).contains(&(name.len() - at - 1));
    let (prefix, name) = match name.match_indices('/').map(|(at, _)| at).rfind(fits) {
        _ if name.len() <= 100 => ("", &*name),
        Some(at) => (&name[..at], &name[at + 1..]),
        None => return Err("file name is too long (max 100 bytes after a prefix of 155)".into()),
    };
    let field = |text: &str, width: usize| text.to_owned() + &"\0".repeat(width - text.len());
    let octal = |number: u64, width: usize| format!("{number:0width$o}\0");
    let Entry { mode, owner, group, modified, .. } = entry;
    let before = field(name, 100)
        + &octal((*mode).into(), 7)
        + &octal((*owner).into(), 7)
        + &octal((*group).into(), 7)
        + &octal(len as u64, 11)
        + &octal(modified.as_secs(), 11);
    let after = format!("{}{}ustar\x0000", if is_dir { '5' } else { '0' }, field("", 100))
        + &field("root", 32)
        + &field("root", 32)
        + &octal(0, 7)
        + &octal(0, 7)
        + &field(prefix, 155)
        + &"\0".repeat(12);
    // The checksum field itself counts as eight spaces.
    let checksum: u64 = before.bytes().chain(after.bytes()).map(u64::from).sum::<u64>() + 8 * 32;
    *text += &format!("{before}{checksum:06o}\0 {after}{body}");
    *text += &"\0".repeat(len.next_multiple_of(BLOCK) - len);
    check_size(text.len()).map_err(|limit| limit.printout())
}

/// Returns the text before the first NUL.
fn until_nul(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes.split(|byte| *byte == 0).next().unwrap_or_default()).into_owned()
}

/// Returns the `path` of a PAX header, whose records are `LENGTH KEY=VALUE\n`.
fn pax_path(mut records: &[u8]) -> Option<String> {
    loop {
        let space = records.iter().position(|byte| *byte == b' ')?;
        let (record, rest) =
            records.split_at_checked(until_nul(&records[..space]).parse().ok()?)?;
        if let Some(path) = record.get(space + 1..)?.strip_prefix(b"path=") {
            return path.strip_suffix(b"\n").map(until_nul);
        }
        records = rest;
    }
}

/// Parses a ustar, PAX or GNU archive into the name, mode and content of each file and directory.
/// Returns `None` if it ends within a file.
pub fn members(bytes: &[u8]) -> Option<Vec<(String, u16, FileKind)>> {
    let mut rest = bytes;
    let mut all = Vec::new();
    let mut long_name = None;
    while let Some((header, data)) = rest.split_at_checked(BLOCK)
        && header.iter().any(|byte| *byte != 0)
    {
        let field = |from: usize, width: usize| until_nul(&header[from..from + width]);
        let octal = |from, width| usize::from_str_radix(field(from, width).trim(), 8).unwrap_or(0);
        let body = data.get(..octal(124, 12))?;
        let name = match field(345, 155) {
            // GNU's format has times in place of the prefix.
            prefix if prefix.is_empty() || field(257, 6) != "ustar" => field(0, 100),
            prefix => format!("{prefix}/{}", field(0, 100)),
        };
        let mode = octal(100, 8) as u16;
        let mut add = |kind| all.push((long_name.take().unwrap_or(name.clone()), mode, kind));
        match header[156] {
            b'5' => add(FileKind::Dir),
            b'0' | 0 => add(FileKind::Text(to_text(body).into())),
            b'x' => long_name = pax_path(body),
            b'L' => long_name = Some(until_nul(body)),
            // Links and devices are not simulated.
            _ => long_name = None,
        }
        rest = data.get(body.len().next_multiple_of(BLOCK)..).unwrap_or_default();
    }
    Some(all)
}

fn unpack(call: &mut Call<'_>, args: &Args<'_>, cwd: &str, bytes: &[u8]) -> ToolResult {
    let mut code = 0;
    let Some(members) = members(bytes) else { return call.fail(2, "Unexpected EOF in archive") };
    for (name, mode, kind) in members {
        let short = name.trim_end_matches('/');
        let is_selected = |operand: &&str| {
            short
                .strip_prefix(operand.trim_end_matches('/'))
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        if !args.operands.is_empty() && !args.operands.iter().any(is_selected)
            || is_excluded(args, short)
        {
            continue;
        }
        if args.has('O') {
            call.print(kind.text().map_or("", Str::as_str));
            continue;
        }
        if args.has('t') || args.has('v') {
            call.print(format!("{name}\n"));
        }
        if args.has('t') {
            continue;
        }
        let stripped =
            args.value("strip-components").and_then(|it| it.parse::<u8>().ok()).unwrap_or(0);
        let Some(short) = short.splitn(usize::from(stripped) + 1, '/').nth(stripped.into()) else {
            continue;
        };
        let path = crate::files::absolute_path(cwd, short.trim_start_matches('/'));
        for (end, _) in path.match_indices('/').skip(1) {
            _ = call.world.create_dir(&path[..end]);
        }
        let created = match kind {
            FileKind::Dir => match call.world.create_dir(&path) {
                Err(FsError::Exists) => Ok(()),
                created => created,
            },
            kind => call.world.write(&path, kind),
        };
        if let Err(error) = created {
            call.print_error(wrap!(error, "can't open '{short}': {error}"));
            code = 1;
            continue;
        }
        // A failure to set the mode does not fail the extraction.
        _ = call.world.set_mode(&path, mode);
    }
    Ok(code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_belongs_to_the_next_member_only() {
        let mut archive = Vec::new();
        for (kind, body) in [
            (b'x', "11 mtime=1\n15 path=캐시\n"),
            (b'0', ""),
            (b'0', ""),
            (b'L', "long\0"),
            (b'0', ""),
            (b'L', "link\0"),
            (b'2', ""),
            (b'0', ""),
            (b'x', "0 path=broken\n"),
            (b'0', ""),
        ] {
            let mut text = String::new();
            append_member(&mut text, "short", &Entry::text(body)).unwrap();
            let mut member = text.into_bytes();
            member[156] = kind;
            archive.extend(member);
        }
        let names: Vec<String> = members(&archive).unwrap().into_iter().map(|it| it.0).collect();
        assert_eq!(names, ["캐시", "short", "long", "short", "short"]);
    }
}
