//! `ps`: lists processes.
//!
//! Models procps and BusyBox. Departure: a shell runs its commands in its own process, and a
//! process maps no more memory than it uses.

use super::printf::pad;
use super::system::{MEMORY_KIB, group_name, user_name};
use super::{Call, ToolResult};
use crate::ProcessStatus;
use orrery_sim::declined;

/// The name, header, and width in procps and BusyBox of each column. Text has a negative width, and
/// a column that BusyBox lacks has 0.
const COLUMNS: [(&str, &str, i8, i8); 17] = [
    ("pid", "PID", 7, 5),
    ("ppid", "PPID", 7, 5),
    ("user", "USER", -8, -8),
    ("group", "GROUP", -8, -8),
    ("uid", "UID", 5, 0),
    ("gid", "GID", 5, 0),
    ("comm", "COMMAND", -15, -16),
    ("args", "COMMAND", -27, -64),
    ("command", "COMMAND", -27, 0),
    ("cmd", "CMD", -27, 0),
    ("stat", "STAT", -4, -4),
    ("tty", "TT", -8, -6),
    ("time", "TIME", 8, 5),
    ("vsz", "VSZ", 6, 4),
    ("rss", "RSS", 5, 4),
    ("%cpu", "%CPU", 4, 0),
    ("%mem", "%MEM", 4, 0),
];

/// Implements `ps [aux] [-ef] [-p PID] [-o COLUMN[=HEADER],...]`.
pub(super) fn ps(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let is_busybox = call.is_busybox();
    let format = match args.values('o').join(",") {
        format if !format.is_empty() => format,
        _ if is_busybox => "pid,user,time,args".into(),
        _ if args.has('u') => "user,pid,%cpu,%mem,vsz,rss,tty=TTY,stat,time,args".into(),
        _ if args.has('f') => "user=UID,pid,ppid,tty=TTY,time,cmd".into(),
        _ if args.has('x') => "pid,tty=TTY,stat,time,args".into(),
        _ => "pid,tty=TTY,time,comm=CMD".into(),
    };
    let mut columns = Vec::new();
    for item in format.split([',', ' ']) {
        let (name, header) = item.split_once('=').map_or((item, None), |(a, b)| (a, Some(b)));
        match COLUMNS.iter().find(|it| it.0 == name) {
            Some((.., 0)) if is_busybox => {
                let known = "user,group,comm,args,pid,ppid,pgid,etime,nice,rgroup,ruser,time,tty,\
                             vsz,sid,stat,rss";
                return call
                    .fail(1, format!("bad -o argument '{name}', supported arguments: {known}"));
            }
            Some(it) => {
                columns.push((name, header.unwrap_or(it.1), if is_busybox { it.3 } else { it.2 }))
            }
            None => return call.fail(2, declined!("the column {name} is not simulated")),
        }
    }
    let line = |cell: &dyn Fn(&str, &str) -> String, is_left_aligned: bool| {
        let cells = columns.iter().map(|(name, header, width)| {
            let text = cell(name, header);
            let len = header.len().max(width.unsigned_abs().into());
            if *width < 0 || is_left_aligned {
                format!("{text:<0$}", len.min(64))
            } else {
                pad(&text, len, " ")
            }
        });
        cells.collect::<Vec<_>>().join(" ").trim_end().to_owned() + "\n"
    };
    if !args.has("no-headers") && columns.iter().any(|(_, header, _)| !header.is_empty()) {
        call.print(line(&|_, header| header.to_owned(), is_busybox));
    }
    let own = (call.world.process_env().uid, call.world.process_env().gid);
    let mut processes = call.world.processes();
    let is_selected = |list: &str, pid: u32| list.split(',').any(|it| it.parse() == Ok(pid));
    processes.retain(|(pid, _)| args.value('p').is_none_or(|list| is_selected(list, *pid)));
    for (pid, command) in &processes {
        let status = call.world.process_status(*pid);
        let (uid, gid) = status.owner.unwrap_or(own);
        let user = user_name(call, uid).unwrap_or_else(|| uid.to_string());
        let group = group_name(call, gid).unwrap_or_else(|| gid.to_string());
        let cell = |name: &str, _: &str| match name {
            "pid" => pid.to_string(),
            "user" => user.clone(),
            "group" => group.clone(),
            "uid" => uid.to_string(),
            "gid" => gid.to_string(),
            _ => status_cell(name, (command, status), is_busybox || args.has("u|x")),
        };
        call.print(line(&cell, false));
    }
    Ok(i32::from(processes.is_empty() && args.has('p')))
}

/// Returns a column that does not name the process or its user.
fn status_cell(name: &str, (command, status): (&str, ProcessStatus), is_bsd: bool) -> String {
    let program = command.split([' ', ':']).next().and_then(|path| path.rsplit('/').next());
    let program = program.unwrap_or_default();
    let seconds = status.cpu_time.as_secs();
    let permille = status.memory / (MEMORY_KIB << 10).div_ceil(1000);
    match name {
        "ppid" => status.parent.to_string(),
        "comm" => program.chars().take(15).collect(),
        "stat" => if program == "ps" || status.is_busy { "R" } else { "S" }.into(),
        "tty" => "?".into(),
        "time" if is_bsd => format!("{}:{:02}", seconds / 60, seconds % 60),
        "time" => format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60),
        "vsz" | "rss" => (status.memory >> 10).to_string(),
        "%cpu" => if status.is_busy { "99.9" } else { "0.0" }.into(),
        "%mem" => format!("{}.{}", permille / 10, permille % 10),
        _ => command.replace('\n', " "),
    }
}
