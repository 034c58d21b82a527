//! Drives a test in a pool of workers, or where none works, in the page's engine between frames.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use super::StressContext;
use crate::engine;
use crate::page::Dialog;
use orrery_protocol::stress::{Pool, Request, Response, worker_count};

/// The interval at which the progress is shown, and a Cancel or a lost worker is noticed.
const TICK: Duration = Duration::from_millis(200);
/// The pause between two runs in the page's engine.
const LOCAL_TICK: Duration = Duration::from_millis(8);

#[derive(Default)]
pub(super) struct Runner {
    pool: Option<Pool>,
    /// Whether the page's engine has taken over.
    is_local: bool,
    has_timer: bool,
}

/// Returns whether the page's cluster stands still. Behind the dialog, its frames would only take
/// processor time from the test.
pub fn holds_cluster(cx: StressContext) -> bool {
    cx.stress.is_running.get() && cx.dialog.with(|it| matches!(it, Some(Dialog::Stress)))
}

/// Drops the engines of the last test.
pub(super) fn stop(cx: StressContext) {
    cx.stress.runner.update_value(|runner| {
        runner.pool = None;
        runner.is_local = false;
    });
}

/// Starts the test, unless it has been started.
pub(super) fn start(cx: StressContext) {
    let stress = cx.stress;
    if stress.runner.with_value(|it| it.pool.is_some()) {
        return;
    }
    let options = stress.options.get_untracked();
    let count = worker_count(window().navigator().hardware_concurrency() as usize, &options);
    let mut pool = Pool::new(stress.input.get_untracked(), options);
    let start_worker = |_| engine::start_pool_worker(move || poll(cx, Duration::ZERO));
    (0..count).filter_map(start_worker).for_each(|it| pool.add_worker(it));
    stress.runner.update_value(|it| it.pool = Some(pool));
    stress.is_running.set(true);
    poll(cx, Duration::ZERO);
}

/// Sends a request to one of the test's engines.
pub(super) fn post(cx: StressContext, request: Request) {
    with_pool(cx, |pool| pool.ask(request));
    poll(cx, Duration::ZERO);
}

fn with_pool<T>(cx: StressContext, act: impl FnOnce(&mut Pool) -> T) -> Option<T> {
    cx.stress.runner.try_update_value(|it| it.pool.as_mut().map(act))?
}

fn poll(cx: StressContext, elapsed: Duration) {
    let responses = with_pool(cx, |pool| {
        if !cx.stress.is_running.get_untracked() {
            pool.stop();
        }
        pool.poll(elapsed)
    });
    cx.stress.runner.update_value(|runner| {
        let Some(pool) = &runner.pool else { return };
        if pool.needs_engine() && !std::mem::replace(&mut runner.is_local, true) {
            leptos::task::spawn_local(take_over(cx));
        }
        if pool.is_busy() && !std::mem::replace(&mut runner.has_timer, true) {
            let interval = if runner.is_local { LOCAL_TICK } else { TICK };
            set_timeout(move || tick(cx, interval), interval);
        }
    });
    responses.into_iter().flatten().for_each(|it| handle(cx, it));
}

/// Polls on the timer. Counting its intervals leaves out the time in which the computer sleeps.
fn tick(cx: StressContext, interval: Duration) {
    if cx.stress.runner.try_update_value(|it| it.has_timer = false).is_none() {
        return;
    }
    poll(cx, interval);
    // The end is shown together with its results.
    if let Some(progress) = with_pool(cx, |pool| pool.progress()).filter(|it| !it.is_finished) {
        cx.stress.progress.set(progress);
    }
    if !untrack(|| holds_cluster(cx)) {
        cx.wake();
    }
}

/// Continues the test in the page's engine.
async fn take_over(cx: StressContext) {
    if let Some(port) = engine::own_port().await {
        with_pool(cx, |pool| pool.needs_engine().then(|| pool.add_local(port)));
    }
}

fn handle(cx: StressContext, response: Response) {
    let stress = cx.stress;
    match response {
        Response::Refused(error) => {
            stress.error.set(Some(error));
            stress.is_running.set(false);
        }
        Response::Results(progress, results) => {
            stress.progress.set(progress);
            stress.results.set(Some(Arc::new(*results)));
            if progress.is_finished {
                stress.is_running.set(false);
            }
        }
        Response::Script(Some(script)) => super::watch::show(cx, script),
        Response::Edited(files) => super::accept::receive(cx, files),
        Response::Script(None) | Response::Worked(..) => {}
    }
}
