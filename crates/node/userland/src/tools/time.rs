//! `date` and `uptime`.
//!
//! Models coreutils and BusyBox. The time zone is UTC, as in containers.

use super::{Call, ToolResult};
use orrery_api::{Timestamp, parse_rfc3339};
use orrery_sim::{Time, declined};

const DAY: i64 = 86_400;
const MONTHS: &str =
    "January February March April May June July August September October November December";

/// Implements `date [-u] [-d TIME] [+FORMAT]`.
pub(super) fn date(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let now = Timestamp::at(call.world.now());
    let time = match args.value('d') {
        None => now,
        Some(text) => match parse_date(text, now) {
            Some(time) => time,
            None if ["month", "year", "next", "last"].iter().any(|it| text.contains(it)) => {
                return call.fail(2, declined!("the date '{text}' is not simulated"));
            }
            None => return call.fail(1, format!("invalid date '{text}'")),
        },
    };
    let format = args.operands.iter().find_map(|operand| operand.strip_prefix('+'));
    if format.is_none() && !args.operands.is_empty() {
        return call.fail(1, declined!("setting the clock is not simulated"));
    }
    let format = format.unwrap_or(match (args.value('I'), args.value("rfc-3339")) {
        (Some("" | "date"), _) | (_, Some("date")) => "%F",
        (Some(unit), _) if unit.starts_with('h') => "%FT%H%:z",
        (Some(unit), _) if unit.starts_with('m') => "%FT%R%:z",
        (Some("ns"), _) => "%FT%T,%N%:z",
        (Some(_), _) => "%FT%T%:z",
        (_, Some("ns")) => "%F %T.%N%:z",
        (_, Some(_)) => "%F %T%:z",
        _ if args.has('R') => "%a, %d %b %Y %T %z",
        _ => "%a %b %e %T UTC %Y",
    });
    let nanos = if time == now { call.world.now().as_micros() % 1_000_000 * 1000 } else { 0 };
    match strftime(format, time, nanos) {
        Ok(text) => call.print(text + "\n"),
        Err(letter) => return call.fail(2, declined!("%{letter} is not simulated")),
    }
    Ok(0)
}

/// Parses `@SECONDS`, or a date and time followed by offsets such as `+1 day` or `2 hours ago`.
fn parse_date(text: &str, now: Timestamp) -> Option<Timestamp> {
    const UNITS: [(&str, i64); 7] = [
        ("second", 1),
        ("sec", 1),
        ("minute", 60),
        ("min", 60),
        ("hour", 3600),
        ("day", DAY),
        ("week", 7 * DAY),
    ];
    if let Some(seconds) = text.strip_prefix('@') {
        return seconds.parse().ok().map(Timestamp);
    }
    let absolute = |text: &str| {
        let full = ["", "Z", ":00Z", "T00:00:00Z"].map(|end| format!("{text}{end}"));
        full.iter().find_map(|text| parse_rfc3339(text)).map(|micros| micros.div_euclid(1_000_000))
    };
    let mut tokens: Vec<&str> = text.split_whitespace().collect();
    tokens.retain(|token| !matches!(*token, "UTC" | "GMT" | "+0000" | "now" | "today" | "+"));
    let (mut time, mut rest) = match &tokens[..] {
        // The format of `date` and `openssl`.
        [.., month, day, time, year] if time.contains(':') && year.len() == 4 => {
            let month = MONTHS.split(' ').position(|name| name.starts_with(month))? + 1;
            (absolute(&format!("{year}-{month:02}-{day:0>2}T{time}"))?, &[][..])
        }
        [date, time, rest @ ..] if time.contains(':') => {
            (absolute(&format!("{date}T{time}"))?, rest)
        }
        [date, rest @ ..] if absolute(date).is_some() => (absolute(date)?, rest),
        rest => (now.0, rest),
    };
    loop {
        let (offset, after) = match rest {
            [] => return (time >= 0).then_some(Timestamp(time)),
            ["yesterday", after @ ..] => (-DAY, after),
            ["tomorrow", after @ ..] => (DAY, after),
            [count, name, after @ ..] => {
                let (_, unit) = UNITS.iter().find(|it| it.0 == name.trim_end_matches('s'))?;
                (count.parse::<i64>().ok()?.checked_mul(*unit)?, after)
            }
            [_] => return None,
        };
        rest = after.strip_prefix(&["ago"]).unwrap_or(after);
        time = if rest.len() < after.len() {
            time.checked_sub(offset)
        } else {
            time.checked_add(offset)
        }?;
    }
}

