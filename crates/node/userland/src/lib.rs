//! Simulated Linux userland: processes, a shell and the standard utilities.
//!
//! Models Linux as users see it in a terminal and in containers. A process is plain data that the
//! scheduler resumes: it prints, reads, sleeps, changes files and exits. The [`World`] supplies the
//! environment (the user's workstation or a container), with its own files and additional programs.
//!
//! - `shell` is the shell. Its `repetition` computes the output of a loop whose iterations are all
//!   the same, instead of running each.
//! - `tools` has the utilities. `jq` and `yq` share an evaluator of our own, because the crate
//!   `jaq` cannot bound its steps, memory or stack.
//! - `dry_run` finds out what a script would do, without its programs.
//! - `getopt` parses the flags of every simulated program except kubectl and etcdctl.
//!
//! Invariant: work per simulated instant is bounded. Busy processes are throttled with exponential
//! backoff, and a command that buffers more than [`BYTES_MAX`] fails.

mod device;
pub mod dry_run;
pub mod files;
pub mod getopt;
pub mod glob;
pub mod gzip;
mod machine;
pub mod net;
#[doc(hidden)]
pub mod pgrep;
mod pipe;
mod process;
pub mod regex;
pub mod shell;
#[cfg(test)]
mod tests;
mod tools;

pub use self::files::Files;
pub use self::machine::{Attachment, ExitStatus, Input, Machine, ProcessEntry, split_pinned_path};
use self::shell::Shell;
pub use self::tools::envsubst::variable_reference;
pub use self::tools::file::parse_size;
pub use self::tools::tar::{members as tar_members, of_programs as tar_of_programs};
pub use self::tools::{names, split_args};
use orrery_api::Str;
pub use orrery_sim::budget::BYTES_MAX;
use orrery_sim::{Duration, Printout, Time};

/// The bytes charged for each string of a list, besides its text.
const ITEM_BYTES: usize = 24;

/// Replaces every `from` with `to`. Returns `None` if the result could exceed [`BYTES_MAX`].
pub fn replace_bounded(text: &str, from: &str, to: &str) -> Option<String> {
    let len = text.matches(from).count().saturating_mul(to.len()).saturating_add(text.len());
    (len <= BYTES_MAX).then(|| text.replace(from, to))
}

/// Returns the size of a list of strings in memory, the same on every platform.
fn list_size(list: &[Str]) -> usize {
    list.iter().fold(0, |size, text| size.saturating_add(ITEM_BYTES + text.len()))
}

/// An output stream of a program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stream {
    /// stdout.
    Out,
    /// stderr.
    Err,
}

/// The implementation of the standard utilities, which determines the format of their output.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Flavour {
    /// GNU, as on Debian.
    #[default]
    Gnu,
    /// BusyBox, as on Alpine.
    Busybox,
}

/// The host and user identity under which a process runs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ProcessEnv {
    pub hostname: Str,
    /// The hostname with its domain.
    pub fqdn: Str,
    /// The IP address of the host.
    pub address: Str,
    pub uid: u32,
    /// The primary group ID.
    pub gid: u32,
    /// Supplementary group IDs.
    pub groups: Vec<u32>,
    pub flavour: Flavour,
    /// Whether a TTY is attached.
    pub has_terminal: bool,
}

/// What `ps` shows of a process besides its command.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ProcessStatus {
    /// The PID of the parent; 0 if that is not visible.
    pub parent: u32,
    /// The user and group, if they differ from those of `ps`.
    pub owner: Option<(u32, u32)>,
    /// The resident memory in bytes.
    pub memory: u64,
    pub cpu_time: Duration,
    /// Whether it is computing, as opposed to waiting.
    pub is_busy: bool,
}

impl ProcessStatus {
    /// The resident memory of a shell or a small utility.
    pub const SMALL_MEMORY: u64 = 1 << 20;
}

/// The result of starting or resuming a program that the [`World`] implements.
#[derive(Clone, PartialEq, Debug)]
pub enum ProgramState {
    /// No such program exists.
    NotFound,
    /// The program ran to completion.
    Exited {
        output: Vec<(Stream, Printout)>,
        /// The exit code.
        code: i32,
    },
    /// The program keeps running.
    Running {
        /// The run time and exit code, or `None` if the program never exits by itself.
        end: Option<(Duration, i32)>,
        /// The shutdown delay and exit code after SIGTERM, or `None` if the program has no handler.
        on_term: Option<(Duration, i32)>,
    },
    /// The program exceeds its memory limit.
    OutOfMemory,
    /// The program must be started again with all of its stdin.
    NeedsStdin,
    /// The program printed this output, ending in a prompt, and expects [`World::send_line`].
    Prompt(Vec<(Stream, Printout)>),
    /// The world runs the program and reports its output and exit to the [`Machine`].
    External,
    /// The program replaces itself with this command.
    Exec(Vec<Str>),
}

