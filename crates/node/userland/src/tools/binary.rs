//! Tools that read bytes: `base64`, `sha256sum`, `md5sum`, `od`, `gzip` and `dd`.
//!
//! Models coreutils, gzip and BusyBox.

use super::file::parse_size;
use super::{Call, ToolResult, lines, options};
use crate::device::Device;
use crate::files::{FileKind, FsError};
use crate::{Stream, gzip as format};
use orrery_api::base64 as coding;
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::support::Support;
use orrery_sim::{Printout, declined, wrap};

/// The size in bytes up to which `dd` stores the random data that it writes to a file.
const STORED_RANDOM_BYTES: u64 = 1 << 20;

/// Implements `base64 [-di] [-w N] [FILE]`.
pub(super) fn base64(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let given = args.value('w').unwrap_or("76");
    let Ok(width) = given.parse::<usize>() else {
        return call.fail(1, format!("invalid wrap size: '{given}'"));
    };
    let (texts, all_read) = call.file_contents(&args.operands, !args.has('d'))?;
    let mut text: String = texts.iter().map(|(_, text)| text.as_str()).collect();
    if !all_read {
        return Ok(1);
    }
    if args.has('d') {
        let ignores_garbage = args.has('i');
        let is_code = |c: char| "+/=".contains(c);
        text.retain(|c| c != '\n' && (!ignores_garbage || c.is_ascii_alphanumeric() || is_code(c)));
        return decode(call, &text);
    }
    // Until EOF, only complete groups of three bytes are encoded.
    let bytes = from_text(&text);
    let is_complete = call.input.is_none_or(|(_, is_eof)| is_eof);
    let len = if is_complete { bytes.len() } else { bytes.len() / 3 * 3 };
    let encoded = coding::encode(&bytes[..len]);
    for line in encoded.as_bytes().chunks(if width == 0 { usize::MAX } else { width }) {
        let ends = width > 0 && (is_complete || line.len() == width);
        call.print(String::from_utf8_lossy(line) + if ends { "\n" } else { "" });
    }
    Ok(0)
}

/// Decodes base64 texts that follow one another.
fn decode(call: &mut Call<'_>, mut text: &str) -> ToolResult {
    while !text.is_empty() {
        let padding = text.find('=').unwrap_or(text.len());
        let (part, rest) =
            text.split_at(text.len() - text[padding..].trim_start_matches('=').len());
        if let Ok(bytes) = coding::decode(part) {
            call.print(to_text(&bytes));
            text = rest;
            continue;
        }
        // The bytes before the error are printed.
        let len = part.find(|c: char| !c.is_ascii_alphanumeric() && c != '+' && c != '/');
        let len = len.unwrap_or(part.len());
        let valid = &part[..len - usize::from(len % 4 == 1)];
        let padded = valid.to_owned() + &"=".repeat(valid.len().next_multiple_of(4) - valid.len());
        call.print(to_text(&coding::decode(&padded).unwrap_or_default()));
        return call.fail(1, "invalid input");
    }
    Ok(0)
}

/// Implements `sha256sum [-c] [FILE]...` and `md5sum`.
pub(super) fn checksum(call: &mut Call<'_>) -> ToolResult {
    use sha2::Digest;
    let args = call.options;
    let is_md5 = call.name == "md5sum";
    let digest = |text: &str| -> String {
        let bytes = match is_md5 {
            true => md5::Md5::digest(from_text(text)).to_vec(),
            false => sha2::Sha256::digest(from_text(text)).to_vec(),
        };
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    };
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let mut failures = 0;
    for (name, text) in &texts {
        if !args.has('c') {
            call.print(format!("{}  {}\n", digest(text), if name.is_empty() { "-" } else { name }));
            continue;
        }
        for line in lines(text) {
            let Some((expected, file)) = line.split_once(' ') else {
                return call.fail(1, "no properly formatted checksum lines found");
            };
            let file = file.trim_start_matches([' ', '*']);
            let is_same = call.read(file).is_ok_and(|text| digest(&text) == expected);
            failures += usize::from(!is_same);
            if !args.has(if is_same { "status|quiet" } else { "status" }) {
                call.print(format!("{file}: {}\n", if is_same { "OK" } else { "FAILED" }));
            }
        }
    }
    if failures > 0 && !args.has("status") {
        let plural = if failures > 1 { "s" } else { "" };
        call.print_error(format!("WARNING: {failures} computed checksum{plural} did NOT match"));
    }
    Ok(i32::from(!all_read || failures > 0))
}

