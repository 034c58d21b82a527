//! Shell builtins: commands that the shell runs itself because they change its state.
//!
//! Models the special and regular builtins of POSIX sh, and commonly used bash builtins.

use std::sync::Arc;

use super::command::sets;
use super::lex::is_name;
use super::state::Var;
use super::tree::Dialect;
use super::work::Work;
use crate::Stream;
use crate::files::{Kind, whole};
use crate::process::{Flow, Job, Kernel, Process};
use crate::tools::find_tool;
use orrery_api::Str;

/// bash builtins that are accepted and do nothing.
const QUIET: [&str; 11] = [
    "bg", "bind", "compgen", "complete", "compopt", "disown", "enable", "hash", "shopt", "ulimit",
    "umask",
];

/// Returns whether `work` belongs to a running loop.
fn is_loop(work: &Work) -> bool {
    matches!(work, Work::Condition(..) | Work::Again(..) | Work::Each(..))
}

impl Process {
    /// Runs a builtin. Returns `false` if `name` is not one.
    // long: one arm for each builtin.
    pub fn builtin(&mut self, name: &str, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let first = args.first().map(Str::as_str);
        let mut code = 0;
        match name {
            ":" => {}
            "exit" | "logout" => {
                let code = first.map_or(self.shell.code, |code| code.parse().unwrap_or(2));
                self.exit(code);
                return true;
            }
            "return" => {
                let before = self.shell.code;
                self.unwind(|work| matches!(work, Work::Leave(..)), kernel);
                code = first.map_or(before, |code| code.parse().unwrap_or(2)) & 0xff;
            }
            "break" | "continue" => {
                let count = first.and_then(|count| count.parse().ok()).unwrap_or(1_u32);
                self.jump(name == "break", count, kernel);
            }
            "eval" => {
                self.work.push(Work::source(args.join(" ").into()));
                return true;
            }
            "." | "source" => return self.source_file(args, kernel),
            "exec" => {
                self.exit(0);
                self.shell.traps = orrery_sim::Map::new();
                self.program(args, kernel);
                return true;
            }
            "command" | "builtin" => return self.by_name(args, kernel),
            "type" => return self.by_name(&[&["-V".into()][..], args].concat(), kernel),
            "cd" => code = self.change_folder(first, kernel),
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
            "read" => return self.read_words(args, kernel),
            "let" => {
                let mut value = 0;
                for sum in args {
                    value = super::sum::evaluate(sum, &mut self.shell).unwrap_or(0);
                }
                code = i32::from(value == 0);
            }
            "alias" => code = self.alias(args, kernel),
            "unalias" => args.iter().for_each(|name| _ = self.shell.aliases.remove(name.as_str())),
            "trap" => self.trap(args),
            "kill" => code = self.kill(args, kernel),
            "jobs" => self.tell_of_jobs(true, kernel),
            "wait" => {
                self.wait_for_jobs(args);
                return true;
            }
            "fg" => {
                self.bring_back(first, kernel);
                return true;
            }
            name if QUIET.contains(&name) && self.shell.dialect.is_bash() => {}
            _ => return false,
        }
        self.shell.code = code;
        true
    }

    /// Implements `break` and `continue` across `count` loops.
    fn jump(&mut self, ends: bool, count: u32, kernel: &mut Kernel<'_>) {
        for left in (0..count.clamp(1, 100)).rev() {
            if !self.unwind(is_loop, kernel) {
                return;
            }
            if ends || left > 0 {
                self.work.pop();
                self.steady = None;
            }
        }
    }

    fn source_file(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let Some((name, more)) = args.split_first() else {
            self.complain(kernel, "filename argument required");
            self.shell.code = 2;
            return true;
        };
        let path = whole(&self.shell.here, name);
        let text = match self.shell.read_given(name) {
            Some(text) => Some(text.clone()),
            None => match kernel.world.entry(&path).map(|entry| entry.kind) {
                Ok(Kind::Text(text)) => Some(text),
                _ => None,
            },
        };
        let Some(text) = text else {
            let text = match self.shell.dialect {
                Dialect::Ash => format!(".: can't open '{name}': No such file or directory"),
                Dialect::Dash => format!(".: cannot open {name}: No such file"),
                _ => format!("{name}: No such file or directory"),
            };
            self.complain(kernel, &text);
            self.shell.code = 1;
            return true;
        };
        let args = if more.is_empty() { self.shell.args.clone() } else { more.into() };
        let before = std::mem::replace(&mut self.shell.args, args);
        self.work.push(Work::Leave(before, Vec::new()));
        self.shell.code = 0;
        // In an interactive shell, syntax errors name both the shell and the file.
        let file = match self.shell.dialect {
            Dialect::Typed => format!("{}: {name}", self.shell.name).into(),
            _ => name.clone(),
        };
        self.work.push(Work::Source(text, (0, 1), Some(file)));
        true
    }

