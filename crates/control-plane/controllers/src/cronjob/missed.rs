//! CronJob schedule times: the most recent due run and the next one.
//!
//! Models pkg/controller/cronjob/utils.go. All times are Unix seconds.

use orrery_cron::Schedule;

/// The runs that were scheduled between two times.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct MissedRuns {
    /// The most recent run; `None` if none was found.
    pub latest: Option<i64>,
    /// The number of runs, estimated from the interval between the first two; 0 if fewer than two.
    pub count: i64,
}

/// Finds the runs after `since` up to `now`. Fails if the schedule never fires. Models
/// mostRecentScheduleTime.
pub(super) fn missed(
    schedule: &Schedule,
    since: i64,
    now: i64,
) -> Result<MissedRuns, &'static str> {
    const NEVER: &str = "time difference between two schedules is less than 1 second";
    let first = schedule.next(since).ok_or(NEVER)?;
    if now < first {
        return Ok(MissedRuns { latest: None, count: 0 });
    }
    let second = schedule.next(first).ok_or(NEVER)?;
    if now < second {
        return Ok(MissedRuns { latest: Some(first), count: 0 });
    }
    let interval = second - first;
    let count = (now - first) / interval + 1;
    // The search starts near the end so that a long gap stays cheap. This is exact for regular
    // schedules; for irregular ones it may miss the latest run, as upstream does.
    let mut at = first + (count - 2) * interval;
    let mut latest = None;
    while let Some(next) = schedule.next(at).filter(|next| *next <= now) {
        (latest, at) = (Some(next), next);
    }
    Ok(MissedRuns { latest, count })
}

/// Returns the first run after those that are due between `since` and `now`. Models
/// nextScheduleTimeDuration.
pub(super) fn next(schedule: &Schedule, since: i64, now: i64) -> Option<i64> {
    let after = match missed(schedule, since, now) {
        Ok(MissedRuns { latest: Some(latest), .. }) => latest,
        Ok(MissedRuns { count: 0, .. }) => since,
        _ => now,
    };
    schedule.next(after)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Timestamp, parse_rfc3339};
    use orrery_cron::Zone;

    /// Checks the latest run between two times, the run count and the next run.
    #[track_caller]
    fn check(
        schedule: &str,
        since: &str,
        now: &str,
        latest: &str,
        count: i64,
        expected_next: &str,
    ) {
        let schedule = Schedule::parse(schedule, Zone::default()).unwrap();
        let at = |text: &str| parse_rfc3339(&format!("2026-{text}Z")).unwrap() / 1_000_000;
        let text = |at: i64| Timestamp(at).to_string()[5..19].to_owned();
        let found = missed(&schedule, at(since), at(now)).unwrap();
        assert_eq!(
            (found.latest.map(text).unwrap_or_default().as_str(), found.count),
            (latest, count)
        );
        assert_eq!(next(&schedule, at(since), at(now)).map(text).unwrap(), expected_next);
    }

    #[test]
    fn finds_the_most_recent_run() {
        let since = "05-19T10:00:00";
        check("0 * * * *", since, "05-19T10:00:30", "", 0, "05-19T11:00:00");
        check("0 * * * *", since, "05-19T11:01:00", "05-19T11:00:00", 0, "05-19T12:00:00");
        check("0 * * * *", since, "05-19T15:01:00", "05-19T15:00:00", 5, "05-19T16:00:00");
        check("* * * * *", since, "05-19T14:00:10", "05-19T14:00:00", 240, "05-19T14:01:00");
        check(
            "@every 1h",
            "05-19T10:01:00",
            "05-26T10:00:00",
            "05-26T09:01:00",
            167,
            "05-26T10:01:00",
        );
        // Irregular schedules: runs within a day are closer together than runs across days.
        check(
            "30 6-16/4 * * 1-5",
            "05-19T10:30:00",
            "05-20T10:31:00",
            "05-20T10:30:00",
            2,
            "05-20T14:30:00",
        );
        check("30 10,11,12 * * 1-5", "05-19T10:30:00", "05-20T16:30:00", "", 30, "05-21T10:30:00");
    }

    #[test]
    fn schedule_that_never_fires_is_an_error() {
        let schedule = Schedule::parse("59 23 31 2 *", Zone::default()).unwrap();
        assert!(missed(&schedule, 0, 10).is_err());
        assert_eq!(next(&schedule, 0, 10), None);
    }
}
