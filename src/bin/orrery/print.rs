//! Replacements for `print!`, `println!` and `eprintln!`. The standard macros panic on a broken
//! pipe, as in `orrery run web.case | head`, so Clippy denies them in this program.

use std::fmt::Arguments;
use std::io::{ErrorKind, Write, stderr, stdout};

macro_rules! print {
    ($($args:tt)*) => { $crate::print::print(format_args!($($args)*)) };
}

macro_rules! println {
    () => { print!("\n") };
    ($($args:tt)*) => { print!("{}\n", format_args!($($args)*)) };
}

macro_rules! eprintln {
    ($($args:tt)*) => { $crate::print::print_error(format_args!($($args)*)) };
}

/// Writes a line to stderr. A failure is ignored, because there is nowhere to report it.
pub(crate) fn print_error(args: Arguments) {
    _ = writeln!(stderr(), "{args}");
}

/// Writes to stdout. A broken pipe is ignored, so that a served cluster keeps running and a script
/// still yields its exit code.
pub(crate) fn print(args: Arguments) {
    exit_on_error(stdout().write_fmt(args));
}

/// Writes bytes that need not be UTF-8, as [`print`] does.
pub(crate) fn print_bytes(bytes: &[u8]) {
    exit_on_error(stdout().write_all(bytes));
}

fn exit_on_error(written: std::io::Result<()>) {
    match written {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            eprintln!("cannot write to stdout: {error}");
            std::process::exit(2);
        }
        _ => {}
    }
}
