//! What a manifest tells of the protocol of the port that gets the requests.
//!
//! The runs cannot tell: an unknown image answers HTTP on every port, so they would confirm an
//! HTTP probe with which the real pod is never ready.

use super::draw::known_startup;
use super::input::Item;
use super::subject::Subject;
use orrery_api::Value;

/// The ports of databases, brokers, caches and other servers that speak no HTTP, by usual name.
const NOT_HTTP: [(&str, &[i64]); 22] = [
    ("amqp", &[5671, 5672]),
    ("cql", &[9042]),
    ("dns", &[53]),
    ("kafka", &[9092]),
    ("ldap", &[389, 636]),
    ("mariadb", &[]),
    ("memcache", &[11211]),
    ("mongo", &[27017]),
    ("mqtt", &[1883, 8883]),
    ("mssql", &[1433]),
    ("mysql", &[3306]),
    ("nats", &[4222]),
    ("openwire", &[61616]),
    ("oracle", &[1521]),
    ("pgbouncer", &[6432]),
    ("postgres", &[5432]),
    ("pulsar", &[6650]),
    ("redis", &[6379, 26379]),
    ("smtp", &[25, 465, 587]),
    ("ssh", &[22]),
    ("valkey", &[]),
    ("zookeeper", &[2181]),
];
/// The ports that are registered for HTTP.
const HTTP_PORTS: [i64; 3] = [80, 8008, 8080];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Protocol {
    Http,
    /// A protocol without HTTP's status codes, such as a database's.
    NotHttp,
    /// A plain HTTP request may fail: the port speaks gRPC or TLS, or nothing tells.
    Uncertain,
}

impl Protocol {
    /// Reads a port's name or `appProtocol`, such as `tcp-postgresql` or `http-metrics`.
    fn of_name(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        let words = || name.split(['-', '/']);
        let has = |wanted: &[&str]| words().any(|it| wanted.contains(&it));
        if has(&["grpc", "h2c", "http2", "https", "tls", "ws", "wss"]) {
            Some(Self::Uncertain)
        } else if has(&["http", "web", "metrics"]) {
            Some(Self::Http)
        } else if words().any(|word| NOT_HTTP.iter().any(|(name, _)| word.starts_with(name))) {
            Some(Self::NotHttp)
        } else {
            has(&["tcp"]).then_some(Self::Uncertain)
        }
    }

    /// Reads a Service's port and the container's port behind it, which is null if undeclared.
    fn of_ports(service: &Value, container: &Value) -> Option<Self> {
        if let Some(declared) = service.at("appProtocol").as_str() {
            return Some(Self::of_name(declared).unwrap_or(Self::Uncertain));
        }
        let numbers = [container.at("containerPort"), service.at("targetPort"), service.at("port")];
        let has = |ports: &[i64]| {
            numbers.iter().filter_map(|it| it.as_int()).any(|it| ports.contains(&it))
        };
        // The number comes first, because `helm create` calls every port `http`.
        if NOT_HTTP.iter().any(|(_, ports)| has(ports)) {
            return Some(Self::NotHttp);
        }
        let named = [container, service].map(|it| Self::of_name(it.at("name").text()));
        let named = named.into_iter().flatten().min_by_key(|it| *it == Self::Http);
        named.or(has(&HTTP_PORTS).then_some(Self::Http))
    }
}

impl Subject {
    /// Returns the container's declaration of the port that gets the requests; null if it has none.
    fn container_port(&self) -> &Value {
        let is_target = |port: &&Value| {
            self.target_port()
                .is_some_and(|it| it == port.at("containerPort") || it == port.at("name"))
        };
        self.server().1.at("ports").items().iter().find(is_target).unwrap_or(Value::null())
    }

    /// Returns the `httpGet` of a probe on the port that gets the requests, by number or by name.
    pub(crate) fn http_probe(&self) -> Option<&Value> {
        let declared = self.container_port();
        let ports = [self.target_port()?, declared.at("containerPort"), declared.at("name")];
        let probes = ["livenessProbe", "startupProbe", "readinessProbe"];
        let actions = probes.map(|it| self.server().1.at(it).at("httpGet"));
        actions.into_iter().find(|it| !it.is_null() && ports.contains(&it.at("port")))
    }

    /// Returns the protocol of the port that gets the requests.
    pub(crate) fn protocol(&self) -> Protocol {
        let Some(port) = self.service().and_then(Item::tcp_port) else {
            return Protocol::Uncertain;
        };
        let server = self.server().1;
        let has_grpc_probe = ["livenessProbe", "startupProbe", "readinessProbe"]
            .iter()
            .any(|it| !server.at(it).at("grpc").is_null());
        match Protocol::of_ports(port, self.container_port()) {
            _ if self.http_probe().is_some() => Protocol::Http,
            _ if has_grpc_probe => Protocol::Uncertain,
            Some(protocol) => protocol,
            // A well-known server gets requests only if it has answered one.
            None if known_startup(server).is_some() => Protocol::Http,
            None => Protocol::Uncertain,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Protocol::{self, Http, NotHttp, Uncertain};

    #[test]
    fn a_port_speaks_http_only_if_its_manifest_says_so() {
        let parse =
            |fields: &str| orrery_manifest::read(&format!("port: {{{fields}}}")).0.remove(0).value;
        for (service, container, expected) in [
            ("port: 80, targetPort: 3000", "", Some(Http)),
            ("port: 9121, name: redis-metrics", "", Some(Http)),
            ("port: 9092, appProtocol: http", "", Some(Http)),
            ("port: 5432", "", Some(NotHttp)),
            ("port: 80, targetPort: http", "name: http, containerPort: 6379", Some(NotHttp)),
            ("port: 7000, name: tcp-postgresql", "", Some(NotHttp)),
            ("port: 8080, appProtocol: mqtt", "", Some(NotHttp)),
            ("port: 8080, appProtocol: acme.io/wire", "", Some(Uncertain)),
            ("port: 8080, name: grpc", "name: http, containerPort: 8080", Some(Uncertain)),
            ("port: 443, name: https", "", Some(Uncertain)),
            ("port: 7000", "", None),
        ] {
            let found = Protocol::of_ports(parse(service).at("port"), parse(container).at("port"));
            assert_eq!(found, expected, "{service}");
        }
    }
}
