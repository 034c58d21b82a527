//! The rules by which a tutorial's code blocks run, in a page and in `orrery tutorial check`.
//!
//! [`plan`] says what each block does, and [`own_names`] fits a command to the reader's cluster.
//!
//! - `runner` types the blocks into a session, and ties each result to its command in the log, so a
//!   seek or a branch shows the blocks as they were.
//! - `runner::review` judges each result against the page's output (`comparison`). Without a
//!   reader, it repeats the command or takes one of the `runner::offers`.
//! - `author_files` lists the files that a command reads, and the host supplies their texts.
//! - `lab` reads a lab of Killercoda or Katacoda, whose parts the runner takes as pages.
//! - `prose` has every phrase that is read from a page's sentences.
//!
//! Invariant: the runner acts only through commands, so its session replays without it. It reads no
//! disk and no network.

mod author_files;
mod commands;
mod comparison;
mod file_names;
mod file_uses;
mod kind;
pub mod lab;
mod marks;
mod names;
mod plan;
mod prompts;
mod prose;
pub mod runner;
mod shown_files;
#[cfg(test)]
mod tests;
mod text;

pub use commands::ShellCommand;
pub use comparison::Comparison;
pub use kind::{Kind, kind};
pub use marks::Marks;
pub use names::{own_names, placeholder};
pub use plan::{Plan, plan};
