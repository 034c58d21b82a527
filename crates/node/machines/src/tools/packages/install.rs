//! `apt-get install`, `upgrade` and `remove`.

use super::save;
use crate::packages::{Package, available, files_of, installed, parse_version};
use crate::tools::{Effect, MachineContext, ToolResult, Unit};
use orrery_sim::{Duration, Printout, declined};
use orrery_userland::getopt::Args;
use orrery_userland::{Stream, glob};

const READING_LISTS: &str = "Reading package lists... Done\nBuilding dependency tree... Done\n\
    Reading state information... Done\n";
const HELD_ERROR: &str =
    "E: Held packages were changed and -y was used without --allow-change-held-packages.\n";
const DOWNGRADE_ERROR: &str =
    "E: Packages were downgraded and -y was used without --allow-downgrades.\n";
/// Packages and what they depend on.
const DEPENDENCIES: [(&str, &str); 8] = [
    ("dnsutils", "bind9-dnsutils"),
    ("docker-ce", "containerd.io"),
    ("docker.io", "containerd"),
    ("kubeadm", "cri-tools"),
    ("kubelet", "kubernetes-cni"),
    ("nfs-kernel-server", "nfs-common"),
    ("nfs-utils", "nfs-common"),
    ("nfs-utils", "nfs-kernel-server"),
];
/// The time to install one package.
const INSTALL_TIME: Duration = Duration::from_secs(2);

/// Returns a failure with this stdout and stderr, and exit code 100.
fn failure(output: &str, error: impl Into<Printout>) -> ToolResult {
    let output = vec![(Stream::Out, output.into()), (Stream::Err, error.into())];
    ToolResult { output, code: 100, ..ToolResult::default() }
}

/// Resolves a spec such as `kubelet=1.36.2-*`; `None` if the package is not simulated.
fn resolve(spec: &str, ctx: &MachineContext<'_>) -> Result<Option<Package>, String> {
    let (name, pattern) = spec.split_once('=').unwrap_or((spec, "*"));
    let all = available(name, ctx.files);
    match all.iter().find(|(version, _)| glob::matches(pattern, version)) {
        Some((version, _)) => Ok(Some(Package::new(name, version))),
        None if !all.is_empty() => {
            Err(format!("E: Version '{pattern}' for '{name}' was not found\n"))
        }
        // These come from a repository that the machine does not have yet.
        None if name.starts_with("containerd")
            || matches!(name, "kubeadm" | "kubectl" | "kubelet" | "kubernetes-cni") =>
        {
            Err(format!("E: Unable to locate package {name}\n"))
        }
        None => Ok(None),
    }
}

/// Returns a heading and the names of the packages under it, or nothing if there are none.
fn section(heading: &str, names: &[&str]) -> String {
    match names {
        [] => String::new(),
        _ => format!("The following {heading}:\n  {}\n", names.join(" ")),
    }
}

/// Runs `apt-get upgrade`, which installs the newest version of every package that is not held.
pub(super) fn upgrade(specs: &[&str], args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let all = installed(ctx.files);
    let has_update = |it: &&Package| {
        let newest = available(&it.name, ctx.files).first().map(|it| parse_version(&it.0));
        !it.is_held && newest > Some(parse_version(&it.version))
    };
    let names = all.iter().filter(has_update).map(|it| it.name.as_str());
    install(&specs.iter().copied().chain(names).collect::<Vec<_>>(), args, ctx)
}

/// Runs `apt-get install`.
pub(super) fn install(specs: &[&str], args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let packages = installed(ctx.files);
    let current = |name: &str| packages.iter().find(|it| it.name == name);
    let is_named = |name: &str| specs.iter().any(|it| it.split('=').next() == Some(name));
    let needed = DEPENDENCIES.iter().filter(|(name, needed)| {
        is_named(name) && current(name).is_none() && current(needed).is_none()
    });
    let mut out = READING_LISTS.to_owned();
    let mut notes = Printout::default();
    let mut chosen = Vec::<Package>::new();
    let mut found = 0;
    for spec in specs.iter().chain(needed.map(|(_, needed)| needed)) {
        let wanted = match resolve(spec, ctx) {
            Ok(Some(wanted)) => wanted,
            Ok(None) => {
                notes +=
                    declined!("W: The package {spec} is not simulated, and is not installed.\n");
                continue;
            }
            Err(error) => return failure(&out, &error),
        };
        found += 1;
        let Package { name, version, .. } = &wanted;
        match current(name) {
            Some(old) if old.version == *version => {
                out += &format!("{name} is already the newest version ({version}).\n");
            }
            None if args.has("only-upgrade") => {
                out += &format!(
                    "Skipping {name}, it is not installed and only upgrades are requested.\n"
                );
            }
            _ if chosen.iter().any(|it| it.name == *name) => {}
            _ => chosen.push(wanted),
        }
    }
    if found == 0 && !notes.is_empty() {
        return failure(&out, &notes);
    }
    let mut result = match summarize(&chosen, &packages, args, &mut out) {
        Err(error) => failure(&out, error),
        Ok(()) if args.has("s") => ToolResult::stdout(out),
        Ok(()) => unpack(out, chosen, packages, ctx),
    };
    result.output.push((Stream::Err, notes));
    result
}

