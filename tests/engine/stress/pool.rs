//! The page's pool of workers, with native engines behind its ports.

use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::{LazyLock, Mutex};
use std::time::Duration;

use super::{PRE_STOP, STURDY, options, play, spoiled};
use orrery::stress::{Disruption, Lang, Options, Report, Source, StressTest};
use orrery_presenter::Server;
use orrery_protocol::remote::decode;
use orrery_protocol::stress::{Input, Pool, Request, Response};
use orrery_protocol::worker::Port;

const POLL: Duration = Duration::from_secs(1);
/// Two disruptions with three seeds, before and after one proposal.
const RUNS: usize = 12;

static ALONE: LazyLock<StressTest> = LazyLock::new(|| play(&fragile(), few_runs()));

#[derive(Clone, Copy)]
enum Fate {
    Works,
    /// It reports a failure after so many runs.
    Dies(usize),
    /// It stops responding after so many runs.
    Hangs(usize),
}

struct Worker {
    server: Mutex<Server>,
    requests: Mutex<VecDeque<Vec<u8>>>,
    fate: Fate,
    runs: Rc<Cell<usize>>,
}

impl Port for Worker {
    fn post(&self, request: &[u8]) {
        self.requests.lock().unwrap().push_back(request.to_vec());
    }

    fn receive(&self) -> Option<Vec<u8>> {
        if matches!(self.fate, Fate::Hangs(after) if self.runs.get() == after) {
            return None;
        }
        let request = self.requests.lock().unwrap().pop_front()?;
        let response = self.server.lock().unwrap().handle(&request);
        if let Response::Worked(_, Some(_)) = decode(&response) {
            self.runs.update(|it| it + 1);
        }
        Some(response)
    }

    fn has_failed(&self) -> bool {
        matches!(self.fate, Fate::Dies(after) if self.runs.get() == after)
    }
}

/// Stands for the page.
struct Page {
    pool: Pool,
    /// The runs that each engine has played.
    runs: Vec<Rc<Cell<usize>>>,
}

impl Page {
    fn new(input: Input, options: Options, fates: &[Fate]) -> Self {
        let mut page = Self { pool: Pool::new(input, options), runs: Vec::new() };
        for fate in fates {
            let worker = page.engine(*fate);
            page.pool.add_worker(worker);
        }
        page
    }

    fn of(text: &str, fates: &[Fate]) -> Self {
        Self::new(Input { files: files(text), ..Input::default() }, few_runs(), fates)
    }

    fn engine(&mut self, fate: Fate) -> Box<Worker> {
        let runs = Rc::new(Cell::new(0));
        self.runs.push(runs.clone());
        let server = Mutex::new(Server::new(|| Duration::ZERO, None));
        Box::new(Worker { server, requests: Mutex::default(), fate, runs })
    }

    /// Polls until the pool has no work, and returns its last response.
    fn finish(&mut self) -> Option<Response> {
        let mut last = None;
        for _ in 0..1000 {
            last = self.pool.poll(POLL).pop().or(last);
            if self.pool.needs_engine() {
                let local = self.engine(Fate::Works);
                self.pool.add_local(local);
            }
            if !self.pool.is_busy() {
                return last;
            }
        }
        panic!("the test hangs");
    }

    fn reports(&mut self) -> [Report; 2] {
        match self.finish() {
            Some(Response::Results(progress, results)) if progress.is_finished => results.reports,
            other => panic!("{other:?}"),
        }
    }

    fn played(&self) -> Vec<usize> {
        self.runs.iter().map(|it| it.get()).collect()
    }

    fn engines_left(&self) -> usize {
        self.runs.iter().filter(|it| Rc::strong_count(it) > 1).count()
    }
}

fn files(text: &str) -> Vec<Source> {
    vec![Source::new("web.yaml", text)]
}

fn fragile() -> String {
    spoiled(&[(PRE_STOP, "")])
}

fn few_runs() -> Options {
    options(&[Disruption::RollingUpdate, Disruption::Crash], 3)
}

fn reports_of(test: &StressTest) -> [Report; 2] {
    [Lang::En, Lang::Ko].map(|lang| test.report(lang))
}

#[test]
fn workers_share_the_runs_and_give_the_results_of_one_thread() {
    let mut page = Page::of(&fragile(), &[Fate::Works; 2]);
    assert_eq!(page.reports(), reports_of(&ALONE));
    assert_eq!(page.played().iter().sum::<usize>(), RUNS);
    assert!(page.played().iter().all(|it| *it >= RUNS / 3), "{:?}", page.played());
    assert_eq!(page.engines_left(), 1);
}

#[test]
fn workers_share_the_test_of_a_change() {
    let new = STURDY.replace("8080", "9090");
    let options = options(&[Disruption::Crash], 3);
    let mut alone = StressTest::of_change(files(STURDY), files(&new), options.clone()).unwrap();
    alone.finish();
    let input = Input { files: files(&new), old: Some(files(STURDY)), ..Input::default() };
    let mut page = Page::new(input, options, &[Fate::Works; 2]);
    assert_eq!(page.reports(), reports_of(&alone));
    assert_eq!(page.played().iter().sum::<usize>(), alone.progress().done as usize);
}

#[test]
fn the_last_worker_takes_over_from_those_that_die_or_hang() {
    let fates = [Fate::Dies(0), Fate::Hangs(0), Fate::Dies(1), Fate::Hangs(1), Fate::Works];
    let mut page = Page::of(&fragile(), &fates);
    assert_eq!(page.reports(), reports_of(&ALONE));
    assert_eq!(page.played(), [0, 0, 1, 1, RUNS - 2]);
}

#[test]
fn the_page_continues_where_the_last_worker_stopped() {
    let mut page = Page::of(&fragile(), &[Fate::Hangs(7)]);
    assert_eq!(page.reports(), reports_of(&ALONE));
    assert_eq!(page.played(), [7, RUNS - 7]);
}

#[test]
fn a_canceled_test_keeps_one_idle_engine_for_its_scripts() {
    let mut page = Page::of(&fragile(), &[Fate::Works; 2]);
    while page.pool.progress().done < 3 {
        page.pool.poll(POLL);
    }
    page.pool.stop();
    assert_eq!(page.engines_left(), 1);
    page.finish();
    assert!(page.played().iter().sum::<usize>() <= RUNS / 2);
    let run = ALONE.report(Lang::En).findings[0].worst;
    page.pool.ask(Request::Script(run));
    let Some(Response::Script(script)) = page.finish() else { panic!("no script") };
    assert_eq!(script.unwrap(), ALONE.script(run).unwrap());
}

#[test]
fn a_refused_input_stops_every_worker() {
    let mut page = Page::of("kind: [", &[Fate::Works, Fate::Hangs(0)]);
    assert!(matches!(page.finish(), Some(Response::Refused(_))));
    assert_eq!(page.engines_left(), 0);
}

#[test]
fn every_worker_gives_up_a_change_that_cannot_help() {
    // No sleep helps a client that keeps its connections.
    let mut options = options(&[Disruption::RollingUpdate, Disruption::Crash], 1);
    options.keep_alive = true;
    let alone = play(&fragile(), options.clone());
    let input = Input { files: files(&fragile()), ..Input::default() };
    let mut page = Page::new(input, options, &[Fate::Works; 2]);
    assert_eq!(page.reports(), reports_of(&alone));
    assert_eq!(page.played().iter().sum::<usize>(), 3, "the change meets no crash");
}
