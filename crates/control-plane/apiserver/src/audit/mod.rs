//! Audit logging: events for the requests that the audit policy selects.
//!
//! Models apiserver/pkg/audit with the log backend. Departures: a request's events are written when
//! it is answered, the end of a watch is not logged, and the log holds only the last
//! [`LINES_MAX`] lines of the running process.

mod policy;

use super::inflight::RequestJob;
use super::{Apiserver, authentication, authorization};
use orrery_api::rpc::{Access, Call, Patch, Payload, ResponseBody, Review};
use orrery_api::{MicroTime, Object, Status, Str, Uid, Value};
use orrery_sim::{Log, Time};

const LINES_MAX: u64 = 2000;

/// The status code of a request and its result, which a watch does not have yet.
type Outcome<'a> = (u16, Option<&'a Result<ResponseBody, Status>>);

/// The fields of an event, in the order in which they are written.
type Event = Vec<(&'static str, Value)>;

impl Apiserver {
    /// Returns the audit log lines.
    pub fn audit_log(&self) -> &Log<Str> {
        &self.audit_lines
    }

    /// Logs the stages of an answered request, as the first matching policy rule says.
    pub(super) fn audit(&mut self, job: &RequestJob, outcome: Outcome<'_>, now: Time) {
        let options = self.settings.options.clone();
        if options.audit.at("rules").is_empty() {
            return;
        }
        let user = authentication::caller(&self.cache, &job.received, now);
        let access = authorization::access(&job.request.call);
        let Some(rule) = policy::Rule::find(&options.audit, &user, &access) else { return };
        let mut rng = self.rng.nth("audit", now.as_micros() ^ self.audit_lines.end());
        let id = Uid::random(rng.next_u64(), rng.next_u64()).to_string();
        let last = if outcome.1.is_some() { "ResponseComplete" } else { "ResponseStarted" };
        for (stage, outcome) in [("RequestReceived", None), (last, Some(outcome))] {
            if rule.omits(stage) {
                continue;
            }
            let mut event: Event = vec![
                ("kind", "Event".into()),
                ("apiVersion", "audit.k8s.io/v1".into()),
                ("level", rule.level().into()),
                ("auditID", id.as_str().into()),
                ("stage", stage.into()),
                ("requestURI", orrery_api::uri::of(&job.received.call).into()),
                ("verb", access.verb.clone().into()),
                ("user", user.clone()),
            ];
            event.extend(self.details(job, &access, rule, outcome, now));
            let fields = event.iter().filter(|(_, value)| !value.is_null());
            let fields = fields.map(|(name, value)| format!("\"{name}\":{}", value.to_json()));
            let line = format!("{{{}}}\n", fields.collect::<Vec<_>>().join(","));
            let number = self.audit_lines.push(line.into());
            self.audit_lines.cut_front((number + 1).saturating_sub(LINES_MAX));
        }
    }

    /// Returns the fields after `user`. Without an outcome, the request has only just arrived.
    fn details(
        &self,
        job: &RequestJob,
        access: &Access,
        rule: policy::Rule<'_>,
        outcome: Option<Outcome<'_>>,
        now: Time,
    ) -> Event {
        let request = &job.request;
        let review = |review: Review| authorization::review(&self.cache, &review, now);
        let subject = authorization::subject(request);
        let decision = review(Review::Access(subject.clone(), access.clone()));
        let is_allowed = decision.at("allowed").as_bool() == Some(true);
        let has_switched = request.acts_as.as_ref().is_some_and(|it| it.user == request.user);
        let sent = outcome.filter(|_| is_allowed).and_then(|_| body(&request.call));
        let result = outcome.and_then(|(_, result)| result).filter(|_| rule.logs_response());
        let annotations = Value::map([
            ("authorization.k8s.io/decision", if is_allowed { "allow" } else { "forbid" }.into()),
            ("authorization.k8s.io/reason", decision.at("reason").text().into()),
        ]);
        let time = |time: Time| Some(MicroTime::at(time).to_string().into());
        let fields = [
            (
                "impersonatedUser",
                outcome.filter(|_| has_switched).map(|_| review(Review::Who(subject))),
            ),
            ("sourceIPs", Some(vec![self.source_ip(job).into()].into())),
            ("userAgent", Some(request.agent.clone().into())),
            ("objectRef", object_ref(access, &request.call, sent.as_ref())),
            ("responseStatus", outcome.map(response_status)),
            ("requestObject", sent.filter(|_| rule.logs_request()).map(|it| rule.trimmed(it))),
            ("responseObject", result.and_then(response_object).map(|it| rule.trimmed(it))),
            ("requestReceivedTimestamp", time(job.received_at)),
            ("stageTimestamp", time(if outcome.is_some() { now } else { job.received_at })),
            ("annotations", outcome.filter(|(code, _)| *code != 401).map(|_| annotations)),
        ];
        fields.map(|(name, value)| (name, value.unwrap_or_default())).into()
    }

    fn source_ip(&self, job: &RequestJob) -> Str {
        let Some((client, _)) = job.client else { return Str::new_static("::1") };
        let node = self.settings.nodes.iter().find(|(_, kubelet)| kubelet.host == client.host);
        node.map_or(&self.settings.options.outside_ip, |(ip, _)| ip).clone()
    }
}

/// Returns the reference to the object of a request, completed from the body that was `sent`.
/// Models audit.LogRequestObject.
fn object_ref(access: &Access, call: &Call, sent: Option<&Value>) -> Option<Value> {
    if !access.path.is_empty() {
        return None;
    }
    let sent = sent.filter(|_| !matches!(call, Call::Patch { .. }));
    let meta = |field: &str| sent.map_or("", |it| it.at_path(&["metadata", field]).text());
    let fields = [
        ("apiGroup", access.group.as_str()),
        ("apiVersion", call.resource().info().version),
        ("name", if access.name.is_empty() { meta("name") } else { &access.name }),
        ("namespace", &access.namespace),
        ("resource", &access.resource),
        ("resourceVersion", meta("resourceVersion")),
        ("subresource", &access.subresource),
        ("uid", meta("uid")),
    ];
    let mut reference = Value::Null;
    for (field, text) in fields.into_iter().filter(|(_, text)| !text.is_empty()) {
        *reference.entry(field) = text.into();
    }
    Some(reference)
}

fn response_status((code, result): Outcome<'_>) -> Value {
    let mut status =
        Value::map([("code", i64::from(code).into()), ("metadata", Value::map::<&str, 0>([]))]);
    if let Some(Err(error)) = result {
        *status.entry("message") = error.message.clone().into();
        *status.entry("reason") = error.reason.as_str().into();
        *status.entry("status") = "Failure".into();
    }
    status
}

fn response_object(result: &Result<ResponseBody, Status>) -> Option<Value> {
    match result {
        Ok(ResponseBody::Object(object)) => Some(object.to_value()),
        Ok(ResponseBody::List(_, objects, _)) => {
            Some(Value::map([("items", objects.iter().map(Object::to_value).collect())]))
        }
        Ok(_) => None,
        Err(error) => Some(response_status((error.code, Some(result)))),
    }
}

fn body(call: &Call) -> Option<Value> {
    match call {
        Call::Create { body, .. } | Call::Update { body, .. } => Some(match body {
            Payload::Object(object) => object.to_value(),
            Payload::Text(value) => value.clone(),
        }),
        Call::Patch {
            patch: Patch::Merge(it) | Patch::Strategic(it) | Patch::Json(it) | Patch::Apply(it, _),
            ..
        } => Some(it.clone()),
        _ => None,
    }
}
