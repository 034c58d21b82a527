//! Tells which workloads would get a false finding without a file that was refused.
//!
//! Such a file may not even be YAML, so only its words count.

use crate::names::Name;
use orrery_api::Resource;
use orrery_finding_texts::stress as texts;
use orrery_lang::Message;
use orrery_load::input::{Input, Item};
use orrery_report::Source;

/// The kinds that act on a workload, and for which the test supplies no placeholder.
const NEEDED: [Resource; 4] = [
    Resource::PODDISRUPTIONBUDGETS,
    Resource::HORIZONTALPODAUTOSCALERS,
    Resource::SERVICES,
    Resource::NETWORKPOLICIES,
];

/// Returns why a workload cannot be tested without the refused files.
pub(super) fn obstacle(input: &Input, name: &Name, refused: &[Source]) -> Option<Message> {
    let workload = &input.items[name.find(input)?];
    let is_missed = |resource: &Resource| match *resource {
        // It may allow what another denies.
        Resource::NETWORKPOLICIES => input.all_of(*resource).next().is_some(),
        _ => input.targeting(*resource, workload).all(|it| it.place.is_none()),
    };
    NEEDED.into_iter().filter(is_missed).find_map(|resource| {
        let kind = resource.info().kind;
        let has_it =
            |file: &&Source| file.text.split("\n---").any(|it| concerns(it, kind, workload));
        Some(texts::needs_refused_file(&name.shown, kind, &refused.iter().find(has_it)?.name))
    })
}

/// Returns whether a document has a kind, and the name or the labels of a workload.
fn concerns(document: &str, kind: &str, workload: &Item) -> bool {
    let words = document.split(|c: char| !c.is_alphanumeric() && !"-_./".contains(c));
    let words: Vec<&str> = words.filter(|it| !it.is_empty()).collect();
    let has = |key: &str, value: &str| words.windows(2).any(|it| it == [key, value]);
    let labels = workload.pod_labels();
    let mut named = labels.iter().filter(|(key, _)| words.contains(&key.as_str())).peekable();
    let has_labels = named.peek().is_some() && named.all(|(key, value)| has(key, value));
    has("kind", kind) && (has_labels || kind != "Service" && has("name", workload.name()))
}
