//! Calls that fail because of where they were typed, and the commands that reach their targets.
//!
//! The terminal notes each network program that starts. The owner of the cluster knows what its
//! address stands for, and answers with a [`Detour`].

use std::fmt;

use orrery_api::Str;
use orrery_userland::ProgramState;
use orrery_userland::net::NetRequest;

use crate::world::Workstation;
use crate::{Hint, Terminal};

/// Maximum number of attempts that wait to be taken.
const ATTEMPTS_MAX: usize = 8;

/// A network program that has started.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub argv: Vec<Str>,
    pub host: Str,
    pub port: Option<u16>,
    /// The environment ID of the machine it runs on.
    pub env_id: u16,
    shell: usize,
}

/// What an address that cannot be reached stands for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DetourKind {
    /// A cluster IP or a pod's IP.
    ClusterAddress,
    ServiceName,
    /// A node port, called on localhost.
    NodePort,
}

/// Another way to the target of an [`Attempt`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Detour {
    pub kind: DetourKind,
    /// The address, name or port that was called.
    pub target: Str,
    /// The command line that reaches it.
    pub line: String,
}

impl fmt::Display for Detour {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let explanation = match self.kind {
            DetourKind::ClusterAddress => {
                "is an address inside the cluster, and this terminal is outside it. Call it from \
                 a node"
            }
            DetourKind::ServiceName => {
                "is a Service's name, which resolves only in pods, and neither on the workstation \
                 nor after ssh to a node. Call it from a pod"
            }
            DetourKind::NodePort => {
                "is a node port, and localhost is not a node. Log in to one with ssh, or use its \
                 address"
            }
        };
        write!(f, "{} {explanation}: {}", self.target, self.line)
    }
}

impl Workstation {
    /// Makes the first call of a network program, and notes the attempt.
    pub(crate) fn first_call(
        &mut self,
        id: u32,
        env_id: u16,
        argv: &[Str],
        request: NetRequest,
    ) -> ProgramState {
        let host = Str::from(request.host().unwrap_or_default());
        let port = request.port();
        let state = self.call(id, request);
        // A local port that nothing serves is refused at once.
        let is_served = matches!(host.as_str(), "localhost" | "127.0.0.1")
            && matches!(state, ProgramState::External);
        if !is_served && self.attempts.len() < ATTEMPTS_MAX {
            let shell = self.current_shell;
            self.attempts.push(Attempt { argv: argv.into(), host, port, env_id, shell });
        }
        state
    }
}

impl Terminal {
    #[doc(hidden)]
    pub fn has_attempts(&self) -> bool {
        !self.world.attempts.is_empty()
    }

    #[doc(hidden)]
    pub fn take_attempts(&mut self) -> Vec<Attempt> {
        std::mem::take(&mut self.world.attempts)
    }

    /// Shows a command's first detour: at once if its call will hang, and else after its output.
    #[doc(hidden)]
    pub fn show_detour(&mut self, attempt: &Attempt, detour: Detour) {
        let Some(shell) = self.world.shells.get_mut(attempt.shell) else { return };
        let command = shell.screen.commands_end();
        if shell.detoured.replace(command) == Some(command) {
            return;
        }
        let will_hang = detour.kind == DetourKind::ClusterAddress;
        shell.hints.add(Hint::Detour(detour));
        if will_hang || !self.view(attempt.shell).is_busy() {
            self.world.shells[attempt.shell].print_hints();
        }
    }
}