/// Implements `od [-A RADIX] [-N BYTES] [-t TYPE] [FILE]...`.
pub(super) fn od(call: &mut Call<'_>) -> ToolResult {
    const TYPES: [(&str, &str); 5] =
        [("b", "o1"), ("c", "c"), ("d", "u2"), ("o", "o2"), ("x", "x2")];
    let args = call.options;
    let mut types = args.values('t');
    types.extend(TYPES.iter().filter(|(flag, _)| args.has(*flag)).map(|(_, kind)| kind));
    let (kind, size, width) = match types[..] {
        [] | ["o2"] => ('o', 2, 6),
        ["c"] => ('c', 1, 3),
        [kind @ ("o1" | "u1")] => (char::from(kind.as_bytes()[0]), 1, 3),
        ["x1"] => ('x', 1, 2),
        ["x2"] => ('x', 2, 4),
        ["x4" | "x"] => ('x', 4, 8),
        ["u2"] => ('u', 2, 5),
        ["u4" | "u"] => ('u', 4, 10),
        _ => {
            return call.fail(2, declined!("the type {} is not simulated", types.join(" ")));
        }
    };
    let limit = args.value('N').and_then(parse_size).map(|it| it.try_into().unwrap_or(usize::MAX));
    let (texts, all_read) = call.file_contents(&args.operands, limit.is_some())?;
    let mut bytes: Vec<u8> = texts.iter().flat_map(|(_, it)| from_text(it).into_owned()).collect();
    call.is_done_reading = limit.is_some_and(|limit| bytes.len() >= limit);
    if call.input.is_some() && !call.is_done_reading {
        call.stdin_to_eof()?;
    }
    bytes.truncate(limit.unwrap_or(usize::MAX));
    let address = |at: usize| match args.value('A') {
        Some("n") => String::new(),
        Some("d") => format!("{at:07}"),
        Some("x") => format!("{at:06x}"),
        _ => format!("{at:07o}"),
    };
    let cell = |unit: &[u8]| {
        let value = unit.iter().rev().fold(0, |value, byte| value << 8 | u32::from(*byte));
        match (kind, b"\0\x07\x08\t\n\x0b\x0c\r".iter().position(|it| *it == unit[0])) {
            ('c', Some(at)) => format!("  \\{}", &"0abtnvfr"[at..=at]),
            ('c', _) if (32..127).contains(&value) => format!("   {}", char::from(unit[0])),
            ('x', _) => format!(" {value:0width$x}"),
            ('u', _) => format!(" {value:width$}"),
            _ => format!(" {value:0width$o}"),
        }
    };
    let mut previous = &[][..];
    let mut repeats = 0;
    for (at, row) in bytes.chunks(16).enumerate() {
        repeats = if std::mem::replace(&mut previous, row) == row && !args.has('v') {
            repeats + 1
        } else {
            0
        };
        match repeats {
            0 => call
                .print(address(at * 16) + &row.chunks(size).map(cell).collect::<String>() + "\n"),
            1 => call.print("*\n"),
            _ => {}
        }
    }
    call.print(if args.value('A') == Some("n") {
        String::new()
    } else {
        address(bytes.len()) + "\n"
    });
    Ok(i32::from(!all_read))
}

