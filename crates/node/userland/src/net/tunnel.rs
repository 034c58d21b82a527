//! The messages between `kubectl port-forward` and a container runtime.
//!
//! Models the SPDY streams of client-go/tools/portforward: all connections share one request to the
//! pod's `portforward` subresource. Departure: a connection carries one request and its result
//! instead of bytes. A message is a list of fields, each written as `LENGTH:TEXT`.

use std::fmt::{Display, Write as _};
use std::net::Ipv4Addr;
use std::str::FromStr;

use super::fetch::FetchArgs;
use super::{CertificateError, Fetch, NetRequest, NetResult, Reach, TlsFiles};
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_sim::Duration;

const LOCALHOST: Ipv4Addr = Ipv4Addr::LOCALHOST;
/// The media types that a response has in its own field. Any other arrives among its headers.
const MEDIA_TYPES: [&str; 6] = [
    "",
    "application/json",
    "text/html",
    "text/html; charset=utf-8",
    "text/plain",
    "text/plain; charset=utf-8",
];
const CERTIFICATE_ERRORS: [CertificateError; 6] = [
    CertificateError::UnknownIssuer,
    CertificateError::Expired,
    CertificateError::WrongName,
    CertificateError::NoTls,
    CertificateError::SelfSigned,
    CertificateError::ProtocolVersion,
];

/// A connection to a forwarded port.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TunnelConnection {
    /// The number of the client's call.
    pub id: u32,
    pub local_port: u16,
    pub pod_port: u16,
}

#[derive(Default)]
struct Writer(String);

struct Reader<'a>(&'a str);

impl Writer {
    fn put(&mut self, value: &dyn Display) -> &mut Self {
        let text = value.to_string();
        _ = write!(self.0, "{}:{text}", text.len());
        self
    }

    fn put_pairs(&mut self, pairs: &[(Str, Str)]) -> &mut Self {
        self.put(&pairs.len());
        for (name, value) in pairs {
            self.put(name).put(value);
        }
        self
    }
}

impl<'a> Reader<'a> {
    fn text(&mut self) -> Option<&'a str> {
        let (length, rest) = self.0.split_once(':')?;
        let (text, rest) = rest.split_at_checked(length.parse().ok()?)?;
        self.0 = rest;
        Some(text)
    }

    fn string(&mut self) -> Option<Str> {
        self.text().map(Str::from)
    }

    fn parse<T: FromStr>(&mut self) -> Option<T> {
        self.text()?.parse().ok()
    }

    fn pairs(&mut self) -> Option<Vec<(Str, Str)>> {
        (0..self.parse::<u32>()?).map(|_| Some((self.string()?, self.string()?))).collect()
    }

    fn connection(&mut self) -> Option<TunnelConnection> {
        Some(TunnelConnection {
            id: self.parse()?,
            local_port: self.parse()?,
            pod_port: self.parse()?,
        })
    }

    fn fetch(&mut self, port: u16) -> Option<Fetch> {
        let request = HttpRequest {
            method: self.string()?,
            path: self.string()?,
            query: self.string()?,
            headers: self.pairs()?,
            body: self.string()?,
            ..HttpRequest::default()
        };
        let mut fetch = Fetch::proxied(LOCALHOST, port, request);
        let timeout = Duration::from_micros(self.parse()?);
        fetch.response_timeout = (timeout > Duration::ZERO).then_some(timeout);
        fetch.host = self.string()?;
        fetch.tls = (self.parse()?, self.parse()?);
        let tls_files = TlsFiles {
            authorities: self.string().filter(|pem| !pem.is_empty()),
            certificate: self.string().filter(|pem| !pem.is_empty()),
        };
        fetch.command =
            FetchArgs { tls_files, flags: self.pairs()?, ..FetchArgs::default() }.into();
        Some(fetch)
    }

    fn response(&mut self) -> Option<HttpResponse> {
        let mut response = HttpResponse::new(self.parse()?, "", self.string()?);
        response.server = self.string()?;
        response.location = self.string()?;
        response.retry_after_secs = self.parse()?;
        response.headers = self.pairs()?;
        let media_type = self.text()?;
        match MEDIA_TYPES.into_iter().find(|known| *known == media_type) {
            Some(known) => response.media_type = known,
            None => response.headers.insert(0, ("Content-Type".into(), media_type.into())),
        }
        Some(response)
    }
}

impl TunnelConnection {
    fn writer(self) -> Writer {
        let mut writer = Writer::default();
        writer.put(&self.id).put(&self.local_port).put(&self.pod_port);
        writer
    }