/// The environment of processes: clock, file system, output and additional programs.
pub trait World: Files {
    fn now(&self) -> Time;

    /// Returns the environment of the running process.
    fn process_env(&self) -> &ProcessEnv;

    /// Switches to the environment and channel of the process that is about to run.
    fn enter(&mut self, attachment: Attachment);

    /// Receives process output that is not redirected.
    fn print(&mut self, stream: Stream, text: &str);

    /// Learns that the running process declines something, wherever it sends the message.
    fn on_declined(&mut self, _message: &str) {}

    /// Learns that a shell runs a builtin or a program.
    fn on_command(&mut self, _argv: &[Str]) {}

    /// Learns that a shell has expanded a variable that is not set.
    fn on_unset_variable(&mut self) {}

    /// Learns that the shell of the running process has not found a program.
    fn on_missing_program(&mut self, _name: &Str) {}

    /// Returns whether the standard program `program` is installed.
    fn has_program(&self, program: &str) -> bool;

    /// Returns whether the world replaces a standard program with its own implementation.
    fn overrides_program(&self, _program: &str) -> bool {
        false
    }

    /// Starts a program that the world implements, in process `id`.
    fn start(&mut self, id: u32, argv: &[Str], input: Option<&str>, shell: &Shell) -> ProgramState;

    /// Starts a program that reads stdin when stdin is interactive. By default the program gets
    /// empty input, so typed text is left for the shell.
    fn start_interactive(&mut self, id: u32, argv: &[Str], shell: &Shell) -> ProgramState {
        self.start(id, argv, Some(""), shell)
    }

    /// Sends a line to a program that has prompted for one. `None` is EOF.
    fn send_line(&mut self, _id: u32, _line: Option<&str>) -> ProgramState {
        ProgramState::NotFound
    }

    /// Notifies the world that process `id` handles a signal, after which its program normally
    /// exits with `code`. Returns the time until it does, or `None` if it keeps running.
    fn on_termination(&mut self, _id: u32, after: Duration, _code: i32) -> Option<Duration> {
        Some(after)
    }

    /// Returns how much of [`Files::version`] is due to network calls instead of changed files.
    fn call_count(&self) -> u64 {
        0
    }

    /// Returns the PID and command of each visible process.
    fn processes(&self) -> Vec<(u32, Str)>;

    /// Returns the status of the visible process with this PID.
    fn process_status(&self, _pid: u32) -> ProcessStatus {
        ProcessStatus::default()
    }

    /// Returns what the running process's PID namespace adds to the ID of a process.
    fn pid_offset(&self) -> i64 {
        0
    }

    /// Returns whether the machine has processes that no shell started. `kill` then hands a PID
    /// that it does not know to [`World::start`], as `kill SIGNAL PID...`.
    fn has_other_processes(&self) -> bool {
        false
    }

    /// Returns the error of `kill` if the running process may not signal process `id`.
    fn signal_error(&self, _id: u32) -> Option<Printout> {
        None
    }

    /// Offers a signal from the running process to the world. Returns whether it is used up,
    /// because the program of process `id` handles it and keeps running.
    fn absorbs_signal(&mut self, _id: u32, _signal: &str) -> bool {
        false
    }

    /// Returns whether process `id` is PID 1 of its namespace.
    fn is_init(&self, _id: u32) -> bool {
        false
    }

    /// Notifies the world that the kernel has killed the running process for lack of memory.
    fn on_out_of_memory(&mut self) {}

    /// Returns whether the running process dies because its cgroup has run out of memory.
    fn is_out_of_memory(&self) -> bool {
        false
    }

    /// Returns the mount points that `df` lists.
    fn mount_points(&self) -> Vec<Str> {
        vec![Str::new_static("/")]
    }

    /// Returns the device, total KiB, used KiB and mount point of the file system containing
    /// `path`.
    fn disk_usage(&self, path: &str) -> (Str, u64, u64, Str);
}
