//! MySQL and MariaDB, with `mysql` and `mysqladmin ping`.
//!
//! Models the users that the image creates from its environment variables. Departure: every other
//! user has root's password.

use super::sql::{Answer, Dialect, Session};
use super::wire::{BARE, Query, Reply, SEEN, TYPED};
use super::{Client, Database, Failure, View, make_folders, widths};
use orrery_programs::Stream;
use orrery_programs::files::Files;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_programs::shell::Shell;

pub const DATABASE: Database = Database {
    programs: &["mariadb", "mariadb-admin", "mysql", "mysqladmin"],
    port: 3306,
    read,
    serve,
    fail,
    prompt,
    is_whole: |text| text.ends_with(';') || text.to_lowercase().starts_with("use "),
};

/// The data directory.
const ROOT: &str = "/var/lib/mysql";

fn is_admin(query: &Query) -> bool {
    query.program.ends_with("admin")
}

fn read(client: &mut Client, args: &[&str], shell: &Shell) {
    let syntax = Syntax::new(Style::Gnu, "u|user|h|host|P|port|e|execute|D|database");
    let flags = Args::parse(args, Syntax { attached: "p", ..syntax });
    let [host, password] = ["MYSQL_HOST", "MYSQL_PWD"].map(|name| shell.get(name));
    client.set([Some(&host), None, Some("root"), Some(&password), flags.operands.first().copied()]);
    let names = ["h|host", "P|port", "u|user", "p|password", "D|database"];
    client.set(names.map(|names| flags.value(names)));
    client.wants_password = flags.value("p|password") == Some("");
    client.query.look.extend(flags.value("t|table").map(|_| SEEN));
    client.query.look.extend(flags.value("N|skip-column-names").map(|_| BARE));
    if let Some(text) = flags.value("e|execute").or(is_admin(&client.query).then_some("")) {
        client.tell(text);
    }
}

fn prompt(client: &Client) -> String {
    let Query { program, database, text, .. } = &client.query;
    match program.as_str() {
        _ if client.wants_password => "Enter password: ".to_owned(),
        _ if !text.is_empty() => "    -> ".to_owned(),
        "mysql" => "mysql> ".to_owned(),
        _ => format!("MariaDB [{}]> ", if database.is_empty() { "(none)" } else { database }),
    }
}

fn fail(client: &Client, failure: &Failure) -> (Stream, String, i32) {
    let host = if client.host.is_empty() { "localhost" } else { &client.host };
    let unreached = |number: u8| {
        let port = client.port;
        format!("ERROR 2003 (HY000): Can't connect to MySQL server on '{host}:{port}' ({number})")
    };
    let text = match failure {
        _ if is_admin(&client.query) => {
            format!("{}: connect to server at '{host}' failed", client.query.program)
        }
        Failure::Unknown => format!("ERROR 2005 (HY000): Unknown MySQL server host '{host}' (-2)"),
        Failure::Refused(_) if host == "localhost" => {
            let socket = "through socket '/var/run/mysqld/mysqld.sock' (2)";
            format!("ERROR 2002 (HY000): Can't connect to local MySQL server {socket}")
        }
        Failure::Refused(_) => unreached(111),
        Failure::Silent(_) => unreached(110),
        Failure::Denied(_, why) => why.clone(),
    };
    (Stream::Err, text, 1)
}

fn serve(view: &mut View<'_>, query: &Query, from: Option<&str>) -> Reply {
    let Query { user, password, database, look, text, .. } = query;
    if is_admin(query) {
        let out = "mysqld is alive\n".to_owned();
        return Reply { database: Some(String::new()), out, ..Reply::default() };
    }
    let variable = |name: &str| {
        ["MYSQL", "MARIADB"].iter().find_map(|it| view.variable(&format!("{it}_{name}")).cloned())
    };
    let is_own = variable("USER").is_some_and(|own| own == *user);
    if variable(if is_own { "PASSWORD" } else { "ROOT_PASSWORD" }).is_some_and(|it| it != *password)
    {
        let (from, uses) =
            (from.unwrap_or("localhost"), if password.is_empty() { "NO" } else { "YES" });
        return Reply::refusal(format!(
            "ERROR 1045 (28000): Access denied for user '{user}'@'{from}' (using password: {uses})"
        ));
    }
    let first = variable("DATABASE");
    make_folders(view, ROOT);
    if let Some(name) = first {
        _ = view.make_folder(&format!("{ROOT}/{name}"));
    }
    let mut session =
        Session { files: view, root: ROOT, here: database.clone(), dialect: Dialect::MySql };
    let (answers, why) = session.run(text);
    let mut out: String = answers.iter().map(|answer| shown(answer, look)).collect();
    let mut error = why.unwrap_or_default();
    if look.contains(TYPED) {
        error = error.replacen(" at line 1:", ":", 1);
        if text.is_empty() {
            out += "Welcome to the MySQL monitor.  Commands end with ; or \\g.\n\n";
        }
    }
    Reply { database: Some(session.here), error, out }
}

/// Formats a statement's result as the client prints it.
fn shown(answer: &Answer, look: &str) -> String {
    let count = |rows: usize| format!("{rows} row{}", if rows == 1 { "" } else { "s" });
    match (answer, look.contains(TYPED)) {
        (Answer::Done(_), false) => String::new(),
        (Answer::Done(what), true) if what == "USE" => "Database changed\n".to_owned(),
        (Answer::Done(what), true) => {
            let rows = what.rsplit(' ').next().and_then(|rows| rows.parse().ok());
            let rows = rows.unwrap_or(usize::from(what == "CREATE DATABASE"));
            format!("Query OK, {} affected (0.00 sec)\n\n", count(rows))
        }
        (Answer::Rows(_, rows), true) if rows.is_empty() => "Empty set (0.00 sec)\n\n".to_owned(),
        (Answer::Rows(columns, rows), true) => {
            format!("{}{} in set (0.00 sec)\n\n", boxed(columns, rows), count(rows.len()))
        }
        (Answer::Rows(columns, rows), false) if look.contains(SEEN) => boxed(columns, rows),
        (Answer::Rows(columns, rows), false) => {
            let titles = (!look.contains(BARE) && !rows.is_empty()).then_some(columns);
            titles.into_iter().chain(rows).map(|row| row.join("\t") + "\n").collect()
        }
    }
}

/// Formats a table as `mysql` draws it on a TTY.
fn boxed(columns: &[String], rows: &[Vec<String>]) -> String {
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
