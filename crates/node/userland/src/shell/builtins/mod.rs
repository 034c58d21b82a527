//! Shell builtins: commands that the shell runs itself because they change its state.
//!
//! Models the special and regular builtins of POSIX sh, and commonly used bash builtins.

mod directories;
mod options;
mod read;
mod variables;

pub use self::read::Read;
use super::ast::Dialect;
use super::state::Var;
use super::work::Work;
use crate::Stream;
use crate::files::{FileKind, absolute_path};
use crate::getopt::Args;
use crate::process::signal::signal_name;
use crate::process::{Kernel, Process};
use crate::tools::find_tool;
use crate::tools::printf::sprintf;
use orrery_api::Str;
use orrery_sim::{Printout, declined, wrap};

/// bash builtins whose effect could not be observed, such as that of completion.
const NO_OPS: [&str; 6] = ["bind", "complete", "compopt", "disown", "enable", "hash"];
/// bash builtins and keywords that say so when they are used.
const NOT_SIMULATED: [&str; 4] = ["compgen", "coproc", "dirs", "getopts"];

/// Our own builtin, with which the script of a simulated tool declines something. It
/// prints both arguments on stderr, and the second one declines.
const DECLINE: &str = "__decline";

/// Returns the line of a script that prints a text on stderr, with what it declines.
pub fn eprint_command(text: &Printout) -> String {
    let quoted = |text: &str| format!("'{}'", text.replace('\'', "'\\''"));
    match text.split_at_decline() {
        Some((before, rest)) => format!("{DECLINE} {} {}\n", quoted(before), quoted(rest)),
        None => format!("printf %s {} >&2\n", quoted(text.as_str())),
    }
}

/// Returns whether `work` belongs to a running loop.
fn is_loop(work: &Work) -> bool {
    matches!(work, Work::LoopTest(..) | Work::NextIteration(..) | Work::ForEach(..))
}

impl Process {
    /// Runs a builtin. Returns `false` if `name` is not one.
    // long: one arm for each builtin.
    pub(crate) fn run_builtin(
        &mut self,
        name: &str,
        args: &[Str],
        kernel: &mut Kernel<'_>,
    ) -> bool {
        let options = match options::parse(name, args, self.shell.dialect) {
            Ok(options) => options,
            Err(message) => {
                self.print_error(kernel, &message);
                self.shell.code = 2;
                return true;
            }
        };
        let first = options.operands.first().copied();
        let is_bash = self.shell.dialect.is_bash();
        let mut code = 0;
        let mut result = Ok(());
        match name {
            ":" => {}
            "[[" if self.shell.dialect == Dialect::Dash && !kernel.world.has_program(name) => {
                self.print_error(kernel, "[[: not found");
                code = 127;
            }
            "[[" if args.len() == 4 && args[1] == "=~" => {
                code = self.match_regex(&args[0], &args[2], kernel);
            }
            "ulimit" | "umask" => {
                let run = if name == "ulimit" { Self::ulimit } else { Self::umask };
                if let Err(reason) = run(self, args, kernel) {
                    self.print_error(kernel, wrap!(reason, "{name}: {reason}"));
                    code = if self.shell.dialect == Dialect::Dash { 2 } else { 1 };
                }
            }
            "shopt" if is_bash => result = self.shell.shopt(&options),
            "printf" if is_bash && first == Some("-v") && args.len() > 2 => {
                result = sprintf(&args[2], &args[3..]).map(|text| self.shell.set(&args[1], &text));
            }
            "exit" | "logout" => {
                let code = first.map_or(self.shell.code, |code| code.parse().unwrap_or(2));
                self.exit(code);
                return true;
            }
            "return" => {
                let before = self.shell.code;
                self.unwind(|work| matches!(work, Work::Return(..)), kernel);
                code = first.map_or(before, |code| code.parse().unwrap_or(2)) & 0xff;
            }
            "break" | "continue" => {
                let count = first.and_then(|count| count.parse().ok()).unwrap_or(1_u32);
                self.break_or_continue(name == "break", count, kernel);
            }
            "eval" => {
                self.work.push(Work::source(args.join(" ").into()));
                return true;
            }
            "." | "source" => return self.source_file(args, kernel),
            "exec" if args.is_empty() => {}
            "exec" => {
                self.exit(0);
                self.shell.traps = orrery_sim::Map::new();
                self.run_program(args.strip_prefix(&["--".into()]).unwrap_or(args), kernel);
                return true;
            }
            "command" | "builtin" | "type" => return self.command_builtin(name, &options, kernel),
            "cd" => code = self.change_dir(first, kernel),
            "pushd" | "popd" if is_bash => code = self.push_or_pop_dir(name, first, kernel),
            "export" | "local" | "readonly" | "declare" | "typeset" => {
                code = self.declare(name, &options, kernel)
            }
            "unset" => self.unset(&options),
            "set" => result = self.set_flags(args, kernel),
            "shift" => {
                let count: usize = first.and_then(|count| count.parse().ok()).unwrap_or(1);
                match self.shell.args.get(count..) {
                    Some(rest) => self.shell.args = rest.into(),
                    None => code = 1,
                }
            }
            "read" => self.start_read(name, &options, kernel),
            "mapfile" | "readarray" if is_bash => self.start_read(name, &options, kernel),
            "let" => {
                let mut value = 0;
                for expression in args {
                    let result = super::arithmetic::evaluate(expression, &mut self.shell);
                    value = result.unwrap_or_else(|reason| {
                        self.print_error(kernel, wrap!(reason, "let: {expression}: {reason}"));
                        0
                    });
                }
                code = i32::from(value == 0);
            }
            "alias" => code = self.alias(&options.operands, kernel),
            "unalias" if options.has('a') => self.shell.aliases = orrery_sim::Map::new(),
            "unalias" => args.iter().for_each(|name| _ = self.shell.aliases.remove(name.as_str())),
            "trap" => {
                code = self.trap(if options.has('p') { &[] } else { &options.operands }, kernel)
            }
            "kill" => {
                self.kill(args, kernel);
                return true;
            }
            "jobs" if options.has('p') => self.print_job_pids(kernel),
            "jobs" => self.report_jobs(true, kernel),
            "bg" => self.bg(first, kernel),
            "wait" => {
                self.wait_for_jobs(&options.operands);
                return true;
            }
            "fg" => {
                self.fg(first, kernel);
                return true;
            }
            DECLINE if args.len() == 2 => {
                let text = Printout::from(args[0].as_str()) + Printout::declined(args[1].as_str());
                self.report(kernel, Stream::Err, &text);
            }
            "time" if self.shell.dialect != Dialect::Dash => {
                self.run_timed(args, kernel);
                return true;
            }
            _ if is_bash && NO_OPS.contains(&name) => {}
            _ if NOT_SIMULATED.contains(&name) => {
                self.print_error(kernel, declined!("{name} is not simulated"));
                code = 2;
            }
            _ => return false,
        }
        if let Err(reason) = result {
            self.print_error(kernel, wrap!(reason, "{name}: {reason}"));
            code = 2;
        }
        self.shell.code = code;
        true
    }