    /// Implements `command [-v] NAME`: runs a command, bypassing functions, or describes it.
    fn by_name(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let flag = args.first().map_or("", Str::as_str);
        if !matches!(flag, "-v" | "-V") {
            match args.split_first() {
                Some((name, rest)) if self.builtin(name, rest, kernel) => {}
                Some(_) => self.program(args, kernel),
                None => self.shell.code = 0,
            }
            return true;
        }
        self.shell.code = 0;
        for name in &args[1..] {
            const OWN: [&str; 7] = ["cd", "echo", "test", "[", "export", "read", "set"];
            // `command -v` prints `short`; `type` prints `long`.
            let (short, long) = match self.shell.aliases.get(name) {
                Some(text) => (format!("alias {name}='{text}'"), format!("is aliased to `{text}'")),
                None if self.shell.functions.contains_key(name) => {
                    (name.to_string(), "is a function".to_owned())
                }
                None if OWN.contains(&name.as_str()) => {
                    (name.to_string(), "is a shell builtin".to_owned())
                }
                None if kernel.world.has(name) => {
                    (format!("/usr/bin/{name}"), format!("is /usr/bin/{name}"))
                }
                None => {
                    self.shell.code = if self.shell.dialect.is_bash() { 1 } else { 127 };
                    if flag == "-V" {
                        self.complain(kernel, &format!("type: {name}: not found"));
                    }
                    continue;
                }
            };
            let line = if flag == "-V" { format!("{name} {long}\n") } else { short + "\n" };
            self.print(kernel, Stream::Out, &line);
        }
        true
    }

    fn change_folder(&mut self, to: Option<&str>, kernel: &mut Kernel<'_>) -> i32 {
        let back = self.shell.get("OLDPWD");
        let home = self.shell.get("HOME");
        let name = match to {
            None | Some("~") => home.as_str(),
            Some("-") if back.is_empty() => {
                self.complain(kernel, "cd: OLDPWD not set");
                return 1;
            }
            Some("-") => back.as_str(),
            Some(name) => name,
        };
        let path = whole(&self.shell.here, name);
        let found = kernel.world.entry(&path);
        if !found.as_ref().is_ok_and(|entry| entry.is_folder()) {
            let why = match found {
                Ok(_) => "Not a directory",
                Err(fault) => fault.text(),
            };
            let text = match self.shell.dialect {
                Dialect::Ash => format!("cd: can't cd to {name}: {why}"),
                Dialect::Dash => format!("cd: can't cd to {name}"),
                _ => format!("cd: {name}: {why}"),
            };
            self.complain(kernel, &text);
            return if self.shell.dialect.is_bash() { 1 } else { 2 };
        }
        let before = std::mem::replace(&mut self.shell.here, path.as_str().into());
        self.shell.set("OLDPWD", &before);
        self.shell.set("PWD", &path);
        if to == Some("-") {
            self.print(kernel, Stream::Out, &format!("{path}\n"));
        }
        0
    }

