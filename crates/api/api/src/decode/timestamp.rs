//! Decoding of `metav1.Time` and `metav1.MicroTime`. Models apimachinery/pkg/apis/meta/v1 time.go
//! and micro_time.go UnmarshalJSON, with the errors of Go's time.Parse.

use crate::{MicroTime, Timestamp, Value, parse_rfc3339, quote};

/// Normalizes a timestamp to UTC, in whole seconds or, with `micro`, in microseconds.
pub(super) fn canonical(text: &str, micro: bool) -> Result<Value, String> {
    let fraction_fits = !micro || has_six_decimals(text);
    match parse_rfc3339(text).filter(|_| fraction_fits) {
        Some(micros) if micro => Ok(MicroTime(micros).to_string().into()),
        Some(micros) => Ok(Timestamp(micros.div_euclid(1_000_000)).to_string().into()),
        None => Err(parse_error(text, micro)),
    }
}

fn has_six_decimals(text: &str) -> bool {
    let decimals = text.split_once('.').map_or("", |(_, decimals)| decimals);
    decimals.bytes().take_while(u8::is_ascii_digit).count() == 6
}

/// The elements of Go's RFC 3339 layout: separator, layout text, digit count, minimum, maximum and
/// name.
const LAYOUT_ELEMENTS: [(&str, &str, usize, u32, u32, &str); 6] = [
    ("", "2006", 4, 0, 9999, "year"),
    ("-", "01", 2, 1, 12, "month"),
    ("-", "02", 2, 0, 31, "day"),
    ("T", "15", 2, 0, 23, "hour"),
    (":", "04", 2, 0, 59, "minute"),
    (":", "05", 2, 0, 59, "second"),
];

fn parse_error(text: &str, micro: bool) -> String {
    let layout =
        if micro { "2006-01-02T15:04:05.000000Z07:00" } else { "2006-01-02T15:04:05Z07:00" };
    let parsing = format!("parsing time {}", quote(text));
    let cannot = |part: &str, rest: &str| {
        let layout = quote(layout);
        let rest = quote(rest);
        let part = quote(part);
        format!("{parsing} as {layout}: cannot parse {rest} as {part}")
    };
    let mut rest = text;
    for (separator, part, digits, min, max, name) in LAYOUT_ELEMENTS {
        let Some(after) = rest.strip_prefix(separator) else { return cannot(separator, rest) };
        let number = after.get(..digits).filter(|n| n.bytes().all(|b| b.is_ascii_digit()));
        let Some(number) = number.and_then(|number| number.parse::<u32>().ok()) else {
            return cannot(part, after);
        };
        if !(min..=max).contains(&number) {
            return format!("{parsing}: {name} out of range");
        }
        rest = &after[digits..];
    }
    if micro && !has_six_decimals(text) {
        return cannot(".000000", rest);
    }
    let decimals = rest.strip_prefix('.').unwrap_or(rest);
    let zone = decimals.trim_start_matches(|c: char| c.is_ascii_digit());
    match zone.strip_prefix('Z') {
        Some("") => format!("{parsing}: day out of range"),
        Some(extra) => format!("{parsing}: extra text: {}", quote(extra)),
        None => cannot("Z07:00", zone),
    }
}
