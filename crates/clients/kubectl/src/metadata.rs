//! The command line and patch that `kubectl label` and `kubectl annotate` share.
//!
//! Models kubectl/pkg/cmd/label/label.go and kubectl/pkg/cmd/annotate/annotate.go.

use super::change::{Change, Edit, EditResult};
use super::command::Invocation;
use super::error::Error;
use super::flags::Flags;
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::pairs::{self, Pairs};
use super::resources::{self, FindOptions, Targets};
use super::step::CommandEnv;
use super::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Fields, Str, Value, patch};

/// What differs between the two commands before an object is edited.
pub struct Verb {
    /// `label` or `annotation`.
    pub noun: &'static str,
    /// The file name in upstream's error message about `--local`.
    pub sample_file: &'static str,
    /// Validates one `KEY=VALUE` or `KEY-` argument.
    pub validate: fn(&str) -> Result<(), Error>,
    pub edit: fn(MetadataEdit) -> Edit,
}

/// The keys to set and remove in a metadata map.
#[derive(Clone, Debug)]
pub struct MetadataEdit {
    pub pairs: Pairs,
    pub overwrite: bool,
    pub list: bool,
    /// The resourceVersion that the object must have.
    version: Option<Str>,
}

/// Validates the command line and starts editing the selected objects.
pub fn start(verb: &Verb, invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let Verb { noun, sample_file, .. } = verb;
    let flags = &invocation.flags;
    let (args, pairs) = pairs::split(&invocation.args, noun)?;
    let list = flags.is_on("list");
    check_selection(flags)?;
    if args.is_empty() && !options::has_file_input(flags) {
        let text = "one or more resources must be specified as <resource> <name> or \
                    <resource>/<name>";
        return Err(Error::plain(text));
    }
    if pairs.is_empty() && !list {
        return Err(Error::plain(format!("at least one {noun} update is required")));
    }
    pairs.iter().try_for_each(|pair| (verb.validate)(pair))?;
    let pairs = pairs::parse(&pairs, noun)?;
    let is_local = options::is_local(flags)?;
    if is_local && !args.is_empty() {
        return Err(Error::plain(format!(
            "can only use local files by -f {sample_file}.yaml or --filename={sample_file}.json \
             when --local=true is set"
        )));
    }
    let cause = invocation.change_cause();
    let invocation = Invocation { args, ..invocation.clone() };
    let finding = FindOptions { all: flags.is_on("all"), is_local, ..FindOptions::default() };
    let targets = resources::find(&invocation, env, finding)?;
    let version = resource_version(flags, &targets)?;
    let edit = MetadataEdit { pairs, overwrite: flags.is_on("overwrite"), list, version };
    let format = Format::of(flags, output::OPERATION_FORMATS)?;
    let change = Change::new(targets, (verb.edit)(edit), format, DryRun::of(flags)?);
    Ok(change.locally(is_local).caused_by(cause).task())
}

impl MetadataEdit {
    /// Returns the patch that applies `change` to `metadata.FIELD`, or the output of `--list`.
    pub fn finish(
        &self,
        field: &'static str,
        object: &Value,
        change: Fields,
        verb: &str,
    ) -> EditResult {
        if self.list {
            let after = patch::apply_merge(object.at("metadata").at(field), &change.into());
            let all = after.as_map().into_iter().flat_map(Fields::iter);
            let lines = all.map(|(key, value)| format!("{key}={}", value.text())).collect();
            return EditResult { lines, listed: Some(field), ..EditResult::default() };
        }
        let mut metadata = Fields::new();
        if !change.is_empty() {
            metadata.insert(field, change.into());
        }
        if let Some(version) = &self.version {
            metadata.insert("resourceVersion", version.clone().into());
        }
        let patch = (!metadata.is_empty())
            .then(|| Patch::Merge(Value::map([("metadata", metadata.into())])));
        EditResult { patch, verb: verb.to_owned(), ..EditResult::default() }
    }
}

/// Rejects `--all` together with a selector. Models Validate.
fn check_selection(flags: &Flags) -> Result<(), Error> {
    let both = ["selector", "field-selector"].into_iter().find(|flag| !flags.text(flag).is_empty());
    match both.filter(|_| flags.is_on("all")) {
        Some(flag) => Err(Error::plain(format!("cannot set --all and --{flag} at the same time"))),
        None => Ok(()),
    }
}

/// Reads `--resource-version`, which is only valid for a single object.
fn resource_version(flags: &Flags, targets: &Targets) -> Result<Option<Str>, Error> {
    let version = flags.text("resource-version");
    if !version.is_empty() && !targets.single {
        let text = "--resource-version may only be used with a single resource";
        return Err(Error::plain(text));
    }
    Ok((!version.is_empty()).then(|| version.into()))
}
