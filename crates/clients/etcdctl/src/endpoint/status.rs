//! `etcdctl endpoint status`: prints each member's status. Models
//! etcdctl/ctlv3/command/ep_command.go.

use super::target_endpoints;
use crate::command::{Format, Subcommand};
use crate::json::{self, Json};
use crate::options::CLUSTER;
use crate::replay::{Flow, Header, Next, StepContext, unexpected};
use crate::version::{API_VERSION, VERSION};
use crate::{fields, format};
use orrery_etcd::rpc::{Reply, Request, Status};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "endpoint status", flags: &[&[CLUSTER]], step };

const HEADING: [&str; 16] = [
    "Endpoint",
    "ID",
    "Version",
    "Storage Version",
    "DB Size",
    "In Use",
    "Percentage Not In Use",
    "Quota",
    "Is Leader",
    "Is Learner",
    "Raft Term",
    "Raft Index",
    "Raft Applied Index",
    "Errors",
    "Downgrade Target Version",
    "Downgrade Enabled",
];

fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let mut code = 0;
    let mut text = String::new();
    let mut rows = Vec::new();
    let mut objects = Vec::new();
    for endpoint in target_endpoints(ctx)? {
        let name = endpoint.name.clone();
        match ctx.request_at(&endpoint, Request::Status)? {
            Ok((header, Reply::Status(status))) => {
                rows.push(row(&name, &header, &status));
                text += &format_fields(ctx, &name, &header, &status);
                objects.push(object(&name, &header, &status));
            }
            Ok(_) => return unexpected(),
            Err(error) => {
                code = 1;
                let text = format!("Failed to get the status of endpoint {name} ({error})");
                ctx.eprintln(text);
            }
        }
    }
    match ctx.env.format {
        Format::Json => ctx.println(json::list(&objects)),
        Format::Fields => ctx.print(text),
        Format::Table => ctx.print(format::table(&HEADING, &rows)),
        Format::Simple => ctx.print(format::rows(&rows)),
    }
    Ok(Next::Exit(code))
}

fn row(name: &str, header: &Header, status: &Status) -> Vec<String> {
    vec![
        name.to_owned(),
        format!("{:x}", header.member),
        VERSION.to_owned(),
        format!("{API_VERSION}.0"),
        format::bytes(status.db_bytes),
        format::bytes(status.db_bytes_in_use),
        format!("{}%", unused_percent(status)),
        format::bytes(status.quota_bytes),
        (status.leader == header.member).to_string(),
        status.is_learner.to_string(),
        status.term.to_string(),
        status.index.to_string(),
        status.applied.to_string(),
        status.errors.join(", "),
        // Downgrades are not simulated.
        String::new(),
        false.to_string(),
    ]
}

/// Returns the percentage of the database file that defragmentation would reclaim.
fn unused_percent(status: &Status) -> u64 {
    100_u64.saturating_sub(status.db_bytes_in_use * 100 / status.db_bytes.max(1))
}

fn format_fields(ctx: &StepContext<'_>, name: &str, header: &Header, status: &Status) -> String {
    let numbers = [
        ("DBSize", status.db_bytes),
        ("DBSizeInUse", status.db_bytes_in_use),
        ("DBSizeQuota", status.quota_bytes),
        ("Leader", status.leader),
    ];
    let positions = [
        ("RaftIndex", status.index),
        ("RaftTerm", status.term),
        ("RaftAppliedIndex", status.applied),
    ];
    let all = |numbers: &[(&str, u64)]| -> String {
        numbers.iter().map(|(name, number)| fields::field(name, number)).collect()
    };
    fields::header(ctx, header)
        + &fields::text("Version", VERSION)
        + &fields::text("StorageVersion", &format!("{API_VERSION}.0"))
        + &all(&numbers)
        + &fields::field("IsLearner", status.is_learner)
        + &all(&positions)
        + &fields::field("Errors", format_args!("[{}]", status.errors.join(" ")))
        + &fields::text("Endpoint", name)
        + &fields::text("DowngradeTargetVersion", "")
        + &fields::field("DowngradeEnabled", false)
        + "\n"
}

fn object(name: &str, header: &Header, status: &Status) -> String {
    let errors: Vec<String> = status.errors.iter().map(|error| json::string(error)).collect();
    let inner = json::with_header(header)
        .text("version", VERSION)
        .nonzero("dbSize", status.db_bytes)
        .nonzero("leader", status.leader)
        .nonzero("raftIndex", status.index)
        .nonzero("raftTerm", status.term)
        .nonzero("raftAppliedIndex", status.applied)
        .list("errors", &errors)
        .nonzero("dbSizeInUse", status.db_bytes_in_use)
        .nonzero("isLearner", status.is_learner)
        .text("storageVersion", &format!("{API_VERSION}.0"))
        .nonzero("dbSizeQuota", status.quota_bytes)
        .raw("downgradeInfo", "{}");
    let endpoint = Json::new().raw("Endpoint", json::string(name));
    endpoint.raw("Status", inner.object()).object()
}
