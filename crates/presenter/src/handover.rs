//! Leaves a large cluster to an engine in a worker (`orrery_protocol::worker`).

use orrery_protocol::host::Change;
use orrery_protocol::worker::Handover;
use orrery_ui_model::intent::Intent;
use orrery_view::picture::PictureChange;

use super::presenter::Presenter;

impl Presenter {
    /// Returns whether loading waits for a worker, and the first time also what that must open.
    pub(super) fn handover(&mut self) -> Handover {
        let loader = self.loader.as_mut().filter(|it| self.uses_worker && it.suits_worker());
        let Some(loader) = loader else { return Handover::None };
        let Some(open) = loader.intent.take() else { return Handover::Waiting };
        let intents = vec![Intent::SetSpeed(self.speed), Intent::SetGrain(self.step_size), open];
        Handover::Start { seed: self.session.cluster().config().seed, intents }
    }

    /// Returns the changes that remove this engine's cluster from the page, and the intents that
    /// give another engine its view settings.
    pub(super) fn stop(mut self) -> (Vec<Change>, Vec<Intent>) {
        let picture = self.pictures.current();
        // Queued removals are no longer in the picture.
        let mut removals = self.throttle.take_all();
        removals.extend(picture.pods.keys().cloned().map(PictureChange::PodGone));
        removals.extend(picture.objects.keys().cloned().map(PictureChange::ObjectGone));
        removals.extend(picture.workers.keys().cloned().map(PictureChange::WorkerGone));
        removals.extend(picture.masters.keys().cloned().map(PictureChange::MasterGone));
        removals.push(PictureChange::Balancer(Default::default()));
        removals.push(PictureChange::Cuts(Vec::new()));
        let mut changes: Vec<Change> = self.derived.removals().collect();
        changes.extend([Change::Download(None), Change::Overview(None)]);
        changes.extend(self.pod_details.reset());
        changes.extend([Change::Traffic(Default::default()), Change::Rollouts(Default::default())]);
        changes.push(Change::Requests(Default::default()));
        changes.extend(removals.into_iter().map(Change::Picture));
        changes.extend(self.console.removals().into_iter().map(Change::Console));
        changes.extend(self.presses.abandon());
        let mut settings = vec![
            Intent::Stream(self.activity.query),
            Intent::Network(self.network.open),
            Intent::App(self.app.query),
            Intent::Rules(self.network.rules_of),
            Intent::Service(self.network.chosen),
            Intent::Fold(self.sandbox.skips_heartbeats),
            Intent::ShowRepeats(self.sandbox.shows_repeats),
            Intent::PlayBySteps(self.sandbox.plays_by_steps),
            Intent::Overview(self.large_map.query),
        ];
        settings.extend(self.sandbox.open.then_some(Intent::Bench(true)));
        settings.extend(self.edited.map(|it| Intent::Check { file: it.name, text: it.text }));
        settings.extend(self.pod_details.is_wanted.then_some(Intent::PodDetails(true)));
        settings.extend(self.pod_details.wants_env.then_some(Intent::PodEnv(true)));
        (changes, settings)
    }
}
