//! The script parser: one directive per line, heredocs between `<<EOF` and `EOF`, and expected
//! output after commands.
//!
//! Invariant: every line belongs to one step or to a step's expected output. A [`Reader`] parses
//! incrementally, so that the page stays responsive while it opens a long script.

mod heredocs;
pub(crate) mod lesson_directives;
mod task_directives;
mod terminal;

use std::sync::Arc;

use super::addons;
use super::directive;
use super::setup::{self, Setup};
use super::tokens::{Token, Tokens};
use super::{Action, LessonStep, Script, ScriptError, Step, Workspace, context, migration};
use crate::translation::{Translation, translate};
use heredocs::{download, file, profile, request, text};
use orrery_bundle::escape;
use orrery_cluster::{Command, Context, Topology};
use orrery_images::profile::Profiles;

/// Parses a script and returns it with its errors.
pub(crate) fn parse(text: &str) -> (Script, Vec<ScriptError>) {
    let mut reader = Reader::new(text);
    while reader.read(usize::MAX) {}
    reader.end()
}

/// An incremental script parser.
#[derive(Clone, Debug)]
pub struct Reader {
    text: Arc<str>,
    /// Bytes and lines consumed so far.
    at: usize,
    line: usize,
    setup: Setup,
    /// The hosts, computed on first use.
    topology: Option<Topology>,
    steps: Vec<Step>,
    workspace: Workspace,
    errors: Vec<ScriptError>,
    /// The machine on which commands run; `None` for the user's own.
    on: Option<String>,
    /// The machine on which the user types after the script; `None` for their own.
    terminal: Option<String>,
    logins: terminal::Logins,
    /// Whether an action that needs the running cluster has been parsed.
    acted: bool,
    /// The line of the last set-up directive, at which a fault of them all is reported.
    last_setup_line: usize,
    /// Number of branches so far.
    branches: usize,
    lesson_steps: Vec<LessonStep>,
    /// The lesson text, per language.
    translations: Vec<Translation>,
    contexts: Vec<(usize, Context)>,
    /// The image profiles of the `profile` directives so far.
    profiles: Profiles,
}

impl Reader {
    pub fn new(text: &str) -> Self {
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        let mut setup = Setup::new();
        migration::keep_old_behavior(text, &mut setup.config);
        Self {
            text: text.into(),
            at: 0,
            line: 0,
            setup,
            topology: None,
            steps: Vec::new(),
            workspace: Workspace::default(),
            errors: Vec::new(),
            on: None,
            terminal: None,
            logins: terminal::Logins::default(),
            acted: false,
            last_setup_line: 1,
            branches: 1,
            lesson_steps: Vec::new(),
            translations: Vec::new(),
            contexts: Vec::new(),
            profiles: Profiles::default(),
        }
    }

    /// Parses up to `steps_max` more steps. Returns whether there may be more.
    pub fn read(&mut self, steps_max: usize) -> bool {
        let text = self.text.clone();
        let mut lines = Lines { text: &text, at: self.at, line: self.line };
        for _ in 0..steps_max {
            let Some(line) = lines.next() else { return false };
            self.directive(line, &mut lines);
            (self.at, self.line) = (lines.at, lines.line);
        }
        true
    }

    /// Returns the number of steps and of errors so far.
    pub fn count(&self) -> (usize, usize) {
        (self.steps.len(), self.errors.len())
    }

