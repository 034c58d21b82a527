//! kubectl plugins, which are executables called `kubectl-NAME` in the PATH, and `kubectl plugin
//! list`. Models kubectl/pkg/cmd/plugin/plugin.go and HandlePluginCommand.
//!
//! Departure: plugins do not run in a pod or as a subcommand of `create`, and there is no krew.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::help;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};
use orrery_api::Str;
use orrery_cli_runtime::files::Files;
use orrery_userland::Files as _;
use orrery_userland::files::{Entry, absolute_path};

pub const COMMAND: Subcommand = Subcommand {
    path: "plugin list",
    usage: "[flags]",
    about: "List the plugins that can be found",
    flags: &[&[Flag::switch("name-only", "Leave the paths out.")]],
    required: &[],
    start: list,
};

const PREFIX: &str = "kubectl-";

/// A file that has a plugin's name.
struct Plugin {
    /// The file's name without the prefix.
    name: String,
    path: String,
    is_executable: bool,
}

/// Returns the plugins in the order of the directories in `search_path`.
fn find_all(search_path: &str, cwd: &str, files: &Files) -> Vec<Plugin> {
    let mut dirs = Vec::new();
    let mut all = Vec::new();
    for dir in search_path.split(':').map(|dir| absolute_path(cwd, dir)) {
        if dirs.contains(&dir) {
            continue;
        }
        for (file, _) in files.list(&dir).unwrap_or_default() {
            let Some(name) = file.strip_prefix(PREFIX) else { continue };
            let path = absolute_path(&dir, &file);
            let entry = files.entry(&path).ok().filter(|entry| !entry.is_dir());
            let Some(Entry { mode, .. }) = entry else { continue };
            all.push(Plugin { name: name.to_owned(), path, is_executable: mode & 0o111 != 0 });
        }
        dirs.push(dir);
    }
    all
}

fn is_built_in(command: &str) -> bool {
    help::names().any(|name| name == command)
}

/// Returns the command line of the plugin that these arguments of kubectl name, if there is one.
/// The longest name wins.
pub fn command_line(args: &[Str], search_path: &str, cwd: &str, files: &Files) -> Option<Vec<Str>> {
    if is_built_in(args.first()?) {
        return None;
    }
    let words = args.iter().take_while(|arg| !arg.starts_with('-'));
    let words: Vec<String> = words.map(|word| word.replace('-', "_")).collect();
    let is_named = |plugin: &Plugin| {
        let parts: Vec<&str> = plugin.name.split('-').collect();
        words.get(..parts.len()).is_some_and(|start| start == parts)
    };
    let length = |plugin: &Plugin| plugin.name.split('-').count();
    let all = find_all(search_path, cwd, files).into_iter().rev();
    let plugin = all.filter(|it| it.is_executable && is_named(it)).max_by_key(length)?;
    Some([&[Str::from(plugin.path.as_str())], &args[length(&plugin)..]].concat())
}

fn list(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let all = find_all(&env.search_path, &env.files.cwd, &env.files);
    if all.is_empty() {
        return Err(Error::plain("unable to find any kubectl plugins in your PATH"));
    }
    let mut text = "The following compatible plugins are available:\n\n".to_owned();
    let mut count = 0;
    for (at, plugin) in all.iter().enumerate() {
        text += &match invocation.flags.is_on("name-only") {
            true => format!("{PREFIX}{}\n", plugin.name),
            false => format!("{}\n", plugin.path),
        };
        for warning in warnings(plugin, &all[..at]) {
            text += &format!("  - warning: {warning}\n");
            count += 1;
        }
    }
    let summary = match count {
        0 => return Ok(Local::print(text, Next::Exit(0))),
        1 => "one plugin warning was found".to_owned(),
        _ => format!("{count} plugin warnings were found"),
    };
    Err(Error::WithOutput(text, Box::new(Error::plain(summary))))
}

/// Returns the reasons why a plugin would not run.
fn warnings(plugin: &Plugin, earlier: &[Plugin]) -> Vec<String> {
    let Plugin { name, path, is_executable } = plugin;
    let mut all = Vec::new();
    if !is_executable {
        all.push(format!("{path} identified as a kubectl plugin, but it is not executable"));
    }
    if let Some(first) = earlier.iter().find(|other| other.name == *name) {
        all.push(format!("{path} is overshadowed by a similarly named plugin: {}", first.path));
    }
    if let Some(command) = name.split('-').next().filter(|it| is_built_in(it)) {
        all.push(format!("{PREFIX}{name} overwrites existing command: \"kubectl {command}\""));
    }
    all
}
