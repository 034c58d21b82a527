//! Database servers and their clients: `redis-cli`, `mysql`, `psql`, `mongosh`.
//!
//! Models their output and errors as far as tutorials need. A client reaches a server in its own
//! pod immediately, and any other over the pod network; on a TTY it prompts for one line at a time.
//! A server stores its data in files.

mod mongo;
mod mysql;
mod postgres;
mod redis;
pub(super) mod sql;
mod wire;

use std::net::Ipv4Addr;

use self::wire::{Query, Reply, SEEN, TYPED};
use super::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_programs::files::Files;
use orrery_programs::net::{Fetch, Heard, Want};
use orrery_programs::shell::Shell;
use orrery_programs::{BYTES_MAX, Start, Stream, World};

/// The behavior of one database product.
#[derive(Debug)]
struct Database {
    /// The names of its client programs.
    programs: &'static [&'static str],
    port: u16,
    /// Configures a client from its arguments and environment.
    read: fn(&mut Client, &[&str], &Shell),
    /// Serves a query. The last argument is the client's address, or `None` within the pod.
    serve: fn(&mut View<'_>, &Query, Option<&str>) -> Reply,
    /// Returns the client's error output and exit code for a failed connection.
    fail: fn(&Client, &Failure) -> (Stream, String, i32),
    prompt: fn(&Client) -> String,
    /// Returns whether the input so far is a complete statement.
    is_whole: fn(&str) -> bool,
}

const ALL: [&Database; 4] =
    [&mongo::DATABASE, &mysql::DATABASE, &postgres::DATABASE, &redis::DATABASE];

/// The reason a client could not connect.
enum Failure {
    /// The server's name does not resolve.
    Unknown,
    /// No database listens at this address.
    Refused(Ipv4Addr),
    Silent(Ipv4Addr),
    /// The server at this address rejected the login with this message.
    Denied(Ipv4Addr, String),
}

/// A running database client.
#[derive(Clone, Debug)]
pub struct Client {
    of: &'static Database,
    /// The server's host; empty for the local server.
    host: String,
    port: u16,
    /// The next query. In interactive mode, it holds the input so far.
    query: Query,
    /// True if the statements came from the arguments, so that stdin is not read.
    is_told: bool,
    /// True if it can prompt for a password.
    can_ask: bool,
    /// True if the next input line is a password.
    wants_password: bool,
}

impl Client {
    /// Creates the client for `program`, or returns `None` if that is not a database client.
    pub fn of(view: &View<'_>, program: &str, args: &[&str], shell: &Shell) -> Option<Self> {
        let of = database(program)?;
        let can_ask = view.place().has_terminal;
        let look = can_ask.then_some(SEEN).into_iter().collect();
        let query = Query { program: program.to_owned(), look, ..Query::default() };
        let (host, port) = (String::new(), of.port);
        let mut client =
            Self { of, host, port, query, is_told: false, can_ask, wants_password: false };
        (of.read)(&mut client, args, shell);
        Some(client)
    }

    /// Starts the client as process `id`, with its piped input.
    pub fn start(mut self, view: &mut View<'_>, id: u32, input: Option<&str>) -> Start {
        if !self.is_told {
            let Some(input) = input else { return Start::Reads };
            (self.query.text, self.can_ask) = (input.to_owned(), false);
        }
        self.go_on(view, id)
    }

    /// Starts the client in interactive mode.
    pub fn start_typed(mut self, view: &mut View<'_>, id: u32) -> Start {
        self.query.look.push(TYPED);
        self.go_on(view, id)
    }

    /// Handles an input line; `None` is EOF.
    pub fn read_line(mut self, view: &mut View<'_>, id: u32, line: Option<&str>) -> Start {
        let Some(line) = line.map(str::trim) else { return done(Stream::Out, "\n".to_owned(), 0) };
        if self.wants_password {
            (self.query.password, self.wants_password, self.can_ask) = (line.into(), false, false);
            return self.go_on(view, id);
        }
        let first = line.trim_end_matches(';').to_lowercase();
        if matches!(first.as_str(), "exit" | "quit" | "\\q") {
            return done(Stream::Out, String::new(), 0);
        }
        self.query.text.extend([line, "\n"]);
        let text = self.query.text.trim();
        if !text.is_empty() && ((self.of.is_whole)(text) || text.len() > BYTES_MAX) {
            return self.go_on(view, id);
        }
        if text.is_empty() {
            self.query.text.clear();
        }
        self.ask_for_line(view, id, Vec::new())
    }

    /// Handles the network result of the query.
    pub fn hear(self, view: &mut View<'_>, id: u32, heard: &Heard) -> Start {
        let outcome = match heard {
            Heard::Answer(ip, answer) => match Reply::read(answer) {
                Some(Reply { database: None, error, .. }) => Err(Failure::Denied(*ip, error)),
                reply => reply.ok_or(Failure::Refused(*ip)),
            },
            Heard::Refused(ip) => Err(Failure::Refused(*ip)),
            Heard::Silent(ip, _) => Err(Failure::Silent(*ip)),
            _ => Err(Failure::Unknown),
        };
        self.conclude(view, id, outcome)
    }

