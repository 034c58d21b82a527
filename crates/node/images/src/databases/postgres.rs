//! PostgreSQL, with `psql` and `pg_isready`.
//!
//! Models the image's pg_hba.conf: clients in the same pod are trusted, and others need the
//! password.

use super::sql::{Accounts, Dialect, Session, StatementResult};
use super::wire::{INTERACTIVE, NO_HEADERS, Query, Reply};
use super::{ConnectError, Database, DatabaseClient, View, entrypoint, widths};
use orrery_sim::Printout;
use orrery_userland::Stream;
use orrery_userland::files::{Files, absolute_path};
use orrery_userland::getopt::{Args, Style, Syntax};
use orrery_userland::shell::Shell;

pub(super) const DATABASE: Database = Database {
    programs: &[PG_ISREADY, "psql"],
    port: 5432,
    configure,
    serve,
    render_error,
    prompt,
    is_complete: |text| text.ends_with(';') || text.starts_with('\\'),
};

/// The login error after which a client on a TTY prompts for a password.
pub(super) const NO_PASSWORD: &str = "fe_sendauth: no password supplied";
const PG_ISREADY: &str = "pg_isready";
/// The directory of the server's Unix socket.
const SOCKET_DIR: &str = "/var/run/postgresql";

fn configure(client: &mut DatabaseClient, args: &[&str], shell: &Shell) {
    let is_psql = client.query.program != PG_ISREADY;
    let own = if is_psql { "c|command|f|file|v|set|variable" } else { "t" };
    let valued = format!("U|username|d|dbname|h|host|p|port|{own}");
    let flags = Args::parse(args, Syntax::new(Style::Gnu, &valued));
    client.query.user = "root".to_owned();
    let given = ["PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGDATABASE"].map(|it| shell.get(it));
    client.set(given.each_ref().map(|it| Some(it.as_str())));
    let names = ["h|host", "p|port", "U|username"];
    let [host, port, user] = names.map(|names| flags.value(names));
    client.set([host, port, user, None, None]);
    match flags.value("d|dbname").or(flags.operands.first().copied()) {
        Some(url) if url.contains("://") => client.set_url(url),
        database => client.set([None, None, None, None, database]),
    }
    if client.host.starts_with('/') {
        client.host.clear();
    }
    client.query.format.extend(flags.value("t|tuples-only").map(|_| NO_HEADERS));
    let script = flags.value("f|file").filter(|name| *name != "-");
    client.script = script.map(|name| absolute_path(&shell.cwd, name));
    let variables = flags.values("v|set|variable");
    client.stops_on_error = variables.iter().any(|it| it.starts_with("ON_ERROR_STOP"));
    let commands = flags.values("c|command");
    if !is_psql {
        client.set_command(&address(client));
    } else if !commands.is_empty() {
        client.set_command(&commands.join(";"));
    }
}

/// Formats the server's address as `pg_isready` prints it.
fn address(client: &DatabaseClient) -> String {
    format!("{}:{}", if client.host.is_empty() { SOCKET_DIR } else { &client.host }, client.port)
}

fn prompt(client: &DatabaseClient) -> String {
    let Query { user, database, text, .. } = &client.query;
    match client.wants_password {
        true => format!("Password for user {user}: "),
        false => format!("{database}{}# ", if text.is_empty() { '=' } else { '-' }),
    }
}

fn render_error(client: &DatabaseClient, failure: &ConnectError) -> (Stream, String, i32) {
    let DatabaseClient { host, port, .. } = client;
    if client.query.program == PG_ISREADY {
        return (Stream::Out, format!("{} - no response", address(client)), 2);
    }
    const HINT: &str = "Is the server running on that host and accepting TCP/IP connections?";
    let (ip, reason) = match failure {
        ConnectError::UnknownHost => {
            let reason = "Name or service not known";
            let text = format!("could not translate host name \"{host}\" to address: {reason}");
            return (Stream::Err, format!("psql: error: {text}"), 2);
        }
        ConnectError::Refused(ip) if host.is_empty() => {
            let hint = "Is the server running locally and accepting connections on that socket?";
            (ip, format!("No such file or directory\n\t{hint}"))
        }
        ConnectError::Refused(ip) => (ip, format!("Connection refused\n\t{HINT}")),
        ConnectError::TimedOut(ip) => (ip, format!("Connection timed out\n\t{HINT}")),
        ConnectError::Denied(ip, reason) => (ip, reason.clone()),
    };
    let server = match host.as_str() {
        "" => format!("on socket \"{SOCKET_DIR}/.s.PGSQL.{port}\""),
        _ if *host == ip.to_string() => format!("at \"{host}\", port {port}"),
        _ => format!("at \"{host}\" ({ip}), port {port}"),
    };
    (Stream::Err, format!("psql: error: connection to server {server} failed: {reason}"), 2)
}

