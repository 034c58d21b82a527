//! The paths with which podinfo, httpbin and whoami delay a response or choose its status code.

use super::http::plain;
use super::images::ResolvedImage;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::Duration;

/// The paths of podinfo that only report on it.
const PODINFO_PAGES: [&str; 5] = ["/", "/api/info", "/healthz", "/readyz", "/version"];

/// Returns the longest delay of an image's server in seconds, if it is a test server.
fn delay_max(image: &ResolvedImage) -> Option<u64> {
    image.known()?.number("delay-max").map(u64::from)
}

/// The longest wait of whoami.
const WAIT_MAX: Duration = Duration::from_secs(3600);

fn is_whoami(image: &ResolvedImage) -> bool {
    image.known().is_some_and(|it| it.name == "traefik/whoami")
}

fn unknown_path() -> HttpResponse {
    plain(501, "this path of the server is not simulated\n").declined()
}

/// Returns the time for which a server waits before it answers a request.
pub(crate) fn delay(image: &ResolvedImage, request: &HttpRequest) -> Duration {
    if is_whoami(image) {
        let wait = request.query.split('&').find_map(|it| it.strip_prefix("wait="));
        return wait.and_then(super::overrides::duration).unwrap_or_default().min(WAIT_MAX);
    }
    let seconds = request.path.strip_prefix("/delay/").and_then(|it| it.parse::<u64>().ok());
    let seconds = seconds.and_then(|seconds| Some(seconds.min(delay_max(image)?)));
    Duration::from_secs(seconds.unwrap_or(0))
}

/// Returns a test server's response, unless that is its usual page.
pub(crate) fn respond(image: &ResolvedImage, request: &HttpRequest) -> Option<HttpResponse> {
    if is_whoami(image) {
        return match request.path.as_str() {
            "/bench" => Some(plain(200, "1")),
            "/health" if request.method != "POST" => Some(plain(200, "")),
            "/api" | "/data" | "/echo" | "/health" => Some(unknown_path()),
            _ => None,
        };
    }
    delay_max(image)?;
    let is_podinfo = image.known()?.like() == "podinfo";
    let json = |code: u16, key: &str, value: u16| {
        let body = format!("{{\n  \"{key}\": {value}\n}}");
        HttpResponse::new(code, "application/json", if is_podinfo { &body } else { "" })
    };
    let (page, number) = request.path.rsplit_once('/')?;
    Some(match (page, number.parse::<u16>()) {
        ("/status", Ok(code @ 200..600)) => json(code, "status", code),
        ("/delay", Ok(seconds)) if is_podinfo => json(200, "delay", seconds),
        ("/delay", Ok(_)) => return None,
        _ if is_podinfo && PODINFO_PAGES.contains(&request.path.as_str()) => return None,
        _ if !is_podinfo && matches!(request.path.as_str(), "/" | "/get") => return None,
        _ => unknown_path(),
    })
}
