//! The wire format between database clients and servers.
//!
//! Models no real protocol: a query travels as an HTTP request, so it is subject to the same DNS,
//! Service rules and network policies. Departure: each query uses its own connection.

use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::Printout;

/// The HTTP method that marks a query.
const METHOD: &str = "QUERY";
/// The media type that marks a reply.
const REPLY: &str = "application/x-reply";

/// A client's request.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Query {
    /// The name of the client program.
    pub program: String,
    pub user: String,
    /// Empty if none is given.
    pub password: String,
    pub database: String,
    /// Output options: any of [`INTERACTIVE`], [`TTY_OUTPUT`] and [`NO_HEADERS`].
    pub format: String,
    /// The statements; empty to log in only.
    pub text: String,
}

/// The user types the statements at a prompt.
pub(super) const INTERACTIVE: char = 'i';
/// The results go to a terminal.
pub(super) const TTY_OUTPUT: char = 't';
/// Column names are omitted.
pub(super) const NO_HEADERS: char = 'n';

/// A server's response.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Reply {
    /// The client's current database; `None` if the login was rejected.
    pub database: Option<String>,
    /// The error message without a trailing newline; empty on success.
    pub error: Printout,
    /// The line on which the failed statement starts.
    pub line: usize,
    pub out: Printout,
}

impl Query {
    pub(super) fn request(&self) -> HttpRequest {
        let Self { program, user, password, database, format, text } = self;
        let body = format!("{program}\0{user}\0{password}\0{database}\0{format}\0{text}");
        HttpRequest { method: METHOD.into(), body: body.into(), ..HttpRequest::get("/") }
    }

    /// Decodes the query in a request, if it holds one.
    pub(super) fn decode(request: &HttpRequest) -> Option<Self> {
        let mut parts = request.body.splitn(6, '\0').filter(|_| request.method == METHOD);
        let mut next = || parts.next().map(str::to_owned);
        let program = next()?;
        let user = next()?;
        let password = next()?;
        Some(Self { program, user, password, database: next()?, format: next()?, text: next()? })
    }
}

impl Reply {
    /// Returns a reply that rejects the login.
    pub(super) fn login_failed(error: String) -> Self {
        Self { error: error.into(), ..Self::default() }
    }

    /// Encodes the reply. The status code is 0, since this is not HTTP.
    pub(super) fn response(&self) -> HttpResponse {
        let database = self.database.as_ref().map(|name| format!("/{name}")).unwrap_or_default();
        let error = encode(&self.error);
        let out = encode(&self.out);
        HttpResponse::new(0, REPLY, format!("{database}\0{}\0{error}\0{out}", self.line))
    }

    /// Decodes the reply in a response, if it holds one.
    pub(super) fn decode(response: &HttpResponse) -> Option<Self> {
        let mut parts = response.body.splitn(4, '\0').filter(|_| response.media_type == REPLY);
        let database = parts.next()?.strip_prefix('/').map(str::to_owned);
        let line = parts.next()?.parse().ok()?;
        Some(Self { database, line, error: decode(parts.next()?)?, out: decode(parts.next()?)? })
    }
}

/// Encodes a text after the number of its first bytes that decline nothing.
fn encode(text: &Printout) -> String {
    let plain = text.split_at_decline().map_or(text.as_str(), |(before, _)| before);
    format!("{} {}", plain.len(), text.as_str())
}

fn decode(field: &str) -> Option<Printout> {
    let (length, text) = field.split_once(' ')?;
    Some(match text.split_at_checked(length.parse().ok()?)? {
        (plain, "") => plain.into(),
        (plain, rest) => Printout::from(plain) + Printout::declined(rest),
    })
}
