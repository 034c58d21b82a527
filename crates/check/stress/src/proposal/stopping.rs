//! The candidates that keep a deleted pod serving for as long as requests arrive.

use super::place::in_container;
use super::{Candidate, Edit, POD};
use crate::tested::TestedWorkload;
use orrery_api::Value;
use orrery_diagnosis::advice::{self, SLEEP_MIN};
use orrery_finding_texts::stress::advice::{self as texts, ProposalText};
use orrery_rules::references::has_text;

const DEFAULT_GRACE: i64 = 30;
const SLEEP_MAX: i64 = 86_400;

/// Returns the seconds that a hook sleeps; `None` if it does more, which is the user's to change.
fn slept(hook: &Value) -> Option<i64> {
    let command = hook.at("exec").at("command").items().iter();
    let words = command.flat_map(|it| it.text().split_whitespace());
    let words: Vec<&str> = words.filter_map(|it| it.rsplit('/').next()).collect();
    let seconds = match words[..] {
        _ if hook.is_empty() => Some(0),
        ["sleep", seconds] | ["sh" | "bash" | "ash", "-c", "sleep", seconds] => {
            seconds.trim_end_matches('s').parse().ok()
        }
        _ => hook.at("sleep").at("seconds").as_int(),
    };
    seconds.map(|it| it.clamp(0, SLEEP_MAX))
}

impl TestedWorkload {
    fn hook(&self, container: usize) -> &Value {
        self.field(&in_container(container, "lifecycle.preStop"))
    }

    /// Returns the other containers whose ports the server's settings name, or else all others.
    pub(crate) fn sidecars(&self) -> Vec<usize> {
        let containers = self.workload().containers();
        let (server, settings) = self.server();
        let names = |port: &Value| {
            let number = port.to_json();
            let has_number =
                |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|it| it == number);
            ["command", "args", "env"].iter().any(|field| has_text(settings.at(field), &has_number))
        };
        let others = (0..containers.len()).filter(|it| *it != server);
        let is_named = |index: &usize| {
            let mut ports = containers[*index].at("ports").items().iter();
            ports.any(|it| names(it.at("containerPort")))
        };
        let named: Vec<usize> = others.clone().filter(is_named).collect();
        if named.is_empty() { others.collect() } else { named }
    }

    /// Returns the sleep that the server needs, or its own if that is longer.
    fn server_sleep(&self) -> i64 {
        let times = self.longest_times();
        let own = slept(self.hook(self.server().0)).unwrap_or_default();
        advice::sleep_seconds(times.lag + times.request).max(own)
    }

    /// Returns the edits that replace a container's hook with the `sleep` action.
    fn sleep_edits(&self, container: usize, seconds: i64) -> Vec<Edit> {
        let field = |key: &str| in_container(container, &format!("lifecycle.preStop.{key}"));
        let action = advice::sleep_hook(seconds);
        let mut edits = vec![match self.field(&field("sleep")) {
            Value::Null => Edit::set(&field("sleep"), action.at("sleep").clone()),
            _ => Edit::set(&field("sleep.seconds"), seconds),
        }];
        edits.extend(self.removal(&field("exec")));
        edits
    }

    /// Returns the edits that make each of these containers sleep for at least `seconds`.
    fn longer_sleeps(&self, containers: &[usize], seconds: i64) -> Vec<Edit> {
        let is_short = |it: &&usize| slept(self.hook(**it)).is_some_and(|it| it < seconds);
        containers.iter().filter(is_short).flat_map(|it| self.sleep_edits(*it, seconds)).collect()
    }

    /// Completes a candidate with a grace period that outlasts its sleep.
    fn with_grace(
        &self,
        text: ProposalText,
        mut edits: Vec<Edit>,
        sleep: i64,
    ) -> Option<Candidate> {
        let field = format!("{POD}.terminationGracePeriodSeconds");
        let needed = sleep + SLEEP_MIN;
        let text = if edits.is_empty() { texts::longer_grace(needed) } else { text };
        if self.field(&field).as_int().unwrap_or(DEFAULT_GRACE) < needed {
            edits.push(Edit::set(&field, needed));
        }
        (!edits.is_empty()).then(|| Candidate::new(text, self.workload(), edits).automatic())
    }

    /// Keeps the server alive until the nodes have left it out and its requests have ended.
    pub(crate) fn stop_later(&self) -> Option<Candidate> {
        let sleep = self.server_sleep();
        let edits = self.longer_sleeps(&[self.server().0], sleep);
        self.with_grace(texts::add_sleep(sleep), edits, sleep)
    }

    /// Keeps the sidecars alive as well.
    pub(crate) fn stop_all_later(&self) -> Option<Candidate> {
        let sleep = self.server_sleep();
        let own = self.longer_sleeps(&[self.server().0], sleep);
        let longer = if own.is_empty() { sleep + SLEEP_MIN } else { sleep };
        let others =
            Some(self.longer_sleeps(&self.sidecars(), longer)).filter(|it| !it.is_empty())?;
        let text = if own.is_empty() { texts::sidecar_sleep } else { texts::add_sleep };
        self.with_grace(text(longer), [own, others].concat(), longer)
    }

    /// Replaces a command that only sleeps.
    pub(crate) fn sleep_natively(&self) -> Option<Candidate> {
        let server = self.server().0;
        slept(self.hook(server))?;
        let sleep = self.server_sleep();
        self.with_grace(texts::native_sleep(sleep), self.sleep_edits(server, sleep), sleep)
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_hook_that_does_nothing_but_sleep_is_replaced() {
        for (hook, expected) in [
            ("sleep: {seconds: 3}", Some(3)),
            ("exec: {command: [/bin/sleep, '4']}", Some(4)),
            ("exec: {command: [/bin/sh, -c, sleep 10s]}", Some(10)),
            ("exec: {command: [sh, -c, ./flush.sh && sleep 1]}", None),
            ("exec: {command: [/drain.sh, sleep, '1']}", None),
            ("httpGet: {port: 80}", None),
        ] {
            assert_eq!(super::slept(&crate::proposal::parse(hook)), expected, "{hook}");
        }
    }
}
