//! kubectl's flag parsing: the shared parser plus the global flags that every command accepts.

pub use orrery_cli_runtime::flags::*;

use crate::globals;

/// Parses a command line. An error is the text kubectl prints after `error: `.
pub fn parse(args: &[String], tables: FlagTables) -> Result<ParsedArgs, String> {
    parse_for(args, tables, globals::FLAGS)
}

/// Returns the flags in `tables`, followed by the global flags.
pub fn all(tables: FlagTables) -> impl Iterator<Item = &'static Flag> {
    tables.iter().flat_map(|table| table.iter()).chain(globals::FLAGS)
}

/// Looks up a flag by its long name.
pub fn find(tables: FlagTables, name: &str) -> Option<&'static Flag> {
    all(tables).find(|flag| flag.name == name)
}

/// Returns whether `arg` is a flag that consumes the next argument as its value.
pub fn takes_next(tables: FlagTables, arg: &str) -> bool {
    if arg.contains('=') {
        return false;
    }
    let flag = match arg.strip_prefix("--") {
        Some(name) => find(tables, name),
        None => {
            let letter = arg.strip_prefix('-').and_then(|letters| letters.chars().last());
            all(tables).find(|flag| letter.is_some() && flag.short == letter)
        }
    };
    flag.is_some_and(|flag| flag.without_value().is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLES: FlagTables = &[&[
        Flag::text("namespace", "").short('n'),
        Flag::switch("all-namespaces", "").short('A'),
        Flag::switch("watch", "").short('w'),
        Flag::text("dry-run", "").kind(FlagKind::Optional("unchanged")).default("none"),
        Flag::int("replicas", "-1", ""),
    ]];

    #[test]
    fn only_flags_that_need_a_value_take_the_next_argument() {
        assert!(takes_next(TABLES, "-n") && takes_next(TABLES, "--replicas"));
        assert!(!takes_next(TABLES, "-w") && !takes_next(TABLES, "--dry-run"));
    }
}
