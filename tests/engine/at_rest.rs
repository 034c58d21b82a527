//! The invariant that a cluster at rest does little, which the random simulations share.

use std::time::Duration;

use orrery::cluster::Cluster;

/// Leaves a cluster alone for `wait`, then checks that its rate of events is bounded.
///
/// A small healthy cluster handles about 30, 130 or 260 events a second with 1, 3 or 5 masters,
/// mostly Raft heartbeats. One key that is requeued every 5 ms adds 200.
pub(crate) fn check_at_rest(
    cluster: &mut Cluster,
    wait: Duration,
    state: &str,
) -> Result<(), String> {
    const SECONDS: u64 = 30;
    let rate_max = 70 * u64::from(cluster.topology().masters()) + 70;
    cluster.run_until(cluster.now() + wait, u64::MAX, &mut ());
    let end = cluster.now() + Duration::from_secs(SECONDS);
    let rate = cluster.run_until(end, u64::MAX, &mut ()) / SECONDS;
    if rate > rate_max {
        return Err(format!("at rest {state}: {rate} events a second, more than {rate_max}"));
    }
    Ok(())
}
