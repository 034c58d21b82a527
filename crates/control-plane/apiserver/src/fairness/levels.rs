//! Priority levels: concurrency limits, seat borrowing and fair queuing.
//!
//! Models the limits of apiserver/pkg/util/flowcontrol/apf_controller.go, and the queues of
//! fairqueuing/queueset and shufflesharding.
//!
//! Departures: every request takes one seat, however much it reads. A level's demand is its peak
//! since its limit was last set, not a smoothed average.

use std::collections::VecDeque;

use crate::cache::WatchCache;
use orrery_api::{Object, Resource, Str, Value};
use orrery_sim::VecMap;

/// A priority level and its queues.
#[derive(Clone, Debug)]
pub(super) struct PriorityLevel<T> {
    pub name: Str,
    /// Maximum number of in-flight requests; `None` if the level is exempt.
    pub limit: Option<u32>,
    /// Peak number of in-flight plus queued requests since the limit was last set.
    pub peak: u32,
    bounds: SeatBounds,
    queuing: Option<Queuing>,
    /// The non-empty queues, by index.
    queues: VecMap<u32, Queue<T>>,
    /// The virtual time of the last dispatch. New queues start from it.
    virtual_time: u64,
    enqueue_count: usize,
}

/// A level's nominal concurrency limit, and its bounds after lending and borrowing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct SeatBounds {
    nominal: u32,
    min: u32,
    max: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Queuing {
    queues: u32,
    hand_size: u32,
    length_max: usize,
}

#[derive(Clone, Debug)]
struct Queue<T> {
    /// The queued requests, each with the ticket it got on arrival.
    waiting: VecDeque<(u32, T)>,
    /// The virtual time of this queue's next dispatch.
    virtual_time: u64,
}

/// Builds the priority levels from the cache, for a server concurrency limit of `total`.
pub(super) fn from_cache<T>(cache: &WatchCache, total: u32) -> Vec<PriorityLevel<T>> {
    let all = cache.collection(Resource::PRIORITYLEVELCONFIGURATIONS);
    let all: Vec<&Object> = all.into_iter().flat_map(|all| all.iter()).collect();
    let spec_of = |object: &Object| {
        let spec = object.part("spec");
        let limited = spec.at("limited");
        if limited.is_null() { (spec.at("exempt").clone(), true) } else { (limited.clone(), false) }
    };
    let specs: Vec<(Value, bool)> = all.iter().map(|object| spec_of(object)).collect();
    let shares = |spec: &Value| number(spec.at("nominalConcurrencyShares"));
    let sum = specs.iter().map(|(spec, _)| shares(spec)).sum::<u64>().max(1);
    let mut levels: Vec<PriorityLevel<T>> = Vec::with_capacity(all.len());
    for (object, (spec, is_exempt)) in all.iter().zip(&specs) {
        let nominal = saturate_u32((u64::from(total) * shares(spec)).div_ceil(sum));
        let percent_of_nominal =
            |percent: u64| saturate_u32((u64::from(nominal) * percent + 50) / 100);
        let borrowed = spec.at("borrowingLimitPercent");
        let borrowed =
            if borrowed.is_null() { total } else { percent_of_nominal(number(borrowed)) };
        let shares = SeatBounds {
            nominal,
            min: nominal.saturating_sub(percent_of_nominal(number(spec.at("lendablePercent")))),
            max: nominal.saturating_add(borrowed),
        };
        let queuing = spec.at_path(&["limitResponse", "queuing"]);
        let queuing = (!queuing.is_null()).then(|| Queuing {
            queues: saturate_u32(number(queuing.at("queues"))).max(1),
            hand_size: saturate_u32(number(queuing.at("handSize"))).clamp(1, HAND_MAX),
            length_max: number(queuing.at("queueLengthLimit")) as usize,
        });
        levels.push(PriorityLevel {
            name: object.name().into(),
            limit: (!is_exempt).then_some(nominal),
            peak: 0,
            bounds: shares,
            queuing,
            queues: VecMap::new(),
            virtual_time: 0,
            enqueue_count: 0,
        });
    }
    adjust(&mut levels);
    levels
}

/// Maximum hand size. Models shufflesharding.Deal.
const HAND_MAX: u32 = 15;

