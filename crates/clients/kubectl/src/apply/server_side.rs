//! `kubectl apply --server-side`: the server merges and tracks field ownership.
//!
//! Models the server-side half of kubectl/pkg/cmd/apply/apply.go and client-go/util/csaupgrade. An
//! object previously managed by client-side apply is migrated, including its last-applied
//! annotation.

use super::Apply;
use crate::error::Error;
use crate::last_applied::LAST_APPLIED;
use crate::manifests::Manifest;
use crate::options::DryRun;
use crate::step::{self, Ctx, Flow, RequestOptions};
use orrery_api::rpc::{Call, Patch};
use orrery_api::{Value, managed};

/// The default field manager of server-side apply.
const SERVER_SIDE_MANAGER: &str = "kubectl";
/// The field manager that owns the last-applied annotation after migration.
const ANNOTATION_MANAGER: &str = "kubectl-last-applied";
/// The field manager of client-side apply.
const CLIENT_SIDE_MANAGER: &str = "kubectl-client-side-apply";

const CONFLICT_HELP: &str =
    "Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the `--force-conflicts` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts";

impl Apply {
    pub(super) fn apply_on_server(
        &mut self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        force_conflicts: bool,
    ) -> Flow<Result<(), Error>> {
        let patch = Patch::Apply(manifest.value.clone(), force_conflicts);
        let applied = match self.send_patch(ctx, manifest, patch.clone(), None)? {
            Ok(applied) => applied,
            Err(error) if error.is_conflict() => {
                return Ok(Err(Error::plain(format!(
                    "{}\n{CONFLICT_HELP}",
                    error.message().as_str()
                ))));
            }
            Err(error) => return Ok(Err(error)),
        };
        if ctx.env().field_manager == SERVER_SIDE_MANAGER && self.dry_run == DryRun::None {
            self.migrate_from_client_side(ctx, manifest, &applied, patch)?;
        }
        self.report(ctx, manifest, "serverside-applied", applied).map(Ok)
    }

    fn send_patch(
        &self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        patch: Patch,
        manager: Option<&'static str>,
    ) -> Flow<Result<Value, Error>> {
        let resource = manifest.resource;
        let key = manifest.key.clone();
        let call = Call::Patch { resource, key, part: self.subresource, patch };
        let response =
            ctx.request(call, RequestOptions { field_manager: manager, ..self.request_options() })?;
        Ok(response.and_then(|response| step::response_value(&response)))
    }

    /// Migrates an object from client-side apply. The last-applied annotation gets its own manager
    /// so that it is kept, and all other fields move to `kubectl`. A failure here does not fail the
    /// apply.
    fn migrate_from_client_side(
        &self,
        ctx: &mut Ctx<'_>,
        manifest: &Manifest,
        applied: &Value,
        patch: Patch,
    ) -> Flow<()> {
        let mut current = applied.clone();
        let annotation = applied.at_path(&["metadata", "annotations", LAST_APPLIED]);
        let managers = applied.at_path(&["metadata", "managedFields"]).items();
        let is_managed = managers.iter().any(|m| m.at("manager").text() == ANNOTATION_MANAGER);
        if !annotation.is_null() && !is_managed {
            let mut config = Value::default();
            for field in ["apiVersion", "kind"] {
                *config.entry(field) = manifest.value.at(field).clone();
            }
            for field in ["name", "namespace"] {
                let value = applied.at_path(&["metadata", field]).clone();
                *config.entry_path(&["metadata", field]) = value;
            }
            *config.entry_path(&["metadata", "annotations", LAST_APPLIED]) = annotation.clone();
            let patch = Patch::Apply(config, true);
            if let Ok(saved) = self.send_patch(ctx, manifest, patch, Some(ANNOTATION_MANAGER))? {
                current = saved;
            }
        }
        let list = current.at_path(&["metadata", "managedFields"]);
        let Some(upgraded) = managed::upgraded(list, CLIENT_SIDE_MANAGER, SERVER_SIDE_MANAGER)
        else {
            return Ok(());
        };
        let revision = current.at_path(&["metadata", "resourceVersion"]).clone();
        let replace = |path: &str, value: Value| {
            Value::map([("op", "replace".into()), ("path", path.into()), ("value", value)])
        };
        let change = vec![
            replace("/metadata/managedFields", upgraded),
            replace("/metadata/resourceVersion", revision),
        ];
        if self
            .send_patch(ctx, manifest, Patch::Json(change.into()), Some(SERVER_SIDE_MANAGER))?
            .is_ok()
        {
            // Applying again now removes the fields that are no longer in the manifest.
            let _reapplied = self.send_patch(ctx, manifest, patch, None)?;
        }
        Ok(())
    }
}
