//! `tar`: creates, lists and extracts archives.
//!
//! Models the parts of GNU and BusyBox tar that `kubectl cp` and typical commands use. Archives are
//! POSIX ustar, so real clients can read them. Compression flags are ignored.

use super::{Args, Call, Outcome};
use crate::BYTES_MAX;
use crate::files::{Entry, Fault, Kind, walk};
use orrery_api::Str;

/// The archive block size in bytes.
const BLOCK: usize = 512;

/// Implements `tar c|x|t [-f ARCHIVE] [-C DIR] [NAME...]`.
pub fn tar(call: &mut Call<'_>) -> Outcome {
    let mut given = call.args.to_vec();
    // The first argument may omit its dash.
    if let Some(first) = given.first_mut().filter(|first| !first.starts_with('-')) {
        *first = format!("-{first}").into();
    }
    let args = Args::coreutils(&given, "fC");
    let here = call.path(args.value('C').unwrap_or("."));
    let archive = args.value('f').filter(|name| *name != "-").map(|name| call.path(name));
    match () {
        () if args.has('c') => pack(call, &args, &here, archive),
        () if args.has('x') || args.has('t') => {
            let text = match archive {
                Some(path) => match call.world.entry(&path).map(|entry| entry.kind) {
                    Ok(Kind::Text(text)) => text,
                    _ => {
                        let why = Fault::Missing.text();
                        return call.fail(2, &format!("can't open '{path}': {why}"));
                    }
                },
                None => Str::from(call.all()?),
            };
            unpack(call, &args, &here, &text)
        }
        () => call.fail(2, "You must specify one of the '-ctx' options"),
    }
}

fn pack(call: &mut Call<'_>, args: &Args<'_>, here: &str, archive: Option<String>) -> Outcome {
    let (mut text, mut code, mut listed) = (String::new(), 0, String::new());
    let mut is_told = false;
    for name in &args.operands {
        let path = crate::files::whole(here, name);
        let Ok(entry) = call.world.entry(&path) else {
            let why = Fault::Missing.text();
            call.complain(&match call.is_busybox() {
                true => format!("{name}: {why}"),
                false => format!("{name}: Cannot stat: {why}"),
            });
            code = if call.is_busybox() { 1 } else { 2 };
            continue;
        };
        if name.starts_with('/') && !std::mem::replace(&mut is_told, true) {
            call.complain(match call.is_busybox() {
                true => "removing leading '/' from member names",
                false => "Removing leading `/' from member names",
            });
        }
        let root = name.trim_matches('/');
        let inside = if entry.is_folder() { walk(&*call.world, &path) } else { Vec::new() };
        let inside = inside.into_iter().map(|(below, entry)| (format!("{root}/{below}"), entry));
        for (name, entry) in std::iter::once((root.to_owned(), entry)).chain(inside) {
            // A symlink is archived as its target.
            let entry = match entry.kind {
                Kind::Link(_) => {
                    let path = crate::files::whole(here, &name);
                    call.world.entry(&path).unwrap_or(entry)
                }
                _ => entry,
            };
            listed += &format!("{name}\n");
            add(&mut text, &name, &entry);
            if text.len() > BYTES_MAX {
                return call.fail(2, "the archive is too large");
            }
        }
    }
    text += &"\0".repeat(2 * BLOCK);
    if args.has('v') {
        call.said.push((crate::Stream::Err, listed));
    }
    match archive {
        None => call.say(text),
        Some(path) => {
            if let Err(fault) = call.world.write(&path, Kind::Text(text.into())) {
                return call.fail(2, &format!("can't open '{path}': {}", fault.text()));
            }
        }
    }
    Ok(code)
}

