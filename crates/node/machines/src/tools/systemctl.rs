//! `systemctl`: inspects, starts, stops and enables a machine's services.
//!
//! Models systemd 252 for the services that Kubernetes needs.

use super::systemctl_status::{property, status};
use super::{Effect, MachineContext, Service, ToolResult, Unit};
use crate::nfs;
use crate::systemd::{self, UnitFiles, unit_file_state};
use orrery_sim::declined;
use orrery_sim::support::{Support, Table};
use orrery_userland::Stream;
use orrery_userland::files::read_link;
use orrery_userland::getopt::{Args, Style};

pub(super) const SUPPORT: &str = include_str!("systemd.support");
/// The services of Debian that a real machine has besides the simulated ones.
const SYSTEM_UNITS: [&str; 7] =
    ["cron", "dbus", "networking", "rpcbind", "ssh", "sshd", "systemd-"];

/// Returns whether a unit has this name, which may end in `*`.
pub(super) fn matches_unit(name: &str, unit: Unit) -> bool {
    let name = name.trim_end_matches(".service");
    if unit == Unit::Nfs && nfs::ALIASES.contains(&name) {
        return true;
    }
    name.strip_suffix('*').map_or(unit.name() == name, |start| unit.name().starts_with(start))
}

/// Runs `systemctl [COMMAND] [UNIT]...`.
pub(super) fn systemctl(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let args = super::parse_flags(SUPPORT, "systemctl", Style::Gnu, args)?;
    if args.has("version") {
        return Ok(ToolResult::stdout("systemd 252 (252.38-1~deb12u1)\n"));
    }
    let (typed, names) = args.operands.split_first().unwrap_or((&"list-units", &[]));
    let command = match Table::of(SUPPORT, "systemctl commands").get(typed) {
        None => return Err(ToolResult::failed(1, format!("Unknown command verb {typed}.\n"))),
        Some(entry) if entry.support != Support::NotSimulated => entry.name(),
        Some(_) => return Err(ToolResult::not_simulated(&format!("systemctl {typed}"))),
    };
    match command {
        "daemon-reload" => return Ok(ToolResult::with_effect(Effect::DaemonReload)),
        "reboot" => return Ok(ToolResult::with_effect(Effect::Reboot)),
        "poweroff" => return Ok(ToolResult::with_effect(Effect::PowerOff)),
        "reset-failed" => return Ok(ToolResult::default()),
        "list-units" | "list-unit-files" => return list(command, names, &args, ctx),
        "status" | "show" if names.is_empty() => {
            return Err(ToolResult::not_simulated(&format!("systemctl {command} without a unit")));
        }
        _ if names.is_empty() => return Err(ToolResult::failed(1, "Too few arguments.\n")),
        _ => {}
    }
    let mut result = ToolResult::default();
    let mut codes = Vec::new();
    for name in names {
        let found = ctx.services.iter().filter(|it| matches_unit(name, it.unit));
        let mut parts: Vec<_> = found.map(|it| run_on_unit(command, it, &args, ctx)).collect();
        if parts.is_empty() {
            parts.push(unit_not_found(command, name)?);
        }
        for part in parts {
            if matches!(command, "status" | "cat" | "show") && !codes.is_empty() {
                result.output.push((Stream::Out, "\n".into()));
            }
            result.output.extend(part.output);
            result.effects.extend(part.effects);
            codes.push(part.code);
        }
    }
    // A query succeeds if it holds for any unit, and anything else fails with its first failure.
    let is_query = command.starts_with("is-");
    if !(is_query && codes.contains(&0)) {
        result.code = codes.into_iter().find(|code| *code != 0).unwrap_or(0);
    }
    let is_quiet = args.has("q") && (is_query || result.code == 0 && command.ends_with("able"));
    result.output.retain(|_| !is_quiet);
    Ok(result)
}

