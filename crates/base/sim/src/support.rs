//! Support tables: every flag, configuration key, annotation and directive that a real program
//! knows, and what Orrery does with it.
//!
//! A table is a section of a `.support` file beside the code that uses it.
//! `docs/reference/generated/options.md` is generated from all of them.
//!
//! ```text
//! [wc]
//! about Flags of GNU coreutils.
//! unknown 1 wc: unrecognized option '%s'\nTry 'wc --help' for more information.
//! honored l|lines w|words c|bytes
//! harmless debug
//! unsimulated files0-from= total?
//! ```
//!
//! `|` separates the names of one option, and code uses the first. A final `=` marks a flag with a
//! value, `?` one whose value can only be attached, and `*` a prefix. `unknown` gives the exit code
//! and the message of the real program, in which `%s` is the option as typed, `%n` its name and
//! `%p` the program; without a message, getopt's or pflag's is used. `unknown-short` replaces it
//! for one-letter flags. Lines of one kind may repeat, and the first match wins. A file starts with
//! its first section.
//!
//! Invariant: a parser that checks its input against its table cannot accept an option and drop it.

/// What Orrery does with an option.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Support {
    /// The option has its real effect.
    Honored,
    /// The option is accepted, and its real effect could not be observed in the simulation.
    Harmless,
    /// The option would change the outcome, so using it is reported.
    NotSimulated,
}

/// Whether a flag takes a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arity {
    Switch,
    /// A value that is attached or is the next argument.
    Value,
    /// A value that may be attached, such as that of `sed -i.bak`.
    Attached,
}

/// One option of a table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The option's names, separated by `|`.
    pub names: &'static str,
    pub support: Support,
    pub arity: Arity,
}

impl Entry {
    /// Returns the name that code uses.
    pub fn name(self) -> &'static str {
        self.names.split('|').next().unwrap_or_default()
    }

    fn matches(self, wanted: &str) -> bool {
        self.names.split('|').any(|name| match name.strip_suffix('*') {
            Some(prefix) => wanted.starts_with(prefix),
            None => name == wanted,
        })
    }
}

/// The options of one program, subcommand or kind of configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Table {
    /// The section's name, such as `kubeadm init`. `|` separates programs that share a table.
    pub name: &'static str,
    body: &'static str,
}

impl Table {
    /// Returns the tables of a `.support` file.
    pub fn all(file: &'static str) -> impl Iterator<Item = Self> {
        let mut rest = Some(file.trim_start_matches('['));
        // Every start of a tool looks up its table, and one character is found fastest.
        let sections = std::iter::from_fn(move || {
            let text = rest?;
            let mut brackets = text.match_indices('[').map(|(at, _)| at);
            let next = brackets.find(|at| text[..*at].ends_with('\n'));
            rest = next.map(|at| &text[at + 1..]);
            Some(next.map_or(text, |at| &text[..at - 1]))
        });
        sections.filter_map(|it| it.split_once("]\n")).map(|(name, body)| Self { name, body })
    }

    /// Returns the table `name` of a `.support` file.
    pub fn find(file: &'static str, name: &str) -> Option<Self> {
        Self::all(file).find(|table| table.name.split('|').any(|it| it == name))
    }

    /// Returns the table `name`, or else an empty one, which knows no option.
    pub fn of(file: &'static str, name: &str) -> Self {
        Self::find(file, name).unwrap_or_default()
    }

    /// Returns the rest of the line that starts with `keyword`.
    pub fn line(self, keyword: &str) -> Option<&'static str> {
        self.body.lines().find_map(|line| line.strip_prefix(keyword)?.strip_prefix(' '))
    }

    pub fn entries(self) -> impl Iterator<Item = Entry> {
        let lines = self.body.lines().filter_map(|line| match line.split_once(' ')? {
            ("honored", options) => Some((Support::Honored, options)),
            ("harmless", options) => Some((Support::Harmless, options)),
            ("unsimulated", options) => Some((Support::NotSimulated, options)),
            _ => None,
        });
        lines.flat_map(|(support, options)| {
            options.split(' ').map(move |option| {
                let (names, arity) = match (option.strip_suffix('='), option.strip_suffix('?')) {
                    (Some(names), _) => (names, Arity::Value),
                    (_, Some(names)) => (names, Arity::Attached),
                    _ => (option, Arity::Switch),
                };
                Entry { names, support, arity }
            })
        })
    }

    /// Returns the option called `name`; `None` if the real program does not know it.
    pub fn get(self, name: &str) -> Option<Entry> {
        self.entries().find(|entry| entry.matches(name))
    }

    /// Returns what Orrery does with an option; `None` if the real program does not know it.
    pub fn support(self, name: &str) -> Option<Support> {
        self.get(name).map(|entry| entry.support)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "[a|b]\nabout Text.\nhonored n|lines= i?\nharmless q\nunsimulated x-*\n\n\
        [c]\nhonored q\n";

    #[test]
    fn options_are_found_by_any_name_or_by_prefix() {
        let table = Table::of(FILE, "b");
        let found = |name| table.get(name).map(|it| (it.name(), it.support, it.arity));
        assert_eq!(found("lines"), Some(("n", Support::Honored, Arity::Value)));
        assert_eq!(found("i"), Some(("i", Support::Honored, Arity::Attached)));
        assert_eq!(found("q"), Some(("q", Support::Harmless, Arity::Switch)));
        assert_eq!(found("x-y"), Some(("x-*", Support::NotSimulated, Arity::Switch)));
        assert_eq!((found("x"), table.line("about")), (None, Some("Text.")));
        assert_eq!(Table::of(FILE, "c").support("q"), Some(Support::Honored));
        assert_eq!(Table::find(FILE, "d"), None);
    }
}
