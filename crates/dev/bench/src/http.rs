//! HTTP benchmarks: API requests per second with 10,000 objects stored.
//!
//! The measurement covers a request's whole path, including network, storage and serialization,
//! while simulated time runs as fast as possible.

use std::sync::Arc;

use super::Meter;
use orrery_cluster::{Cluster, Command, Config, ExternalPayload, HttpRequest, Style};
use orrery_sim::Duration;

/// A cluster with 10,000 objects.
#[derive(Clone, Debug)]
pub(crate) struct HttpBench {
    cluster: Cluster,
    next_message: u64,
    objects: usize,
}

const OBJECTS: usize = 10_000;
/// The number of concurrent requests, each on its own connection.
const CONCURRENCY: usize = 64;
const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

impl HttpBench {
    /// Boots a cluster and fills it.
    pub(crate) fn new() -> Self {
        let mut cluster = Cluster::new(Config::new(1, 1, Style::Bare), &mut ());
        let ready = cluster.now() + Duration::from_secs(30);
        cluster.run_until(ready, u64::MAX, &mut ());
        let mut http = Self { cluster, next_message: 0, objects: 0 };
        http.create(OBJECTS);
        http
    }

    /// Returns single-object GETs per second.
    pub(crate) fn gets_per_second(&mut self, meter: Meter) -> f64 {
        let gets: Vec<HttpRequest> =
            (0..2000).map(|n| HttpRequest::get(&format!("{CONFIG_MAPS}/map-{}", n * 4))).collect();
        self.per_second(meter, gets)
    }

    /// Returns full LISTs per second.
    pub(crate) fn lists_per_second(&mut self, meter: Meter) -> f64 {
        let list = HttpRequest::get(&format!("{CONFIG_MAPS}?resourceVersion=0"));
        self.per_second(meter, vec![list; 10])
    }

    /// Returns creates per second.
    pub(crate) fn creates_per_second(&mut self, meter: Meter) -> f64 {
        let count = 1000;
        meter.time(|| self.create(count)).1.recip() * count as f64
    }

    fn per_second(&mut self, meter: Meter, requests: Vec<HttpRequest>) -> f64 {
        let count = requests.len() as f64;
        count / meter.time(|| self.send_all(requests, 200)).1
    }

    fn create(&mut self, count: usize) {
        let body =
            |n| format!("{{\"metadata\":{{\"name\":\"map-{n}\"}},\"data\":{{\"a\":\"b\"}}}}");
        let numbers = self.objects..self.objects + count;
        let creates = numbers.map(|n| HttpRequest::post(CONFIG_MAPS, body(n))).collect();
        self.objects += count;
        self.send_all(creates, 201);
    }

    /// Sends all requests and asserts that each response has status `code`.
    fn send_all(&mut self, requests: Vec<HttpRequest>, code: u16) {
        for batch in requests.chunks(CONCURRENCY) {
            for (line, request) in (0..).zip(batch) {
                let request = Arc::new(request.clone());
                let number = 1;
                let user = "kubernetes-admin".to_owned();
                let command = Command::Http { line, number, user, request };
                self.cluster.execute(&Arc::new(command), &mut ());
            }
            let mut left = batch.len();
            while left > 0 {
                let until = self.cluster.now() + Duration::from_millis(1);
                self.cluster.run_until(until, u64::MAX, &mut ());
                for message in self.cluster.outside().since(self.next_message) {
                    match &message.what {
                        ExternalPayload::Answer(_, response) => {
                            assert_eq!(response.code, code, "{}", response.body)
                        }
                        other => panic!("not a response: {other:?}"),
                    }
                    left -= 1;
                }
                self.next_message = self.cluster.outside().kept().end;
            }
        }
    }
}
