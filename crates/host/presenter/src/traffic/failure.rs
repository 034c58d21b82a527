//! The selected failure: examines it in slices, and lays out the result.
//!
//! A failure's moment is when the request failed or, if its connection got no answer, when it was
//! sent.

use std::sync::Arc;

use orrery_cluster::steady::{Cause, Symptom};
use orrery_cluster::{BranchId, Cluster, Session};
use orrery_diagnosis::request::{
    Change as Fix, Examination, Findings, RootCause, Sample, explain, is_stand_in,
};
use orrery_protocol::host::Change;
use orrery_sim::Time;
use orrery_view::subject::Subject;
use orrery_view::traffic::failure::{Diagram, DiagramLane, FailureView, ManifestChange, Party};

use super::hops;
use super::repairs::Repairs;
use crate::context::Context;
use crate::inspector::HIDDEN_REASON;
use crate::names::id_of;
use crate::network::hop_texts::error_texts;

/// The least time that a diagram shows before and after its events, in milliseconds.
const MARGIN_MIN: i32 = 100;

#[derive(Default)]
pub(crate) struct FailureState {
    pub(super) selected: Option<Box<SelectedFailure>>,
}

#[derive(Default)]
pub(super) struct SelectedFailure {
    branch: BranchId,
    /// `None` for a degraded request.
    number: Option<u64>,
    /// `None` once it has ended.
    examination: Option<Examination>,
    pub(super) fix: Option<Fix>,
    pub(super) cause: Option<Cause>,
    result: Option<(FailureView, RootCause, Repairs)>,
    /// The numbers of offered and of tried repairs in the page's view; `None` until it has one.
    repairs_shown: Option<[usize; 2]>,
}

impl SelectedFailure {
    /// Returns the view if the page lacks it. It has repairs only while the fault is present.
    fn update(&mut self, cluster: &Cluster) -> Option<Change> {
        let (view, root, repairs) = self.result.as_ref()?;
        let is_present = !repairs.offered.is_empty() && root.persists(cluster);
        let shown = if is_present { &repairs.offered[..] } else { &[] };
        let counts = [shown.len(), repairs.tried.len()];
        if self.repairs_shown.replace(counts) == Some(counts) {
            return None;
        }
        let fix = repairs.with_caveats(&view.fix);
        let view = FailureView { repairs: shown.to_vec(), fix, ..view.clone() };
        Some(Change::Failure(Some(Arc::new(view))))
    }

    /// Runs a slice of a repair's trial, while the fault is present. Returns whether there was one.
    fn try_repairs(&mut self, cluster: &Cluster) -> bool {
        let Some((_, root, repairs)) = &mut self.result else { return false };
        root.persists(cluster) && repairs.go_on(cluster)
    }
}

impl FailureState {
    /// Forgets the failure, and returns the change that removes it from the page.
    pub(crate) fn clear(&mut self) -> Option<Change> {
        self.selected.take().map(|_| Change::Failure(None))
    }

    /// Examines the selected failure for one slice. Returns whether work is left, or `None` if the
    /// branch lacks that failure.
    pub(crate) fn examine(
        &mut self,
        cx: Context<'_>,
        subject: Option<&Subject>,
        out: &mut Vec<Change>,
    ) -> Option<bool> {
        let number = match subject {
            Some(Subject::Failure(number)) => Some(*number),
            Some(Subject::Degraded) => None,
            _ => {
                out.extend(self.clear());
                return Some(false);
            }
        };
        let branch = cx.session.active();
        if self.selected.as_ref().is_none_or(|it| (it.branch, it.number) != (branch, number)) {
            let examination = Some(match number {
                Some(number) => Examination::start(cx.session, number),
                None => Examination::start_degraded(cx.session)?,
            });
            let started = SelectedFailure { branch, number, examination, ..Default::default() };
            self.selected = Some(Box::new(started));
        }
        let selected = self.selected.as_mut()?;
        let is_working =
            selected.examination.is_some() || selected.try_repairs(cx.session.cluster());
        if let Some(ended) = selected.examination.take_if(Examination::go_on) {
            let findings = ended.finish()?;
            let (mut view, fix, root) =
                view(cx.session, number.unwrap_or(0), &findings, cx.hides_causes);
            selected.cause = Some(findings.failure.cause);
            selected.fix = fix;
            let repairs = Repairs::new(&findings.failure, std::mem::take(&mut view.repairs));
            selected.result = Some((view, root, repairs));
        }
        out.extend(selected.update(cx.session.cluster()));
        Some(is_working)
    }
}

