//! Screen reader announcements: a one-sentence pod summary for the ARIA live region.
//!
//! Invariant: at most one announcement per second, never the same one twice in a row, and none
//! while the user scrubs the timeline.

use std::time::Duration;

use orrery_i18n::{Lang, chrome, cluster};
use orrery_view::order;
use orrery_view::pod::{PodDisplayState, PodView};

/// Minimum interval between announcements.
pub const PAUSE: Duration = Duration::from_secs(1);

/// Summarizes the pods: counts by status, and why one of them is unscheduled.
pub fn pods_sentence<'a>(pods: impl Iterator<Item = &'a PodView>, lang: Lang) -> String {
    let mut counts: Vec<(&str, usize)> = Vec::new();
    let mut unscheduled = None;
    for pod in pods {
        let status = match pod.look {
            PodDisplayState::NotReady => "Running (not ready)",
            _ => pod.status.as_str(),
        };
        match counts.iter_mut().find(|(other, _)| *other == status) {
            Some((_, count)) => *count += 1,
            None => counts.push((status, 1)),
        }
        if pod.node.is_none() && !pod.message.is_empty() {
            unscheduled = Some(pod);
        }
    }
    if counts.is_empty() {
        return chrome::EMPTY_CLUSTER[lang].to_string();
    }
    order::sort_by_key(&mut counts, |&(status, count)| (usize::MAX - count, status));
    let counts: Vec<String> =
        (counts.iter()).map(|(status, count)| format!("{count} {status}")).collect();
    let mut sentence = cluster::pods_live(&counts.join(", ")).plain(lang);
    if let Some(pod) = unscheduled {
        sentence.push_str(". ");
        sentence.push_str(&cluster::waiting_live(&pod.name, &pod.message).plain(lang));
    }
    sentence
}

/// The rate limiter for announcements.
#[derive(Clone, Debug, Default)]
pub struct Announcer {
    last: String,
    since_last: Duration,
}

impl Announcer {
    /// Advances by `elapsed` and returns `sentence` if it should be announced now.
    pub fn offer(&mut self, elapsed: Duration, scrubbing: bool, sentence: &str) -> Option<String> {
        self.since_last += elapsed;
        if scrubbing || self.since_last < PAUSE || sentence == self.last {
            return None;
        }
        self.since_last = Duration::ZERO;
        self.last = sentence.to_string();
        Some(self.last.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::sample;

    #[test]
    fn pods_are_counted_by_status() {
        let picture = sample::teaching();
        let sentence = pods_sentence(picture.pods.values(), Lang::En);
        assert!(sentence.starts_with("Pods: "), "{sentence}");
        assert!(sentence.contains("0/3 nodes are available: 3 Insufficient cpu."));
        assert_eq!(pods_sentence([].iter(), Lang::Ko), "아직 파드 없음");
    }

    #[test]
    fn announcements_are_rate_limited_and_muted_while_scrubbing() {
        let mut announcer = Announcer::default();
        let half = Duration::from_millis(500);
        assert_eq!(announcer.offer(half, false, "a"), None);
        assert_eq!(announcer.offer(half, true, "a"), None);
        assert_eq!(announcer.offer(half, false, "a").as_deref(), Some("a"));
        assert_eq!(announcer.offer(PAUSE, false, "a"), None);
        assert_eq!(announcer.offer(half, false, "b").as_deref(), Some("b"));
    }
}
