//! The input and output of an awk program: records, and printing to files and commands.

use super::{AwkInterpreter, Expr, ITEM_BYTES, Val};

/// An operand of `awk`.
pub(crate) enum Input<'a> {
    /// The name and text of a file.
    File(&'a str, &'a str),
    /// `NAME=VALUE`, which takes effect when the files before it have been read.
    Assignment(&'a str, &'a str),
}

/// The destination of a text.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Output {
    Stdout,
    Stderr,
    /// A file, and whether the text is appended to it.
    File(String, bool),
    /// The stdin of a command.
    Pipe(String),
    /// The text is a command to run.
    System,
}

impl Output {
    fn name(&self) -> Option<&str> {
        if let Self::File(name, _) | Self::Pipe(name) = self { Some(name) } else { None }
    }
}

impl<'a> AwkInterpreter<'a> {
    /// Reads a record, and counts it in `NR` and `FNR`.
    pub(super) fn next_record(&mut self) -> Option<&'a str> {
        while self.unread.is_empty() {
            match self.inputs.pop()? {
                Input::Assignment(name, value) => self.set(name, value),
                Input::File(name, text) => {
                    self.vars.insert("FILENAME".into(), Val::Text(name.to_owned()));
                    self.vars.insert("FNR".into(), Val::Num(0.0));
                    self.unread = text;
                }
            }
        }
        let text = self.unread;
        let separator = self.variable("RS");
        let end = match separator.chars().count() {
            // Blank lines separate paragraphs.
            0 => text
                .find("\n\n")
                .map(|at| at..text.len() - text[at..].trim_start_matches('\n').len()),
            1 => text.find(&separator).map(|at| at..at + separator.len()),
            _ => self.compile(&separator)?.find(text, 0).and_then(|groups| groups[0].clone()),
        };
        let len = if separator.is_empty() { text.trim_end_matches('\n').len() } else { text.len() };
        let end = end.filter(|end| !end.is_empty()).unwrap_or(len..text.len());
        self.unread = &text[end.end..];
        for name in ["NR", "FNR"] {
            let count = self.vars.get(name).map_or(0.0, Val::number);
            self.vars.insert(name.into(), Val::Num(count + 1.0));
        }
        Some(&text[..end.start])
    }

    /// Formats the output of `print`.
    pub(super) fn record(&mut self, values: &[Expr]) -> String {
        let texts: Vec<String> = values.iter().map(|value| self.value(value).text()).collect();
        let text = match texts.is_empty() {
            true => self.line.clone(),
            false => self.join(&texts, &self.variable("OFS")).unwrap_or_default(),
        };
        text + &self.variable("ORS")
    }

    /// Prints to stdout, or to the target of a redirection.
    pub(super) fn print(&mut self, text: &str, target: Option<&(&str, Expr)>) {
        let output = match target.map(|(operator, name)| (*operator, self.value(name).text())) {
            None => Output::Stdout,
            Some((_, name)) if name == "/dev/stdout" => Output::Stdout,
            Some((_, name)) if name == "/dev/stderr" => Output::Stderr,
            Some(("|", command)) => Output::Pipe(command),
            Some((operator, name)) => Output::File(name, operator == ">>"),
        };
        self.emit(output, text);
    }

    pub(super) fn emit(&mut self, output: Output, text: &str) {
        self.output_bytes += text.len();
        if !self.fits(self.output_bytes) || !self.step(self.streams.len() as u64 / 8) {
            return;
        }
        let name = output.name();
        let (list, open) = match name {
            Some(_) => {
                let at = self.streams.iter().position(|(open, _)| open.name() == name);
                (&mut self.streams, at)
            }
            None => {
                let continues = self.outputs.last().is_some_and(|(last, _)| *last == output);
                let at = (continues && output != Output::System).then(|| self.outputs.len() - 1);
                (&mut self.outputs, at)
            }
        };
        match open {
            Some(at) => list[at].1 += text,
            None => {
                self.output_bytes += ITEM_BYTES + name.map_or(0, str::len);
                list.push((output, text.to_owned()));
            }
        }
    }

    /// Implements `close`: writes a file, or runs a command.
    pub(super) fn close(&mut self, name: &str) -> Val {
        let at = self.streams.iter().position(|(open, _)| open.name() == Some(name));
        self.outputs.extend(at.map(|at| self.streams.remove(at)));
        Val::Num(if at.is_some() { 0.0 } else { -1.0 })
    }
}
