//! `tree`: draws a folder with all that is below it.

use super::{MachineContext, ToolResult, parse_flags};
use orrery_sim::SharedSort;
use orrery_userland::files::{FileKind, absolute_path};
use orrery_userland::getopt::{Args, Style};

/// The deepest level that is drawn.
const DEPTH_MAX: usize = 64;

#[derive(Default)]
struct Drawing {
    text: String,
    folders: usize,
    files: usize,
}

/// Runs `tree [-ad] [-L LEVEL] [--noreport] [FOLDER...]`.
pub(super) fn tree(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let args = parse_flags(include_str!("console.support"), "tree", Style::Gnu, args)?;
    let depth = args.value("L").map_or(Some(DEPTH_MAX), |it| it.parse().ok());
    let depth = depth
        .filter(|it| *it > 0)
        .ok_or_else(|| ToolResult::failed(1, "tree: Invalid level, must be greater than 0.\n"))?;
    let mut drawing = Drawing::default();
    let mut code = 0;
    for name in if args.operands.is_empty() { &["."] } else { &args.operands[..] } {
        let path = absolute_path(ctx.cwd, name);
        if ctx.files.list(&path).is_ok() {
            drawing.text += &format!("{name}\n");
            drawing.folders += 1;
            drawing.add(&path, "", depth.min(DEPTH_MAX), &args, ctx);
        } else {
            drawing.text += &format!("{name}  [error opening dir]\n");
            code = 2;
        }
    }
    let Drawing { mut text, folders, files } = drawing;
    if !args.has("noreport") {
        text += &format!("\n{folders} director{}", if folders == 1 { "y" } else { "ies" });
        if !args.has("d") {
            text += &format!(", {files} file{}", if files == 1 { "" } else { "s" });
        }
        text.push('\n');
    }
    Ok(ToolResult { code, ..ToolResult::stdout(text) })
}

impl Drawing {
    fn add(
        &mut self,
        folder: &str,
        indent: &str,
        depth: usize,
        args: &Args<'_>,
        ctx: &MachineContext<'_>,
    ) {
        let mut entries = ctx.files.list(folder).unwrap_or_default();
        entries.retain(|(name, entry)| {
            (args.has("a") || !name.starts_with('.')) && (!args.has("d") || entry.is_dir())
        });
        entries.shared_sort_by(|a, b| a.0.cmp(&b.0));
        for (at, (name, entry)) in entries.iter().enumerate() {
            let is_last = at + 1 == entries.len();
            self.text += &format!("{indent}{} {name}", if is_last { "└──" } else { "├──" });
            if let FileKind::Link(target) = &entry.kind {
                self.text += &format!(" -> {target}");
            }
            self.text.push('\n');
            *(if entry.is_dir() { &mut self.folders } else { &mut self.files }) += 1;
            if entry.is_dir() && depth > 1 {
                let indent = format!("{indent}{}   ", if is_last { ' ' } else { '│' });
                self.add(&absolute_path(folder, name), &indent, depth - 1, args, ctx);
            }
        }
    }
}
