//! The programs that ask others, and so take time: what happens to them, and what they do then.
//!
//! Models a client process with its sockets and timers. Invariant: a program is plain data and does
//! nothing that is not asked of it; whatever happens is heard by the one it is for, or by none.

use std::sync::Arc;

use orrery_api::Str;
use orrery_cli_runtime::{Event, Out, Step};
use orrery_etcdctl as etcdctl;
use orrery_kubectl as kubectl;
use orrery_kubectl::config::KubeConfig;
use orrery_kubectl::script::Serving;
use orrery_sim::Time;

/// A program that runs.
#[derive(Clone, Debug)]
pub enum Program {
    /// kubectl.
    Kubectl(kubectl::process::Process),
    /// etcdctl, or etcdutl.
    Etcdctl(etcdctl::Process),
    /// An editor, in which a person changes this file.
    Editor(Str),
}

impl Program {
    /// Something has happened.
    pub fn handle(&mut self, now: Time, event: Event, out: &mut Out) -> Step {
        match self {
            Self::Kubectl(process) => process.handle(now, event, out),
            Self::Etcdctl(process) => process.handle(now, event, out),
            Self::Editor(_) => Step::default(),
        }
    }

    /// Closes its connections.
    pub fn hang_up(&mut self, out: &mut Out) {
        match self {
            Self::Kubectl(process) => process.hang_up(out),
            Self::Etcdctl(process) => process.hang_up(out),
            Self::Editor(_) => {}
        }
    }

    fn kubectl(&self) -> Option<&kubectl::process::Process> {
        if let Self::Kubectl(process) = self { Some(process) } else { None }
    }

    /// The configuration it leaves behind, if it changed it.
    pub fn config(&self) -> Option<&Arc<KubeConfig>> {
        self.kubectl()?.config()
    }

    /// What it serves on this machine, if it does: then it does not end by itself.
    pub fn serving(&self) -> Option<&Serving> {
        self.kubectl()?.serving()
    }

    /// Whether a program in a container waits for a line of the person's, if it reads any.
    pub fn waits(&self) -> Option<bool> {
        self.kubectl()?.waits()
    }

    /// The prompt of that program, while it waits.
    pub fn prompt(&self) -> Option<&Str> {
        self.kubectl()?.prompt()
    }

    /// What was piped into it.
    pub fn stdin(&self) -> Option<Str> {
        self.kubectl()?.stdin()
    }

    /// The host in whose container it runs, if it does.
    pub fn inside(&self) -> Option<&Str> {
        if let Self::Etcdctl(process) = self { process.inside() } else { None }
    }

    /// The person presses Ctrl+C. Says whether that is for a shell in a container.
    pub fn interrupt(&mut self, out: &mut Out) -> bool {
        if let Self::Kubectl(process) = self { process.interrupt(out) } else { false }
    }

    /// The person types a line into it; none is Ctrl+D.
    pub fn type_line(&mut self, line: Option<&str>, out: &mut Out) {
        if let Self::Kubectl(process) = self {
            process.type_line(line, out);
        }
    }
}
