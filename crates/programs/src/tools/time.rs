//! `date` and `uptime`.
//!
//! Models coreutils and BusyBox. The time zone is UTC, as in containers.

use super::{Args, Call, ToolResult};
use orrery_api::{Timestamp, parse_rfc3339};

/// Implements `date [-u] [-d TIME] [+FORMAT]`.
pub fn date(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "ds");
    let now = Timestamp::at(call.world.now());
    if args.value('s').is_some() {
        return call.fail(1, "setting the clock is not simulated");
    }
    let time = match args.value('d') {
        None => now,
        Some(text) => match parse_date(text, now) {
            Some(time) => time,
            None => return call.fail(1, &format!("invalid date '{text}'")),
        },
    };
    let format = args.operands.iter().find_map(|operand| operand.strip_prefix('+'));
    let default_format = "%a %b %e %H:%M:%S UTC %Y";
    let format = match (format, args.has('I')) {
        (Some(format), _) => format,
        (None, true) => "%Y-%m-%d",
        (None, false) => default_format,
    };
    let nanos = call.world.now().as_micros() % 1_000_000 * 1000;
    call.print(strftime(format, time, nanos) + "\n");
    Ok(0)
}

/// Parses `@SECONDS`, an RFC 3339 date or time, `now`, `yesterday`, `tomorrow` or `2 hours ago`.
fn parse_date(text: &str, now: Timestamp) -> Option<Timestamp> {
    if let Some(seconds) = text.strip_prefix('@') {
        return seconds.parse().ok().map(Timestamp);
    }
    if let Some(micros) =
        parse_rfc3339(text).or_else(|| parse_rfc3339(&format!("{text}T00:00:00Z")))
    {
        return Some(Timestamp(micros.div_euclid(1_000_000)));
    }
    let tokens: Vec<&str> = text.split_whitespace().collect();
    let unit = |name: &str| match name.trim_end_matches('s') {
        "second" | "sec" => Some(1),
        "minute" | "min" => Some(60),
        "hour" => Some(3600),
        "day" => Some(86_400),
        "week" => Some(604_800),
        _ => None,
    };
    let offset = match tokens[..] {
        ["now"] | [] => 0,
        ["yesterday"] => -86_400,
        ["tomorrow"] => 86_400,
        [count, name] => count.parse::<i64>().ok()?.checked_mul(unit(name)?)?,
        [count, name, "ago"] => count.parse::<i64>().ok()?.checked_mul(-unit(name)?)?,
        _ => return None,
    };
    now.0.checked_add(offset).filter(|time| *time >= 0).map(Timestamp)
}

fn strftime(format: &str, time: Timestamp, nanos: u64) -> String {
    // The fields are sliced from text such as `Sat, 21 Nov 2026 23:48:43 +0000`.
    let rfc = time.rfc1123();
    let part = |range: std::ops::Range<usize>| rfc.get(range).unwrap_or_default();
    let short = |text: &str| format!("{:>2}", text.trim_start_matches('0'));
    let month = time.to_string().get(5..7).unwrap_or_default().to_owned();
    let (mut out, mut chars) = (String::new(), format.chars());
    while let Some(c) = chars.next() {
        if c != '%' {
            out.push(c);
            continue;
        }
        match chars.next() {
            Some('a') => out += part(0..3),
            Some('b' | 'h') => out += part(8..11),
            Some('d') => out += part(5..7),
            Some('e') => out += &short(part(5..7)),
            Some('m') => out += &month,
            Some('y') => out += part(14..16),
            Some('Y') => out += part(12..16),
            Some('H') => out += part(17..19),
            Some('M') => out += part(20..22),
            Some('S') => out += part(23..25),
            Some('T') => out += part(17..25),
            Some('R') => out += part(17..22),
            Some('F') => out += &format!("{}-{month}-{}", part(12..16), part(5..7)),
            Some('D') => out += &format!("{month}/{}/{}", part(5..7), part(14..16)),
            Some('s') => out += &time.0.to_string(),
            Some('N') => out += &format!("{nanos:09}"),
            Some('Z') => out += "UTC",
            Some('z') => out += "+0000",
            Some('n') => out.push('\n'),
            Some('%') | None => out.push('%'),
            Some(other) => out.extend(['%', other]),
        }
    }
    out
}

pub fn uptime(call: &mut Call<'_>) -> ToolResult {
    let clock = strftime("%T", Timestamp::at(call.world.now()), 0);
    call.print(format!(" {clock} up 1 day,  0 users,  load average: 0.00, 0.00, 0.00\n"));
    Ok(0)
}
