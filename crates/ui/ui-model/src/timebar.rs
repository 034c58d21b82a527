//! The time bar's marks: dots for the user's changes, and a tint while pods are missing, which ends
//! in a diamond. It also decides which of them have room for a label.

use orrery_i18n::{Lang, shorten, timebar};
use orrery_view::format::columns;
use orrery_view::player::is_reading;
use orrery_view::story::{ActivityEvent, Fault};
use orrery_view::timebar::{LanesView, Marker, MarkerKind, ReadyPoint, Scale};

/// The distance below which markers share a mark.
const GAP_PX: f64 = 10.0;
/// The width of a letter in a label, and the width of the mark of failed requests.
const LETTER_PX: f64 = 7.2;
const FAILURE_PX: f64 = 44.0;
/// The most characters of a label.
const LABEL_MAX: usize = 18;

/// A label's left edge and its text.
pub type Label = (f64, String);

#[derive(Clone, PartialEq, Debug)]
pub struct Mark {
    pub x: f64,
    pub kind: MarkerKind,
    /// `None` if it has no room.
    pub label: Option<Label>,
}

/// A time in which fewer pods were ready than wanted.
#[derive(Clone, PartialEq, Debug)]
pub struct Shortage {
    pub from: f64,
    pub to: f64,
    /// Whether all were ready at its end, which is in view.
    pub is_over: bool,
    pub label: Option<Label>,
}

/// The stretches of the bar that labels have taken.
struct Room {
    width: f64,
    taken: Vec<(f64, f64)>,
}

impl Room {
    fn new(lanes: &LanesView, scale: &Scale) -> Self {
        let failures = lanes.requests.marks(scale).into_iter();
        Self { width: scale.width, taken: failures.map(|it| (it.x, it.x + FAILURE_PX)).collect() }
    }

    fn take(&mut self, x: f64, text: String) -> Option<Label> {
        let width = columns(&text) as f64 * LETTER_PX;
        let left = x.min(self.width - width);
        let right = left + width + GAP_PX;
        let is_free = self.taken.iter().all(|(from, to)| right <= *from || *to <= left);
        if text.is_empty() || left < 0.0 || !is_free {
            return None;
        }
        self.taken.push((left, right));
        Some((left, text))
    }
}

/// Returns the marks in view. Where labels would overlap, failed requests keep theirs, then the
/// user's marks, and of those the later one. A line that only reads leaves no mark.
pub fn marks(lanes: &LanesView, scale: &Scale, lang: Lang) -> Vec<Mark> {
    let is_read = |it: &Marker| matches!(&it.deed, ActivityEvent::Ran(line) if is_reading(line));
    let changes = lanes.markers.iter().filter(|it| !is_read(it)).cloned();
    let (own, others): (Vec<Marker>, Vec<Marker>) =
        changes.partition(|it| it.kind <= MarkerKind::Fault);
    let mut room = Room::new(lanes, scale);
    let mut marks: Vec<Mark> = Vec::new();
    for markers in [own, others] {
        for shape in scale.markers(&markers, GAP_PX).iter().rev() {
            if marks.iter().any(|it| (it.x - shape.x).abs() < GAP_PX) {
                continue;
            }
            let marker = &markers[shape.index];
            let label = room.take(shape.x, shorten(&label(marker, lang), LABEL_MAX));
            marks.push(Mark { x: shape.x, kind: marker.kind, label });
        }
    }
    marks
}

/// Returns the shortages in view, whose labels take the room that `marks` leave.
pub fn shortages(lanes: &LanesView, scale: &Scale, marks: &[Mark], lang: Lang) -> Vec<Shortage> {
    let mut all: Vec<Shortage> = Vec::new();
    let is_short = |it: &ReadyPoint| it.ready < it.wanted;
    for (at, point) in lanes.ready.iter().enumerate().filter(|(_, it)| is_short(it)) {
        let next = lanes.ready.get(at + 1);
        let from = scale.x(point.at).max(0.0);
        let to = scale.x(next.map_or(lanes.end, |it| it.at));
        if to < 0.0 || from > scale.width {
            continue;
        }
        let outcome = next.filter(|it| !is_short(it) && it.ready > 0 && to <= scale.width);
        let label = outcome.map(|it| (to, timebar::marker_ready(it.ready).text(lang)));
        let joined = all.pop_if(|last| from - last.to < GAP_PX);
        let from = joined.map_or(from, |it| it.from);
        all.push(Shortage { from, to: to.min(scale.width), is_over: outcome.is_some(), label });
    }
    let mut room = Room::new(lanes, scale);
    for (left, text) in marks.iter().filter_map(|it| it.label.clone()) {
        room.take(left, text);
    }
    for shortage in all.iter_mut().rev() {
        shortage.label = shortage.label.take().and_then(|(x, text)| room.take(x, text));
    }
    all
}

