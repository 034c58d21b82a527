//! The klog line format, which all Kubernetes components use. Models k8s.io/klog.

use orrery_api::MicroTime;
use orrery_sim::Time;

/// Formats a newline-terminated log line of the process `pid`:
/// `I1223 16:47:04.123456       1 serving.go:411] text`. `from` is the source file and line.
pub fn line(level: char, at: Time, pid: u32, from: &str, text: &str) -> String {
    let time = MicroTime::at(at).to_string();
    let (date, clock) = time.trim_end_matches('Z').split_once('T').unwrap_or_default();
    let day = date.get(5..).unwrap_or_default().replace('-', "");
    format!("{level}{day} {clock} {pid:>7} {from}] {text}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_have_the_form_of_klog() {
        let at = Time::from_micros(1_798_044_424_000_042);
        let expected = "W1223 16:47:04.000042      77 main.go:7] \"It begins\"\n";
        assert_eq!(line('W', at, 77, "main.go:7", "\"It begins\""), expected);
    }
}
