//! Checks the arguments of a request, which are untrusted JSON.

use orrery_api::Value;
use orrery_sim::Duration;

/// Maximum size of a request's arguments.
const BYTES_MAX: usize = 1 << 20;
/// Maximum simulated time of one request.
const SECONDS_MAX: u64 = 86_400;

pub(super) fn parse(json: &str) -> Result<Value, String> {
    if json.len() > BYTES_MAX {
        return Err(format!("the arguments exceed {BYTES_MAX} bytes"));
    }
    orrery_manifest::parse_json(json).map_err(|_| "the arguments are not JSON".to_owned())
}

/// Returns an object of options, unless one is unknown. A misspelled option must not be ignored.
pub(super) fn options<'a>(value: &'a Value, known: &[&str]) -> Result<&'a Value, String> {
    if value.is_null() {
        return Ok(value);
    }
    let fields = value.as_map().ok_or("the options must be an object")?;
    match fields.iter().map(|(name, _)| name).find(|name| !known.contains(&name.as_str())) {
        Some(name) => Err(format!("unknown option {name:?}; the options are {}", known.join(", "))),
        None => Ok(value),
    }
}

pub(super) fn text<'a>(value: &'a Value, name: &str) -> Result<&'a str, String> {
    let text = value.as_str().filter(|text| !text.trim().is_empty());
    text.ok_or_else(|| format!("{name} must be a string that is not empty"))
}

/// Returns a whole number, or `default` if the option is absent.
pub(super) fn count<T: TryFrom<i64>>(value: &Value, name: &str, default: T) -> Result<T, String> {
    if value.is_null() {
        return Ok(default);
    }
    let number = value.as_int().and_then(|number| T::try_from(number).ok());
    number.ok_or_else(|| format!("{name} cannot be {}", value.to_json()))
}

/// Returns a span of simulated time.
pub(super) fn seconds(value: &Value, name: &str) -> Result<Duration, String> {
    seconds_up_to(value, name, SECONDS_MAX)
}

/// Returns the target of a seek in a history that is `recorded` long.
pub(super) fn time(value: &Value, recorded: Duration) -> Result<Duration, String> {
    seconds_up_to(value, "seconds", recorded.as_secs() + SECONDS_MAX)
}

fn seconds_up_to(value: &Value, name: &str, max: u64) -> Result<Duration, String> {
    let seconds = match *value {
        Value::Int(seconds) => Some(seconds as f64),
        Value::Float(seconds) => Some(seconds),
        _ => None,
    };
    let seconds = seconds.filter(|seconds| (0.0..=max as f64).contains(seconds));
    let seconds = seconds.ok_or_else(|| format!("{name} must be a number from 0 to {max}"))?;
    Ok(Duration::from_micros((seconds * 1e6).round() as u64))
}
