//! `ctr`: containerd's own client.
//!
//! Models containerd 2's ctr. Pod containers are in the namespace `k8s.io`, or in `moby` if Docker
//! created them.

use super::containers::{self, ContainerSummary};
use super::{Effect, MachineContext, ToolResult, crictl};
use orrery_kubelet::cri::{self, Engine};
use orrery_sim::{Duration, Printout, SharedSort, declined, wrap};

const RUNTIME: &str = "io.containerd.runc.v2";
const MANIFEST: &str = "application/vnd.docker.distribution.manifest.v2+json";

/// Formats rows as columns, padding each with `gap` spaces, including the last.
fn columns(rows: &[Vec<String>], gap: usize) -> String {
    let count = rows.first().map_or(0, Vec::len);
    let width = |at: usize| {
        let cells = rows.iter().filter_map(|row| row.get(at));
        cells.map(|cell| cell.len()).max().unwrap_or_default() + gap
    };
    let widths: Vec<usize> = (0..count).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$}"));
        cells.collect::<String>() + "\n"
    };
    rows.iter().map(line).collect()
}

/// Returns the containerd namespace that holds pod containers.
pub(super) fn namespace_of_pods(ctx: &MachineContext<'_>) -> &'static str {
    if ctx.info.runtime == Engine::Docker { "moby" } else { "k8s.io" }
}

/// Converts cells to an owned table row.
pub(super) fn table_row<const N: usize>(names: [&str; N]) -> Vec<String> {
    names.map(str::to_owned).to_vec()
}

/// Removes global flags from `args`, and returns the namespace and the remaining arguments.
pub(super) fn argv<'a>(args: &[&'a str], default: &'a str) -> (&'a str, Vec<&'a str>) {
    let mut namespace = default;
    let mut command_args = Vec::new();
    let mut rest = args.iter();
    while let Some(arg) = rest.next() {
        match arg.split_once('=') {
            Some(("--namespace" | "-n", value)) => namespace = value,
            _ if matches!(*arg, "-n" | "--namespace") => {
                namespace = rest.next().copied().unwrap_or_default();
            }
            _ if matches!(*arg, "-a" | "--address") && command_args.is_empty() => _ = rest.next(),
            _ => command_args.push(*arg),
        }
    }
    (namespace, command_args)
}

/// Runs `ctr [-n NAMESPACE] COMMAND`.
pub(super) fn ctr(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let (namespace, argv) = argv(args, "default");
    let socket = "/run/containerd/containerd.sock";
    if ctx.is_stopped(super::Unit::CONTAINERD) {
        return ToolResult::failed(
            1,
            format!(
                "ctr: failed to dial \"{socket}\": connection error: desc = \"transport: error while \
                 dialing: dial unix {socket}: connect: no such file or directory\"\n"
            ),
        );
    }
    let is_cri_namespace = namespace == "k8s.io" && ctx.info.runtime == Engine::Containerd;
    let mut all = containers::list_in_namespace(namespace, ctx);
    all.shared_sort_by(|a, b| a.id.cmp(&b.id));
    let quiet = argv.iter().any(|arg| matches!(*arg, "-q" | "--quiet"));
    match argv[..] {
        ["version" | "v", ..] => ToolResult::stdout(
            "Client:\n  Version:  2.1.0\n  Revision: \n  Go version: go1.26.3\n\nServer:\n  Version:  \
             2.1.0\n  Revision: \n",
        ),
        ["namespaces" | "namespace" | "ns", "ls" | "list", ..] => {
            let others = containers::list_unmanaged(ctx).into_iter().map(|it| it.namespace);
            let names: orrery_sim::VecSet<String> =
                others.chain([namespace_of_pods(ctx).to_owned()]).collect();
            let rows = std::iter::once(table_row(["NAME", "LABELS"]))
                .chain(names.iter().map(|name| table_row([name, ""])));
            ToolResult::stdout(columns(&rows.collect::<Vec<_>>(), 1))
        }
        ["containers" | "container" | "c", "ls" | "list", ..] => {
            let all = all.into_iter();
            if quiet {
                return ToolResult::stdout(all.map(|it| it.id + "\n").collect::<String>());
            }
            let rows =
                all.map(|ContainerSummary { id, image, .. }| vec![id, image, RUNTIME.to_owned()]);
            let rows: Vec<_> =
                std::iter::once(table_row(["CONTAINER", "IMAGE", "RUNTIME"])).chain(rows).collect();
            ToolResult::stdout(columns(&rows, 4))
        }
        ["tasks" | "task" | "t", "ls" | "list", ..] => {
            let all = all.into_iter();
            let rows = all.filter(|it| it.ended.is_none()).map(|it| {
                table_row([&it.id, &cri::pid(&it.id, it.started_at).to_string(), "RUNNING"])
            });
            let rows: Vec<_> =
                std::iter::once(table_row(["TASK", "PID", "STATUS"])).chain(rows).collect();
            let text = columns(&rows, 4);
            ToolResult::stdout(
                text.lines().map(|line| format!("{}\n", line.trim_end())).collect::<String>(),
            )
        }
        ["images" | "image" | "i", "ls" | "list", ..] => images(ctx, is_cri_namespace, quiet),
        [] | ["help" | "-h" | "--help", ..] => ToolResult::stdout(
            "NAME:\n   ctr - \n        __\n  _____/ /______\n / ___/ __/ ___/\n/ /__/ /_/ /\n\\___/\\__/_/\n\n\
             containerd CLI\n\n\nUSAGE:\n   ctr [global options] command [command options]\n",
        ),
        _ => run_mutating(namespace, &argv, ctx)
            .unwrap_or_else(|reason| ToolResult::failed(1, wrap!(reason, "ctr: {reason}\n"))),
    }
}

