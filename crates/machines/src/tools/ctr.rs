//! `ctr`: containerd's own client.
//!
//! Models containerd 2's ctr. Pod containers are in the namespace `k8s.io`, or in `moby` if Docker
//! created them.

use super::foreign::{self, Listed};
use super::{Deed, Look, Outcome, crictl};
use orrery_kubelet::cri::{self, Engine};
use orrery_sim::{Duration, SharedSort};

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
pub fn namespace_of_pods(look: &Look<'_>) -> &'static str {
    if look.about.runtime == Engine::Docker { "moby" } else { "k8s.io" }
}

/// Converts cells to an owned table row.
pub fn head<const N: usize>(names: [&str; N]) -> Vec<String> {
    names.map(str::to_owned).to_vec()
}

/// Removes global flags from `args`, and returns the namespace and the remaining arguments.
pub fn words<'a>(args: &[&'a str], otherwise: &'a str) -> (&'a str, Vec<&'a str>) {
    let (mut namespace, mut words, mut rest) = (otherwise, Vec::new(), args.iter());
    while let Some(arg) = rest.next() {
        match arg.split_once('=') {
            Some(("--namespace" | "-n", value)) => namespace = value,
            _ if matches!(*arg, "-n" | "--namespace") => {
                namespace = rest.next().copied().unwrap_or_default();
            }
            _ if matches!(*arg, "-a" | "--address") && words.is_empty() => _ = rest.next(),
            _ => words.push(*arg),
        }
    }
    (namespace, words)
}

/// Runs `ctr [-n NAMESPACE] COMMAND`.
pub fn ctr(args: &[&str], look: &Look<'_>) -> Outcome {
    let (namespace, words) = words(args, "default");
    let socket = "/run/containerd/containerd.sock";
    if look.is_runtime_down() {
        return Outcome::failed(
            1,
            format!(
                "ctr: failed to dial \"{socket}\": connection error: desc = \"transport: error while \
                 dialing: dial unix {socket}: connect: no such file or directory\"\n"
            ),
        );
    }
    let is_ours = namespace == "k8s.io" && look.about.runtime == Engine::Containerd;
    let mut all = foreign::with_pods(namespace, look);
    all.shared_sort_by(|a, b| a.id.cmp(&b.id));
    let quiet = words.iter().any(|word| matches!(*word, "-q" | "--quiet"));
    match words[..] {
        ["version" | "v", ..] => Outcome::said(
            "Client:\n  Version:  2.1.0\n  Revision: \n  Go version: go1.26.3\n\nServer:\n  Version:  \
             2.1.0\n  Revision: \n",
        ),
        ["namespaces" | "namespace" | "ns", "ls" | "list", ..] => {
            let others = foreign::all(look).into_iter().map(|it| it.namespace);
            let names: orrery_sim::VecSet<String> =
                others.chain([namespace_of_pods(look).to_owned()]).collect();
            let rows = std::iter::once(head(["NAME", "LABELS"]))
                .chain(names.iter().map(|name| head([name, ""])));
            Outcome::said(columns(&rows.collect::<Vec<_>>(), 1))
        }
        ["containers" | "container" | "c", "ls" | "list", ..] => {
            let all = all.into_iter();
            if quiet {
                return Outcome::said(all.map(|it| it.id + "\n").collect::<String>());
            }
            let rows = all.map(|Listed { id, image, .. }| vec![id, image, RUNTIME.to_owned()]);
            let rows: Vec<_> =
                std::iter::once(head(["CONTAINER", "IMAGE", "RUNTIME"])).chain(rows).collect();
            Outcome::said(columns(&rows, 4))
        }
        ["tasks" | "task" | "t", "ls" | "list", ..] => {
            let all = all.into_iter();
            let rows = all
                .filter(|it| it.ended.is_none())
                .map(|it| head([&it.id, &cri::pid(&it.id, it.since).to_string(), "RUNNING"]));
            let rows: Vec<_> =
                std::iter::once(head(["TASK", "PID", "STATUS"])).chain(rows).collect();
            let text = columns(&rows, 4);
            Outcome::said(
                text.lines().map(|line| format!("{}\n", line.trim_end())).collect::<String>(),
            )
        }
        ["images" | "image" | "i", "ls" | "list", ..] => images(look, is_ours, quiet),
        [] | ["help" | "-h" | "--help", ..] => Outcome::said(
            "NAME:\n   ctr - \n        __\n  _____/ /______\n / ___/ __/ ___/\n/ /__/ /_/ /\n\\___/\\__/_/\n\n\
             containerd CLI\n\n\nUSAGE:\n   ctr [global options] command [command options]\n",
        ),
        _ => change(namespace, &words, look)
            .unwrap_or_else(|why| Outcome::failed(1, format!("ctr: {why}\n"))),
    }
}

