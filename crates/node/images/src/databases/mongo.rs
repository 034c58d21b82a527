//! MongoDB and `mongosh`.
//!
//! Models `ping`, `use`, `insertOne`, `find`, `countDocuments` and `show dbs`. Departure: there is
//! no authentication.

use super::wire::{Query, Reply};
use super::{ConnectError, Database, DatabaseClient, View, create_dir_all};
use orrery_api::Str;
use orrery_sim::{Fingerprint, Printout, wrap};
use orrery_userland::files::{FileKind, Files};
use orrery_userland::getopt::{Args, Style, Syntax};
use orrery_userland::shell::Shell;
use orrery_userland::{Stream, World};

pub(super) const DATABASE: Database = Database {
    programs: &["mongo", "mongosh"],
    port: 27017,
    configure,
    serve,
    render_error,
    prompt: |client| format!("{}> ", client.query.database),
    is_complete: |_| true,
};

/// The data directory.
const ROOT: &str = "/data/db";

fn configure(client: &mut DatabaseClient, args: &[&str], _: &Shell) {
    let flags = Args::parse(args, Syntax::new(Style::Gnu, "u|username|p|h|host|port|eval"));
    client.query.database = "test".to_owned();
    match flags.operands.first().copied() {
        Some(url) if url.contains([':', '/', '.']) => client.set_url(url),
        database => client.set([None, None, None, None, database]),
    }
    client.set_url(flags.value("h|host").unwrap_or_default());
    client.set([None, flags.value("port"), None, None, None]);
    if let Some(text) = flags.value("eval") {
        client.set_command(text);
    }
}

fn render_error(client: &DatabaseClient, failure: &ConnectError) -> (Stream, String, i32) {
    let reason = match failure {
        ConnectError::UnknownHost => format!("getaddrinfo ENOTFOUND {}", client.host),
        ConnectError::TimedOut(ip) => format!("connect ETIMEDOUT {ip}:{}", client.port),
        ConnectError::Refused(ip) | ConnectError::Denied(ip, _) => {
            format!("connect ECONNREFUSED {ip}:{}", client.port)
        }
    };
    (Stream::Err, format!("MongoNetworkError: {reason}"), 1)
}

fn serve(view: &mut View<'_>, query: &Query, _: Option<&str>) -> Reply {
    let version = view.container().config.image.tag.clone();
    let now = view.now();
    let mut name = query.database.as_str();
    let text = &query.text;
    create_dir_all(view, ROOT);
    let mut out = Printout::default();
    for statement in text.split([';', '\n']).map(str::trim).filter(|it| !it.is_empty()) {
        let inner = statement
            .split_once('(')
            .map_or("", |(_, rest)| rest.rsplit_once(')').map_or(rest, |(inner, _)| inner));
        let mut names = statement.split('(').next().unwrap_or_default().split('.').skip(1);
        let first = names.next().unwrap_or_default();
        let verb = names.next().unwrap_or_default();
        let path = format!("{ROOT}/{name}.{first}.json");
        let stored = match view.entry(&path).map(|entry| entry.kind) {
            Ok(FileKind::Text(text)) => text,
            _ => Str::default(),
        };
        let is_ping = statement.contains("ping") || statement.starts_with("rs.");
        let text = match (first, verb) {
            _ if statement.starts_with("use ") => {
                name = statement["use ".len()..].trim();
                format!("switched to db {name}\n")
            }
            _ if is_ping && statement.ends_with(".ok") => "1\n".to_owned(),
            _ if is_ping => "{ ok: 1 }\n".to_owned(),
            ("version", _) => format!("{version}\n"),
            (_, "insertOne") => {
                let mut id = Fingerprint::of_str(&stored);
                id ^= now.as_micros();
                let id = format!("ObjectId('{id:016x}{:08x}')", stored.len());
                let fields = inner.trim().trim_start_matches('{').trim_end_matches('}').trim();
                let text = format!("{stored}{{ _id: {id}, {fields} }}\n");
                match view.write(&path, FileKind::Text(text.into())) {
                    Ok(()) => format!("{{\n  acknowledged: true,\n  insertedId: {id}\n}}\n"),
                    Err(error) => {
                        out += wrap!(error, "MongoServerError: {error}\n");
                        continue;
                    }
                }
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
        out += text;
    }
    Reply { database: Some(name.to_owned()), out, ..Reply::default() }
}
