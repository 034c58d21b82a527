//! Simple command execution: redirections, command search and program startup.
//!
//! Models POSIX sh (2.9.1): functions, builtins, installed programs and scripts.

mod streams;

use std::sync::Arc;

use super::ast::{Dialect, Node, Script};
use super::expand::{ExpandError, ExpandedCommand, Expander, RedirectTarget};
use super::lex::is_name;
use super::path_search::BIN_DIRS;
use super::state::{Shell, Var};
use super::work::Work;
use crate::files::{FileKind, absolute_path};
use crate::glob;
use crate::process::{Kernel, Process, Task};
use crate::tools::{find_tool, options, split_args};
use crate::{BYTES_MAX, Flavour, ProgramState, Stream};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Duration, wrap};

/// Utilities that are built into the shell, so they work even when not installed.
const BUILTIN_TOOLS: [&str; 8] = ["[", "[[", "echo", "false", "printf", "pwd", "test", "true"];
/// The characters that a word must quote.
const SPECIAL: &str = " \t\n!\"#$&'()*,;<>?[\\]^`{|}~";

/// The result of expanding the words of a node.
pub(crate) enum Expansion {
    Command(ExpandedCommand),
    /// The values of a `for` loop.
    Values(Arc<[Str]>),
    /// The script to run, if any, and its redirections.
    Body(Option<Script>, Vec<RedirectTarget>),
    Arithmetic(i64),
}

impl Process {
    /// Expands the words of a node. `results` holds the output of the command substitutions run so
    /// far.
    pub(crate) fn expand_node(
        &mut self,
        script: &Script,
        results: &[Str],
        kernel: &mut Kernel<'_>,
    ) -> Result<Expansion, ExpandError> {
        let shell = &mut self.shell;
        let files = &*kernel.world;
        let now = files.now();
        let env = files.process_env();
        let mut expander =
            Expander { shell, files, now, env, results, used: 0, bytes: 0, has_read_unset: false };
        let expansion = Self::expand_with(&mut expander, script);
        let Expander { bytes, has_read_unset, .. } = expander;
        self.shell.start_clock(now);
        if has_read_unset {
            kernel.world.on_unset_variable();
        }
        kernel.bytes = kernel.bytes.saturating_add(bytes);
        // A recursive function keeps what each of its levels has expanded.
        let height = self.work.len();
        let levels = &mut self.expanded_bytes;
        while levels.pop_if(|(at, _)| *at > height).is_some() {}
        let sibling = levels.pop_if(|(at, _)| *at == height).map_or(0, |(_, bytes)| bytes);
        let total = levels.last().map_or(0, |(_, bytes)| *bytes).saturating_add(bytes);
        levels.push((height, total.max(sibling)));
        if total > 4 * BYTES_MAX { Err(Exceeded::Bytes.into()) } else { expansion }
    }

    fn expand_with(expander: &mut Expander<'_>, script: &Script) -> Result<Expansion, ExpandError> {
        match &**script {
            Node::Simple(words, redirects, _) => {
                expander.simple(words, redirects).map(Expansion::Command)
            }
            Node::For(_, Some(words), _) => {
                expander.words(words).map(|words| Expansion::Values(words.into()))
            }
            Node::For(..) => Ok(Expansion::Values(expander.shell.args.clone())),
            Node::Redirected(inner, redirects) => {
                Ok(Expansion::Body(Some(inner.clone()), expander.targets(redirects)?))
            }
            Node::Arithmetic(value) => expander.arithmetic(value).map(Expansion::Arithmetic),
            Node::Case(word, arms) => {
                let text = expander.expand_single(word)?;
                for (patterns, body) in arms {
                    for pattern in patterns {
                        if glob::matches_text(&expander.pattern(pattern)?, &text) {
                            return Ok(Expansion::Body(Some(body.clone()), Vec::new()));
                        }
                    }
                }
                Ok(Expansion::Body(None, Vec::new()))
            }
            _ => Ok(Expansion::Body(None, Vec::new())),
        }
    }

