//! The `/healthz`, `/livez` and `/readyz` endpoints.
//!
//! Models apiserver/pkg/server/healthz. The checks cover what can fail in the simulation: etcd and
//! the initial cache sync.

use super::parameters::{self, Parameters};
use crate::{Apiserver, CachePhase};
use orrery_api::{HttpRequest, HttpResponse};

/// The name of each check and whether it passes.
type Checks = [(&'static str, bool)];

impl Apiserver {
    /// Returns the status with which a request without credentials, such as a probe, is answered.
    #[doc(hidden)]
    pub fn anonymous_status(&self, request: &HttpRequest) -> u16 {
        if !self.settings.options.allows_anonymous {
            return 401;
        }
        let segments = request.segments();
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        match self.serve_health(&segments, &request.parameters()) {
            Some(response) => response.code,
            None if segments == ["version"] => 200,
            None => 403,
        }
    }

    pub(super) fn serve_health(
        &self,
        segments: &[&str],
        parameters: &Parameters,
    ) -> Option<HttpResponse> {
        let has_etcd = self.store.outage.is_none();
        let mut checks = vec![("ping", true), ("log", true), ("etcd", has_etcd)];
        if segments.first() == Some(&"readyz") {
            checks.push(("etcd-readiness", has_etcd));
            checks.push(("informer-sync", self.phase != CachePhase::Loading));
        }
        checks.push(("poststarthook/rbac/bootstrap-roles", self.is_bootstrapped));
        serve(segments, &checks, parameters)
    }
}

/// Serves a health path such as `readyz` or `livez/ping`. Returns `None` for any other path.
fn serve(segments: &[&str], checks: &Checks, parameters: &Parameters) -> Option<HttpResponse> {
    let (name, rest) = segments.split_first()?;
    if !matches!(*name, "healthz" | "livez" | "readyz") {
        return None;
    }
    let check_name = rest.join("/");
    if !check_name.is_empty() {
        let (_, passes) = checks.iter().find(|(check, _)| *check == check_name)?;
        return Some(match passes {
            true => plain(200, "ok".to_owned()),
            false => plain(500, "internal server error: reason withheld\n".to_owned()),
        });
    }
    let excluded =
        |check: &str| parameters.iter().any(|(name, value)| name == "exclude" && value == check);
    let mut lines = String::new();
    for (check, passes) in checks {
        lines += &match (excluded(check), passes) {
            (true, _) => format!("[+]{check} excluded: ok\n"),
            (false, true) => format!("[+]{check} ok\n"),
            (false, false) => format!("[-]{check} failed: reason withheld\n"),
        };
    }
    if checks.iter().any(|(check, passes)| !passes && !excluded(check)) {
        return Some(plain(500, lines + &format!("{name} check failed\n")));
    }
    Some(match parameters::is_true(parameters, "verbose") {
        true => plain(200, lines + &format!("{name} check passed\n")),
        false => plain(200, "ok".to_owned()),
    })
}

fn plain(code: u16, text: String) -> HttpResponse {
    HttpResponse::new(code, "text/plain; charset=utf-8", text)
}
