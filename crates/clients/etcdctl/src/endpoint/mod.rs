//! `etcdctl endpoint`: queries members individually. Models etcdctl/ctlv3/command/ep_command.go.

pub mod hashkv;
pub mod health;
pub mod status;

use super::replay::{Endpoint, Flow, StepContext, Stop, exit, unexpected};
use orrery_etcd::rpc::{Reply, Request};

/// Returns the configured endpoints, or those of all members with `--cluster`.
pub fn target_endpoints(ctx: &mut StepContext<'_>) -> Flow<Vec<Endpoint>> {
    if !ctx.env.flags.is_on("cluster") {
        return Ok(ctx.env.endpoints.clone());
    }
    let failed = |error| {
        let text = "failed to fetch endpoints from etcd cluster member list: ";
        Stop::Failed(format!("{text}{error}"), exit::ERROR)
    };
    let request = Request::Members { linearizable: true };
    let (_, reply) = ctx.request(request)?.map_err(failed)?;
    let Reply::Members { members, .. } = reply else { return unexpected() };
    let urls = members.iter().flat_map(|member| member.client_urls.iter());
    let endpoint = |url: &orrery_etcd::rpc::Text| Endpoint {
        name: url.to_string(),
        address: ctx.env.hosts.resolve(url, None),
    };
    Ok(urls.map(endpoint).collect())
}
