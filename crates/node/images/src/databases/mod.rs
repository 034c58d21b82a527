//! Database servers and their clients: `redis-cli`, `mysql`, `psql`, `mongosh`.
//!
//! Models their output and errors as far as tutorials need. A client reaches a server in its own
//! pod immediately, and any other over the pod network; on a TTY it prompts for one line at a time.
//! A server stores its data in files.

pub(super) mod entrypoint;
mod mongo;
mod mysql;
mod postgres;
mod redis;
pub(super) mod sql;
mod wire;

use std::net::Ipv4Addr;

use self::wire::{INTERACTIVE, Query, Reply, TTY_OUTPUT};
use super::view::View;
use orrery_api::{HttpRequest, HttpResponse};
use orrery_sim::{Printout, wrap};
use orrery_userland::files::{FileKind, Files};
use orrery_userland::net::{Fetch, NetRequest, NetResult};
use orrery_userland::shell::Shell;
use orrery_userland::{BYTES_MAX, ProgramState, Stream, World};

/// The behavior of one database product.
#[derive(Debug)]
struct Database {
    /// The names of its client programs.
    programs: &'static [&'static str],
    port: u16,
    /// Configures a client from its arguments and environment.
    configure: fn(&mut DatabaseClient, &[&str], &Shell),
    /// Serves a query. The last argument is the client's address, or `None` within the pod.
    serve: fn(&mut View<'_>, &Query, Option<&str>) -> Reply,
    /// Returns the client's error output and exit code for a failed connection.
    render_error: fn(&DatabaseClient, &ConnectError) -> (Stream, String, i32),
    prompt: fn(&DatabaseClient) -> String,
    /// Returns whether the input so far is a complete statement.
    is_complete: fn(&str) -> bool,
}

const ALL: [&Database; 4] =
    [&mongo::DATABASE, &mysql::DATABASE, &postgres::DATABASE, &redis::DATABASE];

/// The reason a client could not connect.
enum ConnectError {
    /// The server's name does not resolve.
    UnknownHost,
    /// No database listens at this address.
    Refused(Ipv4Addr),
    TimedOut(Ipv4Addr),
    /// The server at this address rejected the login with this message.
    Denied(Ipv4Addr, String),
}

/// A running database client.
#[derive(Clone, Debug)]
pub(crate) struct DatabaseClient {
    product: &'static Database,
    /// The server's host; empty for the local server.
    host: String,
    port: u16,
    /// The next query. In interactive mode, it holds the input so far.
    query: Query,
    /// True if the statements came from the arguments, so that stdin is not read.
    has_command: bool,
    /// True if it can prompt for a password.
    can_prompt: bool,
    /// True if the next input line is a password.
    wants_password: bool,
    /// True in an init script, where the server runs although it does not listen yet.
    is_initializing: bool,
    /// The file to read statements from, if not stdin.
    script: Option<String>,
    /// True if a failed statement in a script ends psql with exit code 3.
    stops_on_error: bool,
}

impl DatabaseClient {
    /// Creates the client for `program`, or returns `None` if that is not a database client.
    pub(crate) fn product(
        view: &View<'_>,
        program: &str,
        args: &[&str],
        shell: &Shell,
    ) -> Option<Self> {
        let product = database(program)?;
        let can_prompt = view.process_env().has_terminal;
        let format = can_prompt.then_some(TTY_OUTPUT).into_iter().collect();
        let query = Query { program: program.to_owned(), format, ..Query::default() };
        let host = String::new();
        let port = product.port;
        let mut client = Self {
            product,
            host,
            port,
            query,
            has_command: false,
            can_prompt,
            wants_password: false,
            is_initializing: shell.is_set(entrypoint::INITIALIZING),
            script: None,
            stops_on_error: false,
        };
        (product.configure)(&mut client, args, shell);
        Some(client)
    }

    /// Starts the client as process `id`, with its piped input.
    pub(crate) fn start(
        mut self,
        view: &mut View<'_>,
        id: u32,
        input: Option<&str>,
    ) -> ProgramState {
        if let Some(path) = &self.script {
            let Ok(FileKind::Text(text)) = view.entry(path).map(|entry| entry.kind) else {
                let text = format!("psql: error: {path}: No such file or directory\n");
                return done(Stream::Err, text.into(), 1);
            };
            self.query.text = text.to_string();
        } else if !self.has_command {
            let Some(input) = input else { return ProgramState::NeedsStdin };
            (self.query.text, self.can_prompt) = (input.to_owned(), false);
        }
        self.send_query(view, id)
    }

    /// Starts the client in interactive mode.
    pub(crate) fn start_interactive(mut self, view: &mut View<'_>, id: u32) -> ProgramState {
        self.query.format.push(INTERACTIVE);
        self.send_query(view, id)
    }

    /// Handles an input line; `None` is EOF.
    pub(crate) fn read_line(
        mut self,
        view: &mut View<'_>,
        id: u32,
        line: Option<&str>,
    ) -> ProgramState {
        let Some(line) = line.map(str::trim) else { return done(Stream::Out, "\n".into(), 0) };
        if self.wants_password {
            (self.query.password, self.wants_password, self.can_prompt) =
                (line.into(), false, false);
            return self.send_query(view, id);
        }
        let first = line.trim_end_matches(';').to_lowercase();
        if matches!(first.as_str(), "exit" | "quit" | "\\q") {
            return done(Stream::Out, String::new().into(), 0);
        }
        self.query.text.extend([line, "\n"]);
        let text = self.query.text.trim();
        if !text.is_empty() && ((self.product.is_complete)(text) || text.len() > BYTES_MAX) {
            return self.send_query(view, id);
        }
        if text.is_empty() {
            self.query.text.clear();
        }
        self.prompt(view, id, Vec::new())
    }

