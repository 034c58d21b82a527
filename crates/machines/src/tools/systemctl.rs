//! `systemctl`: inspects, starts and stops a machine's services.
//!
//! Models systemd 252 for the services that Kubernetes needs. Other units are not simulated and are
//! reported as not found.

use super::journal;
use super::processes::{self, Process};
use super::text::{date, timespan};
use super::{Effect, MachineContext, Service, ToolResult, Unit};
use crate::systemd::UnitFiles;
use orrery_api::Str;
use orrery_kubelet::cri;
use orrery_programs::Stream;
use orrery_sim::SharedSort;

/// Runs `systemctl COMMAND [UNIT]...`.
pub fn systemctl(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let positional: Vec<&str> = args.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    let Some((command, names)) = positional.split_first() else {
        return ToolResult::failed(1, "systemctl: name a command, such as status kubelet\n");
    };
    match *command {
        "daemon-reload" => return ToolResult::with_effect(Effect::DaemonReload),
        "reboot" => return ToolResult::with_effect(Effect::Reboot),
        "reset-failed" => return ToolResult::default(),
        "list-units" => return list(ctx),
        _ => {}
    }
    if ![
        "start",
        "stop",
        "restart",
        "status",
        "is-active",
        "is-enabled",
        "enable",
        "disable",
        "cat",
    ]
    .contains(command)
    {
        return ToolResult::failed(1, format!("systemctl {command}: this is not simulated\n"));
    }
    if names.is_empty() {
        return ToolResult::failed(1, "Too few arguments.\n");
    }
    let mut result = ToolResult::default();
    for name in names {
        let short = name.trim_end_matches(".service");
        let Some(service) = ctx.services.iter().find(|it| it.unit.name() == short) else {
            return unit_not_found(command, name);
        };
        if !command.starts_with("is-")
            && UnitFiles::read(ctx.files).files(short) != ctx.units.files(short)
        {
            let warning = format!(
                "Warning: The unit file, source configuration file or drop-ins of {short}.service \
                 changed on disk. Run 'systemctl daemon-reload' to reload units.\n"
            );
            result.output.push((Stream::Err, warning));
        }
        run_on_unit(command, service, args, ctx, &mut result);
    }
    result
}

fn list(ctx: &MachineContext<'_>) -> ToolResult {
    let row = |it: &Service| {
        let ((active, sub), name) = (it.state(), format!("{}.service", it.unit.name()));
        [&name, "loaded", active, sub, it.unit.description_and_docs().0].map(str::to_owned).to_vec()
    };
    let header = ["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"].map(str::to_owned).to_vec();
    let rows: Vec<_> = std::iter::once(header).chain(ctx.services.iter().map(row)).collect();
    ToolResult::stdout(super::text::columns(&rows, 0))
}

fn unit_not_found(command: &str, name: &str) -> ToolResult {
    let full_name = if name.contains('.') { name.to_owned() } else { format!("{name}.service") };
    match command {
        "status" => ToolResult::failed(4, format!("Unit {full_name} could not be found.\n")),
        "is-active" => ToolResult { code: 3, ..ToolResult::stdout("inactive\n") },
        "start" | "stop" | "restart" => ToolResult::failed(
            5,
            format!("Failed to {command} {full_name}: Unit {full_name} not found.\n"),
        ),
        _ => ToolResult::failed(
            1,
            format!("Failed to get unit file state for {full_name}: No such file or directory\n"),
        ),
    }
}

fn run_on_unit(
    command: &str,
    service: &Service,
    args: &[&str],
    ctx: &MachineContext<'_>,
    result: &mut ToolResult,
) {
    let Service { unit, stopped, .. } = *service;
    let mut print = |text: String| result.output.push((Stream::Out, text));
    match command {
        "status" => {
            print(status(service, args, ctx));
            result.code = if stopped.is_some() { 3 } else { 0 };
        }
        "is-active" => {
            print(format!("{}\n", service.state().0));
            result.code = if stopped.is_some() { 3 } else { 0 };
        }
        "is-enabled" => print("enabled\n".to_owned()),
        "cat" => {
            let units = UnitFiles::read(ctx.files);
            let files =
                units.files(unit.name()).iter().map(|(path, text)| format!("# {path}\n{text}"));
            print(files.collect::<Vec<_>>().join("\n"));
        }
        "enable" if args.contains(&"--now") => run_on_unit("start", service, args, ctx, result),
        "disable" if args.contains(&"--now") => run_on_unit("stop", service, args, ctx, result),
        "start" if stopped.is_some() => result.effects.push(Effect::Start(unit)),
        "stop" if stopped.is_none() || service.failure.is_some() => {
            result.effects.push(Effect::Stop(unit));
        }
        "restart" => {
            if stopped.is_none() {
                result.effects.push(Effect::Stop(unit));
            }
            result.effects.push(Effect::Start(unit));
        }
        _ => {}
    }
}

