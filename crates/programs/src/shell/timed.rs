//! Programs that block or run other programs: `sleep`, `tail -f`, `timeout`, `xargs`.
//!
//! Models coreutils and findutils.

use super::work::Work;
use crate::files::{FileKind, absolute_path};
use crate::process::{Kernel, Process, Task};
use crate::tools::split_args;
use crate::{Flavour, ITEM_BYTES, Stream, list_size, replace_bounded};
use orrery_api::Str;
use orrery_sim::Duration;
use orrery_sim::budget::{Budget, Exceeded, check_size};

/// Programs that read to EOF before printing. They are OOM-killed on an endless file.
const READ_TO_EOF: [&str; 5] = ["sort", "tac", "tail", "wc", "rev"];

/// Returns whether `dd` copies an endless device to `/dev/null`.
fn is_endless_copy(args: &[Str]) -> bool {
    let has = |operand: &str| args.iter().any(|arg| arg.starts_with(operand));
    (has("if=/dev/zero") || has("if=/dev/urandom")) && has("of=/dev/null") && !has("count=")
}

impl Process {
    /// Runs a blocking or wrapper program. Returns `false` if the command is neither.
    pub fn run_blocking(&mut self, name: &str, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let now = kernel.world.now();
        let is_endless =
            args.iter().any(|arg| matches!(arg.as_str(), "/dev/zero" | "/dev/urandom"));
        match name {
            "sleep" | "usleep" => match parse_sleep_args(name, args) {
                Ok(Some(length)) => self.task = Some(Task::SleepUntil(now + length, 0)),
                Ok(None) => self.task = Some(Task::Forever(None)),
                Err(invalid) => {
                    let is_busybox = kernel.world.process_env().flavour == Flavour::Busybox;
                    let text = match invalid {
                        None => "missing operand".to_owned(),
                        Some(text) if is_busybox => format!("invalid number '{text}'"),
                        Some(text) => format!("invalid time interval '{text}'"),
                    };
                    let text =
                        format!("{name}: {text}\nTry '{name} --help' for more information.\n");
                    self.print(kernel, Stream::Err, &text);
                    self.shell.code = 1;
                }
            },
            "timeout" => self.run_timeout(args, kernel),
            "env" if args.iter().any(|arg| !arg.contains('=') && !arg.starts_with('-')) => {
                let at = args.iter().position(|arg| !arg.contains('=') && !arg.starts_with('-'));
                let (assignments, command) = args.split_at(at.unwrap_or(0));
                let assignments: Vec<(&str, &str)> =
                    assignments.iter().filter_map(|arg| arg.split_once('=')).collect();
                let old = |name: &&str| (Str::from(*name), self.shell.vars.get(*name).cloned());
                let before = assignments.iter().map(|(name, _)| old(name)).collect();
                self.work.push(Work::RestoreVars(before));
                for (name, value) in assignments {
                    self.shell.set(name, value);
                    self.shell.export(name);
                }
                self.run_program(command, kernel);
            }
            "nohup" | "nice" | "setsid" | "stdbuf" | "sudo" | "busybox" | "tini" | "dumb-init" => {
                let rest = args.iter().position(|arg| !arg.starts_with('-')).unwrap_or(args.len());
                match args[rest..].is_empty() {
                    true => self.shell.code = i32::from(name != "busybox"),
                    false => self.run_program(&args[rest..], kernel),
                }
            }
            "xargs" => self.task = Some(Task::Xargs(args.into(), String::new())),
            "watch" => self.watch(args, kernel),
            "yes" => {
                let line = if args.is_empty() { "y".to_owned() } else { args.join(" ") };
                let count = if line.len() < 100 { 10 } else { 1 };
                self.task = Some(Task::Flood((line + "\n").repeat(count).into()));
            }
            "tail" if args.iter().any(|arg| arg.starts_with(['-']) && arg.contains(['f', 'F'])) => {
                self.follow_file(args, kernel);
            }
            "cat" if is_endless => self.task = Some(Task::Flood("\0".repeat(1000).into())),
            // These read for ever and print nothing, which keeps one CPU busy.
            "md5sum" | "sha256sum" if is_endless => self.task = Some(Task::Flood(Str::default())),
            "dd" if is_endless_copy(args) => self.task = Some(Task::Flood(Str::default())),
            _ if is_endless && READ_TO_EOF.contains(&name) => {
                self.task = Some(Task::OomKill(now + Duration::from_millis(100)));
            }
            _ => return false,
        }
        true
    }

