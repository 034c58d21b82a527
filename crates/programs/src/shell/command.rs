//! Simple command execution: redirections, command search and program startup.
//!
//! Models POSIX sh (2.9.1): functions, builtins, installed programs and scripts.

use std::sync::Arc;

use super::expand::{Expander, Pause, Ready, Target};
use super::lex::is_name;
use super::state::{Shell, Var};
use super::tree::{Dialect, Node, Script};
use super::work::Work;
use crate::files::{Fault, Kind, whole};
use crate::glob;
use crate::machine::Sink;
use crate::process::{Job, Kernel, Process};
use crate::tools::{find_tool, words_of};
use crate::{Flavour, Start, Stream, World};
use orrery_api::Str;
use orrery_sim::Duration;

/// Utilities that are built into the shell, so they work even when not installed.
const OWN: [&str; 8] = ["[", "[[", "echo", "false", "printf", "pwd", "test", "true"];
/// Directories that contain the installed programs.
const FOLDERS: [&str; 6] =
    ["/bin", "/sbin", "/usr/bin", "/usr/local/bin", "/usr/local/sbin", "/usr/sbin"];

/// The result of expanding the words of a node.
pub enum Reply {
    Command(Ready),
    /// The values of a `for` loop.
    Values(Arc<[Str]>),
    /// The script to run, if any, and its redirections.
    Body(Option<Script>, Vec<Target>),
    Sum(i64),
}

impl Process {
    /// Expands the words of a node. `results` holds the output of the command substitutions run so
    /// far.
    pub fn ready(
        &mut self,
        script: &Script,
        results: &[Str],
        world: &dyn World,
    ) -> Result<Reply, Pause> {
        let mut expander = Expander { shell: &mut self.shell, files: world, results, used: 0 };
        match &**script {
            Node::Simple(words, redirects, _) => {
                expander.simple(words, redirects).map(Reply::Command)
            }
            Node::For(_, Some(words), _) => {
                expander.words(words).map(|words| Reply::Values(words.into()))
            }
            Node::For(..) => Ok(Reply::Values(expander.shell.args.clone())),
            Node::Redirected(inner, redirects) => {
                Ok(Reply::Body(Some(inner.clone()), expander.targets(redirects)?))
            }
            Node::Sum(sum) => expander.sum(sum).map(Reply::Sum),
            Node::Case(word, arms) => {
                let text = expander.one(word)?;
                for (patterns, body) in arms {
                    for pattern in patterns {
                        if glob::matches_text(&expander.pattern(pattern)?, &text) {
                            return Ok(Reply::Body(Some(body.clone()), Vec::new()));
                        }
                    }
                }
                Ok(Reply::Body(None, Vec::new()))
            }
            _ => Ok(Reply::Body(None, Vec::new())),
        }
    }

    /// Starts executing an expanded node. `before` is the shell state before expansion, and
    /// `has_substituted` is whether a command substitution ran.
    pub fn go(
        &mut self,
        script: &Script,
        reply: Reply,
        (before, has_caught): (&Shell, bool),
        kernel: &mut Kernel<'_>,
    ) {
        match reply {
            Reply::Command(ready) => self.command(ready, before, has_caught, kernel),
            Reply::Values(words) => {
                self.shell.code = 0;
                self.work.push(Work::Each(script.clone(), words, 0));
            }
            Reply::Sum(sum) => self.shell.code = i32::from(sum == 0),
            Reply::Body(body, targets) => {
                let io = self.io.clone();
                if !self.redirect(&targets, kernel) {
                    return;
                }
                if !targets.is_empty() {
                    self.work.push(Work::Give(io));
                }
                match body {
                    Some(body) => self.begin(&body, kernel),
                    None => self.shell.code = 0,
                }
            }
        }
    }

    fn command(&mut self, ready: Ready, before: &Shell, has_caught: bool, kernel: &mut Kernel<'_>) {
        let Ready { assigned, words, targets } = ready;
        if self.shell.flags.shows {
            let sets = assigned.iter().map(|(name, var)| format!("{name}={} ", var.text));
            let line = format!("+ {}{}\n", sets.collect::<String>(), words.join(" "));
            self.print(kernel, Stream::Err, &line);
        }
        let io = self.io.clone();
        if !self.redirect(&targets, kernel) {
            return;
        }
        let is_lasting = matches!(&words[..], [name] if name == "exec");
        if self.shell.flags.ends_on_failure && !self.work.iter().any(Work::is_test) {
            self.work.push(Work::Check);
        }
        if !targets.is_empty() && !is_lasting {
            self.work.push(Work::Give(io));
        }
        if words.is_empty() || is_lasting {
            self.shell.code = if has_caught { self.shell.code } else { 0 };
            return;
        }
        if !assigned.is_empty() {
            let old = |(name, _): &(Str, Var)| (name.clone(), before.vars.get(name).cloned());
            self.work.push(Work::Restore(assigned.iter().map(old).collect()));
            assigned.iter().for_each(|(name, _)| self.shell.export(name));
        }
        self.run_words(&words, kernel);
    }

