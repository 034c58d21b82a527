//! API discovery, run when a command names a resource that the client does not know.
//!
//! Models the deferred mapper of client-go/restmapper/discovery.go, which refreshes before it
//! reports an unknown kind. The client knows the built-in resources in advance, as if from its
//! cache.

use super::step::{Ctx, Flow, Next, RequestOptions};
use orrery_api::rpc::{Call, ResponseBody};

/// The task that runs discovery, after which the command restarts.
#[derive(Clone, Debug)]
pub struct Rediscover;

impl Rediscover {
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let response = ctx.request(Call::Discover, RequestOptions::default())??;
        // kubectl's disk cache silently omits stale group versions.
        if let ResponseBody::Served(served, _) = response {
            ctx.set_discovered(served);
        }
        Ok(Next::Again)
    }
}
