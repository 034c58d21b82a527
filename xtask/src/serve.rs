//! `cargo xtask serve`: a development server that rebuilds the page when a file changes.
//!
//! The browser long-polls `/changed` and reloads when a new build completes that request.
//! Invariant: the last successful build is served, on 127.0.0.1 only.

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
use crate::page::Build;
use crate::{Result, manual, tools, unknown_argument};

/// The default port. If it is in use, the following ports are tried, `PORTS_TRIED` in all.
const PORT: u16 = 8080;
const PORTS_TRIED: u16 = 20;
/// The page's source files and directories.
const WATCHED: [&str; 8] =
    ["Cargo.toml", "Cargo.lock", "index.html", "crates", "page", "style", "examples", "web"];
/// The interval between scans of `WATCHED`. Scanning a few thousand files takes milliseconds.
const POLL_INTERVAL: Duration = Duration::from_millis(400);
/// The maximum size of a request head.
const REQUEST_BYTES_MAX: u64 = 64 << 10;
const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// The live-reload script. It retries every second while the server is down.
const RELOAD_SCRIPT: &str = "<script>(function wait(){fetch('/changed').then(function(response){\
                      response.ok?location.reload():setTimeout(wait,1000)},\
                      function(){setTimeout(wait,1000)})})()</script>";

/// The number of completed rebuilds, and the condition variable that `/changed` requests wait on.
#[derive(Default)]
struct Rebuilds {
    count: Mutex<u64>,
    changed: Condvar,
}

/// Runs `cargo xtask serve`.
pub fn serve(args: &[String]) -> Result<()> {
    let mut port = None;
    let mut may_open = true;
    let mut profile = Profile::Dev;
    let mut args = args.iter();
    while let Some(arg) = args.next() {
        match arg.as_str() {
            "--port" => port = Some(parse_port(args.next())?),
            "--no-open" => may_open = false,
            "--release" => profile = Profile::Release,
            other => return Err(unknown_argument("serve", other)),
        }
    }
    let listener = listen(port)?;
    let port = listener.local_addr().map_err(|error| error.to_string())?.port();
    let url = format!("http://127.0.0.1:{port}/");
    println!("-- the playground will be at {url} once it is compiled");
    // A separate directory keeps this from overwriting a concurrent build or test.
    let dir = tools::scratch_dir()?.join("served");
    let mut seen = modified_times(&WATCHED)?;
    let build_page = || Build::start(profile, false)?.without_manual().finish(&dir);
    build_page()?;
    println!("-- the playground is at {url} (Ctrl-C to stop)");
    if may_open {
        open_browser(&url);
    }
    let rebuilds = Arc::new(Rebuilds::default());
    let server_rebuilds = rebuilds.clone();
    let server_dir = dir.clone();
    thread::spawn(move || accept(&listener, &server_dir, &server_rebuilds));
    let mut manual_seen = BTreeMap::new();
    loop {
        // The playground is already being served, so it does not wait for the manual.
        let manual_now = modified_times(&manual::SOURCES)?;
        if manual_now != manual_seen {
            manual_seen = manual_now;
            if let Err(error) = manual::add(&dir) {
                eprintln!("error: {error}");
            }
        }
        thread::sleep(POLL_INTERVAL);
        let now = modified_times(&WATCHED)?;
        if now == seen {
            continue;
        }
        seen = now;
        match build_page() {
            Ok(()) => {
                println!("-- the page is up to date");
                *rebuilds.count.lock().expect("the lock is not poisoned") += 1;
                rebuilds.changed.notify_all();
                // The build has replaced the directory that held the manual.
                manual_seen.clear();
            }
            Err(error) => eprintln!("error: {error}"),
        }
    }
}

/// Returns the modification time of each of these files, and of those in these directories.
fn modified_times(names: &[&str]) -> Result<BTreeMap<PathBuf, SystemTime>> {
    let mut modified_times = BTreeMap::new();
    for name in names {
        let path = tools::root().join(name);
        let files = if path.is_dir() { files_below(&path)? } else { vec![path] };
        for file in files {
            // The file may be missing while an editor replaces it.
            if let Ok(time) = fs::metadata(&file).and_then(|data| data.modified()) {
                modified_times.insert(file, time);
            }
        }
    }
    Ok(modified_times)
}

/// Accepts connections, with one thread each: a browser opens only a few.
fn accept(listener: &TcpListener, dir: &Path, rebuilds: &Arc<Rebuilds>) {
    for stream in listener.incoming().flatten() {
        let dir = dir.to_owned();
        let rebuilds = rebuilds.clone();
        thread::spawn(move || {
            // A browser that disconnects early is not an error.
            let _ = handle_request(&stream, &dir, &rebuilds);
        });
    }
}

fn handle_request(mut stream: &TcpStream, dir: &Path, rebuilds: &Rebuilds) -> std::io::Result<()> {
    stream.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut lines = BufReader::new(stream.take(REQUEST_BYTES_MAX)).lines();
    let request = lines.next().transpose()?.unwrap_or_default();
    // Unread headers would make the browser see a connection reset.
    while lines.next().transpose()?.is_some_and(|line| !line.is_empty()) {}
    let path = request.strip_prefix("GET ").and_then(|rest| rest.split([' ', '?']).next());
    let (status, kind, body) = match path {
        Some("/changed") => {
            let count = rebuilds.count.lock().expect("the lock is not poisoned");
            let before = *count;
            drop(rebuilds.changed.wait_while(count, |count| *count == before));
            ("204 No Content", "text/plain", Vec::new())
        }
        Some("/" | "/index.html") => {
            let page = fs::read_to_string(dir.join("index.html"))?;
            ("200 OK", "text/html; charset=utf-8", format!("{page}{RELOAD_SCRIPT}").into_bytes())
        }
        Some(path) if path.split('/').all(|part| part != "..") => {
            let mut file = dir.join(path.trim_start_matches('/'));
            if path.ends_with('/') {
                file.push("index.html");
            }
            match fs::read(&file) {
                Ok(body) => ("200 OK", media_type(&file), body),
                Err(_) => ("404 Not Found", "text/plain", b"file not found".to_vec()),
            }
        }
        _ => ("400 Bad Request", "text/plain", b"invalid method or path".to_vec()),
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

/// Listens on the requested port, or else on the first free one from `PORT`.
fn listen(requested: Option<u16>) -> Result<TcpListener> {
    let bind = |port: u16| TcpListener::bind(("127.0.0.1", port)).ok();
    match requested {
        Some(port) => {
            bind(port).ok_or_else(|| format!("port {port} is in use; choose another with --port"))
        }
        None => (PORT..PORT + PORTS_TRIED)
            .find_map(bind)
            .ok_or_else(|| format!("ports {PORT} and up are in use; choose one with --port")),
    }
}

/// Opens the URL in a browser, if a display is available.
fn open_browser(url: &str) {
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
    // Failure is harmless, because the URL is also printed.
    let _ = command.arg(url).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
}
