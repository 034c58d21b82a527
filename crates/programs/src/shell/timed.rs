//! Programs that block or run other programs: `sleep`, `tail -f`, `timeout`, `xargs`.
//!
//! Models coreutils and findutils.

use super::work::Work;
use crate::files::{Kind, whole};
use crate::process::{Job, Kernel, Process};
use crate::tools::words_of;
use crate::{Flavour, Stream, replaced};
use orrery_api::Str;
use orrery_sim::Duration;

/// Programs that read to EOF before printing. They are OOM-killed on an endless file.
const GREEDY: [&str; 5] = ["sort", "tac", "tail", "wc", "rev"];

impl Process {
    /// Runs a blocking or wrapper program. Returns `false` if the command is neither.
    pub fn takes_time(&mut self, name: &str, args: &[Str], kernel: &mut Kernel<'_>) -> bool {
        let now = kernel.world.now();
        let is_endless =
            args.iter().any(|arg| matches!(arg.as_str(), "/dev/zero" | "/dev/urandom"));
        match name {
            "sleep" | "usleep" => match pause(name, args) {
                Ok(Some(length)) => self.job = Some(Job::Until(now + length, 0)),
                Ok(None) => self.job = Some(Job::Forever(None)),
                Err(why) => {
                    let is_busybox = kernel.world.place().flavour == Flavour::Busybox;
                    let text = match why {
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
            "timeout" => self.limit(args, kernel),
            "env" if args.iter().any(|arg| !arg.contains('=') && !arg.starts_with('-')) => {
                let at = args.iter().position(|arg| !arg.contains('=') && !arg.starts_with('-'));
                let (sets, command) = args.split_at(at.unwrap_or(0));
                let sets: Vec<(&str, &str)> =
                    sets.iter().filter_map(|arg| arg.split_once('=')).collect();
                let old = |name: &&str| (Str::from(*name), self.shell.vars.get(*name).cloned());
                let before = sets.iter().map(|(name, _)| old(name)).collect();
                self.work.push(Work::Restore(before));
                for (name, value) in sets {
                    self.shell.set(name, value);
                    self.shell.export(name);
                }
                self.program(command, kernel);
            }
            "nohup" | "nice" | "setsid" | "stdbuf" | "sudo" | "busybox" | "tini" | "dumb-init" => {
                let rest = args.iter().position(|arg| !arg.starts_with('-')).unwrap_or(args.len());
                match args[rest..].is_empty() {
                    true => self.shell.code = i32::from(name != "busybox"),
                    false => self.program(&args[rest..], kernel),
                }
            }
            "xargs" => self.job = Some(Job::Args(args.into(), String::new())),
            "watch" => self.watch(args, kernel),
            "yes" => {
                let line = if args.is_empty() { "y".to_owned() } else { args.join(" ") };
                self.job = Some(Job::Flood((line + "\n").repeat(10).into()));
            }
            "tail" if args.iter().any(|arg| arg.starts_with(['-']) && arg.contains(['f', 'F'])) => {
                self.follow_file(args, kernel);
            }
            "cat" if is_endless => self.job = Some(Job::Flood("\0".repeat(1000).into())),
            _ if is_endless && GREEDY.contains(&name) => {
                self.job = Some(Job::Starves(now + Duration::from_millis(100)));
            }
            _ => return false,
        }
        true
    }

    fn follow_file(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let is_number = |arg: &&Str| arg.bytes().all(|b| b.is_ascii_digit() || b == b'+');
        let mut names = args.iter().filter(|arg| !arg.starts_with('-') && !is_number(arg));
        let Some(name) = names.next_back().filter(|name| *name != "/dev/null") else {
            self.job = Some(Job::Forever(None));
            return;
        };
        let path = whole(&self.shell.here, name);
        let text = match kernel.world.entry(&path).map(|entry| entry.kind) {
            Ok(Kind::Text(text)) => text,
            Ok(_) => Str::default(),
            Err(fault) => {
                let line = match kernel.world.place().flavour {
                    Flavour::Busybox => format!("tail: can't open '{name}': {}\n", fault.text()),
                    Flavour::Gnu => {
                        format!("tail: cannot open '{name}' for reading: {}\n", fault.text())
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
        self.job = Some(Job::Follow(path.into(), from, u64::MAX));
    }

    /// Implements `timeout [-s SIGNAL] DURATION COMMAND`.
    fn limit(&mut self, args: &[Str], kernel: &mut Kernel<'_>) {
        let mut rest = args;
        while let [flag, behind @ ..] = rest
            && flag.starts_with('-')
        {
            let takes_next = matches!(flag.as_str(), "-s" | "-k");
            rest = if takes_next { behind.get(1..).unwrap_or_default() } else { behind };
        }
        match rest {
            [length, command @ ..] if !command.is_empty() && duration(length).is_some() => {
                let length = duration(length).unwrap_or_default();
                self.work.push(Work::Deadline(kernel.world.now() + length));
                self.program(command, kernel);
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
        while let [flag, behind @ ..] = rest
            && let Some(letters) = flag.strip_prefix('-')
        {
            rest = behind;
            match (letters.trim_start_matches("-interval=").strip_prefix('n'), behind) {
                (Some(""), [value, behind @ ..]) => (seconds, rest) = (value, behind),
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
        self.program(&["sh".into(), "-c".into(), script.into()], kernel);
    }

    /// Implements `xargs [-r] [-n N] [-I REPLACE] COMMAND`, with `text` as its stdin.
    pub fn use_args(&mut self, args: &[Str], text: &str, kernel: &mut Kernel<'_>) {
        /// Maximum number of commands run.
        const COMMANDS_MAX: usize = 1000;
        let (mut rest, mut each, mut mark, mut leaves) =
            (args.iter().peekable(), None, None, false);
        while let Some(flag) = rest.next_if(|arg| arg.starts_with('-')) {
            let (letters, value) = flag.split_at(flag.len().min(2));
            let mut value = || match value {
                "" => rest.next().cloned().unwrap_or_default(),
                value => Str::from(value),
            };
            match letters {
                "-n" => each = value().parse::<usize>().ok(),
                "-I" => mark = Some(value()),
                "-i" => mark = Some("{}".into()),
                "-r" => leaves = true,
                "-L" => each = value().parse::<usize>().ok(),
                "-d" | "-P" => _ = value(),
                _ => {}
            }
        }
        let command: Vec<Str> = rest.cloned().collect();
        let command = if command.is_empty() { vec!["echo".into()] } else { command };
        self.shell.code = 0;
        let commands: Vec<Vec<Str>> = match mark {
            Some(mark) => {
                let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
                let with = |line: &str| {
                    command.iter().map(|word| replaced(word, &mark, line).map(Str::from)).collect()
                };
                let Some(commands) = lines.map(with).take(COMMANDS_MAX).collect() else {
                    self.print(kernel, Stream::Err, "xargs: argument line too long\n");
                    self.shell.code = 1;
                    return;
                };
                commands
            }
            None => {
                let words = words_of(text.replace(['"', '\''], ""));
                if words.is_empty() && leaves {
                    return;
                }
                let all = |words: &[Str]| [&command[..], words].concat();
                match words.is_empty() {
                    true => vec![command.clone()],
                    false => words
                        .chunks(each.unwrap_or(5000).max(1))
                        .map(all)
                        .take(COMMANDS_MAX)
                        .collect(),
                }
            }
        };
        self.work.push(Work::Words(commands.into()));
    }
}

/// Parses the arguments of `sleep`; `Ok(None)` is forever. An error holds the invalid argument, or
/// `None` if there are no arguments.
fn pause<'a>(name: &str, args: &'a [Str]) -> Result<Option<Duration>, Option<&'a str>> {
    if args.is_empty() {
        return Err(None);
    }
    if args.iter().any(|arg| matches!(arg.as_str(), "infinity" | "inf")) {
        return Ok(None);
    }
    let mut total = Duration::ZERO;
    for arg in args {
        let length = duration(arg).ok_or(Some(arg.as_str()))?;
        total = total.saturating_add(length);
    }
    Ok(Some(if name == "usleep" { total / 1_000_000 } else { total }))
}

/// Parses a duration such as `5`, `0.5`, `2m` or `1h`, capped at 100 years.
pub fn duration(text: &str) -> Option<Duration> {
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
