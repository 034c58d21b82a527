//! User commands. Every user action is a [`Command`], so a command log fully describes a run.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use super::etcd_actions::{MemberAction, MessageAction};
use super::topology::Component;
use orrery_api::HttpRequest;
use orrery_etcd::Tuning;
use orrery_terminal::{DownloadError, ShellAction};

/// A user action on the cluster.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Command {
    /// Enters a line in the terminal.
    Type { line: String },
    /// Writes a file that the terminal can read.
    Write {
        /// The file name.
        name: String,
        /// The file contents.
        text: String,
    },
    /// Interrupts the terminal's running command (Ctrl-C).
    Interrupt,
    /// Cuts a host's power.
    PowerOff {
        /// The host name.
        host: String,
    },
    /// Restores a host's power.
    PowerOn {
        /// The host name.
        host: String,
    },
    /// Stops one process.
    Stop { component: Component },
    /// Starts one process.
    Start { component: Component },
    /// Cuts the link between two hosts.
    Cut {
        /// The first host's name.
        a: String,
        /// The second host's name.
        b: String,
    },
    /// Cuts a link in one direction.
    CutOneWay {
        /// The sending host's name.
        from: String,
        /// The receiving host's name.
        to: String,
    },
    /// Degrades a link with packet loss and delay. Degradations accumulate until the link is
    /// restored.
    Worsen {
        /// The first host's name.
        a: String,
        /// The second host's name.
        b: String,
        /// Packets lost per million.
        loss_per_million: u32,
        /// The added latency, in microseconds.
        delay_micros: u64,
        /// The maximum random latency on top of that, in microseconds.
        jitter_micros: u64,
    },
    /// Cuts every link between hosts of different groups and restores cut links within a group.
    Partition {
        /// The host names in each group.
        groups: Vec<Vec<String>>,
    },
    /// Restores the link between two hosts.
    Mend {
        /// The first host's name.
        a: String,
        /// The second host's name.
        b: String,
    },
    /// Cuts a host off from all others.
    Isolate {
        /// The host name.
        host: String,
    },
    /// Restores every link.
    MendAll,
    /// Applies an action to the etcd member on a master.
    Member {
        /// The master's name.
        host: String,
        /// The action to apply.
        deed: MemberAction,
    },
    /// Sets the election timers of all running members, either to fire together, which splits the
    /// vote, or staggered.
    Timers {
        /// Whether the timers fire together.
        aligned: bool,
    },
    /// Changes the flags of all etcd members, immediately and for every later start. Invalid flags
    /// are ignored.
    Tune {
        /// The new flags.
        tuning: Tuning,
    },
    /// Replaces every member's data directory with one restored by etcdutl, and restarts the
    /// control plane.
    Restore {
        /// The name of the restored directory.
        directory: String,
    },
    /// Applies an action to one in-flight or held message between etcd members.
    Message {
        /// The message's queue sequence number.
        number: u64,
        /// The action to apply.
        deed: MessageAction,
    },
    /// Starts, reveals or ends a troubleshooting drill.
    Drill {
        /// The action to apply.
        deed: super::DrillAction,
    },
    /// Terminates the containers of running pods.
    Finish {
        /// The pod name prefix.
        prefix: String,
        /// The exit code.
        code: i32,
    },
    /// Sends an API request from a client outside the simulation.
    Http {
        /// The connection ID.
        line: u16,
        /// The request ID.
        number: u32,
        /// The user that the connection is authenticated as.
        user: String,
        request: Arc<HttpRequest>,
    },
    /// Sends more input for an external client's request, as a WebSocket message.
    Input {
        /// The connection ID.
        line: u16,
        /// The request ID.
        number: u32,
        /// The channel followed by its data.
        text: String,
    },
    /// Closes an external client's connection.
    HangUp {
        /// The connection ID.
        line: u16,
    },
    /// Supplies the outcome of a download from the real internet to the terminal.
    Download {
        /// The address, as the command line has it.
        url: String,
        /// The text of the file, or the reason why there is none.
        outcome: Result<String, DownloadError>,
    },
    /// Loads a file of image profiles in place of the one with that name. A file with errors, which
    /// `scenario::diagnose_profile` finds, changes nothing.
    Profile {
        /// The file name.
        name: String,
        /// The file contents. An empty text unloads the file.
        text: String,
    },
    /// Chooses the shell of the terminal that receives input, or closes one.
    #[doc(hidden)]
    Shell(ShellAction),
}

/// Formats the command as a shell-like line. The record hash covers this text, so a change of
/// wording is a change of version.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Type { line } => f.write_str(line),
            Self::Write { name, .. } => write!(f, "cat > {name}"),
            Self::Download { url, outcome: Ok(_) } => write!(f, "download {url}"),
            Self::Download { url, outcome: Err(error) } => {
                write!(f, "download {url} failed={error}")
            }
            Self::Profile { name, .. } => write!(f, "profile {name}"),
            Self::Shell(action) => write!(f, "shell {action}"),
            Self::Interrupt => f.write_str("^C"),
            Self::PowerOff { host } if host.contains('/') => write!(f, "power off {host}"),
            Self::PowerOff { host } => write!(f, "ssh {host} poweroff"),
            Self::PowerOn { host } => write!(f, "wake {host}"),
            Self::Stop { component } => write!(f, "stop {component:?}"),
            Self::Start { component } => write!(f, "start {component:?}"),
            Self::Cut { a, b } => write!(f, "cut {a} {b}"),
            Self::CutOneWay { from, to } => write!(f, "cut {from} {to} one-way"),
            Self::Worsen { a, b, loss_per_million, delay_micros, jitter_micros } => write!(
                f,
                "worsen {a} {b} loss={loss_per_million}ppm delay={delay_micros}us \
                 jitter={jitter_micros}us"
            ),
            Self::Partition { groups } => {
                let groups: Vec<String> = groups.iter().map(|group| group.join(",")).collect();
                write!(f, "partition {}", groups.join(" "))
            }
            Self::Member { host, deed: action } => write!(f, "etcd {host} {action}"),
            Self::Timers { aligned: true } => f.write_str("timers align"),
            Self::Timers { aligned: false } => f.write_str("timers spread"),
            Self::Tune { tuning } => write!(f, "etcd-flags{tuning}"),
            Self::Restore { directory } => write!(f, "restore {directory}"),
            Self::Message { number, deed: action } => write!(f, "message {number} {action}"),
            Self::Mend { a, b } => write!(f, "mend {a} {b}"),
            Self::Isolate { host } => write!(f, "isolate {host}"),
            Self::Drill { deed: action } => write!(f, "drill {action}"),
            Self::MendAll => f.write_str("mend all"),
            Self::Finish { prefix, code } => write!(f, "finish {prefix} exit={code}"),
            Self::Http { request, .. } => {
                write!(f, "curl -X {} {}", request.method, request.path)?;
                if request.query.is_empty() { Ok(()) } else { write!(f, "?{}", request.query) }
            }
            Self::Input { line, text, .. } => write!(f, "send {} bytes on {line}", text.len()),
            Self::HangUp { line } => write!(f, "hang up {line}"),
        }
    }
}
