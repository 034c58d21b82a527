//! kube-apiserver: authentication, authorization, admission, storage and watches.

pub use orrery_apiserver::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `CompletedRequest`")]
pub type Answered = CompletedRequest;

#[deprecated(note = "renamed to `RequestInfo`")]
pub type What = RequestInfo;
