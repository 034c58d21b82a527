//! SSH sessions and host requests: the terminal's interface to the owner of the cluster's machines.
//!
//! Invariant: the terminal holds a machine's state from the first login on; before that the machine
//! costs nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Terminal;
use super::host::{self, HostRequest, HostResult, RemoteMachine};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::text::Text;
use orrery_sim::{HostId, Time};
use orrery_userland::files::VirtualFiles;
use orrery_userland::net::{NetRequest, NetResult};

impl Terminal {
    /// Returns whether any host request is waiting to be taken.
    pub fn has_host_requests(&self) -> bool {
        !self.world.host_requests.pending.is_empty()
    }

    /// Takes the new host requests.
    pub fn take_host_requests(&mut self) -> Vec<HostRequest> {
        let pending = std::mem::take(&mut self.world.host_requests.pending).into_iter();
        let cwd = |id| self.machine.shell(id).map(|shell| shell.cwd.clone()).unwrap_or_default();
        pending.map(|request| HostRequest { cwd: cwd(request.id), ..request }).collect()
    }

    /// Records the result of the host request of process `id`. The process receives it on the
    /// [`MACHINE`](super::MACHINE) timer at `at`.
    pub fn complete_host_request(&mut self, id: u32, at: Time, result: HostResult) {
        // The request may have powered off the machine and ended the process.
        if self.machine.is_external(id) {
            self.world.host_requests.done.push((at, id, result));
        }
    }

    /// Delivers the host results that are due.
    pub(super) fn deliver_host_results(&mut self, now: Time) {
        let done = &mut self.world.host_requests.done;
        for (_, id, result) in done.extract_if(.., |(at, ..)| *at <= now).collect::<Vec<_>>() {
            if !self.machine.is_external(id) {
                continue;
            }
            match result {
                HostResult::Done(output, code) => {
                    for (stream, text) in output {
                        // A program that succeeds prints no error.
                        self.world.rich_text =
                            (code == 0).then(|| Text::from(text.clone()).into_notice());
                        self.machine.write_output(id, stream, &text, &mut self.world);
                        self.world.rich_text = None;
                    }
                    self.machine.finish(id, code);
                }
                HostResult::NoMachine(output, code, name) => {
                    for (stream, text) in output {
                        self.machine.write_output(id, stream, &text, &mut self.world);
                    }
                    if let Some(results) = self.world.results(self.world.current_shell) {
                        results.add_unknown_machine(name);
                    }
                    self.machine.finish(id, code);
                }
                HostResult::Exec(argv) => self.machine.exec(id, &argv),
                HostResult::Login(env_id, text) => {
                    let Some(host) = self.world.hosts.get(&env_id) else { continue };
                    let name = &host.env.hostname;
                    let shell = host::shell(name, text.is_none());
                    let close_message = match text {
                        None => format!("logout\nConnection to {name} closed.\n"),
                        Some(_) => String::new(),
                    };
                    self.machine.enter_remote(id, env_id, shell, (text, close_message.into()));
                }
            }
        }
    }

    /// Returns the new network calls from cluster machines: number, machine and request.
    pub fn machine_calls(&self) -> impl Iterator<Item = (u32, HostId, &NetRequest)> {
        self.world.calls.iter().filter_map(|call| Some((call.number, call.from?, &call.request)))
    }

    /// Takes one new call and records its result.
    pub fn answer_machine_call(&mut self, number: u32, at: Time, result: NetResult) {
        let world = &mut self.world;
        world.inflight.extend(world.calls.extract_if(.., |call| call.number == number));
        self.complete_call(number, at, result);
    }

    /// Returns a machine, if the user has ever logged in to it.
    pub fn host(&self, host: HostId) -> Option<&RemoteMachine> {
        self.world.hosts.get(&host::env_id_of(host))
    }

    /// Returns the files of a machine that the user has logged in to, for writing.
    pub fn host_files_mut(&mut self, host: HostId) -> Option<&mut Files> {
        self.world.hosts.get_mut(&host::env_id_of(host)).map(|host| &mut host.files)
    }

    /// Returns the workstation's files.
    pub fn own_files(&self) -> &Files {
        &self.world.files
    }

    pub fn own_files_mut(&mut self) -> &mut Files {
        self.parsed_kubeconfig.take();
        &mut self.world.files
    }

    /// Adds a machine at the user's first login.
    pub fn add_host(&mut self, host: RemoteMachine) {
        self.world.hosts.insert(host::env_id_of(host.id), host);
        self.clients.move_mounted_files(&mut self.world);
    }

    /// Drops the state of a deleted machine.
    pub fn remove_host(&mut self, host: HostId) {
        self.world.hosts.remove(&host::env_id_of(host));
    }

    /// Returns the machine on which the user is typing, or else one on which a process of theirs
    /// runs.
    pub fn logged_in(&self) -> Option<HostId> {
        let typed =
            self.machine.stdin_reader(self.selected().state().pid).map(|(env_id, _)| env_id);
        typed.into_iter().chain(self.machine.env_ids()).find_map(host::host_at)
    }

    /// Returns the number of the shell that works on a machine, or else that of the selected one.
    #[doc(hidden)]
    pub fn shell_on(&self, host: HostId) -> u8 {
        let processes = self.machine.processes(host::env_id_of(host));
        let shells = processes.map(|(pid, _)| self.machine.channel(pid) as usize);
        let at = shells.min_by_key(|at| *at != self.selected).unwrap_or(self.selected);
        self.view(at).number()
    }

    /// Returns the machines on which the user has processes or a pending login.
    pub fn hosts_in_use(&self) -> BTreeSet<HostId> {
        if self.world.hosts.is_empty() {
            return BTreeSet::new();
        }
        let pending_logins =
            self.world.host_requests.done.iter().filter_map(|(.., result)| match result {
                HostResult::Login(env_id, _) => Some(*env_id),
                HostResult::Done(..) | HostResult::Exec(_) | HostResult::NoMachine(..) => None,
            });
        self.machine.env_ids().into_iter().chain(pending_logins).filter_map(host::host_at).collect()
    }

    /// Sets or clears a machine's virtual files, which are generated instead of stored.
    pub fn set_virtual_files(
        &mut self,
        host: HostId,
        virtual_files: Option<Arc<dyn VirtualFiles>>,
    ) {
        if let Some(files) = self.host_files_mut(host) {
            files.virtual_files = virtual_files;
        }
    }

    /// Ends all sessions on a machine that has lost power.
    pub fn disconnect_host(&mut self, host: HostId) {
        let env_id = host::env_id_of(host);
        let Some(host) = self.world.hosts.get(&env_id) else { return };
        let close_message = format!("Connection to {} closed by remote host.\n", host.env.hostname);
        self.machine.disconnect_host(env_id, &close_message, &mut self.world);
    }
}
