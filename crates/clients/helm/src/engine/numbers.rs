//! Sprig's functions on numbers. As in Sprig, a value that is no number counts as zero.

use super::data;
use super::functions::Found;
use orrery_api::Value;
use orrery_cli_runtime::printers::go_template::{Runtime, TemplateValue, go_printed};

/// Converts any value to an integer. Models cast.ToInt64.
pub(super) fn int(value: &TemplateValue) -> i64 {
    match value.value() {
        Value::Int(number) => number,
        Value::Float(number) => number as i64,
        Value::Bool(flag) => flag.into(),
        other => {
            let whole = other.text().trim_end_matches('0').strip_suffix('.');
            let signed = whole.unwrap_or(other.text());
            let text = signed.strip_prefix('-').unwrap_or(signed);
            let sign = &signed[..signed.len() - text.len()];
            let prefixes = [("0x", 16), ("0b", 2), ("0o", 8), ("0", 8)].into_iter();
            let mut based = prefixes.filter_map(|(it, base)| Some((text.strip_prefix(it)?, base)));
            let (digits, base) = based.next().unwrap_or((text, 10));
            i64::from_str_radix(&format!("{sign}{}", digits.replace('_', "")), base).unwrap_or(0)
        }
    }
}

/// Converts an integer to a length.
pub(super) fn size(number: i64) -> usize {
    usize::try_from(number.max(0)).unwrap_or(usize::MAX)
}

fn float(value: &TemplateValue) -> f64 {
    match value.value() {
        Value::Float(number) => number,
        Value::Str(text) => text.parse().unwrap_or(0.0),
        _ => int(value) as f64,
    }
}

pub(super) fn call(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let ints = |fold: fn(i64, i64) -> i64| data(args.iter().map(int).reduce(fold).unwrap_or(0));
    let floats = |fold: fn(f64, f64) -> f64| args.iter().map(float).reduce(fold).unwrap_or(0.0);
    // Sprig computes in decimals, so 0.1 + 0.2 is 0.3.
    let decimal = |fold| format!("{:.14e}", floats(fold)).parse().unwrap_or(0.0);
    let number: f64 = match name {
        "int" => return Ok(Some(TemplateValue::Int(int(&args[0])))),
        "atoi" => return Ok(Some(TemplateValue::Int(args[0].text().parse().unwrap_or(0)))),
        "int64" | "add" => return Ok(Some(ints(i64::wrapping_add))),
        "add1" => return Ok(Some(data(int(&args[0]).wrapping_add(1)))),
        "sub" => return Ok(Some(ints(i64::wrapping_sub))),
        "mul" => return Ok(Some(ints(i64::wrapping_mul))),
        "div" | "mod" if int(&args[1]) == 0 => {
            return Err("runtime error: integer divide by zero".to_owned().into());
        }
        "div" => return Ok(Some(ints(i64::wrapping_div))),
        "mod" => return Ok(Some(ints(i64::wrapping_rem))),
        "max" | "biggest" => return Ok(Some(ints(i64::max))),
        "min" => return Ok(Some(ints(i64::min))),
        "toDecimal" => {
            let octal = i64::from_str_radix(&go_printed(&args[0].value()), 8);
            return Ok(Some(data(octal.unwrap_or(0))));
        }
        "until" | "untilStep" | "seq" => return sequence(run, name, args),
        "float64" => float(&args[0]),
        "addf" => decimal(|a, b| a + b),
        "add1f" => float(&args[0]) + 1.0,
        "subf" => decimal(|a, b| a - b),
        "mulf" => decimal(|a, b| a * b),
        "divf" => floats(|a, b| divide(a, b).unwrap_or(a / b)),
        "maxf" => floats(f64::max),
        "minf" => floats(f64::min),
        "floor" => float(&args[0]).floor(),
        "ceil" => float(&args[0]).ceil(),
        "round" => {
            let scale: f64 = format!("1e{}", int(&args[1])).parse().unwrap_or(1.0);
            let scaled = float(&args[0]) * scale;
            let rounds_up = scaled.fract() >= args.get(2).map_or(0.5, float);
            (if rounds_up { scaled.ceil() } else { scaled.floor() }) / scale
        }
        _ => return Ok(None),
    };
    if !number.is_finite() {
        return Err("the result is not a finite number".to_owned().into());
    }
    Ok(Some(data(Value::Float(number))))
}

/// Divides in decimals, to 16 places. Returns `None` for too many digits. Models decimal.Div.
fn divide(a: f64, b: f64) -> Option<f64> {
    let places = |it: f64| it.to_string().split_once('.').map_or(0, |it| it.1.len());
    let shifted = |it: f64, zeros: usize| {
        (it.to_string().replace('.', "") + &"0".repeat(zeros)).parse::<i128>().ok()
    };
    let tenfold = shifted(a, places(b) + 17)?.checked_div(shifted(b, places(a))?)?;
    format!("{}e-16", tenfold / 10 + tenfold % 10 / 5).parse().ok()
}

fn sequence(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let toward = |from: i64, to: i64| if to < from { -1 } else { 1 };
    let (start, stop, step) = match (name, &args.iter().map(int).collect::<Vec<_>>()[..]) {
        ("until", &[count]) => (0, count, toward(0, count)),
        ("untilStep", &[start, stop, step]) => (start, stop, step),
        (_, &[last]) => (1, last.saturating_add(toward(1, last)), toward(1, last)),
        (_, &[first, last]) => {
            (first, last.saturating_add(toward(first, last)), toward(first, last))
        }
        (_, &[first, step, last]) => (first, last.saturating_add(toward(first, last)), step),
        _ => (0, 0, 0),
    };
    let mut all = Vec::new();
    let mut next = start;
    while step > 0 && next < stop || step < 0 && next > stop {
        run.budget.allocate(32)?;
        all.push(TemplateValue::Int(next));
        next = next.saturating_add(step);
    }
    Ok(Some(match name {
        "seq" => data(all.iter().map(|it| int(it).to_string()).collect::<Vec<_>>().join(" ")),
        _ => run.new_list(all)?,
    }))
}
