//! The process table and round-robin scheduler of one machine.
//!
//! Models the Linux scheduler and signals, on a machine with no CPU contention.

mod scheduler;

use std::collections::{BTreeMap, BTreeSet};

use super::World;
use super::pipe::{EXTERNAL_WRITER, Pipes};
use super::process::{Kernel, Process, Task};
use super::shell::state::Shell;
use super::shell::work::Work;
use orrery_api::Str;
use orrery_sim::budget::Budget;
use orrery_sim::{Duration, Printout, Time};

/// Maximum number of processes; `fork` fails beyond it.
pub(crate) const PROCESSES_MAX: usize = 100;

/// The environment a process runs in and the channel that receives its output.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Attachment {
    /// The ID of the container or host.
    pub env_id: u16,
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
    Null,
    Pipe(u32),
    /// A file, which is appended to. In a remote session, the path may be
    /// [pinned](split_pinned_path).
    File(Str),
}

/// Splits a path such as `0:/tmp/out` into the ID of the environment that has it, and the path.
pub fn split_pinned_path(path: &str) -> Option<(u16, &str)> {
    let (env_id, path) = path.split_once(':')?;
    Some((env_id.parse().ok()?, path))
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
    /// The other descriptors that are open for writing.
    pub others: Vec<(u8, Sink)>,
}

impl Io {
    /// Returns the destination of a descriptor, if it is open.
    pub fn sink(&self, fd: u8) -> Option<Sink> {
        match fd {
            0 | 1 => Some(self.out.clone()),
            2 => Some(self.err.clone()),
            _ => self.others.iter().find(|(other, _)| *other == fd).map(|(_, sink)| sink.clone()),
        }
    }

    /// Points a descriptor at `sink`.
    pub fn set_sink(&mut self, fd: u8, sink: Sink) {
        match fd {
            1 => self.out = sink,
            2 => self.err = sink,
            _ => {
                self.others.retain(|(other, _)| *other != fd);
                self.others.push((fd, sink));
            }
        }
    }

    /// Returns the pipe connected to stdin.
    pub fn stdin_pipe(&self) -> Option<u32> {
        self.input
    }

