//! `etcdctl alarm`: lists and disarms alarms. Models etcdctl/ctlv3/command/alarm_command.go.

use super::command::{Format, Subcommand};
use super::json::{self, Json};
use super::replay::{Flow, Header, Next, StepContext, unexpected};
use super::{fields, print};
use orrery_etcd::rpc::{Reply, Request};
use orrery_etcd::{Alarm, AlarmKind};

/// `etcdctl alarm list`.
pub const LIST: Subcommand =
    Subcommand { program: "etcdctl", path: "alarm list", flags: &[], step: list };

/// `etcdctl alarm disarm`.
pub const DISARM: Subcommand =
    Subcommand { program: "etcdctl", path: "alarm disarm", flags: &[], step: disarm };

fn list(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let (header, reply) = ctx.call(Request::Alarms)?;
    let Reply::Alarms(alarms) = reply else { return unexpected() };
    show(ctx, &header, &alarms)
}

fn disarm(ctx: &mut StepContext<'_>) -> Flow<Next> {
    let (_, reply) = ctx.call(Request::Alarms)?;
    let Reply::Alarms(alarms) = reply else { return unexpected() };
    let (header, reply) = ctx.call(Request::Disarm(alarms))?;
    let Reply::Alarms(disarmed) = reply else { return unexpected() };
    show(ctx, &header, &disarmed)
}

fn show(ctx: &mut StepContext<'_>, header: &Header, alarms: &[Alarm]) -> Flow<Next> {
    print::reject_table(ctx)?;
    match ctx.env.format {
        Format::Json => {
            let number = |kind| if kind == AlarmKind::NoSpace { 1 } else { 2 };
            let alarm = |alarm: &Alarm| {
                Json::new().raw("memberID", alarm.member).raw("alarm", number(alarm.kind)).object()
            };
            let alarms: Vec<String> = alarms.iter().map(alarm).collect();
            ctx.print(json::with_header(header).list("alarms", &alarms).line());
        }
        Format::Fields => {
            ctx.print(fields::header(ctx, header));
            for alarm in alarms {
                let member = fields::id(ctx, "MemberID", alarm.member);
                ctx.println(member + &fields::field("AlarmType", alarm.kind.name()));
            }
        }
        _ => alarms.iter().for_each(|alarm| ctx.println(alarm)),
    }
    Ok(Next::Exit(0))
}