    /// Sets the connection parameters from a URL such as
    /// `postgresql://user:password@host:5432/shop`.
    fn aim(&mut self, url: &str) {
        let url = url.split_once("://").map_or(url, |(_, rest)| rest);
        let (login, url) = url.rsplit_once('@').unwrap_or(("", url));
        let (user, password) = login.split_once(':').unwrap_or((login, ""));
        let url = url.split('?').next().unwrap_or_default();
        let (address, database) = url.split_once('/').unwrap_or((url, ""));
        let (host, port) = address.split_once(':').unwrap_or((address, ""));
        self.set([host, port, user, password, database].map(Some));
    }

    /// Sets host, port, user, password and database, skipping those that are `None` or empty.
    fn set(&mut self, given: [Option<&str>; 5]) {
        let [host, port, user, password, database] = given.map(|it| it.filter(|it| !it.is_empty()));
        self.port = port.and_then(|port| port.parse().ok()).unwrap_or(self.port);
        for (field, value) in [
            (&mut self.host, host),
            (&mut self.query.user, user),
            (&mut self.query.password, password),
            (&mut self.query.database, database),
        ] {
            if let Some(value) = value {
                value.clone_into(field);
            }
        }
    }

    /// Sets the statements given in the arguments.
    fn tell(&mut self, text: &str) {
        (self.query.text, self.is_told) = (text.to_owned(), true);
    }

    /// Sends the query, after prompting for a password if one is needed.
    fn go_on(mut self, view: &mut View<'_>, id: u32) -> Start {
        self.wants_password &= self.can_ask;
        if self.wants_password {
            return self.ask_for_line(view, id, Vec::new());
        }
        let request = self.query.request();
        if !view.is_own(&self.host) {
            let mut fetch = Fetch::to(Ipv4Addr::UNSPECIFIED, self.port, request);
            fetch.host = self.host.as_str().into();
            let start = view.call(id, Want::Page(fetch.into()));
            view.calls.clients.insert(id, self);
            return start;
        }
        let (seat, here) = (view.seat, Ipv4Addr::LOCALHOST);
        let answer = view.listener(self.port).map(|(at, _)| at as u16).and_then(|place| {
            view.seat.place = place;
            serve(view, &request, None)
        });
        view.seat = seat;
        let heard = answer.map_or(Heard::Refused(here), |it| Heard::Answer(here, it.into()));
        self.hear(view, id, &heard)
    }

    /// Prints the result of the query, then exits or, in interactive mode, prompts again.
    fn conclude(mut self, view: &mut View<'_>, id: u32, outcome: Result<Reply, Failure>) -> Start {
        let Reply { database, error, out } = match outcome {
            Ok(reply) => reply,
            Err(Failure::Denied(_, why)) if why == postgres::NO_PASSWORD && self.can_ask => {
                self.wants_password = true;
                return self.go_on(view, id);
            }
            Err(failure) => {
                let (stream, text, code) = (self.of.fail)(&self, &failure);
                return done(stream, text + "\n", code);
            }
        };
        let code = i32::from(!error.is_empty());
        let mut said = vec![(Stream::Out, out)];
        said.extend((code != 0).then(|| (Stream::Err, error + "\n")));
        if !self.query.look.contains(TYPED) {
            return Start::Done { said, code };
        }
        (self.query.database, self.query.text) = (database.unwrap_or_default(), String::new());
        self.ask_for_line(view, id, said)
    }

    fn ask_for_line(self, view: &mut View<'_>, id: u32, mut said: Vec<(Stream, String)>) -> Start {
        said.push((Stream::Out, (self.of.prompt)(&self)));
        view.calls.clients.insert(id, self);
        Start::Asks(said)
    }
}

fn database(program: &str) -> Option<&'static Database> {
    ALL.into_iter().find(|it| it.programs.contains(&program))
}

/// Serves a request in the current container, or returns `None` if it is not a database query.
/// `from` is the client's address, or `None` within the pod.
pub fn serve(
    view: &mut View<'_>,
    request: &HttpRequest,
    from: Option<&str>,
) -> Option<HttpResponse> {
    let query = Query::read(request)?;
    Some((database(&query.program)?.serve)(view, &query, from).response())
}

fn done(stream: Stream, text: String, code: i32) -> Start {
    Start::Done { said: vec![(stream, text)], code }
}

/// Creates a directory and its missing parents.
fn make_folders(files: &mut dyn Files, path: &str) {
    let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
    for end in ends.filter(|end| *end > 0) {
        _ = files.make_folder(&path[..end]);
    }
}

/// Returns the width of each column.
fn widths(columns: &[String], rows: &[Vec<String>]) -> Vec<usize> {
    let width = |(at, column): (usize, &String)| {
        let all = rows.iter().map(|row| row[at].chars().count());
        all.chain([column.chars().count()]).max().unwrap_or(0)
    };
    columns.iter().enumerate().map(width).collect()
}
