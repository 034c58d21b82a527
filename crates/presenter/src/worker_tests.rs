//! Tests of `Router`, with a second `Server` as its worker.

use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Mutex;

use orrery_cluster::Config;
use orrery_protocol::host::{Change, Host};
use orrery_protocol::relay::Relay;
use orrery_protocol::remote::Remote;
use orrery_protocol::worker::{Port, Router};
use orrery_sim::Duration;
use orrery_ui_model::console::ConsoleChange;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::clock::{ClockView, Speed};
use orrery_view::document::{NewCluster, OpenAt, OpenError, OpenResult, Workspace};
use orrery_view::editor::FileView;
use orrery_view::overview::Overview;
use orrery_view::picture::Picture;
use orrery_view::story::Fault;

use crate::{Presenter, Server};

const LARGE: &str = "cluster bare\nnodes 24 zones=3\nwait 1s\n";
const CREATE: &str = "kubectl create deployment web --image=nginx --replicas=48";

thread_local! {
    static NOW: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// Returns a server whose clock advances by a millisecond with every reading.
fn server() -> Mutex<Server> {
    let clock = || NOW.replace(NOW.get() + Duration::from_millis(1));
    Mutex::new(Server::new(clock, None))
}

/// A worker that handles its requests only when a test lets it.
struct Worker {
    server: Mutex<Server>,
    requests: Mutex<VecDeque<Vec<u8>>>,
    responses: Mutex<VecDeque<Vec<u8>>>,
    has_failed: bool,
}

struct Handle(Rc<Worker>);

impl Port for Handle {
    fn post(&self, request: &[u8]) {
        self.0.requests.lock().unwrap().push_back(request.to_vec());
    }

    fn receive(&self) -> Option<Vec<u8>> {
        self.0.responses.lock().unwrap().pop_front()
    }

    fn has_failed(&self) -> bool {
        self.0.has_failed
    }
}

struct Page {
    host: Relay,
    worker: Rc<Worker>,
    picture: Picture,
    overview: Option<Overview>,
    clock: ClockView,
    lines: Vec<String>,
    opened: Option<OpenResult>,
}

impl Page {
    fn new(has_failed: bool) -> Self {
        let (local, (requests, responses)) = (server(), Default::default());
        let worker = Rc::new(Worker { server: server(), requests, responses, has_failed });
        let local = Remote::start(move |it| local.lock().unwrap().handle(it), 7, String::new());
        let port = Rc::downgrade(&worker);
        let spawn = Box::new(move || Some(Box::new(Handle(port.upgrade()?)) as Box<dyn Port>));
        let mut host = Relay::new(7);
        host.connect(Box::new(Router::new(local, spawn, String::new(), String::new())));
        let (picture, clock, lines) = Default::default();
        let mut page = Self { host, worker, picture, overview: None, clock, lines, opened: None };
        page.send(Intent::Run("kubectl run old --image=nginx".into()));
        page.settle();
        page
    }

    fn large() -> Self {
        let mut page = Self::new(false);
        page.send(Intent::Open(LARGE.into()));
        page.settle();
        page
    }

    fn send(&mut self, intent: Intent) {
        self.host.send(intent);
        self.drain();
    }

    fn drain(&mut self) {
        for change in self.host.changes() {
            match change {
                Change::Picture(change) => self.picture.apply(change),
                Change::Overview(view) => self.overview = view.as_deref().cloned(),
                Change::Clock(clock) => self.clock = clock,
                Change::Console(ConsoleChange::Clear) => self.lines.clear(),
                Change::Console(ConsoleChange::Lines(lines)) => {
                    self.lines.extend(lines.iter().map(|line| line.text()));
                }
                Change::Opened(opened) => self.opened = Some(opened),
                _ => {}
            }
        }
    }

    /// Runs a frame of the worker and of the page. Returns whether there is more to do.
    fn frame(&mut self) -> bool {
        let Worker { server, requests, responses, has_failed } = &*self.worker;
        for request in requests.lock().unwrap().drain(..).filter(|_| !has_failed) {
            responses.lock().unwrap().push_back(server.lock().unwrap().handle(&request));
        }
        let slice = self.host.run(Duration::ZERO);
        self.drain();
        slice.has_more_work() || self.host.worker().is_some_and(|it| it.has_pending)
    }

    fn settle(&mut self) {
        assert!((0..10_000).any(|_| !self.frame()), "the page never became idle");
    }

    fn play(&mut self, seconds: u64) {
        let until = self.clock.time + Duration::from_secs(seconds);
        self.send(Intent::SetSpeed(Speed { thousandths: 100_000 }));
        self.send(Intent::Play);
        while self.clock.time < until {
            self.frame();
        }
        self.send(Intent::Pause);
        self.settle();
    }

    fn ready_pods(&self) -> u32 {
        self.overview.as_ref().expect("the cluster is large").totals().pods[0]
    }

    fn has_old_pod(&self) -> bool {
        self.picture.pods.values().any(|pod| pod.name == "old")
    }
}

/// Opens `document` in a new engine.
fn reopen(document: String) -> (Presenter, OpenResult) {
    let mut host = Presenter::new(Config::teaching(7));
    host.send(Intent::Open(document));
    while host.run(Duration::ZERO).busy {}
    let opened = host.changes().into_iter().find_map(|change| match change {
        Change::Opened(opened) => Some(opened),
        _ => None,
    });
    (host, opened.expect("the document was opened"))
}

#[test]
fn a_large_cluster_moves_to_the_worker_and_replaces_the_old_one() {
    let mut page = Page::new(false);
    assert!(page.has_old_pod() && page.host.worker().is_none());
    page.send(Intent::CreateCluster(NewCluster { workers: 21, ..NewCluster::default() }));
    page.send(Intent::Run(CREATE.into()));
    page.settle();
    assert!(page.host.worker().is_some() && !page.has_old_pod());
    assert_eq!(page.picture.workers.len(), 21);
    assert_eq!(page.lines[1..], ["deployment.apps/web created"]);

    page.play(30);
    assert_eq!(page.ready_pods(), 48);
    page.send(Intent::Seek(SeekTo::Start));
    page.settle();
    assert_eq!(page.ready_pods(), 0);

    page.send(Intent::CreateCluster(NewCluster::default()));
    page.settle();
    assert_eq!((page.overview.is_none(), page.picture.workers.len()), (true, 3));
}

#[test]
fn a_canceled_load_stops_the_worker_and_keeps_the_old_cluster() {
    let mut page = Page::new(false);
    page.send(Intent::Open(LARGE.into()));
    assert!((0..10).any(|_| page.frame() && Rc::strong_count(&page.worker) == 2));
    page.send(Intent::Interrupt);
    page.settle();
    assert_eq!(Rc::strong_count(&page.worker), 1, "the port was dropped");
    assert_eq!(page.opened.as_ref().unwrap().error, Some(OpenError::Interrupted));
    assert!(page.has_old_pod() && page.overview.is_none());
}

#[test]
fn without_a_worker_the_page_opens_the_cluster_itself() {
    let mut page = Page::new(true);
    page.send(Intent::Open(LARGE.into()));
    page.settle();
    assert!(page.host.worker().is_none() && !page.has_old_pod());
    assert_eq!(page.picture.workers.len(), 24);
}

#[test]
fn a_saved_session_is_the_one_that_the_page_shows() {
    let mut page = Page::large();
    page.send(Intent::Run(CREATE.into()));
    page.play(5);
    let saved = page.host.save(&Workspace::default(), OpenAt::Resume);
    let (host, opened) = reopen(saved.hash.clone());
    assert_eq!((opened.error, host.clock().position), (None, page.clock.position));
    assert_eq!(host.save(&Workspace::default(), OpenAt::Resume), saved);
}

#[test]
fn a_session_saved_during_a_seek_keeps_its_future() {
    let mut page = Page::large();
    page.send(Intent::Run(CREATE.into()));
    page.play(30);
    let end = page.clock.position;
    page.send(Intent::Seek(SeekTo::Start));
    page.settle();
    page.send(Intent::Seek(SeekTo::Time(Duration::from_secs(23))));
    assert!((0..10).any(|_| page.frame() && page.clock.seeking_percent.is_some()));
    let (host, opened) = reopen(page.host.save(&Workspace::default(), OpenAt::Resume).hash);
    assert_eq!((opened.error, host.clock().position_end), (None, end));
}

#[test]
fn saving_includes_what_the_worker_has_not_received() {
    let mut page = Page::large();
    let manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kept}\n";
    page.send(Intent::Apply { file: "map.yaml".into(), text: manifest.into() });
    page.send(Intent::Fault(Fault::StopHost("zone/zone-b".into())));
    page.send(Intent::Fault(Fault::StopHost("node-1".into())));
    page.send(Intent::Type(CREATE.into()));
    let drafts = vec![FileView { name: "map.yaml".into(), text: "edited since\n".into() }];
    let workspace = Workspace { drafts, terminal_input: "kubectl ge".into(), ..Default::default() };
    let saved = page.host.save(&workspace, OpenAt::Resume);

    let (host, opened) = reopen(saved.hash);
    assert_eq!((opened.error, opened.files), (None, workspace.drafts));
    assert_eq!(opened.terminal_input, "kubectl ge");
    page.settle();
    let commands = |script: String| -> Vec<String> {
        let issued = script.lines().filter_map(|line| line.strip_prefix("at ")?.split_once(' '));
        // The page cannot know whether the worker's shell is free, so it asks for one that is.
        issued.map(|(_, command)| command.to_owned()).filter(|it| it != "shell free").collect()
    };
    assert_eq!(commands(host.report()).len(), 5);
    assert_eq!(commands(host.report()), commands(page.host.report()));
}

