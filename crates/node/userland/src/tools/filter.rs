//! Text filters: `cat`, `head`, `tr`, `wc` and others.
//!
//! Models coreutils and BusyBox.

use super::echo::unescape;
use super::file::parse_size;
use super::printf::pad;
use super::{Call, ToolResult, count_lines, lines};
use crate::Stream;
use crate::files::FileKind;
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::budget::{Budget, Exceeded, check_size};
use orrery_sim::declined;

/// Implements `cat [-AbnsETv] [FILE]...`.
pub(crate) fn cat(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let is_plain = call.name != "cat" || args.flags.is_empty();
    let mut code = 0;
    let mut number = 0;
    let mut was_blank = false;
    for name in if args.operands.is_empty() { &["-"] } else { &args.operands[..] } {
        if call.is_output_full() {
            break;
        }
        let (texts, is_read) = call.file_contents(&[name], true)?;
        code |= i32::from(!is_read);
        let Some((_, text)) = texts.first() else { continue };
        if is_plain {
            call.print(text.as_str());
            continue;
        }
        let text = if args.has("A|v|e|t") { visible(text) } else { text.to_string() };
        let shows_tabs = args.has("A|T|t");
        let shows_ends = args.has("A|E|e");
        for line in text.split_inclusive('\n') {
            let is_blank = line == "\n";
            if std::mem::replace(&mut was_blank, is_blank) && is_blank && args.has('s') {
                continue;
            }
            if if args.has('b') { !is_blank } else { args.has('n') } {
                number += 1;
                call.print(format!("{number:>6}\t"));
            }
            let line = if shows_tabs { line.replace('\t', "^I") } else { line.to_owned() };
            call.print(if shows_ends { line.replace('\n', "$\n") } else { line });
        }
    }
    Ok(code)
}

/// Writes control characters as `^X`, and bytes beyond ASCII as `M-x`.
fn visible(text: &str) -> String {
    let mut out = String::new();
    for byte in from_text(text).iter() {
        let low = byte & 0x7f;
        out += if byte.is_ascii() { "" } else { "M-" };
        match low.is_ascii_control() && !matches!(byte, b'\n' | b'\t') {
            true => out.extend(['^', char::from(low ^ 0x40)]),
            false => out.push(low.into()),
        }
    }
    out
}

/// Implements `head [-n [-]N] [-c [-]N] [FILE]...` and `tail [-n [+]N] [-c [+]N] [FILE]...`.
pub(crate) fn head_or_tail(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let by_bytes = args.has('c');
    let is_head = call.name == "head";
    let amount = args.value(if by_bytes { 'c' } else { 'n' }).unwrap_or("10");
    let Some(count) = parse_count(amount) else {
        let unit = if by_bytes { "bytes" } else { "lines" };
        return call.fail(1, format!("invalid number of {unit}: '{amount}'"));
    };
    let is_prefix = is_head && !amount.starts_with('-');
    let streaming = is_prefix || !is_head && amount.starts_with('+');
    let (texts, all_read) = call.file_contents(&args.operands, streaming)?;
    let has_names = args.operands.len() > 1 && !args.has('q') || args.has('v');
    for (at, (name, text)) in texts.iter().enumerate() {
        if has_names {
            let name = if name.is_empty() { "standard input" } else { name };
            call.print(format!("{}==> {name} <==\n", if at > 0 { "\n" } else { "" }));
        }
        let bytes = from_text(text);
        let len = if by_bytes { bytes.len() } else { count_lines(text) };
        call.is_done_reading |= is_prefix && len >= count;
        call.print(to_text(part(&bytes, is_head, amount, by_bytes)));
    }
    Ok(i32::from(!all_read))
}

/// Parses the count of `head` or `tail`, without its sign.
fn parse_count(amount: &str) -> Option<usize> {
    parse_size(amount.trim_start_matches(['+', '-'])).map(|it| it.try_into().unwrap_or(usize::MAX))
}

