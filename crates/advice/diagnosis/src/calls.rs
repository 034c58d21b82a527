//! Notes on the calls of a pod or a workload: those that would not connect, near misses, and
//! addresses outside the cluster.

use orrery_api::{Object, Resource};
use orrery_app::{Call, Callee, Graph, Template, Workload, calls_of, workload_of};
use orrery_cluster::CallError;

use super::{Context, texts};

/// Something that the user should know about a call.
pub struct CallNote {
    pub text: String,
    /// Why the call would not connect. The cluster has removed any Secret's value from it.
    pub error: Option<CallError>,
}

/// Returns the notes on an object's calls. It tries each call on a copy of the cluster.
pub fn call_notes(ctx: Context<'_>, object: &Object) -> Vec<CallNote> {
    let Some(workload) = caller(ctx, object) else { return Vec::new() };
    let results = ctx.cluster.would_connect(std::slice::from_ref(&workload));
    let mut notes = Vec::new();
    let mut outside = Vec::new();
    for (call, result) in workload.calls.iter().zip(results.into_iter().flatten()) {
        if !call.is_skipped {
            notes.extend(result.err().map(|error| failure(ctx, call, error)));
        } else if call.near_miss().is_none() {
            let text = texts::skipped_call(&call.label(), &call.source.to_string());
            notes.push(CallNote { text: ctx.format(text), error: None });
        }
        if let Some(name) = meant_host(call, object) {
            let text = texts::call_near_miss(&call.label(), &call.source.to_string(), &name);
            notes.push(CallNote { text: ctx.format(text), error: None });
        }
        // What a simulated program dials succeeds or fails by itself.
        if matches!(call.callee, Callee::Outside { .. }) && !call.is_made_by_program {
            outside.push(format!("`{}`", call.label()));
        }
    }
    if !outside.is_empty() {
        let text = format!("{} {}", ctx.format(texts::OUTSIDE_ADDRESSES), outside.join(", "));
        notes.push(CallNote { text, error: None });
    }
    notes
}

/// Returns the name by which a caller reaches the Service that it probably means.
pub(crate) fn meant_host(call: &Call, caller: &Object) -> Option<String> {
    call.near_miss().map(|service| match service.namespace() == caller.namespace() {
        true => service.name().to_owned(),
        false => format!("{}.{}", service.name(), service.namespace()),
    })
}

/// Returns an object's workload with the object's own calls, unless none is known.
fn caller(ctx: Context<'_>, object: &Object) -> Option<Workload> {
    let sources = ctx.cluster.app_sources();
    let template = Template::of(object)?;
    let calls = calls_of(&sources, &template);
    if calls.is_empty() {
        return None;
    }
    let graph = Graph::of(&sources, &|namespace| namespace == object.namespace());
    let mut workload = graph.workload(&workload_of(sources.objects, object))?.clone();
    if object.resource() == Resource::PODS {
        workload.pods = vec![object.clone()];
    }
    Some(Workload { calls, meta: template.meta, spec: template.spec, ..workload })
}

fn failure(ctx: Context<'_>, call: &Call, error: CallError) -> CallNote {
    let source = call.source.to_string();
    let mut text = ctx.format(match call.is_required {
        true => texts::required_call_fails(&call.label(), &source),
        false => texts::call_fails(&call.label(), &source),
    });
    if call.is_assumed() && !call.is_made_by_program {
        text = format!("{text} {}", ctx.format(texts::CALL_IS_ASSUMED));
    }
    CallNote { text, error: Some(error) }
}