    /// Returns the pipes connected to stdout and stderr.
    pub fn output_pipes(&self) -> impl Iterator<Item = u32> {
        [&self.out, &self.err].into_iter().filter_map(|sink| match sink {
            Sink::Pipe(id) => Some(*id),
            _ => None,
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ExitStatus {
    pub code: i32,
    pub is_oom_killed: bool,
}

/// One row of the process table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ProcessEntry {
    pub id: u32,
    /// The ID of the process that forked it; 0 if it was started from outside.
    pub parent: u32,
    pub env_id: u16,
    pub command: Str,
    /// Whether it is in a busy loop.
    pub is_busy: bool,
}

/// The process table of one machine.
#[derive(Clone, Default, Debug)]
pub struct Machine {
    processes: Vec<Process>,
    pipes: Pipes,
    exited: BTreeMap<u32, ExitStatus>,
    last_pid: u32,
    /// The end and length of the current backoff, if throttled.
    backoff: Option<(Time, Duration)>,
    /// The number of consecutive rounds that were throttled.
    busy_rounds: u32,
}

/// The stdin of a new process.
#[derive(Clone, PartialEq, Debug)]
pub enum Input {
    /// No input.
    Null,
    /// Fixed text followed by EOF.
    Text(Str),
    /// An open pipe, fed by [`Machine::write`].
    Open,
}

impl Machine {
    /// Starts a process that runs `argv` with the variables and directory of `shell`. Returns its
    /// PID.
    pub fn start(
        &mut self,
        attachment: Attachment,
        shell: Shell,
        argv: &[Str],
        input: &Input,
    ) -> u32 {
        self.spawn(
            attachment,
            shell,
            Work::Commands([argv.to_vec()].into()),
            input,
            argv.join(" ").into(),
        )
    }

    /// Starts a shell that reads commands from stdin.
    pub fn start_shell(&mut self, attachment: Attachment, shell: Shell, input: &Input) -> u32 {
        let command = shell.name.clone();
        self.spawn(
            attachment,
            shell,
            Work::ReadLines { text: String::new(), has_prompted: false },
            input,
            command,
        )
    }

    /// Starts a shell that runs the scripts passed to [`Self::submit`]. Input from [`Self::write`]
    /// goes to the programs it runs.
    pub fn open_shell(&mut self, attachment: Attachment, shell: Shell) -> u32 {
        let command = shell.name.clone();
        self.spawn(attachment, shell, Work::AwaitScript, &Input::Open, command)
    }

    /// Gives a newly opened shell the state and the logins of another, without its command.
    #[doc(hidden)]
    pub fn copy_shell(&mut self, from: u32, to: u32) {
        if let Some(original) = self.get(from).cloned()
            && let Some(copy) = self.get_mut(to)
        {
            copy.copy_prompt(original);
        }
    }

    /// Returns whether a shell is waiting for [`Self::submit`].
    pub fn is_idle(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| {
            process.task == Some(Task::ShellInput)
                && matches!(process.work.last(), Some(Work::AwaitScript))
        })
    }

    /// Submits a script to an idle shell.
    pub fn submit(&mut self, id: u32, text: Str) {
        self.backoff = None;
        if let Some(process) = self.get_mut(id) {
            process.task = None;
            process.work.push(Work::source(text));
        }
    }

    /// Returns the shell state of a process.
    pub fn shell(&self, id: u32) -> Option<&Shell> {
        self.get(id).map(|process| &process.shell)
    }

    /// Returns whether a process is waiting for a program that the world runs.
    pub fn is_external(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| process.task == Some(Task::External))
    }

    /// Returns the PIDs of a shell and the children it is waiting for.
    pub fn foreground_pids(&self, id: u32) -> Vec<u32> {
        let children = match self.get(id).map(|process| &process.task) {
            Some(Some(Task::WaitChildren(ids))) => &ids[..],
            _ => &[],
        };
        [&[id], children].concat()
    }

    /// Returns `Some` if a process is waiting on the stdin of shell `id`, with `true` if that
    /// reader is a shell that runs the input.
    pub fn awaits_input(&self, id: u32) -> Option<bool> {
        let stdin = self.get(id).filter(|_| !self.is_idle(id))?.original_stdin?;
        self.processes.iter().find_map(|process| process.blocked_on(stdin))
    }

    /// Moves a shell's foreground command to the background, like Ctrl+Z and `bg`. Returns the PID
    /// if that created a new process.
    pub fn send_to_background(&mut self, id: u32, text: Str, world: &mut dyn World) -> Option<u32> {
        let at = self.processes.iter().position(|process| process.id == id)?;
        let mut process = self.processes.remove(at);
        self.last_pid += 1;
        let new = self.last_pid;
        let detached = process.detach_foreground(new, text, &mut self.kernel(world));
        self.processes.insert(at, process);
        self.processes.extend(detached.clone());
        detached.map(|detached| detached.id)
    }

    /// Brings background process `id` to the foreground of `shell`. Returns its command line.
    pub fn bring_to_foreground(&mut self, shell: u32, id: u32) -> Option<Str> {
        self.get_mut(shell)?.resume_job(id)
    }

    fn spawn(
        &mut self,
        attachment: Attachment,
        shell: Shell,
        work: Work,
        input: &Input,
        command: Str,
    ) -> u32 {
        self.backoff = None;
        self.last_pid += 1;
        let id = self.last_pid;
        let input = match input {
            Input::Null => None,
            Input::Text(text) => Some(self.pipes.open_with_text(text.to_string(), id)),
            Input::Open => {
                let pipe = self.pipes.open_with_text(String::new(), id);
                self.pipes.add_writer(pipe, EXTERNAL_WRITER);
                Some(pipe)
            }
        };
        let io = Io { input, out: Sink::Out, err: Sink::Err, others: Vec::new() };
        self.processes.push(Process::new(id, attachment, Shell { id, ..shell }, work, io, command));
        id
    }

    pub fn is_alive(&self, id: u32) -> bool {
        self.processes.iter().any(|process| process.id == id)
    }

    /// Reaps a process: removes and returns its exit status, if it has exited.
    pub fn take_exit_status(&mut self, id: u32) -> Option<ExitStatus> {
        self.exited.remove(&id)
    }

    /// Returns the exit status of a process without reaping it.
    pub fn exit_status(&self, id: u32) -> Option<ExitStatus> {
        self.exited.get(&id).copied()
    }

    /// Returns the PID and command of each process in an environment.
    pub fn processes(&self, env_id: u16) -> impl Iterator<Item = (u32, &Str)> {
        let in_env =
            self.processes.iter().filter(move |process| process.attachment.env_id == env_id);
        in_env.map(|process| (process.id, &process.command))
    }

    /// Returns the processes of all environments.
    pub fn process_table(&self) -> Vec<ProcessEntry> {
        let entry = |process: &Process| ProcessEntry {
            id: process.id,
            parent: process.parent,
            env_id: process.attachment.env_id,
            command: process.command.clone(),
            is_busy: self.is_throttled() && process.is_computing(),
        };
        self.processes.iter().map(entry).collect()
    }

    /// Writes to the stdin of a process.
    pub fn write(&mut self, id: u32, text: &str) {
        self.backoff = None;
        if let Some(pipe) = self.get_mut(id).and_then(|process| process.original_stdin) {
            self.pipes.write(pipe, text);
        }
    }

    /// Closes the stdin of a process.
    pub fn close(&mut self, id: u32) {
        if let Some(pipe) = self.get_mut(id).and_then(|process| process.original_stdin) {
            self.pipes.close(pipe, false);
        }
    }

    /// Handles Ctrl+D: sends EOF to the current reader only.
    pub fn send_eof(&mut self, id: u32) {
        if let Some(pipe) = self.get_mut(id).and_then(|process| process.original_stdin) {
            self.pipes.close(pipe, true);
        }
    }

    /// Returns whether the stdout of a process goes elsewhere than to its channel.
    pub fn is_redirected(&self, id: u32) -> bool {
        self.get(id).is_some_and(|process| !matches!(process.io.out, Sink::Out | Sink::Err))
    }

    /// Writes the output of a program that the world runs to the streams of its process.
    pub fn write_output(
        &mut self,
        id: u32,
        stream: super::Stream,
        text: &Printout,
        world: &mut dyn World,
    ) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        let mut process = self.processes.remove(at);
        world.enter(process.attachment);
        process.report(&mut self.kernel(world), stream, text);
        self.processes.insert(at, process);
    }

