//! `printf`, and the formatting that `awk` and `seq` share with it.
//!
//! Models printf(3) and the builtin of bash.

use super::echo::unescape;
use super::{Call, ToolResult};
use crate::shell::quote;
use orrery_api::Str;
use orrery_sim::budget::check_size;
use orrery_sim::{Printout, declined};

/// The number of decimal places after which every `f64` has only zeros.
const EXACT_PLACES: usize = 1074;

/// The value for one conversion.
pub(crate) struct Argument {
    pub text: String,
    /// `None` if a numeric conversion must refuse the value.
    pub number: Option<f64>,
    /// Whether `%c` prints the character with this code.
    pub is_numeric: bool,
}

impl From<&str> for Argument {
    fn from(text: &str) -> Self {
        let integer = match text.strip_prefix(['\'', '"']) {
            Some(quoted) => quoted
                .chars()
                .next()
                .map(|c| orrery_api::bytes::escaped_byte(c).map_or(c as i64, i64::from)),
            None => text.strip_prefix("0x").and_then(|hex| i64::from_str_radix(hex, 16).ok()),
        };
        let number = integer.or(text.is_empty().then_some(0)).map(|it| it as f64);
        Self { text: text.into(), number: number.or(text.trim().parse().ok()), is_numeric: false }
    }
}

/// Implements `printf FORMAT [VALUE]...`.
pub(crate) fn printf(call: &mut Call<'_>) -> ToolResult {
    let start = usize::from(call.args.first().is_some_and(|first| *first == "--"));
    let Some((format, values)) = call.args[start..].split_first() else {
        return call.fail(2, "usage: printf format [arguments]");
    };
    match sprintf(format, values) {
        Ok(text) => {
            call.print(text);
            Ok(0)
        }
        Err(reason) => call.fail(1, &reason),
    }
}

/// Formats values like `printf`, repeating the format until all are consumed.
pub(crate) fn sprintf(format: &str, values: &[Str]) -> Result<String, Printout> {
    let (format, _) = unescape(format, true);
    let mut out = String::new();
    let mut left = values.iter().map(|it| Argument::from(it.as_str()));
    loop {
        let before = left.len();
        out += &format_once(&format, &mut left)?;
        check_len(out.len())?;
        // A format without conversions is printed once.
        if left.len() == 0 || left.len() == before {
            return Ok(out);
        }
    }
}

/// Replaces each conversion in `format` with the next value.
pub(crate) fn format_once(
    format: &str,
    values: &mut dyn Iterator<Item = Argument>,
) -> Result<String, Printout> {
    let mut out = String::new();
    let mut rest = format;
    let mut next = || values.next().unwrap_or_else(|| "".into());
    while let Some((start, after)) = rest.split_once('%') {
        out.push_str(start);
        let end = after.find(|c: char| !"-+ #0123456789.*l".contains(c)).unwrap_or(after.len());
        let (spec, after) = after.split_at(end);
        let Some(kind) = after.chars().next() else { return Ok(out + "%" + spec) };
        rest = &after[kind.len_utf8()..];
        let mut spec = spec.replace('l', "");
        for _ in 0..spec.matches('*').count().min(2) {
            spec = spec.replacen('*', &next().text, 1);
        }
        out += &if kind == '%' { "%".into() } else { convert(&spec, kind, &next())? };
        check_len(out.len())?;
    }
    Ok(out + rest)
}

pub(crate) fn check_len(len: usize) -> Result<usize, Printout> {
    check_size(len).map(|()| len).map_err(|limit| limit.printout())
}

/// Pads `text` on the left to `width` characters. `format!` panics on widths beyond 65,535.
pub(crate) fn pad(text: &str, width: usize, fill: &str) -> String {
    let (sign, digits) = text.split_at(usize::from(fill == "0" && text.starts_with(['-', '+'])));
    [sign, &fill.repeat(width.saturating_sub(text.chars().count())), digits].concat()
}

