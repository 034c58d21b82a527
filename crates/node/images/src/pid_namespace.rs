//! PID namespaces: the processes that a container sees, their numbers, and which it may signal.
//!
//! Models pid_namespaces(7). Departure: the node's namespace shows the node's daemons, and not the
//! processes of other pods.

use super::capabilities::KILL;
use super::container::ContainerInstance;
use super::container_config::PidNamespace;
use super::listeners::Handler;
use super::nginx;
use super::view::View;
use orrery_api::Str;
use orrery_sim::{Printout, declined};
use orrery_userland::{Attachment, ProcessEntry, ProcessStatus};

/// The user and group of the pod's `pause` process.
const PAUSE_OWNER: (u32, u32) = (65_535, 65_535);
/// The processes of a node, each with its PID and its memory in MiB.
const DAEMONS: [(u32, &str, u64); 4] = [
    (1, "/sbin/init", 12),
    (240, "/lib/systemd/systemd-journald", 14),
    (520, "/usr/bin/containerd", 60),
    (730, "/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml", 90),
];

impl ContainerInstance {
    /// Returns whether its main process is PID 1, which ignores signals that it does not handle.
    pub(crate) fn runs_init(&self) -> bool {
        self.config.pid_namespace == PidNamespace::Own
    }
}

impl View<'_> {
    fn container_of(&self, process: &ProcessEntry) -> Option<&ContainerInstance> {
        self.containers.get(usize::from(process.env_id))?.as_ref()
    }

    /// Returns the container whose namespace `container` is in.
    fn namespace_owner<'a>(&'a self, container: &'a ContainerInstance) -> &'a ContainerInstance {
        let PidNamespace::Container(name) = &container.config.pid_namespace else {
            return container;
        };
        self.containers.iter().flatten().find(|it| it.config.name == *name).unwrap_or(container)
    }

    fn is_visible(&self, process: &ProcessEntry) -> bool {
        let own = &self.namespace_owner(self.container()).config;
        matches!(own.pid_namespace, PidNamespace::Pod | PidNamespace::Node)
            || self
                .container_of(process)
                .is_some_and(|it| self.namespace_owner(it).config.name == own.name)
    }

    /// Returns what the current container's namespace adds to the ID of a process.
    pub(crate) fn namespace_offset(&self) -> i64 {
        let owner = self.namespace_owner(self.container());
        match owner.config.pid_namespace {
            PidNamespace::Pod => 6,
            PidNamespace::Node => 4000,
            _ => 1 - i64::from(owner.main_pid),
        }
    }

    fn pid_of(&self, id: u32) -> u32 {
        u32::try_from(i64::from(id) + self.namespace_offset()).unwrap_or(0)
    }

    /// Returns the processes of the namespace that belong to no container, with their memory in
    /// MiB.
    fn outer_processes(&self) -> &'static [(u32, &'static str, u64)] {
        match self.container().config.pid_namespace {
            PidNamespace::Pod => &[(1, "/pause", 1)],
            PidNamespace::Node => &DAEMONS,
            _ => &[],
        }
    }

    /// Returns the PID and command of each visible process, in order.
    pub(crate) fn visible_processes(&self) -> Vec<(u32, Str)> {
        let title = |process: &ProcessEntry| match process.command.starts_with("nginx -g") {
            true => format!("nginx: master process {}", process.command).into(),
            false => process.command.clone(),
        };
        let own = self.processes.iter().filter(|it| self.is_visible(it));
        let outer = self.outer_processes().iter().map(|(pid, it, _)| (*pid, Str::new_static(it)));
        let all = outer.chain(own.map(|it| (self.pid_of(it.id), title(it))));
        all.collect::<orrery_sim::VecMap<_, _>>().into_iter().collect()
    }

    /// Returns the status of a visible process. A container's memory counts for its main process,
    /// and its CPU time for its busy ones or else for that too.
    pub(crate) fn status_of(&self, pid: u32) -> ProcessStatus {
        if let Some((_, name, memory)) = self.outer_processes().iter().find(|it| it.0 == pid) {
            let owner = Some(if *name == "/pause" { PAUSE_OWNER } else { (0, 0) });
            let parent = u32::from(pid != 1);
            let memory = memory << 20;
            return ProcessStatus { parent, owner, memory, ..ProcessStatus::default() };
        }
        let found = self.processes.iter().find(|it| self.pid_of(it.id) == pid);
        let Some((process, container)) = found.and_then(|it| Some((it, self.container_of(it)?)))
        else {
            return ProcessStatus::default();
        };
        let config = &container.config;
        let is_main = process.id == container.main_pid;
        let busy = container.meter.busy();
        let cpu_time = container.meter.spent(container.cpu_rate(), self.now) / busy.max(1);
        let is_parent_alive = self.processes.iter().any(|it| it.id == process.parent);
        ProcessStatus {
            // An orphan is adopted by PID 1.
            parent: match is_parent_alive {
                true => self.pid_of(process.parent),
                false => u32::from(process.parent != 0),
            },
            owner: Some((config.place.uid, config.place.gid)),
            memory: match is_main {
                true => container.process_memory(self.now),
                false => config.image.memory.min(ProcessStatus::SMALL_MEMORY),
            },
            cpu_time: if process.is_busy || is_main && busy == 0 {
                cpu_time
            } else {
                <_>::default()
            },
            is_busy: process.is_busy,
        }
    }

    /// Returns why the current container may not signal a process.
    pub(crate) fn refuses_signal(&self, id: u32) -> Option<Printout> {
        let config = &self.container().config;
        if id == 0 && !self.outer_processes().is_empty() {
            return Some(declined!(
                "signaling a process outside the pod's containers is not simulated"
            ));
        }
        let process = self.processes.iter().find(|it| it.id == id)?;
        let is_own_user = self.container_of(process)?.config.place.uid == config.place.uid;
        match self.is_visible(process) {
            true => {
                (!is_own_user && !config.is_capable(KILL)).then(|| "Operation not permitted".into())
            }
            false => Some("No such process".into()),
        }
    }

    /// Lets nginx reload its configuration on SIGHUP and reopen its logs on SIGUSR1. Returns
    /// whether it has taken the signal.
    pub(crate) fn signal_server(&mut self, id: u32, signal: &str) -> bool {
        let is_nginx = |it: &ContainerInstance| {
            it.main_pid == id
                && it.listeners.iter().any(|it| matches!(it.handler, Handler::Nginx(_)))
        };
        let found = self.containers.iter().position(|it| it.as_ref().is_some_and(is_nginx));
        let Some(at) = found.filter(|_| matches!(signal, "HUP" | "USR1")) else { return false };
        if signal == "HUP" {
            let own = Attachment { env_id: at as u16, channel: 0 };
            let sender = std::mem::replace(&mut self.attachment, own);
            nginx::reload(self);
            self.attachment = sender;
        }
        true
    }
}
