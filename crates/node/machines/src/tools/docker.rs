//! `docker`, the Docker-compatible `nerdctl`, and `runc` below them.
//!
//! Docker lists pod containers together with all others; nerdctl lists one containerd namespace.

use super::containers::{self, ContainerSummary};
use super::ctr::{self, table_row};
use super::text::{ago, columns, size};
use super::{Effect, MachineContext, ToolResult, Unit, crictl};
use orrery_api::{Str, Timestamp, Value};
use orrery_kubelet::cri::Engine;
use orrery_sim::{Duration, Printout, SharedSort, declined, wrap};
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, Style, Syntax};

const SYNTAX: Syntax<'static> = Syntax {
    stops_at_operand: true,
    ..Syntax::new(Style::Pflag, "e|env|name|net|network|restart|tail|p|publish|v|volume|mount")
};
/// The flags of `run` that take effect, or that change nothing for a container without a terminal.
const RUN_FLAGS: [&str; 10] =
    ["d", "detach", "e", "env", "i", "interactive", "name", "rm", "t", "tty"];
const NERDCTL_VERSION: &str = "2.1.2";
const RUNC_VERSION: &str = "1.3.0";

/// Runs `docker COMMAND`.
pub(super) fn docker(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    const DAEMON_DOWN: &str = "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the \
                        docker daemon running?\n";
    match args {
        ["--version" | "version"] => {
            ToolResult::stdout(format!("Docker version {}\n", Engine::Docker.version()))
        }
        _ if ctx.is_stopped(Unit::DOCKER) => ToolResult::failed(1, DAEMON_DOWN),
        _ => run("moby", args, ctx).unwrap_or_else(|reason| {
            ToolResult::failed(1, wrap!(reason, "Error response from daemon: {reason}\n"))
        }),
    }
}

/// Runs `nerdctl [-n NAMESPACE] COMMAND`.
pub(super) fn nerdctl(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let (namespace, argv) = ctr::argv(args, "default");
    if matches!(argv[..], ["--version" | "-v"]) {
        return ToolResult::stdout(format!("nerdctl version {NERDCTL_VERSION}\n"));
    }
    let socket = Engine::Containerd.socket();
    let result: Result<_, Printout> = match ctx.is_stopped(Unit::CONTAINERD) {
        true => {
            Err(format!("cannot access containerd socket \"{socket}\": no such file or directory")
                .into())
        }
        false if argv == ["version"] => Ok(ToolResult::stdout(format!(
            "Client:\n Version:\tv{NERDCTL_VERSION}\n OS/Arch:\tlinux/amd64\n\nServer:\n \
             containerd:\n  Version:\tv{}\n runc:\n  Version:\t{RUNC_VERSION}\n",
            Engine::Containerd.version()
        ))),
        false => run(namespace, &argv, ctx),
    };
    result.unwrap_or_else(|reason| ToolResult::failed(1, wrap!(reason, "FATA[0000] {reason}\n")))
}

/// Runs `runc`, of which only the version is simulated.
pub(super) fn runc(args: &[&str]) -> ToolResult {
    match args {
        ["--version" | "-v"] => {
            ToolResult::stdout(format!("runc version {RUNC_VERSION}\nspec: 1.2.1\n"))
        }
        _ => ToolResult::not_simulated("runc: anything but --version"),
    }
}

/// Returns a note for each flag of `run` that has no effect, such as `-p`.
fn ignored_flags(parsed: &Args<'_>) -> Vec<(Stream, Printout)> {
    let ignored = parsed.flags.iter().filter(|(name, _)| !RUN_FLAGS.contains(name));
    let note = |(name, _): &(&str, &str)| {
        let dashes = &"--"[..name.len().min(2)];
        (Stream::Err, declined!("run: {dashes}{name} is not simulated, and has no effect\n"))
    };
    ignored.map(note).collect()
}

