//! InteractionEnv: runs the commands of scripts in which nodes exchange messages.
//!
//! Models etcd-io/raft `rafttest/interaction_env*.go`. All in-flight messages are in one list and
//! are delivered only by explicit commands.

mod setup;
mod work;

use std::collections::VecDeque;
use std::sync::Arc;

use super::Runner;
use super::output::RedirectLogger;
use super::script::{Arg, Directive};
use crate::{
    Bytes, ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, Level, Message,
    MessageType, RawNode, Role, Snapshot,
};

/// The nodes of a script and the messages in flight between them.
#[derive(Default)]
pub(super) struct InteractionEnv {
    members: Vec<Member>,
    messages: Vec<Message<Bytes>>,
    output: RedirectLogger,
}

/// A node and the work queued for its storage threads.
struct Member {
    node: RawNode<Bytes>,
    append_work: VecDeque<Message<Bytes>>,
    apply_work: VecDeque<Message<Bytes>>,
    /// A snapshot as of the last applied entry. Entry data is not kept, because no output shows it.
    applied: Arc<Snapshot<Bytes>>,
}

/// A command failure: either an error that is part of the expected output, or a malformed script.
enum CommandError {
    Printed(String),
    Malformed(String),
}

type CommandResult = Result<(), CommandError>;

impl Runner for InteractionEnv {
    fn run(&mut self, command: &Directive) -> Result<String, String> {
        let result = self.execute(command);
        // Errors are printed even when all other output is suppressed.
        let is_quiet = self.output.is_quiet();
        match result {
            Ok(()) => {}
            Err(CommandError::Printed(error)) if is_quiet => return Ok(error),
            Err(CommandError::Printed(error)) => self.output.print(error),
            Err(CommandError::Malformed(reason)) => return Err(reason),
        }
        let text = self.output.take();
        Ok(if text.is_empty() { "ok".to_owned() } else { text })
    }
}

impl InteractionEnv {
    fn execute(&mut self, command: &Directive) -> CommandResult {
        let args = &command.args;
        match command.name.as_str() {
            "_breakpoint" => Ok(()),
            "add-nodes" => self.add_nodes(args),
            "campaign" => self.with_node(args, |node, _| print_error(node.campaign())),
            "compact" => self.compact(args),
            "deliver-msgs" => self.deliver_messages(args),
            "process-ready" => self.each_node(args, "handling Ready", Self::process_ready),
            "process-append-thread" => {
                self.each_node(args, "processing append thread", Self::process_append)
            }
            "process-apply-thread" => {
                self.each_node(args, "processing apply thread", Self::process_apply)
            }
            "log-level" => self.set_level(&first_arg(args)?.key),
            "raft-log" => self.raft_log(self.at(&first_arg(args)?.key)?),
            "raft-state" => self.raft_state(),
            "set-randomized-election-timeout" => self.with_node(args, |node, args| {
                let ticks = parse_number(value(args, "timeout")?)?;
                node.set_randomized_election_timeout(ticks);
                Ok(())
            }),
            "stabilize" => self.stabilize(args),
            "status" => self.status(self.at(&first_arg(args)?.key)?),
            "tick-election" => self.with_node(args, |node, _| {
                (0..node.config().election_tick).for_each(|_| node.tick());
                Ok(())
            }),
            "tick-heartbeat" => self.with_node(args, |node, _| {
                (0..node.config().heartbeat_tick).for_each(|_| node.tick());
                Ok(())
            }),
            "transfer-leadership" => {
                let from = self.at(value(args, "from")?)?;
                let to = parse_number(value(args, "to")?)?;
                self.on_node(from, |node| {
                    node.transfer_leader(to);
                    Ok(())
                })
            }
            "forget-leader" => self.with_node(args, |node, _| {
                node.forget_leader();
                Ok(())
            }),
            "send-snapshot" => self.send_snapshot(args),
            "propose" => self.with_node(args, |node, args| {
                let data = args.get(1).ok_or_else(|| malformed("missing the data to propose"))?;
                print_error(node.propose(Bytes::from(data.key.as_str())))
            }),
            "propose-conf-change" => self.propose_conf_change(command),
            "report-unreachable" => self.with_node(args, |node, args| {
                let other = args.get(1).ok_or_else(|| malformed("missing the peer ID"))?;
                node.report_unreachable(parse_number(&other.key)?);
                Ok(())
            }),
            _ => Err(CommandError::Printed("unknown command".to_owned())),
        }
    }

