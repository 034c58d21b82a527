//! `sed`: the stream editor.
//!
//! Models GNU sed, with the commonly used commands.

use super::{Args, Call, Outcome};
use crate::BYTES_MAX;
use crate::files::Kind;
use crate::regex::Regex;

/// Implements `sed [-n] [-i] [-E] [-e SCRIPT] SCRIPT [FILE]...`. Supports the commands `s`, `y`,
/// `p`, `d`, `q`, `=`, `a`, `i` and `c`, with line or regex addresses, separated by `;`.
pub fn sed(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "ef");
    let mut words = args.operands.clone();
    let given: Vec<&str> = args.values('e');
    let script = match given.is_empty() {
        false => given.join("\n"),
        true if words.is_empty() => {
            let text = "no script specified\nUsage: sed [OPTION]... {script} [input-file]...";
            return call.fail(1, text);
        }
        true => words.remove(0).to_owned(),
    };
    let extended = args.has('E') || args.has('r');
    let Some(edits) = Edit::all(&script, extended) else {
        let text = match call.is_busybox() {
            true => format!("unsupported command in '{script}'"),
            false => format!("-e expression #1, char {}: unknown command", script.len()),
        };
        return call.fail(1, &text);
    };
    let needs_end = edits.iter().any(|edit| edit.needs_end());
    let in_place = args.has('i');
    let (texts, is_whole) = call.texts(&words, !needs_end)?;
    for (name, text) in texts {
        let Some((out, has_quit)) = edited(&edits, &text, args.has('n')) else {
            return call.fail(4, "memory exhausted");
        };
        call.has_enough |= has_quit;
        if !in_place || name.is_empty() {
            call.say(out);
            continue;
        }
        let path = call.path(&name);
        if let Err(fault) = call.world.write(&path, Kind::Text(out.into())) {
            call.blame(&name, fault);
            return Ok(4);
        }
    }
    Ok(if is_whole { 0 } else { 2 })
}

/// Runs the commands on `text`. Returns the output and whether `q` ran, or `None` if the output
/// exceeds [`BYTES_MAX`].
fn edited(edits: &[Edit], text: &str, is_silent: bool) -> Option<(String, bool)> {
    let mut out = String::new();
    let lines: Vec<&str> = text.lines().collect();
    let mut within = vec![false; edits.len()];
    for (at, line) in lines.iter().enumerate() {
        let place = (at + 1, lines.len());
        let mut line = (*line).to_owned();
        let (mut is_gone, mut quits, mut after) = (false, false, String::new());
        for (edit, within) in edits.iter().zip(&mut within) {
            if !edit.is_for(place, &line, within) {
                continue;
            }
            match &edit.what {
                What::Delete => is_gone = true,
                What::Print => out += &format!("{line}\n"),
                What::Quit => quits = true,
                What::Number => out += &format!("{}\n", at + 1),
                What::Append(text) => after += &format!("{text}\n"),
                What::Insert(text) => out += &format!("{text}\n"),
                What::Change(text) => {
                    out += &format!("{text}\n");
                    is_gone = true;
                }
                What::Turn(from, to) => {
                    let turned = |c| from.iter().position(|it| *it == c).map_or(c, |at| to[at]);
                    line = line.chars().map(turned).collect();
                }
                What::Replace { regex, with, which, prints } => {
                    if let Some(new) = replaced(regex, &line, with, *which) {
                        if new.len() > BYTES_MAX {
                            return None;
                        }
                        line = new;
                        if *prints {
                            out += &format!("{line}\n");
                        }
                    }
                }
            }
            if is_gone || quits {
                break;
            }
        }
        if !is_gone && !is_silent {
            out += &format!("{line}\n");
        }
        out += &after;
        if out.len() > BYTES_MAX {
            return None;
        }
        if quits {
            return Some((out, true));
        }
    }
    if !text.ends_with('\n') && out.ends_with('\n') && !text.is_empty() {
        out.pop();
    }
    Some((out, false))
}

/// A `sed` command with its address range.
struct Edit {
    from: Option<Line>,
    to: Option<Line>,
    is_negated: bool,
    what: What,
}

enum Line {
    Number(usize),
    Last,
    Matching(Regex),
}

