//! The responses and request logs that annotations and profiles give to a running program.

use super::closeness;
use crate::container::ContainerInstance;
use crate::http::plain;
use crate::listeners::Protocol;
use crate::template::{Context, as_lines};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_userland::Stream;
use orrery_userland::net::reason_phrase;

fn text_response(code: u16, body: Option<&str>) -> HttpResponse {
    plain(code, &as_lines(body.unwrap_or(reason_phrase(code))))
}

impl ContainerInstance {
    /// Returns whether it counts or logs its requests, so that no probe may be skipped.
    pub(crate) fn notices_probes(&self) -> bool {
        self.described().is_some_and(|it| {
            it.fail_from_request.is_some() || it.fail_after.is_some() || !it.request_log.is_empty()
        })
    }

    fn has_begun_to_fail(&self) -> bool {
        let Some(described) = self.described() else { return false };
        let age = self.last_request_at.since(self.config.started);
        described.fail_from_request.is_some_and(|first| first <= self.request_count)
            || described.fail_after.is_some_and(|after| after <= age)
    }

    /// Returns whether it is told to answer every request with an error.
    pub(crate) fn answers_with_error(&self) -> bool {
        self.overrides.0.status.is_some_and(|code| code >= 400)
            || self.dependencies.lacks_majority
            || self.has_begun_to_fail()
    }

    /// Returns whether it fails a health check that has no path.
    pub(crate) fn is_unhealthy(&self) -> bool {
        let needs_calls = self.described().is_some_and(|it| it.probes_need_calls);
        self.answers_with_error() || needs_calls && self.dependencies.failed_call.is_some()
    }
}

impl View<'_> {
    /// Returns whether the server on a port fails a health check that has no path.
    #[doc(hidden)]
    pub fn is_unhealthy(&self, port: u16) -> bool {
        let container = self.listener(port).and_then(|(at, _)| self.containers[at].as_ref());
        container.is_some_and(ContainerInstance::is_unhealthy)
    }

    /// Returns the current container's response, if an annotation or a profile decides it.
    pub(crate) fn stated_response(
        &self,
        protocol: Protocol,
        request: &HttpRequest,
        client: &str,
    ) -> Option<HttpResponse> {
        let container = self.container();
        let overrides = &container.overrides.0;
        let status = overrides.status.unwrap_or(200);
        let literal = || {
            let is_set = overrides.status.is_some() || overrides.response.is_some();
            is_set.then(|| text_response(status, overrides.response.as_deref()))
        };
        let Some(described) = container.described() else { return literal() };
        if container.dependencies.lacks_majority {
            return Some(text_response(503, Some("this replica cannot reach a majority")));
        }
        if let Some(failure) = container.dependencies.failed_call.as_deref() {
            let is_probe =
                client.is_empty() || request.header("user-agent").starts_with("kube-probe/");
            let mut paths = described.paths_need_calls.iter();
            if is_probe && described.probes_need_calls
                || paths.any(|path| closeness(path, &request.path).is_some())
            {
                return Some(text_response(503, Some(failure)));
            }
        }
        let context = Context::new(container, self.now).with_request(request, client);
        let filled = |code, body: Option<&str>| {
            text_response(code, body.map(|it| context.fill(it)).as_deref())
        };
        if container.has_begun_to_fail() {
            return Some(filled(500, described.fail_response.as_deref()));
        }
        let is_http = !matches!(protocol, Protocol::Tcp | Protocol::Grpc);
        if described.fills_response {
            return is_http.then(|| filled(status, overrides.response.as_deref()));
        }
        literal().or_else(|| {
            let responses = described.responses.iter().filter(|_| is_http);
            let matches =
                responses.filter_map(|it| Some((closeness(&it.path, &request.path)?, it)));
            let (_, response) = matches.max_by_key(|(closeness, _)| *closeness)?;
            Some(filled(response.status, response.body.as_deref()))
        })
    }

    /// Writes the current container's `request-log`. A forwarded request has no status yet.
    pub(crate) fn log_request(&mut self, request: &HttpRequest, client: &str, status: Option<u16>) {
        let now = self.now;
        let container = self.container_mut();
        let Some(described) = container.described().filter(|it| !it.request_log.is_empty()) else {
            return;
        };
        let context =
            Context { status, ..Context::new(container, now).with_request(request, client) };
        let text = as_lines(&context.fill(&described.request_log));
        container.log(now, Stream::Out, &text);
    }
}
