//! Job control: `&`, `jobs`, `fg`, `wait`, `kill`.
//!
//! Models job control in bash.
//!
//! Invariant: at most [`JOBS_MAX`] jobs are tracked.

use super::work::Work;
use crate::Stream;
use crate::process::signal::{SIGNALS, signal_name, stops};
use crate::process::{Kernel, Process, Task};
use orrery_api::Str;
use orrery_sim::{Map, wrap};

/// Maximum size of the job table. Beyond it, the oldest finished job is forgotten.
const JOBS_MAX: usize = 1000;

#[derive(Clone, PartialEq, Debug)]
pub struct BackgroundJob {
    /// The job number, as in `%1`.
    number: u32,
    /// The PID.
    id: u32,
    /// The command line.
    text: Str,
    is_stopped: bool,
}

impl Process {
    /// Adds a background job and returns its job number.
    pub(crate) fn add_job(&mut self, id: u32, text: Str, kernel: &Kernel<'_>) -> u32 {
        let number = self.background_jobs.last().map_or(1, |last| last.number + 1);
        self.background_jobs.push(BackgroundJob { number, id, text, is_stopped: false });
        if self.background_jobs.len() > JOBS_MAX {
            let has_ended = |job: &BackgroundJob| kernel.exited.contains_key(&job.id);
            let oldest = self.background_jobs.iter().position(has_ended);
            self.background_jobs.remove(oldest.unwrap_or(0));
        }
        number
    }

    /// Prints and removes finished jobs. With `all`, also prints running jobs.
    pub(crate) fn report_jobs(&mut self, all: bool, kernel: &mut Kernel<'_>) {
        let count = self.background_jobs.len();
        let mut output = String::new();
        for (at, job) in std::mem::take(&mut self.background_jobs).into_iter().enumerate() {
            let mark = match count - at {
                1 => '+',
                2 => '-',
                _ => ' ',
            };
            let exit_code = kernel.exited.remove(&job.id).map(|exit_code| exit_code.code);
            let state = match exit_code {
                None if job.is_stopped => "Stopped".to_owned(),
                None => "Running".to_owned(),
                Some(0) => "Done".to_owned(),
                Some(130) => "Interrupt".to_owned(),
                Some(137) => "Killed".to_owned(),
                Some(143) => "Terminated".to_owned(),
                Some(code) => format!("Exit {code}"),
            };
            if all || exit_code.is_some() {
                let sign = if state == "Running" { " &" } else { "" };
                output += &format!("[{}]{mark}  {state:<24}{}{sign}\n", job.number, job.text);
            }
            self.background_jobs.extend(exit_code.is_none().then_some(job));
        }
        self.print(kernel, Stream::Out, &output);
    }

    /// Moves the foreground command to the background, like Ctrl+Z and `bg`. Returns a new process
    /// with PID `id`, unless the command already has its own process.
    pub(crate) fn detach_foreground(
        &mut self,
        id: u32,
        text: Str,
        kernel: &mut Kernel<'_>,
    ) -> Option<Self> {
        if let (Some(Task::WaitChildren(ids)), Some(Work::AwaitScript)) =
            (&self.task, self.work.last())
            && let [id] = ids[..]
        {
            self.task = None;
            self.add_job(id, text, kernel);
            return None;
        }
        let rest = self.work.iter().rposition(Work::is_prompt).map_or(0, |at| at + 1);
        let mut detached = self.clone();
        (detached.id, detached.command, detached.background_jobs) = (id, text.clone(), Vec::new());
        detached.work.drain(..rest);
        detached.shell.traps = Map::new();
        detached.io.input = detached.io.input.filter(|id| !kernel.pipes.is_interactive(*id));
        kernel.pipes.inherit_readers(self.id, id);
        self.task = None;
        self.unwind(Work::is_prompt, kernel);
        self.add_job(id, text, kernel);
        Some(detached)
    }

    /// Brings a background job to the foreground. Returns its command line.
    pub(crate) fn resume_job(&mut self, id: u32) -> Option<Str> {
        let at = self.background_jobs.iter().position(|job| job.id == id)?;
        self.task = Some(Task::WaitChildren(vec![id]));
        Some(self.background_jobs.remove(at).text)
    }

    /// Resolves a job spec such as `%1`, or a PID, to the ID of a process. That is 0 for a PID
    /// from before the machine's first process.
    fn resolve_job_spec(&self, name: &str) -> Option<u32> {
        let Some(number) = name.strip_prefix('%') else {
            let pid: u32 = name.parse().ok()?;
            return u32::try_from((i64::from(pid) - self.shell.pid_offset).max(0)).ok();
        };
        let mut jobs = self.background_jobs.iter().rev();
        jobs.find(|job| matches!(number, "" | "%" | "+") || job.number.to_string() == number)
            .map(|job| job.id)
    }

