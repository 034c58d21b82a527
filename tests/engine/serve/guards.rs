//! `orrery serve`: the requests that it refuses, and its certificates.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::sync::Arc;

use orrery::api::der;
use tokio_rustls::rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned, crypto};

use super::{CONFIG_MAPS, Connection, PODS, TestServer, UPGRADE, with_pod};

impl TestServer {
    fn certificate(&self, field: &str) -> Vec<u8> {
        der::from_pem("CERTIFICATE", &self.pem(field)).unwrap()
    }

    /// Sends a GET as the admin over TLS. Returns the status code and the serving certificate.
    fn get_over_tls(&self, target: &str, headers: &str) -> (u16, Vec<u8>) {
        let mut roots = RootCertStore::empty();
        roots.add(self.certificate("certificate-authority-data").into()).unwrap();
        let key = der::from_pem("PRIVATE KEY", &self.pem("client-key-data")).unwrap();
        let chain = vec![self.certificate("client-certificate-data").into()];
        #[expect(deprecated, reason = "the server uses the same provider")]
        let provider = Arc::new(crypto::ring::default_provider());
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_client_auth_cert(chain, key.try_into().unwrap())
            .unwrap();
        let client = ClientConnection::new(config.into(), self.https.ip().into()).unwrap();
        let mut stream = StreamOwned::new(client, TcpStream::connect(self.https).unwrap());
        let request = format!("GET {target} HTTP/1.1\r\nHost: {}\r\n{headers}\r\n", self.https);
        stream.write_all(request.as_bytes()).unwrap();
        let mut status = String::new();
        BufReader::new(&mut stream).read_line(&mut status).unwrap();
        (status[9..12].parse().unwrap(), stream.conn.peer_certificates().unwrap()[0].to_vec())
    }
}

#[test]
fn only_loopback_origins_are_served() {
    let server = TestServer::start("origin", 1);
    let watch = format!("{CONFIG_MAPS}?watch=1");
    let local = ["http://localhost:3000", "https://127.0.0.1", "http://[::1]", "http://[::1]:80"];
    let foreign = [
        "null",
        "",
        "localhost",
        "https://example.com",
        "http://localhost.example.com",
        "http://127.0.0.1.example.com:80",
        "http://localhost:80@example.com",
        "http://[2001:db8::1]",
        "http://localhost\r\nOrigin: https://example.com",
    ];
    for (at, origin) in local.iter().chain(&foreign).enumerate() {
        let header = format!("Origin: {origin}\r\n");
        let upgrade = format!("{UPGRADE}{header}");
        let body = format!("{{\"metadata\":{{\"name\":\"map-{at}\"}}}}");
        let mut socket = server.connect();
        socket.send("GET", &watch, &upgrade, "");
        let codes = [
            server.request("POST", CONFIG_MAPS, &header, &body).0,
            server.request("GET", &format!("{CONFIG_MAPS}/map-{at}"), "", "").0,
            socket.head().0,
            server.get_over_tls(CONFIG_MAPS, &header).0,
            server.get_over_tls(&watch, &upgrade).0,
        ];
        let expected = match local.contains(origin) {
            true => [201, 200, 101, 200, 101],
            false => [403, 404, 403, 403, 403],
        };
        assert_eq!(codes, expected, "{origin}");
    }
}

#[test]
fn plain_http_needs_a_loopback_host() {
    let server = TestServer::start("host", 1);
    for (host, code) in [
        ("[::1]", 200),
        ("[::1]:8001", 200),
        ("localhost", 200),
        ("127.0.0.1", 200),
        ("example.com", 403),
        ("localhost.example.com:8001", 403),
    ] {
        let mut connection = server.connect();
        let request = format!("GET /version HTTP/1.1\r\nHost: {host}\r\n\r\n");
        connection.stream.get_mut().write_all(request.as_bytes()).unwrap();
        assert_eq!(connection.head().0, code, "{host}");
    }
}

