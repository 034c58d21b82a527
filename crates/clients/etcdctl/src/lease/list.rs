//! `etcdctl lease list`: lists the active leases. Models etcdctl/ctlv3/command/lease_command.go.

use super::failed;
use crate::command::{Format, Subcommand};
use crate::json::{self, Json};
use crate::replay::{Flow, Next, StepContext, unexpected};
use crate::{fields, print};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "lease list", flags: &[], step };

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let (header, reply) = ctx.request(Request::Leases)?.map_err(failed)?;
    let Reply::Leases(ids) = reply else { return unexpected() };
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let lease = |id: &i64| Json::new().raw("id", id).object();
            let leases: Vec<String> = ids.iter().map(lease).collect();
            ctx.print(json::header_fields(&header).raw("leases", json::list(&leases)).line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, &header));
            ids.iter().for_each(|id| ctx.print(fields::lease(ctx, "ID", *id)));
        }
        _ => {
            ctx.println(format!("found {} leases", ids.len()));
            ids.iter().for_each(|id| ctx.println(format_args!("{id:016x}")));
        }
    }
    Ok(Next::Exit(0))
}
