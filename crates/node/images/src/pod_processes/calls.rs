//! Network calls of a pod's processes: hands them to the caller and delivers their results.

use super::PodProcesses;
use crate::load::NextAction;
use crate::{Call, Disks, nginx};
use orrery_api::HttpResponse;
use orrery_sim::{Duration, Time};
use orrery_userland::ProgramState;
use orrery_userland::net::NetResult;

impl PodProcesses {
    /// Returns the parts of its configuration by which a container's nginx forwards requests;
    /// `None` unless nginx is serving there.
    #[doc(hidden)]
    pub fn proxy_config(&self, container: &str) -> Option<String> {
        let container = self.containers[self.at(container)?].as_ref()?;
        container.listeners.iter().find_map(|it| match &it.handler {
            crate::listeners::Handler::Nginx(site) => Some(site.proxy_config()),
            _ => None,
        })
    }

    /// Returns whether any call is waiting to be taken.
    pub fn has_calls(&self) -> bool {
        !self.calls.pending.is_empty()
    }

    /// Returns the shortest pause that a call waiting to be taken asks for, if there is a call.
    #[doc(hidden)]
    pub fn shortest_pause(&self) -> Option<Duration> {
        self.calls.pending.iter().map(|call| call.want.pause()).min()
    }

    /// Returns whether the process that made a call still waits for its result.
    pub fn is_waiting_for(&self, call: &Call) -> bool {
        self.inflight.contains(&(call.process, call.number))
            && self.machine.is_external(call.process)
    }

    /// Takes the new calls and marks them as in flight.
    pub fn take_calls(&mut self) -> Vec<Call> {
        for call in self.calls.pending.iter_mut().filter(|call| call.process != nginx::NO_PROCESS) {
            call.period = self.machine.count_call(call.process);
            if !self.calls.loads.contains_key(&call.process) {
                self.inflight.retain(|(process, _)| *process != call.process);
            }
            self.inflight.push((call.process, call.number));
        }
        std::mem::take(&mut self.calls.pending)
    }

    /// Takes the response to a request for which [`crate::serve`] returned a pending reply.
    pub fn take_reply(&mut self, id: u32) -> Option<HttpResponse> {
        self.calls.servers.take_reply(id, self.now)
    }

    /// Holds a response back until `due`, and returns the ID with which it can then be taken.
    pub fn delay_reply(&mut self, due: Time, response: HttpResponse) -> u32 {
        let id = self.calls.servers.next_reply();
        self.calls.servers.keep(id, due, response);
        id
    }

    /// Returns the time from which a reply that is held back can be taken.
    pub fn reply_due(&self, id: u32) -> Option<Time> {
        self.calls.servers.reply_due(id)
    }

    /// Delivers the result of a call, if its process is still waiting for it.
    pub fn complete_call(&mut self, call: &Call, result: &NetResult, disks: &mut Disks) {
        if call.process == nginx::NO_PROCESS {
            let mut view = self.view(call.seat, disks).0;
            if let Some((waiting, result)) = nginx::complete_call(&mut view, call.number, result) {
                self.inflight.push((waiting.process, waiting.number));
                self.complete_call(&waiting, &result, disks);
            }
            return;
        }
        let matching = self.inflight.extract_if(.., |it| *it == (call.process, call.number));
        if matching.count() == 0 || !self.machine.is_external(call.process) {
            return;
        }
        self.machine.set_repeats(call.process, call.repeats);
        let now = self.now;
        let load = self.calls.loads.get_mut(&call.process);
        let next = load.map(|load| load.handle_result(call.number, result, now));
        let (mut view, machine) = self.view(call.seat, disks);
        let client = view.calls.clients.remove(&call.process);
        let (output, code) = match (next, client) {
            (Some(NextAction::Send(output, count)), _) => {
                for (stream, text) in output {
                    machine.write_output(call.process, stream, &text, &mut view);
                }
                return view.send_load_requests(call.process, count);
            }
            (Some(NextAction::Exit(output, code)), _) => {
                view.calls.loads.remove(&call.process);
                (output, Some(code))
            }
            (None, Some(client)) => match client.handle_result(&mut view, call.process, result) {
                ProgramState::Prompt(output) => (output, None),
                ProgramState::Exited { output, code } => (output, Some(code)),
                _ => return,
            },
            (None, None) => return self.resume_client(call, result, disks),
        };
        for (stream, text) in output {
            machine.write_output(call.process, stream, &text, &mut view);
        }
        match code {
            Some(code) => machine.finish(call.process, code),
            None => machine.await_line(call.process),
        }
        self.run(disks);
    }

    /// Passes a result to a network client, which makes its next request or exits.
    fn resume_client(&mut self, call: &Call, result: &NetResult, disks: &mut Disks) {
        let id = call.process;
        let (mut view, machine) = self.view(call.seat, disks);
        let (output, code) = call.want.resume(result, &mut view, |view, next| {
            machine.set_interrupt_text(id, next.interrupt_text());
            view.call(id, next)
        });
        for (stream, text) in output {
            machine.write_output(id, stream, &text, &mut view);
        }
        if let Some(code) = code {
            machine.finish(id, code);
        }
        if let NetResult::Kubectl(kubectl) = result {
            view.calls.local_ports.extend(kubectl.listener.clone().map(|served| (id, served)));
            view.calls.forwarded_ports.extend(&kubectl.forwarded_ports);
            if !kubectl.exec.is_empty() {
                machine.exec(id, &kubectl.exec);
            }
        }
        self.run(disks);
    }
}