    /// Starts executing an expanded node. `before` is the shell state before expansion, and
    /// `has_substituted` is whether a command substitution ran.
    pub(crate) fn execute(
        &mut self,
        script: &Script,
        expansion: Expansion,
        (before, has_substituted): (&Shell, bool),
        kernel: &mut Kernel<'_>,
    ) {
        match expansion {
            Expansion::Command(expanded) => {
                self.run_simple(expanded, before, has_substituted, kernel)
            }
            Expansion::Values(values) => {
                self.shell.code = 0;
                self.work.push(Work::ForEach(script.clone(), values, 0));
            }
            Expansion::Arithmetic(value) => self.shell.code = i32::from(value == 0),
            Expansion::Body(body, targets) => {
                let io = self.io.clone();
                if !self.redirect(&targets, kernel) {
                    return;
                }
                if !targets.is_empty() {
                    self.work.push(Work::RestoreIo(io));
                }
                match body {
                    Some(body) => self.begin(&body, kernel),
                    None => self.shell.code = 0,
                }
            }
        }
    }

    fn run_simple(
        &mut self,
        expanded: ExpandedCommand,
        before: &Shell,
        has_substituted: bool,
        kernel: &mut Kernel<'_>,
    ) {
        let ExpandedCommand { assignments: assigned, argv, targets } = expanded;
        if self.shell.options.xtrace {
            let assignments = assigned.iter().map(|(name, var)| format!("{name}={} ", var.text));
            let line = format!("+ {}{}\n", assignments.collect::<String>(), argv.join(" "));
            self.print(kernel, Stream::Err, &line);
        }
        let io = self.io.clone();
        if !self.redirect(&targets, kernel) {
            return;
        }
        let is_bare_exec = matches!(&argv[..], [name] if name == "exec");
        self.check_errexit();
        if !targets.is_empty() && !is_bare_exec {
            self.work.push(Work::RestoreIo(io));
        }
        if argv.is_empty() || is_bare_exec {
            self.shell.code = if has_substituted { self.shell.code } else { 0 };
            return;
        }
        if !assigned.is_empty() {
            let old = |(name, _): &(Str, Var)| (name.clone(), before.vars.get(name).cloned());
            self.work.push(Work::RestoreVars(assigned.iter().map(old).collect()));
            assigned.iter().for_each(|(name, _)| self.shell.export(name));
        }
        self.run_argv(&argv, kernel);
    }

    /// Runs `argv`: expands aliases, then tries functions, builtins and programs.
    pub(crate) fn run_argv(&mut self, argv: &[Str], kernel: &mut Kernel<'_>) {
        let mut argv = argv.to_vec();
        let mut aliases = self.shell.aliases.clone();
        // An alias is not expanded again within its own replacement.
        while let Some(replacement) = argv.first().and_then(|name| aliases.remove(name)) {
            if replacement.contains(|c| SPECIAL.contains(c) && !" ,[]{}!^".contains(c)) {
                let args: String = argv[1..].iter().map(|arg| format!(" {}", quote(arg))).collect();
                let script = format!("{replacement}{args}");
                self.shell.aliases.remove(&argv[0]);
                self.work.push(Work::RestoreAlias(argv[0].clone(), replacement));
                return self.work.push(Work::source(script.into()));
            }
            argv.splice(..1, split_args(replacement));
        }
        let argv = &argv[..];
        let Some((name, args)) = argv.split_first() else { return };
        if let Some(body) = self.shell.functions.get(name).cloned() {
            let before = std::mem::replace(&mut self.shell.args, args.into());
            self.work.push(Work::Return(before, Vec::new()));
            return self.begin(&body, kernel);
        }
        kernel.world.on_command(argv);
        if !self.run_builtin(name, args, kernel) {
            self.run_program(argv, kernel);
        }
    }

    /// Runs an installed program or an executable script.
    pub(crate) fn run_program(&mut self, argv: &[Str], kernel: &mut Kernel<'_>) {
        self.nested(argv, kernel, Self::search_and_run);
    }

