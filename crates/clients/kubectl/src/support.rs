//! The flags that kubectl accepts and Orrery does not simulate.
//!
//! `kubectl.support` lists them. Most only print a note.

use super::command::Invocation;
use super::error::Error;
use super::flags;
use orrery_sim::support::{Support, Table};
use orrery_sim::{Printout, declined};

const TABLES: &str = include_str!("kubectl.support");
/// The flags that fail the command, because without them it would do something else altogether.
const REFUSED: &str =
    "api-prefix edit interactive password prune prune-allowlist resource-version username www";

/// Returns the notes about an invocation's flags, or the error for one that fails the command.
pub(crate) fn check(invocation: &Invocation) -> Result<Vec<Printout>, Error> {
    let path = invocation.path();
    let given = &invocation.flags;
    let mut notes = Vec::new();
    for flag in flags::all(invocation.command.flags) {
        // `config set-credentials --username` is not the global flag of that name.
        let is_shadowed = given.is_local(flag.name) && flags::find(&[], flag.name).is_some();
        if !given.is_given(flag.name) || given.text(flag.name) == flag.default || is_shadowed {
            continue;
        }
        let mut tables = [path.as_str(), "kubectl"].map(|it| Table::of(TABLES, it)).into_iter();
        if tables.find_map(|table| table.support(flag.name)) != Some(Support::NotSimulated) {
            continue;
        }
        let note = declined!("{path}: --{} is not simulated", flag.name);
        if REFUSED.split(' ').any(|name| name == flag.name) {
            return Err(Error::plain(note));
        }
        notes.push(note + "\n");
    }
    Ok(notes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::task::COMMANDS;

    #[test]
    fn every_listed_flag_exists() {
        for table in Table::all(TABLES) {
            let is_listed = |path: &str| {
                table.name.split('|').any(|it| it == "kubectl" || it == format!("kubectl {path}"))
            };
            for entry in table.entries() {
                let mut commands = COMMANDS.iter().filter(|command| is_listed(command.path));
                let exists = commands.any(|it| flags::find(it.flags, entry.name()).is_some());
                assert!(exists, "{} --{}", table.name, entry.name());
            }
        }
    }
}
