//! The programs that somebody has started in a pod from outside, each on a channel of its own.
//!
//! Models what containerd does for `exec` and `attach`.

use super::{Inside, LOOKS};
use crate::disk::Disks;
use crate::room::{Room, Told};
use orrery_api::Str;
use orrery_programs::{Input, Seat};
use orrery_sim::Duration;

/// What will come of a program within a time, if nobody disturbs it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Foreseen {
    /// It will have ended.
    Ends(Outcome),
    /// It will still run.
    Late,
    /// It will ask something of others, on whom the rest depends.
    Asks,
}

/// How a program ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outcome {
    /// How long it takes.
    pub takes: Duration,
    /// Its exit code.
    pub code: i32,
    /// What it prints.
    pub text: String,
}

impl Inside {
    /// Starts a program beside the first of a container, for somebody who listens. An error is
    /// what the runtime says of one that is not there.
    pub fn exec(
        &mut self,
        name: &str,
        words: &[Str],
        (input, has_terminal): (&Input, bool),
        disks: &mut Disks,
    ) -> Result<u32, String> {
        let container = self.at(name).ok_or("container not found")?;
        self.last_channel += 1;
        let channel = self.last_channel;
        let seat = Seat { place: container as u16, channel };
        if let Some(why) = self.refusal(seat, words, false, disks) {
            return Err(why);
        }
        let room = self.rooms[container].as_mut().ok_or("container not found")?;
        let mut shell = Room::shell(&room.scene);
        if has_terminal {
            room.terminals.push(channel);
            shell.set("TERM", "xterm");
            shell.export("TERM");
        }
        let id = self.machine_start(seat, shell, words, input);
        self.channels.push((channel, id));
        self.run(disks);
        Ok(channel)
    }

    /// The program of a channel; the first of a container is on channel 0.
    pub(super) fn process_of(&self, name: &str, channel: u32) -> Option<u32> {
        if channel == 0 {
            return self.rooms[self.at(name)?].as_ref().map(|room| room.first);
        }
        self.channels.iter().find(|(known, _)| *known == channel).map(|(_, id)| *id)
    }

    /// How long the program of a channel will take, how it will end and what it will have printed,
    /// unless it takes longer than `limit`.
    pub fn outcome(&self, channel: u32, limit: Duration, disks: &Disks) -> Foreseen {
        let (mut ahead, mut disks) = (self.clone(), disks.clone());
        let until = self.now + limit;
        for _ in 0..10 * LOOKS {
            if let Some(code) = ahead.end_of(channel) {
                let text = ahead.take_told(channel).iter().map(|told| told.text.as_str()).collect();
                return Foreseen::Ends(Outcome { takes: ahead.now.since(self.now), code, text });
            }
            if ahead.has_calls() {
                return Foreseen::Asks;
            }
            let Some(next) = ahead.next().filter(|next| *next <= until) else { break };
            ahead.step(next, &mut disks);
        }
        Foreseen::Late
    }

    /// How a program has ended that was left to itself, and what it has printed; nothing while it
    /// runs, unless `is_late` ends it.
    pub fn ended(&mut self, channel: u32, is_late: bool) -> Option<(i32, String)> {
        let Some(code) = self.end_of(channel) else {
            if is_late {
                self.leave(channel);
            }
            return None;
        };
        let text = self.take_told(channel).iter().map(|told| told.text.as_str()).collect();
        self.forget(channel);
        Some((code, text))
    }

    /// Nobody listens to a program any longer, which goes on.
    pub fn forget(&mut self, channel: u32) {
        self.channels.retain(|(known, _)| *known != channel);
        self.told.retain(|told| told.channel != channel);
    }

    /// What has been told on a channel; each is told once.
    pub fn take_told(&mut self, channel: u32) -> Vec<Told> {
        self.told.extract_if(.., |told| told.channel == channel).collect()
    }

    /// Whether there is anything to hear on a channel.
    pub fn has_news(&self, channel: u32) -> bool {
        self.told.iter().any(|told| told.channel == channel) || self.end_of(channel).is_some()
    }

    /// How the program of a channel has ended, if it has.
    pub fn end_of(&self, channel: u32) -> Option<i32> {
        let id = self.process_of("", channel)?;
        match self.machine.end(id) {
            Some(end) => Some(end.code),
            None => (!self.machine.is_alive(id)).then_some(137),
        }
    }

    /// Whether the program of a channel, or one that it has started, waits for what is typed.
    pub fn awaits(&self, name: &str, channel: u32) -> bool {
        self.process_of(name, channel).is_some_and(|id| self.machine.awaits(id).is_some())
    }

    /// Writes to what a program reads; the first of a container is on channel 0.
    pub fn write(&mut self, name: &str, channel: u32, text: &str, disks: &mut Disks) {
        if let Some(id) = self.process_of(name, channel) {
            self.machine.write(id, text);
            self.run(disks);
        }
    }

    /// Nothing more will be written.
    pub fn close(&mut self, name: &str, channel: u32, disks: &mut Disks) {
        if let Some(id) = self.process_of(name, channel) {
            self.machine.close(id);
            self.run(disks);
        }
    }

    /// Somebody presses Ctrl+D.
    pub fn end_input(&mut self, name: &str, channel: u32, disks: &mut Disks) {
        if let Some(id) = self.process_of(name, channel) {
            self.machine.end_input(id);
            self.run(disks);
        }
    }

    /// Somebody presses Ctrl+C.
    pub fn interrupt(&mut self, name: &str, channel: u32, disks: &mut Disks) {
        if let Some(id) = self.process_of(name, channel) {
            let (mut view, machine) = self.view(Seat::default(), disks);
            machine.interrupt(id, &mut view);
            self.run(disks);
        }
    }

    /// Somebody has left: what they have started ends.
    pub fn leave(&mut self, channel: u32) {
        self.machine.hang_up(channel);
        self.channels.retain(|(known, _)| *known != channel);
        self.told.retain(|told| told.channel != channel);
        for room in self.rooms.iter_mut().flatten() {
            room.terminals.retain(|known| *known != channel);
        }
    }
}
