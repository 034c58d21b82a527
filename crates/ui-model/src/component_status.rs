//! The status of a component, as the map and its drawings show it.

use smol_str::SmolStr;

use orrery_i18n::Lang;
use orrery_view::node::{ComponentState, Duty, MasterView, NodeComponents, RaftRole};
use orrery_view::subject::Part;

use orrery_view::stage::Rect;
use orrery_view::stage::density::STACKED_H;

/// Below this width, `active` or `standby` is a dot instead of a word.
const WORDS_MIN: f64 = 125.0;
/// Below this width, `running` is a dot.
const RUNNING_MIN: f64 = 150.0;

/// The kind of a component's state, which sets its color and icon.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tone {
    /// An etcd follower, or an apiserver.
    Plain,
    /// The etcd leader, which has the crown.
    Leader,
    /// The holder of a leader election lease.
    Active,
    Standby,
    Running,
    /// A component that is starting, or runs without doing its work.
    Impaired,
    Down,
}

impl Tone {
    /// Returns the CSS modifier.
    pub const fn slug(self) -> &'static str {
        ["plain", "leader", "active", "standby", "running", "impaired", "down"][self as usize]
    }
}

/// The name and state of a component.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PartStatus {
    pub name: SmolStr,
    /// The state in a word or two; empty for an apiserver that runs.
    pub state: &'static str,
    pub tone: Tone,
}

impl PartStatus {
    /// Returns the status of a master's component.
    pub fn of_master(master: &MasterView, part: Part, lang: Lang) -> Self {
        let duty = |duty: Duty| match duty {
            Duty::Active => (lang.duty_active(), Tone::Active),
            Duty::Standby => (lang.duty_standby(), Tone::Standby),
        };
        let running = match part {
            Part::Etcd => master.etcd.as_ref().map(|etcd| {
                let tone = match etcd.role {
                    RaftRole::Leader => Tone::Leader,
                    RaftRole::Follower => Tone::Plain,
                    RaftRole::PreCandidate | RaftRole::Candidate => Tone::Impaired,
                };
                (lang.raft_role(etcd.role), tone)
            }),
            Part::Apiserver => master.apiserver.map(|_| ("", Tone::Plain)),
            Part::Scheduler => master.scheduler.map(duty),
            _ => master.controllers.map(duty),
        };
        let (state, tone) = running.unwrap_or((lang.part_down(), Tone::Down));
        Self { name: SmolStr::new_static(part.short()), state, tone }
    }

    /// Returns the status of a worker's component.
    pub fn of_worker(components: &NodeComponents, part: Part, lang: Lang) -> Self {
        let state = components.state(part);
        let tone = match state {
            ComponentState::Running => Tone::Running,
            ComponentState::Hidden => Tone::Standby,
            ComponentState::Starting | ComponentState::NoApi | ComponentState::NoCri => {
                Tone::Impaired
            }
            ComponentState::Stopped | ComponentState::Failed | ComponentState::NoPod => Tone::Down,
        };
        Self { name: components.name(part), state: lang.component_state(state), tone }
    }

    /// Returns whether a component of this size spells out its state.
    pub fn has_words(&self, at: Rect) -> bool {
        let crown = if self.tone == Tone::Leader { 14.0 } else { 0.0 };
        match self.tone {
            _ if at.h >= STACKED_H => true,
            Tone::Running => at.w >= RUNNING_MIN,
            Tone::Active | Tone::Standby => at.w >= WORDS_MIN,
            _ => at.w >= text_width(&self.name) + text_width(self.state) + crown + 22.0,
        }
    }
}

/// Returns the component that a bare master shows: etcd if it leads, since it has the crown,
/// otherwise the first that is down, if any.
pub fn notable_part(master: &MasterView) -> Part {
    let tone = |part: &Part| PartStatus::of_master(master, *part, Lang::En).tone;
    let notable = Part::MASTER.into_iter().find(|it| matches!(tone(it), Tone::Leader | Tone::Down));
    notable.unwrap_or(Part::Etcd)
}

/// Returns the counters of a master's component, in the longest form that fits `width` pixels.
pub fn counters(master: &MasterView, part: Part, lang: Lang, width: f64) -> String {
    let (forms, taken) = match (part, &master.etcd, master.apiserver) {
        (Part::Etcd, Some(etcd), _) => {
            let term = format!("{} {}", lang.term(), etcd.term);
            ([format!("{term} · {} {}", lang.commit(), etcd.commit), term], 110.0)
        }
        (Part::Apiserver, _, Some(revision)) => {
            ([format!("{} {revision}", lang.rev()), revision.to_string()], 72.0)
        }
        _ => return String::new(),
    };
    forms.into_iter().find(|form| text_width(form) * 1.15 <= width - taken).unwrap_or_default()
}

/// Estimates the width of text at the smallest font size.
fn text_width(text: &str) -> f64 {
    text.chars().map(|letter| if letter.is_ascii() { 5.8 } else { 10.5 }).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::sample;

    #[test]
    fn a_bare_master_shows_the_crown_or_else_what_is_down() {
        let mut masters = sample::teaching().masters;
        assert_eq!(notable_part(&masters["master-1"]), Part::Etcd);
        masters.values_mut().for_each(|master| master.scheduler = None);
        assert_eq!(notable_part(&masters["master-1"]), Part::Scheduler);
        assert_eq!(notable_part(&masters["master-2"]), Part::Etcd);
    }

    #[test]
    fn counters_are_whole_or_absent() {
        let master = &sample::teaching().masters["master-1"];
        let etcd = |width| counters(master, Part::Etcd, Lang::En, width);
        assert_eq!([etcd(300.0), etcd(190.0), etcd(100.0)], ["term 3 · commit 231", "term 3", ""]);
    }
}
