//! Writes the user's decision on a call to the caller's `orrery.sim/calls`.

use orrery_api::{Object, Step, Value};
use orrery_app::{Template, Workload};
use orrery_cluster::{Command, IssuedCommand};
use orrery_diagnosis::shell;
use orrery_edit::value_at;
use orrery_images::calls::{DeclaredCall, Need, parse_list};
use orrery_protocol::host::{Change, Notice};
use orrery_sim::Duration;
use orrery_view::app::{CallChoice, CallNeed};

use super::AppState;
use crate::names::id_of_ref;
use crate::source_line::path_of_manifest;
use crate::traffic::Edit;

pub(super) const ANNOTATION: &str = "orrery.sim/calls";

/// Returns the annotation that decides on a call. A container's own hides the pod's.
fn annotation_key(caller: &Workload, address: &str) -> String {
    let mut calls = caller.calls.iter().chain(&caller.removed_calls);
    let call = calls.find(|it| it.annotation_address().as_deref() == Some(address));
    let first = caller.spec.containers.first().map(|it| &it.name);
    let own = call.map(|it| &it.container).or(first).map(|name| format!("{ANNOTATION}.{name}"));
    own.filter(|key| caller.meta.annotation(key).is_some()).unwrap_or_else(|| ANNOTATION.into())
}

/// Returns the shortest name by which a pod in `namespace` reaches a host.
fn short_name<'a>(host: &'a str, namespace: &str) -> &'a str {
    let host =
        host.trim_end_matches('.').trim_end_matches(".cluster.local").trim_end_matches(".svc");
    host.strip_suffix(namespace).and_then(|it| it.strip_suffix('.')).unwrap_or(host)
}

/// Returns the annotation with the choice in place of what it said of that call. The choice comes
/// first, so that it also wins over an entry that names the call through a variable.
fn with_choice(annotation: &str, choice: &CallChoice) -> Result<String, String> {
    let namespace = choice.caller.namespace.as_str();
    let entry = match choice.need {
        CallNeed::Required => choice.address.clone(),
        CallNeed::Optional => format!("{} optional", choice.address),
        CallNeed::NoCall => format!("{} none", choice.address),
    };
    let chosen = parse_list(&entry)?;
    let is_replaced = |old: &DeclaredCall| {
        chosen.iter().any(|new| {
            short_name(&old.host, namespace) == short_name(&new.host, namespace)
                && old.port.zip(new.port).is_none_or(|(old, new)| old == new)
                && (old.path == new.path || old.need == Need::NoCall)
        })
    };
    let mut entries = vec![entry.as_str()];
    for old in annotation.split([',', '\n']) {
        if !parse_list(old)?.iter().all(is_replaced) {
            entries.push(old.trim());
        }
    }
    let annotation = entries.join(", ");
    parse_list(&annotation)?;
    Ok(annotation)
}

/// Returns a manifest with the choice in the annotation at `path` of a workload.
fn edit_manifest(
    text: &str,
    workload: &Object,
    path: &[Step],
    choice: &CallChoice,
) -> Option<String> {
    let (documents, None) = orrery_manifest::read(text) else { return None };
    documents.iter().enumerate().rev().find_map(|(index, document)| {
        let mut full = path_of_manifest(&document.value, workload)?;
        full.extend_from_slice(path);
        let annotation = with_choice(value_at(&document.value, &full).text(), choice).ok()?;
        orrery_edit::set(text, index, &full, &annotation.as_str().into())
    })
}

fn patch_command(workload: &Object, path: &[Step], annotation: &str) -> String {
    let mut patch = Value::from(annotation);
    for step in path.iter().rev() {
        if let Step::Key(key) = step {
            patch = Value::map([(key.clone(), patch)]);
        }
    }
    shell::kubectl("patch", workload, &format!("-p {}", shell::word(&patch.to_json())))
}

/// Returns whether a command has set calls after a workload's creation. A replay would run it
/// again, and so undo the choice.
pub(crate) fn is_set_later(commands: &[IssuedCommand], workload: &Object) -> bool {
    let Some(created) = workload.meta().creation_timestamp else { return false };
    let mut later =
        commands.iter().filter(|it| it.at.time > created.time() + Duration::from_secs(1));
    later.any(|it| matches!(&*it.command, Command::Type { line } if line.contains(ANNOTATION)))
}

impl AppState {
    /// Returns the change to the caller that a choice asks for, if it is new and valid.
    pub(crate) fn edit_for(&self, choice: CallChoice, out: &mut Vec<Change>) -> Option<Edit> {
        let found =
            self.cache.graph.workloads.iter().find(|it| id_of_ref(&it.id) == choice.caller)?;
        let template = Template::of(&found.object)?;
        let key = annotation_key(found, &choice.address);
        let present = template.meta.annotation(&key).unwrap_or_default();
        let annotation = with_choice(present, &choice)
            .map_err(|error| out.push(Change::Notice(Notice::Text(error.into()))));
        let annotation = annotation.ok().filter(|it| it != present)?;
        let mut path = template.location("metadata.annotations").path.0;
        path.push(Step::Key(key.as_str().into()));
        let workload = found.object.clone();
        Some(Edit {
            workload: workload.clone(),
            command: patch_command(&workload, &path, &annotation),
            manifest: Box::new(move |text| edit_manifest(text, &workload, &path, &choice)),
        })
    }
}

#[cfg(test)]
mod tests {
    use orrery_view::subject::ObjectId;

    use super::*;

    #[test]
    fn a_choice_replaces_only_the_entries_of_its_call() {
        let caller = ObjectId::new("Deployment", "shop", "api");
        let choice = CallChoice { caller, address: "db:5432".into(), need: CallNeed::Optional };
        for (before, after) in [
            ("", "db:5432 optional"),
            ("cache none, db.shop.svc none", "db:5432 optional, cache none"),
            ("db:9187,\ndb:5432, db.other:5432", "db:5432 optional, db:9187, db.other:5432"),
        ] {
            assert_eq!(with_choice(before, &choice).unwrap(), after);
        }
        assert!(with_choice(&"other,".repeat(32), &choice).unwrap_err().contains("at most 32"));
    }
}