    fn follow_file(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let is_number = |arg: &&Str| arg.bytes().all(|b| b.is_ascii_digit() || b == b'+');
        let mut names = args.iter().filter(|arg| !arg.starts_with('-') && !is_number(arg));
        let Some(name) = names.next_back().filter(|name| *name != "/dev/null") else {
            self.task = Some(Task::Forever(None));
            return;
        };
        let path = absolute_path(&self.shell.cwd, name);
        let text = match kernel.world.entry(&path).map(|entry| entry.kind) {
            Ok(FileKind::Text(text)) => text,
            Ok(_) => Str::default(),
            Err(error) => {
                let line = match kernel.world.process_env().flavour {
                    Flavour::Busybox => format!("tail: can't open '{name}': {}\n", error.message()),
                    Flavour::Gnu => {
                        format!("tail: cannot open '{name}' for reading: {}\n", error.message())
                    }
                };
                self.print(kernel, Stream::Err, &line);
                if !args.iter().any(|arg| arg.starts_with('-') && arg.contains('F')) {
                    self.print(kernel, Stream::Err, "tail: no files remaining\n");
                    self.shell.code = 1;
                    return;
                }
                Str::default()
            }
        };
        let from =
            text.trim_end_matches('\n').rmatch_indices('\n').nth(9).map_or(0, |(at, _)| at + 1);
        self.task = Some(Task::FollowFile(path.into(), from, u64::MAX));
    }

    /// Implements `timeout [-s SIGNAL] DURATION COMMAND`.
    fn run_timeout(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let mut rest = args;
        while let [flag, tail @ ..] = rest
            && flag.starts_with('-')
        {
            let takes_next = matches!(flag.as_str(), "-s" | "-k");
            rest = if takes_next { tail.get(1..).unwrap_or_default() } else { tail };
        }
        match rest {
            [length, command @ ..] if !command.is_empty() && parse_duration(length).is_some() => {
                let length = parse_duration(length).unwrap_or_default();
                self.work.push(Work::Deadline(kernel.world.now() + length));
                self.run_program(command, kernel);
            }
            _ => {
                self.print(kernel, Stream::Err, "timeout: missing operand\n");
                self.shell.code = 125;
            }
        }
    }

    /// Implements `watch [-n SECONDS] COMMAND`: repeatedly clears the screen and runs the command.
    fn watch(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let (mut rest, mut seconds) = (args, "2");
        while let [flag, tail @ ..] = rest
            && let Some(option) = flag.strip_prefix('-')
        {
            rest = tail;
            match (option.trim_start_matches("-interval=").strip_prefix('n'), tail) {
                (Some(""), [value, tail @ ..]) => (seconds, rest) = (value, tail),
                (Some(value), _) if !value.is_empty() => seconds = value,
                _ => {}
            }
        }
        let Some(length) = seconds.parse::<f64>().ok().filter(|_| !rest.is_empty()) else {
            self.print(kernel, Stream::Err, "Usage:\n watch [options] command\n");
            self.shell.code = 1;
            return;
        };
        let (line, length) = (rest.join(" ").replace('\'', "'\\''"), length.clamp(0.1, 1e6));
        let script = format!(
            "while :; do printf '\\033[H\\033[2J%s\\n\\n' 'Every {length:.1}s: {line}'; eval '{line}'; \
             sleep {length}; done"
        );
        self.run_program(&["sh".into(), "-c".into(), script.into()], kernel);
    }

