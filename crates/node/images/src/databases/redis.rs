//! Redis and `redis-cli`.
//!
//! Models the commands used in tutorials and the formatting of their replies. Data is stored in the
//! server's dump file, so it lives as long as the volume mounted there. Departure: keys never
//! expire.

use super::wire::{Query, Reply, TTY_OUTPUT};
use super::{ConnectError, Database, DatabaseClient, View};
use crate::launch::flag_value;
use orrery_api::{Str, Value};
use orrery_manifest as manifest;
use orrery_sim::Printout;
use orrery_userland::Stream;
use orrery_userland::files::{FileKind, Files, FsError, absolute_path};
use orrery_userland::shell::Shell;

pub(super) const DATABASE: Database = Database {
    programs: &["redis-cli"],
    port: 6379,
    configure,
    serve,
    render_error,
    prompt: |client| format!("{}> ", address(client)),
    is_complete: |_| true,
};

/// Precedes each argument of a command given on the command line.
const ARG_SEPARATOR: char = '\u{1f}';
const DUMP_FILE: &str = "/data/dump.rdb";
const WRONG_PASSWORD: &str = "WRONGPASS invalid username-password pair or user is disabled.";
const WRONG_TYPE: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";

/// A reply of the server.
enum RedisReply {
    Status(&'static str),
    Number(i64),
    Text(Option<String>),
    List(Vec<String>),
    Error(String),
    /// An error where the real server would go on.
    Declined(String),
}

/// The keyspace: each key with its type and its elements.
type Store = Vec<(String, String, Vec<String>)>;

fn load(view: &View<'_>) -> Store {
    let Ok(FileKind::Text(text)) = view.entry(DUMP_FILE).map(|entry| entry.kind) else {
        return Vec::new();
    };
    let parse_line = |line: &str| {
        let line = manifest::parse_json(line).ok()?;
        let mut parts = line.items().iter().map(|part| part.text().to_owned());
        Some((parts.next()?, parts.next()?, parts.collect()))
    };
    text.lines().filter_map(parse_line).collect()
}

fn save(view: &mut View<'_>, store: &Store) -> Result<(), FsError> {
    let line = |(key, kind, parts): &(String, String, Vec<String>)| {
        let all = [key, kind].into_iter().chain(parts).map(|part| Value::from(part.as_str()));
        Value::from(all.collect::<Vec<_>>()).to_json() + "\n"
    };
    let text: String = store.iter().map(line).collect();
    _ = view.create_dir("/data");
    view.write(DUMP_FILE, FileKind::Text(text.into()))
}

/// Parses `redis-cli [-h HOST] [COMMAND …]`.
fn configure(client: &mut DatabaseClient, args: &[&str], shell: &Shell) {
    client.query.password = shell.get("REDISCLI_AUTH");
    let mut rest = args;
    while let [flag, after @ ..] = rest
        && flag.starts_with('-')
    {
        let takes_next = matches!(*flag, "-h" | "-p" | "-a" | "-n" | "-u" | "--user" | "--pass");
        match (*flag, after.first().copied()) {
            ("-h", host) => client.set([host, None, None, None, None]),
            ("-p", port) => client.set([None, port, None, None, None]),
            ("-a" | "--pass", password) => client.set([None, None, None, password, None]),
            ("-u", Some(url)) => client.set_url(url),
            _ => {}
        }
        rest = if takes_next { after.get(1..).unwrap_or_default() } else { after };
    }
    if !rest.is_empty() {
        client.set_command(
            &rest.iter().map(|arg| format!("{ARG_SEPARATOR}{arg}")).collect::<String>(),
        );
    }
}

fn address(client: &DatabaseClient) -> String {
    format!("{}:{}", if client.host.is_empty() { "127.0.0.1" } else { &client.host }, client.port)
}

fn render_error(client: &DatabaseClient, failure: &ConnectError) -> (Stream, String, i32) {
    let reason = match failure {
        ConnectError::UnknownHost => "Name or service not known",
        ConnectError::TimedOut(_) => "Connection timed out",
        ConnectError::Refused(_) | ConnectError::Denied(..) => "Connection refused",
    };
    (Stream::Err, format!("Could not connect to Redis at {}: {reason}", address(client)), 1)
}

fn serve(view: &mut View<'_>, query: &Query, _: Option<&str>) -> Reply {
    let commands: Vec<Vec<&str>> = match query.text.strip_prefix(ARG_SEPARATOR) {
        Some(argv) => vec![argv.split(ARG_SEPARATOR).collect()],
        None => query.text.lines().map(split_args).filter(|argv| !argv.is_empty()).collect(),
    };
    // The client keeps the password of an AUTH in `database`, which persists between queries.
    let password = setting(view, "requirepass");
    let mut is_authenticated =
        password.is_empty() || [&query.password, &query.database].contains(&&password);
    let mut out = Printout::default();
    for argv in commands {
        let is_auth = argv[0].eq_ignore_ascii_case("auth");
        let is_correct = is_auth && argv.last() == Some(&password.as_str());
        is_authenticated |= is_correct;
        let reply = match (is_auth && !is_correct && !password.is_empty(), is_authenticated) {
            (true, _) => RedisReply::Error(WRONG_PASSWORD.to_owned()),
            (false, false) => RedisReply::Error("NOAUTH Authentication required.".to_owned()),
            (false, true) => execute(view, &argv),
        };
        let text = render_reply(&reply, query.format.contains(TTY_OUTPUT));
        out += if let RedisReply::Declined(_) = reply {
            Printout::declined(text)
        } else {
            text.into()
        };
    }
    Reply {
        database: Some(if is_authenticated { password } else { String::new() }),
        out,
        ..Reply::default()
    }
}

/// Splits a line into arguments; a quoted string is one argument.
fn split_args(line: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut rest = line.trim_start();
    while let Some(first) = rest.chars().next() {
        let (from, end) = if matches!(first, '"' | '\'') { (1, first) } else { (0, ' ') };
        let (arg, after) = rest[from..].split_once(end).unwrap_or((&rest[from..], ""));
        all.push(arg);
        rest = after.trim_start();
    }
    all
}

/// Formats a reply: annotated with its type on a TTY, raw otherwise.
fn render_reply(reply: &RedisReply, has_terminal: bool) -> String {
    let text = |text: &str| if has_terminal { format!("\"{text}\"") } else { text.to_owned() };
    match reply {
        RedisReply::Status(status) => format!("{status}\n"),
        RedisReply::Number(number) if has_terminal => format!("(integer) {number}\n"),
        RedisReply::Number(number) => format!("{number}\n"),
        RedisReply::Text(None) => if has_terminal { "(nil)\n" } else { "\n" }.to_owned(),
        RedisReply::Text(Some(found)) => text(found) + "\n",
        RedisReply::List(all) if all.is_empty() => {
            if has_terminal { "(empty array)\n" } else { "\n" }.to_owned()
        }
        RedisReply::List(all) => {
            let lines = all.iter().enumerate().map(|(at, it)| match has_terminal {
                true => format!("{}) {}\n", at + 1, text(it)),
                false => format!("{it}\n"),
            });
            lines.collect()
        }
        RedisReply::Error(reason) | RedisReply::Declined(reason) if has_terminal => {
            format!("(error) {reason}\n")
        }
        RedisReply::Error(reason) | RedisReply::Declined(reason) => format!("{reason}\n\n"),
    }
}

// long: one arm for each command.
fn execute(view: &mut View<'_>, argv: &[&str]) -> RedisReply {
    let command = argv[0].to_lowercase();
    let args = &argv[1..];
    let owned = |text: &&str| (*text).to_owned();
    let mut store = load(view);
    let key = args.first().copied().unwrap_or_default().to_owned();
    let at = store.iter().position(|(known, ..)| *known == key);
    let kind = at.map_or("", |at| store[at].1.as_str()).to_owned();
    let parts = at.map(|at| store[at].2.clone()).unwrap_or_default();
    let put = |store: &mut Store, kind: &str, parts: Vec<String>| {
        store.retain(|(known, ..)| *known != key);
        if !parts.is_empty() {
            store.push((key.clone(), kind.to_owned(), parts));
        }
    };
    let list = |kind: &str| if kind.is_empty() || kind == "list" { Ok(()) } else { Err(()) };
    let reply = match (command.as_str(), args) {
        ("ping", []) => return RedisReply::Status("PONG"),
        ("ping" | "echo", [text, ..]) => return RedisReply::Text(Some(owned(text))),
        ("auth" | "select" | "save" | "quit", _) => return RedisReply::Status("OK"),
        ("bgsave", _) => return RedisReply::Status("Background saving started"),
        ("dbsize", _) => return RedisReply::Number(store.len() as i64),
        ("info", _) => {
            let version = view.container().config.image.tag.clone();
            let keys = store.len();
            return RedisReply::Text(Some(format!(
                "# Server\r\nredis_version:{version}\r\nredis_mode:standalone\r\ntcp_port:6379\r\n\r\n\
                 # Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n\
                 # Keyspace\r\ndb0:keys={keys},expires=0,avg_ttl=0\r"
            )));
        }
        ("config", [get, name, ..]) if get.eq_ignore_ascii_case("get") => {
            return RedisReply::List(vec![owned(name), setting(view, name)]);
        }
        ("keys", [pattern, ..]) => {
            let keys = store.iter().map(|(key, ..)| key.clone());
            let is_match = |key: &String| orrery_userland::glob::matches(pattern, key);
            return RedisReply::List(keys.filter(is_match).collect());
        }
        ("exists", _) => return RedisReply::Number(i64::from(at.is_some())),
        ("type", _) if at.is_none() => return RedisReply::Text(Some("none".to_owned())),
        ("type", _) => return RedisReply::Text(Some(kind)),
        ("get", [_, ..]) if matches!(kind.as_str(), "" | "string") => {
            return RedisReply::Text(parts.first().cloned());
        }
        ("lrange", [_, from, to, ..]) if list(&kind).is_ok() => {
            let len = parts.len() as i64;
            // A negative index counts from the end.
            let index = |text: &str| match text.parse::<i64>().unwrap_or(0) {
                at if at < 0 => at.saturating_add(len).max(-1),
                at => at.min(len),
            };
            let from = index(from).max(0) as usize;
            let end = (index(to) + 1).min(len) as usize;
            return RedisReply::List(parts.get(from..end).unwrap_or_default().to_vec());
        }
        ("llen" | "scard", _) => return RedisReply::Number(parts.len() as i64),
        ("smembers" | "hgetall", _) => return RedisReply::List(parts),
        ("hget", [_, field, ..]) => {
            let found = parts.as_chunks::<2>().0.iter().find(|pair| pair[0] == *field);
            return RedisReply::Text(found.map(|pair| pair[1].clone()));
        }
        ("set", [_, value, ..]) => {
            put(&mut store, "string", vec![owned(value)]);
            RedisReply::Status("OK")
        }
        ("incr" | "decr" | "incrby" | "decrby", [_, by @ ..]) => {
            let by = by.first().map_or(Ok(1), |by| by.parse::<i64>());
            let known = parts.first().map_or(Ok(0), |text| text.parse::<i64>());
            let (Ok(by), Ok(known)) = (by, known) else {
                return RedisReply::Error("ERR value is not an integer or out of range".to_owned());
            };
            let sum = match command.starts_with("decr") {
                true => known.checked_sub(by),
                false => known.checked_add(by),
            };
            let Some(number) = sum else {
                return RedisReply::Error("ERR increment or decrement would overflow".to_owned());
            };
            put(&mut store, "string", vec![number.to_string()]);
            RedisReply::Number(number)
        }
        ("del", [_, ..]) => {
            let before = store.len();
            store.retain(|(known, ..)| !args.contains(&known.as_str()));
            RedisReply::Number((before - store.len()) as i64)
        }
        ("flushall" | "flushdb", _) => {
            store.clear();
            RedisReply::Status("OK")
        }
        ("lpush" | "rpush", [_, values @ ..]) if list(&kind).is_ok() && !values.is_empty() => {
            let mut all = parts;
            let new = values.iter().map(owned);
            match command.starts_with('l') {
                true => _ = all.splice(0..0, new.rev()).count(),
                false => all.extend(new),
            }
            let count = all.len() as i64;
            put(&mut store, "list", all);
            RedisReply::Number(count)
        }
        ("lpop" | "rpop", [_, ..]) if list(&kind).is_ok() => {
            let mut all = parts;
            let taken = match command.starts_with('l') && !all.is_empty() {
                true => Some(all.remove(0)),
                false => all.pop(),
            };
            put(&mut store, "list", all);
            RedisReply::Text(taken)
        }
        ("sadd", [_, values @ ..]) if !values.is_empty() => {
            let mut all = parts;
            let before = all.len();
            let new: Vec<String> =
                values.iter().map(owned).filter(|it| !all.contains(it)).collect();
            all.extend(new);
            let added = (all.len() - before) as i64;
            put(&mut store, "set", all);
            RedisReply::Number(added)
        }
        ("hset", [_, pairs @ ..]) if pairs.len() >= 2 && pairs.len() % 2 == 0 => {
            let mut all = parts;
            let mut added = 0;
            for pair in pairs.chunks(2) {
                match all.as_chunks::<2>().0.iter().position(|known| known[0] == pair[0]) {
                    Some(at) => all[2 * at + 1] = owned(&pair[1]),
                    None => {
                        all.extend(pair.iter().map(owned));
                        added += 1;
                    }
                }
            }
            put(&mut store, "hash", all);
            RedisReply::Number(added)
        }
        ("get" | "lpush" | "rpush" | "lpop" | "rpop" | "lrange", [_, ..]) if !kind.is_empty() => {
            return RedisReply::Error(WRONG_TYPE.to_owned());
        }
        ("get" | "set" | "incr" | "del" | "lpush" | "rpush" | "hset" | "sadd" | "keys", _) => {
            let reason = format!("ERR wrong number of arguments for '{command}' command");
            return RedisReply::Error(reason);
        }
        _ => {
            let quoted = args.iter().map(|arg| format!("'{arg}' ")).collect::<String>();
            let name = argv[0];
            let reason =
                format!("ERR unknown command '{name}', with args beginning with: {quoted}");
            return RedisReply::Error(reason);
        }
    };
    // Redis would keep the data in memory, and refuse writes once a snapshot has failed.
    let unsaved = |error: FsError| {
        let error = error.printout().into_string();
        format!(
            "MISCONF Redis cannot persist to disk: {error}; keeping data only in memory is not simulated"
        )
    };
    let has_changed = store != load(view);
    match has_changed.then(|| save(view, &store)) {
        Some(Err(error)) => RedisReply::Declined(unsaved(error)),
        _ => reply,
    }
}

/// Returns a server setting: from its arguments, a mounted `.conf` file, or the default.
fn setting(view: &View<'_>, name: &str) -> String {
    let mounts = view.container().config.mounts.iter().map(|mount| mount.at.clone());
    let files = mounts.flat_map(|dir| {
        let children = view.list(&dir).unwrap_or_default().into_iter();
        let named = children.filter(|(name, _)| name.ends_with(".conf"));
        named.map(|(name, _)| absolute_path(&dir, &name)).collect::<Vec<_>>()
    });
    let text = |path: String| match view.entry(&path).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text,
        _ => Str::default(),
    };
    let texts: Vec<Str> = files.map(text).collect();
    let lines = texts.iter().flat_map(|text| text.lines());
    let mut value = lines.filter_map(|line| line.trim().split_once(char::is_whitespace));
    let value = value.rfind(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value);
    let arguments: Vec<&str> = view.container().server_args.iter().map(Str::as_str).collect();
    let Some(value) = flag_value(&arguments, &format!("--{name}")).or(value) else {
        return match name.to_lowercase().as_str() {
            "maxmemory" => "0",
            "maxmemory-policy" => "noeviction",
            "port" => "6379",
            "dir" => "/data",
            "appendonly" => "no",
            _ => "",
        }
        .to_owned();
    };
    let given = value.trim().trim_matches('"');
    let value = given.to_lowercase();
    let size = |unit: &str, bytes: u64| {
        Some(value.strip_suffix(unit)?.parse::<u64>().ok()?.saturating_mul(bytes).to_string())
    };
    let sized = size("kb", 1 << 10).or_else(|| size("mb", 1 << 20)).or_else(|| size("gb", 1 << 30));
    sized.unwrap_or(given.to_owned())
}