/// Returns the bytes that `head` or `tail` prints.
pub(crate) fn part<'a>(bytes: &'a [u8], is_head: bool, amount: &str, by_bytes: bool) -> &'a [u8] {
    let count = parse_count(amount).unwrap_or(0);
    let items = || bytes.split_inclusive(|byte| *byte == b'\n');
    let len = if by_bytes { bytes.len() } else { items().count() };
    let cut = match (is_head, amount.starts_with(if is_head { '-' } else { '+' })) {
        (true, false) => count.min(len),
        (false, true) => count.saturating_sub(1).min(len),
        _ => len.saturating_sub(count),
    };
    let offset = if by_bytes { cut } else { items().take(cut).map(<[u8]>::len).sum() };
    if is_head { &bytes[..offset] } else { &bytes[offset..] }
}

/// Implements `tr [-dsc] SET1 [SET2]`.
pub(crate) fn tr(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let complements = args.has('c');
    let deletes = args.has('d');
    let squeezes = args.has('s');
    let (from, to) = match args.operands[..] {
        [] => return call.fail_missing("operand"),
        [from] if deletes || squeezes => (from, ""),
        [from] => return call.fail_missing(&format!("operand after '{from}'")),
        [from, to] if squeezes || !deletes => (from, to),
        [.., extra] => return call.fail_usage(&format!("extra operand '{extra}'")),
    };
    let (Ok(from), Ok(to)) = (expand_set(from), expand_set(to)) else {
        return call.fail(1, Exceeded::Bytes);
    };
    let text = call.stdin_so_far()?;
    // A step searches 256 characters of a set.
    let steps = (from.len().max(to.len()) / 256) as u64 * text.len() as u64;
    if let Err(limit) = Budget::default().step(steps) {
        return call.fail(1, limit.printout());
    }
    let position = |c: char| {
        let found = from.iter().rposition(|known| *known == c);
        if complements { found.is_none().then_some(usize::MAX) } else { found }
    };
    let mut out = String::new();
    let mut last = None;
    for c in text.chars() {
        let found = position(c);
        if deletes && found.is_some() {
            continue;
        }
        let c = found.and_then(|at| to.get(at).or(to.last())).copied().unwrap_or(c);
        let is_squeezed = || if to.is_empty() { found.is_some() } else { to.contains(&c) };
        if last.replace(c) != Some(c) || !squeezes || !is_squeezed() {
            out.push(c);
        }
    }
    call.print(out);
    Ok(0)
}

/// Expands the classes, escapes and ranges of a `tr` set.
fn expand_set(text: &str) -> Result<Vec<char>, Exceeded> {
    const CLASSES: [(&str, &str); 12] = [
        ("[:lower:]", "a-z"),
        ("[:upper:]", "A-Z"),
        ("[:digit:]", "0-9"),
        ("[:xdigit:]", "0-9A-Fa-f"),
        ("[:alpha:]", "A-Za-z"),
        ("[:alnum:]", "0-9A-Za-z"),
        ("[:space:]", "\t-\r "),
        ("[:blank:]", "\t "),
        ("[:punct:]", "!-/:-@[-`{-~"),
        ("[:graph:]", "!-~"),
        ("[:print:]", " -~"),
        ("[:cntrl:]", "\0-\x1f\x7f"),
    ];
    /// Stands for an escaped hyphen, which does not make a range.
    const HYPHEN: char = '\u{ffff}';
    let text = CLASSES.iter().fold(text.to_owned(), |text, (name, set)| text.replace(name, set));
    let text = unescape(&text.replace(r"\-", "\u{ffff}"), true).0;
    let mut all = Vec::new();
    let mut rest = &text.chars().collect::<Vec<char>>()[..];
    loop {
        check_size(all.len() * size_of::<char>())?;
        rest = match rest {
            [from, '-', to, rest @ ..] if from <= to => {
                all.extend(*from..=*to);
                rest
            }
            [c, rest @ ..] => {
                all.push(if *c == HYPHEN { '-' } else { *c });
                rest
            }
            [] => return Ok(all),
        };
    }
}

