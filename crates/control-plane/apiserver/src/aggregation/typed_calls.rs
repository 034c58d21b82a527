//! Get and list on aggregated APIs, for clients that send typed calls instead of HTTP.
//!
//! The call is encoded as HTTP for the aggregated server, and the response is decoded.

use super::proxy_call;
use crate::http::not_allowed;
use crate::inflight::{JobState, RequestJob};
use crate::read::resource_not_found;
use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, Column, Part, Request, ResponseBody, Row, Table};
use orrery_api::{HttpRequest, ListMeta, Object, Resource, Status, Str, Value};
use orrery_manifest as manifest;

/// The `Accept` header that requests a table.
const ACCEPT_TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

impl Apiserver {
    /// Returns whether an aggregated server serves `resource`.
    pub(crate) fn is_aggregated(&self, resource: Resource) -> bool {
        self.aggregated.api_of(resource).is_some()
    }

    /// Proxies a call to the aggregated server of its resource.
    pub(crate) fn proxy_to_aggregated(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        let api = self.aggregated.api_of(job.call.resource());
        let api = api.and_then(|api| self.cache.get(Resource::APISERVICES, api));
        let Some(http) = as_http(&job.request) else {
            return self.finish(job, Err(not_allowed()), out);
        };
        let Some(call) = api.and_then(|api| proxy_call(api, &http)) else {
            return self.finish(job, Err(resource_not_found()), out);
        };
        (job.call, job.state) = (call, JobState::Proxying);
        self.connect(job, out);
    }

    /// Decodes the response to a proxied call, or records a discovery response. Other responses
    /// pass through.
    pub(crate) fn on_aggregated_response(
        &mut self,
        job: &RequestJob,
        response: ResponseBody,
    ) -> Result<ResponseBody, Status> {
        match (&job.state, &response) {
            (JobState::Discovering(api), _) => self.aggregated.record_discovery(api, &response),
            (JobState::Proxying, ResponseBody::Http(http)) => {
                let value = manifest::parse_json(&http.body).unwrap_or_default();
                return match http.code {
                    200 => Ok(decode_response(&job.request.call, &value)),
                    code => Err(Status::read(code, &value)),
                };
            }
            _ => {}
        }
        Ok(response)
    }
}

/// Encodes a get or list as HTTP; returns `None` for other calls.
fn as_http(request: &Request) -> Option<HttpRequest> {
    let call = &request.call;
    let rest = match call {
        Call::Get { key, part: Part::Main, .. } => format!("/{}?", key.name()),
        Call::List(selection) => format!("?labelSelector={}&", selection.labels),
        _ => return None,
    };
    let path = call.resource().path(call.namespace());
    let mut http = HttpRequest::get(&format!("{path}{rest}includeObject=Object"));
    http.headers.extend(request.as_table.then(|| ("accept".into(), ACCEPT_TABLE.into())));
    Some(http)
}

/// Decodes the response document of a get or list.
fn decode_response(call: &Call, value: &Value) -> ResponseBody {
    let resource = call.resource();
    let object = |value: &Value| Object::load(resource, value);
    let is_selected = |object: &Object| match call {
        Call::List(selection) => selection.fields.matches(object),
        _ => true,
    };
    if value.at("kind").text() == "Table" {
        let column = |it: &Value| Column { name: it.at("name").text().into(), priority: 0 };
        let columns: Vec<Column> =
            value.at("columnDefinitions").items().iter().map(column).collect();
        let row = |row: &Value| {
            let cell =
                |at: usize| Str::from(row.at("cells").items().get(at).map_or("", Value::text));
            Row { cells: (0..columns.len()).map(cell).collect(), object: object(row.at("object")) }
        };
        let rows = value.at("rows").items().iter().map(row);
        let rows = rows.filter(|row| is_selected(&row.object)).collect();
        let table = Table { resource, columns: columns.into(), rows, meta: ListMeta::default() };
        return ResponseBody::Table(table.into());
    }
    match call {
        Call::List(_) => {
            let objects =
                value.at("items").items().iter().map(object).filter(is_selected).collect();
            ResponseBody::List(resource, objects, ListMeta::default())
        }
        _ => ResponseBody::Object(object(value)),
    }
}
