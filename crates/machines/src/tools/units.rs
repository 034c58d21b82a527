//! `systemctl`: inspects, starts and stops a machine's services.
//!
//! Models systemd 252 for the services that Kubernetes needs. Other units are not simulated and are
//! reported as not found.

use super::journal;
use super::processes::{self, Process};
use super::text::{date, lasting};
use super::{Deed, Look, Outcome, Service, Unit};
use crate::systemd::Units;
use orrery_api::Str;
use orrery_kubelet::cri;
use orrery_programs::Stream;
use orrery_sim::SharedSort;

/// Runs `systemctl COMMAND [UNIT]...`.
pub fn systemctl(args: &[&str], look: &Look<'_>) -> Outcome {
    let words: Vec<&str> = args.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    let Some((command, names)) = words.split_first() else {
        return Outcome::failed(1, "systemctl: name a command, such as status kubelet\n");
    };
    match *command {
        "daemon-reload" => return Outcome::does(Deed::Reload),
        "reboot" => return Outcome::does(Deed::Reboot),
        "reset-failed" => return Outcome::default(),
        "list-units" => return list(look),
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
        return Outcome::failed(1, format!("systemctl {command}: this is not simulated\n"));
    }
    if names.is_empty() {
        return Outcome::failed(1, "Too few arguments.\n");
    }
    let mut outcome = Outcome::default();
    for name in names {
        let short = name.trim_end_matches(".service");
        let Some(service) = look.services.iter().find(|it| it.unit.name() == short) else {
            return unknown(command, name);
        };
        if !command.starts_with("is-")
            && Units::read(look.files).files(short) != look.units.files(short)
        {
            let warning = format!(
                "Warning: The unit file, source configuration file or drop-ins of {short}.service \
                 changed on disk. Run 'systemctl daemon-reload' to reload units.\n"
            );
            outcome.said.push((Stream::Err, warning));
        }
        one(command, service, args, look, &mut outcome);
    }
    outcome
}

fn list(look: &Look<'_>) -> Outcome {
    let row = |it: &Service| {
        let ((active, sub), name) = (it.state(), format!("{}.service", it.unit.name()));
        [&name, "loaded", active, sub, it.unit.about().0].map(str::to_owned).to_vec()
    };
    let head = ["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"].map(str::to_owned).to_vec();
    let rows: Vec<_> = std::iter::once(head).chain(look.services.iter().map(row)).collect();
    Outcome::said(super::text::columns(&rows, 0))
}

fn unknown(command: &str, name: &str) -> Outcome {
    let whole = if name.contains('.') { name.to_owned() } else { format!("{name}.service") };
    match command {
        "status" => Outcome::failed(4, format!("Unit {whole} could not be found.\n")),
        "is-active" => Outcome { code: 3, ..Outcome::said("inactive\n") },
        "start" | "stop" | "restart" => {
            Outcome::failed(5, format!("Failed to {command} {whole}: Unit {whole} not found.\n"))
        }
        _ => Outcome::failed(
            1,
            format!("Failed to get unit file state for {whole}: No such file or directory\n"),
        ),
    }
}

fn one(command: &str, service: &Service, args: &[&str], look: &Look<'_>, outcome: &mut Outcome) {
    let Service { unit, stopped, .. } = *service;
    let mut say = |text: String| outcome.said.push((Stream::Out, text));
    match command {
        "status" => {
            say(status(service, args, look));
            outcome.code = if stopped.is_some() { 3 } else { 0 };
        }
        "is-active" => {
            say(format!("{}\n", service.state().0));
            outcome.code = if stopped.is_some() { 3 } else { 0 };
        }
        "is-enabled" => say("enabled\n".to_owned()),
        "cat" => {
            let units = Units::read(look.files);
            let files =
                units.files(unit.name()).iter().map(|(path, text)| format!("# {path}\n{text}"));
            say(files.collect::<Vec<_>>().join("\n"));
        }
        "enable" if args.contains(&"--now") => one("start", service, args, look, outcome),
        "disable" if args.contains(&"--now") => one("stop", service, args, look, outcome),
        "start" if stopped.is_some() => outcome.deeds.push(Deed::Start(unit)),
        "stop" if stopped.is_none() || service.trouble.is_some() => {
            outcome.deeds.push(Deed::Stop(unit));
        }
        "restart" => {
            if stopped.is_none() {
                outcome.deeds.push(Deed::Stop(unit));
            }
            outcome.deeds.push(Deed::Start(unit));
        }
        _ => {}
    }
}

