//! The `cloud` command: lists the account's resources, manages instances and injects faults.
//!
//! Scripts use the same syntax: their `cloud` lines are lines of this command.

use super::{CallKind, Cloud, bill};
use orrery_api::Str;
use orrery_sim::{SharedSort, Time};

/// The result of the `cloud` command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CommandResult {
    /// A table whose first row is the heading.
    Table(Vec<Vec<String>>),
    /// Success without output.
    Done,
    /// Failure with this message.
    Failed(String),
    /// An effect that the owner of the machines must apply.
    Effect(MachineEffect),
}

/// A change to the cluster's machines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MachineEffect {
    /// Provisions an instance, which boots and joins the cluster.
    Add(Str),
    /// Joins a node that the cloud does not manage.
    AddUnmanaged(Str),
    /// Starts an instance.
    Start(Str),
    /// Stops an instance and keeps its disk.
    Stop(Str),
    /// Terminates an instance, with its disk.
    Delete(Str),
    /// Starts (`true`) or stops a provider-managed component beside the control plane.
    Manage(&'static str, bool),
}

/// The component that syncs Kubernetes with the cloud.
pub const MANAGER: &str = "cloud-controller-manager";
/// The component that provisions instances for pending pods.
pub const AUTOSCALER: &str = "cluster-autoscaler";

const USAGE: &str = "\
Lists and changes your cloud resources.

  cloud instances | balancers | routes | disks | bill
  cloud add NODE        provisions an instance, which joins the cluster
  cloud start NODE      starts the instance
  cloud stop NODE       stops the instance
  cloud delete NODE     terminates the instance and deletes its disk
  cloud unmanaged NODE  joins a node that the cloud does not manage
  cloud unroute NODE    deletes the route to its pods
  cloud manager start | stop
                        runs cloud-controller-manager beside the control plane
  cloud autoscaler start | stop
                        adds instances for pending pods and removes idle ones
  cloud fail instances | balancers | deletes | routes | disks \"ERROR\"
                        makes those calls fail with that error
  cloud ok              clears all injected failures
";

/// Runs the command with its arguments.
pub fn run(args: &[Str], cloud: &mut Cloud, now: Time) -> CommandResult {
    let tokens: Vec<&str> = args.iter().map(Str::as_str).collect();
    let effect =
        |effect: fn(Str) -> MachineEffect, name: &str| CommandResult::Effect(effect(name.into()));
    match tokens[..] {
        ["instances"] => CommandResult::Table(instances(cloud)),
        ["balancers"] => CommandResult::Table(balancers(cloud)),
        ["routes"] => CommandResult::Table(routes(cloud)),
        ["disks"] => CommandResult::Table(disks(cloud)),
        ["bill"] => CommandResult::Table(bill::rows(cloud, now)),
        ["add", name] => effect(MachineEffect::Add, name),
        ["unmanaged" | "stranger", name] => effect(MachineEffect::AddUnmanaged, name),
        ["start", name] => effect(MachineEffect::Start, name),
        ["stop", name] => effect(MachineEffect::Stop, name),
        ["delete", name] => effect(MachineEffect::Delete, name),
        ["unroute", name] => match cloud.routes.remove(name) {
            Some(_) => CommandResult::Done,
            None => CommandResult::Failed(format!("no route leads to \"{name}\"")),
        },
        ["manager", verb @ ("start" | "stop")] => {
            CommandResult::Effect(MachineEffect::Manage(MANAGER, verb == "start"))
        }
        ["autoscaler", verb @ ("start" | "stop")] => {
            CommandResult::Effect(MachineEffect::Manage(AUTOSCALER, verb == "start"))
        }
        ["fail", kind, ref error @ ..] if !error.is_empty() => {
            let Some((_, kind)) = CallKind::ALL.into_iter().find(|(name, _)| *name == kind) else {
                return CommandResult::Failed(format!(
                    "unknown kind of call \"{kind}\"\n\n{USAGE}"
                ));
            };
            cloud.failing.insert(kind, error.join(" ").into());
            CommandResult::Done
        }
        ["ok"] => {
            cloud.failing.clear();
            CommandResult::Done
        }
        [] | ["help" | "--help" | "-h"] => {
            CommandResult::Table(vec![vec![USAGE.trim_end().to_owned()]])
        }
        _ => CommandResult::Failed(format!("unknown command \"{}\"\n\n{USAGE}", tokens.join(" "))),
    }
}

fn instances(cloud: &Cloud) -> Vec<Vec<String>> {
    let row = |(name, it): (&Str, &super::Instance)| {
        let state = if it.is_running() { "running" } else { "stopped" };
        [name, &it.id, &it.spec.instance_type(), &it.spec.zone, state].map(str::to_owned).to_vec()
    };
    table(["NAME", "ID", "TYPE", "ZONE", "STATE"], cloud.instances.iter().map(row).collect())
}

