//! The selected failure: examines it in slices, and lays out the result.

use std::sync::Arc;

use orrery_api::Object;
use orrery_cluster::BranchId;
use orrery_diagnosis::request::{Change as Fix, Examination, Findings, Sample, explain};
use orrery_protocol::host::Change;
use orrery_sim::Time;
use orrery_view::subject::Subject;
use orrery_view::traffic::failure::{Diagram, DiagramLane, FailureView, ManifestChange, Party};

use crate::inspect::HIDDEN_REASON;
use crate::inspect::trace::error_texts;
use crate::names::object_id;
use crate::presenter::Presenter;

/// The least time that a diagram shows before and after its events, in milliseconds.
const MARGIN_MIN: i32 = 100;

pub(crate) struct SelectedFailure {
    branch: BranchId,
    number: u64,
    /// `None` once it has ended.
    examination: Option<Examination>,
    pub(super) fix: Option<Fix>,
}

impl Presenter {
    /// Examines the selected failure for one slice. Returns whether work is left.
    pub(crate) fn examine_failure(&mut self) -> bool {
        let Some(&Subject::Failure(number)) = self.derived.inspector.selected() else {
            self.out.extend(self.derived.failure.take().map(|_| Change::Failure(None)));
            return false;
        };
        let branch = self.session.active();
        if self.derived.failure.as_ref().is_none_or(|it| (it.branch, it.number) != (branch, number))
        {
            let examination = Some(Examination::start(&self.session, number));
            self.derived.failure =
                Some(SelectedFailure { branch, number, examination, fix: None }.into());
        }
        let hides_causes = self.hides_causes();
        let Some(selected) = &mut self.derived.failure else { return false };
        let Some(ended) = selected.examination.take_if(Examination::go_on) else {
            return selected.examination.is_some();
        };
        match ended.finish() {
            Some(findings) => {
                let view;
                (view, selected.fix) = self::view(number, &findings, hides_causes);
                self.out.push(Change::Failure(Some(Arc::new(view))));
            }
            None => self.select(None),
        }
        true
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

fn view(number: u64, findings: &Findings, hides_causes: bool) -> (FailureView, Option<Fix>) {
    let (failure, explanation) = (&findings.failure, explain(findings));
    let id = |object: &Object| object_id(object.resource(), &object.key());
    let (request, symptom) = (failure.index + 1, explanation.symptom);
    let head = FailureView { number, request, symptom, ..FailureView::default() };
    if hides_causes {
        return (FailureView { cause: HIDDEN_REASON.map(|it| sentence(&it)), ..head }, None);
    }
    let error = || Some(error_texts(failure.error.as_ref()?).map(|it| sentence(&it)));
    let change = explanation.change.as_ref().map(|(change, action)| ManifestChange {
        workload: id(&change.workload),
        lines: change.lines(),
        action: action.map(str::to_owned),
    });
    let view = FailureView {
        pod: findings.pod.as_ref().map(crate::pods::pod_id),
        cause: explanation.cause.or_else(error).unwrap_or_default(),
        diagram: diagram(findings),
        assumption: explanation.assumption,
        assumed_of: explanation.assumed_of.as_ref().map(id),
        fix: explanation.fix,
        change,
        ..head
    };
    (view, explanation.change.map(|(change, _)| change))
}

fn diagram(findings: &Findings) -> Option<Diagram> {
    let Findings { failure, cluster, samples, .. } = findings;
    let (first, later) = samples.split_first()?;
    let deleted = findings.deleted_at().filter(|_| !first.is_deleted);
    let zero = deleted.unwrap_or(later.first().map_or(failure.sent, |it| it.at.min(failure.sent)));
    let millis = |at: Time| {
        at.since(zero.min(at)).as_millis() as i32 - zero.since(zero.min(at)).as_millis() as i32
    };
    let lane = |party: Party, read: fn(&Sample) -> Option<bool>| {
        let changes = samples.windows(2).filter(|pair| read(&pair[0]) != read(&pair[1]));
        let changes = changes.map(|pair| millis(pair[1].at)).collect();
        Some(DiagramLane { party, starts_on: read(first)?, changes })
    };
    let node = cluster.topology().name(failure.client).to_string();
    let lanes = [
        lane(Party::Pod, |it| it.is_serving),
        lane(Party::EndpointSlice, |it| Some(it.is_endpoint)),
        lane(Party::Rules(node), |it| it.is_in_rules),
    ];
    let lanes: Vec<DiagramLane> = lanes.into_iter().flatten().collect();
    let sent = millis(failure.sent);
    let times = || lanes.iter().flat_map(|lane| lane.changes.iter().copied()).chain([0, sent]);
    let (from, to) = (times().min()?, times().max()?);
    let margin = ((to - from) / 3).max(MARGIN_MIN);
    Some(Diagram {
        from: from - margin,
        to: to + margin,
        starts_at_deletion: deleted.is_some(),
        sent,
        gap: findings.gap().map(|gap| gap.map(millis)),
        lanes,
    })
}
