//! The steps of a block, and whether its author typed each in a container or outside.

use orrery_cluster::Command;
use orrery_diagnosis::applied::apply_line;
use orrery_scenario::user_file;

use super::lines;
use crate::text::{patterns, words};
use crate::{Plan, ShellCommand};

/// The login that a page asks for in words. The reader is offered it with the node's name.
pub(super) const NODE_LOGIN: &str = "ssh <node>";

patterns! {
    SENDS_TO_NODE = concat!(
        r"(?i)(확인한|해당|그|[된는]) (워커 ?)?(노드|node) ?(의 터미널|에서|(에|로) (접속|이동))",
        r"|\b(on|log ?in ?to|ssh (in)?to|terminal of) (that|the pod's) (worker|node)\b",
    );
    SHOWS_NODE = r"get po.*(-o[ =]?wide|nodeName)";
}

/// Where a command belongs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Place {
    Host,
    Container,
    /// The open container if it has kubectl, or else the host.
    Either,
    /// The node of the [`NODE_LOGIN`] with which its block begins.
    Node,
    /// Wherever the command before it left the shell.
    Current,
}

#[derive(Clone, Debug)]
pub(super) struct Step {
    pub command: Command,
    /// The line in the block, from 0.
    pub line: usize,
    pub place: Place,
}

impl Step {
    pub(super) fn on_host(command: Command) -> Self {
        Self { command, line: 0, place: Place::Host }
    }

    /// Returns the command line, which is empty for a file.
    pub(super) fn text(&self) -> &str {
        if let Command::Type { line } = &self.command { line } else { "" }
    }
}

fn commands(plan: &Plan) -> &[ShellCommand] {
    if let Plan::Shell { commands, .. } = plan { commands } else { &[] }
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
    let all: Vec<&ShellCommand> = plans.iter().flat_map(commands).collect();
    let before = plans[..block].iter().flat_map(commands).count();
    let placed = commands(&plans[block]).iter().zip(places(&all).into_iter().skip(before));
    let step = |(it, place): (&ShellCommand, Place)| Step {
        command: Command::Type { line: it.text.clone() },
        line: it.line,
        place,
    };
    let steps: Vec<Step> = placed.map(step).collect();
    let is_for_node = SENDS_TO_NODE.is_match(lead)
        && all[..before].last().is_some_and(|it| SHOWS_NODE.is_match(&it.text))
        && !steps.iter().any(|it| lines::is_for_host(it.text()));
    if is_for_node { on_node(steps) } else { steps }
}

/// Puts steps between a login to a pod's node and its `exit`.
fn on_node(mut steps: Vec<Step>) -> Vec<Step> {
    let typed = |line: &str| Step::on_host(Command::Type { line: line.to_owned() });
    if let Some(last) = steps.last().filter(|it| !lines::is_exit(it.text())) {
        steps.push(Step { line: last.line, ..typed("exit") });
    }
    steps.iter_mut().for_each(|step| step.place = Place::Node);
    steps.insert(0, typed(NODE_LOGIN));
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
        if self.exit_follows {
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
