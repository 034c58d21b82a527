//! The picture of a pod at every size, as a tree of [`Element`]s that the page only renders.
//!
//! `card` is the pod on a map, `close_up` the pod zoomed, and `simple` the close-up of a lesson
//! that shows few parts. All are made of `container`, `usage`, `probe`, `env`, `volume` and `stop`.
//!
//! Invariant: nothing is drawn that the manifest lacks or that the focus leaves out.

pub mod card;
pub mod close_up;
mod container;
pub(crate) mod element;
mod env;
mod kubelet;
pub mod probe;
mod simple;
mod stop;
#[cfg(test)]
mod tests;
mod usage;
mod volume;

use std::time::Duration;

use orrery_i18n::{Lang, Message, pod_card as texts};
use orrery_view::focus::{Focus, Part};
use orrery_view::pod_card::Moment;

pub use element::{Content, Element};

/// What a picture depends on besides its pod.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub lang: Lang,
    pub focus: &'a Focus,
    pub now: Moment,
}

impl Context<'_> {
    pub(crate) fn say(self, message: impl Into<Message>) -> String {
        message.into().brief(self.lang)
    }

    /// Returns an element with a message, in which backticks enclose names.
    pub(crate) fn label(self, class: &str, message: impl Into<Message>) -> Element {
        element::prose(class, &self.say(message))
    }

    /// Returns the element of a part if the focus shows that part, highlighted if it is cited.
    fn part(self, part: Part, element: Element) -> Option<Element> {
        self.focus.shows(part).then(|| element.class_if("cited", self.focus.highlights(part)))
    }

    /// Formats a configured time, which must not be rounded to minutes.
    fn length(self, length: Duration) -> String {
        self.say(match length.as_secs() {
            seconds @ 120.. if seconds.is_multiple_of(60) => texts::minutes(seconds / 60),
            seconds => texts::seconds(seconds),
        })
    }

    pub(crate) fn since(self, moment: Moment) -> String {
        self.say(match self.now.saturating_sub(moment).as_secs() {
            seconds @ ..120 => texts::seconds(seconds),
            seconds @ 120..7200 => texts::minutes(seconds / 60),
            seconds => texts::hours(seconds / 3600),
        })
    }

    /// Formats a countdown, which reaches zero only at its end.
    fn until(self, moment: Moment) -> String {
        let seconds = moment.saturating_sub(self.now).as_secs_f64().ceil();
        self.say(texts::seconds(seconds as u64))
    }
}

/// Returns `part` as a percentage of `whole`, at most 100.
pub(crate) fn percent(part: u64, whole: u64) -> u64 {
    (part as f64 * 100.0 / whole.max(1) as f64).round().min(100.0) as u64
}

/// Returns how far `at` is between two moments, in percent.
fn progress(from: Moment, to: Moment, at: Moment) -> u64 {
    let millis = |end: Moment| end.saturating_sub(from).as_millis() as u64;
    percent(millis(at), millis(to))
}
