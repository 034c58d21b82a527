//! Tests of `Router`, with a second `Server` as its worker.

use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Mutex;

use super::*;
use orrery_protocol::remote::Remote;
use orrery_protocol::worker::{Port, Router};

use crate::Server;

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

/// A page and its worker.
struct Tab {
    page: Page<Relay>,
    worker: Rc<Worker>,
}

impl Tab {
    fn new(has_failed: bool) -> Self {
        let local = server();
        let (requests, responses) = Default::default();
        let worker = Rc::new(Worker { server: server(), requests, responses, has_failed });
        let local = Remote::start(move |it| local.lock().unwrap().handle(it), 7, String::new());
        let port = Rc::downgrade(&worker);
        let spawn = Box::new(move || Some(Box::new(Handle(port.upgrade()?)) as Box<dyn Port>));
        let mut tab = Self { page: Page::waiting(), worker };
        tab.page.host.connect(Box::new(Router::new(local, spawn, String::new())));
        tab.finish(Intent::Run("kubectl run old --image=nginx".into()));
        tab
    }

    fn large() -> Self {
        let mut tab = Self::new(false);
        tab.finish(Intent::Open(LARGE.into()));
        tab
    }

    /// Runs a frame of the worker and of the page. Returns whether there is more to do.
    fn frame(&mut self) -> bool {
        let Worker { server, requests, responses, has_failed } = &*self.worker;
        for request in requests.lock().unwrap().drain(..).filter(|_| !has_failed) {
            responses.lock().unwrap().push_back(server.lock().unwrap().handle(&request));
        }
        let slice = self.page.host.run(Duration::ZERO);
        self.page.drain();
        slice.has_more_work() || self.page.host.worker().is_some_and(|it| it.has_pending)
    }

    fn settle(&mut self) {
        assert!((0..10_000).any(|_| !self.frame()), "the page never became idle");
    }

    fn finish(&mut self, intent: Intent) {
        self.page.send(intent);
        self.settle();
    }

    fn play(&mut self, seconds: u64) {
        let until = self.page.clock.time + Duration::from_secs(seconds);
        self.page.send(Intent::SetSpeed(Speed { thousandths: 100_000 }));
        self.page.send(Intent::Play);
        while self.page.clock.time < until {
            self.frame();
        }
        self.finish(Intent::Pause);
    }

    fn ready_pods(&self) -> u32 {
        self.page.overview.as_ref().expect("the cluster is large").totals().pods[0]
    }

    fn has_old_pod(&self) -> bool {
        self.page.picture.pods.values().any(|pod| pod.name == "old")
    }
}

#[test]
fn a_large_cluster_moves_to_the_worker_and_replaces_the_old_one() {
    let mut tab = Tab::new(false);
    assert!(tab.has_old_pod() && tab.page.host.worker().is_none());
    tab.page.send(Intent::CreateCluster(NewCluster { workers: 21, ..NewCluster::default() }));
    tab.finish(Intent::Run(CREATE.into()));
    assert!(tab.page.host.worker().is_some() && !tab.has_old_pod());
    assert_eq!(tab.page.picture.workers.len(), 21);
    assert_eq!(tab.page.output[1..], ["deployment.apps/web created"]);

    tab.play(30);
    assert_eq!(tab.ready_pods(), 48);
    tab.finish(Intent::Seek(SeekTo::Start));
    assert_eq!(tab.ready_pods(), 0);

    tab.finish(Intent::CreateCluster(NewCluster::default()));
    assert_eq!((tab.page.overview.is_none(), tab.page.picture.workers.len()), (true, 3));
}

#[test]
fn a_canceled_load_stops_the_worker_and_keeps_the_old_cluster() {
    let mut tab = Tab::new(false);
    tab.page.send(Intent::Open(LARGE.into()));
    assert!((0..10).any(|_| tab.frame() && Rc::strong_count(&tab.worker) == 2));
    tab.finish(Intent::Interrupt);
    assert_eq!(Rc::strong_count(&tab.worker), 1, "the port was dropped");
    assert_eq!(tab.page.opened.as_ref().unwrap().error, Some(OpenError::Interrupted));
    assert!(tab.has_old_pod() && tab.page.overview.is_none());
}

#[test]
fn without_a_worker_the_page_opens_the_cluster_itself() {
    let mut tab = Tab::new(true);
    tab.finish(Intent::Open(LARGE.into()));
    assert!(tab.page.host.worker().is_none() && !tab.has_old_pod());
    assert_eq!(tab.page.picture.workers.len(), 24);
}

