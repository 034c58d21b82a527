//! The command lines of `ssh`, `scp` and `ssh-copy-id`, and the files that the last two copy.
//!
//! Models OpenSSH. Authentication always succeeds, and keys are never checked.

use super::read_text;
use super::tools::ToolResult;
use orrery_api::Str;
use orrery_sim::support::{Support, Table};
use orrery_sim::{Duration, Printout, declined, wrap};
use orrery_userland::files::{Entry, Files, absolute_path};
use orrery_userland::getopt::{Args, Flags, Style};

pub(crate) const SUPPORT: &str = include_str!("ssh.support");
const PORT: &str = "22";
const USAGE: &str = "usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-i identity_file] [-l login_name]\n           \
                     [-o option] [-p port] destination [command [argument ...]]\n";

/// The command line of a program that connects to other machines.
#[derive(Clone, Debug)]
pub struct Invocation<'a> {
    pub args: Args<'a>,
    /// The port, unless it is that of sshd.
    pub other_port: Option<&'a str>,
    /// `ConnectTimeout`.
    pub timeout: Option<Duration>,
}

impl<'a> Invocation<'a> {
    /// Parses the arguments of `program`.
    ///
    /// # Errors
    ///
    /// Returns the result of a command that ends without connecting.
    pub fn parse(program: &str, args: &[&'a str]) -> Result<Self, ToolResult> {
        let tables = [Table::of(SUPPORT, program)];
        let flags = Flags::new(program, &tables, Style::Gnu);
        let flags = Flags { stops_at_operand: program == "ssh", ..flags };
        let mut args = flags.parse(args)?;
        if program == "ssh" {
            if args.has("V") {
                return Err(ToolResult::failed(0, "OpenSSH_9.2p1 Debian-2, OpenSSL 3.0.16\n"));
            }
            // Flags may also follow the destination.
            let (host, rest) = args.operands.split_first().ok_or(ToolResult::failed(255, USAGE))?;
            let rest = flags.parse(rest)?;
            args.operands = [*host].into_iter().chain(rest.operands).collect();
            args.flags.extend(rest.flags);
        }
        let mut port = args.value(if program == "scp" { "P" } else { "p" });
        let mut timeout = None;
        for option in args.values("o") {
            let (name, value) = option.split_once(['=', ' ']).unwrap_or((option, ""));
            match name.to_ascii_lowercase().as_str() {
                "port" => port = Some(value),
                "connecttimeout" => timeout = value.parse::<u16>().ok().filter(|it| *it > 0),
                key if Table::of(SUPPORT, "ssh options").support(key)
                    == Some(Support::Harmless) => {}
                _ => return Err(ToolResult::not_simulated(&format!("{program}: -o {name}"))),
            }
        }
        let timeout = timeout.map(|seconds| Duration::from_secs(seconds.into()));
        Ok(Self { args, other_port: port.filter(|port| *port != PORT), timeout })
    }

    /// Returns the remote command of `ssh`; `None` for an interactive session.
    pub fn command(&self) -> Option<Str> {
        Some(self.args.operands.get(1..)?.join(" ")).filter(|it| !it.is_empty()).map(Str::from)
    }
}

/// Splits an operand of `scp` into its destination, if it is remote, and its path.
pub fn split_remote(operand: &str) -> (Option<&str>, &str) {
    match operand.split_once(':').filter(|(host, _)| !host.contains('/')) {
        Some((host, "~")) => (Some(host), ""),
        Some((host, path)) => (Some(host), path.strip_prefix("~/").unwrap_or(path)),
        None => (None, operand),
    }
}

/// Returns the entry at `path` and those below it, each with the rest of its path.
///
/// # Errors
///
/// Returns scp's reason for skipping the path.
pub fn read_tree(
    path: &str,
    is_recursive: bool,
    files: &dyn Files,
) -> Result<Vec<(String, Entry)>, Printout> {
    let root = files.entry(path).map_err(|error| match path.contains(['*', '?']) {
        true => declined!("a wildcard for the other machine is not simulated"),
        false => error.printout(),
    })?;
    if root.is_dir() && !is_recursive {
        return Err("not a regular file".into());
    }
    let mut tree = vec![(String::new(), root)];
    let mut next = 0;
    while let Some((below, entry)) = tree.get(next).cloned() {
        let children = entry.is_dir().then(|| files.list(&format!("{path}{below}")).ok()).flatten();
        let children = children.into_iter().flatten();
        tree.extend(children.map(|(name, entry)| (format!("{below}/{name}"), entry)));
        next += 1;
    }
    Ok(tree)
}

/// Writes a tree of [`read_tree`] at `path`.
///
/// # Errors
///
/// Returns scp's message for the first file that cannot be written.
pub fn write_tree(
    path: &str,
    tree: Vec<(String, Entry)>,
    files: &mut dyn Files,
) -> Result<(), Printout> {
    for (below, entry) in tree {
        let path = format!("{path}{below}");
        let written = match (entry.is_dir(), files.entry(&path).is_ok()) {
            (true, true) => Ok(()),
            (false, true) => files.write(&path, entry.kind),
            (true, false) => files.create_dir(&path),
            (false, false) => {
                files.write(&path, entry.kind).and_then(|()| files.set_mode(&path, entry.mode))
            }
        };
        written.map_err(|error| wrap!(error, "dest open \"{path}\": {error}"))?;
    }
    Ok(())
}

/// Returns the path and text of the public key that `ssh-copy-id` installs.
pub fn public_key(
    args: &Args<'_>,
    (home, cwd): (&str, &str),
    files: &dyn Files,
) -> Option<(String, Str)> {
    let paths = match args.value("i") {
        Some(name) => vec![absolute_path(cwd, name.trim_end_matches(".pub")) + ".pub"],
        None => ["ed25519", "ecdsa", "rsa"].map(|kind| format!("{home}/.ssh/id_{kind}.pub")).into(),
    };
    paths.into_iter().find_map(|path| read_text(&path, files).map(|text| (path, text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_precede_the_command() {
        let parse = |line: &'static str| {
            let args: Vec<&str> = line.split_whitespace().collect();
            let parsed = Invocation::parse("ssh", &args).map_err(|result| result.code)?;
            Ok((parsed.args.operands[0], parsed.command(), parsed.other_port))
        };
        assert_eq!(parse("node-1"), Ok(("node-1", None, None)));
        assert_eq!(parse("a -p 2 ls -l /etc"), Ok(("a", Some("ls -l /etc".into()), Some("2"))));
        assert_eq!(parse("-i key -p22 -o User=b -tt a -- id"), Ok(("a", Some("id".into()), None)));
        assert_eq!(["", "-l root", "-L 1:a:2 a"].map(parse), [Err(255), Err(255), Err(2)]);
    }
}
