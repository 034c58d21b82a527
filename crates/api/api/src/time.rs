//! `metav1.Time` and `metav1.MicroTime`: formatting, parsing and calendar arithmetic.

use std::fmt;

use super::Value;
use super::codec::{Codec, Measure};
use crate::calendar::{Civil, days_from_civil, days_in_month};
use orrery_sim::Time;

/// Whole seconds since the Unix epoch: `metav1.Time`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Timestamp(pub i64);

/// Microseconds since the Unix epoch: `metav1.MicroTime`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct MicroTime(pub i64);

const MONTHS: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

impl Timestamp {
    /// Truncates `time` to seconds.
    pub fn at(time: Time) -> Self {
        Self(time.as_secs() as i64)
    }

    /// Converts to simulated time.
    pub fn time(self) -> Time {
        Time::from_secs(self.0.max(0) as u64)
    }

    /// Formats as `Mon, 02 Jan 2006 15:04:05 +0000`, like `kubectl describe`.
    pub fn rfc1123(self) -> String {
        const DAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
        let civil = Civil::from_unix(self.0);
        let day = DAYS[self.0.div_euclid(86_400).rem_euclid(7) as usize];
        let Civil { year, month, day: date, .. } = civil;
        let month = MONTHS[month as usize - 1];
        format!("{day}, {date:02} {month} {year:04} {} +0000", civil.time_of_day())
    }

    /// Formats as `02/Jan/2006:15:04:05 +0000`, like web server access logs.
    pub fn common_log(self) -> impl fmt::Display {
        let Civil { year, month, day, second_of_day: s, .. } = Civil::from_unix(self.0);
        let month = MONTHS[month as usize - 1];
        let hour = s / 3600;
        let minute = s / 60 % 60;
        fmt::from_fn(move |f| {
            // Servers log every request, and padding through `write!` is slow.
            let mut text = *b"dd/Mmm/yyyy:hh:mm:ss +0000";
            text[3..6].copy_from_slice(month.as_bytes());
            put_digits(&mut text, &[(0, day), (7, year / 100), (9, year)]);
            put_digits(&mut text, &[(12, hour), (15, minute), (18, s % 60)]);
            f.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
        })
    }
}

/// Writes the last two digits of each number at its offset, which is much cheaper than `write!`.
fn put_digits(text: &mut [u8], numbers: &[(usize, i64)]) {
    for &(at, number) in numbers {
        let number = number.rem_euclid(100) as u8;
        text[at..at + 2].copy_from_slice(&[b'0' + number / 10, b'0' + number % 10]);
    }
}

/// Writes Unix seconds as in RFC 3339, without a fraction or zone.
fn write_date_time(f: &mut fmt::Formatter<'_>, secs: i64) -> fmt::Result {
    let Civil { year, month, day, second_of_day: s } = Civil::from_unix(secs);
    let mut text = *b"yyyy-mm-ddThh:mm:ss";
    put_digits(&mut text, &[(0, year / 100), (2, year), (5, month), (8, day)]);
    put_digits(&mut text, &[(11, s / 3600), (14, s / 60 % 60), (17, s % 60)]);
    let text = str::from_utf8(&text).map_err(|_| fmt::Error)?;
    match year {
        0..=9999 => f.write_str(text),
        _ => write!(f, "{year:04}{}", &text[4..]),
    }
}

impl MicroTime {
    /// Converts from simulated time.
    pub fn at(time: Time) -> Self {
        Self(time.as_micros() as i64)
    }

    /// Converts to simulated time.
    pub fn time(self) -> Time {
        Time::from_micros(self.0.max(0) as u64)
    }
}

/// Formats as RFC 3339 in UTC.
impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_date_time(f, self.0)?;
        f.write_str("Z")
    }
}

/// Formats as RFC 3339 in UTC with six decimals.
impl fmt::Display for MicroTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_date_time(f, self.0.div_euclid(1_000_000))?;
        write!(f, ".{:06}Z", self.0.rem_euclid(1_000_000))
    }
}

impl Codec for Timestamp {
    fn load(value: &Value) -> Self {
        Self(parse_rfc3339(value.text()).unwrap_or_default().div_euclid(1_000_000))
    }

