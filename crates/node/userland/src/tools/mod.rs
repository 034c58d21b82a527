//! The standard utilities, which run in zero simulated time.
//!
//! Models GNU coreutils, findutils, grep, sed and awk, and their BusyBox versions. Each is a
//! function of its arguments, the file system and stdin. One that reads stdin is called again with
//! all input so far, until EOF.

mod awk;
mod binary;
mod chown;
mod columns;
mod copy;
mod diff;
pub(crate) mod echo;
pub(crate) mod envsubst;
pub(crate) mod file;
pub(crate) mod filter;
mod find;
mod grep;
mod hexdump;
mod jq;
mod metadata;
pub(crate) mod options;
pub(crate) mod printf;
mod ps;
mod sed;
mod sort;
mod system;
pub(crate) mod tar;
mod test;
mod time;

use super::files::{Entry, FileKind, FsError, absolute_path, entry_named, read_link, walk};
use super::getopt::Args;
use super::shell::state::Shell;
use super::{BYTES_MAX, Flavour, Stream, World};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Printout, wrap};

/// Maximum number of lines in an input of a utility that keeps a record for each.
const LINES_MAX: usize = 2_000_000;
const TOO_MANY_LINES: FsError =
    FsError::Limit("simulation limit exceeded: more than 2000000 lines");

/// The error that a utility returns when it needs more stdin before it can print.
pub(crate) struct NeedsInput;

/// The exit code of a utility, or a request for more stdin.
pub(crate) type ToolResult = Result<i32, NeedsInput>;

/// The entry point of a utility.
pub(crate) type Tool = fn(&mut Call<'_>) -> ToolResult;

/// One invocation of a utility.
pub(crate) struct Call<'a> {
    /// The program name, without its directory.
    pub name: &'a str,
    /// The arguments, without the program name.
    pub args: &'a [Str],
    /// The arguments, checked against the support table.
    pub options: &'a Args<'a>,
    pub pid: u32,
    pub world: &'a mut dyn World,
    /// The calling shell.
    pub shell: &'a Shell,
    /// The stdin read so far and whether it has reached EOF; `None` until the utility requests it.
    pub input: Option<(&'a str, bool)>,
    /// The output so far, in order.
    pub output: Vec<(Stream, Printout)>,
    /// Whether the utility exits without reading the rest of stdin.
    pub is_done_reading: bool,
    /// The commands that run when the utility has returned.
    pub commands: Vec<Vec<Str>>,
}

/// All utilities, sorted by name for binary search.
const TOOLS: &[(&str, Tool)] = &[
    ("[", test::test),
    ("arch", system::arch),
    ("awk", awk::awk),
    ("base64", binary::base64),
    ("basename", file::basename),
    ("cat", filter::cat),
    ("chmod", file::chmod),
    ("chown", chown::chown),
    ("clear", system::clear),
    ("column", columns::column),
    ("comm", sort::comm),
    ("cp", copy::copy),
    ("cut", columns::cut),
    ("date", time::date),
    ("dd", binary::dd),
    ("df", system::df),
    ("diff", diff::diff),
    ("dirname", file::dirname),
    ("du", metadata::du),
    ("echo", echo::echo),
    ("egrep", grep::grep),
    ("env", system::env),
    ("envsubst", envsubst::envsubst),
    ("expr", test::expr),
    ("fallocate", metadata::fallocate),
    ("false", |_| Ok(1)),
    ("fgrep", grep::grep),
    ("find", find::find),
    ("fold", columns::fold),
    ("free", system::free),
    ("getent", system::getent),
    ("grep", grep::grep),
    ("gunzip", binary::gzip),
    ("gzip", binary::gzip),
    ("head", filter::head_or_tail),
    ("hexdump", hexdump::hexdump),
    ("hostname", system::hostname),
    ("id", system::id),
    ("install", copy::copy),
    ("jq", jq::jq),
    ("less", filter::cat),
    ("ln", file::ln),
    ("ls", metadata::ls),
    ("md5sum", binary::checksum),
    ("mkdir", file::mkdir),
    ("mktemp", file::mktemp),
    ("more", filter::cat),
    ("mv", copy::copy),
    ("nl", filter::nl),
    ("nproc", system::nproc),
    ("od", binary::od),
    ("paste", columns::paste),
    ("printenv", system::printenv),
    ("printf", printf::printf),
    ("ps", ps::ps),
    ("pwd", system::pwd),
    ("readlink", metadata::readlink),
    ("realpath", metadata::readlink),
    ("rev", filter::rev),
    ("rm", file::rm),
    ("rmdir", file::rmdir),
    ("sed", sed::sed),
    ("seq", echo::seq),
    ("sha256sum", binary::checksum),
    ("sort", sort::sort),
    ("stat", metadata::stat),
    ("sync", |_| Ok(0)),
    ("tac", filter::tac),
    ("tail", filter::head_or_tail),
    ("tar", tar::tar),
    ("tee", filter::tee),
    ("test", test::test),
    ("touch", file::touch),
    ("tr", filter::tr),
    ("true", |_| Ok(0)),
    ("tty", system::tty),
    ("uname", system::uname),
    ("uniq", sort::uniq),
    ("uptime", time::uptime),
    ("wc", filter::wc),
    ("which", system::which),
    ("whoami", system::whoami),
    ("yq", jq::yq),
    ("zcat", binary::gzip),
];

pub(crate) fn find_tool(name: &str) -> Option<Tool> {
    TOOLS.binary_search_by(|(known, _)| known.cmp(&name)).ok().map(|at| TOOLS[at].1)
}

/// Returns the names of all utilities.
pub fn names() -> impl Iterator<Item = &'static str> {
    TOOLS.iter().map(|(name, _)| *name)
}

