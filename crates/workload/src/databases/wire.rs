//! What goes between a database's client and its server.
//!
//! Models no protocol: a query travels as a request does, so that it meets the same names, rules
//! and policies. Departure: each query has a connection of its own.

use orrery_api::{HttpRequest, HttpResponse};

/// The method of a request that holds a query.
const METHOD: &str = "QUERY";
/// The media type of an answer that holds a reply.
const REPLY: &str = "application/x-reply";

/// What a client wants of its server.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Query {
    /// The client's program.
    pub program: String,
    pub user: String,
    /// Empty where none is given.
    pub password: String,
    pub database: String,
    /// How results are to be shown: some of the letters below.
    pub look: String,
    /// The statements; none to log in only.
    pub text: String,
}

/// Somebody types the statements.
pub const TYPED: char = 'i';
/// The results go to a terminal.
pub const SEEN: char = 't';
/// The names of columns are left out.
pub const BARE: char = 'n';

/// What comes of a query.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Reply {
    /// The database that the client is in now; none if it was not let in.
    pub database: Option<String>,
    /// What went wrong, without the end of its line; empty if nothing did.
    pub error: String,
    pub out: String,
}

impl Query {
    pub fn request(&self) -> HttpRequest {
        let Self { program, user, password, database, look, text } = self;
        let body = format!("{program}\0{user}\0{password}\0{database}\0{look}\0{text}");
        HttpRequest { method: METHOD.into(), body: body.into(), ..HttpRequest::get("/") }
    }

    /// The query in a request, if there is one.
    pub fn read(request: &HttpRequest) -> Option<Self> {
        let mut parts = request.body.splitn(6, '\0').filter(|_| request.method == METHOD);
        let mut next = || parts.next().map(str::to_owned);
        let (program, user, password) = (next()?, next()?, next()?);
        Some(Self { program, user, password, database: next()?, look: next()?, text: next()? })
    }
}

impl Reply {
    /// The client is not let in.
    pub fn refusal(error: String) -> Self {
        Self { error, ..Self::default() }
    }

    /// It has no status code, as it is not HTTP.
    pub fn response(&self) -> HttpResponse {
        let database = self.database.as_ref().map(|name| format!("/{name}")).unwrap_or_default();
        HttpResponse::new(0, REPLY, format!("{database}\0{}\0{}", self.error, self.out))
    }

    /// The reply in an answer, if there is one.
    pub fn read(answer: &HttpResponse) -> Option<Self> {
        let mut parts = answer.body.splitn(3, '\0').filter(|_| answer.media_type == REPLY);
        let database = parts.next()?.strip_prefix('/').map(str::to_owned);
        Some(Self { database, error: parts.next()?.to_owned(), out: parts.next()?.to_owned() })
    }
}
