//! The time bar's marks: where they stand, and which of them have room for a label.

use orrery_i18n::{Lang, shorten, timebar};
use orrery_view::format::columns;
use orrery_view::story::ActivityEvent;
use orrery_view::timebar::{LanesView, Marker, MarkerKind, Scale};

/// The distance below which markers share a mark.
const GAP_PX: f64 = 10.0;
/// The width of a letter in a label, and the width of the mark of failed requests.
const LETTER_PX: f64 = 7.2;
const FAILURE_PX: f64 = 44.0;
/// The most characters of a label.
const LABEL_MAX: usize = 18;

#[derive(Clone, PartialEq, Debug)]
pub struct Mark {
    pub x: f64,
    pub kind: MarkerKind,
    /// The label's left edge and its text, if it has room.
    pub label: Option<(f64, String)>,
}

/// Returns the marks in view. Where labels would overlap, failed requests and then the later mark
/// keep theirs.
pub fn marks(lanes: &LanesView, scale: &Scale, lang: Lang) -> Vec<Mark> {
    let failures = lanes.requests.marks(scale);
    let mut free_until = f64::INFINITY;
    let mut marks = Vec::new();
    for shape in scale.markers(&lanes.markers, GAP_PX).iter().rev() {
        let marker = &lanes.markers[shape.index];
        let text = shorten(&label(marker, lang), LABEL_MAX);
        let width = columns(&text) as f64 * LETTER_PX;
        let left = shape.x.min(scale.width - width);
        let right = left + width + GAP_PX;
        let is_covered = failures.iter().any(|it| it.x < right && left < it.x + FAILURE_PX);
        let fits = left >= 0.0 && right <= free_until && !is_covered;
        if fits {
            free_until = left;
        }
        marks.push(Mark { x: shape.x, kind: marker.kind, label: fits.then_some((left, text)) });
    }
    marks
}

fn label(marker: &Marker, lang: Lang) -> String {
    match (&marker.deed, marker.kind) {
        (ActivityEvent::Applied(_), _) => "apply".to_owned(),
        (ActivityEvent::Ran(line), _) => verb(line),
        (_, MarkerKind::Command) => timebar::MARKER_COMMAND[lang].to_owned(),
        (_, MarkerKind::Fault) => timebar::MARKER_FAULT[lang].to_owned(),
        (_, MarkerKind::Leader) => timebar::MARKER_LEADER[lang].to_owned(),
        (_, MarkerKind::Trouble) => timebar::MARKER_UNSCHEDULABLE[lang].to_owned(),
        (_, MarkerKind::Pod | MarkerKind::PodFailure) => String::new(),
    }
}

/// Returns the word or two that say what a command line does.
fn verb(line: &str) -> String {
    let words = line.split_whitespace().take(3).take_while(|word| !word.starts_with('-'));
    match words.collect::<Vec<_>>()[..] {
        ["kubectl" | "k", group @ ("set" | "rollout"), verb] => format!("{group} {verb}"),
        [program @ ("traffic" | "helm"), verb, ..] => format!("{program} {verb}"),
        ["kubectl" | "k" | "etcdctl", verb, ..] | [verb, ..] => verb.to_owned(),
        [] => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::timebar::Window;
    use std::time::Duration;

    #[test]
    fn a_label_is_the_verb_and_yields_to_a_later_one() {
        let marker = |(at, line): (u64, &str)| Marker {
            at: Duration::from_secs(at),
            position: at,
            kind: MarkerKind::Command,
            deed: ActivityEvent::Ran(line.into()),
        };
        let lines = [
            (0, "kubectl -n shop get pods"),
            (50, "kubectl describe pods"),
            (53, "kubectl scale deploy web"),
            (100, "kubectl set image deploy/web web=httpd"),
        ];
        let lanes = LanesView { markers: lines.map(marker).into(), ..LanesView::default() };
        let scale = Scale::new(Window::All, Duration::from_secs(100), 600.0);
        let marks = marks(&lanes, &scale, Lang::En);
        let labels: Vec<_> = marks.iter().map(|it| Some(it.label.as_ref()?.1.as_str())).collect();
        assert_eq!(labels, [Some("set image"), Some("scale"), None, Some("kubectl")]);
    }
}
