//! `kubectl --help` and per-command help, generated from the tables that also drive parsing.
//!
//! Models the layout of kubectl/pkg/util/templates; the wording is Orrery's own.

use super::command::{ALIASES, Subcommand};
use super::flags::{self, Flag, FlagKind};
use super::task::COMMANDS;
use super::{examples, globals};
use orrery_diff::{EditCosts, edit_distance};
use orrery_sim::SharedSort;

/// Commands that only group subcommands, with their descriptions.
pub const GROUPS: &[(&str, &str)] = &[
    ("auth", "Inspect authorization"),
    ("certificate", "Modify certificate resources"),
    ("config", "Change the kubeconfig"),
    ("create secret", "Create a secret of one of these kinds"),
    ("create service", "Create a service of one of these kinds"),
    ("kuberc", "Manage your preferences"),
    ("plugin", "Work with plugins of kubectl"),
    ("rollout", "Manage the rollout of workloads"),
    ("set", "Set specific fields of objects"),
    ("top", "Show the resource usage of nodes and pods"),
];

/// The top-level commands by section, in the order of `kubectl --help`.
const SECTIONS: &[(&str, &[&str])] = &[
    ("Basic Commands (Beginner)", &["create", "expose", "run", "set"]),
    ("Basic Commands (Intermediate)", &["explain", "get", "edit", "delete"]),
    ("Deploy Commands", &["rollout", "scale", "autoscale"]),
    (
        "Cluster Management Commands",
        &["certificate", "cluster-info", "top", "cordon", "uncordon", "drain", "taint"],
    ),
    (
        "Troubleshooting and Debugging Commands",
        &[
            "describe",
            "logs",
            "attach",
            "exec",
            "port-forward",
            "proxy",
            "cp",
            "auth",
            "debug",
            "events",
        ],
    ),
    ("Advanced Commands", &["diff", "apply", "patch", "replace", "wait", "kustomize"]),
    ("Settings Commands", &["label", "annotate", "completion"]),
    ("Other Commands", &["api-resources", "api-versions", "config", "kuberc", "plugin", "version"]),
];

const GLOBAL_OPTIONS: &str = "Use \"kubectl options\" for a list of global command-line options (applies to all commands).\n";

/// Returns the top-level help, printed by `kubectl` without arguments.
pub fn overview() -> String {
    let mut text = "kubectl controls the Kubernetes cluster manager.\n".to_owned();
    for (title, names) in SECTIONS {
        text.push_str(&format!("\n{title}:\n"));
        names.iter().for_each(|name| text.push_str(&format!("  {name:<15} {}\n", about_of(name))));
    }
    text.push_str(
        "\nUsage:\n  kubectl [flags] [options]\n\nUse \"kubectl <command> --help\" for more \
         information about a given command.\n",
    );
    text + GLOBAL_OPTIONS
}

/// Returns the one-line description of a command or group.
fn about_of(path: &str) -> &'static str {
    let command = COMMANDS.iter().find(|command| command.path == path);
    let group = || GROUPS.iter().find(|(name, _)| *name == path).map_or("", |(_, about)| about);
    command.map_or_else(group, |command| command.about)
}

/// Returns the help for a command or group path, or `None` if there is no such path.
pub fn about(components: &[&str]) -> Option<String> {
    let path = super::command::canonical(components);
    if let Some(command) = COMMANDS.iter().copied().find(|command| command.path == path) {
        return Some(of(command));
    }
    let (_, about) = GROUPS.iter().find(|(name, _)| *name == path)?;
    let usage = match path.as_str() {
        "certificate" | "config" | "kuberc" | "rollout" | "set" => " SUBCOMMAND",
        "create secret" => " (docker-registry | generic | tls)",
        _ => " [flags]",
    };
    let mut text = format!("{about}.\n");
    text.push_str(&aliases(&path));
    text.push_str(&subcommands_section(&path));
    Some(text + &usage_of(&path, usage, true))
}

/// Returns the help for one command.
pub fn of(command: &Subcommand) -> String {
    let Subcommand { path, usage, about, .. } = command;
    let mut text = format!("{about}.\n");
    text.push_str(&aliases(path));
    let lines: Vec<String> = examples::of(path)
        .iter()
        .map(|(description, command_line)| format!("  # {description}\n  {command_line}\n"))
        .collect();
    if !lines.is_empty() {
        text.push_str(&format!("\nExamples:\n{}", lines.join("  \n")));
    }
    let subcommands = subcommands_section(path);
    text.push_str(&subcommands);
    let local_flags = command.flags.iter().flat_map(|table| table.iter());
    let options = options(local_flags);
    if !options.is_empty() {
        text.push_str(&format!("\nOptions:\n{options}"));
    }
    let usage = if usage.is_empty() { " [flags]".to_owned() } else { format!(" {usage}") };
    text + &usage_of(path, &usage, !subcommands.is_empty())
}

/// Returns the output of `kubectl options`.
pub fn global_options() -> String {
    let is_visible = |flag: &&Flag| !matches!(flag.name, "help" | "h");
    let options = options(globals::FLAGS.iter().filter(is_visible));
    format!("The following options can be passed to any command:\n\n{options}")
}

