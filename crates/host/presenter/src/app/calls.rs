//! The calls of each card: where they were read, and whether they would connect.

use smol_str::SmolStr;

use orrery_app::{Call, Callee, Location, SourceKind, Workload};
use orrery_cluster::{CallError, Session};
use orrery_i18n::{Lang, app as texts, in_each};
use orrery_view::app::{CallNeed, CallView, Words};
use orrery_view::source_line::SourceLine;

use super::choice::ANNOTATION;
use super::diagram::{Diagram, drawn_workloads};
use super::{AppCache, chips};
use crate::network::hop_texts::error_texts;
use crate::source_line;

/// The lines that have been looked up since the last command.
#[derive(Default)]
pub(super) struct Quotes(Vec<(Location, Option<SourceLine>)>);

impl Quotes {
    fn get(&mut self, session: &Session, location: &Location) -> Option<SourceLine> {
        if let Some((_, line)) = self.0.iter().find(|(known, _)| known == location) {
            return line.clone();
        }
        let all = session.cluster().collection(location.object.resource)?;
        let line = source_line::find(session, all.get(&location.object.key)?, &location.path.0);
        self.0.push((location.clone(), line.clone()));
        line
    }
}

fn source(call: &Call) -> Words {
    let text = match &call.source.kind {
        SourceKind::Annotation => texts::declared_in(ANNOTATION),
        SourceKind::Profile { file, line } => texts::declared_in(&format!("{file}:{line}")),
        SourceKind::Catalog => texts::FROM_CATALOG.into(),
        _ => texts::assumed_from(&call.source.to_string()),
    };
    // Two calls of one address may differ only in this.
    let requests: Vec<String> = call.only.describe().collect();
    match requests.join(", ").as_str() {
        "" => text.brief_in_both(),
        requests => in_each(|lang| texts::only_for(&text.brief(lang), requests).text(lang).into()),
    }
}

fn notes(caller: &Workload, call: &Call, error: Option<&CallError>) -> Vec<Words> {
    let fixed = |texts: orrery_i18n::Texts| texts.map(SmolStr::new_static);
    let mut notes = Vec::new();
    match (&call.callee, error) {
        _ if call.is_skipped => notes.push(fixed(texts::IS_SKIPPED)),
        (Callee::Missing { .. }, _) => notes.push(fixed(texts::IS_MISSING)),
        (_, Some(error)) => {
            let reason = error_texts(error);
            let note = |lang: Lang| texts::cannot_connect(&reason[lang]).text(lang).into();
            notes.push(in_each(note));
        }
        (Callee::Outside { .. }, None) => notes.push(fixed(texts::IS_OUTSIDE)),
        (Callee::Loopback, None) => notes.push(fixed(texts::IS_LOOPBACK)),
        (Callee::Service(_), None) => {}
    }
    if let Some(meant) = call.near_miss() {
        notes.push(chips::near_miss(caller, &call.label(), meant).brief_in_both());
    }
    if !call.on_paths.is_empty() {
        notes.push(texts::only_on(&call.on_paths.join(", ")).brief_in_both());
    }
    if call.is_made_by_program {
        notes.push(fixed(texts::IS_BY_PROGRAM));
    }
    notes
}

/// Marks the edges that would not connect, and lists the calls of the card with the key `open`.
pub(super) fn add(
    diagram: &mut Diagram,
    cache: &mut AppCache,
    session: &Session,
    open: Option<&SmolStr>,
) {
    for workload in drawn_workloads(&cache.graph) {
        let error = |call: &Call| cache.blocked.get(&(workload.id.clone(), call.label()));
        for call in workload.calls.iter().filter(|call| error(call).is_some()) {
            if let Some(edge) = diagram.edge_of_call(workload, call) {
                diagram.view.edges[edge].is_blocked = true;
            }
        }
        let card = diagram.card_of(&workload.id);
        let Some(card) = card.filter(|at| Some(&diagram.view.cards[*at].key) == open) else {
            continue;
        };
        for (index, call) in workload.calls.iter().chain(&workload.removed_calls).enumerate() {
            let is_made = index < workload.calls.len();
            let view = CallView {
                label: call.annotation_address().unwrap_or_else(|| call.label()),
                callee: diagram.callee(workload, call).map(|at| diagram.view.cards[at].key.clone()),
                address: call.annotation_address().filter(|_| !call.is_made_by_program),
                need: match (is_made, call.is_required) {
                    (false, _) => CallNeed::NoCall,
                    (true, true) => CallNeed::Required,
                    (true, false) => CallNeed::Optional,
                },
                source: source(call),
                quote: cache.quotes.get(session, &call.source.location),
                notes: if is_made { notes(workload, call, error(call)) } else { Vec::new() },
            };
            diagram.view.cards[card].calls.push(view);
        }
    }
}
