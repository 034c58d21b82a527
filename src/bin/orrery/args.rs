//! The command line: the subcommands and their arguments.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgMatches, CommandFactory, FromArgMatches, Parser, Subcommand};
use clap_complete::Shell;

use crate::{check, grade_command, serve_command, tutorial};

/// A deterministic Kubernetes simulator
#[derive(Parser)]
#[command(name = "orrery", version, args_override_self = true)]
pub(crate) enum Command {
    Check(Box<check::Flags>),
    Init(check::init::Flags),
    Serve(serve_command::Flags),
    /// Run scripts and print them with their actual output
    Run {
        /// Scripts or Markdown lessons
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
    },
    /// Run a script and print its cluster as kind and kubectl commands
    Export {
        /// A script or a Markdown lesson
        file: PathBuf,
    },
    /// Encode a file as a link, and print the URL fragment
    Link {
        /// A script, a Markdown lesson, or a manifest to apply
        file: PathBuf,
    },
    /// Print the script that a link contains
    Open {
        /// A URL, its fragment, or - for standard input
        #[arg(allow_hyphen_values = true)]
        link: String,
    },
    /// Work with lessons
    #[command(subcommand)]
    Lesson(Lesson),
    /// Work with tutorials
    #[command(subcommand)]
    Tutorial(Tutorial),
    /// Print a completion script for a shell
    Completions {
        /// The shell that loads the script
        shell: Shell,
    },
    /// Run recorded scripts, and print the first difference of each
    #[command(hide = true)]
    Conform {
        /// Print every difference
        #[arg(long)]
        all: bool,
        /// Scripts, or directories of .case files
        #[arg(value_name = "PATH", required = true)]
        paths: Vec<PathBuf>,
    },
    /// Dry-run manifests, and compare the responses with recordings
    #[command(hide = true)]
    ConformManifests {
        /// A directory with manifests, verdicts.json and defaulted.json
        dir: PathBuf,
    },
    /// Compare kube-proxy rules and DNS responses with recordings
    #[command(hide = true)]
    ConformNetwork {
        /// A directory with kube-proxy/ or dns/
        dir: PathBuf,
    },
    /// Replay the test data of etcd-io/raft, and compare the output
    #[command(hide = true)]
    RaftConform {
        /// A directory with interaction/, quorum/ and confchange/, or one of those
        dir: PathBuf,
    },
    /// Run benchmarks
    #[command(hide = true)]
    Bench {
        /// The benchmarks to run [default: all]
        #[arg(value_name = "NAME")]
        #[arg(value_parser = PossibleValuesParser::new(crate::benchmark_names()))]
        names: Vec<String>,
    },
}

#[derive(Subcommand)]
pub(crate) enum Lesson {
    /// Play lessons with every attempt at their tasks, and check their goals, questions and texts
    Check {
        /// Lessons, or directories of lessons
        #[arg(value_name = "PATH", required = true)]
        paths: Vec<PathBuf>,
        /// Also require that the learner acts in every third step, and that each check of a task
        /// explains its failure
        #[arg(long)]
        strict: bool,
    },
    Grade(grade_command::Flags),
    Try(crate::try_command::Flags),
}

#[derive(Subcommand)]
pub(crate) enum Tutorial {
    Check(tutorial::Flags),
}

/// Returns the definition of the command line. As with kubectl, the argument after a flag is its
/// value even if it starts with a hyphen.
pub(crate) fn definition() -> clap::Command {
    let allow_hyphen = |arg: Arg| match !arg.is_positional() && arg.get_action().takes_values() {
        true => arg.allow_hyphen_values(true),
        false => arg,
    };
    Command::command().mut_subcommands(|command| command.mut_args(allow_hyphen))
}

/// Parses the arguments after the program's name. The matches are those of the subcommand, and tell
/// the order of its flags.
pub(crate) fn parse(args: Vec<OsString>) -> Result<(Command, ArgMatches), clap::Error> {
    let definition = definition();
    let args = help_request(&definition, &args).unwrap_or_else(|| escape_file_names(args));
    let mut matches = definition.try_get_matches_from(["orrery".into()].into_iter().chain(args))?;
    let command = Command::from_arg_matches(&matches)?;
    let (_, matches) = matches.remove_subcommand().unwrap_or_default();
    Ok((command, matches))
}

/// Reduces a request for help to `SUBCOMMAND... --help`, so that it succeeds whatever the other
/// arguments are. Returns `None` for any other command line.
fn help_request(mut command: &clap::Command, args: &[OsString]) -> Option<Vec<OsString>> {
    let (first, rest) = args.split_first()?;
    let has_flag = rest.iter().take_while(|it| *it != "--").any(|it| it == "--help" || it == "-h");
    let names = if first == "help" {
        rest
    } else if has_flag && command.find_subcommand(first).is_some() {
        args
    } else {
        return None;
    };
    let mut request = Vec::new();
    for name in names {
        let Some(subcommand) = command.find_subcommand(name) else { break };
        command = subcommand;
        request.push(name.clone());
    }
    request.push("--help".into());
    Some(request)
}

/// Puts `./` before an existing file that clap would take for an unknown flag, as in
/// `orrery run -a.case`. Clap's `allow_hyphen_values` would also take all later flags for files.
fn escape_file_names(mut args: Vec<OsString>) -> Vec<OsString> {
    let Some((subcommand, rest)) = args.split_first_mut() else { return args };
    for arg in rest.iter_mut().take_while(|arg| **arg != "--") {
        let text = arg.to_string_lossy();
        let may_be_flag = match subcommand.to_str() {
            Some("check" | "tutorial") => true,
            Some("serve") => text.starts_with("--"),
            Some("conform") => text == "--all",
            _ => false,
        };
        if text.starts_with('-') && !may_be_flag && Path::new(&*arg).exists() {
            *arg = Path::new(".").join(&*arg).into();
        }
    }
    args
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_definition_is_consistent() {
        super::definition().debug_assert();
    }
}
