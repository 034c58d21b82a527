//! The standard utilities, which run in zero simulated time.
//!
//! Models GNU coreutils, findutils, grep, sed and awk, and their BusyBox versions. Each is a
//! function of its arguments, the file system and stdin. One that reads stdin is called again with
//! all input so far, until EOF.

mod awk;
mod chown;
mod diff;
pub mod echo;
pub mod file;
mod filter;
mod find;
mod grep;
mod jq;
mod look;
mod machine;
mod sed;
mod sort;
mod tar;
mod test;
mod time;

use super::files::{Fault, Kind, whole};
use super::getopt::Args;
use super::shell::state::Shell;
use super::{Flavour, Stream, World};
use orrery_api::Str;

/// The error that a utility returns when it needs more stdin before it can print.
pub struct Wants;

/// The exit code of a utility, or a request for more stdin.
pub type Outcome = Result<i32, Wants>;

/// The entry point of a utility.
pub type Tool = fn(&mut Call<'_>) -> Outcome;

/// One invocation of a utility.
pub struct Call<'a> {
    /// The program name, without its directory.
    pub name: &'a str,
    /// The arguments, without the program name.
    pub args: &'a [Str],
    pub world: &'a mut dyn World,
    /// The calling shell.
    pub shell: &'a Shell,
    /// The stdin read so far and whether it has reached EOF; `None` until the utility requests it.
    pub input: Option<(&'a str, bool)>,
    /// The output so far, in order.
    pub said: Vec<(Stream, String)>,
    /// Whether the utility exits without reading the rest of stdin.
    pub has_enough: bool,
}

/// All utilities, sorted by name for binary search.
const TOOLS: &[(&str, Tool)] = &[
    ("[", test::test),
    ("arch", machine::arch),
    ("awk", awk::awk),
    ("base64", filter::base64),
    ("basename", file::basename),
    ("cat", filter::cat),
    ("chmod", file::chmod),
    ("chown", chown::chown),
    ("clear", machine::clear),
    ("cp", file::cp),
    ("cut", filter::cut),
    ("date", time::date),
    ("dd", file::dd),
    ("df", machine::df),
    ("diff", diff::diff),
    ("dirname", file::dirname),
    ("du", look::du),
    ("echo", echo::echo),
    ("egrep", grep::grep),
    ("env", machine::env),
    ("expr", test::expr),
    ("fallocate", look::fallocate),
    ("false", |_| Ok(1)),
    ("fgrep", grep::grep),
    ("find", find::find),
    ("free", machine::free),
    ("getent", machine::getent),
    ("grep", grep::grep),
    ("head", filter::head),
    ("hostname", machine::hostname),
    ("id", machine::id),
    ("jq", jq::jq),
    ("less", filter::cat),
    ("ln", file::ln),
    ("ls", look::ls),
    ("md5sum", filter::sum),
    ("mkdir", file::mkdir),
    ("mktemp", file::mktemp),
    ("more", filter::cat),
    ("mv", file::mv),
    ("nl", filter::nl),
    ("nproc", machine::nproc),
    ("printenv", machine::printenv),
    ("printf", echo::printf),
    ("ps", machine::ps),
    ("pwd", machine::pwd),
    ("readlink", look::readlink),
    ("realpath", look::realpath),
    ("rev", filter::rev),
    ("rm", file::rm),
    ("rmdir", file::rmdir),
    ("sed", sed::sed),
    ("seq", echo::seq),
    ("sha256sum", filter::sum),
    ("sort", sort::sort),
    ("stat", look::stat),
    ("sync", |_| Ok(0)),
    ("tac", filter::tac),
    ("tail", filter::tail),
    ("tar", tar::tar),
    ("tee", filter::tee),
    ("test", test::test),
    ("touch", file::touch),
    ("tr", filter::tr),
    ("true", |_| Ok(0)),
    ("tty", machine::tty),
    ("uname", machine::uname),
    ("uniq", sort::uniq),
    ("uptime", time::uptime),
    ("wc", filter::wc),
    ("which", machine::which),
    ("whoami", machine::whoami),
];

pub fn find_tool(name: &str) -> Option<Tool> {
    TOOLS.binary_search_by(|(known, _)| known.cmp(&name)).ok().map(|at| TOOLS[at].1)
}

/// Returns the names of all utilities.
pub fn names() -> impl Iterator<Item = &'static str> {
    TOOLS.iter().map(|(name, _)| *name)
}

