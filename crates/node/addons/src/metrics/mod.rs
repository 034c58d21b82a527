//! metrics-server: scrapes resource usage from every kubelet and serves the metrics API.
//!
//! Models metrics-server 0.9: pkg/scraper, pkg/storage and pkg/api. Departure: scrapes reach the
//! kubelets through the apiserver proxy.

mod options;

use std::sync::Arc;

use self::options::Options;
use super::http::error_page;
use super::{
    Addon, Caches, Enqueuer, HttpReply, ProgramContext, ReconcileContext, RoutingVerdict,
    ServeContext, WorkItem,
};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, ResponseBody, Selection};
use orrery_api::{
    Connect, HttpRequest, HttpResponse, Key, Object, ProxyOptions, Quantity, Reason, Resource,
    Status, Str, Timestamp, Value,
};
use orrery_client::Delta;
use orrery_sim::{Rng, Time, VecMap};
use orrery_telemetry::klog;

pub(crate) const SUPPORT: &str = include_str!("metrics-server.support");
/// Seconds that a container must have run before a single scrape yields a usable rate.
const MIN_CONTAINER_AGE: f64 = 10.0;
/// Group and version of the metrics API.
const GROUP_VERSION: &str = "metrics.k8s.io/v1beta1";

#[derive(Clone, Debug)]
pub(crate) struct MetricsServer {
    options: Options,
    /// The last two scrapes of each node, newest first.
    nodes: VecMap<Str, Vec<Arc<Scrape>>>,
}

/// One scrape of a kubelet.
#[derive(Clone, Default, Debug)]
struct Scrape {
    /// Timestamp in seconds.
    at: f64,
    node: MetricsPoint,
    /// Metrics and start time of each container, by namespace, pod and container name.
    containers: VecMap<(Str, Str, Str), (MetricsPoint, f64)>,
}

/// Cumulative CPU time in seconds, and memory in bytes.
#[derive(Clone, Copy, Default, Debug)]
struct MetricsPoint {
    cpu: f64,
    memory: f64,
}

/// Resource usage: CPU in cores, memory in bytes, and the measurement window in seconds.
struct Usage {
    cpu: f64,
    memory: f64,
    window: f64,
}

impl Scrape {
    /// Parses a kubelet's `/metrics/resource` response.
    fn parse(text: &str) -> Self {
        let mut scrape = Self::default();
        for line in text.lines().filter(|line| !line.starts_with('#')) {
            let (name, labels, rest) = match line.split_once('{') {
                Some((name, rest)) => match rest.split_once('}') {
                    Some((labels, rest)) => (name, labels, rest),
                    None => continue,
                },
                None => match line.split_once(' ') {
                    Some((name, rest)) => (name, "", rest),
                    None => continue,
                },
            };
            let mut numbers =
                rest.split_whitespace().map(|field| field.parse::<f64>().unwrap_or(0.0));
            let value = numbers.next().unwrap_or(0.0);
            let label = |name: &str| {
                let found = labels.split(',').find_map(|pair| pair.strip_prefix(name));
                Str::from(found.unwrap_or_default().trim_matches(['=', '"']))
            };
            let key = (label("namespace"), label("pod"), label("container"));
            let container = || scrape.containers.entry(key).or_default();
            match name {
                "container_cpu_usage_seconds_total" => container().0.cpu = value,
                "container_memory_working_set_bytes" => container().0.memory = value,
                "container_start_time_seconds" => container().1 = value,
                "node_cpu_usage_seconds_total" => {
                    scrape.node.cpu = value;
                    scrape.at = numbers.next().unwrap_or(0.0) / 1000.0;
                }
                "node_memory_working_set_bytes" => scrape.node.memory = value,
                _ => {}
            }
        }
        scrape
    }
}

fn rate((from, before): (f64, MetricsPoint), (to, now): (f64, MetricsPoint)) -> Option<Usage> {
    let window = to - from;
    (window > 0.0).then(|| Usage {
        cpu: ((now.cpu - before.cpu) / window).max(0.0),
        memory: now.memory,
        window,
    })
}

