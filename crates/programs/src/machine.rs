//! All processes of one machine, resumed in turn.
//!
//! Models the scheduler of Linux and its signals, on a machine that is never busy. Invariant: what
//! is done at one moment is bounded by [`TURNS_MAX`]; who wants to do more is put off for longer
//! each time.

use std::collections::{BTreeMap, BTreeSet};

use super::World;
use super::pipe::{OUTSIDE, Pipes};
use super::process::{Flow, Job, Kernel, Process};
use super::shell::state::Shell;
use super::shell::work::Work;
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// How many processes there may be.
const PROCESSES_MAX: usize = 100;
/// How much a process does before it is another's turn.
const SLICE: u32 = 500;
/// How much is done at one moment.
const TURNS_MAX: u32 = 20_000;
/// How long who never rests is put off the first time, and at most.
const PAUSES: (Duration, Duration) = (Duration::from_millis(10), Duration::from_secs(3600));
/// How many ends are remembered that nobody has asked for.
const ENDED_MAX: usize = 1000;
/// How many rounds of loops are gone through of many that are alike.
const ROUNDS_KEPT: u32 = 2000;

/// Where a process belongs: to which container, and to whom it speaks there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Seat {
    /// The container, by its number.
    pub place: u16,
    /// Who hears what it says.
    pub channel: u32,
}

/// Where something that is printed goes.
#[derive(Clone, PartialEq, Debug)]
pub enum Sink {
    /// To who hears the process.
    Out,
    /// The same, as a complaint.
    Err,
    /// Nowhere.
    Nothing,
    /// Into a pipe.
    Pipe(u32),
    /// To the end of a file.
    File(Str),
}

/// The streams of a process.
#[derive(Clone, PartialEq, Debug)]
pub struct Io {
    /// The pipe it reads from.
    pub input: Option<u32>,
    /// Where what it says goes.
    pub out: Sink,
    /// Where its complaints go.
    pub err: Sink,
}

impl Io {
    /// The pipe it reads from.
    pub fn source(&self) -> Option<u32> {
        self.input
    }

    /// The pipes it writes to.
    pub fn sinks(&self) -> impl Iterator<Item = u32> {
        [&self.out, &self.err].into_iter().filter_map(|sink| match sink {
            Sink::Pipe(id) => Some(*id),
            _ => None,
        })
    }
}

/// How a process ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct End {
    /// Its exit code.
    pub code: i32,
    /// Whether it was killed because it wanted too much memory.
    pub is_starved: bool,
}

/// All processes of one machine.
#[derive(Clone, Default, Debug)]
pub struct Machine {
    processes: Vec<Process>,
    pipes: Pipes,
    ended: BTreeMap<u32, End>,
    last: u32,
    /// Until when who never rests is put off, and for how long that was.
    pause: Option<(Time, Duration)>,
}

/// What a process reads.
#[derive(Clone, PartialEq, Debug)]
pub enum Input {
    /// Nothing.
    Nothing,
    /// This text.
    Text(Str),
    /// What is [written](Machine::write) to it.
    Open,
}

impl Machine {
    /// Starts a process that runs a program with its arguments, in the surroundings of `shell`.
    pub fn start(&mut self, seat: Seat, shell: Shell, words: &[Str], input: &Input) -> u32 {
        self.begin(seat, shell, Work::Words([words.to_vec()].into()), input, words.join(" ").into())
    }

    /// Starts a shell that reads its lines from who types them.
    pub fn start_shell(&mut self, seat: Seat, shell: Shell, input: &Input) -> u32 {
        let command = shell.name.clone();
        self.begin(
            seat,
            shell,
            Work::Lines { text: String::new(), has_asked: false },
            input,
            command,
        )
    }

    /// Starts a shell that runs the texts which are [handed](Self::hand) to it. What is
    /// [written](Self::write) to it is for its programs.
    pub fn open_shell(&mut self, seat: Seat, shell: Shell) -> u32 {
        let command = shell.name.clone();
        self.begin(seat, shell, Work::Rest, &Input::Open, command)
    }

