//! Job control: `&`, `jobs`, `fg`, `wait`, `kill`.
//!
//! Models job control in bash.
//!
//! Invariant: at most [`JOBS_MAX`] jobs are tracked.

use super::work::Work;
use crate::Stream;
use crate::process::{Job, Kernel, Process};
use orrery_api::Str;
use orrery_sim::Map;

/// Maximum size of the job table.
const JOBS_MAX: usize = 1000;

#[derive(Clone, PartialEq, Debug)]
pub struct Behind {
    /// The job number, as in `%1`.
    number: u32,
    /// The PID.
    id: u32,
    /// The command line.
    text: Str,
}

impl Process {
    /// Adds a background job and returns its job number.
    pub fn put_behind(&mut self, id: u32, text: Str) -> u32 {
        let number = self.behind.last().map_or(1, |last| last.number + 1);
        self.behind.push(Behind { number, id, text });
        if self.behind.len() > JOBS_MAX {
            self.behind.remove(0);
        }
        number
    }

    /// Prints and removes finished jobs. With `all`, also prints running jobs.
    pub fn tell_of_jobs(&mut self, all: bool, kernel: &mut Kernel<'_>) {
        let (count, mut told) = (self.behind.len(), String::new());
        for (at, job) in std::mem::take(&mut self.behind).into_iter().enumerate() {
            let mark = match count - at {
                1 => '+',
                2 => '-',
                _ => ' ',
            };
            let end = kernel.ended.remove(&job.id).map(|end| end.code);
            let state = match end {
                None => "Running".to_owned(),
                Some(0) => "Done".to_owned(),
                Some(130) => "Interrupt".to_owned(),
                Some(137) => "Killed".to_owned(),
                Some(143) => "Terminated".to_owned(),
                Some(code) => format!("Exit {code}"),
            };
            if all || end.is_some() {
                let sign = if end.is_none() { " &" } else { "" };
                told += &format!("[{}]{mark}  {state:<24}{}{sign}\n", job.number, job.text);
            }
            self.behind.extend(end.is_none().then_some(job));
        }
        self.print(kernel, Stream::Out, &told);
    }

    /// Moves the foreground command to the background, like Ctrl+Z and `bg`. Returns a new process
    /// with PID `id`, unless the command already has its own process.
    pub fn part(&mut self, id: u32, text: Str, kernel: &mut Kernel<'_>) -> Option<Self> {
        if let (Some(Job::Children(ids)), Some(Work::Rest)) = (&self.job, self.work.last())
            && let [id] = ids[..]
        {
            self.job = None;
            self.put_behind(id, text);
            return None;
        }
        let rest = self.work.iter().rposition(Work::is_prompt).map_or(0, |at| at + 1);
        let mut parted = self.clone();
        (parted.id, parted.command, parted.behind) = (id, text.clone(), Vec::new());
        parted.work.drain(..rest);
        parted.shell.traps = Map::new();
        parted.io.input = parted.io.input.filter(|id| !kernel.pipes.is_typed(*id));
        kernel.pipes.share(self.id, id);
        self.job = None;
        self.unwind(Work::is_prompt, kernel);
        self.put_behind(id, text);
        Some(parted)
    }

    /// Brings a background job to the foreground. Returns its command line.
    pub fn resume(&mut self, id: u32) -> Option<Str> {
        let at = self.behind.iter().position(|job| job.id == id)?;
        self.job = Some(Job::Children(vec![id]));
        Some(self.behind.remove(at).text)
    }

    /// Resolves a job spec such as `%1`, or a PID, to a PID.
    fn meant(&self, name: &str) -> Option<u32> {
        let Some(number) = name.strip_prefix('%') else { return name.parse().ok() };
        let mut jobs = self.behind.iter().rev();
        jobs.find(|job| matches!(number, "" | "%" | "+") || job.number.to_string() == number)
            .map(|job| job.id)
    }

    /// Implements `wait [JOB]...`.
    pub fn wait_for_jobs(&mut self, args: &[Str]) {
        let ids: Vec<u32> = match args.is_empty() {
            true => self.behind.iter().map(|job| job.id).collect(),
            false => args.iter().filter_map(|arg| self.meant(arg)).collect(),
        };
        self.behind.retain(|job| !ids.contains(&job.id));
        self.job = Some(Job::Waits(ids));
    }

    /// Implements `fg [JOB]`.
    pub fn bring_back(&mut self, name: Option<&str>, kernel: &mut Kernel<'_>) {
        let name = name.unwrap_or("%+");
        match self.meant(name).and_then(|id| self.resume(id)) {
            Some(text) => self.print(kernel, Stream::Out, &format!("{text}\n")),
            None => {
                let name = if name == "%+" { "current" } else { name };
                self.complain(kernel, &format!("fg: {name}: no such job"));
                self.shell.code = 1;
            }
        }
    }

    /// Implements `kill [-SIGNAL] JOB...`.
    pub fn kill(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> i32 {
        let (mut signal, mut code) = (Str::new_static("TERM"), 0);
        let mut rest = args.iter();
        while let Some(arg) = rest.next() {
            if let Some(name) = arg.strip_prefix('-') {
                let name = if name == "s" { rest.next().map_or("", Str::as_str) } else { name };
                signal = match name.trim_start_matches("SIG") {
                    "0" => "0",
                    "1" => "HUP",
                    "2" => "INT",
                    "3" => "QUIT",
                    "9" => "KILL",
                    "15" => "TERM",
                    name => name,
                }
                .into();
                continue;
            }
            let found =
                self.meant(arg).filter(|id| *id <= *kernel.last && !kernel.ended.contains_key(id));
            match found {
                Some(_) if signal == "0" => {}
                Some(id) => kernel.signals.push((id, signal.clone())),
                None => {
                    let text = match arg.starts_with('%') {
                        true => format!("kill: {arg}: no such job"),
                        false => format!("kill: ({arg}) - No such process"),
                    };
                    self.complain(kernel, &text);
                    code = 1;
                }
            }
        }
        code
    }
}
