//! Text filters: `cat`, `head`, `cut`, `tr`, `wc` and others.
//!
//! Models coreutils and BusyBox.

use super::{Args, Call, ToolResult, count_lines};
use crate::files::FileKind;
use orrery_api::{Str, base64 as coding};
use orrery_sim::budget::{Budget, Exceeded, check_size};

/// Implements `cat [-n] [FILE]...`.
pub fn cat(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let mut code = 0;
    let names = if args.operands.is_empty() { vec!["-"] } else { args.operands.clone() };
    let mut number = 0;
    for name in names {
        if call.is_output_full() {
            break;
        }
        let text = match name {
            "-" => call.stdin_so_far()?.to_owned(),
            name => match call.file_contents(&[name], true)? {
                (texts, true) => texts.into_iter().map(|(_, text)| text.to_string()).collect(),
                _ => {
                    code = 1;
                    continue;
                }
            },
        };
        let numbered = |line: &str| {
            number += 1;
            format!("{number:>6}\t{line}")
        };
        match args.has('n') {
            true => call.print(text.split_inclusive('\n').map(numbered).collect::<String>()),
            false => call.print(text),
        }
    }
    Ok(code)
}

/// Implements `head [-n N] [-c N] [FILE]...`.
pub fn head(call: &mut Call<'_>) -> ToolResult {
    head_or_tail(call)
}

/// Implements `tail [-n [+]N] [-c N] [FILE]...`.
pub fn tail(call: &mut Call<'_>) -> ToolResult {
    head_or_tail(call)
}

fn head_or_tail(call: &mut Call<'_>) -> ToolResult {
    // `-5` is short for `-n 5`.
    let is_count = |arg: &Str| {
        let digits = arg.strip_prefix('-').unwrap_or_default();
        !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit())
    };
    let short =
        |arg: &Str| if is_count(arg) { format!("-n{}", &arg[1..]).into() } else { arg.clone() };
    let given: Vec<Str> = call.args.iter().map(short).collect();
    let args = Args::coreutils(&given, "nc");
    let by_bytes = args.has('c');
    let amount = args.value(if by_bytes { 'c' } else { 'n' }).unwrap_or("10");
    let is_head = call.name == "head";
    let Ok(count) = amount.trim_start_matches(['+', '-']).parse::<usize>() else {
        let unit = if by_bytes { "bytes" } else { "lines" };
        return call.fail(1, &format!("invalid number of {unit}: '{amount}'"));
    };
    let streaming = is_head && !amount.starts_with('-');
    let (texts, all_read) = call.file_contents(&args.operands, streaming)?;
    let has_names = args.operands.len() > 1 && !args.has('q');
    for (at, (name, text)) in texts.iter().enumerate() {
        if has_names {
            let gap = if at > 0 { "\n" } else { "" };
            call.print(format!("{gap}==> {name} <==\n"));
        }
        let is_end = |c: char| by_bytes || c == '\n';
        let len = text.split_inclusive(is_end).count();
        call.is_done_reading |= streaming && len >= count;
        let range = match is_head {
            true if amount.starts_with('-') => 0..len.saturating_sub(count),
            true => 0..count.min(len),
            false if amount.starts_with('+') => count.saturating_sub(1).min(len)..len,
            false => len.saturating_sub(count)..len,
        };
        let offset = |count| text.split_inclusive(is_end).take(count).map(str::len).sum::<usize>();
        call.print(&text[offset(range.start)..offset(range.end)]);
    }
    Ok(i32::from(!all_read))
}

