//! `cargo xtask serve`: the page on this machine, compiled again whenever a file changes.
//!
//! A browser that shows the page keeps one request open, `/changed`; it is answered when there is
//! another page, and the browser loads that. Invariant: what is served is the last page that
//! compiled, on 127.0.0.1 alone.

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Condvar, Mutex};
use std::thread;
use std::time::{Duration, SystemTime};

use crate::files::files_below;
use crate::modules::Profile;
use crate::page::build_page;
use crate::{Result, tools, unknown};

/// The usual port, and how many after it are tried when it is taken.
const PORT: u16 = 8080;
const PORTS_TRIED: u16 = 20;
/// What the page is made of.
const WATCHED: [&str; 9] = [
    "Cargo.toml",
    "Cargo.lock",
    "index.html",
    "crates",
    "page",
    "style",
    "examples",
    "embed",
    "editor/src",
];
/// How often these are looked at: a few thousand names take some milliseconds.
const LOOK_EVERY: Duration = Duration::from_millis(400);
/// The longest request that a browser sends, and how long it may take.
const REQUEST_BYTES_MAX: u64 = 64 << 10;
const REQUEST_TIME_MAX: Duration = Duration::from_secs(10);
/// Asks for the next page and shows it. A server that has ended is asked again.
const RELOAD: &str = "<script>(function wait(){fetch('/changed').then(function(answer){\
                      answer.ok?location.reload():setTimeout(wait,1000)},\
                      function(){setTimeout(wait,1000)})})()</script>";

/// How many pages have been made, and who waits for the next.
#[derive(Default)]
struct Pages {
    made: Mutex<u64>,
    changed: Condvar,
}

/// `cargo xtask serve`.
pub fn serve(args: &[String]) -> Result<()> {
    let (mut port, mut may_open, mut profile) = (None, true, Profile::Dev);
    let mut args = args.iter();
    while let Some(arg) = args.next() {
        match arg.as_str() {
            "--port" => port = Some(parse_port(args.next())?),
            "--no-open" => may_open = false,
            "--release" => profile = Profile::Release,
            other => return Err(unknown("serve", other)),
        }
    }
    let listener = listen(port)?;
    let port = listener.local_addr().map_err(|error| error.to_string())?.port();
    let address = format!("http://127.0.0.1:{port}/");
    println!("-- the playground will be at {address} once it is compiled");
    // A folder of its own, so that a build or a test beside it is not overwritten.
    let folder = tools::scratch()?.join("served");
    let mut seen = times()?;
    build_page(profile, &folder)?;
    println!("-- the playground is at {address} (Ctrl-C ends it)");
    if may_open {
        open(&address);
    }
    let pages = Arc::new(Pages::default());
    let (hands, served) = (pages.clone(), folder.clone());
    thread::spawn(move || accept(&listener, &served, &hands));
    loop {
        thread::sleep(LOOK_EVERY);
        let now = times()?;
        if now == seen {
            continue;
        }
        seen = now;
        match build_page(profile, &folder) {
            Ok(()) => {
                println!("-- the page is up to date");
                *pages.made.lock().expect("nobody panics with it") += 1;
                pages.changed.notify_all();
            }
            Err(error) => eprintln!("error: {error}"),
        }
    }
}

/// When each watched file was last written.
fn times() -> Result<BTreeMap<PathBuf, SystemTime>> {
    let mut times = BTreeMap::new();
    for name in WATCHED {
        let path = tools::root().join(name);
        let files = if path.is_dir() { files_below(&path)? } else { vec![path] };
        for file in files {
            // An editor may be replacing it just now.
            if let Ok(time) = fs::metadata(&file).and_then(|data| data.modified()) {
                times.insert(file, time);
            }
        }
    }
    Ok(times)
}

/// Gives every connection a thread of its own: a browser has a handful.
fn accept(listener: &TcpListener, folder: &Path, pages: &Arc<Pages>) {
    for stream in listener.incoming().flatten() {
        let (folder, pages) = (folder.to_owned(), pages.clone());
        thread::spawn(move || {
            // A browser that hangs up early is no failure.
            let _ = answer(&stream, &folder, &pages);
        });
    }
}

fn answer(mut stream: &TcpStream, folder: &Path, pages: &Pages) -> std::io::Result<()> {
    stream.set_read_timeout(Some(REQUEST_TIME_MAX))?;
    let mut lines = BufReader::new(stream.take(REQUEST_BYTES_MAX)).lines();
    let request = lines.next().transpose()?.unwrap_or_default();
    // The rest must be read, or the browser is told that the connection broke.
    while lines.next().transpose()?.is_some_and(|line| !line.is_empty()) {}
    let path = request.strip_prefix("GET ").and_then(|rest| rest.split([' ', '?']).next());
    let (status, kind, body) = match path {
        Some("/changed") => {
            let made = pages.made.lock().expect("nobody panics with it");
            let before = *made;
            drop(pages.changed.wait_while(made, |made| *made == before));
            ("204 No Content", "text/plain", Vec::new())
        }
        Some("/" | "/index.html") => {
            let page = fs::read_to_string(folder.join("index.html"))?;
            ("200 OK", "text/html; charset=utf-8", format!("{page}{RELOAD}").into_bytes())
        }
        Some(path) if path.split('/').all(|part| part != "..") => {
            let file = folder.join(path.trim_start_matches('/'));
            match fs::read(&file) {
                Ok(body) => ("200 OK", media_type(&file), body),
                Err(_) => ("404 Not Found", "text/plain", b"there is no such file".to_vec()),
            }
        }
        _ => ("400 Bad Request", "text/plain", b"only GET, and only this folder".to_vec()),
    };
    write!(
        stream,
        "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {}\r\n\
         Cache-Control: no-store\r\nConnection: close\r\n\r\n",
        body.len()
    )?;
    stream.write_all(&body)
}

fn media_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("txt" | "case" | "yaml") => "text/plain; charset=utf-8",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("wasm") => "application/wasm",
        _ => "application/octet-stream",
    }
}

fn parse_port(argument: Option<&String>) -> Result<u16> {
    argument
        .and_then(|text| text.parse().ok())
        .ok_or_else(|| "--port needs a number from 1 to 65535".to_owned())
}

/// Listens on the port that a person asked for, or on the first free one.
fn listen(asked: Option<u16>) -> Result<TcpListener> {
    let bind = |port: u16| TcpListener::bind(("127.0.0.1", port)).ok();
    match asked {
        Some(port) => {
            bind(port).ok_or_else(|| format!("port {port} is taken; choose another with --port"))
        }
        None => (PORT..PORT + PORTS_TRIED)
            .find_map(bind)
            .ok_or_else(|| format!("ports {PORT} and up are taken; choose one with --port")),
    }
}

/// Shows the page, where a browser window can appear at all.
fn open(address: &str) {
    let is_set = |variable| env::var_os(variable).is_some_and(|value| !value.is_empty());
    let mut command = if cfg!(windows) {
        let mut command = Command::new("cmd");
        command.args(["/c", "start"]);
        command
    } else if cfg!(target_os = "macos") {
        Command::new("open")
    } else if is_set("DISPLAY") || is_set("WAYLAND_DISPLAY") {
        Command::new("xdg-open")
    } else {
        return;
    };
    // The address stands in the terminal as well.
    let _ = command.arg(address).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
}
