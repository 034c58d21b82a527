//! `sed`: the stream editor.
//!
//! Models GNU sed, with the commonly used commands.

use super::{Args, Call, ToolResult};
use crate::files::FileKind;
use crate::regex::Regex;
use orrery_sim::budget::{Budget, Exceeded, check_size};

/// Implements `sed [-n] [-i] [-E] [-e SCRIPT] SCRIPT [FILE]...`. Supports the commands `s`, `y`,
/// `p`, `d`, `q`, `=`, `a`, `i` and `c`, with line or regex addresses, separated by `;`.
pub fn sed(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "ef");
    let mut operands = args.operands.clone();
    let given: Vec<&str> = args.values('e');
    let script = match given.is_empty() {
        false => given.join("\n"),
        true if operands.is_empty() => {
            let text = "no script specified\nUsage: sed [OPTION]... {script} [input-file]...";
            return call.fail(1, text);
        }
        true => operands.remove(0).to_owned(),
    };
    let extended = args.has('E') || args.has('r');
    let Some(commands) = SedCommand::parse_script(&script, extended) else {
        let text = match call.is_busybox() {
            true => format!("unsupported command in '{script}'"),
            false => format!("-e expression #1, char {}: unknown command", script.len()),
        };
        return call.fail(1, &text);
    };
    let needs_eof = commands.iter().any(|command| command.needs_eof());
    let in_place = args.has('i');
    let (texts, all_read) = call.file_contents(&operands, !needs_eof)?;
    let mut budget = Budget::default();
    for (name, text) in texts {
        let (out, has_quit) = match run_commands(&commands, &text, args.has('n'), &mut budget) {
            Ok(result) => result,
            Err(limit) => return call.fail(4, &limit.to_string()),
        };
        call.is_done_reading |= has_quit;
        if !in_place || name.is_empty() {
            call.print(out);
            continue;
        }
        let path = call.path(&name);
        if let Err(error) = call.world.write(&path, FileKind::Text(out.into())) {
            call.print_fs_error(&name, error);
            return Ok(4);
        }
    }
    Ok(if all_read { 0 } else { 2 })
}

/// Runs the commands on `text`. Returns the output and whether `q` ran.
fn run_commands(
    commands: &[SedCommand],
    text: &str,
    is_silent: bool,
    budget: &mut Budget,
) -> Result<(String, bool), Exceeded> {
    let mut out = String::new();
    let count = text.lines().count();
    let mut in_range = vec![false; commands.len()];
    for (at, line) in text.lines().enumerate() {
        let position = (at + 1, count);
        let mut line = line.to_owned();
        let (mut is_deleted, mut quits, mut after) = (false, false, String::new());
        for (command, in_range) in commands.iter().zip(&mut in_range) {
            budget.step(command.steps(&line))?;
            if !command.applies_to(position, &line, in_range) {
                continue;
            }
            match &command.action {
                SedAction::Delete => is_deleted = true,
                SedAction::Print => out += &format!("{line}\n"),
                SedAction::Quit => quits = true,
                SedAction::LineNumber => out += &format!("{}\n", at + 1),
                SedAction::Append(text) => after += &format!("{text}\n"),
                SedAction::Insert(text) => out += &format!("{text}\n"),
                SedAction::Change(text) => {
                    out += &format!("{text}\n");
                    is_deleted = true;
                }
                SedAction::Transliterate(from, to) => {
                    let translate = |c| from.iter().position(|it| *it == c).map_or(c, |at| to[at]);
                    line = line.chars().map(translate).collect();
                }
                SedAction::Substitute { regex, with, occurrence, prints } => {
                    if let Some(new) = substitute(regex, &line, with, *occurrence, budget)? {
                        line = new;
                        if *prints {
                            out += &format!("{line}\n");
                        }
                    }
                }
            }
            check_size(out.len() + after.len())?;
            if is_deleted || quits {
                break;
            }
        }
        if !is_deleted && !is_silent {
            out += &format!("{line}\n");
        }
        out += &after;
        check_size(out.len())?;
        if quits {
            return Ok((out, true));
        }
    }
    if !text.ends_with('\n') && out.ends_with('\n') && !text.is_empty() {
        out.pop();
    }
    Ok((out, false))
}

/// A `sed` command with its address range.
struct SedCommand {
    from: Option<Address>,
    to: Option<Address>,
    is_negated: bool,
    action: SedAction,
}

