//! `ps`, `free` and `uptime`: a machine's processes and memory usage.
//!
//! Models procps. The process list has systemd, the services, and every container with its shim.

use super::{MachineContext, Service, ToolResult, Unit, containers, ctr};
use crate::kernel;
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_images as images;
use orrery_kubelet::Seen;
use orrery_kubelet::cri::Engine;
use orrery_kubelet::cri::{self, Container};
use orrery_sim::{Duration, SharedSort, Time};

/// An entry in the process list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Process {
    pub pid: u32,
    /// The parent's PID.
    pub parent: u32,
    pub started_at: Time,
    /// The full command line.
    pub command: String,
    pub owner: Owner,
}

/// What a process belongs to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Owner {
    Service(Unit),
    /// A pod's container: pod UID and container name.
    Pod(Uid, Str),
    Other,
}

/// Returns a container's command line.
pub(super) fn command(record: &Seen<'_>, run: &Container) -> String {
    argv(record, run).join(" ")
}

/// Returns a container's program and arguments.
pub(super) fn argv(record: &Seen<'_>, run: &Container) -> Vec<Str> {
    let spec = &record.pod().spec;
    let all = spec.init_containers.iter().chain(spec.containers.iter());
    let args = all.filter(|container| container.name == run.name).map(|it| images::argv(it, &[]));
    args.flatten().collect()
}

/// Returns all processes of a machine, sorted by PID.
pub(super) fn all(ctx: &MachineContext<'_>) -> Vec<Process> {
    let spawn = |name: &str, parent, started_at, command: String| Process {
        pid: cri::pid(name, started_at),
        parent,
        started_at,
        command,
        owner: Owner::Other,
    };
    let boot = ctx.installed_at;
    let mut all = vec![Process { pid: 1, ..spawn("init", 0, boot, "/sbin/init".to_owned()) }];
    all.push(spawn("sshd", 1, boot, "sshd: /usr/sbin/sshd -D [listener]".to_owned()));
    for Service { unit, started, .. } in ctx.services.iter().filter(|it| it.stopped.is_none()) {
        let owner = Owner::Service(*unit);
        all.push(Process { owner, ..spawn(unit.name(), 1, *started, unit.command(ctx)) });
    }
    let shim_command = |namespace: &str, id: &str| match ctx.info.runtime {
        Engine::CriO => format!("/usr/libexec/crio/conmon -c {id} -r /usr/libexec/crio/crun"),
        _ => format!(
            "/usr/bin/containerd-shim-runc-v2 -namespace {namespace} -id {id} -address \
             /run/containerd/containerd.sock"
        ),
    };
    for it in containers::list_unmanaged(ctx).into_iter().filter(|it| it.ended.is_none()) {
        let shim = spawn(&it.name, 1, it.started_at, shim_command(&it.namespace, &it.id));
        all.extend([spawn(&it.id, shim.pid, it.started_at, it.command), shim]);
    }
    for record in ctx.kubelet.into_iter().flat_map(|kubelet| kubelet.seen()) {
        let Some(sandbox) = record.sandbox().filter(|sandbox| sandbox.ready) else { continue };
        let id = sandbox.id.to_string();
        let shim = spawn(&id, 1, record.since(), shim_command(ctr::namespace_of_pods(ctx), &id));
        let parent = shim.pid;
        all.push(shim);
        all.push(spawn(&format!("pause {id}"), parent, record.since(), "/pause".to_owned()));
        for run in record.containers().filter(|run| run.is_running()) {
            let started_at = run.times().map_or(record.since(), |(started, _)| started);
            let process = spawn(&run.id.to_string(), parent, started_at, command(&record, run));
            all.push(Process { owner: Owner::Pod(record.uid(), run.name.clone()), ..process });
        }
    }
    all.shared_sort_by_key(|process| process.pid);
    all
}

