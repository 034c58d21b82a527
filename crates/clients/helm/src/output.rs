//! Helm's tables, its `--output` formats and Go's time layouts. Models helm/pkg/cli/output and
//! gosuri/uitable.

use crate::command::Invocation;
use crate::values;
use orrery_api::{Timestamp, Value, parse_rfc3339};

/// The layout of time.Time's String.
pub(crate) const GO_TIME: &str = "2006-01-02 15:04:05 -0700 MST";
pub(crate) const ANSIC: &str = "Mon Jan _2 15:04:05 2006";

/// Returns the name of the month or weekday that starts with `short`.
fn in_full(short: &str) -> &str {
    const NAMES: &str = "January February March April June July August September October November \
        December Monday Tuesday Wednesday Thursday Friday Saturday Sunday";
    NAMES.split(' ').find(|name| name.starts_with(short)).unwrap_or(short)
}

/// Formats a time in UTC by a Go layout.
pub(crate) fn format_time(time: Timestamp, layout: &str) -> String {
    let iso = time.to_string();
    let named = time.rfc1123();
    let part = |from, to| iso.get(from..to).unwrap_or_default();
    let bare = |from, to| part(from, to).strip_prefix('0').unwrap_or(part(from, to));
    let padded_day = format!("{:>2}", bare(8, 10));
    let hour: u32 = part(11, 13).parse().unwrap_or(0);
    let hour12 = format!("{:02}", (hour + 11) % 12 + 1);
    let elements = [
        ("2006", part(0, 4)),
        ("January", in_full(&named[8..11])),
        ("Monday", in_full(&named[..3])),
        ("Jan", &named[8..11]),
        ("Mon", &named[..3]),
        ("MST", "UTC"),
        ("Z07:00", "Z"),
        ("Z0700", "Z"),
        ("-07:00", "+00:00"),
        ("-0700", "+0000"),
        ("01", part(5, 7)),
        ("02", part(8, 10)),
        ("_2", &padded_day),
        ("15", part(11, 13)),
        ("03", &hour12),
        ("04", part(14, 16)),
        ("05", part(17, 19)),
        ("06", part(2, 4)),
        ("PM", if hour < 12 { "AM" } else { "PM" }),
        ("1", bare(5, 7)),
        ("2", bare(8, 10)),
        ("3", hour12.trim_start_matches('0')),
    ];
    let mut out = String::new();
    let mut rest = layout;
    while let Some(c) = rest.chars().next() {
        let literal = &rest[..c.len_utf8()];
        let found = elements.iter().find(|(element, _)| rest.starts_with(element));
        let (element, text) = found.copied().unwrap_or((literal, literal));
        out += text;
        rest = &rest[element.len()..];
    }
    out
}

/// Formats a time that a release stores.
pub(crate) fn stored_time(time: &Value, layout: &str) -> String {
    format_time(Timestamp(parse_rfc3339(time.text()).unwrap_or(0) / 1_000_000), layout)
}

/// Returns `value` as JSON or YAML, or `None` if `--output` asks for a table.
pub(crate) fn encoded(invocation: &Invocation, value: &Value) -> Option<String> {
    match invocation.text("output") {
        "json" => Some(value.to_json() + "\n"),
        "yaml" => Some(values::to_yaml(value)),
        _ => None,
    }
}

/// Pads the cells of each column to one width, and joins them with `separator`.
pub(crate) fn aligned(rows: &[Vec<String>], separator: &str) -> String {
    let width =
        |at: usize| rows.iter().filter_map(|row| row.get(at)).map(|it| it.chars().count()).max();
    let widths: Vec<usize> = (0..).map_while(width).collect();
    let line = |row: &Vec<String>| {
        let padded = |(cell, width): (&String, &usize)| {
            cell.clone() + &" ".repeat(width - cell.chars().count())
        };
        row.iter().zip(&widths).map(padded).collect::<Vec<_>>().join(separator) + "\n"
    };
    rows.iter().map(line).collect()
}

/// Formats rows in the format of `--output`. `columns` is `HEADER:json_key` for each column,
/// separated by commas; a table cuts its cells at `width_max`.
pub(crate) fn table(
    invocation: &Invocation,
    columns: &str,
    rows: Vec<Vec<Value>>,
    width_max: usize,
) -> String {
    let (headers, keys): (Vec<&str>, Vec<&str>) =
        columns.split(',').filter_map(|it| it.split_once(':')).unzip();
    if matches!(invocation.text("output"), "json" | "yaml") {
        // Written field by field, because JSON has the order of the columns.
        let object = |row: &Vec<Value>| {
            let fields =
                keys.iter().zip(row).map(|(key, it)| format!("\"{key}\":{}", it.to_json()));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
        };
        let json = format!("[{}]\n", rows.iter().map(object).collect::<Vec<_>>().join(","));
        return match invocation.text("output") {
            "json" => json,
            _ => values::to_yaml(&values::parse_json(&json).unwrap_or_default()),
        };
    }
    let cell = |value: &Value| match orrery_api::patch::printed(value).replace('\n', " ") {
        text if width_max < 4 || text.chars().count() <= width_max => text,
        text => text.chars().take(width_max - 3).collect::<String>() + "...",
    };
    let header =
        (!invocation.is_on("no-headers")).then(|| headers.into_iter().map(String::from).collect());
    let rows = rows.iter().map(|row| row.iter().map(cell).collect());
    aligned(&header.into_iter().chain(rows).collect::<Vec<_>>(), "\t")
}
