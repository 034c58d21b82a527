//! `docker` and the Docker-compatible `nerdctl`.
//!
//! Docker lists pod containers together with all others; nerdctl lists one containerd namespace.

use super::ctr::{self, head};
use super::foreign::{self, Listed};
use super::text::{ago, columns, size};
use super::{Deed, Look, Outcome, crictl};
use orrery_api::{Str, Timestamp, Value};
use orrery_kubelet::cri::Engine;
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_sim::{Duration, SharedSort};

const SYNTAX: Syntax<'static> = Syntax {
    stops_at_operand: true,
    ..Syntax::new(Style::Pflag, "e|env|name|network|restart|tail|p|v")
};

/// Returns whether the machine's runtime ships with this client.
pub fn is_installed(client: &str, look: &Look<'_>) -> bool {
    matches!(
        (look.about.runtime, client),
        (Engine::Containerd, "ctr" | "nerdctl") | (Engine::Docker, "ctr" | "docker")
    )
}

/// Runs `docker COMMAND`.
pub fn docker(args: &[&str], look: &Look<'_>) -> Outcome {
    const DOWN: &str = "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the \
                        docker daemon running?\n";
    match args {
        ["--version" | "version"] => {
            Outcome::said(format!("Docker version {}\n", Engine::Docker.version()))
        }
        _ if look.is_runtime_down() => Outcome::failed(1, DOWN),
        _ => run("moby", args, look).unwrap_or_else(|why| {
            Outcome::failed(1, format!("Error response from daemon: {why}\n"))
        }),
    }
}

/// Runs `nerdctl [-n NAMESPACE] COMMAND`.
pub fn nerdctl(args: &[&str], look: &Look<'_>) -> Outcome {
    let ((namespace, words), socket) = (ctr::words(args, "default"), Engine::Containerd.socket());
    let done = match look.is_runtime_down() {
        true => {
            Err(format!("cannot access containerd socket \"{socket}\": no such file or directory"))
        }
        false => run(namespace, &words, look),
    };
    done.unwrap_or_else(|why| Outcome::failed(1, format!("FATA[0000] {why}\n")))
}

// long: one match arm per subcommand.
fn run(namespace: &str, words: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let (command, rest) = match words {
        ["container", "ls", rest @ ..] => ("ps", rest),
        ["image", "ls", rest @ ..] => ("images", rest),
        [command, rest @ ..] => (*command, rest),
        [] => {
            return Err(
                "name a command: ps, images, pull, run, logs, inspect, exec, stop, rm".to_owned()
            );
        }
    };
    let parsed = Args::parse(rest, SYNTAX);
    let (flags, named) = rest.split_at(rest.len() - parsed.operands.len());
    let is_shared = namespace == ctr::namespace_of_pods(look);
    let done = |deeds, text: &str| Outcome { deeds, ..Outcome::said(format!("{text}\n")) };
    let all = || named.iter().map(|name| foreign::called(namespace, name, look));
    Ok(match (command, named) {
        ("ps", _) => ps(
            foreign::with_pods(namespace, look),
            parsed.has("a|all"),
            parsed.has("q|quiet"),
            look,
        ),
        ("images", _) => images(is_shared, look),
        ("pull", [image]) => {
            let (name, digest) = foreign::find(image)?;
            done(
                is_shared.then(|| Deed::Pull(name.clone())).into_iter().collect(),
                &format!("Digest: {digest}\n{name}"),
            )
        }
        ("run", [image, args @ ..]) => {
            let (name, variables) =
                (parsed.value("name").unwrap_or_default(), parsed.values("e|env"));
            let new = foreign::new((namespace, name), (image, args), &variables, look)?;
            let mut outcome = match parsed.has("d|detach") {
                true => done(vec![Deed::Keep(new.clone())], &new.id),
                false => foreign::attend(new, parsed.has("rm"), look),
            };
            outcome.deeds.extend(is_shared.then(|| Deed::Pull((*image).into())));
            outcome
        }
        ("stop" | "kill", [_, ..]) => {
            let grace = if command == "stop" { foreign::PATIENCE } else { Duration::ZERO };
            let mut outcome = done(Vec::new(), &named.join("\n"));
            all().try_for_each(|it| it.map(|it| it.stop(grace, look, &mut outcome)))?;
            outcome
        }
        ("rm", [_, ..]) => done(
            all().map(|it| it?.removed(parsed.has("f|force"))).collect::<Result<_, _>>()?,
            &named.join("\n"),
        ),
        ("inspect", [_, ..]) => done(
            Vec::new(),
            &all().map(|it| it.map(inspected)).collect::<Result<Value, _>>()?.to_json_pretty(),
        ),
        ("logs" | "exec", [name, more @ ..]) => match foreign::called(namespace, name, look)? {
            Listed { own: Some(own), .. } if command == "logs" => Outcome::said(own.log()),
            Listed { own: Some(mut own), .. } => {
                let words: Vec<Str> = more.iter().copied().map(Str::from).collect();
                let (text, code, takes) = own.exec(&words, look.now, foreign::PATIENCE)?;
                Outcome { code, takes, deeds: vec![Deed::Keep(own)], ..Outcome::said(text) }
            }
            Listed { id, .. } => crictl::crictl(&[&[command], flags, &[&id], more].concat(), look),
        },
        _ => return Err(format!("{command}: this is not simulated")),
    })
}

fn ps(mut all: Vec<Listed>, is_all: bool, is_quiet: bool, look: &Look<'_>) -> Outcome {
    all.retain(|it| is_all || it.ended.is_none());
    all.shared_sort_by_key(|it| std::cmp::Reverse(it.since));
    if is_quiet {
        return Outcome::said(all.iter().map(|it| format!("{:.12}\n", it.id)).collect::<String>());
    }
    let row = |it: &Listed| {
        let made = ago(look.now.since(it.since));
        let status = match it.ended {
            Some((code, at)) => format!("Exited ({code}) {}", ago(look.now.since(at))),
            None if look.about.runtime == Engine::Docker => {
                format!("Up {}", made.trim_end_matches(" ago"))
            }
            None => "Up".to_owned(),
        };
        head([
            &format!("{:.12}", it.id),
            &it.image,
            &format!("\"{:.18}\"", it.command),
            &made,
            &status,
            "",
            &it.name,
        ])
    };
    let names = head(["CONTAINER ID", "IMAGE", "COMMAND", "CREATED", "STATUS", "PORTS", "NAMES"]);
    Outcome::said(columns(
        &std::iter::once(names).chain(all.iter().map(row)).collect::<Vec<_>>(),
        0,
    ))
}

fn images(is_shared: bool, look: &Look<'_>) -> Outcome {
    let all = look.kubelet.filter(|_| is_shared).map(|kubelet| kubelet.runtime().images.list());
    let mut rows = vec![head(["REPOSITORY", "TAG", "IMAGE ID", "SIZE"])];
    for image in all.unwrap_or_default() {
        let name =
            image.names.last().map_or("", |name| name.trim_start_matches("docker.io/library/"));
        let (name, tag) = name.rsplit_once(':').unwrap_or((name, "latest"));
        let id = image.names.first().map_or("", |id| crictl::digest(id));
        rows.push(head([name, tag, &format!("{id:.12}"), &size(image.size_bytes.unsigned_abs())]));
    }
    Outcome::said(columns(&rows, 0))
}

fn inspected(it: Listed) -> Value {
    let state = Value::map([
        ("ExitCode", it.ended.map_or(0, |(code, _)| i64::from(code)).into()),
        ("Running", it.ended.is_none().into()),
        ("StartedAt", Timestamp::at(it.since).to_string().into()),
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
