//! metrics-server: scrapes resource usage from every kubelet and serves the metrics API.
//!
//! Models metrics-server 0.9: pkg/scraper, pkg/storage and pkg/api. Departure: scrapes reach the
//! kubelets through the apiserver proxy.

use std::sync::Arc;

use super::http::error_page;
use super::{Caches, Place, Program, Reply, Subject, Tasks, Verdict, Work};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Answer, Call, Selection};
use orrery_api::{
    Connect, HttpRequest, HttpResponse, Key, Object, ProxyOptions, Quantity, Reason, Resource,
    Status, Str, Timestamp, Value,
};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time, VecMap};

/// Default scrape interval (`--metric-resolution`).
const RESOLUTION: Duration = Duration::from_secs(60);
/// Seconds that a container must have run before a single scrape yields a usable rate.
const YOUNG: f64 = 10.0;
/// Group and version of the metrics API.
const GROUP: &str = "metrics.k8s.io/v1beta1";

#[derive(Clone, Debug)]
pub struct MetricsServer {
    resolution: Duration,
    /// The last two scrapes of each node, newest first.
    nodes: VecMap<Str, Vec<Arc<Page>>>,
}

/// One scrape of a kubelet.
#[derive(Clone, Default, Debug)]
struct Page {
    /// Timestamp in seconds.
    at: f64,
    node: Point,
    /// Metrics and start time of each container, by namespace, pod and container name.
    containers: VecMap<(Str, Str, Str), (Point, f64)>,
}

/// Cumulative CPU time in seconds, and memory in bytes.
#[derive(Clone, Copy, Default, Debug)]
struct Point {
    cpu: f64,
    memory: f64,
}

/// Resource usage: CPU in cores, memory in bytes, and the measurement window in seconds.
struct Usage {
    cpu: f64,
    memory: f64,
    window: f64,
}

impl Page {
    /// Parses a kubelet's `/metrics/resource` response.
    fn read(text: &str) -> Self {
        let mut page = Self::default();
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
                rest.split_whitespace().map(|word| word.parse::<f64>().unwrap_or(0.0));
            let value = numbers.next().unwrap_or(0.0);
            let label = |name: &str| {
                let found = labels.split(',').find_map(|pair| pair.strip_prefix(name));
                Str::from(found.unwrap_or_default().trim_matches(['=', '"']))
            };
            let key = (label("namespace"), label("pod"), label("container"));
            let container = || page.containers.entry(key).or_default();
            match name {
                "container_cpu_usage_seconds_total" => container().0.cpu = value,
                "container_memory_working_set_bytes" => container().0.memory = value,
                "container_start_time_seconds" => container().1 = value,
                "node_cpu_usage_seconds_total" => {
                    page.node.cpu = value;
                    page.at = numbers.next().unwrap_or(0.0) / 1000.0;
                }
                "node_memory_working_set_bytes" => page.node.memory = value,
                _ => {}
            }
        }
        page
    }
}

fn rate((from, before): (f64, Point), (to, now): (f64, Point)) -> Option<Usage> {
    let window = to - from;
    (window > 0.0).then(|| Usage {
        cpu: ((now.cpu - before.cpu) / window).max(0.0),
        memory: now.memory,
        window,
    })
}

impl Usage {
    fn amounts(&self) -> Value {
        let nanos = (self.cpu * 1e9).round() as u64;
        let kib = (self.memory / 1024.0).round() as u64;
        let amount = |text: String| Quantity::parse(&text).unwrap_or_default().to_string().into();
        Value::map([("cpu", amount(format!("{nanos}n"))), ("memory", amount(format!("{kib}Ki")))])
    }
}

impl MetricsServer {
    /// Creates the program for a newly started container.
    pub fn begin(place: &Place, _: Rng) -> Self {
        let seconds =
            place.flag("--metric-resolution=").and_then(|it| it.strip_suffix('s')?.parse().ok());
        let resolution = seconds.map_or(RESOLUTION, Duration::from_secs);
        Self { resolution, nodes: VecMap::new() }
    }

    /// Returns the NodeMetrics of a node; `None` until it has been scraped twice.
    fn node(&self, node: &Object) -> Option<Value> {
        let [last, before] = &self.nodes.get(node.name())?[..] else { return None };
        let usage = rate((before.at, before.node), (last.at, last.node))?;
        let mut value = described("NodeMetrics", node, last.at, usage.window);
        *value.entry("usage") = usage.amounts();
        Some(value)
    }

