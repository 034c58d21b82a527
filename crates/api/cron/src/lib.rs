//! Cron schedules: parses them and computes the next activation time.
//!
//! Models github.com/robfig/cron: parser.go, spec.go, constantdelay.go.
//!
//! Invariant: the next activation is strictly later than the time the search starts from.

#[cfg(test)]
mod tests;
mod zone;

pub use zone::Zone;

use std::num::IntErrorKind;

use orrery_api::calendar::Civil;
use orrery_api::{parse_duration, quote};

/// A parsed cron schedule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Schedule {
    /// Activates at each minute that matches the five cron fields.
    Fields(Fields),
    /// `@every`: a fixed interval, in seconds.
    Every(i64),
}

/// The five cron fields as bit sets (one bit per matching value, plus [`STAR`]), and their time
/// zone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fields {
    minute: u64,
    hour: u64,
    day: u64,
    month: u64,
    weekday: u64,
    zone: Zone,
}

/// The bit that marks a wildcard field. If one day field has it, only the other selects the day.
const STAR: u64 = 1 << 63;
/// The search horizon, in years.
const YEARS_MAX: i64 = 5;

/// The inclusive range of a cron field, and the names of its values.
struct Bounds {
    min: u64,
    max: u64,
    names: &'static [&'static str],
}

/// Returns the bounds of a field without named values.
const fn bounds(min: u64, max: u64) -> Bounds {
    Bounds { min, max, names: &[] }
}

/// The bounds of minute, hour, day of month, month and day of week.
const FIELD_BOUNDS: [Bounds; 5] = [
    bounds(0, 59),
    bounds(0, 23),
    bounds(1, 31),
    Bounds {
        names: &[
            "", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
        ],
        ..bounds(1, 12)
    },
    Bounds { names: &["sun", "mon", "tue", "wed", "thu", "fri", "sat"], ..bounds(0, 6) },
];

impl Schedule {
    /// Parses a schedule in `zone`, unless a `TZ=` or `CRON_TZ=` prefix overrides it. Models
    /// ParseStandard.
    pub fn parse(text: &str, mut zone: Zone) -> Result<Self, String> {
        let mut rest = text;
        if let Some(zoned) = text.strip_prefix("TZ=").or(text.strip_prefix("CRON_TZ=")) {
            // Upstream's parser panics without the space, and the API server reports the panic.
            let (name, schedule) = zoned
                .split_once(' ')
                .ok_or("invalid schedule format: runtime error: slice bounds out of range [:-1]")?;
            zone = Zone::named(name)
                .map_err(|reason| format!("provided bad location {name}: {reason}"))?;
            rest = schedule.trim();
        }
        let fields = match rest {
            "" if text.is_empty() => return Err("empty spec string".into()),
            "@yearly" | "@annually" => "0 0 1 1 *",
            "@monthly" => "0 0 1 * *",
            "@weekly" => "0 0 * * 0",
            "@daily" | "@midnight" => "0 0 * * *",
            "@hourly" => "0 * * * *",
            other => match (other.strip_prefix("@every "), other.starts_with('@')) {
                (Some(every), _) => {
                    let every = parse_duration(every)
                        .map_err(|reason| format!("failed to parse duration {rest}: {reason}"))?;
                    return Ok(Self::Every(every.as_secs().max(1) as i64));
                }
                (None, true) => return Err(format!("unrecognized descriptor: {rest}")),
                (None, false) => other,
            },
        };
        let fields: Vec<&str> = fields.split_whitespace().collect();
        let &[minute, hour, day, month, weekday] = fields.as_slice() else {
            let count = fields.len();
            let fields = fields.join(" ");
            return Err(format!("expected exactly 5 fields, found {count}: [{fields}]"));
        };
        Ok(Self::Fields(Fields {
            minute: parse_field(minute, &FIELD_BOUNDS[0])?,
            hour: parse_field(hour, &FIELD_BOUNDS[1])?,
            day: parse_field(day, &FIELD_BOUNDS[2])?,
            month: parse_field(month, &FIELD_BOUNDS[3])?,
            weekday: parse_field(weekday, &FIELD_BOUNDS[4])?,
            zone,
        }))
    }

    /// Returns the first activation after `after`, both in Unix seconds, or `None` if there is none
    /// within five years.
    pub fn next(&self, after: i64) -> Option<i64> {
        match self {
            Self::Every(seconds) => after.checked_add(*seconds),
            Self::Fields(fields) => fields.next(after),
        }
    }
}

/// A calendar unit, in search order.
#[derive(Clone, Copy)]
enum Unit {
    Month,
    Day,
    Hour,
    Minute,
    Second,
}

