//! Formatting of tables, times and sizes for the tools.
//!
//! Models text/tabwriter as crictl and kubeadm use it, go-units and systemd.

use orrery_api::Timestamp;
use orrery_sim::{Duration, Time};

/// Formats rows as crictl does, in columns at least 20 wide.
pub fn table(rows: &[Vec<String>]) -> String {
    columns(rows, 20)
}

/// Formats rows in columns at least `width_min` wide, separated by at least three spaces.
pub fn columns(rows: &[Vec<String>], width_min: usize) -> String {
    let count = rows.iter().map(Vec::len).max().unwrap_or_default();
    let width = |at: usize| {
        let cells = rows.iter().filter_map(|row| row.get(at));
        cells.map(|cell| cell.chars().count() + 3).max().unwrap_or_default().max(width_min)
    };
    let widths: Vec<usize> = (0..count).map(width).collect();
    let line = |row: &Vec<String>| {
        let last = row.len().saturating_sub(1);
        let cells = row.iter().enumerate().map(|(at, cell)| match at == last {
            true => cell.clone(),
            false => format!("{cell:<0$}", widths[at]),
        });
        cells.collect::<String>() + "\n"
    };
    rows.iter().map(line).collect()
}

/// Formats an age like `3 minutes ago`.
pub fn ago(time: Duration) -> String {
    let secs = time.as_secs();
    let minutes = secs / 60;
    let hours = (secs + 1800) / 3600;
    let text = match () {
        () if secs < 1 => "Less than a second".to_owned(),
        () if secs == 1 => "1 second".to_owned(),
        () if secs < 60 => format!("{secs} seconds"),
        () if minutes == 1 => "About a minute".to_owned(),
        () if minutes < 60 => format!("{minutes} minutes"),
        () if hours == 1 => "About an hour".to_owned(),
        () if hours < 48 => format!("{hours} hours"),
        () if hours < 24 * 14 => format!("{} days", hours / 24),
        () => format!("{} weeks", hours / 24 / 7),
    };
    text + " ago"
}

/// Formats a duration as systemd does, like `3min 11s`.
pub fn timespan(time: Duration) -> String {
    let secs = time.as_secs();
    let units = [(86_400, "day"), (3600, "h"), (60, "min"), (1, "s")];
    let mut left = secs;
    let mut parts = Vec::new();
    for (size, unit) in units {
        let count = left / size;
        left %= size;
        if count > 0 {
            let unit = if unit == "day" && count > 1 { "days" } else { unit };
            let gap = if size == 86_400 { " " } else { "" };
            parts.push(format!("{count}{gap}{unit}"));
        }
    }
    parts.truncate(2);
    if parts.is_empty() { "0s".to_owned() } else { parts.join(" ") }
}

/// Formats a time like `Wed 2026-12-23 17:26:57 UTC`.
pub fn date(time: Time) -> String {
    let weekday = Timestamp::at(time).rfc1123();
    let rest = Timestamp::at(time).to_string();
    format!("{} {} UTC", &weekday[..3], rest.trim_end_matches('Z').replace('T', " "))
}

/// Formats a time as the journal does, like `Dec 23 17:26:57`.
pub fn journal_date(time: Time) -> String {
    let text = Timestamp::at(time).rfc1123();
    match text.split_whitespace().collect::<Vec<_>>()[..] {
        [_, day, month, _, clock, ..] => format!("{month} {day} {clock}"),
        _ => text,
    }
}

/// Formats a size with three significant digits, like `78.9MB`.
pub fn size(bytes: u64) -> String {
    const UNITS: [&str; 5] = ["B", "kB", "MB", "GB", "TB"];
    let mut value = bytes as f64;
    let mut unit = 0;
    while value >= 1000.0 && unit + 1 < UNITS.len() {
        value /= 1000.0;
        unit += 1;
    }
    let digits = match value {
        value if value >= 100.0 => 0,
        value if value >= 10.0 => 1,
        _ => 2,
    };
    let text = format!("{value:.digits$}");
    let text =
        if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    format!("{text}{}", UNITS[unit])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_and_sizes_match_recorded_output() {
        let agos = [0, 1, 48, 60, 119, 120, 3599, 5000, 90_000, 400_000]
            .map(|secs| ago(Duration::from_secs(secs)));
        let expected = [
            "Less than a second ago",
            "1 second ago",
            "48 seconds ago",
            "About a minute ago",
            "About a minute ago",
            "2 minutes ago",
            "59 minutes ago",
            "About an hour ago",
            "25 hours ago",
            "4 days ago",
        ];
        assert_eq!(agos, expected);
        assert_eq!([2_007_811, 78_858_966, 686_806, 3_001_091, 900].map(size), {
            ["2.01MB", "78.9MB", "687kB", "3MB", "900B"]
        });
        assert_eq!([0, 191, 4000, 90_000].map(|secs| timespan(Duration::from_secs(secs))), {
            ["0s", "3min 11s", "1h 6min", "1 day 1h"]
        });
        let rows = [vec!["A".to_owned(), "B".to_owned()], vec!["x".repeat(20), "y".to_owned()]];
        assert_eq!(table(&rows), format!("A{}B\n{}   y\n", " ".repeat(22), "x".repeat(20)));
    }
}