    /// Applies redirections. Prints an error and returns `false` if one fails.
    fn redirect(&mut self, targets: &[Target], kernel: &mut Kernel<'_>) -> bool {
        let mut io = self.io.clone();
        for target in targets {
            let done = match target {
                Target::Same(stream, other) => {
                    let sink = if *other == 2 { io.err.clone() } else { io.out.clone() };
                    *(if *stream == 2 { &mut io.err } else { &mut io.out }) = sink;
                    Ok(())
                }
                Target::To(stream, path, adds) => self.sink(path, *adds, kernel).map(|sink| {
                    *(if *stream == 2 { &mut io.err } else { &mut io.out }) = sink;
                }),
                Target::Both(path, adds) => self.sink(path, *adds, kernel).map(|sink| {
                    (io.out, io.err) = (sink.clone(), sink);
                }),
                Target::Text(text) => {
                    io.input = Some(kernel.pipes.of(text.clone(), self.id));
                    Ok(())
                }
                Target::From(path) => self.source(path, kernel).map(|source| io.input = source),
            };
            if let Err(why) = done {
                self.complain(kernel, &why);
                self.shell.code = if self.shell.dialect == Dialect::Dash { 2 } else { 1 };
                return false;
            }
        }
        self.io = io;
        true
    }

    fn sink(&self, name: &str, adds: bool, kernel: &mut Kernel<'_>) -> Result<Sink, String> {
        match name {
            "/dev/null" => return Ok(Sink::Nothing),
            "/dev/stdout" | "/proc/1/fd/1" | "/proc/self/fd/1" | "/dev/tty" => {
                return Ok(Sink::Out);
            }
            "/dev/stderr" | "/proc/1/fd/2" | "/proc/self/fd/2" => return Ok(Sink::Err),
            _ => {}
        }
        let path = whole(&self.shell.here, name);
        let before = kernel.world.entry(&path);
        let made = match &before {
            Ok(entry) if entry.is_folder() => Err(Fault::IsFolder),
            Ok(entry) if adds => kernel.world.write(&path, entry.kind.clone()),
            _ => kernel.world.write(&path, Kind::Text(Str::default())),
        };
        made.map_err(|fault| match (self.shell.dialect, fault) {
            (Dialect::Ash, Fault::Missing) => format!("can't create {name}: nonexistent directory"),
            (Dialect::Ash, fault) => format!("can't create {name}: {}", fault.text()),
            (Dialect::Dash, Fault::Missing) => {
                format!("cannot create {name}: Directory nonexistent")
            }
            (Dialect::Dash, fault) => format!("cannot create {name}: {}", fault.text()),
            (_, fault) => format!("{name}: {}", fault.text()),
        })?;
        Ok(Sink::File(path.into()))
    }

    fn source(&self, name: &str, kernel: &mut Kernel<'_>) -> Result<Option<u32>, String> {
        if name == "/dev/null" {
            return Ok(None);
        }
        if matches!(name, "/dev/stdin" | "/dev/tty") {
            return Ok(self.io.input);
        }
        let path = whole(&self.shell.here, name);
        let text = match self.shell.read_given(name) {
            Some(text) => Ok(text.clone()),
            None => match kernel.world.entry(&path).map(|entry| entry.kind) {
                Ok(Kind::Text(text)) => Ok(text),
                Ok(Kind::Folder) => Err(Fault::IsFolder),
                Ok(_) => Ok(Str::default()),
                Err(fault) => Err(fault),
            },
        };
        let text = text.map_err(|fault| match (self.shell.dialect, fault) {
            (Dialect::Ash, Fault::Missing) => format!("can't open {name}: no such file"),
            (Dialect::Ash, fault) => format!("can't open {name}: {}", fault.text()),
            (Dialect::Dash, Fault::Missing) => format!("cannot open {name}: No such file"),
            (Dialect::Dash, fault) => format!("cannot open {name}: {}", fault.text()),
            (_, fault) => format!("{name}: {}", fault.text()),
        })?;
        Ok(Some(kernel.pipes.of(text.to_string(), self.id)))
    }

