//! Go's `fmt` formatting. Models fmt.Sprint, Sprintln and Sprintf for the values a template can
//! pass.

use super::TemplateValue;
use crate::printers::printed_size;
use orrery_api::{Value, quote};
use orrery_sim::budget::check_size;
use orrery_sim::{Printout, declined};

/// Maximum width and precision of a verb.
const WIDTH_MAX: usize = 1000;

/// Formats a value as the output of an action.
pub(super) fn printable(item: &TemplateValue) -> String {
    match item {
        TemplateValue::Missing => "<no value>".to_owned(),
        other => printed(&other.value()),
    }
}

/// Formats a value as `%v` does.
pub fn printed(value: &Value) -> String {
    format_value(value, "", Verb { letter: 'v', ..Verb::default() })
}

/// Concatenates the values, with a space between two that are both non-strings.
pub(super) fn sprint(items: &[TemplateValue]) -> String {
    let mut out = String::new();
    let mut after_string = true;
    for item in items {
        let value = item.value();
        let is_string = matches!(value, Value::Str(_));
        if !after_string && !is_string {
            out.push(' ');
        }
        out += &printed(&value);
        after_string = is_string;
    }
    out
}

/// Joins the values with spaces and appends a newline.
pub(super) fn sprintln(items: &[TemplateValue]) -> String {
    let all: Vec<String> = items.iter().map(|item| printed(&item.value())).collect();
    all.join(" ") + "\n"
}

/// A format verb with its flags, width and precision.
#[derive(Clone, Copy, Default)]
struct Verb {
    minus: bool,
    plus: bool,
    sharp: bool,
    space: bool,
    zero: bool,
    width: usize,
    precision: Option<usize>,
    /// The number of its argument, from 1, as in `%[2]s`.
    index: Option<usize>,
    letter: char,
}

/// Formats the values according to `format`.
pub(super) fn sprintf(format: &str, items: &[TemplateValue]) -> Result<String, Printout> {
    let mut out = String::new();
    let mut next = 0;
    let mut rest = format;
    let mut is_reordered = false;
    while let Some((before, after)) = rest.split_once('%') {
        out.push_str(before);
        let (verb, after) = verb(after, items, &mut next);
        rest = after;
        let width = verb.width.max(verb.precision.unwrap_or(0));
        if width > WIDTH_MAX {
            return Err(declined!("simulation limit exceeded: a width of more than {WIDTH_MAX}"));
        }
        is_reordered |= verb.index.is_some();
        match verb.index {
            Some(index) if (1..=items.len()).contains(&index) => next = index - 1,
            Some(_) => {
                out += &format!("%!{}(BADINDEX)", verb.letter);
                continue;
            }
            None => {}
        }
        match (verb.letter, items.get(next)) {
            ('\0', _) => {
                out.push_str("%!(NOVERB)");
                break;
            }
            ('%', _) => out.push('%'),
            (letter, None) => out += &format!("%!{letter}(MISSING)"),
            (letter, Some(item)) => {
                next += 1;
                // Each member of a list or map is padded.
                let members = match item.value() {
                    value @ (Value::List(_) | Value::Map(_)) => printed_size(&value) / 2,
                    _ => 1,
                };
                let bytes = members.saturating_mul(width).saturating_add(out.len());
                check_size(bytes).map_err(|limit| limit.printout())?;
                out += &match letter {
                    'T' => padded(item.go_type().to_owned(), verb),
                    _ => format_value(&item.value(), item.go_type(), verb),
                };
            }
        }
    }
    out.push_str(rest);
    if next < items.len() && !is_reordered {
        let extra = items[next..].iter().map(|item| match item.value() {
            Value::Null => "<nil>".to_owned(),
            value => format!("{}={}", item.go_type(), printed(&value)),
        });
        out += &format!("%!(EXTRA {})", extra.collect::<Vec<_>>().join(", "));
    }
    Ok(out)
}

/// Parses the flags, width, precision and verb after a `%`, and returns the remaining text too. A
/// `*` consumes the next value.
fn verb<'a>(text: &'a str, items: &[TemplateValue], next: &mut usize) -> (Verb, &'a str) {
    let mut verb = Verb::default();
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        match c {
            '-' => verb.minus = true,
            '+' => verb.plus = true,
            '#' => verb.sharp = true,
            ' ' => verb.space = true,
            '0' => verb.zero = true,
            _ => break,
        }
        rest = &rest[1..];
    }
    let mut number = |rest: &mut &'a str| {
        if let Some(after) = rest.strip_prefix('*') {
            *rest = after;
            let arg = items.get(*next).map(TemplateValue::value).unwrap_or_default();
            *next += 1;
            return usize::try_from(arg.as_int().unwrap_or(0)).unwrap_or(0);
        }
        let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        let digits = &rest[..rest.len() - after.len()];
        *rest = after;
        digits.parse().unwrap_or(if digits.is_empty() { 0 } else { usize::MAX })
    };
    verb.width = number(&mut rest);
    if let Some(after) = rest.strip_prefix('.') {
        rest = after;
        verb.precision = Some(number(&mut rest));
    }
    if let Some(after) = rest.strip_prefix('[') {
        rest = after;
        verb.index = Some(number(&mut rest));
        rest = rest.strip_prefix(']').unwrap_or(rest);
    }
    let mut chars = rest.chars();
    verb.letter = chars.next().unwrap_or('\0');
    (verb, chars.as_str())
}

