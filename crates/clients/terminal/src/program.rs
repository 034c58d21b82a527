//! The client programs, which wait for a server or the user and so take simulated time.
//!
//! Models a client process with its sockets and timers. Invariant: a program is plain data and acts
//! only when called; an event is handled by the program it belongs to, or by none.

use crate::message::Out;
use orrery_api::Str;
use orrery_cli_runtime::results::Results;
use orrery_cli_runtime::{ProcessEvent, ProcessStep};
use orrery_etcdctl as etcdctl;
use orrery_kubectl as kubectl;
use orrery_kubectl::guest::Guest;
use orrery_kubectl::step::LocalListener;
use orrery_sim::Time;

/// A running client program.
#[derive(Clone, Debug)]
pub(crate) enum ClientProgram {
    /// kubectl, or Helm on its client.
    Kubectl(kubectl::process::Process),
    /// etcdctl or etcdutl.
    Etcdctl(etcdctl::Process),
    /// The page's editor, open on this file.
    Editor(Str),
}

/// An input to the clients.
#[derive(Clone, Debug)]
pub(crate) enum ClientEvent {
    Kubectl(ProcessEvent),
    Etcd(etcdctl::Event),
    /// The timer with this number fired.
    Timer(u64),
}

impl ClientProgram {
    pub(crate) fn handle(&mut self, now: Time, event: ClientEvent, out: &mut Out) -> ProcessStep {
        match (self, event) {
            (Self::Kubectl(it), ClientEvent::Kubectl(event)) => {
                out.nested(|out| it.handle(now, event, out))
            }
            (Self::Kubectl(it), ClientEvent::Timer(timer)) => {
                out.nested(|out| it.handle(now, ProcessEvent::Timer(timer), out))
            }
            (Self::Etcdctl(it), ClientEvent::Etcd(event)) => {
                out.nested(|out| it.handle(now, event, out))
            }
            (Self::Etcdctl(it), ClientEvent::Timer(timer)) => {
                out.nested(|out| it.handle(now, etcdctl::Event::Timer(timer), out))
            }
            _ => ProcessStep::default(),
        }
    }

    /// Returns whether etcdctl has found its certificates wrong since the last call.
    pub(crate) fn take_certificate_error(&mut self) -> bool {
        if let Self::Etcdctl(process) = self { process.take_certificate_error() } else { false }
    }

    /// Takes the files that etcdctl or etcdutl has written since the last call.
    pub(crate) fn take_saved(&mut self) -> Vec<etcdctl::SavedFile> {
        if let Self::Etcdctl(process) = self { process.take_saved() } else { Vec::new() }
    }

    /// Takes the results that are new since the last call.
    pub(crate) fn take_results(&mut self) -> Results {
        if let Self::Kubectl(process) = self { process.take_results() } else { Results::default() }
    }

    /// Closes the program's connections.
    pub(crate) fn hang_up(&mut self, out: &mut Out) {
        match self {
            Self::Kubectl(process) => out.nested(|out| process.disconnect(out)),
            Self::Etcdctl(process) => out.nested(|out| process.close_connections(out)),
            Self::Editor(_) => {}
        }
    }

    pub(crate) fn kubectl(&self) -> Option<&kubectl::process::Process> {
        if let Self::Kubectl(process) = self { Some(process) } else { None }
    }

    /// Returns the program if it is one that runs on kubectl's client.
    pub(crate) fn guest(&mut self) -> Option<&mut dyn Guest> {
        if let Self::Kubectl(process) = self { process.guest() } else { None }
    }

    /// Returns the paths and texts of the files that an exited program leaves behind.
    pub(crate) fn written(&mut self) -> Vec<(String, Str)> {
        match self.guest() {
            Some(guest) => guest.written().to_vec(),
            None => self.kubectl().map(|it| it.changed_kubeconfigs()).unwrap_or_default(),
        }
    }

    /// Returns the local ports that it serves, if any.
    pub(crate) fn serving(&self) -> Option<&LocalListener> {
        self.kubectl()?.listener()
    }

    /// Returns whether the program in a container is waiting for a line, or `None` if it reads no
    /// input.
    pub(crate) fn awaits_input(&self) -> Option<bool> {
        self.kubectl()?.awaits_input()
    }

    /// Returns the prompt of the program in a container while it waits for a line.
    pub(crate) fn prompt(&self) -> Option<&Str> {
        self.kubectl()?.prompt()
    }

    /// Returns the piped input.
    pub(crate) fn stdin(&self) -> Option<Str> {
        self.kubectl()?.stdin()
    }

    /// Returns the host in whose container etcdctl runs, if any.
    pub(crate) fn container_host(&self) -> Option<&Str> {
        if let Self::Etcdctl(process) = self { process.inside() } else { None }
    }

    /// Handles Ctrl+C. Returns whether it was passed on to a shell in a container.
    pub(crate) fn interrupt(&mut self, out: &mut Out) -> bool {
        if let Self::Kubectl(process) = self {
            out.nested(|out| process.interrupt(out))
        } else {
            false
        }
    }

    /// Sends a typed line; `None` is Ctrl+D.
    pub(crate) fn type_line(&mut self, line: Option<&str>, out: &mut Out) {
        if let Self::Kubectl(process) = self {
            out.nested(|out| process.type_line(line, out));
        }
    }
}