/// Implements `wc [-lwcm] [FILE]...`.
pub(crate) fn wc(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let wanted = |letter: char| match args.flags.is_empty() {
        true => letter != 'm',
        false => args.has(letter),
    };
    let is_busybox = call.is_busybox();
    let digits = texts.iter().map(|(_, text)| text.len()).sum::<usize>().to_string().len();
    let mut totals = [0; 4];
    let line = |counts: [usize; 4], name: &str| {
        let columns = ['l', 'w', 'm', 'c'].into_iter().zip(counts);
        let columns: Vec<usize> = columns.filter(|(it, _)| wanted(*it)).map(|(_, n)| n).collect();
        // BusyBox uses columns of width 9; GNU derives the width from the input size.
        let width = match columns.len() {
            1 if is_busybox || texts.len() == 1 => 0,
            _ if is_busybox => 9,
            _ if args.operands.is_empty() => 7,
            _ => digits,
        };
        let counts = columns.iter().map(|n| format!("{n:>width$}")).collect::<Vec<_>>().join(" ");
        let space = if name.is_empty() { "" } else { " " };
        format!("{counts}{space}{name}\n")
    };
    for (name, text) in &texts {
        let counts = [
            count_lines(text),
            text.split_whitespace().count(),
            text.chars().count(),
            from_text(text).len(),
        ];
        (0..4).for_each(|at| totals[at] += counts[at]);
        call.print(line(counts, name));
    }
    if texts.len() > 1 {
        call.print(line(totals, "total"));
    }
    Ok(i32::from(!all_read))
}

/// Implements `tee [-a] FILE...`.
pub(crate) fn tee(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let text = call.stdin_so_far()?;
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        match *name {
            "/dev/stdout" | "/dev/tty" => call.print(call.stdin_to_eof()?),
            "/dev/stderr" => call.output.push((Stream::Err, call.stdin_to_eof()?.into())),
            _ => {}
        }
        // `tee` is rerun as input arrives, so it appends only once, at EOF.
        let waits = args.has('a') && call.input.is_some_and(|(_, is_all)| !is_all);
        if waits || matches!(*name, "/dev/null" | "/dev/stdout" | "/dev/stderr" | "/dev/tty") {
            continue;
        }
        let written = match args.has('a') {
            true => call.world.append(&path, text),
            false => call.world.write(&path, FileKind::Text(text.into())),
        };
        if let Err(error) = written {
            call.print_fs_error(name, error);
            code = 1;
        }
    }
    call.print(text);
    Ok(code)
}

/// Implements `rev [FILE]...`.
pub(crate) fn rev(call: &mut Call<'_>) -> ToolResult {
    let (texts, all_read) = call.file_contents(&call.options.operands, true)?;
    for line in texts.iter().flat_map(|(_, text)| text.split_inclusive('\n')) {
        let text = line.trim_end_matches('\n');
        call.print(text.chars().rev().collect::<String>() + &line[text.len()..]);
    }
    Ok(i32::from(!all_read))
}

/// Implements `nl [-b a|t] [-s SEPARATOR] [-v FIRST] [-w WIDTH] [FILE]...`.
pub(crate) fn nl(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let number = |letter: char, default: &str| args.value(letter).unwrap_or(default).parse::<u16>();
    let (Ok(first), Ok(width), style @ ("a" | "t")) =
        (number('v', "1"), number('w', "6"), args.value('b').unwrap_or("t"))
    else {
        return call.fail(2, declined!("this numbering is not simulated"));
    };
    let (texts, all_read) = call.file_contents(&args.operands, true)?;
    let mut next = u64::from(first);
    let separator = args.value('s').unwrap_or("\t");
    for line in texts.iter().flat_map(|(_, text)| lines(text)) {
        if line.is_empty() && style == "t" {
            call.print(" ".repeat(usize::from(width) + separator.len()) + "\n");
            continue;
        }
        call.print(format!("{}{separator}{line}\n", pad(&next.to_string(), width.into(), " ")));
        next += 1;
    }
    Ok(i32::from(!all_read))
}

/// Implements `tac [FILE]...`.
pub(crate) fn tac(call: &mut Call<'_>) -> ToolResult {
    let (texts, all_read) = call.file_contents(&call.options.operands, false)?;
    for (_, text) in texts {
        call.print(text.split_inclusive('\n').rev().collect::<String>());
    }
    Ok(i32::from(!all_read))
}