    /// Handles the network result of the query.
    pub(crate) fn handle_result(
        self,
        view: &mut View<'_>,
        id: u32,
        result: &NetResult,
    ) -> ProgramState {
        let outcome = match result {
            NetResult::Response(ip, response) => match Reply::decode(response) {
                Some(Reply { database: None, error, .. }) => {
                    Err(ConnectError::Denied(*ip, error.into_string()))
                }
                reply => reply.ok_or(ConnectError::Refused(*ip)),
            },
            NetResult::Refused(ip) | NetResult::Closed(ip) => Err(ConnectError::Refused(*ip)),
            NetResult::TimedOut(ip, _)
            | NetResult::NoResponse(ip, _)
            | NetResult::NoRoute(ip, _) => Err(ConnectError::TimedOut(*ip)),
            _ => Err(ConnectError::UnknownHost),
        };
        self.print_result(view, id, outcome)
    }

    /// Sets the connection parameters from a URL such as
    /// `postgresql://user:password@host:5432/shop`.
    fn set_url(&mut self, url: &str) {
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
    fn set_command(&mut self, text: &str) {
        (self.query.text, self.has_command) = (text.to_owned(), true);
    }

    /// Sends the query, after prompting for a password if one is needed.
    fn send_query(mut self, view: &mut View<'_>, id: u32) -> ProgramState {
        self.wants_password &= self.can_prompt;
        if self.wants_password {
            return self.prompt(view, id, Vec::new());
        }
        let request = self.query.request();
        if !view.is_own(&self.host) {
            let mut fetch = Fetch::proxied(Ipv4Addr::UNSPECIFIED, self.port, request);
            fetch.host = self.host.as_str().into();
            let start = view.call(id, NetRequest::Http(fetch.into()));
            view.calls.clients.insert(id, self);
            return start;
        }
        let attachment = view.attachment;
        let here = Ipv4Addr::LOCALHOST;
        let listening = view.listener(self.port).map(|(at, _)| at as u16);
        let temporary = self.is_initializing.then_some(attachment.env_id);
        let response = listening.or(temporary).and_then(|index| {
            view.attachment.env_id = index;
            serve(view, &request, None)
        });
        view.attachment = attachment;
        let result =
            response.map_or(NetResult::Refused(here), |it| NetResult::Response(here, it.into()));
        self.handle_result(view, id, &result)
    }

    /// Prints the result of the query, then exits or, in interactive mode, prompts again.
    fn print_result(
        mut self,
        view: &mut View<'_>,
        id: u32,
        outcome: Result<Reply, ConnectError>,
    ) -> ProgramState {
        let Reply { database, mut error, line, out } = match outcome {
            Ok(reply) => reply,
            Err(ConnectError::Denied(_, reason))
                if reason == postgres::NO_PASSWORD && self.can_prompt =>
            {
                self.wants_password = true;
                return self.send_query(view, id);
            }
            Err(failure) => {
                let (stream, text, code) = (self.product.render_error)(&self, &failure);
                return done(stream, (text + "\n").into(), code);
            }
        };
        let is_stopped = self.stops_on_error && !self.has_command;
        let code = i32::from(!error.is_empty()) * if is_stopped { 3 } else { 1 };
        if let Some(path) = &self.script {
            error = wrap!(error, "psql:{path}:{line}: {error}");
        }
        let mut output = vec![(Stream::Out, out)];
        output.extend((code != 0).then(|| (Stream::Err, error + "\n")));
        if !self.query.format.contains(INTERACTIVE) {
            return ProgramState::Exited { output, code };
        }
        (self.query.database, self.query.text) = (database.unwrap_or_default(), String::new());
        self.prompt(view, id, output)
    }

    fn prompt(
        self,
        view: &mut View<'_>,
        id: u32,
        mut output: Vec<(Stream, Printout)>,
    ) -> ProgramState {
        output.push((Stream::Out, (self.product.prompt)(&self).into()));
        view.calls.clients.insert(id, self);
        ProgramState::Prompt(output)
    }
}

fn database(program: &str) -> Option<&'static Database> {
    ALL.into_iter().find(|it| it.programs.contains(&program))
}

/// Serves a request in the current container, or returns `None` if it is not a database query.
/// `from` is the client's address, or `None` within the pod.
pub(crate) fn serve(
    view: &mut View<'_>,
    request: &HttpRequest,
    from: Option<&str>,
) -> Option<HttpResponse> {
    let query = Query::decode(request)?;
    Some((database(&query.program)?.serve)(view, &query, from).response())
}

fn done(stream: Stream, text: Printout, code: i32) -> ProgramState {
    ProgramState::Exited { output: vec![(stream, text)], code }
}

/// Creates a directory and its missing parents.
fn create_dir_all(files: &mut dyn Files, path: &str) {
    let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
    for end in ends.filter(|end| *end > 0) {
        _ = files.create_dir(&path[..end]);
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
