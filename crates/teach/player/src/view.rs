//! Builds what the page shows of the player.

use super::Player;
use super::check_texts::{check_view, goal_names};
use super::mistakes::quoted;
use orrery_cluster::{Command, Style};
use orrery_i18n::{in_each, player as texts};
use orrery_scenario::{
    ANSWER, Action, Check, CheckResult, Condition, ExerciseText, FOUND, LessonStep, Question,
    Reading,
};
use orrery_view::Bilingual;
use orrery_view::close_up::Diagram;
use orrery_view::flight::StepView;
use orrery_view::focus::{Focus, is_setting};
use orrery_view::player::{
    CheckView, ControlView, Phase, PlayerStep, PlayerView, Prediction, StepTexts,
};
use orrery_view::subject::Subject;

/// Maximum number of characters of a check's output that stands beside it, and below it.
const OUTPUT_BESIDE_MAX: usize = 12;
const OUTPUT_BELOW_MAX: usize = 160;

impl Player {
    /// Returns the view if it has changed since the last call.
    pub fn take_view(&mut self) -> Option<PlayerView> {
        std::mem::take(&mut self.is_changed).then(|| self.view())
    }

    /// Returns the objects that the step highlights on the map.
    pub fn highlights(&self, parse_subject: fn(&str) -> Option<Subject>) -> StepView {
        let objects =
            self.step().show.iter().filter(|show| show.contains('/') && !is_setting(show));
        StepView {
            changed: objects.filter_map(|it| parse_subject(it)).collect(),
            ..StepView::default()
        }
    }

    /// Returns the program whose job the learner does in this step.
    pub fn replaced_program(&self) -> Option<orrery_view::subject::Part> {
        let mut focus = Focus::default();
        focus.enter_step(&self.step().show);
        focus.replaced_program()
    }

    fn view(&self) -> PlayerView {
        let steps = &self.script.beats;
        let headings = steps[..self.records.len()].iter();
        let tasks = steps.iter().enumerate().filter(|(_, step)| step.is_graded());
        let outcomes = tasks.map(|(at, _)| self.records.get(at)?.outcome);
        let has_reached_end = !self.is_narrated && self.records.len() == steps.len();
        let is_over = has_reached_end && self.phase() == Phase::Done;
        let choices = self.is_narrated.then(|| crate::choices::view(&self.focuses(), self.current));
        let (path, choices) = choices.flatten().unzip();
        PlayerView {
            path: path.unwrap_or_default(),
            choices,
            id: self.origin.id.clone(),
            title: self.script.titles.clone(),
            headings: headings.map(|it| it.words.each_ref().map(|it| it.heading.clone())).collect(),
            total: steps.len(),
            current: self.current,
            step: self.step_view(),
            hides_causes: self.hides_causes(),
            control: self.control_view(),
            sheets: self.sheets.clone(),
            is_narrated: self.is_narrated,
            is_graded: !self.is_drill() && steps.iter().any(LessonStep::is_graded),
            is_exam: self.is_exam,
            learner: self.learner.clone(),
            // A lesson without a task is solved by finishing it.
            outcome: outcomes
                .min()
                .unwrap_or(is_over.then_some(orrery_view::player::Outcome::Solved)),
        }
    }

    fn control_view(&self) -> Option<ControlView> {
        let is_free = matches!(self.phase(), Phase::Working | Phase::Done);
        let control = self.controls[self.current].as_ref().filter(|_| is_free)?;
        let stops = control.values.iter().map(|value| (value.clone(), control.command(value)));
        let name = control.name.clone();
        let value = self.control_value.clone();
        Some(ControlView { name, stops: stops.collect(), value })
    }

    /// Returns the result of the check for added annotations, if that has failed.
    fn added_annotation(&self) -> Option<&CheckResult> {
        let last = self.results.get(self.step().task.as_ref()?.checks.len())?;
        last.as_ref().filter(|result| !result.holds)
    }