impl Fields {
    /// Advances each unit, largest first, until it matches, and restarts whenever a larger unit
    /// rolls over. This gives upstream's results across DST transitions too. Models
    /// SpecSchedule.Next.
    fn next(&self, after: i64) -> Option<i64> {
        if [self.minute, self.hour, self.day, self.month, self.weekday].contains(&0) {
            return None;
        }
        let mut at = after.checked_add(1)?;
        let year_max = self.zone.local_time(at).year + YEARS_MAX;
        let mut is_truncated = false;
        'wrap: while self.zone.local_time(at).year <= year_max {
            for unit in [Unit::Month, Unit::Day, Unit::Hour, Unit::Minute, Unit::Second] {
                while !self.matches(unit, &self.zone.local_time(at)) {
                    if !is_truncated {
                        is_truncated = true;
                        at = self.truncate(unit, at);
                    }
                    at = self.advance(unit, at);
                    if has_wrapped(unit, &self.zone.local_time(at)) {
                        continue 'wrap;
                    }
                }
            }
            return Some(at);
        }
        None
    }

    fn matches(&self, unit: Unit, local_time: &Civil) -> bool {
        let has = |bits: u64, number: i64| bits & (1 << number) != 0;
        match unit {
            Unit::Month => has(self.month, local_time.month),
            Unit::Day => {
                let by_date = has(self.day, local_time.day);
                let by_weekday = has(self.weekday, local_time.weekday());
                match (self.day | self.weekday) & STAR {
                    0 => by_date || by_weekday,
                    _ => by_date && by_weekday,
                }
            }
            Unit::Hour => has(self.hour, local_time.hour()),
            Unit::Minute => has(self.minute, local_time.minute()),
            Unit::Second => local_time.second_of_day % 60 == 0,
        }
    }

    /// Rounds `at` down to the start of its month, day, hour or minute.
    fn truncate(&self, unit: Unit, at: i64) -> i64 {
        let Civil { year, month, day, second_of_day } = self.zone.local_time(at);
        match unit {
            Unit::Month => self.zone.unix_time((year, month, 1), 0),
            Unit::Day => self.zone.unix_time((year, month, day), 0),
            Unit::Hour => self.zone.unix_time((year, month, day), second_of_day / 3600 * 3600),
            Unit::Minute => at - at.rem_euclid(60),
            Unit::Second => at,
        }
    }

    /// Advances `at` by one month, day, hour or minute; for `Second`, to the next full minute.
    fn advance(&self, unit: Unit, at: i64) -> i64 {
        let Civil { year, month, day, second_of_day } = self.zone.local_time(at);
        match unit {
            Unit::Month => self.zone.unix_time((year, month + 1, day), second_of_day),
            Unit::Day => {
                let at = self.zone.unix_time((year, month, day + 1), second_of_day);
                // Midnight does not exist on a day when DST starts at 00:00.
                match self.zone.local_time(at).hour() {
                    hour @ 13.. => at + (24 - hour) * 3600,
                    hour => at - hour * 3600,
                }
            }
            Unit::Hour => at + 3600,
            Unit::Minute => at + 60,
            Unit::Second => at - at.rem_euclid(60) + 60,
        }
    }
}

/// Returns whether `unit` has wrapped around, so that the next larger unit has changed.
fn has_wrapped(unit: Unit, local_time: &Civil) -> bool {
    match unit {
        Unit::Month => local_time.month == 1,
        Unit::Day => local_time.day == 1,
        Unit::Hour => local_time.hour() == 0,
        Unit::Minute => local_time.minute() == 0,
        Unit::Second => true,
    }
}

/// Models getField.
fn parse_field(text: &str, bounds: &Bounds) -> Result<u64, String> {
    let mut ranges = text.split(',').filter(|range| !range.is_empty());
    ranges.try_fold(0, |bits, one| Ok(bits | parse_range(one, bounds)?))
}

/// Models getRange.
fn parse_range(text: &str, bounds: &Bounds) -> Result<u64, String> {
    let steps: Vec<&str> = text.split('/').collect();
    let ends: Vec<&str> = steps[0].split('-').collect();
    let is_star = matches!(ends[0], "*" | "?");
    let (start, mut end) = match ends.as_slice() {
        _ if is_star => (bounds.min, bounds.max),
        [one] => (number(one, bounds)?, number(one, bounds)?),
        [first, last] => (number(first, bounds)?, number(last, bounds)?),
        _ => return Err(format!("too many hyphens: {text}")),
    };
    let step = match steps.as_slice() {
        [_] => 1,
        [_, step] => {
            if ends.len() == 1 {
                end = bounds.max;
            }
            integer(step)?
        }
        _ => return Err(format!("too many slashes: {text}")),
    };
    if start < bounds.min {
        return Err(format!("beginning of range ({start}) below minimum ({}): {text}", bounds.min));
    }
    if end > bounds.max {
        return Err(format!("end of range ({end}) above maximum ({}): {text}", bounds.max));
    }
    if start > end {
        return Err(format!("beginning of range ({start}) beyond end of range ({end}): {text}"));
    }
    if step == 0 {
        return Err(format!("step of range should be a positive number: {text}"));
    }
    let numbers = (start..=end).step_by(step as usize);
    let star_bit = if is_star && step == 1 { STAR } else { 0 };
    Ok(numbers.fold(star_bit, |bits, number| bits | 1 << number))
}

fn number(text: &str, bounds: &Bounds) -> Result<u64, String> {
    let lower = text.to_lowercase();
    let named = bounds.names.iter().position(|name| !lower.is_empty() && *name == lower);
    named.map_or_else(|| integer(text), |at| Ok(at as u64))
}

/// Models mustParseInt.
fn integer(text: &str) -> Result<u64, String> {
    let number = text.parse::<i64>().map_err(|error| {
        let reason = match error.kind() {
            IntErrorKind::PosOverflow | IntErrorKind::NegOverflow => "value out of range",
            _ => "invalid syntax",
        };
        format!("failed to parse int from {text}: strconv.Atoi: parsing {}: {reason}", quote(text))
    })?;
    let negative = || format!("negative number ({number}) not allowed: {text}");
    u64::try_from(number).map_err(|_| negative())
}