    /// Returns the PodMetrics of a pod; `None` while one of its containers is too new to measure.
    fn pod(&self, pod: &Object) -> Option<Value> {
        let of_pod = |page: &Page| -> Vec<(Str, Point, f64)> {
            let all = page.containers.iter();
            let own =
                all.filter(|((space, name, _), _)| space == pod.namespace() && name == pod.name());
            own.map(|((.., container), (point, since))| (container.clone(), *point, *since))
                .collect()
        };
        let pages = self
            .nodes
            .values()
            .find(|pages| pages.first().is_some_and(|it| !of_pod(it).is_empty()))?;
        let last = pages.first()?;
        let before = pages.get(1).map(|page| (page.at, of_pod(page)));
        let (mut containers, mut window) = (Vec::new(), f64::MAX);
        for (name, point, since) in of_pod(last) {
            let known = before.as_ref().and_then(|(at, all)| {
                let (_, point, then) = all.iter().find(|(known, ..)| *known == name)?;
                (*then == since).then_some((*at, *point))
            });
            // Without an earlier sample, the rate is measured from the container's start.
            let from = known.or((last.at - since >= YOUNG).then_some((since, Point::default())))?;
            let usage = rate(from, (last.at, point))?;
            window = window.min(usage.window);
            containers.push(Value::map([("name", name.into()), ("usage", usage.amounts())]));
        }
        let mut value = described("PodMetrics", pod, last.at, window);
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
            let meant = all.filter(|pod| namespace.is_empty() || pod.namespace() == namespace);
            let meant = meant.filter(|pod| selector.matches(&pod.meta().labels));
            meant.filter_map(|pod| self.pod(pod)).collect()
        };
        let absent = |text: String| Status::new(404, Reason::NotFound, text);
        let missing = |kind: &str, name: &str| absent(format!("{kind} \"{name}\" not found"));
        match segments {
            [] => Ok(resources()),
            ["nodes"] => {
                let all = caches.all(Resource::NODES).iter();
                let meant = all.filter(|node| selector.matches(&node.meta().labels));
                Ok(list("NodeMetricsList", meant.filter_map(|node| self.node(node)).collect()))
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
fn described(kind: &str, object: &Object, at: f64, window: f64) -> Value {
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
        ("apiVersion", GROUP.into()),
        ("kind", kind.into()),
        ("metadata", meta),
        ("timestamp", time.into()),
        ("window", format!("{}s", (window * 1000.0).round() / 1000.0).into()),
    ])
}

fn list(kind: &str, items: Vec<Value>) -> Value {
    Value::map([
        ("apiVersion", GROUP.into()),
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
            let amounts = parts.filter_map(|it| Quantity::parse(it.at("usage").at(name).text()));
            Value::from(amounts.reduce(Quantity::plus).unwrap_or_default().to_string())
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
        ("groupVersion", GROUP.into()),
        ("kind", "APIResourceList".into()),
        ("resources", all.into()),
    ])
}

impl Program for MetricsServer {
    fn source(&self) -> Str {
        Str::new_static("metrics-server")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES), Selection::all(Resource::PODS)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Tasks<'_>) {
        let object = delta.object();
        if object.resource() == Resource::NODES && (delta.before.is_none() || delta.after.is_none())
        {
            tasks.add(Resource::NODES, object.key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        tasks.add_all(Resource::NODES, caches);
    }

    fn look_after(&mut self, (resource, key): &Subject, work: &mut Work<'_>) {
        if work.caches.get(*resource, key).is_none() {
            self.nodes.remove(key.name());
            return;
        }
        let request = Arc::new(HttpRequest::get("/metrics/resource"));
        let options = ProxyOptions { port: Str::default(), from: Str::default(), request };
        let how = Arc::new(Connect::Proxy(options));
        work.ask(Call::Connect { resource: Resource::NODES, key: key.clone(), how });
        work.again_after(self.resolution);
    }

    fn on_answer(&mut self, (_, key): &Subject, answer: &Answer) {
        let Answer::Http(page) = answer else { return };
        let pages = self.nodes.entry(key.name().into()).or_default();
        pages.insert(0, Arc::new(Page::read(&page.body)));
        pages.truncate(2);
    }

    fn ports(&self) -> &'static [u16] {
        &[10250]
    }

    fn answer(&mut self, _: u16, request: &HttpRequest, caches: &Caches) -> Reply {
        let segments = request.segments();
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let ["apis", "metrics.k8s.io", "v1beta1", rest @ ..] = &segments[..] else {
            return match segments[..] {
                ["livez" | "readyz" | "healthz"] => {
                    Reply::Answer(HttpResponse::new(200, "text/plain", "ok"), Verdict::Told)
                }
                _ => error_page(404, Verdict::Told),
            };
        };
        let parameters = request.parameters();
        let selector = parameters.iter().find(|(name, _)| name == "labelSelector");
        let selector =
            selector.and_then(|(_, text)| Selector::parse(text).ok()).unwrap_or_default();
        let wants_table = !rest.is_empty() && request.header("accept").contains("as=Table");
        let (code, body) = match self.find(rest, &selector, caches) {
            Ok(value) if wants_table => (200, table(&value).to_json()),
            Ok(value) => (200, value.to_json()),
            Err(status) => (status.code, status.to_value().to_json()),
        };
        Reply::Answer(HttpResponse::new(code, "application/json", body), Verdict::Told)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_reads_the_page_of_a_kubelet() {
        let of = "{container=\"c\",namespace=\"default\",pod=\"meter\"}";
        let page = Page::read(&format!(
            "# TYPE container_start_time_seconds gauge\ncontainer_start_time_seconds{of} 1.798e+09\n\
             container_cpu_usage_seconds_total{of} 2.5 1798000010000\n\
             node_cpu_usage_seconds_total 40 1798000010000\n"
        ));
        let key = ("default".into(), "meter".into(), "c".into());
        let (used, since) = page.containers[&key];
        assert_eq!((used.cpu, since, page.at), (2.5, 1_798_000_000.0, 1_798_000_010.0));
    }
}
