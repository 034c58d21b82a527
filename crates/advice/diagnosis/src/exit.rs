//! Diagnosis of a program that has exited, by the cause that it has stated, and the changes to its
//! container that let it run.

use orrery_api::Value;
use orrery_app::template_path;
use orrery_images::Cause;
use orrery_lang::Message;

use super::container::{PodContainer, with_override};
use super::{Context, Diagnosis, FileEdit, Remedy, local_image, stand_ins, texts};

/// The value that a missing variable gets.
const EXAMPLE_VALUE: &str = "change-me";
/// The status with which a shell exits for a program that it does not find.
const NOT_FOUND: i32 = 127;

/// The end of a container's log.
#[derive(Default)]
pub(crate) struct LastWords {
    /// The first line of the message that states a cause, or else the last line.
    line: Option<String>,
    cause: Option<Cause>,
}

impl LastWords {
    /// Reads the log of the container's latest instance that has exited, or else that runs.
    pub(crate) fn of(ctx: Context<'_>, it: PodContainer<'_>, has_exited: bool) -> Option<Self> {
        let kubelet = ctx.kubelet_of(it.pod)?;
        let key = it.object.key();
        let runs = kubelet.containers_called("").filter(|(pod, run)| {
            run.name == it.spec.name && *pod.key() == key && run.exited().is_some() == has_exited
        });
        let (_, run) = runs.max_by_key(|(_, run)| run.attempt)?;
        let mut lines = kubelet.lines_of(it.object.uid(), run, ctx.cluster.now());
        lines.retain(|line| !line.text.trim().is_empty());
        let Some(last) = lines.last() else { return Some(Self::default()) };
        let message =
            lines.iter().rev().take_while(|it| it.cause.is_some() && it.cause == last.cause);
        let first = message.filter(|it| it.time == last.time).last().unwrap_or(last);
        Some(Self { line: Some(first.text.clone()), cause: last.cause.clone() })
    }

    pub(crate) fn evidence(&self, ctx: Context<'_>) -> String {
        match (&self.line, &self.cause) {
            (None, _) => ctx.format(texts::NO_LOG),
            // A program may go on after a file error, and exit for another reason.
            (Some(line), None | Some(Cause::File(..))) => {
                format!("{} {line}", ctx.format(texts::LAST_LOG_LINE))
            }
            (Some(line), Some(_)) => line.clone(),
        }
    }
}

pub(crate) fn diagnose(ctx: Context<'_>, it: PodContainer<'_>, code: i32) -> Diagnosis {
    let words = LastWords::of(ctx, it, true);
    let evidence = words.as_ref().map_or_default(|it| it.evidence(ctx));
    let name = it.spec.name.as_str();
    let plain = ctx.diagnosis(match code {
        0 => texts::exit_zero(it.noun(ctx), name),
        _ => texts::exit(it.noun(ctx), name, code),
    });
    if it.behavior(ctx).overrides().exit().is_some_and(|(_, simulated)| simulated == code) {
        let found = plain.fix("").evidence(&evidence);
        return with_override(ctx, it.object, Some(name), "exit-", found);
    }
    let found = match words.and_then(|it| it.cause) {
        _ if code == 0 => plain,
        Some(Cause::UnknownHost(host)) => ctx.diagnosis(texts::no_upstream(&host)),
        Some(Cause::MissingVariable(variable)) => {
            let fault = texts::needs_variable(name, &variable, EXAMPLE_VALUE);
            ctx.diagnosis(fault).remedy(add_variable(ctx, it, &variable))
        }
        _ if let Some(blamed) = stand_ins::program(ctx, it, code) => blamed,
        Some(Cause::InvalidVariable(variable)) => {
            ctx.diagnosis(texts::refuses_variable(name, &variable))
        }
        Some(Cause::InvalidConfig) => ctx.diagnosis(texts::refuses_config(name)),
        Some(Cause::UnknownProgram(program)) if code == NOT_FOUND => {
            ctx.diagnosis(texts::no_executable(&it.spec.image, &program))
        }
        _ => plain,
    };
    Diagnosis { quotes_log: true, ..found.evidence(&evidence) }
}

fn add_variable(ctx: Context<'_>, it: PodContainer<'_>, name: &str) -> Option<(String, Remedy)> {
    let entry = Value::map([("name", name.into()), ("value", EXAMPLE_VALUE.into())]);
    let (_, written) = in_owner(ctx, it)?;
    let variables = written.at("env").items();
    let place =
        variables.iter().position(|it| it.at("name").text() == name).unwrap_or(variables.len());
    let patch = vec![entry.clone()].into();
    change(ctx, it, texts::ADD_VARIABLE.into(), ("env", patch), &[(&format!("[{place}]"), entry)])
}

/// Offers a limit with room above what the image uses at rest, if the present one has none.
pub(crate) fn raise_limit(ctx: Context<'_>, it: PodContainer<'_>) -> Option<(String, Remedy)> {
    const MEBIBYTE: u64 = 1 << 20;
    let limit = it.spec.resources.limits.get("memory")?.value();
    let wanted = (orrery_images::usage::memory_of(&it.spec.image) * 5 / 4).next_power_of_two();
    if limit.unsigned_abs() >= wanted {
        return None;
    }
    let memory = Value::from(format!("{}Mi", wanted.div_ceil(MEBIBYTE)));
    set(ctx, it, texts::RAISE_LIMIT.into(), ["resources", "limits", "memory"], memory)
}

/// Offers to set one value of a container, such as a request or the port of a probe.
pub(crate) fn set(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    label: Message,
    [field, group, key]: [&'static str; 3],
    value: Value,
) -> Option<(String, Remedy)> {
    let patch = Value::map([(group, Value::map([(key, value.clone())]))]);
    change(ctx, it, label, (field, patch), &[(&format!(".{group}.{key}"), value)])
}

/// Offers to merge a patch into a field of a container, and to set paths below it in the file.
pub(crate) fn change(
    ctx: Context<'_>,
    it: PodContainer<'_>,
    label: Message,
    (field, patch): (&'static str, Value),
    in_file: &[(&str, Value)],
) -> Option<(String, Remedy)> {
    let line = local_image::change_command(ctx, it, field, patch)?;
    let (path, _) = in_owner(ctx, it)?;
    let edit = |(below, value): &(&str, Value)| {
        FileEdit::set(ctx.top_owner(it.object), format!("{path}.{field}{below}"), value)
    };
    let edits = in_file.iter().map(edit).collect();
    Some((ctx.format(label), Remedy::Install { examples: Vec::new(), line, edits }))
}

/// Returns the path of a container in its workload, and what is written there.
fn in_owner(ctx: Context<'_>, it: PodContainer<'_>) -> Option<(String, Value)> {
    let owner = ctx.top_owner(it.object);
    let template = template_path(owner.resource().info().kind);
    let written = owner.to_value();
    let containers = written.at_path(template).at("spec").at(it.list()).items();
    let index = containers.iter().position(|other| other.at("name").text() == it.spec.name)?;
    let start: String = template.iter().flat_map(|key| [*key, "."]).collect();
    Some((format!("{start}spec.{}[{index}]", it.list()), containers[index].clone()))
}