    /// Implements `break` and `continue` across `count` loops.
    fn break_or_continue(&mut self, is_break: bool, count: u32, kernel: &mut Kernel<'_>) {
        for left in (0..count.max(1)).rev() {
            if !self.unwind(is_loop, kernel) {
                return;
            }
            if is_break || left > 0 {
                self.work.pop();
                self.steady_loop = None;
            }
        }
    }

    fn source_file(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let Some((name, more)) = args.split_first() else {
            self.print_error(kernel, "filename argument required");
            self.shell.code = 2;
            return true;
        };
        let path = absolute_path(&self.shell.cwd, name);
        let text = match self.shell.read_fd_file(name) {
            Some(text) => Some(text.clone()),
            None => match kernel.world.entry(&path).map(|entry| entry.kind) {
                Ok(FileKind::Text(text)) => Some(text),
                _ => None,
            },
        };
        let Some(text) = text else {
            let text = match self.shell.dialect {
                Dialect::Ash => format!(".: can't open '{name}': No such file or directory"),
                Dialect::Dash => format!(".: cannot open {name}: No such file"),
                _ => format!("{name}: No such file or directory"),
            };
            self.print_error(kernel, &text);
            self.shell.code = 1;
            return true;
        };
        let args = if more.is_empty() { self.shell.args.clone() } else { more.into() };
        let before = std::mem::replace(&mut self.shell.args, args);
        self.work.push(Work::Return(before, Vec::new()));
        self.shell.code = 0;
        // In an interactive shell, syntax errors name both the shell and the file.
        let file = match self.shell.dialect {
            Dialect::Interactive => format!("{}: {name}", self.shell.name).into(),
            _ => name.clone(),
        };
        self.work.push(Work::Source(text, (0, 1), Some(file)));
        true
    }

