//! Routes the page's calls to its own engine, or to the worker that has taken over.
//!
//! Invariant: the page's engine keeps its cluster until the worker has opened the new one, so a
//! canceled or failed load loses nothing. Without a worker, the page's engine opens it.

use std::time::Duration;

use super::client::Client;
use super::{Handover, Port, WorkerStatus};
use crate::host::{Change, Host, Slice};
use crate::remote::{Remote, Request, encode};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Panel, Topic};
use orrery_view::clock::Speed;
use orrery_view::document::{OpenAt, SavedSession, Workspace};
use orrery_view::editor::{Caret, Suggestions};
use orrery_view::subject::Subject;

/// Starts a worker, or returns `None` if the browser refuses.
type Spawn = Box<dyn Fn() -> Option<Box<dyn Port>>>;

/// A worker that is opening a cluster.
struct Candidate {
    client: Client,
    /// Its changes, which apply only if it succeeds.
    held: Vec<Change>,
    percent: u8,
}

/// The [`Host`] that the page uses.
pub struct Router {
    local: Remote,
    spawn: Spawn,
    /// The bundle of examples, which a worker needs too.
    examples: String,
    /// The API field descriptions, once they have been provided.
    descriptions: Option<String>,
    candidate: Option<Candidate>,
    /// The worker that has taken over.
    worker: Option<Client>,
}

impl Router {
    /// Creates a router for an engine that was started with `examples`.
    pub fn new(local: Remote, spawn: Spawn, examples: String) -> Self {
        local.call::<()>(&Request::UseWorker(true));
        Self { local, spawn, examples, descriptions: None, candidate: None, worker: None }
    }

    /// Starts or stops the candidate, as the page's engine asks.
    fn follow_handover(&mut self) {
        let has_failed = match self.local.call(&Request::Handover) {
            Handover::None => return self.candidate = None,
            Handover::Start { seed, intents } => {
                self.candidate = self.start_worker(seed, intents);
                self.candidate.is_none()
            }
            Handover::Waiting => self.candidate.as_ref().is_none_or(|it| it.client.has_failed()),
        };
        if has_failed {
            self.candidate = None;
            self.local.call(&Request::UseWorker(false))
        }
    }

    fn start_worker(&self, seed: u64, intents: Vec<Intent>) -> Option<Candidate> {
        let port = (self.spawn)()?;
        port.post(&encode(&Request::Start { seed, examples: self.examples.clone() }));
        let client = Client::new(port, intents);
        self.descriptions.iter().for_each(|descriptions| client.describe(descriptions));
        Some(Candidate { client, held: Vec::new(), percent: 0 })
    }

    /// Returns the changes while a candidate loads: the old cluster's, with the new progress.
    fn changes_while_loading(&mut self, mut candidate: Candidate) -> Vec<Change> {
        let mut is_loaded = None;
        for change in candidate.client.changes() {
            match &change {
                Change::Loading(Some(percent)) => candidate.percent = *percent,
                Change::Opened(opened) => is_loaded = Some(opened.is_loaded),
                Change::Clock(_) => candidate.held.retain(|it| !matches!(it, Change::Clock(_))),
                _ => {}
            }
            candidate.held.push(change);
        }
        match is_loaded {
            Some(true) => self.adopt(candidate),
            Some(false) => {
                let is_result = |it: &Change| matches!(it, Change::Opened(_) | Change::Notice(_));
                self.local.send(Intent::Interrupt);
                let mut changes = self.local.changes();
                changes.retain(|change| !is_result(change));
                changes.extend(candidate.held.into_iter().filter(is_result));
                changes
            }
            None => {
                let mut changes = self.local.changes();
                for change in &mut changes {
                    if let Change::Clock(clock) = change {
                        clock.seeking_percent = Some(candidate.percent);
                    }
                }
                changes.push(Change::Loading(Some(candidate.percent)));
                self.candidate = Some(candidate);
                changes
            }
        }
    }

    /// Lets the candidate take over, and returns the changes from the old cluster to the new.
    fn adopt(&mut self, Candidate { mut client, held, .. }: Candidate) -> Vec<Change> {
        let (mut changes, settings): (Vec<Change>, Vec<Intent>) = self.local.call(&Request::Stop);
        settings.into_iter().for_each(|intent| client.send(intent));
        changes.extend(held);
        changes.push(Change::Loading(None));
        self.worker = Some(client);
        changes
    }

    fn read<T: serde::de::DeserializeOwned + Default>(&self, request: &Request) -> T {
        self.worker.as_ref().map_or_else(|| self.local.call(request), |it| it.query(request))
    }
}

impl Host for Router {
    fn send(&mut self, intent: Intent) {
        match &mut self.worker {
            Some(worker) => worker.send(intent),
            None => self.local.send(intent),
        }
    }

    fn speed(&self) -> Option<Speed> {
        self.worker.as_ref().map_or_else(|| self.local.speed(), |worker| worker.speed)
    }

    fn run(&mut self, owed: Duration) -> Slice {
        if let Some(worker) = &mut self.worker {
            return worker.run();
        }
        let slice = self.local.run(owed);
        if slice.busy || self.candidate.is_some() {
            self.follow_handover();
        }
        self.candidate.iter_mut().for_each(|candidate| _ = candidate.client.run());
        slice
    }

    fn changes(&mut self) -> Vec<Change> {
        if self.candidate.is_some() {
            // An intent may have canceled the load or replaced it.
            self.follow_handover();
        }
        match (&mut self.worker, self.candidate.take()) {
            (Some(worker), _) => worker.changes(),
            (None, Some(candidate)) => self.changes_while_loading(candidate),
            (None, None) => self.local.changes(),
        }
    }

    fn worker(&self) -> Option<WorkerStatus> {
        let loading = self.candidate.as_ref().map(|_| WorkerStatus::default());
        self.worker.as_ref().map(Client::status).or(loading)
    }

    fn provide_descriptions(&mut self, descriptions: String) {
        let candidate = self.candidate.as_ref().map(|candidate| &candidate.client);
        self.worker.iter().chain(candidate).for_each(|client| client.describe(&descriptions));
        self.local.describe(descriptions.clone());
        self.descriptions = Some(descriptions);
    }

    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions> {
        self.local.suggest(text, at)
    }

    fn logs(&self, subject: &Subject) -> String {
        self.read(&Request::Logs(subject.clone()))
    }

    fn panel(&mut self, topic: &Topic, lang: Lang) -> Panel {
        self.read(&Request::Panel(topic.clone(), lang))
    }

    fn export(&self) -> String {
        self.read(&Request::Export)
    }

    fn lesson_draft(&self) -> String {
        self.read(&Request::LessonDraft)
    }

    fn save(&self, workspace: &Workspace, open_at: OpenAt) -> SavedSession {
        let Some(worker) = &self.worker else { return self.local.save(workspace, open_at) };
        let snapshot = Box::new(worker.snapshot());
        self.local.call(&Request::SaveSnapshot(snapshot, workspace.clone(), open_at))
    }

    fn report(&self) -> String {
        match self.worker {
            Some(_) => self.save(&Workspace::default(), OpenAt::Current).script,
            None => self.local.report(),
        }
    }
}
