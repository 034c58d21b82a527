//! The cluster of the npm package: a session and the JavaScript API, without any view.

use orrery_cluster::Session;
use orrery_sim::Duration;
use orrery_ui_model::js_api::{Method, Reply, Request};
use orrery_view::document::NewCluster;

use super::{JsApi, arguments};
use crate::document::new_cluster;
use crate::memory::MemoryGuard;
use crate::work::Work;

const DEFAULT_SEED: u64 = 1;

/// A cluster whose time passes only for a request.
pub struct Headless {
    session: Session,
    /// `Boot` until the cluster is up, and then `Idle`.
    work: Work,
    api: JsApi,
    memory: MemoryGuard,
}

impl Headless {
    /// Creates the cluster that `{workers, masters, seed}` describes. It boots before it answers
    /// the first request.
    ///
    /// # Errors
    ///
    /// Fails if an option is unknown or invalid.
    pub fn new(options: &str) -> Result<Self, String> {
        let options = arguments::parse(options)?;
        // `web/engine` has used `baseUrl`.
        let options = arguments::options(&options, &["workers", "masters", "seed", "baseUrl"])?;
        let usual = NewCluster::default();
        let workers = arguments::count(options.at("workers"), "workers", usual.workers)?;
        let masters = arguments::count(options.at("masters"), "masters", usual.masters)?;
        let seed = arguments::count(options.at("seed"), "seed", DEFAULT_SEED)?;
        let config = new_cluster::config(&NewCluster { masters, workers, ..usual }, seed)
            .map_err(|reason| format!("cannot create the cluster: {reason}"))?;
        Ok(Self {
            session: Session::new(config),
            work: Work::Boot,
            api: JsApi::default(),
            memory: MemoryGuard::default(),
        })
    }

    /// Queues a request, whose `value` is JSON.
    pub fn request(&mut self, id: u32, method: &str, value: String) {
        match Method::named(method) {
            Some(method) => self.api.receive(Request { id, method, value }),
            None => self.api.respond(id, Err(format!("unknown request {method:?}"))),
        }
    }

    #[cfg(test)]
    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    /// Returns whether a request has yet to be answered.
    pub fn is_busy(&self) -> bool {
        self.api.is_busy()
    }

    /// Does about a millisecond of work, and returns the messages for the client.
    pub fn run_slice(&mut self) -> Vec<Reply> {
        if self.memory.has_grown() {
            self.api.abandon("the engine is running out of memory");
        } else if self.work == Work::Boot {
            self.work.run_slice(&mut self.session, Duration::ZERO);
        } else {
            self.api.run_slice(&mut self.session);
        }
        self.api.take_replies()
    }
}
