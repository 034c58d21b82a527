//! `kubectl create job NAME` and `kubectl create cronjob NAME`.
//!
//! Models kubectl/pkg/cmd/create/{create_job,create_cronjob}.go.

use super::{Create, generator};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::{CommandEnv, Ctx, Flow, Next};
use crate::task::Task;
use crate::{options, output, resources};
use orrery_api::{Fields, Key, Resource, Value};

pub const JOB: Subcommand = Subcommand {
    path: "create job",
    usage: "NAME --image=image [--from=cronjob/name] -- [COMMAND] [args...]",
    about: "Create a job",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("from", "A cron job whose template is used."),
            Flag::text("image", "The image of its container."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
        ],
    ],
    required: &[],
    start: job,
};

pub const CRON_JOB: Subcommand = Subcommand {
    path: "create cronjob",
    usage: "NAME --image=image --schedule='0/5 * * * ?' -- [COMMAND] [args...] [flags]",
    about: "Create a cron job",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("image", "The image of its container."),
            Flag::text("restart", "The restart policy: OnFailure or Never."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
            Flag::text("schedule", "The schedule, in cron format."),
        ],
    ],
    required: &["image", "schedule"],
    start: cron_job,
};

/// The task of `kubectl create job --from`, which has to fetch the CronJob first.
#[derive(Clone, Debug)]
pub struct JobOf {
    invocation: Box<Invocation>,
    name: String,
    from: Option<(Resource, Key)>,
    create: Option<Box<Create>>,
}

/// Returns the name and the command after `--`.
fn name_and_command(invocation: &Invocation) -> Result<(&str, &[String]), Error> {
    let at = invocation.args_before_dash.unwrap_or(invocation.args.len());
    match invocation.args.split_at(at) {
        ([name], command) => Ok((name, command)),
        (args, _) => {
            let count = args.len();
            Err(invocation.usage(format!("exactly one NAME is required, got {count}")))
        }
    }
}

fn job(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let (name, command) = name_and_command(invocation)?;
    let image = flags.text("image");
    let from = flags.text("from");
    if image.is_empty() == from.is_empty() {
        return Err(Error::plain("either --image or --from must be specified"));
    }
    if from.is_empty() {
        let value = Value::map([
            ("metadata", generator::metadata_with_name(name)),
            ("spec", Value::map([("template", template(name, image, command, "Never"))])),
            ("status", Fields::new().into()),
        ]);
        return generator::create(invocation, env, Resource::JOBS, value, JOB_ERROR_PREFIX);
    }
    if !command.is_empty() {
        return Err(Error::plain("cannot specify --from and command"));
    }
    Ok(Task::from(JobOf {
        invocation: Box::new(invocation.clone()),
        name: name.to_owned(),
        from: Some(resources::resolve_one(env, from)?),
        create: None,
    }))
}

const JOB_ERROR_PREFIX: Option<&str> = Some("failed to create job: ");

impl JobOf {
    /// Fetches the CronJob, then creates the Job.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if let Some(create) = &mut self.create {
            return create.step(ctx);
        }
        let Some((resource, key)) = self.from.take() else { return Ok(Next::Exit(0)) };
        let cron_job = ctx.get(resource, &key)??.to_value();
        if resource != Resource::CRONJOBS {
            let info = resource.info();
            let text = format!("unknown object type *{}.{}", info.version, info.kind);
            return Err(Error::plain(text).into());
        }
        let template = cron_job.at_path(&["spec", "jobTemplate"]);
        let mut metadata = generator::metadata_with_name(&self.name);
        *metadata.entry("annotations") = template.at_path(&["metadata", "annotations"]).clone();
        *metadata.entry_path(&["annotations", "cronjob.kubernetes.io/instantiate"]) =
            "manual".into();
        let labels = template.at_path(&["metadata", "labels"]);
        if !labels.is_null() {
            *metadata.entry("labels") = labels.clone();
        }
        let owner = Value::map([
            ("apiVersion", Value::from("batch/v1")),
            ("controller", true.into()),
            ("kind", "CronJob".into()),
            ("name", key.name().into()),
            ("uid", cron_job.at_path(&["metadata", "uid"]).clone()),
        ]);
        *metadata.entry("ownerReferences") = vec![owner].into();
        let value = Value::map([
            ("metadata", metadata),
            ("spec", template.at("spec").clone()),
            ("status", Fields::new().into()),
        ]);
        let objects = vec![(Resource::JOBS, value)];
        let create = generator::build_task(&self.invocation, ctx.env(), objects, JOB_ERROR_PREFIX)?;
        self.create = Some(Box::new(create));
        Ok(Next::Again)
    }
}

fn cron_job(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let (name, command) = name_and_command(invocation)?;
    let template = {
        let restart = match flags.text("restart") {
            "" => "OnFailure",
            restart => restart,
        };
        template(name, flags.text("image"), command, restart)
    };
    let job = Value::map([
        ("metadata", generator::metadata_with_name(name)),
        ("spec", Value::map([("template", template)])),
    ]);
    let value = Value::map([
        ("metadata", generator::metadata_with_name(name)),
        ("spec", Value::map([("jobTemplate", job), ("schedule", flags.text("schedule").into())])),
        ("status", Fields::new().into()),
    ]);
    let error_prefix = Some("failed to create cronjob: ");
    generator::create(invocation, env, Resource::CRONJOBS, value, error_prefix)
}

fn template(name: &str, image: &str, command: &[String], restart: &str) -> Value {
    let mut container = Value::map([
        ("image", Value::from(image)),
        ("name", name.into()),
        ("resources", Fields::new().into()),
    ]);
    if !command.is_empty() {
        *container.entry("command") = generator::string_list(command);
    }
    Value::map([
        ("metadata", Fields::new().into()),
        (
            "spec",
            Value::map([("containers", vec![container].into()), ("restartPolicy", restart.into())]),
        ),
    ])
}
