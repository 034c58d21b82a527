//! The `cloud` command: lists the account's resources, manages instances and injects faults.
//!
//! Scripts use the same syntax: their `cloud` lines are lines of this command.

use super::{Calls, Cloud, bill};
use orrery_api::Str;
use orrery_sim::{SharedSort, Time};

/// The result of the `cloud` command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Said {
    /// A table whose first row is the heading.
    Table(Vec<Vec<String>>),
    /// Success without output.
    Done,
    /// Failure with this message.
    Failed(String),
    /// An effect that the owner of the machines must apply.
    Deed(Deed),
}

/// A change to the cluster's machines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Deed {
    /// Provisions an instance, which boots and joins the cluster.
    Add(Str),
    /// Joins a node that the cloud does not manage.
    AddStranger(Str),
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
pub fn run(args: &[Str], cloud: &mut Cloud, now: Time) -> Said {
    let words: Vec<&str> = args.iter().map(Str::as_str).collect();
    let deed = |deed: fn(Str) -> Deed, name: &str| Said::Deed(deed(name.into()));
    match words[..] {
        ["instances"] => Said::Table(instances(cloud)),
        ["balancers"] => Said::Table(balancers(cloud)),
        ["routes"] => Said::Table(routes(cloud)),
        ["disks"] => Said::Table(disks(cloud)),
        ["bill"] => Said::Table(bill::rows(cloud, now)),
        ["add", name] => deed(Deed::Add, name),
        ["unmanaged" | "stranger", name] => deed(Deed::AddStranger, name),
        ["start", name] => deed(Deed::Start, name),
        ["stop", name] => deed(Deed::Stop, name),
        ["delete", name] => deed(Deed::Delete, name),
        ["unroute", name] => match cloud.routes.remove(name) {
            Some(_) => Said::Done,
            None => Said::Failed(format!("no route leads to \"{name}\"")),
        },
        ["manager", what @ ("start" | "stop")] => {
            Said::Deed(Deed::Manage(MANAGER, what == "start"))
        }
        ["autoscaler", what @ ("start" | "stop")] => {
            Said::Deed(Deed::Manage(AUTOSCALER, what == "start"))
        }
        ["fail", calls, ref error @ ..] if !error.is_empty() => {
            let Some((_, calls)) = Calls::ALL.into_iter().find(|(name, _)| *name == calls) else {
                return Said::Failed(format!("unknown kind of call \"{calls}\"\n\n{USAGE}"));
            };
            cloud.failing.insert(calls, error.join(" ").into());
            Said::Done
        }
        ["ok"] => {
            cloud.failing.clear();
            Said::Done
        }
        [] | ["help" | "--help" | "-h"] => Said::Table(vec![vec![USAGE.trim_end().to_owned()]]),
        _ => Said::Failed(format!("unknown command \"{}\"\n\n{USAGE}", words.join(" "))),
    }
}

fn instances(cloud: &Cloud) -> Vec<Vec<String>> {
    let row = |(name, it): (&Str, &super::Instance)| {
        let state = if it.is_running() { "running" } else { "stopped" };
        [name, &it.id, &it.rented.kind(), &it.rented.zone, state].map(str::to_owned).to_vec()
    };
    table(["NAME", "ID", "TYPE", "ZONE", "STATE"], cloud.instances.iter().map(row).collect())
}

fn balancers(cloud: &Cloud) -> Vec<Vec<String>> {
    let all = cloud.balancers();
    let row = |it: &super::Balancer| {
        let ports: Vec<_> = it.wanted.ports.iter().map(ToString::to_string).collect();
        let nodes = it.wanted.nodes.join(",");
        vec![it.ip.to_string(), it.wanted.service.to_string(), ports.join(","), nodes]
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
    use super::super::{Delivery, Order, Port, Rented, Wanted};
    use super::*;
    use orrery_api::Uid;
    use orrery_sim::Duration;

    fn said(line: &str, cloud: &mut Cloud, secs: u64) -> Said {
        let args: Vec<Str> = line.split(' ').map(Str::from).collect();
        run(&args, cloud, Time::from_secs(0) + Duration::from_secs(secs))
    }

    /// Returns a cloud with one instance and one load balancer.
    fn cloud() -> Cloud {
        let now = Time::from_secs(0);
        let mut cloud = Cloud::default();
        let [zone, internal, external] = ["zone-a", "192.168.1.101", "198.51.100.1"].map(Str::from);
        cloud.rent(
            &"node-1".into(),
            Rented { cpus: 2, memory: 4 << 30, zone, internal, external },
            now,
        );
        let port = Port { protocol: "TCP".into(), port: 80, node_port: 30080 };
        let (service, nodes) = ("default/shop".into(), vec!["node-1".into(), "node-2".into()]);
        let wanted = Wanted { service, ports: vec![port], nodes, health_port: None };
        let made = cloud.deliver(Order::Balance(Uid(1), wanted), now).unwrap();
        assert_eq!(made, Delivery::Balancer(Some([203, 0, 113, 10].into())));
        cloud
    }

    #[test]
    fn what_there_is_is_shown() {
        let mut cloud = cloud();
        let mut check = |line: &str, expected: &[&str]| match said(line, &mut cloud, 3600) {
            Said::Table(rows) => assert_eq!(rows.last().unwrap()[..], expected[..], "{line}"),
            other => assert_eq!(other, Said::Done, "{line}"),
        };
        check("instances", &["node-1", "i-7138", "standard-2", "zone-a", "running"]);
        let balancer = ["203.0.113.10", "default/shop", "TCP 80 -> 30080", "node-1,node-2"];
        check("balancers", &balancer);
        check("routes", &["DESTINATION", "TARGET"]);
        check("bill", &["total", "$0.1000", "$0.1000"]);
    }

    #[test]
    fn calls_fail_until_they_do_not() {
        let mut cloud = cloud();
        assert_eq!(said("fail deletes out of order", &mut cloud, 0), Said::Done);
        let order = Order::Unbalance(Uid(1));
        let refused = cloud.deliver(order.clone(), Time::from_secs(1));
        assert_eq!(refused, Err("out of order".into()));
        assert_eq!(said("ok", &mut cloud, 1), Said::Done);
        assert_eq!(cloud.deliver(order, Time::from_secs(2)), Ok(Delivery::Done));
        assert!(cloud.balancer_at([203, 0, 113, 10].into()).is_none());
        assert!(matches!(said("fail all x", &mut cloud, 2), Said::Failed(_)));
        assert!(matches!(said("add", &mut cloud, 2), Said::Failed(_)));
    }

    #[test]
    fn machines_cost_while_they_run() {
        let mut cloud = cloud();
        let at = |secs| Time::from_secs(secs);
        assert!(
            cloud.switch("node-1", false, at(1800)) && !cloud.switch("node-1", false, at(1900))
        );
        let Said::Table(rows) = said("bill", &mut cloud, 7200) else { panic!("a table") };
        assert_eq!(rows[1], ["instance node-1", "$0.0000", "$0.0400"]);
        cloud.give_back("node-1", at(7200));
        let Said::Table(rows) = said("bill", &mut cloud, 7200) else { panic!("a table") };
        assert_eq!(rows[2], ["deleted", "$0.0000", "$0.0400"]);
    }
}
