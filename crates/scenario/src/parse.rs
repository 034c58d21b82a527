//! The script parser: one directive per line, heredocs between `<<EOF` and `EOF`, and expected
//! output after commands.
//!
//! Invariant: every line belongs to one step or to a step's expected output. A [`Reader`] parses
//! incrementally, so that the page stays responsive while it opens a long script.

use std::sync::Arc;

use super::addons;
use super::directive;
use super::setup::{self, Setup};
use super::words::{Word, Words};
use super::{Action, Beat, Desk, Goal, Problem, Script, Step, beat, outside};
use orrery_bundle::escape;
use orrery_cluster::{Command, Places};

/// Parses a script and returns it with its errors.
pub fn parse(text: &str) -> (Script, Vec<Problem>) {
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
    places: Option<Places>,
    steps: Vec<Step>,
    desk: Desk,
    problems: Vec<Problem>,
    /// The machine on which commands run; `None` for the user's own.
    on: Option<String>,
    /// Whether an action that needs the running cluster has been parsed.
    acted: bool,
    /// Number of branches so far.
    branches: usize,
    beats: Vec<Beat>,
    /// The lesson text, per language.
    told: Vec<beat::Text>,
}

impl Reader {
    pub fn new(text: &str) -> Self {
        Self {
            text: text.into(),
            at: 0,
            line: 0,
            setup: Setup::new(),
            places: None,
            steps: Vec::new(),
            desk: Desk::default(),
            problems: Vec::new(),
            on: None,
            acted: false,
            branches: 1,
            beats: Vec::new(),
            told: Vec::new(),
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
        (self.steps.len(), self.problems.len())
    }

    /// Finishes parsing and returns the script with its errors.
    pub fn end(self) -> (Script, Vec<Problem>) {
        let title = self.text.lines().next().and_then(|line| line.strip_prefix('#'));
        let title = title.unwrap_or_default().trim().to_owned();
        let mut titles = [title.clone(), title.clone()];
        let Self { setup, mut steps, desk, mut beats, told, mut problems, .. } = self;
        if setup.is_drill {
            let first = steps.iter().position(|step| !step.action.prepares());
            let at = first.unwrap_or(steps.len());
            steps.splice(at..at, setup::drilled(&setup.config));
        }
        let mut goals = beats.iter().filter(|beat| beat.at.is_none()).map(|beat| &beat.goals);
        for step in &mut steps {
            if let Action::Beat(comes_to) = &mut step.action {
                comes_to.extend(goals.next().into_iter().flatten().cloned());
            }
        }
        for text in told {
            problems.extend(text.put(&mut titles, &mut beats).err());
        }
        let mut unnamed = beats.iter_mut().filter(|beat| beat.at.is_none());
        let mut beat = None;
        for Step { source, action, .. } in &steps {
            match action {
                Action::Beat(_) => beat = unnamed.next(),
                Action::Tell => {}
                _ => beat.take().into_iter().for_each(|beat| {
                    beat.name_after(source.lines().next().unwrap_or_default());
                }),
            }
        }
        (Script { title, titles, config: setup.config, steps, beats, desk }, problems)
    }

    fn directive(&mut self, text: &str, lines: &mut Lines<'_>) {
        let line = lines.line;
        let mut words = Words::of(line, text);
        let Some(name) = words.next().filter(|name| !name.text.starts_with('#')) else {
            return self.push(line, text, Action::Tell);
        };
        if let Some(command) = text.strip_prefix("$ ") {
            return self.command(line, text, command, lines);
        }
        if let Some(said) = text.strip_prefix('>') {
            match self.beats.last_mut() {
                Some(beat) => beat.say(said.trim()),
                None => self.problems.push(name.problem("text must follow a beat HEADING")),
            }
            return self.push(line, text, Action::Tell);
        }
        if name.text.starts_with(['|', '~']) {
            return self.problems.push(name.problem("an output must follow its command"));
        }
        if name.text == "addon" {
            return match self.addon(&mut words) {
                Ok(()) => self.push(line, text, Action::Tell),
                Err(problem) => self.problems.push(problem),
            };
        }
        if let Some((what @ ("start" | "stop"), "cloud-controller-manager")) =
            text.trim().split_once(' ')
        {
            return self.command(line, text, &format!("cloud manager {what}"), lines);
        }
        if name.text == "cloud" {
            return self.cloud((line, text), &mut words, lines);
        }
        let from = lines.at;
        let read = match self.setup.read(name, &mut words) {
            Some(_) if self.acted => Err(name.problem("setup must precede actions")),
            Some(read) => {
                self.places = None;
                read.map(|()| Action::Tell)
            }
            None => self.action(name, &mut words, lines),
        };
        match read {
            Ok(action) => {
                // A heredoc is part of its directive's source.
                let below = lines.text[from..lines.at].trim_end_matches(['\r', '\n']);
                let below = below.replace("\r\n", "\n");
                let source = if from == lines.at { text } else { &format!("{text}\n{below}") };
                self.push(line, source, action);
            }
            Err(problem) => self.problems.push(problem),
        }
    }

    /// Parses a `cloud` directive.
    fn cloud(&mut self, (line, text): (usize, &str), words: &mut Words<'_>, lines: &mut Lines<'_>) {
        self.places = None;
        match super::cloud::read(words, &mut self.setup, self.acted) {
            Ok(Some(steps)) => {
                self.push(line, text, Action::Tell);
                self.steps.extend(steps.into_iter().map(addons::step));
            }
            Ok(None) => {
                let on = self.on.take();
                self.command(line, text, text, lines);
                self.on = on;
            }
            Err(problem) => self.problems.push(problem),
        }
    }

    /// Parses an `addon` directive.
    fn addon(&mut self, words: &mut Words<'_>) -> Result<(), Problem> {
        let name = words.need("the name of an addon")?;
        let steps = addons::steps(name, !self.acted)?;
        words.end()?;
        self.setup.record_with_addons();
        self.steps.extend(steps.into_iter().map(addons::step));
        self.acted = true;
        Ok(())
    }

    /// Parses any directive other than cluster setup.
    fn action(
        &mut self,
        name: Word<'_>,
        words: &mut Words<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, Problem> {
        let start = self.setup.config.start;
        let action = match name.text {
            "file" => {
                let file = file(words, lines)?;
                Action::Do(match (&self.on, file) {
                    (Some(host), Command::Write { name, text }) => {
                        Command::Write { name: format!("{host}:/root/{name}"), text }
                    }
                    (_, file) => file,
                })
            }
            "on" => {
                let config = &self.setup.config;
                let places = self.places.get_or_insert_with(|| Places::new(config));
                let name = words.need("the name of a machine")?;
                let host = places.host(name.text);
                let host = host.ok_or_else(|| name.problem("there is no such machine"))?;
                self.on = (host != places.person()).then(|| name.text.to_owned());
                Action::Tell
            }
            "http" => Action::Do(request(words, lines)?),
            "at" => {
                let moment = words.need("a time since the start")?.moment(start)?;
                Action::At { moment, command: self.done_then(words, lines)? }
            }
            "branch" => {
                let parent = self.branch(words)?;
                let moment = words.need("the time of the fork")?.moment(start)?;
                self.branches += 1;
                Action::Branch { parent, moment, undone: undone(words)? }
            }
            "here" => {
                let branch = self.branch(words)?;
                let moment = words.need("a time since the start")?.moment(start)?;
                let undone = undone(words)?;
                Action::Stand { branch, moment, undone, record: record(words)? }
            }
            "beat" | "beat-at" | "told" | "show" | "goal" | "text" | "words" => {
                self.tell(name, words, lines)?
            }
            "back" if words.clone().next().is_some_and(|word| word.text == "to") => {
                self.back_to(words)?
            }
            "select" | "typing" | "draft" | "stash" | "aside" => self.lay(name, words, lines)?,
            _ => {
                let config = &self.setup.config;
                let places = self.places.get_or_insert_with(|| Places::new(config));
                directive::action(config, places, name, words)?
            }
        };
        words.end()?;
        Ok(action)
    }

    /// Parses the lesson directives: `beat`, `told`, `show`, `goal` and `words`.
    fn tell(
        &mut self,
        name: Word<'_>,
        words: &mut Words<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, Problem> {
        Ok(match name.text {
            "beat" => {
                self.beats.push(Beat::new(words.take_rest()));
                // The goals are filled in when parsing ends.
                Action::Beat(Vec::new())
            }
            "beat-at" | "told" => {
                let branch = self.branch(words)?;
                let moment =
                    words.need("a time since the start")?.moment(self.setup.config.start)?;
                let at = Some((branch, moment));
                self.beats.push(Beat { at, ..Beat::new(words.take_rest()) });
                Action::Tell
            }
            "show" | "goal" if self.beats.is_empty() => {
                return Err(name.problem("this must follow a beat HEADING"));
            }
            "show" => {
                let word = words.need("a view or an object")?;
                self.beats.last_mut().map_or(Ok(()), |beat| beat.look_at(word))?;
                Action::Tell
            }
            "goal" => {
                let config = &self.setup.config;
                let places = self.places.get_or_insert_with(|| Places::new(config));
                let goal = Goal::read(words, places)?;
                self.beats.last_mut().into_iter().for_each(|beat| beat.goals.push(goal.clone()));
                Action::Await(goal)
            }
            _ => {
                let language = words.need("en or ko")?;
                let mut ahead = words.clone();
                let file = ahead.next().filter(|word| word.text != "<<EOF");
                if file.is_some() {
                    *words = ahead;
                }
                let first = lines.line + 1;
                let text = text(name, words, lines)?;
                self.told.push(beat::Text::new(language, file, first, text)?);
                Action::Tell
            }
        })
    }

    /// Parses `to beat N` after `back`.
    fn back_to(&self, words: &mut Words<'_>) -> Result<Action, Problem> {
        words.next();
        let what = words.need("beat")?;
        if what.text != "beat" {
            return Err(what.problem("expected `back to beat N`"));
        }
        let number = words.need("the number of a beat")?;
        let beat = number.number()?;
        // The last lesson step has not ended yet.
        match (1..self.beats.len()).contains(&beat) {
            true => Ok(Action::Return(beat)),
            false => Err(number.problem("no such beat has ended here")),
        }
    }

    /// Parses the workspace directives: `select`, `typing`, `draft` and `aside`.
    fn lay(
        &mut self,
        name: Word<'_>,
        words: &mut Words<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Action, Problem> {
        match name.text {
            "select" => {
                self.desk.selected = escape::plain(words.take_rest());
            }
            "typing" => {
                self.desk.typing = escape::plain(words.take_rest());
            }
            "draft" => {
                let name = words.need("the name of the file")?;
                let is_written = words.clone().next().is_none();
                let text = if is_written { None } else { Some(text(name, words, lines)?) };
                self.desk.drafts.push((escape::plain(name.text), text));
            }
            _ => {
                self.desk.aside = text(name, words, lines)?;
            }
        }
        Ok(Action::Tell)
    }

    /// Parses the optional action of an `at` directive.
    fn done_then(
        &mut self,
        words: &mut Words<'_>,
        lines: &mut Lines<'_>,
    ) -> Result<Option<Command>, Problem> {
        if let Some(line) = words.typed() {
            return Ok(Some(Command::Type { line: line.to_owned() }));
        }
        let Some(name) = words.next() else { return Ok(None) };
        let command = match name.text {
            "file" => file(words, lines)?,
            "http" => request(words, lines)?,
            _ => {
                let config = &self.setup.config;
                let places = self.places.get_or_insert_with(|| Places::new(config));
                directive::command(config, places, name, words)?
            }
        };
        Ok(Some(command))
    }

    /// Parses the number of an existing branch.
    fn branch(&self, words: &mut Words<'_>) -> Result<usize, Problem> {
        let word = words.need("the number of a branch")?;
        let branch = word.number()?;
        match branch < self.branches {
            true => Ok(branch),
            false => Err(word.problem("there is no such branch yet")),
        }
    }

    /// Parses a command and the expected output below it.
    fn command(&mut self, line: usize, source: &str, command: &str, lines: &mut Lines<'_>) {
        let (mut expected, mut differed, mut certain) = (None, false, String::new());
        while let Some(next) = lines.clone().next() {
            let Some(output) = next.strip_prefix('|').or_else(|| next.strip_prefix('~')) else {
                break;
            };
            let line = format!("{}\n", output.strip_prefix(' ').unwrap_or(output));
            match next.starts_with('~') {
                true => differed = true,
                false => certain += &line,
            }
            expected.get_or_insert_with(String::new).push_str(&line);
            lines.next();
        }
        let expected = expected.filter(|_| !differed);
        let typed = match &self.on {
            Some(host) => format!("ssh {host} '{}'", command.replace('\'', "'\\''")),
            None => command.to_owned(),
        };
        self.push(line, source, Action::Run { line: typed, expected, lines: certain });
    }

    fn push(&mut self, line: usize, source: &str, action: Action) {
        self.acted |= !action.prepares();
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

/// Parses the arguments of `file NAME <<EOF` and the file's contents.
fn file(words: &mut Words<'_>, lines: &mut Lines<'_>) -> Result<Command, Problem> {
    let name = words.need("the name of the file")?;
    Ok(Command::Write { name: escape::plain(name.text), text: text(name, words, lines)? })
}

/// Parses an external client's request after `http`.
fn request(words: &mut Words<'_>, lines: &mut Lines<'_>) -> Result<Command, Problem> {
    let first = words.clone().need("a connection number")?;
    let request = outside::request(words)?;
    Ok(outside::with_text(request, &text(first, words, lines)?))
}

/// Parses `<<EOF` and the heredoc below it, which belongs to `owner`. After `<<EOF %` the text is
/// percent-encoded.
fn text(owner: Word<'_>, words: &mut Words<'_>, lines: &mut Lines<'_>) -> Result<String, Problem> {
    let mark = words.need("<<EOF")?;
    if mark.text != "<<EOF" {
        return Err(mark.problem("<<EOF is needed"));
    }
    let has_signs = words.clone().next().is_some_and(|word| word.text == "%");
    if has_signs {
        words.next();
    }
    words.end()?;
    let mut text = String::new();
    loop {
        match lines.next() {
            Some("EOF") => break,
            Some(line) if has_signs => escape::add_line(&mut text, line),
            Some(line) => text.extend([line, "\n"]),
            None => return Err(owner.problem("unterminated heredoc: EOF is missing")),
        }
    }
    // Writing an empty file would delete it.
    let is_empty = text.is_empty() && !has_signs;
    Ok(if is_empty { "\n".to_owned() } else { text })
}

/// Parses an optional `undone=N`.
fn undone(words: &mut Words<'_>) -> Result<usize, Problem> {
    let mut ahead = words.clone();
    let number = ahead.next().and_then(|word| word.after("undone="));
    number.map_or(Ok(0), |number| {
        *words = ahead;
        number.number()
    })
}

/// Parses an optional `record=HASH`.
fn record(words: &mut Words<'_>) -> Result<Option<u64>, Problem> {
    let Some(word) = words.next() else { return Ok(None) };
    let hash = word.after("record=").ok_or_else(|| word.problem("record=HASH is needed"))?;
    let hash = u64::from_str_radix(hash.text, 16).map_err(|_| hash.problem("invalid hash"))?;
    Ok(Some(hash))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::{Component, Grain, Style};

    /// Asserts that a script's errors start with the expected texts.
    #[track_caller]
    fn check(text: &str, expected: &[&str]) {
        let found: Vec<_> = parse(text).1.iter().map(Problem::to_string).collect();
        assert_eq!(found.len(), expected.len(), "{text}\n{found:#?}");
        for (found, expected) in found.iter().zip(expected) {
            assert!(found.starts_with(expected), "{text}\n{found}");
        }
    }

    #[test]
    fn a_recording_is_read() {
        let text = "# what it shows\nnodes 2 cpu=2\nnode gpu label:disk=ssd taint:a=b:NoSchedule\n\
                    file a.yaml <<EOF\nkind: Pod\n# not a comment\nEOF\n\
                    $ kubectl get pods\n| NAME\n|  x\n\n$ kubectl top\n~ once\nwait 3s\nstop node-1\n";
        let (script, problems) = parse(text);
        assert_eq!(problems, []);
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
    fn faults_and_steps_are_read() {
        let text = "cluster teaching\nseed 7\nstop kube-scheduler master-2\nstart node-3\n\
                    step 3 writes\nback message\ncut master-1 node-1\nmend all\nexpect no Pending x";
        let (script, problems) = parse(text);
        assert_eq!(problems, []);
        assert_eq!((script.config.style, script.config.seed), (Style::Kubeadm, 7));
        let places = orrery_cluster::Places::new(&script.config);
        let node = Component::Kubelet(places.host("node-3").unwrap());
        let actions: Vec<_> = script.steps.into_iter().skip(2).map(|step| step.action).collect();
        assert_eq!(
            actions,
            [
                Action::Do(Command::Stop { component: Component::Scheduler(1) }),
                Action::Do(Command::Start { component: node }),
                Action::Go { back: false, count: 3, grain: Grain::Write },
                Action::Go { back: true, count: 1, grain: Grain::Message },
                Action::Do(Command::Cut { a: "master-1".into(), b: "node-1".into() }),
                Action::Do(Command::MendAll),
                Action::Expect { text: "Pending x".into(), present: false },
            ]
        );
    }

    #[test]
    fn mistakes_are_told_where_they_stand() {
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
