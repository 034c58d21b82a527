//! Acts: who saw what, what it did about it, and which messages that took.

use std::mem::{Discriminant, discriminant};

use smol_str::SmolStr;

use orrery_kubelet::ProbeKind;
use orrery_sim::{RecordId, Time};
use orrery_view::beat::BeatKind;
use orrery_view::story::{ActivityEvent, Actor, Census, Deciding};
use orrery_view::subject::{Location, ObjectId, Part};

use super::failover::Failover;
use crate::records::Entry;

/// An object, with the name that the map gives it.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Named {
    pub id: ObjectId,
    pub name: SmolStr,
}

impl From<ObjectId> for Named {
    fn from(id: ObjectId) -> Self {
        Self { name: id.name.clone(), id }
    }
}

/// What was done to an object.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Action {
    Created,
    /// It is gone, or has got its deletion timestamp.
    Deleted,
    Evicted,
    /// What was terminating is gone.
    Removed,
    /// A change that has no name here.
    Updated,
    /// A change of the status or the metadata that has no name here.
    Status,
    /// A workload reports this many ready pods.
    ReadyReplicas(u32),
    Scaled {
        from: u32,
        to: u32,
    },
    /// A workload got a new pod template, and with it this image.
    NewTemplate(Option<SmolStr>),
    Relabeled,
    /// A controller has given up a pod, or has taken one over.
    Released,
    Adopted,
    Cordoned,
    Uncordoned,
    Tainted(SmolStr),
    Untainted(SmolStr),
    NotReady,
    Ready,
    Completed,
    /// A pod or a Job has failed for this reason.
    Failed(SmolStr),
    /// A claim got this volume.
    Bound(SmolStr),
    /// The number of ready endpoints in a slice of this Service has changed.
    Endpoints {
        service: SmolStr,
        from: u32,
        to: u32,
    },
    /// kube-proxy wrote a Service's rules.
    RulesSynced,

    /// A pod was bound to this node.
    Scheduled(SmolStr),
    Unschedulable(SmolStr),

    /// This image is being pulled.
    Pulling(SmolStr),
    PullFailed(SmolStr),
    /// This init container has started.
    StartedInit(SmolStr),
    /// A container has started for the first time, after this image was pulled.
    Started(Option<SmolStr>),
    /// A container did not start, for this reason.
    NotStarted(SmolStr),
    /// A container has exited by itself.
    Exited,
    Restarted,
    BackingOff,
    /// A probe that has never succeeded keeps failing.
    Unready,
    /// A container is killed because of a probe.
    Killed,
    /// The containers of a deleted pod are being stopped.
    Stopping,
    /// They have been stopped, and the pod is gone.
    Stopped,

    /// The API server answered a write with an error.
    Refused {
        code: u16,
        reason: SmolStr,
    },
    /// The component that should react is not there.
    Stalled,
    /// A duty of the control plane has failed, or has passed to another master.
    Failover(Box<Failover>),
    /// Something has happened to a machine or a process.
    Happened(ActivityEvent),
}

impl Action {
    /// Returns whether it can only follow from another act.
    pub(super) const fn is_aftermath(&self) -> bool {
        matches!(
            self,
            Self::Removed
                | Self::Stopping
                | Self::Stopped
                | Self::Pulling(_)
                | Self::StartedInit(_)
                | Self::Started(_)
                | Self::Endpoints { .. }
        )
    }
}

/// What made somebody act.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Observation {
    /// A write that a watch event reported.
    Change(Named, Action),
    Count {
        present: u32,
        wanted: u32,
    },
    Exit(i32),
    ProbeFailed(ProbeKind, u32),
    ProbePassed,
    /// This node sends no heartbeats.
    Silence(SmolStr),
    /// This node has a taint, which a pod tolerated for so many seconds, if at all.
    Taint(SmolStr, Option<i64>),
    /// An autoscaler's metric, in percent; `None` unless it has one such metric.
    Load(Option<Load>),
    Schedule,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Load {
    pub resource: SmolStr,
    pub percent: i64,
    pub target: i64,
}

