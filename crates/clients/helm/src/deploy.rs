//! `helm install` and `helm upgrade`. Models helm/pkg/action/{install,upgrade}.go.

use crate::chart::Chart;
use crate::command::Invocation;
use crate::kube::{Server, Target};
use crate::plan::{Action, Op, Plan};
use crate::ready::Goal;
use crate::release::{self, Release};
use crate::template::{self, Render};
use crate::{Flow, context, values};
use orrery_api::rpc::Propagation;
use orrery_api::{Timestamp, Value, quote};
use orrery_kubectl::step::Ctx;

/// The default of `--history-max`.
const HISTORY_MAX: usize = 10;

pub(crate) fn start(ctx: &mut Ctx<'_>, plan: &mut Plan, has_crds: bool) -> Flow<()> {
    let invocation = plan.invocation.clone();
    let is_upgrade = invocation.path == "helm upgrade";
    let is_offline = invocation.is_on("dry-run") && invocation.text("dry-run") != "server";
    if !is_upgrade {
        plan.headline = "INSTALLATION FAILED: ".into();
    }
    let (name, chart, given) = template::inputs(ctx, &invocation)?;
    if is_upgrade && !invocation.is_on("install") {
        plan.headline = "UPGRADE FAILED: ".into();
    }
    if invocation.is_on("hide-secret") && !invocation.is_on("dry-run") {
        return Err("hiding Kubernetes secrets requires a dry-run mode".into());
    }
    let mut history = Vec::new();
    if is_upgrade {
        plan.server = Server::connect(ctx)?.into();
    } else if !is_offline {
        plan.server = context(Server::connect(ctx), "cluster reachability check failed")?.into();
    }
    if is_upgrade || !invocation.is_on("dry-run") {
        history = release::history(ctx, &name)?;
    }
    let status = history.last().map(Release::status);
    let is_absent = status.is_none_or(|it| it == "uninstalled");
    let render = Render { name: &name, revision: 1, is_upgrade: false, is_online: !is_offline };
    if is_upgrade && !(is_absent && invocation.is_on("install")) {
        plan.headline = "UPGRADE FAILED: ".into();
        return upgrade(ctx, plan, render, (chart, given), &history);
    }
    if is_upgrade && !has_crds && matches!(invocation.text("output"), "" | "table") {
        ctx.println(format!("Release {} does not exist. Installing it now.", quote(&name)));
    }
    let replaces =
        (is_upgrade || invocation.is_on("replace")) && (is_absent || status == Some("failed"));
    if status.is_some() && !replaces {
        return Err("release name check failed: cannot reuse a name that is still in use".into());
    }
    let mut chart = chart;
    context(chart.process_dependencies(&given), "chart dependencies processing failed")?;
    let crds = chart.crds(chart.name());
    if !(has_crds
        || crds.is_empty()
        || invocation.is_on("skip-crds")
        || invocation.is_on("dry-run"))
    {
        let mut targets = Vec::new();
        for (path, text) in crds {
            let built = plan.server.build(&text, &ctx.env().globals.namespace);
            targets.extend(context(built, &format!("failed to install CRD {path}"))?);
        }
        let mut ops: Vec<Op> = targets.iter().cloned().map(Op::Apply).collect();
        ops.extend([
            Op::Check("\n"),
            Op::Wait(targets, Goal::Ready),
            Op::Command { has_crds: true },
        ]);
        plan.then(ops);
        return Ok(());
    }
    plan.release = new_release(ctx, plan, render, (&chart, given), Value::Null)?;
    install(plan, history.last(), is_offline)
}