    /// Returns what a check found, and why that fails; `None` until it has been evaluated.
    fn explained_check(&self, at: usize, check: &Check) -> Option<CheckView> {
        let result = self.results.get(at)?.as_ref()?;
        // A command takes a while, and its last result is of before the learner's last change.
        let is_open = self.known.iter().all(|it| it.check != at);
        if self.is_outdated && is_open && matches!(check.condition, Condition::Command(_)) {
            return None;
        }
        let mut view = check_view(check, result);
        if result.holds {
            return Some(view);
        }
        let broken = self.known.iter().find(|it| it.check == at && !it.result.holds);
        view.is_broken = broken.is_some();
        let start = self.record().start.moment.time;
        let note = broken.map(|it| texts::broke_after(it.time.since(start).as_secs().max(1)));
        let note = note.map(|it| in_each(|lang| it.text(lang)));
        let is_first = self.results[..at].iter().flatten().all(|it| it.holds);
        // A later goal often fails only because an earlier one does.
        let is_explained =
            self.has_tried && !self.is_outdated && (is_first || check.is_kept || view.is_broken);
        let sentence = is_explained.then(|| self.sentence(at, result, &view, is_first)).flatten();
        // The sentence on a loss names Reset already.
        let note = note.filter(|_| sentence.is_none() || sentence != self.loss);
        let parts: Vec<Bilingual> = sentence.into_iter().chain(note).collect();
        view.reason = in_each(|lang| {
            parts.iter().map(|it| it[lang].as_str()).collect::<Vec<&str>>().join(" ")
        });
        // A command's own words mean little beside the goal.
        if long_output(result).is_some() && view.value[0] != texts::NOT_FOUND[0] {
            view.value = texts::NO.map(str::to_owned);
        }
        Some(view)
    }

    /// Returns the most telling sentence on why a check fails. Only the first such check is told
    /// what has gone wrong in the attempt as a whole.
    fn sentence(
        &self,
        at: usize,
        result: &CheckResult,
        view: &CheckView,
        is_first: bool,
    ) -> Option<Bilingual> {
        let written = |pick: &dyn Fn(&ExerciseText) -> Option<&String>| {
            let filled = |language: usize| {
                let sentence = pick(&self.step().words[language].exercise)?;
                with_found(sentence, result, &view.value[language])
            };
            Some([filled(0)?, filled(1)?])
        };
        let seen = self.mistakes.foreseen.get(at).copied().flatten();
        let foreseen = written(&|it| Some(&it.mistakes.get(seen?)?.sentence));
        let general = || written(&|it| it.failures.get(&at));
        let printed = || {
            let message = texts::check_printed(&quoted(long_output(result)?, OUTPUT_BELOW_MAX));
            Some(in_each(|lang| message.text(lang)))
        };
        if !is_first {
            return foreseen.or_else(general).or_else(printed);
        }
        foreseen
            .or_else(|| self.loss.clone())
            .or_else(|| self.mistakes.found.clone())
            .or_else(general)
            .or_else(printed)
            .or_else(|| self.mistakes.last_change.clone())
            .or_else(|| self.has_strayed.then(|| texts::OTHER_COMMAND.map(str::to_owned)))
    }

    pub(super) fn step_view(&self) -> PlayerStep {
        let step = self.step();
        let record = self.record();
        let phase = self.phase();
        let prediction = step.question.as_ref().filter(|_| phase == Phase::Done).map(|question| {
            let guess = record.guess.clone().unwrap_or_default();
            let answer = record.answer.clone().unwrap_or_default();
            Prediction { is_right: question.accepts(&guess, &answer), guess, answer }
        });
        let checks = step.task.iter().flat_map(|task| &task.checks).enumerate();
        let checks = checks.map(|(at, check)| self.explained_check(at, check));
        let added = self.added_annotation().map(|it| Some(check_view(&self.annotation_check, it)));
        let checks = checks.chain(added);
        // A view stays until a later step shows another.
        let earlier = self.script.beats[..self.current].iter().flat_map(|step| &step.show);
        let shows = earlier.filter(|show| !show.starts_with("files")).chain(&step.show);
        let shows =
            shows.filter(|show| !is_setting(show)).filter_map(|show| show.split(' ').next());
        let first_view = (self.script.config.style == Style::Etcd).then_some("raft");
        let shows = first_view.into_iter().chain(shows.filter(|show| !show.contains('/')));
        let mut focus = Focus::default();
        self.script.beats[..=self.current].iter().for_each(|it| focus.enter_step(&it.show));
        let cites_output = !focus.output.is_empty();
        if phase == Phase::Predicting {
            // A highlight would point at the answer.
            focus.clear_highlights();
            // A diagram would show it, or still be about the step before.
            if Diagram::named(&focus.zoom).is_some() {
                focus.zoom = Default::default();
            }
        }
        PlayerStep {
            phase,
            texts: [0, 1].map(|language| self.texts(language)),
            shows: shows.map(Into::into).collect(),
            has_commands: self.has_commands(),
            cites_output,
            focus,
            prediction,
            checks: checks.collect(),
            hints_left: step.words[0].exercise.hints.len().saturating_sub(record.hints.len()),
            is_action: self.is_action(),
            files: self.shown_files(),
            line_to_edit: record.line_to_edit,
            outcome: record.outcome,
            error: record.error.clone(),
        }
    }