/// Runs `list-units` or `list-unit-files`.
fn list(
    command: &str,
    patterns: &[&str],
    args: &Args<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    if let Some(kind) = args.value("t").filter(|kind| *kind != "service") {
        return Err(ToolResult::not_simulated(&format!("systemctl: --type={kind}")));
    }
    let states = if args.has("failed") { Some("failed") } else { args.value("state") };
    let lists_units = command == "list-units";
    let header: &[&str] = match lists_units {
        true => &["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"],
        false => &["UNIT FILE", "STATE", "PRESET"],
    };
    let owned = |cells: &[&str]| cells.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>();
    let mut rows = if args.has("no-legend|q") { Vec::new() } else { vec![owned(header)] };
    for it in ctx.services {
        let (active, sub) = it.state();
        let name = format!("{}.service", it.unit.name());
        let row = match lists_units {
            true => vec![name.as_str(), "loaded", active, sub, it.unit.description_and_docs().0],
            false => vec![name.as_str(), unit_file_state(it.unit.name(), ctx.files), "enabled"],
        };
        let is_listed = match states {
            Some(states) => states.split(',').any(|state| row[1..row.len() - 1].contains(&state)),
            None => !lists_units || active != "inactive" || args.has("a"),
        };
        let is_named =
            patterns.is_empty() || patterns.iter().any(|name| matches_unit(name, it.unit));
        if is_listed && is_named {
            rows.push(owned(&row));
        }
    }
    Ok(ToolResult::stdout(super::text::columns(&rows, 0)))
}

/// Returns systemd's answer about a unit that does not exist, or refuses one that would.
fn unit_not_found(command: &str, name: &str) -> Result<ToolResult, ToolResult> {
    let unit = if name.contains('.') { name.to_owned() } else { format!("{name}.service") };
    if !unit.ends_with(".service") || SYSTEM_UNITS.iter().any(|it| name.starts_with(it)) {
        return Err(ToolResult::not_simulated(&format!("systemctl: the unit {unit}")));
    }
    let (code, text) = match command {
        "is-active" | "is-failed" => {
            let code = if command == "is-active" { 3 } else { 1 };
            return Ok(ToolResult { code, ..ToolResult::stdout("inactive\n") });
        }
        "status" | "show" => (4, format!("Unit {unit} could not be found.")),
        "cat" => (1, format!("No files found for {unit}.")),
        "stop" => (5, format!("Failed to stop {unit}: Unit {unit} not loaded.")),
        "is-enabled" => {
            (1, format!("Failed to get unit file state for {unit}: No such file or directory"))
        }
        "enable" | "disable" | "reenable" | "mask" | "unmask" => {
            (1, format!("Failed to {command} unit: Unit file {unit} does not exist."))
        }
        _ => (5, format!("Failed to {command} {unit}: Unit {unit} not found.")),
    };
    Ok(ToolResult::failed(code, text + "\n"))
}

fn run_on_unit(
    command: &str,
    service: &Service,
    args: &Args<'_>,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let name = service.unit.name();
    let is_running = service.stopped.is_none();
    let answer = |text: &str, code| ToolResult { code, ..ToolResult::stdout(format!("{text}\n")) };
    let active_code = if is_running { 0 } else { 3 };
    let mut result = match command {
        "is-active" => return answer(service.state().0, active_code),
        // systemd restarts these services without limit, so none ever counts as failed.
        "is-failed" => return answer(service.state().0, 1),
        "is-enabled" => {
            let state = unit_file_state(name, ctx.files);
            return answer(state, i32::from(state != "enabled"));
        }
        "show" => return show(service, args, ctx),
        "enable" | "reenable" | "disable" | "mask" | "unmask" => {
            return change_links(command, service, args.has("now"), ctx);
        }
        "status" => {
            let count = args.value("n").and_then(|count| count.parse().ok()).unwrap_or(10);
            ToolResult { code: active_code, ..ToolResult::stdout(status(service, count, ctx)) }
        }
        "cat" => match UnitFiles::read(ctx.files).files(name) {
            [] => ToolResult::not_simulated(&format!("systemctl: the unit file of {name}")),
            files => {
                let texts = files.iter().map(|(path, text)| format!("# {path}\n{text}"));
                ToolResult::stdout(texts.collect::<Vec<_>>().join("\n"))
            }
        },
        _ => change_state(command, service, ctx),
    };
    if UnitFiles::read(ctx.files).files(name) != ctx.units.files(name) {
        let warning = format!(
            "Warning: The unit file, source configuration file or drop-ins of {name}.service \
             changed on disk. Run 'systemctl daemon-reload' to reload units.\n"
        );
        result.output.insert(0, (Stream::Err, warning.into()));
    }
    result
}

