//! `kubectl cluster-info`. Models kubectl/pkg/cmd/clusterinfo/clusterinfo.go.

pub mod dump;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::step::{CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use orrery_api::Resource;
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;

pub const COMMAND: Subcommand = Subcommand {
    path: "cluster-info",
    usage: "[flags]",
    about: "Show the addresses of the control plane and cluster services",
    flags: &[],
    required: &[],
    start,
};

#[derive(Clone, Debug)]
pub struct ClusterInfo;

const CLUSTER_SERVICE_SELECTOR: &str = "kubernetes.io/cluster-service=true";

/// Starts the command. Extra arguments are ignored.
fn start(_: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    Ok(Task::from(ClusterInfo))
}

impl ClusterInfo {
    /// Prints the URLs of the control plane and of the Services labeled as cluster services.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let server = ctx.env().globals.server.clone();
        let selection = Selection {
            namespace: "kube-system".into(),
            labels: Selector::parse(CLUSTER_SERVICE_SELECTOR).unwrap_or_default(),
            ..Selection::all(Resource::SERVICES)
        };
        let (services, _) = ctx.list(selection)??;
        ctx.println(format!("Kubernetes control plane is running at {server}"));
        for service in services.iter() {
            let meta = service.meta();
            let name = meta.label("kubernetes.io/name").unwrap_or(service.name());
            let namespace = service.namespace();
            let target = service.name();
            let port = service.to_value();
            let port = port
                .at_path(&["spec", "ports"])
                .items()
                .first()
                .map_or("", |port| port.at("name").text());
            let colon = if port.is_empty() { "" } else { ":" };
            let url = format!("{server}/api/v1/namespaces/{namespace}/services");
            ctx.println(format!("{name} is running at {url}/{target}{colon}{port}/proxy"));
        }
        ctx.print(
            "\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n",
        );
        Ok(Next::Exit(0))
    }
}
