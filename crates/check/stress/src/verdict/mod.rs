//! The rules that turn the facts of a run into a cause, a mark and a severity.
//!
//! Invariant: every function here is pure, so a rule is tested without a simulation.

#[cfg(test)]
mod tests;

use std::time::Duration;

use super::cause::Cause;
use orrery_cluster::steady::Cause as RequestCause;
use orrery_report::{Disruption, Mark, Severity};

/// The shortest time of failed requests that counts as down while too few pods work.
const DOWN_MIN: Duration = Duration::from_secs(1);
/// The same while the pods claim to be ready.
const DOWN_WHILE_READY_MIN: Duration = Duration::from_secs(5);
/// How far the pods' names, which follow the image's tag, can move the length of such an outage.
const CHANCE: Duration = Duration::from_secs(3);
/// The usual time from the creation of a pod to the start of its container, with a new image.
const POD_START: Duration = Duration::from_secs(7);

/// What is known of a workload, and of its run so far.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Facts {
    pub disruption: Disruption,
    /// The number of pods that worked before the disruption.
    pub pods: usize,
    pub needs_majority: bool,
    /// Whether another strategy could start a new pod before the only old one stops.
    pub may_surge: bool,
    /// Whether a budget keeps some of its pods from a drain.
    pub has_budget: bool,
    pub has_probe: bool,
    pub publishes_unready: bool,
    /// Whether this run's release deletes the workload or its Service.
    pub is_recreated: bool,
    /// Whether this run's release sets fewer replicas than the autoscaler keeps.
    pub is_reset: bool,
    /// Whether a container of a working version has restarted by itself.
    pub has_restarts: bool,
    /// Whether a pod of the broken release has been ready.
    pub has_passed_broken: bool,
    /// Whether an earlier request has waited too long for the CPU.
    pub is_overloaded: bool,
}

/// The pod that a failed request went to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Target {
    /// The disruption itself took it down, and the nodes could not know yet.
    Victim,
    Job,
    OtherWorkload,
    Deleted,
    /// Any other pod of the workload, or none.
    Live,
}

/// What is known of a failed request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Request {
    pub cause: RequestCause,
    pub target: Target,
    /// Whether it failed in a call from one container of that pod to another.
    pub is_within_pod: bool,
    /// The cause of the outage in which it was sent.
    pub outage: Option<Cause>,
}

/// What is known of a run at its end.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Ending {
    /// Whether requests judge it, and not ready pods.
    pub has_traffic: bool,
    /// Whether too few pods worked at some time.
    pub has_outage: bool,
    pub longest_outage: Duration,
    pub is_stuck: bool,
    pub has_avoidable_failure: bool,
    pub has_failure: bool,
}

/// What decides how much a cause matters in one run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Impact {
    pub cause: Cause,
    pub disruption: Disruption,
    pub mark: Mark,
    pub serves_users: bool,
    /// Whether the manifest plainly asks for what the cause describes.
    pub is_chosen: bool,
    /// Whether the workload comes up with the assumptions of some seed.
    pub can_work: bool,
}

/// The pace of a rolling update whose pods are ready before they listen, as its manifest sets it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    /// The number of steps in which it replaces the pods.
    pub steps: u32,
    /// The time from a container's start until its pod is available.
    pub pause: Duration,
    /// The longest time that the app takes to listen.
    pub startup: Duration,
}

impl Pace {
    /// Returns the mark by which a run's severity goes. If chance could have given the run another
    /// mark, the pace decides, so that the severity does not depend on a tag.
    pub(crate) fn settle(self, mark: Mark, outage: Duration) -> Mark {
        let length = (POD_START + self.pause) * self.steps.saturating_sub(1) + self.pause;
        match mark {
            _ if outage.abs_diff(DOWN_WHILE_READY_MIN) > CHANCE => mark,
            _ if length + DOWN_WHILE_READY_MIN <= self.startup => Mark::Down,
            _ => Mark::Dropped,
        }
    }
}

impl Facts {
    /// Returns the fewest pods with which the workload works.
    pub(crate) fn needed(self) -> usize {
        if self.needs_majority { self.pods / 2 + 1 } else { 1 }
    }

    /// Returns why fewer pods work than are needed.
    pub(crate) fn cause_of_outage(self) -> Cause {
        let is_release =
            matches!(self.disruption, Disruption::RollingUpdate | Disruption::BrokenRelease);
        match self.disruption {
            _ if self.is_recreated => Cause::RecreatedByTool,
            _ if self.has_passed_broken => self.cause_of_probe(Cause::ShallowProbe),
            _ if self.is_reset => Cause::ReplicasReset,
            Disruption::Spike => Cause::Overload,
            _ if is_release && self.may_surge && !self.has_restarts => Cause::ReplacedAtOnce,
            _ if self.pods <= 1 => Cause::SingleReplica,
            _ if self.pods == self.needed() => Cause::NoMajority,
            _ if self.has_restarts => Cause::Restarts,
            _ if is_release => Cause::ReplacedAtOnce,
            Disruption::Drain => Cause::NoBudget,
            Disruption::NodeLoss | Disruption::ZoneLoss => Cause::NoSpread,
            _ => Cause::Restarts,
        }
    }

