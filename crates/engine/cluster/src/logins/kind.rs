//! `kind`, whose clusters are contexts of the running cluster.
//!
//! A running cluster cannot change its machines. So for a `--config` with other ones, kind only
//! notes a [`WantedCluster`], on which `Session::on_wanted_cluster` issues the commands again.

use std::sync::Arc;

use orrery_api::{Resource, Value, quote};
use orrery_machines::tools::ToolResult;
use orrery_sim::support::Table;
use orrery_sim::{Duration, HostId, Printout, declined};
use orrery_terminal::HostResult;
use orrery_userland::files::absolute_path;
use orrery_userland::getopt::{Args, Flags, Style};
use orrery_userland::shell::eprint_command;

use super::adoption::{KEPT, remove_contexts, use_context};
use super::script::{Outcome, kubectl, note, printed, run_script};
use super::{alternatives, kind_config, shell_word};
use crate::{Cluster, Config};

const DEFAULT_NAME: &str = "kind";
/// The manifests of local-path-provisioner, with a default StorageClass.
pub const LOCAL_STORAGE: &str = include_str!("kind-storage.yaml");
/// The command that prints the contexts that kind has added.
const CONTEXTS: &str = "kubectl config get-clusters | sed -n '/^kind-/p'";

/// The age up to which a cluster is replaced, because its whole time is played again.
const REPLACED_AGE_MAX: Duration = Duration::from_secs(2 * 3600);
const KEEPS_NODES: &str = "! The cluster keeps its nodes and its network, so --config has no \
    effect. Orrery builds kind's nodes only in place of a new cluster in which nothing has changed";

/// The cluster that `kind create cluster` has asked for, in place of the running one.
#[derive(Debug)]
pub(crate) struct WantedCluster {
    pub config: Config,
    /// The number of lines that had been entered then.
    pub runs: u64,
}

/// Where a command runs, and what it reads.
#[derive(Clone, Copy)]
pub(super) struct Caller<'a> {
    pub host: HostId,
    pub cwd: &'a str,
    pub stdin: Option<&'a str>,
}

impl Cluster {
    pub(super) fn run_kind(&mut self, args: &[&str], caller: Caller<'_>) -> Outcome {
        match args {
            ["create", "cluster", rest @ ..] => self.kind_create(&parse(rest)?, caller),
            ["delete", "cluster", rest @ ..] => {
                let args = parse(rest)?;
                Ok(delete(&args, &[args.value("n").unwrap_or(DEFAULT_NAME)]))
            }
            ["delete", "clusters", rest @ ..] => {
                let args = parse(rest)?;
                Ok(delete(&args, &args.operands))
            }
            ["get", "clusters", rest @ ..] => Ok(list(&parse(rest)?)),
            ["get", "nodes", rest @ ..] => parse(rest).map(|_| printed(self.node_names())),
            ["load", "docker-image", rest @ ..] => self.run_image_load("kind", rest),
            _ => Err(alternatives::refusal("kind", args)),
        }
    }

    fn kind_create(&mut self, args: &Args<'_>, caller: Caller<'_>) -> Outcome {
        let config = match args.value("config") {
            Some(file) => self.read_kind_config(file, caller)?,
            None => Value::Null,
        };
        let name = args.value("n").or(config.at("name").as_str()).unwrap_or(DEFAULT_NAME);
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || ".-".contains(c);
        if name.is_empty() || !name.chars().all(is_allowed) {
            return Err(not_created(&format!(
                "'{name}' is not a valid cluster name, cluster names must match `^[a-z0-9.-]+$`"
            )));
        }
        if self.list_from_host(caller.host, Resource::NAMESPACES).is_none() {
            return Err(not_created("Orrery uses the running cluster, and no API server answers"));
        }
        let context = format!("kind-{name}");
        let taken = format!("node(s) already exist for a cluster with the name {}", quote(name));
        let mut script = format!(
            "if {CONTEXTS} | grep -qxF {context}; then\n{}exit 1\nfi\n",
            note(&creation_error(&taken))
        );
        script += &match args.has("config") {
            true => self.follow_config(&config, name, caller.host)?,
            false => note(&self.adoption_notice()),
        };
        script += &self.add_context(&context, caller.host).map_err(|it| not_created(&it))?;
        script += &use_context(&context);
        script += &self.kind_defaults();
        script += &note(&format!("Set kubectl context to {}", quote(&context)));
        Ok(run_with_kubeconfig(args, &script))
    }

