//! CPU sharing: containers that want more CPU than their node has get it in proportion to their
//! requests.
//!
//! Models the weights of the kernel's scheduler. Departure: the weights are flat, without the
//! cgroups of pods and QoS classes, and the shares are computed at most once a second while the
//! number of busy processes stays the same.

use super::Kubelet;
use super::container::all_containers;
use super::server::stats::SYSTEM_USAGE;
use orrery_api::Quantity;
use orrery_sim::{Duration, SharedSort, Time};

/// The time for which the shares hold while only the number of requests changes.
const SHARES_INTERVAL: Duration = Duration::from_secs(1);
/// The weight of a container without a request. Models MinShares.
const WEIGHT_MIN: u64 = 2;
/// Demands are rounded down to this many millicores, so that a light load changes no share.
const DEMAND_STEP: u64 = 10;

/// A container's weight and the millicores that it wants.
#[derive(Clone, Copy, Debug)]
struct Claim {
    weight: u64,
    demand: u64,
}

/// Returns the millicores that each container gets if it wants all that it can get, while the
/// others keep their demands.
fn shares(claims: &[Claim], capacity: u64) -> Vec<u64> {
    let mut active: Vec<usize> = (0..claims.len()).filter(|at| claims[*at].demand > 0).collect();
    active.shared_sort_by_key(|at| claims[*at].demand.saturating_mul(1024) / claims[*at].weight);
    let share = |(own, claim): (usize, &Claim)| {
        let others = active.iter().filter(|at| **at != own).map(|at| claims[*at]);
        let mut weights = claim.weight + others.clone().map(|it| it.weight).sum::<u64>();
        let mut left = capacity;
        for other in others {
            left -= other.demand.min(left.saturating_mul(other.weight) / weights);
            weights -= other.weight;
        }
        left.max(1)
    };
    claims.iter().enumerate().map(share).collect()
}

impl Kubelet {
    /// Shares the node's CPU among its containers, unless their shares still hold.
    pub(super) fn share_cpu(&mut self, now: Time) {
        let runtime = &mut self.host.runtime;
        if now < runtime.cpu_shares_expire {
            return;
        }
        let millicores = |amount: Quantity| amount.milli_value().unsigned_abs().min(1 << 30);
        let mut containers = Vec::new();
        let mut claims = Vec::new();
        for worker in runtime.entered().filter_map(|pod| self.workers.get(&pod)) {
            let Some(inside) = runtime.pod(worker.uid()).and_then(|pod| pod.inside()) else {
                continue;
            };
            for container in all_containers(&worker.pod.spec) {
                let Some((demand, share)) = inside.cpu_demand(&container.name, now) else {
                    continue;
                };
                let weight = container.resources.requests.get("cpu").map_or(0, millicores);
                claims.push(Claim {
                    weight: weight.max(WEIGHT_MIN),
                    demand: demand - demand % DEMAND_STEP,
                });
                containers.push((worker.uid(), container.name.clone(), share));
            }
        }
        let capacity = self.host.config.capacity.get("cpu").map_or(1000, millicores);
        let shares = shares(&claims, capacity.saturating_sub(SYSTEM_USAGE.0.into()));
        runtime.cpu_shares_expire = now + SHARES_INTERVAL;
        for ((pod, name, before), share) in containers.into_iter().zip(shares) {
            if before != Some(share) {
                runtime.with_interpreter(pod, now, |inside, _| inside.set_cpu_share(&name, share));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cpu_is_shared_by_weight_and_what_one_leaves_goes_to_the_others() {
        let of = |claims: &[(u64, u64)]| {
            let claims: Vec<_> =
                claims.iter().map(|&(weight, demand)| Claim { weight, demand }).collect();
            shares(&claims, 2000)
        };
        assert_eq!(of(&[(100, 0)]), [2000]);
        assert_eq!(of(&[(100, 4000), (300, 4000)]), [500, 1500]);
        assert_eq!(of(&[(100, 4000), (300, 200)]), [1800, 1500]);
        assert_eq!(of(&[(2, 1000); 4]), [500; 4]);
    }
}
