//! The process table and round-robin scheduler of one machine.
//!
//! Models the Linux scheduler and signals, on a machine with no CPU contention.
//!
//! Invariant: work per simulated instant is bounded by [`STEPS_MAX`]. Beyond that, the machine is
//! throttled with exponential backoff.

use std::collections::{BTreeMap, BTreeSet};

use super::World;
use super::pipe::{OUTSIDE, Pipes};
use super::process::{Flow, Job, Kernel, Process};
use super::shell::state::Shell;
use super::shell::work::Work;
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// Maximum number of processes; `fork` fails beyond it.
const PROCESSES_MAX: usize = 100;
/// Steps a process runs before the next one is scheduled.
const SLICE: u32 = 500;
/// Maximum number of steps per simulated instant.
const TURNS_MAX: u32 = 20_000;
/// Initial and maximum delay for throttling busy processes.
const PAUSES: (Duration, Duration) = (Duration::from_millis(10), Duration::from_secs(3600));
/// Maximum number of unreaped exit statuses kept.
const ENDED_MAX: usize = 1000;
/// Number of iterations of a steady loop that still run when fast-forwarding.
const ROUNDS_KEPT: u32 = 2000;

/// The environment a process runs in and the channel that receives its output.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Seat {
    /// The ID of the container or host.
    pub place: u16,
    /// The ID of the output channel.
    pub channel: u32,
}

/// The destination of an output stream.
#[derive(Clone, PartialEq, Debug)]
pub enum Sink {
    /// The stdout of the attached channel.
    Out,
    /// The stderr of the attached channel.
    Err,
    /// `/dev/null`.
    Nothing,
    Pipe(u32),
    /// A file, which is appended to.
    File(Str),
}

/// The standard streams of a process.
#[derive(Clone, PartialEq, Debug)]
pub struct Io {
    /// The pipe connected to stdin; `None` is `/dev/null`.
    pub input: Option<u32>,
    /// The destination of stdout.
    pub out: Sink,
    /// The destination of stderr.
    pub err: Sink,
}

impl Io {
    /// Returns the pipe connected to stdin.
    pub fn source(&self) -> Option<u32> {
        self.input
    }

    /// Returns the pipes connected to stdout and stderr.
    pub fn sinks(&self) -> impl Iterator<Item = u32> {
        [&self.out, &self.err].into_iter().filter_map(|sink| match sink {
            Sink::Pipe(id) => Some(*id),
            _ => None,
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct End {
    pub code: i32,
    pub is_starved: bool,
}

/// The process table of one machine.
#[derive(Clone, Default, Debug)]
pub struct Machine {
    processes: Vec<Process>,
    pipes: Pipes,
    ended: BTreeMap<u32, End>,
    last: u32,
    /// The end and length of the current backoff, if throttled.
    pause: Option<(Time, Duration)>,
}

/// The stdin of a new process.
#[derive(Clone, PartialEq, Debug)]
pub enum Input {
    /// No input.
    Nothing,
    /// Fixed text followed by EOF.
    Text(Str),
    /// An open pipe, fed by [`Machine::write`].
    Open,
}

impl Machine {
    /// Starts a process that runs `argv` with the variables and directory of `shell`. Returns its
    /// PID.
    pub fn start(&mut self, seat: Seat, shell: Shell, words: &[Str], input: &Input) -> u32 {
        self.begin(seat, shell, Work::Words([words.to_vec()].into()), input, words.join(" ").into())
    }

    /// Starts a shell that reads commands from stdin.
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

    /// Starts a shell that runs the scripts passed to [`Self::submit`]. Input from [`Self::write`]
    /// goes to the programs it runs.
    pub fn open_shell(&mut self, seat: Seat, shell: Shell) -> u32 {
        let command = shell.name.clone();
        self.begin(seat, shell, Work::Rest, &Input::Open, command)
    }

    /// Returns the number of busy-looping processes in an environment.
    pub fn restless(&self, place: u16) -> u32 {
        if self.pause.is_none() {
            return 0;
        }
        let here = self.processes.iter().filter(|process| process.seat.place == place);
        here.filter(|process| matches!(process.job, None | Some(Job::Flood(_)))).count() as u32
    }

    /// Returns whether a shell is waiting for [`Self::submit`].
    pub fn is_resting(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| {
            process.job == Some(Job::Listens) && matches!(process.work.last(), Some(Work::Rest))
        })
    }

    /// Submits a script to an idle shell.
    pub fn hand(&mut self, id: u32, text: Str) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.job = None;
            process.work.push(Work::source(text));
        }
    }

    /// Returns the shell state of a process.
    pub fn shell(&self, id: u32) -> Option<&Shell> {
        self.get(id).map(|process| &process.shell)
    }

    /// Returns whether a process is waiting for a program that the world runs.
    pub fn is_outside(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| process.job == Some(Job::Outside))
    }

    /// Returns the PIDs of a shell and the children it is waiting for.
    pub fn front(&self, id: u32) -> Vec<u32> {
        let children = match self.get(id).map(|process| &process.job) {
            Some(Some(Job::Children(ids))) => &ids[..],
            _ => &[],
        };
        [&[id], children].concat()
    }

    /// Returns `Some` if a process is waiting on the stdin of shell `id`, with `true` if that
    /// reader is a shell that runs the input.
    pub fn awaits(&self, id: u32) -> Option<bool> {
        let keyboard = self.get(id).filter(|_| !self.is_resting(id))?.first_input?;
        self.processes.iter().find_map(|process| process.reads(keyboard))
    }

