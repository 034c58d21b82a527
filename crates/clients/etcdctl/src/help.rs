//! `--help` output of etcdctl and etcdutl.
//!
//! Models pkg/cobrautl/help.go for etcdctl and cobra's default template for etcdutl. The texts in
//! `help.txt` are from etcd v3.6.8: a line per command (path, arguments, summary), followed by its
//! flags, description and examples.

use super::version;
use orrery_sim::SharedSort;

const TEXTS: &str = include_str!("help.txt");
/// The tab width.
const TAB: usize = 8;
/// cobra's minimum width of the command name column.
const NAME_MIN: usize = 11;

#[derive(Clone, Copy, Debug)]
struct HelpFlag<'a> {
    name: &'a str,
    letter: &'a str,
    /// True if subcommands inherit the flag.
    is_persistent: bool,
    /// The default as etcdctl prints it, in brackets if the flag needs no value.
    default: &'a str,
    about: &'a str,
}

/// One command in `help.txt`.
#[derive(Clone, Debug, Default)]
struct HelpEntry<'a> {
    /// The full command path, starting with the program name.
    path: &'a str,
    arguments: &'a str,
    about: &'a str,
    flags: Vec<HelpFlag<'a>>,
    description: Vec<&'a str>,
    examples: Vec<&'a str>,
}

impl<'a> HelpEntry<'a> {
    /// Parses all commands from `help.txt`.
    fn all() -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for line in TEXTS.lines() {
            let fields = |text: &'a str| text.split('\t').chain(std::iter::repeat(""));
            match (line.split_at_checked(1), all.last_mut()) {
                (Some(("-", rest)), Some(entry)) => {
                    let mut fields = fields(rest);
                    let mut next = || fields.next().unwrap_or_default();
                    let name = next();
                    let letter = next();
                    let scope = next();
                    let default = next();
                    let is_persistent = scope == "p";
                    entry.flags.push(HelpFlag {
                        name,
                        letter,
                        is_persistent,
                        default,
                        about: next(),
                    });
                }
                (Some((">", rest)), Some(entry)) => entry.description.push(rest),
                (Some(("!", rest)), Some(entry)) => entry.examples.push(rest),
                _ => {
                    let mut fields = fields(line);
                    let mut next = || fields.next().unwrap_or_default();
                    let path = next();
                    let arguments = next();
                    let about = next();
                    all.push(Self { path, arguments, about, ..Self::default() });
                }
            }
        }
        all
    }

    fn name(&self) -> &'a str {
        self.path.rsplit(' ').next().unwrap_or_default()
    }

    fn is_below(&self, other: &str) -> bool {
        self.path.strip_prefix(other).is_some_and(|rest| rest.starts_with(' '))
    }
}

/// Returns the real program's command that `words` start with, unless they name only a group.
pub(crate) fn real_command(program: &str, words: &[&str]) -> Option<&'static str> {
    let all = HelpEntry::all();
    let paths =
        (1..=words.len().min(2)).map(|count| format!("{program} {}", words[..count].join(" ")));
    let mut named = paths.filter_map(|path| all.iter().find(|entry| entry.path == path));
    named.find(|entry| !all.iter().any(|other| other.is_below(entry.path))).map(|entry| entry.path)
}

/// Returns the help for `path` within `program`, or `None` if there is no such command.
pub(crate) fn render(program: &str, path: &str) -> Option<String> {
    let all = HelpEntry::all();
    let full_path = format!("{program} {path}");
    let entry = all.iter().find(|entry| entry.path == full_path.trim_end())?;
    let above = all.iter().filter(|other| entry.is_below(other.path));
    let mut inherited: Vec<HelpFlag<'_>> =
        above.flat_map(|other| &other.flags).filter(|flag| flag.is_persistent).copied().collect();
    let about = format!("help for {}", entry.name());
    let mut local = entry.flags.clone();
    let default = "[=false]";
    local.push(HelpFlag {
        name: "help",
        letter: "h",
        is_persistent: false,
        default,
        about: &about,
    });
    local.shared_sort_by_key(|flag| flag.name);
    inherited.shared_sort_by_key(|flag| flag.name);
    let below: Vec<&HelpEntry<'_>> = all.iter().filter(|it| it.is_below(entry.path)).collect();
    Some(match program {
        "etcdutl" => render_cobra(entry, &below, &local, &inherited),
        _ => render_etcdctl(entry, &below, &local, &inherited),
    })
}

