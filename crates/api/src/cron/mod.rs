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

use super::time::Civil;
use super::{parse_duration, quote};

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
struct Part {
    min: u64,
    max: u64,
    names: &'static [&'static str],
}

/// Returns the bounds of a field without named values.
const fn part(min: u64, max: u64) -> Part {
    Part { min, max, names: &[] }
}

/// The bounds of minute, hour, day of month, month and day of week.
const PARTS: [Part; 5] = [
    part(0, 59),
    part(0, 23),
    part(1, 31),
    Part {
        names: &[
            "", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
        ],
        ..part(1, 12)
    },
    Part { names: &["sun", "mon", "tue", "wed", "thu", "fri", "sat"], ..part(0, 6) },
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
            zone =
                Zone::named(name).map_err(|why| format!("provided bad location {name}: {why}"))?;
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
                        .map_err(|why| format!("failed to parse duration {rest}: {why}"))?;
                    return Ok(Self::Every(every.as_secs().max(1) as i64));
                }
                (None, true) => return Err(format!("unrecognized descriptor: {rest}")),
                (None, false) => other,
            },
        };
        let fields: Vec<&str> = fields.split_whitespace().collect();
        let &[minute, hour, day, month, weekday] = fields.as_slice() else {
            let (count, fields) = (fields.len(), fields.join(" "));
            return Err(format!("expected exactly 5 fields, found {count}: [{fields}]"));
        };
        Ok(Self::Fields(Fields {
            minute: field(minute, &PARTS[0])?,
            hour: field(hour, &PARTS[1])?,
            day: field(day, &PARTS[2])?,
            month: field(month, &PARTS[3])?,
            weekday: field(weekday, &PARTS[4])?,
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
        let year_max = self.zone.clock(at).year + YEARS_MAX;
        let mut is_start = false;
        'wrap: while self.zone.clock(at).year <= year_max {
            for unit in [Unit::Month, Unit::Day, Unit::Hour, Unit::Minute, Unit::Second] {
                while !self.fits(unit, &self.zone.clock(at)) {
                    if !is_start {
                        is_start = true;
                        at = self.start(unit, at);
                    }
                    at = self.later(unit, at);
                    if is_first(unit, &self.zone.clock(at)) {
                        continue 'wrap;
                    }
                }
            }
            return Some(at);
        }
        None
    }

    fn fits(&self, unit: Unit, clock: &Civil) -> bool {
        let has = |bits: u64, number: i64| bits & (1 << number) != 0;
        match unit {
            Unit::Month => has(self.month, clock.month),
            Unit::Day => {
                let (by_date, by_weekday) =
                    (has(self.day, clock.day), has(self.weekday, clock.weekday()));
                match (self.day | self.weekday) & STAR {
                    0 => by_date || by_weekday,
                    _ => by_date && by_weekday,
                }
            }
            Unit::Hour => has(self.hour, clock.hour()),
            Unit::Minute => has(self.minute, clock.minute()),
            Unit::Second => clock.second_of_day % 60 == 0,
        }
    }

    /// Rounds `at` down to the start of its month, day, hour or minute.
    fn start(&self, unit: Unit, at: i64) -> i64 {
        let Civil { year, month, day, second_of_day } = self.zone.clock(at);
        match unit {
            Unit::Month => self.zone.moment((year, month, 1), 0),
            Unit::Day => self.zone.moment((year, month, day), 0),
            Unit::Hour => self.zone.moment((year, month, day), second_of_day / 3600 * 3600),
            Unit::Minute => at - at.rem_euclid(60),
            Unit::Second => at,
        }
    }

    /// Advances `at` by one month, day, hour or minute; for `Second`, to the next full minute.
    fn later(&self, unit: Unit, at: i64) -> i64 {
        let Civil { year, month, day, second_of_day } = self.zone.clock(at);
        match unit {
            Unit::Month => self.zone.moment((year, month + 1, day), second_of_day),
            Unit::Day => {
                let at = self.zone.moment((year, month, day + 1), second_of_day);
                // Midnight does not exist on a day when DST starts at 00:00.
                match self.zone.clock(at).hour() {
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
fn is_first(unit: Unit, clock: &Civil) -> bool {
    match unit {
        Unit::Month => clock.month == 1,
        Unit::Day => clock.day == 1,
        Unit::Hour => clock.hour() == 0,
        Unit::Minute => clock.minute() == 0,
        Unit::Second => true,
    }
}

/// Models getField.
fn field(text: &str, part: &Part) -> Result<u64, String> {
    let mut ranges = text.split(',').filter(|range| !range.is_empty());
    ranges.try_fold(0, |bits, one| Ok(bits | range(one, part)?))
}

/// Models getRange.
fn range(text: &str, part: &Part) -> Result<u64, String> {
    let steps: Vec<&str> = text.split('/').collect();
    let ends: Vec<&str> = steps[0].split('-').collect();
    let is_star = matches!(ends[0], "*" | "?");
    let (start, mut end) = match ends.as_slice() {
        _ if is_star => (part.min, part.max),
        [one] => (number(one, part)?, number(one, part)?),
        [first, last] => (number(first, part)?, number(last, part)?),
        _ => return Err(format!("too many hyphens: {text}")),
    };
    let step = match steps.as_slice() {
        [_] => 1,
        [_, step] => {
            if ends.len() == 1 {
                end = part.max;
            }
            integer(step)?
        }
        _ => return Err(format!("too many slashes: {text}")),
    };
    if start < part.min {
        return Err(format!("beginning of range ({start}) below minimum ({}): {text}", part.min));
    }
    if end > part.max {
        return Err(format!("end of range ({end}) above maximum ({}): {text}", part.max));
    }
    if start > end {
        return Err(format!("beginning of range ({start}) beyond end of range ({end}): {text}"));
    }
    if step == 0 {
        return Err(format!("step of range should be a positive number: {text}"));
    }
    let numbers = (start..=end).step_by(step as usize);
    let open = if is_star && step == 1 { STAR } else { 0 };
    Ok(numbers.fold(open, |bits, number| bits | 1 << number))
}

fn number(text: &str, part: &Part) -> Result<u64, String> {
    let lower = text.to_lowercase();
    let named = part.names.iter().position(|name| !lower.is_empty() && *name == lower);
    named.map_or_else(|| integer(text), |at| Ok(at as u64))
}

/// Models mustParseInt.
fn integer(text: &str) -> Result<u64, String> {
    let number = text.parse::<i64>().map_err(|error| {
        let why = match error.kind() {
            IntErrorKind::PosOverflow | IntErrorKind::NegOverflow => "value out of range",
            _ => "invalid syntax",
        };
        format!("failed to parse int from {text}: strconv.Atoi: parsing {}: {why}", quote(text))
    })?;
    let negative = || format!("negative number ({number}) not allowed: {text}");
    u64::try_from(number).map_err(|_| negative())
}
