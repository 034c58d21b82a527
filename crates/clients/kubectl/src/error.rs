//! kubectl's errors and how they are printed.
//!
//! Models kubectl/pkg/cmd/util/helpers.go checkErr, StandardErrorMessage and AddSourceToErr.
//! Invariant: an API error keeps its reason when a source prefix is added to its message.

use orrery_api::{Cause, Reason, Status, Str, quote};
use orrery_sim::{Printout, wrap};

/// The reason a command failed, wholly or in part.
#[derive(Clone, PartialEq, Debug)]
pub enum Error {
    /// An error `Status` from the API server.
    Api(Box<Status>),
    /// A request that did not reach the API server.
    Unreachable(Box<Unreachable>),
    /// A client-side error, printed after `error: `.
    Plain(Printout),
    /// A name that kubectl or the server does not know, printed after `error: `.
    Unknown(Box<Unknown>, Printout),
    /// A client-side error, printed without a prefix.
    Bare(Printout),
    /// An error raised before discovery has run; discovery may resolve it.
    NeedsDiscovery(Box<Error>),
    /// A manifest that could not be loaded as an object.
    Manifest(Box<Error>),
    /// An aggregate of errors.
    Many(Vec<Error>),
    /// An error with the partial output to print before it.
    WithOutput(String, Box<Error>),
    /// An error that has already been reported.
    Silent,
}

/// What an [`Error::Unknown`] is about.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Unknown {
    Command(Str),
    /// A resource type on the command line.
    Resource(Str),
    /// The kind of a manifest.
    Kind {
        api_version: Str,
        kind: Str,
    },
    MetricsApi,
}

impl Unknown {
    pub fn error(self, text: String) -> Error {
        Error::Unknown(Box::new(self), text.into())
    }
}

/// A request that did not reach the API server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unreachable {
    /// The HTTP verb, such as `Get`.
    pub verb: &'static str,
    /// The request URL.
    pub url: String,
    /// The server's host and port.
    pub host: String,
    pub failure: ConnectionFailure,
    /// The TLS verification error, if the server's certificate was rejected.
    pub tls_error: Option<Str>,
}

/// The way in which a request got no response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConnectionFailure {
    Refused,
    TimedOut,
    /// A load balancer accepted the connection and closed it.
    Closed,
}

const TIMED_OUT: &str =
    "net/http: request canceled (Client.Timeout exceeded while awaiting headers)";

impl Error {
    /// Creates a client-side error.
    pub fn plain(text: impl Into<Printout>) -> Self {
        Self::Plain(text.into())
    }

    /// Creates a usage error. Models UsageErrorf.
    pub fn usage(path: &str, text: impl std::fmt::Display) -> Self {
        Self::Plain(format!("{text}\nSee '{path} -h' for help and examples").into())
    }

    /// Creates the error for an unknown resource type.
    pub fn no_resource(name: &str) -> Self {
        let shown = quote(name.split('.').next().unwrap_or(name));
        let text = format!("the server doesn't have a resource type {shown}");
        Unknown::Resource(name.into()).error(text)
    }

    /// Combines `errors` into none, the only one, or an aggregate. Models NewAggregate.
    pub fn aggregate(mut errors: Vec<Self>) -> Option<Self> {
        match errors.len() {
            0 => None,
            1 => errors.pop(),
            _ => Some(Self::Many(errors)),
        }
    }

    /// Combines the errors from processing manifests, with load errors last. Models
    /// ContinueOnErrorVisitor.
    pub fn aggregate_manifests(errors: Vec<Self>) -> Option<Self> {
        let (manifest_error, mut errors) = Self::partition_manifest_errors(errors);
        errors.extend(manifest_error);
        Self::aggregate(errors)
    }

    /// Splits `errors` into the combined manifest load errors and the rest.
    pub fn partition_manifest_errors(errors: Vec<Self>) -> (Option<Self>, Vec<Self>) {
        let is_manifest_error = |error: &Self| matches!(error, Self::Manifest(_));
        let (manifest_error, others) = errors.into_iter().partition(is_manifest_error);
        (Self::aggregate(manifest_error), others)
    }

    /// Prefixes the message with `error when VERB "SOURCE"`, unless `source` is empty. Models
    /// AddSourceToErr.
    #[must_use]
    pub fn with_source(self, verb: &str, source: &str) -> Self {
        if source.is_empty() {
            return self;
        }
        let source = quote(source);
        match self {
            Self::Api(mut status) => {
                status.message = format!("error when {verb} {source}: {}", status.message).into();
                Self::Api(status)
            }
            other => other.with_prefix(&format!("error when {verb} {source}: ")),
        }
    }

