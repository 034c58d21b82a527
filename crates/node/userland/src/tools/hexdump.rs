//! `hexdump -C`.

use std::fmt::Write;

use super::{Call, ToolResult};
use crate::BYTES_MAX;
use orrery_api::bytes::from_text;
use orrery_sim::budget::Exceeded;
use orrery_sim::declined;

/// Implements `hexdump -C [-v] [FILE]...`.
pub(super) fn hexdump(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if !args.has('C') {
        return call.fail(1, declined!("a format other than -C is not simulated"));
    }
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let text: String = texts.iter().map(|(_, text)| text.as_str()).collect();
    // A byte takes five characters of output.
    if text.len() > BYTES_MAX / 5 {
        return call.fail(1, Exceeded::Bytes);
    }
    call.print(canonical(&from_text(&text), args.has('v')));
    Ok(i32::from(!all_read))
}

/// Formats 16 bytes a line. Without `shows_all`, a `*` stands for lines like the one before.
fn canonical(bytes: &[u8], shows_all: bool) -> String {
    let mut out = String::new();
    let mut previous = &[][..];
    for (at, line) in bytes.chunks(16).enumerate() {
        if std::mem::replace(&mut previous, line) == line && !shows_all {
            out += if out.ends_with("*\n") { "" } else { "*\n" };
            continue;
        }
        let mut digits = String::new();
        let mut letters = String::new();
        for (column, byte) in line.iter().enumerate() {
            _ = write!(digits, "{}{byte:02x} ", if column == 8 { " " } else { "" });
            letters.push(if matches!(byte, b' '..=b'~') { char::from(*byte) } else { '.' });
        }
        _ = writeln!(out, "{:08x}  {digits:<49} |{letters}|", at * 16);
    }
    if !bytes.is_empty() {
        _ = writeln!(out, "{:08x}", bytes.len());
    }
    out
}
