//! Programs that block or run other programs: `sleep`, `tail -f`, `timeout`, `env`.
//!
//! Models coreutils and procps.

use super::command::quote;
use super::work::Work;
use crate::files::{FileKind, absolute_path};
use crate::getopt::Args;
use crate::machine::Sink;
use crate::process::signal::signal_name;
use crate::process::{Kernel, Process, Task};
use crate::tools::filter::part;
use crate::{Flavour, Stream};
use orrery_api::Str;
use orrery_sim::{Duration, Time, declined, wrap};

/// Programs that read to EOF before printing. They are OOM-killed on an endless file.
const READ_TO_EOF: [&str; 5] = ["sort", "tac", "tail", "wc", "rev"];

/// Returns whether `dd` copies an endless device to `/dev/null`.
fn is_endless_copy(args: &[Str]) -> bool {
    let has = |operand: &str| args.iter().any(|arg| arg.starts_with(operand));
    (has("if=/dev/zero") || has("if=/dev/urandom")) && has("of=/dev/null") && !has("count=")
}

/// Returns the command after the flags of `numactl`, which change nothing on one NUMA node.
fn numactl_command(mut args: &[Str]) -> &[Str] {
    while let Some(flag) = args.first().filter(|arg| arg.starts_with('-')) {
        let takes_value = matches!(flag.as_str(), "-C" | "-N" | "-i" | "-m" | "-p")
            || ["bind", "--interleave", "--preferred"].iter().any(|end| flag.ends_with(end));
        args = args.get(1 + usize::from(takes_value)..).unwrap_or_default();
    }
    args
}

