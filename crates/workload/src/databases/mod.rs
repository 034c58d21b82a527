//! Databases and their clients: `redis-cli`, `mysql`, `psql`, `mongosh`.
//!
//! Models what they print and refuse, as far as tutorials go. A client asks the server in its own
//! pod at once, and any other over the pod network; on a terminal it asks for one line after
//! another. What a server is told is kept in its files.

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

/// One kind of database.
#[derive(Debug)]
struct Database {
    /// The names of its clients.
    programs: &'static [&'static str],
    port: u16,
    /// Reads the arguments and the variables of a client.
    read: fn(&mut Client, &[&str], &Shell),
    /// The server answers a client that has this address, or none in its own pod.
    serve: fn(&mut View<'_>, &Query, Option<&str>) -> Reply,
    /// What a client says that was not let in, and its exit code.
    fail: fn(&Client, &Failure) -> (Stream, String, i32),
    prompt: fn(&Client) -> String,
    /// Whether what has been typed is a whole statement.
    is_whole: fn(&str) -> bool,
}

const ALL: [&Database; 4] =
    [&mongo::DATABASE, &mysql::DATABASE, &postgres::DATABASE, &redis::DATABASE];

/// Why a client was not let in.
enum Failure {
    /// Nobody knows the name of its server.
    Unknown,
    /// No database listens at this address.
    Refused(Ipv4Addr),
    Silent(Ipv4Addr),
    /// The server at this address says why.
    Denied(Ipv4Addr, String),
}

/// A client that runs.
#[derive(Clone, Debug)]
pub struct Client {
    of: &'static Database,
    /// Empty for the server in its own container.
    host: String,
    port: u16,
    /// What it asks next; of typed statements, what has been typed so far.
    query: Query,
    /// Whether its arguments say what to ask, so that it reads nothing.
    is_told: bool,
    /// Whether somebody can type a password for it.
    can_ask: bool,
    /// Whether the next line is a password.
    wants_password: bool,
}

impl Client {
    /// The client that a program is, if it is one.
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

    /// It starts as the process `id`, with what is piped into it.
    pub fn start(mut self, view: &mut View<'_>, id: u32, input: Option<&str>) -> Start {
        if !self.is_told {
            let Some(input) = input else { return Start::Reads };
            (self.query.text, self.can_ask) = (input.to_owned(), false);
        }
        self.go_on(view, id)
    }

    /// It starts on a terminal, where somebody types its statements.
    pub fn start_typed(mut self, view: &mut View<'_>, id: u32) -> Start {
        self.query.look.push(TYPED);
        self.go_on(view, id)
    }

    /// It reads the line that it has asked for; none at the end of its input.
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

    /// It learns what came of its query on the network.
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

    /// Takes whom to ask from an address such as `postgresql://user:password@host:5432/shop`.
    fn aim(&mut self, url: &str) {
        let url = url.split_once("://").map_or(url, |(_, rest)| rest);
        let (login, url) = url.rsplit_once('@').unwrap_or(("", url));
        let (user, password) = login.split_once(':').unwrap_or((login, ""));
        let url = url.split('?').next().unwrap_or_default();
        let (address, database) = url.split_once('/').unwrap_or((url, ""));
        let (host, port) = address.split_once(':').unwrap_or((address, ""));
        self.set([host, port, user, password, database].map(Some));
    }

    /// Takes those of host, port, user, password and database that are given.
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

    /// Its arguments say what it asks.
    fn tell(&mut self, text: &str) {
        (self.query.text, self.is_told) = (text.to_owned(), true);
    }

    /// Sends its query, once it has a password.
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

    /// Prints what came of its query, and asks for the next one if somebody types them.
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

/// The server in a container answers a request, if that is a query. `from` is the client's address,
/// unless that is in the same pod.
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

/// Makes a folder and those above it, as far as they are missing.
fn make_folders(files: &mut dyn Files, path: &str) {
    let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
    for end in ends.filter(|end| *end > 0) {
        _ = files.make_folder(&path[..end]);
    }
}

/// How wide each column is.
fn widths(columns: &[String], rows: &[Vec<String>]) -> Vec<usize> {
    let width = |(at, column): (usize, &String)| {
        let all = rows.iter().map(|row| row[at].chars().count());
        all.chain([column.chars().count()]).max().unwrap_or(0)
    };
    columns.iter().enumerate().map(width).collect()
}