enum What {
    Delete,
    Print,
    Quit,
    Number,
    Append(String),
    Insert(String),
    Change(String),
    Turn(Vec<char>, Vec<char>),
    /// `s`. `occurrence` is the match to replace, or 0 for all.
    Replace {
        regex: Regex,
        with: String,
        which: usize,
        prints: bool,
    },
}

impl Line {
    fn read(text: &str, extended: bool) -> Option<(Option<Self>, &str)> {
        if let Some(rest) = text.strip_prefix('$') {
            return Some((Some(Self::Last), rest));
        }
        if let Some(inner) = text.strip_prefix('/') {
            let (source, rest) = part(inner, '/')?;
            return Some((Some(Self::Matching(Regex::new(&source, extended, false)?)), rest));
        }
        let len = text.bytes().take_while(u8::is_ascii_digit).count();
        Some((text[..len].parse().ok().map(Self::Number), &text[len..]))
    }

    fn is_it(&self, (at, count): (usize, usize), text: &str) -> bool {
        match self {
            Self::Number(number) => *number == at,
            Self::Last => at == count,
            Self::Matching(regex) => regex.is_in(text),
        }
    }
}

impl Edit {
    fn all(script: &str, extended: bool) -> Option<Vec<Self>> {
        let separates = [';', ' ', '\n', '\t'];
        let mut edits = Vec::new();
        let mut rest = script.trim_start_matches(separates);
        while !rest.is_empty() {
            let (edit, behind) = Self::one(rest, extended)?;
            edits.push(edit);
            rest = behind.trim_start_matches(separates);
        }
        Some(edits)
    }

    fn one(text: &str, extended: bool) -> Option<(Self, &str)> {
        let (from, mut rest) = Line::read(text, extended)?;
        let mut to = None;
        if let Some(behind) = rest.strip_prefix(',') {
            (to, rest) = Line::read(behind, extended)?;
        }
        rest = rest.trim_start();
        let behind = rest.strip_prefix('!');
        let is_negated = behind.is_some();
        rest = behind.unwrap_or(rest).trim_start();
        let mark = rest.chars().next()?;
        rest = &rest[mark.len_utf8()..];
        let what = match mark {
            'd' => What::Delete,
            'p' => What::Print,
            'q' => What::Quit,
            '=' => What::Number,
            'a' | 'i' | 'c' => {
                let (line, behind) = rest.split_once('\n').unwrap_or((rest, ""));
                let line = line.trim_start().trim_start_matches('\\').trim_start().to_owned();
                rest = behind;
                match mark {
                    'a' => What::Append(line),
                    'i' => What::Insert(line),
                    _ => What::Change(line),
                }
            }
            'y' => {
                let border = rest.chars().next()?;
                let (from, behind) = part(&rest[border.len_utf8()..], border)?;
                let (to, behind) = part(behind, border)?;
                rest = behind;
                let (from, to): (Vec<char>, Vec<char>) =
                    (from.chars().collect(), to.chars().collect());
                if from.len() != to.len() {
                    return None;
                }
                What::Turn(from, to)
            }
            's' => {
                let (what, behind) = replacement(rest, extended)?;
                rest = behind;
                what
            }
            _ => return None,
        };
        Some((Self { from, to, is_negated, what }, rest))
    }

    /// Returns whether the command uses the `$` address, which requires reading to EOF.
    fn needs_end(&self) -> bool {
        [&self.from, &self.to].iter().any(|line| matches!(line, Some(Line::Last)))
    }

    /// Returns whether the command applies to this line. `in_range` tracks whether its range is
    /// active.
    fn is_for(&self, at: (usize, usize), text: &str, within: &mut bool) -> bool {
        let found = match (&self.from, &self.to) {
            (None, _) => true,
            (Some(from), None) => from.is_it(at, text),
            (Some(_), Some(to)) if *within => {
                *within = match to {
                    Line::Number(last) => at.0 < *last,
                    to => !to.is_it(at, text),
                };
                true
            }
            (Some(from), Some(to)) => {
                let begins = from.is_it(at, text);
                *within = begins && !matches!(to, Line::Number(last) if *last <= at.0);
                begins
            }
        };
        found != self.is_negated
    }
}

