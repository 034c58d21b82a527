//! The steps of a block, and whether its author typed each in a container or outside.

use orrery_cluster::{Command, shell_word};
use orrery_diagnosis::applied::apply_line;
use orrery_scenario::user_file;

use super::entry::Role;
use super::{Remedy, lines};
use crate::kind::CLIENT_PROMPT;
use crate::prose::SENDS_TO_NODE;
use crate::text::{patterns, words};
use crate::{Plan, ShellCommand};

/// The login that a page asks for in words. The reader is offered it with the node's name.
pub(super) const NODE_LOGIN: &str = "ssh <node>";

patterns! {
    SHOWS_NODE = r"get po.*(-o[ =]?wide|nodeName)";
}

/// Where a command belongs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Place {
    Host,
    Container,
    /// The open container if it has kubectl, or else the host.
    Either,
    /// The machine of the login before it.
    Node,
    /// Wherever the command before it left the shell.
    Current,
}

#[derive(Clone, Debug)]
pub(super) struct Step {
    pub command: Command,
    /// The line in the block, from 0.
    pub line: usize,
    /// Its place among the commands of its block, unless the reader has edited them.
    pub index: Option<usize>,
    pub place: Place,
    pub role: Role,
    /// What has been done so that it can succeed.
    pub remedies: Vec<Remedy>,
    /// Whether its text is not the author's.
    pub is_corrected: bool,
    /// The number of its earlier tries, and how many of those were only too early.
    pub tries: usize,
    pub repeats: usize,
}

impl Step {
    pub(super) fn on_host(command: Command) -> Self {
        Self {
            command,
            line: 0,
            index: None,
            place: Place::Host,
            role: Role::Own,
            remedies: Vec::new(),
            is_corrected: false,
            tries: 0,
            repeats: 0,
        }
    }

    pub(super) fn typed(line: &str) -> Self {
        Self::on_host(Command::Type { line: line.to_owned() })
    }

    pub(super) fn helper(line: &str, place: Place) -> Self {
        Self { place, role: Role::Helper, ..Self::typed(line) }
    }

    /// Returns the command line, which is empty for a file.
    pub(super) fn text(&self) -> &str {
        if let Command::Type { line } = &self.command { line } else { "" }
    }
}

/// Returns the steps of one of a page's blocks, which follows the paragraph `lead`.
pub(super) fn steps(plans: &[Plan], block: usize, lead: &str) -> Vec<Step> {
    if let Plan::File { name, text, applies } = &plans[block] {
        let mut all = vec![Command::Write { name: name.clone(), text: text.clone() }];
        if *applies {
            all.extend(user_file::apply_commands(name, text, apply_line(name)));
        }
        return all.into_iter().map(Step::on_host).collect();
    }
    let all: Vec<&ShellCommand> = plans.iter().flat_map(Plan::commands).collect();
    let before = plans[..block].iter().flat_map(Plan::commands).count();
    let placed = plans[block].commands().iter().zip(places(&all).into_iter().skip(before));
    let step = |(index, (it, place)): (usize, (&ShellCommand, Place))| Step {
        line: it.line,
        index: Some(index),
        place,
        ..Step::typed(&it.text)
    };
    let steps: Vec<Step> = placed.enumerate().map(step).collect();
    let is_for_node = SENDS_TO_NODE.is_match(lead)
        && all[..before].last().is_some_and(|it| SHOWS_NODE.is_match(&it.text))
        && !steps.iter().any(|it| lines::is_for_host(it.text()));
    if is_for_node { after_login(Step::typed(NODE_LOGIN), steps) } else { steps }
}

/// Returns the place of each block's first command.
pub(super) fn first_places(plans: &[Plan]) -> Vec<Place> {
    let all: Vec<&ShellCommand> = plans.iter().flat_map(Plan::commands).collect();
    let mut places = places(&all).into_iter();
    let first = |plan: &Plan| {
        let own: Vec<Place> = places.by_ref().take(plan.commands().len()).collect();
        own.first().copied().unwrap_or(Place::Host)
    };
    plans.iter().map(first).collect()
}