/// Implements `cut -d C -f LIST` and `cut -c LIST`.
pub fn cut(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "dfcb");
    let char_list = args.value('c').or(args.value('b'));
    let Some(list) = args.value('f').or(char_list) else {
        let text = "you must specify a list of bytes, characters, or fields\nTry 'cut --help' for \
                    more information.";
        return call.fail(1, text);
    };
    let ranges: Vec<(usize, usize)> = list
        .split(',')
        .map(|part| {
            let (from, to) = part.split_once('-').unwrap_or((part, part));
            (from.parse().unwrap_or(1), to.parse().unwrap_or(usize::MAX))
        })
        .collect();
    let is_selected =
        |at: &usize| ranges.iter().any(|(from, to)| (*from..=*to).contains(&(at + 1)));
    let delimiter = args.value('d').unwrap_or("\t");
    let (texts, all_read) = call.file_contents(&args.operands, true)?;
    let mut out = String::new();
    for line in texts.iter().flat_map(|(_, text)| text.lines()) {
        if args.value('f').is_none() {
            out.extend(line.chars().enumerate().filter(|(at, _)| is_selected(at)).map(|(_, c)| c));
        } else if delimiter.is_empty() || !line.contains(delimiter) {
            if args.has('s') {
                continue;
            }
            out.push_str(line);
        } else {
            let parts = line.split(delimiter).enumerate().filter(|(at, _)| is_selected(at));
            out.push_str(&parts.map(|(_, part)| part).collect::<Vec<_>>().join(delimiter));
        }
        out.push('\n');
    }
    call.print(out);
    Ok(i32::from(!all_read))
}

/// Implements `tr [-dsc] SET1 [SET2]`.
pub fn tr(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let Some(from) = args.operands.first() else {
        return call.fail(1, "missing operand\nTry 'tr --help' for more information.");
    };
    let to = args.operands.get(1).copied().unwrap_or_default();
    let (Ok(from), Ok(to)) = (expand_set(from), expand_set(to)) else {
        return call.fail(1, &Exceeded::Bytes.to_string());
    };
    let text = call.stdin_so_far()?;
    // A step searches 256 characters of a set.
    let steps = (from.len().max(to.len()) / 256) as u64 * text.len() as u64;
    if let Err(limit) = Budget::default().step(steps) {
        return call.fail(1, &limit.to_string());
    }
    let (complements, deletes, squeezes) =
        (args.has('c') || args.has('C'), args.has('d'), args.has('s'));
    let position = |c: char| {
        let found = from.iter().position(|known| *known == c);
        match complements {
            true => found.is_none().then_some(usize::MAX),
            false => found,
        }
    };
    let squeezed = if to.is_empty() { &from } else { &to };
    let (mut out, mut last) = (String::new(), None);
    for c in text.chars() {
        let found = position(c);
        if deletes && found.is_some() {
            continue;
        }
        let c = match found {
            Some(at) if !to.is_empty() => to.get(at).or(to.last()).copied().unwrap_or(c),
            _ => c,
        };
        if squeezes && last == Some(c) && squeezed.contains(&c) {
            continue;
        }
        last = Some(c);
        out.push(c);
    }
    call.print(out);
    Ok(0)
}

/// Expands the classes, escapes and ranges of a `tr` set.
fn expand_set(text: &str) -> Result<Vec<char>, Exceeded> {
    const CLASSES: [(&str, &str); 6] = [
        ("[:lower:]", "a-z"),
        ("[:upper:]", "A-Z"),
        ("[:digit:]", "0-9"),
        ("[:alpha:]", "A-Za-z"),
        ("[:alnum:]", "0-9A-Za-z"),
        ("[:space:]", " \\t\\n\\r"),
    ];
    let text = CLASSES.iter().fold(text.to_owned(), |text, (name, set)| text.replace(name, set));
    let text = text.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "\r");
    let chars: Vec<char> = text.replace("\\\\", "\\").chars().collect();
    let (mut all, mut at) = (Vec::new(), 0);
    while at < chars.len() {
        check_size(all.len() * size_of::<char>())?;
        match (chars.get(at + 1), chars.get(at + 2)) {
            (Some('-'), Some(end)) if chars[at] <= *end => {
                all.extend(chars[at]..=*end);
                at += 3;
            }
            _ => {
                all.push(chars[at]);
                at += 1;
            }
        }
    }
    Ok(all)
}