/// Renders help in etcdctl's layout.
fn render_etcdctl(
    entry: &HelpEntry<'_>,
    below: &[&HelpEntry<'_>],
    local: &[HelpFlag<'_>],
    inherited: &[HelpFlag<'_>],
) -> String {
    let name_path = entry.path.split_once(' ').map_or(entry.path, |(_, name_path)| name_path);
    let is_root = name_path == entry.path;
    let line = [entry.path, entry.arguments, "[flags]"].map(str::to_owned);
    let line: Vec<String> = line.into_iter().filter(|part| !part.is_empty()).collect();
    let mut out =
        format!("NAME:\n  {name_path} - {}\n\nUSAGE:\n  {}\n", entry.about, line.join(" "));
    if is_root {
        out += &format!("\nVERSION:\n  {}\n", version::VERSION);
    }
    if !below.is_empty() {
        out += &format!("\nAPI VERSION:\n  {}\n", version::API_VERSION);
    }
    if !entry.examples.is_empty() {
        out += &format!("\nExamples:\n{}\n", entry.examples.join("\n"));
    }
    if !below.is_empty() {
        let is_leaf = |it: &&&HelpEntry<'_>| !below.iter().any(|other| other.is_below(it.path));
        let name = |it: &HelpEntry<'_>| it.path[entry.path.len()..].trim_start().to_owned();
        let mut rows: Vec<(String, &str)> =
            below.iter().filter(is_leaf).map(|it| (format!("  {}", name(it)), it.about)).collect();
        if is_root {
            rows.push(("  help".to_owned(), "Help about any command"));
            rows.shared_sort();
        }
        out += &format!("\nCOMMANDS:\n{}", tabbed(&rows));
    }
    if !entry.description.is_empty() {
        let lines = entry.description.iter().map(|line| format!("  {line}\n"));
        out += &format!("\nDESCRIPTION:\n{}", lines.collect::<String>());
    }
    out += &format!("\nOPTIONS:\n{}", tabbed(&options(local)));
    if !inherited.is_empty() {
        out += &format!("\nGLOBAL OPTIONS:\n{}", tabbed(&options(inherited)));
    }
    out
}

/// Formats a flag's names: `  -h, --help`.
fn flag_names(flag: &HelpFlag<'_>) -> String {
    match flag.letter {
        "" => format!("      --{}", flag.name),
        letter => format!("  -{letter}, --{}", flag.name),
    }
}

fn options<'a>(flags: &[HelpFlag<'a>]) -> Vec<(String, &'a str)> {
    let row = |flag: &HelpFlag<'a>| (flag_names(flag) + flag.default, flag.about);
    flags.iter().map(row).collect()
}

/// Aligns two columns with tabs. Models text/tabwriter with tabs for padding.
fn tabbed(rows: &[(String, &str)]) -> String {
    let longest = rows.iter().map(|(cell, _)| cell.len()).max().unwrap_or_default();
    let width = (longest + 1).next_multiple_of(TAB);
    let line = |(cell, rest): &(String, &str)| {
        let tabs = (width - cell.len()).div_ceil(TAB);
        format!("{cell}{}{rest}\n", "\t".repeat(tabs))
    };
    rows.iter().map(line).collect()
}

/// Renders help in cobra's default layout, which etcdutl uses.
fn render_cobra(
    entry: &HelpEntry<'_>,
    below: &[&HelpEntry<'_>],
    local: &[HelpFlag<'_>],
    inherited: &[HelpFlag<'_>],
) -> String {
    let next: Vec<&&HelpEntry<'_>> =
        below.iter().filter(|it| !it.path[entry.path.len() + 1..].contains(' ')).collect();
    let mut out = match next.is_empty() {
        true => {
            let gap = if entry.arguments.is_empty() { "" } else { " " };
            format!("Usage:\n  {}{gap}{} [flags]\n", entry.path, entry.arguments)
        }
        false => format!("Usage:\n  {} [command]\n\nAvailable Commands:\n", entry.path),
    };
    let width = next.iter().map(|it| it.name().len()).max().unwrap_or_default().max(NAME_MIN);
    for it in &next {
        out += &format!("  {:<width$} {}\n", it.name(), it.about);
    }
    out += &format!("\nFlags:\n{}", flag_usages(local));
    if !inherited.is_empty() {
        out += &format!("\nGlobal Flags:\n{}", flag_usages(inherited));
    }
    if !next.is_empty() {
        let path = entry.path;
        out +=
            &format!("\nUse \"{path} [command] --help\" for more information about a command.\n");
    }
    out
}

/// Lists flags with their value types. Models pflag's FlagUsages.
fn flag_usages(flags: &[HelpFlag<'_>]) -> String {
    let row = |flag: &HelpFlag<'_>| {
        let default = flag.default.trim_start_matches('=');
        let (kind, default) = match default.as_bytes().first() {
            Some(b'[') => ("", ""),
            Some(b'"') => (" string", if default == "\"\"" { "" } else { default }),
            _ => (" int", if default == "0" { "" } else { default }),
        };
        let suffix = match default {
            "" => String::new(),
            default => format!(" (default {default})"),
        };
        (flag_names(flag) + kind, format!("{}{suffix}", flag.about))
    };
    let rows: Vec<(String, String)> = flags.iter().map(row).collect();
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or_default();
    rows.iter().map(|(name, about)| format!("{name:<width$}   {about}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_matches_upstream_layout() {
        let check = |program: &str, path: &str, expected: &[&str]| {
            let text = render(program, path).unwrap_or_default();
            for line in expected {
                assert!(text.lines().any(|it| it == *line), "{program} {path}: {line}\n{text}");
            }
        };
        check("etcdctl", "", &["  etcdctl - A simple command line client for etcd3.", "  3.6.8"]);
        check(
            "etcdctl",
            "snapshot",
            &[
                "  etcdctl snapshot <subcommand> [flags]",
                "  save\tStores an etcd node backend snapshot to a given file",
                "  -h, --help[=false]\thelp for snapshot",
                "      --cacert=\"\"\t\t\t\tverify certificates of TLS-enabled secure servers using this \
             CA bundle",
            ],
        );
        check("etcdctl", "endpoint health", &["GLOBAL OPTIONS:"]);
        check("etcdutl", "snapshot", &["  etcdutl snapshot [command]", "Available Commands:"]);
        check(
            "etcdutl",
            "snapshot restore",
            &["  -h, --help                                 help \
                                                 for restore"],
        );
        assert_eq!(render("etcdctl", "no such"), None);
    }
}
