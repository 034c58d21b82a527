//! `sort` and `uniq`.
//!
//! Models coreutils and BusyBox, with the commonly used flags.

use std::cmp::Ordering;

use super::{Args, Call, ToolResult};
use orrery_sim::SharedSort;

/// Implements `sort [-rnuhVf] [-k N[,N][nr]] [-t C] [FILE]...`.
pub fn sort(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "kto");
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let mut lines: Vec<&str> = texts.iter().flat_map(|(_, text)| text.lines()).collect();
    let keys: Vec<SortKey> = args.values('k').into_iter().filter_map(SortKey::parse).collect();
    let separator = args.value('t').filter(|separator| !separator.is_empty());
    let whole_line = SortKey {
        first: 0,
        last: None,
        is_number: args.has('n') || args.has('h') || args.has('g') || args.has('V'),
        is_reversed: false,
    };
    let compare_lines = |a: &str, b: &str| {
        let keys = if keys.is_empty() { std::slice::from_ref(&whole_line) } else { &keys[..] };
        let orders = keys.iter().map(|key| {
            let key = SortKey { is_number: key.is_number || whole_line.is_number, ..*key };
            key.order(key.extract(a, separator), key.extract(b, separator), args.has('f'))
        });
        orders.fold(Ordering::Equal, Ordering::then)
    };
    lines.shared_sort_by(|a, b| {
        let order = compare_lines(a, b);
        let order = if args.has('r') { order.reverse() } else { order };
        match args.has('u') || args.has('s') {
            true => order,
            false => order.then_with(|| if args.has('r') { b.cmp(a) } else { a.cmp(b) }),
        }
    });
    if args.has('u') {
        lines.dedup_by(|a, b| compare_lines(a, b) == Ordering::Equal);
    }
    let out: String = lines.iter().map(|line| format!("{line}\n")).collect();
    call.print(out);
    Ok(if all_read { 0 } else { 2 })
}

/// A sort key (`-k`): a range of fields and its ordering options.
#[derive(Clone, Copy)]
struct SortKey {
    first: usize,
    last: Option<usize>,
    is_number: bool,
    is_reversed: bool,
}

impl SortKey {
    /// Reads `2`, `2,3` or `2nr`.
    fn parse(text: &str) -> Option<Self> {
        let (first, last) = text.split_once(',').map_or((text, None), |(a, b)| (a, Some(b)));
        let number = |text: &str| {
            let digits = text.bytes().take_while(u8::is_ascii_digit).count();
            text[..digits].parse::<usize>().ok()
        };
        Some(Self {
            first: number(first)?.saturating_sub(1),
            last: last.and_then(number),
            is_number: text.contains(['n', 'h', 'g', 'V']),
            is_reversed: text.contains('r'),
        })
    }

    fn extract<'a>(&self, line: &'a str, separator: Option<&str>) -> &'a str {
        if self.first == 0 && self.last.is_none() {
            return line;
        }
        let mut starts = Vec::new();
        match separator {
            Some(separator) => {
                starts.push(0);
                starts.extend(line.match_indices(separator).map(|(at, _)| at + separator.len()));
            }
            None => {
                let mut was_blank = true;
                for (at, c) in line.char_indices() {
                    if was_blank && !c.is_whitespace() {
                        starts.push(at);
                    }
                    was_blank = c.is_whitespace();
                }
            }
        }
        let Some(from) = starts.get(self.first) else { return "" };
        let to = self.last.and_then(|last| starts.get(last)).copied().unwrap_or(line.len());
        line.get(*from..to.max(*from)).unwrap_or_default()
    }

    fn order(&self, a: &str, b: &str, ignore_case: bool) -> Ordering {
        let order = match () {
            () if self.is_number => number(a).total_cmp(&number(b)),
            () if ignore_case => a.to_lowercase().cmp(&b.to_lowercase()),
            () => a.cmp(b),
        };
        if self.is_reversed { order.reverse() } else { order }
    }
}

/// Parses the leading number of `text`, scaled by a `K`, `M` or `G` suffix.
fn number(text: &str) -> f64 {
    let text = text.trim_start();
    let len = text.bytes().take_while(|b| b.is_ascii_digit() || matches!(b, b'-' | b'.')).count();
    let unit = match text[len..].chars().next() {
        Some('k' | 'K') => 1024.0,
        Some('M') => 1_048_576.0,
        Some('G') => 1_073_741_824.0,
        _ => 1.0,
    };
    text[..len].parse::<f64>().unwrap_or(0.0) * unit
}

/// Implements `uniq [-cdui] [FILE]`.
pub fn uniq(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "f");
    let (texts, all_read) = call.file_contents(&args.operands, false)?;
    let mut groups: Vec<(&str, usize)> = Vec::new();
    for line in texts.iter().flat_map(|(_, text)| text.lines()) {
        let is_same = |last: &str| match args.has('i') {
            true => last.to_lowercase() == line.to_lowercase(),
            false => last == line,
        };
        match groups.last_mut() {
            Some((last, count)) if is_same(last) => *count += 1,
            _ => groups.push((line, 1)),
        }
    }
    let is_selected = |(_, count): &(&str, usize)| match (args.has('d'), args.has('u')) {
        (true, _) => *count > 1,
        (_, true) => *count == 1,
        _ => true,
    };
    let mut out = String::new();
    for (line, count) in groups.into_iter().filter(is_selected) {
        if args.has('c') {
            out += &format!("{count:>7} ");
        }
        out.extend([line, "\n"]);
    }
    call.print(out);
    Ok(i32::from(!all_read))
}