    /// Converts to a plain error of `prefix` and the message, as the `kubectl create` subcommands
    /// print it.
    #[must_use]
    pub fn with_prefix(self, prefix: &str) -> Self {
        Self::Plain(Printout::from(prefix) + self.message())
    }

    /// Returns the single errors that this one consists of.
    pub fn leaves(&self) -> Vec<&Self> {
        match self {
            Self::Silent => Vec::new(),
            Self::Many(errors) => errors.iter().flat_map(Self::leaves).collect(),
            Self::NeedsDiscovery(error) | Self::Manifest(error) | Self::WithOutput(_, error) => {
                error.leaves()
            }
            single => vec![single],
        }
    }

    /// Returns whether the server does not serve the kind of a manifest.
    pub fn is_of_unknown_kind(&self) -> bool {
        let is_kind = |unknown: &Unknown| matches!(unknown, Unknown::Kind { .. });
        self.leaves().iter().any(|it| matches!(it, Self::Unknown(unknown, _) if is_kind(unknown)))
    }

    /// Returns whether the server responded with Forbidden.
    pub fn is_forbidden(&self) -> bool {
        matches!(self, Self::Api(status) if status.reason == Reason::Forbidden)
    }

    /// Returns whether the server responded with NotFound.
    pub fn is_not_found(&self) -> bool {
        matches!(self, Self::Api(status) if status.is_not_found())
    }

    /// Returns whether the server responded with Conflict.
    pub fn is_conflict(&self) -> bool {
        matches!(self, Self::Api(status) if status.is_conflict())
    }

    /// Returns whether the server responded with TooManyRequests.
    pub fn is_too_many_requests(&self) -> bool {
        matches!(self, Self::Api(status) if status.reason == Reason::TooManyRequests)
    }

    /// Returns whether the server responded with Invalid.
    pub fn is_invalid(&self) -> bool {
        matches!(self, Self::Api(status) if status.reason == Reason::Invalid)
    }

    /// Returns the message without a prefix, for embedding in other messages.
    pub fn message(&self) -> Printout {
        match self {
            Self::Api(status) => status.message.as_str().into(),
            Self::Plain(text) | Self::Unknown(_, text) | Self::Bare(text) => text.clone(),
            Self::Unreachable(request) => request.to_string().into(),
            Self::Many(errors) => {
                let mut list = Printout::from("[");
                for (at, error) in errors.iter().enumerate() {
                    list += if at == 0 { "" } else { ", " };
                    list += error.message();
                }
                list + "]"
            }
            Self::NeedsDiscovery(error) | Self::Manifest(error) | Self::WithOutput(_, error) => {
                error.message()
            }
            Self::Silent => Printout::default(),
        }
    }

    /// Returns the text for stderr, with its newline; empty if already reported. Models checkErr.
    pub fn report(&self) -> Printout {
        let text = match self {
            Self::Silent => return Printout::default(),
            Self::NeedsDiscovery(error) | Self::Manifest(error) | Self::WithOutput(_, error) => {
                return error.report();
            }
            Self::Api(status) if status.reason == Reason::Invalid => invalid(status).into(),
            Self::Many(errors) => {
                let lines = errors.iter().map(|error| error.line() + "\n");
                lines.collect()
            }
            Self::Plain(text) | Self::Unknown(_, text) if !text.as_str().starts_with("error: ") => {
                wrap!(text, "error: {text}")
            }
            other => other.line(),
        };
        if text.as_str().ends_with('\n') { text } else { text + "\n" }
    }

    /// Formats the error as one line of an aggregate. Models messageForError.
    fn line(&self) -> Printout {
        let line = match self {
            Self::Api(status) => match status.reason {
                Reason::Unauthorized => {
                    format!("error: You must be logged in to the server ({})", status.message)
                }
                Reason::Unknown => format!("Error from server: {}", status.message),
                reason => format!("Error from server ({}): {}", reason.as_str(), status.message),
            },
            Self::Unreachable(request) if request.failure == ConnectionFailure::Closed => {
                "Unable to connect to the server: EOF".to_owned()
            }
            Self::Unreachable(request) if request.failure == ConnectionFailure::TimedOut => {
                format!("Unable to connect to the server: {TIMED_OUT}")
            }
            Self::Unreachable(request) => {
                let host = &request.host;
                if let Some(tls_error) = &request.tls_error {
                    return format!("Unable to connect to the server: {tls_error}").into();
                }
                format!(
                    "The connection to the server {host} was refused - did you specify the right \
                     host or port?"
                )
            }
            other => return other.message(),
        };
        line.into()
    }
}