/// Formats containerd's cgroup: its main process, if running, and all shims.
fn group(own: Option<u32>, look: &Look<'_>) -> String {
    let is_shim = |process: &Process| process.command.contains("containerd-shim");
    let mut all: Vec<(u32, String)> = processes::all(look)
        .into_iter()
        .filter(is_shim)
        .map(|process| (process.pid, process.command))
        .collect();
    all.extend(own.map(|pid| (pid, Unit::CONTAINERD.command(look))));
    all.shared_sort();
    let tasks = 11 * all.len();
    let limit = if own.is_some() { " (limit: 28907)" } else { "" };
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

fn status(service: &Service, args: &[&str], look: &Look<'_>) -> String {
    let Service { unit, started, stopped, ref trouble } = *service;
    let ((what, docs), name, command) = (unit.about(), unit.name(), unit.written(look));
    let folder = if matches!(unit, Unit::Control(_)) { "etc" } else { "lib" };
    let sign = if stopped.is_some() && trouble.is_none() { '○' } else { '●' };
    let mut out = format!(
        "{sign} {name}.service - {what}\n     Loaded: loaded \
         (/{folder}/systemd/system/{name}.service; enabled; preset: enabled)\n"
    );
    if unit == Unit::Kubelet {
        out += "    Drop-In: /usr/lib/systemd/system/kubelet.service.d\n             └─10-kubeadm.conf\n";
    }
    let pid = cri::pid(name, started);
    match (trouble, stopped) {
        (Some(trouble), _) => {
            let code = trouble.status();
            out += &format!(
                "     Active: activating (auto-restart) (Result: exit-code) since {}; {} ago\n       \
                 Docs: {docs}\n    Process: {pid} ExecStart={command} (code=exited, \
                 status={code})\n   Main PID: {pid} (code=exited, status={code})\n",
                date(trouble.at),
                lasting(look.now.since(trouble.at)),
            );
        }
        (None, Some(at)) => {
            out += &format!(
                "     Active: inactive (dead) since {}; {} ago\n   Duration: {}\n       Docs: \
                 {docs}\n    Process: {pid} ExecStart={command} (code=exited, status=0/SUCCESS)\n   \
                 Main PID: {pid} (code=exited, status=0/SUCCESS)\n",
                date(at),
                lasting(look.now.since(at)),
                lasting(at.since(started)),
            );
            // The shims keep running after containerd stops.
            if unit == Unit::CONTAINERD {
                out += &group(None, look);
            }
        }
        (None, None) => {
            out += &format!(
                "     Active: active (running) since {}; {} ago\n       Docs: {docs}\n   Main PID: \
                 {pid} ({name})\n",
                date(started),
                lasting(look.now.since(started)),
            );
            out += &match unit {
                Unit::CONTAINERD => group(Some(pid), look),
                _ => format!(
                    "      Tasks: 12 (limit: 28907)\n     Memory: 41.3M\n     CGroup: \
                     /system.slice/{name}.service\n             └─{pid} {}\n",
                    unit.command(look),
                ),
            };
        }
    }
    let count = args.iter().position(|arg| *arg == "-n").and_then(|at| args.get(at + 1));
    let count = count.and_then(|count| count.parse().ok()).unwrap_or(10);
    let lines = journal::lines(unit, look);
    let last: Vec<&Str> = lines[lines.len().saturating_sub(count)..].iter().collect();
    if !last.is_empty() {
        out.push('\n');
        last.iter().for_each(|line| out += &format!("{line}\n"));
    }
    out
}