// long: one match arm per subcommand.
fn run(namespace: &str, argv: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    let (command, rest) = match argv {
        ["container", "ls", rest @ ..] => ("ps", rest),
        ["image", "ls", rest @ ..] => ("images", rest),
        [command, rest @ ..] => (*command, rest),
        [] => {
            return Err(
                "name a command: ps, images, pull, run, logs, inspect, exec, stop, rm".into()
            );
        }
    };
    let parsed = Args::parse(rest, SYNTAX);
    let (flags, positional) = rest.split_at(rest.len() - parsed.operands.len());
    let is_pod_namespace = namespace == ctr::namespace_of_pods(ctx);
    let success =
        |effects, text: &str| ToolResult { effects, ..ToolResult::stdout(format!("{text}\n")) };
    let all = || positional.iter().map(|name| containers::find_container(namespace, name, ctx));
    Ok(match (command, positional) {
        ("ps", _) => ps(
            containers::list_in_namespace(namespace, ctx),
            parsed.has("a|all"),
            parsed.has("q|quiet"),
            ctx,
        ),
        ("images", _) => images(is_pod_namespace, ctx),
        ("pull", [image]) => {
            let (name, digest) = containers::resolve_image(image)?;
            success(
                is_pod_namespace.then(|| Effect::PullImage(name.clone())).into_iter().collect(),
                &format!("Digest: {digest}\n{name}"),
            )
        }
        ("run", [image, args @ ..]) => {
            let name = parsed.value("name").unwrap_or_default();
            let variables = parsed.values("e|env");
            let new = containers::create((namespace, name), (image, args), &variables, ctx)?;
            let mut result = match parsed.has("d|detach") {
                true => success(vec![Effect::SaveContainer(new.clone())], &new.id),
                false => containers::run_attached(new, parsed.has("rm"), ctx),
            };
            result.output.splice(..0, ignored_flags(&parsed));
            result.effects.extend(is_pod_namespace.then(|| Effect::PullImage((*image).into())));
            result
        }
        ("stop" | "kill", [_, ..]) => {
            let grace = if command == "stop" { containers::TIMEOUT } else { Duration::ZERO };
            let mut result = success(Vec::new(), &positional.join("\n"));
            all().try_for_each(|it| it.map(|it| it.stop(grace, ctx, &mut result)))?;
            result
        }
        ("rm", [_, ..]) => success(
            all().map(|it| it?.remove(parsed.has("f|force"))).collect::<Result<_, _>>()?,
            &positional.join("\n"),
        ),
        ("inspect", [_, ..]) => success(
            Vec::new(),
            &all().map(|it| it.map(inspect_json)).collect::<Result<Value, _>>()?.to_json_pretty(),
        ),
        ("logs" | "exec", [name, more @ ..]) => {
            match containers::find_container(namespace, name, ctx)? {
                ContainerSummary { unmanaged: Some(container), .. } if command == "logs" => {
                    ToolResult::stdout(container.log())
                }
                ContainerSummary { unmanaged: Some(mut container), .. } => {
                    let argv: Vec<Str> = more.iter().copied().map(Str::from).collect();
                    let (text, code, duration) =
                        container.exec(&argv, ctx.now, containers::TIMEOUT)?;
                    ToolResult {
                        code,
                        duration,
                        effects: vec![Effect::SaveContainer(container)],
                        ..ToolResult::stdout(text)
                    }
                }
                ContainerSummary { id, .. } => {
                    crictl::crictl(&[&[command], flags, &[&id], more].concat(), ctx)
                        .unwrap_or_else(std::convert::identity)
                }
            }
        }
        _ => return Err(declined!("{command}: this is not simulated")),
    })
}

fn ps(
    mut all: Vec<ContainerSummary>,
    is_all: bool,
    is_quiet: bool,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    all.retain(|it| is_all || it.ended.is_none());
    all.shared_sort_by_key(|it| std::cmp::Reverse(it.started_at));
    if is_quiet {
        return ToolResult::stdout(
            all.iter().map(|it| format!("{:.12}\n", it.id)).collect::<String>(),
        );
    }
    let row = |it: &ContainerSummary| {
        let created = ago(ctx.now.since(it.started_at));
        let status = match it.ended {
            Some((code, at)) => format!("Exited ({code}) {}", ago(ctx.now.since(at))),
            None if ctx.info.runtime == Engine::Docker => {
                format!("Up {}", created.trim_end_matches(" ago"))
            }
            None => "Up".to_owned(),
        };
        table_row([
            &format!("{:.12}", it.id),
            &it.image,
            &format!("\"{:.18}\"", it.command),
            &created,
            &status,
            "",
            &it.name,
        ])
    };
    let names =
        table_row(["CONTAINER ID", "IMAGE", "COMMAND", "CREATED", "STATUS", "PORTS", "NAMES"]);
    ToolResult::stdout(columns(
        &std::iter::once(names).chain(all.iter().map(row)).collect::<Vec<_>>(),
        0,
    ))
}

fn images(is_pod_namespace: bool, ctx: &MachineContext<'_>) -> ToolResult {
    let all =
        ctx.kubelet.filter(|_| is_pod_namespace).map(|kubelet| kubelet.runtime().images.list());
    let mut rows = vec![table_row(["REPOSITORY", "TAG", "IMAGE ID", "SIZE"])];
    for image in all.unwrap_or_default() {
        let name =
            image.names.last().map_or("", |name| name.trim_start_matches("docker.io/library/"));
        let (name, tag) = crictl::repository_and_tag(name);
        let id = image.names.first().map_or("", |id| crictl::digest(id));
        rows.push(table_row([
            name,
            tag,
            &format!("{id:.12}"),
            &size(image.size_bytes.unsigned_abs()),
        ]));
    }
    ToolResult::stdout(columns(&rows, 0))
}

fn inspect_json(it: ContainerSummary) -> Value {
    let state = Value::map([
        ("ExitCode", it.ended.map_or(0, |(code, _)| i64::from(code)).into()),
        ("Running", it.ended.is_none().into()),
        ("StartedAt", Timestamp::at(it.started_at).to_string().into()),
        ("Status", if it.ended.is_none() { "running" } else { "exited" }.into()),
    ]);
    let config = Value::map([("Image", it.image.into())]);
    Value::map([
        ("Config", config),
        ("Id", it.id.into()),
        ("Name", it.name.into()),
        ("State", state),
    ])
}