/// Returns an error as a sentence. The English one may start with a name, which keeps its case.
fn sentence(error: &str) -> String {
    const OPENERS: [&str; 4] = ["there ", "no ", "nothing ", "the "];
    match OPENERS.iter().any(|word| error.starts_with(word)) {
        true => format!("{}{}.", error[..1].to_uppercase(), &error[1..]),
        false => format!("{error}."),
    }
}

pub(super) fn view(
    session: &Session,
    number: u64,
    findings: &Findings,
    hides_causes: bool,
) -> (FailureView, Option<Fix>, RootCause) {
    let failure = &findings.failure;
    let explanation = explain(findings);
    let request = failure.index + 1;
    let symptom = explanation.symptom;
    let address = super::entry::address(&findings.cluster, &failure.plan);
    let head = FailureView { number, request, address, symptom, ..FailureView::default() };
    if hides_causes {
        let cause = HIDDEN_REASON.map(|it| sentence(&it));
        return (FailureView { cause, ..head }, None, explanation.root);
    }
    let error = failure.error.as_ref();
    let mut met = explanation.cause.or(error.map(|it| error_texts(it).map(|it| sentence(&it))));
    let cause = explanation.headline.or_else(|| met.take()).unwrap_or_default();
    let change = explanation.change.as_ref().map(|(change, action)| ManifestChange {
        workload: id_of(&change.workload),
        lines: change.lines(),
        action: action.map(str::to_owned),
    });
    let root_cause = hops::root_cause(session, findings, &explanation.root, met);
    let quoted = root_cause.as_ref().and_then(|it| it.line.as_ref());
    let mut calls = hops::calls(session, findings);
    for call in &mut calls {
        call.line.take_if(|line| Some(&*line) == quoted);
    }
    let view = FailureView {
        pod: findings.pod.as_ref().map(crate::map::pods::pod_id),
        cause,
        hops: hops::waterfall(findings),
        root_cause,
        calls,
        repairs: hops::repairs(session, findings, &explanation.root),
        diagram: diagram(findings, session.head().time),
        assumption: explanation.assumption,
        assumed_of: explanation.assumed_of.as_ref().map(id_of),
        fix: explanation.fix,
        change,
        ..head
    };
    (view, explanation.change.map(|(change, _)| change), explanation.root)
}

/// Returns the diagram up to `now`. The examination has simulated further, which has not happened.
fn diagram(findings: &Findings, now: Time) -> Option<Diagram> {
    let Findings { failure, cluster, samples, .. } = findings;
    let samples = &samples[..samples.partition_point(|it| it.at <= now)];
    let hop = failure.root_span();
    // Such a hop failed before it came to the endpoints of its Service.
    let service = hop.service.as_ref().filter(|_| hop.symptom != Some(Symptom::UnknownHost))?;
    let (first, later) = samples.split_first()?;
    let deleted = findings.deleted_at().filter(|_| !first.is_deleted);
    let zero = deleted.unwrap_or(later.first().map_or(hop.sent, |it| it.at.min(hop.sent)));
    let millis = |at: Time| {
        at.since(zero.min(at)).as_millis() as i32 - zero.since(zero.min(at)).as_millis() as i32
    };
    let lane = |party: Party, read: fn(&Sample) -> Option<bool>| {
        let changes = samples.windows(2).filter(|pair| read(&pair[0]) != read(&pair[1]));
        let changes = changes.map(|pair| millis(pair[1].at)).collect();
        Some(DiagramLane { party, starts_on: read(first)?, changes })
    };
    let node = match hop.depth == 0 && is_stand_in(cluster, &failure.plan, hop.node) {
        true => String::new(),
        false => cluster.topology().name(hop.node).to_string(),
    };
    let lanes = [
        lane(Party::Pod, |it| it.is_serving),
        lane(Party::EndpointSlice, |it| Some(it.is_endpoint)),
        lane(Party::Rules(node), |it| it.is_in_rules),
    ];
    let lanes: Vec<DiagramLane> = lanes.into_iter().flatten().collect();
    let sent = millis(hop.sent);
    let times = || lanes.iter().flat_map(|lane| lane.changes.iter().copied()).chain([0, sent]);
    let from = times().min()?;
    let to = times().max()?;
    let margin = ((to - from) / 3).max(MARGIN_MIN);
    Some(Diagram {
        service: service.name().to_owned(),
        from: from - margin,
        to: to + margin,
        starts_at_deletion: deleted.is_some(),
        sent,
        gap: findings.gap().filter(|[_, end]| *end <= now).map(|gap| gap.map(millis)),
        lanes,
    })
}
