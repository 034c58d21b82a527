//! Unmanaged containers: created with `ctr`, `nerdctl` or `docker`, and unknown to the kubelet.
//!
//! Their processes run like those of pods, but are advanced lazily, when inspected. Departure: they
//! have no network, as with `--network none`, and no volumes.

use std::sync::Arc;

use orrery_api::types::Container;
use orrery_api::{Codec, Str, Value};
use orrery_kubelet::workload::{self, Disks, Inside, Named, Scene};
use orrery_programs::net::Heard;
use orrery_programs::{Input, Place};
use orrery_sim::{Duration, Time};

/// Maximum number of wake-ups simulated per advance; the remaining time passes in one step.
const ROUNDS: usize = 1000;
/// The delay between network attempts of a process that retries immediately.
const REFUSAL: Duration = Duration::from_millis(10);

/// A container created outside Kubernetes.
#[derive(Clone, Debug)]
pub struct Foreign {
    /// The containerd namespace.
    pub namespace: String,
    pub id: String,
    pub name: Str,
    /// The fully qualified image name.
    pub image: Str,
    /// The command and its arguments.
    pub words: Vec<Str>,
    pub since: Time,
    /// The exit code and exit time; `None` while running.
    pub ended: Option<(i32, Time)>,
    /// The time up to which its processes have been simulated.
    seen: Time,
    state: Arc<(Inside, Disks)>,
}

impl Foreign {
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
        let words = workload::words(&Container::load(&container), &[]);
        let hostname = Str::from(format!("{id:.12}"));
        let usual =
            ["HOME=/root", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"];
        let pairs = usual.iter().chain(variables).filter_map(|it| it.split_once('='));
        let env = pairs.chain([("HOSTNAME", &*hostname)]).map(|(a, b)| (a.into(), b.into()));
        let scene = Scene {
            name: name.into(),
            started: now,
            image: Named::new(&image),
            directory: workload::directory(&image).into(),
            env: env.collect(),
            place: Place {
                full_name: hostname.clone(),
                hostname,
                address: "127.0.0.1".into(),
                user: workload::user(&image),
                flavour: workload::flavour(&image),
                ..Place::default()
            },
            ..Scene::default()
        };
        let (mut inside, mut disks) = (Inside::default(), Disks::default());
        inside.begin(0, scene, &words, &Input::Nothing, &mut disks).map_err(|why| {
            format!("OCI runtime create failed: runc create failed: unable to start container process: {why}")
        })?;
        let (namespace, id, name) = (namespace.to_owned(), id.to_owned(), name.into());
        let state = Arc::new((inside, disks));
        Ok(Self { namespace, id, name, image, words, since: now, ended: None, seen: now, state })
    }

    /// Runs the container's processes up to `now`.
    pub fn advance(&mut self, now: Time) {
        self.wait(now, |_| false);
    }

    /// Advances until `limit`, container exit or `is_done`, and returns the time reached.
    fn wait(&mut self, limit: Time, is_done: impl Fn(&Inside) -> bool) -> Time {
        if let Some((_, at)) = self.ended {
            return at;
        }
        let (inside, disks) = Arc::make_mut(&mut self.state);
        for round in 1..=ROUNDS {
            for call in inside.take_calls() {
                inside.hear(&call, &call.ip.map_or(Heard::Unknown, Heard::Refused), disks);
            }
            if !is_done(inside) {
                let next = inside.has_calls().then(|| self.seen + REFUSAL).or(inside.next_event());
                let next = next.filter(|_| round < ROUNDS).map_or(limit, |next| next.min(limit));
                self.seen = self.seen.max(next);
                inside.advance(self.seen, disks);
            }
            if let Some(ended) = inside.take_ended().pop() {
                self.ended = Some((ended.end.code, ended.at));
                return ended.at;
            }
            if is_done(inside) || self.seen >= limit {
                break;
            }
        }
        self.seen
    }

    /// Sends SIGTERM, then SIGKILL after `grace`. Returns how long the container takes to exit.
    pub fn stop(&mut self, now: Time, grace: Duration) -> Duration {
        let (inside, _) = Arc::make_mut(&mut self.state);
        if !grace.is_zero() {
            inside.signal(&self.name, now, "TERM");
        }
        inside.signal(&self.name, now + grace, "KILL");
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
        words: &[Str],
        now: Time,
        patience: Duration,
    ) -> Result<(String, i32, Duration), String> {
        if self.ended.is_some() {
            return Err(format!("container {} is not running", self.id));
        }
        let (inside, disks) = Arc::make_mut(&mut self.state);
        let channel = inside.exec(&self.name, words, (&Input::Nothing, false), disks)?;
        let until = self.wait(now + patience, |inside| inside.end_of(channel).is_some());
        let (code, text) =
            Arc::make_mut(&mut self.state).0.ended(channel, true).unwrap_or_default();
        Ok((text, code, until.since(now)))
    }

    /// Returns all output of the container.
    pub fn log(&self) -> String {
        let log = self.state.0.log(&self.name, 0).into_iter().flat_map(|log| log.iter());
        log.map(|said| said.text.as_str()).collect()
    }
}
