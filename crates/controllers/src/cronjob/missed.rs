//! Which runs of a CronJob are due, and when the next one will be.
//!
//! Models pkg/controller/cronjob/utils.go. All times are seconds since 1970.

use orrery_api::cron::Schedule;

/// The runs that should have been between two times.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Missed {
    /// The last of them.
    pub latest: Option<i64>,
    /// About how many there are beside a single one: as many as would fit if all came as quickly
    /// upon each other as the first two.
    pub count: i64,
}

/// Finds the runs after `since` until `now`; or says why there cannot be any.
/// Models mostRecentScheduleTime.
pub fn missed(schedule: &Schedule, since: i64, now: i64) -> Result<Missed, &'static str> {
    const NEVER: &str = "time difference between two schedules is less than 1 second";
    let first = schedule.next(since).ok_or(NEVER)?;
    if now < first {
        return Ok(Missed { latest: None, count: 0 });
    }
    let second = schedule.next(first).ok_or(NEVER)?;
    if now < second {
        return Ok(Missed { latest: Some(first), count: 0 });
    }
    let between = second - first;
    let count = (now - first) / between + 1;
    // From shortly before the end, so that a long time does not take long. What is regular keeps
    // its beat by this; of what is not, the last run may be overlooked, as upstream does.
    let mut at = first + (count - 2) * between;
    let mut latest = None;
    while let Some(next) = schedule.next(at).filter(|next| *next <= now) {
        (latest, at) = (Some(next), next);
    }
    Ok(Missed { latest, count })
}

/// The next run after those that were due `since` then. Models nextScheduleTimeDuration.
pub fn next(schedule: &Schedule, since: i64, now: i64) -> Option<i64> {
    let known = match missed(schedule, since, now) {
        Ok(Missed { latest: Some(latest), .. }) => latest,
        Ok(Missed { count: 0, .. }) => since,
        _ => now,
    };
    schedule.next(known)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::cron::Zone;
    use orrery_api::{Timestamp, parse_rfc3339};

    /// Checks the last run between two times, how many there were, and the next one.
    #[track_caller]
    fn check(schedule: &str, since: &str, now: &str, latest: &str, count: i64, then: &str) {
        let schedule = Schedule::parse(schedule, Zone::default()).unwrap();
        let at = |text: &str| parse_rfc3339(&format!("2026-{text}Z")).unwrap() / 1_000_000;
        let text = |at: i64| Timestamp(at).to_string()[5..19].to_owned();
        let found = missed(&schedule, at(since), at(now)).unwrap();
        assert_eq!(
            (found.latest.map(text).unwrap_or_default().as_str(), found.count),
            (latest, count)
        );
        assert_eq!(next(&schedule, at(since), at(now)).map(text).unwrap(), then);
    }

    #[test]
    fn the_last_run_is_due() {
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
        // Between runs of one day there is less time than between days.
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
    fn what_never_comes_is_an_error() {
        let schedule = Schedule::parse("59 23 31 2 *", Zone::default()).unwrap();
        assert!(missed(&schedule, 0, 10).is_err());
        assert_eq!(next(&schedule, 0, 10), None);
    }
}