    /// Returns why a planned operation has left only `working` pods, if that is too few.
    pub(crate) fn cause_of_shortage(self, working: usize) -> Option<Cause> {
        match self.disruption {
            _ if working < self.needed() || self.has_restarts => None,
            Disruption::RollingUpdate if self.is_reset && 2 * working <= self.pods => {
                Some(Cause::ReplicasReset)
            }
            _ if 2 * working >= self.pods => None,
            Disruption::RollingUpdate => Some(self.cause_of_outage()),
            // A budget says how few pods are enough.
            Disruption::Drain if !self.has_budget => Some(Cause::NoBudget),
            _ => None,
        }
    }

    /// Returns the cause of a failed request; `None` if it was unavoidable.
    pub(crate) fn cause_of_request(self, request: Request) -> Option<Cause> {
        let is_slow =
            matches!(request.cause, RequestCause::CpuStarved | RequestCause::SlowResponse);
        Some(match request.target {
            Target::Job => Cause::JobBehindService,
            _ if request.outage.is_some() => return request.outage,
            Target::Victim => return None,
            Target::OtherWorkload => Cause::OtherWorkload,
            _ if is_slow => Cause::Overload,
            _ if self.publishes_unready => Cause::UnreadyPublished,
            Target::Deleted if request.is_within_pod => Cause::SidecarStopsFirst,
            // No sleep helps a pod that got requests and was deleted before it had started.
            Target::Deleted
                if request.cause == RequestCause::NotListeningYet && !self.has_probe =>
            {
                Cause::NoProbe
            }
            Target::Deleted => Cause::StopsEarly,
            Target::Live => self.cause_at_live_pod(request.cause),
        })
    }

    fn cause_at_live_pod(self, cause: RequestCause) -> Cause {
        match cause {
            _ if self.has_passed_broken => self.cause_of_probe(Cause::ShallowProbe),
            _ if self.is_overloaded => Cause::Overload,
            _ if self.has_restarts => Cause::Restarts,
            // The port answered before the disruption, so a closed one is not open yet.
            RequestCause::NotListeningYet | RequestCause::PortClosed => {
                self.cause_of_probe(Cause::ReadyTooEarly)
            }
            RequestCause::InFlightAtExit | RequestCause::ContainerDown => Cause::Restarts,
            _ if self.is_recreated => Cause::RecreatedByTool,
            _ => Cause::Other,
        }
    }

    /// Returns the cause of a request to a pod that should not have got it: `with_probe`, unless
    /// no probe kept it away or the Service ignores the probe.
    fn cause_of_probe(self, with_probe: Cause) -> Cause {
        match self.has_probe {
            _ if self.publishes_unready => Cause::UnreadyPublished,
            true => with_probe,
            false => Cause::NoProbe,
        }
    }
}

impl Ending {
    pub(crate) fn mark(self) -> Mark {
        let down_min = match self.has_outage {
            _ if !self.has_traffic => Duration::ZERO,
            true => DOWN_MIN,
            false => DOWN_WHILE_READY_MIN,
        };
        if self.has_avoidable_failure && self.longest_outage >= down_min {
            Mark::Down
        } else if self.is_stuck {
            Mark::Stuck
        } else if self.has_avoidable_failure {
            Mark::Dropped
        } else if self.has_failure {
            Mark::Unavoidable
        } else {
            Mark::NoFailure
        }
    }
}

impl Impact {
    pub(crate) fn severity(self) -> Severity {
        (self.cause.definition().severity)(self)
    }

    /// Returns `severity` if users lose requests that the manifest does not plainly give up.
    pub(crate) fn for_users(self, severity: Severity) -> Severity {
        if self.mark == Mark::NeverUp && !self.can_work {
            Severity::Error
        } else if !self.serves_users || self.is_chosen {
            Severity::Info
        } else {
            severity
        }
    }

    /// Returns the severity of a cause that can take the workload down.
    pub(crate) fn of_outage(self) -> Severity {
        let is_planned = matches!(self.disruption, Disruption::RollingUpdate | Disruption::Drain);
        let is_error = is_planned && self.mark == Mark::Down;
        self.for_users(if is_error { Severity::Error } else { Severity::Warning })
    }

    /// Returns that of a cause that only drops requests, even if something else takes the run down.
    pub(crate) fn of_dropped_requests(self) -> Severity {
        self.for_users(Severity::Warning)
    }
}

/// Returns whether `minor` adds nothing to a run that an outage of the cause `main` took down:
/// without it, the same requests would fail.
pub(crate) fn is_part_of_outage(minor: Cause, main: Cause) -> bool {
    use Cause::*;
    let is_at_edge = matches!(
        minor,
        StopsEarly | SidecarStopsFirst | NoProbe | ShallowProbe | ReadyTooEarly | UnreadyPublished
    );
    minor == Other || is_at_edge && matches!(main, SingleReplica | ReplacedAtOnce | RecreatedByTool)
}

/// Returns whether `minor` is another symptom of the fault `main`, if a workload has both.
pub(crate) fn is_symptom_of(minor: Cause, main: Cause) -> bool {
    use Cause::*;
    matches!(
        (minor, main),
        (ShallowProbe, ReadyTooEarly)
            | (ReplacedAtOnce, SingleReplica)
            | (Restarts, NeverUp)
            | (SidecarStopsFirst, StopsEarly)
    )
}