    /// Implements `wait [JOB]...`.
    pub(crate) fn wait_for_jobs(&mut self, args: &[&str]) {
        let ids: Vec<u32> = match args.is_empty() {
            true => self.background_jobs.iter().map(|job| job.id).collect(),
            false => args.iter().filter_map(|arg| self.resolve_job_spec(arg)).collect(),
        };
        self.background_jobs.retain(|job| !ids.contains(&job.id));
        self.task = Some(Task::WaitJobs(ids));
    }

    /// Implements `fg [JOB]`.
    pub(crate) fn fg(&mut self, name: Option<&str>, kernel: &mut Kernel<'_>) {
        self.bg(name, kernel);
        let name = name.unwrap_or("%+");
        match self.resolve_job_spec(name).and_then(|id| self.resume_job(id)) {
            Some(text) => self.print(kernel, Stream::Out, &format!("{text}\n")),
            None => {
                let name = if name == "%+" { "current" } else { name };
                self.print_error(kernel, format!("fg: {name}: no such job"));
                self.shell.code = 1;
            }
        }
    }

    /// Implements `bg [JOB]`.
    pub(crate) fn bg(&mut self, name: Option<&str>, kernel: &mut Kernel<'_>) {
        if let Some(id) = self.resolve_job_spec(name.unwrap_or("%+")) {
            self.send_signal(id, "CONT", kernel);
        }
    }

    /// Implements `jobs -p`.
    pub(crate) fn print_job_pids(&mut self, kernel: &mut Kernel<'_>) {
        let pids = self.background_jobs.iter().map(|job| self.shell.pid_of(job.id));
        let text: String = pids.map(|pid| format!("{pid}\n")).collect();
        self.print(kernel, Stream::Out, &text);
    }

    fn send_signal(&mut self, id: u32, signal: &str, kernel: &mut Kernel<'_>) {
        for job in self.background_jobs.iter_mut().filter(|job| job.id == id) {
            job.is_stopped = stops(signal) || job.is_stopped && signal != "CONT";
        }
        kernel.signals.push((id, signal.into()));
    }

    /// Implements `kill [-SIGNAL] JOB...` and `kill -l`, and sets the exit code.
    pub(crate) fn kill(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let (given, targets) = match args {
            [flag, rest @ ..] if flag == "-l" => {
                self.shell.code = self.list_signals(rest.first(), kernel);
                return;
            }
            [flag, name, rest @ ..] if flag == "-s" || flag == "-n" => (name.as_str(), rest),
            [flag, rest @ ..] if flag.starts_with('-') => (&flag[1..], rest),
            _ => ("TERM", args),
        };
        let Some(signal) = signal_name(given) else {
            self.print_error(kernel, format!("kill: {given}: invalid signal specification"));
            self.shell.code = 1;
            return;
        };
        self.shell.code = 0;
        let mut foreign = Vec::new();
        for arg in targets {
            let found = self
                .resolve_job_spec(arg)
                .filter(|id| *id <= *kernel.last_pid && !kernel.exited.contains_key(id));
            if found.is_none() && !arg.starts_with('%') && kernel.world.has_other_processes() {
                foreign.push(arg.clone());
                continue;
            }
            let text = match found.map(|id| (id, kernel.world.signal_error(id))) {
                Some((id, None)) => {
                    if signal != "EXIT" {
                        self.send_signal(id, signal, kernel);
                    }
                    continue;
                }
                Some((_, Some(error))) => wrap!(error, "kill: ({arg}) - {error}"),
                None if arg.starts_with('%') => format!("kill: {arg}: no such job").into(),
                None => format!("kill: ({arg}) - No such process").into(),
            };
            self.print_error(kernel, &text);
            self.shell.code = 1;
        }
        if !foreign.is_empty() {
            let command = ["kill", signal].map(Str::from).into_iter().chain(foreign);
            self.state(&command.collect::<Vec<_>>(), None, kernel);
        }
    }

    /// Prints the signal that caused an exit code, or all signals.
    fn list_signals(&mut self, code: Option<&Str>, kernel: &mut Kernel<'_>) -> i32 {
        let number = code.and_then(|code| code.parse::<usize>().ok());
        let text: String = match number.and_then(|number| SIGNALS.split(' ').nth(number % 128)) {
            Some(name) => format!("{name}\n"),
            None => (SIGNALS.split(' ').enumerate().skip(1))
                .map(|(number, name)| format!("{number:>2}) SIG{name}\n"))
                .collect(),
        };
        self.print(kernel, Stream::Out, &text);
        0
    }
}
