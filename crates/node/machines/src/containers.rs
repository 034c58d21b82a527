//! Unmanaged containers: created with `ctr`, `nerdctl` or `docker`, and unknown to the kubelet.
//!
//! Their processes run like those of pods, but are advanced lazily, when inspected. Departure: they
//! have no network, as with `--network none`, and no volumes.

use std::sync::Arc;

use orrery_api::types::Container;
use orrery_api::{Codec, Str, Value};
use orrery_images::{self as images, ContainerConfig, Disks, PodProcesses, ResolvedImage};
use orrery_sim::{Duration, Time};
use orrery_userland::net::NetResult;
use orrery_userland::{Input, ProcessEnv};

/// Maximum number of wake-ups simulated per advance; the remaining time passes in one step.
const ROUNDS_MAX: usize = 1000;
/// The delay between network attempts of a process that retries immediately.
const RETRY_DELAY: Duration = Duration::from_millis(10);

/// A container created outside Kubernetes.
#[derive(Clone, Debug)]
pub struct UnmanagedContainer {
    /// The containerd namespace.
    pub namespace: String,
    pub id: String,
    pub name: Str,
    /// The fully qualified image name.
    pub image: Str,
    /// The command and its arguments.
    pub argv: Vec<Str>,
    pub started_at: Time,
    /// The exit code and exit time; `None` while running.
    pub ended: Option<(i32, Time)>,
    /// The time up to which its processes have been simulated.
    advanced_to: Time,
    state: Arc<(PodProcesses, Disks)>,
}

impl UnmanagedContainer {
    /// Starts a container from an image with these arguments and environment variables.
    ///
    /// # Errors
    ///
    /// Returns runc's message if the process cannot be started.
    pub fn start(
        (namespace, id, name): (&str, &str, &str),
        (image, args): (Str, &[&str]),
        variables: &[&str],
        now: Time,
    ) -> Result<Self, String> {
        let args = args.iter().copied().map(Value::from).collect();
        let container = Value::map([("args", args), ("image", image.clone().into())]);
        let argv = images::argv(&Container::load(&container), &[]);
        let hostname = Str::from(format!("{id:.12}"));
        let default_env =
            ["HOME=/root", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"];
        let pairs = default_env.iter().chain(variables).filter_map(|it| it.split_once('='));
        let env = pairs.chain([("HOSTNAME", &*hostname)]).map(|(a, b)| (a.into(), b.into()));
        let scene = ContainerConfig {
            name: name.into(),
            started: now,
            image: ResolvedImage::new(&image),
            directory: images::directory(&image).into(),
            env: env.collect(),
            place: ProcessEnv {
                fqdn: hostname.clone(),
                hostname,
                address: "127.0.0.1".into(),
                uid: images::user(&image),
                flavour: images::flavour(&image),
                ..ProcessEnv::default()
            },
            ..ContainerConfig::default()
        };
        let mut processes = PodProcesses::default();
        let mut disks = Disks::default();
        processes.begin(0, scene, &argv, &Input::Null, &mut disks).map_err(|reason| {
            format!("OCI runtime create failed: runc create failed: unable to start container process: {reason}")
        })?;
        let namespace = namespace.to_owned();
        let id = id.to_owned();
        let name = name.into();
        let state = Arc::new((processes, disks));
        Ok(Self {
            namespace,
            id,
            name,
            image,
            argv,
            started_at: now,
            ended: None,
            advanced_to: now,
            state,
        })
    }

    /// Runs the container's processes up to `now`.
    pub fn advance(&mut self, now: Time) {
        self.wait(now, |_| false);
    }

    /// Advances until `limit`, container exit or `is_done`, and returns the time reached.
    fn wait(&mut self, limit: Time, is_done: impl Fn(&PodProcesses) -> bool) -> Time {
        if let Some((_, at)) = self.ended {
            return at;
        }
        let (processes, disks) = Arc::make_mut(&mut self.state);
        for round in 1..=ROUNDS_MAX {
            for call in processes.take_calls() {
                processes.complete_call(
                    &call,
                    &call.ip.map_or(NetResult::UnknownHost, NetResult::Refused),
                    disks,
                );
            }
            if !is_done(processes) {
                let next = processes
                    .shortest_pause()
                    .map(|pause| self.advanced_to + pause.max(RETRY_DELAY))
                    .or(processes.next_event());
                let next =
                    next.filter(|_| round < ROUNDS_MAX).map_or(limit, |next| next.min(limit));
                self.advanced_to = self.advanced_to.max(next);
                processes.advance(self.advanced_to, disks);
            }
            if let Some(ended) = processes.take_ended().pop() {
                self.ended = Some((ended.end.code, ended.at));
                return ended.at;
            }
            if is_done(processes) || self.advanced_to >= limit {
                break;
            }
        }
        self.advanced_to
    }

    /// Sends SIGTERM, then SIGKILL after `grace`. Returns how long the container takes to exit.
    pub fn stop(&mut self, now: Time, grace: Duration) -> Duration {
        let (processes, _) = Arc::make_mut(&mut self.state);
        if !grace.is_zero() {
            processes.signal(&self.name, now, "TERM");
        }
        processes.signal(&self.name, now + grace, "KILL");
        self.wait(now + grace, |_| false).since(now)
    }

    /// Ends the container with exit code 255 because its machine lost power.
    pub fn lose_power(&mut self, now: Time) {
        self.advance(now);
        self.ended.get_or_insert((255, now));
    }

    /// Runs a command in the container for at most `timeout`. Returns its output, exit code and
    /// duration.
    ///
    /// # Errors
    ///
    /// Fails if the container is not running or the command cannot be started.
    pub fn exec(
        &mut self,
        argv: &[Str],
        now: Time,
        timeout: Duration,
    ) -> Result<(String, i32, Duration), String> {
        if self.ended.is_some() {
            return Err(format!("container {} is not running", self.id));
        }
        let (processes, disks) = Arc::make_mut(&mut self.state);
        let channel = processes.exec(&self.name, argv, (&Input::Null, false), disks)?;
        let until = self.wait(now + timeout, |processes| processes.end_of(channel).is_some());
        let (code, text) =
            Arc::make_mut(&mut self.state).0.ended(channel, true).unwrap_or_default();
        Ok((text, code, until.since(now)))
    }

    /// Returns all output of the container.
    pub fn log(&self) -> String {
        let log = self.state.0.log(&self.name, 0).into_iter().flat_map(|log| log.iter());
        log.map(|line| line.text.as_str()).collect()
    }
}
