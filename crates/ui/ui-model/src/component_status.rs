//! The status of a component, as the map shows it.

use smol_str::SmolStr;

use orrery_i18n::{Lang, cluster, compare};
use orrery_view::node::{ComponentState, Duty, MasterView, NodeComponents, RaftRole};
use orrery_view::subject::Part;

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
    /// The state in a word or two.
    pub state: &'static str,
    pub tone: Tone,
}

impl PartStatus {
    /// Returns the status of a master's component.
    pub fn of_master(master: &MasterView, part: Part, lang: Lang) -> Self {
        let duty = |duty: Duty| match duty {
            Duty::Active => (cluster::DUTY_ACTIVE[lang], Tone::Active),
            Duty::Standby => (cluster::DUTY_STANDBY[lang], Tone::Standby),
        };
        let running = match part {
            Part::Etcd => master.etcd.as_ref().map(|etcd| {
                let tone = match etcd.role {
                    RaftRole::Leader => Tone::Leader,
                    RaftRole::Follower => Tone::Plain,
                    RaftRole::PreCandidate | RaftRole::Candidate => Tone::Impaired,
                };
                (cluster::raft_role(etcd.role)[lang], tone)
            }),
            Part::Apiserver => {
                master.apiserver.map(|_| (compare::STATE_RUNNING[lang], Tone::Plain))
            }
            Part::Scheduler => master.scheduler.map(duty),
            _ => master.controllers.map(duty),
        };
        let (state, tone) = running.unwrap_or((cluster::PART_DOWN[lang], Tone::Down));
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
        Self { name: components.name(part), state: cluster::component_state(state)[lang], tone }
    }
}
