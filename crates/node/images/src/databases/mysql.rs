//! MySQL and MariaDB, with `mysql` and `mysqladmin ping`.

use super::sql::{Dialect, Session, StatementResult};
use super::wire::{INTERACTIVE, NO_HEADERS, Query, Reply, TTY_OUTPUT};
use super::{ConnectError, Database, DatabaseClient, View, entrypoint, widths};
use orrery_api::Str;
use orrery_sim::{Printout, declined};
use orrery_userland::Stream;
use orrery_userland::files::Files;
use orrery_userland::getopt::{Args, Style, Syntax};
use orrery_userland::shell::Shell;

pub(super) const DATABASE: Database = Database {
    programs: &["mariadb", "mariadb-admin", "mysql", "mysqladmin"],
    port: 3306,
    configure,
    serve,
    render_error,
    prompt,
    is_complete: |text| text.ends_with(';') || text.to_lowercase().starts_with("use "),
};

fn is_admin(query: &Query) -> bool {
    query.program.ends_with("admin")
}

fn configure(client: &mut DatabaseClient, args: &[&str], shell: &Shell) {
    let syntax = Syntax::new(Style::Gnu, "u|user|h|host|P|port|e|execute|D|database");
    let flags = Args::parse(args, Syntax { attached: "p", ..syntax });
    let [host, password] = ["MYSQL_HOST", "MYSQL_PWD"].map(|name| shell.get(name));
    client.set([Some(&host), None, Some("root"), Some(&password), flags.operands.first().copied()]);
    let names = ["h|host", "P|port", "u|user", "p|password", "D|database"];
    client.set(names.map(|names| flags.value(names)));
    client.wants_password = flags.value("p|password") == Some("");
    client.query.format.extend(flags.value("t|table").map(|_| TTY_OUTPUT));
    client.query.format.extend(flags.value("N|skip-column-names").map(|_| NO_HEADERS));
    if let Some(text) = flags.value("e|execute").or(is_admin(&client.query).then_some("")) {
        client.set_command(text);
    }
}

fn prompt(client: &DatabaseClient) -> String {
    let Query { program, database, text, .. } = &client.query;
    match program.as_str() {
        _ if client.wants_password => "Enter password: ".to_owned(),
        _ if !text.is_empty() => "    -> ".to_owned(),
        "mysql" => "mysql> ".to_owned(),
        _ => format!("MariaDB [{}]> ", if database.is_empty() { "(none)" } else { database }),
    }
}

fn render_error(client: &DatabaseClient, failure: &ConnectError) -> (Stream, String, i32) {
    let host = if client.host.is_empty() { "localhost" } else { &client.host };
    let cannot_connect = |number: u8| {
        let port = client.port;
        format!("ERROR 2003 (HY000): Can't connect to MySQL server on '{host}:{port}' ({number})")
    };
    let text = match failure {
        _ if is_admin(&client.query) => {
            format!("{}: connect to server at '{host}' failed", client.query.program)
        }
        ConnectError::UnknownHost => {
            format!("ERROR 2005 (HY000): Unknown MySQL server host '{host}' (-2)")
        }
        ConnectError::Refused(_) if host == "localhost" => {
            let socket = "through socket '/var/run/mysqld/mysqld.sock' (2)";
            format!("ERROR 2002 (HY000): Can't connect to local MySQL server {socket}")
        }
        ConnectError::Refused(_) => cannot_connect(111),
        ConnectError::TimedOut(_) => cannot_connect(110),
        ConnectError::Denied(_, reason) => reason.clone(),
    };
    (Stream::Err, text, 1)
}

