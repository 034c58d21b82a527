//! agnhost, the test image of Kubernetes that its documentation uses.
//!
//! Models the subcommands of test/images/agnhost. This file starts those that serve requests.

mod guestbook;
pub(crate) mod local;
mod mounttest;
mod netexec;
mod relay;
mod webhook;

pub(crate) use relay::Relay;

use super::http::{Reply, plain, serve_file};
use super::launch::{done, failed, not_simulated, runs};
use super::listeners::{Handler, Listener, Protocol};
use super::startup::slash_timestamp;
use super::view::View;
use orrery_api::{Fields, HttpRequest, HttpResponse, Str, Value};
use orrery_sim::support::Table;
use orrery_sim::{Duration, Printout, wrap};
use orrery_userland::getopt::{Args, Flags, Style};
use orrery_userland::net::{DATAGRAM, STREAM};
use orrery_userland::{ProgramState, Stream, World};

const SUPPORT: &str = include_str!("servers.support");
/// The time after which the `liveness` server reports that it is unhealthy.
const HEALTHY_FOR: Duration = Duration::from_secs(10);
/// The subcommands that exist and are not simulated.
const OTHER_COMMANDS: &str = "audit-proxy external-metrics fake-gitserver \
    fake-registry-server mtlsclient mtlsserver net no-snat-test no-snat-test-proxy \
    podcertificatesigner port-forward-tester resource-consumer-controller stress tcp-reset \
    test-service-account-issuer-discovery";
/// The subcommands that listen, each with the flag of its port and the default.
const SERVERS: [(&str, &str, &str); 8] = [
    ("grpc-health-checking", "port", "5000"),
    ("guestbook", "http-port", "80"),
    ("liveness", "port", "8080"),
    ("netexec", "http-port", "8080"),
    ("nettest", "port", "8080"),
    ("porter", "port", ""),
    ("serve-hostname", "port", "9376"),
    ("test-webserver", "port", "80"),
];
/// The prefixes of the variables that tell `porter` what to serve on a port.
const PORTER_PREFIXES: [(&str, Protocol); 4] = [
    ("SERVE_PORT_", Protocol::Http),
    ("SERVE_TCP_PORT_", Protocol::Http),
    ("SERVE_TLS_PORT_", Protocol::Https),
    ("SERVE_UDP_PORT_", Protocol::Udp),
];

/// Starts `agnhost SUBCOMMAND`.
pub(crate) fn start(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let name = args.first().map_or("", Str::as_str);
    let Some(server) = SERVERS.iter().find(|(command, ..)| *command == name) else {
        return match name {
            "" => done(0, "Usage:\n  app [command]\n"),
            "webhook" => webhook::start(view, "webhook", args),
            "crd-conversion-webhook" => webhook::start(view, "crd-conversion-webhook", args),
            "pause" => {
                view.print(Stream::Out, "Paused\n");
                runs(2)
            }
            other if OTHER_COMMANDS.split(' ').any(|known| known == other) => {
                not_simulated(&format!("agnhost {other}"))
            }
            other => failed(1, format!("Error: unknown command \"{other}\" for \"app\"\n")),
        };
    };
    view.container_mut().server_args = args.to_vec();
    let state = parse(args).and_then(|flags| start_server(view, *server, &flags));
    state.unwrap_or_else(|message| failed(1, wrap!(message, "Error: {message}\n")))
}

/// Parses the flags that follow a subcommand.
fn parse(args: &[Str]) -> Result<Args<'_>, Printout> {
    let mut args = args.iter().map(Str::as_str);
    let program = format!("agnhost {}", args.next().unwrap_or_default());
    let tables = [Table::of(SUPPORT, &program), Table::of(SUPPORT, "agnhost liveness")];
    let flags = Flags::new(&program, &tables, Style::Pflag).parse(&args.collect::<Vec<_>>());
    flags.map_err(|error| error.message)
}

