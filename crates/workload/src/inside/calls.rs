//! Network calls of a pod's processes: hands them to the caller and delivers their results.

use super::Inside;
use crate::load::Next;
use crate::{Call, Disks};
use orrery_programs::Start;
use orrery_programs::net::Heard;

impl Inside {
    /// Returns whether any call is waiting to be taken.
    pub fn has_calls(&self) -> bool {
        !self.calls.made.is_empty()
    }

    /// Takes the new calls and marks them as in flight.
    pub fn take_calls(&mut self) -> Vec<Call> {
        for call in &self.calls.made {
            if !self.calls.loads.contains_key(&call.process) {
                self.waiting.retain(|(process, _)| *process != call.process);
            }
            self.waiting.push((call.process, call.number));
        }
        std::mem::take(&mut self.calls.made)
    }

    /// Delivers the result of a call, if its process is still waiting for it.
    pub fn hear(&mut self, call: &Call, heard: &Heard, disks: &mut Disks) {
        let waits = self.waiting.extract_if(.., |it| *it == (call.process, call.number));
        if waits.count() == 0 || !self.machine.is_outside(call.process) {
            return;
        }
        let now = self.now;
        let load = self.calls.loads.get_mut(&call.process);
        let next = load.map(|load| load.hear(call.number, heard, now));
        let (mut view, machine) = self.view(call.seat, disks);
        let client = view.calls.clients.remove(&call.process);
        let (said, code) = match (next, client) {
            (Some(Next::Asks(said, times)), _) => {
                for (stream, text) in said {
                    machine.tell(call.process, stream, &text, &mut view);
                }
                return view.ask_more(call.process, times);
            }
            (Some(Next::Ends(said, code)), _) => {
                view.calls.loads.remove(&call.process);
                (said, Some(code))
            }
            (None, Some(client)) => match client.hear(&mut view, call.process, heard) {
                Start::Asks(said) => (said, None),
                Start::Done { said, code } => (said, Some(code)),
                _ => return,
            },
            (None, None) => {
                let here = view.room().scene.directory.clone();
                let (said, code) = call.want.outcome(heard, (&here, &mut view));
                (said, Some(code))
            }
        };
        for (stream, text) in said {
            machine.tell(call.process, stream, &text, &mut view);
        }
        match code {
            Some(code) => machine.finish(call.process, code),
            None => machine.ask(call.process),
        }
        self.run(disks);
    }
}