/// Renders the chart into a pending revision. `labels` are those of the one before.
fn new_release(
    ctx: &mut Ctx<'_>,
    plan: &Plan,
    render: Render<'_>,
    (chart, given): (&Chart, Value),
    mut labels: Value,
) -> Flow<Release> {
    let rendered = template::render(ctx, plan, render, chart, &given)?;
    let (manifest, hooks) = rendered.manifest(&plan.invocation)?;
    for pair in plan.invocation.list("labels") {
        let (key, value) =
            pair.split_once('=').ok_or(format!("{pair} must be formatted as key=value"))?;
        if release::SYSTEM_LABELS.contains(&key) {
            let names = release::SYSTEM_LABELS.join(" ");
            return Err(format!(
                "user supplied labels contains system reserved label name. System labels: [{names}]"
            )
            .into());
        }
        *labels.entry(key) = value.into();
    }
    labels.make_map().retain(|_, value| value.text() != "null");
    let mut value = Value::map([
        ("name", render.name.into()),
        ("namespace", ctx.env().globals.namespace.clone().into()),
        ("version", render.revision.into()),
        ("chart", chart.to_value()),
        ("config", given),
        ("manifest", manifest.into()),
        ("hooks", hooks.into()),
        ("apply_method", "ssa".into()),
    ]);
    value.make_map().retain(|_, value| !value.is_empty());
    let mut release = Release { value, labels };
    let now = Timestamp::at(ctx.now()).to_string();
    let (status, description) = match render.is_upgrade {
        true => ("pending-upgrade", "Preparing upgrade"),
        false => ("pending-install", "Initial install underway"),
    };
    let description =
        if plan.invocation.is_on("dry-run") { "Dry run complete" } else { description };
    for (field, text) in [
        ("first_deployed", &*now),
        ("last_deployed", &now),
        ("status", status),
        ("description", description),
        ("notes", &rendered.notes),
    ] {
        if !text.is_empty() {
            release.set_info(field, text);
        }
    }
    Ok(release)
}

/// Returns the objects of a revision, marked as the release's own.
pub(crate) fn targets(server: &Server, release: &Release, which: &str) -> Flow<Vec<Target>> {
    let built = server.build(release.text("manifest"), release.text("namespace"));
    let mut all = context(
        built,
        &format!("unable to build kubernetes objects from {which}release manifest"),
    )?;
    all.iter_mut().for_each(|it| it.mark_as_owned(release.name(), release.text("namespace")));
    Ok(all)
}

/// Returns those of `all` that `others` lacks.
fn difference(all: &[Target], others: &[Target]) -> Vec<Target> {
    all.iter().filter(|it| !others.iter().any(|other| other.is(it))).cloned().collect()
}

fn ownership_checks(added: &[Target], verb: &str) -> Vec<Op> {
    let mut ops = vec![Op::Phase(format!("unable to continue with {verb}: "), Vec::new())];
    ops.extend(added.iter().cloned().map(Op::CheckOwnership));
    ops.push(Op::Phase(String::new(), Vec::new()));
    ops
}

/// Returns the operations that turn the objects `before` into `after`, and wait if asked to.
pub(crate) fn update(
    invocation: &Invocation,
    before: &[Target],
    mut after: Vec<Target>,
) -> Vec<Op> {
    let mut ops: Vec<Op> = after.iter().cloned().map(Op::Write).collect();
    ops.push(Op::CheckWrites);
    ops.extend(difference(before, &after).into_iter().map(Op::Prune));
    ops.extend([Op::CheckWrites, Op::Written]);
    after.retain(|it| !it.key.name().is_empty());
    after.reverse();
    let goal = if invocation.is_on("wait-for-jobs") { Goal::ReadyWithJobs } else { Goal::Ready };
    ops.extend(invocation.waits().then_some(Op::Wait(after, goal)));
    ops
}

/// Returns the operations that make room for a new revision. The deployed one is kept.
pub(crate) fn trim_history(invocation: &Invocation, history: &[Release]) -> Vec<Op> {
    let inherited = invocation.variable("HELM_MAX_HISTORY").and_then(|it| it.parse().ok());
    let most = invocation.number("history-max").or(inherited).unwrap_or(HISTORY_MAX);
    let surplus = if most == 0 { 0 } else { (history.len() + 1).saturating_sub(most) };
    let old = history.iter().filter(|it| it.status() != "deployed").take(surplus);
    old.map(|it| Op::Delete(it.secret(), Propagation::Background)).collect()
}

