//! The JavaScript API: answers the requests of an embed's host page and of the npm package.
//!
//! `run` follows a command line to its end, `objects` lists and watches, and `headless` is the
//! package's cluster, which has no views. `web/client` is the other end.
//!
//! Invariant: requests are answered in order, each exactly once. Time passes only for a request,
//! so the same requests give the same responses, however the work is sliced.

mod arguments;
mod headless;
mod objects;
mod run;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use orrery_api::Value;
use orrery_cluster::Session;
use orrery_scenario::link;
use orrery_sim::Time;
use orrery_ui_model::js_api::{Method, Reply, Request};

use crate::document;
use crate::work::SLICE;
pub use headless::Headless;
use objects::{Selection, Watch};
use run::Line;

/// Maximum number of requests that wait.
const QUEUE_MAX: usize = 10_000;
/// Maximum number of open watches.
const WATCHES_MAX: usize = 100;

/// The value of a response, or its error message.
type Outcome = Result<Value, String>;

/// The work of the request whose turn it is.
enum Task {
    Line(Line),
    Advance(Time),
    /// Replays history up to this time, and simulates what lies beyond the head.
    Seek(Time),
    /// Takes back the commands of the present instant.
    Undo,
}

#[derive(Default)]
pub(crate) struct JsApi {
    waiting: VecDeque<Request>,
    current: Option<(u32, Task)>,
    watches: Vec<Watch>,
    replies: Vec<Reply>,
}

impl JsApi {
    pub(crate) fn receive(&mut self, request: Request) {
        if self.waiting.len() < QUEUE_MAX {
            self.waiting.push_back(request);
        } else {
            self.respond(request.id, Err(format!("more than {QUEUE_MAX} requests are waiting")));
        }
    }

    /// Returns whether a request has yet to be answered.
    pub(crate) fn is_busy(&self) -> bool {
        self.current.is_some() || !self.waiting.is_empty()
    }

    pub(crate) fn take_replies(&mut self) -> Vec<Reply> {
        std::mem::take(&mut self.replies)
    }

    /// Fails the request that is under way.
    pub(crate) fn abandon(&mut self, reason: &str) {
        if let Some((id, _)) = self.current.take() {
            self.respond(id, Err(reason.to_owned()));
        }
    }

    /// Fails every request, and returns the last replies.
    pub(crate) fn close(mut self, reason: &str) -> Vec<Reply> {
        self.abandon(reason);
        while let Some(request) = self.waiting.pop_front() {
            self.respond(request.id, Err(reason.to_owned()));
        }
        self.replies
    }

    /// Does one slice of the work for the oldest request.
    pub(crate) fn run_slice(&mut self, session: &mut Session) {
        let Some((id, mut task)) = self.current.take() else {
            return self.begin_next(session);
        };
        let outcome = task.run_slice(session);
        // The client has seen every change when its promise settles.
        self.update_watches(session);
        match outcome {
            Some(outcome) => self.respond(id, outcome),
            None => self.current = Some((id, task)),
        }
    }

    /// Reports what has changed since the last call.
    pub(crate) fn update_watches(&mut self, session: &Session) {
        if session.is_seeking() {
            return;
        }
        for watch in &mut self.watches {
            for event in watch.update(session.cluster()) {
                self.replies.push(Reply::Event(message(watch.id, "event", event)));
            }
        }
    }

    fn begin_next(&mut self, session: &mut Session) {
        let Some(request) = self.waiting.pop_front() else { return };
        session.settle();
        let outcome = self.begin(&request, session);
        self.update_watches(session);
        if self.current.is_none() {
            self.respond(request.id, outcome);
        }
    }

    /// Answers a request at once, or makes it the current one.
    fn begin(&mut self, request: &Request, session: &mut Session) -> Outcome {
        let value = arguments::parse(&request.value)?;
        let task = match request.method {
            Method::Run => Task::Line(Line::run(&value, session)?),
            Method::Apply => Task::Line(Line::apply(&value, session)?),
            Method::Advance => {
                Task::Advance(session.cluster().now() + arguments::seconds(&value, "seconds")?)
            }
            Method::Seek => {
                let start = session.cluster().config().start;
                let time = start + arguments::time(&value, session.head().time.since(start))?;
                session.seek(time);
                Task::Seek(time)
            }
            Method::List => return Selection::parse(&value, session)?.list(session.cluster()),
            Method::Watch => return self.watch(request.id, &value, session),
            Method::Unwatch => {
                self.watches.retain(|watch| value.as_int() != Some(watch.id.into()));
                return Ok(Value::Null);
            }
            Method::GetState => return Ok(link::write(&document::script(session)).into()),
        };
        self.current = Some((request.id, task));
        Ok(Value::Null)
    }

    fn watch(&mut self, id: u32, value: &Value, session: &Session) -> Outcome {
        if self.watches.len() >= WATCHES_MAX {
            return Err(format!("more than {WATCHES_MAX} watches are open"));
        }
        self.watches.push(Watch::new(id, Selection::parse(value, session)?));
        Ok(Value::Null)
    }

    fn respond(&mut self, id: u32, outcome: Outcome) {
        self.replies.push(Reply::Response(match outcome {
            Ok(value) => message(id, "value", value),
            Err(error) => message(id, "error", error.into()),
        }));
    }
}

impl Task {
    /// Returns the outcome, once there is one.
    fn run_slice(&mut self, session: &mut Session) -> Option<Outcome> {
        match self {
            Self::Line(line) => line.run_slice(session),
            Self::Advance(until) => {
                let has_arrived = session.play(*until, SLICE) < SLICE;
                has_arrived.then(|| Ok(elapsed_seconds(session)))
            }
            Self::Seek(time) => {
                if session.seek_on(SLICE) && session.play(*time, SLICE) < SLICE {
                    undo_instant(session);
                    *self = Self::Undo;
                }
                None
            }
            Self::Undo => session.seek_on(SLICE).then(|| Ok(elapsed_seconds(session))),
        }
    }
}

/// Starts a seek to before the commands that were issued at the present time. A client reads the
/// time, runs a command, and then expects a seek to that time to take the command back.
fn undo_instant(session: &mut Session) {
    let now = session.cluster().now();
    let commands = session.commands();
    let first = commands.partition_point(|issued| issued.at.time < now);
    let Some(moment) = commands.get(first).map(|it| it.at).filter(|at| at.time == now) else {
        return;
    };
    let undone = commands[first..].iter().take_while(|issued| issued.at == moment).count();
    session.seek_exact(session.active(), moment, undone);
}

/// Returns the time since the machines were powered on.
fn elapsed_seconds(session: &Session) -> Value {
    let cluster = session.cluster();
    Value::Float(cluster.now().since(cluster.config().start).as_micros() as f64 / 1e6)
}

fn message(id: u32, key: &str, value: Value) -> String {
    Value::map([("id", Value::Int(id.into())), (key, value)]).to_json()
}
