//! `sort` and `uniq`.
//!
//! Models coreutils and BusyBox, with the commonly used flags.

use std::cmp::Ordering;

use super::{Args, Call, Outcome};
use orrery_sim::SharedSort;

/// Implements `sort [-rnuhVf] [-k N[,N][nr]] [-t C] [FILE]...`.
pub fn sort(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "kto");
    let (texts, is_whole) = call.texts(&args.operands, false)?;
    let mut lines: Vec<&str> = texts.iter().flat_map(|(_, text)| text.lines()).collect();
    let keys: Vec<Key> = args.values('k').into_iter().filter_map(Key::of).collect();
    let border = args.value('t').filter(|border| !border.is_empty());
    let whole = Key {
        first: 0,
        last: None,
        is_number: args.has('n') || args.has('h') || args.has('g') || args.has('V'),
        is_reversed: false,
    };
    let by = |a: &str, b: &str| {
        let keys = if keys.is_empty() { std::slice::from_ref(&whole) } else { &keys[..] };
        let orders = keys.iter().map(|key| {
            let key = Key { is_number: key.is_number || whole.is_number, ..*key };
            key.order(key.part(a, border), key.part(b, border), args.has('f'))
        });
        orders.fold(Ordering::Equal, Ordering::then)
    };
    lines.shared_sort_by(|a, b| {
        let order = by(a, b);
        let order = if args.has('r') { order.reverse() } else { order };
        match args.has('u') || args.has('s') {
            true => order,
            false => order.then_with(|| if args.has('r') { b.cmp(a) } else { a.cmp(b) }),
        }
    });
    if args.has('u') {
        lines.dedup_by(|a, b| by(a, b) == Ordering::Equal);
    }
    let out: String = lines.iter().map(|line| format!("{line}\n")).collect();
    call.say(out);
    Ok(if is_whole { 0 } else { 2 })
}

/// A sort key (`-k`): a range of fields and its ordering options.
#[derive(Clone, Copy)]
struct Key {
    first: usize,
    last: Option<usize>,
    is_number: bool,
    is_reversed: bool,
}

impl Key {
    /// Reads `2`, `2,3` or `2nr`.
    fn of(text: &str) -> Option<Self> {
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

    fn part<'a>(&self, line: &'a str, border: Option<&str>) -> &'a str {
        if self.first == 0 && self.last.is_none() {
            return line;
        }
        let mut starts = Vec::new();
        match border {
            Some(border) => {
                starts.push(0);
                starts.extend(line.match_indices(border).map(|(at, _)| at + border.len()));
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

    fn order(&self, a: &str, b: &str, folds: bool) -> Ordering {
        let order = match () {
            () if self.is_number => number(a).total_cmp(&number(b)),
            () if folds => a.to_lowercase().cmp(&b.to_lowercase()),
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
pub fn uniq(call: &mut Call<'_>) -> Outcome {
    let args = Args::coreutils(call.args, "f");
    let (texts, is_whole) = call.texts(&args.operands, false)?;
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
    let is_meant = |(_, count): &(&str, usize)| match (args.has('d'), args.has('u')) {
        (true, _) => *count > 1,
        (_, true) => *count == 1,
        _ => true,
    };
    let mut out = String::new();
    for (line, count) in groups.into_iter().filter(is_meant) {
        if args.has('c') {
            out += &format!("{count:>7} ");
        }
        out.extend([line, "\n"]);
    }
    call.say(out);
    Ok(i32::from(!is_whole))
}