/// Runs `show -p PROPERTY,...`.
fn show(service: &Service, args: &Args<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    if !args.has("p|P") {
        return ToolResult::not_simulated("systemctl show without --property");
    }
    let mut text = String::new();
    for name in args.values("p|P").into_iter().flat_map(|names| names.split(',')) {
        let Some(value) = property(name, service, ctx) else {
            return ToolResult::not_simulated(&format!("systemctl: the property {name}"));
        };
        text += &if args.has("value|P") { value + "\n" } else { format!("{name}={value}\n") };
    }
    ToolResult::stdout(text)
}

/// Starts, stops or restarts a service.
fn change_state(command: &str, service: &Service, ctx: &MachineContext<'_>) -> ToolResult {
    let unit = service.unit;
    let name = service.unit.name();
    let is_running = service.stopped.is_none();
    let refuse = |code, reason: &str| {
        ToolResult::failed(code, format!("Failed to {command} {name}.service: {reason}.\n"))
    };
    let (stops, starts) = match command {
        "reload" if matches!(name, "docker" | "crio") => {
            return ToolResult::not_simulated(&format!("systemctl reload {name}"));
        }
        "reload" if unit == Unit::Nfs && is_running => {
            return ToolResult::with_effect(nfs::enforce(&nfs::configured(ctx.files).exports));
        }
        "reload" if unit == Unit::Nfs => {
            return ToolResult::failed(
                1,
                format!("{name}.service is not active, cannot reload.\n"),
            );
        }
        "reload" => {
            return refuse(
                3,
                &format!("Job type reload is not applicable for unit {name}.service"),
            );
        }
        "stop" => (is_running || service.failure.is_some(), false),
        _ if unit_file_state(name, ctx.files) == "masked" => {
            return refuse(1, &format!("Unit {name}.service is masked"));
        }
        "start" => (false, !is_running),
        "try-restart" => (is_running, is_running),
        _ => (is_running, true),
    };
    let effects = [stops.then_some(Effect::Stop(unit)), starts.then_some(Effect::Start(unit))];
    let mut result =
        ToolResult { effects: effects.into_iter().flatten().collect(), ..ToolResult::default() };
    if starts && unit == Unit::Kubelet {
        let settings = crate::kubelet::start(ctx.units, (ctx.info, None), ctx.files);
        for setting in settings.into_iter().flat_map(|it| it.ignored.unsimulated) {
            result.output.push((Stream::Err, declined!("kubelet: {setting} is not simulated\n")));
        }
    }
    result
}

/// Enables, disables, masks or unmasks a service. `is_now` also starts or stops it.
fn change_links(
    command: &str,
    service: &Service,
    is_now: bool,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let name = service.unit.name();
    let (path, target) = match command.ends_with("mask") {
        true => (systemd::masking_link(name), "/dev/null".to_owned()),
        false => (systemd::enabling_link(name), systemd::unit_path(service.unit)),
    };
    let state = unit_file_state(name, ctx.files);
    let exists = read_link(ctx.files, &path).is_some() || ctx.files.stat(&path).is_ok();
    let refuse =
        |reason: String| ToolResult::failed(1, format!("Failed to {command} unit: {reason}.\n"));
    let change = match command {
        "enable" | "reenable" if state == "masked" => {
            return refuse(format!("Unit file {} is masked", systemd::masking_link(name)));
        }
        "mask" if exists && state != "masked" => {
            return refuse(format!("File {path} already exists"));
        }
        "enable" | "reenable" | "mask" if !exists => Some((
            format!("Created symlink {path} → {target}.\n"),
            Effect::Put(path.as_str().into(), systemd::symlink(&target)),
        )),
        "disable" | "unmask" if exists && (command == "disable" || state == "masked") => {
            Some((format!("Removed \"{path}\".\n"), Effect::Remove(path)))
        }
        _ => None,
    };
    let mut result = match command {
        "enable" | "reenable" if is_now => change_state("start", service, ctx),
        "disable" | "mask" if is_now => change_state("stop", service, ctx),
        _ => ToolResult::default(),
    };
    if let Some((text, effect)) = change {
        result.output.insert(0, (Stream::Err, text.into()));
        result.effects.insert(0, effect);
    }
    result.effects.insert(0, Effect::DaemonReload);
    result
}