/// Runs `ps [aux|ax|-ef|axo pid,ppid,args]`.
pub(super) fn ps(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let letters: String = args.iter().map(|arg| arg.trim_start_matches('-')).collect();
    let columns = args.iter().position(|arg| arg.trim_start_matches('-').ends_with('o'));
    let columns = columns.and_then(|at| args.get(at + 1).copied());
    let is_all = letters.contains(['a', 'e', 'x', 'A']);
    let mut out = match (columns, letters.contains('f'), letters.contains('u')) {
        (Some(columns), ..) => {
            let header = columns.split(',').map(|name| format!("{:>5}", name.to_uppercase()));
            header.collect::<Vec<_>>().join(" ").replace(" ARGS", " COMMAND") + "\n"
        }
        (None, true, _) => "UID          PID    PPID  C STIME TTY          TIME CMD\n".to_owned(),
        (None, _, true) => {
            "USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND\n"
                .to_owned()
        }
        _ if is_all => "    PID TTY      STAT   TIME COMMAND\n".to_owned(),
        _ => "    PID TTY          TIME CMD\n".to_owned(),
    };
    for Process { pid, parent, started_at, command, .. } in all(ctx).into_iter().filter(|_| is_all)
    {
        let clock = orrery_api::Timestamp::at(started_at).to_string();
        let clock = clock.get(11..16).unwrap_or_default().to_owned();
        out += &match (columns, letters.contains('f'), letters.contains('u')) {
            (Some(columns), ..) => {
                let cell = |name: &str| match name {
                    "pid" => format!("{pid:>5}"),
                    "ppid" => format!("{parent:>5}"),
                    "user" => "root".to_owned(),
                    "comm" => program_name(&command).to_owned(),
                    "args" | "cmd" | "command" => command.clone(),
                    _ => "-".to_owned(),
                };
                columns.split(',').map(cell).collect::<Vec<_>>().join(" ") + "\n"
            }
            (None, true, _) => {
                format!("root     {pid:>7} {parent:>7}  0 {clock} ?        00:00:00 {command}\n")
            }
            (None, _, true) => format!(
                "root     {pid:>7}  0.0  0.1  16000  4000 ?        Ssl  {clock}   0:00 {command}\n"
            ),
            _ => format!("{pid:>7} ?        Ssl    0:00 {command}\n"),
        };
    }
    if !is_all {
        out += "   4000 pts/0    00:00:00 bash\n   4100 pts/0    00:00:00 ps\n";
    }
    ToolResult::stdout(out)
}

/// Returns the executable's base name from a command line.
pub(super) fn program_name(command: &str) -> &str {
    let program = command.split(' ').next().unwrap_or_default();
    program.rsplit('/').next().unwrap_or_default().trim_end_matches(':')
}

/// Runs `free [-h|-m]`. Used memory is estimated from the number of processes.
pub(super) fn free(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let total = ctx.memory >> 10;
    let used = (900_000 + 20_000 * all(ctx).len() as u64).min(total);
    let cache = (total / 4).min(total - used);
    let size = |kilobytes: u64| match () {
        () if args.contains(&"-h") && kilobytes >= 1 << 20 => {
            format!("{:.1}Gi", kilobytes as f64 / f64::from(1 << 20))
        }
        () if args.contains(&"-h") => format!("{}Mi", kilobytes >> 10),
        () if args.contains(&"-m") => (kilobytes >> 10).to_string(),
        () if args.contains(&"-g") => (kilobytes >> 20).to_string(),
        () => kilobytes.to_string(),
    };
    let row = [total, used, total - used - cache, 1284, cache, total - used]
        .map(|it| format!("{:>12}", size(it)));
    let header = ["total", "used", "free", "shared", "buff/cache", "available"];
    let header = header.map(|name| format!("{name:>12}"));
    let swap = match kernel::has_swap(ctx.files) {
        true => size(kernel::SWAP_SIZE),
        false => "0".to_owned(),
    };
    let swap = [&swap, "0", &swap].map(|it| format!("{it:>12}"));
    ToolResult::stdout(format!(
        "       {}\nMem:   {}\nSwap:  {}\n",
        header.concat(),
        row.concat(),
        swap.concat()
    ))
}

/// Runs `uptime`.
pub(super) fn uptime(ctx: &MachineContext<'_>) -> ToolResult {
    let up: Duration = ctx.now.since(ctx.installed_at);
    let minutes = up.as_secs() / 60;
    let up = match minutes {
        0..60 => format!("{minutes} min"),
        _ => format!("{:>2}:{:02}", minutes / 60, minutes % 60),
    };
    let clock = orrery_api::Timestamp::at(ctx.now).to_string();
    let clock = clock.get(11..19).unwrap_or_default();
    ToolResult::stdout(format!(" {clock} up {up},  1 user,  load average: 0.21, 0.18, 0.12\n"))
}
