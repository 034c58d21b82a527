//! The rules of the verdict as tables. The expectations are model-labelled.

use super::*;
use Cause::*;
use Disruption::*;

/// Changes the facts of a sturdy Deployment of four pods.
type Flaw = fn(&mut Facts);

fn facts(disruption: Disruption, flaw: Flaw) -> Facts {
    let mut facts =
        Facts { disruption, pods: 4, may_surge: true, has_probe: true, ..Facts::default() };
    flaw(&mut facts);
    facts
}

#[test]
fn an_outage_has_one_cause() {
    let table: &[(Disruption, Flaw, Cause)] = &[
        (RollingUpdate, |_| {}, ReplacedAtOnce),
        (RollingUpdate, |it| it.pods = 1, ReplacedAtOnce),
        (RollingUpdate, |it| *it = Facts { pods: 1, may_surge: false, ..*it }, SingleReplica),
        (RollingUpdate, |it| it.is_recreated = true, RecreatedByTool),
        (RollingUpdate, |it| it.is_reset = true, ReplicasReset),
        (RollingUpdate, |it| it.has_restarts = true, Restarts),
        (BrokenRelease, |it| it.has_passed_broken = true, ShallowProbe),
        (Drain, |_| {}, NoBudget),
        (Drain, |it| it.pods = 1, SingleReplica),
        (Drain, |it| it.needs_majority = true, NoBudget),
        (Crash, |it| *it = Facts { pods: 2, needs_majority: true, ..*it }, NoMajority),
        (ZoneLoss, |_| {}, NoSpread),
        (Spike, |it| it.pods = 1, Overload),
    ];
    for (disruption, flaw, cause) in table {
        let facts = facts(*disruption, *flaw);
        assert_eq!(facts.cause_of_outage(), *cause, "{facts:?}");
    }
}

#[test]
fn only_a_planned_operation_is_blamed_for_stopping_most_pods() {
    let table: &[(Disruption, Flaw, usize, Option<Cause>)] = &[
        (RollingUpdate, |_| {}, 2, None),
        (RollingUpdate, |_| {}, 1, Some(ReplacedAtOnce)),
        (RollingUpdate, |it| it.is_reset = true, 3, None),
        (RollingUpdate, |it| it.is_reset = true, 2, Some(ReplicasReset)),
        (Drain, |_| {}, 1, Some(NoBudget)),
        (Drain, |it| it.has_budget = true, 1, None),
        (Drain, |it| it.pods = 1, 0, None),
        (ZoneLoss, |_| {}, 1, None),
    ];
    for (disruption, flaw, working, cause) in table {
        let facts = facts(*disruption, *flaw);
        assert_eq!(facts.cause_of_shortage(*working), *cause, "{working} of {facts:?}");
    }
}

#[test]
fn a_failed_request_has_one_cause_unless_it_was_unavoidable() {
    use RequestCause::*;
    let to = |target, cause| Request { cause, target, is_within_pod: false, outage: None };
    let lost = to(Target::Victim, NodeLost);
    let stale = to(Target::Deleted, StaleRule);
    let table: &[(Request, Flaw, Option<Cause>)] = &[
        (lost, |_| {}, None),
        (Request { outage: Some(NoSpread), ..lost }, |_| {}, Some(NoSpread)),
        (stale, |_| {}, Some(StopsEarly)),
        (stale, |it| it.publishes_unready = true, Some(UnreadyPublished)),
        (Request { is_within_pod: true, ..stale }, |_| {}, Some(SidecarStopsFirst)),
        (to(Target::Job, PortClosed), |_| {}, Some(JobBehindService)),
        (to(Target::OtherWorkload, StaleRule), |_| {}, Some(OtherWorkload)),
        (to(Target::Live, NotListeningYet), |_| {}, Some(ReadyTooEarly)),
        (to(Target::Live, PortClosed), |it| it.has_probe = false, Some(NoProbe)),
        (to(Target::Live, ErrorStatus), |it| it.has_passed_broken = true, Some(ShallowProbe)),
        (to(Target::Live, CpuStarved), |_| {}, Some(Overload)),
        (to(Target::Live, ContainerDown), |it| it.is_overloaded = true, Some(Overload)),
        (to(Target::Live, ContainerDown), |_| {}, Some(Restarts)),
        (to(Target::Live, NoService), |it| it.is_recreated = true, Some(RecreatedByTool)),
        (to(Target::Live, ServerHung), |_| {}, Some(Other)),
    ];
    for (request, flaw, cause) in table {
        assert_eq!(facts(Drain, *flaw).cause_of_request(*request), *cause, "{request:?}");
    }
}

#[test]
fn a_run_gets_the_worst_mark_that_applies() {
    let quiet = Ending { has_traffic: true, ..Ending::default() };
    let failed = Ending { has_failure: true, longest_outage: Duration::from_secs(2), ..quiet };
    let dropped = Ending { has_avoidable_failure: true, ..failed };
    for (ending, mark) in [
        (quiet, Mark::NoFailure),
        (failed, Mark::Unavoidable),
        (dropped, Mark::Dropped),
        (Ending { is_stuck: true, ..dropped }, Mark::Stuck),
        (Ending { has_outage: true, is_stuck: true, ..dropped }, Mark::Down),
        (Ending { has_traffic: false, ..dropped }, Mark::Down),
    ] {
        assert_eq!(ending.mark(), mark, "{ending:?}");
    }
}

#[test]
fn the_severity_follows_what_users_lose() {
    use Severity::*;
    let of = |cause, disruption, mark| Impact {
        cause,
        disruption,
        mark,
        serves_users: true,
        is_chosen: false,
        can_work: true,
    };
    // The second severity is that of a workload without users.
    for (impact, severities) in [
        (Impact { can_work: false, ..of(NeverUp, Crash, Mark::NeverUp) }, [Error, Error]),
        (of(NeverUp, Drain, Mark::NeverUp), [Warning, Info]),
        (Impact { can_work: false, ..of(Overload, Drain, Mark::NeverUp) }, [Warning, Info]),
        (of(BudgetBlocks, Drain, Mark::Stuck), [Error, Error]),
        (of(SingleReplica, Drain, Mark::Down), [Error, Info]),
        (Impact { is_chosen: true, ..of(SingleReplica, Drain, Mark::Down) }, [Info, Info]),
        (of(SingleReplica, NodeLoss, Mark::Down), [Warning, Info]),
        (of(NoBudget, Drain, Mark::NoFailure), [Warning, Info]),
        (of(StopsEarly, Drain, Mark::Down), [Warning, Info]),
        (of(NoProbe, RollingUpdate, Mark::Down), [Error, Info]),
        (of(ShallowProbe, BrokenRelease, Mark::Down), [Warning, Info]),
    ] {
        let both = [impact, Impact { serves_users: false, ..impact }];
        assert_eq!(both.map(Impact::severity), severities, "{impact:?}");
    }
}

#[test]
fn the_pace_decides_only_an_outage_that_chance_could_move_across_the_line() {
    let seconds = Duration::from_secs;
    for (pause, mark, outage, settled) in [
        (0, Mark::Dropped, 4, Mark::Down),
        (0, Mark::Dropped, 1, Mark::Dropped),
        (1, Mark::Down, 6, Mark::Dropped),
        (1, Mark::Down, 9, Mark::Down),
    ] {
        let pace = Pace { steps: 3, pause: seconds(pause), startup: seconds(20) };
        assert_eq!(pace.settle(mark, seconds(outage)), settled, "{pace:?} {outage}");
    }
}