    /// Returns the script that says what becomes of a configuration.
    fn follow_config(
        &mut self,
        file: &Value,
        name: &str,
        from: HostId,
    ) -> Result<String, ToolResult> {
        let notice: Printout = match kind_config::cluster_of(file, name, &self.config) {
            Err(kind_config::Error::Invalid(reason)) => return Err(not_created(&reason)),
            Err(kind_config::Error::NotSimulated(what)) => {
                declined!("! {what} in --config are not simulated")
            }
            Ok(config) if kind_config::is_same(&config, &self.config) => {
                let ignored = kind_config::ignored_fields(file).into_iter();
                let notes = ignored.map(|it| note(&format!("! {it} has no effect here")));
                let created = note(&format!("Creating cluster {} ...", quote(name)));
                return Ok(created + &notes.collect::<String>());
            }
            Ok(config) => {
                if from == self.topology.user_host() && self.is_new_and_unchanged() {
                    let runs = self.terminal.runs().end();
                    self.wanted = Some(Arc::new(WantedCluster { config, runs }));
                }
                KEEPS_NODES.into()
            }
        };
        Ok(note(&self.adoption_notice()) + &eprint_command(&(notice + "\n")))
    }

    fn is_new_and_unchanged(&self) -> bool {
        let runs = self.terminal.runs();
        // The oldest runs are forgotten.
        runs.get(0).is_some()
            && runs.newest_first().all(|run| run.results.writes().is_empty())
            && self.sim.now.since(self.config.start) <= REPLACED_AGE_MAX
    }

    fn node_names(&self) -> String {
        let nodes = self.topology.hosts().filter(|host| self.has_kubelet(*host));
        nodes.flat_map(|host| [self.topology.name(host).as_str(), "\n"]).collect()
    }

    fn read_kind_config(&self, file: &str, caller: Caller<'_>) -> Result<Value, ToolResult> {
        let stored = || self.files_of(caller.host)?.get(&absolute_path(caller.cwd, file));
        let Some(text) = caller.stdin.or_else(|| stored().map(|text| text.as_str())) else {
            let reason = format!("error reading file: open {file}: no such file or directory");
            return Err(not_created(&reason));
        };
        let (documents, error) = orrery_manifest::read(text);
        if let Some(error) = error {
            return Err(not_created(&format!("unable to decode config: {}", error.message)));
        }
        Ok(documents.into_iter().next().map(|it| it.value).unwrap_or_default())
    }

    /// Returns the script that gives the cluster a node for pods and kind's StorageClass.
    fn kind_defaults(&self) -> String {
        let Some(primary) = self.primary_node() else {
            return note("* Adding no StorageClass, because this cluster runs no containers");
        };
        let script = self.untaint(self.topology.name(primary));
        if let Some(class) = self.default_storage_class() {
            return script + &note(&format!("* Keeping the default StorageClass {class}"));
        }
        if self.served_object(Resource::STORAGECLASSES, "", "standard").is_some() {
            return script + &note("* Keeping the StorageClass standard, which is not the default");
        }
        script
            + &kubectl("apply", LOCAL_STORAGE)
            + &note("* Added the default StorageClass standard")
    }
}

fn parse<'a>(args: &[&'a str]) -> Result<Args<'a>, ToolResult> {
    let tables = [Table::of(include_str!("kind.support"), "kind")];
    Ok(Flags::new("kind", &tables, Style::Pflag).parse(args)?)
}

fn creation_error(reason: &str) -> String {
    format!("ERROR: failed to create cluster: {reason}")
}

fn not_created(reason: &str) -> ToolResult {
    ToolResult::failed(1, creation_error(reason) + "\n")
}

fn delete(args: &Args<'_>, names: &[&str]) -> HostResult {
    let contexts: Vec<String> = names.iter().map(|it| shell_word(&format!("kind-{it}"))).collect();
    let words = if args.has("A") { format!("$({CONTEXTS})") } else { contexts.join(" ") };
    run_with_kubeconfig(args, &(remove_contexts(&words) + &note(&format!("* {KEPT}"))))
}

fn list(args: &Args<'_>) -> HostResult {
    let script = format!(
        "names=$({CONTEXTS} | cut -d- -f2-)\nif [ -n \"$names\" ]; then\necho \"$names\"\n\
         else\n{}fi\n",
        note("No kind clusters found.")
    );
    run_with_kubeconfig(args, &script)
}

/// Continues as a script whose kubectl uses the file of `--kubeconfig`.
fn run_with_kubeconfig(args: &Args<'_>, script: &str) -> HostResult {
    match args.value("kubeconfig") {
        Some(file) => run_script(&format!("export KUBECONFIG={}\n{script}", shell_word(file))),
        None => run_script(script),
    }
}
