//! `sort`, `uniq` and `comm`.
//!
//! Models coreutils and BusyBox in the C locale.

use std::cmp::Ordering;

use super::{Call, ToolResult, lines};
use crate::files::FileKind;
use orrery_sim::{SharedSort, declined, wrap};

/// The flags that a key can override.
const ORDERINGS: &str = "bfghnrV";
const BLANKS: [char; 2] = [' ', '\t'];

/// Implements `sort [OPTION]... [FILE]...`.
pub(super) fn sort(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let global: String = ORDERINGS.chars().filter(|letter| args.has(*letter)).collect();
    let mut keys = Vec::new();
    for text in if args.has('k') { args.values('k') } else { vec!["1"] } {
        match Key::parse(text, &global) {
            Some(key) => keys.push(key),
            None => return call.fail(2, format!("invalid field specification '{text}'")),
        }
    }
    let separator = args.value('t').filter(|separator| !separator.is_empty());
    if let Some(text) = separator.filter(|it| it.chars().count() > 1) {
        return call.fail(2, format!("multi-character tab '{}'", text.replace('\\', r"\\")));
    }
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let mut lines: Vec<&str> = texts.iter().flat_map(|(_, text)| lines(text)).collect();
    let compare = |a: &str, b: &str| {
        let order = |key: &Key| key.order(key.extract(a, separator), key.extract(b, separator));
        keys.iter().map(order).find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
    };
    let is_stable = args.has("u|s");
    let is_reversed = args.has('r');
    lines.shared_sort_by(|a, b| match compare(a, b) {
        Ordering::Equal if !is_stable && is_reversed => b.cmp(a),
        Ordering::Equal if !is_stable => a.cmp(b),
        order => order,
    });
    if args.has('u') {
        lines.dedup_by(|a, b| compare(a, b).is_eq());
    }
    let out: String = lines.iter().flat_map(|line| [line, "\n"]).collect();
    match args.value('o') {
        None => call.print(out),
        Some(name) => {
            if let Err(error) = call.world.write(&call.path(name), FileKind::Text(out.into())) {
                return call.fail(2, wrap!(error, "open failed: {name}: {error}"));
            }
        }
    }
    Ok(if all_read { 0 } else { 2 })
}

/// A sort key (`-k`).
struct Key {
    /// The field and character at which the key starts, from 1.
    start: (usize, usize),
    /// The field and character at which it ends; character 0 is the end of the field.
    end: Option<(usize, usize)>,
    /// The letters of its [`ORDERINGS`].
    letters: String,
}

impl Key {
    /// Parses `2`, `2,3` or `2.1nr`.
    fn parse(text: &str, global: &str) -> Option<Self> {
        let letters: String = text.chars().filter(|c| ORDERINGS.contains(*c)).collect();
        let position = |text: &str, default: &str| {
            let text = text.trim_end_matches(|c| ORDERINGS.contains(c));
            let (field, character) = text.split_once('.').unwrap_or((text, default));
            Some((field.parse().ok().filter(|it| *it > 0)?, character.parse().ok()?))
        };
        let (start, end) = match text.split_once(',') {
            Some((start, end)) => (start, Some(position(end, "0")?)),
            None => (text, None),
        };
        let letters = if letters.is_empty() { global.to_owned() } else { letters };
        Some(Self { start: position(start, "1")?, end, letters })
    }

    fn extract<'a>(&self, line: &'a str, separator: Option<&str>) -> &'a str {
        // Without a separator, a field includes the blanks before it.
        let field_len = |rest: &str| match separator {
            Some(separator) => rest.find(separator).unwrap_or(rest.len()),
            None => {
                rest.len()
                    - rest
                        .trim_start_matches(BLANKS)
                        .trim_start_matches(|c| !BLANKS.contains(&c))
                        .len()
            }
        };
        let offset = |(field, characters): (usize, Option<usize>)| {
            let mut rest = line;
            for _ in 1..field.min(line.len() + 2) {
                rest = rest.get(field_len(rest) + separator.map_or(0, str::len)..).unwrap_or("");
            }
            if self.letters.contains('b') && characters.is_some() {
                rest = rest.trim_start_matches(BLANKS);
            }
            let len = characters.map_or_else(|| field_len(rest), |it| rest.floor_char_boundary(it));
            line.len() - rest.len() + len
        };
        let from = offset((self.start.0, Some(self.start.1.saturating_sub(1))));
        let to = self.end.map_or(line.len(), |(field, it)| offset((field, (it > 0).then_some(it))));
        &line[from..to.max(from)]
    }

    fn order(&self, a: &str, b: &str) -> Ordering {
        let has = |letter: char| self.letters.contains(letter);
        let order = match () {
            () if has('n') || has('g') || has('h') => {
                let [a, b] = [a, b].map(|text| number(text, has('h'), has('g')));
                a.0.cmp(&b.0).then(a.1.total_cmp(&b.1))
            }
            () if has('V') => version_parts(a).cmp(&version_parts(b)),
            () if has('f') => a.to_uppercase().cmp(&b.to_uppercase()),
            () => a.cmp(b),
        };
        if has('r') { order.reverse() } else { order }
    }
}