/// Formats containerd's cgroup: its main process, if running, and all shims.
fn containerd_cgroup(main_pid: Option<u32>, ctx: &MachineContext<'_>) -> String {
    let is_shim = |process: &Process| process.command.contains("containerd-shim");
    let mut all: Vec<(u32, String)> = processes::all(ctx)
        .into_iter()
        .filter(is_shim)
        .map(|process| (process.pid, process.command))
        .collect();
    all.extend(main_pid.map(|pid| (pid, Unit::CONTAINERD.command(ctx))));
    all.shared_sort();
    let tasks = 11 * all.len();
    let limit = if main_pid.is_some() { " (limit: 28907)" } else { "" };
    let mut out = format!(
        "      Tasks: {tasks}{limit}\n     Memory: 118.4M\n     CGroup: \
         /system.slice/containerd.service\n"
    );
    for (at, (pid, command)) in all.iter().enumerate() {
        let branch = if at + 1 == all.len() { "└─" } else { "├─" };
        out += &format!("             {branch}{pid} {command}\n");
    }
    out
}

fn status(service: &Service, args: &[&str], ctx: &MachineContext<'_>) -> String {
    let Service { unit, started, stopped, ref failure } = *service;
    let ((description, docs), name, command) =
        (unit.description_and_docs(), unit.name(), unit.exec_start(ctx));
    let dir = if matches!(unit, Unit::ControlPlane(_)) { "etc" } else { "lib" };
    let sign = if stopped.is_some() && failure.is_none() { '○' } else { '●' };
    let mut out = format!(
        "{sign} {name}.service - {description}\n     Loaded: loaded \
         (/{dir}/systemd/system/{name}.service; enabled; preset: enabled)\n"
    );
    if unit == Unit::Kubelet {
        out += "    Drop-In: /usr/lib/systemd/system/kubelet.service.d\n             └─10-kubeadm.conf\n";
    }
    let pid = cri::pid(name, started);
    match (failure, stopped) {
        (Some(failure), _) => {
            let code = failure.status();
            out += &format!(
                "     Active: activating (auto-restart) (Result: exit-code) since {}; {} ago\n       \
                 Docs: {docs}\n    Process: {pid} ExecStart={command} (code=exited, \
                 status={code})\n   Main PID: {pid} (code=exited, status={code})\n",
                date(failure.at),
                timespan(ctx.now.since(failure.at)),
            );
        }
        (None, Some(at)) => {
            out += &format!(
                "     Active: inactive (dead) since {}; {} ago\n   Duration: {}\n       Docs: \
                 {docs}\n    Process: {pid} ExecStart={command} (code=exited, status=0/SUCCESS)\n   \
                 Main PID: {pid} (code=exited, status=0/SUCCESS)\n",
                date(at),
                timespan(ctx.now.since(at)),
                timespan(at.since(started)),
            );
            // The shims keep running after containerd stops.
            if unit == Unit::CONTAINERD {
                out += &containerd_cgroup(None, ctx);
            }
        }
        (None, None) => {
            out += &format!(
                "     Active: active (running) since {}; {} ago\n       Docs: {docs}\n   Main PID: \
                 {pid} ({name})\n",
                date(started),
                timespan(ctx.now.since(started)),
            );
            out += &match unit {
                Unit::CONTAINERD => containerd_cgroup(Some(pid), ctx),
                _ => format!(
                    "      Tasks: 12 (limit: 28907)\n     Memory: 41.3M\n     CGroup: \
                     /system.slice/{name}.service\n             └─{pid} {}\n",
                    unit.command(ctx),
                ),
            };
        }
    }
    let count = args.iter().position(|arg| *arg == "-n").and_then(|at| args.get(at + 1));
    let count = count.and_then(|count| count.parse().ok()).unwrap_or(10);
    let lines = journal::lines(unit, ctx);
    let last: Vec<&Str> = lines[lines.len().saturating_sub(count)..].iter().collect();
    if !last.is_empty() {
        out.push('\n');
        last.iter().for_each(|line| out += &format!("{line}\n"));
    }
    out
}