fn format_value(value: &Value, kind: &str, verb: Verb) -> String {
    let inner = |value: &Value| match value {
        Value::Null => "<nil>".to_owned(),
        _ => format_value(value, TemplateValue::Data(value.clone()).go_type(), verb),
    };
    let letter = verb.letter;
    let is_go_syntax = verb.sharp && letter == 'v';
    let enclose = |start: &str, members: Vec<String>| match is_go_syntax {
        true => format!("{kind}{{{}}}", members.join(", ")),
        false => format!("{start}[{}]", members.join(" ")),
    };
    let text = match (value, letter) {
        (Value::List(items), _) => {
            return enclose("", items.iter().map(inner).collect());
        }
        (Value::Map(fields), _) => {
            let entry = |(key, value): (&orrery_api::Str, &Value)| {
                format!("{}:{}", inner(&key.clone().into()), inner(value))
            };
            let entries = fields.iter().map(|(key, value)| entry((key, value)));
            return enclose("map", entries.collect());
        }
        (Value::Null, 'v') => "<nil>".to_owned(),
        (Value::Null, _) => return format!("%!{letter}(<nil>)"),
        (Value::Str(text), 's' | 'v' | 'q') => {
            let kept = verb.precision.unwrap_or(usize::MAX);
            let text: String = text.chars().take(kept).collect();
            if letter == 'q' || is_go_syntax { quote(&text) } else { text }
        }
        (Value::Str(text), 'x') => {
            orrery_api::bytes::from_text(text).iter().map(|byte| format!("{byte:02x}")).collect()
        }
        (Value::Str(text), 'X') => {
            orrery_api::bytes::from_text(text).iter().map(|byte| format!("{byte:02X}")).collect()
        }
        (Value::Bool(flag), 't' | 'v') => flag.to_string(),
        (Value::Int(number), _) if "vdboxXcqU".contains(letter) => {
            return format_int(*number, verb);
        }
        (Value::Float(number), _) if "vgGeEfF".contains(letter) => {
            return sign_and_pad(*number < 0.0, format_float(number.abs(), verb), verb);
        }
        _ => return format!("%!{letter}({kind}={})", printed(value)),
    };
    padded(text, verb)
}

fn format_int(number: i64, verb: Verb) -> String {
    let amount = number.unsigned_abs();
    let character = || u32::try_from(number).ok().and_then(char::from_u32).unwrap_or('\u{fffd}');
    let (prefix, digits) = match verb.letter {
        'b' => ("0b", format!("{amount:b}")),
        'o' => ("0", format!("{amount:o}")),
        'x' => ("0x", format!("{amount:x}")),
        'X' => ("0X", format!("{amount:X}")),
        'c' => return padded(character().to_string(), verb),
        'q' => return padded(format!("'{}'", character()), verb),
        'U' => return padded(format!("U+{amount:04X}"), verb),
        _ => ("", amount.to_string()),
    };
    let min_digits = verb.precision.unwrap_or(0);
    let digits = format!("{digits:0>min_digits$}");
    sign_and_pad(number < 0, if verb.sharp { prefix.to_owned() + &digits } else { digits }, verb)
}

fn format_float(number: f64, verb: Verb) -> String {
    let digits = verb.precision.unwrap_or(6);
    match verb.letter {
        'f' | 'F' => format!("{number:.digits$}"),
        'e' | 'E' => {
            let text = format!("{number:.digits$e}");
            let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
            let exponent: i32 = exponent.parse().unwrap_or(0);
            let sign = if exponent < 0 { '-' } else { '+' };
            let letter = verb.letter;
            format!("{mantissa}{letter}{sign}{:02}", exponent.abs())
        }
        _ => {
            let digits = digits.max(1);
            let rounded = verb.precision.map(|_| format!("{number:.0$e}", digits - 1));
            let number = rounded.and_then(|it| it.parse().ok()).unwrap_or(number);
            if number == 0.0 || number >= 1e-4 && number.trunc().to_string().len() <= digits {
                return number.to_string();
            }
            let shortest = format!("{number:e}").find('e').unwrap_or(0).saturating_sub(2);
            format_float(number, Verb { letter: 'e', precision: Some(shortest), ..verb })
        }
    }
}

/// Adds the sign to a number and pads it, with zeros if the `0` flag is set.
fn sign_and_pad(is_negative: bool, digits: String, verb: Verb) -> String {
    let sign = match is_negative {
        true => "-",
        false if verb.plus => "+",
        false if verb.space => " ",
        false => "",
    };
    if verb.zero && !verb.minus && verb.precision.is_none_or(|_| verb.letter != 'd') {
        let width = verb.width.saturating_sub(sign.len());
        return format!("{sign}{digits:0>width$}");
    }
    padded(format!("{sign}{digits}"), Verb { zero: false, ..verb })
}

fn padded(text: String, verb: Verb) -> String {
    let width = verb.width;
    match verb.minus {
        true => format!("{text:<width$}"),
        false if verb.zero => format!("{text:0>width$}"),
        false => format!("{text:>width$}"),
    }
}