/// Splits a number into its digits, with this many decimal places, and its exponent.
fn scientific(number: f64, places: usize) -> (String, i32) {
    let text = format!("{number:.0$e}", places.min(EXACT_PLACES));
    let (digits, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    (digits.to_owned(), exponent.parse().unwrap_or(0))
}

/// Formats a number like `%g`.
pub(crate) fn general(number: f64, precision: usize) -> String {
    let precision = precision.clamp(1, EXACT_PLACES);
    let trim = |text: &str| match text.contains('.') {
        true => text.trim_end_matches('0').trim_end_matches('.').to_owned(),
        false => text.to_lowercase(),
    };
    match scientific(number, precision - 1) {
        (_, exponent) if (-4..precision as i32).contains(&exponent) => {
            trim(&format!("{number:.0$}", (precision as i32 - 1 - exponent) as usize))
        }
        (digits, exponent) => format!("{}e{exponent:+03}", trim(&digits)),
    }
}

/// Formats one value for a conversion such as `%-5s` or `%.2f`.
fn convert(spec: &str, kind: char, value: &Argument) -> Result<String, Printout> {
    let parse_len = |digits: &str| match digits.bytes().all(|b| b.is_ascii_digit()) {
        true if !digits.is_empty() => check_len(digits.parse().unwrap_or(usize::MAX)),
        _ => Ok(0),
    };
    let (flags, size) =
        spec.split_at(spec.find(|c| "123456789.".contains(c)).unwrap_or(spec.len()));
    let (width, precision) = size.split_once('.').map_or((size, None), |(a, b)| (a, Some(b)));
    let width = parse_len(width)?;
    let precision = precision.map(parse_len).transpose()?;
    let number = || value.number.ok_or_else(|| format!("{}: invalid number", value.text));
    let integer = || value.text.parse::<i64>().or_else(|_| number().map(|it| it as i64));
    let places = precision.unwrap_or(6);
    let text = match kind {
        's' => value.text.chars().take(precision.unwrap_or(usize::MAX)).collect(),
        'b' => unescape(&value.text, false).0,
        'q' => quote(&value.text),
        'c' if value.is_numeric => char::from_u32(number()? as u32).into_iter().collect(),
        'c' => value.text.chars().take(1).collect(),
        'd' | 'i' | 'u' => pad(&integer()?.to_string(), precision.unwrap_or(0), "0"),
        'x' => format!("{:x}", integer()?),
        'X' => format!("{:X}", integer()?),
        'o' => format!("{:o}", integer()?),
        'f' | 'F' => {
            let exact = places.min(EXACT_PLACES);
            format!("{:.exact$}", number()?) + &"0".repeat(places - exact)
        }
        'g' => general(number()?, places),
        'e' => {
            let (digits, exponent) = scientific(number()?, places);
            format!("{digits}e{exponent:+03}")
        }
        'a' | 'A' | 'E' | 'G' | '(' | '\'' => {
            return Err(declined!("%{kind} is not simulated"));
        }
        other => return Err(format!("%{other}: invalid directive").into()),
    };
    let is_number = !"sbqc".contains(kind);
    let has_plus = is_number && flags.contains('+') && !text.starts_with('-');
    let text = if has_plus { format!("+{text}") } else { text };
    Ok(match () {
        () if flags.contains('-') => {
            let blanks = " ".repeat(width.saturating_sub(text.chars().count()));
            text + &blanks
        }
        () => pad(&text, width, if flags.contains('0') && is_number { "0" } else { " " }),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printf_formats_values() {
        let check = |format: &str, values: &[&str], expected: &str| {
            let values: Vec<Str> = values.iter().map(|value| Str::from(*value)).collect();
            assert_eq!(sprintf(format, &values).as_deref(), Ok(expected), "{format}");
        };
        check("%s-%s\\n", &["b", "c"], "b-c\n");
        check("%s ", &["a", "b", "c"], "a b c ");
        check("%5.1f|%-4s|%03d%%", &["2.25", "x", "7"], "  2.2|x   |007%");
        check("plain", &["a"], "plain");
        check("%d", &["-12"], "-12");
        check("%s", &[], "");
        assert!(sprintf("%d", &["x".into()]).is_err());
        assert!(sprintf("%999999999s", &["x".into()]).is_err());
    }
}