/// Splits text into arguments at whitespace, without quoting or expansion.
pub fn words_of(text: impl AsRef<str>) -> Vec<Str> {
    text.as_ref().split_whitespace().map(Str::from).collect()
}

impl<'a> Call<'a> {
    /// Prints to stdout.
    pub fn say(&mut self, text: impl Into<String>) {
        let text = text.into();
        if !text.is_empty() {
            self.said.push((Stream::Out, text));
        }
    }

    /// Prints a line to stderr, prefixed with the program name.
    pub fn complain(&mut self, text: &str) {
        self.said.push((Stream::Err, format!("{}: {text}\n", self.name)));
    }

    /// Prints `PATH: ERROR` to stderr, prefixed with the program name.
    pub fn blame(&mut self, path: &str, fault: Fault) {
        self.complain(&format!("{path}: {}", fault.text()));
    }

    /// Prints an error and returns the exit code.
    pub fn fail(&mut self, code: i32, text: &str) -> Outcome {
        self.complain(text);
        Ok(code)
    }

    pub fn is_busybox(&self) -> bool {
        self.world.place().flavour == Flavour::Busybox
    }

    /// Resolves `name` against the working directory.
    pub fn path(&self, name: &str) -> String {
        whole(&self.shell.here, name)
    }

    /// Reads a file.
    pub fn read(&self, name: &str) -> Result<Str, Fault> {
        if let Some(text) = self.shell.read_given(name) {
            return Ok(text.clone());
        }
        if name == "/dev/null" {
            return Ok(Str::default());
        }
        match self.world.entry(&self.path(name))?.kind {
            Kind::Text(text) => Ok(text),
            Kind::Bytes(_) => Ok(Str::default()),
            Kind::Folder => Err(Fault::IsFolder),
            Kind::Link(_) => Err(Fault::Missing),
        }
    }

    /// Returns the stdin read so far.
    pub fn stream(&self) -> Result<&'a str, Wants> {
        self.input.map(|(text, _)| text).ok_or(Wants)
    }

    /// Returns all of stdin once it has reached EOF.
    pub fn all(&self) -> Result<&'a str, Wants> {
        self.input.filter(|(_, is_all)| *is_all).map(|(text, _)| text).ok_or(Wants)
    }

    /// Reads the named files, or stdin if there are none, and prints an error for each unreadable
    /// file. With `streaming`, does not wait for EOF on stdin. Returns the names and contents, and
    /// whether every file was read.
    pub fn texts(
        &mut self,
        names: &[&str],
        streams: bool,
    ) -> Result<(Vec<(String, Str)>, bool), Wants> {
        let read = |call: &Self| if streams { call.stream() } else { call.all() };
        if names.is_empty() {
            return Ok((vec![(String::new(), read(self)?.into())], true));
        }
        let (mut texts, mut is_whole) = (Vec::new(), true);
        for name in names {
            if matches!(*name, "-" | "/dev/stdin") {
                texts.push((String::new(), read(self)?.into()));
                continue;
            }
            match self.read(name) {
                Ok(text) => texts.push(((*name).to_owned(), text)),
                Err(fault) => {
                    is_whole = false;
                    let why = fault.text();
                    let text = match (self.name, self.is_busybox()) {
                        ("cat" | "head" | "tail" | "wc" | "sort" | "nl", true) => {
                            format!("can't open '{name}': {why}")
                        }
                        ("head" | "tail", false) => {
                            format!("cannot open '{name}' for reading: {why}")
                        }
                        ("sort", false) => format!("cannot read: {name}: {why}"),
                        ("sed", false) => format!("can't read {name}: {why}"),
                        _ => format!("{name}: {why}"),
                    };
                    self.complain(&text);
                }
            }
        }
        Ok((texts, is_whole))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tools_are_found() {
        assert!(TOOLS.is_sorted_by(|a, b| a.0 < b.0));
        assert!(find_tool("grep").is_some() && find_tool("grap").is_none());
    }
}
