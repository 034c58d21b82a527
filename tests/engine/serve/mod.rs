//! `orrery serve`: tests over plain sockets. `tests/cases` has those with real clients.

mod guards;
mod test_server;

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use orrery::api::parse_rfc3339;
use orrery::serve::Setup;

use test_server::{START, TestServer};

impl TestServer {
    fn connect(&self) -> Connection {
        let stream = TcpStream::connect(self.http).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        Connection { host: self.http, stream: BufReader::new(stream) }
    }

    /// Sends a request on a new connection and returns the status code and body.
    fn request(&self, method: &str, target: &str, headers: &str, body: &str) -> (u16, String) {
        let mut connection = self.connect();
        connection.send(method, target, headers, body);
        connection.response()
    }
}

/// A minimal HTTP/1.1 and WebSocket client connection.
struct Connection {
    host: SocketAddr,
    stream: BufReader<TcpStream>,
}

impl Connection {
    fn send(&mut self, method: &str, target: &str, headers: &str, body: &str) {
        let len = body.len();
        let host = self.host;
        let text = format!(
            "{method} {target} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {len}\r\n{headers}\r\n{body}"
        );
        self.stream.get_mut().write_all(text.as_bytes()).unwrap();
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.stream.read_line(&mut line).unwrap();
        line.trim_end().to_owned()
    }

    /// Reads the status code and the lowercased header lines.
    fn head(&mut self) -> (u16, Vec<String>) {
        let status = self.line();
        let code = status.split(' ').nth(1).and_then(|code| code.parse().ok());
        let mut headers = Vec::new();
        loop {
            match self.line() {
                line if line.is_empty() => break,
                line => headers.push(line.to_lowercase()),
            }
        }
        (code.unwrap_or_else(|| panic!("no status: {status:?}")), headers)
    }

    fn response(&mut self) -> (u16, String) {
        let (code, headers) = self.head();
        let len = headers.iter().find_map(|header| header.strip_prefix("content-length: "));
        let mut body = vec![0; len.expect("a length").parse().unwrap()];
        self.stream.read_exact(&mut body).unwrap();
        (code, String::from_utf8(body).unwrap())
    }

    /// Reads one chunk of a chunked body.
    fn chunk(&mut self) -> String {
        let len = usize::from_str_radix(&self.line(), 16).unwrap();
        let mut chunk = vec![0; len + 2];
        self.stream.read_exact(&mut chunk).unwrap();
        String::from_utf8_lossy(&chunk[..len]).into_owned()
    }
}

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

#[test]
fn plain_sockets_are_served() {
    let server = TestServer::start("plain", 1);
    let check = |method: &str,
                 target: &str,
                 (headers, body): (&str, &str),
                 code: u16,
                 part: &str| {
        let response = server.request(method, target, headers, body);
        assert!(response.0 == code && response.1.contains(part), "{method} {target}: {response:?}");
    };
    let none = ("", "");
    check("GET", "/readyz", none, 200, "ok");
    check("GET", "/version", none, 200, "v1.36");
    check("GET", "/metrics", none, 200, "apiserver_request_total{");
    check("GET", "/nope", none, 404, "404 page not found");
    check("GET", "/api/v1/nodes", none, 200, "\"kind\":\"NodeList\"");
    check("GET", "/api/v1/nodes/none", none, 404, "nodes \\\"none\\\" not found");
    check("POST", CONFIG_MAPS, ("", "{\"metadata\":{\"name\":\"a\"}}"), 201, "\"name\":\"a\"");
    check("POST", CONFIG_MAPS, ("", "{\"metadata\":{\"name\":\"a\"}}"), 409, "AlreadyExists");
    check("POST", CONFIG_MAPS, ("", "{"), 400, "BadRequest");
    let applied = (
        "Content-Type: application/apply-patch+yaml\r\n",
        "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"b\"}}",
    );
    let path = "/api/v1/namespaces/default/configmaps/b?fieldManager=me";
    check("PATCH", path, applied, 201, "\"name\":\"b\"");
    check("PATCH", path, applied, 200, "\"name\":\"b\"");
    let token = ("Authorization: Bearer nobody\r\n", "");
    check("GET", CONFIG_MAPS, token, 401, "Unauthorized");
    let jane = ("Impersonate-User: jane\r\n", "");
    check("GET", CONFIG_MAPS, jane, 403, "User \\\"jane\\\" cannot list resource");
    let protobuf = ("Accept: application/vnd.kubernetes.protobuf\r\n", "");
    check("GET", CONFIG_MAPS, protobuf, 406, "NotAcceptable");
    check("POST", CONFIG_MAPS, ("", &"x".repeat(3_200_000)), 413, "RequestEntityTooLarge");
    check(
        "POST",
        "/api/v1/namespaces/default/pods/a/exec?command=ls",
        none,
        400,
        "Upgrade request required",
    );
}