impl Usage {
    fn quantities(&self) -> Value {
        let nanos = (self.cpu * 1e9).round() as u64;
        let kib = (self.memory / 1024.0).round() as u64;
        let amount = |text: String| Quantity::parse(&text).unwrap_or_default().to_string().into();
        Value::map([("cpu", amount(format!("{nanos}n"))), ("memory", amount(format!("{kib}Ki")))])
    }
}

impl MetricsServer {
    /// Creates the program for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self { options: Options::read(ctx.flags()), nodes: VecMap::new() }
    }

    /// Returns the NodeMetrics of a node; `None` until it has been scraped twice.
    fn node(&self, node: &Object) -> Option<Value> {
        let [last, before] = &self.nodes.get(node.name())?[..] else { return None };
        let usage = rate((before.at, before.node), (last.at, last.node))?;
        let mut value = metrics_header("NodeMetrics", node, last.at, usage.window);
        *value.entry("usage") = usage.quantities();
        Some(value)
    }

    /// Returns the PodMetrics of a pod; `None` while one of its containers is too new to measure.
    fn pod(&self, pod: &Object) -> Option<Value> {
        let of_pod = |scrape: &Scrape| -> Vec<(Str, MetricsPoint, f64)> {
            let all = scrape.containers.iter();
            let matching = all.filter(|((namespace, name, _), _)| {
                namespace == pod.namespace() && name == pod.name()
            });
            matching
                .map(|((.., container), (point, since))| (container.clone(), *point, *since))
                .collect()
        };
        let scrapes = self
            .nodes
            .values()
            .find(|scrapes| scrapes.first().is_some_and(|it| !of_pod(it).is_empty()))?;
        let last = scrapes.first()?;
        let before = scrapes.get(1).map(|scrape| (scrape.at, of_pod(scrape)));
        let mut containers = Vec::new();
        let mut window = f64::MAX;
        for (name, point, since) in of_pod(last) {
            let previous = before.as_ref().and_then(|(at, all)| {
                let (_, point, then) = all.iter().find(|(previous, ..)| *previous == name)?;
                (*then == since).then_some((*at, *point))
            });
            // Without an earlier sample, the rate is measured from the container's start.
            let from = previous
                .or((last.at - since >= MIN_CONTAINER_AGE)
                    .then_some((since, MetricsPoint::default())))?;
            let usage = rate(from, (last.at, point))?;
            window = window.min(usage.window);
            containers.push(Value::map([("name", name.into()), ("usage", usage.quantities())]));
        }
        let mut value = metrics_header("PodMetrics", pod, last.at, window);
        *value.entry("containers") = containers.into();
        Some(value)
    }

    fn find(
        &self,
        segments: &[&str],
        selector: &Selector,
        caches: &Caches,
    ) -> Result<Value, Status> {
        let pods = |namespace: &str| -> Vec<Value> {
            let all = caches.all(Resource::PODS).iter();
            let selected = all.filter(|pod| namespace.is_empty() || pod.namespace() == namespace);
            let selected = selected.filter(|pod| selector.matches(&pod.meta().labels));
            selected.filter_map(|pod| self.pod(pod)).collect()
        };
        let absent = |text: String| Status::new(404, Reason::NotFound, text);
        let missing = |kind: &str, name: &str| absent(format!("{kind} \"{name}\" not found"));
        match segments {
            [] => Ok(resources()),
            ["nodes"] => {
                let all = caches.all(Resource::NODES).iter();
                let selected = all.filter(|node| selector.matches(&node.meta().labels));
                Ok(list("NodeMetricsList", selected.filter_map(|node| self.node(node)).collect()))
            }
            ["nodes", name] => {
                let node = caches.get(Resource::NODES, &Key::new("", name));
                let node = node.ok_or_else(|| missing("node", name))?;
                self.node(node).ok_or_else(|| missing("nodemetrics.metrics.k8s.io", name))
            }
            ["pods"] => Ok(list("PodMetricsList", pods(""))),
            ["namespaces", namespace, "pods"] => Ok(list("PodMetricsList", pods(namespace))),
            ["namespaces", namespace, "pods", name] => {
                let pod = caches.get(Resource::PODS, &Key::new(namespace, name));
                let pod = pod.ok_or_else(|| missing("pods", name))?;
                let name = format!("{namespace}/{name}");
                self.pod(pod).ok_or_else(|| missing("podmetrics.metrics.k8s.io", &name))
            }
            _ => Err(absent("the server could not find the requested resource".to_owned())),
        }
    }
}

