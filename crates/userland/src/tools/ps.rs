//! `ps`: lists processes.
//!
//! Models procps and BusyBox. Departure: processes use no CPU time or memory, and every process
//! other than the first and `ps` itself is a child of PID 1.

use super::printf::pad;
use super::system::{group_name, user_name};
use super::{Call, ToolResult};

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
    let (args, is_busybox) = (call.options, call.is_busybox());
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
                    .fail(1, &format!("bad -o argument '{name}', supported arguments: {known}"));
            }
            Some(it) => {
                columns.push((name, header.unwrap_or(it.1), if is_busybox { it.3 } else { it.2 }))
            }
            None => return call.fail(2, &format!("the column {name} is not simulated")),
        }
    }
    let line = |cell: &dyn Fn(&str, &str) -> String, is_left_aligned: bool| {
        let cells = columns.iter().map(|(name, header, width)| {
            let (text, len) = (cell(name, header), header.len().max(width.unsigned_abs().into()));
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
    let (uid, gid) = (call.world.process_env().uid, call.world.process_env().gid);
    let user = user_name(call, uid).unwrap_or_else(|| uid.to_string());
    let group = group_name(call, gid).unwrap_or_else(|| gid.to_string());
    let mut processes = call.world.processes();
    let is_selected = |list: &str, pid: u32| list.split(',').any(|it| it.parse() == Ok(pid));
    processes.retain(|(pid, _)| args.value('p').is_none_or(|list| is_selected(list, *pid)));
    for (pid, command) in &processes {
        let program = command.split([' ', ':']).next().and_then(|path| path.rsplit('/').next());
        let program = program.unwrap_or_default();
        let cell = |name: &str, _: &str| match name {
            "pid" => pid.to_string(),
            "ppid" => u8::from(*pid != 1 && program != "ps").to_string(),
            "user" => user.clone(),
            "group" => group.clone(),
            "uid" => uid.to_string(),
            "gid" => gid.to_string(),
            "comm" => program.chars().take(15).collect(),
            "stat" => if program == "ps" { "R" } else { "S" }.into(),
            "tty" => "?".into(),
            "time" => if is_busybox || args.has("u|x") { "0:00" } else { "00:00:00" }.into(),
            "vsz" | "rss" => "0".into(),
            "%cpu" | "%mem" => "0.0".into(),
            _ => command.replace('\n', " "),
        };
        call.print(line(&cell, false));
    }
    Ok(i32::from(processes.is_empty() && args.has('p')))
}
