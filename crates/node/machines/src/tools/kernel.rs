//! `swapoff`, `swapon`, `modprobe`, `lsmod` and `sysctl`.
//!
//! Models util-linux, kmod and procps for the state in [`crate::kernel`].

use super::{MachineContext, ToolResult};
use crate::kernel::{self, SWAP_DEVICE};
use orrery_sim::support::Table;
use orrery_sim::{Printout, declined, wrap};
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, Flags, Style};

pub(super) const NAMES: [&str; 5] = ["lsmod", "modprobe", "swapoff", "swapon", "sysctl"];
const SUPPORT: &str = include_str!("kernel.support");

/// Runs the tool `name`.
pub(super) fn run(name: &str, args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let args = match Flags::new(name, &[Table::of(SUPPORT, name)], Style::Gnu).parse(args) {
        Ok(args) => args,
        Err(error) => return ToolResult::failed(error.code, error.message + "\n"),
    };
    match name {
        "lsmod" => lsmod(ctx),
        "modprobe" => modprobe(&args, ctx),
        "sysctl" => sysctl(&args, ctx),
        _ => swap(name, &args, ctx),
    }
}

fn swap(name: &str, args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let turns_on = name == "swapon";
    let is_on = kernel::has_swap(ctx.files);
    match args.operands[..] {
        [] if args.has("a") => {
            let has_entry = kernel::has_swap_entry(ctx.files);
            ToolResult::with_effect(kernel::set_swap(turns_on && (is_on || has_entry)))
        }
        [] if !turns_on => ToolResult::failed(
            16,
            "swapoff: bad usage\nTry 'swapoff --help' for more information.\n",
        ),
        [] if !is_on => ToolResult::default(),
        [] if args.has("s") => {
            ToolResult::stdout(ctx.read(kernel::SWAPS).unwrap_or_default().as_str())
        }
        [] => ToolResult::stdout(format!(
            "NAME      TYPE      SIZE USED PRIO\n{SWAP_DEVICE} partition   2G   0B   -2\n"
        )),
        [SWAP_DEVICE] => ToolResult::with_effect(kernel::set_swap(turns_on)),
        _ => ToolResult::failed(2, declined!("{name}: only {SWAP_DEVICE} is simulated\n")),
    }
}

fn lsmod(ctx: &MachineContext<'_>) -> ToolResult {
    let mut out = "Module                  Size  Used by\n".to_owned();
    for name in kernel::modules(ctx.files) {
        out += &format!("{name:<19} {:>8}  0\n", kernel::module_size(&name).unwrap_or_default());
    }
    ToolResult::stdout(out)
}

fn modprobe(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    if args.operands.is_empty() {
        return ToolResult::failed(1, "modprobe: ERROR: missing parameters. See -h.\n");
    }
    let old = kernel::modules(ctx.files);
    let mut new = old.clone();
    let mut result = ToolResult::default();
    // Without `-a` or `-r`, the other operands are the first module's parameters.
    let count = if args.has("a|r") { usize::MAX } else { 1 };
    for name in args.operands.iter().take(count).map(|name| name.replace('-', "_")) {
        if kernel::module_size(&name).is_none() {
            let text = declined!(
                "modprobe: FATAL: Module {name} not found in directory /lib/modules/6.1.0\n\
                 modprobe: modules other than those for Kubernetes are not simulated\n"
            );
            result.output.extend((!args.has("q")).then_some((Stream::Err, text)));
            result.code = 1;
        } else if args.has("r") {
            new.retain(|it| *it != name);
        } else {
            kernel::load(&name, &mut new);
        }
    }
    if !args.has("n") {
        result.effects = kernel::set_modules(&old, &new);
    }
    result
}

fn sysctl(args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let mut run = Sysctl { args, ctx, result: ToolResult::default() };
    if args.has("system") {
        let all = kernel::parameter_files(ctx.files);
        all.iter().for_each(|(path, _)| run.print(format!("* Applying {path} ...\n")));
        all.iter().for_each(|(_, text)| run.load(text));
    } else if let Some(attached) = args.value("p") {
        let mut paths = args.operands.clone();
        paths.extend(Some(attached).filter(|it| !it.is_empty()));
        paths.extend(paths.is_empty().then_some("/etc/sysctl.conf"));
        for path in paths {
            match ctx.read(path) {
                Some(text) => run.load(&text),
                None => run.fail(format!("cannot open \"{path}\": No such file or directory")),
            }
        }
    } else if args.has("a") {
        let all = kernel::parameters().filter(|key| kernel::parameter(key, ctx.files).is_some());
        all.for_each(|key| run.access(key, None));
    } else if args.operands.is_empty() {
        run.fail("no variables specified");
    } else {
        for operand in &args.operands {
            match operand.split_once('=') {
                Some(("", _)) => run.fail(format!("malformed setting \"{operand}\"")),
                Some((key, value)) => run.access(key.trim(), Some(value.trim())),
                None if args.has("w") => {
                    run.fail(format!("\"{operand}\" must be of the form name=value"));
                }
                None => run.access(operand, None),
            }
        }
    }
    run.result
}

/// One run of `sysctl`.
struct Sysctl<'a, 'b> {
    args: &'a Args<'a>,
    ctx: &'a MachineContext<'b>,
    result: ToolResult,
}

impl Sysctl<'_, '_> {
    fn print(&mut self, text: String) {
        self.result.output.extend((!self.args.has("q")).then_some((Stream::Out, text.into())));
    }

    fn warn(&mut self, text: impl Into<Printout>) {
        self.result.output.push((Stream::Err, wrap!(text, "sysctl: {text}\n")));
    }

    fn fail(&mut self, text: impl Into<Printout>) {
        self.warn(text);
        self.result.code = 1;
    }

    fn load(&mut self, text: &str) {
        kernel::assignments(text).for_each(|(key, value)| self.access(key, Some(value)));
    }

    /// Prints a parameter, after setting it if there is a new value.
    fn access(&mut self, key: &str, new: Option<&str>) {
        let key = &key.replace('/', ".");
        let Some(old) = kernel::parameter(key, self.ctx.files) else {
            if !key.starts_with("net.bridge.") {
                self.fail(declined!("{key} is not simulated"));
            } else if !self.args.has("e") {
                let path = kernel::parameter_path(key);
                self.fail(format!("cannot stat {path}: No such file or directory"));
            }
            return;
        };
        if let Some(new) = new {
            if new.parse::<u32>().is_err() {
                return self.fail(format!("setting key \"{key}\": Invalid argument"));
            }
            if new == "0" && (key.ends_with("ip_forward") || key.ends_with("call-iptables")) {
                self.warn(declined!("the effect of {key} on traffic is not simulated"));
            }
            self.result.effects.push(kernel::set_parameter(key, new));
        }
        let value = new.unwrap_or(&old);
        self.print(match (self.args.has("n"), self.args.has("N")) {
            (true, _) => format!("{value}\n"),
            (_, true) => format!("{key}\n"),
            _ => format!("{key} = {value}\n"),
        });
    }
}