impl Process {
    /// Runs a blocking or wrapper program. Returns `false` if the command is neither.
    pub(crate) fn run_blocking(
        &mut self,
        name: &str,
        args: &[Str],
        options: &Args<'_>,
        kernel: &mut Kernel<'_>,
    ) -> bool {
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
            "timeout" => self.run_timeout(options, kernel),
            "env" if !args.is_empty() => self.run_env(options, kernel),
            "nohup" | "nice" | "setsid" | "stdbuf" if options.operands.is_empty() => self.finish(1),
            "nohup" | "nice" | "setsid" | "stdbuf" => {
                self.run_program(&owned(&options.operands), kernel)
            }
            "kill" => self.kill(args, kernel),
            "sudo" => self.run_sudo(options, kernel),
            "busybox" | "tini" | "dumb-init" => {
                let rest = args.iter().position(|arg| !arg.starts_with('-')).unwrap_or(args.len());
                match args[rest..].is_empty() {
                    true => self.shell.code = i32::from(name != "busybox"),
                    false => self.run_program(&args[rest..], kernel),
                }
            }
            "numactl" => match numactl_command(args) {
                [] => return false,
                command => self.run_program(command, kernel),
            },
            "xargs" => self.task = Some(Task::Xargs(args.into(), String::new())),
            "watch" => self.watch(options, kernel),
            "yes" => {
                let line = if args.is_empty() { "y".to_owned() } else { args.join(" ") };
                let count = if line.len() < 100 { 10 } else { 1 };
                self.task = Some(Task::Flood((line + "\n").repeat(count).into()));
            }
            "tail" if options.has("f|F|follow") => self.follow_file(options, kernel),
            "cat"
                if is_endless
                    && (self.io.out == Sink::Null || options.operands == ["/dev/zero"]) =>
            {
                self.task = Some(Task::Flood("\0".repeat(1000).into()))
            }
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

    /// Implements `env [-i] [-u NAME]... [NAME=VALUE]... [COMMAND]`.
    fn run_env(&mut self, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        let count = args.operands.iter().take_while(|arg| arg.contains('=')).count();
        let (assignments, command) = args.operands.split_at(count);
        let assignments = assignments.iter().filter_map(|arg| arg.split_once('='));
        let mut names = owned(&args.values('u'));
        names.extend(self.shell.exported().filter(|_| args.has('i')).map(|(name, _)| name.clone()));
        names.extend(assignments.clone().map(|(name, _)| name.into()));
        let before = names.into_iter().map(|name| (name.clone(), self.shell.vars.remove(&name)));
        let before: Vec<_> = before.collect();
        self.work.push(Work::RestoreVars(before.into_iter().rev().collect()));
        for (name, value) in assignments {
            self.shell.set(name, value);
            self.shell.export(name);
        }
        self.run_program(&owned(if command.is_empty() { &["env"] } else { command }), kernel);
    }

    /// Implements `sudo [NAME=VALUE]... [COMMAND]`. The user stays as it is, since every user who
    /// has `sudo` may already do what root may.
    fn run_sudo(&mut self, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        if args.value('u').is_some_and(|user| user != "root") {
            self.report(
                kernel,
                Stream::Err,
                &declined!("sudo: a user other than root is not simulated\n"),
            );
            return self.finish(2);
        }
        let is_shell = args.operands.is_empty() && args.has("i|s")
            || matches!(args.operands[..], ["su"] | ["su", "-" | "root"] | ["su", "-", "root"]);
        let shows_user = matches!(args.operands[..], ["id" | "whoami" | "bash" | "sh", ..]);
        if (is_shell || shows_user) && kernel.world.process_env().uid != 0 {
            let text =
                declined!("sudo: becoming root is not simulated here; you keep your own user\n");
            self.report(kernel, Stream::Err, &text);
        }
        if is_shell {
            return self.run_program(&owned(&["bash"]), kernel);
        }
        if args.operands.is_empty() {
            return self.finish(i32::from(args.flags.is_empty()));
        }
        self.run_env(&Args { flags: Vec::new(), operands: args.operands.clone() }, kernel);
    }

    /// Implements `tail -f`.
    fn follow_file(&mut self, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        let Some(name) = args.operands.last().filter(|name| **name != "/dev/null") else {
            self.task = Some(Task::Forever(None));
            return;
        };
        if args.operands.len() > 1 {
            let text =
                declined!("tail: following several files is not simulated; following '{name}'\n");
            self.report(kernel, Stream::Err, &text);
        }
        let path = absolute_path(&self.shell.cwd, name);
        let text = match kernel.world.entry(&path).map(|entry| entry.kind) {
            Ok(FileKind::Text(text)) => text,
            Ok(_) => Str::default(),
            Err(error) => {
                let line = match kernel.world.process_env().flavour {
                    Flavour::Busybox => wrap!(error, "tail: can't open '{name}': {error}\n"),
                    Flavour::Gnu => {
                        wrap!(error, "tail: cannot open '{name}' for reading: {error}\n")
                    }
                };
                self.report(kernel, Stream::Err, &line);
                if !args.has("F|retry") {
                    self.print(kernel, Stream::Err, "tail: no files remaining\n");
                    self.shell.code = 1;
                    return;
                }
                Str::default()
            }
        };
        let shown = part(text.as_bytes(), false, args.value("n|c").unwrap_or("10"), args.has('c'));
        let from = text.ceil_char_boundary(text.len() - shown.len());
        self.task = Some(Task::FollowFile(path.into(), from, u64::MAX));
    }

    /// Implements `timeout [-s SIGNAL] DURATION COMMAND`.
    fn run_timeout(&mut self, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        let length = args.operands.first().and_then(|length| parse_duration(length));
        let Some(length) = length.filter(|_| args.operands.len() > 1) else {
            self.print(kernel, Stream::Err, "timeout: missing operand\n");
            return self.finish(125);
        };
        let code = if args.value('s').and_then(signal_name) == Some("KILL") { 137 } else { 124 };
        if !length.is_zero() {
            self.work.push(Work::Deadline(kernel.world.now() + length, code));
        }
        self.run_program(&owned(&args.operands[1..]), kernel);
    }

    /// Implements `time COMMAND`.
    ///
    /// Departure: it times a simple command, and so only the first one of a pipeline.
    pub(super) fn run_timed(&mut self, argv: &[Str], kernel: &mut Kernel<'_>) {
        if let Some(flag) = argv.first().filter(|it| it.starts_with('-')) {
            self.print_error(kernel, declined!("time {flag} is not simulated"));
            return self.finish(2);
        }
        self.shell.code = 0;
        self.work.push(Work::ReportTime(kernel.world.now()));
        self.work.push(Work::Commands([argv.to_vec()].into()));
    }

    pub(super) fn report_time(&mut self, start: Time, kernel: &mut Kernel<'_>) {
        let elapsed = kernel.world.now().since(start);
        let minutes = elapsed.as_secs() / 60;
        let seconds = elapsed.as_secs() % 60;
        let millis = elapsed.subsec_millis();
        let real = match self.shell.dialect.is_bash() {
            true => format!("\nreal\t{minutes}m{seconds}.{millis:03}s"),
            false => format!("real\t{minutes}m {seconds}.{:02}s", millis / 10),
        };
        self.print(kernel, Stream::Err, &(real + "\nuser\tnot simulated\nsys\tnot simulated\n"));
    }

    /// Implements `watch [-tx] [-n SECONDS] COMMAND`: repeatedly clears the screen and runs it.
    fn watch(&mut self, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        let length = args.value('n').unwrap_or("2").parse::<f64>().ok();
        let Some(length) = length.filter(|_| !args.operands.is_empty()) else {
            self.print(kernel, Stream::Err, "Usage:\n watch [options] command\n");
            return self.finish(1);
        };
        let word = |word: &&str| if args.has('x') { quote(word) } else { (*word).to_owned() };
        let line = args.operands.iter().map(word).collect::<Vec<_>>().join(" ");
        let length = length.clamp(0.1, 1e6);
        let title =
            if args.has('t') { String::new() } else { format!("Every {length:.1}s: {line}\n\n") };
        let script = format!(
            "while :; do printf '\\033[H\\033[2J%s' \"$1\"; eval \"$2\"; sleep {length}; done"
        );
        self.run_program(&owned(&["sh", "-c", &script, "sh", &title, &line]), kernel);
    }
}

fn owned(args: &[&str]) -> Vec<Str> {
    args.iter().map(|arg| Str::from(*arg)).collect()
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