fn label(marker: &Marker, lang: Lang) -> String {
    match (&marker.deed, marker.kind) {
        (ActivityEvent::Applied(_), _) => "apply".to_owned(),
        (ActivityEvent::Ran(line), _) => verb(line),
        (ActivityEvent::Fault(fault), _) => fault_label(fault, lang),
        (_, MarkerKind::Fault) => timebar::MARKER_FAULT[lang].to_owned(),
        (_, MarkerKind::Leader) => timebar::MARKER_LEADER[lang].to_owned(),
        (_, MarkerKind::Trouble) => timebar::MARKER_UNSCHEDULABLE[lang].to_owned(),
        (_, MarkerKind::Command | MarkerKind::Pod | MarkerKind::PodFailure) => String::new(),
    }
}

fn fault_label(fault: &Fault, lang: Lang) -> String {
    let message = match fault {
        Fault::StopHost(host) => timebar::marker_stop(host),
        Fault::StartHost(host) | Fault::RestartHost(host) => timebar::marker_start(host),
        Fault::StopPart(part) => timebar::marker_stop(&program(part)),
        Fault::StartPart(part) => timebar::marker_start(&program(part)),
        Fault::Isolate(host) => timebar::marker_isolate(host),
        Fault::CutLink(..) => timebar::MARKER_CUT.into(),
        Fault::HealLink(..) | Fault::HealAll => timebar::MARKER_REPAIR.into(),
    };
    message.plain(lang)
}

fn program(location: &orrery_view::subject::Location) -> String {
    match location {
        orrery_view::subject::Location::Part(_, part) => part.short().to_owned(),
        other => other.label().to_string(),
    }
}

/// Returns the word or two that say what a command line does: those of its last kubectl that
/// changes something, or else of its first program.
pub fn verb(line: &str) -> String {
    let is_kubectl = |part: &&str| matches!(part.split_whitespace().next(), Some("kubectl" | "k"));
    let mut parts = line.rsplit(['|', ';', '&']).filter(is_kubectl);
    let part = parts.find(|part| !is_reading(part)).unwrap_or(line);
    let mut words: Vec<&str> = part.split_whitespace().take(5).collect();
    if matches!(words.get(1), Some(&("-n" | "--namespace"))) && words.len() > 3 {
        words.drain(1..3);
    }
    let plain = words.iter().take_while(|word| !word.starts_with('-')).count();
    match words[..plain] {
        ["kubectl" | "k", group @ ("set" | "rollout"), verb, ..] => format!("{group} {verb}"),
        ["minikube", group @ ("image" | "addons"), verb, ..] => format!("{group} {verb}"),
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

    fn scale() -> Scale {
        Scale::new(Window::All, Duration::from_secs(100), 600.0)
    }

    fn marker((at, line): (u64, &str)) -> Marker {
        Marker {
            at: Duration::from_secs(at),
            position: at,
            kind: MarkerKind::Command,
            deed: ActivityEvent::Ran(line.into()),
        }
    }

    fn labels(markers: Vec<Marker>) -> Vec<String> {
        let marks = marks(&LanesView { markers, ..LanesView::default() }, &scale(), Lang::En);
        marks.into_iter().map(|it| it.label.unwrap_or_default().1).collect()
    }

    #[test]
    fn a_label_is_the_verb_and_yields_to_a_later_one() {
        let lines = [
            (0, "printf x | kubectl -n shop apply -f -"),
            (50, "kubectl delete pod web"),
            (53, "kubectl scale deploy web"),
            (55, "kubectl get pods"),
            (100, "kubectl set image deploy/web web=httpd"),
        ];
        assert_eq!(labels(lines.map(marker).into()), ["set image", "scale", "", "apply"]);
    }

    #[test]
    fn what_the_user_did_keeps_its_label_beside_what_followed() {
        let trouble = Marker { kind: MarkerKind::Trouble, ..marker((11, "x")) };
        let deed = ActivityEvent::Fault(Fault::StopHost("node-2".into()));
        let fault = Marker { kind: MarkerKind::Fault, deed, ..marker((60, "")) };
        let markers = vec![marker((10, "kubectl apply -f x")), trouble, fault];
        assert_eq!(labels(markers), ["stop node-2", "apply"]);
    }

    #[test]
    fn a_shortage_ends_in_its_outcome_or_lasts_until_now() {
        let point = |(at, ready)| ReadyPoint { at: Duration::from_secs(at), ready, wanted: 3 };
        let ready = [(10, 0), (15, 2), (20, 3), (80, 2)].map(point).into();
        let lanes = LanesView { ready, end: Duration::from_secs(100), ..LanesView::default() };
        let [first, second] = &shortages(&lanes, &scale(), &[], Lang::En)[..] else { panic!() };
        let x = |seconds| scale().x(Duration::from_secs(seconds));
        assert_eq!((first.from, first.label.clone()), (x(10), Some((x(20), "3 ready".into()))));
        assert_eq!((second.from, second.to, second.is_over), (x(80), x(100), false));
    }
}
