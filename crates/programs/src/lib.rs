//! What runs on a machine: processes, the shell among them, and the programs every machine has.
//!
//! Models Linux as far as people meet it in a terminal and in containers. A process is plain data
//! that is resumed: it prints, reads, sleeps, changes files and ends. Whose machine it is says the
//! [`World`] around it: a person's, or that of a container, each with its files and with programs
//! of its own.
//!
//! Invariant: nothing runs for ever at one moment. Who never rests is resumed less and less often,
//! and nobody holds more than [`BYTES_MAX`] of anything.

pub mod files;
pub mod getopt;
pub mod glob;
mod machine;
pub mod net;
mod pipe;
mod process;
pub mod regex;
pub mod shell;
#[cfg(test)]
mod tests;
mod tools;

pub use self::files::Files;
pub use self::machine::{End, Input, Machine, Seat};
use self::shell::Shell;
pub use self::tools::file::bytes;
pub use self::tools::{names, words_of};
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// How many bytes a text may have that is held.
pub const BYTES_MAX: usize = 4 << 20;

/// A text with all that is `from` in it turned into `to`; nothing if that is more than is held.
pub fn replaced(text: &str, from: &str, to: &str) -> Option<String> {
    let len = text.matches(from).count().saturating_mul(to.len()).saturating_add(text.len());
    (len <= BYTES_MAX).then(|| text.replace(from, to))
}

/// A stream of a program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stream {
    /// What it has to say.
    Out,
    /// What it has to complain about.
    Err,
}

/// Whose programs a machine has: they do the same and say it differently.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Flavour {
    /// GNU's, as Debian has them.
    #[default]
    Gnu,
    /// Busybox's, as Alpine has them.
    Busybox,
}

/// Where a program finds itself.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Place {
    /// The name of the machine.
    pub hostname: Str,
    /// The same with its domain.
    pub full_name: Str,
    /// Its address.
    pub address: Str,
    /// The number of who runs programs there.
    pub user: u32,
    /// The number of their group.
    pub group: u32,
    /// The numbers of their other groups.
    pub groups: Vec<u32>,
    /// Whose programs it has.
    pub flavour: Flavour,
    /// Whether a terminal is there to be typed into.
    pub has_terminal: bool,
}

/// What becomes of a program that only the world knows.
#[derive(Clone, PartialEq, Debug)]
pub enum Start {
    /// There is none.
    Missing,
    /// It has done its work.
    Done {
        /// What it has printed.
        said: Vec<(Stream, String)>,
        /// Its exit code.
        code: i32,
    },
    /// It runs for a while.
    Runs {
        /// After how long it ends by itself, and with what code.
        end: Option<(Duration, i32)>,
        /// After how long it ends once it is told to, and with what code; a program that does not
        /// deal with that has nothing here.
        on_term: Option<(Duration, i32)>,
    },
    /// It asks for more memory than it may have.
    Starves,
    /// It reads: it is to be started with all that is piped into it.
    Reads,
    /// It has printed this, a prompt last, and [`World::answer`] is to hand it the next line.
    Asks(Vec<(Stream, String)>),
    /// The world runs it and tells the [`Machine`] what it prints and how it ends.
    Outside,
}

/// What is around processes.
pub trait World: Files {
    /// What time it is.
    fn now(&self) -> Time;

    /// Where the process finds itself that runs at the moment.
    fn place(&self) -> &Place;

    /// A process of this seat is about to run.
    fn enter(&mut self, seat: Seat);

    /// A process prints to where nobody has sent it elsewhere.
    fn print(&mut self, stream: Stream, text: &str);

    /// Whether the machine has this program of those that every machine may have.
    fn has(&self, program: &str) -> bool;

    /// Whether the machine has a program of its own in place of one that every machine may have.
    fn has_own(&self, _program: &str) -> bool {
        false
    }

    /// Starts a program that not every machine has, for the process `id`.
    fn start(&mut self, id: u32, words: &[Str], input: Option<&str>, shell: &Shell) -> Start;

    /// Starts a program that reads, where somebody types. Most read nothing that is typed: that is
    /// left for the shell.
    fn start_typed(&mut self, id: u32, words: &[Str], shell: &Shell) -> Start {
        self.start(id, words, Some(""), shell)
    }

    /// Hands a line to a program that has asked for one; none at the end of its input.
    fn answer(&mut self, _id: u32, _line: Option<&str>) -> Start {
        Start::Missing
    }

    /// The processes that are seen here: their numbers and commands.
    fn processes(&self) -> Vec<(u32, Str)>;

    /// What holds a path: its name, how many kilobytes it has, how many are taken, and from which
    /// folder on.
    fn device(&self, path: &str) -> (Str, u64, u64, Str);
}