fn serve(view: &mut View<'_>, query: &Query, from: Option<&str>) -> Reply {
    let Query { user, password, database, format, text, .. } = query;
    if is_admin(query) {
        let out = "mysqld is alive\n".to_owned();
        return Reply { database: Some(String::new()), out: out.into(), ..Reply::default() };
    }
    let (root, accounts) = entrypoint::open(view, Dialect::MySql);
    if accounts.password(user).is_none_or(|known| !known.is_empty() && known != password) {
        let from = from.unwrap_or("localhost");
        let uses = if password.is_empty() { "NO" } else { "YES" };
        return Reply::login_failed(format!(
            "ERROR 1045 (28000): Access denied for user '{user}'@'{from}' (using password: {uses})"
        ));
    }
    let mut out = replica_notice(view).unwrap_or_default();
    let mut session =
        Session { files: view, root: &root, database: database.clone(), dialect: Dialect::MySql };
    let (results, reason) = session.run(text);
    out += results.iter().map(|result| render_result(result, format)).collect::<Printout>();
    let (line, error) = reason.unwrap_or_default();
    let is_interactive = format.contains(INTERACTIVE);
    let position = if is_interactive { ":".to_owned() } else { format!(" at line {line}:") };
    if is_interactive && text.is_empty() {
        out += "Welcome to the MySQL monitor.  Commands end with ; or \\g.\n\n";
    }
    let error = error.map(|it| it.replacen(" at line 1:", &position, 1));
    Reply { database: Some(session.database), error, line, out }
}

/// Returns a warning if the server's configuration makes it a replica.
fn replica_notice(view: &View<'_>) -> Option<Printout> {
    let files = view.list("/etc/mysql/conf.d").ok()?;
    let is_of_replica = |text: &Str| text.replace('_', "-").contains("read-only");
    files.iter().filter_map(|(_, entry)| entry.kind.text()).any(is_of_replica).then(|| {
        declined!(
            "Warning: replication and read-only mode are not simulated; this server has only its \
             own data\n"
        )
    })
}

/// Formats a statement's result as the client prints it.
fn render_result(result: &StatementResult, format: &str) -> Printout {
    let count = |rows: usize| format!("{rows} row{}", if rows == 1 { "" } else { "s" });
    let text = match (result, format.contains(INTERACTIVE)) {
        (StatementResult::Skipped(notice), _) => return notice.clone(),
        (StatementResult::Done(_), false) => String::new(),
        (StatementResult::Done(tag), true) if tag == "USE" => "Database changed\n".to_owned(),
        (StatementResult::Done(tag), true) => {
            let rows = tag.rsplit(' ').next().and_then(|rows| rows.parse().ok());
            let rows = rows.unwrap_or(usize::from(tag == "CREATE DATABASE"));
            format!("Query OK, {} affected (0.00 sec)\n\n", count(rows))
        }
        (StatementResult::Rows(_, rows), true) if rows.is_empty() => {
            "Empty set (0.00 sec)\n\n".to_owned()
        }
        (StatementResult::Rows(columns, rows), true) => {
            format!("{}{} in set (0.00 sec)\n\n", boxed_table(columns, rows), count(rows.len()))
        }
        (StatementResult::Rows(columns, rows), false) if format.contains(TTY_OUTPUT) => {
            boxed_table(columns, rows)
        }
        (StatementResult::Rows(columns, rows), false) => {
            let titles = (!format.contains(NO_HEADERS) && !rows.is_empty()).then_some(columns);
            titles.into_iter().chain(rows).map(|row| row.join("\t") + "\n").collect()
        }
    };
    text.into()
}

/// Formats a table as `mysql` draws it on a TTY.
fn boxed_table(columns: &[String], rows: &[Vec<String>]) -> String {
    let widths = widths(columns, rows);
    let line: String = widths.iter().map(|width| format!("+{}", "-".repeat(width + 2))).collect();
    let row = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        cells.map(|(cell, width)| format!("| {cell:<width$} ")).collect::<String>() + "|\n"
    };
    let line = line + "+\n";
    let body: String = rows.iter().map(row).collect();
    format!("{line}{}{line}{body}{line}", row(&columns.to_vec()))
}