    /// Sets what a program that the world runs prints on Ctrl+C.
    pub fn set_interrupt_text(&mut self, id: u32, text: Option<Str>) {
        if let Some(process) = self.get_mut(id) {
            process.interrupt_text = text;
        }
    }

    /// Handles Ctrl+C.
    pub fn interrupt(&mut self, id: u32, world: &mut dyn World) {
        let Some(at) = self.processes.iter().position(|process| process.id == id) else { return };
        // The interrupt ends the busy loop that caused the backoff.
        self.backoff = None;
        let mut process = self.processes.remove(at);
        world.enter(process.attachment);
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
        self.backoff = None;
        if let Some(process) = self.get_mut(id) {
            process.finish(code);
        }
    }

    /// Records that a program that the world runs has printed a prompt and is waiting for a line.
    pub fn await_line(&mut self, id: u32) {
        self.backoff = None;
        if let Some(process) = self.get_mut(id) {
            process.task = Some(Task::ProgramInput);
        }
    }

    /// Ends a program that the world runs and continues its process with `argv`.
    pub fn exec(&mut self, id: u32, argv: &[String]) {
        self.finish(id, 0);
        if let Some(process) = self.get_mut(id) {
            let argv = argv.iter().map(|arg| Str::from(arg.as_str())).collect();
            process.work.push(Work::Commands([argv].into()));
        }
    }

    /// Moves a process to another host, like `ssh`. `remote` holds the script to run there (`None`
    /// for an interactive shell) and the message printed on return.
    pub fn enter_remote(&mut self, id: u32, env_id: u16, shell: Shell, remote: (Option<Str>, Str)) {
        self.backoff = None;
        if let Some(process) = self.get_mut(id) {
            // The files that the process has open stay on the host that it leaves.
            let origin = process.attachment.env_id;
            let io = &mut process.io;
            let others = io.others.iter_mut().map(|(_, sink)| sink);
            for sink in [&mut io.out, &mut io.err].into_iter().chain(others) {
                if let Sink::File(path) = sink
                    && path.starts_with('/')
                {
                    *path = format!("{origin}:{path}").into();
                }
            }
            process.enter_remote(env_id, shell, remote);
        }
    }

