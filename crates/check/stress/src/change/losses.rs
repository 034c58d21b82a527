//! Finds the pods and the data that a change loses, which no request need show.

use super::judge::Step;
use super::live_fields::{grows, last_applied};
use super::versions::written;
use orrery_api::{Key, Object, Resource};
use orrery_finding_texts::stress::transition as texts;
use orrery_lang::Message;
use orrery_load::driver::Driver;
use orrery_load::input::{Item, is_dumped};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;

/// Returns whether the pods of an object mount a claim, or would with more replicas.
fn uses(item: &Item, claim: &Key) -> bool {
    let stem = claim.name().trim_end_matches(|it: char| it.is_ascii_digit());
    let templates = item.spec().at("volumeClaimTemplates").items().iter();
    let mut names = templates.map(|it| it.at("metadata").at("name").text());
    item.namespace() == claim.namespace()
        && (item.claims().any(|it| it == claim.name())
            || names.any(|it| format!("{it}-{}-", item.name()) == stem))
}

impl Step<'_> {
    /// Returns whether the apply takes away half of the pods or more, without the change saying so.
    pub(super) fn resets_replicas(self, before: usize) -> bool {
        let (Some(old), Some(new)) = (self.from.workload(), self.to.workload()) else {
            return false;
        };
        let replicas = |item: &Item| item.spec().at("replicas").as_int();
        let live = written(&self.from.input, old);
        let stated = last_applied(live).at("spec").at("replicas").as_int();
        let Some(set) = replicas(new).or(stated.map(|_| 1)) else { return false };
        let is_usual = !is_dumped(live) && stated == replicas(new);
        let is_deliberate = replicas(new).is_some()
            && set >= self.to.input.replicas(new)
            && stated == replicas(old);
        !is_usual && !is_deliberate && set.saturating_mul(2) <= before as i64
    }

    /// Returns the workload's claims, and those that change with it.
    pub(super) fn claims(self, driver: &Driver) -> Vec<Object> {
        let all = driver.cluster.collection(CLAIMS).into_iter().flat_map(|it| it.iter());
        let is_own = |claim: &&Object| {
            let key = claim.key();
            let mut workloads = self.from.objects.iter().filter(|it| it.is_workload());
            self.from.workload().is_some_and(|it| uses(it, &key))
                || self.from.input.item(CLAIMS, &key).is_some()
                    && !workloads.any(|it| uses(it, &key))
        };
        all.filter(is_own).cloned().collect()
    }

    /// Says that a claim is deleted, unless the old version asks for that when it is scaled down.
    pub(super) fn deletion(self, claim: &Object, driver: &Driver) -> Option<Message> {
        let live = driver.cluster.collection(CLAIMS).and_then(|it| it.get(&claim.key()));
        let exists = live.is_some_and(|it| it.uid() == claim.uid() && !it.meta().is_deleting());
        let policy = self.from.workload()?.spec().at("persistentVolumeClaimRetentionPolicy");
        let is_scaled = policy.at("whenScaled").text() == "Delete" && !self.replaces_workload();
        (!exists && !is_scaled).then(|| texts::claim_deleted(claim.name()))
    }

    /// Says that no pod mounts a claim any more, unless its data may have been moved.
    pub(super) fn abandonment(self, claim: &Object) -> Option<Message> {
        let key = claim.key();
        let old = self.from.workload().filter(|it| uses(it, &key))?;
        let new = self.to.workload()?;
        let input = &self.to.input;
        let added = input.all_of(CLAIMS).filter(|it| uses(new, &it.key()) && !uses(old, &it.key()));
        let may_have_data = added.into_iter().any(|item| {
            let spec = written(input, item).at("spec");
            item.place.is_none()
                || self.from.input.item(CLAIMS, &item.key()).is_some()
                || ["dataSource", "dataSourceRef", "volumeName"]
                    .iter()
                    .any(|it| !spec.at(it).is_null())
        });
        // An init container, a Job or another workload that mounts it may copy it.
        let is_used = input.items.iter().any(|it| it.kind() != "CronJob" && uses(it, &key));
        (!is_used && !may_have_data).then(|| texts::claim_left(claim.name()))
    }

    /// Says that a claim has grown, which no apply can undo.
    pub(super) fn growth(self) -> Option<Message> {
        let mut claims = self.from.objects.iter().filter(|it| it.resource == CLAIMS);
        let grown = claims.find(|old| {
            let new = self.to.version_of(old).map(|it| written(&self.to.input, it));
            new.is_some_and(|it| grows(written(&self.from.input, old), it))
        });
        grown.map(|it| texts::cannot_shrink(it.name()))
    }
}
