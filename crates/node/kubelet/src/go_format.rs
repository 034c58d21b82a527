//! Go-style formatting for kubelet messages, and duration helpers.

use super::cri::digest_text;
use orrery_api::Str;
use orrery_sim::Duration;

/// Formats a duration as Go does: `812ms`, `1.25s`, `1m20s`, `5m0s`. Models time.Duration.String,
/// to the microsecond.
pub(crate) fn go_duration(duration: Duration) -> String {
    let micros = duration.as_micros() as u64;
    let fraction = |value: u64, unit: u64| {
        let digits = unit.ilog10() as usize;
        let rest = format!("{:0digits$}", value % unit);
        let rest = rest.trim_end_matches('0');
        if rest.is_empty() { String::new() } else { format!(".{rest}") }
    };
    match micros {
        0 => "0s".to_owned(),
        1..1000 => format!("{micros}µs"),
        1000..1_000_000 => format!("{}{}ms", micros / 1000, fraction(micros, 1000)),
        _ => {
            let secs = micros / 1_000_000;
            let hours = secs / 3600;
            let minutes = secs / 60 % 60;
            let secs = secs % 60;
            let fraction = fraction(micros, 1_000_000);
            match (hours, minutes) {
                (0, 0) => format!("{secs}{fraction}s"),
                (0, _) => format!("{minutes}m{secs}{fraction}s"),
                _ => format!("{hours}h{minutes}m{secs}{fraction}s"),
            }
        }
    }
}

/// Formats the runtime's error for a failed exec. `seed` determines the exec ID.
pub(crate) fn exec_error(reason: &str, seed: u64) -> String {
    let digest = digest_text(seed);
    let id = digest.trim_start_matches("sha256:");
    format!(
        "failed to exec in container: failed to start exec \"{id}\": OCI runtime exec failed: exec \
         failed: unable to start container process: {reason}"
    )
}

/// Formats strings as Go's `%v` does: `[a b]`.
pub(crate) fn go_list(items: &[Str]) -> String {
    format!("[{}]", items.join(" "))
}

/// Converts user-supplied seconds, clamped to between zero and a century.
pub(crate) fn seconds(number: i64) -> Duration {
    const CENTURY: i64 = 100 * 365 * 24 * 3600;
    Duration::from_secs(number.clamp(0, CENTURY) as u64)
}

/// Truncates `duration` to milliseconds, like Go's Truncate.
pub(crate) fn truncate_to_millis(duration: Duration) -> Duration {
    Duration::from_millis(duration.as_millis() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_printed_as_go_does() {
        let check = |micros, text| assert_eq!(go_duration(Duration::from_micros(micros)), text);
        check(0, "0s");
        check(15, "15µs");
        check(1_500, "1.5ms");
        check(812_000, "812ms");
        check(1_200_000, "1.2s");
        check(10_000_000, "10s");
        check(80_000_000, "1m20s");
        check(300_000_000, "5m0s");
        check(62_045_000, "1m2.045s");
        check(3_600_000_000, "1h0m0s");
    }

    #[test]
    fn seconds_are_clamped() {
        assert_eq!([-1, 0, 5].map(|n| seconds(n).as_secs()), [0, 0, 5]);
        let later = orrery_sim::Time::from_secs(2_000_000_000) + seconds(i64::MAX);
        assert!(later.as_secs() > 5_000_000_000);
    }

    #[test]
    fn lists_are_printed_as_go_does() {
        assert_eq!(go_list(&["a".into(), "b".into()]), "[a b]");
        assert_eq!(go_list(&[]), "[]");
    }
}