/// Checks the number of lines in an input of the utility `name`.
pub(crate) fn check_lines(name: &str, text: &str) -> Result<(), FsError> {
    const UNLIMITED: [&str; 10] =
        ["base64", "cat", "dd", "head", "md5sum", "sha256sum", "tail", "tee", "tr", "wc"];
    let is_limited = text.len() > LINES_MAX && !UNLIMITED.contains(&name);
    if is_limited && count_lines(text) > LINES_MAX { Err(TOO_MANY_LINES) } else { Ok(()) }
}

/// Counts the newlines in `text`.
fn count_lines(text: &str) -> usize {
    text.bytes().filter(|byte| *byte == b'\n').count()
}

/// Splits text into lines. Unlike `str::lines`, it keeps carriage returns, as the real tools do.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_terminator('\n')
}

/// Splits text into arguments at whitespace, without quoting or expansion.
pub fn split_args(text: impl AsRef<str>) -> Vec<Str> {
    text.as_ref().split_whitespace().map(Str::from).collect()
}

impl<'a> Call<'a> {
    /// Prints to stdout.
    pub(crate) fn print(&mut self, text: impl Into<String>) {
        let text = text.into();
        if text.is_empty() || self.is_output_full() {
            return;
        }
        if !self.commands.is_empty() {
            return self.run_after(&["printf", "%s", &text]);
        }
        match self.output.last_mut() {
            Some((Stream::Out, last)) => last.push_str(&text),
            _ => self.output.push((Stream::Out, text.into())),
        }
    }

    /// Runs a command after the utility. The utility's later output follows that of the command.
    pub(crate) fn run_after(&mut self, argv: &[&str]) {
        self.commands.push(argv.iter().map(|arg| Str::from(*arg)).collect());
    }

    /// Returns whether the output exceeds [`BYTES_MAX`], which makes the utility fail.
    pub(crate) fn is_output_full(&self) -> bool {
        self.output.iter().map(|(_, text)| text.as_str().len()).sum::<usize>() > BYTES_MAX
    }

    /// Prints a line to stderr, prefixed with the program name.
    pub(crate) fn print_error(&mut self, text: impl Into<Printout>) {
        self.output.push((Stream::Err, Printout::from(self.name) + ": " + text + "\n"));
    }

    /// Prints `PATH: ERROR` to stderr, prefixed with the program name.
    pub(crate) fn print_fs_error(&mut self, path: &str, error: FsError) {
        self.print_error(wrap!(error, "{path}: {error}"));
    }

    /// Prints an error and returns the exit code.
    pub(crate) fn fail(&mut self, code: i32, text: impl Into<Printout>) -> ToolResult {
        self.print_error(text);
        Ok(code)
    }

    /// Prints an error in the arguments, with a pointer to `--help`.
    pub(crate) fn fail_usage(&mut self, text: &str) -> ToolResult {
        self.fail(1, format!("{text}\nTry '{} --help' for more information.", self.name))
    }

    pub(crate) fn fail_missing(&mut self, what: &str) -> ToolResult {
        self.fail_usage(&format!("missing {what}"))
    }

    pub(crate) fn is_busybox(&self) -> bool {
        self.world.process_env().flavour == Flavour::Busybox
    }

    /// Resolves `name` against the working directory.
    pub(crate) fn path(&self, name: &str) -> String {
        absolute_path(&self.shell.cwd, name)
    }

