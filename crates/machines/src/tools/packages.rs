//! `apt-get`, `apt-mark` and `apt-cache` for the Kubernetes packages.
//!
//! Models apt 2.6 as far as a node upgrade needs it. A new version is on disk immediately; running
//! processes keep the old one until restarted.

use super::{Effect, MachineContext, ToolResult};
use crate::packages::{
    NAMES, Package, SOURCES, STATUS, available, format_status, installed, parse_version,
};
use orrery_programs::{Stream, glob};
use orrery_sim::Duration;

const READING_LISTS: &str = "Reading package lists... Done\nBuilding dependency tree... Done\nReading state \
                    information... Done\n";
const HELD_ERROR: &str = "E: Held packages were changed and -y was used without \
                    --allow-change-held-packages.\n";
/// The time to install one package.
const INSTALL_TIME: Duration = Duration::from_secs(2);

/// Runs the apt tool `name`.
pub fn run(name: &str, args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let positional: Vec<&str> = args.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    let Some((command, names)) = positional.split_first() else {
        return ToolResult::failed(
            1,
            format!("{name}: name a command, such as {}\n", example_command(name)),
        );
    };
    match (name, *command) {
        ("apt" | "apt-get", "update") => update(ctx),
        ("apt" | "apt-get", "install" | "upgrade") => install(names, args, ctx),
        ("apt-mark", "hold" | "unhold" | "showhold") => mark(command, names, ctx),
        ("apt-cache", "madison") => madison(names, ctx),
        ("apt" | "apt-cache", "policy") => policy(names, ctx),
        ("apt", "list") => list(ctx),
        (_, other) => ToolResult::failed(1, format!("{name} {other}: this is not simulated\n")),
    }
}

fn example_command(name: &str) -> &'static str {
    match name {
        "apt-mark" => "hold",
        "apt-cache" => "madison",
        _ => "install",
    }
}

fn update(ctx: &MachineContext<'_>) -> ToolResult {
    let lists = ctx.read(SOURCES).unwrap_or_default();
    let urls =
        lists.lines().filter_map(|line| line.split_whitespace().find(|it| it.contains("://")));
    let mut out = "Hit:1 http://deb.debian.org/debian bookworm InRelease\n".to_owned();
    for (at, url) in (2..).zip(urls) {
        out += &format!("Hit:{at} {url}  InRelease\n");
    }
    ToolResult {
        duration: INSTALL_TIME,
        ..ToolResult::stdout(out + "Reading package lists... Done\n")
    }
}

/// Resolves a spec such as `kubelet=1.36.2-*` to a package name and version.
fn resolve_spec(spec: &str, all: &[String]) -> Result<(String, String), String> {
    let (name, pattern) = spec.split_once('=').unwrap_or((spec, "*"));
    if !NAMES.contains(&name) {
        return Err(format!("E: Unable to locate package {name}\n"));
    }
    let found = all.iter().find(|version| glob::matches(pattern, version));
    match found {
        Some(version) => Ok((name.to_owned(), version.clone())),
        None => Err(format!("E: Version '{pattern}' for '{name}' was not found\n")),
    }
}

/// Returns a failure with this stdout and stderr, and exit code 100.
fn failure(output: String, error: String) -> ToolResult {
    let output = vec![(Stream::Out, output), (Stream::Err, error)];
    ToolResult { output, code: 100, ..ToolResult::default() }
}

