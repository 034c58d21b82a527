//! Audit logging: one line per request that the audit policy selects.
//!
//! Models apiserver/pkg/audit with the log backend. Departure: only the ResponseComplete stage is
//! logged, and the log holds only the last [`LINES_MAX`] lines of the running process.

use super::{Apiserver, authorization};
use orrery_api::rpc::{Access, Call, Patch, Payload, Request, ResponseBody, Subject};
use orrery_api::{MicroTime, Str, Value};
use orrery_sim::{Log, Time};

const LINES_MAX: u64 = 2000;

impl Apiserver {
    /// Returns the audit log lines.
    pub fn audit_log(&self) -> &Log<Str> {
        &self.audit_lines
    }

    /// Logs a completed request at the level of the first matching policy rule.
    pub(super) fn audit(
        &mut self,
        request: &Request,
        code: u16,
        response: Option<&ResponseBody>,
        now: Time,
    ) {
        let rules = self.settings.options.audit.at("rules").items();
        if rules.is_empty() {
            return;
        }
        let (subject, access) =
            (authorization::subject(request), authorization::access(&request.call));
        let rule = rules.iter().find(|rule| rule_matches(rule, &subject, &access));
        let Some(level) = rule.map(|rule| rule.at("level").text()).filter(|it| *it != "None")
        else {
            return;
        };
        let groups = subject.groups.iter().map(|group| Value::Str(group.clone())).collect();
        let mut event = Value::map([
            ("apiVersion", "audit.k8s.io/v1".into()),
            ("kind", "Event".into()),
            ("level", level.into()),
            ("responseStatus", Value::map([("code", i64::from(code).into())])),
            ("stage", "ResponseComplete".into()),
            ("stageTimestamp", MicroTime::at(now).to_string().into()),
            ("user", Value::map([("groups", groups), ("username", subject.user.into())])),
            ("userAgent", request.agent.clone().into()),
            ("verb", access.verb.into()),
        ]);
        let Access { group, name, namespace, resource, subresource, path, .. } = access;
        let object_ref = [
            ("apiGroup", group),
            ("name", name),
            ("namespace", namespace),
            ("resource", resource),
            ("subresource", subresource),
        ];
        for (field, text) in object_ref.into_iter().filter(|(_, text)| !text.is_empty()) {
            *event.entry_path(&["objectRef", field]) = text.into();
        }
        if !path.is_empty() {
            *event.entry("requestURI") = path.into();
        }
        if let Some(body) = level.starts_with("Request").then(|| body(&request.call)).flatten() {
            *event.entry("requestObject") = body;
        }
        if let (Some(ResponseBody::Object(object)), "RequestResponse") = (response, level) {
            *event.entry("responseObject") = object.to_value();
        }
        let number = self.audit_lines.push((event.to_json() + "\n").into());
        self.audit_lines.cut_front((number + 1).saturating_sub(LINES_MAX));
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

/// Returns whether a policy rule matches a request. Models policy/checker.go ruleMatches.
fn rule_matches(rule: &Value, subject: &Subject, access: &Access) -> bool {
    let allows = |list: &Value, text: &str| {
        let is_match = |it: &Value| {
            it.text().strip_suffix('*').map_or(it.text() == text, |prefix| text.starts_with(prefix))
        };
        list.is_empty() || list.items().iter().any(is_match)
    };
    let matches_user_and_verb = allows(rule.at("users"), &subject.user)
        && subject.groups.iter().any(|group| allows(rule.at("userGroups"), group))
        && allows(rule.at("verbs"), &access.verb);
    let (groups, namespaces) = (rule.at("resources"), rule.at("namespaces"));
    if groups.is_empty() && namespaces.is_empty() {
        return matches_user_and_verb && allows(rule.at("nonResourceURLs"), &access.path);
    }
    let resource_path = format!("{}/{}", access.resource, access.subresource);
    let matches_group = |group: &Value| {
        group.at("group").text() == access.group
            && allows(group.at("resources"), resource_path.trim_end_matches('/'))
            && allows(group.at("resourceNames"), &access.name)
    };
    matches_user_and_verb
        && access.path.is_empty()
        && allows(namespaces, &access.namespace)
        && (groups.is_empty() || groups.items().iter().any(matches_group))
}
