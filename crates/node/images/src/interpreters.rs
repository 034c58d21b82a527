//! Interpreters such as `python` and `node`: one-liners, Python's `http.server`, and scripts.

use super::launch::{done, failed, start_unknown};
use super::listeners::Handler;
use super::servers::{option, serve};
use super::view::View;
use super::{assumed, one_liners};
use orrery_api::Str;
use orrery_sim::{declined, wrap};
use orrery_userland::ProgramState;
use orrery_userland::dry_run::Stage;
use orrery_userland::files::{Files, absolute_path};

const HTTP_SERVER: &str = "http.server";
/// Pieces of code that suggest that a one-liner does not end soon.
const RUNS_ON: [&str; 8] = [
    ".listen(",
    "app.run(",
    "serve_forever",
    "setInterval",
    "setTimeout",
    "sleep(",
    "while True",
    "while (true",
];

/// Runs an interpreter. Only the simplest one-liners run; a script is an unknown program.
pub(crate) fn start(view: &mut View<'_>, name: &str, argv: &[Str]) -> ProgramState {
    let args = &argv[1..];
    if let Some(at) = args.iter().position(|arg| arg == HTTP_SERVER) {
        return http_server(view, &args[at + 1..]);
    }
    let is_eval_flag = |arg: &Str| {
        let flags =
            arg.strip_prefix('-').filter(|flags| flags.len() < 7 && !flags.starts_with('-'));
        flags.is_some_and(|flags| flags.ends_with(['c', 'e', 'p', 'r']))
    };
    // Flags after the script's name belong to the script.
    let Some(at) = args.iter().take_while(|arg| arg.starts_with('-')).position(is_eval_flag) else {
        return run_script(view, name, argv);
    };
    let code = args.get(at + 1).map_or("", Str::as_str);
    if let Some(state) = one_liners::run(view, name, code) {
        return state;
    }
    let notice = declined!("{name}: this code was not run, because running it is not simulated");
    if view.attachment.channel == 0 && RUNS_ON.iter().any(|sign| code.contains(sign)) {
        view.warn(&wrap!(notice, "{notice}; assumed to keep running\n"));
        return assumed::start_silently(view);
    }
    failed(0, wrap!(notice, "{notice}; assumed to succeed\n"))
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
        "python" | "node" => missing_script(view, name, &path),
        _ => start_unknown(view, argv),
    }
}

/// Fails as Node.js or Python does when its script does not exist.
pub(crate) fn missing_script(view: &mut View<'_>, name: &str, path: &str) -> ProgramState {
    view.state(crate::Cause::MissingScript(path.into()));
    match name {
        "node" => failed(1, format!("Error: Cannot find module '{path}'\n")),
        _ => failed(
            2,
            format!("{name}: can't open file '{path}': [Errno 2] No such file or directory\n"),
        ),
    }
}

/// Returns the port among the arguments of `http.server`.
fn port_of(args: &[Str]) -> &str {
    let is_flag = |at: usize| args[at].starts_with('-');
    let takes_value = |at: usize| is_flag(at) && !args[at].contains('=') && args[at] != "--cgi";
    let operand = (0..args.len()).find(|at| !is_flag(*at) && (*at == 0 || !takes_value(at - 1)));
    operand.map_or("8000", |at| args[at].as_str())
}

/// Returns the port at which a command starts `http.server`, also from within a script.
pub(crate) fn http_server_port(argv: &[Str]) -> Option<u16> {
    argv.iter().find(|it| it.contains(HTTP_SERVER))?;
    let run = Stage { variables: &[], files: &[], succeeds: true }.run(argv);
    let started = run.commands.iter().find_map(|command| {
        let at = command.iter().position(|arg| arg == HTTP_SERVER)?;
        Some(&command[at + 1..])
    });
    // The port may be in a variable.
    port_of(started.filter(|_| !run.has_read_unset_variable)?).parse().ok()
}

/// Runs `python -m http.server [PORT] [--bind ADDRESS] [--directory DIR]`.
fn http_server(view: &mut View<'_>, args: &[Str]) -> ProgramState {
    let port = port_of(args);
    if port.parse::<u16>().is_err() {
        return failed(
            2,
            format!("server.py: error: argument port: invalid int value: '{port}'\n"),
        );
    }
    let host = option(args, "--bind").or(option(args, "-b")).unwrap_or("0.0.0.0");
    let dir = option(args, "--directory").or(option(args, "-d")).unwrap_or(".");
    let dir = absolute_path(&view.container().config.directory, dir);
    match serve(view, &format!("{host}:{port}"), Handler::StaticFiles(dir.into(), "python")) {
        // It has no SIGTERM handler.
        ProgramState::Running { end, .. } => ProgramState::Running { end, on_term: None },
        failed => failed,
    }
}