/// Implements `gzip [-cdfk] [FILE]...`, `gunzip` and `zcat`.
pub(super) fn gzip(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let decompresses = args.has('d') || call.name != "gzip";
    for (name, text) in &texts {
        let bytes = from_text(text);
        let out = match if decompresses {
            format::decompress(&bytes)
        } else {
            Ok(format::compress(&bytes))
        } {
            Ok(out) => to_text(&out),
            Err(reason) => {
                let name = if name.is_empty() { "stdin" } else { name };
                call.output.push((Stream::Err, wrap!(reason, "\ngzip: {name}: {reason}\n")));
                return Ok(1);
            }
        };
        if name.is_empty() || args.has('c') || call.name == "zcat" {
            call.print(out);
            continue;
        }
        let target = match (name.strip_suffix(".gz"), name.strip_suffix(".tgz")) {
            _ if !decompresses => format!("{name}.gz"),
            (Some(stem), _) => stem.to_owned(),
            (_, Some(stem)) => format!("{stem}.tar"),
            _ => return call.fail(2, format!("{name}: unknown suffix -- ignored")),
        };
        let source = call.path(name);
        let path = call.path(&target);
        if !args.has('f') && call.world.entry(&path).is_ok() {
            return call.fail(2, format!("{target} already exists;\tnot overwritten"));
        }
        let written = call.world.write(&path, FileKind::Text(out.into()));
        let done =
            written.and_then(|()| if args.has('k') { Ok(()) } else { call.world.remove(&source) });
        if let Err(error) = done {
            return call.fail(1, wrap!(error, "{target}: {error}"));
        }
    }
    Ok(i32::from(!all_read))
}

/// Checks the operands of `dd`.
fn check_operands(args: &[orrery_api::Str]) -> Result<(), Printout> {
    const HARMLESS: [&str; 7] =
        ["fsync", "fdatasync", "direct", "dsync", "sync", "fullblock", "noerror"];
    for arg in args {
        let (name, value) = arg.split_once('=').unwrap_or_default();
        match options::table("dd").support(name) {
            None => return Err(format!("unrecognized operand '{arg}'").into()),
            Some(Support::Harmless) if value.split(',').all(|it| HARMLESS.contains(&it)) => {}
            Some(Support::Honored) if !matches!(name, "bs" | "count" | "skip") => {}
            Some(Support::Honored) => {
                _ = parse_size(value).ok_or(format!("invalid number: '{value}'"))?
            }
            Some(_) => return Err(declined!("{arg} is not simulated")),
        }
    }
    Ok(())
}

/// Implements `dd if=FILE of=FILE bs=N count=N skip=N`.
pub(super) fn dd(call: &mut Call<'_>) -> ToolResult {
    let args = call.args;
    if let Err(reason) = check_operands(args) {
        return call.fail(1, &reason);
    }
    let value = |name: &str| args.iter().rev().find_map(|arg| arg.strip_prefix(name));
    let number = |name| value(name).and_then(parse_size);
    let block = number("bs=").unwrap_or(512).max(1);
    let skipped = block.saturating_mul(number("skip=").unwrap_or(0));
    let wanted = block.saturating_mul(number("count=").unwrap_or(u64::MAX / block));
    let source = match value("if=").map(|name| (name, Device::open(name, call.world, call.pid))) {
        Some((_, Some(mut device))) if wanted <= STORED_RANDOM_BYTES && device != Device::Zero => {
            FileKind::Text(device.read(to_usize(wanted.saturating_add(skipped.min(wanted)))).into())
        }
        Some((_, Some(device))) => {
            if device != Device::Zero && value("of=") != Some("/dev/null") {
                call.print_error(declined!(
                    "more than 1 MiB of random data is not simulated; writing zeros"
                ));
            }
            FileKind::Bytes(u64::MAX)
        }
        Some((name, None)) => {
            match (call.world.stat(&call.path(name)).map(|it| it.kind), call.read(name)) {
                (Ok(kind @ FileKind::Bytes(_)), _) => kind,
                (_, Ok(text)) => FileKind::Text(text),
                (_, Err(error)) => return fail_open(call, name, error),
            }
        }
        None => {
            let text = call.stdin_so_far()?;
            call.is_done_reading = from_text(text).len() as u64 >= wanted.saturating_add(skipped);
            FileKind::Text(if call.is_done_reading { text } else { call.stdin_to_eof()? }.into())
        }
    };
    let (kind, read) = slice(&source, skipped, wanted);
    let mut written = read;
    let mut code = 0;
    let to = value("of=").filter(|to| *to != "/dev/stdout");
    let result = match to {
        None => kind.read().map(|text| call.print(text)),
        Some("/dev/null") => Ok(()),
        Some(to) => call.world.write(&call.path(to), kind),
    };
    if let Err(error) = result {
        let to = to.unwrap_or("standard output");
        if !matches!(error, FsError::NoSpace | FsError::Limit(_)) {
            return fail_open(call, to, error);
        }
        call.print_error(wrap!(error, "error writing '{to}': {error}"));
        if error != FsError::NoSpace {
            return Ok(1);
        }
        // A failed write leaves the part that fit in the file.
        (written, code) = (call.world.entry(&call.path(to)).map_or(0, |entry| entry.size()), 1);
    }
    if value("status=") != Some("none") {
        let counts = [read.min(written.saturating_add(block)), written];
        call.output.push((Stream::Err, statistics(counts, block, call.is_busybox()).into()));
    }
    Ok(code)
}

