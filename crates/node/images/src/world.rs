//! A container as the world of its processes: their clock, output, programs and neighbors.

use super::container::{ContainerInstance, Decline, ExecOutput};
use super::dependencies::StartupGate;
use super::view::View;
use super::{launch, shutdown};
use orrery_api::Str;
use orrery_sim::{Duration, Printout, Time};
use orrery_userland::shell::Shell;
use orrery_userland::{Attachment, ProcessEnv, ProcessStatus, ProgramState, Stream, World};

impl World for View<'_> {
    fn now(&self) -> Time {
        self.now
    }

    fn process_env(&self) -> &ProcessEnv {
        &self.container().env
    }

    fn enter(&mut self, attachment: Attachment) {
        self.attachment = attachment;
        self.failed_file.take();
        let container = self.container_mut();
        container.env.has_terminal = container.tty_channels.contains(&attachment.channel);
    }

    fn print(&mut self, stream: Stream, text: &str) {
        let now = self.now;
        let channel = self.attachment.channel;
        if stream == Stream::Err {
            self.state_failed_file();
        }
        match channel {
            0 => self.container_mut().log(now, stream, text),
            _ => {
                let decline = self.container_mut().take_declined(channel);
                let has_declined = &mut self.container_mut().stated_by_exec.has_declined;
                *has_declined |= decline == Some(Decline::Request);
                self.output.push(ExecOutput { channel, stream, text: text.into(), decline });
            }
        }
    }

    fn on_declined(&mut self, _: &str) {
        let channel = self.attachment.channel;
        self.container_mut().declined = Some((channel, Decline::Request));
    }

    fn on_missing_program(&mut self, name: &Str) {
        self.state(crate::Cause::UnknownProgram(name.clone()));
    }

    fn has_program(&self, program: &str) -> bool {
        self.has_installed(program, false)
    }

    fn start(&mut self, id: u32, argv: &[Str], input: Option<&str>, shell: &Shell) -> ProgramState {
        match launch::start(self, id, argv, input, shell) {
            // The annotation stands for a handler that the program would otherwise lack.
            ProgramState::Running { end, on_term: None }
                if self.container().overrides.0.on_sigterm.is_some() =>
            {
                ProgramState::Running { end, on_term: Some((Duration::ZERO, 0)) }
            }
            // Its run time begins once its calls connect.
            ProgramState::Running { end: Some(end), on_term }
                if self.container().startup_gate == StartupGate::Waiting(None)
                    && self.container().main_pid == id =>
            {
                self.container_mut().startup_gate = StartupGate::Waiting(Some(end));
                ProgramState::Running { end: None, on_term }
            }
            state => state,
        }
    }

    fn on_termination(&mut self, id: u32, after: Duration, code: i32) -> Option<Duration> {
        shutdown::begin(self, id, (after, code))
    }

    fn start_interactive(&mut self, id: u32, argv: &[Str], shell: &Shell) -> ProgramState {
        launch::start_interactive(self, id, argv, shell)
    }

    fn send_line(&mut self, id: u32, line: Option<&str>) -> ProgramState {
        let client = self.calls.clients.remove(&id);
        client.map_or(ProgramState::NotFound, |client| client.read_line(self, id, line))
    }

    fn call_count(&self) -> u64 {
        self.calls.count
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        self.visible_processes()
    }

    fn process_status(&self, pid: u32) -> ProcessStatus {
        self.status_of(pid)
    }

    fn pid_offset(&self) -> i64 {
        self.namespace_offset()
    }

    fn signal_error(&self, id: u32) -> Option<Printout> {
        self.refuses_signal(id)
    }

    fn absorbs_signal(&mut self, id: u32, signal: &str) -> bool {
        self.signal_server(id, signal)
    }

    fn is_init(&self, id: u32) -> bool {
        let is_init = |it: &ContainerInstance| it.main_pid == id && it.runs_init();
        self.containers.iter().flatten().any(is_init)
    }

    fn on_out_of_memory(&mut self) {
        let now = self.now;
        if !self.container().config.kills_one_process {
            self.container_mut().kill_for_memory(now);
        }
    }

    fn is_out_of_memory(&self) -> bool {
        self.container().is_oom_killed
    }

    fn mount_points(&self) -> Vec<Str> {
        let mounts = self.container().config.mounts.iter().map(|mount| mount.at.clone());
        [Str::new_static("/")].into_iter().chain(mounts).collect()
    }

    fn disk_usage(&self, path: &str) -> (Str, u64, u64, Str) {
        const DISK: (u64, u64) = (61_255_492, 18_482_284);
        let Some((mount, _)) = self.mount_at(path) else {
            return ("overlay".into(), DISK.0, DISK.1, "/".into());
        };
        let disk = self.disks.get(&mount.disk);
        match disk.filter(|disk| disk.is_memory) {
            Some(disk) => {
                let size = disk.limit.unwrap_or(2 << 30) / 1024;
                ("tmpfs".into(), size, disk.bytes().div_ceil(1024), mount.at.clone())
            }
            None => ("/dev/sda1".into(), DISK.0, DISK.1, mount.at.clone()),
        }
    }
}