    /// Returns the environment ID and shell state of the process waiting on the stdin of shell
    /// `id`.
    pub fn stdin_reader(&self, id: u32) -> Option<(u16, &Shell)> {
        let stdin = self.get(id).filter(|_| !self.is_idle(id))?.original_stdin?;
        let stdin_reader =
            self.processes.iter().find(|process| process.blocked_on(stdin).is_some())?;
        Some((stdin_reader.attachment.env_id, &stdin_reader.shell))
    }

    /// Returns the environment ID of a process.
    pub fn env_id(&self, id: u32) -> u16 {
        self.get(id).map_or(0, |process| process.attachment.env_id)
    }

    /// Returns the ID of the channel that receives a process's output.
    #[doc(hidden)]
    pub fn channel(&self, id: u32) -> u32 {
        self.get(id).map_or(0, |process| process.attachment.channel)
    }

    /// Returns the IDs of the environments that have processes.
    pub fn env_ids(&self) -> BTreeSet<u16> {
        self.processes.iter().map(|process| process.attachment.env_id).collect()
    }

    /// Handles the loss of a host. Processes started there exit; remote sessions return to their
    /// origin and print `close_message`.
    pub fn disconnect_host(&mut self, env_id: u16, close_message: &str, world: &mut dyn World) {
        self.backoff = None;
        let (gone, stay) = std::mem::take(&mut self.processes)
            .into_iter()
            .partition::<Vec<Process>, _>(|process| process.attachment.env_id == env_id);
        self.processes = stay;
        for mut process in gone {
            let mut kernel = self.kernel(world);
            if process.disconnect(close_message, &mut kernel) {
                self.processes.push(process);
            } else {
                self.pipes.release(process.id);
                self.exited.insert(process.id, ExitStatus { code: 255, is_oom_killed: false });
            }
        }
    }

    /// Sends a signal such as `TERM` to a process, and to its foreground children if it dies.
    pub fn signal(&mut self, id: u32, name: &str, is_pid1: bool) {
        self.backoff.take_if(|_| is_pid1);
        let Some(process) = self.get_mut(id) else { return };
        process.handle_signal(name, is_pid1);
        for child in process.children_to_signal() {
            self.signal(child, name, false);
        }
    }

    /// Sends a signal that must not wait for the end of a backoff.
    pub fn signal_from_outside(&mut self, id: u32, name: &str, is_pid1: bool) {
        self.backoff = None;
        self.signal(id, name, is_pid1);
    }

    /// Ends a process with this status, whatever it is doing.
    pub fn terminate(&mut self, id: u32, status: ExitStatus) {
        self.backoff = None;
        if let Some(process) = self.get_mut(id) {
            process.exit_status = Some(status);
        }
    }

    /// Removes all processes of an environment immediately.
    pub fn clear(&mut self, env_id: u16) {
        let gone = |process: &Process| process.attachment.env_id == env_id;
        for process in self.processes.iter().filter(|process| gone(process)) {
            self.pipes.release(process.id);
        }
        self.processes.retain(|process| !gone(process));
    }

    /// Removes the processes attached to a closed channel.
    pub fn hang_up(&mut self, channel: u32) {
        let gone = |process: &Process| process.attachment.channel == channel;
        for process in self.processes.iter().filter(|process| gone(process)) {
            self.pipes.release(process.id);
        }
        self.processes.retain(|process| !gone(process));
    }

    fn get(&self, id: u32) -> Option<&Process> {
        self.processes.iter().find(|process| process.id == id)
    }

    fn get_mut(&mut self, id: u32) -> Option<&mut Process> {
        self.processes.iter_mut().find(|process| process.id == id)
    }

    fn kernel<'a>(&'a mut self, world: &'a mut dyn World) -> Kernel<'a> {
        Kernel {
            world,
            pipes: &mut self.pipes,
            exited: &mut self.exited,
            last_pid: &mut self.last_pid,
            free_slots: PROCESSES_MAX.saturating_sub(self.processes.len()),
            spawned: Vec::new(),
            signals: Vec::new(),
            bytes: 0,
            budget: Budget::default(),
        }
    }
}
