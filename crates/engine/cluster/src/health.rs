//! What the control plane's programs answer to probes and to `curl`.
//!
//! Models etcd's server/etcdserver/api/etcdhttp/health.go, and the health endpoints of the
//! scheduler and the controller manager. The apiserver answers for itself.
//!
//! Invariant: an answer changes only with a record that `follow` passes here, so a kubelet need not
//! probe a process whose answer it knows.

use super::topology::{Component, port};
use super::{AnySink, Cluster};
use orrery_api::HttpRequest;
use orrery_apiserver::Stored;
use orrery_etcd::Member;
use orrery_kubelet as kubelet;
use orrery_kubelet::cri::{Health, HealthCheck};
use orrery_machines::etcd::{endpoints, value};
use orrery_sim::{HostId, RecordId};

/// The port of etcd's `--listen-metrics-urls`.
pub(crate) const ETCD_METRICS_PORT: u16 = 2381;

/// Returns the status and the body of etcd's answer; `None` for a path that is no health check.
pub(crate) fn etcd_response(
    member: &Member<Stored>,
    request: &HttpRequest,
) -> Option<(u16, String)> {
    let has_leader = member.node().leader() != 0;
    let parameters = request.parameters();
    let has = |name: &str, value: &str| parameters.iter().any(|(a, b)| a == name && b == value);
    let alarm = member.state().alarms.iter().find(|it| !has("exclude", it.kind.name()));
    let unhealthy =
        |reason: &str| (503, format!("{{\"health\":\"false\",\"reason\":\"{reason}\"}}"));
    Some(match (request.path.as_str(), alarm) {
        ("/livez", _) => (200, "ok\n".to_owned()),
        ("/readyz", _) if has_leader || has("exclude", "linearizable_read") => {
            (200, "ok\n".to_owned())
        }
        ("/readyz", _) => {
            let checks = "[+]data_corruption ok\n[+]serializable_read ok\n[+]non_learner ok\n";
            (503, format!("{checks}[-]linearizable_read failed: etcdserver: request timed out\n"))
        }
        ("/health", Some(alarm)) => unhealthy(&format!("ALARM {}", alarm.kind.name())),
        ("/health", _) if !has_leader && !has("serializable", "true") => {
            unhealthy("RAFT NO LEADER")
        }
        ("/health", _) => (200, "{\"health\":\"true\",\"reason\":\"\"}".to_owned()),
        _ => return None,
    })
}

impl Cluster {
    /// Tells a master's kubelet what its probes find, if that has changed.
    pub(super) fn sync_health(&mut self, at: u8, record: RecordId, sink: &mut AnySink) {
        let host = self.topology.master(at);
        let Some(kubelet) = self.kubelet(host) else { return };
        let answer = |check: HealthCheck| {
            let health = self.health(host, &check);
            (check, health)
        };
        let health: Vec<_> = kubelet.health_checks().into_iter().map(answer).collect();
        if health != kubelet.runtime().processes.health {
            self.run_kubelet(host, kubelet::Input::Health(health), record, sink);
        }
    }

    fn health(&self, host: HostId, check: &HealthCheck) -> Health {
        let component = self.process_named(host, &check.process);
        let Some(component) = component.filter(|it| self.is_running(*it)) else {
            return Health::Refused;
        };
        let is_etcd = matches!(component, Component::Etcd(_));
        // etcd's other ports want a client certificate, which a probe does not have.
        let is_etcd_api = is_etcd && [port::ETCD_CLIENT, port::ETCD_PEER].contains(&check.port);
        let is_open =
            is_etcd_api && check.request.is_none() || self.serves_health(component, check.port);
        let request = match &check.request {
            _ if !is_open => return Health::Refused,
            None => return Health::Status(200),
            Some(_) if self.is_paused(component) => return Health::Silent,
            Some(_) if is_etcd && check.is_tls => return Health::Unencrypted,
            Some(_) if !is_etcd && !check.is_tls => return Health::Status(400),
            Some(request) => request,
        };
        Health::Status(match (component, request.path.as_str()) {
            (Component::Etcd(_), "/metrics") => 200,
            (Component::Etcd(at), _) => {
                let response = self.etcd(at).and_then(|member| etcd_response(member, request));
                response.map_or(404, |(code, _)| code)
            }
            (Component::Apiserver(at), _) => {
                match self.apiserver(at).filter(|it| it.is_serving()) {
                    Some(apiserver) => apiserver.anonymous_status(request),
                    None => return Health::Refused,
                }
            }
            (_, "/healthz") | (Component::Scheduler(_), "/livez" | "/readyz") => 200,
            (_, "/livez" | "/readyz") => 404,
            _ => 403,
        })
    }

    /// Returns whether a process has its health endpoints on a port: the usual one, or the one in
    /// its flags.
    fn serves_health(&self, component: Component, port: u16) -> bool {
        let address = self.topology.address(component);
        let is_etcd = matches!(component, Component::Etcd(_));
        if port == if is_etcd { ETCD_METRICS_PORT } else { address.port } {
            return true;
        }
        let launch = self.launch(address.host, component.static_pod().unwrap_or_default());
        let flags = launch.map(|(launch, _)| launch.flags()).unwrap_or_default();
        let mut metrics = endpoints(value(&flags, "listen-metrics-urls").unwrap_or_default());
        metrics.any(|(.., listed)| listed == port)
            || value(&flags, "secure-port").is_some_and(|it| it.parse() == Ok(port))
    }
}
