//! Runtime control of a served cluster: executes script directives, such as faults, while it runs.
//!
//! Invariant: an invalid line has no effect and returns an error message.

use std::sync::mpsc::SyncSender;

use super::boot;
use super::bridge::BridgeMessage;
use orrery_scenario::Action;

/// A handle that sends script directives to a served cluster.
#[derive(Clone)]
pub struct ControlHandle {
    sender: SyncSender<BridgeMessage>,
    /// The script header that declares the cluster's machines, so that directives can name them.
    header: String,
}

impl ControlHandle {
    pub(super) fn new(header: String, sender: SyncSender<BridgeMessage>) -> Self {
        Self { sender, header }
    }

    /// Executes a directive such as `stop kube-apiserver master-1`, or returns why it is invalid.
    pub fn execute(&self, line: &str) -> Result<(), String> {
        let script = boot::parse(&format!("{}{line}\n", self.header))?;
        let action = script.steps.into_iter().next_back().map(|step| step.action);
        match action {
            Some(Action::Do(command)) => {
                let stopped = |_| "the cluster has stopped".to_owned();
                self.sender.send(BridgeMessage::Execute(command)).map_err(stopped)
            }
            _ => Err("only machine, process and network directives are supported here".to_owned()),
        }
    }
}