fn number(value: &Value) -> u64 {
    value.as_int().and_then(|number| u64::try_from(number).ok()).unwrap_or(0)
}

fn saturate_u32(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// Redistributes seats by each level's demand since the last adjustment: every level gets the same
/// proportion of its demand, within its bounds. Models updateBorrowingLocked and
/// computeConcurrencyAllocation.
pub(super) fn adjust<T>(levels: &mut [PriorityLevel<T>]) {
    /// Proportions are in millionths.
    const SCALE: u64 = 1_000_000;
    let total: u64 = levels.iter().map(|level| u64::from(level.bounds.nominal)).sum();
    let share = |level: &PriorityLevel<T>, proportion: u64| {
        let SeatBounds { nominal, min, max } = level.bounds;
        let min = level.peak.min(nominal).max(min);
        let demand = u64::from(level.peak.max(min).max(1));
        let max = u64::from(max.max(min)) * SCALE;
        let min = u64::from(min) * SCALE;
        demand.saturating_mul(proportion).clamp(min, max)
    };
    let mut low = 0;
    let mut high = total * SCALE;
    while low < high {
        let middle = low + (high - low).div_ceil(2);
        let limited = levels.iter().filter(|level| level.limit.is_some());
        match limited.map(|level| share(level, middle)).sum::<u64>() <= total * SCALE {
            true => low = middle,
            false => high = middle - 1,
        }
    }
    for level in levels.iter_mut() {
        let limit = saturate_u32((share(level, low) + SCALE / 2) / SCALE);
        level.limit = level.limit.map(|_| limit.max(1));
        level.peak = 0;
    }
}

impl<T> PriorityLevel<T> {
    /// Returns the number of queued requests.
    pub(super) fn waiting(&self) -> usize {
        self.queues.values().map(|queue| queue.waiting.len()).sum()
    }

    /// Queues `request` in the shortest queue of the hand dealt to `hash`. Returns it as the error
    /// if that queue is full or the level does not queue.
    pub(super) fn enqueue(&mut self, hash: u64, ticket: u32, request: T) -> Result<(), T> {
        let Some(queuing) = self.queuing else { return Err(request) };
        let hand = queuing.deal(hash);
        let length = |index: u32| self.queues.get(&index).map_or(0, |queue| queue.waiting.len());
        // The offset rotates so that ties between queues are broken differently each time.
        let offset = self.enqueue_count % hand.len();
        let rotated = hand[offset..].iter().chain(&hand[..offset]);
        let index = *rotated.min_by_key(|index| length(**index)).expect("a hand has cards");
        self.enqueue_count = self.enqueue_count.wrapping_add(1);
        if length(index) >= queuing.length_max {
            return Err(request);
        }
        let virtual_time = self.virtual_time;
        let queue = self.queues.entry(index);
        let queue = queue.or_insert_with(|| Queue { waiting: VecDeque::new(), virtual_time });
        queue.waiting.push_back((ticket, request));
        Ok(())
    }

    /// Dequeues the head of the queue with the lowest virtual time.
    pub(super) fn dequeue(&mut self) -> Option<T> {
        let next = |queue: &Queue<T>| (queue.virtual_time, queue.waiting.front().map(|(n, _)| *n));
        let index = *self.queues.iter().min_by_key(|(_, queue)| next(queue))?.0;
        let queue = self.queues.get_mut(&index)?;
        self.virtual_time = queue.virtual_time;
        queue.virtual_time += 1;
        let request = queue.waiting.pop_front();
        self.queues.retain(|_, queue| !queue.waiting.is_empty());
        request.map(|(_, request)| request)
    }

    /// Removes and returns the queued requests that match `predicate`.
    pub(super) fn remove_queued(&mut self, predicate: impl Fn(u32, &T) -> bool) -> Vec<T> {
        let mut removed = Vec::new();
        for queue in self.queues.values_mut() {
            for (ticket, request) in std::mem::take(&mut queue.waiting) {
                match predicate(ticket, &request) {
                    true => removed.push(request),
                    false => queue.waiting.push_back((ticket, request)),
                }
            }
        }
        self.queues.retain(|_, queue| !queue.waiting.is_empty());
        removed
    }
}

impl Queuing {
    /// Returns the queue indices dealt to `hash`. Models shufflesharding.Deal.
    fn deal(self, mut hash: u64) -> Vec<u32> {
        let mut dealt: Vec<u32> = Vec::with_capacity(self.hand_size as usize);
        for index in 0..self.hand_size.min(self.queues) {
            let left = u64::from(self.queues - index);
            dealt.push(saturate_u32(hash % left));
            hash /= left;
        }
        let card = |index: usize| {
            let before = dealt[..index].iter().rev();
            before.fold(dealt[index], |card, other| if card >= *other { card + 1 } else { card })
        };
        (0..dealt.len()).map(card).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::SharedSort;

    fn level(name: &'static str, [nominal, min, max]: [u32; 3]) -> PriorityLevel<u32> {
        PriorityLevel {
            name: Str::new_static(name),
            limit: Some(nominal),
            peak: 0,
            bounds: SeatBounds { nominal, min, max },
            queuing: Some(Queuing { queues: 128, hand_size: 6, length_max: 2 }),
            queues: VecMap::new(),
            virtual_time: 0,
            enqueue_count: 0,
        }
    }

    #[test]
    fn hands_are_dealt_as_upstream_does() {
        let queuing = |queues, hand| Queuing { queues, hand_size: hand, length_max: 1 };
        assert_eq!(queuing(128, 4).deal(0), [0, 1, 2, 3]);
        // 14 + 128 * (72 + 127 * (117 + 126 * 0)): the third card skips the two dealt before it.
        assert_eq!(queuing(128, 3).deal(14 + 128 * (72 + 127 * 117)), [14, 73, 119]);
        assert_eq!(queuing(1, 1).deal(u64::MAX), [0]);
        for hash in 0..1000_u64 {
            let mut hand = queuing(16, 4).deal(hash.wrapping_mul(0x9E37_79B9_7F4A_7C15));
            hand.shared_sort();
            hand.dedup();
            assert!(hand.len() == 4 && hand[3] < 16, "{hand:?}");
        }
    }

    #[test]
    fn queues_are_fair_and_bounded() {
        let mut level = level("a", [1, 1, 1]);
        // The two flows have different hands; one sends many requests, the other only one.
        let busy = 0;
        let quiet = 100;
        let rejected = (0..20).filter(|n| level.enqueue(busy, *n, *n).is_err()).count();
        assert_eq!((rejected, level.waiting()), (8, 12), "six queues of two");
        assert!(level.enqueue(quiet, 20, 20).is_ok());
        let order: Vec<u32> = std::iter::from_fn(|| level.dequeue()).collect();
        assert_eq!(order.len(), 13);
        assert!(order.iter().position(|n| *n == 20).is_some_and(|at| at < 7), "{order:?}");
        assert!(level.dequeue().is_none() && level.queues.is_empty());
        assert!(level.enqueue(busy, 1, 1).is_ok() && level.enqueue(busy, 2, 2).is_ok());
        assert_eq!(level.remove_queued(|number, _| number == 1), [1]);
        assert_eq!(level.dequeue(), Some(2));
    }

    #[test]
    fn limits_match_a_real_server() {
        let mut cache = WatchCache::default();
        let all = crate::bootstrap::flow::all();
        all.iter().for_each(|object| cache.insert(object.clone()));
        let limits = from_cache::<()>(&cache, 600).into_iter();
        let limits = limits.filter_map(|level| Some(format!("{} {}", level.name, level.limit?)));
        // These match apiserver_flowcontrol_current_limit_seats on a real server.
        assert_eq!(
            limits.collect::<Vec<_>>().join(", "),
            "catch-all 30, global-default 56, leader-election 58, node-high 170, system 117, \
             workload-high 114, workload-low 56"
        );
    }

    #[test]
    fn unused_seats_are_lent_to_other_levels() {
        let mut levels = [level("a", [100, 10, 200]), level("b", [100, 50, 200])];
        let mut check = |peaks: [u32; 2], expected: [u32; 2]| {
            (levels[0].peak, levels[1].peak) = peaks.into();
            adjust(&mut levels);
            assert_eq!([0, 1].map(|n| levels[n].limit.unwrap()), expected, "{peaks:?}");
        };
        check([0, 0], [33, 167]);
        check([500, 0], [150, 50]);
        check([500, 500], [100, 100]);
    }
}
