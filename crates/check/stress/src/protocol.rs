//! What a manifest tells of the protocol of the port that gets the requests.
//!
//! The runs cannot tell: an unknown image answers their requests on every port, so they may confirm
//! an HTTP probe with which the real pod is never ready.

use super::tested::TestedWorkload;
use super::tested::ports::is_named_by;
use orrery_api::Value;
use orrery_images::Protocol;

/// Returns the numbers of a Service's port, from the container's to the Service's own.
fn numbers(service: &Value, container: &Value) -> Vec<u16> {
    let all = [container.at("containerPort"), service.at("targetPort"), service.at("port")];
    all.iter().filter_map(|it| it.as_int()?.try_into().ok()).collect()
}

/// Reads a Service's port and the container's port behind it, which is null if undeclared.
fn of_ports(service: &Value, container: &Value) -> Option<Protocol> {
    let names = [container, service].map(|it| it.at("name").text());
    let numbers = numbers(service, container);
    Protocol::of_port(service.at("appProtocol").text(), &names, &numbers)
}

impl TestedWorkload {
    /// Returns the container's declaration of the port that gets the requests; null if it has none.
    fn container_port(&self) -> &Value {
        let is_target = |port: &&Value| self.target_port().is_some_and(|it| is_named_by(port, it));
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
    fn listed_protocol(&self, port: &Value) -> Option<Protocol> {
        let target = *numbers(port, self.container_port()).first()?;
        let ports = self.behavior()?.ports();
        Some(ports.iter().find(|it| it.0 == target).or(ports.first())?.1)
    }

    /// Returns the protocol of the port that gets the requests; `Any` if nothing tells.
    pub(crate) fn protocol(&self) -> Protocol {
        let Some(port) = self.service_port() else {
            return Protocol::Any;
        };
        let listed = self.listed_protocol(port).unwrap_or(Protocol::Any);
        // An annotation or a profile has the first word.
        let is_stated = self.behavior().is_some_and(|it| it.stated("ports").is_some());
        let server = self.server().1;
        let has_grpc_probe = ["livenessProbe", "startupProbe", "readinessProbe"]
            .iter()
            .any(|it| !server.at(it).at("grpc").is_null());
        match of_ports(port, self.container_port()) {
            _ if is_stated && listed != Protocol::Any => listed,
            _ if self.http_probe().is_some() => Protocol::Http,
            _ if has_grpc_probe => Protocol::Grpc,
            Some(protocol) => protocol,
            None if self.is_well_known() => listed,
            None => Protocol::Any,
        }
    }
}

#[cfg(test)]
mod tests {
    use orrery_images::Protocol::{Any, Grpc, Http, Https, Tcp};

    #[test]
    fn a_port_speaks_http_only_if_its_manifest_says_so() {
        let parse =
            |fields: &str| orrery_manifest::read(&format!("port: {{{fields}}}")).0.remove(0).value;
        for (service, container, expected) in [
            ("port: 80, targetPort: 3000", "", Some(Http)),
            ("port: 9121, name: redis-metrics", "", Some(Http)),
            ("port: 9092, appProtocol: http", "", Some(Http)),
            ("port: 5432", "", Some(Tcp)),
            ("port: 80, targetPort: http", "name: http, containerPort: 6379", Some(Tcp)),
            ("port: 7000, name: tcp-postgresql", "", Some(Tcp)),
            ("port: 8080, appProtocol: mqtt", "", Some(Tcp)),
            ("port: 8080, appProtocol: acme.io/wire", "", Some(Any)),
            ("port: 8080, name: grpc", "name: http, containerPort: 8080", Some(Grpc)),
            ("port: 443, name: https", "", Some(Https)),
            ("port: 7000", "", None),
        ] {
            let found = super::of_ports(parse(service).at("port"), parse(container).at("port"));
            assert_eq!(found, expected, "{service}");
        }
    }
}
