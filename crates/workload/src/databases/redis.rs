//! Redis and `redis-cli`.
//!
//! Models the commands used in tutorials and the formatting of their replies. Data is stored in the
//! server's dump file, so it lives as long as the volume mounted there. Departure: keys never
//! expire.

use super::wire::{Query, Reply, SEEN};
use super::{Client, Database, Failure, View};
use crate::known::behind;
use orrery_api::{Str, Value};
use orrery_manifest as manifest;
use orrery_programs::Stream;
use orrery_programs::files::{Files, Kind, whole};
use orrery_programs::shell::Shell;

pub const DATABASE: Database = Database {
    programs: &["redis-cli"],
    port: 6379,
    read,
    serve,
    fail,
    prompt: |client| format!("{}> ", address(client)),
    is_whole: |_| true,
};

/// Precedes each argument of a command given on the command line.
const WORD: char = '\u{1f}';
const FILE: &str = "/data/dump.rdb";
const WRONG_PASSWORD: &str = "WRONGPASS invalid username-password pair or user is disabled.";
const WRONG: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";

/// A reply of the server.
enum Answer {
    Status(&'static str),
    Number(i64),
    Text(Option<String>),
    List(Vec<String>),
    Error(String),
}

/// The keyspace: each key with its type and its elements.
type Store = Vec<(String, String, Vec<String>)>;

fn load(view: &View<'_>) -> Store {
    let Ok(Kind::Text(text)) = view.entry(FILE).map(|entry| entry.kind) else { return Vec::new() };
    let read = |line: &str| {
        let line = manifest::parse_json(line).ok()?;
        let mut parts = line.items().iter().map(|part| part.text().to_owned());
        Some((parts.next()?, parts.next()?, parts.collect()))
    };
    text.lines().filter_map(read).collect()
}

fn save(view: &mut View<'_>, store: &Store) {
    let line = |(key, kind, parts): &(String, String, Vec<String>)| {
        let all = [key, kind].into_iter().chain(parts).map(|part| Value::from(part.as_str()));
        Value::from(all.collect::<Vec<_>>()).to_json() + "\n"
    };
    let text: String = store.iter().map(line).collect();
    _ = view.make_folder("/data");
    _ = view.write(FILE, Kind::Text(text.into()));
}

/// Parses `redis-cli [-h HOST] [COMMAND …]`.
fn read(client: &mut Client, args: &[&str], shell: &Shell) {
    client.query.password = shell.get("REDISCLI_AUTH");
    let mut rest = args;
    while let [flag, behind @ ..] = rest
        && flag.starts_with('-')
    {
        let takes_next = matches!(*flag, "-h" | "-p" | "-a" | "-n" | "-u" | "--user" | "--pass");
        match (*flag, behind.first().copied()) {
            ("-h", host) => client.set([host, None, None, None, None]),
            ("-p", port) => client.set([None, port, None, None, None]),
            ("-a" | "--pass", password) => client.set([None, None, None, password, None]),
            ("-u", Some(url)) => client.aim(url),
            _ => {}
        }
        rest = if takes_next { behind.get(1..).unwrap_or_default() } else { behind };
    }
    if !rest.is_empty() {
        client.tell(&rest.iter().map(|word| format!("{WORD}{word}")).collect::<String>());
    }
}

fn address(client: &Client) -> String {
    format!("{}:{}", if client.host.is_empty() { "127.0.0.1" } else { &client.host }, client.port)
}

fn fail(client: &Client, failure: &Failure) -> (Stream, String, i32) {
    let why = match failure {
        Failure::Unknown => "Name or service not known",
        Failure::Silent(_) => "Connection timed out",
        Failure::Refused(_) | Failure::Denied(..) => "Connection refused",
    };
    (Stream::Err, format!("Could not connect to Redis at {}: {why}", address(client)), 1)
}

fn serve(view: &mut View<'_>, query: &Query, _: Option<&str>) -> Reply {
    let commands: Vec<Vec<&str>> = match query.text.strip_prefix(WORD) {
        Some(words) => vec![words.split(WORD).collect()],
        None => query.text.lines().map(words).filter(|words| !words.is_empty()).collect(),
    };
    // The client keeps the password of an AUTH in `database`, which persists between queries.
    let wanted = setting(view, "requirepass");
    let mut is_in = wanted.is_empty() || [&query.password, &query.database].contains(&&wanted);
    let mut out = String::new();
    for words in commands {
        let is_auth = words[0].eq_ignore_ascii_case("auth");
        let is_right = is_auth && words.last() == Some(&wanted.as_str());
        is_in |= is_right;
        let answer = match (is_auth && !is_right && !wanted.is_empty(), is_in) {
            (true, _) => Answer::Error(WRONG_PASSWORD.to_owned()),
            (false, false) => Answer::Error("NOAUTH Authentication required.".to_owned()),
            (false, true) => answer(view, &words),
        };
        out += &shown(&answer, query.look.contains(SEEN));
    }
    Reply { database: Some(if is_in { wanted } else { String::new() }), out, ..Reply::default() }
}

/// Splits a line into arguments; a quoted string is one argument.
fn words(line: &str) -> Vec<&str> {
    let (mut all, mut rest) = (Vec::new(), line.trim_start());
    while let Some(first) = rest.chars().next() {
        let (from, end) = if matches!(first, '"' | '\'') { (1, first) } else { (0, ' ') };
        let (word, behind) = rest[from..].split_once(end).unwrap_or((&rest[from..], ""));
        all.push(word);
        rest = behind.trim_start();
    }
    all
}

/// Formats a reply: annotated with its type on a TTY, raw otherwise.
fn shown(reply: &Answer, has_terminal: bool) -> String {
    let text = |text: &str| if has_terminal { format!("\"{text}\"") } else { text.to_owned() };
    match reply {
        Answer::Status(status) => format!("{status}\n"),
        Answer::Number(number) if has_terminal => format!("(integer) {number}\n"),
        Answer::Number(number) => format!("{number}\n"),
        Answer::Text(None) => if has_terminal { "(nil)\n" } else { "\n" }.to_owned(),
        Answer::Text(Some(found)) => text(found) + "\n",
        Answer::List(all) if all.is_empty() => {
            if has_terminal { "(empty array)\n" } else { "\n" }.to_owned()
        }
        Answer::List(all) => {
            let lines = all.iter().enumerate().map(|(at, it)| match has_terminal {
                true => format!("{}) {}\n", at + 1, text(it)),
                false => format!("{it}\n"),
            });
            lines.collect()
        }
        Answer::Error(why) if has_terminal => format!("(error) {why}\n"),
        Answer::Error(why) => format!("{why}\n\n"),
    }
}

// long: one arm for each command.
fn answer(view: &mut View<'_>, words: &[&str]) -> Answer {
    let command = words[0].to_lowercase();
    let args = &words[1..];
    let own = |text: &&str| (*text).to_owned();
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
        ("ping", []) => return Answer::Status("PONG"),
        ("ping" | "echo", [text, ..]) => return Answer::Text(Some(own(text))),
        ("auth" | "select" | "save" | "quit", _) => return Answer::Status("OK"),
        ("bgsave", _) => return Answer::Status("Background saving started"),
        ("dbsize", _) => return Answer::Number(store.len() as i64),
        ("info", _) => {
            let version = view.room().scene.image.tag.clone();
            let keys = store.len();
            return Answer::Text(Some(format!(
                "# Server\r\nredis_version:{version}\r\nredis_mode:standalone\r\ntcp_port:6379\r\n\r\n\
                 # Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n\
                 # Keyspace\r\ndb0:keys={keys},expires=0,avg_ttl=0\r"
            )));
        }
        ("config", [get, name, ..]) if get.eq_ignore_ascii_case("get") => {
            return Answer::List(vec![own(name), setting(view, name)]);
        }
        ("keys", [pattern, ..]) => {
            let keys = store.iter().map(|(key, ..)| key.clone());
            let fits = |key: &String| orrery_programs::glob::matches(pattern, key);
            return Answer::List(keys.filter(fits).collect());
        }
        ("exists", _) => return Answer::Number(i64::from(at.is_some())),
        ("type", _) if at.is_none() => return Answer::Text(Some("none".to_owned())),
        ("type", _) => return Answer::Text(Some(kind)),
        ("get", [_, ..]) if matches!(kind.as_str(), "" | "string") => {
            return Answer::Text(parts.first().cloned());
        }
        ("lrange", [_, from, to, ..]) if list(&kind).is_ok() => {
            let len = parts.len() as i64;
            // A negative index counts from the end.
            let index = |text: &str| match text.parse::<i64>().unwrap_or(0) {
                at if at < 0 => at.saturating_add(len).max(-1),
                at => at.min(len),
            };
            let (from, end) = (index(from).max(0) as usize, (index(to) + 1).min(len) as usize);
            return Answer::List(parts.get(from..end).unwrap_or_default().to_vec());
        }
        ("llen" | "scard", _) => return Answer::Number(parts.len() as i64),
        ("smembers" | "hgetall", _) => return Answer::List(parts),
        ("hget", [_, field, ..]) => {
            let found = parts.chunks_exact(2).find(|pair| pair[0] == *field);
            return Answer::Text(found.map(|pair| pair[1].clone()));
        }
        ("set", [_, value, ..]) => {
            put(&mut store, "string", vec![own(value)]);
            Answer::Status("OK")
        }
        ("incr" | "decr" | "incrby" | "decrby", [_, by @ ..]) => {
            let by = by.first().map_or(Ok(1), |by| by.parse::<i64>());
            let known = parts.first().map_or(Ok(0), |text| text.parse::<i64>());
            let (Ok(by), Ok(known)) = (by, known) else {
                return Answer::Error("ERR value is not an integer or out of range".to_owned());
            };
            let sum = match command.starts_with("decr") {
                true => known.checked_sub(by),
                false => known.checked_add(by),
            };
            let Some(number) = sum else {
                return Answer::Error("ERR increment or decrement would overflow".to_owned());
            };
            put(&mut store, "string", vec![number.to_string()]);
            Answer::Number(number)
        }
        ("del", [_, ..]) => {
            let before = store.len();
            store.retain(|(known, ..)| !args.contains(&known.as_str()));
            Answer::Number((before - store.len()) as i64)
        }
        ("flushall" | "flushdb", _) => {
            store.clear();
            Answer::Status("OK")
        }
        ("lpush" | "rpush", [_, values @ ..]) if list(&kind).is_ok() && !values.is_empty() => {
            let (mut all, new) = (parts, values.iter().map(own));
            match command.starts_with('l') {
                true => _ = all.splice(0..0, new.rev()).count(),
                false => all.extend(new),
            }
            let count = all.len() as i64;
            put(&mut store, "list", all);
            Answer::Number(count)
        }
        ("lpop" | "rpop", [_, ..]) if list(&kind).is_ok() => {
            let mut all = parts;
            let taken = match command.starts_with('l') && !all.is_empty() {
                true => Some(all.remove(0)),
                false => all.pop(),
            };
            put(&mut store, "list", all);
            Answer::Text(taken)
        }
        ("sadd", [_, values @ ..]) if !values.is_empty() => {
            let mut all = parts;
            let before = all.len();
            let new: Vec<String> = values.iter().map(own).filter(|it| !all.contains(it)).collect();
            all.extend(new);
            let added = (all.len() - before) as i64;
            put(&mut store, "set", all);
            Answer::Number(added)
        }
        ("hset", [_, pairs @ ..]) if pairs.len() >= 2 && pairs.len() % 2 == 0 => {
            let (mut all, mut added) = (parts, 0);
            for pair in pairs.chunks(2) {
                match all.chunks_exact(2).position(|known| known[0] == pair[0]) {
                    Some(at) => all[2 * at + 1] = own(&pair[1]),
                    None => {
                        all.extend(pair.iter().map(own));
                        added += 1;
                    }
                }
            }
            put(&mut store, "hash", all);
            Answer::Number(added)
        }
        ("get" | "lpush" | "rpush" | "lpop" | "rpop" | "lrange", [_, ..]) if !kind.is_empty() => {
            return Answer::Error(WRONG.to_owned());
        }
        ("get" | "set" | "incr" | "del" | "lpush" | "rpush" | "hset" | "sadd" | "keys", _) => {
            let why = format!("ERR wrong number of arguments for '{command}' command");
            return Answer::Error(why);
        }
        _ => {
            let shown = args.iter().map(|arg| format!("'{arg}' ")).collect::<String>();
            let name = words[0];
            let why = format!("ERR unknown command '{name}', with args beginning with: {shown}");
            return Answer::Error(why);
        }
    };
    save(view, &store);
    reply
}

/// Returns a server setting: from its arguments, a mounted `.conf` file, or the default.
fn setting(view: &View<'_>, name: &str) -> String {
    let mounts = view.room().scene.mounts.iter().map(|mount| mount.at.clone());
    let files = mounts.flat_map(|folder| {
        let inside = view.list(&folder).unwrap_or_default().into_iter();
        let named = inside.filter(|(name, _)| name.ends_with(".conf"));
        named.map(|(name, _)| whole(&folder, &name)).collect::<Vec<_>>()
    });
    let text = |path: String| match view.entry(&path).map(|entry| entry.kind) {
        Ok(Kind::Text(text)) => text,
        _ => Str::default(),
    };
    let texts: Vec<Str> = files.map(text).collect();
    let lines = texts.iter().flat_map(|text| text.lines());
    let mut value = lines.filter_map(|line| line.trim().split_once(char::is_whitespace));
    let value = value.rfind(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value);
    let arguments: Vec<&str> = view.room().arguments.iter().map(Str::as_str).collect();
    let Some(value) = behind(&arguments, &format!("--{name}")).or(value) else {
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
