//! Sends the views of the blocks that have changed, with their pods and hints.

use orrery_cluster::Session;
use orrery_diagnosis::assumed_probes;
use orrery_i18n::blocks as texts;
use orrery_i18n::in_both;
use orrery_protocol::host::Change;
use orrery_sim::{Duration, Time};
use orrery_terminal::{Hint, Run, Terminal};
use orrery_tutorial::runner::Offer;
use orrery_view::Bilingual;
use orrery_view::tutorial::{BlockState, BlockView, TutorialChange};

use super::Tutorial;
use crate::activity;
use crate::console::hints::korean_hint;
use crate::context::Context;
use crate::inspector::InspectContext;
use crate::timebar::History;

/// The simulated time between updates while no block starts or ends.
const INTERVAL: Duration = Duration::from_millis(250);

/// What the page has of the blocks.
#[derive(Default)]
pub(super) struct Shown {
    views: Vec<BlockView>,
    /// The offer of each button, with its block.
    remedies: Vec<(usize, Offer)>,
    valid_until: Option<Time>,
}

impl Shown {
    pub(super) fn invalidate(&mut self) {
        self.valid_until = None;
    }

    pub(super) fn remedy(&self, block: usize, choice: usize) -> Option<Offer> {
        self.remedies.iter().filter(|it| it.0 == block).nth(choice).map(|it| it.1.clone())
    }
}

/// A hint without a button that the terminal has printed.
struct PrintedHint {
    shell: u8,
    command: u64,
    text: Bilingual,
}

impl PrintedHint {
    fn is_of(&self, run: &Run) -> bool {
        run.start.is_some_and(|it| it.shell == self.shell && it.command == self.command)
    }
}

fn printed_hints(terminal: &Terminal) -> Vec<PrintedHint> {
    let mut all = Vec::new();
    for shell in terminal.shells() {
        for (at, line) in shell.screen().lines() {
            if let Some(hint) = shell.hint_at(at).filter(|it| !matches!(it, Hint::Detour(_))) {
                let text = [line.text.as_str().to_owned(), korean_hint(hint)];
                all.push(PrintedHint { shell: shell.number(), command: line.command, text });
            }
        }
    }
    all
}

/// Returns the index and the first line of a command that names a client of the cluster.
fn traceable(run: &Run, session: &Session) -> Option<(u32, String)> {
    let line = run.line.lines().next()?;
    let mut words = line.split([' ', '|', '(', ';', '&']);
    words.find(|word| matches!(*word, "kubectl" | "k" | "helm" | "etcdctl"))?;
    let number = activity::command(session.timeline().get(run.entered)?, session)?;
    Some((number, line.to_owned()))
}

impl Tutorial {
    pub(crate) fn emit(&mut self, cx: Context<'_>, history: &History, out: &mut Vec<Change>) {
        let session = cx.session;
        let cluster = session.cluster();
        let is_valid = self.shown.valid_until.is_some_and(|until| cluster.now() < until);
        if session.is_seeking() || is_valid && !cx.is_full_update() {
            return;
        }
        self.emit_lab(session, out);
        let mut views = self.runner.views(session);
        // The playground opens a tutorial's session without its page.
        if views.is_empty() {
            return;
        }
        self.pods.update(InspectContext { session, pictures: cx.pictures, history });
        if self.wants_other_setup() {
            views[0].notes.push(in_both(texts::OTHER_SETUP));
        }
        let printed = printed_hints(cluster.terminal());
        let mut remedies = Vec::new();
        for view in views.iter_mut().filter(|view| view.time.is_some()) {
            let runs = self.runner.runs_of(view.block, session);
            view.pods = self.pods.made_by(&runs, session);
            view.commands = runs.iter().filter_map(|run| traceable(run, session)).collect();
            if view.state == BlockState::Asking {
                continue;
            }
            if !view.pods.is_empty() {
                let images = assumed_probes::images(cluster, &|pod| {
                    view.pods.iter().any(|it| it == pod.name())
                });
                view.notes.extend(images.iter().map(|it| in_both(texts::assumed_probes(it))));
            }
            let own = printed.iter().filter(|hint| runs.iter().any(|run| hint.is_of(run)));
            view.notes.extend(own.map(|hint| hint.text.clone()));
            for offer in self.runner.offers(view.block, session) {
                if !view.notes.contains(&offer.text) {
                    view.notes.push(offer.text.clone());
                    view.choices.extend(offer.label.clone());
                    remedies.extend(offer.label.is_some().then_some((view.block, offer)));
                }
            }
        }
        for (at, view) in views.iter().enumerate() {
            if self.shown.views.get(at) != Some(view) {
                out.push(Change::Tutorial(TutorialChange::Block(view.clone().into())));
            }
        }
        self.shown = Shown { views, remedies, valid_until: Some(cluster.now() + INTERVAL) };
    }
}
