//! `minikube start`: gives the running cluster minikube's defaults, and says what differs.

use orrery_api::{Object, Resource};
use orrery_machines::tools::ToolResult;
use orrery_sim::format_declined;
use orrery_sim::support::{Arity, Support, Table};
use orrery_userland::getopt::{Arg, Parser, Style};

use super::addons::Addon;
use super::{Outcome, SUPPORT, VERSION, echo, run_script};
use crate::Cluster;

/// Maximum number of nodes that are named.
const NAMES_MAX: usize = 8;
const MASTER_TAINT: &str = "node-role.kubernetes.io/control-plane";

#[derive(Default)]
struct Options {
    addons: Vec<Addon>,
    /// The flags that are not simulated.
    ignored: Vec<String>,
}

impl Options {
    fn parse(args: &[&str]) -> Result<Self, ToolResult> {
        let mut options = Self::default();
        let mut parser = Parser::new(args, Style::Pflag);
        while let Some(arg) = parser.next() {
            let (Arg::Short(name) | Arg::Long(name)) = arg else { continue };
            let flag = format!("{}{name}", if arg == Arg::Short(name) { "-" } else { "--" });
            let find = |table| Table::of(SUPPORT, table).get(name);
            if find("minikube start modes").is_some() {
                return Err(ToolResult::not_simulated(&format!("minikube start: {flag}")));
            }
            let error = |what| ToolResult::failed(14, format!("Error: {what}: {flag}\n"));
            let entry = find("minikube start").or_else(|| find("minikube"));
            let entry = entry.ok_or_else(|| error("unknown flag"))?;
            let value = match entry.arity {
                Arity::Value => parser.value().ok_or_else(|| error("flag needs an argument"))?,
                _ => parser.attached_value().unwrap_or_default(),
            };
            if entry.support == Support::NotSimulated {
                options.ignored.push(flag);
            } else if name == "addons" {
                value.split(',').for_each(|name| options.add_addon(name));
            }
        }
        Ok(options)
    }

    fn add_addon(&mut self, name: &str) {
        match Addon::named(name) {
            Some(addon) if self.addons.contains(&addon) => {}
            Some(addon) => self.addons.push(addon),
            None => self.ignored.push(format!("--addons={name}")),
        }
    }
}

impl Cluster {
    pub(super) fn minikube_start(&self, args: &[&str]) -> Outcome {
        let mut options = Options::parse(args)?;
        let primary = self.topology.name(self.running_primary()?);
        let nodes = self.collection(Resource::NODES).into_iter().flat_map(|all| all.iter());
        let mut names: Vec<&str> = nodes.map(Object::name).take(NAMES_MAX + 1).collect();
        if let Some(last) = names.get_mut(NAMES_MAX) {
            *last = "...";
        }
        let mut script = echo(&format!(
            "* minikube {VERSION} on Orrery\n\
             * Using the running Kubernetes v{} cluster instead of creating one\n\
             * Nodes: {}\n\
             * minikube ip, minikube ssh, ingress and storage use the node {primary}",
            self.config.version,
            names.join(", ")
        ));
        for flag in &options.ignored {
            script += ">&2 ";
            script += &echo(&format_declined!("! {flag} is not simulated, and has no effect here"));
        }
        let node = self.served_object(Resource::NODES, "", primary).map(Object::to_value);
        let mut taints = node.iter().flat_map(|it| it.at("spec").at("taints").items());
        if taints.any(|it| it.at("key").text() == MASTER_TAINT) {
            script += &format!("kubectl taint node {primary} {MASTER_TAINT}-\n");
        }
        if let Some(class) = self.default_storage_class() {
            script += &echo(&format!("* Keeping the default StorageClass {class}"));
        } else {
            options.add_addon(Addon::Provisioner.name());
            options.add_addon(Addon::StorageClass.name());
        }
        script.extend(options.addons.iter().map(|addon| addon.enable(primary)));
        Ok(run_script(&(script + &echo("* Done! kubectl uses this cluster"))))
    }

    /// Returns the name of a StorageClass that is marked as the default.
    #[doc(hidden)]
    pub fn default_storage_class(&self) -> Option<&str> {
        const DEFAULT: &str = "storageclass.kubernetes.io/is-default-class";
        let mut classes = self.collection(Resource::STORAGECLASSES)?.iter();
        Some(classes.find(|it| it.meta().annotation(DEFAULT) == Some("true"))?.name())
    }
}
