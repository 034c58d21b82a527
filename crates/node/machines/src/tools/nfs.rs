//! `exportfs` and `showmount`.
//!
//! Models nfs-utils 2.6 for the state in [`crate::nfs`].

use super::{MachineContext, ToolResult, parse_flags};
use crate::nfs::{self, Export, ExportTable, Server};
use orrery_sim::{declined, wrap};
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, Style};

const SUPPORT: &str = include_str!("nfs.support");
/// The width of the column of paths in the list of `exportfs`.
const PATH_WIDTH: usize = 14;

/// Runs `exportfs`, which lists or changes the exports in force.
pub(super) fn exportfs(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let args = parse_flags(SUPPORT, "exportfs", Style::Gnu, args)?;
    let takes_all = args.has("a|r");
    let removes = args.has("u");
    let mut exports = nfs::in_force(ctx.files);
    if takes_all && !args.operands.is_empty() {
        let text = "exportfs: extra arguments are not permitted with -a or -r\n";
        return Err(ToolResult::failed(1, text));
    }
    if args.has("r") && removes {
        return Err(ToolResult::failed(1, "exportfs: -r and -u are incompatible\n"));
    }
    if !takes_all && args.operands.is_empty() {
        return Ok(ToolResult::stdout(list(&exports, &args)));
    }
    let mut named = match (takes_all, removes) {
        (true, true) => ExportTable { exports: exports.clone(), ..ExportTable::default() },
        (true, false) => nfs::configured(ctx.files),
        (false, _) => from_operands(&args),
    };
    exports.retain(|old| !args.has("r") && !named.exports.iter().any(|it| it.has_same_target(old)));
    let mut out = String::new();
    for export in std::mem::take(&mut named.exports) {
        if args.has("v") {
            let prefix = if removes { "un" } else { "" };
            out += &format!("{prefix}exporting {}:{}\n", export.client, export.path);
        }
        if removes {
            continue;
        }
        if let Err(error) = ctx.files.stat(&export.path) {
            named.add_error(wrap!(error, "Failed to stat {}: {error}", export.path));
        }
        exports.push(export);
    }
    Ok(ToolResult {
        output: vec![(Stream::Err, named.messages), (Stream::Out, out.into())],
        code: i32::from(named.has_errors),
        ..ToolResult::with_effect(nfs::enforce(&exports))
    })
}

/// Reads the operands `CLIENT:/PATH`, with the options of `-o`.
fn from_operands(args: &Args<'_>) -> ExportTable {
    let mut table = ExportTable::default();
    for operand in &args.operands {
        let export = match operand.split_once(":/") {
            Some((client, path)) => Export::new(path, client, args.value("o").unwrap_or_default()),
            None => Err(format!("Invalid exporting option: {operand}").into()),
        };
        match export {
            Ok(export) => table.exports.push(export),
            Err(reason) => table.add_error(&reason),
        }
    }
    table
}

fn list(exports: &[Export], args: &Args<'_>) -> String {
    let line = |it: &Export| {
        let Export { path, client, .. } = it;
        let options = format!("({})", it.all_options());
        if args.has("s") {
            return format!("{path}  {client}{options}\n");
        }
        let gap = if path.len() > PATH_WIDTH { "\n\t\t" } else { "\t" };
        let client = if client == "*" { "<world>" } else { client.as_str() };
        let options = if args.has("v") { options.as_str() } else { "" };
        format!("{path:<PATH_WIDTH$}{gap}{client}{options}\n")
    };
    exports.iter().map(line).collect()
}

/// Runs `showmount -e [HOST]`.
pub(super) fn showmount(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let args = parse_flags(SUPPORT, "showmount", Style::Gnu, args)?;
    if !args.has("e") {
        return Err(ToolResult::not_simulated("showmount without --exports"));
    }
    let host = args.operands.first().copied().unwrap_or(ctx.hostname.as_str());
    let failed = |reason: &str| ToolResult::failed(1, format!("clnt_create: RPC: {reason}\n"));
    let exports = match (ctx.nfs_server)(host) {
        None if host.parse::<std::net::Ipv4Addr>().is_ok() => return Err(failed("Timed out")),
        None => return Err(failed("Unknown host")),
        Some(Server::Stopped) => return Err(failed("Program not registered")),
        Some(Server::Assumed) => {
            let text = declined!(
                "showmount: {host} has no NFS server installed, and is assumed to export every \
                 folder; listing them is not simulated\n"
            );
            return Err(ToolResult::failed(2, text));
        }
        Some(Server::Running(exports)) => exports,
    };
    let mut out =
        if args.has("no-headers") { String::new() } else { format!("Export list for {host}:\n") };
    let width = exports.iter().map(|it| it.path.len()).max().unwrap_or(0);
    // The server lists the last folder first, with all of its clients.
    for (at, export) in exports.iter().enumerate().rev() {
        let is_same = |it: &&Export| it.path == export.path;
        if exports[..at].iter().all(|it| it.path != export.path) {
            let same = exports.iter().rev().filter(is_same);
            let clients: Vec<&str> = same.map(|it| it.client.as_str()).collect();
            out += &format!("{:<width$} {}\n", export.path, clients.join(","));
        }
    }
    Ok(ToolResult::stdout(out))
}
