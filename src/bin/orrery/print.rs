//! Replacements for `print!` and `println!` that ignore a closed stdout. The standard macros panic
//! on a broken pipe, as in `orrery run web.case | head`.

use std::fmt::Arguments;
use std::io::{ErrorKind, Write, stdout};

macro_rules! print {
    ($($args:tt)*) => { $crate::print::print(format_args!($($args)*)) };
}

macro_rules! println {
    () => { print!("\n") };
    ($($args:tt)*) => { print!("{}\n", format_args!($($args)*)) };
}

/// Writes to stdout. A broken pipe is ignored, so that a served cluster keeps running and a script
/// still yields its exit code.
pub(crate) fn print(args: Arguments) {
    match stdout().write_fmt(args) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            eprintln!("cannot write to stdout: {error}");
            std::process::exit(2);
        }
        _ => {}
    }
}
