//! What containers use of their machine.
//!
//! Models what cgroups count. A program that never rests uses a processor, or what its container
//! may have of one; a server uses a little for each request; everything else is at rest. How much
//! memory programs take, and a request, are facts of their images, measured in public and rounded.

use super::Disks;
use super::images::tag;
use super::room::Room;
use crate::Reference;
use orrery_sim::{Duration, Time};

/// How much processor time a container has used.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Meter {
    spent: Duration,
    /// How many programs have not rested since when.
    busy: u32,
    since: Time,
}

impl Meter {
    /// So many programs never rest from now on; `limit` is how many thousandths of a processor they
    /// may have.
    pub fn note(&mut self, busy: u32, limit: Option<u64>, now: Time) {
        if busy != self.busy {
            self.spent = self.spent(limit, now);
            (self.busy, self.since) = (busy, now);
        }
    }

    /// A request has been answered.
    pub fn serve(&mut self, takes: Duration) {
        self.spent += takes;
    }

    /// The processor time up to now.
    pub fn spent(&self, limit: Option<u64>, now: Time) -> Duration {
        let whole = u64::from(self.busy) * 1000;
        let milli = limit.map_or(whole, |limit| limit.min(whole));
        let micros = now.since(self.since).as_micros() as u64;
        self.spent + Duration::from_micros(micros.saturating_mul(milli) / 1000)
    }
}

/// What the program `stress` is told to take.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stress {
    /// How many of its workers never rest.
    pub busy: u32,
    /// How many bytes they take together.
    pub bytes: u64,
}

impl Stress {
    /// What these arguments ask for.
    pub fn read(args: &[&str]) -> Self {
        let value = |names: &[&str]| {
            args.windows(2).find(|pair| names.contains(&pair[0])).map(|pair| pair[1])
        };
        let count = |names| value(names).and_then(|it| it.parse::<u16>().ok()).map_or(0, u32::from);
        let (cpu, vm) = (count(&["--cpu", "-c"]), count(&["--vm", "-m"]));
        let each = value(&["--vm-bytes"]).and_then(orrery_programs::bytes).unwrap_or(256 << 20);
        let busy = if args.contains(&"--vm-hang") { cpu } else { cpu + vm };
        Self { busy, bytes: each.saturating_mul(vm.into()).min(1 << 50) }
    }

    /// What a container takes whose command is `stress`.
    pub fn of(container: &orrery_api::types::Container) -> Option<Self> {
        let words = container.command.iter().chain(container.args.iter()).map(|word| word.as_str());
        (words.clone().next()? == "stress").then(|| Self::read(&words.collect::<Vec<_>>()))
    }
}

/// The last part of the name of an image.
fn short(image: &str) -> String {
    let path = Reference::parse(image).map(|known| known.path.to_string()).unwrap_or_default();
    path.rsplit('/').next().unwrap_or_default().to_owned()
}

/// The processor time of one request to a server.
pub fn of_request(image: &str) -> Duration {
    match short(image).as_str() {
        // It computes a million square roots.
        "hpa-example" => Duration::from_micros(6000),
        "nginx" | "httpd" => Duration::from_micros(60),
        _ => Duration::from_micros(200),
    }
}

/// How many bytes the programs of an image take at rest.
pub fn memory_of(image: &str) -> u64 {
    let kib: u64 = match short(image).as_str() {
        "busybox" | "alpine" | "pause" => 280,
        "nginx" if tag(image).contains("alpine") => 3_200,
        "nginx" => 3_900,
        "httpd" => 6_100,
        "redis" => 3_600,
        "memcached" => 2_000,
        "postgres" => 27_000,
        "mysql" => 450_000,
        "mariadb" => 92_000,
        "mongo" => 150_000,
        "hpa-example" => 11_000,
        "node" => 42_000,
        "python" => 9_500,
        "coredns" => 14_500,
        "kube-proxy" => 17_000,
        "metrics-server" => 21_000,
        "etcd" => 48_000,
        "kube-apiserver" => 260_000,
        "kube-controller-manager" => 52_000,
        "kube-scheduler" => 24_000,
        _ => 12_000,
    };
    kib << 10
}

/// How many bytes a container takes: its programs, and what it has on disks that lie in memory.
pub fn memory(room: &Room, disks: &Disks) -> u64 {
    let mounts = room.scene.mounts.iter();
    let disks = mounts.filter_map(|mount| disks.get(&mount.disk)).filter(|disk| disk.is_memory);
    memory_of(&room.scene.image) + disks.map(|disk| disk.bytes()).sum::<u64>()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_never_rests_uses_what_there_is() {
        let at = Time::from_secs;
        let mut meter = Meter::default();
        meter.note(1, Some(100), at(10));
        assert_eq!(meter.spent(Some(100), at(20)), Duration::from_secs(1));
        meter.note(2, Some(100), at(20));
        meter.note(0, Some(100), at(30));
        meter.serve(Duration::from_secs(3));
        assert_eq!(meter.spent(Some(100), at(90)), Duration::from_secs(5));
        assert!(memory_of("docker.io/library/mysql:8") > memory_of("busybox:1.37"));
    }
}
