//! apt and the tools around it that installation guides use.
//!
//! Models apt 2.6 for the packages in [`crate::packages`]. A new version is on disk immediately;
//! running processes keep the old one until restarted.

mod install;
mod sources;

use super::{Effect, MachineContext, ToolResult};
use crate::packages::{self, Package, STATUS, available, format_status, installed};
use crate::runtime;
use orrery_kubelet::cri::Engine;
use orrery_sim::support::Table;
use orrery_sim::{SharedSort, declined};
use orrery_userland::getopt::{Args, Flags, Style};
use orrery_userland::glob;

pub(super) const NAMES: [&str; 10] = [
    "add-apt-repository",
    "apt",
    "apt-cache",
    "apt-get",
    "apt-key",
    "apt-mark",
    "containerd",
    "dpkg",
    "gpg",
    "lsb_release",
];
const SUPPORT: &str = include_str!("packages.support");

/// Runs the tool `name`.
pub(super) fn run(name: &str, args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let Some(table) = Table::find(SUPPORT, name) else { return run_fixed(name, args, ctx) };
    let args = match Flags::new(name, &[table], Style::Gnu).parse(args) {
        Ok(args) => args,
        Err(error) => return ToolResult::failed(error.code, error.message + "\n"),
    };
    match (name, &args.operands[..]) {
        ("gpg", operands) => sources::dearmor(&args, operands),
        ("add-apt-repository", operands) => sources::add(&args, &operands.join(" ")),
        ("apt" | "apt-get", ["update"]) => sources::update(ctx),
        ("apt" | "apt-get", ["install", names @ ..]) => install::install(names, &args, ctx),
        ("apt" | "apt-get", ["upgrade" | "dist-upgrade" | "full-upgrade", names @ ..]) => {
            install::upgrade(names, &args, ctx)
        }
        ("apt" | "apt-get", ["remove" | "purge", names @ ..]) => install::remove(names, &args, ctx),
        // No archive is kept, and no package is installed only as a dependency that may go.
        ("apt" | "apt-get", ["clean" | "autoclean" | "autoremove"]) => ToolResult::default(),
        ("apt-mark", [command @ ("hold" | "unhold" | "showhold"), names @ ..]) => {
            mark(command, names, ctx)
        }
        ("apt-cache", ["madison", names @ ..]) => madison(names, ctx),
        ("apt" | "apt-cache", ["policy", names @ ..]) => policy(names, ctx),
        ("apt", ["list", patterns @ ..]) => list(patterns, &args, ctx),
        (_, operands) => not_simulated(name, &operands[..operands.len().min(1)]),
    }
}

fn not_simulated(name: &str, args: &[&str]) -> ToolResult {
    let command = [&[name], args].concat().join(" ");
    ToolResult::failed(1, declined!("{command}: this is not simulated\n"))
}

/// Runs a tool of which only a few command lines are simulated.
fn run_fixed(name: &str, args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    ToolResult::stdout(match (name, args) {
        ("apt-key", ["add", file]) => return sources::add_key(file),
        ("containerd", ["config", "default"]) => {
            runtime::CONTAINERD.replace("SystemdCgroup = true", "SystemdCgroup = false")
        }
        ("containerd", ["--version" | "-v"]) => {
            let version = Engine::Containerd.version();
            format!("containerd github.com/containerd/containerd/v2 v{version}\n")
        }
        ("dpkg", ["--print-architecture"]) => "amd64\n".to_owned(),
        ("dpkg", ["-l" | "--list", patterns @ ..]) => {
            let line = |it: Package| {
                let wanted = if it.is_held { 'h' } else { 'i' };
                format!("{wanted}i  {:<26} {:<14} amd64\n", it.name, it.version)
            };
            let header = format!("||/ {:<26} {:<14} Architecture\n", "Name", "Version");
            header + &matching(patterns, ctx).into_iter().map(line).collect::<String>()
        }
        ("lsb_release", ["-cs" | "-sc"] | ["-c", "-s"] | ["-s", "-c"]) => "bookworm\n".to_owned(),
        ("lsb_release", ["-a"]) => "Distributor ID:\tDebian\nDescription:\tDebian GNU/Linux 12 \
                                    (bookworm)\nRelease:\t12\nCodename:\tbookworm\n"
            .to_owned(),
        _ => return not_simulated(name, args),
    })
}

fn is_match(patterns: &[&str], name: &str) -> bool {
    patterns.is_empty() || patterns.iter().any(|pattern| glob::matches(pattern, name))
}

/// Returns the installed packages that match a pattern, sorted by name.
fn matching(patterns: &[&str], ctx: &MachineContext<'_>) -> Vec<Package> {
    let mut all = installed(ctx.files);
    all.retain(|it| is_match(patterns, &it.name));
    all.shared_sort_by(|a, b| a.name.cmp(&b.name));
    all
}

fn save(all: &[Package]) -> Effect {
    Effect::Write(STATUS.to_owned(), format_status(all).into())
}

fn mark(command: &str, names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let mut packages = matching(&[], ctx);
    if command == "showhold" {
        let held = packages.iter().filter(|package| package.is_held);
        return ToolResult::stdout(held.map(|it| format!("{}\n", it.name)).collect::<String>());
    }
    let hold = command == "hold";
    let mut out = String::new();
    for name in names {
        let Some(package) = packages.iter_mut().find(|package| package.name == *name) else {
            return ToolResult::failed(100, format!("E: Unable to locate package {name}\n"));
        };
        out += &match (hold, std::mem::replace(&mut package.is_held, hold)) {
            (true, true) => format!("{name} was already set on hold.\n"),
            (true, false) => format!("{name} set on hold.\n"),
            (false, true) => format!("Canceled hold on {name}.\n"),
            (false, false) => format!("{name} was already not on hold.\n"),
        };
    }
    ToolResult { effects: vec![save(&packages)], ..ToolResult::stdout(out) }
}

fn madison(names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let mut out = String::new();
    for name in names {
        for (version, repository) in available(name, ctx.files) {
            out += &format!("{name:>10} | {version} | {repository} Packages\n");
        }
    }
    ToolResult::stdout(out)
}

fn policy(names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let mut out = String::new();
    for name in names {
        let all = available(name, ctx.files);
        let current = matching(&[name], ctx).pop();
        let current = current.map(|it| it.version);
        let Some(newest) = all.first().map(|it| &it.0).or(current.as_ref()) else { continue };
        let current = current.as_deref().unwrap_or("(none)");
        out +=
            &format!("{name}:\n  Installed: {current}\n  Candidate: {newest}\n  Version table:\n");
        for (version, repository) in &all {
            let sign = if version == current { "***" } else { "   " };
            out += &format!(" {sign} {version} 500\n        500 {repository} Packages\n");
        }
    }
    ToolResult::stdout(out)
}

fn list(patterns: &[&str], args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let mut out = "Listing... Done\n".to_owned();
    let installed = matching(patterns, ctx);
    for it in &installed {
        out += &format!("{}/now {} amd64 [installed]\n", it.name, it.version);
    }
    let others =
        packages::NAMES.iter().filter(|it| is_match(patterns, it) && !args.has("installed"));
    for name in others {
        let current = installed.iter().find(|it| it.name == *name).map(|it| &it.version);
        let count = if args.has("a") { usize::MAX } else { usize::from(current.is_none()) };
        for (version, _) in available(name, ctx.files).iter().take(count) {
            if current != Some(version) {
                out += &format!("{name}/unknown {version} amd64\n");
            }
        }
    }
    ToolResult::stdout(out)
}