    /// Implements `xargs [-r] [-n N] [-I REPLACE] COMMAND`, with `text` as its stdin.
    pub fn run_xargs(&mut self, args: &[Str], text: &str, kernel: &mut Kernel<'_>) {
        let (mut rest, mut max_args, mut placeholder, mut no_run_if_empty) =
            (args.iter().peekable(), None, None, false);
        while let Some(flag) = rest.next_if(|arg| arg.starts_with('-')) {
            let (option, value) = flag.split_at(flag.ceil_char_boundary(2));
            let mut value = || match value {
                "" => rest.next().cloned().unwrap_or_default(),
                value => Str::from(value),
            };
            match option {
                "-n" => max_args = value().parse::<usize>().ok(),
                "-I" => placeholder = Some(value()),
                "-i" => placeholder = Some("{}".into()),
                "-r" => no_run_if_empty = true,
                "-L" => max_args = value().parse::<usize>().ok(),
                "-d" | "-P" => _ = value(),
                _ => {}
            }
        }
        let command: Vec<Str> = rest.cloned().collect();
        let command = if command.is_empty() { vec!["echo".into()] } else { command };
        self.shell.code = 0;
        if no_run_if_empty && text.trim().is_empty() {
            return;
        }
        match xargs_commands(&command, text, placeholder.as_deref(), max_args) {
            Ok(commands) => self.work.push(Work::Commands(commands.into())),
            Err(limit) => {
                self.print(kernel, Stream::Err, &format!("xargs: {limit}\n"));
                self.shell.code = 1;
            }
        }
    }
}

/// Builds the commands that `xargs` runs for the input `text`.
fn xargs_commands(
    command: &[Str],
    text: &str,
    placeholder: Option<&str>,
    max_args: Option<usize>,
) -> Result<Vec<Vec<Str>>, Exceeded> {
    let (mut commands, mut budget) = (Vec::new(), Budget::default());
    if let Some(placeholder) = placeholder {
        for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
            let mut argv = Vec::new();
            for arg in command {
                let arg = replace_bounded(arg, placeholder, line).ok_or(Exceeded::Bytes)?;
                budget.allocate(ITEM_BYTES + arg.len())?;
                argv.push(arg.into());
            }
            commands.push(argv);
        }
        return Ok(commands);
    }
    check_size(text.split_whitespace().count().saturating_mul(ITEM_BYTES))?;
    let items = split_args(text.replace(['"', '\''], ""));
    if items.is_empty() {
        return Ok(vec![command.to_vec()]);
    }
    for items in items.chunks(max_args.unwrap_or(5000).max(1)) {
        budget.allocate(list_size(command))?;
        commands.push([command, items].concat());
    }
    Ok(commands)
}

/// Parses the arguments of `sleep`; `Ok(None)` is forever. An error holds the invalid argument, or
/// `None` if there are no arguments.
fn parse_sleep_args<'a>(name: &str, args: &'a [Str]) -> Result<Option<Duration>, Option<&'a str>> {
    if args.is_empty() {
        return Err(None);
    }
    if args.iter().any(|arg| matches!(arg.as_str(), "infinity" | "inf")) {
        return Ok(None);
    }
    let mut total = Duration::ZERO;
    for arg in args {
        let length = parse_duration(arg).ok_or(Some(arg.as_str()))?;
        total = total.saturating_add(length);
    }
    Ok(Some(if name == "usleep" { total / 1_000_000 } else { total }))
}

/// Parses a duration such as `5`, `0.5`, `2m` or `1h`, capped at 100 years.
pub fn parse_duration(text: &str) -> Option<Duration> {
    const SECONDS_MAX: f64 = 100.0 * 365.0 * 86_400.0;
    let (digits, unit) = match text.find(|c: char| c.is_ascii_alphabetic()) {
        Some(at) => text.split_at(at),
        None => (text, "s"),
    };
    let seconds = match unit {
        "s" => 1.0,
        "m" => 60.0,
        "h" => 3600.0,
        "d" => 86_400.0,
        _ => return None,
    };
    let value = digits.parse::<f64>().ok().filter(|value| *value >= 0.0)?;
    let millis = (value * seconds).min(SECONDS_MAX) * 1000.0;
    Some(Duration::from_millis(millis.round() as u64))
}
