//! The notes on a node of the map: what is unusual about the machine and about its pods.

use smol_str::SmolStr;

use crate::component_status::Tone;
use orrery_i18n::{Lang, cluster, map as texts, pod_card::LAST_REPORTED};
use orrery_view::node::{MasterView, NodeCondition, Power, WorkerView};
use orrery_view::picture::Cut;
use orrery_view::pod::{PodDisplayState, PodView};

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Note {
    pub text: String,
    pub tone: Tone,
    /// Whether it is about pods, whose cards would say the same.
    pub is_of_pods: bool,
}

/// The state of a worker or a master.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HostState {
    /// The machine's actual state.
    pub power: Power,
    /// The Node's condition as the cluster sees it, if it is shown.
    pub condition: Option<NodeCondition>,
    pub is_cordoned: bool,
    /// Whether it is a worker without a Node object.
    pub is_unregistered: bool,
}

impl HostState {
    /// The state of a host that has left the cluster.
    pub const GONE: Self =
        Self { power: Power::Off, condition: None, is_cordoned: false, is_unregistered: false };

    pub fn of_worker(worker: &WorkerView) -> Self {
        Self {
            power: worker.power,
            condition: worker.has_node.then_some(worker.condition),
            is_cordoned: worker.cordoned,
            is_unregistered: !worker.has_node,
        }
    }

    pub fn of_master(master: &MasterView) -> Self {
        let is_unwell = master.condition != NodeCondition::Ready;
        let is_notable = master.has_node && (is_unwell || master.as_worker.is_some());
        let condition = is_notable.then_some(master.condition);
        Self { power: master.power, condition, ..Self::GONE }
    }

    pub fn notes(self, name: &str, cuts: &[Cut], lang: Lang) -> Vec<Note> {
        let mut notes = Vec::new();
        let mut add = |text: String, tone: Tone| notes.push(Note { text, tone, is_of_pods: false });
        match self.power {
            Power::On => {}
            Power::Off => add(cluster::POWER_OFF[lang].to_owned(), Tone::Down),
            Power::Starting => add(cluster::POWER_STARTING[lang].to_owned(), Tone::Impaired),
        }
        let own: Vec<&Cut> = cuts.iter().filter(|cut| cut.a == name || cut.b == name).collect();
        match own[..] {
            [] => {}
            [cut] => {
                let other = if cut.a == name { &cut.b } else { &cut.a };
                add(texts::cut_from(other).text(lang), Tone::Impaired);
            }
            _ => add(texts::cut_links(own.len()).text(lang), Tone::Down),
        }
        if self.is_cordoned {
            add("SchedulingDisabled".to_owned(), Tone::Impaired);
        }
        notes
    }
}

/// The pods of a node, counted by the status of those that are not ready.
#[derive(Default)]
pub struct PodTally {
    statuses: Vec<Status>,
    pods: usize,
    restarts: u32,
    is_last_reported: bool,
}

struct Status {
    name: SmolStr,
    tone: Tone,
    count: usize,
    /// The short name of the first pod that has it.
    pod: SmolStr,
}

impl PodTally {
    pub fn add(&mut self, pod: &PodView) {
        self.pods += 1;
        self.restarts += pod.restarts;
        self.is_last_reported |= pod.is_last_reported && pod.look.is_from_kubelet();
        if pod.look == PodDisplayState::Ready && !pod.is_last_reported {
            return;
        }
        let name = pod.short_status();
        if let Some(known) = self.statuses.iter_mut().find(|it| it.name == name) {
            known.count += 1;
            return;
        }
        let status = Status { name, tone: Tone::Plain, count: 1, pod: pod.short_name().into() };
        match pod.look {
            PodDisplayState::Failed => {
                self.statuses.insert(0, Status { tone: Tone::Down, ..status })
            }
            _ => self.statuses.push(status),
        }
    }

    /// Returns a note for each status, with failures first. The note stands above the middle of
    /// the node, so it names its pod among several.
    pub fn notes(self, lang: Lang) -> Vec<Note> {
        let mut notes = Vec::new();
        let mut add = |text: String, tone: Tone| notes.push(Note { text, tone, is_of_pods: true });
        for Status { name: status, tone, count, pod } in self.statuses {
            let mut text = match (count, self.pods) {
                (1, 1) => status.to_string(),
                (1, _) => format!("{status} ({pod})"),
                _ => format!("{status} ×{count}"),
            };
            if self.is_last_reported
                && PodDisplayState::from_status(&status, true).is_from_kubelet()
            {
                text = format!("{} {text}", LAST_REPORTED[lang]);
            }
            add(text, tone);
        }
        if self.restarts > 0 {
            add(texts::restarts(self.restarts).text(lang), Tone::Plain);
        }
        notes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn notes(statuses: &[&str], is_last_reported: bool) -> Vec<String> {
        let (_, pod) = orrery_view::sample::teaching().pods.pop_first().expect("there are pods");
        let mut tally = PodTally::default();
        for &status in statuses {
            let look = PodDisplayState::from_status(status, true);
            tally.add(&PodView {
                name: "web".into(),
                status: status.into(),
                look,
                is_last_reported,
                restarts: 0,
                ..pod.clone()
            });
        }
        tally.notes(Lang::En).into_iter().map(|it| it.text).collect()
    }

    #[test]
    fn a_failing_pod_names_its_status_first() {
        let statuses = ["Running", "Pending", "ErrImagePull", "ErrImagePull"];
        assert_eq!(notes(&statuses, false), ["ErrImagePull ×2", "Pending (web)"]);
        assert_eq!(notes(&["Pending"], false), ["Pending"]);
    }

    #[test]
    fn a_silent_node_did_not_report_that_a_pod_is_terminating() {
        assert_eq!(
            notes(&["Running", "Terminating"], true),
            ["last reported Running (web)", "Terminating (web)"]
        );
    }
}