    /// Finishes parsing and returns the script with its errors.
    pub fn end(mut self) -> (Script, Vec<ScriptError>) {
        self.conclude_lesson_step();
        if let Some(conflict) = self.setup.address_conflict() {
            let last = Token { line: self.last_setup_line, column: 1, text: "" };
            self.errors.push(last.error(conflict));
        }
        if let Some(host) = &self.terminal {
            self.steps.extend(terminal::closing_steps(host, &self.steps, &self.logins));
        }
        let title = self.text.lines().next().and_then(|line| line.strip_prefix('#'));
        let title = title.unwrap_or_default().trim().to_owned();
        let mut titles = [title.clone(), title.clone()];
        let Self {
            setup,
            mut steps,
            workspace,
            mut lesson_steps,
            translations,
            mut errors,
            contexts,
            text,
            ..
        } = self;
        if setup.is_drill {
            let first = steps.iter().position(|step| !step.action.is_preparation());
            let at = first.unwrap_or(steps.len());
            steps.splice(at..at, setup::drill_steps(&setup.config));
        }
        let mut goals = lesson_steps
            .iter()
            .filter(|lesson_step| lesson_step.at.is_none())
            .map(|lesson_step| &lesson_step.goals);
        for step in &mut steps {
            if let Action::Beat(step_goals) = &mut step.action {
                step_goals.extend(goals.next().into_iter().flatten().cloned());
            }
        }
        let topology = std::cell::LazyCell::new(|| Topology::new(&setup.config));
        let is_custom = |kind: &str| task_directives::declares_kind(&text, kind);
        let parse_goal =
            |tokens: &mut Tokens<'_>| crate::Goal::parse(tokens, &topology, &is_custom);
        errors.extend(translate(&translations, &mut titles, &mut lesson_steps, &parse_goal));
        let mut unnamed = lesson_steps.iter_mut().filter(|lesson_step| lesson_step.at.is_none());
        let mut lesson_step = None;
        for Step { source, action, .. } in &steps {
            match action {
                // A task must not be named after its solution.
                Action::Beat(_) => lesson_step = unnamed.next().filter(|it| it.task.is_none()),
                Action::Tell | Action::Conclude => {}
                _ => lesson_step.take().into_iter().for_each(|lesson_step| {
                    lesson_step.name_after(source.lines().next().unwrap_or_default());
                }),
            }
        }
        (
            Script {
                title,
                titles,
                config: setup.config,
                steps,
                beats: lesson_steps,
                desk: workspace,
                contexts,
            },
            errors,
        )
    }

    fn directive(&mut self, text: &str, lines: &mut Lines<'_>) {
        let line = lines.line;
        let mut tokens = Tokens::of(line, text);
        let name = tokens.next();
        if let Some(error) =
            name.as_ref().and_then(|name| Some(name.error(&stray_character(text)?)))
        {
            return self.errors.push(error);
        }
        let Some(name) = name.filter(|name| !name.text.starts_with('#')) else {
            return self.push(line, text, Action::Tell);
        };
        if let Some(command) = text.strip_prefix("$ ") {
            return self.command(line, text, command, lines);
        }
        if let Some(narration) = text.strip_prefix('>') {
            match self.lesson_steps.last_mut() {
                Some(lesson_step) => lesson_step.push_line(narration.trim()),
                None => self.errors.push(name.error("text must follow a beat HEADING")),
            }
            return self.push(line, text, Action::Tell);
        }
        if name.text.starts_with(['|', '~']) {
            return self.errors.push(name.error("an output must follow its command"));
        }
        if name.text == "output" {
            self.errors.extend(tokens.end().err());
            return self.push(line, text, Action::Output { expected: expected_output(lines).0 });
        }
        if name.text == "addon" {
            return match self.addon(&mut tokens) {
                Ok(()) => self.push(line, text, Action::Tell),
                Err(error) => self.errors.push(error),
            };
        }
        if let Some((what @ ("start" | "stop"), "cloud-controller-manager")) =
            text.trim().split_once(' ')
        {
            return self.command(line, text, &format!("cloud manager {what}"), lines);
        }
        if name.text == "cloud" {
            return self.cloud((line, text), &mut tokens, lines);
        }
        let from = lines.at;
        let read = match self.setup.read(name, &mut tokens) {
            Some(_) if self.acted => Err(name.error("setup must precede actions")),
            Some(read) => {
                self.topology = None;
                self.last_setup_line = line;
                read.map(|()| Action::Tell)
            }
            None => self.action(name, &mut tokens, lines),
        };
        match read {
            Ok(action) => {
                // A heredoc is part of its directive's source.
                let below = lines.text[from..lines.at].trim_end_matches(['\r', '\n']);
                let below = below.replace("\r\n", "\n");
                let source = if from == lines.at { text } else { &format!("{text}\n{below}") };
                self.push(line, source, action);
            }
            Err(error) => self.errors.push(error),
        }
    }

    /// Parses a `cloud` directive.
    fn cloud(
        &mut self,
        (line, text): (usize, &str),
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) {
        self.topology = None;
        match super::cloud::parse(tokens, &mut self.setup, self.acted) {
            Ok(Some(steps)) => {
                self.push(line, text, Action::Tell);
                self.steps.extend(steps.into_iter().map(addons::step));
            }
            Ok(None) => {
                let on = self.on.take();
                self.command(line, text, text, lines);
                self.on = on;
            }
            Err(error) => self.errors.push(error),
        }
    }

    /// Parses an `addon` directive.
    fn addon(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let name = tokens.require("the name of an addon")?;
        let steps = addons::steps(name, !self.acted)?;
        tokens.end()?;
        self.setup.adjust_for_addons();
        self.steps.extend(steps.into_iter().map(addons::step));
        self.acted = true;
        Ok(())
    }