fn install(names: &[&str], args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let (all, packages) = (available(ctx.files), installed(ctx.files));
    let chosen: Result<Vec<(String, String)>, String> =
        names.iter().map(|spec| resolve_spec(spec, &all)).collect();
    let mut chosen = match chosen {
        Ok(chosen) => chosen,
        Err(error) => return failure(READING_LISTS.to_owned(), error),
    };
    let find_installed = |name: &str| packages.iter().find(|package| package.name == name);
    let mut out = READING_LISTS.to_owned();
    for (name, wanted) in &chosen {
        if find_installed(name).is_some_and(|package| package.version == *wanted) {
            out += &format!("{name} is already the newest version ({wanted}).\n");
        }
    }
    chosen.retain(|(name, wanted)| find_installed(name).is_none_or(|it| it.version != *wanted));
    let is_held = |name: &&str| find_installed(name).is_some_and(|package| package.is_held);
    let names: Vec<&str> = chosen.iter().map(|(name, _)| name.as_str()).collect();
    let held: Vec<&str> = names.iter().copied().filter(is_held).collect();
    if !held.is_empty() {
        out += &format!("The following held packages will be changed:\n  {}\n", held.join(" "));
    }
    let is_older = |(name, wanted): &&(String, String)| {
        find_installed(name)
            .is_some_and(|package| parse_version(&package.version) > parse_version(wanted))
    };
    let older = chosen.iter().filter(is_older).count();
    if !names.is_empty() {
        let verb = if older > 0 { "DOWNGRADED" } else { "upgraded" };
        out += &format!("The following packages will be {verb}:\n  {}\n", names.join(" "));
    }
    let downgraded = if older > 0 { format!("{older} downgraded, ") } else { String::new() };
    out += &format!(
        "{} upgraded, 0 newly installed, {downgraded}0 to remove and 0 not upgraded.\n",
        names.len() - older
    );
    if !held.is_empty() && !args.contains(&"--allow-change-held-packages") {
        return failure(out, HELD_ERROR.to_owned());
    }
    unpack(out, chosen, packages)
}

/// Installs the chosen package versions over the existing ones.
fn unpack(
    mut out: String,
    chosen: Vec<(String, String)>,
    mut packages: Vec<Package>,
) -> ToolResult {
    for (name, wanted) in &chosen {
        let before = packages.iter().find(|package| package.name == *name);
        let before = before.map_or("", |package| package.version.as_str());
        out += &format!(
            "Preparing to unpack .../{name}_{wanted}_amd64.deb ...\nUnpacking {name} ({wanted}) over \
             ({before}) ...\n"
        );
    }
    let duration = INSTALL_TIME * (chosen.len() as u32);
    let is_changed = !chosen.is_empty();
    for (name, version) in chosen {
        out += &format!("Setting up {name} ({version}) ...\n");
        match packages.iter_mut().find(|package| package.name == name) {
            Some(package) => package.version = version,
            None => packages.push(Package { name, version, is_held: false }),
        }
    }
    let write = || Effect::Write(STATUS.to_owned(), format_status(&packages).into());
    let effects = is_changed.then(write).into_iter().collect();
    ToolResult { duration, effects, ..ToolResult::stdout(out) }
}

fn mark(command: &str, names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let mut packages = installed(ctx.files);
    if command == "showhold" {
        let held = packages.iter().filter(|package| package.is_held);
        return ToolResult::stdout(held.map(|it| format!("{}\n", it.name)).collect::<String>());
    }
    let (hold, mut out) = (command == "hold", String::new());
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
    let text = format_status(&packages).into();
    ToolResult { effects: vec![Effect::Write(STATUS.to_owned(), text)], ..ToolResult::stdout(out) }
}

/// Returns the URL of the repository that has `version`.
fn repository(version: &str) -> String {
    let (major, minor, _) = parse_version(version);
    format!("https://pkgs.k8s.io/core:/stable:/v{major}.{minor}/deb ")
}

fn madison(names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let all = available(ctx.files);
    let known = names.iter().filter(|name| NAMES.contains(name));
    let lines = known.flat_map(|name| {
        let line = move |version: &String| {
            format!("{name:>10} | {version} | {} Packages\n", repository(version))
        };
        all.iter().map(line)
    });
    ToolResult::stdout(lines.collect::<String>())
}

fn policy(names: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let (all, packages) = (available(ctx.files), installed(ctx.files));
    let one = |name: &&&str| {
        let current = packages.iter().find(|package| package.name == **name)?;
        let newest = all.first().unwrap_or(&current.version);
        let table = all.iter().map(|version| {
            let sign = if *version == current.version { "***" } else { "   " };
            format!(" {sign} {version} 500\n        500 {} Packages\n", repository(version))
        });
        Some(format!(
            "{name}:\n  Installed: {}\n  Candidate: {newest}\n  Version table:\n{}",
            current.version,
            table.collect::<String>()
        ))
    };
    ToolResult::stdout(names.iter().filter_map(|name| one(&name)).collect::<String>())
}

fn list(ctx: &MachineContext<'_>) -> ToolResult {
    let packages = installed(ctx.files).into_iter();
    let line = |it: Package| format!("{}/now {} amd64 [installed,local]\n", it.name, it.version);
    ToolResult::stdout("Listing... Done\n".to_owned() + &packages.map(line).collect::<String>())
}