#[test]
fn the_clock_shows_the_last_intent_while_the_worker_catches_up() {
    let mut page = Page::large();
    let speeds = [2000, 5000, 10_000].map(|thousandths| Speed { thousandths });
    for speed in speeds {
        page.send(Intent::SetSpeed(speed));
        assert_eq!(page.clock.speed, speed);
    }
    while page.frame() {
        assert_eq!(page.clock.speed, speeds[2]);
    }
}

#[test]
fn a_query_is_answered_from_the_cache_and_refreshed() {
    let mut page = Page::large();
    assert_eq!(page.host.export(), "");
    assert!(page.host.worker().unwrap().has_pending);
    page.settle();
    assert!(page.host.export().starts_with("#!"));

    page.send(Intent::Run(CREATE.into()));
    page.settle();
    assert!(!page.host.export().contains("web"), "the cached response comes first");
    page.settle();
    assert!(page.host.export().contains("web"));
}

#[test]
fn a_large_cluster_that_was_saved_behind_the_sandbox_keeps_its_drafts() {
    let mut page = Page::large();
    page.send(Intent::Bench(true));
    page.send(Intent::Troupe(orrery_view::raft::SandboxMembers::Alone(3)));
    page.settle();
    let draft = FileView { name: "draft.yaml".into(), text: "kind: Pod\n".into() };
    let workspace = Workspace { drafts: vec![draft.clone()], ..Workspace::default() };
    let saved = page.host.save(&workspace, OpenAt::Resume);

    let mut page = Page::new(false);
    page.send(Intent::Open(saved.hash));
    page.settle();
    assert_eq!(page.overview.map(|it| it.totals().nodes), Some(24));
    assert_eq!(page.opened.map(|it| it.files), Some(vec![draft]));
}
