//! Turns the commands with which a teacher checked their work into goals.
//!
//! Such a command left no object behind, gives the same result again after the solution, and gave
//! another before it.

use super::{Comparison, all, word};
use crate::task::Probe;
use crate::task::outcomes::{DraftGoal, key};
use crate::task::sentences::is_quotable;
use orrery_api::Resource;
use orrery_bundle::picture::find_words;
use orrery_cli_runtime::results::{Effect, Write};
use orrery_cluster::Session;
use orrery_terminal::{Run, RunState};

/// Maximum number of commands that are tried, from the last one back.
const TRIED_MAX: usize = 8;
/// What `kubectl auth can-i` prints when it exits with 1.
const REFUSAL: &str = "no";

impl Comparison<'_> {
    /// Returns the goals from the commands of `session`, from its `first` on.
    pub(in crate::task) fn own_checks(self, session: &Session, first: usize) -> Vec<DraftGoal> {
        let generated = self.generated_words();
        let is_portable = |text: &str| generated.iter().all(|it| find_words(text, it).is_none());
        let runs = session.done()[first..].iter().filter_map(|it| session.run_of(&it.command));
        let mut runs: Vec<&Run> = runs.filter(|it| is_check(it) && is_portable(&it.line)).collect();
        runs.drain(..runs.len().saturating_sub(TRIED_MAX));
        let mut goals: Vec<DraftGoal> = Vec::new();
        for goal in runs.into_iter().filter_map(|run| self.goal_of(run, &is_portable)) {
            if goals.iter().all(|it| it.condition != goal.condition) {
                goals.push(goal);
            }
        }
        goals
    }

    fn goal_of(self, run: &Run, is_portable: &dyn Fn(&str) -> bool) -> Option<DraftGoal> {
        let line = run.line.trim();
        let (succeeds, output) = Probe::start(self.solved, line).finish();
        if succeeds != (run.state == RunState::Exited(0)) {
            return None;
        }
        let output = output.trim();
        let mut before = Probe::start(self.start, line);
        let (succeeded, old_output) = before.finish();
        let is_answer = (succeeds || output == REFUSAL)
            && !output.is_empty()
            && is_quotable(output)
            && is_portable(output);
        // A refusal that the solution must keep is worth a goal too.
        let is_news = output != old_output.trim() || !succeeds;
        let prints = || {
            let test = format!("test \"$({line})\" = {}", word(output));
            let name =
                [format!("`{line}` prints `{output}`."), format!("`{line}`: `{output}` 출력")];
            // An age or a time would change.
            self.tried(format!("sleep 2; {test}"), name.clone())
                .and_then(|_| self.tried(test, name))
        };
        // Another goal says that the object exists.
        let only_looks =
            before.found_no_object() && run.results.reads().iter().all(|it| it.is_shown());
        if only_looks {
            return None;
        }
        let exits = || {
            let (negation, en, ko) =
                if succeeds { ("", "succeeds", "성공") } else { ("! ", "fails", "실패") };
            let name = [format!("`{line}` {en}."), format!("`{line}`: {ko}")];
            self.tried(format!("{negation}{{ {line}; }} >/dev/null 2>&1"), name)
        };
        (is_answer && is_news)
            .then(prints)
            .flatten()
            .or_else(|| (succeeds != succeeded).then(exits)?)
    }

    /// Returns the names and addresses that would be others in a learner's cluster.
    fn generated_words(self) -> Vec<String> {
        let mut words: Vec<String> = Vec::new();
        for pod in all(self.solved, Resource::PODS) {
            let is_generated = !pod.at("metadata").at("generateName").text().is_empty()
                && pod
                    .at("metadata")
                    .at("labels")
                    .at("apps.kubernetes.io/pod-index")
                    .text()
                    .is_empty();
            words.extend(is_generated.then(|| key(&pod).1.to_owned()));
            // A pod on the host's network has the address of its node.
            let is_on_host = pod.at("spec").at("hostNetwork").as_bool() == Some(true);
            words.extend((!is_on_host).then(|| pod.at("status").at("podIP").text().to_owned()));
        }
        for service in all(self.solved, Resource::SERVICES) {
            words.push(service.at("spec").at("clusterIP").text().to_owned());
        }
        words.retain(|it| !it.is_empty());
        words
    }
}

/// Returns whether a line has ended by itself, and has written nothing but a pod for `--rm`.
fn is_check(run: &Run) -> bool {
    let is_temporary = |it: &Write| it.command == "run" && it.effect == Effect::Deleted;
    matches!(run.state, RunState::Exited(_))
        && run.results.writes().iter().all(is_temporary)
        && !run.line.contains(['\n', '`'])
}
