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
    let mut host_prompts = vec!["$"];
    // Whether the author has opened a container and not left it.
    let mut is_open = false;
    // Whether an `exit` follows, with no command for the host before it.
    let mut exit_follows = false;
    let mut opener = "";
    let mut places = Vec::new();
    for (at, command) in all.iter().enumerate() {
        let later = all[at + 1..].iter().map(|it| it.text.as_str());
        let mut later = later.take_while(|text| !lines::is_for_host(text));
        let prompt = speaker(command);
        let may_be_inside = is_open && !opens_shell(command);
        let has_host_prompt = !prompt.is_empty() && host_prompts.contains(&prompt);
        let mut rest = all[at + 1..].iter().take_while(|it| !opens_shell(it));
        let stays = may_be_inside && (!has_host_prompt || rest.any(|it| lines::is_exit(&it.text)));
        let outside = if stays { Place::Either } else { Place::Host };
        let is_for_host = lines::is_for_host(&command.text);
        places.push(
            if is_for_host && may_be_inside && !has_host_prompt && is_inner(prompt, opener) {
                Place::Container
            } else if is_for_host {
                if !host_prompts.contains(&prompt) {
                    host_prompts.push(prompt);
                }
                let opens = lines::opens_container(&command.text);
                is_open = opens || is_open && !lines::logs_in(&command.text);
                exit_follows = opens && later.any(lines::is_exit);
                if opens {
                    opener = &command.text;
                }
                outside
            } else if is_open && lines::is_exit(&command.text) {
                exit_follows = later.any(lines::is_exit);
                // A database's client returns to the container's shell.
                is_open = exit_follows || prompt.ends_with('>');
                Place::Container
            } else if exit_follows {
                Place::Container
            } else if prompt.is_empty() {
                Place::Current
            } else if is_open && !host_prompts.contains(&prompt) {
                Place::Container
            } else {
                outside
            },
        );
    }
    places
}
