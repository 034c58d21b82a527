//! Containers that a person has made past Kubernetes, of which the kubelet knows nothing.
//!
//! Their programs run as those of pods do, and are gone through when somebody looks. Departure:
//! they have no network, as with `--network none`, and no volumes.

use std::sync::Arc;

use orrery_api::types::Container;
use orrery_api::{Codec, Str, Value};
use orrery_kubelet::workload::{self, Disks, Inside, Named, Scene};
use orrery_programs::net::Heard;
use orrery_programs::{Input, Place};
use orrery_sim::{Duration, Time};

/// How often programs are woken one by one in one look; the rest of the time passes at once.
const ROUNDS: usize = 1000;
/// How long a program waits that asks again at once.
const REFUSAL: Duration = Duration::from_millis(10);

/// A container.
#[derive(Clone, Debug)]
pub struct Foreign {
    /// Its namespace in containerd.
    pub namespace: String,
    /// Its identity.
    pub id: String,
    /// Its name.
    pub name: Str,
    /// The whole name of its image.
    pub image: Str,
    /// What it runs.
    pub words: Vec<Str>,
    /// When it started.
    pub since: Time,
    /// Its exit code and when it ended, if it has.
    pub ended: Option<(i32, Time)>,
    /// Up to when its programs have been gone through.
    seen: Time,
    state: Arc<(Inside, Disks)>,
}

impl Foreign {
    /// Starts a container of an image with these arguments and variables.
    ///
    /// # Errors
    ///
    /// What runc says of a program that it cannot start.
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

    /// Lets everything happen that has happened by `now`.
    pub fn advance(&mut self, now: Time) {
        self.wait(now, |_| false);
    }

    /// Lets time pass until `limit`, until the container ends, or until `is_done`. Says until when.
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

    /// Tells it to end, and kills it after `grace`. Says how long that takes.
    pub fn stop(&mut self, now: Time, grace: Duration) -> Duration {
        let (inside, _) = Arc::make_mut(&mut self.state);
        if !grace.is_zero() {
            inside.signal(&self.name, now, "TERM");
        }
        inside.signal(&self.name, now + grace, "KILL");
        self.wait(now + grace, |_| false).since(now)
    }

    /// Its machine loses its power.
    pub fn lose_power(&mut self, now: Time) {
        self.advance(now);
        self.ended.get_or_insert((255, now));
    }

    /// Runs another program in it for at most `patience`: what that prints, its exit code, and how
    /// long it takes.
    ///
    /// # Errors
    ///
    /// Why it cannot be started.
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

    /// All that it has printed.
    pub fn log(&self) -> String {
        let log = self.state.0.log(&self.name, 0).into_iter().flat_map(|log| log.iter());
        log.map(|said| said.text.as_str()).collect()
    }
}
