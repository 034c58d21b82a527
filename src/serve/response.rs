//! HTTP responses for hyper, with a complete body or one streamed from the simulation.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use hyper::body::{Body, Bytes, Frame, SizeHint};
use hyper::header::{CONTENT_TYPE, HeaderName, HeaderValue, LOCATION, RETRY_AFTER, WARNING};
use hyper::{Response, StatusCode};
use tokio::sync::mpsc::Receiver;

use super::bridge::ResponseChunk;
use orrery_api::HttpResponse;
use orrery_api::bytes::from_text;

pub(super) enum ResponseBody {
    /// A complete body; `None` once it has been sent.
    Full(Option<Bytes>),
    /// A body that arrives in chunks.
    Streamed(Receiver<ResponseChunk>),
}

impl Body for ResponseBody {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, io::Error>>> {
        match &mut *self {
            Self::Full(bytes) => Poll::Ready(bytes.take().map(|bytes| Ok(Frame::data(bytes)))),
            Self::Streamed(chunks) => chunks.poll_recv(cx).map(|chunk| match chunk {
                Some(ResponseChunk::Frames(text)) => {
                    Some(Ok(Frame::data(from_text(&text).into_owned().into())))
                }
                Some(ResponseChunk::End | ResponseChunk::Response(_)) => None,
                // The simulated connection was cut, so the real one is reset.
                None => Some(Err(io::ErrorKind::ConnectionReset.into())),
            }),
        }
    }

    fn is_end_stream(&self) -> bool {
        matches!(self, Self::Full(None))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Self::Full(bytes) => {
                SizeHint::with_exact(bytes.as_ref().map_or(0, |bytes| bytes.len() as u64))
            }
            Self::Streamed(_) => SizeHint::default(),
        }
    }
}

/// Builds a 200 response with `bytes` as its body.
pub(super) fn from_bytes(media_type: &'static str, bytes: Vec<u8>) -> Response<ResponseBody> {
    let mut response = Response::new(ResponseBody::Full(Some(bytes.into())));
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
    response
}

/// Converts a simulated response to hyper's type. A streamed body is read from `chunks`.
pub(super) fn from_simulated(
    simulated: &HttpResponse,
    chunks: Receiver<ResponseChunk>,
) -> Response<ResponseBody> {
    let body = match simulated.streams {
        true => ResponseBody::Streamed(chunks),
        false => ResponseBody::Full(Some(Bytes::copy_from_slice(&from_text(&simulated.body)))),
    };
    let mut response = Response::new(body);
    *response.status_mut() =
        StatusCode::from_u16(simulated.code).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(simulated.media_type));
    headers.insert("cache-control", HeaderValue::from_static("no-cache, private"));
    if simulated.retry_after_secs > 0 {
        headers.insert(RETRY_AFTER, simulated.retry_after_secs.into());
    }
    let location = HeaderValue::from_str(&simulated.location).ok().filter(|it| !it.is_empty());
    headers.extend(location.map(|location| (LOCATION, location)));
    for (name, value) in &simulated.headers {
        // hyper frames the body itself.
        let is_framing = ["content-length", "transfer-encoding", "connection"]
            .contains(&name.to_lowercase().as_str());
        if let (Ok(name), Ok(value), false) =
            (name.parse::<HeaderName>(), value.parse(), is_framing)
        {
            headers.append(name, value);
        }
    }
    for warning in simulated.warnings.iter() {
        // Warnings are quoted strings, and a header cannot hold control characters.
        let quoted = warning.replace('\\', "\\\\").replace('"', "\\\"");
        let plain: String = quoted.chars().filter(|c| !c.is_control()).collect();
        if let Ok(value) = HeaderValue::from_bytes(format!("299 - \"{plain}\"").as_bytes()) {
            headers.append(WARNING, value);
        }
    }
    response
}
