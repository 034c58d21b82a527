//! Writes the remedies that a check has taken as a set-up script.

use orrery_bundle::escape;
use orrery_tutorial::runner::{BlockReport, Remedy};

/// The lines of the script, each once.
#[derive(Default)]
pub(super) struct Taken {
    machines: Vec<String>,
    steps: Vec<String>,
}

impl Taken {
    /// `read` returns a file of the repository.
    pub(super) fn add(&mut self, results: &[BlockReport], read: &dyn Fn(&str) -> Option<String>) {
        for remedy in results.iter().flat_map(|it| &it.commands).flat_map(|it| &it.remedies) {
            let line = match remedy {
                Remedy::Command(line) => format!("$ {line}"),
                Remedy::Node { authors, own } => {
                    let directive = if own.starts_with("master") { "master" } else { "node" };
                    add_once(&mut self.machines, format!("{directive} {authors}"));
                    continue;
                }
                Remedy::File { path, source } => match read(&source[1..]) {
                    Some(text) => {
                        format!("file {} {}", escape::escape_token(path), escape::text(&text))
                    }
                    None => format!(
                        "# The page reads the folder {path}, which is {source} in the repository."
                    ),
                },
                Remedy::Repair(repair) => format!("# The file {} needs a repair.", repair.name),
                Remedy::Host(host) => format!("# A block ran on {host}. Mark it on={host}."),
                Remedy::Blank { name, value } => {
                    format!("# The reader fills in {name}, for example with {value}.")
                }
            };
            add_once(&mut self.steps, line);
        }
    }

    /// Returns the script, which begins with the set-up that the check had.
    pub(super) fn script(&self, setup: &str) -> String {
        let setup = if setup.trim().is_empty() { "cluster teaching" } else { setup.trim_end() };
        let mut lines: Vec<&str> = setup.lines().collect();
        let after_cluster =
            lines.iter().position(|it| it.starts_with("cluster ")).map_or(0, |at| at + 1);
        lines.splice(after_cluster..after_cluster, self.machines.iter().map(String::as_str));
        lines.extend(self.steps.iter().map(String::as_str));
        lines.join("\n") + "\n"
    }
}

fn add_once(lines: &mut Vec<String>, line: String) {
    if !lines.contains(&line) {
        lines.push(line);
    }
}
