//! `xargs`, and the commands that `find -exec` and `awk` start.
//!
//! Models findutils.

use std::collections::VecDeque;

use super::work::Work;
use crate::getopt::Args;
use crate::process::{Kernel, Process};
use crate::tools::echo::unescape;
use crate::tools::options;
use crate::{ITEM_BYTES, Stream, list_size, replace_bounded};
use orrery_api::Str;
use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::{Printout, wrap};

/// The number of items that fit one command line.
const LINE_ITEMS: usize = 5000;

/// Programs that run one after another on behalf of a tool.
#[derive(Clone, Debug, Default)]
pub struct Batch {
    commands: VecDeque<Vec<Str>>,
    /// The exit code of the tool.
    code: i32,
    /// Whether a program that fails makes the tool fail.
    is_xargs: bool,
    prints_commands: bool,
}

impl Process {
    /// Runs the commands that a tool has left, and then restores its exit code.
    pub(crate) fn start_batch(&mut self, commands: Vec<Vec<Str>>) {
        if !commands.is_empty() {
            let commands = commands.into();
            let code = self.shell.code;
            self.work.push(Work::Batch(Batch { commands, code, ..Batch::default() }.into()));
        }
    }

    /// Starts the next program of a batch, or ends it.
    pub(super) fn continue_batch(&mut self, mut batch: Box<Batch>, kernel: &mut Kernel<'_>) {
        match self.shell.code {
            126 | 127 if batch.is_xargs => return,
            1.. if batch.is_xargs => batch.code = 123,
            _ => {}
        }
        let Some(argv) = batch.commands.pop_front() else { return self.finish(batch.code) };
        if batch.prints_commands {
            self.print(kernel, Stream::Err, &(argv.join(" ") + "\n"));
        }
        self.work.push(Work::Batch(batch));
        self.run_program(&argv, kernel);
    }

    /// Implements `xargs [OPTION]... COMMAND`, with `text` as its stdin.
    pub(crate) fn run_xargs(&mut self, args: &[Str], text: &str, kernel: &mut Kernel<'_>) {
        let args = options::parse("xargs", args, false).unwrap_or_default();
        let commands = commands(&args, text);
        self.shell.code = i32::from(commands.is_err());
        match commands {
            Ok(commands) => {
                let batch =
                    Batch { commands, code: 0, is_xargs: true, prints_commands: args.has('t') };
                self.work.push(Work::Batch(batch.into()));
            }
            Err(reason) => self.report(kernel, Stream::Err, &wrap!(reason, "xargs: {reason}\n")),
        }
    }
}

/// Builds the commands that `xargs` runs for the input `text`.
fn commands(args: &Args<'_>, text: &str) -> Result<VecDeque<Vec<Str>>, Printout> {
    let command = if args.operands.is_empty() { &["echo"] } else { &args.operands[..] };
    let command: Vec<Str> = command.iter().map(|arg| Str::from(*arg)).collect();
    let placeholder = args.value("I|i").map(|it| if it.is_empty() { "{}" } else { it });
    let delimiter =
        args.value('d').map(|it| unescape(it, true).0).or(args.has('0').then(|| "\0".into()));
    let mut budget = Budget::default();
    let mut charge = |bytes| budget.allocate(bytes).map_err(|limit| limit.printout());
    // The items, and the index of the first item of each line.
    let mut items = Vec::<Str>::new();
    let mut starts = Vec::new();
    for line in text.split_terminator(delimiter.as_deref().unwrap_or("\n")) {
        let start = items.len();
        match delimiter {
            Some(_) => items.push(line.into()),
            None => split_quoted(line.trim_start(), placeholder.is_none(), &mut items)?,
        }
        charge((items.len() - start) * ITEM_BYTES)?;
        starts.extend((items.len() > start).then_some(start));
    }
    let size = args
        .value("n|L|l")
        .map_or(Ok(LINE_ITEMS), |it| if it.is_empty() { Ok(1) } else { it.parse() });
    let size = size.ok().filter(|size| *size > 0).ok_or("invalid number of arguments or lines")?;
    let mut starts: Vec<usize> = match placeholder {
        Some(_) => starts,
        None if args.has("L|l") => starts.into_iter().step_by(size).collect(),
        None => (0..items.len()).step_by(size).collect(),
    };
    if items.is_empty() && placeholder.is_none() && !args.has('r') {
        starts.push(0);
    }
    starts.push(items.len());
    let mut commands = VecDeque::new();
    for group in starts.windows(2).map(|pair| &items[pair[0]..pair[1]]) {
        charge(list_size(&command))?;
        let mut argv = command.clone();
        match placeholder {
            None => argv.extend_from_slice(group),
            Some(placeholder) => {
                for arg in &mut argv {
                    let replaced = replace_bounded(arg, placeholder, &group[0]);
                    *arg = replaced.ok_or_else(|| Exceeded::Bytes.printout())?.into();
                    charge(arg.len())?;
                }
            }
        }
        commands.push_back(argv);
    }
    Ok(commands)
}

/// Appends the items of a line without their quotes. Blanks separate items if it `splits`.
fn split_quoted(line: &str, splits: bool, items: &mut Vec<Str>) -> Result<(), Printout> {
    let mut chars = line.chars();
    let mut item = None::<String>;
    let mut quote = None;
    while let Some(c) = chars.next() {
        orrery_sim::budget::check_size(items.len() * ITEM_BYTES)?;
        match (c, quote) {
            (' ' | '\t', None) if splits => items.extend(item.take().map(Str::from)),
            ('\\', None) => item.get_or_insert_default().extend(chars.next()),
            ('"' | '\'', None) => (quote, _) = (Some(c), item.get_or_insert_default()),
            _ if quote == Some(c) => quote = None,
            _ => item.get_or_insert_default().push(c),
        }
    }
    items.extend(item.map(Str::from));
    let Some(quote) = quote else { return Ok(()) };
    Err(format!(
        "unmatched {} quote; by default quotes are special to xargs unless you use the -0 option",
        if quote == '"' { "double" } else { "single" }
    )
    .into())
}