    /// Runs `argv`: expands aliases, then tries functions, builtins and programs.
    pub fn run_words(&mut self, words: &[Str], kernel: &mut Kernel<'_>) {
        /// Maximum number of successive alias expansions.
        const ALIASES_MAX: usize = 8;
        let mut words = words.to_vec();
        for _ in 0..ALIASES_MAX {
            let meant = words.first().and_then(|name| self.shell.aliases.get(name)).map(words_of);
            let Some(meant) = meant.filter(|it| it.first() != words.first()) else { break };
            words.splice(..1, meant);
        }
        let words = &words[..];
        let Some((name, args)) = words.split_first() else { return };
        if let Some(body) = self.shell.functions.get(name).cloned() {
            let before = std::mem::replace(&mut self.shell.args, args.into());
            self.work.push(Work::Leave(before, Vec::new()));
            return self.begin(&body, kernel);
        }
        if !self.builtin(name, args, kernel) {
            self.program(words, kernel);
        }
    }

    /// Runs an installed program or an executable script.
    pub fn program(&mut self, words: &[Str], kernel: &mut Kernel<'_>) {
        let name = &words[0];
        let short = name.rsplit('/').next().unwrap_or_default().to_owned();
        let is_path = name.contains('/');
        let folder = name.rsplit_once('/').map_or("", |(folder, _)| folder);
        let is_there = OWN.contains(&short.as_str()) && !is_path
            || kernel.world.has(&short) && (!is_path || FOLDERS.contains(&folder));
        if is_path && !is_there && self.run_file(words, kernel) {
            return;
        }
        if is_there {
            let has_busybox = kernel.world.place().flavour == Flavour::Busybox;
            if let Some(dialect) = Dialect::of(&short, has_busybox) {
                return self.inner_shell(dialect, words, kernel);
            }
            if self.takes_time(&short, &words[1..], kernel) {
                return;
            }
            // `getent hosts` needs name resolution, which the world implements.
            let asks = short == "getent" && words.get(1).is_some_and(|it| it.contains("hosts"))
                || kernel.world.has_own(&short);
            if find_tool(&short).is_some() && !asks || short == "[[" {
                self.job = Some(Job::Tool(words.into(), None, 0));
                return;
            }
        }
        self.start(words, None, kernel);
    }

    /// Starts a program that the world implements.
    pub fn start(&mut self, words: &[Str], input: Option<&str>, kernel: &mut Kernel<'_>) {
        let mut start = kernel.world.start(self.id, words, input, &self.shell);
        if start == Start::Reads && self.io.input.is_some_and(|id| kernel.pipes.is_typed(id)) {
            start = kernel.world.start_typed(self.id, words, &self.shell);
        }
        match start {
            Start::Reads => self.job = Some(Job::Gathers(words.into(), String::new())),
            Start::Missing => {
                let text = match self.shell.dialect {
                    Dialect::Typed | Dialect::Bash if words[0].contains('/') => {
                        format!("{}: No such file or directory", words[0])
                    }
                    Dialect::Typed | Dialect::Bash => format!("{}: command not found", words[0]),
                    _ => format!("{}: not found", words[0]),
                };
                self.complain(kernel, &text);
                self.shell.code = 127;
            }
            start => self.follow_up(start, kernel),
        }
    }

    /// Sends the next line of stdin to a program that has prompted for one.
    pub fn answer(&mut self, kernel: &mut Kernel<'_>) {
        let line = self.io.input.and_then(|id| kernel.pipes.take_line(id));
        kernel.pipes.pass_end(self.io.input.filter(|_| line.is_none()));
        let start = kernel.world.answer(self.id, line.as_deref());
        self.follow_up(start, kernel);
    }

    /// Applies the program state that the world returned.
    fn follow_up(&mut self, start: Start, kernel: &mut Kernel<'_>) {
        let now = kernel.world.now();
        match start {
            Start::Missing | Start::Reads => self.shell.code = 1,
            Start::Asks(said) => {
                for (stream, text) in said {
                    self.print(kernel, stream, &text);
                }
                self.job = Some(Job::Asks);
            }
            Start::Done { said, code } => {
                for (stream, text) in said {
                    self.print(kernel, stream, &text);
                }
                self.shell.code = code;
            }
            Start::Runs { end: Some((after, code)), .. } => {
                self.job = Some(Job::Until(now + after, code));
            }
            Start::Runs { end: None, on_term } => self.job = Some(Job::Forever(on_term)),
            Start::Starves => self.job = Some(Job::Starves(now + Duration::from_millis(100))),
            Start::Outside => self.job = Some(Job::Outside),
        }
    }

