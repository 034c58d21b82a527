//! `systemctl status` and `systemctl show`: the state of one service.
//!
//! Models systemd 252.

use super::processes::{self, Process};
use super::text::{date, timespan};
use super::{MachineContext, Service, Unit, journal};
use crate::systemd::{unit_file_state, unit_path};
use orrery_kubelet::cri;
use orrery_sim::SharedSort;

/// Returns the paths of a service's unit file and drop-ins.
fn paths(unit: Unit, ctx: &MachineContext<'_>) -> (String, Vec<String>) {
    let mut paths = ctx.units.files(unit.name()).iter().map(|(path, _)| path.to_string());
    // Debian 12 names the packages' directory by its older path.
    let path = paths.next().unwrap_or_else(|| unit_path(unit)).replace("/usr/lib/", "/lib/");
    (path, paths.collect())
}

/// Returns the value of a property, if it is simulated.
pub(super) fn property(name: &str, service: &Service, ctx: &MachineContext<'_>) -> Option<String> {
    let unit = service.unit;
    let is_running = service.stopped.is_none();
    Some(match name {
        "Id" => format!("{}.service", unit.name()),
        "Description" => unit.description_and_docs().0.to_owned(),
        "ActiveState" => service.state().0.to_owned(),
        "SubState" => service.state().1.to_owned(),
        "UnitFileState" => unit_file_state(unit.name(), ctx.files).to_owned(),
        "FragmentPath" => paths(unit, ctx).0,
        "DropInPaths" => paths(unit, ctx).1.join(" "),
        "MainPID" if is_running => cri::pid(unit.name(), service.started).to_string(),
        "MainPID" => "0".to_owned(),
        _ => return None,
    })
}

/// Formats the lines about a service's files.
fn loaded(unit: Unit, ctx: &MachineContext<'_>) -> String {
    let (path, drop_ins) = paths(unit, ctx);
    let name = unit.name();
    let mut out = match unit_file_state(name, ctx.files) {
        "masked" => format!("     Loaded: masked (Reason: Unit {name}.service is masked.)\n"),
        state => format!("     Loaded: loaded ({path}; {state}; preset: enabled)\n"),
    };
    let mut last_dir = "";
    for (dir, file) in drop_ins.iter().filter_map(|path| path.rsplit_once('/')) {
        if dir == last_dir {
            out.pop();
            out += &format!(", {file}\n");
        } else {
            let label = if last_dir.is_empty() { "Drop-In:" } else { "" };
            out += &format!("{label:>12} {dir}\n             └─{file}\n");
        }
        last_dir = dir;
    }
    out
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

/// Formats a service's status with its last `count` journal lines.
pub(super) fn status(service: &Service, count: usize, ctx: &MachineContext<'_>) -> String {
    let Service { unit, started, stopped, ref failure } = *service;
    let (description, docs) = unit.description_and_docs();
    let name = unit.name();
    let command = unit.exec_start(ctx);
    let sign = if stopped.is_some() && failure.is_none() { '○' } else { '●' };
    let mut out = format!("{sign} {name}.service - {description}\n{}", loaded(unit, ctx));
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
        (None, None) if unit == Unit::Nfs => {
            out += &format!(
                "     Active: active (exited) since {}; {} ago\n   Main PID: {pid} (code=exited, \
                 status=0/SUCCESS)\n",
                date(started),
                timespan(ctx.now.since(started)),
            );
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
    let lines = journal::lines(unit, ctx);
    let last = &lines[lines.len().saturating_sub(count)..];
    if !last.is_empty() {
        out.push('\n');
        last.iter().for_each(|line| out += &format!("{line}\n"));
    }
    out
}