fn finish(invocation: &Invocation, default: &str) -> [Op; 2] {
    let description = invocation.value("description").unwrap_or(default);
    [Op::Record(Action::None), Op::Save("deployed", description.into())]
}

fn install(plan: &mut Plan, replaced: Option<&Release>, is_offline: bool) -> Flow<()> {
    let invocation = plan.invocation.clone();
    let targets = if is_offline { Vec::new() } else { targets(&plan.server, &plan.release, "")? };
    let mut ops = ownership_checks(&targets, "install");
    if !invocation.is_on("dry-run") {
        if invocation.is_on("create-namespace") {
            let name = quote(plan.release.text("namespace"));
            let text = format!(
                "apiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}, labels: {{name: {name}}}}}"
            );
            ops.extend(plan.server.build(&text, "")?.into_iter().map(Op::Apply));
            ops.push(Op::Check(""));
        }
        if let Some(replaced) = replaced {
            *plan.release.value.entry("version") = (replaced.revision() + 1).into();
            let mut old = replaced.clone();
            old.set_info("description", "superseded by new release");
            ops.extend((replaced.status() != "failed").then_some(Op::Supersede(old)));
        }
        ops.extend([
            Op::Create,
            Op::Record(Action::Install),
            Op::Hooks("pre-install", "failed pre-install: "),
        ]);
        ops.extend(update(&invocation, &[], targets));
        ops.push(Op::Hooks("post-install", "failed post-install: "));
        ops.extend(finish(&invocation, "Install complete"));
    }
    ops.push(Op::PrintStatus);
    plan.then(ops);
    Ok(())
}

fn upgrade(
    ctx: &mut Ctx<'_>,
    plan: &mut Plan,
    render: Render<'_>,
    (mut chart, mut given): (Chart, Value),
    history: &[Release],
) -> Flow<()> {
    let invocation = plan.invocation.clone();
    let name = quote(render.name);
    let none_deployed = || format!("{name} has no deployed releases");
    let last = history.last().ok_or_else(none_deployed)?;
    if last.status().starts_with("pending") {
        return Err("another operation (install/upgrade/rollback) is in progress".into());
    }
    let current = history.iter().rfind(|it| it.status() == "deployed");
    let current =
        current.or(Some(last).filter(|it| matches!(it.status(), "failed" | "superseded")));
    let current = current.ok_or_else(none_deployed)?;
    let reuses = invocation.is_on("reuse-values");
    if !invocation.is_on("reset-values") {
        if reuses {
            chart.values = current.computed_values();
        }
        if reuses || invocation.is_on("reset-then-reuse-values") || given.is_empty() {
            values::fill(&mut given, &current.config(), false);
        }
    }
    chart.process_dependencies(&given)?;
    let render = Render { revision: last.revision() + 1, is_upgrade: true, ..render };
    plan.release = new_release(ctx, plan, render, (&chart, given), last.custom_labels())?;
    plan.release.set_info("first_deployed", current.text("info.first_deployed"));
    plan.is_update = true;
    let before = targets(&plan.server, current, "current ")?;
    let after = targets(&plan.server, &plan.release, "new ")?;
    let mut ops = ownership_checks(&difference(&after, &before), "update");
    if !invocation.is_on("dry-run") {
        let succeeded = history.iter().rfind(|it| matches!(it.status(), "deployed" | "superseded"));
        ops.extend(trim_history(&invocation, history));
        ops.extend([Op::Create, Op::Record(Action::Upgrade(succeeded.map(Release::revision)))]);
        ops.push(Op::Hooks("pre-upgrade", "pre-upgrade hooks failed: "));
        ops.extend(update(&invocation, &before, after));
        ops.extend([
            Op::Hooks("post-upgrade", "post-upgrade hooks failed: "),
            Op::Supersede(current.clone()),
        ]);
        ops.extend(finish(&invocation, "Upgrade complete"));
    }
    if matches!(invocation.text("output"), "" | "table") {
        ops.push(Op::Print(format!("Release {name} has been upgraded. Happy Helming!\n")));
    }
    ops.push(Op::PrintStatus);
    plan.then(ops);
    Ok(())
}
