//! `kubectl describe` for Jobs and CronJobs.
//!
//! Models kubectl/pkg/describe describeJob and describeCronJob.

use super::prefix_writer::{PrefixWriter, controlled_by, format_time, is_true, scalar};
use super::template;
use crate::step::{Ctx, Flow};
use orrery_api::{Codec, Object, Timestamp, Value, age};

const UNSET: &str = "<unset>";

fn or_unset(value: &Value) -> String {
    if value.is_null() { UNSET.to_owned() } else { scalar(value) }
}

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    writer.field_if_set(0, "Selector", &template::selector(spec.at("selector")));
    writer.labels_and_annotations(&value);
    controlled_by(writer, &value);
    writer.field_if_set(0, "Parallelism", &scalar(spec.at("parallelism")));
    writer.field(0, "Completions", or_unset(spec.at("completions")));
    writer.field_if_set(0, "Completion Mode", spec.at("completionMode").text());
    writer.field_if_set(0, "Suspend", &scalar(spec.at("suspend")));
    writer.field_if_set(0, "Backoff Limit", &scalar(spec.at("backoffLimit")));
    writer.field_if_set(
        0,
        "TTL Seconds After Finished",
        &scalar(spec.at("ttlSecondsAfterFinished")),
    );
    let start = status.at("startTime");
    let end = status.at("completionTime");
    if !start.is_null() {
        writer.field(0, "Start Time", format_time(start));
    }
    if !end.is_null() {
        writer.field(0, "Completed At", format_time(end));
    }
    if !start.is_null() && !end.is_null() {
        let seconds = Timestamp::load(end).0 - Timestamp::load(start).0;
        writer.field(0, "Duration", age::human(seconds));
    }
    if let Some(seconds) = spec.at("activeDeadlineSeconds").as_int() {
        writer.field(0, "Active Deadline Seconds", format!("{seconds}s"));
    }
    let [active, succeeded, failed] =
        ["active", "succeeded", "failed"].map(|field| status.at(field).as_int().unwrap_or(0));
    let ready = status.at("ready").as_int().map_or(String::new(), |n| format!(" ({n} Ready)"));
    let counts = format!("{active} Active{ready} / {succeeded} Succeeded / {failed} Failed");
    writer.field(0, "Pods Statuses", counts);
    if spec.at("completionMode").text() == "Indexed" {
        let indexes = status.at("completedIndexes").text();
        writer.field(0, "Completed Indexes", super::prefix_writer::or_none(indexes));
    }
    template::describe(spec.at("template"), writer);
    Ok(())
}

pub(super) fn describe_cron_job(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    let job = spec.at_path(&["jobTemplate", "spec"]);
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.field(0, "Schedule", spec.at("schedule").text());
    writer.field(0, "Concurrency Policy", spec.at("concurrencyPolicy").text());
    writer.field(0, "Suspend", if is_true(spec.at("suspend")) { "True" } else { "False" });
    writer.field_if_set(0, "Time Zone", spec.at("timeZone").text());
    let limits = ["successfulJobsHistoryLimit", "failedJobsHistoryLimit"];
    for (title, field) in ["Successful", "Failed"].into_iter().zip(limits) {
        writer.field(0, &format!("{title} Job History Limit"), or_unset(spec.at(field)));
    }
    let deadline = spec.at("startingDeadlineSeconds").as_int();
    let deadline = deadline.map_or(UNSET.to_owned(), |seconds| format!("{seconds}s"));
    writer.field(0, "Starting Deadline Seconds", deadline);
    match job.at("selector") {
        Value::Null => writer.field(0, "Selector", UNSET),
        selector => writer.field(0, "Selector", template::selector(selector)),
    }
    writer.field(0, "Parallelism", or_unset(job.at("parallelism")));
    writer.field(0, "Completions", or_unset(job.at("completions")));
    if let Some(seconds) = job.at("activeDeadlineSeconds").as_int() {
        writer.field(0, "Active Deadline Seconds", format!("{seconds}s"));
    }
    template::describe(job.at("template"), writer);
    match status.at("lastScheduleTime") {
        Value::Null => writer.field(0, "Last Schedule Time", UNSET),
        last => writer.time(0, "Last Schedule Time", last),
    }
    let active = status.at("active").items().iter();
    let active: Vec<&str> = active.map(|job| job.at("name").text()).collect();
    writer.field(0, "Active Jobs", super::prefix_writer::or_none(&active.join(", ")));
    Ok(())
}