/// Moves steps to a machine, or to the workstation if `host` is empty.
pub(super) fn on_machine(host: &str, mut steps: Vec<Step>) -> Vec<Step> {
    if steps.first().is_some_and(|it| it.text() == NODE_LOGIN) {
        steps.retain(|it| it.text() != NODE_LOGIN && !lines::is_exit(it.text()));
    }
    if host.is_empty() {
        return steps.into_iter().map(|step| Step { place: Place::Host, ..step }).collect();
    }
    after_login(Step::helper(&format!("ssh {}", shell_word(host)), Place::Host), steps)
}

/// Puts steps between a login and its `exit`.
fn after_login(login: Step, mut steps: Vec<Step>) -> Vec<Step> {
    if let Some(last) = steps.last().filter(|it| !lines::is_exit(it.text())) {
        steps.push(Step { line: last.line, role: login.role, ..Step::typed("exit") });
    }
    steps.iter_mut().for_each(|step| step.place = Place::Node);
    steps.insert(0, login);
    steps
}

/// Returns the part of a prompt that stays when the directory changes.
fn speaker(command: &ShellCommand) -> &str {
    command.prompt.trim().split([':', ' ']).next().unwrap_or_default()
}

fn opens_shell(command: &ShellCommand) -> bool {
    lines::opens_container(&command.text) || lines::logs_in(&command.text)
}

/// Returns whether a prompt is BusyBox's, or names the pod that `opener` entered.
fn is_inner(prompt: &str, opener: &str) -> bool {
    let host = prompt.split_once('@').map(|(_, host)| host);
    prompt.starts_with('/') || words(opener).any(|word| Some(word) == host)
}

fn places(all: &[&ShellCommand]) -> Vec<Place> {
    let mut author =
        Author { host_prompts: vec!["$"], opener: "", is_open: false, exit_follows: false };
    (0..all.len()).map(|at| author.follow(all[at], &all[at + 1..])).collect()
}

/// What the commands so far tell of the shell in which the author types.
struct Author<'a> {
    host_prompts: Vec<&'a str>,
    /// The command that opened the last container.
    opener: &'a str,
    /// Whether the author has opened a container and not left it.
    is_open: bool,
    /// Whether an `exit` follows, with no command for the host before it.
    exit_follows: bool,
}

impl<'a> Author<'a> {
    /// Returns the place of the next command, which `rest` follows.
    fn follow(&mut self, command: &'a ShellCommand, rest: &[&ShellCommand]) -> Place {
        let prompt = speaker(command);
        let may_be_inside = self.is_open && !opens_shell(command);
        let has_host_prompt = !prompt.is_empty() && self.host_prompts.contains(&prompt);
        let mut in_same_shell = rest.iter().take_while(|it| !opens_shell(it));
        let stays =
            may_be_inside && (!has_host_prompt || in_same_shell.any(|it| lines::is_exit(&it.text)));
        let outside = if stays { Place::Either } else { Place::Host };
        if lines::is_for_host(&command.text) {
            if may_be_inside && !has_host_prompt && is_inner(prompt, self.opener) {
                return Place::Container;
            }
            self.note_host_command(command, rest);
            return outside;
        }
        if self.is_open && lines::is_exit(&command.text) {
            self.exit_follows = exits_first(rest);
            // A database's client returns to the container's shell.
            self.is_open = self.exit_follows || prompt.ends_with('>');
            return Place::Container;
        }
        if self.exit_follows
            || command.is_quotation
            || CLIENT_PROMPT.is_match(&format!("{} _", command.prompt))
        {
            Place::Container
        } else if prompt.is_empty() {
            Place::Current
        } else if self.is_open && !has_host_prompt {
            Place::Container
        } else {
            outside
        }
    }

    fn note_host_command(&mut self, command: &'a ShellCommand, rest: &[&ShellCommand]) {
        let prompt = speaker(command);
        if !self.host_prompts.contains(&prompt) {
            self.host_prompts.push(prompt);
        }
        let opens = lines::opens_container(&command.text);
        self.is_open = opens || self.is_open && !lines::logs_in(&command.text);
        self.exit_follows = opens && exits_first(rest);
        if opens {
            self.opener = &command.text;
        }
    }
}

/// Returns whether an `exit` comes before any command for the host.
fn exits_first(commands: &[&ShellCommand]) -> bool {
    let texts = commands.iter().map(|it| it.text.as_str());
    texts.take_while(|it| !lines::is_for_host(it)).any(lines::is_exit)
}
