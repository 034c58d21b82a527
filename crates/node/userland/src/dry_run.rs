//! Finds out what a command would do, by running it among programs that do nothing.
//!
//! The shell is the real one, so the spelling of a loop, a function or a variable makes no
//! difference. A program that is started again gives the opposite result, which ends a loop that
//! waits for it.

use std::cell::Cell;

use orrery_api::Str;
use orrery_sim::{Printout, Time};

use crate::files::{Entry, FileKind, Files, FsError};
use crate::shell::{DEV_TCP, Dialect, Shell};
use crate::{Attachment, Input, Machine, ProcessEnv, ProgramState, Stream, World};

/// What a program prints, and the value to give a variable that is not known.
pub const UNKNOWN: &str = "$";
/// The number of commands after which a run is cut off.
const COMMANDS_MAX: usize = 200;
/// The programs that really run, because they only compute or start another one.
const REAL: [&str; 8] = ["echo", "env", "expr", "false", "printf", "seq", "timeout", "true"];

/// What a command has done.
#[derive(Clone, Default, Debug)]
pub struct DryRun {
    /// Each builtin and program with its arguments, in order.
    pub commands: Vec<Vec<Str>>,
    /// Those of them that are no builtins, by their first words.
    pub started: Vec<Str>,
    /// The paths that the shell itself has read or written.
    pub paths: Vec<Str>,
    pub has_read_unset_variable: bool,
    /// Whether it would have gone on.
    pub is_cut_off: bool,
}

/// The surroundings of a dry run.
#[derive(Clone, Copy)]
pub struct Stage<'a> {
    pub variables: &'a [(Str, Str)],
    /// The names and texts of files, each of which is found in any directory.
    pub files: &'a [(&'a str, &'a str)],
    /// Whether a program succeeds when it is first started.
    pub succeeds: bool,
}

impl Stage<'_> {
    pub fn run(self, argv: &[Str]) -> DryRun {
        let mut shell = Shell { dialect: Dialect::Bash, cwd: "/".into(), ..Shell::default() };
        for (name, value) in self.variables {
            shell.set(name, value);
            shell.export(name);
        }
        let run = DryRun { commands: vec![argv.to_vec()], ..DryRun::default() };
        let env = ProcessEnv { flavour: crate::Flavour::Busybox, ..ProcessEnv::default() };
        let mut world = Stubs { stage: self, env, run, paths: Cell::default() };
        let mut machine = Machine::default();
        let id = machine.start(Attachment::default(), shell, argv, &Input::Null);
        machine.run(&mut world);
        let is_cut_off = machine.is_alive(id) || world.is_out_of_memory();
        DryRun { paths: world.paths.take(), is_cut_off, ..world.run }
    }

    fn file(&self, path: &str) -> Option<&str> {
        let name = path.rsplit('/').next()?;
        self.files.iter().find(|(it, _)| *it == name).map(|(_, text)| *text)
    }
}

struct Stubs<'a> {
    stage: Stage<'a>,
    env: ProcessEnv,
    run: DryRun,
    /// A cell, because reading a file takes `&self`.
    paths: Cell<Vec<Str>>,
}

impl Stubs<'_> {
    fn touch(&self, path: &str) -> Result<(), FsError> {
        let mut paths = self.paths.take();
        if paths.len() < COMMANDS_MAX && paths.iter().all(|it| it != path) {
            paths.push(path.into());
        }
        self.paths.set(paths);
        Ok(())
    }
}

impl Files for Stubs<'_> {
    fn stat(&self, path: &str) -> Result<Entry, FsError> {
        self.touch(path)?;
        let last = self.run.commands.last().map_or("", |it| &it[0]);
        match self.stage.file(path) {
            Some(text) => Ok(Entry::text(text).with_mode(0o777)),
            None if last == "cd" => Ok(Entry::dir()),
            // A program that is called by its path is left to `start`.
            None if last.contains('/') && path.ends_with(last.trim_start_matches('.')) => {
                Err(FsError::NotFound)
            }
            None => Ok(Entry::text("").with_mode(0o777)),
        }
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError> {
        self.touch(path).map(|()| Vec::new())
    }

    fn write(&mut self, path: &str, _: FileKind) -> Result<(), FsError> {
        self.touch(path)
    }

    fn create_dir(&mut self, path: &str) -> Result<(), FsError> {
        self.touch(path)
    }

    fn remove(&mut self, path: &str) -> Result<(), FsError> {
        self.touch(path)
    }

    fn set_mode(&mut self, path: &str, _: u16) -> Result<(), FsError> {
        self.touch(path)
    }

    fn set_owner(&mut self, path: &str, _: u32, _: u32) -> Result<(), FsError> {
        self.touch(path)
    }

    fn version(&self) -> u64 {
        self.run.commands.len() as u64
    }
}

