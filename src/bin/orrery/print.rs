//! Replacements for `print!` and `println!` that ignore a closed stdout. The standard macros panic
//! on a broken pipe, as in `orrery run web.case | head`.

use std::fmt::Arguments;
use std::io::{ErrorKind, Write, stdout};

macro_rules! print {
    ($($words:tt)*) => { $crate::print::print(format_args!($($words)*)) };
}

macro_rules! println {
    () => { print!("\n") };
    ($($words:tt)*) => { print!("{}\n", format_args!($($words)*)) };
}

/// Writes to stdout. A broken pipe is ignored, so that a served cluster keeps running and a script
/// still yields its exit code.
pub fn print(words: Arguments) {
    match stdout().write_fmt(words) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            eprintln!("cannot write to stdout: {error}");
            std::process::exit(2);
        }
        _ => {}
    }
}
