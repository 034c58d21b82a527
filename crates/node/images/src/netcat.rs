//! `nc -l`, which users put in a loop as a tiny web server.
//!
//! Departure: it does not exit after a connection. Every client gets its input, and a probe waits
//! as long as that input took to arrive.

use super::listeners::Handler;
use super::servers::serve;
use super::view::View;
use orrery_api::{HttpResponse, Str};
use orrery_sim::{Duration, declined, wrap};
use orrery_userland::ProgramState;

/// What `nc -l` sends to its clients.
#[derive(Clone, PartialEq, Debug)]
pub struct Answer {
    text: Str,
    pub delay: Duration,
}

impl Answer {
    /// Returns whether the text starts with a status line.
    pub fn is_http(&self) -> bool {
        self.text.starts_with("HTTP/")
    }

    /// Returns the text as a response. Without a status line, all of it is the body.
    pub fn response(&self) -> HttpResponse {
        let text = self.text.replace("\r\n", "\n");
        if !self.is_http() {
            return super::http::plain(200, &text);
        }
        let code = text.split_whitespace().nth(1).and_then(|code| code.parse().ok());
        super::http::plain(code.unwrap_or(200), text.split_once("\n\n").map_or("", |it| it.1))
    }
}

/// Runs `nc -l [-p] PORT [-e PROGRAM...]`. `input` is `None` until all of stdin has arrived.
pub(crate) fn listen(view: &mut View<'_>, args: &[&str], input: Option<&str>) -> ProgramState {
    let (args, program) = args.split_at(args.iter().take_while(|arg| **arg != "-e").count());
    let is_port = |arg: &&str| arg.parse::<u16>().is_ok();
    let named = args.windows(2).find(|pair| pair[0].starts_with('-') && pair[0].ends_with('p'));
    let port = named.map(|pair| pair[1]).or(args.iter().copied().rfind(is_port)).unwrap_or("");
    if let [_, program @ ..] = program {
        let shell = ["sh", "-c", "\"$@\" </dev/null | nc -l -p \"$0\"", port];
        return ProgramState::Exec(shell.iter().chain(program).copied().map(Str::from).collect());
    }
    // It listens while it waits for its input.
    let now = view.now;
    let listeners = &mut view.container_mut().listeners;
    let waiting = listeners
        .iter()
        .position(|it| it.handler == Handler::Netcat(None) && port.parse() == Ok(it.port));
    let delay = waiting.map_or(Duration::ZERO, |at| now.since(listeners.remove(at).since));
    let answer = input.map(|text| Answer { text: text.into(), delay });
    match serve(view, port, Handler::Netcat(answer)) {
        ProgramState::Running { .. } if input.is_none() => ProgramState::NeedsStdin,
        state @ ProgramState::Running { .. } => {
            let note = declined!(
                "exiting after one connection is not simulated; every client gets this input"
            );
            view.warn(&wrap!(note, "nc: {note}\n"));
            state
        }
        failed => failed,
    }
}