enum Address {
    Number(usize),
    Last,
    Matching(Regex),
}

enum SedAction {
    Delete,
    Print,
    Quit,
    LineNumber,
    Append(String),
    Insert(String),
    Change(String),
    Transliterate(Vec<char>, Vec<char>),
    /// `s`. `occurrence` is the match to replace, or 0 for all.
    Substitute {
        regex: Regex,
        with: String,
        occurrence: usize,
        prints: bool,
    },
}

impl Address {
    fn parse(text: &str, extended: bool) -> Option<(Option<Self>, &str)> {
        if let Some(rest) = text.strip_prefix('$') {
            return Some((Some(Self::Last), rest));
        }
        if let Some(inner) = text.strip_prefix('/') {
            let (source, rest) = delimited(inner, '/')?;
            return Some((Some(Self::Matching(Regex::new(&source, extended, false)?)), rest));
        }
        let len = text.bytes().take_while(u8::is_ascii_digit).count();
        Some((text[..len].parse().ok().map(Self::Number), &text[len..]))
    }

    fn matches(&self, (at, count): (usize, usize), text: &str) -> bool {
        match self {
            Self::Number(number) => *number == at,
            Self::Last => at == count,
            Self::Matching(regex) => regex.is_match(text),
        }
    }
}

impl SedCommand {
    fn parse_script(script: &str, extended: bool) -> Option<Vec<Self>> {
        let separators = [';', ' ', '\n', '\t'];
        let mut commands = Vec::new();
        let mut rest = script.trim_start_matches(separators);
        while !rest.is_empty() {
            let (command, after) = Self::parse(rest, extended)?;
            commands.push(command);
            rest = after.trim_start_matches(separators);
        }
        Some(commands)
    }

    fn parse(text: &str, extended: bool) -> Option<(Self, &str)> {
        let (from, mut rest) = Address::parse(text, extended)?;
        let mut to = None;
        if let Some(after) = rest.strip_prefix(',') {
            (to, rest) = Address::parse(after, extended)?;
        }
        rest = rest.trim_start();
        let after = rest.strip_prefix('!');
        let is_negated = after.is_some();
        rest = after.unwrap_or(rest).trim_start();
        let letter = rest.chars().next()?;
        rest = &rest[letter.len_utf8()..];
        let action = match letter {
            'd' => SedAction::Delete,
            'p' => SedAction::Print,
            'q' => SedAction::Quit,
            '=' => SedAction::LineNumber,
            'a' | 'i' | 'c' => {
                let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
                let line = line.trim_start().trim_start_matches('\\').trim_start().to_owned();
                rest = after;
                match letter {
                    'a' => SedAction::Append(line),
                    'i' => SedAction::Insert(line),
                    _ => SedAction::Change(line),
                }
            }
            'y' => {
                let delimiter = rest.chars().next()?;
                let (from, after) = delimited(&rest[delimiter.len_utf8()..], delimiter)?;
                let (to, after) = delimited(after, delimiter)?;
                rest = after;
                let (from, to): (Vec<char>, Vec<char>) =
                    (from.chars().collect(), to.chars().collect());
                if from.len() != to.len() {
                    return None;
                }
                SedAction::Transliterate(from, to)
            }
            's' => {
                let (action, after) = parse_substitute(rest, extended)?;
                rest = after;
                action
            }
            _ => return None,
        };
        Some((Self { from, to, is_negated, action }, rest))
    }

    /// Returns the steps to charge for trying the command on `line`.
    fn steps(&self, line: &str) -> u64 {
        let address = |address: &Option<Address>| match address {
            Some(Address::Matching(regex)) => regex.steps(line),
            _ => 0,
        };
        let action = match &self.action {
            SedAction::Substitute { regex, .. } => regex.steps(line),
            SedAction::Transliterate(from, _) => {
                1 + line.len() as u64 * (8 + from.len() as u64) / 256
            }
            _ => 1,
        };
        address(&self.from) + address(&self.to) + action
    }

    /// Returns whether the command uses the `$` address, which requires reading to EOF.
    fn needs_eof(&self) -> bool {
        [&self.from, &self.to].iter().any(|line| matches!(line, Some(Address::Last)))
    }

