//! The shell: parses scripts ([`parse`]) and runs them step by step ([`work`]), so that execution
//! can block at any point.
//!
//! Models POSIX sh as implemented by bash, dash and BusyBox ash, plus commonly used bash
//! extensions.

pub mod arithmetic;
mod ast;
mod batch;
mod brace;
mod builtins;
mod command;
mod conditional;
mod expand;
mod jobs;
pub mod lex;
mod limits;
mod parse;
mod path_search;
mod pathname;
mod port_check;
mod redirect;
mod remote;
mod repetition;
pub mod state;
mod syntax_error;
mod timed;
pub mod work;

pub use self::ast::{Dialect, Node, Script};
pub use self::builtins::{Read, eprint_command, names};
pub use self::command::quote;
pub use self::jobs::BackgroundJob;
pub use self::parse::{last_command_name, parse_interactive};
pub use self::pathname::expand_glob;
pub use self::port_check::DEV_TCP;
pub use self::repetition::Repetition;
pub use self::state::{Shell, Var};
pub use self::syntax_error::SyntaxError;
pub use self::timed::parse_duration;
