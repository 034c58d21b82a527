//! Finds the `orrery.sim/` annotations and the image profiles that a learner has added. A real
//! cluster ignores them, so they must not solve a task.

use std::collections::BTreeSet;

use crate::{Action, Script, user_file};
use orrery_api::{Object, Resource, Str};
use orrery_cluster::{Cluster, Command};
use orrery_sim::Fingerprint;

const PREFIX: &str = "orrery.sim/";
/// Maximum number of characters of a value that are compared.
const COMPARED_MAX: usize = 200;

/// What follows each `orrery.sim/` in a lesson's files, commands and `also` lines, and in the
/// annotations with which its task began.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct KnownAnnotations(Vec<String>);

/// Iterates over the `orrery.sim/` annotations of pods and Services.
fn all(cluster: &Cluster) -> impl Iterator<Item = (&Str, &Str)> {
    let collections = [Resource::PODS, Resource::SERVICES].map(|it| cluster.collection(it));
    let objects = collections.into_iter().flatten().flat_map(|objects| objects.iter());
    let annotations = objects.flat_map(|object: &Object| object.meta().annotations.iter());
    // The manifest of ingress-nginx brings one along that changes no response.
    annotations
        .filter(|(key, _)| key.strip_prefix(PREFIX).is_some_and(|it| it != "yield-node-ports"))
}

/// Returns a value that stands for an image profile, so that it is known as an annotation is.
fn digest(profile: &str) -> String {
    format!("{:x}", Fingerprint::of_str(profile.trim()))
}

fn as_annotation(profile: &str) -> String {
    format!("{PREFIX}profile={}", digest(profile))
}

/// Returns each distinct `orrery.sim/` annotation of pods and Services, and each image profile, as
/// `KEY=VALUE`.
pub fn simulation_annotations(cluster: &Cluster) -> Vec<String> {
    let distinct: BTreeSet<(&Str, &Str)> = all(cluster).collect();
    let profiles = cluster.profiles().files().map(|(_, text)| as_annotation(text));
    distinct.into_iter().map(|(key, value)| format!("{key}={value}")).chain(profiles).collect()
}

impl KnownAnnotations {
    pub(super) fn of(script: &Script) -> Self {
        let steps = script.steps.iter().filter_map(|step| match &step.action {
            Action::Do(Command::Write { text, .. }) => Some(text),
            Action::Tell if !crate::Control::is_in(step) => None,
            _ => Some(&step.source),
        });
        let attempts = script.beats.iter().flat_map(|step| &step.task).flat_map(|it| &it.attempts);
        let mut known = Self::default();
        steps
            .chain(attempts.filter(|it| it.solves).map(|it| &it.source))
            .for_each(|it| known.add(it));
        for step in &script.steps {
            if let Action::Do(Command::Write { text, .. } | Command::Profile { text, .. }) =
                &step.action
                && let Some(parts) = user_file::split(text)
            {
                known.add(&as_annotation(&parts.profile));
            }
        }
        known
    }

    /// Adds the annotations that a text names.
    pub(super) fn add(&mut self, text: &str) {
        let rests = text.split(PREFIX).skip(1);
        self.0.extend(rests.map(|rest| essence(rest.chars().take(2 * COMPARED_MAX))));
    }

    /// Returns the keys of the other annotations, and the names of the other profiles.
    pub(super) fn others<'c>(&self, cluster: &'c Cluster) -> Vec<&'c str> {
        let others = all(cluster).filter(|(key, value)| !self.has(&key[PREFIX.len()..], value));
        let files = cluster.profiles().files();
        let profiles = files.filter(|(_, text)| !self.has("profile", &digest(text)));
        others.map(|(key, _)| key.as_str()).chain(profiles.map(|(name, _)| name)).collect()
    }

    fn has(&self, name: &str, value: &str) -> bool {
        let name = essence(name.chars());
        let value = essence(value.lines().next().unwrap_or_default().chars().take(COMPARED_MAX));
        let mut rests = self.0.iter().filter_map(|known| known.strip_prefix(&name));
        rests.any(|rest| match rest.split(' ').next().unwrap_or_default() {
            _ if rest.starts_with(&value) => true,
            // A CEL expression chooses among the values that it names.
            "object" => rest.contains(&format!(" {value}")),
            // A value that a command or a control computes may be any.
            word => word.starts_with('$') || word == "value",
        })
    }
}

/// Returns a text's words, each followed by a space, whether it is YAML, JSON or a command line.
fn essence(text: impl Iterator<Item = char>) -> String {
    let text: String = text.collect();
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '$');
    words.filter(|word| !word.is_empty()).flat_map(|word| [word, " "]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_profiles_of_the_lesson_are_allowed() {
        let own =
            "apiVersion: orrery.sim/v1\nkind: ImageProfile\nimages: [{image: a, status: 500}]\n";
        let script = Script::parse(&format!("profile a <<EOF\n{own}EOF\n")).0;
        let known = KnownAnnotations::of(&script);
        let mut cluster = Cluster::new(script.config, &mut ());
        for (name, text) in [("a", own.to_owned()), ("b", own.replace("500", "200"))] {
            cluster.execute(&Command::Profile { name: name.into(), text }.into(), &mut ());
        }
        assert_eq!(known.others(&cluster), ["b"]);
    }

    #[test]
    fn a_lesson_knows_the_annotations_of_all_but_its_wrong_attempts() {
        let text = "file a <<EOF\n  orrery.sim/ports: \"80\"\n  port: 8080\n  orrery.sim/log: |\n    a b\n    c\nEOF\n\
                    task\n$ echo orrery.sim/startup=$TIME\ngoal pod/default\n\
                    also $ echo '{\"orrery.sim/status\":\"503\"}'\nwrong $ echo orrery.sim/exit-code=1\n";
        let known = KnownAnnotations::of(&Script::parse(text).0);
        for (name, value) in
            [("ports", "80"), ("log", "a b\nc"), ("startup", "9s"), ("status", "503")]
        {
            assert!(known.has(name, value), "{name}");
        }
        for (name, value) in
            [("ports", "8080"), ("ports", "80,8080"), ("status", "50"), ("exit-code", "1")]
        {
            assert!(!known.has(name, value), "{name}={value}");
        }
    }
}