    /// Parses a node ID and returns its index in `members`.
    fn at(&self, id: &str) -> Result<usize, CommandError> {
        let at = (parse_number(id)? as usize).wrapping_sub(1);
        let exists = at < self.members.len();
        exists.then_some(at).ok_or_else(|| malformed(format!("there is no node {id}")))
    }

    /// Returns the indexes of the nodes named by the positional arguments.
    fn node_indexes(&self, args: &[Arg]) -> Result<Vec<usize>, CommandError> {
        let positional = args.iter().filter(|arg| arg.values.is_empty());
        positional.map(|arg| self.at(&arg.key)).collect()
    }

    /// Runs `act` on the node named by the first argument.
    fn with_node(
        &mut self,
        args: &[Arg],
        act: impl FnOnce(&mut RawNode<Bytes>, &[Arg]) -> CommandResult,
    ) -> CommandResult {
        self.on_node(self.at(&first_arg(args)?.key)?, |node| act(node, args))
    }

    /// Runs `act` on one node and prints the node's log lines.
    fn on_node<R>(&mut self, at: usize, act: impl FnOnce(&mut RawNode<Bytes>) -> R) -> R {
        let node = &mut self.members[at].node;
        let result = act(node);
        node.drain_lines().for_each(|line| self.output.line(&line));
        result
    }

    /// Runs `act` on each node named in `args`. With several nodes, each node's output is indented
    /// under a title.
    fn each_node(
        &mut self,
        args: &[Arg],
        title: &str,
        act: impl Fn(&mut Self, usize) -> CommandResult,
    ) -> CommandResult {
        let nodes = self.node_indexes(args)?;
        for &at in &nodes {
            if nodes.len() > 1 {
                self.with_title(at, title, |env| act(env, at))?;
            } else {
                act(self, at)?;
            }
        }
        Ok(())
    }

    /// Prints a title, followed by the indented output of `act`.
    fn with_title(
        &mut self,
        at: usize,
        title: &str,
        act: impl FnOnce(&mut Self) -> CommandResult,
    ) -> CommandResult {
        self.output.println(format_args!("> {} {title}", at + 1));
        self.indented(act)
    }

    fn indented(&mut self, act: impl FnOnce(&mut Self) -> CommandResult) -> CommandResult {
        let start = self.output.position();
        let result = act(self);
        self.output.indent_from(start);
        result
    }

    fn set_level(&mut self, name: &str) -> CommandResult {
        use Level::{Debug, Error, Fatal, Info, None, Warn};
        let all = [Debug, Info, Warn, Error, Fatal, None];
        let has_name = |level: &Level| level.to_string().eq_ignore_ascii_case(name);
        self.output.level = all.into_iter().find(has_name).ok_or_else(|| {
            let names = all.map(|level| level.to_string()).join(" ");
            CommandError::Printed(format!("log levels must be either of [{names}]"))
        })?;
        Ok(())
    }

    fn raft_log(&mut self, at: usize) -> CommandResult {
        let storage = self.members[at].node.storage();
        let first = storage.first_index();
        let last = storage.last_index();
        if last < first {
            let empty = format_args!("log is empty: first index={first}, last index={last}");
            self.output.print(empty);
        }
        for entry in storage.range(first..last + 1) {
            self.output.println(entry);
        }
        Ok(())
    }

    fn raft_state(&mut self) -> CommandResult {
        for Member { node, .. } in &self.members {
            let is_voter = node.members().voters.contains(node.id());
            let voter = if is_voter { "(Voter)" } else { "(Non-Voter)" };
            self.output.println(format_args!(
                "{}: {} {voter} Term:{} Lead:{}",
                node.id(),
                node.role(),
                node.term(),
                node.leader()
            ));
        }
        Ok(())
    }

