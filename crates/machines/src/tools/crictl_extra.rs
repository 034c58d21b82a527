//! `crictl inspectp`, `inspecti` and `stats`, and the errors of `crictl rm` and `rmi`.

use super::crictl::{digest, error_result, short_id, state};
use super::text::{size, table};
use super::{MachineContext, ToolResult};
use orrery_api::{Timestamp, Value, quote};
use orrery_kubelet::Kubelet;
use orrery_programs::getopt::Args;
use orrery_sim::{Fingerprint, SharedSort, Time};

/// Runs `crictl inspectp ID...`, which prints the simulated subset of a sandbox's status.
pub fn sandbox(args: &Args<'_>, kubelet: &Kubelet, ctx: &MachineContext<'_>) -> ToolResult {
    let mut text = String::new();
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
        let (key, uid) = (record.key(), record.uid_text());
        let ready = if sandbox.ready { "SANDBOX_READY" } else { "SANDBOX_NOTREADY" };
        let [a, b, c] = ctx.pod_prefix;
        let ip = sandbox.octet.map(|octet| format!("{a}.{b}.{c}.{octet}")).unwrap_or_default();
        let labels = Value::map([
            ("io.kubernetes.pod.name", key.name().into()),
            ("io.kubernetes.pod.namespace", key.namespace().into()),
            ("io.kubernetes.pod.uid", uid.clone().into()),
        ]);
        let metadata = Value::map([
            ("attempt", i64::from(sandbox.attempt).into()),
            ("name", key.name().into()),
            ("namespace", key.namespace().into()),
            ("uid", uid.into()),
        ]);
        let status = Value::map([
            ("createdAt", Timestamp::at(record.since()).to_string().into()),
            ("id", sandbox.id.to_string().into()),
            ("labels", labels),
            ("metadata", metadata),
            ("network", Value::map([("additionalIps", Value::Null), ("ip", ip.into())])),
            ("runtimeHandler", "".into()),
            ("state", ready.into()),
        ]);
        text += &Value::map([("status", status)]).to_json_pretty();
        text += "\n";
    }
    ToolResult::stdout(text)
}

/// Runs `crictl inspecti IMAGE...`.
pub fn inspect_image(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let all = kubelet.runtime().images.list();
    let mut text = String::new();
    for &wanted in &args.operands {
        let matches_name = |name: &str| name == wanted || name.ends_with(&format!("/{wanted}"));
        let Some(found) = all.iter().find(|it| it.names.iter().any(|name| matches_name(name)))
        else {
            return error_result(&format!("no such image {} present", quote(wanted)), now);
        };
        let id = found.names.first().map(|id| digest(id)).unwrap_or_default();
        let tags = found.names.last().map(|name| Value::Str(name.clone()));
        let status = Value::map([
            ("id", format!("sha256:{id}").into()),
            ("pinned", wanted.contains("/pause:").into()),
            ("repoDigests", Vec::<Value>::new().into()),
            ("repoTags", tags.into_iter().collect::<Vec<_>>().into()),
            ("size", found.size_bytes.to_string().into()),
            ("username", "".into()),
        ]);
        text += &Value::map([("status", status)]).to_json_pretty();
        text += "\n";
    }
    ToolResult::stdout(text)
}

/// Runs `crictl stats [ID]`. Departure: CPU usage is the mean since the container started, and the
/// disk figures are invented.
pub fn stats(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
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

/// Returns the error of `crictl rm` or `rmi` for a missing target or a running container.
pub fn removal_error(
    command: &str,
    args: &Args<'_>,
    kubelet: &Kubelet,
    now: Time,
) -> Option<ToolResult> {
    let positional = &args.operands;
    let wanted = *positional.first()?;
    let images = kubelet.runtime().images.list();
    let matches_name = |name: &str| name == wanted || name.ends_with(&format!("/{wanted}"));
    let known = images.iter().find(|it| it.names.iter().any(|name| matches_name(name)));
    match command {
        "rm" => {
            let run = kubelet.containers_called(wanted).map(|(_, run)| run).next();
            let reason = match run {
                Some(run) if state(run) == "Running" => {
                    format!("container {} is running, please stop it first", quote(wanted))
                }
                Some(_) => return None,
                None => format!(
                    "container status for {}: rpc error: code = NotFound desc = an error occurred when \
                     try to find container {}: not found",
                    quote(wanted),
                    quote(wanted)
                ),
            };
            Some(error_result(&reason, now))
        }
        "rmi" if known.is_none() => Some(error_result(&format!("no such image {wanted}"), now)),

        _ => None,
    }
}
