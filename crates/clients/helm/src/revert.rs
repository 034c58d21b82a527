//! The commands that act on a stored release: `helm rollback`, `helm uninstall` and `helm test`.
//!
//! Models helm/pkg/action/{rollback,uninstall,release_testing}.go.

use crate::command::Invocation;
use crate::kube::{self, Server, Target};
use crate::plan::{Action, Op, Plan};
use crate::ready::Goal;
use crate::release::{self, NOT_FOUND};
use crate::{Flow, deploy, manifests};
use orrery_api::rpc::Propagation;
use orrery_api::{Timestamp, Value, quote};
use orrery_kubectl::step::Ctx;
use orrery_sim::SharedSort;

pub(crate) fn start(ctx: &mut Ctx<'_>, plan: &mut Plan, verb: &str) -> Flow<()> {
    plan.server = Server::connect(ctx)?.into();
    let args = plan.invocation.args.clone();
    let mut ops = Vec::new();
    match verb {
        "rollback" => {
            let text = args.get(1).map_or("0", String::as_str);
            let revision = text.parse().map_err(|_| {
                format!("could not convert revision to a number: strconv.Atoi: parsing {}: invalid syntax", quote(text))
            })?;
            ops.push(Op::Rollback(args[0].clone(), revision));
            ops.push(Op::Print("Rollback was a success! Happy Helming!\n".into()));
        }
        "uninstall" => {
            for name in args {
                ops.extend([
                    Op::Uninstall(name.clone()),
                    Op::Print(format!("release \"{name}\" uninstalled\n")),
                ]);
            }
        }
        _ => {
            plan.release = release::history(ctx, &args[0])?.pop().ok_or(NOT_FOUND)?;
            ops.extend([Op::Record(Action::Test), Op::Hooks("test", ""), Op::Record(Action::None)]);
            ops.extend([Op::Save("", String::new()), Op::PrintStatus]);
        }
    }
    plan.then(ops);
    Ok(())
}

/// Returns whether the `--filter` of `helm test` selects a hook.
pub(crate) fn is_selected(invocation: &Invocation, hook: &Value) -> bool {
    let filters = invocation.list("filter");
    let own = format!("name={}", hook.at("name").text());
    let is_included =
        filters.contains(&own.as_str()) || !filters.iter().any(|it| it.starts_with("name="));
    is_included && !filters.contains(&format!("!{own}").as_str())
}

pub(crate) fn rollback(ctx: &mut Ctx<'_>, plan: &mut Plan, name: &str, revision: i64) -> Flow<()> {
    let invocation = plan.invocation.clone();
    let history = release::history(ctx, name)?;
    let current = history.last().ok_or(NOT_FOUND)?;
    if revision < 0 {
        return Err("invalid release revision".into());
    }
    let revision = if revision == 0 { current.revision() - 1 } else { revision };
    let wanted = history.iter().find(|it| it.revision() == revision);
    plan.release = wanted.ok_or(format!("release has no {revision} version"))?.clone();
    if invocation.is_on("dry-run") {
        return Ok(());
    }
    *plan.release.value.entry("version") = (current.revision() + 1).into();
    plan.release.value.entry("info").make_map().remove("deleted");
    for (field, text) in [
        ("first_deployed", current.text("info.first_deployed")),
        ("last_deployed", &Timestamp::at(ctx.now()).to_string()),
        ("status", "pending-rollback"),
        ("description", &format!("Rollback to {revision}")),
    ] {
        plan.release.set_info(field, text);
    }
    let before = deploy::targets(&plan.server, current, "current ")?;
    let after = deploy::targets(&plan.server, &plan.release, "new ")?;
    let mut ops = deploy::trim_history(&invocation, &history);
    // As in Helm, a hook that fails leaves the revision pending.
    ops.extend([Op::Create, Op::Hooks("pre-rollback", ""), Op::Record(Action::Rollback)]);
    plan.is_update = true;
    ops.push(Op::Phase(String::new(), vec![Op::Supersede(current.clone())]));
    ops.extend(deploy::update(&invocation, &before, after));
    ops.extend([Op::Record(Action::None), Op::Hooks("post-rollback", "")]);
    ops.extend(history.iter().filter(|it| it.status() == "deployed").cloned().map(Op::Supersede));
    ops.push(Op::Save("deployed", String::new()));
    plan.then(ops);
    Ok(())
}

pub(crate) fn uninstall(ctx: &mut Ctx<'_>, plan: &mut Plan, name: &str) -> Flow<()> {
    let invocation = plan.invocation.clone();
    let history = release::history(ctx, name)?;
    let Some((last, earlier)) = history.split_last() else {
        let error = format!("uninstall: Release not loaded: {name}: {NOT_FOUND}");
        return if invocation.is_on("ignore-not-found") { Ok(()) } else { Err(error.into()) };
    };
    let keeps_history = invocation.is_on("keep-history");
    let mut ops = Vec::new();
    if invocation.is_on("dry-run") {
        return Ok(());
    }
    plan.release = last.clone();
    let mut kept = String::new();
    if last.status() != "uninstalled" {
        plan.release.set_info("deleted", &Timestamp::at(ctx.now()).to_string());
        plan.release.set_info("status", "uninstalling");
        plan.release.set_info("description", "Deletion in progress (or silently failed)");
        let mut targets = deploy::targets(&plan.server, last, "")?;
        // Known kinds go in the reverse order of their installation, and the others last.
        targets
            .shared_sort_by_key(|it| (usize::MAX - 1).wrapping_sub(manifests::rank(it.kind()).0));
        let policy =
            |it: &Target| kube::resource_policy(&it.value).map(|it| it.trim().to_lowercase());
        let listed = targets.iter().filter(|it| policy(it).as_deref() == Some("keep"));
        kept = listed.map(|it| format!("[{}] {}\n", it.kind(), it.key.name())).collect();
        // Helm leaves an object with any other policy too, and does not list it.
        targets.retain(|it| policy(it).is_none());
        let propagation = match invocation.text("cascade") {
            "orphan" => Propagation::Orphan,
            "foreground" => Propagation::Foreground,
            _ => Propagation::Background,
        };
        ops.extend([Op::Hooks("pre-delete", ""), Op::Save("", String::new())]);
        ops.extend([Op::Remove(targets.iter().rev().cloned().collect(), propagation), Op::Attempt]);
        ops.extend(invocation.waits().then_some(Op::Wait(targets, Goal::Deleted)));
        ops.extend([Op::Resume, Op::Attempt, Op::Hooks("post-delete", ""), Op::Resume]);
    } else if keeps_history {
        return Err(format!("the release named {} is already deleted", quote(name)).into());
    }
    if keeps_history {
        let description = invocation.value("description").unwrap_or("Uninstallation complete");
        ops.push(Op::Save("uninstalled", description.into()));
        ops.extend(
            earlier.iter().filter(|it| it.status() == "deployed").cloned().map(Op::Supersede),
        );
    } else {
        ops.extend(history.iter().map(|it| Op::Delete(it.secret(), Propagation::Background)));
    }
    ops.push(Op::ReportSkipped);
    if !kept.is_empty() {
        ops.push(Op::Print(format!(
            "These resources were kept due to the resource policy:\n{kept}\n"
        )));
    }
    plan.then(ops);
    Ok(())
}