    /// Returns whether the step, or the one that its question follows, uses the terminal.
    fn has_commands(&self) -> bool {
        let first = self.current.saturating_sub((self.phase() == Phase::Predicting).into());
        self.actions_of(first)
            .any(|it| matches!(it, Action::Run { .. } | Action::Do(Command::Type { .. })))
            || self.record().follows_command
            || self.step().show.iter().any(|it| it == "terminal")
    }

    fn texts(&self, language: usize) -> StepTexts {
        let step = self.step();
        let record = self.record();
        let text = &step.words[language].text;
        let exercise = &step.words[language].exercise;
        let once_done = |text: &str| match self.phase() {
            Phase::Done => text.replace(ANSWER, record.answer.as_deref().unwrap_or_default()),
            _ => String::new(),
        };
        StepTexts {
            text: text.clone(),
            question: exercise.question.clone(),
            choices: exercise.choices.clone(),
            headlines: headlines(step.question.as_ref(), &exercise.choices, language),
            goals: goal_names(step, language, self.added_annotation().is_some()),
            hints: record.hints.iter().filter_map(|at| exercise.hints.get(*at)).cloned().collect(),
            why: once_done(&(exercise.why.clone() + &self.fault[language])),
            recap: once_done(&exercise.recap),
        }
    }
}

/// Returns the output of a check's command, if it has no room beside the goal.
fn long_output(result: &CheckResult) -> Option<&str> {
    let Reading::Output(line) = &result.reading else { return None };
    Some(line.as_str()).filter(|it| it.chars().count() > OUTPUT_BESIDE_MAX && !result.is_brief)
}

/// Returns each choice's headline: its value, unless the question's command made the values up.
fn headlines(
    question: Option<&Question>,
    choices: &[(String, String)],
    language: usize,
) -> Vec<String> {
    let is_made_up = |value: &str| {
        let Some(Question::Output(line)) = question else { return false };
        let mut words = line.split(|c: char| !c.is_alphanumeric() && c != '-');
        value.chars().all(|c| c.is_ascii_lowercase() || c == '-') && words.any(|it| it == value)
    };
    let has_keys = choices.iter().any(|(value, _)| is_made_up(value));
    let headline = |(value, label): &(String, String)| match value.as_str() {
        "yes" if has_keys => texts::ANSWER_YES[language].to_owned(),
        "no" if has_keys => texts::ANSWER_NO[language].to_owned(),
        _ if has_keys && !label.is_empty() => String::new(),
        _ => value.clone(),
    };
    choices.iter().map(headline).collect()
}

/// Puts what a check found into its `### Fails` sentence; `None` if it found no such value.
fn with_found(sentence: &str, result: &CheckResult, shown: &str) -> Option<String> {
    let found = match &result.reading {
        _ if !sentence.contains(FOUND) => return Some(sentence.to_owned()),
        Reading::Missing | Reading::Unavailable => return None,
        Reading::Output(line) if line.is_empty() || line.contains("(NotFound)") => return None,
        Reading::Count(found, _) => found.to_string(),
        Reading::Value(value) if value.is_empty() => shown.to_owned(),
        Reading::Value(text) | Reading::Output(text) => text.replace('`', "'"),
    };
    // As code, the value is never read as Markdown.
    let fill = |(at, part): (usize, &str)| match at % 2 {
        0 => part.replace(FOUND, &format!("`{found}`")),
        _ => part.replace(FOUND, &found),
    };
    Some(sentence.split('`').enumerate().map(fill).collect::<Vec<_>>().join("`"))
}
