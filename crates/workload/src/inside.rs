//! The processes running in the containers of one pod.
//!
//! Models the processes in a pod sandbox: those of a container share its process list and files,
//! and die with its main process. All containers run in time order, so one sees what another writes
//! to a volume.
//!
//! Execution is lazy: [`PodProcesses::advance`] runs everything due by a given time, and
//! [`PodProcesses::foresee`] predicts the next externally visible event. Invariant: the pod needs
//! no polling between those events.

mod calls;
mod channels;

use std::sync::Arc;

pub use channels::{Foreseen, Outcome};

use super::call::Calls;
use super::disk::Disks;
use super::room::{Room, Said, Told};
use super::scene::Scene;
use super::usage::{self, Meter};
use super::view;
use super::view::View;
use orrery_api::Str;
use orrery_programs::files::{Entry, Files, Kind};
use orrery_programs::shell::{Dialect, Shell};
use orrery_programs::{End, Input, Machine, Seat};
use orrery_sim::{Duration, Log, Map, Time};

/// Maximum number of steps simulated for a prediction.
const LOOKS: u32 = 100;
/// Maximum number of steps in one call of `advance`.
const WAKES_MAX: u32 = 200_000;
/// When advancing further than this, identical loop iterations are skipped.
const LONG: Duration = Duration::from_secs(3600);
/// Maximum lookahead while one of the pod's processes waits for a response.
const AFAR: Duration = Duration::from_secs(60);
/// Minimum run time of a container: the time the runtime takes to notice its exit.
const RUN_MIN: Duration = Duration::from_millis(100);

/// A container's termination.
#[derive(Clone, PartialEq, Debug)]
pub struct Ended {
    /// The container name.
    pub name: Str,
    /// The exit time.
    pub at: Time,
    /// The exit status.
    pub end: End,
    /// The termination message.
    pub message: Str,
}

/// The processes and container state of one pod.
#[derive(Clone, Default, Debug)]
pub struct Inside {
    machine: Machine,
    rooms: Vec<Option<Room>>,
    now: Time,
    told: Vec<Told>,
    /// Signals scheduled for main processes: time, container index and signal name.
    signals: Vec<(Time, u16, &'static str)>,
    /// Open exec channels, each with its process ID.
    channels: Vec<(u32, u32)>,
    last_channel: u32,
    version: u64,
    seen: u64,
    calls: Calls,
    /// Calls in flight, as process ID and call number.
    waiting: Vec<(u32, u64)>,
    ended: Vec<Ended>,
}

impl Inside {
    /// Returns the index of a container.
    fn at(&self, name: &str) -> Option<usize> {
        self.rooms.iter().position(|room| room.as_ref().is_some_and(|room| room.scene.name == name))
    }

    /// Starts a container's main process at the container's start time, which may be in the past.
    /// Fails with the runtime's error message if a mount is invalid or the program cannot be
    /// executed.
    pub fn begin(
        &mut self,
        attempt: u32,
        scene: Scene,
        words: &[Str],
        input: &Input,
        disks: &mut Disks,
    ) -> Result<(), String> {
        let later = self.now.max(scene.started);
        self.now = scene.started;
        let begun = self.begin_now(attempt, scene, words, input, disks);
        self.now = later;
        begun
    }

    fn begin_now(
        &mut self,
        attempt: u32,
        scene: Scene,
        words: &[Str],
        input: &Input,
        disks: &mut Disks,
    ) -> Result<(), String> {
        let at = self.at(&scene.name).unwrap_or(self.rooms.len());
        if self.rooms.len() <= at {
            self.rooms.push(None);
        }
        self.machine.clear(at as u16);
        let before = self.rooms[at].take().map(|room| (room.attempt, room.said));
        let shell = Room::shell(&scene);
        let place = scene.place.clone();
        let scene = Arc::new(scene);
        self.rooms[at] = Some(Room {
            place,
            own: Map::new(),
            first: 0,
            attempt,
            listeners: Vec::new(),
            arguments: Vec::new(),
            meter: Meter::default(),
            terminals: if scene.place.has_terminal { vec![0] } else { Vec::new() },
            said: Log::default(),
            bytes: 0,
            is_stopped: false,
            before,
            scene,
        });
        let seat = Seat { place: at as u16, channel: 0 };
        if let Some(why) = self.misplaced(seat, disks) {
            return Err(why);
        }
        if let Some(why) = self.refusal(seat, words, true, disks) {
            return Err(why);
        }
        let first = self.machine_start(seat, shell, words, input);
        if let Some(room) = &mut self.rooms[at] {
            room.first = first;
        }
        self.run(disks);
        Ok(())
    }

    fn machine_start(&mut self, seat: Seat, shell: Shell, words: &[Str], input: &Input) -> u32 {
        match is_shell(words) && *input != Input::Nothing {
            true => self.machine.start_shell(seat, shell, input),
            false => self.machine.start(seat, shell, words, input),
        }
    }

