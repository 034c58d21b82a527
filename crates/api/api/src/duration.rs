//! Go's `time.ParseDuration`.

use super::quote;
use orrery_sim::Duration;

/// Parses a Go duration such as `1h2m3.5s`. Negative durations become zero. Models
/// time.ParseDuration.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    const UNITS: [(&str, u64); 8] = [
        ("ns", 1),
        ("us", 1_000),
        ("µs", 1_000),
        ("μs", 1_000),
        ("ms", 1_000_000),
        ("s", 1_000_000_000),
        ("m", 60_000_000_000),
        ("h", 3_600_000_000_000),
    ];
    let invalid = || format!("time: invalid duration {}", quote(text));
    let negative = text.starts_with('-');
    let mut rest = text.strip_prefix(['-', '+']).unwrap_or(text);
    if rest == "0" || text.is_empty() {
        return if text.is_empty() { Err(invalid()) } else { Ok(Duration::ZERO) };
    }
    let mut nanos: u64 = 0;
    while !rest.is_empty() {
        let (integer, tail) = split_digits(rest);
        let (fraction, tail) = tail.strip_prefix('.').map_or(("", tail), split_digits);
        if integer.is_empty() && fraction.is_empty() {
            return Err(invalid());
        }
        let is_number = |c: char| c.is_ascii_digit() || c == '.';
        let (unit, after) = tail.split_at(tail.find(is_number).unwrap_or(tail.len()));
        if unit.is_empty() {
            return Err(format!("time: missing unit in duration {}", quote(text)));
        }
        let size = UNITS.iter().find(|(name, _)| *name == unit).map(|(_, size)| *size);
        let size = size.ok_or_else(|| {
            format!("time: unknown unit {} in duration {}", quote(unit), quote(text))
        })?;
        let integer: u64 =
            if integer.is_empty() { 0 } else { integer.parse().map_err(|_| invalid())? };
        let part: u64 = format!("{fraction:0<9}")[..9].parse().map_err(|_| invalid())?;
        let part = u128::from(part) * u128::from(size) / 1_000_000_000;
        let amount = integer.checked_mul(size).and_then(|n| n.checked_add(part as u64));
        let sum = amount.and_then(|amount| nanos.checked_add(amount));
        nanos = sum.filter(|sum| *sum <= i64::MAX as u64).ok_or_else(invalid)?;
        rest = after;
    }
    Ok(if negative { Duration::ZERO } else { Duration::from_nanos(nanos) })
}

/// Splits `text` after its leading digits.
fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_durations_like_go() {
        let check = |text: &str, expected: Result<u64, &str>| {
            let expected = expected.map(Duration::from_millis).map_err(str::to_owned);
            assert_eq!(parse_duration(text), expected, "{text}");
        };
        check("1m1.5s", Ok(61_500));
        check("0", Ok(0));
        check("-5s", Ok(0));
        check("5", Err("time: missing unit in duration \"5\""));
        check("1x", Err("time: unknown unit \"x\" in duration \"1x\""));
        check("1.2.3s", Err("time: missing unit in duration \"1.2.3s\""));
        check("1h 2m", Err("time: unknown unit \"h \" in duration \"1h 2m\""));
        for bad in ["", "x", ".s", "3000000h", "99999999999h"] {
            check(bad, Err(&format!("time: invalid duration \"{bad}\"")));
        }
    }
}
