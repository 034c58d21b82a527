//! Resource limits and the file mode mask: `ulimit` and `umask`.
//!
//! Models the builtins of bash, dash and ash. Departure: the limits are not enforced, and the mask
//! applies only to files that a redirection creates.

use super::ast::Dialect;
use crate::Stream;
use crate::files::FileKind;
use crate::getopt::{Args, Style, Syntax};
use crate::process::{Kernel, Process};
use orrery_api::Str;
use orrery_sim::{Printout, declined};

const UNLIMITED: u64 = u64::MAX;
/// The capability to raise a hard limit.
const SYS_RESOURCE: u64 = 1 << 24;
/// The flag, name, and initial soft and hard limit of each resource.
const RESOURCES: [(char, &str, [u64; 2]); 7] = [
    ('c', "core file size", [0, UNLIMITED]),
    ('f', "file size", [UNLIMITED; 2]),
    ('l', "max locked memory", [8192; 2]),
    ('n', "open files", [1 << 20; 2]),
    ('s', "stack size", [8192, UNLIMITED]),
    ('u', "max user processes", [UNLIMITED; 2]),
    ('v', "virtual memory", [UNLIMITED; 2]),
];

/// The settings that a shell has changed, which its children inherit.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Limits {
    /// The soft and hard limit, by the resource's flag.
    changed: Vec<(char, [u64; 2])>,
    pub umask: Option<u16>,
}

/// Returns whether the running process may raise a hard limit.
fn may_raise(kernel: &Kernel<'_>) -> bool {
    let status = kernel.world.entry("/proc/self/status").map(|entry| entry.kind);
    let Ok(FileKind::Text(status)) = status else { return kernel.world.process_env().uid == 0 };
    let mask = status.lines().find_map(|line| line.strip_prefix("CapEff:\t"));
    mask.and_then(|mask| u64::from_str_radix(mask, 16).ok()).unwrap_or(0) & SYS_RESOURCE != 0
}

impl Process {
    /// Implements `ulimit [-HS] [-cflnsuv] [LIMIT]`.
    pub(super) fn ulimit(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> Result<(), Printout> {
        let args: Vec<&str> = args.iter().map(Str::as_str).collect();
        let args = Args::parse(&args, Syntax::new(Style::Gnu, ""));
        let mut flags = args.flags.iter().map(|(flag, _)| *flag).filter(|it| !"HS".contains(it));
        let flag = flags.next().unwrap_or("f");
        let known = RESOURCES.iter().find(|(letter, ..)| flag.starts_with(*letter));
        let (Some((letter, name, initial)), None) = (known, flags.next()) else {
            return Err(declined!("only one of -c, -f, -l, -n, -s, -u and -v is simulated"));
        };
        let changed = self.shell.limits.changed.iter().find(|(other, _)| other == letter);
        let [soft, hard] = changed.map_or(*initial, |(_, values)| *values);
        let dialect = self.shell.dialect;
        let is_hard = args.has('H');
        let is_soft = args.has('S');
        let value = match args.operands.first().copied() {
            None => {
                let value = if is_hard { hard } else { soft };
                let text = if value == UNLIMITED { "unlimited".into() } else { value.to_string() };
                self.print(kernel, Stream::Out, &(text + "\n"));
                return Ok(());
            }
            Some("unlimited") => UNLIMITED,
            Some("hard") => hard,
            Some(text) => text.parse().map_err(|_| match dialect.is_bash() {
                true => format!("{text}: invalid number"),
                false => "bad number".to_owned(),
            })?,
        };
        let pick = |keeps: bool, old: u64| if keeps { old } else { value };
        let new = [pick(is_hard && !is_soft, soft), pick(is_soft && !is_hard, hard)];
        let reason = if new[0] > new[1] {
            "Invalid argument"
        } else if new[1] > hard && !may_raise(kernel) {
            "Operation not permitted"
        } else {
            self.shell.limits.changed.retain(|(other, _)| other != letter);
            self.shell.limits.changed.push((*letter, new));
            return Ok(());
        };
        Err(match dialect {
            Dialect::Ash => format!("error setting limit: {reason}").into(),
            Dialect::Dash => format!("error setting limit ({reason})").into(),
            _ => format!("{name}: cannot modify limit: {reason}").into(),
        })
    }

    /// Implements `umask [OCTAL]`.
    pub(super) fn umask(&mut self, args: &[Str], kernel: &mut Kernel<'_>) -> Result<(), Printout> {
        if let Some(text) = args.first() {
            let mask = u16::from_str_radix(text, 8).ok().filter(|mask| *mask <= 0o777);
            let mask = mask.ok_or_else(|| declined!("{text}: only an octal mask is simulated"))?;
            self.shell.limits.umask = Some(mask);
        } else {
            let text = format!("{:04o}\n", self.shell.limits.umask.unwrap_or(0o022));
            self.print(kernel, Stream::Out, &text);
        }
        Ok(())
    }
}
