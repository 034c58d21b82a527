//! `ps`, `free` and `uptime`: a machine's processes and memory usage.
//!
//! Models procps. The process list has systemd, the services, and every container with its shim.

use super::{Look, Outcome, Service, ctr, foreign};
use orrery_kubelet::Seen;
use orrery_kubelet::cri::Engine;
use orrery_kubelet::cri::{self, Container};
use orrery_kubelet::workload;
use orrery_sim::{Duration, SharedSort, Time};

/// An entry in the process list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Process {
    pub pid: u32,
    /// The parent's PID.
    pub parent: u32,
    pub since: Time,
    /// The full command line.
    pub command: String,
}

/// Returns a container's command line.
pub fn command(seen: &Seen<'_>, run: &Container) -> String {
    let spec = &seen.pod().spec;
    let all = spec.init_containers.iter().chain(spec.containers.iter());
    let words =
        all.filter(|container| container.name == run.name).map(|it| workload::words(it, &[]));
    words.flatten().map(|word| word.to_string()).collect::<Vec<_>>().join(" ")
}

/// Returns all processes of a machine, sorted by PID.
pub fn all(look: &Look<'_>) -> Vec<Process> {
    let one = |name: &str, parent, since, command: String| Process {
        pid: cri::pid(name, since),
        parent,
        since,
        command,
    };
    let boot = look.installed;
    let mut all =
        vec![Process { pid: 1, parent: 0, since: boot, command: "/sbin/init".to_owned() }];
    all.push(one("sshd", 1, boot, "sshd: /usr/sbin/sshd -D [listener]".to_owned()));
    for Service { unit, started, .. } in look.services.iter().filter(|it| it.stopped.is_none()) {
        all.push(one(unit.name(), 1, *started, unit.command(look)));
    }
    let keeper = |namespace: &str, id: &str| match look.about.runtime {
        Engine::CriO => format!("/usr/libexec/crio/conmon -c {id} -r /usr/libexec/crio/crun"),
        _ => format!(
            "/usr/bin/containerd-shim-runc-v2 -namespace {namespace} -id {id} -address \
             /run/containerd/containerd.sock"
        ),
    };
    for it in foreign::all(look).into_iter().filter(|it| it.ended.is_none()) {
        let shim = one(&it.name, 1, it.since, keeper(&it.namespace, &it.id));
        all.extend([one(&it.id, shim.pid, it.since, it.command), shim]);
    }
    for seen in look.kubelet.into_iter().flat_map(|kubelet| kubelet.seen()) {
        let Some(sandbox) = seen.sandbox().filter(|sandbox| sandbox.ready) else { continue };
        let id = sandbox.id.to_string();
        let shim = one(&id, 1, seen.since(), keeper(ctr::namespace_of_pods(look), &id));
        let parent = shim.pid;
        all.push(shim);
        all.push(one(&format!("pause {id}"), parent, seen.since(), "/pause".to_owned()));
        for run in seen.containers().filter(|run| run.is_running()) {
            let since = run.times().map_or(seen.since(), |(started, _)| started);
            all.push(one(&run.id.to_string(), parent, since, command(&seen, run)));
        }
    }
    all.shared_sort_by_key(|process| process.pid);
    all
}

/// Runs `ps [aux|ax|-ef|axo pid,ppid,args]`.
pub fn ps(args: &[&str], look: &Look<'_>) -> Outcome {
    let letters: String = args.iter().map(|arg| arg.trim_start_matches('-')).collect();
    let columns = args.iter().position(|arg| arg.trim_start_matches('-').ends_with('o'));
    let columns = columns.and_then(|at| args.get(at + 1).copied());
    let is_all = letters.contains(['a', 'e', 'x', 'A']);
    let mut out = match (columns, letters.contains('f'), letters.contains('u')) {
        (Some(columns), ..) => {
            let head = columns.split(',').map(|name| format!("{:>5}", name.to_uppercase()));
            head.collect::<Vec<_>>().join(" ").replace(" ARGS", " COMMAND") + "\n"
        }
        (None, true, _) => "UID          PID    PPID  C STIME TTY          TIME CMD\n".to_owned(),
        (None, _, true) => {
            "USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND\n"
                .to_owned()
        }
        _ if is_all => "    PID TTY      STAT   TIME COMMAND\n".to_owned(),
        _ => "    PID TTY          TIME CMD\n".to_owned(),
    };
    for Process { pid, parent, since, command } in all(look).into_iter().filter(|_| is_all) {
        let clock = orrery_api::Timestamp::at(since).to_string();
        let clock = clock.get(11..16).unwrap_or_default().to_owned();
        out += &match (columns, letters.contains('f'), letters.contains('u')) {
            (Some(columns), ..) => {
                let cell = |name: &str| match name {
                    "pid" => format!("{pid:>5}"),
                    "ppid" => format!("{parent:>5}"),
                    "user" => "root".to_owned(),
                    "comm" => short(&command).to_owned(),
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
    Outcome::said(out)
}

/// Returns the executable's base name from a command line.
pub fn short(command: &str) -> &str {
    let program = command.split(' ').next().unwrap_or_default();
    program.rsplit('/').next().unwrap_or_default().trim_end_matches(':')
}

/// Runs `free [-h|-m]`. Used memory is estimated from the number of processes.
pub fn free(args: &[&str], look: &Look<'_>) -> Outcome {
    let total = look.memory >> 10;
    let used = (900_000 + 20_000 * all(look).len() as u64).min(total);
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
    let head = ["total", "used", "free", "shared", "buff/cache", "available"];
    let head = head.map(|name| format!("{name:>12}"));
    let none = ["0", "0", "0"].map(|zero| format!("{zero:>12}"));
    Outcome::said(format!(
        "       {}\nMem:   {}\nSwap:  {}\n",
        head.concat(),
        row.concat(),
        none.concat()
    ))
}

/// Runs `uptime`.
pub fn uptime(look: &Look<'_>) -> Outcome {
    let up: Duration = look.now.since(look.installed);
    let minutes = up.as_secs() / 60;
    let up = match minutes {
        0..60 => format!("{minutes} min"),
        _ => format!("{:>2}:{:02}", minutes / 60, minutes % 60),
    };
    let clock = orrery_api::Timestamp::at(look.now).to_string();
    let clock = clock.get(11..19).unwrap_or_default();
    Outcome::said(format!(" {clock} up {up},  1 user,  load average: 0.21, 0.18, 0.12\n"))
}
