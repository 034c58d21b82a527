//! The registry of kubectl commands and of the tasks that run them. Each verb has its own file.

use super::command::Subcommand;
use super::config::{self, KubeConfig};
use super::error::Error;
use super::guest::Guest;
use super::step::{Ctx, Flow, Next, Stop};
use super::{
    alpha, annotate, api_resources, api_versions, apply, attach, auth, autoscale, certificate,
    change, cluster_info, completion, cordon, cp, create, debug, delete, describe, diff, drain,
    edit, events, exec, explain, expose, get, global_options, kustomize, label, logs, patch,
    plugin, port_forward, proxy, raw, rediscover, replace, rollout, run, scale, set, taint, top,
    unsupported, version, wait,
};
use orrery_cli_runtime::text::Text;

/// All commands, in help order.
pub const COMMANDS: &[&Subcommand] = &[
    &create::COMMAND,
    &create::configmap::COMMAND,
    &create::role::CLUSTER_ROLE,
    &create::role_binding::CLUSTER_ROLE_BINDING,
    &create::job::CRON_JOB,
    &create::deployment::COMMAND,
    &create::ingress::COMMAND,
    &create::job::JOB,
    &create::namespace::COMMAND,
    &create::disruption_budget::COMMAND,
    &create::priority_class::COMMAND,
    &create::resource_quota::COMMAND,
    &create::role::ROLE,
    &create::role_binding::ROLE_BINDING,
    &create::secret::DOCKER_REGISTRY,
    &create::secret::GENERIC,
    &create::secret::TLS,
    &create::service::CLUSTER_IP,
    &create::service::EXTERNAL_NAME,
    &create::service::LOAD_BALANCER,
    &create::service::NODE_PORT,
    &create::service_account::COMMAND,
    &create::token::COMMAND,
    &get::COMMAND,
    &delete::COMMAND,
    &scale::COMMAND,
    &autoscale::COMMAND,
    &describe::COMMAND,
    &logs::LOGS,
    &run::COMMAND,
    &expose::COMMAND,
    &set::IMAGE,
    &set::env::COMMAND,
    &set::RESOURCES,
    &set::SERVICE_ACCOUNT,
    &set::SELECTOR,
    &set::subject::COMMAND,
    &rollout::history::COMMAND,
    &rollout::change::PAUSE,
    &rollout::change::RESTART,
    &rollout::change::RESUME,
    &rollout::status::COMMAND,
    &rollout::undo::COMMAND,
    &events::COMMAND,
    &label::COMMAND,
    &annotate::COMMAND,
    &patch::COMMAND,
    &replace::COMMAND,
    &cordon::CORDON,
    &cordon::UNCORDON,
    &drain::COMMAND,
    &taint::COMMAND,
    &top::NODE,
    &top::POD,
    &wait::COMMAND,
    &exec::COMMAND,
    &apply::COMMAND,
    &apply::set_last_applied::COMMAND,
    &apply::view_last_applied::COMMAND,
    &diff::COMMAND,
    &cluster_info::COMMAND,
    &cluster_info::dump::COMMAND,
    &api_resources::COMMAND,
    &api_versions::COMMAND,
    &auth::can_i::COMMAND,
    &auth::reconcile::COMMAND,
    &auth::whoami::COMMAND,
    &explain::COMMAND,
    &config::current_context::COMMAND,
    &config::delete::CLUSTER,
    &config::delete::CONTEXT,
    &config::delete::USER,
    &config::get_clusters::COMMAND,
    &config::get_contexts::COMMAND,
    &config::get_users::COMMAND,
    &config::rename_context::COMMAND,
    &config::set::COMMAND,
    &config::set_cluster::COMMAND,
    &config::set_context::COMMAND,
    &config::set_credentials::COMMAND,
    &config::unset::COMMAND,
    &config::use_context::COMMAND,
    &config::view::COMMAND,
    &version::COMMAND,
    &alpha::COMMAND,
    &attach::COMMAND,
    &certificate::APPROVE,
    &certificate::DENY,
    &edit::COMMAND,
    &edit::EDIT_LAST_APPLIED,
    &port_forward::COMMAND,
    &proxy::COMMAND,
    &global_options::COMMAND,
    &plugin::COMMAND,
    &completion::COMMAND,
    &cp::COMMAND,
    &debug::COMMAND,
    &unsupported::KUBERC_SET,
    &unsupported::KUBERC_VIEW,
    &kustomize::COMMAND,
];

