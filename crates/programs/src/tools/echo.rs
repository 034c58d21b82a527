//! `echo`, `printf` and `seq`.
//!
//! Models the builtins of bash and BusyBox.

use super::{Call, ToolResult};
use orrery_api::Str;
use orrery_sim::budget::check_size;

/// Implements `echo [-neE] [TEXT]...`.
pub fn echo(call: &mut Call<'_>) -> ToolResult {
    // dash accepts only `-n` and always interprets backslash escapes.
    let is_dash = call.shell.dialect == crate::shell::Dialect::Dash;
    let letters = if is_dash { "n" } else { "neE" };
    let is_flag = |arg: &&Str| {
        let flags = arg.strip_prefix('-').filter(|flags| !flags.is_empty());
        flags.is_some_and(|flags| flags.chars().all(|c| letters.contains(c)))
    };
    let count = call.args.iter().take_while(is_flag).count();
    let flags: String = call.args[..count].iter().map(Str::as_str).collect();
    let text = call.args[count..].join(" ");
    let (text, continues) = match is_dash || flags.contains('e') {
        true => unescape(&text),
        false => (text, true),
    };
    call.print(if flags.contains('n') || !continues { text } else { text + "\n" });
    Ok(0)
}

/// Interprets backslash escapes. The flag is `false` if `\c` suppresses further output.
fn unescape(text: &str) -> (String, bool) {
    let (mut out, mut chars) = (String::new(), text.chars().peekable());
    while let Some(c) = chars.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        match chars.next() {
            Some('n') => out.push('\n'),
            Some('t') => out.push('\t'),
            Some('r') => out.push('\r'),
            Some('a') => out.push('\u{7}'),
            Some('e') => out.push('\u{1b}'),
            Some('c') => return (out, false),
            Some('0') => {
                let mut value = 0;
                while let Some(digit) = chars.peek().and_then(|c| c.to_digit(8)) {
                    value = (value * 8 + digit) % 256;
                    chars.next();
                }
                out.extend(char::from_u32(value));
            }
            Some('\\') | None => out.push('\\'),
            Some(other) => out.extend(['\\', other]),
        }
    }
    (out, true)
}