#[test]
fn headers_are_limited_to_64_kib() {
    let server = TestServer::start("headers", 1);
    for (len, code) in [(65_000, 200), (66_000, 431), (100_000, 431)] {
        let mut connection = server.connect();
        connection.send("GET", "/version", &format!("X-Padding: {}\r\n", "a".repeat(len)), "");
        assert_eq!(connection.head().0, code, "{len}");
    }
}

#[test]
fn certificates_pass_strict_verification() {
    const CRITICAL: &[u8] = &[der::tag::BOOL, 1, 0xff];
    let server = TestServer::start("certificates", 1);
    let has = |certificate: &[u8], extension: u8, flag: &[u8]| {
        let bytes = [&[der::tag::OID, 3, 0x55, 0x1d, extension], flag].concat();
        certificate.windows(bytes.len()).any(|window| window == bytes)
    };
    let ca = server.certificate("certificate-authority-data");
    let admin = server.certificate("client-certificate-data");
    let (_, serving) = server.get_over_tls("/version", "");
    for certificate in [&ca, &admin, &serving] {
        assert!(has(certificate, 14, &[]), "Subject Key Identifier");
        assert!(has(certificate, 15, CRITICAL), "key usage");
        assert!(has(certificate, 19, CRITICAL), "basic constraints");
        assert!(*certificate == ca || has(certificate, 35, &[]), "Authority Key Identifier");
    }
}

impl Connection {
    /// Opens a SPDY stream to port 80 and reads the reply. Stream 1 must be the first.
    fn open_stream(&mut self, stream: u32, request_id: u32, kind: &str) {
        let id = request_id.to_string();
        let mut pairs = 3u32.to_be_bytes().to_vec();
        for text in ["requestid", &id, "port", "80", "streamtype", kind] {
            pairs.extend((text.len() as u32).to_be_bytes().iter().chain(text.as_bytes()));
        }
        // The headers are an uncompressed block of one zlib stream.
        let zlib: &[u8] = if stream == 1 { &[0x78, 0x01] } else { &[] };
        let len = pairs.len() as u8;
        let body = [&stream.to_be_bytes(), &[0; 6][..], zlib, &[0, len, 0, !len, 0xff], &pairs];
        let body = body.concat();
        self.send_frame(&[&[0x80, 3, 0, 1, 0, 0, 0, body.len() as u8], &body[..]].concat());
        assert_eq!(self.message().0, 0x80, "a SYN_REPLY for stream {stream}");
    }

    /// Sends a short SPDY frame as one WebSocket message.
    fn send_frame(&mut self, frame: &[u8]) {
        let head = [0x82, 0x80 | frame.len() as u8, 0, 0, 0, 0];
        self.stream.get_mut().write_all(&[&head, frame].concat()).unwrap();
    }
}

#[test]
fn a_tunnel_closes_its_oldest_half_open_connection() {
    let server = with_pod("half-open");
    let mut tunnel = server.connect();
    let upgrade = format!("{UPGRADE}Sec-WebSocket-Protocol: SPDY/3.1+portforward.k8s.io\r\n");
    tunnel.send("GET", &format!("{PODS}/web/portforward"), &upgrade, "");
    assert_eq!(tunnel.head().0, 101);
    (0..=256).for_each(|id| tunnel.open_stream(2 * id + 1, id, "error"));
    assert_eq!(tunnel.message(), (0, b"\0\0\x01\x01\0\0\x14too many connections".to_vec()));
    // The others can still be completed and used.
    tunnel.open_stream(515, 256, "data");
    let request = b"GET / HTTP/1.1\r\nHost: web\r\n\r\n";
    tunnel.send_frame(&[&[0, 0, 2, 3, 0, 0, 0, request.len() as u8], &request[..]].concat());
    assert!(tunnel.message().1[7..].starts_with(b"HTTP/1.1 200 OK"));
}