    /// Runs a script file. Returns `false` if the file does not exist.
    fn run_file(&mut self, words: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let path = whole(&self.shell.here, &words[0]);
        let Ok(entry) = kernel.world.entry(&path) else { return false };
        let Kind::Text(text) = &entry.kind else {
            self.complain(kernel, &format!("{}: Permission denied", words[0]));
            self.shell.code = 126;
            return true;
        };
        if entry.mode & 0o111 == 0 {
            self.complain(kernel, &format!("{}: Permission denied", words[0]));
            self.shell.code = 126;
            return true;
        }
        // The shebang line names the interpreter.
        let reader = text.strip_prefix("#!").and_then(|text| text.lines().next()).map(words_of);
        let reader = reader.filter(|words| !words.is_empty()).unwrap_or_else(|| {
            vec![Str::new_static(if self.shell.dialect.is_bash() { "bash" } else { "sh" })]
        });
        self.program(&[&reader[..], words].concat(), kernel);
        true
    }

    /// Runs a nested shell: `sh [-c SCRIPT] [FILE] [ARGUMENT]...`.
    fn inner_shell(&mut self, dialect: Dialect, words: &[Str], kernel: &mut Kernel<'_>) {
        let exported = self.shell.vars.iter().filter(|(_, var)| var.is_exported);
        let mut shell = Shell {
            dialect,
            name: words[0].rsplit('/').next().unwrap_or_default().into(),
            vars: exported.map(|(name, var)| (name.clone(), var.clone())).collect(),
            here: self.shell.here.clone(),
            line: 1,
            id: self.id,
            ..Shell::default()
        };
        let mut args = words[1..].iter();
        let (mut takes_text, mut rest) = (false, Vec::new());
        while let Some(arg) = args.next() {
            let flags = arg.strip_prefix('-').filter(|flags| !flags.starts_with('-'));
            let Some(flags) = flags.filter(|flags| !flags.is_empty()) else {
                if !arg.starts_with("--") {
                    rest.push(arg.clone());
                    break;
                }
                continue;
            };
            takes_text |= flags.contains('c');
            shell.flags.ends_on_failure |= flags.contains('e');
            shell.flags.needs_set |= flags.contains('u');
            shell.flags.shows |= flags.contains('x');
            if flags.ends_with('o') {
                shell.flags.pipes_fail |= args.next().is_some_and(|name| name == "pipefail");
            }
        }
        rest.extend(args.cloned());
        let work = match rest.split_first() {
            Some((text, more)) if takes_text => {
                if let Some((name, more)) = more.split_first() {
                    (shell.name, shell.args) = (name.clone(), more.into());
                }
                Work::source(text.clone())
            }
            Some((name, more)) => {
                let path = whole(&shell.here, name);
                let Ok(Kind::Text(text)) = kernel.world.entry(&path).map(|entry| entry.kind) else {
                    let text = match dialect {
                        Dialect::Ash => format!("can't open '{name}': No such file or directory"),
                        Dialect::Dash => format!("0: cannot open {name}: No such file"),
                        _ => format!("{name}: No such file or directory"),
                    };
                    let line = format!("{}: {text}\n", shell.name);
                    self.print(kernel, Stream::Err, &line);
                    self.shell.code = if dialect == Dialect::Ash { 2 } else { 127 };
                    return;
                };
                (shell.name, shell.args) = (name.clone(), more.into());
                Work::source(text)
            }
            None if takes_text => {
                self.complain(kernel, "-c requires an argument");
                self.shell.code = 2;
                return;
            }
            None => Work::Lines { text: String::new(), has_asked: false },
        };
        let is_alone = self.is_alone();
        let before = std::mem::replace(&mut self.shell, shell);
        if !is_alone {
            self.work.push(Work::Back(before.into()));
        }
        self.work.push(work);
    }
}

/// Splits `NAME=VALUE` if `word` is an assignment.
pub fn sets(word: &str) -> Option<(&str, &str)> {
    word.split_once('=').filter(|(name, _)| is_name(name))
}
