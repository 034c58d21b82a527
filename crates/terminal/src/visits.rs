//! SSH sessions and host requests: the terminal's interface to the owner of the cluster's machines.
//!
//! Invariant: the terminal holds a machine's state from the first login on; before that the machine
//! costs nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Terminal;
use super::host::{self, Errand, Host, Upshot};
use orrery_cli_runtime::files::Files;
use orrery_programs::files::Shown;
use orrery_sim::{HostId, Time};

impl Terminal {
    /// Returns whether any host request is waiting to be taken.
    pub fn has_errands(&self) -> bool {
        !self.world.errands.begun.is_empty()
    }

    /// Takes the new host requests.
    pub fn take_errands(&mut self) -> Vec<Errand> {
        let begun = std::mem::take(&mut self.world.errands.begun).into_iter();
        let here = |id| self.machine.shell(id).map(|shell| shell.here.clone()).unwrap_or_default();
        begun.map(|errand| Errand { here: here(errand.id), ..errand }).collect()
    }

    /// Records the result of the host request of process `id`. The process receives it on the
    /// [`MACHINE`](super::MACHINE) timer at `at`.
    pub fn report(&mut self, id: u32, at: Time, upshot: Upshot) {
        // The request may have powered off the machine and ended the process.
        if self.machine.is_outside(id) {
            self.world.errands.done.push((at, id, upshot));
        }
    }

    /// Delivers the host results that are due.
    pub(super) fn come_back(&mut self, now: Time) {
        let done = &mut self.world.errands.done;
        for (_, id, upshot) in done.extract_if(.., |(at, ..)| *at <= now).collect::<Vec<_>>() {
            if !self.machine.is_outside(id) {
                continue;
            }
            match upshot {
                Upshot::Done(said, code) => {
                    for (stream, text) in said {
                        self.machine.tell(id, stream, &text, &mut self.world);
                    }
                    self.machine.finish(id, code);
                }
                Upshot::Visit(place, text) => {
                    let Some(host) = self.world.hosts.get(&place) else { continue };
                    let name = &host.place.hostname;
                    let shell = host::shell(name, text.is_none());
                    let farewell = match text {
                        None => format!("logout\nConnection to {name} closed.\n"),
                        Some(_) => String::new(),
                    };
                    self.machine.visit(id, place, shell, (text, farewell.into()));
                }
            }
        }
    }

    /// Returns a machine, if the user has ever logged in to it.
    pub fn host(&self, host: HostId) -> Option<&Host> {
        self.world.hosts.get(&host::place_of(host))
    }

    /// Returns the files of a machine that the user has logged in to, for writing.
    pub fn files_of(&mut self, host: HostId) -> Option<&mut Files> {
        self.world.hosts.get_mut(&host::place_of(host)).map(|host| &mut host.files)
    }

    /// Adds a machine at the user's first login.
    pub fn introduce(&mut self, host: Host) {
        self.world.hosts.insert(host::place_of(host.id), host);
    }

    /// Drops the state of a deleted machine.
    pub fn forget(&mut self, host: HostId) {
        self.world.hosts.remove(&host::place_of(host));
    }

    /// Returns the machine on which the user is typing, or else one on which a process of theirs
    /// runs.
    pub fn logged_in(&self) -> Option<HostId> {
        let typed = self.machine.reader(self.shell).map(|(place, _)| place);
        typed.into_iter().chain(self.machine.places()).find_map(host::host_at)
    }

    /// Returns the machines on which the user has processes or a pending login.
    pub fn visited(&self) -> BTreeSet<HostId> {
        if self.world.hosts.is_empty() {
            return BTreeSet::new();
        }
        let coming = self.world.errands.done.iter().filter_map(|(.., upshot)| match upshot {
            Upshot::Visit(place, _) => Some(*place),
            Upshot::Done(..) => None,
        });
        self.machine.places().into_iter().chain(coming).filter_map(host::host_at).collect()
    }

    /// Sets or clears a machine's virtual files, which are generated instead of stored.
    pub fn show(&mut self, host: HostId, shown: Option<Arc<dyn Shown>>) {
        if let Some(files) = self.files_of(host) {
            files.shown = shown;
        }
    }

    /// Ends all sessions on a machine that has lost power.
    pub fn throw_out(&mut self, host: HostId) {
        let place = host::place_of(host);
        let Some(host) = self.world.hosts.get(&place) else { return };
        let farewell = format!("Connection to {} closed by remote host.\n", host.place.hostname);
        self.machine.throw_out(place, &farewell, &mut self.world);
    }
}