    /// Calls `run`, unless `argv` is empty or too many commands have started one another.
    pub(crate) fn nested(
        &mut self,
        argv: &[Str],
        kernel: &mut Kernel<'_>,
        run: fn(&mut Self, &[Str], &mut Kernel<'_>),
    ) {
        self.shell.code = if argv.is_empty() { 0 } else { self.shell.code };
        let Some(name) = argv.first() else { return };
        if let Err(limit) = kernel.budget.enter() {
            self.print_error(kernel, wrap!(limit, "{name}: {limit}"));
            self.shell.code = 126;
            return;
        }
        run(self, argv, kernel);
        kernel.budget.leave();
    }

    fn search_and_run(&mut self, argv: &[Str], kernel: &mut Kernel<'_>) {
        let name = &argv[0];
        if !BUILTIN_TOOLS.contains(&name.as_str())
            && let Some(path) = self.shell.find_script(name, kernel.world)
        {
            self.run_file(&[&[path.into()], &argv[1..]].concat(), kernel);
            return;
        }
        let basename = name.rsplit('/').next().unwrap_or_default().to_owned();
        let is_path = name.contains('/');
        let path = if is_path { absolute_path(&self.shell.cwd, name) } else { String::new() };
        let dir = path.rsplit_once('/').map_or("", |(dir, _)| dir);
        let is_installed = BUILTIN_TOOLS.contains(&basename.as_str()) && !is_path
            || kernel.world.has_program(&basename) && (!is_path || BIN_DIRS.contains(&dir));
        if is_path && !is_installed && self.run_file(argv, kernel) {
            return;
        }
        if is_installed {
            let has_busybox = kernel.world.process_env().flavour == Flavour::Busybox;
            if let Some(dialect) = Dialect::of(&basename, has_busybox) {
                return self.run_nested_shell(dialect, argv, kernel);
            }
            // `getent hosts` needs name resolution, which the world implements.
            let is_overridden = basename == "getent"
                && argv.get(1).is_some_and(|it| it.contains("hosts"))
                || kernel.world.overrides_program(&basename);
            if !is_overridden && self.start_tool(&basename, argv, kernel) {
                return;
            }
        }
        self.state(argv, None, kernel);
    }

    /// Checks the flags of a Unix tool and starts it. Returns `false` if `name` is not one.
    fn start_tool(&mut self, name: &str, argv: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let normalized = options::normalize(name, &argv[1..]);
        let args = normalized.as_deref().unwrap_or(&argv[1..]);
        let is_busybox = kernel.world.process_env().flavour == Flavour::Busybox;
        match options::parse(name, args, is_busybox) {
            Err(error) => {
                self.report(kernel, Stream::Err, &(error.message + "\n"));
                self.shell.code = error.code;
            }
            Ok(options) if self.run_blocking(name, args, &options, kernel) => {}
            Ok(_) if find_tool(name).is_none() && name != "[[" => return false,
            Ok(_) => {
                let mut argv = [&argv[..1], args].concat();
                self.read_device_as_stdin(name, &mut argv, kernel);
                self.task = Some(Task::Tool(argv.into(), None, 0, 0));
            }
        }
        true
    }

    /// Starts a program that the world implements.
    pub(crate) fn state(&mut self, argv: &[Str], input: Option<&str>, kernel: &mut Kernel<'_>) {
        let mut start = kernel.world.start(self.id, argv, input, &self.shell);
        if start == ProgramState::NeedsStdin
            && self.io.input.is_some_and(|id| kernel.pipes.is_interactive(id))
        {
            start = kernel.world.start_interactive(self.id, argv, &self.shell);
        }
        match start {
            ProgramState::NeedsStdin => {
                self.task = Some(Task::BufferStdin(argv.into(), String::new()))
            }
            ProgramState::NotFound => {
                kernel.world.on_missing_program(&argv[0]);
                let text = match self.shell.dialect {
                    Dialect::Interactive | Dialect::Bash if argv[0].contains('/') => {
                        format!("{}: No such file or directory", argv[0])
                    }
                    Dialect::Interactive | Dialect::Bash => {
                        format!("{}: command not found", argv[0])
                    }
                    _ => format!("{}: not found", argv[0]),
                };
                self.print_error(kernel, &text);
                self.shell.code = 127;
            }
            start => self.apply_program_state(start, kernel),
        }
    }

    /// Sends the next line of stdin to a program that has prompted for one.
    pub(crate) fn send_next_line(&mut self, kernel: &mut Kernel<'_>) {
        let line = self.io.input.and_then(|id| kernel.pipes.take_line(id));
        kernel.pipes.consume_eof(self.io.input.filter(|_| line.is_none()));
        let state = kernel.world.send_line(self.id, line.as_deref());
        self.apply_program_state(state, kernel);
    }

    /// Applies the program state that the world returned.
    fn apply_program_state(&mut self, state: ProgramState, kernel: &mut Kernel<'_>) {
        let now = kernel.world.now();
        match state {
            ProgramState::NotFound | ProgramState::NeedsStdin => self.shell.code = 1,
            ProgramState::Prompt(output) => {
                for (stream, text) in output {
                    self.report(kernel, stream, &text);
                }
                self.task = Some(Task::ProgramInput);
            }
            ProgramState::Exited { output, code } => {
                for (stream, text) in output {
                    self.report(kernel, stream, &text);
                }
                self.shell.code = code;
            }
            ProgramState::Running { end: Some((after, code)), .. } => {
                self.task = Some(Task::SleepUntil(now + after, code));
            }
            ProgramState::Running { end: None, on_term } => {
                self.task = Some(Task::Forever(on_term))
            }
            ProgramState::OutOfMemory => {
                self.task = Some(Task::OomKill(now + Duration::from_millis(100)))
            }
            ProgramState::External => {
                self.task = Some(Task::External);
                self.interrupt_text = None;
            }
            ProgramState::Exec(argv) => self.work.push(Work::Commands([argv].into())),
        }
    }

    /// Runs a script file. Returns `false` if the file does not exist.
    fn run_file(&mut self, argv: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let path = absolute_path(&self.shell.cwd, &argv[0]);
        let Ok(entry) = kernel.world.entry(&path) else { return false };
        let FileKind::Text(text) = &entry.kind else {
            self.print_error(kernel, format!("{}: Permission denied", argv[0]));
            self.shell.code = 126;
            return true;
        };
        if entry.mode & 0o111 == 0 {
            self.print_error(kernel, format!("{}: Permission denied", argv[0]));
            self.shell.code = 126;
            return true;
        }
        // The shebang line names the interpreter.
        let interpreter =
            text.strip_prefix("#!").and_then(|text| text.lines().next()).map(split_args);
        let interpreter = interpreter.filter(|argv| !argv.is_empty()).unwrap_or_else(|| {
            vec![Str::new_static(if self.shell.dialect.is_bash() { "bash" } else { "sh" })]
        });
        self.run_program(&[&interpreter[..], argv].concat(), kernel);
        true
    }

    /// Runs a nested shell: `sh [-c SCRIPT] [FILE] [ARGUMENT]...`.
    fn run_nested_shell(&mut self, dialect: Dialect, argv: &[Str], kernel: &mut Kernel<'_>) {
        let exported = self.shell.vars.iter().filter(|(_, var)| var.is_exported);
        let mut shell = Shell {
            dialect,
            name: argv[0].clone(),
            vars: exported.map(|(name, var)| (name.clone(), var.clone())).collect(),
            cwd: self.shell.cwd.clone(),
            limits: self.shell.limits.clone(),
            line: 1,
            id: self.id,
            pid_offset: self.shell.pid_offset,
            ..Shell::default()
        };
        let (given, rest) = match shell.set_options(&argv[1..], "cils") {
            Ok(parsed) => parsed,
            Err(reason) => {
                self.report(kernel, Stream::Err, &wrap!(reason, "{}: {reason}\n", shell.name));
                return self.finish(2);
            }
        };
        let has_c_flag = given.contains('c');
        let work = match rest.split_first() {
            Some((text, more)) if has_c_flag => {
                if let Some((name, more)) = more.split_first() {
                    (shell.name, shell.args) = (name.clone(), more.into());
                }
                Work::source(text.clone())
            }
            Some((name, more)) if !given.contains('s') => {
                let path = absolute_path(&shell.cwd, name);
                let kind = match self.shell.read_fd_file(name) {
                    Some(text) => Ok(FileKind::Text(text.clone())),
                    None => kernel.world.entry(&path).map(|entry| entry.kind),
                };
                let Ok(FileKind::Text(text)) = kind else {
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
                if dialect.is_bash() {
                    shell.set("BASH_SOURCE", name);
                }
                Work::source(text)
            }
            None if has_c_flag => {
                self.print_error(kernel, "-c requires an argument");
                self.shell.code = 2;
                return;
            }
            _ => {
                shell.args = rest.into();
                Work::ReadLines { text: String::new(), has_prompted: false }
            }
        };
        let is_last_command = self.is_last_command();
        let before = std::mem::replace(&mut self.shell, shell);
        if !is_last_command {
            self.work.push(Work::RestoreShell(before.into()));
        }
        self.work.push(work);
    }
}

/// Splits `NAME=VALUE` if `word` is an assignment.
pub(super) fn split_assignment(word: &str) -> Option<(&str, &str)> {
    word.split_once('=').filter(|(name, _)| is_name(name))
}

/// Quotes text so that the shell reads it as one word.
pub fn quote(text: &str) -> String {
    let quoted = |c: char| match c {
        '\n' => "'\n'".to_owned(),
        c if SPECIAL.contains(c) => format!("\\{c}"),
        c => c.to_string(),
    };
    if text.is_empty() { "''".to_owned() } else { text.chars().map(quoted).collect() }
}