#[test]
fn a_served_cluster_can_have_zones_and_addons() {
    let mut setup = Setup::default();
    (setup.zones, setup.addons) = (3, vec!["csi-disk".to_owned()]);
    let server = TestServer::start_with("zones", 1, &setup);
    let nodes = server.request("GET", "/api/v1/nodes", "", "").1;
    assert!(["zone-a", "zone-b", "zone-c"].iter().all(|zone| nodes.contains(zone)), "{nodes}");
    let classes = server.request("GET", "/apis/storage.k8s.io/v1/storageclasses", "", "").1;
    assert!(classes.contains("is-default-class"), "{classes}");
}

#[test]
fn watches_stream_events_until_they_time_out() {
    let server = TestServer::start("watch", 1);
    let mut watch = server.connect();
    watch.send("GET", &format!("{CONFIG_MAPS}?watch=1&timeoutSeconds=3"), "", "");
    assert_eq!(watch.head().0, 200);
    // A watch starts with the existing objects.
    assert!(watch.chunk().contains("\"type\":\"ADDED\""));
    server.request("POST", CONFIG_MAPS, "", "{\"metadata\":{\"name\":\"seen\"}}");
    let seen = watch.chunk();
    assert!(seen.contains("ADDED") && seen.contains("\"name\":\"seen\"") && seen.ends_with('\n'));
    server.request("DELETE", &format!("{CONFIG_MAPS}/seen"), "", "");
    assert!(watch.chunk().contains("\"type\":\"DELETED\""));
    assert_eq!(watch.chunk(), "", "the watch timed out");
    // A WebSocket watch requires an `Origin` header and sends one event per message.
    let target = format!("{CONFIG_MAPS}?watch=1&timeoutSeconds=2");
    for (origin, code) in [("", 403), ("Origin: http://localhost\r\n", 101)] {
        watch = server.connect();
        watch.send("GET", &target, &format!("{UPGRADE}{origin}"), "");
        assert_eq!(watch.head().0, code);
    }
    let (first, event) = watch.message();
    assert!(first == b'{' && event.starts_with(b"\"type\":\"ADDED\"") && event.ends_with(b"}\n"));
    assert_eq!(watch.message(), (0x03, vec![0xe8]), "a normal closure");
    // By now 100 simulated seconds have passed, but timestamps follow the clients' clock, on which
    // fewer than 50 have.
    server.request("POST", CONFIG_MAPS, "", "{\"metadata\":{\"name\":\"late\"}}");
    let late = format!("{CONFIG_MAPS}/late");
    let (_, seen) = server.request("GET", &late, "", "");
    let (_, created) = seen.split_once("\"creationTimestamp\":\"").unwrap();
    let created = parse_rfc3339(&created[..20]).unwrap() / 1_000_000;
    let elapsed = created - i64::try_from(START.as_secs()).unwrap();
    assert!((5..50).contains(&elapsed), "{elapsed}");
    assert_eq!(server.request("PUT", &late, "", &seen), (200, seen), "nothing has changed");
}

impl Connection {
    /// Reads the next WebSocket message and returns its channel and payload.
    fn message(&mut self) -> (u8, Vec<u8>) {
        let mut head = [0; 2];
        self.stream.read_exact(&mut head).unwrap();
        let mut len = usize::from(head[1]);
        if len == 126 {
            self.stream.read_exact(&mut head).unwrap();
            len = usize::from(u16::from_be_bytes(head));
        }
        let mut message = vec![0; len];
        self.stream.read_exact(&mut message).unwrap();
        (message.remove(0), message)
    }

    /// Sends a short WebSocket message on `channel`.
    fn send_message(&mut self, channel: u8, text: &str) {
        // Client frames must be masked; an all-zero mask leaves the payload unchanged.
        let len = 0x80 | u8::try_from(text.len() + 1).unwrap();
        let head = [0x82, len, 0, 0, 0, 0, channel];
        self.stream.get_mut().write_all(&[&head, text.as_bytes()].concat()).unwrap();
    }
}

const PODS: &str = "/api/v1/namespaces/default/pods";

/// Starts a server and waits until its pod `web` is running.
fn with_pod(name: &str) -> TestServer {
    let server = TestServer::start(name, 1);
    let pod = "{\"metadata\":{\"name\":\"web\"},\"spec\":{\"containers\":[{\"name\":\"web\",\
               \"image\":\"nginx\"}]}}";
    assert_eq!(server.request("POST", PODS, "", pod).0, 201);
    let mut watch = server.connect();
    watch.send("GET", &format!("{PODS}?watch=1&fieldSelector=metadata.name=web"), "", "");
    watch.head();
    while !watch.chunk().contains("\"phase\":\"Running\"") {}
    server
}

