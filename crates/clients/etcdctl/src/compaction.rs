//! `etcdctl compaction`: discards old revisions. Models
//! etcdctl/ctlv3/command/compaction_command.go.

use super::command::{Subcommand, exact_args};
use super::replay::{Flow, Next, StepContext, bad_args};
use orrery_api::quote;
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::rpc::Request;

pub const COMMAND: Subcommand = Subcommand {
    program: "etcdctl",
    path: "compaction",
    flags: &[&[Flag::switch("physical", "Wait until all revisions are really gone.")]],
    step,
};

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let args = exact_args(ctx, 1, "compaction command needs 1 argument")?;
    let Ok(revision) = args[0].parse::<i64>() else {
        let reason = format!("strconv.ParseInt: parsing {}: invalid syntax", quote(&args[0]));
        return bad_args(reason);
    };
    ctx.call(Request::Compact { revision: revision.max(0) as u64 })?;
    ctx.println(format!("compacted revision {revision}"));
    Ok(Next::Exit(0))
}
