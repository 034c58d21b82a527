//! What the terminal shares with who knows the machines of the cluster: errands, and the machines
//! themselves for those who log in to them.
//!
//! Invariant: a machine is known here from the first login on; before that it costs nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Terminal;
use super::host::{self, Errand, Host, Upshot};
use orrery_cli_runtime::files::Files;
use orrery_programs::files::Shown;
use orrery_sim::{HostId, Time};

impl Terminal {
    /// Whether a program wants something of a machine.
    pub fn has_errands(&self) -> bool {
        !self.world.errands.begun.is_empty()
    }

    /// What programs want of machines since this was last taken.
    pub fn take_errands(&mut self) -> Vec<Errand> {
        let begun = std::mem::take(&mut self.world.errands.begun).into_iter();
        let here = |id| self.machine.shell(id).map(|shell| shell.here.clone()).unwrap_or_default();
        begun.map(|errand| Errand { here: here(errand.id), ..errand }).collect()
    }

    /// Says what came of an errand of the process `id`. It learns of that with
    /// [`MACHINE`](super::MACHINE) at that time.
    pub fn report(&mut self, id: u32, at: Time, upshot: Upshot) {
        // The machine may have been switched off by that.
        if self.machine.is_outside(id) {
            self.world.errands.done.push((at, id, upshot));
        }
    }

    /// Programs learn what came of their errands.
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

    /// A machine, if somebody has ever logged in to it.
    pub fn host(&self, host: HostId) -> Option<&Host> {
        self.world.hosts.get(&host::place_of(host))
    }

    /// The files of a machine that somebody has logged in to, to be changed.
    pub fn files_of(&mut self, host: HostId) -> Option<&mut Files> {
        self.world.hosts.get_mut(&host::place_of(host)).map(|host| &mut host.files)
    }

    /// Somebody logs in to a machine for the first time.
    pub fn introduce(&mut self, host: Host) {
        self.world.hosts.insert(host::place_of(host.id), host);
    }

    /// Forgets the files of a machine that is gone.
    pub fn forget(&mut self, host: HostId) {
        self.world.hosts.remove(&host::place_of(host));
    }

    /// The machine on which the person types, or on which something of theirs runs.
    pub fn logged_in(&self) -> Option<HostId> {
        let typed = self.machine.reader(self.shell).map(|(place, _)| place);
        typed.into_iter().chain(self.machine.places()).find_map(host::host_at)
    }

    /// The machines on which processes of the person are, or are about to be.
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

    /// Shows what a machine has that nobody has written down, or shows it no longer.
    pub fn show(&mut self, host: HostId, shown: Option<Arc<dyn Shown>>) {
        if let Some(files) = self.files_of(host) {
            files.shown = shown;
        }
    }

    /// A machine has lost its power: whoever was logged in there is back.
    pub fn throw_out(&mut self, host: HostId) {
        let place = host::place_of(host);
        let Some(host) = self.world.hosts.get(&place) else { return };
        let farewell = format!("Connection to {} closed by remote host.\n", host.place.hostname);
        self.machine.throw_out(place, &farewell, &mut self.world);
    }
}
