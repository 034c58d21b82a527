//! `etcdctl defrag`: reclaims free database space. Models etcdctl/ctlv3/command/defrag_command.go.

use super::command::Command;
use super::endpoint::meant;
use super::format;
use super::options::CLUSTER;
use super::script::{Ctx, Flow, Next};
use orrery_etcd::rpc::Request;

pub const COMMAND: Command =
    Command { program: "etcdctl", path: "defrag", flags: &[&[CLUSTER]], step };

fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let mut code = 0;
    for endpoint in meant(ctx)? {
        let (name, since) = (endpoint.name.clone(), ctx.now());
        let took = |ctx: &Ctx<'_>| format::duration(ctx.now().since(since));
        match ctx.ask_at(&endpoint, Request::Defragment)? {
            Ok(_) => {
                let took = took(ctx);
                ctx.say(format!("Finished defragmenting etcd member[{name}]. took {took}"));
            }
            Err(error) => {
                code = 1;
                let took = took(ctx);
                ctx.complain(format!(
                    "Failed to defragment etcd member[{name}]. took {took}. ({error})"
                ));
            }
        }
    }
    Ok(Next::Exit(code))
}
