//! `read` and `mapfile`: assign stdin to variables.

use crate::getopt::Args;
use crate::process::{Flow, Kernel, Process, Task};
use crate::shell::state::Var;
use crate::shell::timed::parse_duration;
use crate::shell::work::Work;
use crate::{BYTES_MAX, ITEM_BYTES, Stream};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;

/// A `read` or `mapfile` that waits for input.
#[derive(Clone, PartialEq, Debug)]
pub struct Read {
    names: Vec<Str>,
    target: Target,
    /// Whether backslashes are literal.
    is_raw: bool,
    /// The character that ends a record, and the maximum number of characters in one.
    pub end: (char, usize),
    /// The input so far.
    text: String,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Target {
    Variables,
    /// An array of the fields of a record.
    Fields,
    /// An array of all lines, and whether they lose their newline.
    Lines(bool),
}

impl Process {
    pub(super) fn start_read(&mut self, name: &str, args: &Args<'_>, kernel: &mut Kernel<'_>) {
        if self.io.input.is_some_and(|id| kernel.pipes.is_interactive(id)) {
            self.print(kernel, Stream::Err, args.value('p').unwrap_or_default());
        }
        if let Some(length) = args.value('t').and_then(parse_duration).filter(|it| !it.is_zero()) {
            let code = if self.shell.dialect.is_bash() { 142 } else { 1 };
            self.work.push(Work::Deadline(kernel.world.now() + length, code));
        }
        let target = match name {
            "read" if args.has('a') => Target::Fields,
            "read" => Target::Variables,
            _ => Target::Lines(args.has('t')),
        };
        let names = args.value('a').iter().chain(&args.operands).map(|it| Str::from(*it)).collect();
        let delimiter = args.value('d').map_or('\n', |it| it.chars().next().unwrap_or('\0'));
        let count = args.value('n').and_then(|count| count.parse().ok()).unwrap_or(usize::MAX);
        let is_raw = args.has('r');
        let end = (delimiter, count);
        let text = String::new();
        self.task = Some(Task::Read(Read { names, target, is_raw, end, text }.into()));
    }

    /// Reads one record, and assigns the input if it is then complete.
    pub(crate) fn resume_read(&mut self, mut read: Box<Read>, kernel: &mut Kernel<'_>) -> Flow {
        let input = self.io.input;
        let record = input.and_then(|id| kernel.pipes.take_record(id, read.end));
        if record.is_none() && input.is_some_and(|id| !kernel.pipes.is_closed(id)) {
            self.task = Some(Task::Read(read));
            return Flow::Blocked;
        }
        kernel.pipes.consume_eof(input.filter(|_| record.is_none()));
        let record = record.unwrap_or_default();
        let is_complete = record.ends_with(read.end.0) || record.chars().count() == read.end.1;
        let line = record.strip_suffix(read.end.0).unwrap_or(&record);
        let is_all = matches!(read.target, Target::Lines(_));
        let backslashes = line.len() - line.trim_end_matches('\\').len();
        let continues = is_all || !read.is_raw && backslashes % 2 == 1;
        read.text += if is_all { &record } else { &line[..line.len() - usize::from(continues)] };
        if read.text.len() > BYTES_MAX {
            self.abort(Exceeded::Bytes, kernel);
        } else if is_complete && continues {
            self.task = Some(Task::Read(read));
        } else {
            self.assign_input(&read);
            self.finish(i32::from(!is_complete && !is_all));
        }
        Flow::Continue
    }

    fn assign_input(&mut self, read: &Read) {
        const ITEMS_MAX: usize = BYTES_MAX / ITEM_BYTES + 1;
        let first = read.names.first().cloned();
        if let Target::Lines(trims) = read.target {
            let lines = read.text.split_inclusive('\n').take(ITEMS_MAX);
            let lines =
                lines.map(|line| if trims { line.trim_end_matches('\n') } else { line }.into());
            return self.shell.put(first.unwrap_or("MAPFILE".into()), Var::list(lines.collect()));
        }
        let unescaped =
            || read.text.split(r"\\").map(|it| it.replace('\\', "")).collect::<Vec<_>>().join(r"\");
        let line = if read.is_raw { read.text.clone() } else { unescaped() };
        let Some(first) = first else { return self.shell.set("REPLY", &line) };
        let ifs = self.shell.vars.get("IFS").map_or(" \t\n", |var| var.text.as_str()).to_owned();
        let is_blank = |c: char| c.is_whitespace() && ifs.contains(c);
        let is_separator = |c: char| ifs.contains(c);
        let mut rest = line.trim_matches(is_blank);
        // The blanks around a separator belong to it.
        let take_field = |rest: &mut &str| {
            let (field, after) = rest.split_at(rest.find(is_separator).unwrap_or(rest.len()));
            let after = after.trim_start_matches(is_blank);
            *rest = after.strip_prefix(is_separator).unwrap_or(after).trim_start_matches(is_blank);
            Str::from(field)
        };
        if read.target == Target::Fields {
            let fields = std::iter::from_fn(|| (!rest.is_empty()).then(|| take_field(&mut rest)));
            return self.shell.put(first, Var::list(fields.take(ITEMS_MAX).collect()));
        }
        for (at, name) in read.names.iter().enumerate() {
            let value =
                if at + 1 == read.names.len() { rest.into() } else { take_field(&mut rest) };
            self.shell.set(name, &value);
        }
    }
}
