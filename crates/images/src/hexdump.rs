//! BusyBox's `hexdump -C`.

use std::fmt::Write;

use super::launch::{done, failed, not_simulated};
use super::view::View;
use orrery_api::bytes::from_text;
use orrery_sim::budget::Exceeded;
use orrery_sim::support::Table;
use orrery_userland::files::{Files, absolute_path};
use orrery_userland::getopt::{Flags, Style};
use orrery_userland::{BYTES_MAX, ProgramState};

/// Runs `hexdump -C [-v] [FILE]`.
pub(crate) fn run(view: &View<'_>, args: &[&str], input: Option<&str>, cwd: &str) -> ProgramState {
    let tables = [Table::of(include_str!("hexdump.support"), "hexdump")];
    let args = match Flags::new("hexdump", &tables, Style::Gnu).parse(args) {
        Ok(args) => args,
        Err(error) => return failed(error.code, error.message + "\n"),
    };
    let text = match (&args.operands[..], input) {
        _ if !args.has('C') => return not_simulated("hexdump without -C"),
        ([], None) => return ProgramState::NeedsStdin,
        ([], Some(input)) => input.into(),
        ([name], _) => match view.entry(&absolute_path(cwd, name)).and_then(|it| it.kind.read()) {
            Ok(text) => text,
            Err(error) => return failed(1, format!("hexdump: {name}: {error}\n")),
        },
        _ => return not_simulated("hexdump of several files"),
    };
    // A byte takes five characters of output.
    if text.len() > BYTES_MAX / 5 {
        return failed(1, format!("hexdump: {}\n", Exceeded::Bytes));
    }
    done(0, canonical(&from_text(&text), args.has('v')))
}

/// Formats 16 bytes a line. Without `shows_all`, a `*` stands for lines like the one before.
fn canonical(bytes: &[u8], shows_all: bool) -> String {
    let (mut out, mut previous) = (String::new(), &[][..]);
    for (at, line) in bytes.chunks(16).enumerate() {
        if std::mem::replace(&mut previous, line) == line && !shows_all {
            out += if out.ends_with("*\n") { "" } else { "*\n" };
            continue;
        }
        let (mut digits, mut letters) = (String::new(), String::new());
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
