//! Deterministic, splittable random number generation.

use rand_pcg::Pcg64Mcg;
use rand_pcg::rand_core::Rng as _;

use super::{Duration, Fingerprint, Time};

/// A seeded generator of random integers.
///
/// Invariant: a draw depends on the seed, its purpose and its subject, so that an unrelated change
/// to the engine does not change it. Code therefore derives a generator for each decision, with
/// [`Rng::keyed`], [`Rng::nth`] or [`Rng::at`], and keeps a stream only for one purpose and
/// subject. Floating-point numbers are avoided because their last digits differ between machines.
#[derive(Clone, Debug)]
pub struct Rng {
    /// The seed of the generator that this one was derived from first.
    root: u64,
    seed: u64,
    /// The time of the last call to [`Rng::at`].
    restarted: Option<Time>,
    stream: Pcg64Mcg,
}

impl Rng {
    /// Creates the generator for `seed`.
    pub fn new(seed: u64) -> Self {
        let state = u128::from(seed) << 64 | u128::from(seed ^ 0x9e37_79b9_7f4a_7c15);
        Self { root: seed, seed, restarted: None, stream: Pcg64Mcg::new(state) }
    }

    /// Derives a generator named `label`. The result depends only on the seed and the label, not on
    /// how many numbers this generator has produced.
    pub fn split(&self, label: &str) -> Self {
        let mut hash = Fingerprint::new();
        hash.u64(self.seed);
        hash.str(label);
        Self { root: self.root, ..Self::new(hash.finish()) }
    }

    /// Returns the generator for one `purpose` and `subject`, such as a name and its prefix.
    ///
    /// Its numbers depend only on the seed and the arguments, so other draws do not change them.
    pub fn keyed(&self, purpose: &str, subject: &str) -> Self {
        self.split(purpose).split(subject)
    }

    /// Returns the generator for the `n`th draw of a `purpose`, or for a draw at microsecond `n`.
    pub fn nth(&self, purpose: &str, n: u64) -> Self {
        let mut hash = Fingerprint::new();
        hash.u64(self.seed);
        hash.str(purpose);
        hash.u64(n);
        Self { root: self.root, ..Self::new(hash.finish()) }
    }

    /// Returns the generator that all components of a cluster were derived from. Decisions that use
    /// it do not depend on which replica makes them.
    pub fn shared(&self) -> Self {
        Self::new(self.root)
    }

    /// Restarts the stream at each new time, so that only earlier draws at `now` affect the next.
    pub fn at(&mut self, now: Time) -> &mut Self {
        if self.restarted.replace(now) != Some(now) {
            self.stream = self.nth("", now.as_micros()).stream;
        }
        self
    }

    pub fn next_u64(&mut self) -> u64 {
        self.stream.next_u64()
    }

    /// Returns a number in `0..n`, or 0 if `n` is 0.
    pub fn below(&mut self, n: u64) -> u64 {
        // The high half of the product is uniform up to a bias of n / 2^64. Unlike rejection
        // sampling, it always consumes exactly one number.
        ((u128::from(self.next_u64()) * u128::from(n)) >> 64) as u64
    }

    /// Returns true with probability `per_million` / 1,000,000.
    pub fn chance(&mut self, per_million: u32) -> bool {
        self.below(1_000_000) < u64::from(per_million)
    }

    /// Returns a duration in `Duration::ZERO..=limit`.
    pub fn up_to(&mut self, limit: Duration) -> Duration {
        Duration::from_micros(self.below(limit.as_micros() as u64 + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn derived_generators_ignore_earlier_draws() {
        let mut quiet = Rng::new(7).split("a");
        let mut busy = Rng::new(7).split("a");
        busy.at(Time::from_secs(1)).next_u64();
        let first = |mut rng: Rng| rng.next_u64();
        assert_eq!(first(quiet.keyed("name", "web-")), first(busy.keyed("name", "web-")));
        assert_ne!(first(quiet.keyed("name", "web-")), first(quiet.keyed("uid", "web-")));
        assert_ne!(first(quiet.nth("name", 1)), first(quiet.nth("name", 2)));
        assert_eq!(first(quiet.shared()), first(Rng::new(7).split("b").shared()));
        let now = Time::from_secs(2);
        let drawn = quiet.at(now).next_u64();
        assert_eq!(drawn, busy.at(now).next_u64());
        assert_ne!(drawn, busy.at(now).next_u64());
    }

    #[test]
    fn split_depends_on_seed_and_label_alone() {
        let root = Rng::new(7);
        let mut advanced = root.clone();
        advanced.next_u64();
        assert_eq!(root.split("etcd").next_u64(), advanced.split("etcd").next_u64());
        assert_ne!(root.split("etcd").next_u64(), root.split("kubelet").next_u64());
        assert_ne!(Rng::new(8).split("etcd").next_u64(), root.split("etcd").next_u64());
    }

    #[test]
    fn below_is_in_range_and_roughly_uniform() {
        let mut rng = Rng::new(1);
        let mut seen = [0; 5];
        for _ in 0..1000 {
            seen[rng.below(5) as usize] += 1;
        }
        assert!(seen.iter().all(|&n| n > 150), "{seen:?}");
        assert_eq!(rng.below(0), 0);
    }
}