/// Defines [`Task`] with one variant per task type.
macro_rules! tasks {
    ($($name:ident $($file:ident)::+,)*) => {
        /// The state of a running command.
        #[derive(Clone, Debug)]
        // A process has a single, boxed task, so large variants waste no memory.
        #[allow(clippy::large_enum_variant)]
        pub enum Task {
            /// A command that does not contact the cluster.
            Local(Local),
            /// Another program.
            Guest(Box<dyn Guest>),
            $(
                #[doc = concat!("`", stringify!($($file)::+), "`.")]
                $name($($file)::+::$name),
            )*
        }

        impl Task {
            /// Runs the next step.
            pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
                match self {
                    Self::Local(local) => local.step(ctx),
                    Self::Guest(guest) => guest.step(ctx),
                    $(Self::$name(task) => task.step(ctx),)*
                }
            }
        }

        $(
            impl From<$($file)::+::$name> for Task {
                fn from(task: $($file)::+::$name) -> Self {
                    Self::$name(task)
                }
            }
        )*
    };
}

tasks! {
    Apply apply,
    Attach attach,
    AttachedRun run,
    Autoscale autoscale,
    CanI auth::can_i,
    Certificate certificate,
    Change change,
    ClusterInfo cluster_info,
    Create create,
    Debug debug,
    Delete delete,
    DescribeTask describe,
    Diff diff,
    Drain drain,
    Dump cluster_info::dump,
    EditTask edit,
    Events events,
    ExecTask exec,
    CopyTask cp,
    Explain explain,
    Expose expose,
    Get get,
    JobOf create::job,
    Logs logs,
    PortForward port_forward,
    Proxy proxy,
    Raw raw,
    Top top,
    Reconcile auth::reconcile,
    Replace replace,
    Scale scale,
    SetLastApplied apply::set_last_applied,
    ViewLastApplied apply::view_last_applied,
    RolloutHistory rollout::history,
    RolloutChange rollout::change,
    Rediscover rediscover,
    RolloutStatus rollout::status,
    Token create::token,
    RolloutUndo rollout::undo,
    Version version,
    Wait wait,
    WhoAmI auth::whoami,
}

/// A task that needs no cluster: its output, kubeconfig change and result are known up front.
#[derive(Clone, Debug)]
pub struct Local {
    text: Text,
    stderr: Text,
    config: Option<KubeConfig>,
    result: Result<Next, Error>,
}

impl Local {
    /// Returns a task that prints `text`.
    pub fn print(text: impl Into<Text>, result: Next) -> Task {
        Task::Local(Self { text: text.into(), ..Self::empty(Ok(result)) })
    }

    /// Returns a task that prints a line.
    pub fn println(line: impl Into<Text>, result: Next) -> Task {
        Self::print(line.into().with("\n"), result)
    }

    /// Returns a task that prints a line and saves a new kubeconfig.
    pub fn save_config(line: impl Into<Text>, config: KubeConfig) -> Task {
        let text = line.into().with("\n");
        let config = Some(config);
        Task::Local(Self { text, config, ..Self::empty(Ok(Next::Exit(0))) })
    }

    /// Returns a task that prints a warning and a line, and saves a new kubeconfig.
    pub fn save_config_with_warning(
        warning: impl Into<Text>,
        line: impl Into<Text>,
        config: KubeConfig,
    ) -> Task {
        let text = line.into().with("\n");
        let config = Some(config);
        let stderr = Text::into_notice(warning.into());
        Task::Local(Self { text, stderr, config, ..Self::empty(Ok(Next::Exit(0))) })
    }

    /// Returns a task that prints `text` and then `message`, both to stdout, and fails.
    pub fn print_and_fail(text: impl Into<Text>, message: impl Into<Text>) -> Task {
        let mut all: Text = text.into();
        all.push(&message.into());
        Task::Local(Self { text: all, ..Self::empty(Err(Error::Silent)) })
    }

    /// Returns a task that prints `message` to stderr without an `error:` prefix, and fails.
    pub fn fail_with_message(message: impl Into<Text>) -> Task {
        let message = message.into();
        Task::Local(Self { stderr: message, ..Self::empty(Err(Error::Silent)) })
    }

    /// Returns a task that fails with `error`.
    pub fn fail(error: Error) -> Task {
        Task::Local(Self::empty(Err(error)))
    }

    fn empty(result: Result<Next, Error>) -> Self {
        Self { text: Text::new(), stderr: Text::new(), config: None, result }
    }

    fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if !self.stderr.is_empty() {
            ctx.eprintln(self.stderr.clone());
        }
        ctx.print(self.text.clone());
        if let Some(config) = &self.config {
            ctx.set_config(config.clone());
        }
        self.result.clone().map_err(Stop::from)
    }
}
