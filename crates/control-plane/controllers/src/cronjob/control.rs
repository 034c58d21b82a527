//! jobControl and cjControl: the API calls that create and delete a CronJob's Jobs and update its
//! status.
//!
//! Models pkg/controller/cronjob/injection.go.

use super::{CRON_JOBS, CronJobSync, JOBS, JobRef, Progress, SyncResult, SyncStep, finish};
use crate::controller::{Ctx, Next, Replies};
use crate::ownership::controller_ref;
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, Propagation};
use orrery_api::{Codec, Key, Object, Str, Timestamp, Value};
use orrery_cron::Zone;

impl CronJobSync {
    pub(super) fn delete(
        self,
        jobs: Vec<JobRef>,
        step: impl FnOnce(Vec<JobRef>) -> SyncStep,
    ) -> Next<Progress> {
        let propagation = Some(Propagation::Background);
        let options = DeleteOptions { propagation, ..DeleteOptions::default() };
        let delete = |(_, name): &JobRef| Call::Delete {
            resource: JOBS,
            key: self.key(name),
            options: options.clone(),
        };
        let calls = jobs.iter().map(delete).collect();
        Next::Call(calls, Progress::Syncing(self.into(), step(jobs)))
    }

    /// Handles the responses to Job deletions and returns the first Job that failed to be deleted.
    /// Models deleteJob.
    pub(super) fn on_deleted(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        jobs: &[JobRef],
        replies: &Replies,
    ) -> Option<Str> {
        let mut first_failed = None;
        for (job, reply) in jobs.iter().zip(replies.iter()) {
            if let Err(status) = reply {
                let message = format!("Deleted job: {}", status.message);
                ctx.warning(&self.cron_job, "FailedDelete", message);
                first_failed.get_or_insert(job.1.clone());
                continue;
            }
            ctx.normal(&self.cron_job, "SuccessfulDelete", format!("Deleted job {}", job.1));
            self.remove_active(job);
        }
        first_failed
    }

    /// Creates the Job for a scheduled time. Models getJobFromTemplate2.
    pub(super) fn create(self, time: i64) -> Next<Progress> {
        let spec = self.value.at("spec");
        let template = spec.at("jobTemplate");
        let zone = Zone::named(spec.at("timeZone").text()).unwrap_or_default();
        let mut metadata = Value::map([
            ("name", Value::from(self.job_name(time))),
            ("namespace", self.cron_job.namespace().into()),
            ("ownerReferences", vec![controller_ref(&self.cron_job).dump()].into()),
            ("annotations", template.at_path(&["metadata", "annotations"]).clone()),
        ]);
        let annotation = "batch.kubernetes.io/cronjob-scheduled-timestamp";
        *metadata.entry_path(&["annotations", annotation]) = zone.rfc3339(Timestamp(time)).into();
        let labels = template.at_path(&["metadata", "labels"]);
        if !labels.is_null() {
            *metadata.entry("labels") = labels.clone();
        }
        let job = Value::map([
            ("apiVersion", Value::from(JOBS.api_version())),
            ("kind", JOBS.info().kind.into()),
            ("metadata", metadata),
            ("spec", template.at("spec").clone()),
        ]);
        let namespace = self.cron_job.namespace().into();
        let body = Payload::Text(job);
        let call = Call::Create { resource: JOBS, namespace, body };
        Next::Call(vec![call], Progress::Syncing(self.into(), SyncStep::Creating(time)))
    }

    /// Updates the status if it changed, then finishes with `result`.
    pub(super) fn update_status(self, result: SyncResult) -> Next<Progress> {
        let before = self.cron_job.to_value();
        let after = self.value;
        let before = before.at("status");
        let status = after.at("status");
        if before == status || before.is_empty() && status.is_empty() {
            return finish(result);
        }
        let body = Object::load(CRON_JOBS, &after).at_revision(self.cron_job.revision);
        let key = self.cron_job.key();
        let body = Payload::Object(body);
        let call = Call::Update { resource: CRON_JOBS, key, part: Part::Status, body };
        Next::Call(vec![call], Progress::UpdatingStatus(result))
    }
}
