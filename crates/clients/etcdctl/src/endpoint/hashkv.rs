//! `etcdctl endpoint hashkv`: prints each member's KV hash. Models
//! etcdctl/ctlv3/command/ep_command.go.

use super::target_endpoints;
use crate::command::{Format, Subcommand};
use crate::json::{self, Json};
use crate::options::{CLUSTER, REV};
use crate::replay::{Flow, Next, StepContext, Stop, exit, unexpected};
use crate::{fields, format};
use orrery_etcd::rpc::{Reply, Request};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "endpoint hashkv", flags: &[&[CLUSTER, REV]], step };

const HEADING: [&str; 3] = ["Endpoint", "Hash", "Hash Revision"];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let revision = ctx.env.flags.int("rev").max(0) as u64;
    let mut failed = None;
    let mut text = String::new();
    let mut rows = Vec::new();
    let mut objects = Vec::new();
    for endpoint in target_endpoints(ctx)? {
        let name = endpoint.name.clone();
        match ctx.request_at(&endpoint, Request::HashKv { revision })? {
            Ok((header, Reply::HashKv(hash))) => {
                let row = [name.clone(), hash.hash.to_string(), hash.revision.to_string()];
                rows.push(row.to_vec());
                text += &fields::header(ctx, &header);
                text += &fields::text("Endpoint", &name);
                text += &fields::field("Hash", hash.hash);
                text += &(fields::field("HashRevision", hash.revision) + "\n");
                let inner = json::with_header(&header)
                    .nonzero("hash", hash.hash)
                    .nonzero("compact_revision", hash.compacted)
                    .nonzero("hash_revision", hash.revision);
                let object = Json::new().raw("Endpoint", json::string(&name));
                objects.push(object.raw("HashKV", inner.object()).object());
            }
            Ok(_) => return unexpected(),
            Err(error) => {
                let text = format!("Failed to get the hash of endpoint {name} ({error})");
                ctx.eprintln(text);
                failed = Some(error);
            }
        }
    }
    match ctx.env.format {
        Format::Json => ctx.println(json::list(&objects)),
        Format::Fields => ctx.print(text),
        Format::Table => ctx.print(format::table(&HEADING, &rows)),
        Format::Simple => ctx.print(format::rows(&rows)),
    }
    match failed {
        None => Ok(Next::Exit(0)),
        Some(error) => Err(Stop::Failed(error, exit::ERROR)),
    }
}