    fn dump(&self) -> Value {
        Value::Str(smol_str::ToSmolStr::to_smolstr(self))
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.0 as u64);
    }
}

impl Codec for MicroTime {
    fn load(value: &Value) -> Self {
        Self(parse_rfc3339(value.text()).unwrap_or_default())
    }

    fn dump(&self) -> Value {
        Value::Str(smol_str::ToSmolStr::to_smolstr(self))
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.0 as u64);
    }
}

/// Parses an RFC 3339 time such as `2026-01-02T15:04:05.5+09:00` into microseconds since the Unix
/// epoch.
pub fn parse_rfc3339(text: &str) -> Option<i64> {
    let digits = |range: std::ops::Range<usize>| -> Option<i64> {
        let part = text.get(range)?;
        part.bytes().all(|b| b.is_ascii_digit()).then(|| part.parse().ok())?
    };
    let separators = [(4, b'-'), (7, b'-'), (10, b'T'), (13, b':'), (16, b':')];
    if !separators.iter().all(|&(at, separator)| text.as_bytes().get(at) == Some(&separator)) {
        return None;
    }
    let year = digits(0..4)?;
    let month = digits(5..7)?;
    let day = digits(8..10)?;
    let hour = digits(11..13)?;
    let minute = digits(14..16)?;
    let second = digits(17..19)?;
    let in_range = (1..=12).contains(&month)
        && (1..=days_in_month(year, month)).contains(&day)
        && hour < 24
        && minute < 60
        && second < 60;
    if !in_range {
        return None;
    }
    let (fraction, zone) = split_fraction(text.get(19..)?)?;
    let seconds = days_from_civil(year, month, day) * 86_400 + hour * 3600 + minute * 60 + second;
    Some((seconds - offset_secs(zone)?) * 1_000_000 + fraction)
}

/// Splits `.25Z` into 250,000 microseconds and `Z`.
fn split_fraction(text: &str) -> Option<(i64, &str)> {
    let Some(rest) = text.strip_prefix('.') else {
        return Some((0, text));
    };
    let end = rest.find(|c: char| !c.is_ascii_digit())?;
    let (digits, zone) = rest.split_at(end);
    if digits.is_empty() {
        return None;
    }
    let padded: String = digits.chars().chain("000000".chars()).take(6).collect();
    Some((padded.parse().ok()?, zone))
}

fn offset_secs(zone: &str) -> Option<i64> {
    if zone == "Z" {
        return Some(0);
    }
    let (sign, rest) = match zone.as_bytes().first()? {
        b'+' => (1, &zone[1..]),
        b'-' => (-1, &zone[1..]),
        _ => return None,
    };
    let (hours, minutes) = rest.split_once(':')?;
    if hours.len() != 2 || minutes.len() != 2 {
        return None;
    }
    let hours: i64 = hours.parse().ok()?;
    let minutes: i64 = minutes.parse().ok()?;
    (hours < 24 && minutes < 60).then_some(sign * (hours * 3600 + minutes * 60))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prints_the_three_forms() {
        let t = Timestamp(1_767_225_600 + 58 * 86_400 + 3_661);
        assert_eq!(t.to_string(), "2026-02-28T01:01:01Z");
        assert_eq!(t.rfc1123(), "Sat, 28 Feb 2026 01:01:01 +0000");
        assert_eq!(MicroTime(1_500_000).to_string(), "1970-01-01T00:00:01.500000Z");
    }

    #[test]
    fn parses_its_own_output_and_utc_offsets() {
        for secs in (-5_000_000_000..20_000_000_000).step_by(86_399 * 97) {
            let text = Timestamp(secs).to_string();
            assert_eq!(parse_rfc3339(&text), Some(secs * 1_000_000), "{text}");
        }
        let seoul = parse_rfc3339("2026-01-01T09:00:00.25+09:00");
        assert_eq!(seoul, Some(1_767_225_600_250_000));
        for bad in ["", "2026-01-01", "2026-13-01T00:00:00Z", "2026-02-29T00:00:00Z", "é"] {
            assert_eq!(parse_rfc3339(bad), None, "{bad}");
        }
    }
}