    /// Returns the message that carries a client's request.
    pub fn encode_request(self, sent: &NetRequest) -> String {
        let mut writer = self.writer();
        let Some(fetch) = sent.fetch(LOCALHOST) else { return writer.0 };
        let HttpRequest { method, path, query, headers, body, .. } = &fetch.request;
        writer.put(method).put(path).put(query).put_pairs(headers).put(body);
        writer.put(&sent.response_timeout().unwrap_or_default().as_micros());
        // The handshake is decided where the server is, so it needs the client's settings.
        writer.put(&fetch.host).put(&fetch.tls.0).put(&fetch.tls.1);
        let TlsFiles { authorities, certificate } = fetch.tls_files().clone();
        writer.put(&authorities.unwrap_or_default()).put(&certificate.unwrap_or_default());
        writer.put_pairs(&fetch.command.flags);
        writer.0
    }

    /// Reads a client's request, and addresses it to the pod's port.
    pub fn decode_request(message: &str) -> Option<(Self, NetRequest)> {
        let mut reader = Reader(message);
        let connection = reader.connection()?;
        let port = connection.pod_port;
        let request = if reader.0.is_empty() {
            NetRequest::Reach(Reach::parse("nc", &["localhost", &port.to_string()]).ok()?.into())
        } else {
            NetRequest::Http(reader.fetch(port)?.into())
        };
        Some((connection, request))
    }

    /// Returns the message that carries the result, or the runtime's error.
    pub fn encode_result(self, result: Result<&NetResult, &str>) -> String {
        let mut writer = self.writer();
        match result {
            Err(error) => writer.put(&"error").put(&error),
            Ok(NetResult::Response(_, it)) => {
                writer.put(&"response").put(&it.code).put(&it.body).put(&it.server);
                writer.put(&it.location).put(&it.retry_after_secs);
                writer.put_pairs(&it.headers).put(&it.media_type)
            }
            Ok(NetResult::BadCertificate(_, error)) => writer.put(&"tls").put(&(*error as u16)),
            Ok(NetResult::NoResponse(_, waited) | NetResult::TimedOut(_, waited)) => {
                writer.put(&"timeout").put(&waited.as_micros())
            }
            Ok(NetResult::Reached(_)) => writer.put(&"open"),
            Ok(_) => writer.put(&"closed"),
        };
        writer.0
    }

    /// Reads the result, or the runtime's error.
    pub fn decode_result(message: &str) -> Option<(Self, Result<NetResult, &str>)> {
        let mut reader = Reader(message);
        let connection = reader.connection()?;
        let result = match reader.text()? {
            "error" => return Some((connection, Err(reader.text()?))),
            "response" => NetResult::Response(LOCALHOST, reader.response()?.into()),
            "tls" => {
                let number: u16 = reader.parse()?;
                let error = CERTIFICATE_ERRORS.into_iter().find(|it| *it as u16 == number)?;
                NetResult::BadCertificate(LOCALHOST, error)
            }
            "timeout" => NetResult::NoResponse(LOCALHOST, Duration::from_micros(reader.parse()?)),
            "open" => NetResult::Reached(LOCALHOST),
            _ => NetResult::Closed(LOCALHOST),
        };
        Some((connection, Ok(result)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONNECTION: TunnelConnection =
        TunnelConnection { id: 7, local_port: 8443, pod_port: 443 };

    #[test]
    fn request_arrives_unchanged_at_the_port_of_the_pod() {
        let args = ["-k", "-m", "3", "-H", "X-Name: 2:별", "https://shop:8443/a?b"];
        let sent = Fetch::parse("curl", &args).unwrap();
        let message = CONNECTION.encode_request(&NetRequest::Http(sent.clone().into()));
        let (connection, request) = TunnelConnection::decode_request(&message).unwrap();
        let received = request.fetch(LOCALHOST).unwrap();
        assert_eq!(connection, CONNECTION);
        assert_eq!(received.request, sent.request);
        assert_eq!(received.port, 443);
        assert_eq!(received.tls, (true, true));
        assert_eq!(received.response_timeout, Some(Duration::from_secs(3)));
        assert_eq!(TunnelConnection::decode_request(&message[..message.len() - 3]), None);
    }

    #[test]
    fn results_arrive_unchanged() {
        let moved =
            HttpResponse { location: "/b".into(), ..HttpResponse::new(301, "text/html", "별") };
        for result in [
            NetResult::Response(LOCALHOST, moved.into()),
            NetResult::BadCertificate(LOCALHOST, CertificateError::SelfSigned),
            NetResult::NoResponse(LOCALHOST, Duration::from_secs(3)),
            NetResult::Reached(LOCALHOST),
            NetResult::Closed(LOCALHOST),
        ] {
            let message = CONNECTION.encode_result(Ok(&result));
            assert_eq!(TunnelConnection::decode_result(&message), Some((CONNECTION, Ok(result))));
        }
    }
}
