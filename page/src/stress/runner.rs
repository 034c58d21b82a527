//! Drives a test in a worker, or where none starts, in the page's engine between frames.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::engine;
use crate::page::Page;
use orrery_protocol::remote::{self, decode, encode};
use orrery_protocol::stress::{Request, Response};
use orrery_protocol::worker::Port;
use orrery_view::stress::RunId;

const POLL_INTERVAL: Duration = Duration::from_millis(8);
/// The time for which a worker plays before it responds, and so the delay of Cancel.
const WORKER_BUDGET: Duration = Duration::from_millis(200);

#[derive(Default)]
pub(super) struct Runner {
    port: Option<Box<dyn Port>>,
    is_in_worker: bool,
    /// The number of requests without a response.
    pending: u32,
    /// The number of tests so far. Timers of an earlier one find it changed.
    generation: u32,
}

/// Drops the engine of the last test.
pub(super) fn stop(page: Page) {
    page.stress
        .runner
        .update_value(|it| *it = Runner { generation: it.generation + 1, ..Runner::default() });
}

/// Starts the test of the input, unless it has been started.
pub(super) fn start(page: Page) {
    let stress = page.stress;
    if stress.runner.with_value(|it| it.port.is_none()) && !stress.is_running.get_untracked() {
        stress.is_running.set(true);
        connect(page, engine::start_worker());
    }
}

fn connect(page: Page, worker: Option<Box<dyn Port>>) {
    let stress = page.stress;
    let generation = stress.runner.with_value(|it| it.generation);
    leptos::task::spawn_local(async move {
        let is_in_worker = worker.is_some();
        let port = if is_in_worker { worker } else { engine::own_port().await };
        if stress.runner.with_value(|it| it.generation) == generation {
            stress.runner.set_value(Runner { port, is_in_worker, pending: 0, generation });
            let options = Box::new(stress.options.get_untracked());
            post(page, Request::Start(stress.input.get_untracked(), options));
        }
    });
}

/// Replaces the cluster with a run, once the engine has written its script.
pub(super) fn open_run(page: Page, run: RunId) {
    post(page, Request::Script(run));
}

pub(super) fn post(page: Page, request: Request) {
    page.stress.runner.update_value(|runner| {
        let Some(port) = &runner.port else { return };
        port.post(&encode(&remote::Request::Stress(request)));
        runner.pending += 1;
        if runner.pending == 1 {
            poll_soon(page, runner.generation);
        }
    });
}

fn poll_soon(page: Page, generation: u32) {
    set_timeout(move || poll(page, generation), POLL_INTERVAL);
}

fn poll(page: Page, generation: u32) {
    let runner = page.stress.runner;
    let received = runner.try_with_value(|runner| {
        let port = runner.port.as_ref().filter(|_| runner.generation == generation)?;
        Some((port.has_failed(), port.receive()))
    });
    match received.flatten() {
        None => {}
        Some((true, _)) => connect(page, None),
        Some((_, None)) => poll_soon(page, generation),
        Some((_, Some(response))) => {
            runner.update_value(|it| it.pending -= 1);
            if runner.with_value(|it| it.pending > 0) {
                poll_soon(page, generation);
            }
            handle(page, decode(&response));
        }
    }
}

fn handle(page: Page, response: Response) {
    let stress = page.stress;
    match response {
        Response::Refused(error) => {
            stress.error.set(Some(error));
            stress.is_running.set(false);
        }
        Response::Progress(progress, results) => {
            stress.progress.set(progress);
            results.into_iter().for_each(|it| stress.results.set(Some(Arc::new(*it))));
            if progress.is_finished {
                stress.is_running.set(false);
            } else if stress.is_running.get_untracked() {
                let is_in_worker = stress.runner.with_value(|it| it.is_in_worker);
                post(
                    page,
                    Request::Advance(if is_in_worker { WORKER_BUDGET } else { Duration::ZERO }),
                );
            }
        }
        Response::Script(Some(script)) => super::watch::show(page, script),
        Response::Script(None) => {}
        Response::Edited(files) => super::accept::receive(page, files),
    }
}