impl World for Stubs<'_> {
    fn now(&self) -> Time {
        Time::default()
    }

    fn process_env(&self) -> &ProcessEnv {
        &self.env
    }

    fn enter(&mut self, _: Attachment) {}

    fn print(&mut self, _: Stream, _: &str) {}

    fn on_command(&mut self, argv: &[Str]) {
        self.run.commands.push(argv.to_vec());
    }

    fn on_unset_variable(&mut self) {
        self.run.has_read_unset_variable = true;
    }

    fn has_program(&self, _: &str) -> bool {
        true
    }

    fn overrides_program(&self, program: &str) -> bool {
        !REAL.contains(&program)
    }

    fn start(&mut self, _: u32, argv: &[Str], _: Option<&str>, _: &Shell) -> ProgramState {
        // The shell has not seen what `exec` or `timeout` starts.
        if self.run.commands.last().is_none_or(|it| it != argv) {
            self.on_command(argv);
        }
        self.run.started.push(argv[0].clone());
        if self.stage.file(&argv[0]).is_some() {
            return ProgramState::Exec([&["bash".into()], argv].concat());
        }
        let starts = self.run.commands.iter().filter(|it| *it == argv).count();
        let succeeds = argv[0] == "sleep" || self.stage.succeeds == (starts % 2 == 1);
        let line = if argv[0] == DEV_TCP && succeeds { "() open" } else { UNKNOWN };
        let output = vec![(Stream::Out, Printout::from(line) + "\n")];
        ProgramState::Exited { output, code: i32::from(!succeeds) }
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        Vec::new()
    }

    fn is_out_of_memory(&self) -> bool {
        self.run.commands.len() >= COMMANDS_MAX
    }

    fn disk_usage(&self, _: &str) -> (Str, u64, u64, Str) {
        Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(script: &str, succeeds: bool) -> DryRun {
        let variables = &[("HOST".into(), "db".into())];
        let stage = Stage { variables, files: &[("up.sh", "nc -z $1 80")], succeeds };
        stage.run(&["bash".into(), "-c".into(), script.into()])
    }

    fn lines(run: &DryRun) -> Vec<String> {
        run.commands[1..].iter().map(|it| it.join(" ")).collect()
    }

    #[test]
    fn every_spelling_of_a_wait_shows_its_program_and_what_follows() {
        for script in [
            "until nc -z $HOST 80; do sleep 2; done; exec app",
            "while ! nc -z db 80; do sleep 2; done; app",
            "up() { nc -z \"$1\" 80; }; while :; do up db && break; sleep 2; done; app",
            "for i in $(seq 30); do timeout 1 nc -z db 80 && break; sleep 2; done; app",
            "cd /app; until ./bin/up.sh db; do sleep 2; done; app",
            "until up.sh db; do sleep 2; done; app",
        ] {
            let lines = lines(&run(script, false));
            let count = |line: &str| lines.iter().filter(|it| *it == line).count();
            assert_eq!(["nc -z db 80", "sleep 2", "app"].map(count), [2, 1, 1], "{lines:?}");
        }
    }

    #[test]
    fn it_says_what_the_result_depends_on() {
        assert_eq!(run("echo 1 > /sys/a", true).paths, ["/sys/a"]);
        assert!(run("echo $HOST >&2; exit 1", true).paths.is_empty());
        assert!(run("echo $OTHER", true).has_read_unset_variable);
        assert!(!run("echo $HOST", true).has_read_unset_variable);
        assert!(lines(&run("echo > /dev/tcp/db/80", true)).contains(&"/dev/tcp/ db 80".into()));
    }

    #[test]
    fn an_endless_script_is_cut_off() {
        assert!(run("while true; do sleep 5; done", true).is_cut_off);
        assert!(!run("sleep infinity", true).is_cut_off);
    }
}
