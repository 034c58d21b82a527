//! Tools that rearrange the parts of lines: `cut`, `paste`, `column` and `fold`.
//!
//! Models coreutils and util-linux.

use super::echo::unescape;
use super::{Call, ToolResult, lines};
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::budget::check_size;
use orrery_sim::declined;

/// Implements `cut -d C -f LIST` and `cut -c LIST`.
pub(super) fn cut(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let Some(list) = args.value("f|c|b") else {
        return call.fail_usage("you must specify a list of bytes, characters, or fields");
    };
    let range = |part: &str| {
        let (from, to) = part.split_once('-').unwrap_or((part, part));
        let number =
            |text: &str, open| if text.is_empty() { Some(open) } else { text.parse().ok() };
        Some(number(from, 1).filter(|it| *it > 0)?..=number(to, usize::MAX)?)
    };
    let Some(ranges) = list.split([',', ' ']).map(range).collect::<Option<Vec<_>>>() else {
        return call.fail_usage("fields are numbered from 1");
    };
    let is_complement = args.has("complement");
    let has_fields = args.has('f');
    let is_selected = |at: usize| ranges.iter().any(|it| it.contains(&(at + 1))) != is_complement;
    let delimiter = args.value('d').map_or("\t", |it| if it.is_empty() { "\0" } else { it });
    if delimiter.chars().count() > 1 && !call.is_busybox() {
        return call.fail_usage("the delimiter must be a single character");
    }
    let delimiter = &delimiter[..delimiter.ceil_char_boundary(1)];
    let joiner = args.value("output-delimiter").unwrap_or(delimiter);
    let (texts, all_read) = call.file_contents(&args.operands, true)?;
    for line in texts.iter().flat_map(|(_, text)| lines(text)) {
        let text = if !has_fields {
            // Neither program counts characters, even with `-c`.
            let bytes = from_text(line).into_owned().into_iter().enumerate();
            to_text(&bytes.filter(|(at, _)| is_selected(*at)).map(|it| it.1).collect::<Vec<u8>>())
        } else if line.contains(delimiter) {
            let parts = line.split(delimiter).enumerate().filter(|(at, _)| is_selected(*at));
            parts.map(|(_, part)| part).collect::<Vec<_>>().join(joiner)
        } else if args.has('s') {
            continue;
        } else {
            line.to_owned()
        };
        call.print(text + "\n");
    }
    Ok(i32::from(!all_read))
}

/// Implements `paste [-s] [-d LIST] [FILE]...`. Each `-` takes the next line of stdin.
pub(super) fn paste(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    if !all_read {
        return Ok(1);
    }
    let delimiters: Vec<char> =
        unescape(args.value('d').unwrap_or("\t"), false).0.chars().collect();
    let join = |cells: &mut dyn Iterator<Item = &str>| {
        let mut line = cells.next().unwrap_or("").to_owned();
        let mut delimiters = delimiters.iter().cycle();
        for cell in cells {
            line.extend(delimiters.next().filter(|it| **it != '\0'));
            line += cell;
        }
        line + "\n"
    };
    let mut files: Vec<_> = texts.iter().map(|(_, text)| lines(text)).collect();
    let stdin = texts.iter().position(|(name, _)| name.is_empty());
    let source = |at: usize| stdin.filter(|_| texts[at].0.is_empty()).unwrap_or(at);
    if args.has('s') {
        (0..texts.len()).for_each(|at| call.print(join(&mut files[source(at)])));
    }
    while !call.is_output_full() {
        let cells: Vec<Option<&str>> =
            (0..texts.len()).map(|at| files[source(at)].next()).collect();
        if cells.iter().all(Option::is_none) {
            break;
        }
        call.print(join(&mut cells.into_iter().map(Option::unwrap_or_default)));
    }
    Ok(0)
}

/// Implements `column -t [-s SEPARATORS] [-o GAP] [FILE]...`.
pub(super) fn column(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if !args.has('t') {
        return call.fail(2, declined!("filling columns without -t is not simulated"));
    }
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let mut rows = Vec::new();
    let mut widths = Vec::new();
    for line in texts.iter().flat_map(|(_, text)| lines(text)).filter(|it| !it.trim().is_empty()) {
        let cells: Vec<&str> = match args.value('s') {
            Some(separators) => line.split(|c| separators.contains(c)).collect(),
            None => line.split_whitespace().collect(),
        };
        widths.resize(widths.len().max(cells.len()), 0);
        widths.iter_mut().zip(&cells).for_each(|(it, cell)| *it = cell.chars().count().max(*it));
        rows.push(cells);
    }
    let gap = args.value('o').unwrap_or("  ");
    let line_bytes: usize = widths.iter().map(|width| width + gap.len() + 1).sum();
    if let Err(limit) = check_size(line_bytes.saturating_mul(rows.len())) {
        return call.fail(1, limit.printout());
    }
    for cells in rows {
        let mut line = String::new();
        for (at, width) in widths.iter().enumerate() {
            let cell = cells.get(at).copied().unwrap_or_default();
            line += cell;
            if at + 1 < widths.len() {
                line.extend([&" ".repeat(width - cell.chars().count()), gap]);
            }
        }
        call.print(line + "\n");
    }
    Ok(i32::from(!all_read))
}

/// Implements `fold [-w WIDTH] [FILE]...`.
pub(super) fn fold(call: &mut Call<'_>) -> ToolResult {
    let given = call.options.value('w').unwrap_or("80");
    let Ok(width @ 1..) = given.parse::<usize>() else {
        return call.fail(1, format!("invalid number of columns: '{given}'"));
    };
    let (texts, all_read) = call.file_contents(&call.options.operands, true)?;
    let mut out = String::new();
    let mut column = 0;
    for c in texts.iter().flat_map(|(_, text)| text.chars()) {
        let advance = |column: usize| if c == '\t' { column / 8 * 8 + 8 } else { column + 1 };
        if c != '\n' && column > 0 && advance(column) > width {
            out.push('\n');
            column = 0;
        }
        column = if c == '\n' { 0 } else { advance(column) };
        out.push(c);
    }
    call.print(out);
    Ok(i32::from(!all_read))
}