fn balancers(cloud: &Cloud) -> Vec<Vec<String>> {
    let all = cloud.balancers();
    let row = |it: &super::Balancer| {
        let ports: Vec<_> = it.spec.ports.iter().map(ToString::to_string).collect();
        let nodes = it.spec.nodes.join(",");
        vec![it.ip.to_string(), it.spec.service.to_string(), ports.join(","), nodes]
    };
    table(["ADDRESS", "SERVICE", "PORTS", "NODES"], all.into_iter().map(row).collect())
}

fn disks(cloud: &Cloud) -> Vec<Vec<String>> {
    let row = |(name, it): (&Str, &super::Disk)| {
        vec![name.to_string(), format!("{}Gi", it.gib), it.zone.to_string()]
    };
    table(["VOLUME", "SIZE", "ZONE"], cloud.disks().map(row).collect())
}

fn routes(cloud: &Cloud) -> Vec<Vec<String>> {
    let row = |(to, range): (&Str, &Str)| vec![range.to_string(), to.to_string()];
    let mut all: Vec<_> = cloud.routes.iter().map(row).collect();
    all.shared_sort();
    table(["DESTINATION", "TARGET"], all)
}

fn table<const N: usize>(heading: [&str; N], mut rows: Vec<Vec<String>>) -> Vec<Vec<String>> {
    rows.insert(0, heading.map(str::to_owned).to_vec());
    rows
}

#[cfg(test)]
mod tests {
    use super::super::{BalancerSpec, CloudReply, CloudRequest, InstanceSpec, Port};
    use super::*;
    use orrery_api::Uid;
    use orrery_sim::Duration;

    fn run_line(line: &str, cloud: &mut Cloud, secs: u64) -> CommandResult {
        let args: Vec<Str> = line.split(' ').map(Str::from).collect();
        run(&args, cloud, Time::from_secs(0) + Duration::from_secs(secs))
    }

    /// Returns a cloud with one instance and one load balancer.
    fn cloud() -> Cloud {
        let now = Time::from_secs(0);
        let mut cloud = Cloud::default();
        let [zone, internal, external] = ["zone-a", "192.168.1.101", "198.51.100.1"].map(Str::from);
        cloud.provision(
            &"node-1".into(),
            InstanceSpec {
                cpus: 2,
                memory: 4 << 30,
                zone,
                internal_ip: internal,
                external_ip: external,
            },
            now,
        );
        let port = Port { protocol: "TCP".into(), port: 80, node_port: 30080 };
        let service = "default/shop".into();
        let nodes = vec!["node-1".into(), "node-2".into()];
        let spec = BalancerSpec { service, ports: vec![port], nodes, health_port: None };
        let response = cloud.handle(CloudRequest::EnsureLoadBalancer(Uid(1), spec), now).unwrap();
        assert_eq!(response, CloudReply::Balancer(Some([203, 0, 113, 10].into())));
        cloud
    }

    #[test]
    fn resources_are_listed() {
        let mut cloud = cloud();
        let mut check = |line: &str, expected: &[&str]| match run_line(line, &mut cloud, 3600) {
            CommandResult::Table(rows) => {
                assert_eq!(rows.last().unwrap()[..], expected[..], "{line}")
            }
            other => assert_eq!(other, CommandResult::Done, "{line}"),
        };
        check("instances", &["node-1", "i-7138", "standard-2", "zone-a", "running"]);
        let balancer = ["203.0.113.10", "default/shop", "TCP 80 -> 30080", "node-1,node-2"];
        check("balancers", &balancer);
        check("routes", &["DESTINATION", "TARGET"]);
        check("bill", &["total", "$0.1000", "$0.1000"]);
    }

    #[test]
    fn injected_failures_last_until_cleared() {
        let mut cloud = cloud();
        assert_eq!(run_line("fail deletes out of order", &mut cloud, 0), CommandResult::Done);
        let request = CloudRequest::DeleteLoadBalancer(Uid(1));
        let result = cloud.handle(request.clone(), Time::from_secs(1));
        assert_eq!(result, Err("out of order".into()));
        assert_eq!(run_line("ok", &mut cloud, 1), CommandResult::Done);
        assert_eq!(cloud.handle(request, Time::from_secs(2)), Ok(CloudReply::Done));
        assert!(cloud.balancer_at([203, 0, 113, 10].into()).is_none());
        assert!(matches!(run_line("fail all x", &mut cloud, 2), CommandResult::Failed(_)));
        assert!(matches!(run_line("add", &mut cloud, 2), CommandResult::Failed(_)));
    }

    #[test]
    fn instances_are_billed_only_while_running() {
        let mut cloud = cloud();
        let at = |secs| Time::from_secs(secs);
        assert!(
            cloud.set_running("node-1", false, at(1800))
                && !cloud.set_running("node-1", false, at(1900))
        );
        let CommandResult::Table(rows) = run_line("bill", &mut cloud, 7200) else {
            panic!("a table")
        };
        assert_eq!(rows[1], ["instance node-1", "$0.0000", "$0.0400"]);
        cloud.terminate("node-1", at(7200));
        let CommandResult::Table(rows) = run_line("bill", &mut cloud, 7200) else {
            panic!("a table")
        };
        assert_eq!(rows[2], ["deleted", "$0.0000", "$0.0400"]);
    }
}