/// Describes the planned changes, and returns the error if the flags do not allow them.
fn summarize(
    chosen: &[Package],
    packages: &[Package],
    args: &Args<'_>,
    out: &mut String,
) -> Result<(), &'static str> {
    let [mut new, mut held, mut newer, mut older]: [Vec<&str>; 4] = Default::default();
    for Package { name, version, .. } in chosen {
        let old = packages.iter().find(|it| it.name == *name);
        held.extend(old.is_some_and(|it| it.is_held).then_some(name.as_str()));
        match old {
            None => new.push(name),
            Some(old) if parse_version(&old.version) > parse_version(version) => older.push(name),
            Some(_) => newer.push(name),
        }
    }
    *out += &section("NEW packages will be installed", &new);
    *out += &section("held packages will be changed", &held);
    *out += &section("packages will be upgraded", &newer);
    *out += &section("packages will be DOWNGRADED", &older);
    let downgraded =
        if older.is_empty() { String::new() } else { format!("{} downgraded, ", older.len()) };
    *out += &format!(
        "{} upgraded, {} newly installed, {downgraded}0 to remove and 0 not upgraded.\n",
        newer.len(),
        new.len()
    );
    // Without `-y`, apt would ask, and the user is taken to agree.
    if args.has("y") && !older.is_empty() && !args.has("allow-downgrades") {
        return Err(DOWNGRADE_ERROR);
    }
    if args.has("y") && !held.is_empty() && !args.has("allow-change-held-packages") {
        return Err(HELD_ERROR);
    }
    Ok(())
}

/// Installs the chosen package versions. Existing configuration files are kept.
fn unpack(
    mut out: String,
    chosen: Vec<Package>,
    mut packages: Vec<Package>,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let mut effects = Vec::new();
    let mut starts = crate::nfs::after_install(&chosen);
    let mut setup = String::new();
    let duration = INSTALL_TIME * (chosen.len() as u32);
    for package in chosen {
        let Package { name, version, .. } = &package;
        out += &format!("Preparing to unpack .../{name}_{version}_amd64.deb ...\n");
        setup += &format!("Setting up {name} ({version}) ...\n");
        if let Some(old) = packages.iter_mut().find(|it| it.name == *name) {
            out += &format!("Unpacking {name} ({version}) over ({}) ...\n", old.version);
            old.version = package.version;
            continue;
        }
        out += &format!("Unpacking {name} ({version}) ...\n");
        let missing = files_of(name).into_iter().filter(|(path, _)| ctx.files.entry(path).is_err());
        effects.extend(missing.map(|(path, entry)| Effect::Put(path.into(), entry)));
        starts.push(Effect::DaemonReload);
        if name.starts_with("containerd") {
            // The two packages of containerd replace each other.
            packages.retain(|it| !it.name.starts_with("containerd"));
            starts.extend([Effect::Stop(Unit::CONTAINERD), Effect::Start(Unit::CONTAINERD)]);
        }
        packages.push(package);
    }
    effects.push(save(&packages));
    effects.extend(starts);
    ToolResult { duration, effects, ..ToolResult::stdout(out + &setup) }
}

/// Runs `apt-get remove`, which stops a package's service. Its configuration files remain.
pub(super) fn remove(patterns: &[&str], args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let is_named = |it: &Package| patterns.iter().any(|pattern| glob::matches(pattern, &it.name));
    let (removed, kept): (Vec<Package>, Vec<Package>) =
        installed(ctx.files).into_iter().partition(is_named);
    let names: Vec<&str> = removed.iter().map(|it| it.name.as_str()).collect();
    let mut out = READING_LISTS.to_owned();
    for name in patterns.iter().filter(|it| !names.iter().any(|name| glob::matches(it, name))) {
        out += &format!("Package '{name}' is not installed, so not removed\n");
    }
    out += &section("packages will be REMOVED", &names);
    out +=
        &format!("0 upgraded, 0 newly installed, {} to remove and 0 not upgraded.\n", names.len());
    let is_held = removed.iter().any(|it| it.is_held);
    if is_held && args.has("y") && !args.has("allow-change-held-packages") {
        return failure(&out, HELD_ERROR);
    }
    if args.has("s") {
        return ToolResult::stdout(out);
    }
    let mut effects = vec![save(&kept)];
    for Package { name, version, .. } in &removed {
        out += &format!("Removing {name} ({version}) ...\n");
        effects.extend((name == crate::nfs::PACKAGE).then_some(Effect::Stop(Unit::Nfs)));
        effects.extend((name == "kubelet").then_some(Effect::Stop(Unit::Kubelet)));
        effects.extend(name.starts_with("containerd").then_some(Effect::Stop(Unit::CONTAINERD)));
    }
    ToolResult { effects, ..ToolResult::stdout(out) }
}
