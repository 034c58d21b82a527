//! The tools by which people ask databases in containers: `mysql`, `psql`, `mongosh`.
//!
//! Models what they print and refuse. What they are told is kept in the files of the server, where
//! that keeps its own.

use super::sql::{Answer, Dialect, Session};
use super::view::View;
use crate::api::Str;
use crate::programs::files::{Files, Kind};
use crate::programs::{Start, Stream, World};
use crate::sim::Fingerprint;

/// How a tool was called: its flags with their values, and the other words.
struct Call<'a> {
    flags: Vec<(&'a str, &'a str)>,
    words: Vec<&'a str>,
}

impl<'a> Call<'a> {
    /// `valued` are the short flags that take a value, which may stand in the next word; `glued`
    /// those whose value is never there.
    fn read(args: &[&'a str], valued: &str, glued: &str) -> Self {
        let (mut flags, mut words, mut rest) = (Vec::new(), Vec::new(), args.iter());
        while let Some(arg) = rest.next() {
            if let Some(long) = arg.strip_prefix("--") {
                flags.push(match long.split_once('=') {
                    Some(pair) => pair,
                    None if matches!(long, "eval" | "command" | "execute" | "host" | "user") => {
                        (long, rest.next().copied().unwrap_or_default())
                    }
                    None => (long, ""),
                });
            } else if let Some(short) = arg.strip_prefix('-').filter(|short| !short.is_empty()) {
                for (at, letter) in short.char_indices() {
                    let (flag, behind) = short[at..].split_at(letter.len_utf8());
                    let value = match behind {
                        "" if valued.contains(letter) => rest.next().copied().unwrap_or_default(),
                        value if valued.contains(letter) || glued.contains(letter) => value,
                        _ => {
                            flags.push((flag, ""));
                            continue;
                        }
                    };
                    flags.push((flag, value));
                    break;
                }
            } else {
                words.push(*arg);
            }
        }
        Self { flags, words }
    }

    fn flag(&self, names: &[&str]) -> Option<&'a str> {
        self.flags.iter().rev().find(|(name, _)| names.contains(name)).map(|(_, value)| *value)
    }
}

