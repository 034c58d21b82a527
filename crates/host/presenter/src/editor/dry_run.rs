//! A rehearsal of `kubectl apply`, which repeats only the work that an edit makes necessary.
//!
//! Each document sees the ones before it. The rehearsal calls no webhook or aggregated server, and
//! does not wait for the quota controller.

use orrery_api::{Key, Object, Resource, Status, Value};
use orrery_apiserver::Apiserver;
use orrery_apiserver::rehearsal::{Outcome, Rehearsal, affects_others};
use orrery_kubectl::apply::requests::Requests;
use orrery_kubectl::manifests::Manifest;
use orrery_repair::Verdict;

/// Maximum number of objects of one file that are rehearsed.
const OBJECTS_MAX: usize = 1000;

/// The last rehearsal. It must be discarded when an object changes that can affect others.
#[derive(Default)]
pub(super) struct DryRun {
    steps: Vec<Step>,
    /// Whether objects were left out.
    pub is_cut: bool,
}

/// The apply of one object.
struct Step {
    manifest: Manifest,
    /// The object that it was applied to.
    current: Option<Object>,
    outcome: Outcome,
}

impl Step {
    fn affects_others(&self) -> bool {
        self.outcome.written.iter().any(|it| affects_others(it.resource()))
    }

    fn is_of(&self, manifest: &Manifest, current: Option<&Object>) -> bool {
        let known = self.current.as_ref();
        self.manifest == *manifest
            && known == current
            && known.map(|it| it.revision) == current.map(|it| it.revision)
    }
}

impl DryRun {
    /// Returns the verdict on each document of `file`. That of a list is its first refusal.
    pub(super) fn run(
        &mut self,
        mut rehearsal: Rehearsal<'_>,
        kubectl: &Requests,
        file: &str,
        documents: &[Value],
    ) -> Vec<Verdict> {
        let mut earlier = std::mem::take(self).steps.into_iter();
        let mut has_diverged = false;
        let mut verdicts = Vec::new();
        for document in documents {
            let mut warnings = Vec::new();
            let mut refusal = None;
            for manifest in kubectl.read(file, document) {
                let manifest = match manifest {
                    Ok(manifest) => manifest,
                    Err(error) => {
                        let status = Status::bad_request(error.message().into_string());
                        refusal.get_or_insert(match error.is_of_unknown_kind() {
                            true => status.because(orrery_api::TypedCause::UnknownKind),
                            false => status,
                        });
                        continue;
                    }
                };
                if self.steps.len() == OBJECTS_MAX {
                    self.is_cut = true;
                    break;
                }
                let current = rehearsal.stored(manifest.resource, &manifest.key).cloned();
                let step = match earlier.next() {
                    Some(step) if !has_diverged && step.is_of(&manifest, current.as_ref()) => step,
                    replaced => {
                        let outcome = apply(&rehearsal, kubectl, &manifest, current.as_ref());
                        let step = Step { manifest, current, outcome };
                        has_diverged |= replaced.iter().chain([&step]).any(Step::affects_others);
                        step
                    }
                };
                rehearsal.commit(&step.outcome);
                warnings.extend(step.outcome.warnings.iter().map(|it| it.to_string()));
                refusal = refusal.or_else(|| step.outcome.refusal.clone());
                self.steps.push(step);
            }
            verdicts.push(refusal.map_or(Ok(warnings), Err));
        }
        verdicts
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    pub(super) fn is_uncertain(&self) -> bool {
        self.steps.iter().any(|step| step.outcome.is_uncertain)
    }

    /// Returns the objects that the file names.
    pub(super) fn targets(&self) -> Vec<Target> {
        let target = |Step { manifest, .. }: &Step| Target {
            resource: manifest.resource.stored(),
            key: manifest.key.clone(),
            has_revision: !manifest.value.at_path(&["metadata", "resourceVersion"]).is_null(),
        };
        self.steps.iter().map(target).collect()
    }
}

/// An object that a file names.
pub(super) struct Target {
    resource: Resource,
    key: Key,
    /// Whether the file states its `resourceVersion`.
    has_revision: bool,
}

impl Target {
    /// Returns a number that changes with the live object, but if possible not with its status.
    pub(super) fn version(&self, server: &Apiserver) -> Option<u64> {
        let live = server.collection(self.resource)?.get(&self.key)?;
        let generation = live.meta().generation as u64;
        Some(if generation == 0 || self.has_revision { live.revision } else { generation })
    }
}

fn apply(
    rehearsal: &Rehearsal<'_>,
    kubectl: &Requests,
    manifest: &Manifest,
    current: Option<&Object>,
) -> Outcome {
    if let Some(status) = rehearsal.send(kubectl.get(manifest)).refusal {
        return Outcome::refused(status);
    }
    let in_version =
        |it: &Object| orrery_api::convert::from_stored(manifest.resource, it.to_value());
    match kubectl.write(manifest, current.map(in_version).as_ref()) {
        Ok(Some(request)) => rehearsal.send(request),
        Ok(None) => Outcome::default(),
        Err(message) => Outcome::refused(Status::bad_request(message)),
    }
}
