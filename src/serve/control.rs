//! Runtime control of a served cluster: executes script directives, such as faults, while it runs.
//!
//! Invariant: an invalid line has no effect and returns an error message.

use std::sync::mpsc::SyncSender;

use super::Options;
use super::bridge::BridgeMessage;
use orrery_scenario::{Action, Script};

/// A handle that sends script directives to a served cluster.
#[derive(Clone)]
pub struct ControlHandle {
    sender: SyncSender<BridgeMessage>,
    /// The script header that declares the cluster's machines, so that directives can name them.
    setup: String,
}

impl ControlHandle {
    pub(super) fn new(options: &Options, sender: SyncSender<BridgeMessage>) -> Self {
        let Options { masters, workers, .. } = options;
        let setup = format!("cluster kubeadm\nmasters {masters}\nnodes {workers}\n");
        Self { sender, setup }
    }

    /// Executes a directive such as `stop kube-apiserver master-1`, or returns why it is invalid.
    pub fn execute(&self, line: &str) -> Result<(), String> {
        let (script, problems) = Script::parse(&format!("{}{line}\n", self.setup));
        if let Some(problem) = problems.first() {
            return Err(problem.message.clone());
        }
        let action = script.steps.into_iter().next_back().map(|step| step.action);
        match action {
            Some(Action::Do(command)) => {
                let stopped = |_| "the cluster has stopped".to_owned();
                self.sender.send(BridgeMessage::Execute(command)).map_err(stopped)
            }
            _ => Err("only machine, process and network directives are supported here".to_owned()),
        }
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `execute`")]
    pub fn give(&self, line: &str) -> Result<(), String> {
        self.execute(line)
    }
}