/// Implements `printf FORMAT [VALUE]...`.
pub fn printf(call: &mut Call<'_>) -> ToolResult {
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
pub fn sprintf(format: &str, values: &[Str]) -> Result<String, String> {
    let (format, _) = unescape(format);
    let (mut out, mut left) = (String::new(), values.iter());
    loop {
        let before = left.len();
        let mut rest = format.as_str();
        while let Some((start, after)) = rest.split_once('%') {
            out.push_str(start);
            let end = after.find(|c: char| !"-+ #0123456789.".contains(c)).unwrap_or(after.len());
            let (spec, after) = after.split_at(end);
            let Some(kind) = after.chars().next() else {
                out.extend(["%", spec]);
                rest = "";
                break;
            };
            rest = &after[kind.len_utf8()..];
            if kind == '%' {
                out.push('%');
                continue;
            }
            let value = left.next().map_or("", Str::as_str);
            out.push_str(&format_conversion(spec, kind, value)?);
            check_len(out.len())?;
        }
        out.push_str(rest);
        check_len(out.len())?;
        // A format without conversions is printed once.
        if left.len() == 0 || left.len() == before {
            return Ok(out);
        }
    }
}

fn check_len(len: usize) -> Result<usize, String> {
    check_size(len).map(|()| len).map_err(|limit| limit.to_string())
}

/// Pads `text` on the left to `width` characters. `format!` panics on widths beyond 65,535.
pub fn pad(text: &str, width: usize, fill: &str) -> String {
    let (sign, digits) = text.split_at(usize::from(fill == "0" && text.starts_with(['-', '+'])));
    [sign, &fill.repeat(width.saturating_sub(text.chars().count())), digits].concat()
}

/// Formats one value for a conversion such as `%-5s` or `%.2f`.
fn format_conversion(spec: &str, kind: char, value: &str) -> Result<String, String> {
    /// The number of decimal places after which every `f64` has only zeros.
    const EXACT_PLACES: usize = 1074;
    let parse_len = |digits: &str, default| match digits.bytes().all(|b| b.is_ascii_digit()) {
        true if !digits.is_empty() => check_len(digits.parse().unwrap_or(usize::MAX)),
        _ => Ok(default),
    };
    let (flags, size) =
        spec.split_at(spec.find(|c| "123456789.".contains(c)).unwrap_or(spec.len()));
    let (width, precision) = size.split_once('.').unwrap_or((size, ""));
    let width = parse_len(width, 0)?;
    let number = || match value.parse::<f64>() {
        Ok(number) => Ok(number),
        Err(_) if value.is_empty() => Ok(0.0),
        Err(_) => Err(format!("{value}: invalid number")),
    };
    let text = match kind {
        's' => match precision.parse::<usize>() {
            Ok(precision) => value.chars().take(precision).collect(),
            Err(_) => value.to_owned(),
        },
        'b' => unescape(value).0,
        'q' => format!("'{value}'"),
        'c' => value.chars().take(1).collect(),
        'd' | 'i' | 'u' => (number()? as i64).to_string(),
        'x' => format!("{:x}", number()? as i64),
        'X' => format!("{:X}", number()? as i64),
        'o' => format!("{:o}", number()? as i64),
        'f' | 'F' | 'g' | 'e' => {
            let precision = parse_len(precision, 6)?;
            let places = precision.min(EXACT_PLACES);
            format!("{:.places$}", number()?) + &"0".repeat(precision - places)
        }
        other => return Err(format!("%{other}: invalid directive")),
    };
    let text =
        if flags.contains('+') && !text.starts_with('-') { format!("+{text}") } else { text };
    Ok(match () {
        () if flags.contains('-') => {
            let blanks = " ".repeat(width.saturating_sub(text.chars().count()));
            text + &blanks
        }
        () if flags.contains('0') && !matches!(kind, 's' | 'c') => pad(&text, width, "0"),
        () => pad(&text, width, " "),
    })
}

/// Implements `seq [FIRST [STEP]] LAST`.
pub fn seq(call: &mut Call<'_>) -> ToolResult {
    let mut args = call.args.iter().map(Str::as_str).peekable();
    let mut separator = "\n";
    let mut equal_width = false;
    while let Some(flag) = args.next_if(|arg| matches!(*arg, "-s" | "-w")) {
        match flag {
            "-s" => separator = args.next().unwrap_or_default(),
            _ => equal_width = true,
        }
    }
    let numbers: Vec<Option<i64>> = args.map(|arg| arg.parse().ok()).collect();
    let (first, step, last) = match numbers[..] {
        [Some(last)] => (1, 1, last),
        [Some(first), Some(last)] => (first, 1, last),
        [Some(first), Some(step), Some(last)] if step != 0 => (first, step, last),
        [] => return call.fail(1, "missing operand\nTry 'seq --help' for more information."),
        _ => return call.fail(1, "invalid argument"),
    };
    if first != last && (first < last) != (step > 0) {
        return Ok(0);
    }
    let steps = last.abs_diff(first) / step.unsigned_abs();
    let nth = |at: u64| first.wrapping_add((at as i64).wrapping_mul(step)).to_string();
    let width = nth(0).len().max(nth(steps).len());
    let len = steps.saturating_mul((width + separator.len()) as u64);
    if let Err(limit) = check_len(usize::try_from(len).unwrap_or(usize::MAX)) {
        return call.fail(1, &limit);
    }
    let mut out = String::new();
    for at in 0..=steps {
        out += &if equal_width { pad(&nth(at), width, "0") } else { nth(at) };
        out += if at < steps { separator } else { "\n" };
    }
    call.print(out);
    Ok(0)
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
