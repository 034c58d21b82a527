//! The requests that a plain `kubectl apply -f` would send, for a caller that runs no process.

use std::sync::{Arc, OnceLock};

use super::{patch_of, three_way_patch};
use crate::command::{self, ResolvedCommand};
use crate::config::KubeConfig;
use crate::error::Error;
use crate::globals::Globals;
use crate::last_applied;
use crate::manifests::{self, Manifest, ReadOptions, create_body};
use crate::step::CommandEnv;
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, FieldValidation, Part, Request};
use orrery_api::{List, Served, Str, Value};

/// A kubectl that has read its configuration and run discovery.
pub struct Requests {
    env: CommandEnv,
}

impl Requests {
    /// Returns `None` if the configuration is invalid.
    pub fn new(config: &Arc<KubeConfig>, served: List<Served>) -> Option<Self> {
        let Ok(ResolvedCommand::Command(invocation)) = command::find(&["apply".to_owned()]) else {
            return None;
        };
        let env = CommandEnv {
            files: Default::default(),
            stdin: None,
            downloads: Vec::new(),
            config: config.clone(),
            config_files: Default::default(),
            search_path: Str::default(),
            curl_fetch: None,
            ports_in_use: Vec::new(),
            globals: Globals::of(&invocation.flags, config, &[]).ok()?,
            field_manager: command::field_manager(&invocation),
            discovered: Some(served),
            warning: OnceLock::new(),
        };
        Some(Self { env })
    }

    pub fn env(&self) -> &CommandEnv {
        &self.env
    }

    /// Reads a document of the file `source`: one object, or the items of a list.
    pub fn read(&self, source: &str, document: &Value) -> Vec<Result<Manifest, Error>> {
        let options = ReadOptions {
            validation: Some(FieldValidation::Strict),
            is_local: false,
            selector: &Selector::default(),
        };
        let mut objects = Vec::new();
        manifests::read_document(source, document, &self.env, options, &mut objects);
        objects
    }

    /// Returns the request that fetches the live object.
    pub fn get(&self, manifest: &Manifest) -> Request {
        let key = manifest.key.clone();
        self.request(Call::Get { resource: manifest.resource, key, part: Part::Main })
    }

    /// Returns the request that brings `current` to the manifest; `None` if it is unchanged.
    pub fn write(
        &self,
        manifest: &Manifest,
        current: Option<&Value>,
    ) -> Result<Option<Request>, String> {
        let resource = manifest.resource;
        let key = manifest.key.clone();
        if key.name().is_empty() {
            return Err(match manifest.value.at_path(&["metadata", "generateName"]).text() {
                "" => "resource name may not be empty".to_owned(),
                base => format!("from {base}: cannot use generate name with apply"),
            });
        }
        let modified = last_applied::annotated(&manifest.value);
        let Some(current) = current else {
            let namespace = key.namespace().into();
            let body = create_body(modified);
            return Ok(Some(self.request(Call::Create { resource, namespace, body })));
        };
        let diff = three_way_patch(manifest, &modified, current, true)?;
        if diff.as_map().is_none_or(|fields| fields.is_empty()) {
            return Ok(None);
        }
        let patch = patch_of(resource, diff);
        Ok(Some(self.request(Call::Patch { resource, key, part: Part::Main, patch })))
    }

    fn request(&self, call: Call) -> Request {
        let globals = &self.env.globals;
        Request {
            groups: globals.groups.clone().into(),
            acts_as: globals.impersonate.clone(),
            manager: self.env.field_manager.clone(),
            field_validation: FieldValidation::Strict,
            ..Request::new(globals.user.clone(), Str::new_static("kubectl"), call)
        }
    }
}