fn usage_of(path: &str, usage: &str, has_subcommands: bool) -> String {
    let subcommand_hint = match has_subcommands {
        true => format!(
            "Use \"kubectl {path} <command> --help\" for more information about a given command.\n"
        ),
        false => String::new(),
    };
    format!("\nUsage:\n  kubectl {path}{usage} [options]\n\n{subcommand_hint}{GLOBAL_OPTIONS}")
}

/// Formats a command's "Aliases" section; empty if it has none.
fn aliases(path: &str) -> String {
    let last = |path: &'static str| path.rsplit(' ').next().unwrap_or_default();
    let matching = ALIASES.iter().filter(|(_, name)| *name == path);
    let names: Vec<&str> = matching.clone().map(|(alias, _)| last(alias)).collect();
    match matching.map(|(_, name)| last(name)).next() {
        Some(canonical) => format!("\nAliases:\n{canonical}, {}\n", names.join(", ")),
        None => String::new(),
    }
}

/// Formats a command's "Available Commands" section; empty if it has no subcommands.
fn subcommands_section(path: &str) -> String {
    let mut names: Vec<(&str, &str)> = Vec::new();
    let all = COMMANDS.iter().map(|command| (command.path, command.about));
    for (other, about) in all.chain(GROUPS.iter().copied()) {
        let rest = other.strip_prefix(path).and_then(|rest| rest.strip_prefix(' '));
        if let Some(name) = rest.filter(|name| !name.contains(' ')) {
            names.push((name, about));
        }
    }
    if names.is_empty() {
        return String::new();
    }
    names.shared_sort();
    let width = names.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let line = |(name, about): &(&str, &str)| format!("  {name:width$}   {about}\n");
    format!("\nAvailable Commands:\n{}", names.iter().map(line).collect::<String>())
}

fn options<'a>(flags: impl Iterator<Item = &'a Flag>) -> String {
    let mut visible: Vec<&Flag> = flags.filter(|flag| flag.deprecated.is_none()).collect();
    visible.shared_sort_by_key(|flag| flag.name);
    visible.into_iter().map(option).collect::<Vec<_>>().join("\n")
}

fn option(flag: &Flag) -> String {
    let letter = flag.short.map_or("    ".to_owned(), |letter| format!("-{letter}, "));
    let default = match flag.kind {
        FlagKind::Text | FlagKind::Optional(_) => format!("'{}'", flag.default),
        FlagKind::List | FlagKind::Repeated => format!("[{}]", flag.default),
        FlagKind::Bool | FlagKind::Int | FlagKind::Duration => flag.default.to_owned(),
    };
    format!("    {letter}--{}={default}:\n\t{}\n", flag.name, flag.about)
}

/// Returns the commands that start with `input` or are within edit distance 2 of it. Models cobra's
/// SuggestionsFor.
pub fn suggestions(input: &str) -> Vec<&'static str> {
    let mut names: Vec<&'static str> =
        SECTIONS.iter().flat_map(|(_, names)| names.iter().copied()).collect();
    let lower = input.to_lowercase();
    let is_close = |name: &str| edit_distance(&lower, name, EditCosts::LEVENSHTEIN) <= 2;
    names.retain(|name| is_close(name) || name.starts_with(&lower));
    names
}

/// Returns the names of all top-level commands, including `options` and `help`.
pub fn names() -> impl Iterator<Item = &'static str> {
    let all = SECTIONS.iter().flat_map(|(_, names)| names.iter().copied());
    all.chain(["help", "options"])
}

/// Returns the subcommand names of a command path; `""` means kubectl itself.
pub fn subcommand_names(path: &str) -> Vec<&'static str> {
    if path.is_empty() {
        return names().collect();
    }
    let paths = COMMANDS.iter().map(|command| command.path);
    let all = paths.chain(GROUPS.iter().map(|(path, _)| *path));
    let rest = all.filter_map(|other| other.strip_prefix(path)?.strip_prefix(' '));
    rest.filter(|name| !name.contains(' ')).collect()
}

/// Returns the flag tables of a command path.
pub fn tables_of(path: &str) -> flags::FlagTables {
    COMMANDS.iter().find(|command| command.path == path).map_or(&[][..], |c| c.flags)
}

/// Returns the non-deprecated flags of a command path, including the global ones.
pub fn flags_of(path: &str) -> impl Iterator<Item = &'static Flag> {
    flags::all(tables_of(path)).filter(|flag| flag.deprecated.is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_similar_commands() {
        assert_eq!(suggestions("gett"), ["set", "get"]);
        assert!(suggestions("desc").contains(&"describe"));
        assert!(suggestions("nosuchcommand").is_empty());
    }

    #[test]
    fn help_shows_shorthands_and_defaults() {
        let text = of(COMMANDS.iter().find(|command| command.path == "get").unwrap());
        assert!(text.contains("\n    -A, --all-namespaces=false:\n\t"), "{text}");
        assert!(text.contains("\n    -o, --output='':\n\t"), "{text}");
    }

    #[test]
    fn every_command_is_found_and_has_an_example() {
        for command in COMMANDS {
            let first = command.path.split(' ').next().unwrap_or_default();
            assert!(names().any(|name| name == first) || first == "alpha", "{first}");
            let exempt = matches!(command.path, "options" | "alpha");
            assert!(exempt || !examples::of(command.path).is_empty(), "{}", command.path);
        }
    }
}
