//! What a manifest tells of the protocol of the port that gets the requests.
//!
//! The runs cannot tell: an unknown image answers their requests on every port, so they may confirm
//! an HTTP probe with which the real pod is never ready.

use super::tested::TestedWorkload;
use orrery_api::Value;
use orrery_images::Protocol as PortProtocol;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Protocol {
    Http,
    /// A protocol without HTTP's status codes, such as a database's.
    NotHttp,
    /// A plain HTTP request may fail: the port speaks gRPC or TLS, or nothing tells.
    Uncertain,
}

impl From<PortProtocol> for Protocol {
    fn from(protocol: PortProtocol) -> Self {
        match protocol {
            PortProtocol::Http => Self::Http,
            PortProtocol::Tcp => Self::NotHttp,
            _ => Self::Uncertain,
        }
    }
}

/// Returns the numbers of a Service's port, from the container's to the Service's own.
fn numbers(service: &Value, container: &Value) -> Vec<u16> {
    let all = [container.at("containerPort"), service.at("targetPort"), service.at("port")];
    all.iter().filter_map(|it| it.as_int()?.try_into().ok()).collect()
}

impl Protocol {
    /// Reads a Service's port and the container's port behind it, which is null if undeclared.
    fn of_ports(service: &Value, container: &Value) -> Option<Self> {
        let names = [container, service].map(|it| it.at("name").text());
        let numbers = numbers(service, container);
        PortProtocol::of_port(service.at("appProtocol").text(), &names, &numbers).map(Self::from)
    }
}

impl TestedWorkload {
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

    /// Returns the protocol that the server's behavior has for the target of a port. A server that
    /// is configured for another port speaks there what it does on its first.
    fn listed_protocol(&self, port: &Value) -> Option<PortProtocol> {
        let target = *numbers(port, self.container_port()).first()?;
        let ports = self.behavior()?.ports();
        Some(ports.iter().find(|it| it.0 == target).or(ports.first())?.1)
    }

    /// Returns the protocol that an annotation or a profile gives to the target of a port.
    fn stated_protocol(&self, port: &Value) -> Option<PortProtocol> {
        self.behavior()?.stated("ports")?;
        self.listed_protocol(port).filter(|it| *it != PortProtocol::Any)
    }

    /// Returns the protocol of the port that gets the requests.
    pub(crate) fn protocol(&self) -> Protocol {
        let Some(port) = self.service_port() else {
            return Protocol::Uncertain;
        };
        if let Some(stated) = self.stated_protocol(port) {
            return stated.into();
        }
        let server = self.server().1;
        let has_grpc_probe = ["livenessProbe", "startupProbe", "readinessProbe"]
            .iter()
            .any(|it| !server.at(it).at("grpc").is_null());
        match Protocol::of_ports(port, self.container_port()) {
            _ if self.http_probe().is_some() => Protocol::Http,
            _ if has_grpc_probe => Protocol::Uncertain,
            Some(protocol) => protocol,
            None if self.is_well_known() => {
                self.listed_protocol(port).map_or(Protocol::Uncertain, Protocol::from)
            }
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