/// A message, or a call of the runtime, that belongs to an act.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Trip {
    pub kind: BeatKind,
    pub record: RecordId,
    /// The position just before that record.
    pub position: u64,
    /// The API server at the message's other end.
    pub server: Option<Location>,
    /// What it carries.
    pub object: Named,
    pub action: Action,
}

/// Where a record is in the history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Place {
    pub record: RecordId,
    /// The position just after the record's event.
    pub position: u64,
    pub time: Time,
}

impl Place {
    pub(super) const fn of(record: RecordId, entry: &Entry) -> Self {
        Self { record, position: entry.position + 1, time: entry.time }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Act {
    pub actor: Actor,
    /// Where the actor is on the map.
    pub program: Location,
    pub observation: Option<Observation>,
    pub action: Action,
    pub object: Named,
    /// Whether etcd still has the object, which has been deleted.
    pub is_terminating: bool,
    /// The object's topmost owner, or else the object.
    pub workload: ObjectId,
    pub trips: Vec<Trip>,
    pub place: Place,
    /// The revision of its write.
    pub revision: Option<u64>,
    pub census: Option<Census>,
    /// What decided the scheduler's choice of a node.
    pub deciding: Option<Deciding>,
    /// The kubelet's act that started the same pod.
    pub start: Option<Box<Act>>,
}

/// What alike acts have in common.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Likeness {
    actor: Actor,
    action: Discriminant<Action>,
    /// Tells the two directions of a change in number apart.
    is_growth: bool,
    kind: SmolStr,
    is_system: bool,
}

impl Act {
    /// Creates an act without an observation or messages.
    pub(super) fn new(
        actor: Actor,
        program: Location,
        action: Action,
        object: Named,
        place: Place,
    ) -> Self {
        Self {
            actor,
            program,
            observation: None,
            action,
            workload: object.id.clone(),
            object,
            is_terminating: false,
            trips: Vec::new(),
            place,
            revision: None,
            census: None,
            deciding: None,
            start: None,
        }
    }

    pub(crate) fn is_by_user(&self) -> bool {
        self.program == Location::Terminal
    }

    pub(crate) const fn is_by_kubelet(&self) -> bool {
        matches!(self.program, Location::Part(_, Part::Kubelet))
    }

    pub(crate) fn is_about_pod(&self) -> bool {
        self.object.id.kind == "Pod"
    }

    pub(crate) fn failover(&self) -> Option<&Failover> {
        if let Action::Failover(failover) = &self.action { Some(failover) } else { None }
    }

    pub(crate) fn is_failure(&self) -> bool {
        match self.action {
            Action::Failover(ref failover) => failover.is_failure(),
            Action::Exited => self.observation != Some(Observation::Exit(0)),
            Action::NotReady
            | Action::Failed(_)
            | Action::Unschedulable(_)
            | Action::PullFailed(_)
            | Action::NotStarted(_)
            | Action::BackingOff
            | Action::Unready
            | Action::Killed
            | Action::Refused { .. }
            | Action::Stalled => true,
            _ => false,
        }
    }

    pub(super) fn likeness(&self) -> Likeness {
        let actor = match &self.actor {
            // The same program on another node does the same thing.
            _ if matches!(self.program, Location::Part(_, Part::Kubelet | Part::Proxy)) => {
                Actor::Kubelet(SmolStr::default())
            }
            actor => actor.clone(),
        };
        let is_growth = match &self.action {
            Action::Scaled { from, to } | Action::Endpoints { from, to, .. } => to > from,
            Action::Happened(event) => matches!(event, ActivityEvent::Began(_)),
            _ => false,
        };
        // One command line is one step, whatever kinds it writes.
        let is_one_step = self.is_by_user() && self.failover().is_none();
        let kind = if is_one_step { SmolStr::default() } else { self.object.id.kind.clone() };
        let is_system = self.object.id.is_system();
        Likeness { actor, action: discriminant(&self.action), is_growth, kind, is_system }
    }
}
