//! Tests of cron parsing and activation times against the behavior of github.com/robfig/cron.

use super::*;
use orrery_api::{Timestamp, parse_rfc3339};

/// Checks the successive activations following `after`, formatted in `zone`.
#[track_caller]
fn check(schedule: &str, zone: &str, after: &str, expected: &[&str]) {
    let mut at = parse_rfc3339(after).unwrap() / 1_000_000;
    let zone = Zone::named(zone).unwrap();
    let parsed = Schedule::parse(schedule, zone.clone()).unwrap();
    for expected in expected {
        at = parsed.next(at).unwrap();
        assert_eq!(zone.rfc3339(Timestamp(at)), *expected, "{schedule} after {after}");
    }
}

#[test]
fn computes_next_activations() {
    let after = "2026-01-01T00:00:30Z";
    check("*/5 * * * *", "", after, &["2026-01-01T00:05:00Z", "2026-01-01T00:10:00Z"]);
    check("0 0 1 1 *", "", after, &["2027-01-01T00:00:00Z"]);
    check("@daily", "Asia/Seoul", after, &["2026-01-02T00:00:00+09:00"]);
    check("30 9 * * mon-fri", "", after, &["2026-01-01T09:30:00Z"]);
    check("0 12 13 * fri", "", after, &["2026-01-02T12:00:00Z"]);
    check("0 0 29 feb ?", "", after, &["2028-02-29T00:00:00Z"]);
    check("@every 1h30m", "", after, &["2026-01-01T01:30:30Z"]);
    check("59 23 31 12 *", "", after, &["2026-12-31T23:59:00Z"]);
    check("CRON_TZ=Asia/Seoul 0 0 * * *", "", after, &["2026-01-01T15:00:00Z"]);
}

#[test]
fn reports_parse_errors() {
    let check = |text: &str, expected: &str| {
        let parsed = Schedule::parse(text, Zone::default());
        assert_eq!(parsed, Err(expected.to_owned()), "{text}");
    };
    check("", "empty spec string");
    check("* * * *", "expected exactly 5 fields, found 4: [* * * *]");
    check("61 * * * *", "end of range (61) above maximum (59): 61");
    check("* * 0 * *", "beginning of range (0) below minimum (1): 0");
    check("5-1 * * * *", "beginning of range (5) beyond end of range (1): 5-1");
    check("*/0 * * * *", "step of range should be a positive number: */0");
    check("1-2-3 * * * *", "too many hyphens: 1-2-3");
    check("1/2/3 * * * *", "too many slashes: 1/2/3");
    check("5/-1 * * * *", "negative number (-1) not allowed: -1");
    check("@never", "unrecognized descriptor: @never");
    let message = "failed to parse duration @every 5: time: missing unit in duration \"5\"";
    check("@every 5", message);
    let message = "failed to parse int from : strconv.Atoi: parsing \"\": invalid syntax";
    check("-1 * * * *", message);
    let big = "99999999999999999999";
    let message = format!("strconv.Atoi: parsing \"{big}\": value out of range");
    check(&format!("{big} * * * *"), &format!("failed to parse int from {big}: {message}"));
    check("TZ=0", "invalid schedule format: runtime error: slice bounds out of range [:-1]");
    check("TZ=Mars/Base @daily", "provided bad location Mars/Base: unknown time zone Mars/Base");
}

/// As in robfig/cron: runs in a skipped hour are skipped, runs in a repeated hour happen twice, and
/// a day that starts at 01:00 has no midnight run.
#[test]
fn handles_dst_transitions() {
    let zone = "America/New_York";
    let after = "2026-03-07T12:00:00Z";
    check("30 2 * * *", zone, after, &["2026-03-09T02:30:00-04:00", "2026-03-10T02:30:00-04:00"]);
    let after = "2026-10-31T12:00:00Z";
    let twice = ["2026-11-01T01:30:00-04:00", "2026-11-01T01:30:00-05:00"];
    check("30 1 * * *", zone, after, &[twice[0], twice[1], "2026-11-02T01:30:00-05:00"]);
    let zone = "Africa/Cairo";
    check("0 0 * * *", zone, "2026-04-23T12:00:00Z", &["2026-04-25T00:00:00+03:00"]);
    check("0 0 * * 5", zone, "2026-04-20T12:00:00Z", &["2026-05-01T00:00:00+03:00"]);
    let half = ["2026-04-05T01:30:00+11:00", "2026-04-05T01:30:00+10:30"];
    check("30 1 * * *", "Australia/Lord_Howe", "2026-04-04T00:00:00Z", &half);
}

#[test]
fn unsatisfiable_schedule_never_activates() {
    for never in ["0 0 30 2 *", ", * * * *"] {
        assert_eq!(Schedule::parse(never, Zone::default()).unwrap().next(0), None, "{never}");
    }
}