/// Implements `wc [-lwcm] [FILE]...`.
pub fn wc(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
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
        let counts =
            [count_lines(text), text.split_whitespace().count(), text.chars().count(), text.len()];
        (0..4).for_each(|at| totals[at] += counts[at]);
        call.print(line(counts, name));
    }
    if texts.len() > 1 {
        call.print(line(totals, "total"));
    }
    Ok(i32::from(!all_read))
}

/// Implements `tee [-a] FILE...`.
pub fn tee(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let text = call.stdin_so_far()?;
    let mut code = 0;
    for name in &args.operands {
        let path = call.path(name);
        // `tee` is rerun as input arrives, so it appends only once, at EOF.
        let waits = args.has('a') && call.input.is_some_and(|(_, is_all)| !is_all);
        if waits {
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
pub fn rev(call: &mut Call<'_>) -> ToolResult {
    each_line(call, |line, _| line.chars().rev().collect())
}

/// Implements `nl [FILE]...`.
pub fn nl(call: &mut Call<'_>) -> ToolResult {
    let mut number = 0;
    each_line(call, |line, _| {
        if line.is_empty() {
            return String::new();
        }
        number += 1;
        format!("{number:>6}\t{line}")
    })
}

fn each_line(call: &mut Call<'_>, mut transform: impl FnMut(&str, usize) -> String) -> ToolResult {
    let args = Args::coreutils(call.args, "b");
    let (texts, all_read) = call.file_contents(&args.operands, true)?;
    let lines = texts.iter().flat_map(|(_, text)| text.lines()).enumerate();
    let out: String = lines.map(|(at, line)| transform(line, at) + "\n").collect();
    call.print(out);
    Ok(i32::from(!all_read))
}

/// Implements `tac [FILE]...`.
pub fn tac(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "");
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let lines = texts.iter().flat_map(|(_, text)| text.lines());
    let mut lines: Vec<String> = lines.map(|line| format!("{line}\n")).collect();
    lines.reverse();
    call.print(lines.concat());
    Ok(i32::from(!all_read))
}

/// Implements `sha256sum [FILE]...` and `md5sum`.
pub fn checksum(call: &mut Call<'_>) -> ToolResult {
    use md5::Md5;
    use sha2::{Digest, Sha256};
    let args = Args::coreutils(call.args, "");
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    for (name, text) in &texts {
        let digest: Vec<u8> = match call.name {
            "md5sum" => Md5::digest(text.as_bytes()).to_vec(),
            _ => Sha256::digest(text.as_bytes()).to_vec(),
        };
        let digits: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        let name = if name.is_empty() { "-" } else { name };
        call.print(format!("{digits}  {name}\n"));
    }
    Ok(i32::from(!all_read))
}

/// Implements `base64 [-d] [-w N] [FILE]`.
pub fn base64(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "w");
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let text: String = texts.iter().map(|(_, text)| text.as_str()).collect();
    if !all_read {
        return Ok(1);
    }
    if args.has('d') || args.has('D') {
        let text: String = text.lines().collect();
        let print = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
        return match coding::decode(&text) {
            Ok(bytes) => {
                call.print(print(bytes));
                Ok(0)
            }
            Err(coding::Base64Error(at)) => {
                // Only the complete 4-character groups before the error are decoded.
                let valid = text.get(..at.min(text.len()) / 4 * 4).unwrap_or_default();
                call.print(print(coding::decode(valid).unwrap_or_default()));
                call.fail(1, "invalid input")
            }
        };
    }
    let Ok(width) = args.value('w').unwrap_or("76").parse::<usize>() else {
        let given = args.value('w').unwrap_or_default();
        return call.fail(1, &format!("invalid wrap size: '{given}'"));
    };
    let encoded = coding::encode(text.as_bytes());
    if width == 0 {
        call.print(encoded);
        return Ok(0);
    }
    let lines = encoded.as_bytes().chunks(width).map(|line| String::from_utf8_lossy(line) + "\n");
    call.print(lines.collect::<String>());
    Ok(0)
}
