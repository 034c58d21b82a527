//! Response writing: completes requests and converts their results for the client.
//!
//! Models apiserver/pkg/endpoints/handlers/responsewriters, and the conversion from the storage
//! version to the requested version.

use std::sync::Arc;

use super::cache::WatchCache;
use super::http::Form;
use super::jobs::Job;
use super::read::part_of;
use super::{Answered, Apiserver, Out, Record, What};
use orrery_api::rpc::{Answer, Call, Patch, Payload, Request, Response};
use orrery_api::{Clock, Key, Object, Reason, Resource, Status, Str, Value, convert};
use orrery_etcd::rpc as etcd;

impl Apiserver {
    /// Completes a request: updates the metrics, audit log and trace, and sends the response.
    pub(super) fn finish(&mut self, job: Job, result: Result<Answer, Status>, out: &mut Out) {
        if job.listed.is_some() && !matches!(&result, Err(status) if !status.is_not_found()) {
            return self.delete_next(job, out);
        }
        let result = match result {
            Err(why) if job.waits_to_watch() => return self.refuse_watch(&job, why, out),
            result => result.and_then(|answer| self.brought_back(&job, answer)),
        };
        let code = match &result {
            Ok(Answer::Http(response)) => response.code,
            Ok(_) if job.creates || matches!(job.request.call, Call::Bind { .. }) => 201,
            Ok(_) => 200,
            Err(status) => status.code,
        };
        let what = What::of(&job.request.call);
        let user = job.request.user.clone();
        let cause = orrery_sim::Causes::one(out.current());
        let refusal = match &result {
            Err(status) => Some(status.message.clone()),
            Ok(Answer::Http(page)) if page.code == 429 => Some(page.body.trim_end().into()),
            Ok(_) => None,
        };
        self.counts.count(&what, code, out.now().since(job.came));
        self.audit(&job.request, code, result.as_ref().ok(), out.now());
        let is_write = job.request.call.is_write();
        let stages = is_write.then(|| job.stages.trace(refusal.is_some())).flatten();
        let answered = Answered { user, what, code, refusal, stages };
        let before = out.record_now(cause, Record::Answered(answered.into()));
        if let Some(client) = job.client {
            let asked = job.request.call.resource();
            let result = result.map(|answer| told(job.clock(), as_asked(asked, answer)));
            let form = job.form().cloned();
            let creating = form.as_deref().filter(|_| job.creates).map(Form::creating);
            let mut warnings = job.warnings;
            deprecated(asked, code).into_iter().for_each(|text| warnings.insert(0, text));
            let response = Response { result, warnings: warnings.into() };
            self.reply(client, in_form(creating.as_ref().or(form.as_deref()), response), out);
        }
        out.resume(before);
    }
}

/// Returns the response body of a write whose result is `object`.
pub fn answer_of(cache: &WatchCache, call: &Call, object: Object) -> Answer {
    match call {
        Call::Bind { .. } => Answer::Done,
        Call::Update { part, .. } | Call::Patch { part, .. } => part_of(cache, &object, *part),
        _ => Answer::Object(object),
    }
}

/// Returns the deprecation warning for a resource, if any; a 405 response has none. Models
/// apiserver/pkg/endpoints/deprecation.
pub fn deprecated(resource: Resource, code: u16) -> Option<Str> {
    let text = match resource {
        _ if code == 405 => return None,
        Resource::COMPONENTSTATUSES => "v1 ComponentStatus is deprecated in v1.19+",
        Resource::ENDPOINTS => {
            "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
        }
        _ => return None,
    };
    Some(Str::new_static(text))
}

/// Encodes a response as HTTP if `form` is set.
pub fn in_form(form: Option<&Form>, response: Response) -> Response {
    let Some(form) = form else { return response };
    let answer = form.answer(response);
    Response { warnings: answer.warnings.clone(), result: Ok(Answer::Http(Arc::new(answer))) }
}

/// Converts a response body from the storage version to the requested version.
pub fn as_asked(asked: Resource, answer: Answer) -> Answer {
    if asked == asked.stored() && !asked.is_custom() {
        return answer;
    }
    let shown = |object: &Object| {
        if object.resource() == asked {
            return object.clone();
        }
        let value = convert::from_stored(asked, object.to_value());
        Object::load(asked, &value).at_revision(object.revision)
    };
    match answer {
        Answer::Object(object) => Answer::Object(shown(&object)),
        Answer::List(_, objects, meta) => {
            Answer::List(asked, objects.iter().map(shown).collect(), meta)
        }
        other => other,
    }
}

/// Converts the timestamps in a response body to the client's clock. Tables are already built with
/// that clock.
pub fn told(clock: Clock, answer: Answer) -> Answer {
    match answer {
        answer if clock.is_same() => answer,
        Answer::Object(object) => Answer::Object(clock.object(&object)),
        Answer::Value(value) => Answer::Value(clock.document(value)),
        Answer::List(resource, objects, meta) => {
            Answer::List(resource, objects.iter().map(|it| clock.object(it)).collect(), meta)
        }
        other => other,
    }
}

/// Converts the timestamps in a request body from the client's clock, assuming that the client last
/// saw the cached version of the object.
pub fn heard(clock: Clock, cache: &WatchCache, request: Arc<Request>) -> Arc<Request> {
    let stored = |resource: Resource, key: &Key| match cache.get(resource.stored(), key) {
        Some(object) => convert::from_stored(resource, object.to_value()),
        None => Value::Null,
    };
    let mut call = request.call.clone();
    let (resource, value, stored) = match &mut call {
        _ if clock.is_same() => return request,
        Call::Create { resource, body: Payload::Text(value), .. } => {
            (*resource, value, Value::Null)
        }
        Call::Update { resource, key, body: Payload::Text(value), .. }
        | Call::Patch {
            resource,
            key,
            patch: Patch::Merge(value) | Patch::Strategic(value) | Patch::Apply(value, _),
            ..
        } => (*resource, value, stored(*resource, key)),
        _ => return request,
    };
    clock.hear(resource.ty(), value, &stored);
    Arc::new(Request { call, ..(*request).clone() })
}

/// Returns the AlreadyExists error, noting whether the existing object is being deleted.
pub fn already_exists(resource: Resource, name: &str, there: Option<&Object>) -> Status {
    let status = Status::already_exists(resource, name);
    if there.is_some_and(|object| object.meta().is_deleting()) {
        let message = format!("object is being deleted: {}", status.message).into();
        return Status { message, ..status };
    }
    status
}

/// Converts an etcd error to a 500 status.
pub fn store_error(error: etcd::Error) -> Status {
    Status::new(500, Reason::Unknown, error.to_string())
}
