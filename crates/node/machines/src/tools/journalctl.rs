//! `journalctl`: filters and prints a machine's journal.
//!
//! Models systemd 252. `--follow` continues as a script that prints the new entries every second.

use super::journal::{self, Entry};
use super::systemctl::{SUPPORT, matches_unit};
use super::text::journal_date;
use super::{MachineContext, ToolResult};
use orrery_api::{Timestamp, parse_rfc3339};
use orrery_sim::{Duration, Time};
use orrery_userland::getopt::{Args, Style};
use orrery_userland::regex::Regex;

const PRIORITIES: [&str; 8] =
    ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"];
const DAY: u64 = 86_400;

/// Runs `journalctl`.
pub(super) fn journalctl(
    args: &[&str],
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let args = attach_optional_values(args);
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let args = super::parse_flags(SUPPORT, "journalctl", Style::Gnu, &args)?;
    let format = args.value("o").unwrap_or("short");
    if let Some(operand) = args.operands.first() {
        return Err(ToolResult::not_simulated(&format!("journalctl: the match {operand}")));
    } else if !["short", "short-iso", "cat"].contains(&format) {
        return Err(ToolResult::not_simulated(&format!("journalctl: -o {format}")));
    }
    let failed = |text: String| ToolResult::failed(1, text + "\n");
    let mut entries = select(&args, ctx).map_err(failed)?;
    let count = match args.value("n") {
        Some("all") => usize::MAX,
        _ if args.has("no-tail") => usize::MAX,
        Some(count) => {
            count.parse().map_err(|_| failed(format!("Failed to parse lines '{count}'")))?
        }
        None if args.has("f") && !args.has("S") => 10,
        None if args.has("e") => 1000,
        None => usize::MAX,
    };
    if args.has("f") {
        return Ok(follow(&args, count));
    }
    entries.drain(..entries.len().saturating_sub(count));
    if args.has("r") {
        entries.reverse();
    }
    let host = if args.has("no-hostname") { String::new() } else { format!(" {}", ctx.hostname) };
    let line = |entry: &Entry| match format {
        "cat" => format!("{}\n", entry.text),
        "short" => format!("{}{host} {entry}\n", journal_date(entry.at)),
        _ => {
            format!("{}{host} {entry}\n", Timestamp::at(entry.at).to_string().replace('Z', "+0000"))
        }
    };
    let is_quiet = args.has("q") || format == "cat";
    let text: String = match entries.is_empty() && !is_quiet {
        true => "-- No entries --\n".to_owned(),
        false => entries.iter().map(line).collect(),
    };
    let code = i32::from(entries.is_empty() && args.has("g"));
    Ok(ToolResult { code, ..ToolResult::stdout(text) })
}

/// Joins `-n` and `-b` with their values, which are optional and may be the next argument.
fn attach_optional_values(args: &[&str]) -> Vec<String> {
    let mut all = Vec::new();
    let mut args = args.iter().peekable();
    while let Some(&arg) = args.next() {
        let is_group = arg.starts_with('-') && arg[1..].chars().all(|c| "xefrlqanb".contains(c));
        let is_lines = arg == "--lines" || is_group && arg.ends_with('n');
        if !(is_lines || arg == "--boot" || is_group && arg.ends_with('b')) {
            all.push(arg.to_owned());
            continue;
        }
        let value = args.next_if(|it| **it == "all" || it.parse::<i64>().is_ok()).copied();
        let value = value.unwrap_or(if is_lines { "10" } else { "0" });
        all.push(format!("{arg}{}{value}", if is_group { "" } else { "=" }));
    }
    all
}

/// Returns the entries that pass the filters.
fn select(args: &Args<'_>, ctx: &MachineContext<'_>) -> Result<Vec<Entry>, String> {
    let time = |flag| {
        let parse =
            |text| parse_time(text, ctx.now).ok_or(format!("Failed to parse timestamp: {text}"));
        args.value(flag).map(parse).transpose()
    };
    let since = time("S")?.unwrap_or_default();
    let until = time("U")?.unwrap_or(ctx.now);
    let level = |text: &str| {
        let found = PRIORITIES.iter().position(|it| *it == text).or(text.parse().ok());
        found.ok_or(format!("Unknown log level {text}"))
    };
    let levels = args.value("p").unwrap_or("debug");
    let (first, last) = levels.split_once("..").unwrap_or(("0", levels));
    let first = level(first)?;
    let last = level(last)?;
    let pattern = |text: &str| {
        let ignores_case = !text.contains(char::is_uppercase);
        Regex::new(text, true, ignores_case).ok_or(format!("Bad pattern \"{text}\""))
    };
    let pattern = args.value("g").map(pattern).transpose()?;
    let boots = &ctx.journal.boots;
    let boot = match args.value("b").filter(|it| *it != "all") {
        None => None,
        Some(text) => {
            let index = match text.parse::<isize>() {
                Ok(offset @ ..=0) => boots.len().checked_add_signed(offset),
                number => number.ok().map(|it| it.unsigned_abs() - 1),
            };
            let missing = format!(
                "Data from the specified boot ({text}) is not available: No such boot ID in journal"
            );
            Some(index.filter(|it| *it <= boots.len()).ok_or(missing)?)
        }
    };
    let units = args.values("u");
    let identifiers = args.values("t");
    let mut entries = journal::entries(ctx);
    entries.retain(|it| {
        (since..=until).contains(&it.at)
            && (first.min(last)..=first.max(last)).contains(&it.priority.into())
            && boot.is_none_or(|boot| boots.partition_point(|at| *at <= it.at) == boot)
            && (units.is_empty() || units.iter().any(|name| matches_unit(name, it.unit)))
            && (identifiers.is_empty() || identifiers.contains(&it.identifier()))
            && pattern.as_ref().is_none_or(|pattern| pattern.is_match(&it.text))
    });
    Ok(entries)
}