    fn status(&mut self, at: usize) -> CommandResult {
        let node = &self.members[at].node;
        if node.role() == Role::Leader {
            for (id, progress) in node.progress() {
                self.output.println(format_args!("{id}: {progress}"));
            }
        }
        Ok(())
    }

    fn compact(&mut self, args: &[Arg]) -> CommandResult {
        let at = self.at(&first_arg(args)?.key)?;
        let to = args.get(1).ok_or_else(|| malformed("missing the index to compact to"))?;
        let compacted = self.members[at].node.storage_mut().compact(parse_number(&to.key)?);
        print_error(compacted)?;
        self.raft_log(at)
    }

    fn send_snapshot(&mut self, args: &[Arg]) -> CommandResult {
        let [from, to] = self.node_indexes(args)?[..] else {
            return Err(malformed("expected a sender and a recipient"));
        };
        let sender = &self.members[from];
        let message = Message {
            from: from as u64 + 1,
            to: to as u64 + 1,
            term: sender.node.term(),
            snapshot: Some(Arc::clone(&sender.applied)),
            ..Message::new(MessageType::MsgSnap)
        };
        self.output.print(&message);
        self.messages.push(message);
        Ok(())
    }

    fn propose_conf_change(&mut self, command: &Directive) -> CommandResult {
        let at = self.at(&first_arg(&command.args)?.key)?;
        let mut is_v1 = false;
        let mut transition = ConfChangeTransition::Auto;
        for Arg { key, values } in &command.args[1..] {
            for value in values {
                match (key.as_str(), value.as_str()) {
                    ("v1", _) => is_v1 = parse_bool(value)?,
                    ("transition", "auto") => transition = ConfChangeTransition::Auto,
                    ("transition", "implicit") => transition = ConfChangeTransition::JointImplicit,
                    ("transition", "explicit") => transition = ConfChangeTransition::JointExplicit,
                    ("transition", _) => {
                        return Err(CommandError::Printed(format!("unknown transition {value}")));
                    }
                    _ => return Err(CommandError::Printed(format!("unknown command {key}"))),
                }
            }
        }
        let changes = command.input.split_whitespace().map(str::parse);
        let changes: Vec<ConfChangeSingle> = print_error(changes.collect::<Result<_, String>>())?;
        let proposed = if !is_v1 {
            let change = ConfChangeV2 { transition, changes, context: None };
            self.on_node(at, |node| node.propose_conf_change_v2(change))
        } else if let ([change], ConfChangeTransition::Auto) = (&changes[..], transition) {
            let change = ConfChange { change: *change, context: None, id: 0 };
            self.on_node(at, |node| node.propose_conf_change(change))
        } else {
            let reason = "v1 conf change can only have one operation and no transition";
            return Err(CommandError::Printed(reason.to_owned()));
        };
        print_error(proposed)
    }
}

/// Converts an error into command output.
fn print_error<T>(result: Result<T, impl std::fmt::Display>) -> Result<T, CommandError> {
    result.map_err(|error| CommandError::Printed(error.to_string()))
}

fn malformed(reason: impl Into<String>) -> CommandError {
    CommandError::Malformed(reason.into())
}

fn first_arg(args: &[Arg]) -> Result<&Arg, CommandError> {
    args.first().ok_or_else(|| malformed("an argument is missing"))
}

fn parse_number(text: &str) -> Result<u64, CommandError> {
    let parsed = text.parse();
    parsed.map_err(|error| malformed(format!("{text}: {error}")))
}

fn parse_bool(text: &str) -> Result<bool, CommandError> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Ok(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Ok(false),
        _ => Err(CommandError::Printed(format!(
            "strconv.ParseBool: parsing \"{text}\": invalid syntax"
        ))),
    }
}

/// Returns the first value of the argument `key`.
fn value<'a>(args: &'a [Arg], key: &str) -> Result<&'a str, CommandError> {
    let found = args.iter().find(|arg| arg.key == key);
    let value = found.and_then(|arg| arg.values.first());
    value.map(String::as_str).ok_or_else(|| malformed(format!("{key} is missing")))
}
