//! The engine's side of the protocol in `orrery_view::remote`.

use orrery_bench::{Meter, NAMES, Suite, TYPED, keystrokes, percentile};
use orrery_cluster::Config;
use orrery_manifest::descriptions;
use orrery_sim::Duration;
use orrery_view::host::{Change, Host};
use orrery_view::library::Library;
use orrery_view::picture::PictureChange;
use orrery_view::remote::{Benchmarks, DEFAULT_SEED, Request, decode, encode};

use crate::EngineHost;

/// Responds to the requests of one page.
pub struct Server {
    host: Option<EngineHost>,
    suite: Suite,
}

impl Server {
    /// Creates a server whose benchmarks read time and memory from `meter`.
    pub fn new(meter: Meter) -> Self {
        Self { host: None, suite: Suite::new(meter) }
    }

    /// Handles an encoded [`Request`] and returns the encoded response.
    ///
    /// # Panics
    ///
    /// Panics if the bytes are not a request, or if the first request is not `Start`.
    pub fn handle(&mut self, request: &[u8]) -> Vec<u8> {
        match decode(request) {
            Request::Start { seed, examples } => {
                // The page has parsed the same bundle and reports its errors.
                let library = Library::parse(&examples).unwrap_or_default();
                self.host = Some(EngineHost::with_library(Config::teaching(seed), library));
                encode(&())
            }
            Request::Send(intent) => {
                self.host().send(intent);
                encode(&())
            }
            Request::Speed => encode(&self.host().speed()),
            Request::Run(budget) => encode(&self.host().run(budget)),
            Request::Changes => encode(&self.host().changes()),
            Request::Suggest(text, at) => encode(&self.host().suggest(&text, at)),
            Request::Logs(subject) => encode(&self.host().logs(&subject)),
            Request::Panel(topic, lang) => encode(&self.host().panel(&topic, lang)),
            Request::Export => encode(&self.host().export()),
            Request::Save(workspace, link_position) => {
                encode(&self.host().save(&workspace, link_position))
            }
            Request::LessonDraft => encode(&self.host().lesson_draft()),
            Request::Report => encode(&self.host().report()),
            Request::Describe(text) => {
                descriptions::provide(text);
                encode(&())
            }
            Request::Benchmarks => encode(&Benchmarks {
                names: NAMES.map(str::to_owned).to_vec(),
                manifest: keystrokes().next().unwrap_or_default(),
                typed: TYPED.to_owned(),
            }),
            Request::Measure(name) => {
                encode(&self.suite.measure(&name).map(|figure| figure.to_string()))
            }
            Request::Percentile(mut samples, percent) => encode(&percentile(&mut samples, percent)),
        }
    }

    fn host(&mut self) -> &mut EngineHost {
        self.host.as_mut().expect("the first request is Start")
    }
}

/// Boots the cluster of a first visit and returns its picture. The build stores the picture, and
/// the page shows it while the engine downloads.
pub fn preview() -> Vec<PictureChange> {
    let mut host = EngineHost::new(Config::teaching(DEFAULT_SEED));
    while host.run(Duration::ZERO).busy {}
    let picture = |change: Change| match change {
        Change::Picture(change) => Some(change),
        _ => None,
    };
    host.changes().into_iter().filter_map(picture).collect()
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;
