//! `crictl inspectp`, `inspecti`, `stats`, `rm` and `rmi`.

use super::crictl::{containers, digest, error_result, named, pod_labels, print, short_id};
use super::text::{size, table};
use super::{Effect, MachineContext, ToolResult};
use orrery_api::types::ContainerImage;
use orrery_api::{Timestamp, Value, quote};
use orrery_kubelet::Kubelet;
use orrery_kubelet::cri::Reference;
use orrery_sim::{Fingerprint, SharedSort, Time};
use orrery_userland::Stream;
use orrery_userland::getopt::Args;

/// Runs `crictl inspectp ID...`, which prints the simulated subset of a sandbox's status.
pub(super) fn sandbox(args: &Args<'_>, kubelet: &Kubelet, ctx: &MachineContext<'_>) -> ToolResult {
    let mut objects = Vec::new();
    for id in &args.operands {
        let has_id = |it: &orrery_kubelet::Seen<'_>| {
            it.sandbox().is_some_and(|sandbox| sandbox.id.to_string().starts_with(id))
        };
        let Some(record) = kubelet.seen().find(has_id) else {
            let reason = format!(
                "getting the status of the pod sandbox: rpc error: code = NotFound desc = an error \
                 occurred when try to find sandbox: not found: {}",
                quote(id)
            );
            return error_result(&reason, ctx.now);
        };
        let Some(sandbox) = record.sandbox() else { continue };
        let key = record.key();
        let uid = record.uid_text();
        let ready = if sandbox.ready { "SANDBOX_READY" } else { "SANDBOX_NOTREADY" };
        let [a, b, c] = kubelet.runtime().prefix();
        let ip = sandbox.octet.map(|octet| format!("{a}.{b}.{c}.{octet}")).unwrap_or_default();
        let metadata = Value::map([
            ("attempt", i64::from(sandbox.attempt).into()),
            ("name", key.name().into()),
            ("namespace", key.namespace().into()),
            ("uid", uid.into()),
        ]);
        let status = Value::map([
            ("createdAt", Timestamp::at(record.since()).to_string().into()),
            ("id", sandbox.id.to_string().into()),
            ("labels", pod_labels(&record)),
            ("metadata", metadata),
            ("network", Value::map([("additionalIps", Value::Null), ("ip", ip.into())])),
            ("runtimeHandler", "".into()),
            ("state", ready.into()),
        ]);
        objects.push(Value::map([("status", status)]));
    }
    print(args, &objects, ctx)
}

/// Runs `crictl inspecti IMAGE...`.
pub(super) fn inspect_image(
    args: &Args<'_>,
    kubelet: &Kubelet,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let all = kubelet.runtime().images.list();
    let mut objects = Vec::new();
    for &wanted in &args.operands {
        let Some(found) = all.iter().find(|it| is_called(it, wanted)) else {
            return error_result(&format!("no such image {} present", quote(wanted)), ctx.now);
        };
        let id = found.names.first().map(|id| digest(id)).unwrap_or_default();
        let names = |is_digest: bool| {
            let names = found.names.iter().filter(|name| name.contains('@') == is_digest);
            Value::from(names.map(|name| Value::Str(name.clone())).collect::<Vec<_>>())
        };
        let status = Value::map([
            ("id", format!("sha256:{id}").into()),
            ("pinned", wanted.contains("/pause:").into()),
            ("repoDigests", names(true)),
            ("repoTags", names(false)),
            ("size", found.size_bytes.to_string().into()),
            ("username", "".into()),
        ]);
        objects.push(Value::map([("status", status)]));
    }
    print(args, &objects, ctx)
}

/// Runs `crictl stats [ID]`. Departure: CPU usage is the mean since the container started, and the
/// disk figures are invented.
pub(super) fn stats(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let used = kubelet.clone().used(now);
    let id = args.operands.first().copied().unwrap_or_default();
    let mut rows: Vec<Vec<String>> = Vec::new();
    for (record, run) in kubelet.containers_called(id).filter(|(_, run)| run.is_running()) {
        let Some(used) = used.iter().find(|it| it.pod == *record.key() && it.container == run.name)
        else {
            continue;
        };
        let share = used.cpu.as_secs_f64() / now.since(used.started).as_secs_f64().max(1.0);
        let hash = Fingerprint::of_str(&run.id.to_string());
        rows.push(vec![
            short_id(run.id),
            run.name.to_string(),
            format!("{:.2}", share * 100.0),
            size(used.memory),
            size(40_960 + hash % 5 * 4096),
            (13 + hash % 5).to_string(),
            "0B".to_owned(),
        ]);
    }
    rows.shared_sort();
    let header = ["CONTAINER", "NAME", "CPU %", "MEM", "DISK", "INODES", "SWAP"];
    rows.insert(0, header.map(str::to_owned).to_vec());
    ToolResult::stdout(table(&rows))
}

/// Runs `crictl rm`.
pub(super) fn remove(
    args: &Args<'_>,
    kubelet: &Kubelet,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let found =
        if args.has("a") { containers("", kubelet, ctx) } else { named(args, kubelet, ctx)? };
    let mut result = ToolResult::default();
    for (index, (record, run)) in found.into_iter().enumerate() {
        let id = run.id.to_string();
        let typed = args.operands.get(index).copied().unwrap_or(&id);
        if run.is_running() && !args.has("f") {
            let reason = format!("container {} is running, please stop it first", quote(typed));
            result.output.extend(error_result(&reason, ctx.now).output);
            result.code = 1;
            continue;
        }
        result.output.push((Stream::Out, format!("{typed}\n").into()));
        let stop = run.is_running().then(|| Effect::StopContainer(record.uid(), run.name.clone()));
        result.effects.extend(stop.into_iter().chain([Effect::RemovePodContainer(id)]));
    }
    Ok(result)
}

/// Returns whether an image has this reference, or an ID with this prefix.
fn is_called(image: &ContainerImage, wanted: &str) -> bool {
    let full = Reference::parse(wanted).map(|it| it.full()).unwrap_or_default();
    let id = image.names.first().map(|id| digest(id)).unwrap_or_default();
    image.names.iter().any(|name| *name == *full)
        || wanted.len() > 2 && id.starts_with(digest(wanted))
}

/// Runs `crictl rmi`. `--prune` spares the images of containers, and the pinned sandbox image.
pub(super) fn remove_images(
    args: &Args<'_>,
    kubelet: &Kubelet,
    now: Time,
) -> Result<ToolResult, ToolResult> {
    let all = kubelet.runtime().images.list();
    let mut result = ToolResult::default();
    if let Some(wanted) =
        args.operands.iter().find(|it| !all.iter().any(|image| is_called(image, it)))
    {
        return Err(error_result(&format!("no such image {wanted}"), now));
    }
    for image in &all {
        let Some(name) = image.names.last() else { continue };
        let id = image.names.first();
        let is_used = name.contains("/pause:")
            || kubelet.containers_called("").any(|(_, run)| Some(&run.image.id) == id);
        let is_named = args.operands.iter().any(|wanted| is_called(image, wanted));
        if is_named || args.has("a") || args.has("q") && !is_used {
            result.output.push((Stream::Out, format!("Deleted: {name}\n").into()));
            result.effects.push(Effect::RemoveImage(name.clone()));
        }
    }
    Ok(result)
}
