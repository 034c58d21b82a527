//! agnhost, the test image of Kubernetes that its documentation uses.
//!
//! Models the subcommands of test/images/agnhost that serve requests.

use super::launch::{done, failed, not_simulated, runs};
use super::listeners::{Handler, Protocol};
use super::servers::{option, serve};
use super::startup::slash_timestamp;
use super::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str, Timestamp};
use orrery_programs::{ProgramState, Stream, World};
use orrery_sim::{Duration, Time};

/// The time after which the `liveness` server reports that it is unhealthy.
const HEALTHY_FOR: Duration = Duration::from_secs(10);
/// The subcommands that exist and are not simulated.
const OTHER_COMMANDS: &str = "audit-proxy connect crd-conversion-webhook dns-server-list \
    dns-suffix entrypoint-tester etc-hosts fake-gitserver guestbook inclusterclient \
    logs-generator mounttest net nettest port-forward-tester porter stress webhook";

/// Starts `agnhost SUBCOMMAND`.
pub fn start(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let (command, flag, default) = match args.first().map_or("", Str::as_str) {
        "" => return done(0, "Usage:\n  app [command]\n"),
        "pause" => {
            view.print(Stream::Out, "Paused\n");
            return runs(2);
        }
        "netexec" => ("netexec", "--http-port", "8080"),
        "serve-hostname" => ("serve-hostname", "--port", "9376"),
        "liveness" => ("liveness", "--port", "8080"),
        "test-webserver" => ("test-webserver", "--port", "80"),
        "grpc-health-checking" => ("grpc-health-checking", "--port", "5000"),
        other if OTHER_COMMANDS.split(' ').any(|known| known == other) => {
            return not_simulated(&format!("agnhost {other}"));
        }
        other => return failed(1, format!("Error: unknown command \"{other}\" for \"app\"\n")),
    };
    let port = option(args, flag).unwrap_or(default);
    let state = serve(view, port, Handler::Agnhost(command));
    let (now, container) = (view.now, view.container_mut());
    let (ProgramState::Running { .. }, Some(listener)) = (&state, container.listeners.last_mut())
    else {
        return state;
    };
    let line = match command {
        "netexec" => format!("Started HTTP server on port {port}"),
        "serve-hostname" => format!("Serving on port {port}."),
        "liveness" => {
            container.changes_at = Some(now + HEALTHY_FOR);
            return state;
        }
        "grpc-health-checking" => {
            listener.protocol = Protocol::Grpc;
            return state;
        }
        _ => return state,
    };
    container.log(now, Stream::Err, &format!("{} {line}\n", slash_timestamp(now)));
    state
}

/// Responds to a request for a subcommand that has listened since `since`.
pub fn respond(
    view: &View<'_>,
    (command, since): (&str, Time),
    request: &HttpRequest,
    client: &str,
) -> HttpResponse {
    let text = |code, body: &str| HttpResponse::new(code, "text/plain; charset=utf-8", body);
    let (host, age) = (&view.container().config.place.hostname, view.now.since(since));
    match (command, request.path.as_str()) {
        ("serve-hostname", _) | ("netexec", "/hostname" | "/hostName") => text(200, host),
        ("liveness", "/healthz") if age < HEALTHY_FOR => text(200, "ok"),
        ("liveness", "/healthz") => text(500, &format!("error: {}", age.as_secs())),
        ("liveness", "/started") => text(200, &format!("{}s", age.as_secs())),
        ("netexec", "/healthz" | "/readyz") | ("test-webserver", "/") => text(200, ""),
        ("netexec", "/clientip") => text(200, &format!("{client}:41234")),
        ("netexec", "/echo") => {
            let message = request.parameters().into_iter().find(|(name, _)| name == "msg");
            text(200, &message.unwrap_or_default().1)
        }
        ("netexec", "/dial" | "/exit" | "/header" | "/redirect" | "/shell" | "/shutdown") => {
            text(501, &format!("agnhost: {} is not simulated\n", request.path))
        }
        ("netexec", _) => text(200, &format!("NOW: {}", Timestamp::at(view.now))),
        _ => text(404, "404 page not found\n"),
    }
}