    /// Parses any directive other than cluster setup.
    fn action(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, ScriptError> {
        let start = self.setup.config.start;
        let action = match name.text {
            "file" => {
                let file = file(tokens, lines)?;
                Action::Do(match (&self.on, file) {
                    (Some(host), Command::Write { name, text }) => {
                        Command::Write { name: format!("{host}:/root/{name}"), text }
                    }
                    (_, file) => file,
                })
            }
            keyword @ ("on" | "terminal") => {
                let config = &self.setup.config;
                let topology = self.topology.get_or_insert_with(|| Topology::new(config));
                let name = tokens.require("the name of a machine")?;
                let host = topology.host(name.text);
                let host = host.ok_or_else(|| name.error("there is no such machine"))?;
                self.on = (host != topology.user_host()).then(|| name.text.to_owned());
                if keyword == "terminal" {
                    self.terminal.clone_from(&self.on);
                }
                Action::Tell
            }
            "context" => {
                self.contexts.push((lines.line + 1, context::parse(tokens)?));
                Action::Tell
            }
            "profile" => Action::Do(profile(&mut self.profiles, tokens, lines)?),
            "download" => Action::Do(download(tokens, lines)?),
            "http" => Action::Do(request(tokens, lines)?),
            "at" => {
                let moment = tokens.require("a time since the start")?.moment(start)?;
                Action::At { moment, command: self.timed_command(tokens, lines)? }
            }
            "branch" => {
                let parent = self.branch(tokens)?;
                let moment = tokens.require("the time of the fork")?.moment(start)?;
                self.branches += 1;
                Action::Branch { parent, moment, undone: undone(tokens)? }
            }
            "here" => {
                let branch = self.branch(tokens)?;
                let moment = tokens.require("a time since the start")?.moment(start)?;
                let undone = undone(tokens)?;
                Action::Stand { branch, moment, undone, record: record(tokens)? }
            }
            "beat" | "task" | "action" | "beat-at" | "told" | "show" | "control" | "text"
            | "words" => self.lesson_directive(name, tokens, lines)?,
            "goal" | "until" | "ask" | "keep" | "always" | "hold" | "also" | "wrong" | "then" => {
                self.task_directive(name, tokens)?
            }
            "step" if tokens.clone().next().is_some_and(|token| token.text == "until") => {
                self.step_until(tokens)?
            }
            "back" if tokens.clone().next().is_some_and(|token| token.text == "to") => {
                self.back_to(tokens)?
            }
            "select" | "typing" | "draft" | "stash" | "aside" | "lesson" | "progress" => {
                self.workspace_directive(name, tokens, lines)?
            }
            _ => {
                let config = &self.setup.config;
                let topology = self.topology.get_or_insert_with(|| Topology::new(config));
                directive::action(config, topology, name, tokens)?
            }
        };
        tokens.end()?;
        Ok(action)
    }

    /// Parses the workspace directives: `select`, `typing`, `draft` and `stash`.
    fn workspace_directive(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, ScriptError> {
        match name.text {
            "select" => {
                self.workspace.selected = escape::unescape(tokens.take_rest());
            }
            "typing" => {
                self.workspace.typing = escape::unescape(tokens.take_rest());
            }
            "lesson" => self.workspace.lesson = text(name, tokens, lines)?,
            "progress" => self.workspace.progress.push(tokens.take_rest().to_owned()),
            "draft" => {
                let name = tokens.require("the name of the file")?;
                let is_written = tokens.clone().next().is_none();
                let text = if is_written { None } else { Some(text(name, tokens, lines)?) };
                self.workspace.drafts.push((escape::unescape(name.text), text));
            }
            _ => {
                self.workspace.aside = text(name, tokens, lines)?;
            }
        }
        Ok(Action::Tell)
    }

    /// Parses the optional action of an `at` directive.
    fn timed_command(
        &mut self,
        tokens: &mut Tokens<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Option<Command>, ScriptError> {
        if let Some(line) = tokens.take_command() {
            return Ok(Some(Command::Type { line: line.to_owned() }));
        }
        let Some(name) = tokens.next() else { return Ok(None) };
        let command = match name.text {
            "file" => file(tokens, lines)?,
            // Each branch has profiles of its own.
            "profile" => profile(&mut Profiles::default(), tokens, lines)?,
            "download" => download(tokens, lines)?,
            "http" => request(tokens, lines)?,
            _ => {
                let config = &self.setup.config;
                let topology = self.topology.get_or_insert_with(|| Topology::new(config));
                directive::command(config, topology, name, tokens)?
            }
        };
        Ok(Some(command))
    }

    /// Parses the number of an existing branch.
    fn branch(&self, tokens: &mut Tokens<'_>) -> Result<usize, ScriptError> {
        let token = tokens.require("the number of a branch")?;
        let branch = token.number()?;
        match branch < self.branches {
            true => Ok(branch),
            false => Err(token.error("there is no such branch yet")),
        }
    }

    /// Parses a command and the expected output below it.
    fn command(&mut self, line: usize, source: &str, command: &str, lines: &mut Lines<'_>) {
        let (expected, stable) = expected_output(lines);
        let typed = match &self.on {
            Some(host) => self.logins.line(host, command),
            None => command.to_owned(),
        };
        self.push(line, source, Action::Run { line: typed, expected, lines: stable });
    }

    fn push(&mut self, line: usize, source: &str, action: Action) {
        self.acted |= !action.is_preparation();
        self.steps.push(Step { line, source: source.to_owned(), action });
    }
}

/// A cursor over the remaining lines.
#[derive(Clone)]
struct Lines<'a> {
    text: &'a str,
    at: usize,
    /// The 1-based number of the last line read.
    line: usize,
}

impl<'a> Lines<'a> {
    fn next(&mut self) -> Option<&'a str> {
        let rest = &self.text[self.at..];
        let line = rest.split_inclusive('\n').next()?;
        self.at += line.len();
        self.line += 1;
        line.lines().next()
    }
}

/// Parses the output below a command: all of it, unless a line varies, and the lines that do not.
fn expected_output(lines: &mut Lines<'_>) -> (Option<String>, String) {
    let mut expected = None;
    let mut differed = false;
    let mut stable = String::new();
    while let Some(next) = lines.clone().next() {
        let Some(output) = next.strip_prefix('|').or_else(|| next.strip_prefix('~')) else {
            break;
        };
        let line = format!("{}\n", output.strip_prefix(' ').unwrap_or(output));
        match next.starts_with('~') {
            true => differed = true,
            false => stable += &line,
        }
        expected.get_or_insert_with(String::new).push_str(&line);
        lines.next();
    }
    (expected.filter(|_| !differed), stable)
}

/// Parses an optional `undone=N`.
fn undone(tokens: &mut Tokens<'_>) -> Result<usize, ScriptError> {
    let mut ahead = tokens.clone();
    let number = ahead.next().and_then(|token| token.strip_prefix("undone="));
    number.map_or(Ok(0), |number| {
        *tokens = ahead;
        number.number()
    })
}

/// Parses an optional `record=HASH`.
fn record(tokens: &mut Tokens<'_>) -> Result<Option<u64>, ScriptError> {
    let Some(token) = tokens.next() else { return Ok(None) };
    let hash = token.strip_prefix("record=").ok_or_else(|| token.error("record=HASH is needed"))?;
    let hash = u64::from_str_radix(hash.text, 16).map_err(|_| hash.error("invalid hash"))?;
    Ok(Some(hash))
}

/// Returns the error for an invisible character that would make a line mean something else.
fn stray_character(line: &str) -> Option<String> {
    // A command may contain a carriage return.
    if !line.starts_with("$ ") && line.trim_end().contains('\r') {
        return Some("the line ends are CR; save the file with LF or CRLF".to_owned());
    }
    let (before, after) = line.split_once('$')?;
    let margin = match before.trim() {
        "" => before,
        "goal" | "until" | "ask" | "keep" | "always" | "also" | "wrong" | "then" => "",
        _ => return None,
    };
    let space =
        margin.chars().chain(after.chars().next()).find(|c| c.is_whitespace() && *c != ' ')?;
    let name = if space == '\u{a0}' { "a no-break space" } else { "a special space" };
    let code = u32::from(space);
    Some(format!(
        "{name} (U+{code:04X}) stands beside it; a command starts with $ and a plain space"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::{Component, StepSize, Style};

    /// Asserts that a script's errors start with the expected texts.
    #[track_caller]
    fn check(text: &str, expected: &[&str]) {
        let found: Vec<_> = parse(text).1.iter().map(ScriptError::to_string).collect();
        assert_eq!(found.len(), expected.len(), "{text}\n{found:#?}");
        for (found, expected) in found.iter().zip(expected) {
            assert!(found.starts_with(expected), "{text}\n{found}");
        }
    }

    #[test]
    fn parses_a_recording() {
        let text = "# what it shows\nnodes 2 cpu=2\nnode gpu label:disk=ssd taint:a=b:NoSchedule\n\
                    file a.yaml <<EOF\nkind: Pod\n# not a comment\nEOF\n\
                    $ kubectl get pods\n| NAME\n|  x\n\n$ kubectl top\n~ once\nwait 3s\nstop node-1\n";
        let (script, errors) = parse(text);
        assert_eq!(errors, []);
        assert_eq!(script.title, "what it shows");
        let workers = &script.config.workers;
        assert_eq!(
            workers.iter().map(|w| (&*w.name, &*w.cpu)).collect::<Vec<_>>(),
            [("node-1", "2"), ("node-2", "2"), ("gpu", "4")]
        );
        assert_eq!(workers[2].labels, [("disk".into(), "ssd".into())]);
        assert_eq!(workers[2].taints, [("a".into(), "b".into(), "NoSchedule".into())]);
        let actions: Vec<_> = script.steps.into_iter().map(|step| step.action).collect();
        let run = |line: &str, expected: Option<&str>| Action::Run {
            line: line.into(),
            expected: expected.map(Into::into),
            lines: expected.unwrap_or_default().into(),
        };
        assert_eq!(
            actions[3..],
            [
                Action::Do(Command::Write {
                    name: "a.yaml".into(),
                    text: "kind: Pod\n# not a comment\n".into()
                }),
                run("kubectl get pods", Some("NAME\n x\n")),
                Action::Tell,
                run("kubectl top", None),
                Action::Wait(std::time::Duration::from_secs(3)),
                Action::Do(Command::PowerOff { host: "node-1".into() }),
            ]
        );
    }

    #[test]
    fn parses_faults_and_steps() {
        let text = "cluster teaching\nseed 7\nstop kube-scheduler master-2\nstart node-3\n\
                    step 3 writes\nback message\ncut master-1 node-1\nmend all\nexpect no Pending x";
        let (script, errors) = parse(text);
        assert_eq!(errors, []);
        assert_eq!((script.config.style, script.config.seed), (Style::Kubeadm, 7));
        let topology = orrery_cluster::Topology::new(&script.config);
        let node = Component::Kubelet(topology.host("node-3").unwrap());
        let actions: Vec<_> = script.steps.into_iter().skip(2).map(|step| step.action).collect();
        assert_eq!(
            actions,
            [
                Action::Do(Command::Stop { component: Component::Scheduler(1) }),
                Action::Do(Command::Start { component: node }),
                Action::Go { back: false, count: 3, grain: StepSize::Write },
                Action::Go { back: true, count: 1, grain: StepSize::Message },
                Action::Do(Command::Cut { a: "master-1".into(), b: "node-1".into() }),
                Action::Do(Command::MendAll),
                Action::Expect { text: "Pending x".into(), present: false },
            ]
        );
    }

    #[test]
    fn no_before_such_is_a_part_of_the_text() {
        let (script, _) = parse("expect no such file\nexpect no no such file");
        let actions: Vec<_> = script.steps.into_iter().map(|step| step.action).collect();
        let expect = |present| Action::Expect { text: "no such file".into(), present };
        assert_eq!(actions, [expect(true), expect(false)]);
    }

    #[test]
    fn errors_have_line_and_column() {
        let profile = "seed 1\nprofile a <<EOF\napiVersion: orrery.sim/v1\nkind: ImageProfile\n\
                       images:\n- image: a\n  startup: soon\nEOF";
        check(profile, &["7:12: profile a: images[0].startup: invalid value"]);
        check("nodse 3", &["1:1: \"nodse\": no such directive"]);
        check("nodes\nnodes x\nnodes 9999", &["1:6: a number", "2:7: \"x\"", "3:7: \"9999\""]);
        check("node a cpu=1 disc=2", &["1:14: \"disc=2\""]);
        check("cluster kubeadm version=1.36.9", &["1:25: \"1.36.9\": versions are"]);
        check("node a\nnode a", &["2:6: \"a\": duplicate node"]);
        check("master a\nmaster a\nmaster", &["2:8: \"a\": duplicate master", "3:7: the name"]);
        check("wait 3\nwait 99999999999999h", &["1:6: \"3\": a duration", "2:6:"]);
        check("| output", &["1:1: \"|\": an output"]);
        check("wait 1s\nnodes 3", &["2:1: \"nodes\": setup must precede"]);
        check("file a <<EOF\nx", &["1:6: \"a\": unterminated heredoc"]);
        check("stop node-1", &["1:6: \"node-1\": there is no such node"]);
        check("stop etcd master 2", &["1:18: \"2\": nothing may follow"]);
        check("masters 2\ncluster big", &["1:9: \"2\": expected 1, 3 or 5", "2:9: \"big\""]);
        check("step 2\nfinish a code=1", &["1:7: a step size", "2:10: \"code=1\""]);
    }
}
