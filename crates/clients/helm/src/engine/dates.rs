//! Sprig's functions on dates. A time is in UTC, in whole seconds.

use super::data;
use crate::output::{GO_TIME, format_time};
use orrery_api::{Timestamp, parse_duration, parse_rfc3339};
use orrery_cli_runtime::printers::go_template::TemplateValue;
use orrery_sim::Time;

/// Returns the seconds since 1970 of a time or an integer.
fn seconds(value: &TemplateValue) -> Option<i64> {
    let TemplateValue::Object(_, time) = value else { return value.value().as_int() };
    let micros = parse_rfc3339(&format!("{}Z", time.text().get(..19)?.replace(' ', "T")))?;
    Some(micros / 1_000_000)
}

pub(super) fn call(now: Time, name: &str, args: &[TemplateValue]) -> Option<TemplateValue> {
    let text = |at: usize| args[at].text();
    let time = |at: usize| seconds(&args[at]).map_or(Timestamp::at(now), Timestamp);
    let object = |time| TemplateValue::Object("Time", format_time(time, GO_TIME).into());
    let is_utc = |at: usize| matches!(text(at), "" | "UTC" | "Local");
    Some(match name {
        "now" => object(Timestamp::at(now)),
        "date" => data(format_time(time(1), text(0))),
        "dateInZone" | "date_in_zone" if is_utc(2) => data(format_time(time(1), text(0))),
        "htmlDateInZone" if !is_utc(1) => return None,
        "htmlDate" | "htmlDateInZone" => data(format_time(time(0), "2006-01-02")),
        "Time.Format" => data(format_time(time(0), text(1))),
        "Time.UTC" => args[0].clone(),
        "Time.Unix" => data(time(0).0),
        "unixEpoch" => data(time(0).0.to_string()),
        "dateModify" | "date_modify" => {
            let length = parse_duration(text(0).trim_start_matches('-')).unwrap_or_default();
            let sign = if text(0).starts_with('-') { -1 } else { 1 };
            object(Timestamp(time(1).0.saturating_add(sign * length.as_secs() as i64)))
        }
        "duration" => data(duration(match args[0].go_type() {
            "int64" => seconds(&args[0])?,
            _ => text(0).parse().unwrap_or(0),
        })),
        _ => return None,
    })
}

fn duration(seconds: i64) -> String {
    let sign = if seconds < 0 { "-" } else { "" };
    match seconds.unsigned_abs() {
        all @ ..60 => format!("{sign}{all}s"),
        all @ ..3600 => format!("{sign}{}m{}s", all / 60, all % 60),
        all => format!("{sign}{}h{}m{}s", all / 3600, all / 60 % 60, all % 60),
    }
}
