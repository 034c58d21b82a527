//! Finds what the learner has deleted or turned off, although the task's solution does neither.

use orrery_cluster::{Cluster, Command, Session};
use orrery_i18n::{in_each, player as texts};
use orrery_scenario::Action;
use orrery_sim::HostId;
use orrery_view::Bilingual;

use super::Player;

/// Returns whether a command line has a word.
fn has_word(line: &str, word: &str) -> bool {
    line.split(|c: char| !c.is_alphanumeric() && c != '-').any(|it| it == word)
}

pub(super) fn stopped_hosts(cluster: &Cluster) -> Vec<HostId> {
    cluster.topology().hosts().filter(|host| !cluster.network().is_up(*host)).collect()
}

impl Player {
    /// Returns the sentence that names such an object or machine, and *Reset*.
    pub(super) fn find_loss(&self, session: &Session) -> Option<Bilingual> {
        let deleted =
            self.deleted_object(session).map(|(kind, name)| texts::was_deleted(kind, &name));
        let loss =
            deleted.or_else(|| Some(texts::was_turned_off(self.stopped_machine(session)?)))?;
        Some(in_each(|lang| loss.text(lang)))
    }

    fn solution_has(&self, word: &str) -> bool {
        self.actions_of(self.current).any(|action| match action {
            Action::Run { line, .. } => has_word(line, word),
            Action::Do(command) => has_word(&command.to_string(), word),
            _ => false,
        })
    }

    /// Finds an object that the task began with, and that no controller replaces.
    fn deleted_object(&self, session: &Session) -> Option<(&'static str, String)> {
        let start = self.record().start.moment.time;
        let runs = session.cluster().terminal().runs().newest_first();
        let own = runs.take_while(|run| run.start.is_none_or(|it| it.time >= start));
        let mut deleted = own.flat_map(|run| run.results.deleted());
        let deletes = self.solution_has("delete") || self.solution_has("--force");
        let lost = deleted.find(|write| {
            let is_lost = write.object.as_ref().map(|it| it.meta()).is_some_and(|meta| {
                let is_given = meta.creation_timestamp.is_some_and(|it| it.time() <= start);
                is_given && meta.controller().is_none()
            });
            let stored = session.cluster().collection(write.resource);
            let is_back =
                stored.and_then(|it| it.get(&write.key)).is_some_and(|it| !it.meta().is_deleting());
            let info = write.resource.info();
            let names = [info.singular, info.plural, "-f", "-k"].into_iter();
            let mut names = names.chain(info.short_names.iter().copied());
            is_lost && !is_back && !(deletes && names.any(|name| self.solution_has(name)))
        })?;
        let name = match lost.key.namespace() {
            "" | "default" => lost.key.name().to_owned(),
            namespace => format!("{namespace}/{}", lost.key.name()),
        };
        Some((lost.resource.info().kind, name))
    }

    fn stopped_machine<'a>(&self, session: &'a Session) -> Option<&'a str> {
        // A hidden fault may stop a machine too.
        let before = self.record().stopped_hosts.as_ref().filter(|_| !self.origin.is_challenge)?;
        let cluster = session.cluster();
        let issued = session.done().get(self.record().start.commands..)?;
        let was_named = |name: &str| {
            issued.iter().any(|it| match &*it.command {
                Command::Type { line } => has_word(line, name),
                Command::PowerOff { host } => host == name,
                _ => false,
            })
        };
        let stopped = stopped_hosts(cluster).into_iter().filter(|host| !before.contains(host));
        let mut names = stopped.map(|host| -> &str { cluster.topology().name(host) });
        names.find(|name| was_named(name) && !self.solution_has(name))
    }
}
