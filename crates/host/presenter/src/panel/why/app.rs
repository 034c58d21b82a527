//! The Why tab's blocks about the application: an entry's backends, and a workload's calls.

use orrery_api::types::Service;
use orrery_api::{Object, Resource};
use orrery_diagnosis::{Context, call_notes};
use orrery_i18n::diagnosis as texts;
use orrery_ui_model::panel::{Block, Cell, Headline};

use crate::names::{backend_label, object_id};
use crate::network::hop_texts::error_texts;

pub(super) fn blocks(ctx: Context<'_>, object: &Object) -> Vec<Block> {
    let mut blocks = Vec::from_iter(backends(ctx, object));
    for note in call_notes(ctx, object) {
        blocks.push(Block::Note(note.text));
        if let Some(error) = note.error {
            let message = error_texts(&error)[ctx.lang].to_string();
            blocks.push(Block::Headline(Headline { message, ..Headline::default() }));
        }
    }
    blocks
}

/// Returns a table of where an Ingress or an HTTPRoute sends each host and path.
fn backends(ctx: Context<'_>, entry: &Object) -> Option<Block> {
    // Without an apiserver, the endpoints are not known.
    ctx.cluster.collection(Resource::SERVICES)?;
    let mut rows = Vec::new();
    for rule in orrery_app::rules_of(ctx.cluster, entry) {
        for (key, port) in &rule.backends {
            let label = backend_label(key, *port);
            let Some(object) = ctx.get(Resource::SERVICES, key.namespace(), key.name()) else {
                rows.push(vec![
                    Cell::Text(rule.label()),
                    Cell::Error(label),
                    Cell::Error("0".into()),
                ]);
                continue;
            };
            let is_alias = object.get::<Service>().is_some_and(|it| it.spec.kind == "ExternalName");
            let endpoints = match ctx.cluster.ready_endpoints(key).len() {
                _ if is_alias => Cell::Text("ExternalName".into()),
                0 => Cell::Error("0".into()),
                count => Cell::Text(count.to_string()),
            };
            let (label, action) = super::select(label, object_id(Resource::SERVICES, key));
            rows.push(vec![Cell::Text(rule.label()), Cell::Link(label, action), endpoints]);
        }
    }
    let headers = [texts::HOST_AND_PATH, texts::BACKEND, texts::READY_ENDPOINTS];
    (!rows.is_empty()).then(|| Block::Table(headers.map(|it| ctx.format(it)).into(), rows))
}