/// Returns the script that prints the last `count` entries and then every new one.
fn follow(args: &Args<'_>, count: usize) -> ToolResult {
    let mut command = "journalctl -q".to_owned();
    for (name, value) in &args.flags {
        match *name {
            "u" | "t" | "p" | "g" | "o" | "S" => {
                command += &format!(" -{name} '{}'", value.replace('\'', "'\\''"))
            }
            "no-hostname" => command += " --no-hostname",
            _ => {}
        }
    }
    let script = format!(
        "last=$(date +%s); {command} --lines={count} -U @$last\n\
         while sleep 1; do now=$(date +%s); {command} -S @$last.000001 -U @$now; last=$now; done"
    );
    ToolResult { script: Some(script.into()), ..ToolResult::default() }
}

/// Parses a timestamp of systemd.time(7), such as `today`, `10 min ago` or `2026-01-05 09:00`.
fn parse_time(text: &str, now: Time) -> Option<Time> {
    let midnight = now.as_micros() / 1_000_000 / DAY * DAY;
    if let Some(span) = text.strip_prefix('-').or(text.strip_suffix("ago")) {
        return Some(Time::from_micros(now.as_micros().saturating_sub(parse_span(span)?)));
    } else if let Some(number) = text.strip_prefix('@') {
        let (seconds, fraction) = number.split_once('.').unwrap_or((number, ""));
        let fraction = Duration::from_micros(format!("{fraction:0<6.6}").parse().ok()?);
        return Some(Time::from_secs(seconds.parse::<u32>().ok()?.into()) + fraction);
    }
    let today = Timestamp::at(now).to_string();
    let (date, clock) = match text.trim_end_matches(" UTC") {
        "now" => return Some(now),
        "today" => return Some(Time::from_secs(midnight)),
        "yesterday" => return Some(Time::from_secs(midnight.saturating_sub(DAY))),
        "tomorrow" => return Some(Time::from_secs(midnight + DAY)),
        date if !date.contains(':') => (date, "00:00"),
        both => both.split_once(' ').unwrap_or((today.get(..10)?, both)),
    };
    let seconds = if clock.len() == 5 { ":00" } else { "" };
    let micros = parse_rfc3339(&format!("{date}T{clock}{seconds}Z"))?;
    Some(Time::from_micros(micros.try_into().ok()?))
}

/// Parses a time span such as `1h 30min` into microseconds.
fn parse_span(text: &str) -> Option<u64> {
    let mut rest = text.trim();
    let mut seconds = 0u64;
    while !rest.is_empty() {
        let (count, after) =
            rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        let (unit, after) =
            after.split_at(after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len()));
        let unit = match unit.trim() {
            "" | "s" | "sec" | "second" | "seconds" => 1,
            "m" | "min" | "minute" | "minutes" => 60,
            "h" | "hr" | "hour" | "hours" => 3600,
            "d" | "day" | "days" => DAY,
            "w" | "week" | "weeks" => 7 * DAY,
            _ => return None,
        };
        seconds = seconds.checked_add(count.parse::<u64>().ok()?.checked_mul(unit)?)?;
        rest = after;
    }
    seconds.checked_mul(1_000_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_are_absolute_or_relative() {
        let now = Time::from_secs(1_767_603_600);
        let ago = |text| parse_time(text, now).map(|at| now.since(at).as_secs());
        let texts = ["now", "-1h 30min", "10 minutes ago", "today", "08:59", "2026-01-04 09:00:01"];
        assert_eq!(texts.map(ago), [0, 5400, 600, 32_400, 60, 86_399].map(Some));
        assert_eq!(["soon", "5 mins ago", "@x", "-99999999999999999w"].map(ago), [None; 4]);
    }
}
