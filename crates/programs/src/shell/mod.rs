//! The shell: parses scripts ([`parse`]) and runs them step by step ([`work`]), so that execution
//! can block at any point.
//!
//! Models POSIX sh as implemented by bash, dash and BusyBox ash, plus commonly used bash
//! extensions.

mod brace;
mod builtins;
mod command;
mod expand;
mod jobs;
pub mod lex;
mod parse;
mod problem;
mod redirect;
pub mod state;
pub mod sum;
mod timed;
mod tree;
mod visit;
pub mod work;

pub use self::builtins::names;
pub use self::expand::matching;
pub use self::jobs::Behind;
pub use self::parse::parse_typed;
pub use self::problem::Problem;
pub use self::state::{Shell, Var};
pub use self::timed::duration;
pub use self::tree::{Dialect, Node, Script};