/// Returns at most `wanted` bytes of a file after the `skipped` ones, and their number.
fn slice(source: &FileKind, skipped: u64, wanted: u64) -> (FileKind, u64) {
    if let FileKind::Bytes(len) = source {
        let len = len.saturating_sub(skipped).min(wanted);
        return (FileKind::Bytes(len), len);
    }
    let bytes = from_text(source.text().map_or("", |text| text.as_str()));
    let rest = bytes.get(to_usize(skipped)..).unwrap_or_default();
    let part = &rest[..rest.len().min(to_usize(wanted))];
    (FileKind::Text(to_text(part).into()), part.len() as u64)
}

fn to_usize(bytes: u64) -> usize {
    usize::try_from(bytes).unwrap_or(usize::MAX)
}

fn fail_open(call: &mut Call<'_>, name: &str, error: FsError) -> ToolResult {
    let failed = if call.is_busybox() { "can't open" } else { "failed to open" };
    call.fail(1, wrap!(error, "{failed} '{name}': {error}"))
}

/// Formats the report of `dd`, for a copy that takes 10 ms.
fn statistics([read, written]: [u64; 2], block: u64, is_busybox: bool) -> String {
    let records = |bytes: u64| format!("{}+{} records", bytes / block, (bytes % block).min(1));
    let scaled = |bytes: u64, base: u64, units: [&str; 4]| {
        let power = (0..4).rfind(|power| bytes >= base.pow(*power)).unwrap_or(0);
        let value = bytes as f64 / base.pow(power) as f64;
        let places = usize::from(power > 0 && (is_busybox || value < 10.0));
        format!("{value:.places$}{}", units[power as usize])
    };
    let decimal = |bytes| scaled(bytes, 1000, [" B", " kB", " MB", " GB"]);
    let binary = |bytes| {
        scaled(
            bytes,
            1024,
            if is_busybox { ["B", "KB", "MB", "GB"] } else { [" B", " KiB", " MiB", " GiB"] },
        )
    };
    let rate = written.saturating_mul(100);
    let summary = match written {
        _ if is_busybox => {
            format!("({}) copied, 0.010000 seconds, {}", binary(written), binary(rate))
        }
        0..1024 => format!("copied, 0.01 s, {}", decimal(rate)),
        _ => {
            format!("({}, {}) copied, 0.01 s, {}", decimal(written), binary(written), decimal(rate))
        }
    };
    format!("{} in\n{} out\n{written} bytes {summary}/s\n", records(read), records(written))
}