/// Parses the `/FROM/TO/FLAGS` of an `s` command.
fn replacement(text: &str, extended: bool) -> Option<(What, &str)> {
    let border = text.chars().next()?;
    let (source, rest) = part(&text[border.len_utf8()..], border)?;
    let (with, mut rest) = part(rest, border)?;
    let (mut which, mut prints, mut folds) = (1, false, false);
    while let Some(flag) = rest.chars().next() {
        match flag {
            'g' => which = 0,
            'p' => prints = true,
            'i' | 'I' => folds = true,
            '1'..='9' => which = flag as usize - '0' as usize,
            _ => break,
        }
        rest = &rest[1..];
    }
    let regex = Regex::new(&source, extended, folds)?;
    Some((What::Replace { regex, with, which, prints }, rest))
}

/// Splits at the next unescaped delimiter, and unescapes the delimiters before it.
fn part(text: &str, border: char) -> Option<(String, &str)> {
    let (mut part, mut is_escaped) = (String::new(), false);
    for (at, c) in text.char_indices() {
        if c == border && !is_escaped {
            return Some((part, &text[at + c.len_utf8()..]));
        }
        if is_escaped && c == border {
            part.pop();
        }
        is_escaped = c == '\\' && !is_escaped;
        part.push(c);
    }
    None
}

/// Substitutes matches in a line, or returns `None` if nothing is replaced. Stops early once the
/// result exceeds [`BYTES_MAX`].
fn replaced(regex: &Regex, line: &str, with: &str, which: usize) -> Option<String> {
    let (mut out, mut from, mut count, mut has_changed) = (String::new(), 0, 0, false);
    while let Some(groups) = regex.find(line, from) {
        let Some(range) = groups[0].clone() else { break };
        count += 1;
        out.push_str(&line[from..range.start]);
        if which != 0 && count != which {
            out.push_str(&line[range.clone()]);
        } else {
            has_changed = true;
            let mut letters = with.chars();
            while let Some(c) = letters.next().filter(|_| out.len() <= BYTES_MAX) {
                let group = |at: usize| groups.get(at).cloned().flatten().map_or("", |r| &line[r]);
                match c {
                    '&' => out.push_str(group(0)),
                    '\\' => match letters.next() {
                        Some(digit @ '0'..='9') => {
                            out.push_str(group(digit as usize - '0' as usize));
                        }
                        Some('n') => out.push('\n'),
                        Some('t') => out.push('\t'),
                        Some(other) => out.push(other),
                        None => {}
                    },
                    c => out.push(c),
                }
            }
        }
        from = range.end;
        if range.is_empty() {
            let Some(c) = line[from..].chars().next() else { break };
            out.push(c);
            from += c.len_utf8();
        }
        if which != 0 && count == which || out.len() > BYTES_MAX {
            break;
        }
    }
    has_changed.then(|| out + &line[from..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_edited() {
        let check = |script: &str, text: &str, expected: &str| {
            let edits = Edit::all(script, false).expect(script);
            let out = edited(&edits, text, false).map(|(out, _)| out);
            assert_eq!(out.as_deref(), Some(expected), "{script}");
        };
        check("s/a/b/g", "aa\nca\n", "bb\ncb\n");
        check("s/a/b/2; s#c#/#", "aa c\n", "ab /\n");
        check(r"s/\(a\)b/[\1&]/", "xab", "x[aab]");
        check("2d", "1\n2\n3\n", "1\n3\n");
        check("$d", "1\n2\n3\n", "1\n2\n");
        check("/b/,/d/d", "a\nb\nc\nd\ne\n", "a\ne\n");
        check("/b/!d", "a\nb\n", "b\n");
        check("1a x", "1\n2\n", "1\nx\n2\n");
        check("y/ab/cd/", "abc\n", "cdc\n");
        check("2q", "1\n2\n3\n", "1\n2\n");
        let edits = Edit::all("/b/p", false).expect("valid script");
        assert_eq!(edited(&edits, "a\nb\n", true), Some(("b\n".to_owned(), false)));
        let edits = Edit::all(&"s/.*/&&/;".repeat(60), false).expect("valid script");
        assert_eq!(edited(&edits, "abcd\n", false), None);
        assert!(Edit::all("x", false).is_none() && Edit::all("s/a/b", false).is_none());
    }
}