/// Runs the subcommands that change state.
fn change(namespace: &str, words: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let plain: Vec<&str> = words.iter().copied().filter(|word| !word.starts_with('-')).collect();
    Ok(match plain[..] {
        ["images" | "image" | "i", "pull", image] => {
            let (name, digest) = foreign::find(image)?;
            let deeds = (namespace == "k8s.io").then_some(Deed::Pull(name)).into_iter().collect();
            Outcome { deeds, ..Outcome::said(format!("unpacking linux/amd64 {digest}...\ndone\n")) }
        }
        ["run", image, id, ..] => {
            let args =
                words.iter().position(|word| *word == id).map_or(&[][..], |at| &words[at + 1..]);
            let mut new = foreign::new((namespace, id), (image, args), &[], look)?;
            new.id = id.to_owned();
            match words.contains(&"-d") {
                true => Outcome::does(Deed::Keep(new)),
                false => foreign::attend(new, words.contains(&"--rm"), look),
            }
        }
        ["tasks" | "task" | "t", "kill", id] => {
            let mut outcome = Outcome::default();
            foreign::called(namespace, id, look)?.stop(Duration::ZERO, look, &mut outcome);
            outcome
        }
        ["containers" | "container" | "c", "rm" | "delete" | "del", id] => {
            Outcome::does(foreign::called(namespace, id, look)?.removed(false)?)
        }
        _ => {
            return Err(format!(
                "{}: this is not simulated",
                plain[..plain.len().min(2)].join(" ")
            ));
        }
    })
}

/// Formats a size in binary units, such as `2.9 MiB`.
fn binary(bytes: u64) -> String {
    let (mut value, mut unit) = (bytes as f64, 0);
    while value >= 1024.0 && unit < 3 {
        (value, unit) = (value / 1024.0, unit + 1);
    }
    format!("{value:.1} {}", ["B", "KiB", "MiB", "GiB"][unit])
}

fn images(look: &Look<'_>, is_ours: bool, quiet: bool) -> Outcome {
    let all = look.kubelet.map(|kubelet| kubelet.runtime().images.list()).unwrap_or_default();
    let mut rows: Vec<Vec<String>> = Vec::new();
    for image in all.iter().filter(|_| is_ours) {
        let name = image.names.last().map(ToString::to_string).unwrap_or_default();
        let id = image.names.first().map(|id| crictl::digest(id).to_owned()).unwrap_or_default();
        let bytes = u64::try_from(image.size_bytes).unwrap_or_default();
        for name in [name, format!("sha256:{id}")] {
            rows.push(vec![
                name,
                MANIFEST.to_owned(),
                format!("sha256:{id}"),
                binary(bytes),
                "linux/amd64".to_owned(),
                "io.cri-containerd.image=managed".to_owned(),
            ]);
        }
    }
    rows.shared_sort();
    if quiet {
        return Outcome::said(rows.iter().map(|row| format!("{}\n", row[0])).collect::<String>());
    }
    rows.insert(0, head(["REF", "TYPE", "DIGEST", "SIZE", "PLATFORMS", "LABELS"]));
    Outcome::said(columns(&rows, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_may_stand_anywhere() {
        let check = |line: &str, namespace: &str, expected: &str| {
            let args: Vec<&str> = line.split(' ').collect();
            let (found, words) = words(&args, "default");
            assert_eq!((found, words.join(" ").as_str()), (namespace, expected), "{line}");
        };
        check("-n k8s.io c ls", "k8s.io", "c ls");
        check("--namespace=k8s.io images ls -q", "k8s.io", "images ls -q");
        check("namespaces ls", "default", "namespaces ls");
        assert_eq!([900, 3_001_091, 78_858_966].map(binary), ["900.0 B", "2.9 MiB", "75.2 MiB"]);
        let rows = [head(["A", "B"]), head(["xx", "y"])];
        assert_eq!(columns(&rows, 4), "A     B    \nxx    y    \n");
    }
}
