//! Time zones: how far their clocks are ahead of UTC.
//!
//! Models the parts of Go's package time that schedules need: LoadLocation, lookup and Date. What
//! is known of a zone is a line of a table that `build.rs` writes; it is read when a zone is named.

use crate::Timestamp;
use crate::time::{Civil, days_from_civil};

/// `RULE [MINUTE=OFFSET …] NAME …`: `build.rs` says more.
const TABLE: &str = include_str!(concat!(env!("OUT_DIR"), "/zones.txt"));
const DAY: i64 = 86_400;

/// A time zone. All numbers are seconds.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Zone {
    /// What the clock is ahead of UTC while no summer time holds.
    winter: i64,
    summer: Option<Summer>,
    /// Changes that were announced singly, and what the clock is ahead of UTC from then on. The
    /// rule holds from the last one.
    announced: Vec<(i64, i64)>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct Summer {
    ahead: i64,
    begins: Switch,
    ends: Switch,
}

/// A moment of every year: month, week of the month (5 is the last), day of the week, time of day.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Switch([i64; 4]);

impl Zone {
    /// The zone of this name, or why there is none. Nothing at all is UTC, as is the `Local` time
    /// of servers. Models time.LoadLocation.
    pub fn named(name: &str) -> Result<Self, String> {
        if matches!(name, "" | "UTC" | "Local") {
            return Ok(Self::default());
        }
        if name.contains("..") || name.starts_with(['/', '\\']) {
            return Err("time: invalid location name".into());
        }
        let mut names = TABLE.lines().flat_map(|line| line.split(' ').skip(1));
        // Zones are files, and the names of their areas are folders.
        let is_folder = |other: &str| other.strip_prefix(name).is_some_and(|s| s.starts_with('/'));
        Self::find(name).ok_or_else(|| match names.any(is_folder) {
            true => "is a directory".into(),
            false => format!("unknown time zone {name}"),
        })
    }

    /// Reads the line of the table that has this name.
    fn find(name: &str) -> Option<Self> {
        let is_named = |line: &&str| line.split(' ').skip(1).any(|word| word == name);
        let mut words = TABLE.lines().find(is_named)?.split(' ');
        let mut rule = words.next()?.split(',');
        let mut ahead = || rule.next()?.parse::<i64>().ok().map(|minutes| minutes * 60);
        let (winter, summer) = (ahead()?, ahead());
        let summer = summer.and_then(|ahead| {
            Some(Summer {
                ahead,
                begins: Switch::read(rule.next()?)?,
                ends: Switch::read(rule.next()?)?,
            })
        });
        let announced = words.map_while(|word| {
            let (minute, offset) = word.split_once('=')?;
            Some((minute.parse::<i64>().ok()? * 60, offset.parse::<i64>().ok()? * 60))
        });
        Some(Self { winter, summer, announced: announced.collect() })
    }

    /// What the clock is ahead of UTC `at` seconds after 1970.
    pub(super) fn ahead(&self, at: i64) -> i64 {
        if self.announced.last().is_some_and(|(last, _)| at < *last) {
            let since = self.announced.iter().rev().find(|(since, _)| *since <= at);
            return since.unwrap_or(&self.announced[0]).1;
        }
        let Some(Summer { ahead, begins, ends }) = &self.summer else { return self.winter };
        let year = Civil::from_unix(at + self.winter).year;
        let (begins, ends) = (begins.in_year(year) - self.winter, ends.in_year(year) - ahead);
        let is_summer = match begins < ends {
            true => (begins..ends).contains(&at),
            false => !(ends..begins).contains(&at),
        };
        if is_summer { *ahead } else { self.winter }
    }

    /// What the clock shows at a moment.
    pub(super) fn clock(&self, at: i64) -> Civil {
        Civil::from_unix(at + self.ahead(at))
    }

    /// When the clock shows this day, of the next month or year if it has to, and this second of
    /// it. Where it never does or does so twice, one way to read it holds. Models time.Date.
    pub(super) fn moment(&self, (year, month, day): (i64, i64, i64), second: i64) -> i64 {
        let (year, month) = (year + (month - 1) / 12, (month - 1) % 12 + 1);
        let shown = (days_from_civil(year, month, 1) + day - 1) * DAY + second;
        shown - self.ahead(shown - self.ahead(shown))
    }

    /// A moment as RFC 3339 writes it in this zone.
    pub fn rfc3339(&self, at: Timestamp) -> String {
        let ahead = self.ahead(at.0);
        let mut text = Timestamp(at.0 + ahead).to_string();
        if ahead != 0 {
            let (sign, minutes) = (if ahead < 0 { '-' } else { '+' }, ahead.abs() / 60);
            text.pop();
            text += &format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60);
        }
        text
    }
}

impl Switch {
    fn read(text: &str) -> Option<Self> {
        let mut numbers = text.split('.').map(|number| number.parse::<i64>().ok());
        let mut next = || numbers.next()?;
        Some(Self([next()?, next()?, next()?, next()? * 60]))
    }

    /// When it is in a year, by the clock that is changed then.
    fn in_year(&self, year: i64) -> i64 {
        let Self([month, week, weekday, time]) = *self;
        let first = days_from_civil(year, month, 1);
        let length = days_from_civil(year + month / 12, month % 12 + 1, 1) - first;
        // The first of January 1970 was a Thursday.
        let mut day = (weekday - first - 4).rem_euclid(7) + (week - 1) * 7;
        if day >= length {
            day -= 7;
        }
        (first + day) * DAY + time
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse_rfc3339;

    #[test]
    fn clocks_change_when_they_do() {
        let check = |name: &str, text: &str| {
            let at = Timestamp(parse_rfc3339(text).unwrap() / 1_000_000);
            assert_eq!(Zone::named(name).unwrap().rfc3339(at), text, "{name}");
        };
        check("", "2026-01-05T09:00:00Z");
        check("Asia/Seoul", "2026-01-05T18:00:00+09:00");
        check("Asia/Kathmandu", "2026-01-05T18:00:00+05:45");
        check("America/New_York", "2026-03-08T01:59:59-05:00");
        check("America/New_York", "2026-03-08T03:00:00-04:00");
        check("Europe/Zurich", "2027-10-31T02:59:59+02:00");
        check("Europe/Zurich", "2027-10-31T02:00:00+01:00");
        check("Europe/London", "2026-01-05T18:00:00Z");
        check("Australia/Sydney", "2027-01-01T00:00:00+11:00");
        check("Australia/Sydney", "2026-07-01T00:00:00+10:00");
        check("Australia/Lord_Howe", "2026-07-01T00:00:00+10:30");
        check("Australia/Lord_Howe", "2026-12-01T00:00:00+11:00");
        // Ramadan of 2026, for which clocks go back in Morocco.
        check("Africa/Casablanca", "2026-02-10T00:00:00+01:00");
        check("Africa/Casablanca", "2026-03-01T00:00:00Z");
    }

    #[test]
    fn names_are_those_of_the_database() {
        for good in ["UTC", "Local", "Etc/GMT+9", "US/Eastern", "America/Argentina/Ushuaia", "ROK"]
        {
            assert!(Zone::named(good).is_ok(), "{good}");
        }
        for bad in ["Mars/Base", "asia/seoul", "Asia/Seoul ", "0", "540", "KST", "local", "Asi"] {
            assert_eq!(Zone::named(bad), Err(format!("unknown time zone {bad}")));
        }
        assert_eq!(Zone::named("Asia"), Err("is a directory".into()));
        assert_eq!(Zone::named("../Asia/Seoul"), Err("time: invalid location name".into()));
    }
}