#[test]
fn port_forward_exec_and_logs_work_over_websocket() {
    let server = with_pod("ports");
    let upgrade = &format!("{UPGRADE}Sec-WebSocket-Protocol: v4.channel.k8s.io\r\n");
    let mut ports = server.connect();
    ports.send("GET", &format!("{PODS}/web/portforward?ports=80,8080"), upgrade, "");
    assert_eq!(ports.head().0, 101);
    // Each port has a data channel and an error channel; both start with the port number.
    let [web, none] = [80u16, 8080].map(|port| port.to_le_bytes().to_vec());
    assert_eq!([ports.message(), ports.message()], [(0, web.clone()), (1, web)]);
    assert_eq!([ports.message(), ports.message()], [(2, none.clone()), (3, none)]);
    let (channel, port_error) = ports.message();
    assert!(channel == 3 && String::from_utf8_lossy(&port_error).ends_with("connection refused"));
    ports.send_message(0, "GET / HTTP/1.1\r\nHost: web\r\n\r\n");
    let (channel, response) = ports.message();
    let response = String::from_utf8_lossy(&response);
    assert!(channel == 0 && response.starts_with("HTTP/1.1 200 OK\r\n"), "{response}");
    assert!(response.contains("Welcome to nginx!"), "{response}");
    // With no subprotocol or an old one, the error channel reports only failures.
    let exec = format!("{PODS}/web/exec?command=sh&stdin=1&stdout=1");
    for (protocol, stdout, typed, output) in [
        ("", 1, "\0echo hi; exit 3\n", "hi\n"),
        (
            "Sec-WebSocket-Protocol: base64.channel.k8s.io\r\n",
            b'1',
            "0ZWNobyBoaTsgZXhpdCAzCg==",
            "aGkK",
        ),
    ] {
        let mut program = server.connect();
        program.send("GET", &exec, &format!("{UPGRADE}{protocol}"), "");
        assert_eq!(program.head().0, 101);
        assert_eq!(program.message(), (stdout, Vec::new()), "the command started");
        // Send stdin as a text frame, like the Python client.
        let len = 0x80 | u8::try_from(typed.len()).unwrap();
        let head = [0x81, len, 0, 0, 0, 0];
        program.stream.get_mut().write_all(&[&head, typed.as_bytes()].concat()).unwrap();
        assert_eq!(program.message(), (stdout, output.as_bytes().to_vec()));
        let (channel, error) = program.message();
        assert_eq!(channel, stdout + 2);
        assert!(
            !protocol.is_empty() || String::from_utf8_lossy(&error).contains("exit code 3"),
            "{error:?}"
        );
    }
    let mut log = server.connect();
    log.send("GET", &format!("{PODS}/web/log?limitBytes=5"), UPGRADE, "");
    assert_eq!(log.head().0, 101);
    let mut text = [0; 9];
    log.stream.read_exact(&mut text).unwrap();
    assert_eq!(&text, b"\x82\0\x82\x05/dock", "an empty message comes first");
}

#[test]
fn exec_with_a_tty_handles_keystrokes() {
    let server = with_pod("keyboard");
    let upgrade = &format!("{UPGRADE}Sec-WebSocket-Protocol: v4.channel.k8s.io\r\n");
    // A TTY client sends raw keystrokes, with a carriage return for Enter.
    let mut shell = server.connect();
    shell.send("GET", &format!("{PODS}/web/exec?command=sh&stdin=1&stdout=1&tty=1"), upgrade, "");
    assert_eq!(shell.head().0, 101);
    assert_eq!([shell.message().1, shell.message().1], [&b""[..], b"# "]);
    for (keys, echo) in [("echo hx", "echo hx"), ("\u{7f}", "\u{8} \u{8}"), ("i\r", "i\r\n")] {
        shell.send_message(0, keys);
        assert_eq!(shell.message(), (1, echo.as_bytes().to_vec()));
    }
    assert_eq!([shell.message().1, shell.message().1], [&b"hi\r\n"[..], b"# "]);
    // Ctrl+D ends the program that is reading stdin, not its parent shell.
    shell.send_message(0, "wc -l\r");
    assert_eq!(shell.message().1, b"wc -l\r\n");
    shell.send_message(0, "a\r\u{4}");
    let output = [(); 3].map(|()| shell.message().1);
    assert_eq!(output, [&b"a\r\n"[..], b"1\r\n", b"# "]);
    shell.send_message(0, "echo on\r");
    assert_eq!([shell.message().1, shell.message().1], [&b"echo on\r\n"[..], b"on\r\n"]);
}

/// The headers of a WebSocket upgrade request.
const UPGRADE: &str = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
                       Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";

#[test]
fn stopping_the_apiserver_aborts_watches() {
    let server = TestServer::start("broken", 1);
    let mut watch = server.connect();
    watch.send("GET", &format!("{CONFIG_MAPS}?watch=1"), "", "");
    assert_eq!(watch.head().0, 200);
    watch.chunk();
    server.control.execute("stop kube-apiserver master").unwrap();
    let mut rest = Vec::new();
    _ = watch.stream.read_to_end(&mut rest);
    assert!(!rest.ends_with(b"0\r\n\r\n"), "the body is truncated: {rest:?}");
    assert!(server.control.execute("stop nothing").is_err());
    assert!(server.control.execute("wait 3s").is_err());
}