/// Formats the error like Go's net/http.
impl std::fmt::Display for Unreachable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { verb, url, host, .. } = self;
        if let Some(tls_error) = &self.tls_error {
            return write!(f, "{verb} \"{url}\": {tls_error}");
        }
        write!(f, "{verb} \"{url}\": ")?;
        match self.failure {
            ConnectionFailure::Refused => write!(f, "dial tcp {host}: connect: connection refused"),
            ConnectionFailure::TimedOut => f.write_str(TIMED_OUT),
            ConnectionFailure::Closed => f.write_str("EOF"),
        }
    }
}

impl From<Status> for Error {
    fn from(status: Status) -> Self {
        Self::Api(Box::new(status))
    }
}

fn invalid(status: &Status) -> String {
    let named = !status.kind.is_empty() || !status.name.is_empty();
    let subject = if named {
        // The kind is printed without its group.
        let kind = status.kind.split('.').next().unwrap_or_default();
        format!("The {kind} {} is invalid", quote(&status.name))
    } else {
        "The request is invalid".to_owned()
    };
    let mut causes: Vec<String> = Vec::new();
    for Cause { field, message, .. } in status.causes.iter() {
        let text = format!("{field}: {message}");
        if !causes.contains(&text) {
            causes.push(text);
        }
    }
    match &causes[..] {
        [] if named || status.message.is_empty() => subject,
        [] => format!("{subject}: {}", status.message),
        [one] => format!("{subject}: {one}"),
        many => {
            let lines: String = many.iter().map(|cause| format!("* {cause}\n")).collect();
            format!("{subject}: \n{lines}")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;

    fn cause(field: &str) -> Cause {
        let reason = "FieldValueRequired".into();
        let message = "Required value".into();
        Cause { reason, message, field: field.into() }
    }

    #[test]
    fn formats_api_errors() {
        let check = |error: Error, text: &str| assert_eq!(error.report(), text.into());
        let not_found = || Error::from(Status::not_found(Resource::PODS, "nope"));
        check(not_found(), "Error from server (NotFound): pods \"nope\" not found\n");
        check(
            not_found().with_source("deleting", "p.yaml"),
            "Error from server (NotFound): error when deleting \"p.yaml\": pods \"nope\" not \
             found\n",
        );
        let invalid = |causes: &[Cause]| {
            Error::from(Status::invalid(Resource::DEPLOYMENTS, "web", causes.into()))
        };
        check(
            invalid(&[cause("spec.a")]).with_source("creating", "d.yaml"),
            "The Deployment \"web\" is invalid: spec.a: Required value\n",
        );
        check(
            invalid(&[cause("spec.a"), cause("spec.b"), cause("spec.a")]),
            "The Deployment \"web\" is invalid: \n* spec.a: Required value\n\
             * spec.b: Required value\n",
        );
        check(
            Error::aggregate(vec![not_found(), invalid(&[cause("x")])]).unwrap(),
            "Error from server (NotFound): pods \"nope\" not found\nError from server (Invalid): \
             Deployment.apps \"web\" is invalid: x: Required value\n",
        );
    }

    #[test]
    fn formats_client_side_errors() {
        let check = |error: Error, text: &str| assert_eq!(error.report(), text.into());
        check(Error::plain("no objects passed to apply"), "error: no objects passed to apply\n");
        check(
            Error::no_resource("foo.v1.apps"),
            "error: the server doesn't have a resource type \"foo\"\n",
        );
        let twice =
            vec![Error::plain("a"), Error::Many(vec![Error::plain("b"), Error::plain("c")])];
        check(Error::aggregate(twice).unwrap(), "a\n[b, c]\n");
        let unreachable = |failure| {
            let url = "https://h:1/api".to_owned();
            let host = "h:1".to_owned();
            Error::Unreachable(Box::new(Unreachable {
                verb: "Get",
                url,
                host,
                failure,
                tls_error: None,
            }))
        };
        check(
            unreachable(ConnectionFailure::Refused),
            "The connection to the server h:1 was refused - did you specify the right host or \
             port?\n",
        );
        check(
            unreachable(ConnectionFailure::Refused).with_source("creating", "f"),
            "error: error when creating \"f\": Get \"https://h:1/api\": dial tcp h:1: connect: \
             connection refused\n",
        );
        check(
            unreachable(ConnectionFailure::TimedOut),
            "Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded \
             while awaiting headers)\n",
        );
    }
}