/// Does something where the server of a port keeps its files; nothing if there is no server.
pub fn at_server<T>(
    view: &mut View<'_>,
    port: u16,
    act: impl FnOnce(&mut View<'_>) -> T,
) -> Option<T> {
    let (at, _) = view.listener(port)?;
    let seat = view.seat;
    view.seat.place = u16::try_from(at).ok()?;
    let outcome = act(view);
    view.seat = seat;
    Some(outcome)
}

/// Makes a folder and those above it, as far as they are missing.
fn make_folders(files: &mut dyn Files, path: &str) {
    let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
    for end in ends.filter(|end| *end > 0) {
        _ = files.make_folder(&path[..end]);
    }
}

fn ended(said: Vec<(Stream, String)>, code: i32) -> Start {
    Start::Done { said, code }
}

fn refused(code: i32, text: String) -> Start {
    ended(vec![(Stream::Err, text + "\n")], code)
}

/// `mysql` and `mariadb`: `-e`, a database, statements that are piped in.
pub fn mysql(view: &mut View<'_>, args: &[&str], input: Option<&str>) -> Start {
    let call = Call::read(args, "uhPeD", "p");
    let host = call.flag(&["h", "host"]).unwrap_or_default();
    if !view.is_own(host) {
        return refused(1, format!("ERROR 2005 (HY000): Unknown MySQL server host '{host}' (-2)"));
    }
    let Some(text) = call.flag(&["e", "execute"]).or(input) else { return Start::Reads };
    let given = call.flag(&["p", "password"]);
    let (name, has_terminal) = (call.words.first().copied(), view.place().has_terminal);
    let outcome = at_server(view, 3306, |view| {
        let wanted = ["MYSQL_ROOT_PASSWORD", "MARIADB_ROOT_PASSWORD"];
        let wanted = wanted.iter().find_map(|name| view.variable(name).cloned());
        if wanted.is_some_and(|wanted| given != Some(wanted.as_str())) {
            let uses = if given.is_some() { "YES" } else { "NO" };
            return Err(format!(
                "ERROR 1045 (28000): Access denied for user 'root'@'localhost' (using password: \
                 {uses})"
            ));
        }
        const ROOT: &str = "/var/lib/mysql";
        make_folders(view, ROOT);
        for name in ["MYSQL_DATABASE", "MARIADB_DATABASE"] {
            if let Some(name) = view.variable(name).cloned() {
                _ = view.make_folder(&format!("{ROOT}/{name}"));
            }
        }
        let here = call.flag(&["D", "database"]).or(name).unwrap_or_default().to_owned();
        let dialect = Dialect::MySql;
        Ok(Session { files: view, root: ROOT, here, dialect }.run(text))
    });
    let (answers, why) = match outcome {
        Some(Ok(outcome)) => outcome,
        Some(Err(why)) => return refused(1, why),
        None => {
            let socket = "through socket '/var/run/mysqld/mysqld.sock' (2)";
            let text = format!("ERROR 2002 (HY000): Can't connect to local MySQL server {socket}");
            return refused(1, text);
        }
    };
    let mut text = String::new();
    for answer in answers {
        let Answer::Rows(columns, rows) = answer else { continue };
        if has_terminal || call.flag(&["t", "table"]).is_some() {
            text += &boxed(&columns, &rows);
            continue;
        }
        let has_titles = call.flag(&["N", "skip-column-names"]).is_none() && !rows.is_empty();
        let titles = has_titles.then_some(&columns);
        text.extend(titles.into_iter().chain(&rows).map(|row| row.join("\t") + "\n"));
    }
    let code = i32::from(why.is_some());
    let why = why.map(|why| (Stream::Err, why + "\n"));
    ended([(Stream::Out, text)].into_iter().chain(why).collect(), code)
}

/// How wide each column is.
fn widths(columns: &[String], rows: &[Vec<String>]) -> Vec<usize> {
    let width = |(at, column): (usize, &String)| {
        let all = rows.iter().map(|row| row[at].chars().count());
        all.chain([column.chars().count()]).max().unwrap_or(0)
    };
    columns.iter().enumerate().map(width).collect()
}

/// A table as `mysql` draws it in a terminal.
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

/// `psql`: `-c`, `-U`, `-d`, `-t`, statements that are piped in.
pub fn psql(view: &mut View<'_>, args: &[&str], input: Option<&str>) -> Start {
    let call = Call::read(args, "Udhpcf", "");
    let host = call.flag(&["h", "host"]).unwrap_or_default();
    if !view.is_own(host) {
        let why = "Name or service not known";
        let text = format!("could not translate host name \"{host}\" to address: {why}");
        return refused(2, format!("psql: error: {text}"));
    }
    let commands: Vec<&str> =
        call.flags.iter().filter(|it| matches!(it.0, "c" | "command")).map(|it| it.1).collect();
    let text = match (commands.is_empty(), input) {
        (false, _) => commands.join(";"),
        (true, Some(input)) => input.to_owned(),
        (true, None) => return Start::Reads,
    };
    let user = call.flag(&["U", "username"]).map(Str::from);
    let user = user.or_else(|| view.variable("PGUSER").cloned()).unwrap_or("root".into());
    let socket = "connection to server on socket \"/var/run/postgresql/.s.PGSQL.5432\" failed:";
    let outcome = at_server(view, 5432, |view| {
        let own = view.variable("POSTGRES_USER").cloned().unwrap_or("postgres".into());
        if user != own {
            return Err(format!("psql: error: {socket} FATAL:  role \"{user}\" does not exist"));
        }
        let data = view.variable("PGDATA").cloned();
        let root = format!("{}/base", data.unwrap_or("/var/lib/postgresql/data".into()));
        let first = view.variable("POSTGRES_DB").cloned().unwrap_or(own);
        make_folders(view, &format!("{root}/{first}"));
        let wanted = call.flag(&["d", "dbname"]).or(call.words.first().copied());
        let here = wanted.map_or(user.to_string(), str::to_owned);
        let is_there = view.entry(&format!("{root}/{here}")).is_ok() || here == "postgres";
        if !is_there {
            return Err(format!(
                "psql: error: {socket} FATAL:  database \"{here}\" does not exist"
            ));
        }
        let dialect = Dialect::Postgres;
        Ok(Session { files: view, root: &root, here, dialect }.run(&text))
    });
    let (answers, why) = match outcome {
        Some(Ok(outcome)) => outcome,
        Some(Err(why)) => return refused(2, why),
        None => {
            let hint = "\tIs the server running locally and accepting connections on that socket?";
            let text = format!("psql: error: {socket} No such file or directory\n{hint}");
            return refused(2, text);
        }
    };
    let is_bare = call.flag(&["t", "tuples-only"]).is_some();
    let text = answers.iter().map(|answer| match answer {
        Answer::Done(what) => format!("{what}\n"),
        Answer::Rows(columns, rows) => aligned(columns, rows, is_bare),
    });
    let code = i32::from(why.is_some());
    let why = why.map(|why| (Stream::Err, why + "\n"));
    ended([(Stream::Out, text.collect())].into_iter().chain(why).collect(), code)
}

/// A table as `psql` prints it; numbers stand to the right.
fn aligned(columns: &[String], rows: &[Vec<String>], is_bare: bool) -> String {
    // What is computed has no name.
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

/// `mongosh --eval`: `ping`, `insertOne`, `find`, `countDocuments`, `show dbs`.
pub fn mongosh(view: &mut View<'_>, args: &[&str], input: Option<&str>) -> Start {
    let call = Call::read(args, "uph", "");
    let Some(text) = call.flag(&["eval"]).or(input) else { return Start::Reads };
    let version = view.room().scene.image.tag.clone();
    let address = call.words.first().map_or("", |word| word.trim_start_matches("mongodb://"));
    let (host, database) = address.split_once('/').unwrap_or((address, ""));
    let host = host.split(':').next().unwrap_or_default();
    let known = view.is_own(call.flag(&["h", "host"]).unwrap_or(host));
    let now = view.now();
    let outcome = at_server(view, 27017, |view| {
        const ROOT: &str = "/data/db";
        make_folders(view, ROOT);
        let name = if database.is_empty() { "test" } else { database };
        let mut out = String::new();
        for statement in text.split([';', '\n']).map(str::trim).filter(|it| !it.is_empty()) {
            let inner = statement
                .split_once('(')
                .map_or("", |(_, rest)| rest.rsplit_once(')').map_or(rest, |(inner, _)| inner));
            let mut names = statement.split('(').next().unwrap_or_default().split('.').skip(1);
            let (first, verb) =
                (names.next().unwrap_or_default(), names.next().unwrap_or_default());
            let path = format!("{ROOT}/{name}.{first}.json");
            let stored = match view.entry(&path).map(|entry| entry.kind) {
                Ok(Kind::Text(text)) => text,
                _ => Str::default(),
            };
            let is_ping = statement.contains("ping") || statement.starts_with("rs.");
            out += &match (first, verb) {
                _ if is_ping && statement.ends_with(".ok") => "1\n".to_owned(),
                _ if is_ping => "{ ok: 1 }\n".to_owned(),
                ("version", _) => format!("{version}\n"),
                (_, "insertOne") => {
                    let mut id = Fingerprint::of_str(&stored);
                    id ^= now.as_micros();
                    let id = format!("ObjectId('{id:016x}{:08x}')", stored.len());
                    let fields = inner.trim().trim_start_matches('{').trim_end_matches('}').trim();
                    let text = format!("{stored}{{ _id: {id}, {fields} }}\n");
                    _ = view.write(&path, Kind::Text(text.into()));
                    format!("{{\n  acknowledged: true,\n  insertedId: {id}\n}}\n")
                }
                (_, "find") if stored.is_empty() => "\n".to_owned(),
                (_, "find") => {
                    let all: Vec<String> = stored.lines().map(|it| format!("  {it}")).collect();
                    format!("[\n{}\n]\n", all.join(",\n"))
                }
                (_, "countDocuments" | "count") => format!("{}\n", stored.lines().count()),
                _ if statement.starts_with("show dbs") => {
                    "admin   40.00 KiB\nconfig  12.00 KiB\nlocal   40.00 KiB\n".to_owned()
                }
                _ => String::new(),
            };
        }
        out
    });
    match outcome.filter(|_| known) {
        Some(out) => ended(vec![(Stream::Out, out)], 0),
        None => refused(1, "MongoNetworkError: connect ECONNREFUSED 127.0.0.1:27017".to_owned()),
    }
}
