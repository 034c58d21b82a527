//! The state of one container: its writable layer, listeners and log.
//!
//! Invariant: a log keeps only its newest [`LOG_MAX`] bytes.

use std::sync::Arc;

use super::container_config::ContainerConfig;
use super::launch;
use super::usage::Meter;
use orrery_api::Str;
use orrery_programs::files::Entry;
use orrery_programs::shell::{Dialect, Shell, Var};
use orrery_programs::{Flavour, ProcessEnv, Stream};
use orrery_sim::{Log, Map, Time};

/// Maximum bytes of log kept. A real kubelet keeps ten million.
const LOG_MAX: usize = 256 << 10;

/// One write to a container's log.
#[derive(Clone, PartialEq, Debug)]
pub struct LogEntry {
    /// The time of the write.
    pub at: Time,
    /// Stdout or stderr.
    pub stream: Stream,
    pub text: Str,
}

/// One write to an exec channel.
#[derive(Clone, PartialEq, Debug)]
pub struct ExecOutput {
    pub channel: u32,
    pub stream: Stream,
    pub text: Str,
}

/// The state of one attempt of a container.
#[derive(Clone, Debug)]
pub struct ContainerInstance {
    pub config: Arc<ContainerConfig>,
    /// The environment as seen by the process that is currently running.
    pub env: ProcessEnv,
    /// Changes to the image by path. `None` is a whiteout for a deleted file.
    pub writable_layer: Map<Str, Option<Entry>>,
    pub main_pid: u32,
    /// The attempt number, as in the CRI.
    pub attempt: u32,
    pub listeners: Vec<launch::Listener>,
    /// The arguments its server was started with.
    pub(super) server_args: Vec<Str>,
    pub meter: Meter,
    /// The channels that have a TTY.
    pub tty_channels: Vec<u32>,
    pub(super) log: Log<LogEntry>,
    pub(super) log_bytes: usize,
    /// True once SIGTERM has been scheduled.
    pub(super) is_terminating: bool,
    /// The number and log of the previous attempt.
    pub(super) previous: Option<(u32, Log<LogEntry>)>,
}

impl ContainerInstance {
    /// Appends to the log and drops the oldest entries beyond `LOG_MAX`.
    pub fn log(&mut self, at: Time, stream: Stream, text: &str) {
        self.log_bytes += text.len();
        self.log.push(LogEntry { at, stream, text: text.into() });
        while self.log_bytes > LOG_MAX
            && let Some(oldest) = self.log.get(self.log.start())
        {
            self.log_bytes -= oldest.text.len().min(self.log_bytes);
            self.log.cut_front(self.log.start() + 1);
        }
    }

    /// Returns a shell with the container's environment and working directory.
    pub(super) fn shell(config: &ContainerConfig) -> Shell {
        let mut shell = Shell {
            dialect: match config.place.flavour {
                Flavour::Busybox => Dialect::Ash,
                Flavour::Gnu => Dialect::Dash,
            },
            name: "sh".into(),
            cwd: if config.directory.is_empty() { "/".into() } else { config.directory.clone() },
            ..Shell::default()
        };
        for (name, value) in &config.env {
            shell.vars.insert(name.clone(), Var { is_exported: true, ..Var::from(value.as_str()) });
        }
        let cwd = shell.cwd.clone();
        shell.set("PWD", &cwd);
        shell
    }

    /// Returns the tail of the log: at most 80 lines and 2048 bytes.
    pub(super) fn log_tail(&self) -> Str {
        let text: String = self.log.iter().map(|entry| entry.text.as_str()).collect();
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let mut text = lines[lines.len().saturating_sub(80)..].concat();
        let mut from = text.len().saturating_sub(2048);
        while !text.is_char_boundary(from) {
            from += 1;
        }
        text.split_off(from).into()
    }
}