/// Parses the leading number of `text`, with the rank of its unit if `has_unit`.
fn number(text: &str, has_unit: bool, has_exponent: bool) -> (usize, f64) {
    let text = text.trim_start();
    let is_part = |(at, c): &(usize, char)| match c {
        '-' => *at == 0 || has_exponent,
        '.' => !text[..*at].contains('.'),
        'e' | '+' => has_exponent,
        c => c.is_ascii_digit(),
    };
    let (digits, rest) = text.split_at(text.char_indices().take_while(is_part).count());
    let value = digits.parse().unwrap_or(0.0) + 0.0;
    let unit = rest.chars().next().filter(|_| has_unit && value > 0.0);
    let rank = unit.and_then(|unit| "KMGTPE".find(if unit == 'k' { 'K' } else { unit }));
    (rank.map_or(0, |rank| rank + 1), value)
}

/// Returns a key for `-V`: numbers compare by value, and `~`, the end, letters and other characters
/// in this order.
fn version_parts(mut text: &str) -> Vec<u64> {
    let mut parts = Vec::new();
    while let Some(c) = text.chars().next() {
        let len = text.bytes().take_while(u8::is_ascii_digit).count();
        match c {
            _ if len > 0 => parts.extend([1, text[..len].parse().unwrap_or(u64::MAX)]),
            '~' => parts.push(0),
            c => parts.push(c as u64 + if c.is_ascii_alphabetic() { 0 } else { 256 }),
        }
        text = &text[len.max(c.len_utf8())..];
    }
    parts.push(1);
    parts
}

/// Implements `uniq [-cdui] [FILE]`.
pub(super) fn uniq(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if args.operands.len() > 1 {
        return call.fail(2, declined!("an output file is not simulated"));
    }
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let lines: Vec<&str> = texts.iter().flat_map(|(_, text)| lines(text)).collect();
    let ignores_case = args.has('i');
    let mut out = String::new();
    for group in lines.chunk_by(|a, b| a == b || ignores_case && a.eq_ignore_ascii_case(b)) {
        if args.has(if group.len() == 1 { 'd' } else { 'u' }) {
            continue;
        }
        if args.has('c') {
            out += &format!("{:>7} ", group.len());
        }
        out.extend([group[0], "\n"]);
    }
    call.print(out);
    Ok(i32::from(!all_read))
}

/// Implements `comm [-123] FILE FILE`.
pub(super) fn comm(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    if args.operands.len() != 2 {
        return call.fail_missing("operand");
    }
    let (texts, _) = call.file_contents(&args.operands, false)?;
    let [(_, first), (_, second)] = &texts[..] else { return Ok(1) };
    let mut left = lines(first).peekable();
    let mut right = lines(second).peekable();
    let is_shown = ['1', '2', '3'].map(|column| !args.has(column));
    let mut out = String::new();
    let mut is_paired = true;
    loop {
        let (column, line) = match (left.peek(), right.peek()) {
            (Some(a), Some(b)) if a == b => (2, left.next().and(right.next())),
            (Some(a), b) if b.is_none_or(|b| a < b) => (0, left.next()),
            _ => (1, right.next()),
        };
        let Some(line) = line else { break };
        is_paired &= column == 2;
        if is_shown[column] {
            out.extend(
                is_shown[..column].iter().filter(|it| **it).map(|_| "\t").chain([line, "\n"]),
            );
        }
    }
    call.print(out);
    match is_paired
        || args.has("nocheck-order")
        || lines(first).is_sorted() && lines(second).is_sorted()
    {
        true => Ok(0),
        false => call.fail(1, "input is not in sorted order"),
    }
}
