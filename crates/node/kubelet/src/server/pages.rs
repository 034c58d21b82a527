//! The kubelet's pages about the node as a whole.
//!
//! Models the handlers of pkg/kubelet/server/server.go.

use super::{TEXT_PLAIN, configz};
use crate::Kubelet;
use orrery_api::{HttpRequest, HttpResponse, Object, Value};
use orrery_images::MACHINE;
use orrery_sim::Time;

const JSON: &str = "application/json";
/// The first segments of the paths that only a real kubelet serves.
const UNSIMULATED: &str =
    "checkpoint containerLogs debug flagz logs metrics run runningpods stats statusz";

impl Kubelet {
    pub(super) fn node_page(&mut self, request: &HttpRequest, now: Time) -> HttpResponse {
        let path = request.path.as_str();
        let first = path.split('/').nth(1).unwrap_or_default();
        match path {
            "/metrics/resource" => self.resource_page(now).into(),
            "/metrics/cadvisor" => self.cadvisor_page(now).into(),
            "/stats/summary" => HttpResponse::new(200, JSON, self.summary(now).to_json_pretty()),
            "/configz" => HttpResponse::new(200, JSON, configz::page(self.settings()).to_json()),
            "/pods" | "/pods/" => HttpResponse::new(200, JSON, self.pod_list().to_json() + "\n"),
            "/logs/" if request.query.is_empty() => self.log_index(now),
            _ if path.ends_with("healthz") => HttpResponse::new(200, TEXT_PLAIN, "ok"),
            _ if UNSIMULATED.split(' ').any(|it| it == first) => HttpResponse::new(
                501,
                TEXT_PLAIN,
                format!("the kubelet's {path} is not simulated\n"),
            )
            .declined(),
            _ => HttpResponse::new(404, TEXT_PLAIN, "404 page not found\n"),
        }
    }

    /// Returns the pods that the kubelet knows, with the statuses that it last generated.
    fn pod_list(&self) -> Value {
        let pods = self.workers.values().filter(|worker| !worker.is_removed).map(|worker| {
            let status = worker.status_tracker.status().clone();
            let mut pod =
                Object::from(worker.pod.with(|pod| pod.status = status.into())).to_value();
            pod.make_map().retain(|name, _| !matches!(name, "apiVersion" | "kind"));
            pod
        });
        Value::map([
            ("apiVersion", "v1".into()),
            ("items", pods.collect()),
            ("kind", "PodList".into()),
            ("metadata", Value::map::<&str, 0>([])),
        ])
    }

    /// Lists `/var/log` as Go's file server does.
    fn log_index(&mut self, now: Time) -> HttpResponse {
        let disks = &mut self.host.runtime.disks;
        disks.open_machine(now);
        let entries = disks.get(MACHINE).into_iter().flat_map(|disk| disk.list("var/log"));
        let links = entries.map(|(name, entry)| {
            let name = format!("{name}{}", if entry.is_dir() { "/" } else { "" });
            let name = name.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&#34;");
            format!("<a href=\"{name}\">{name}</a>\n")
        });
        let body = format!(
            "<!doctype html>\n<meta name=\"viewport\" content=\"width=device-width\">\n<pre>\n{}</pre>\n",
            links.collect::<String>()
        );
        HttpResponse::new(200, "text/html; charset=utf-8", body)
    }
}
