//! API discovery, run when a command names a resource that the client does not know.
//!
//! Models the deferred mapper of client-go/restmapper/discovery.go, which refreshes before it
//! reports an unknown kind. The client knows the built-in resources in advance, as if from its
//! cache.

use super::script::{Ctx, Flow, How, Next};
use orrery_api::rpc::{Answer, Call};

/// The task that runs discovery, after which the command restarts.
#[derive(Clone, Debug)]
pub struct Rediscover;

impl Rediscover {
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let answer = ctx.ask(Call::Discover, How::default())??;
        // kubectl's disk cache silently omits stale group versions.
        if let Answer::Served(served, _) = answer {
            ctx.discover(served);
        }
        Ok(Next::Again)
    }
}
