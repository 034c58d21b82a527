//! PostgreSQL, with `psql` and `pg_isready`.
//!
//! Models the image's pg_hba.conf: clients in the same pod are trusted, and others need the
//! password.

use super::sql::{Answer, Dialect, Session};
use super::wire::{BARE, Query, Reply, TYPED};
use super::{Client, Database, Failure, View, make_folders, widths};
use orrery_programs::Stream;
use orrery_programs::files::Files;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_programs::shell::Shell;

pub const DATABASE: Database = Database {
    programs: &[IS_READY, "psql"],
    port: 5432,
    read,
    serve,
    fail,
    prompt,
    is_whole: |text| text.ends_with(';') || text.starts_with('\\'),
};

/// The login error after which a client on a TTY prompts for a password.
pub const NO_PASSWORD: &str = "fe_sendauth: no password supplied";
const IS_READY: &str = "pg_isready";
/// The directory of the server's Unix socket.
const SOCKETS: &str = "/var/run/postgresql";

fn read(client: &mut Client, args: &[&str], shell: &Shell) {
    let is_psql = client.query.program != IS_READY;
    let own = if is_psql { "c|command|f" } else { "t" };
    let valued = format!("U|username|d|dbname|h|host|p|port|{own}");
    let flags = Args::parse(args, Syntax::new(Style::Gnu, &valued));
    client.query.user = "root".to_owned();
    let given = ["PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGDATABASE"].map(|it| shell.get(it));
    client.set(given.each_ref().map(|it| Some(it.as_str())));
    let names = ["h|host", "p|port", "U|username"];
    let [host, port, user] = names.map(|names| flags.value(names));
    client.set([host, port, user, None, None]);
    match flags.value("d|dbname").or(flags.operands.first().copied()) {
        Some(url) if url.contains("://") => client.aim(url),
        database => client.set([None, None, None, None, database]),
    }
    if client.host.starts_with('/') {
        client.host.clear();
    }
    client.query.look.extend(flags.value("t|tuples-only").map(|_| BARE));
    let commands = flags.values("c|command");
    if !is_psql {
        client.tell(&address(client));
    } else if !commands.is_empty() {
        client.tell(&commands.join(";"));
    }
}

/// Formats the server's address as `pg_isready` prints it.
fn address(client: &Client) -> String {
    format!("{}:{}", if client.host.is_empty() { SOCKETS } else { &client.host }, client.port)
}

fn prompt(client: &Client) -> String {
    let Query { user, database, text, .. } = &client.query;
    match client.wants_password {
        true => format!("Password for user {user}: "),
        false => format!("{database}{}# ", if text.is_empty() { '=' } else { '-' }),
    }
}

fn fail(client: &Client, failure: &Failure) -> (Stream, String, i32) {
    let Client { host, port, .. } = client;
    if client.query.program == IS_READY {
        return (Stream::Out, format!("{} - no response", address(client)), 2);
    }
    const HINT: &str = "Is the server running on that host and accepting TCP/IP connections?";
    let (ip, why) = match failure {
        Failure::Unknown => {
            let why = "Name or service not known";
            let text = format!("could not translate host name \"{host}\" to address: {why}");
            return (Stream::Err, format!("psql: error: {text}"), 2);
        }
        Failure::Refused(ip) if host.is_empty() => {
            let hint = "Is the server running locally and accepting connections on that socket?";
            (ip, format!("No such file or directory\n\t{hint}"))
        }
        Failure::Refused(ip) => (ip, format!("Connection refused\n\t{HINT}")),
        Failure::Silent(ip) => (ip, format!("Connection timed out\n\t{HINT}")),
        Failure::Denied(ip, why) => (ip, why.clone()),
    };
    let server = match host.as_str() {
        "" => format!("on socket \"{SOCKETS}/.s.PGSQL.{port}\""),
        _ if *host == ip.to_string() => format!("at \"{host}\", port {port}"),
        _ => format!("at \"{host}\" ({ip}), port {port}"),
    };
    (Stream::Err, format!("psql: error: connection to server {server} failed: {why}"), 2)
}

/// Returns the error message if the server rejects the login.
fn refusal(view: &View<'_>, query: &Query, is_near: bool) -> Option<String> {
    let Query { user, password, .. } = query;
    let variable = |name: &str| view.variable(name).map(|value| value.as_str());
    let is_known = variable("POSTGRES_USER").unwrap_or("postgres") == user;
    let is_trusted = is_near || variable("POSTGRES_HOST_AUTH_METHOD") == Some("trust");
    match variable("POSTGRES_PASSWORD").filter(|_| !is_trusted) {
        Some(_) if password.is_empty() => Some(NO_PASSWORD.to_owned()),
        Some(wanted) if wanted != password || !is_known => {
            Some(format!("FATAL:  password authentication failed for user \"{user}\""))
        }
        _ => (!is_known).then(|| format!("FATAL:  role \"{user}\" does not exist")),
    }
}

fn serve(view: &mut View<'_>, query: &Query, from: Option<&str>) -> Reply {
    let Query { program, user, database, look, text, .. } = query;
    if program == IS_READY {
        let out = format!("{text} - accepting connections\n");
        return Reply { database: Some(String::new()), out, ..Reply::default() };
    }
    if let Some(why) = refusal(view, query, from.is_none()) {
        return Reply::refusal(why);
    }
    let data = view.variable("PGDATA").cloned();
    let root = format!("{}/base", data.unwrap_or("/var/lib/postgresql/data".into()));
    let first = view.variable("POSTGRES_DB").cloned().unwrap_or(user.into());
    make_folders(view, &format!("{root}/{first}"));
    let here = if database.is_empty() { user } else { database }.clone();
    if view.entry(&format!("{root}/{here}")).is_err() && here != "postgres" {
        return Reply::refusal(format!("FATAL:  database \"{here}\" does not exist"));
    }
    let mut out = String::new();
    if look.contains(TYPED) && text.is_empty() {
        out += "Type \"help\" for help.\n\n";
    }
    let mut session = Session { files: view, root: &root, here, dialect: Dialect::Postgres };
    let (answers, why) = session.run(text);
    let here = session.here;
    out.extend(answers.iter().map(|answer| match answer {
        Answer::Done(what) if what == "USE" => {
            format!("You are now connected to database \"{here}\" as user \"{user}\".\n")
        }
        Answer::Done(what) => format!("{what}\n"),
        Answer::Rows(columns, rows) => aligned(columns, rows, look.contains(BARE)),
    }));
    Reply { database: Some(here), error: why.unwrap_or_default(), out }
}

/// Formats a table as `psql` prints it, with numbers right-aligned.
fn aligned(columns: &[String], rows: &[Vec<String>], is_bare: bool) -> String {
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
    if is_bare {
        return body + "\n";
    }
    let heads = titles.iter().zip(&widths).map(|(title, width)| format!(" {title:^width$} "));
    let line = widths.iter().map(|width| "-".repeat(width + 2)).collect::<Vec<_>>().join("+");
    let count = rows.len();
    let unit = if count == 1 { "row" } else { "rows" };
    let heads = heads.collect::<Vec<_>>().join("|");
    format!("{heads}\n{line}\n{body}({count} {unit})\n\n")
}