    /// Returns runc's error if a directory is mounted over a file.
    fn misplaced(&mut self, seat: Seat, disks: &mut Disks) -> Option<String> {
        let (view, _) = self.view(seat, disks);
        let scene = &view.room().scene;
        scene.mounts.iter().enumerate().find_map(|(index, mount)| {
            let is_folder = view.disks.get(&mount.disk)?.entry(&mount.part)?.is_folder();
            let is_file = view.in_image(&mount.at).is_some_and(|entry| !entry.is_folder());
            if !is_folder || !is_file {
                return None;
            }
            let (pod, volume) = mount.disk.split_once('/')?;
            let (volume, at) = (volume.split('@').next().unwrap_or_default(), &mount.at);
            let from = format!(
                "/var/lib/kubelet/pods/{pod}/volume-subpaths/{volume}/{}/{index}",
                scene.name
            );
            Some(format!(
                "error during container init: error mounting \"{from}\" to rootfs at \"{at}\": \
                 mount {from}:{at} (via /proc/self/fd/6), flags: 0x5001: not a directory"
            ))
        })
    }

    /// Returns runc's error if the program cannot be executed.
    fn refusal(
        &mut self,
        seat: Seat,
        words: &[Str],
        is_first: bool,
        disks: &mut Disks,
    ) -> Option<String> {
        let name = words.first()?;
        let image = self.rooms[usize::from(seat.place)].as_ref()?.scene.image.clone();
        let path = name.contains('/').then(|| name.to_string());
        let entry = path.and_then(|path| self.view(seat, disks).0.entry(&path).ok());
        let why = match entry {
            Some(entry) if !entry.is_folder() && entry.mode & 0o111 != 0 => return None,
            Some(_) => "permission denied".to_owned(),
            None if image.has(name, is_first) => return None,
            None if name.contains('/') => format!("stat {name}: no such file or directory"),
            None => "executable file not found in $PATH".to_owned(),
        };
        Some(format!("exec: \"{name}\": {why}"))
    }

    fn view<'a>(&'a mut self, seat: Seat, disks: &'a mut Disks) -> (View<'a>, &'a mut Machine) {
        let places = (0..self.rooms.len() as u16).flat_map(|place| {
            let here = self.machine.processes(place);
            here.map(move |(id, command)| (place, id, command.clone())).collect::<Vec<_>>()
        });
        let processes = places.collect();
        let Self { machine, rooms, told, now, version, calls, .. } = self;
        calls.clients.retain(|id, _| machine.is_alive(*id));
        (View { rooms, disks, told, now: *now, seat, version, calls, processes }, machine)
    }

    /// Returns a number that changes whenever a file visible in this pod does.
    pub fn files_version(&self, disks: &Disks) -> u64 {
        view::version_of(&self.rooms, disks, self.version)
    }

    /// Runs everything that is due now and collects the containers that have exited.
    fn run(&mut self, disks: &mut Disks) {
        let (mut view, machine) = self.view(Seat::default(), disks);
        machine.run(&mut view);
        self.seen = self.files_version(disks);
        for (at, room) in self.rooms.iter_mut().enumerate() {
            if let Some(room) = room {
                room.meter.note(self.machine.restless(at as u16), room.scene.cpu, self.now);
            }
        }
        let channels = &self.channels;
        self.told.retain(|told| channels.iter().any(|(known, _)| *known == told.channel));
        for at in 0..self.rooms.len() {
            let Some(first) = self.rooms[at].as_ref().map(|room| room.first) else { continue };
            let Some(end) = self.machine.take_end(first) else { continue };
            let message = self.message(at, end, disks);
            let Some(room) = &mut self.rooms[at] else { continue };
            room.listeners.clear();
            let time = self.now.max(room.scene.started + RUN_MIN);
            let name = room.scene.name.clone();
            self.machine.clear(at as u16);
            self.signals.retain(|(_, place, _)| usize::from(*place) != at);
            self.ended.push(Ended { name, at: time, end, message });
        }
    }

    /// Reads a container's termination message. Models kuberuntime_container.go
    /// getTerminationMessage.
    fn message(&mut self, at: usize, end: End, disks: &mut Disks) -> Str {
        let seat = Seat { place: at as u16, channel: 0 };
        let (view, _) = self.view(seat, disks);
        let room = view.room();
        let (path, uses_log) = room.scene.message.clone();
        let text = match view.entry(&path).map(|entry| entry.kind) {
            Ok(Kind::Text(text)) => text,
            _ => Str::default(),
        };
        if text.is_empty() && uses_log && end.code != 0 { room.last_lines() } else { text }
    }

    fn next(&self) -> Option<Time> {
        let signals = self.signals.iter().map(|(time, ..)| *time);
        self.machine.next().into_iter().chain(signals).min()
    }

    /// Advances to `next`, delivers the signals that are due and runs the processes.
    fn step(&mut self, next: Time, disks: &mut Disks) {
        self.now = self.now.max(next);
        let now = self.now;
        let due: Vec<_> = self.signals.extract_if(.., |(time, ..)| *time <= now).collect();
        for (_, place, signal) in due {
            if let Some(room) = self.rooms.get(usize::from(place)).and_then(Option::as_ref) {
                self.machine.signal(room.first, signal, true);
            }
        }
        self.run(disks);
    }

