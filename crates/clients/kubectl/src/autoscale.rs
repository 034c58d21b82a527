//! `kubectl autoscale`: creates a HorizontalPodAutoscaler for a workload.
//!
//! Models kubectl/pkg/cmd/autoscale/autoscale.go.

use super::command::{Invocation, Subcommand};
use super::create::generator;
use super::error::Error;
use super::flags::Flag;
use super::last_applied::{annotated, record_change_cause};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::resources::{self, FindOptions};
use super::step::{self, CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, Payload};
use orrery_api::{Key, Quantity, Resource, Str, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "autoscale",
    usage: "(-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu=CPU] \
            [--memory=MEMORY]",
    about: "Create an autoscaler for a workload",
    flags: &[
        options::FILES,
        options::DRY_RUN,
        &[options::field_manager("kubectl-autoscale")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::text("cpu", "Target CPU usage per pod: 80% or 500m."),
            Flag::int("cpu-percent", "-1", "Target CPU utilization in percent.").deprecated(
                "Use --cpu with percentage or resource quantity format (e.g., '70%' for \
                 utilization or '500m' for milliCPU).",
            ),
            Flag::int("max", "-1", "The maximum number of pods."),
            Flag::text("memory", "Target memory usage per pod: 80% or 200Mi."),
            Flag::int("min", "-1", "The minimum number of pods."),
            Flag::text("name", "The name of the autoscaler."),
            Flag::switch("save-config", "Remember the configuration for kubectl apply."),
        ],
    ],
    required: &["max"],
    start,
};

/// The error prefix for an HPA that can be created in neither autoscaling/v2 nor v1.
const INCOMPATIBLE: &str = "failed to create autoscaling/v2 HPA and the configuration is \
    incompatible with autoscaling/v1: ";

/// The state of a running `kubectl autoscale`.
#[derive(Clone, Debug)]
pub struct Autoscale {
    walk: Walk,
    name: String,
    bounds: (i64, i64),
    metrics: Vec<Value>,
    /// The change-cause annotation from `--record`.
    cause: Option<Str>,
    save_config: bool,
    format: Format,
    dry_run: DryRun,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let min = flags.int("min");
    let max = flags.int("max");
    if max < 1 {
        let text = format!("--max=MAXPODS is required and must be at least 1, max: {max}");
        return Err(Error::plain(text));
    }
    if max < min {
        return Err(Error::plain(format!(
            "--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}"
        )));
    }
    let percent = flags.int("cpu-percent");
    let cpu = match flags.text("cpu") {
        "" if percent >= 0 => format!("{percent}%"),
        text => text.to_owned(),
    };
    let mut metrics = Vec::new();
    for (name, text) in [("cpu", cpu.as_str()), ("memory", flags.text("memory"))] {
        if !text.is_empty() {
            metrics.push(metric(name, text)?);
        }
    }
    if percent >= 0 && flags.is_given("cpu") {
        return Err(Error::plain("--cpu-percent and --cpu are mutually exclusive"));
    }
    Ok(Task::from(Autoscale {
        walk: Walk::of(resources::find(invocation, env, FindOptions::default())?),
        name: flags.text("name").to_owned(),
        bounds: (min, max),
        metrics,
        cause: invocation.change_cause(),
        save_config: flags.is_on("save-config"),
        format: Format::of(flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(flags)?,
    }))
}

fn metric(name: &str, text: &str) -> Result<Value, Error> {
    let target = match text.strip_suffix('%') {
        Some(percent) => {
            let percent: i64 = percent
                .parse()
                .map_err(|_| Error::plain(format!("invalid percentage value: {percent}")))?;
            [("averageUtilization", Value::Int(percent)), ("type", "Utilization".into())]
        }
        None if Quantity::parse(text).is_none() => {
            return Err(Error::plain(format!("invalid resource {name} value: {text}")));
        }
        None => [("averageValue", text.into()), ("type", "AverageValue".into())],
    };
    let resource = Value::map([("name", name.into()), ("target", Value::map(target))]);
    Ok(Value::map([("resource", resource), ("type", "Resource".into())]))
}

impl Autoscale {
    /// Creates the autoscaler for the next target.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else { return Ok(Next::Exit(0)) };
        let (resource, key) = object?;
        self.create(ctx, resource, &key)?;
        Ok(Next::Again)
    }

    fn create(&self, ctx: &mut Ctx<'_>, resource: Resource, key: &Key) -> Flow<()> {
        ctx.get(resource, key)??;
        if !resource.info().subresources.contains(&"scale") {
            let info = resource.info();
            let group_version = match info.group {
                "" => format!("/{}", info.version),
                _ => resource.api_version(),
            };
            let text = format!(
                "cannot autoscale a {}: could not find scale subresource for {group_version}, \
                 Resource={} in discovery information",
                info.kind, info.plural
            );
            return Err(Error::plain(text).into());
        }
        let name = if self.name.is_empty() { key.name() } else { &self.name };
        let target = Value::map([
            ("apiVersion", Value::from(resource.api_version())),
            ("kind", resource.info().kind.into()),
            ("name", key.name().into()),
        ]);
        let (min, max) = self.bounds;
        let mut spec = Value::map([("maxReplicas", Value::Int(max)), ("scaleTargetRef", target)]);
        if !self.metrics.is_empty() {
            *spec.entry("metrics") = self.metrics.clone().into();
        }
        if min > 0 {
            *spec.entry("minReplicas") = min.into();
        }
        let hpa_resource = Resource::HORIZONTALPODAUTOSCALERS;
        let mut value = Value::map([
            ("apiVersion", Value::from(hpa_resource.api_version())),
            ("kind", hpa_resource.info().kind.into()),
            ("metadata", generator::metadata_with_name(name)),
            ("spec", spec),
            (
                "status",
                Value::map([("currentMetrics", Value::Null), ("desiredReplicas", 0.into())]),
            ),
        ]);
        record_change_cause(&mut value, self.cause.as_ref());
        if self.dry_run != DryRun::Client {
            if self.save_config {
                value = annotated(&value);
            }
            let namespace = key.namespace().into();
            let body = Payload::Text(value);
            let call = Call::Create { resource: hpa_resource, namespace, body };
            let response = ctx.request(call, self.dry_run.request_options())?;
            value = match response.and_then(|response| step::response_value(&response)) {
                // Upstream falls back to autoscaling/v1, which supports only a CPU percentage.
                Err(_) if self.metrics.is_empty() => {
                    return Err(Error::plain(format!("{INCOMPATIBLE}empty input")).into());
                }
                value => value?,
            };
        }
        if !self.format.is_human() {
            ctx.print(self.format.print_typed(&value)?);
            return Ok(());
        }
        let named = output::name_link(hpa_resource, &Key::new(key.namespace(), name));
        ctx.println(named.with(format!(" autoscaled{}", self.dry_run.suffix())));
        Ok(())
    }
}
