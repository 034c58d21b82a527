//! What the `proxy` subresource does for browsers: it redirects to a path with a trailing slash,
//! and rewrites the links of a page so that they lead through the proxy too.
//!
//! Models apimachinery/pkg/util/proxy: proxyRedirectsforRootPath and Transport.

use orrery_api::{HttpRequest, HttpResponse};

/// The header with the path that the client requested.
pub(crate) const FORWARDED_URI: &str = "x-forwarded-uri";

/// Returns the redirect for a request whose path ends with `proxy`. A client without a
/// `User-Agent` is the simulated kubectl, which would follow it.
pub(crate) fn redirect(request: &HttpRequest) -> Option<HttpResponse> {
    let uri = request.header(FORWARDED_URI);
    let is_read = matches!(request.method.as_str(), "GET" | "HEAD");
    let is_bare = request.path == "/" && uri.ends_with("/proxy");
    (is_read && is_bare && !request.header("user-agent").is_empty()).then(|| {
        let separator = if request.query.is_empty() { "" } else { "?" };
        let location = format!("{uri}/{separator}{}", request.query).into();
        HttpResponse { location, ..HttpResponse::new(301, "text/plain", "") }
    })
}

/// Prefixes the absolute paths of a response with the proxy's path. Returns `None` if it has none.
pub(crate) fn rewrite(request: &HttpRequest, response: &HttpResponse) -> Option<HttpResponse> {
    let uri = request.header(FORWARDED_URI);
    let prefix = uri.strip_suffix(request.path.as_str()).unwrap_or(uri);
    let mut rewritten = response.clone();
    if response.location.starts_with('/') {
        rewritten.location = format!("{prefix}{}", response.location).into();
    } else if response.media_type.starts_with("text/html") {
        let mut pieces = response.body.split("=\"/");
        let mut body = pieces.next()?.to_owned();
        for piece in pieces {
            let is_link = [" href", " src", " action"].iter().any(|name| body.ends_with(name));
            let is_local = is_link && !piece.starts_with('/');
            body.extend(["=\"", if is_local { prefix } else { "" }, "/", piece]);
        }
        rewritten.body = body.into();
    }
    (rewritten != *response).then_some(rewritten)
}
