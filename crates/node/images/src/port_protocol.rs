//! What a manifest tells of a port's protocol.

use super::conventions::{self, Server};
use super::listeners::Protocol;

/// The ports that are registered for HTTP.
const HTTP_PORTS: [u16; 3] = [80, 8008, 8080];

impl Protocol {
    /// Derives a protocol from a Service's `appProtocol`, which may be empty, and from the names
    /// and numbers that a port has in its container and its Service.
    ///
    /// Returns `None` if they tell nothing, and [`Self::Any`] if they name a protocol that may or
    /// may not take a plain HTTP request, such as `tcp` or `h2c`.
    pub fn of_port(app_protocol: &str, names: &[&str], numbers: &[u16]) -> Option<Self> {
        if !app_protocol.is_empty() {
            return Some(Self::of_port_name(app_protocol).unwrap_or(Self::Any));
        }
        let has = |ports: &[u16]| numbers.iter().any(|it| ports.contains(it));
        // The number comes first, because `helm create` calls every port `http`.
        if numbers.iter().filter_map(|it| Server::on_port(*it)).any(|it| !it.speaks_http()) {
            return Some(Self::Tcp);
        }
        let named = names.iter().filter_map(|name| Self::of_port_name(name));
        let named = named.min_by_key(|it| *it == Self::Http);
        named
            .or(has(&[50051]).then_some(Self::Grpc))
            .or(has(&HTTP_PORTS).then_some(Self::Http))
            .or(has(&[443, 8443]).then_some(Self::Https))
    }

    /// Reads a port's name or `appProtocol`, such as `tcp-postgresql` or `http-metrics`.
    fn of_port_name(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        let words = || conventions::words(&name);
        let has = |wanted: &[&str]| words().any(|it| wanted.contains(&it));
        let is_http = conventions::HTTP_PORTS.is_in(&name);
        if has(&["grpc"]) && !is_http {
            Some(Self::Grpc)
        } else if has(&["https", "wss"]) {
            Some(Self::Https)
        } else if has(&["grpc", "h2c", "http2", "tls", "ws"]) {
            Some(Self::Any)
        } else if is_http {
            Some(Self::Http)
        } else if conventions::COMPANION_PORTS.is_in(&name) {
            None
        } else if words().filter_map(Server::named).any(|it| !it.speaks_http()) {
            Some(Self::Tcp)
        } else {
            has(&["tcp"]).then_some(Self::Any)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Protocol::{self, Any, Grpc, Http, Https, Tcp};

    #[test]
    fn app_protocol_wins_over_numbers_and_names() {
        for (app_protocol, name, number, expected) in [
            ("", "", 80, Some(Http)),
            ("", "redis-metrics", 9121, Some(Http)),
            ("", "redis-exporter", 9121, None),
            ("http", "", 9092, Some(Http)),
            ("", "http", 6379, Some(Tcp)),
            ("", "tcp-postgresql", 7000, Some(Tcp)),
            ("mqtt", "", 8080, Some(Tcp)),
            ("acme.io/wire", "", 8080, Some(Any)),
            ("", "grpc", 8080, Some(Grpc)),
            ("", "grpc-web", 8080, Some(Any)),
            ("", "", 443, Some(Https)),
            ("", "", 7000, None),
        ] {
            let found = Protocol::of_port(app_protocol, &[name], &[number]);
            assert_eq!(found, expected, "{app_protocol} {name} {number}");
        }
    }
}
