//! Public key infrastructure: X.509 certificates and signing requests, and their DER and PEM forms.
//!
//! `certificate` parses certificates, `issue` makes new ones and their keys, `signing_request` has
//! the requests, and `der` the encodings.
//!
//! Invariant: there is no cryptography. A signature is a digest, and secures nothing.

pub mod certificate;
pub mod der;
pub mod issue;
pub mod key;
mod signing_request;

pub use signing_request::SigningRequest;
