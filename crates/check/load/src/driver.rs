//! A cluster with the log of its commands, and without a history: nobody reads that of a run.
//!
//! Invariant: the script of a driver replays to the same cluster.

use std::sync::Arc;
use std::time::Duration;

use orrery_api::{Object, Resource, Status, Value};
use orrery_bundle::escape;
use orrery_cluster::{Cluster, Command, Config, Moment, Session};
use orrery_diagnosis::Context;
use orrery_diagnosis::applied::apply_line;
use orrery_lang::Lang;
use orrery_manifest::to_yaml;
use orrery_terminal::results::{Effect, Failure, Write};
use orrery_terminal::{Stream, Text};

/// The longest time that anything is waited for.
pub const PATIENCE: Duration = Duration::from_secs(600);
/// The interval at which the cluster is looked at.
pub const TICK: Duration = Duration::from_millis(250);

/// The size from which an object may not fit into the annotation of a client-side apply.
const CLIENT_SIDE_MAX: usize = 200_000;
/// The size from which further objects go into another file, as kubectl reads at most 3 MiB.
const FILE_MAX: usize = 1 << 20;

/// A clone is a checkpoint.
#[derive(Clone)]
pub struct Driver {
    pub cluster: Cluster,
    log: Vec<(Moment, Arc<Command>)>,
}

impl Driver {
    pub fn new(config: Config) -> Self {
        Self { cluster: Cluster::new(config, &mut ()), log: Vec::new() }
    }

    pub fn execute(&mut self, command: Command) {
        let command = Arc::new(command);
        self.log.push((self.cluster.moment(), command.clone()));
        self.cluster.execute(&command, &mut ());
    }

    pub fn wait(&mut self, length: Duration) {
        self.cluster.run_until(self.cluster.now() + length, u64::MAX, &mut ());
    }

    /// Waits until a condition holds, for at most `limit`. Returns whether it does.
    pub fn wait_until(&mut self, limit: Duration, holds: impl Fn(&Self) -> bool) -> bool {
        let end = self.cluster.now() + limit;
        while !holds(self) {
            if self.cluster.now() >= end {
                return false;
            }
            self.wait(TICK);
        }
        true
    }

    /// Enters a command line without waiting for it.
    pub fn type_line(&mut self, line: String) {
        self.execute(Command::Type { line });
    }

    /// Returns the output of the last command line, as an error if it failed; `None` while it runs.
    pub fn result(&self) -> Option<Result<String, String>> {
        let screen = self.cluster.terminal().screen();
        let number = screen.commands_end().checked_sub(1)?;
        let (_, code) = screen.command(number)?.ended?;
        Some(if code == 0 { Ok(self.output()) } else { Err(self.output()) })
    }

    /// Returns the errors of kubectl and Helm in the last command line.
    pub fn failures(&self) -> &[Failure] {
        self.cluster.terminal().latest().last_run().map_or(&[], |run| run.results.failures())
    }

    /// Returns the writes of the last command line that the server has refused.
    pub fn refused_writes(&self) -> impl DoubleEndedIterator<Item = (&Write, &Status)> {
        let run = self.cluster.terminal().latest().last_run();
        run.into_iter().flat_map(|it| it.results.writes()).filter_map(|it| match &it.effect {
            Effect::Refused(status) => Some((it, &**status)),
            _ => None,
        })
    }

    /// Returns what the last command line has printed so far, without the terminal's hints.
    pub fn lines(&self) -> impl Iterator<Item = &Text> {
        let terminal = self.cluster.terminal();
        let last = terminal.screen().commands_end().saturating_sub(1);
        let printed = terminal.screen().lines().filter(move |(at, line)| {
            line.command == last && line.stream != Stream::Typed && terminal.hint_at(*at).is_none()
        });
        printed.map(|(_, line)| &line.text)
    }

    pub fn output(&self) -> String {
        self.lines().flat_map(|line| [line.as_str(), "\n"]).collect()
    }

    /// Runs a command line to its end.
    pub fn run(&mut self, line: String) -> Result<String, String> {
        self.type_line(line);
        if !self.wait_until(PATIENCE, |it| !it.cluster.terminal().busy()) {
            self.execute(Command::Interrupt);
        }
        self.result().unwrap_or_else(|| Err(self.output()))
    }

    /// Writes objects to a file and applies it, with `flags`.
    pub fn apply(&mut self, file: &str, objects: &[Value], flags: &str) -> Result<String, String> {
        let is_large = |it: &Value| it.to_json().len() > CLIENT_SIDE_MAX;
        let mut output = String::new();
        let mut rest = objects.iter().peekable();
        while let Some(first) = rest.next() {
            let is_alone = is_large(first);
            let mut text = to_yaml(first);
            while let Some(next) =
                rest.next_if(|it| !is_alone && text.len() < FILE_MAX && !is_large(it))
            {
                text.extend(["---\n", &to_yaml(next)]);
            }
            self.execute(Command::Write { name: file.to_owned(), text });
            let side = if is_alone { " --server-side" } else { "" };
            output += &self.run(apply_line(file) + flags + side)?;
        }
        Ok(output)
    }

    pub fn context(&self, lang: Lang) -> Context<'_> {
        Context { cluster: &self.cluster, session: None, lang, is_brief: false }
    }

    /// Returns the objects of a resource in a namespace.
    pub fn list<'a>(
        &'a self,
        resource: Resource,
        namespace: &'a str,
    ) -> impl Iterator<Item = &'a Object> {
        self.cluster.collection(resource).into_iter().flat_map(move |it| it.in_namespace(namespace))
    }

    /// Returns the script of everything so far. It opens at `moment`, with a failure selected.
    pub fn script(&self, moment: Moment, failure: Option<u64>) -> String {
        let config = self.cluster.config();
        let mut session = Session::new(Config::clone(config));
        for (at, command) in &self.log {
            session.note(*at, Some(Command::clone(command)));
        }
        session.note(self.cluster.moment(), None);
        let time = escape::time(moment.time.since(config.start).as_micros() as u64);
        let mut script =
            orrery_scenario::write_header(config) + &orrery_scenario::write_log(&session);
        script += &format!("here 0 {time}#{}\n", moment.position);
        script.extend(failure.map(|number| format!("select failure {number}\n")));
        script
    }
}
