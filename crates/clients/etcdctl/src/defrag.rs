//! `etcdctl defrag`: reclaims free database space. Models etcdctl/ctlv3/command/defrag_command.go.

use super::command::Subcommand;
use super::endpoint::target_endpoints;
use super::format;
use super::options::CLUSTER;
use super::replay::{Flow, Next, StepContext};
use orrery_etcd::rpc::Request;

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "defrag", flags: &[&[CLUSTER]], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let mut code = 0;
    for endpoint in target_endpoints(ctx)? {
        let name = endpoint.name.clone();
        let since = ctx.now();
        let took = |ctx: &StepContext<'_>| format::duration(ctx.now().since(since));
        match ctx.request_at(&endpoint, Request::Defragment)? {
            Ok(_) => {
                let took = took(ctx);
                ctx.println(format!("Finished defragmenting etcd member[{name}]. took {took}"));
            }
            Err(error) => {
                code = 1;
                let took = took(ctx);
                ctx.eprintln(format!(
                    "Failed to defragment etcd member[{name}]. took {took}. ({error})"
                ));
            }
        }
    }
    Ok(Next::Exit(code))
}