    /// Moves a shell's foreground command to the background, like Ctrl+Z and `bg`. Returns the PID
    /// if that created a new process.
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

    /// Brings background process `id` to the foreground of `shell`. Returns its command line.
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

    pub fn is_alive(&self, id: u32) -> bool {
        self.processes.iter().any(|process| process.id == id)
    }

    /// Reaps a process: removes and returns its exit status, if it has exited.
    pub fn take_end(&mut self, id: u32) -> Option<End> {
        self.ended.remove(&id)
    }

    /// Returns the exit status of a process without reaping it.
    pub fn end(&self, id: u32) -> Option<End> {
        self.ended.get(&id).copied()
    }

    /// Returns the PID and command of each process in an environment.
    pub fn processes(&self, place: u16) -> impl Iterator<Item = (u32, &Str)> {
        let here = self.processes.iter().filter(move |process| process.seat.place == place);
        here.map(|process| (process.id, &process.command))
    }

    /// Writes to the stdin of a process.
    pub fn write(&mut self, id: u32, text: &str) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.write(pipe, text);
        }
    }

    /// Closes the stdin of a process.
    pub fn close(&mut self, id: u32) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.close(pipe, false);
        }
    }

    /// Handles Ctrl+D: sends EOF to the current reader only.
    pub fn end_input(&mut self, id: u32) {
        if let Some(pipe) = self.find(id).and_then(|process| process.first_input) {
            self.pipes.close(pipe, true);
        }
    }

    /// Writes the output of a program that the world runs to the streams of its process.
    pub fn tell(&mut self, id: u32, stream: super::Stream, text: &str, world: &mut dyn World) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        let mut process = self.processes.remove(at);
        world.enter(process.seat);
        process.print(&mut self.kernel(world), stream, text);
        self.processes.insert(at, process);
    }

    /// Handles Ctrl+C.
    pub fn interrupt(&mut self, id: u32, world: &mut dyn World) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        // The interrupt ends the busy loop that caused the backoff.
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

    /// Records the exit of a program that the world runs.
    pub fn finish(&mut self, id: u32, code: i32) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.finish(code);
        }
    }

    /// Records that a program that the world runs has printed a prompt and is waiting for a line.
    pub fn ask(&mut self, id: u32) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.job = Some(Job::Asks);
        }
    }

    /// Ends a program that the world runs and continues its process with `argv`.
    pub fn go_on(&mut self, id: u32, words: &[String]) {
        self.finish(id, 0);
        if let Some(process) = self.find(id) {
            let words = words.iter().map(|word| Str::from(word.as_str())).collect();
            process.work.push(Work::Words([words].into()));
        }
    }

    /// Moves a process to another host, like `ssh`. `remote` holds the script to run there (`None`
    /// for an interactive shell) and the message printed on return.
    pub fn visit(&mut self, id: u32, place: u16, shell: Shell, what: (Option<Str>, Str)) {
        self.pause = None;
        if let Some(process) = self.find(id) {
            process.visit(place, shell, what);
        }
    }

    /// Returns the environment ID and shell state of the process waiting on the stdin of shell
    /// `id`.
    pub fn reader(&self, id: u32) -> Option<(u16, &Shell)> {
        let keyboard = self.get(id).filter(|_| !self.is_resting(id))?.first_input?;
        let reader = self.processes.iter().find(|process| process.reads(keyboard).is_some())?;
        Some((reader.seat.place, &reader.shell))
    }

    /// Returns the environment ID of a process.
    pub fn place(&self, id: u32) -> u16 {
        self.get(id).map_or(0, |process| process.seat.place)
    }

    /// Returns the IDs of the environments that have processes.
    pub fn places(&self) -> BTreeSet<u16> {
        self.processes.iter().map(|process| process.seat.place).collect()
    }

    /// Handles the loss of a host. Processes started there exit; remote sessions return to their
    /// origin and print `close_message`.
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

    /// Sends a signal such as `TERM` to a process, and to its foreground children if it dies.
    pub fn signal(&mut self, id: u32, name: &str, is_first: bool) {
        let Some(process) = self.find(id) else { return };
        process.hear(name, is_first);
        for follower in process.followers() {
            self.signal(follower, name, false);
        }
    }

    /// Removes all processes of an environment immediately.
    pub fn clear(&mut self, place: u16) {
        let gone = |process: &Process| process.seat.place == place;
        for process in self.processes.iter().filter(|process| gone(process)) {
            self.pipes.release(process.id);
        }
        self.processes.retain(|process| !gone(process));
    }

    /// Removes the processes attached to a closed channel.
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

    /// Runs processes until all are blocked or the step budget for this instant is used up.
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

    /// Returns the time of the next timer, if any.
    pub fn next(&self) -> Option<Time> {
        if let Some((until, _)) = self.pause {
            return Some(until);
        }
        self.processes.iter().filter_map(Process::wakes).min()
    }

    /// Returns whether every process with a timer is in a loop that repeats identically until a
    /// file changes.
    pub fn is_steady(&self, version: u64) -> bool {
        let is_steady = |process: &Process| {
            process.wakes().is_none() || process.steady.is_some_and(|(_, then)| then == version)
        };
        self.pause.is_none() && self.processes.iter().all(is_steady)
    }

    /// Skips the iterations of steady loops that are too far before `until` to matter.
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