    fn declare(&mut self, how: &str, args: &[Str], kernel: &mut Kernel<'_>) {
        let names: Vec<&Str> = args.iter().filter(|arg| !arg.starts_with('-')).collect();
        if names.is_empty() {
            let line = |(name, value): (&Str, &Str)| format!("export {name}='{value}'\n");
            let text: String = self.shell.exported().map(line).collect();
            return self.print(kernel, Stream::Out, &text);
        }
        for word in names {
            let (name, value) =
                sets(word).map_or((word.as_str(), None), |(name, it)| (name, Some(it)));
            if !is_name(name) {
                self.complain(kernel, &format!("{how}: `{word}': not a valid identifier"));
                continue;
            }
            if how == "local" {
                let before = self.shell.vars.get(name).cloned();
                let place = self.work.iter_mut().rev().find_map(|work| match work {
                    Work::Leave(_, vars) => Some(vars),
                    _ => None,
                });
                if let Some(vars) = place {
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
            if how == "export" || args.iter().any(|arg| arg.starts_with('-') && arg.contains('x')) {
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
                let flags = &mut self.shell.flags;
                match letter {
                    'e' => flags.ends_on_failure = is_on,
                    'u' => flags.needs_set = is_on,
                    'x' => flags.shows = is_on,
                    'o' => match rest.next().map_or("", Str::as_str) {
                        "pipefail" => flags.pipes_fail = is_on,
                        "errexit" => flags.ends_on_failure = is_on,
                        "nounset" => flags.needs_set = is_on,
                        "xtrace" => flags.shows = is_on,
                        _ => {}
                    },
                    _ => {}
                }
            }
        }
    }

    fn read_words(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let mut names = Vec::new();
        let mut rest = args.iter();
        while let Some(arg) = rest.next() {
            match arg.as_str() {
                "-p" => {
                    let prompt = rest.next().cloned().unwrap_or_default();
                    self.print(kernel, Stream::Err, &prompt);
                }
                "-t" | "-n" | "-d" | "-u" => _ = rest.next(),
                flag if flag.starts_with('-') => {}
                _ => names.push(arg.clone()),
            }
        }
        self.job = Some(Job::Reads(names.into()));
        true
    }

    fn alias(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> i32 {
        let mut code = 0;
        let mut text = String::new();
        if args.is_empty() {
            let line = |(name, value): (&Str, &Str)| format!("alias {name}='{value}'\n");
            text = self.shell.aliases.iter().map(line).collect();
        }
        for word in args {
            match word.split_once('=') {
                Some((name, value)) => {
                    self.shell.aliases.insert(name.into(), value.into());
                }
                None => match self.shell.aliases.get(word.as_str()) {
                    Some(value) => text += &format!("alias {word}='{value}'\n"),
                    None => {
                        self.complain(kernel, &format!("alias: {word}: not found"));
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
                handler => _ = self.shell.traps.insert(name.into(), handler.into()),
            }
        }
    }

    /// Implements `read`: reads a line of stdin into variables.
    pub fn read(&mut self, names: Arc<[Str]>, kernel: &mut Kernel<'_>) -> Flow {
        let Some(id) = self.io.input else {
            self.finish(1);
            return Flow::Goes;
        };
        match kernel.pipes.take_line(id) {
            Some(line) => {
                let is_whole = line.ends_with('\n');
                self.set_line(line.trim_end_matches('\n'), &names);
                self.finish(i32::from(!is_whole));
            }
            None if kernel.pipes.is_closed(id) => {
                kernel.pipes.pass_end(Some(id));
                self.set_line("", &names);
                self.finish(1);
            }
            None => {
                self.job = Some(Job::Reads(names));
                return Flow::Waits;
            }
        }
        Flow::Goes
    }

    /// Splits a line at `IFS` and assigns the fields; the last variable gets the remainder.
    fn set_line(&mut self, line: &str, names: &[Str]) {
        let borders = self.shell.vars.get("IFS").map_or(" \t", |var| var.text.as_str()).to_owned();
        let is_border = |c: char| borders.contains(c);
        let mut rest = line.trim_matches(|c| is_border(c) && c.is_whitespace());
        let reply = [Str::new_static("REPLY")];
        let names = if names.is_empty() { &reply[..] } else { names };
        for (at, name) in names.iter().enumerate() {
            if at + 1 == names.len() {
                self.shell.set(name, rest);
                return;
            }
            let (word, behind) = rest.split_once(is_border).unwrap_or((rest, ""));
            self.shell.set(name, word);
            rest = behind.trim_start_matches(|c| is_border(c) && c.is_whitespace());
        }
    }
}

/// Returns the builtin names offered for interactive use, excluding those of standard utilities.
pub fn names() -> impl Iterator<Item = &'static str> {
    const TYPED: [&str; 16] = [
        "alias", "cd", "command", "eval", "exit", "export", "jobs", "kill", "read", "set",
        "source", "trap", "type", "unalias", "unset", "wait",
    ];
    TYPED.into_iter().filter(|name| find_tool(name).is_none())
}