/// Appends a file or directory to an archive.
fn add(text: &mut String, name: &str, entry: &Entry) {
    let body = match &entry.kind {
        Kind::Text(text) => text.to_string(),
        Kind::Bytes(len) => "\0".repeat(usize::try_from(*len).unwrap_or(0).min(BYTES_MAX)),
        Kind::Folder | Kind::Link(_) => String::new(),
    };
    let is_folder = entry.is_folder();
    let name = if is_folder { format!("{name}/") } else { name.to_owned() };
    // A name over 100 bytes is split across the prefix and name fields.
    let split = (name.len() > 100).then(|| name[..name.len().min(155)].rfind('/')).flatten();
    let (prefix, name) = split.map_or(("", &*name), |at| (&name[..at], &name[at + 1..]));
    let field = |text: &str, width: usize| {
        let mut end = text.len().min(width);
        while !text.is_char_boundary(end) {
            end -= 1;
        }
        text[..end].to_owned() + &"\0".repeat(width - end)
    };
    let octal = |number: u64, width: usize| format!("{number:0width$o}\0");
    let Entry { mode, owner, group, changed, .. } = entry;
    let before = field(name, 100)
        + &octal((*mode).into(), 7)
        + &octal((*owner).into(), 7)
        + &octal((*group).into(), 7)
        + &octal(body.len() as u64, 11)
        + &octal(changed.as_secs(), 11);
    let after = format!("{}{}ustar\x0000", if is_folder { '5' } else { '0' }, field("", 100))
        + &field("root", 32)
        + &field("root", 32)
        + &octal(0, 7)
        + &octal(0, 7)
        + &field(prefix, 155)
        + &"\0".repeat(12);
    // The checksum field itself counts as eight spaces.
    let sum: u64 = before.bytes().chain(after.bytes()).map(u64::from).sum::<u64>() + 8 * 32;
    *text += &format!("{before}{sum:06o}\0 {after}{body}");
    *text += &"\0".repeat(body.len().next_multiple_of(BLOCK) - body.len());
}

/// Parses an archive into the name, mode and content of each file and directory.
fn members(text: &str) -> Vec<(String, u16, Kind)> {
    let (mut rest, mut all) = (text.as_bytes(), Vec::new());
    while let Some((head, behind)) = rest.split_at_checked(BLOCK).filter(|(head, _)| head[0] != 0) {
        let field = |from: usize, width: usize| {
            let bytes = &head[from..from + width];
            let end = bytes.iter().position(|byte| *byte == 0).unwrap_or(width);
            String::from_utf8_lossy(&bytes[..end]).trim().to_owned()
        };
        let octal = |from, width| usize::from_str_radix(&field(from, width), 8).unwrap_or(0);
        let size = octal(124, 12).min(behind.len());
        let (prefix, name) = (field(345, 155), field(0, 100));
        let name = if prefix.is_empty() { name } else { format!("{prefix}/{name}") };
        let body = String::from_utf8_lossy(&behind[..size]);
        match head[156] {
            b'5' => all.push((name, octal(100, 8) as u16, Kind::Folder)),
            b'0' | 0 => all.push((name, octal(100, 8) as u16, Kind::Text(body.as_ref().into()))),
            // Other entry types carry metadata that is not simulated.
            _ => {}
        }
        rest = behind.get(size.next_multiple_of(BLOCK)..).unwrap_or_default();
    }
    all
}

fn unpack(call: &mut Call<'_>, args: &Args<'_>, here: &str, text: &str) -> Outcome {
    let mut code = 0;
    for (name, mode, kind) in members(text) {
        let short = name.trim_end_matches('/');
        let is_meant = |word: &&str| {
            short
                .strip_prefix(word.trim_end_matches('/'))
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        if !args.operands.is_empty() && !args.operands.iter().any(is_meant) {
            continue;
        }
        if args.has('t') || args.has('v') {
            call.say(format!("{name}\n"));
        }
        if args.has('t') {
            continue;
        }
        let path = crate::files::whole(here, short.trim_start_matches('/'));
        for (end, _) in path.match_indices('/').skip(1) {
            _ = call.world.make_folder(&path[..end]);
        }
        let made = match kind {
            Kind::Folder => match call.world.make_folder(&path) {
                Err(Fault::Exists) => Ok(()),
                made => made,
            },
            kind => call.world.write(&path, kind),
        };
        if let Err(fault) = made {
            call.complain(&format!("can't open '{short}': {}", fault.text()));
            code = 1;
            continue;
        }
        // A failure to set the mode does not fail the extraction.
        _ = call.world.set_mode(&path, mode);
    }
    Ok(code)
}
