//! `minikube start`: gives the running cluster minikube's defaults, and says what differs.

use orrery_machines::tools::ToolResult;
use orrery_sim::HostId;
use orrery_sim::support::{Arity, Table};
use orrery_userland::getopt::{Arg, Args, Parser, Style};

use super::addons::Addon;
use super::{DEFAULT_PROFILE, SUPPORT, VERSION, exiting, is_on};
use crate::Cluster;
use crate::logins::adoption::use_context;
use crate::logins::script::{Outcome, echo, note, noted, run_script};

#[derive(Default)]
struct Options<'a> {
    /// The flags that have an effect.
    args: Args<'a>,
    addons: Vec<Addon>,
    /// All other flags.
    ignored: Vec<String>,
}

impl<'a> Options<'a> {
    fn parse(args: &[&'a str]) -> Result<Self, ToolResult> {
        let mut options = Self::default();
        let mut parser = Parser::from_vec(args.to_vec(), Style::Pflag);
        while let Some(arg) = parser.next() {
            let (Arg::Short(name) | Arg::Long(name)) = arg else { continue };
            let flag = format!("{}{name}", if arg == Arg::Short(name) { "-" } else { "--" });
            let Some(entry) = Table::of(SUPPORT, "minikube start").get(name) else {
                // A value that is not attached is skipped as an operand.
                parser.attached_value();
                options.ignored.push(flag);
                continue;
            };
            let missing =
                || ToolResult::failed(14, format!("Error: flag needs an argument: {flag}\n"));
            let value = match entry.arity {
                Arity::Value => parser.value().ok_or_else(missing)?,
                _ => parser.attached_value().unwrap_or_default(),
            };
            options.args.flags.push((entry.name(), value));
            if name == "addons" {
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
    pub(super) fn minikube_start(&self, args: &[&str], from: HostId) -> Outcome {
        let mut options = Options::parse(args)?;
        if is_on(&options.args, "dry-run|download-only") {
            return Ok(noted("* Orrery checked no flags, downloaded nothing and changed nothing"));
        }
        let primary = self.topology.name(self.running_primary()?);
        let mut script = echo(&format!(
            "* minikube {VERSION} on Orrery\n{}\n\
             * minikube ip, minikube ssh, ingress and storage use the node {primary}",
            self.adoption_notice()
        ));
        for flag in &options.ignored {
            script += &note(&format!("! {flag} has no effect here"));
        }
        let context = options.args.value("p").unwrap_or(DEFAULT_PROFILE);
        let added = self.add_context(context, from);
        script += &added.map_err(|reason| exiting(14, &format!("MK_USAGE: {reason}")))?;
        let mut done = format!("* Done! The context {context} leads to this cluster");
        if !is_on(&options.args, "keep-context") {
            script += &use_context(context);
            done += ", and kubectl uses it";
        }
        script += &self.untaint(primary);
        if let Some(class) = self.default_storage_class() {
            script += &echo(&format!("* Keeping the default StorageClass {class}"));
        } else {
            options.add_addon(Addon::Provisioner.name());
            options.add_addon(Addon::StorageClass.name());
        }
        script.extend(options.addons.iter().map(|addon| addon.enable(primary)));
        Ok(run_script(&(script + &echo(&done))))
    }
}
