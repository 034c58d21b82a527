//! The data that `nc` sends to a server, and what it prints of the response.
//!
//! Departure: all of stdin is sent at once. It travels as an HTTP request: as itself if it is one,
//! and otherwise as the body of a request whose method is [`STREAM`] or [`DATAGRAM`].

use super::headers::{joined, response_lines};
use super::{ProgramOutput, Reach};
use crate::Stream;
use orrery_api::{HttpRequest, HttpResponse, Str};
use orrery_sim::Time;

/// The method of a request that carries data over TCP that is not HTTP.
pub const STREAM: &str = "TCP";
/// The method of a request that carries a UDP datagram.
pub const DATAGRAM: &str = "UDP";

impl Reach {
    /// Returns the request that carries the data to send; `None` if there is none.
    pub fn request(&self) -> Option<HttpRequest> {
        let raw = |method| HttpRequest {
            method: Str::new_static(method),
            ..HttpRequest::post("/", self.data.clone())
        };
        match self.is_udp {
            _ if self.data.is_empty() => None,
            true => Some(raw(DATAGRAM)),
            false => Some(parse_request(&self.data).unwrap_or_else(|| raw(STREAM))),
        }
    }

    /// Returns what `nc` prints of a response to its data.
    pub(super) fn received(&self, response: &HttpResponse, now: Time) -> ProgramOutput {
        let Some(request) = self.request() else { return Vec::new() };
        let is_raw = [STREAM, DATAGRAM].contains(&request.method.as_str());
        let head = || joined("", &response_lines(response, now, (false, false)), "\r\n") + "\r\n";
        vec![match response.code {
            200 if is_raw => (Stream::Out, response.body.to_string().into()),
            501 if is_raw => (Stream::Err, format!("nc: {}", response.body).into()),
            _ => (Stream::Out, (head() + &response.body).into()),
        }]
    }
}

/// Parses text that was written as an HTTP/1 request.
fn parse_request(text: &str) -> Option<HttpRequest> {
    let text = text.replace("\r\n", "\n");
    let (head, body) = text.split_once("\n\n")?;
    let mut lines = head.lines();
    let [method, target, "HTTP/1.0" | "HTTP/1.1"] =
        lines.next()?.split(' ').collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let header = |(name, value): (&str, &str)| (name.to_lowercase().into(), value.trim().into());
    let headers = lines.filter_map(|line| line.split_once(':')).map(header).collect();
    Some(HttpRequest { method: method.into(), headers, ..HttpRequest::post(target, body) })
}
