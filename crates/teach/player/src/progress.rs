//! Saves the player's state as the `progress` lines of a session, and restores it.
//!
//! ```text
//! progress lesson current=1 id=silent-node
//! progress step start=0/20000000/12620/3 end=0/25000000/14000/4 guess=True answer=True over=
//! progress hand-in name=Kim
//! ```
//!
//! A position is a branch, the microseconds since power-on, an event count and a command count.
//! Values are percent-encoded. Unknown keys are ignored. A `decided` value has fields of its own.
//! `solved` may have the position at which the task was solved.

use super::{Decision, Origin, Player, Position, Record};
use orrery_cluster::{Moment, Session, Time};
use orrery_scenario::{
    CheckResult, FinalResult, LessonStep, Reading, Script, Workspace, escape_token, unescape,
};
use orrery_sim::Duration;
use orrery_view::grading::clean_name;
use orrery_view::player::Outcome;

/// The name of the line that makes a session a hand-in.
const HAND_IN: &str = "hand-in";

/// The `KEY=VALUE` fields of a line.
struct Fields<'a>(&'a str);

impl Fields<'_> {
    fn all(&self, key: &str) -> Vec<String> {
        let fields = self.0.split(' ').filter_map(|field| field.split_once('='));
        fields.filter(|(name, _)| *name == key).map(|(_, value)| unescape(value)).collect()
    }

    fn get(&self, key: &str) -> Option<String> {
        self.all(key).pop()
    }

    fn number(&self, key: &str) -> Option<usize> {
        self.get(key)?.parse().ok()
    }

    /// Reads which of `total` hints were shown. Without `hint` fields, they are the first ones.
    fn hints(&self, total: usize) -> Option<Vec<usize>> {
        let named = self.all("hint");
        let hint = |at: usize| named.get(at).and_then(|it| it.parse().ok()).unwrap_or(at);
        Some((0..total.min(self.number("hints")?)).map(hint).collect())
    }

    /// Reads a position, if the session has it.
    fn position(&self, key: &str, session: &Session) -> Option<Position> {
        let text = self.get(key)?;
        let numbers: Option<Vec<u64>> = text.split('/').map(|it| it.parse().ok()).collect();
        let [branch, micros, position, commands] = numbers?[..] else { return None };
        let start = session.cluster().config().start;
        let branch = usize::try_from(branch).ok()?;
        let head = session.branches().get(branch)?.head();
        let time = start + Duration::from_micros(micros).min(head.time.since(start));
        Some(Position { branch, moment: Moment { position, time }, commands: commands as usize })
    }
}

impl Position {
    fn format(self, start: Time) -> String {
        let Self { branch, moment: Moment { position, time }, commands } = self;
        format!("{branch}/{}/{position}/{commands}", time.since(start).as_micros())
    }
}

impl Decision {
    fn format(&self, start: Time) -> String {
        let FinalResult { check, result, .. } = &self.found;
        let value = match &result.reading {
            Reading::Count(found, _) => Some(found.to_string()),
            Reading::Value(text) | Reading::Output(text) => Some(text.clone()),
            Reading::Missing | Reading::Unavailable => None,
        };
        let fields = [
            ("index", Some(check.to_string())),
            ("at", Some(self.at.format(start))),
            ("holds", result.holds.then(String::new)),
            ("value", value),
        ];
        line("check", fields)
    }

    fn parse(text: &str, session: &Session) -> Option<Self> {
        let fields = Fields(text);
        let at = fields.position("at", session)?;
        let holds = fields.get("holds").is_some();
        let reading = fields.get("value").map_or(Reading::Missing, Reading::Output);
        let result = CheckResult { holds, reading, is_brief: false };
        let found = FinalResult { check: fields.number("index")?, result, time: at.moment.time };
        Some(Self { at, found })
    }
}