/// Returns the fields common to NodeMetrics and PodMetrics: type, metadata, timestamp and window.
fn metrics_header(kind: &str, object: &Object, at: f64, window: f64) -> Value {
    let time = Timestamp::at(Time::from_micros((at * 1e6) as u64)).to_string();
    let labels =
        object.meta().labels.iter().map(|(key, value)| (key.clone(), value.clone().into()));
    let mut meta = Value::map([
        ("creationTimestamp", time.clone().into()),
        ("labels", labels.collect::<orrery_api::Fields>().into()),
        ("name", object.name().into()),
    ]);
    if !object.namespace().is_empty() {
        *meta.entry("namespace") = object.namespace().into();
    }
    Value::map([
        ("apiVersion", GROUP_VERSION.into()),
        ("kind", kind.into()),
        ("metadata", meta),
        ("timestamp", time.into()),
        ("window", format!("{}s", (window * 1000.0).round() / 1000.0).into()),
    ])
}

fn list(kind: &str, items: Vec<Value>) -> Value {
    Value::map([
        ("apiVersion", GROUP_VERSION.into()),
        ("items", items.into()),
        ("kind", kind.into()),
        ("metadata", Value::map::<&str, 0>([])),
    ])
}

/// Converts the metrics of a node, a pod or a list to a Table. Models pkg/api/table.go.
fn table(found: &Value) -> Value {
    let is_list = found.at("kind").text().ends_with("List");
    let items = if is_list { found.at("items").items() } else { std::slice::from_ref(found) };
    let row = |item: &Value| {
        let sum = |name: &str| {
            let parts = item.at("containers").items().iter().chain([item]);
            let quantities = parts.filter_map(|it| Quantity::parse(it.at("usage").at(name).text()));
            Value::from(quantities.reduce(Quantity::plus).unwrap_or_default().to_string())
        };
        let name = item.at("metadata").at("name").clone();
        let cells = vec![name, sum("cpu"), sum("memory"), item.at("window").clone()];
        Value::map([("cells", cells.into()), ("object", item.clone())])
    };
    let column = |name: &str| {
        let format = if name == "Name" { "name" } else { "" };
        Value::map([("format", format.into()), ("name", name.into()), ("type", "string".into())])
    };
    let columns = ["Name", "cpu", "memory", "Window"].into_iter().map(column);
    Value::map([
        ("apiVersion", "meta.k8s.io/v1".into()),
        ("columnDefinitions", columns.collect()),
        ("kind", "Table".into()),
        ("rows", items.iter().map(row).collect()),
    ])
}

/// Returns the discovery document of the metrics API.
fn resources() -> Value {
    let resource = |name: &str, kind: &str, is_namespaced: bool| {
        Value::map([
            ("kind", kind.into()),
            ("name", name.into()),
            ("namespaced", is_namespaced.into()),
            ("singularName", "".into()),
            ("verbs", vec!["get".into(), "list".into()].into()),
        ])
    };
    let all = vec![resource("nodes", "NodeMetrics", false), resource("pods", "PodMetrics", true)];
    Value::map([
        ("apiVersion", "v1".into()),
        ("groupVersion", GROUP_VERSION.into()),
        ("kind", "APIResourceList".into()),
        ("resources", all.into()),
    ])
}

