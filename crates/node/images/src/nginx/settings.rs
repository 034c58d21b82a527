//! The directives that shape a response's headers and its log line.
//!
//! Models `default_type`, mime.types, `server_tokens` and `access_log`.

use super::Site;
use super::request::{Context, matched};
use crate::view::View;
use orrery_api::HttpRequest;
use orrery_userland::files::absolute_path;

/// The image's log file, a symlink to stdout unless a volume hides it.
pub(super) const ACCESS_LOG: &str = "/var/log/nginx/access.log";
/// The common entries of mime.types, with their extensions. nginx has the first three built in.
const MEDIA_TYPES: [(&str, &str); 12] = [
    ("text/html", "html htm"),
    ("image/gif", "gif"),
    ("image/jpeg", "jpg jpeg"),
    ("application/javascript", "js"),
    ("application/json", "json"),
    ("application/octet-stream", "bin"),
    ("application/pdf", "pdf"),
    ("image/png", "png"),
    ("image/svg+xml", "svg"),
    ("text/css", "css"),
    ("text/plain", "txt"),
    ("text/xml", "xml"),
];

/// Returns a media type if responses can have it.
pub(super) fn known_type(name: &str) -> Option<&'static str> {
    MEDIA_TYPES.iter().map(|(known, _)| *known).find(|known| *known == name)
}

/// Where nginx logs a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum AccessLog {
    Off,
    Stdout,
    File(String),
}

impl Context<'_> {
    fn setting(&self, name: &'static str) -> Option<&str> {
        self.inherited(name).first().map(|directive| directive.arg(1))
    }

    /// Returns the `Content-Type` for a path.
    pub(super) fn media_type(&self, path: &str) -> &'static str {
        let has_all = self.inherited("include").iter().any(|it| it.arg(1).ends_with("mime.types"));
        let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
        let mut types = MEDIA_TYPES.iter().take(if has_all { MEDIA_TYPES.len() } else { 3 });
        let found = types.find(|(_, extensions)| super::syntax::lists(extensions, extension));
        let default = || self.setting("default_type").and_then(known_type);
        found.map(|(name, _)| *name).or_else(default).unwrap_or("text/plain")
    }

    /// Returns the name in the `Server` header and on error pages.
    pub(super) fn server_name(&self, view: &View<'_>) -> String {
        match self.setting("server_tokens") {
            Some("off") => "nginx".to_owned(),
            _ => super::server_name(view),
        }
    }

    pub(super) fn access_log(&self, view: &View<'_>) -> AccessLog {
        match self.setting("access_log").unwrap_or(ACCESS_LOG) {
            "off" | "/dev/null" => AccessLog::Off,
            "/dev/stdout" | "/dev/stderr" => AccessLog::Stdout,
            ACCESS_LOG if !view.is_mounted(ACCESS_LOG) => AccessLog::Stdout,
            path => AccessLog::File(absolute_path("/etc/nginx", path)),
        }
    }
}

impl Site {
    /// Returns whether nginx logs a request to stdout, and cannot forward it.
    pub fn logs_probe(&self, view: &View<'_>, port: u16, request: &HttpRequest) -> bool {
        let ctx = matched((self, port), request, "");
        let has_proxy = || self.main.descendants().iter().any(|it| it.name() == "proxy_pass");
        let may_forward =
            ctx.own("proxy_pass").is_some() || ctx.own("try_files").is_some() && has_proxy();
        !may_forward && ctx.access_log(view) == AccessLog::Stdout
    }
}