#[test]
fn a_saved_session_is_the_one_that_the_page_shows() {
    let mut tab = Tab::large();
    tab.page.send(Intent::Run(CREATE.into()));
    tab.play(5);
    let saved = tab.page.save(OpenAt::Resume);
    let Page { host, opened, .. } = Page::opened(saved.hash.clone());
    assert_eq!((opened.unwrap().error, host.clock().position), (None, tab.page.clock.position));
    assert_eq!(host.save(&Workspace::default(), OpenAt::Resume), saved);
}

#[test]
fn a_session_saved_during_a_seek_keeps_its_future() {
    let mut tab = Tab::large();
    tab.page.send(Intent::Run(CREATE.into()));
    tab.play(30);
    let end = tab.page.clock.position;
    tab.finish(Intent::Seek(SeekTo::Start));
    tab.page.send(Intent::Seek(SeekTo::Time(Duration::from_secs(23))));
    assert!((0..10).any(|_| tab.frame() && tab.page.clock.seeking_percent.is_some()));
    let Page { host, opened, .. } = Page::opened(tab.page.save(OpenAt::Resume).hash);
    assert_eq!((opened.unwrap().error, host.clock().position_end), (None, end));
}

#[test]
fn saving_includes_what_the_worker_has_not_received() {
    let mut tab = Tab::large();
    let manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kept}\n";
    tab.page.send(Intent::Apply { file: "map.yaml".into(), text: manifest.into() });
    tab.page.send(Intent::Fault(Fault::StopHost("zone/zone-b".into())));
    tab.page.send(Intent::Fault(Fault::StopHost("node-1".into())));
    tab.page.send(Intent::Type(CREATE.into()));
    let drafts = vec![FileView { name: "map.yaml".into(), text: "edited since\n".into() }];
    let workspace = Workspace { drafts, terminal_input: "kubectl ge".into(), ..Default::default() };
    let saved = tab.page.host.save(&workspace, OpenAt::Resume);

    let Page { host, opened, .. } = Page::opened(saved.hash);
    let opened = opened.unwrap();
    assert_eq!((opened.error, opened.files), (None, workspace.drafts));
    assert_eq!(opened.terminal_input, "kubectl ge");
    tab.settle();
    let commands = |script: String| -> Vec<String> {
        let issued = script.lines().filter_map(|line| line.strip_prefix("at ")?.split_once(' '));
        // The page cannot know whether the worker's shell is free, so it asks for one that is.
        issued.map(|(_, command)| command.to_owned()).filter(|it| it != "shell free").collect()
    };
    assert_eq!(commands(host.report()).len(), 5);
    assert_eq!(commands(host.report()), commands(tab.page.host.report()));
}

#[test]
fn the_clock_shows_the_last_intent_while_the_worker_catches_up() {
    let mut tab = Tab::large();
    let speeds = [2000, 5000, 10_000].map(|thousandths| Speed { thousandths });
    for speed in speeds {
        tab.page.send(Intent::SetSpeed(speed));
        assert_eq!(tab.page.clock.speed, speed);
    }
    while tab.frame() {
        assert_eq!(tab.page.clock.speed, speeds[2]);
    }
}

#[test]
fn a_query_is_answered_from_the_cache_and_refreshed() {
    let mut tab = Tab::large();
    assert_eq!(tab.page.host.export(), "");
    assert!(tab.page.host.worker().unwrap().has_pending);
    tab.settle();
    assert!(tab.page.host.export().starts_with("#!"));

    tab.finish(Intent::Run(CREATE.into()));
    assert!(!tab.page.host.export().contains("web"), "the cached response comes first");
    tab.settle();
    assert!(tab.page.host.export().contains("web"));
}

#[test]
fn a_large_cluster_that_was_saved_behind_the_sandbox_keeps_its_drafts() {
    let mut tab = Tab::large();
    tab.page.send(Intent::Bench(true));
    tab.finish(Intent::Troupe(SandboxMembers::Alone(3)));
    let draft = FileView { name: "draft.yaml".into(), text: "kind: Pod\n".into() };
    let workspace = Workspace { drafts: vec![draft.clone()], ..Workspace::default() };
    let saved = tab.page.host.save(&workspace, OpenAt::Resume);

    let mut tab = Tab::new(false);
    tab.finish(Intent::Open(saved.hash));
    assert_eq!(tab.page.overview.map(|it| it.totals().nodes), Some(24));
    assert_eq!(tab.page.opened.map(|it| it.files), Some(vec![draft]));
}
