//! What the nginx-based proxies share: default pages, request headers, and the limits that end a
//! loop of proxies.

use super::{HttpReply, RoutingVerdict, unsimulated};
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_userland::net::reason_phrase;

/// Maximum number of proxies that one request may pass.
pub const PROXY_HOPS_MAX: u8 = 20;
/// Maximum length of a proxied path, which a rewrite can multiply at each hop. Models nginx's
/// `large_client_header_buffers`.
pub const PROXY_PATH_BYTES_MAX: usize = 8 << 10;
/// The header that counts the proxies that a request has passed.
const HOPS_HEADER: &str = "x-orrery-hops";

/// Returns the default page for a status code.
pub(crate) fn page(code: u16) -> HttpResponse {
    let text = match code {
        302 => "302 Found".to_owned(),
        _ => format!("{code} {}", reason_phrase(code)),
    };
    let body = format!(
        "<html>\r\n<head><title>{text}</title></head>\r\n<body>\r\n<center><h1>{text}</h1></center>\r\n\
         <hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    HttpResponse::new(code, "text/html", body)
}

/// Returns a reply with the default page for `code` and the reason for it.
pub(crate) fn error_page(code: u16, verdict: RoutingVerdict) -> HttpReply {
    HttpReply::Respond(page(code), verdict)
}

/// Returns the redirect that a rule makes.
pub(crate) fn redirect(code: u16, rule: Str, to: String) -> HttpReply {
    let location = Str::from(to);
    let response = HttpResponse { location: location.clone(), ..page(code) };
    HttpReply::Respond(response, RoutingVerdict::Redirected(rule, location))
}

/// Returns the 501 of a rule whose response depends on options that are not simulated.
pub(crate) fn not_simulated(rule: Str, options: &[String]) -> HttpReply {
    let body = format!("{rule}: {}\n", unsimulated::message(options));
    let verdict = RoutingVerdict::NotSimulated(rule, options.join(", ").into());
    HttpReply::Respond(HttpResponse::new(501, "text/plain", body).declined(), verdict)
}

/// Returns a request's path with its query.
pub(crate) fn request_uri(request: &HttpRequest) -> String {
    with_query(&request.path, request)
}

/// Appends a request's query to a path.
pub(crate) fn with_query(path: &str, request: &HttpRequest) -> String {
    let separator = if request.query.is_empty() { "" } else { "?" };
    format!("{path}{separator}{}", request.query)
}

/// Replaces a request header; an empty value removes it.
pub(crate) fn set_header(request: &mut HttpRequest, name: &str, value: &str) {
    let name = Str::from(name.to_ascii_lowercase());
    request.headers.retain(|(key, _)| *key != name);
    request.headers.extend((!value.is_empty()).then(|| (name, value.into())));
}

/// Returns a request's `X-Forwarded-For` with the client appended.
pub(crate) fn forwarded_for(request: &HttpRequest, client: &str) -> String {
    match request.header("x-forwarded-for") {
        "" => client.to_owned(),
        proxies => format!("{proxies}, {client}"),
    }
}

/// Counts a hop if `reply` proxies `received`, or returns a 502 that names the exceeded limit. The
/// count comes from `received`, so a route's header filters cannot reset it.
pub(crate) fn limit_proxying(received: &HttpRequest, mut reply: HttpReply) -> HttpReply {
    let HttpReply::Proxy(_, request, RoutingVerdict::Routed(rule, ..)) = &mut reply else {
        return reply;
    };
    let hops: u8 = received.header(HOPS_HEADER).parse().unwrap_or(0);
    let (limit, unit) = if hops >= PROXY_HOPS_MAX {
        (PROXY_HOPS_MAX.into(), "proxy hops")
    } else if request.path.len() + request.query.len() > PROXY_PATH_BYTES_MAX {
        (PROXY_PATH_BYTES_MAX, "bytes in a proxied path")
    } else {
        set_header(request, HOPS_HEADER, &(hops + 1).to_string());
        return reply;
    };
    let reason = format!("simulation limit exceeded: more than {limit} {unit}");
    let response = HttpResponse::new(502, "text/plain", format!("{reason}\n"));
    HttpReply::Respond(response, RoutingVerdict::InvalidRule(rule.clone(), reason.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Upstream;
    use orrery_api::Key;

    /// Proxies a request to the same proxy until it fails. Returns the hops and the response body.
    fn run_loop(filter: fn(&HttpRequest) -> HttpRequest) -> (u8, Str) {
        let mut request = HttpRequest::get("/a");
        for hops in 0..=PROXY_HOPS_MAX {
            let verdict = RoutingVerdict::Routed("rule".into(), Key::new("a", "b"), "to".into());
            let reply = HttpReply::Proxy(Upstream::new("self", 80), filter(&request), verdict);
            match limit_proxying(&request, reply) {
                HttpReply::Proxy(_, next, _) => request = next,
                HttpReply::Respond(response, _) => return (hops, response.body),
            }
        }
        panic!("the loop does not end");
    }

    #[test]
    fn a_loop_ends_at_a_named_limit() {
        let expected = (20, "simulation limit exceeded: more than 20 proxy hops\n".into());
        assert_eq!(run_loop(HttpRequest::clone), expected);
        assert_eq!(run_loop(|_| HttpRequest::get("/")), expected, "with headers removed");
        let (hops, body) =
            run_loop(|it| HttpRequest { path: it.path.repeat(2).into(), ..it.clone() });
        assert!(hops == 12 && body.contains("8192 bytes in a proxied path"), "{hops} {body}");
    }
}