/// Formats a time. An error holds a conversion that is not simulated.
fn strftime(format: &str, time: Timestamp, nanos: u64) -> Result<String, char> {
    // The fields are sliced from text such as `Sat, 21 Nov 2026 23:48:43 +0000`.
    let rfc = time.rfc1123();
    let part = |range: std::ops::Range<usize>| rfc.get(range).unwrap_or_default().to_owned();
    let full = |names: &str, short: String| {
        names.split(' ').find(|it| it.starts_with(&short)).unwrap_or_default().to_owned()
    };
    let month = time.to_string().get(5..7).unwrap_or_default().to_owned();
    let hour = time.0.rem_euclid(DAY) / 3600;
    let mut out = String::new();
    let mut rest = format;
    while let Some((before, after)) = rest.split_once('%') {
        let flag = after.chars().next().filter(|c| "-:369".contains(*c));
        let mut chars = after[usize::from(flag.is_some())..].chars();
        let text = match chars.next().unwrap_or('%') {
            'a' => part(0..3),
            'A' => full("Monday Tuesday Wednesday Thursday Friday Saturday Sunday", part(0..3)),
            'b' | 'h' => part(8..11),
            'B' => full(MONTHS, part(8..11)),
            'd' => part(5..7),
            'e' => format!("{:>2}", part(5..7).trim_start_matches('0')),
            'm' => month.clone(),
            'y' => part(14..16),
            'Y' => part(12..16),
            'H' => part(17..19),
            'I' => format!("{:02}", (hour + 11) % 12 + 1),
            'p' => if hour < 12 { "AM" } else { "PM" }.into(),
            'M' => part(20..22),
            'S' => part(23..25),
            'T' | 'X' => part(17..25),
            'R' => part(17..22),
            'r' => strftime("%I:%M:%S %p", time, 0)?,
            'c' => strftime("%a %b %e %T %Y", time, 0)?,
            'F' => format!("{}-{month}-{}", part(12..16), part(5..7)),
            'D' | 'x' => format!("{month}/{}/{}", part(5..7), part(14..16)),
            'u' => ((time.0.div_euclid(DAY) + 3).rem_euclid(7) + 1).to_string(),
            's' => time.0.to_string(),
            'N' => format!("{nanos:09}")
                [..flag.and_then(|it| it.to_digit(10)).unwrap_or(9) as usize]
                .into(),
            'Z' => "UTC".into(),
            'z' => if flag.is_some() { "+00:00" } else { "+0000" }.into(),
            'n' => "\n".into(),
            't' => "\t".into(),
            '%' => "%".into(),
            other => return Err(other),
        };
        out.extend([
            before,
            text.strip_prefix(['0', ' ']).filter(|_| flag == Some('-')).unwrap_or(&text),
        ]);
        rest = chars.as_str();
    }
    Ok(out + rest)
}

pub(super) fn uptime(call: &mut Call<'_>) -> ToolResult {
    let clock = strftime("%T", Timestamp::at(call.world.now()), 0).unwrap_or_default();
    call.print(format!(" {clock} up 1 day,  0 users,  load average: 0.00, 0.00, 0.00\n"));
    Ok(0)
}

/// Formats the time of a file as `stat` and `diff` print it.
pub(super) fn long_time(time: Time) -> String {
    let nanos = time.as_micros() % 1_000_000 * 1000;
    strftime("%F %T.%N %z", Timestamp::at(time), nanos).unwrap_or_default()
}
