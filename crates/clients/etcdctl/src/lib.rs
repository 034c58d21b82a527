//! `etcdctl` and `etcdutl`: etcd's command-line tools, as simulated processes.
//!
//! A command line is parsed with its command's flag table ([`command`]) and runs as a [`process`]
//! that calls etcd members over the network ([`replay`]). Each command has its own file. Models
//! etcd's etcdctl/ctlv3 and etcdutl, v3.6.
//!
//! Invariant: the tools learn about etcd only from its members' responses.

pub mod alarm;
pub mod command;
pub mod compaction;
mod connections;
pub mod defrag;
pub mod del;
pub mod endpoint;
mod fields;
mod format;
pub mod get;
mod help;
mod hosts;
mod io;
mod json;
pub mod lease;
pub mod member;
pub mod move_leader;
mod open_watch;
pub mod options;
pub mod print;
mod process;
pub mod put;
mod replay;
pub mod snapshot;
mod tls;
pub mod txn;
pub mod version;
pub mod watch;

pub use command::subcommand_names;
pub use hosts::Hosts;
pub use io::{Event, Message, Out, SavedFile};
pub use process::{Process, ProcessSpec};
pub use tls::Certificates;

/// The environment variable that lists the endpoints.
pub const ENDPOINTS: &str = "ETCDCTL_ENDPOINTS";

/// Returns whether `name` is `etcdctl` or `etcdutl`.
pub fn is_program(name: &str) -> bool {
    matches!(name, "etcdctl" | "etcdutl")
}
