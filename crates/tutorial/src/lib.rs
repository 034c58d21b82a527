//! The rules by which a tutorial's code blocks run, in a page and in `orrery tutorial check`.
//!
//! [`plan`] says what each block does, and [`own_names`] fits a command to the reader's cluster.

mod author_files;
mod commands;
mod comparison;
mod file_names;
mod file_uses;
mod kind;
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
