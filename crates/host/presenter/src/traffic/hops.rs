//! Lays out the hops of a failed request and its root cause, with the lines of the user's files.

use orrery_api::{Object, Path, Value};
use orrery_app::{Location, SourceKind};
use orrery_cluster::Session;
use orrery_cluster::steady::Span;
use orrery_diagnosis::request::{self, Findings, RootCause, result_of};
use orrery_diagnosis::{Diagnosis, Remedy};
use orrery_edit::value_at;
use orrery_view::Bilingual;
use orrery_view::story::Fault;
use orrery_view::traffic::failure::{
    CallBasis, HopState, HopView, Repair, RepairAction, RootCauseView,
};

use crate::names::{id_of, id_of_ref};
use crate::source_line;

pub(super) fn waterfall(findings: &Findings) -> Vec<HopView> {
    let failure = &findings.failure;
    let view = |(at, hop): (usize, &Span)| HopView {
        depth: hop.depth.into(),
        name: findings.callee_name(hop),
        from: hop.sent.since(failure.sent),
        to: hop.ended.since(failure.sent),
        result: result_of(hop.symptom),
        state: match hop.symptom {
            _ if at == failure.root => HopState::RootCause,
            Some(_) => HopState::Failed,
            None => HopState::Answered,
        },
    };
    match &failure.spans[..] {
        [_] => Vec::new(),
        all => all.iter().enumerate().map(view).collect(),
    }
}

fn object_at<'a>(findings: &'a Findings, field: &Location) -> Option<&'a Object> {
    findings.cluster.collection(field.object.resource)?.get(&field.object.key)
}

/// Returns the root cause, which ends with what the hop `met` unless the headline says that.
pub(super) fn root_cause(
    session: &Session,
    findings: &Findings,
    root: &RootCause,
    met: Option<Bilingual>,
) -> Option<RootCauseView> {
    let in_both =
        |read: fn(&Diagnosis) -> String| Some(root.diagnosis.as_ref()?.each_ref().map(read));
    let fault = in_both(|it| format!("{}.", it.cause.trim_end_matches('.')));
    let trigger = root.trigger().map(|it| it.brief_in_both().map(String::from));
    let quote = |field: &Location| {
        let object = object_at(findings, field)?;
        let (line, written) = source_line::find_with_value(session, object, &field.path.0)?;
        let stored = scalar(value_at(&object.to_value(), &field.path.0));
        Some((line, stored.filter(|it| Some(it) != scalar(&written).as_ref())))
    };
    let (line, stored_value) = root.fields.iter().find_map(quote).unzip();
    let origin = root.diagnosis.as_ref().and_then(|[it, _]| it.origin.as_ref());
    let view = RootCauseView {
        origin: origin.map(id_of_ref),
        steps: [trigger, fault, met].into_iter().flatten().collect(),
        evidence: in_both(|it| it.evidence.clone()).unwrap_or_default(),
        line,
        stored_value: stored_value.flatten(),
    };
    (!view.steps.is_empty() || view.line.is_some()).then_some(view)
}

fn scalar(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned).or(value.as_int().map(|it| it.to_string()))
}

pub(super) fn calls(session: &Session, findings: &Findings) -> Vec<CallBasis> {
    let basis = |hop: &Span| {
        let source = &hop.call.as_ref()?.source;
        let caller = findings.caller(hop)?;
        // The sentence names the line of a profile, and the catalog has none.
        let object = object_at(findings, &source.location)
            .filter(|_| !matches!(source.kind, SourceKind::Profile { .. } | SourceKind::Catalog));
        Some(CallBasis {
            text: findings.basis_of(hop)?.brief_in_both().map(String::from),
            caller: id_of(caller),
            line: object.and_then(|it| source_line::find(session, it, &source.location.path.0)),
        })
    };
    findings.hops_to_root().into_iter().filter_map(basis).collect()
}

pub(super) fn repairs(session: &Session, findings: &Findings, root: &RootCause) -> Vec<Repair> {
    let written = |workload| {
        source_line::find_with_value(session, workload, &Path::parse("spec.replicas").0)?.1.as_int()
    };
    let replicas = root.workload.as_ref().and_then(written).unwrap_or(1).max(1);
    let repair = |(label, remedy)| {
        let action = match remedy {
            Remedy::Run(line) => RepairAction::Run(line),
            Remedy::StartHost(host) => RepairAction::Restore(Fault::StartHost(host)),
            Remedy::HealAll => RepairAction::Restore(Fault::HealAll),
            // The Why tab of the fault's origin has the others.
            _ => return None,
        };
        Some(Repair { label, action })
    };
    request::repairs(findings, root, replicas).into_iter().filter_map(repair).collect()
}