    /// Returns whether the command applies to this line. `in_range` tracks whether its range is
    /// active.
    fn applies_to(&self, at: (usize, usize), text: &str, in_range: &mut bool) -> bool {
        let found = match (&self.from, &self.to) {
            (None, _) => true,
            (Some(from), None) => from.matches(at, text),
            (Some(_), Some(to)) if *in_range => {
                *in_range = match to {
                    Address::Number(last) => at.0 < *last,
                    to => !to.matches(at, text),
                };
                true
            }
            (Some(from), Some(to)) => {
                let begins = from.matches(at, text);
                *in_range = begins && !matches!(to, Address::Number(last) if *last <= at.0);
                begins
            }
        };
        found != self.is_negated
    }
}

/// Parses the `/FROM/TO/FLAGS` of an `s` command.
fn parse_substitute(text: &str, extended: bool) -> Option<(SedAction, &str)> {
    let delimiter = text.chars().next()?;
    let (source, rest) = delimited(&text[delimiter.len_utf8()..], delimiter)?;
    let (with, mut rest) = delimited(rest, delimiter)?;
    let (mut occurrence, mut prints, mut ignore_case) = (1, false, false);
    while let Some(flag) = rest.chars().next() {
        match flag {
            'g' => occurrence = 0,
            'p' => prints = true,
            'i' | 'I' => ignore_case = true,
            '1'..='9' => occurrence = flag as usize - '0' as usize,
            _ => break,
        }
        rest = &rest[1..];
    }
    let regex = Regex::new(&source, extended, ignore_case)?;
    Some((SedAction::Substitute { regex, with, occurrence, prints }, rest))
}

/// Splits at the next unescaped delimiter, and unescapes the delimiters before it.
fn delimited(text: &str, delimiter: char) -> Option<(String, &str)> {
    let (mut delimited, mut is_escaped) = (String::new(), false);
    for (at, c) in text.char_indices() {
        if c == delimiter && !is_escaped {
            return Some((delimited, &text[at + c.len_utf8()..]));
        }
        if is_escaped && c == delimiter {
            delimited.pop();
        }
        is_escaped = c == '\\' && !is_escaped;
        delimited.push(c);
    }
    None
}

/// Substitutes matches in a line, or returns `None` if nothing is replaced.
fn substitute(
    regex: &Regex,
    line: &str,
    with: &str,
    occurrence: usize,
    budget: &mut Budget,
) -> Result<Option<String>, Exceeded> {
    let (mut out, mut from, mut count, mut has_changed) = (String::new(), 0, 0, false);
    while let Some(groups) = regex.find(line, from) {
        let Some(range) = groups[0].clone() else { break };
        budget.step(1 + with.len() as u64 / 16)?;
        count += 1;
        out.push_str(&line[from..range.start]);
        if occurrence != 0 && count != occurrence {
            out.push_str(&line[range.clone()]);
        } else {
            has_changed = true;
            let mut chars = with.chars();
            while let Some(c) = chars.next() {
                check_size(out.len())?;
                let group = |at: usize| groups.get(at).cloned().flatten().map_or("", |r| &line[r]);
                match c {
                    '&' => out.push_str(group(0)),
                    '\\' => match chars.next() {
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
        if occurrence != 0 && count == occurrence {
            break;
        }
    }
    check_size(out.len() + line.len() - from)?;
    Ok(has_changed.then(|| out + &line[from..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scripts_edit_text() {
        let check = |script: &str, text: &str, expected: &str| {
            let commands = SedCommand::parse_script(script, false).expect(script);
            let out =
                run_commands(&commands, text, false, &mut Budget::default()).map(|(out, _)| out);
            assert_eq!(out.as_deref(), Ok(expected), "{script}");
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
        let commands = SedCommand::parse_script("/b/p", false).expect("valid script");
        let out = run_commands(&commands, "a\nb\n", true, &mut Budget::default());
        assert_eq!(out, Ok(("b\n".to_owned(), false)));
        let commands =
            SedCommand::parse_script(&format!("s/.*/{}/;", "&".repeat(500)).repeat(3), false)
                .expect("valid script");
        let out = run_commands(&commands, "a\n", false, &mut Budget::default());
        assert_eq!(out, Err(Exceeded::Bytes));
        assert!(
            SedCommand::parse_script("x", false).is_none()
                && SedCommand::parse_script("s/a/b", false).is_none()
        );
    }
}
