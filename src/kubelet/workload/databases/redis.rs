//! Redis as `redis-cli` asks it.
//!
//! Models the commands of tutorials and how their answers are shown. What is stored lies in the
//! file in which the server keeps it, so that it lives as long as the volume there.

use super::clients::at_server;
use super::view::View;
use crate::api::{Str, Value};
use crate::manifest;
use crate::programs::files::{Files, Kind, whole};
use crate::programs::{Start, Stream, World};

/// Where a server keeps what it is told.
const FILE: &str = "/data/dump.rdb";
/// What it says when a key holds something else.
const WRONG: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";

/// An answer of the server.
enum Reply {
    Status(&'static str),
    Number(i64),
    Text(Option<String>),
    List(Vec<String>),
    Error(String),
}

/// What is stored: keys, what kind each is of, and its parts.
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

/// `redis-cli [-h HOST] COMMAND …`, or commands that are piped in, one a line.
pub fn cli(view: &mut View<'_>, args: &[&str], input: Option<&str>) -> Start {
    let (mut host, mut port, mut rest) = ("127.0.0.1", "6379", args);
    while let [flag, behind @ ..] = rest
        && flag.starts_with('-')
    {
        let takes_next = matches!(*flag, "-h" | "-p" | "-a" | "-n" | "-u" | "--user" | "--pass");
        match (*flag, behind.first()) {
            ("-h", Some(value)) => host = value,
            ("-p", Some(value)) => port = value,
            _ => {}
        }
        rest = if takes_next { behind.get(1..).unwrap_or_default() } else { behind };
    }
    let lines: Vec<Vec<&str>> = match (rest, input) {
        ([], None) => return Start::Reads,
        ([], Some(text)) => text.lines().map(|line| line.split_whitespace().collect()).collect(),
        (words, _) => vec![words.to_vec()],
    };
    let failed = |text: String| Start::Done { said: vec![(Stream::Err, text)], code: 1 };
    if !view.is_own(host) {
        let why = "Name or service not known";
        return failed(format!("Could not connect to Redis at {host}:{port}: {why}\n"));
    }
    let has_terminal = view.place().has_terminal;
    let out = at_server(view, port.parse().unwrap_or(0), |view| {
        let mut out = String::new();
        for words in lines.iter().filter(|words| !words.is_empty()) {
            let reply = answer(view, words);
            out += &shown(&reply, has_terminal);
        }
        out
    });
    match out {
        Some(out) => Start::Done { said: vec![(Stream::Out, out)], code: 0 },
        None => {
            failed(format!("Could not connect to Redis at {host}:{port}: Connection refused\n"))
        }
    }
}

/// An answer as it is shown: with what it is where somebody looks at it, bare where it is piped.
fn shown(reply: &Reply, has_terminal: bool) -> String {
    let text = |text: &str| if has_terminal { format!("\"{text}\"") } else { text.to_owned() };
    match reply {
        Reply::Status(status) => format!("{status}\n"),
        Reply::Number(number) if has_terminal => format!("(integer) {number}\n"),
        Reply::Number(number) => format!("{number}\n"),
        Reply::Text(None) => if has_terminal { "(nil)\n" } else { "\n" }.to_owned(),
        Reply::Text(Some(found)) => text(found) + "\n",
        Reply::List(all) if all.is_empty() => {
            if has_terminal { "(empty array)\n" } else { "\n" }.to_owned()
        }
        Reply::List(all) => {
            let lines = all.iter().enumerate().map(|(at, it)| match has_terminal {
                true => format!("{}) {}\n", at + 1, text(it)),
                false => format!("{it}\n"),
            });
            lines.collect()
        }
        Reply::Error(why) if has_terminal => format!("(error) {why}\n"),
        Reply::Error(why) => format!("{why}\n\n"),
    }
}

// long: one arm for each command.
fn answer(view: &mut View<'_>, words: &[&str]) -> Reply {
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
        ("ping", []) => return Reply::Status("PONG"),
        ("ping" | "echo", [text, ..]) => return Reply::Text(Some(own(text))),
        ("auth" | "select" | "save" | "quit", _) => return Reply::Status("OK"),
        ("bgsave", _) => return Reply::Status("Background saving started"),
        ("dbsize", _) => return Reply::Number(store.len() as i64),
        ("info", _) => {
            let version = view.room().scene.image.tag.clone();
            let keys = store.len();
            return Reply::Text(Some(format!(
                "# Server\r\nredis_version:{version}\r\nredis_mode:standalone\r\ntcp_port:6379\r\n\r\n\
                 # Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n\
                 # Keyspace\r\ndb0:keys={keys},expires=0,avg_ttl=0\r"
            )));
        }
        ("config", [get, name, ..]) if get.eq_ignore_ascii_case("get") => {
            return Reply::List(vec![own(name), setting(view, name)]);
        }
        ("keys", [pattern, ..]) => {
            let keys = store.iter().map(|(key, ..)| key.clone());
            let fits = |key: &String| crate::programs::glob::matches(pattern, key);
            return Reply::List(keys.filter(fits).collect());
        }
        ("exists", _) => return Reply::Number(i64::from(at.is_some())),
        ("type", _) if at.is_none() => return Reply::Text(Some("none".to_owned())),
        ("type", _) => return Reply::Text(Some(kind)),
        ("get", [_, ..]) if matches!(kind.as_str(), "" | "string") => {
            return Reply::Text(parts.first().cloned());
        }
        ("lrange", [_, from, to, ..]) if list(&kind).is_ok() => {
            let len = parts.len() as i64;
            // What is negative is counted from the end.
            let index = |text: &str| match text.parse::<i64>().unwrap_or(0) {
                at if at < 0 => at.saturating_add(len).max(-1),
                at => at.min(len),
            };
            let (from, end) = (index(from).max(0) as usize, (index(to) + 1).min(len) as usize);
            return Reply::List(parts.get(from..end).unwrap_or_default().to_vec());
        }
        ("llen" | "scard", _) => return Reply::Number(parts.len() as i64),
        ("smembers" | "hgetall", _) => return Reply::List(parts),
        ("hget", [_, field, ..]) => {
            let found = parts.chunks_exact(2).find(|pair| pair[0] == *field);
            return Reply::Text(found.map(|pair| pair[1].clone()));
        }
        ("set", [_, value, ..]) => {
            put(&mut store, "string", vec![own(value)]);
            Reply::Status("OK")
        }
        ("incr" | "decr" | "incrby" | "decrby", [_, by @ ..]) => {
            let by = by.first().map_or(Ok(1), |by| by.parse::<i64>());
            let known = parts.first().map_or(Ok(0), |text| text.parse::<i64>());
            let (Ok(by), Ok(known)) = (by, known) else {
                return Reply::Error("ERR value is not an integer or out of range".to_owned());
            };
            let sum = match command.starts_with("decr") {
                true => known.checked_sub(by),
                false => known.checked_add(by),
            };
            let Some(number) = sum else {
                return Reply::Error("ERR increment or decrement would overflow".to_owned());
            };
            put(&mut store, "string", vec![number.to_string()]);
            Reply::Number(number)
        }
        ("del", [_, ..]) => {
            let before = store.len();
            store.retain(|(known, ..)| !args.contains(&known.as_str()));
            Reply::Number((before - store.len()) as i64)
        }
        ("flushall" | "flushdb", _) => {
            store.clear();
            Reply::Status("OK")
        }
        ("lpush" | "rpush", [_, values @ ..]) if list(&kind).is_ok() && !values.is_empty() => {
            let (mut all, new) = (parts, values.iter().map(own));
            match command.starts_with('l') {
                true => _ = all.splice(0..0, new.rev()).count(),
                false => all.extend(new),
            }
            let count = all.len() as i64;
            put(&mut store, "list", all);
            Reply::Number(count)
        }
        ("lpop" | "rpop", [_, ..]) if list(&kind).is_ok() => {
            let mut all = parts;
            let taken = match command.starts_with('l') && !all.is_empty() {
                true => Some(all.remove(0)),
                false => all.pop(),
            };
            put(&mut store, "list", all);
            Reply::Text(taken)
        }
        ("sadd", [_, values @ ..]) if !values.is_empty() => {
            let mut all = parts;
            let before = all.len();
            let new: Vec<String> = values.iter().map(own).filter(|it| !all.contains(it)).collect();
            all.extend(new);
            let added = (all.len() - before) as i64;
            put(&mut store, "set", all);
            Reply::Number(added)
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
            Reply::Number(added)
        }
        ("get" | "lpush" | "rpush" | "lpop" | "rpop" | "lrange", [_, ..]) if !kind.is_empty() => {
            return Reply::Error(WRONG.to_owned());
        }
        ("get" | "set" | "incr" | "del" | "lpush" | "rpush" | "hset" | "sadd" | "keys", _) => {
            let why = format!("ERR wrong number of arguments for '{command}' command");
            return Reply::Error(why);
        }
        _ => {
            let shown = args.iter().map(|arg| format!("'{arg}' ")).collect::<String>();
            let name = words[0];
            let why = format!("ERR unknown command '{name}', with args beginning with: {shown}");
            return Reply::Error(why);
        }
    };
    save(view, &store);
    reply
}

/// What a server was told by the file that is mounted for it, or what it does without.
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
    let value = value.rfind(|(known, _)| known.eq_ignore_ascii_case(name));
    let Some((_, value)) = value else {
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
    let value = value.trim().trim_matches('"').to_lowercase();
    let size = |unit: &str, bytes: u64| {
        Some(value.strip_suffix(unit)?.parse::<u64>().ok()?.saturating_mul(bytes).to_string())
    };
    let sized = size("kb", 1 << 10).or_else(|| size("mb", 1 << 20)).or_else(|| size("gb", 1 << 30));
    sized.unwrap_or(value)
}
