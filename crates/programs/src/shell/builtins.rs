//! Shell builtins: commands that the shell runs itself because they change its state.
//!
//! Models the special and regular builtins of POSIX sh, and commonly used bash builtins.

use std::sync::Arc;

use super::ast::Dialect;
use super::command::split_assignment;
use super::lex::is_name;
use super::state::Var;
use super::work::Work;
use crate::files::{FileKind, absolute_path};
use crate::process::{Flow, Kernel, Process, Task};
use crate::tools::find_tool;
use crate::{BYTES_MAX, ITEM_BYTES, Stream};
use orrery_api::Str;

/// Precedes the name of an array among the variables of `read`.
const AS_ARRAY: &str = "-a";

/// bash builtins that are accepted and do nothing.
const NO_OPS: [&str; 9] =
    ["bg", "bind", "compgen", "complete", "compopt", "disown", "enable", "hash", "shopt"];

/// Returns the name of the feature if a command uses one of bash's that is not simulated.
fn missing_feature<'a>(name: &'a str, flag: &str) -> Option<&'a str> {
    match (name, flag) {
        ("getopts" | "mapfile" | "popd" | "pushd" | "readarray", _) => Some(name),
        ("printf", "-v") => Some("printf -v"),
        ("declare" | "local" | "typeset", "-A") => Some("an associative array"),
        _ if name.contains("]=") && name.split_once('[').is_some_and(|it| is_name(it.0)) => {
            Some("assignment to an array element")
        }
        _ => None,
    }
}

/// Returns whether `work` belongs to a running loop.
fn is_loop(work: &Work) -> bool {
    matches!(work, Work::LoopTest(..) | Work::NextIteration(..) | Work::ForEach(..))
}

