//! `etcdctl endpoint health`: checks that each member can reach a quorum. Models
//! etcdctl/ctlv3/command/ep_command.go.

use super::meant;
use crate::command::{Command, Format};
use orrery_etcd::mvcc::KeyRange;
use orrery_etcd::rpc::{Reply, Request};

use crate::json::{self, Json};
use crate::options::CLUSTER;
use crate::script::{Answer, Ctx, Endpoint, Flow, Next, Stop, exit};
use crate::{fields, format};

pub const COMMAND: Command =
    Command { program: "etcdctl", path: "endpoint health", flags: &[&[CLUSTER]], step };

/// The health of one endpoint.
struct Health {
    endpoint: String,
    took: String,
    /// The error message; empty if healthy.
    error: String,
}

/// Checks all endpoints concurrently and reports them in response order. An endpoint is healthy if
/// a linearizable read of an arbitrary key succeeds and no alarm is active.
fn step(ctx: &mut Ctx<'_>) -> Flow<Next> {
    let endpoints = meant(ctx)?;
    let since = ctx.now();
    let range = KeyRange::one("health");
    let read = Request::Range { range, revision: 0, limit: 0, serializable: false };
    let read = ctx.ask_each(&endpoints, read)?;
    let answered = read.iter().filter(|(.., answer)| answer.is_ok());
    let answered: Vec<usize> = answered.map(|(place, ..)| *place).collect();
    let asked: Vec<Endpoint> = answered.iter().map(|place| endpoints[*place].clone()).collect();
    let alarms = ctx.ask_each(&asked, Request::Alarms)?;
    let found = read.into_iter().map(|(place, at, answer)| {
        let told = alarms.iter().find(|(of, ..)| answered[*of] == place);
        let error = answer.err().or_else(|| told.and_then(|(.., alarms)| alarm_in(alarms)));
        let (endpoint, took) = (endpoints[place].name.clone(), format::duration(at.since(since)));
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
fn alarm_in(answer: &Answer) -> Option<String> {
    match answer {
        Ok((_, Reply::Alarms(alarms))) if alarms.is_empty() => None,
        Ok((_, Reply::Alarms(alarms))) => {
            let names = alarms.iter().map(|alarm| format!("{} ", alarm.kind.name()));
            Some(format!("Active Alarm(s): {}", names.collect::<String>()))
        }
        _ => Some("Unable to fetch the alarm list".to_owned()),
    }
}

fn show(ctx: &mut Ctx<'_>, found: &[Health]) {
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
        Format::Json => ctx.say(json::list(&found.iter().map(object).collect::<Vec<_>>())),
        Format::Table => {
            let rows: Vec<Vec<String>> = found.iter().map(row).collect();
            ctx.print(format::table(&["Endpoint", "Health", "Took", "Error"], &rows));
        }
        Format::Fields => {
            for Health { endpoint, took, error } in found {
                ctx.print(fields::text("Endpoint", endpoint));
                ctx.print(fields::field("Health", error.is_empty()) + &fields::field("Took", took));
                ctx.say(fields::field("Error", error));
            }
        }
        Format::Simple => {
            for Health { endpoint, took, error } in found {
                match error.as_str() {
                    "" => ctx.say(format!(
                        "{endpoint} is healthy: successfully committed proposal: took = {took}"
                    )),
                    error => ctx.complain(format!(
                        "{endpoint} is unhealthy: failed to commit proposal: {error}"
                    )),
                }
            }
        }
    }
}