    /// How many processes of a place never rest.
    pub fn restless(&self, place: u16) -> u32 {
        if self.pause.is_none() {
            return 0;
        }
        let here = self.processes.iter().filter(|process| process.seat.place == place);
        here.filter(|process| matches!(process.job, None | Some(Job::Flood(_)))).count() as u32
    }

    /// Whether a shell waits for a text to run.
    pub fn is_resting(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| {
            process.job == Some(Job::Listens) && matches!(process.work.last(), Some(Work::Rest))
        })
    }

    /// Hands a text to a shell that waits for one.
    pub fn hand(&mut self, id: u32, text: Str) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.job = None;
            process.work.push(Work::source(text));
        }
    }

    /// What a process remembers.
    pub fn shell(&self, id: u32) -> Option<&Shell> {
        self.get(id).map(|process| &process.shell)
    }

    /// Whether a process waits for a program that the world runs.
    pub fn is_outside(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| process.job == Some(Job::Outside))
    }

    /// The processes that a shell waits for, itself among them.
    pub fn front(&self, id: u32) -> Vec<u32> {
        let children = match self.get(id).map(|process| &process.job) {
            Some(Some(Job::Children(ids))) => &ids[..],
            _ => &[],
        };
        [&[id], children].concat()
    }

    /// Whether something waits for what is typed into a shell; with a shell that will run it.
    pub fn awaits(&self, id: u32) -> Option<bool> {
        let keyboard = self.get(id).filter(|_| !self.is_resting(id))?.first_input?;
        self.processes.iter().find_map(|process| process.reads(keyboard))
    }

    /// What a shell runs goes on behind it, as after Ctrl+Z and `bg`. Returns the number of its
    /// process if that is a new one.
    pub fn put_behind(&mut self, id: u32, text: Str, world: &mut dyn World) -> Option<u32> {
        let at = self.processes.iter().position(|process| process.id == id)?;
        let mut process = self.processes.remove(at);
        self.last += 1;
        let new = self.last;
        let parted = process.part(new, text, &mut self.kernel(world));
        self.processes.insert(at, process);
        self.processes.extend(parted.clone());
        parted.map(|parted| parted.id)
    }

    /// A shell waits again for a process that it had put behind itself. Returns how that was
    /// written.
    pub fn resume(&mut self, shell: u32, id: u32) -> Option<Str> {
        self.find(shell)?.resume(id)
    }

    fn begin(&mut self, seat: Seat, shell: Shell, work: Work, input: &Input, command: Str) -> u32 {
        self.last += 1;
        let id = self.last;
        let input = match input {
            Input::Nothing => None,
            Input::Text(text) => Some(self.pipes.of(text.to_string(), id)),
            Input::Open => {
                let pipe = self.pipes.of(String::new(), id);
                self.pipes.add_writer(pipe, OUTSIDE);
                Some(pipe)
            }
        };
        let io = Io { input, out: Sink::Out, err: Sink::Err };
        self.processes.push(Process::new(id, seat, Shell { id, ..shell }, work, io, command));
        id
    }

    /// Whether a process is still there.
    pub fn is_alive(&self, id: u32) -> bool {
        self.processes.iter().any(|process| process.id == id)
    }

    /// How a process ended, if it has. That is told once.
    pub fn take_end(&mut self, id: u32) -> Option<End> {
        self.ended.remove(&id)
    }

    /// How a process ended, if it has.
    pub fn end(&self, id: u32) -> Option<End> {
        self.ended.get(&id).copied()
    }

    /// The processes of a place: their numbers and commands.
    pub fn processes(&self, place: u16) -> impl Iterator<Item = (u32, &Str)> {
        let here = self.processes.iter().filter(move |process| process.seat.place == place);
        here.map(|process| (process.id, &process.command))
    }

    /// Writes to what a process reads.
    pub fn write(&mut self, id: u32, text: &str) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.write(pipe, text);
        }
    }

    /// Nothing more will be written to a process.
    pub fn close(&mut self, id: u32) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.close(pipe, false);
        }
    }

    /// Somebody presses Ctrl+D: the input ends for the one program that reads it.
    pub fn end_input(&mut self, id: u32) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.close(pipe, true);
        }
    }

    /// A program that the world runs prints something.
    pub fn tell(&mut self, id: u32, stream: super::Stream, text: &str, world: &mut dyn World) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        let mut process = self.processes.remove(at);
        world.enter(process.seat);
        process.print(&mut self.kernel(world), stream, text);
        self.processes.insert(at, process);
    }

    /// Who types presses Ctrl+C.
    pub fn interrupt(&mut self, id: u32, world: &mut dyn World) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        // Whoever has put it off is gone now.
        self.pause = None;
        let mut process = self.processes.remove(at);
        world.enter(process.seat);
        let mut kernel = self.kernel(world);
        process.interrupt(&mut kernel);
        let signals = kernel.signals;
        self.processes.insert(at, process);
        for (id, name) in signals {
            self.signal(id, &name, false);
        }
    }

    /// A program that the world runs has ended.
    pub fn finish(&mut self, id: u32, code: i32) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.finish(code);
        }
    }

    /// A program that the world runs has printed a prompt, and waits for a line.
    pub fn ask(&mut self, id: u32) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.job = Some(Job::Asks);
        }
    }

    /// A program that the world runs lets others do its work: its process runs these words next.
    pub fn go_on(&mut self, id: u32, words: &[String]) {
        self.finish(id, 0);
        if let Some(process) = self.find(id) {
            let words = words.iter().map(|word| Str::from(word.as_str())).collect();
            process.work.push(Work::Words([words].into()));
        }
    }

    /// A program that the world runs has led to another machine: the process goes on there, as a
    /// shell that runs a text, or reads lines where there is none. Afterwards it comes back, and
    /// the second text is printed.
    pub fn visit(&mut self, id: u32, place: u16, shell: Shell, what: (Option<Str>, Str)) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.visit(place, shell, what);
        }
    }

    /// Who gets a line that is typed into a shell: where that is, and what it remembers.
    pub fn reader(&self, id: u32) -> Option<(u16, &Shell)> {
        let keyboard = self.get(id).filter(|_| !self.is_resting(id))?.first_input?;
        let reader = self.processes.iter().find(|process| process.reads(keyboard).is_some())?;
        Some((reader.seat.place, &reader.shell))
    }

    /// Where a process is.
    pub fn place(&self, id: u32) -> u16 {
        self.get(id).map_or(0, |process| process.seat.place)
    }

    /// The places at which processes are.
    pub fn places(&self) -> BTreeSet<u16> {
        self.processes.iter().map(|process| process.seat.place).collect()
    }

    /// A machine is gone: what was started there ends, and who had come from another is back there
    /// after `farewell`.
    pub fn throw_out(&mut self, place: u16, farewell: &str, world: &mut dyn World) {
        self.pause = None;
        let (gone, stay) = std::mem::take(&mut self.processes)
            .into_iter()
            .partition::<Vec<Process>, _>(|process| process.seat.place == place);
        self.processes = stay;
        for mut process in gone {
            let mut kernel = self.kernel(world);
            if process.thrown_out(farewell, &mut kernel) {
                self.processes.push(process);
            } else {
                self.pipes.release(process.id);
                self.ended.insert(process.id, End { code: 255, is_starved: false });
            }
        }
    }

    /// Tells a process something, such as `TERM`, and those it has started as well if it does not
    /// survive that.
    pub fn signal(&mut self, id: u32, name: &str, is_first: bool) {
        let Some(process) = self.find(id) else { return };
        process.hear(name, is_first);
        for follower in process.followers() {
            self.signal(follower, name, false);
        }
    }

    /// Ends all processes of a place at once.
    pub fn clear(&mut self, place: u16) {
        let gone = |process: &Process| process.seat.place == place;
        for process in self.processes.iter().filter(|process| gone(process)) {
            self.pipes.release(process.id);
        }
        self.processes.retain(|process| !gone(process));
    }

    /// Ends the processes that speak to somebody who has left.
    pub fn hang_up(&mut self, channel: u32) {
        let gone = |process: &Process| process.seat.channel == channel;
        for process in self.processes.iter().filter(|process| gone(process)) {
            self.pipes.release(process.id);
        }
        self.processes.retain(|process| !gone(process));
    }

    fn get(&self, id: u32) -> Option<&Process> {
        self.processes.iter().find(|process| process.id == id)
    }

    fn find(&mut self, id: u32) -> Option<&mut Process> {
        self.processes.iter_mut().find(|process| process.id == id)
    }

    fn kernel<'a>(&'a mut self, world: &'a mut dyn World) -> Kernel<'a> {
        Kernel {
            world,
            pipes: &mut self.pipes,
            ended: &mut self.ended,
            last: &mut self.last,
            room: PROCESSES_MAX.saturating_sub(self.processes.len()),
            born: Vec::new(),
            signals: Vec::new(),
        }
    }

    /// Lets processes do what they can do at this moment.
    pub fn run(&mut self, world: &mut dyn World) {
        let now = world.now();
        if self.pause.is_some_and(|(until, _)| until > now) {
            return;
        }
        let mut left = TURNS_MAX;
        while let Some(at) = self.ready(now, world.version()) {
            let mut process = self.processes.remove(at);
            world.enter(process.seat);
            let mut kernel = self.kernel(world);
            let mut flow = Flow::Goes;
            let mut turns = 0;
            while matches!(flow, Flow::Goes) && turns < SLICE {
                flow = process.turn(&mut kernel);
                turns += 1;
            }
            let Kernel { born, signals, .. } = kernel;
            if let Flow::Ends(end) = flow {
                self.pipes.release(process.id);
                self.ended.insert(process.id, end);
                while self.ended.len() > ENDED_MAX {
                    self.ended.pop_first();
                }
            } else {
                self.processes.push(process);
            }
            self.processes.extend(born);
            for (id, name) in signals {
                self.signal(id, &name, false);
            }
            left = left.saturating_sub(turns);
            if left == 0 {
                let (first, last) = PAUSES;
                let pause = self.pause.map_or(first, |(_, before)| (before * 2).min(last));
                self.pause = Some((now + pause, pause));
                return;
            }
        }
        self.pause = None;
    }

    fn ready(&self, now: Time, version: u64) -> Option<usize> {
        let is_ready = |process: &Process| process.is_ready(now, &self.pipes, &self.ended, version);
        self.processes.iter().position(is_ready)
    }

    /// When a process goes on by itself, if one does.
    pub fn next(&self) -> Option<Time> {
        if let Some((until, _)) = self.pause {
            return Some(until);
        }
        self.processes.iter().filter_map(Process::wakes).min()
    }

    /// Whether everything goes on for ever as it does, as long as no file changes.
    pub fn is_steady(&self, version: u64) -> bool {
        let is_steady = |process: &Process| {
            process.wakes().is_none() || process.steady.is_some_and(|(_, then)| then == version)
        };
        self.pause.is_none() && self.processes.iter().all(is_steady)
    }

    /// Leaves out rounds of loops that are all alike and too long ago to matter by `until`.
    pub fn skip(&mut self, now: Time, until: Time, version: u64) {
        if !self.is_steady(version) {
            return;
        }
        for process in &mut self.processes {
            let Some((period, _)) = process.steady else { continue };
            let kept = period.saturating_mul(ROUNDS_KEPT);
            let left = until.since(now).saturating_sub(kept);
            let rounds = left.as_micros() / period.as_micros().max(1);
            process.put_off(period.saturating_mul(u32::try_from(rounds).unwrap_or(u32::MAX)));
        }
    }
}