impl Addon for MetricsServer {
    fn source(&self) -> Str {
        Str::new_static("metrics-server")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES), Selection::all(Resource::PODS)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        if object.resource() == Resource::NODES && (delta.before.is_none() || delta.after.is_none())
        {
            tasks.add(Resource::NODES, object.key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(Resource::NODES, caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(node) = work.caches.get(*resource, key) else {
            self.nodes.remove(key.name());
            return;
        };
        work.requeue_after(self.options.resolution);
        if !self.options.nodes.matches(&node.meta().labels) {
            self.nodes.remove(key.name());
            return;
        }
        if let Some(error) = self.options.connection_error(node) {
            let text = format!(
                "\"Failed to scrape node\" err={} node=\"{key}\"",
                orrery_api::quote(&error)
            );
            return work.log.push(klog::line('E', work.now, 1, "scraper.go:149", &text));
        }
        let request = Arc::new(HttpRequest::get("/metrics/resource"));
        let options = ProxyOptions { port: Str::default(), from: Str::default(), request };
        let how = Arc::new(Connect::Proxy(options));
        work.request(Call::Connect { resource: Resource::NODES, key: key.clone(), how });
    }

    fn on_response(&mut self, (_, key): &WorkItem, response: &ResponseBody) {
        let ResponseBody::Http(scrape) = response else { return };
        let scrapes = self.nodes.entry(key.name().into()).or_default();
        scrapes.insert(0, Arc::new(Scrape::parse(&scrape.body)));
        scrapes.truncate(2);
    }

    fn startup_error(&self) -> Option<(String, i32)> {
        self.options.error.clone()
    }

    fn is_never_ready(&self) -> bool {
        self.options.verifies_kubelets
    }

    fn serves_port(&self, port: u16, _: &Caches) -> bool {
        port == self.options.port
    }

    fn serve(&mut self, request: &HttpRequest, ctx: &mut ServeContext<'_>) -> HttpReply {
        let segments = request.segments();
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let ["apis", "metrics.k8s.io", "v1beta1", rest @ ..] = &segments[..] else {
            return match segments[..] {
                ["readyz"] if self.is_never_ready() => {
                    error_page(500, RoutingVerdict::ServedLocally)
                }
                ["livez" | "readyz" | "healthz"] => HttpReply::Respond(
                    HttpResponse::new(200, "text/plain", "ok"),
                    RoutingVerdict::ServedLocally,
                ),
                _ => error_page(404, RoutingVerdict::ServedLocally),
            };
        };
        let parameters = request.parameters();
        let selector = parameters.iter().find(|(name, _)| name == "labelSelector");
        let selector =
            selector.and_then(|(_, text)| Selector::parse(text).ok()).unwrap_or_default();
        let wants_table = !rest.is_empty() && request.header("accept").contains("as=Table");
        let (code, body) = match self.find(rest, &selector, ctx.caches) {
            Ok(value) if wants_table => (200, table(&value).to_json()),
            Ok(value) => (200, value.to_json()),
            Err(status) => (status.code, status.to_value().to_json()),
        };
        HttpReply::Respond(
            HttpResponse::new(code, "application/json", body),
            RoutingVerdict::ServedLocally,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_kubelet_resource_metrics() {
        let of = "{container=\"c\",namespace=\"default\",pod=\"meter\"}";
        let scrape = Scrape::parse(&format!(
            "# TYPE container_start_time_seconds gauge\ncontainer_start_time_seconds{of} 1.798e+09\n\
             container_cpu_usage_seconds_total{of} 2.5 1798000010000\n\
             node_cpu_usage_seconds_total 40 1798000010000\n"
        ));
        let key = ("default".into(), "meter".into(), "c".into());
        let (used, since) = scrape.containers[&key];
        assert_eq!((used.cpu, since, scrape.at), (2.5, 1_798_000_000.0, 1_798_000_010.0));
    }
}
