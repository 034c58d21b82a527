//! One container from within: what has been changed of its image, who listens, what it has said.
//!
//! Invariant: of a log the newest part is kept, [`LOG_MAX`] bytes of it.

use std::sync::Arc;

use super::known;
use super::scene::Scene;
use super::usage::Meter;
use orrery_api::Str;
use orrery_programs::files::Entry;
use orrery_programs::shell::{Dialect, Shell, Var};
use orrery_programs::{Flavour, Place, Stream};
use orrery_sim::{Log, Map, Time};

/// How many bytes of a log are kept, the newest. A kubelet keeps ten million.
const LOG_MAX: usize = 256 << 10;

/// Something that a program has printed.
#[derive(Clone, PartialEq, Debug)]
pub struct Said {
    /// When.
    pub at: Time,
    /// Where.
    pub stream: Stream,
    /// What.
    pub text: Str,
}

/// Something that a program has told who listens to it.
#[derive(Clone, PartialEq, Debug)]
pub struct Told {
    pub channel: u32,
    pub stream: Stream,
    pub text: Str,
}

/// A container from within.
#[derive(Clone, Debug)]
pub struct Room {
    /// What was there when it started.
    pub scene: Arc<Scene>,
    /// Whose machine it seems to be to the process that has its turn.
    pub place: Place,
    /// What has been changed of its image; nothing is what has been taken away.
    pub own: Map<Str, Option<Entry>>,
    /// Its first process.
    pub first: u32,
    /// Which of the container's runs it is.
    pub attempt: u32,
    /// Where its programs listen, and what they are.
    pub listeners: Vec<known::Listener>,
    /// The arguments that its server was started with.
    pub(super) arguments: Vec<Str>,
    /// How much processor time it has used.
    pub meter: Meter,
    /// Who speaks to it from a terminal.
    pub terminals: Vec<u32>,
    pub(super) said: Log<Said>,
    pub(super) bytes: usize,
    /// Whether it has been told to end.
    pub(super) is_stopped: bool,
    /// Which run was before this one, and what it has said.
    pub(super) before: Option<(u32, Log<Said>)>,
}

impl Room {
    /// Adds to the log.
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

    /// A shell in which programs are started.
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

    /// The last lines of the log: up to 80, and 2048 bytes.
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
