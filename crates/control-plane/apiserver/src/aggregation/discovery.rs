//! Discovery for aggregated APIs, fetched when an APIService becomes available.
//!
//! Models kube-aggregator's handler_discovery.go. Departures: a stale API is listed without its
//! former resources, and every resource has the verbs `get` and `list`, the only ones that
//! [`super::typed_calls`] proxies.

use std::sync::Arc;

use super::{PROXY_USER, proxy_call};
use crate::inflight::{JobState, RequestJob};
use crate::{Apiserver, Out, custom};
use orrery_api::rpc::{Request, ResponseBody};
use orrery_api::{HttpRequest, Key, List, Object, Resource, Served, Str, Value};
use orrery_manifest as manifest;

/// Maximum number of resources recorded per API.
const RESOURCES_MAX: usize = 64;
/// Maximum length of a resource or kind name.
const NAME_MAX: usize = 63;

/// The discovered resources of each APIService whose server has responded.
#[derive(Clone, Debug, Default)]
pub(crate) struct AggregatedApis(Vec<(Key, List<Served>)>);

impl AggregatedApis {
    /// Returns the APIService that serves a resource.
    pub(super) fn api_of(&self, resource: Resource) -> Option<&Key> {
        let has_resource =
            |all: &List<Served>| all.iter().any(|served| served.resource == resource);
        self.0.iter().find(|(_, all)| has_resource(all)).map(|(api, _)| api)
    }

    fn is_discovered(&self, api: &Key) -> bool {
        self.0.iter().any(|(other, _)| other == api)
    }

    /// Records a server's discovery response.
    pub(crate) fn record_discovery(&mut self, api: &Key, response: &ResponseBody) {
        let (ResponseBody::Http(http), Some((version, group))) =
            (response, api.name().split_once('.'))
        else {
            return;
        };
        let (200, Ok(document)) = (http.code, manifest::parse_json(&http.body)) else { return };
        let all = document.at("resources").items().iter().take(RESOURCES_MAX);
        self.0.retain(|(other, _)| other != api);
        self.0.push((api.clone(), all.filter_map(|it| served((group, version), it)).collect()));
    }
}

/// Parses an APIResourceList entry; returns `None` for subresources and invalid names.
fn served(api: (&str, &str), entry: &Value) -> Option<Served> {
    let name = |field: &str| {
        let is_name = |name: &&str| name.bytes().all(|byte| byte.is_ascii_alphanumeric());
        Some(entry.at(field).text()).filter(|it| (1..=NAME_MAX).contains(&it.len())).filter(is_name)
    };
    let kind = name("kind")?;
    let namespaced = entry.at("namespaced").as_bool() == Some(true);
    Some(Served {
        resource: Resource::aggregated(api, (kind, name("name")?), namespaced),
        singular: kind.to_ascii_lowercase().into(),
        short_names: List::default(),
        categories: List::default(),
        subresources: List::default(),
        list_kind: format!("{kind}List").into(),
    })
}

/// Returns whether an APIService references a Service.
fn is_remote(api: &Object) -> bool {
    !api.part("spec").at("service").is_null()
}

/// Returns whether an APIService is remote and has the condition `Available`.
pub(super) fn is_available(api: &Object) -> bool {
    let is_available_condition =
        |it: &Value| it.at("type").text() == "Available" && it.at("status").text() == "True";
    is_remote(api) && api.part("status").at("conditions").items().iter().any(is_available_condition)
}

fn group_version(api: &Object) -> String {
    let spec = api.part("spec");
    format!("{}/{}", spec.at("group").text(), spec.at("version").text())
}

impl Apiserver {
    /// Returns the custom and aggregated resources.
    pub(crate) fn served(&self) -> List<Served> {
        let aggregated = self.aggregated.0.iter().flat_map(|(_, all)| all.iter());
        custom::served(&self.cache).iter().chain(aggregated).cloned().collect()
    }

    /// Returns the aggregated group versions that have no discovery result.
    pub(crate) fn stale_group_versions(&self) -> List<Str> {
        let all = self.cache.collection(Resource::APISERVICES).into_iter().flat_map(|it| it.iter());
        let is_stale = |api: &&Object| is_remote(api) && !self.aggregated.is_discovered(&api.key());
        all.filter(is_stale).map(|api| group_version(api).into()).collect()
    }

    /// Fetches discovery from newly available servers and drops the results of unavailable ones.
    pub(crate) fn discover_aggregated(&mut self, out: &mut Out) {
        let all = self.cache.collection(Resource::APISERVICES).cloned().unwrap_or_default();
        self.aggregated.0.retain(|(api, _)| all.get(api).is_some_and(is_available));
        for api in all.iter().filter(|api| is_available(api)) {
            let key = api.key();
            let path = format!("/apis/{}", group_version(api));
            let is_discovered = self.aggregated.is_discovered(&key);
            if let Some(call) = proxy_call(api, &HttpRequest::get(&path)).filter(|_| !is_discovered)
            {
                let request =
                    Request::new(Str::new_static(PROXY_USER), "kube-apiserver".into(), call);
                let mut job = RequestJob::new(None, Arc::new(request), out.now());
                job.state = JobState::Discovering(key);
                self.connect(job, out);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::HttpResponse;

    #[test]
    fn discovery_skips_subresources_and_invalid_names() {
        let mut apis = AggregatedApis::default();
        let api = Key::new("", "v1.example.com");
        let mut discover = |body: &str| {
            apis.record_discovery(
                &api,
                &ResponseBody::Http(HttpResponse::new(200, "", body).into()),
            );
            apis.0[0].1.iter().map(|it| it.resource.qualified()).collect::<Vec<_>>()
        };
        let lines = r#"{"resources": [{"name": "tabs", "kind": "Tab"}, {"name": "a\"", "kind": "A"},
            {"name": "tabs/status", "kind": "Tab"}, {"name": "nameless"}, 7]}"#;
        assert_eq!(discover(lines), ["tabs.example.com"]);
        assert_eq!(discover(lines), ["tabs.example.com"]);
        assert!(discover("{}").is_empty());
        let other = Key::new("", "v2.example.com");
        apis.record_discovery(
            &other,
            &ResponseBody::Http(HttpResponse::new(200, "", "<html>").into()),
        );
        assert!(apis.is_discovered(&api) && !apis.is_discovered(&other));
    }
}