fn start_server(
    view: &mut View<'_>,
    (command, flag, default): (&'static str, &str, &str),
    flags: &Args<'_>,
) -> Result<ProgramState, Printout> {
    let port = flags.value(flag).unwrap_or(default);
    let is_on = |name: &str| flags.value(name).is_some_and(|value| value != "false");
    let env = view.container().config.env.clone();
    let mut ports: Vec<(&str, Protocol)> = Vec::new();
    match command {
        "grpc-health-checking" => ports.push((port, Protocol::Grpc)),
        "porter" => ports.extend(env.iter().flat_map(|(name, _)| porter_port(name))),
        "netexec" => {
            let udp = flags.value("udp-port").unwrap_or("8081");
            ports.push((
                port,
                if is_on("tls-cert-file") { Protocol::Https } else { Protocol::Http },
            ));
            ports.extend((udp != "-1").then_some((udp, Protocol::Udp)));
        }
        "serve-hostname" if is_on("tcp") || is_on("udp") => {
            if flags.value("http") != Some("false") {
                return Err("Can't server TCP/UDP mode and HTTP mode at the same time".into());
            }
            ports.extend(is_on("tcp").then_some((port, Protocol::Tcp)));
            ports.extend(is_on("udp").then_some((port, Protocol::Udp)));
        }
        _ => ports.push((port, Protocol::Http)),
    }
    for (text, protocol) in ports {
        let port = text.parse().map_err(|_| format!("invalid port \"{text}\""))?;
        if let (Err(error), false) = (view.check_bind(port), protocol == Protocol::Udp) {
            return Err(
                format!("listen tcp :{port}: bind: {}", error.errno().1.to_lowercase()).into()
            );
        }
        let listener = Listener::new(port, view.now, Handler::Agnhost(command));
        view.container_mut().listeners.push(Listener { protocol, ..listener });
        match (command, protocol) {
            ("netexec", Protocol::Udp) => log(view, &format!("Started UDP server on port  {port}")),
            ("netexec", _) => log(view, &format!("Started HTTP server on port {port}")),
            _ => {}
        }
    }
    match command {
        "serve-hostname" => log(view, &format!("Serving on port {port}.")),
        "liveness" => view.container_mut().changes_at = Some(view.now + HEALTHY_FOR),
        "guestbook" => guestbook::register(view, flags),
        _ => {}
    }
    let delay = flags.value("delay-shutdown").and_then(|seconds| seconds.parse::<u16>().ok());
    Ok(match (delay, command) {
        (Some(seconds @ 1..), _) => {
            let on_term = Some((Duration::from_secs(seconds.into()), 0));
            ProgramState::Running { end: None, on_term }
        }
        (_, "netexec") => runs(0),
        _ => runs(143),
    })
}

/// Returns the port and protocol that an environment variable sets for `porter`.
fn porter_port(name: &str) -> Option<(&str, Protocol)> {
    let mut prefixes = PORTER_PREFIXES.iter();
    prefixes.find_map(|(prefix, protocol)| Some((name.strip_prefix(prefix)?, *protocol)))
}

/// Writes a line to the container's log, as Go's `log` package does.
fn log(view: &mut View<'_>, line: &str) {
    let now = view.now;
    view.container_mut().log(now, Stream::Err, &format!("{} {line}\n", slash_timestamp(now)));
}

/// Returns a query parameter, or an empty string.
fn parameter(request: &HttpRequest, name: &str) -> String {
    request.parameters().into_iter().find(|(key, _)| key == name).unwrap_or_default().1
}

/// Responds to a request on a subcommand's listener.
pub(crate) fn respond(
    view: &mut View<'_>,
    (command, listener): (&str, &Listener),
    request: &HttpRequest,
    client: &str,
) -> Reply {
    let host = view.container().config.place.hostname.clone();
    let age = view.now.since(listener.since);
    Reply::Ready(match (command, request.path.as_str()) {
        ("netexec", _) => return netexec::respond(view, listener.port, request, client),
        ("guestbook", _) => return guestbook::respond(view, request),
        ("webhook" | "crd-conversion-webhook", _) => {
            return webhook::respond(view, command, request);
        }
        ("porter", _) => porter(view, listener, request),
        ("serve-hostname", _) => {
            let kind = [STREAM, DATAGRAM].into_iter().find(|kind| request.method == *kind);
            log(view, &format!("{} request from {client}:41234", kind.unwrap_or("HTTP")));
            plain(200, &host)
        }
        ("liveness", "/healthz") if age < HEALTHY_FOR => plain(200, "ok"),
        ("liveness", "/healthz") => plain(500, &format!("error: {}", age.as_secs())),
        ("liveness", "/redirect") => {
            let location = parameter(request, "loc");
            let body = format!("<a href=\"{location}\">Found</a>.\n\n");
            let page = HttpResponse::new(302, "text/html; charset=utf-8", body);
            HttpResponse { location: location.into(), ..page }
        }
        ("liveness", "/started") => plain(200, &format!("{}s", age.as_secs())),
        ("nettest", "/read" | "/write") => nettest(view, request),
        ("nettest", "/status" | "/quit") => unsimulated_path(request),
        ("test-webserver", path) => serve_file(view, "/", path, "go"),
        _ => plain(404, "404 page not found\n"),
    })
}

fn unsimulated_path(request: &HttpRequest) -> HttpResponse {
    plain(501, &format!("agnhost: {} is not simulated\n", request.path)).declined()
}

/// Responds with the value of the port's environment variable.
fn porter(view: &View<'_>, listener: &Listener, request: &HttpRequest) -> HttpResponse {
    let container = view.container();
    let port = listener.port.to_string();
    let mut env = container.config.env.iter();
    let found = env.find(|(name, _)| porter_port(name) == Some((&port, listener.protocol)));
    let body = found.map_or("", |(_, value)| value.as_str());
    if container.server_args.iter().any(|arg| arg == "--json-response") {
        let json = Value::map([("Method", request.method.as_str().into()), ("Body", body.into())]);
        return HttpResponse::new(200, "application/json", json.to_json());
    }
    // Go detects the content type from the body.
    match body.starts_with('<') {
        true => HttpResponse::new(200, "text/html; charset=utf-8", body),
        false => plain(200, body),
    }
}

/// Counts the writes of each source, and reports the counts. It contacts no peers.
fn nettest(view: &mut View<'_>, request: &HttpRequest) -> HttpResponse {
    let host: Value = view.container().config.place.hostname.as_str().into();
    let received = &mut view.container_mut().server_state;
    let count = |text: &Str| text.parse::<i64>().unwrap_or(0);
    if request.path == "/read" {
        let counts = received.iter().map(|(source, it)| (source.clone(), count(it).into()));
        let counts = counts.collect::<Fields>().into();
        let state = Value::map([("Hostname", host), ("Received", counts)]);
        return plain(200, &state.to_json());
    }
    let body = orrery_manifest::parse_json(&request.body).unwrap_or_default();
    let source = Str::from(body.at("Source").text());
    if !source.is_empty() {
        let writes = received.get(&source).map_or(0, count) + 1;
        guestbook::store(view, source, writes.to_string().into());
    }
    plain(200, &(Value::map([("Hostname", host)]).to_json() + "\n"))
}