/// Returns the error message if the server rejects the login.
fn login_error(accounts: &Accounts, query: &Query, is_trusted: bool) -> Option<String> {
    let Query { user, password, .. } = query;
    match accounts.password(user) {
        None if is_trusted => Some(format!("FATAL:  role \"{user}\" does not exist")),
        Some(known) if is_trusted || known.is_empty() || known == password => None,
        _ if password.is_empty() => Some(NO_PASSWORD.to_owned()),
        _ => Some(format!("FATAL:  password authentication failed for user \"{user}\"")),
    }
}

fn serve(view: &mut View<'_>, query: &Query, from: Option<&str>) -> Reply {
    let Query { program, user, database, format, text, .. } = query;
    if program == PG_ISREADY {
        let out = format!("{text} - accepting connections\n");
        return Reply { database: Some(String::new()), out: out.into(), ..Reply::default() };
    }
    let (root, accounts) = entrypoint::open(view, Dialect::Postgres);
    let method = view.env_var("POSTGRES_HOST_AUTH_METHOD");
    let is_trusted = from.is_none() || method.is_some_and(|method| method == "trust");
    if let Some(reason) = login_error(&accounts, query, is_trusted) {
        return Reply::login_failed(reason);
    }
    let current = if database.is_empty() { user } else { database }.clone();
    if view.entry(&format!("{root}/{current}")).is_err() && current != "postgres" {
        return Reply::login_failed(format!("FATAL:  database \"{current}\" does not exist"));
    }
    let mut out = Printout::default();
    if format.contains(INTERACTIVE) && text.is_empty() {
        out += "Type \"help\" for help.\n\n";
    }
    let mut session =
        Session { files: view, root: &root, database: current, dialect: Dialect::Postgres };
    let (results, reason) = session.run(text);
    let current = session.database;
    for result in results {
        out += match result {
            StatementResult::Done(tag) if tag == "USE" => {
                format!("You are now connected to database \"{current}\" as user \"{user}\".\n")
                    .into()
            }
            StatementResult::Skipped(notice) => notice,
            StatementResult::Done(tag) => Printout::from(tag + "\n"),
            StatementResult::Rows(columns, rows) => {
                aligned_table(&columns, &rows, format.contains(NO_HEADERS)).into()
            }
        };
    }
    let (line, error) = reason.unwrap_or_default();
    Reply { database: Some(current), error, line, out }
}

/// Formats a table as `psql` prints it, with numbers right-aligned.
fn aligned_table(columns: &[String], rows: &[Vec<String>], tuples_only: bool) -> String {
    // A computed column has no name.
    let is_name = |text: &str| text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
    let title = |column: &String| match column.split('(').next() {
        Some(name) if is_name(name) => name.to_owned(),
        _ => "?column?".to_owned(),
    };
    let titles: Vec<String> = columns.iter().map(title).collect();
    let widths = widths(&titles, rows);
    let row = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, width)| match cell.parse::<f64>() {
            Ok(_) => format!(" {cell:>width$} "),
            Err(_) => format!(" {cell:<width$} "),
        });
        cells.collect::<Vec<_>>().join("|").trim_end().to_owned() + "\n"
    };
    let body: String = rows.iter().map(row).collect();
    if tuples_only {
        return body + "\n";
    }
    let heads = titles.iter().zip(&widths).map(|(title, width)| format!(" {title:^width$} "));
    let line = widths.iter().map(|width| "-".repeat(width + 2)).collect::<Vec<_>>().join("+");
    let count = rows.len();
    let unit = if count == 1 { "row" } else { "rows" };
    let heads = heads.collect::<Vec<_>>().join("|");
    format!("{heads}\n{line}\n{body}({count} {unit})\n\n")
}