impl Process {
    /// Runs a builtin. Returns `false` if `name` is not one.
    // long: one arm for each builtin.
    pub fn run_builtin(&mut self, name: &str, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let first = args.first().map(Str::as_str);
        let mut code = 0;
        if let Some(feature) = missing_feature(name, first.unwrap_or_default()) {
            self.print_error(kernel, &format!("{feature} is not simulated"));
            self.shell.code = 2;
            return true;
        }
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
                    self.print_error(kernel, &format!("{name}: {reason}"));
                    code = if self.shell.dialect == Dialect::Dash { 2 } else { 1 };
                }
            }
            "shopt" if self.shell.dialect.is_bash() && args.iter().any(|it| it == "nullglob") => {
                self.shell.options.nullglob = first == Some("-s");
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
                self.run_program(args, kernel);
                return true;
            }
            "command" | "builtin" => return self.command_builtin(args, kernel),
            "type" => return self.command_builtin(&[&["-V".into()][..], args].concat(), kernel),
            "cd" => code = self.change_dir(first, kernel),
            "export" | "local" | "readonly" | "declare" | "typeset" => {
                self.declare(name, args, kernel)
            }
            "unset" => {
                for name in args.iter().filter(|arg| !arg.starts_with('-')) {
                    self.shell.vars.remove(name.as_str());
                    self.shell.functions.remove(name.as_str());
                }
            }
            "set" => self.set_flags(args, kernel),
            "shift" => {
                let count: usize = first.and_then(|count| count.parse().ok()).unwrap_or(1);
                match self.shell.args.get(count..) {
                    Some(rest) => self.shell.args = rest.into(),
                    None => code = 1,
                }
            }
            "read" => return self.start_read(args, kernel),
            "let" => {
                let mut value = 0;
                for expression in args {
                    let result = super::arithmetic::evaluate(expression, &mut self.shell);
                    value = result.unwrap_or_else(|reason| {
                        self.print_error(kernel, &format!("let: {expression}: {reason}"));
                        0
                    });
                }
                code = i32::from(value == 0);
            }
            "alias" => code = self.alias(args, kernel),
            "unalias" => args.iter().for_each(|name| _ = self.shell.aliases.remove(name.as_str())),
            "trap" => self.trap(args),
            "kill" => code = self.kill(args, kernel),
            "jobs" => self.report_jobs(true, kernel),
            "wait" => {
                self.wait_for_jobs(args);
                return true;
            }
            "fg" => {
                self.fg(first, kernel);
                return true;
            }
            name if NO_OPS.contains(&name) && self.shell.dialect.is_bash() => {}
            _ => return false,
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
    fn command_builtin(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let flag = args.first().map_or("", Str::as_str);
        if !matches!(flag, "-v" | "-V") {
            self.nested(args, kernel, |process, argv, kernel| {
                if !process.run_builtin(&argv[0], &argv[1..], kernel) {
                    process.run_program(argv, kernel);
                }
            });
            return true;
        }
        self.shell.code = 0;
        for name in &args[1..] {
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
                None if kernel.world.has_program(name) => {
                    (format!("/usr/bin/{name}"), format!("is /usr/bin/{name}"))
                }
                None => {
                    self.shell.code = if self.shell.dialect.is_bash() { 1 } else { 127 };
                    if flag == "-V" {
                        self.print_error(kernel, &format!("type: {name}: not found"));
                    }
                    continue;
                }
            };
            let line = if flag == "-V" { format!("{name} {long}\n") } else { short + "\n" };
            self.print(kernel, Stream::Out, &line);
        }
        true
    }

    fn change_dir(&mut self, to: Option<&str>, kernel: &mut Kernel<'_>) -> i32 {
        let previous = self.shell.get("OLDPWD");
        let home = self.shell.get("HOME");
        let name = match to {
            None | Some("~") => home.as_str(),
            Some("-") if previous.is_empty() => {
                self.print_error(kernel, "cd: OLDPWD not set");
                return 1;
            }
            Some("-") => previous.as_str(),
            Some(name) => name,
        };
        let path = absolute_path(&self.shell.cwd, name);
        let found = kernel.world.entry(&path);
        if !found.as_ref().is_ok_and(|entry| entry.is_dir()) {
            let reason = match found {
                Ok(_) => "Not a directory",
                Err(error) => error.message(),
            };
            let text = match self.shell.dialect {
                Dialect::Ash => format!("cd: can't cd to {name}: {reason}"),
                Dialect::Dash => format!("cd: can't cd to {name}"),
                _ => format!("cd: {name}: {reason}"),
            };
            self.print_error(kernel, &text);
            return if self.shell.dialect.is_bash() { 1 } else { 2 };
        }
        let before = std::mem::replace(&mut self.shell.cwd, path.as_str().into());
        self.shell.set("OLDPWD", &before);
        self.shell.set("PWD", &path);
        if to == Some("-") {
            self.print(kernel, Stream::Out, &format!("{path}\n"));
        }
        0
    }

    fn declare(&mut self, keyword: &str, args: &[Str], kernel: &mut Kernel<'_>) {
        let names: Vec<&Str> = args.iter().filter(|arg| !arg.starts_with('-')).collect();
        if names.is_empty() {
            let line = |(name, value): (&Str, &Str)| format!("export {name}='{value}'\n");
            let text: String = self.shell.exported().map(line).collect();
            return self.print(kernel, Stream::Out, &text);
        }
        for operand in names {
            let (name, value) = split_assignment(operand)
                .map_or((operand.as_str(), None), |(name, it)| (name, Some(it)));
            if !is_name(name) {
                self.print_error(
                    kernel,
                    &format!("{keyword}: `{operand}': not a valid identifier"),
                );
                continue;
            }
            if keyword == "local" {
                let before = self.shell.vars.get(name).cloned();
                let saved = self.work.iter_mut().rev().find_map(|work| match work {
                    Work::Return(_, vars) => Some(vars),
                    _ => None,
                });
                if let Some(vars) = saved {
                    vars.push((name.into(), before));
                }
            }
            match value {
                Some(value) => self.shell.set(name, value),
                None if !self.shell.vars.contains_key(name) => {
                    self.shell.put(name.into(), Var::default());
                }
                None => {}
            }
            if keyword == "export"
                || args.iter().any(|arg| arg.starts_with('-') && arg.contains('x'))
            {
                self.shell.export(name);
            }
        }
    }

    fn set_flags(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        if args.is_empty() {
            let line = |(name, var): (&Str, &Var)| format!("{name}='{}'\n", var.text);
            let text: String = self.shell.vars.iter().map(line).collect();
            return self.print(kernel, Stream::Out, &text);
        }
        let mut rest = args.iter();
        while let Some(arg) = rest.next() {
            let is_on = arg.starts_with('-');
            if arg == "--" || !is_on && !arg.starts_with('+') {
                let first = (arg != "--").then(|| arg.clone());
                self.shell.args = first.into_iter().chain(rest.cloned()).collect();
                return;
            }
            for letter in arg[1..].chars() {
                let flags = &mut self.shell.options;
                match letter {
                    'a' => flags.allexport = is_on,
                    'e' => flags.errexit = is_on,
                    'u' => flags.nounset = is_on,
                    'x' => flags.xtrace = is_on,
                    'o' => match rest.next().map_or("", Str::as_str) {
                        "pipefail" => flags.pipefail = is_on,
                        "allexport" => flags.allexport = is_on,
                        "errexit" => flags.errexit = is_on,
                        "nounset" => flags.nounset = is_on,
                        "xtrace" => flags.xtrace = is_on,
                        _ => {}
                    },
                    _ => {}
                }
            }
        }
    }

    fn start_read(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let mut names = Vec::new();
        let mut rest = args.iter();
        while let Some(arg) = rest.next() {
            match arg.as_str() {
                "-p" => {
                    let prompt = rest.next().cloned().unwrap_or_default();
                    self.print(kernel, Stream::Err, &prompt);
                }
                "-t" | "-n" | "-d" | "-u" => _ = rest.next(),
                "-a" | "-ra" | "-ar" => names.push(Str::new_static(AS_ARRAY)),
                flag if flag.starts_with('-') => {}
                _ => names.push(arg.clone()),
            }
        }
        self.task = Some(Task::ReadVars(names.into()));
        true
    }

    fn alias(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> i32 {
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
                None => match self.shell.aliases.get(arg.as_str()) {
                    Some(value) => text += &format!("alias {arg}='{value}'\n"),
                    None => {
                        self.print_error(kernel, &format!("alias: {arg}: not found"));
                        code = 1;
                    }
                },
            }
        }
        self.print(kernel, Stream::Out, &text);
        code
    }

    fn trap(&mut self, args: &[Str]) {
        let Some((handler, signals)) = args.split_first() else { return };
        for signal in signals {
            let name = match signal.trim_start_matches("SIG") {
                "0" => "EXIT",
                "1" => "HUP",
                "2" => "INT",
                "3" => "QUIT",
                "15" => "TERM",
                name => name,
            };
            match handler.as_str() {
                "-" => _ = self.shell.traps.remove(name),
                handler if !self.shell.has_room_for(name.len() + handler.len()) => return,
                handler => _ = self.shell.traps.insert(name.into(), handler.into()),
            }
        }
    }

    /// Implements `read_vars`: reads a line of stdin into variables.
    pub fn read_vars(&mut self, names: Arc<[Str]>, kernel: &mut Kernel<'_>) -> Flow {
        let Some(id) = self.io.input else {
            self.finish(1);
            return Flow::Continue;
        };
        match kernel.pipes.take_line(id) {
            Some(line) => {
                let is_terminated = line.ends_with('\n');
                self.assign_fields(line.trim_end_matches('\n'), &names);
                self.finish(i32::from(!is_terminated));
            }
            None if kernel.pipes.is_closed(id) => {
                kernel.pipes.consume_eof(Some(id));
                self.assign_fields("", &names);
                self.finish(1);
            }
            None => {
                self.task = Some(Task::ReadVars(names));
                return Flow::Blocked;
            }
        }
        Flow::Continue
    }

    /// Splits a line at `IFS` and assigns the fields; the last variable gets the remainder.
    fn assign_fields(&mut self, line: &str, names: &[Str]) {
        let ifs = self.shell.vars.get("IFS").map_or(" \t", |var| var.text.as_str()).to_owned();
        let is_separator = |c: char| ifs.contains(c);
        let mut rest = line.trim_matches(|c| is_separator(c) && c.is_whitespace());
        if let [mark, name] = names
            && mark == AS_ARRAY
        {
            let mut fields = Vec::new();
            while !rest.is_empty() && fields.len() <= BYTES_MAX / ITEM_BYTES {
                let (field, after) = rest.split_once(is_separator).unwrap_or((rest, ""));
                fields.push(Str::from(field));
                rest = after.trim_start_matches(|c| is_separator(c) && c.is_whitespace());
            }
            return self.shell.put(name.clone(), Var::list(fields.into()));
        }
        let reply = [Str::new_static("REPLY")];
        let names = if names.is_empty() { &reply[..] } else { names };
        for (at, name) in names.iter().enumerate() {
            if at + 1 == names.len() {
                self.shell.set(name, rest);
                return;
            }
            let (field, after) = rest.split_once(is_separator).unwrap_or((rest, ""));
            self.shell.set(name, field);
            rest = after.trim_start_matches(|c| is_separator(c) && c.is_whitespace());
        }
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
