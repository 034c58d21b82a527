//! `--raw` for `kubectl get`, `create`, `replace` and `delete`: sends a plain HTTP request to an
//! API path.
//!
//! Models kubectl/pkg/rawhttp/raw.go and client-go's decoding of error responses. The response body
//! is printed unchanged.

use std::sync::Arc;

use super::command::Invocation;
use super::create::data;
use super::error::Error;
use super::step::{CommandEnv, Ctx, Flow, Next, RequestOptions};
use super::task::Task;
use orrery_api::rpc::{Call, ResponseBody};
use orrery_api::{HttpRequest, HttpResponse, Status, Str, quote};
use orrery_manifest as manifest;

/// The task that sends a raw request.
#[derive(Clone, Debug)]
pub struct Raw {
    request: Arc<HttpRequest>,
}

impl Raw {
    /// Returns a task that sends a GET request to `path`.
    pub fn get(path: &str) -> Result<Task, Error> {
        Self::of(HttpRequest::get(path))
    }

    /// Returns a task that sends a DELETE request to `path`.
    pub fn delete(path: &str) -> Result<Task, Error> {
        Self::of(HttpRequest { method: Str::new_static("DELETE"), ..HttpRequest::get(path) })
    }

    /// Returns a task that sends the single `-f` file to the `--raw` path.
    pub fn file(
        method: &'static str,
        invocation: &Invocation,
        env: &CommandEnv,
    ) -> Result<Task, Error> {
        let [name] = invocation.flags.list("filename") else {
            return Err(Error::plain("--raw can only use a single local file or stdin"));
        };
        let text = match name.as_str() {
            "-" => env.stdin.clone().unwrap_or_default(),
            name => data::read_file(env, name)?,
        };
        let (documents, error) = manifest::read(&text);
        let (Some(document), None) = (documents.into_iter().next(), &error) else {
            let message = error.map_or_else(String::new, |error| error.message.to_string());
            return Err(Error::plain(message));
        };
        let request = HttpRequest::post(invocation.flags.text("raw"), document.value.to_json());
        Self::of(HttpRequest { method: Str::new_static(method), ..request })
    }

    fn of(request: HttpRequest) -> Result<Task, Error> {
        if !request.path.starts_with('/') {
            let path = quote(&request.path);
            return Err(Error::plain(format!(
                "--raw must be a valid URL path: parse {path}: invalid URI for request"
            )));
        }
        Ok(Task::from(Self { request: Arc::new(request) }))
    }

    /// Sends the request and prints the response.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let call = Call::Http(self.request.clone());
        let response = match ctx.request(call, RequestOptions::default())?? {
            ResponseBody::Http(response) => response,
            _ => return Err(Error::plain("unexpected response from the server").into()),
        };
        if response.code >= 400 {
            return Err(status_error(&response).into());
        }
        if response.streams {
            let text = "--raw cannot stream a watch here; use kubectl get --watch";
            return Err(Error::plain(text).into());
        }
        ctx.print(response.body.as_str());
        Ok(Next::Exit(0))
    }
}

/// Converts an HTTP error response into an API status error. A server error that is plain text is
/// quoted, as in client-go's NewGenericServerResponse.
pub fn status_error(response: &HttpResponse) -> Error {
    let parsed = manifest::parse_json(&response.body).unwrap_or_default();
    if (500..=502).contains(&response.code) && response.media_type.starts_with("text/") {
        let text = quote(response.body.trim());
        let message =
            format!("an error on the server ({text}) has prevented the request from succeeding");
        return Status::new(response.code, orrery_api::Reason::InternalError, message).into();
    }
    Status::read(response.code, &parsed).into()
}
