//! The shell: scripts are taken apart ([`parse`]), and run step by step ([`work`]), so that a shell
//! can wait anywhere.
//!
//! Models POSIX sh as bash, dash and busybox have it, with what people use of bash beyond that.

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
