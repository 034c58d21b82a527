//! Finds what is wrong with a text of manifests, says it plainly, and edits the text to fix it.
//!
//! The checks run from the outside in: what surrounds the manifests (`paste`), a template's values
//! (`template`), the YAML (`syntax`, `indentation`), each object (`object`), the server's verdict,
//! and the rules of `orrery_rules`. A later check is silent about what an earlier one explains. A
//! fix is offered after its `trial`.
//!
//! Invariant: a finding is an error only if applying the text fails, and only an error has a fix
//! that `fix_all` applies.

mod checker;
mod finding;
mod fix_all;
pub mod indentation;
mod object;
mod paste;
mod repair;
mod server;
mod syntax;
mod template;
mod text;
mod trial;

#[cfg(test)]
mod tests;

pub use checker::{Checker, paste_error};
pub use finding::{Field, Finding, Fix, FixedText, InText, TextFinding};
pub use orrery_rules::{Live, Severity};
pub use server::{Offline, Server, Verdict};