    /// Implements `command [-v] NAME`: runs a command, bypassing functions, or describes it.
    fn command_builtin(
        &mut self,
        keyword: &str,
        options: &Args<'_>,
        kernel: &mut Kernel<'_>,
    ) -> bool {
        let args: Vec<Str> = options.operands.iter().map(|arg| Str::from(*arg)).collect();
        let is_verbose = keyword == "type" || options.has('V');
        if !is_verbose && !options.has('v') {
            self.nested(&args, kernel, |process, argv, kernel| {
                if !process.run_builtin(&argv[0], &argv[1..], kernel) {
                    process.run_program(argv, kernel);
                }
            });
            return true;
        }
        self.shell.code = 0;
        for name in &args {
            const BUILTINS: [&str; 7] = ["cd", "echo", "test", "[", "export", "read", "set"];
            // `command -v` prints `short`; `type` prints `long`.
            let (short, long) = match self.shell.aliases.get(name) {
                Some(text) => (format!("alias {name}='{text}'"), format!("is aliased to `{text}'")),
                None if self.shell.functions.contains_key(name) => {
                    (name.to_string(), "is a function".to_owned())
                }
                None if BUILTINS.contains(&name.as_str()) => {
                    (name.to_string(), "is a shell builtin".to_owned())
                }
                None if let Some(path) = self.shell.which(name, kernel.world) => {
                    (path.clone(), format!("is {path}"))
                }
                None => {
                    self.shell.code = if self.shell.dialect.is_bash() { 1 } else { 127 };
                    if is_verbose {
                        self.print_error(kernel, format!("type: {name}: not found"));
                    }
                    continue;
                }
            };
            let line = if is_verbose { format!("{name} {long}\n") } else { short + "\n" };
            self.print(kernel, Stream::Out, &line);
        }
        true
    }

    /// Implements `set [OPTION]... [--] [ARGUMENT]...`.
    fn set_flags(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> Result<(), Printout> {
        if args.is_empty() {
            let line = |(name, var): (&Str, &Var)| format!("{name}='{}'\n", var.text);
            let text: String = self.shell.vars.iter().map(line).collect();
            self.print(kernel, Stream::Out, &text);
        }
        let (_, rest) = self.shell.set_options(args, "")?;
        if !rest.is_empty() || args.last().is_some_and(|last| last == "--") {
            self.shell.args = rest.into();
        }
        Ok(())
    }

    fn alias(&mut self, args: &[&str], kernel: &mut Kernel<'_>) -> i32 {
        let mut code = 0;
        let mut text = String::new();
        if args.is_empty() {
            let line = |(name, value): (&Str, &Str)| format!("alias {name}='{value}'\n");
            text = self.shell.aliases.iter().map(line).collect();
        }
        for arg in args {
            match arg.split_once('=') {
                Some(_) if !self.shell.has_room_for(arg.len()) => break,
                Some((name, value)) => {
                    self.shell.aliases.insert(name.into(), value.into());
                }
                None => match self.shell.aliases.get(*arg) {
                    Some(value) => text += &format!("alias {arg}='{value}'\n"),
                    None => {
                        self.print_error(kernel, format!("alias: {arg}: not found"));
                        code = 1;
                    }
                },
            }
        }
        self.print(kernel, Stream::Out, &text);
        code
    }

    fn trap(&mut self, args: &[&str], kernel: &mut Kernel<'_>) -> i32 {
        let (handler, signals) = match args {
            [] => {
                let line = |(name, text): (&Str, &Str)| {
                    format!("trap -- '{text}' {}{name}\n", if name == "EXIT" { "" } else { "SIG" })
                };
                let text: String = self.shell.traps.iter().map(line).collect();
                self.print(kernel, Stream::Out, &text);
                return 0;
            }
            [_] => ("-", args),
            [handler, signals @ ..] => (*handler, signals),
        };
        for signal in signals {
            match signal_name(signal) {
                Some(name) if handler == "-" => _ = self.shell.traps.remove(name),
                Some(name) if !self.shell.has_room_for(name.len() + handler.len()) => break,
                Some(name) => _ = self.shell.traps.insert(name.into(), handler.into()),
                // The script goes on, even with `set -e`.
                None if matches!(*signal, "ERR" | "DEBUG" | "RETURN") => {
                    self.print_error(kernel, declined!("trap: {signal} is not simulated"))
                }
                None => {
                    self.print_error(
                        kernel,
                        format!("trap: {signal}: invalid signal specification"),
                    );
                    return 1;
                }
            }
        }
        0
    }
}

/// Returns the builtin names offered for interactive use, excluding those of standard utilities.
pub fn names() -> impl Iterator<Item = &'static str> {
    const NAMES: [&str; 16] = [
        "alias", "cd", "command", "eval", "exit", "export", "jobs", "kill", "read", "set",
        "source", "trap", "type", "unalias", "unset", "wait",
    ];
    NAMES.into_iter().filter(|name| find_tool(name).is_none())
}
