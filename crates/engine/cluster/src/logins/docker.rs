//! `docker` on the workstation, as far as it prepares images for a cluster or enters a node.
//!
//! Invariant: an image is only a name, and each command says that it moved no contents.

use orrery_kubelet::cri::Reference;
use orrery_machines::tools::ToolResult;
use orrery_terminal::HostResult;
use orrery_userland::getopt::{Args, Style, Syntax};

use super::script::{Outcome, exec, note, noted, run_script};
use super::{alternatives, shell_word};
use crate::Topology;

/// The variable by which `minikube docker-env` sends new images to the nodes.
pub(super) const ON_NODES: &str = "MINIKUBE_ACTIVE_DOCKERD";
const SYNTAX: Syntax<'static> = Syntax::new(Style::Pflag, "t|tag|f|file|build-arg|platform|target");
const BUILT: &str = "Orrery builds no images, and did not read the Dockerfile. An image profile \
    describes what the program of an image does.";
const TAGGED: &str = "Orrery keeps no images on the workstation, so it tagged nothing.";
const PUSHED: &str = "Orrery pushed nothing. Its nodes assume that most repositories have any tag.";
const PULLED: &str = "Orrery pulled nothing. A node pulls an image when a pod needs it.";
const LOGGED_IN: &str = "Orrery contacted no registry, and neither checked nor stored a password.";

pub(super) fn run(args: &[&str], topology: &Topology) -> Outcome {
    let command = match args {
        ["builder" | "buildx" | "image", rest @ ..] => rest,
        _ => args,
    };
    let refusal = || alternatives::refusal("docker", args);
    let (verb, rest) = command.split_first().ok_or_else(refusal)?;
    if *verb == "exec" {
        return enter_node(rest, topology).ok_or_else(refusal);
    }
    let parsed = Args::parse(rest, SYNTAX);
    match (*verb, &parsed.operands[..]) {
        _ if parsed.has("help") => Err(refusal()),
        ("build", [_, ..]) => name_images(BUILT, &parsed.values("t|tag")),
        ("tag", [_, target]) => name_images(TAGGED, &[*target]),
        ("push", [image]) => check_name(image).map(|()| noted(PUSHED)),
        ("pull", [image]) => check_name(image).map(|()| noted(PULLED)),
        ("login" | "logout", _) => Ok(noted(LOGGED_IN)),
        ("build" | "pull" | "push" | "tag", _) => {
            let count = if *verb == "tag" { "2 arguments" } else { "1 argument" };
            Err(ToolResult::failed(1, format!("docker: 'docker {verb}' requires {count}\n")))
        }
        _ => Err(refusal()),
    }
}

/// Runs `docker exec` as a login, if it names a node, which is a container in kind.
fn enter_node(args: &[&str], topology: &Topology) -> Option<HostResult> {
    let parsed =
        Args::parse(args, Syntax { stops_at_operand: true, ..Syntax::new(Style::Pflag, "") });
    let is_plain = |(flag, _): &(&str, &str)| matches!(*flag, "i" | "t" | "interactive" | "tty");
    let (node, command) = parsed.operands.split_first()?;
    topology.host(node).filter(|_| parsed.flags.iter().all(is_plain))?;
    match command {
        [] => None,
        ["bash" | "sh" | "/bin/bash" | "/bin/sh"] => Some(exec(&["ssh", node], &[])),
        _ => Some(exec(&["ssh", node], &[&words(command)])),
    }
}

/// Runs `minikube image build`, which is `docker build` on the nodes.
pub(super) fn build_on_nodes(args: &[&str]) -> HostResult {
    run_script(&format!("{ON_NODES}=minikube docker build {}\n", words(args)))
}

/// Prints a note, and gives the names to the nodes if the shell uses their runtime.
fn name_images(text: &str, images: &[&str]) -> Outcome {
    images.iter().try_for_each(|image| check_name(image))?;
    if images.is_empty() {
        return Ok(noted(text));
    }
    let load = format!("if [ -n \"${ON_NODES}\" ]; then minikube image load {}; fi", words(images));
    Ok(run_script(&(note(text) + &load)))
}

fn check_name(image: &str) -> Result<(), ToolResult> {
    let parsed = Reference::parse(image);
    parsed.map(drop).map_err(|error| ToolResult::failed(1, format!("docker: {error}\n")))
}

fn words(args: &[&str]) -> String {
    args.iter().map(|it| shell_word(it)).collect::<Vec<_>>().join(" ")
}
