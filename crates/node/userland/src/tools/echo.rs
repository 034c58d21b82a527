//! `echo` and `seq`.
//!
//! Models the builtins of bash and BusyBox.

use super::printf::{check_len, format_once, pad};
use super::{Call, ToolResult};
use orrery_api::Str;
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::declined;

/// Implements `echo [-neE] [TEXT]...`.
pub(crate) fn echo(call: &mut Call<'_>) -> ToolResult {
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
        true => unescape(&text, false),
        false => (text, true),
    };
    call.print(if flags.contains('n') || !continues { text } else { text + "\n" });
    Ok(0)
}

/// Interprets backslash escapes. In a format, an octal number needs no leading 0. The flag is
/// `false` if `\c` suppresses further output.
pub(crate) fn unescape(text: &str, is_format: bool) -> (String, bool) {
    let mut out = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        out.extend_from_slice(&from_text(before));
        let (skipped, radix, digits_max) = match after.bytes().next().unwrap_or(b' ') {
            b'c' if !is_format => return (to_text(&out), false),
            b'0' if !is_format => (0, 8, 4),
            b'0'..=b'7' if is_format => (0, 8, 3),
            b'x' => (1, 16, 2),
            b'u' => (1, 16, 4),
            letter => {
                let letters = if is_format { &br#"abefnrtv\"'"#[..] } else { br"abefnrtv\" };
                let at = letters.iter().position(|it| *it == letter);
                out.push(at.map_or(b'\\', |at| b"\x07\x08\x1b\x0c\n\r\t\x0b\\\"'"[at]));
                rest = &after[usize::from(at.is_some())..];
                continue;
            }
        };
        let digits = &after[skipped..];
        let len = digits.chars().take(digits_max).take_while(|c| c.is_digit(radix)).count();
        rest = &digits[len..];
        match u32::from_str_radix(&digits[..len], radix) {
            Ok(code) if after.starts_with('u') => {
                out.extend(char::from_u32(code).unwrap_or('?').to_string().bytes())
            }
            Ok(code) => out.push(code as u8),
            Err(_) => out.extend([b'\\', after.as_bytes()[0]]),
        }
    }
    out.extend_from_slice(&from_text(rest));
    (to_text(&out), true)
}

/// Implements `seq [-w] [-f FORMAT] [-s SEPARATOR] [FIRST [STEP]] LAST`.
pub(crate) fn seq(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let separator = args.value('s').unwrap_or("\n");
    if args.operands.iter().any(|arg| arg.contains('.')) {
        return call.fail(2, declined!("fractions are not simulated"));
    }
    let numbers: Vec<Option<i64>> = args.operands.iter().map(|arg| arg.parse().ok()).collect();
    let (first, step, last) = match numbers[..] {
        [Some(last)] => (1, 1, last),
        [Some(first), Some(last)] => (first, 1, last),
        [Some(first), Some(step), Some(last)] if step != 0 => (first, step, last),
        [] => return call.fail_missing("operand"),
        _ => return call.fail(1, "invalid argument"),
    };
    if first != last && (first < last) != (step > 0) {
        return Ok(0);
    }
    let steps = last.abs_diff(first) / step.unsigned_abs();
    let nth = |at: u64| first.wrapping_add((at as i64).wrapping_mul(step)).to_string();
    let width = args.operands[0].len().max(args.operands[numbers.len() - 1].len());
    let len = steps.saturating_mul((width + separator.len()) as u64);
    if let Err(limit) = check_len(usize::try_from(len).unwrap_or(usize::MAX)) {
        return call.fail(1, &limit);
    }
    let width = if args.has('w') { width } else { 0 };
    let format = args.value('f');
    for at in 0..=steps {
        let text = match format {
            Some(format) => format_once(format, &mut [nth(at).as_str().into()].into_iter()),
            None => Ok(pad(&nth(at), width, "0")),
        };
        match text {
            Ok(_) if call.is_output_full() => break,
            Ok(text) => call.print(text + if at < steps { separator } else { "\n" }),
            Err(reason) => return call.fail(1, &reason),
        }
    }
    Ok(0)
}
