//! Dashboard panels, built on request, with one module per topic.

mod advice;
mod cloud;
mod logs;
mod machine;
mod tables;
#[cfg(test)]
mod tests;
mod usage;

use orrery_cluster::{Session, Time};
use orrery_view::sheet::{Sheet, Topic};
use orrery_view::words::Lang;

/// Number of frames that a panel stays cached while playing.
const FRAMES: u64 = 45;
/// Maximum number of panels that the page shows at once.
const KEPT_MAX: usize = 5;

/// The panel cache.
#[derive(Default)]
pub struct Sheets {
    made: Vec<Made>,
    samples: usage::Samples,
}

/// A panel with the state and frame that it was built in.
struct Made {
    /// The topic, the language and the number of applied commands.
    asked: (Topic, Lang, usize),
    state: (u64, Time),
    frame: u64,
    sheet: Sheet,
}

impl Sheets {
    /// Returns the panel for a topic. `running` is the frame number, or `None` while paused.
    pub fn look(
        &mut self,
        session: &Session,
        topic: &Topic,
        lang: Lang,
        running: Option<u64>,
    ) -> Sheet {
        let cluster = session.cluster();
        let (asked, state) =
            ((topic.clone(), lang, session.done().len()), (cluster.record_hash(), cluster.now()));
        self.made.retain(|made| {
            made.state == state || running.is_some_and(|frame| frame < made.frame + FRAMES)
        });
        if let Some(made) = self.made.iter().find(|made| made.asked == asked) {
            return made.sheet.clone();
        }
        let plain = |blocks| Sheet { blocks, choices: Vec::new() };
        let sheet = match topic {
            Topic::Drill => plain(machine::drill(cluster, lang).unwrap_or_default()),
            Topic::Machine => plain(machine::visited(cluster, lang).unwrap_or_default()),
            Topic::Beneath(subject) => {
                let found = machine::beneath(cluster, subject, lang).unwrap_or_default();
                plain(found.into_iter().chain(advice::block(cluster, subject, lang)).collect())
            }
            Topic::Work(subject) => {
                plain(self.samples.of_subject(session, subject, lang).unwrap_or_default())
            }
            Topic::Table(filter) => tables::sheet(cluster, filter, lang),
            Topic::Usage(filter) => plain(self.samples.of_nodes(session, filter, lang)),
            Topic::Logs(filter) => logs::sheet(session, filter, lang),
            Topic::Cloud => plain(cloud::blocks(cluster, lang)),
        };
        self.made.truncate(KEPT_MAX);
        self.made
            .insert(0, Made { asked, state, frame: running.unwrap_or(0), sheet: sheet.clone() });
        sheet
    }
}