/// Formats a line from its name and the fields that have a value.
fn line(name: &str, fields: impl IntoIterator<Item = (&'static str, Option<String>)>) -> String {
    let field =
        |(key, value): (&str, Option<String>)| Some(format!(" {key}={}", escape_token(&value?)));
    fields.into_iter().filter_map(field).fold(name.to_owned(), |line, field| line + &field)
}

/// Returns the `progress` line that names the learner of a hand-in. The last such line counts.
pub fn learner_line(name: &str) -> String {
    line(HAND_IN, [("name", Some(clean_name(name)))])
}

/// Returns the name of the learner, which is empty unless the session is a hand-in.
pub fn learner_of(workspace: &Workspace) -> String {
    let line = workspace.progress.iter().rfind(|it| it.starts_with(HAND_IN));
    clean_name(&line.and_then(|line| Fields(line).get("name")).unwrap_or_default())
}

impl Player {
    /// Writes the lesson and the progress in it into a workspace that is being saved.
    pub fn write(&self, session: &Session, workspace: &mut Workspace) {
        if self.is_narrated {
            workspace.titles.clone_from(&self.script.titles);
            return workspace.beats.clone_from(&self.script.beats);
        }
        let start = session.cluster().config().start;
        let flag = |on: bool| on.then(String::new);
        let Origin { id, is_challenge, source } = &self.origin;
        workspace.lesson.clone_from(source);
        let lesson = [
            ("current", Some(self.current.to_string())),
            ("id", Some(id.to_string())),
            ("challenge", flag(*is_challenge)),
            ("exam", flag(self.is_exam)),
        ];
        workspace.progress.push(line("lesson", lesson));
        for record in &self.records {
            let solved_at = record.solved_at.map(|at| at.format(start));
            let fields = [
                ("start", Some(record.start.format(start))),
                ("end", record.end.map(|end| end.format(start))),
                ("attempt", record.attempt.map(|branch| branch.to_string())),
                ("guess", record.guess.clone()),
                ("answer", record.answer.clone()),
                ("solved", solved_at.or(flag(record.outcome == Some(Outcome::Solved)))),
                ("shown", flag(record.outcome == Some(Outcome::Shown))),
                ("over", flag(record.is_over)),
                ("hints", Some(record.hints.len().to_string())),
            ];
            let kept = record.baseline.iter().map(|value| ("kept", Some(value.clone())));
            let hints = record.hints.iter().map(|at| ("hint", Some(at.to_string())));
            let decisions = record.decisions.iter().map(|it| ("decided", Some(it.format(start))));
            let fields = fields.into_iter().chain(kept).chain(hints).chain(decisions);
            workspace.progress.push(line("step", fields));
        }
        if !self.learner.is_empty() {
            workspace.progress.push(learner_line(&self.learner));
        }
    }

    /// Restores the player of a saved session; `None` if it has none, or that is damaged.
    pub fn restore(workspace: &Workspace, session: &Session) -> Option<Self> {
        let (lesson, rest) = workspace.progress.split_first()?;
        let steps: Vec<&String> = rest.iter().filter(|it| !it.starts_with(HAND_IN)).collect();
        let (script, errors) = Script::parse(&workspace.lesson);
        Self::setup_length(&script).filter(|_| errors.is_empty())?;
        let lesson = Fields(lesson);
        let record = |(line, step): (&String, &LessonStep)| {
            let fields = Fields(line);
            let decided = fields.all("decided");
            let outcomes = [("solved", Outcome::Solved), ("shown", Outcome::Shown)];
            Some(Record {
                end: fields.position("end", session),
                attempt: fields.number("attempt"),
                guess: fields.get("guess"),
                answer: fields.get("answer"),
                outcome: outcomes.into_iter().find_map(|(key, it)| fields.get(key).map(|_| it)),
                solved_at: fields.position("solved", session),
                is_over: fields.get("over").is_some(),
                hints: fields.hints(step.words[0].exercise.hints.len())?,
                decisions: decided.iter().filter_map(|it| Decision::parse(it, session)).collect(),
                baseline: fields.all("kept"),
                ..Record::new(fields.position("start", session)?)
            })
        };
        let steps = steps.into_iter().zip(&script.beats);
        let records: Vec<Record> = steps.map(record).collect::<Option<_>>()?;
        let current = lesson.number("current").filter(|current| *current < records.len())?;
        let origin = Origin {
            id: lesson.get("id")?.into(),
            is_challenge: lesson.get("challenge").is_some(),
            source: workspace.lesson.clone(),
        };
        let checks = script.beats[current].task.as_ref().map_or(0, |task| task.checks.len());
        Some(Self {
            records,
            current,
            results: vec![None; checks],
            is_exam: lesson.get("exam").is_some(),
            learner: learner_of(workspace),
            ..Self::new(origin, script)
        })
    }
}
