//! HTTP responses for hyper, with a complete body or one streamed from the simulation.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use hyper::body::{Body, Bytes, Frame, SizeHint};
use hyper::header::{CONTENT_TYPE, HeaderValue, RETRY_AFTER, WARNING};
use hyper::{Response, StatusCode};
use tokio::sync::mpsc::Receiver;

use super::carrier::Piece;
use orrery_api::HttpResponse;

pub enum Reply {
    /// A complete body; `None` once it has been sent.
    Whole(Option<Bytes>),
    /// A body that arrives in chunks.
    Pieces(Receiver<Piece>),
}

impl Body for Reply {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, io::Error>>> {
        match &mut *self {
            Self::Whole(bytes) => Poll::Ready(bytes.take().map(|bytes| Ok(Frame::data(bytes)))),
            Self::Pieces(pieces) => pieces.poll_recv(cx).map(|piece| match piece {
                Some(Piece::Frames(text)) => Some(Ok(Frame::data(text.as_bytes().to_vec().into()))),
                Some(Piece::End | Piece::Answer(_)) => None,
                // The simulated connection was cut, so the real one is reset.
                None => Some(Err(io::ErrorKind::ConnectionReset.into())),
            }),
        }
    }

    fn is_end_stream(&self) -> bool {
        matches!(self, Self::Whole(None))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Self::Whole(bytes) => {
                SizeHint::with_exact(bytes.as_ref().map_or(0, |bytes| bytes.len() as u64))
            }
            Self::Pieces(_) => SizeHint::default(),
        }
    }
}

/// Builds a 200 response with `bytes` as its body.
pub fn of_bytes(media_type: &'static str, bytes: Vec<u8>) -> Response<Reply> {
    let mut response = Response::new(Reply::Whole(Some(bytes.into())));
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
    response
}

/// Converts a simulated response to hyper's type. A streamed body is read from `chunks`.
pub fn of(answer: &HttpResponse, pieces: Receiver<Piece>) -> Response<Reply> {
    let body = match answer.streams {
        true => Reply::Pieces(pieces),
        false => Reply::Whole(Some(Bytes::copy_from_slice(answer.body.as_bytes()))),
    };
    let mut response = Response::new(body);
    *response.status_mut() =
        StatusCode::from_u16(answer.code).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(answer.media_type));
    headers.insert("cache-control", HeaderValue::from_static("no-cache, private"));
    if answer.retry_after_secs > 0 {
        headers.insert(RETRY_AFTER, answer.retry_after_secs.into());
    }
    for warning in answer.warnings.iter() {
        // Warnings are quoted strings, and a header cannot hold control characters.
        let quoted = warning.replace('\\', "\\\\").replace('"', "\\\"");
        let plain: String = quoted.chars().filter(|c| !c.is_control()).collect();
        if let Ok(value) = HeaderValue::from_bytes(format!("299 - \"{plain}\"").as_bytes()) {
            headers.append(WARNING, value);
        }
    }
    response
}
