//! `echo`, `printf` and `seq`.
//!
//! Models the builtins of bash and BusyBox.

use super::{Call, ToolResult};
use crate::BYTES_MAX;
use orrery_api::Str;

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
    /// Output size in bytes beyond which the format is no longer repeated.
    const LEN_MAX: usize = 1 << 20;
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
        }
        out.push_str(rest);
        // A format without conversions is printed once.
        if left.len() == 0 || left.len() == before || out.len() > LEN_MAX {
            return Ok(out);
        }
    }
}

/// Formats one value for a conversion such as `%-5s` or `%.2f`.
fn format_conversion(spec: &str, kind: char, value: &str) -> Result<String, String> {
    const WIDTH_MAX: usize = 1000;
    let (flags, size) =
        spec.split_at(spec.find(|c| "123456789.".contains(c)).unwrap_or(spec.len()));
    let (width, precision) = size.split_once('.').unwrap_or((size, ""));
    let width = width.parse().unwrap_or(0).min(WIDTH_MAX);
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
            let precision = precision.parse().unwrap_or(6).min(WIDTH_MAX);
            format!("{:.precision$}", number()?)
        }
        other => return Err(format!("%{other}: invalid directive")),
    };
    let text =
        if flags.contains('+') && !text.starts_with('-') { format!("+{text}") } else { text };
    Ok(match () {
        () if flags.contains('-') => format!("{text:<width$}"),
        () if flags.contains('0') && !matches!(kind, 's' | 'c') => {
            let (sign, digits) = match text.strip_prefix('-') {
                Some(digits) => ("-", digits),
                None => ("", &*text),
            };
            format!("{sign}{digits:0>width$}", width = width.saturating_sub(sign.len()))
        }
        () => format!("{text:>width$}"),
    })
}

/// Implements `seq [FIRST [STEP]] LAST`.
pub fn seq(call: &mut Call<'_>) -> ToolResult {
    /// Maximum count of numbers printed.
    const COUNT_MAX: usize = 100_000;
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
    let mut all = Vec::new();
    let mut at = first;
    let count = COUNT_MAX.min(BYTES_MAX / separator.len().max(1));
    while (step > 0 && at <= last || step < 0 && at >= last) && all.len() < count {
        all.push(at.to_string());
        let Some(next) = at.checked_add(step) else { break };
        at = next;
    }
    if equal_width {
        let width = all.iter().map(String::len).max().unwrap_or(0);
        all.iter_mut().for_each(|number| *number = format!("{number:0>width$}"));
    }
    if !all.is_empty() {
        call.print(all.join(separator) + "\n");
    }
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
        assert!(sprintf("%999999999s", &["x".into()]).is_ok());
    }
}