/// Runs the subcommands that change state.
fn run_mutating(
    namespace: &str,
    argv: &[&str],
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let positional: Vec<&str> = argv.iter().copied().filter(|arg| !arg.starts_with('-')).collect();
    Ok(match positional[..] {
        ["images" | "image" | "i", "pull", image] => {
            let (name, digest) = containers::resolve_image(image)?;
            let effects =
                (namespace == "k8s.io").then_some(Effect::PullImage(name)).into_iter().collect();
            ToolResult {
                effects,
                ..ToolResult::stdout(format!("unpacking linux/amd64 {digest}...\ndone\n"))
            }
        }
        ["run", image, id, ..] => {
            let args = argv.iter().position(|arg| *arg == id).map_or(&[][..], |at| &argv[at + 1..]);
            let mut new = containers::create((namespace, id), (image, args), &[], ctx)?;
            new.id = id.to_owned();
            match argv.contains(&"-d") {
                true => ToolResult::with_effect(Effect::SaveContainer(new)),
                false => containers::run_attached(new, argv.contains(&"--rm"), ctx),
            }
        }
        ["tasks" | "task" | "t", "kill", id] => {
            let mut result = ToolResult::default();
            containers::find_container(namespace, id, ctx)?.stop(Duration::ZERO, ctx, &mut result);
            result
        }
        ["containers" | "container" | "c", "rm" | "delete" | "del", id] => {
            ToolResult::with_effect(containers::find_container(namespace, id, ctx)?.remove(false)?)
        }
        _ => {
            return Err(declined!(
                "{}: this is not simulated",
                positional[..positional.len().min(2)].join(" ")
            ));
        }
    })
}

/// Formats a size in binary units, such as `2.9 MiB`.
fn binary_size(bytes: u64) -> String {
    let mut value = bytes as f64;
    let mut unit = 0;
    while value >= 1024.0 && unit < 3 {
        (value, unit) = (value / 1024.0, unit + 1);
    }
    format!("{value:.1} {}", ["B", "KiB", "MiB", "GiB"][unit])
}

fn images(ctx: &MachineContext<'_>, is_cri_namespace: bool, quiet: bool) -> ToolResult {
    let all = ctx.kubelet.map(|kubelet| kubelet.runtime().images.list()).unwrap_or_default();
    let mut rows: Vec<Vec<String>> = Vec::new();
    for image in all.iter().filter(|_| is_cri_namespace) {
        let name = image.names.last().map(ToString::to_string).unwrap_or_default();
        let id = image.names.first().map(|id| crictl::digest(id).to_owned()).unwrap_or_default();
        let bytes = u64::try_from(image.size_bytes).unwrap_or_default();
        for name in [name, format!("sha256:{id}")] {
            rows.push(vec![
                name,
                MANIFEST.to_owned(),
                format!("sha256:{id}"),
                binary_size(bytes),
                "linux/amd64".to_owned(),
                "io.cri-containerd.image=managed".to_owned(),
            ]);
        }
    }
    rows.shared_sort();
    if quiet {
        return ToolResult::stdout(
            rows.iter().map(|row| format!("{}\n", row[0])).collect::<String>(),
        );
    }
    rows.insert(0, table_row(["REF", "TYPE", "DIGEST", "SIZE", "PLATFORMS", "LABELS"]));
    ToolResult::stdout(columns(&rows, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn namespace_flag_is_extracted() {
        let check = |line: &str, namespace: &str, expected: &str| {
            let args: Vec<&str> = line.split(' ').collect();
            let (found, argv) = argv(&args, "default");
            assert_eq!((found, argv.join(" ").as_str()), (namespace, expected), "{line}");
        };
        check("-n k8s.io c ls", "k8s.io", "c ls");
        check("--namespace=k8s.io images ls -q", "k8s.io", "images ls -q");
        check("namespaces ls", "default", "namespaces ls");
        assert_eq!(
            [900, 3_001_091, 78_858_966].map(binary_size),
            ["900.0 B", "2.9 MiB", "75.2 MiB"]
        );
        let rows = [table_row(["A", "B"]), table_row(["xx", "y"])];
        assert_eq!(columns(&rows, 4), "A     B    \nxx    y    \n");
    }
}