    /// Returns the entry of a file. Unless it `follows` symlinks, that may be a symlink.
    pub(crate) fn entry(&self, name: &str, follows: bool) -> Result<Entry, FsError> {
        let path = self.path(name);
        let found = entry_named(self.world, &self.shell.cwd, name);
        let Some(target) = (!follows).then(|| read_link(self.world, &path)).flatten() else {
            return found;
        };
        Ok(Entry { kind: FileKind::Link(target), mode: 0o777, ..found.unwrap_or(Entry::dir()) })
    }

    /// Returns the path of a file, after those below it if `recursive`. Symlinks are left out.
    pub(crate) fn tree(&self, name: &str, recursive: bool) -> Vec<String> {
        let path = self.path(name);
        let mut below = if recursive { walk(self.world, &path) } else { Vec::new() };
        below.retain(|(_, entry)| !matches!(entry.kind, FileKind::Link(_)));
        below.iter().map(|(inner, _)| format!("{path}/{inner}")).chain([path.clone()]).collect()
    }

    /// Reads a file.
    pub(crate) fn read(&self, name: &str) -> Result<Str, FsError> {
        let text = match self.shell.read_fd_file(name) {
            Some(text) => text.clone(),
            None if name == "/dev/null" => Str::default(),
            None => match self.readable(name)?.kind {
                // Zeros hold no text to find, and a recursive search meets many large binaries.
                FileKind::Bytes(_) if self.name.ends_with("grep") => Str::default(),
                kind => kind.read()?,
            },
        };
        check_lines(self.name, &text).map(|()| text)
    }

    /// Returns the entry of a file that the user may read.
    fn readable(&self, name: &str) -> Result<crate::files::Entry, FsError> {
        let entry = entry_named(self.world, &self.shell.cwd, name)?;
        let env = self.world.process_env();
        let is_allowed = entry.allows((env.uid, env.gid), &env.groups, 4);
        is_allowed.then_some(entry).ok_or(FsError::PermissionDenied)
    }

    /// Returns the stdin read so far.
    pub(crate) fn stdin_so_far(&self) -> Result<&'a str, NeedsInput> {
        self.input.map(|(text, _)| text).ok_or(NeedsInput)
    }

    /// Returns all of stdin once it has reached EOF.
    pub(crate) fn stdin_to_eof(&self) -> Result<&'a str, NeedsInput> {
        self.input.filter(|(_, is_eof)| *is_eof).map(|(text, _)| text).ok_or(NeedsInput)
    }

    /// Reads the named files, or stdin if there are none, and prints an error for each unreadable
    /// file. With `streaming`, does not wait for EOF on stdin. Returns the names and contents, and
    /// whether every file was read.
    pub(crate) fn file_contents(
        &mut self,
        names: &[&str],
        streaming: bool,
    ) -> Result<(Vec<(String, Str)>, bool), NeedsInput> {
        let read = |call: &Self| if streaming { call.stdin_so_far() } else { call.stdin_to_eof() };
        if names.is_empty() {
            return Ok((vec![(String::new(), read(self)?.into())], true));
        }
        let mut file_contents = Vec::new();
        let mut all_read = true;
        let mut bytes = 0;
        for name in names {
            if bytes > BYTES_MAX {
                self.print_error(Exceeded::Bytes);
                return Ok((Vec::new(), false));
            }
            let (label, text) = match *name {
                "-" | "/dev/stdin" => ("", Ok(read(self)?.into())),
                name => (name, self.read(name)),
            };
            match text {
                Ok(text) => {
                    bytes += text.len();
                    file_contents.push((label.to_owned(), text));
                }
                Err(error) => {
                    all_read = false;
                    let reason = error.printout();
                    let text = match (self.name, self.is_busybox()) {
                        ("cat" | "head" | "tail" | "wc" | "sort" | "nl", true) => {
                            wrap!(reason, "can't open '{name}': {reason}")
                        }
                        ("head" | "tail", false) => {
                            wrap!(reason, "cannot open '{name}' for reading: {reason}")
                        }
                        ("sort", false) => wrap!(reason, "cannot read: {name}: {reason}"),
                        ("sed", false) => wrap!(reason, "can't read {name}: {reason}"),
                        ("awk", false) => wrap!(reason, "cannot open {name} ({reason})"),
                        _ => wrap!(reason, "{name}: {reason}"),
                    };
                    self.print_error(&text);
                }
            }
        }
        Ok((file_contents, all_read))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tools_are_sorted_and_found() {
        assert!(TOOLS.is_sorted_by(|a, b| a.0 < b.0));
        assert!(find_tool("grep").is_some() && find_tool("grap").is_none());
    }

    #[test]
    fn the_message_names_the_line_limit() {
        assert!(TOO_MANY_LINES.printout().as_str().contains(&format!(" {LINES_MAX} lines")));
    }
}
