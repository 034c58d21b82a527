//! Interpreters such as `python` and `node`: one-liners, Python's `http.server`, and scripts.

use super::launch::{done, failed, start_unknown};
use super::listeners::Handler;
use super::servers::{option, serve};
use super::view::View;
use super::{assumed, startup};
use orrery_api::Str;
use orrery_sim::Duration;
use orrery_userland::files::{Files, absolute_path};
use orrery_userland::shell::parse_duration;
use orrery_userland::{ProgramState, Stream, World};

/// Run time of a one-liner with long output, such as the pi Job of the Kubernetes docs.
const ONE_LINER_TIME: Duration = Duration::from_secs(5);
/// Pieces of code that show that a one-liner does not end.
const RUNS_ON: [&str; 6] =
    [".listen(", "app.run(", "serve_forever", "setInterval", "while True", "while (true"];

/// Runs an interpreter. A one-liner prints and exits; a script is an unknown program.
pub(crate) fn start(view: &mut View<'_>, name: &str, argv: &[Str]) -> ProgramState {
    let args = &argv[1..];
    if let Some(at) = args.iter().position(|arg| arg == "http.server") {
        return http_server(view, &args[at + 1..]);
    }
    let is_eval_flag = |arg: &Str| {
        let flags =
            arg.strip_prefix('-').filter(|flags| flags.len() < 7 && !flags.starts_with('-'));
        flags.is_some_and(|flags| flags.ends_with(['c', 'e', 'p', 'r']))
    };
    // Flags after the script's name belong to the script.
    if !args.iter().take_while(|arg| arg.starts_with('-')).any(is_eval_flag) {
        return run_script(view, name, argv);
    }
    // The code is not executed, so a server or an endless loop is an unknown program.
    let code = argv.last().map_or("", Str::as_str);
    if RUNS_ON.iter().any(|sign| code.contains(sign)) {
        return assumed::start(view);
    }
    let text = match startup::one_liner_output(argv) {
        Ok(text) => text,
        Err(error) => return done(1, error),
    };
    let exit = code.split_once("exit(").and_then(|(_, rest)| rest.split(')').next()?.parse().ok());
    let sleep =
        code.split_once("sleep(").and_then(|(_, rest)| parse_duration(rest.split(')').next()?));
    if let Some(duration) = sleep {
        view.print(Stream::Out, &text);
        return ProgramState::Running { end: Some((duration, exit.unwrap_or(0))), on_term: None };
    }
    if text.is_empty() {
        return failed(exit.unwrap_or(0), format!("{name}: running this code is not simulated\n"));
    }
    if text.len() < 200 {
        return done(exit.unwrap_or(0), text);
    }
    view.print(Stream::Out, &text);
    ProgramState::Running { end: Some((ONE_LINER_TIME, 0)), on_term: None }
}

fn run_script(view: &mut View<'_>, name: &str, argv: &[Str]) -> ProgramState {
    let Some(script) = argv.get(1) else { return done(0, "") };
    let config = &view.container().config;
    let path = absolute_path(&config.directory, script);
    // The official image of a language contains no application.
    let image = config.image.known().map_or("", |image| image.name);
    match image {
        "python" | "node" if script.starts_with('-') || view.stat(&path).is_ok() => {
            assumed::start(view)
        }
        "python" => failed(
            2,
            format!("{name}: can't open file '{path}': [Errno 2] No such file or directory\n"),
        ),
        "node" => failed(1, format!("Error: Cannot find module '{path}'\n")),
        _ => start_unknown(view, argv),
    }
}

/// Runs `python -m http.server [PORT] [--bind ADDRESS] [--directory DIR]`.
fn http_server(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let port = args.iter().find(|arg| arg.parse::<u16>().is_ok()).map_or("8000", Str::as_str);
    let host = option(args, "--bind").or(option(args, "-b")).unwrap_or("0.0.0.0");
    let dir = option(args, "--directory").or(option(args, "-d")).unwrap_or(".");
    let dir = absolute_path(&view.container().config.directory, dir);
    serve(view, &format!("{host}:{port}"), Handler::StaticFiles(dir.into(), "python"))
}