    /// Runs everything that is due by `until`.
    pub fn advance(&mut self, until: Time, disks: &mut Disks) {
        if self.seen != self.files_version(disks) {
            self.run(disks);
        }
        for _ in 0..WAKES_MAX {
            let Some(mut next) = self.next().filter(|next| *next <= until) else { break };
            if until.since(next) > LONG {
                let version = self.files_version(disks);
                self.machine.skip(next, until, version);
                next = self.next().unwrap_or(next).min(until);
            }
            self.step(next, disks);
        }
        self.now = self.now.max(until);
    }

    /// Predicts when a container next exits, a process makes a network call or, with `watch_files`,
    /// a file changes. The result may be too early; the caller then predicts again.
    pub fn foresee(&self, disks: &Disks, sees_files: bool) -> Option<Time> {
        if let Some(ended) = self.ended.first() {
            return Some(ended.at);
        }
        let before = self.files_version(disks);
        if self.signals.is_empty() && self.machine.is_steady(before) {
            return None;
        }
        let next = self.next()?;
        // A response is in flight, and its arrival triggers a new prediction.
        if !self.waiting.is_empty() && next.since(self.now) > AFAR {
            return Some(next);
        }
        let (mut ahead, mut disks) = (self.clone(), disks.clone());
        ahead.calls.made.clear();
        for _ in 0..LOOKS {
            let next = ahead.next()?;
            ahead.step(next, &mut disks);
            let version = ahead.files_version(&disks);
            let has_changed = sees_files && version != before;
            if !ahead.ended.is_empty() || !ahead.calls.made.is_empty() || has_changed {
                return Some(ahead.now);
            }
            if ahead.signals.is_empty() && ahead.machine.is_steady(version) {
                return None;
            }
        }
        Some(ahead.now)
    }

    /// Takes the terminations since the last call.
    pub fn take_ended(&mut self) -> Vec<Ended> {
        std::mem::take(&mut self.ended)
    }

    /// Schedules a signal for a container's main process.
    pub fn signal(&mut self, name: &str, time: Time, signal: &'static str) {
        let Some(container) = self.at(name) else { return };
        let mut signals = self.signals.iter();
        if let Some(at) = signals.position(|it| (usize::from(it.1), it.2) == (container, signal)) {
            self.signals[at].0 = time;
            return;
        }
        // After SIGTERM, only SIGKILL is delivered.
        let room = self.rooms[container].as_mut().filter(|room| !room.is_stopped);
        if signal == "KILL" || room.is_some() {
            self.signals.push((time, container as u16, signal));
        }
        if let Some(room) = &mut self.rooms[container] {
            room.is_stopped |= signal == "TERM";
        }
    }

    /// Kills all processes of a container without reporting a termination.
    pub fn cut(&mut self, name: &str) {
        let Some(at) = self.at(name) else { return };
        self.machine.clear(at as u16);
        self.signals.retain(|(_, place, _)| usize::from(*place) != at);
        self.ended.retain(|ended| ended.name != name);
        if let Some(room) = &mut self.rooms[at] {
            room.listeners.clear();
        }
    }

    /// Returns whether a container's main process is still running.
    pub fn is_running(&self, name: &str) -> bool {
        self.process_of(name, 0).is_some_and(|id| self.machine.is_alive(id))
    }

    /// Returns a container's CPU time and its memory usage in bytes.
    pub fn used(&self, name: &str, disks: &Disks) -> Option<(Duration, u64)> {
        let room = self.rooms[self.at(name)?].as_ref()?;
        Some((room.meter.spent(room.scene.cpu, self.now), usage::memory(room, disks)))
    }

    /// Returns the bytes in a container's writable layer and log.
    pub fn written(&self, name: &str) -> u64 {
        let room = self.at(name).and_then(|at| self.rooms[at].as_ref());
        room.map_or(0, |room| {
            let own = room.own.values().flatten().filter(|entry| !entry.is_folder());
            own.map(Entry::size).sum::<u64>() + room.bytes as u64
        })
    }

    /// Returns the time of the next event, externally visible or not.
    pub fn next_event(&self) -> Option<Time> {
        self.next()
    }

    /// Returns the log of the current or previous attempt of a container.
    pub fn log(&self, name: &str, attempt: u32) -> Option<&Log<Said>> {
        let room = self.rooms[self.at(name)?].as_ref()?;
        match &room.before {
            _ if room.attempt == attempt => Some(&room.said),
            Some((known, said)) if *known == attempt => Some(said),
            _ => None,
        }
    }

    /// Returns a view of the pod from its first container, or `None` if none has started.
    pub fn look<'a>(&'a mut self, disks: &'a mut Disks) -> Option<View<'a>> {
        let place = self.rooms.iter().position(Option::is_some)?;
        Some(self.view(Seat { place: place as u16, channel: 0 }, disks).0)
    }
}

/// Returns whether `argv` starts an interactive shell.
pub fn is_shell(words: &[Str]) -> bool {
    let name = |word: &Str| Dialect::of(word, true).is_some();
    matches!(words, [word] if name(word))
        || matches!(words, [word, flag] if name(word) && matches!(flag.as_str(), "-i" | "-l" | "-il"))
}
