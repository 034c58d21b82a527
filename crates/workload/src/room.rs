//! The state of one container: its writable layer, listeners and log.
//!
//! Invariant: a log keeps only its newest [`LOG_MAX`] bytes.

use std::sync::Arc;

use super::known;
use super::scene::Scene;
use super::usage::Meter;
use orrery_api::Str;
use orrery_programs::files::Entry;
use orrery_programs::shell::{Dialect, Shell, Var};
use orrery_programs::{Flavour, Place, Stream};
use orrery_sim::{Log, Map, Time};

/// Maximum bytes of log kept. A real kubelet keeps ten million.
const LOG_MAX: usize = 256 << 10;

/// One write to a container's log.
#[derive(Clone, PartialEq, Debug)]
pub struct Said {
    /// The time of the write.
    pub at: Time,
    /// Stdout or stderr.
    pub stream: Stream,
    pub text: Str,
}

/// One write to an exec channel.
#[derive(Clone, PartialEq, Debug)]
pub struct Told {
    pub channel: u32,
    pub stream: Stream,
    pub text: Str,
}

/// The state of one attempt of a container.
#[derive(Clone, Debug)]
pub struct Room {
    pub scene: Arc<Scene>,
    /// The environment as seen by the process that is currently running.
    pub place: Place,
    /// Changes to the image by path. `None` is a whiteout for a deleted file.
    pub own: Map<Str, Option<Entry>>,
    pub first: u32,
    /// The attempt number, as in the CRI.
    pub attempt: u32,
    pub listeners: Vec<known::Listener>,
    /// The arguments its server was started with.
    pub(super) arguments: Vec<Str>,
    pub meter: Meter,
    /// The channels that have a TTY.
    pub terminals: Vec<u32>,
    pub(super) said: Log<Said>,
    pub(super) bytes: usize,
    /// True once SIGTERM has been scheduled.
    pub(super) is_stopped: bool,
    /// The number and log of the previous attempt.
    pub(super) before: Option<(u32, Log<Said>)>,
}

impl Room {
    /// Appends to the log and drops the oldest entries beyond `LOG_MAX`.
    pub fn log(&mut self, at: Time, stream: Stream, text: &str) {
        self.bytes += text.len();
        self.said.push(Said { at, stream, text: text.into() });
        while self.bytes > LOG_MAX
            && let Some(oldest) = self.said.get(self.said.start())
        {
            self.bytes -= oldest.text.len().min(self.bytes);
            self.said.cut_front(self.said.start() + 1);
        }
    }

    /// Returns a shell with the container's environment and working directory.
    pub(super) fn shell(scene: &Scene) -> Shell {
        let mut shell = Shell {
            dialect: match scene.place.flavour {
                Flavour::Busybox => Dialect::Ash,
                Flavour::Gnu => Dialect::Dash,
            },
            name: "sh".into(),
            here: if scene.directory.is_empty() { "/".into() } else { scene.directory.clone() },
            ..Shell::default()
        };
        for (name, value) in &scene.env {
            shell.vars.insert(name.clone(), Var { is_exported: true, ..Var::from(value.as_str()) });
        }
        let here = shell.here.clone();
        shell.set("PWD", &here);
        shell
    }

    /// Returns the tail of the log: at most 80 lines and 2048 bytes.
    pub(super) fn last_lines(&self) -> Str {
        let text: String = self.said.iter().map(|said| said.text.as_str()).collect();
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let mut text = lines[lines.len().saturating_sub(80)..].concat();
        let mut from = text.len().saturating_sub(2048);
        while !text.is_char_boundary(from) {
            from += 1;
        }
        text.split_off(from).into()
    }
}
