//! What to do instead of the commands of docker, git, kind and minikube that are not simulated.

use orrery_machines::tools::ToolResult;
use orrery_sim::declined;

use super::adoption::KEPT;

const BY_NAME: &str = "Skip this step, and put the image on the nodes by its name: minikube image \
     load IMAGE. An image profile describes what its program does.";
const IMAGES: &str = "List a node's images with: minikube ssh -- crictl images";
const NODES: &str = "List this cluster's nodes with: kubectl get nodes. A set-up script chooses \
     their number and names.";
const ONE_CLUSTER: &str = "There is one cluster, and kubectl already uses it: kubectl config view";

/// Returns the refusal of a command, with its alternative.
pub(super) fn refusal(program: &str, args: &[&str]) -> ToolResult {
    let is_group = matches!(args, ["container" | "image", ..]) || program == "kind";
    let words = args.iter().copied().take_while(|it| !it.starts_with('-'));
    let words: Vec<&str> = words.take(1 + usize::from(is_group)).collect();
    let advice = match program {
        "docker" => docker(&words),
        "git" => git(&words),
        "kind" => kind(&words),
        _ => minikube(&words),
    };
    let typed = [&[program], &words[..]].concat().join(" ");
    ToolResult::failed(2, declined!("{typed} is not simulated\n{advice}\n"))
}

fn docker(words: &[&str]) -> &'static str {
    match words {
        [.., "buildx" | "save" | "load" | "commit"] => BY_NAME,
        ["images" | "image" | "rmi", ..] => IMAGES,
        [.., "run" | "create"] => "Run the image in a pod: kubectl run NAME --image=IMAGE",
        [.., "exec" | "attach"] => {
            "Enter a node with ssh NODE, or a pod with kubectl exec -it POD -- sh."
        }
        [.., "ps" | "ls" | "inspect" | "network"] => {
            "List the nodes with kubectl get nodes -o wide, and a node's containers with ssh \
             NODE crictl ps."
        }
        [.., "logs"] => "Read a pod's log with: kubectl logs POD",
        [.., "cp"] => "Copy a file to a node with: scp FILE NODE:PATH",
        [.., "stop" | "kill" | "rm" | "restart"] => {
            "Stop a node with ssh NODE poweroff, or a pod with kubectl delete pod POD."
        }
        _ => "The workstation runs no containers. Use kubectl for pods, and ssh NODE for a node.",
    }
}

fn git(words: &[&str]) -> &'static str {
    match words {
        ["clone" | "pull" | "fetch"] => {
            "Apply a file by its address with kubectl apply -f URL, or download it with curl \
             -LO URL. A set-up script can supply a repository's files."
        }
        ["checkout" | "switch"] => "Download the file from that branch with: curl -LO URL",
        ["diff" | "status"] => "Compare a file with the cluster with: kubectl diff -f FILE",
        _ => "There is no repository here. Edit the file, then run: kubectl apply -f FILE",
    }
}

fn kind(words: &[&str]) -> &'static str {
    match words {
        ["load", ..] => "Load an image by its name with: kind load docker-image IMAGE",
        _ => ONE_CLUSTER,
    }
}

fn minikube(words: &[&str]) -> &'static str {
    match words {
        ["pause" | "unpause"] => KEPT,
        ["dashboard"] => "The page's map shows the cluster, and so does: kubectl get all -A",
        ["podman-env" | "cache"] => BY_NAME,
        ["image", ..] => IMAGES,
        ["node" | "config"] => NODES,
        ["profile" | "update-context"] => ONE_CLUSTER,
        ["mount" | "cp"] => "Copy files to a node with: scp -r PATH NODE:PATH",
        ["logs"] => "Read the kubelet's log with: minikube ssh -- journalctl -u kubelet",
        _ => "List the commands that work with: minikube help",
    }
}
