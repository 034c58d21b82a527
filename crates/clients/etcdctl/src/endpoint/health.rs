//! `etcdctl endpoint health`: checks that each member can reach a quorum. Models
//! etcdctl/ctlv3/command/ep_command.go.

use super::target_endpoints;
use crate::command::{Format, Subcommand};
use orrery_etcd::mvcc::KeyRange;
use orrery_etcd::rpc::{Reply, Request};

use crate::json::{self, Json};
use crate::options::CLUSTER;
use crate::replay::{Endpoint, Flow, Next, RpcResult, StepContext, Stop, exit};
use crate::{fields, format};

pub const COMMAND: Subcommand =
    Subcommand { program: "etcdctl", path: "endpoint health", flags: &[&[CLUSTER]], step };

/// The health of one endpoint.
struct Health {
    endpoint: String,
    took: String,
    /// The error message; empty if healthy.
    error: String,
}

/// Checks all endpoints concurrently and reports them in response order. An endpoint is healthy if
/// a linearizable read of an arbitrary key succeeds and no alarm is active.
fn step(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let endpoints = target_endpoints(ctx)?;
    let since = ctx.now();
    let range = KeyRange::one("health");
    let read = Request::Range { range, revision: 0, limit: 0, serializable: false };
    let read = ctx.request_each(&endpoints, read)?;
    let readable = read.iter().filter(|(.., response)| response.is_ok());
    let readable: Vec<usize> = readable.map(|(index, ..)| *index).collect();
    let readable_endpoints: Vec<Endpoint> =
        readable.iter().map(|index| endpoints[*index].clone()).collect();
    let alarms = ctx.request_each(&readable_endpoints, Request::Alarms)?;
    let found = read.into_iter().map(|(index, at, response)| {
        let alarm_response = alarms.iter().find(|(of, ..)| readable[*of] == index);
        let error =
            response.err().or_else(|| alarm_response.and_then(|(.., alarms)| alarm_error(alarms)));
        let endpoint = endpoints[index].name.clone();
        let took = format::duration(at.since(since));
        Health { endpoint, took, error: error.unwrap_or_default() }
    });
    let found: Vec<Health> = found.collect();
    show(ctx, &found);
    match found.iter().all(|health| health.error.is_empty()) {
        true => Ok(Next::Exit(0)),
        false => Err(Stop::Failed("unhealthy cluster".to_owned(), exit::ERROR)),
    }
}

/// Returns the health error for an alarm list response, or `None` if there are no alarms.
fn alarm_error(response: &RpcResult) -> Option<String> {
    match response {
        Ok((_, Reply::Alarms(alarms))) if alarms.is_empty() => None,
        Ok((_, Reply::Alarms(alarms))) => {
            let names = alarms.iter().map(|alarm| format!("{} ", alarm.kind.name()));
            Some(format!("Active Alarm(s): {}", names.collect::<String>()))
        }
        _ => Some("Unable to fetch the alarm list".to_owned()),
    }
}

fn show(ctx: &mut StepContext<'_>, found: &[Health]) {
    let row = |health: &Health| {
        let Health { endpoint, took, error } = health;
        vec![endpoint.clone(), error.is_empty().to_string(), took.clone(), error.clone()]
    };
    let object = |health: &Health| {
        let object = Json::new().raw("endpoint", json::string(&health.endpoint));
        let object = object.raw("health", health.error.is_empty());
        object.raw("took", json::string(&health.took)).text("error", &health.error).object()
    };
    match ctx.env.format {
        Format::Json => ctx.println(json::list(&found.iter().map(object).collect::<Vec<_>>())),
        Format::Table => {
            let rows: Vec<Vec<String>> = found.iter().map(row).collect();
            ctx.print(format::table(&["Endpoint", "Health", "Took", "Error"], &rows));
        }
        Format::Fields => {
            for Health { endpoint, took, error } in found {
                ctx.print(fields::text("Endpoint", endpoint));
                ctx.print(fields::field("Health", error.is_empty()) + &fields::field("Took", took));
                ctx.println(fields::field("Error", error));
            }
        }
        Format::Simple => {
            for Health { endpoint, took, error } in found {
                match error.as_str() {
                    "" => ctx.println(format!(
                        "{endpoint} is healthy: successfully committed proposal: took = {took}"
                    )),
                    error => ctx.eprintln(format!(
                        "{endpoint} is unhealthy: failed to commit proposal: {error}"
                    )),
                }
            }
        }
    }
}
