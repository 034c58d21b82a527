//! Decides whether a command has plainly failed through its manifest. In doubt, it has not.

use super::script::{Script, host_of};
use super::symptoms::{Failure, Symptom};
use super::{Container, Part};
use crate::input::item::command_words;
use crate::input::references::Host;
use crate::input::secrets::MASK;
use orrery_api::{Resource, Value};
use orrery_images::assumed::is_addon;
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::conventions::{COMMON_TOOLS, PACKAGE_MANAGERS};
use orrery_images::facts::KnownProgram;
use orrery_images::{Cause, Reference, base_name};
use orrery_userland::files::FsError;

/// Returns whether an image is older than the refusal that the simulated, current one has printed.
fn predates_refusal(image: &str, cause: Option<&Cause>) -> bool {
    let Some(program) = KnownProgram::of(image) else { return false };
    let tag = Reference::parse(image).ok().and_then(|it| it.tag).unwrap_or_default();
    let Some((series, own)) = release_of(tag.split('-').next().unwrap_or_default()) else {
        return false;
    };
    let mut firsts = program.list("password-since").iter().filter_map(|it| release_of(it));
    matches!(cause, Some(Cause::MissingVariable(_) | Cause::InvalidVariable(_)))
        && firsts.any(|(of, first)| of == series && own < first)
}

/// Splits a version into its series and the number of its release.
fn release_of(version: &str) -> Option<(&str, u32)> {
    let (series, number) = version.rsplit_once('.')?;
    Some((series, number.parse().ok()?))
}

impl Container<'_> {
    fn behavior(&self) -> Option<&Behavior> {
        self.item.behaviors.get(self.item.containers().iter().position(|it| it == self.spec)?)
    }

    /// Returns the hosts that a script needs, and those that the container's server needs.
    fn hosts(&self, script: &Script) -> Vec<String> {
        let env = self.known_env();
        let calls = self.behavior().filter(|it| it.has_dependencies()).map(|it| it.calls(&env));
        let called = calls.into_iter().flatten().filter_map(|(call, _)| host_of(&call.host));
        called.chain(script.hosts()).chain(self.upstreams()).collect()
    }

    pub(super) fn outside_host(&self, script: &Script) -> Option<String> {
        let mut hosts = self.hosts(script).into_iter();
        hosts.find(|it| self.input.find_host(self.item, it) == Host::Outside)
    }

    pub(super) fn is_to_blame(&self, failure: &Failure) -> bool {
        let Failure { script, cause, .. } = failure;
        let hosts: Vec<Host> =
            self.hosts(script).iter().map(|it| self.input.find_host(self.item, it)).collect();
        let is_program = failure.part == Part::Program && failure.symptom != Symptom::Probe;
        let has_met_limit = self.cannot_forward() || failure.has_met_limit;

        let has_bad_config = matches!(cause, Some(Cause::InvalidConfig | Cause::CannotSetUp));
        let is_server = is_program && self.runs_default_program(script);
        match () {
            () if failure.part == Part::Program && self.is_told_to_fail() => true,
            () if is_addon(&self.image()) => false,
            () if predates_refusal(self.spec.at("image").text(), cause.as_ref()) => false,
            () if self.lacks_tool(failure) || hosts.contains(&Host::NearMiss) => true,
            () if script.is_trivial() => true,
            () if hosts.contains(&Host::Outside) && !has_bad_config => false,
            // The start is repeated with the workloads that it waits for.
            () if !hosts.is_empty() && matches!(cause, Some(Cause::UnknownHost(_))) => true,
            () if has_met_limit && !has_bad_config => false,
            () if !hosts.is_empty() && script.only_connects() && !has_bad_config => true,
            () if self.lacks_content(failure) => false,
            () if self.is_file_error(failure) => true,
            () => match failure.symptom {
                Symptom::Probe => {
                    self.misses_own_file(script) || script.only_connects() && !script.is_uncertain()
                }
                Symptom::Ends => {
                    is_server || self.image().base().is_some() && failure.missed_programs.is_empty()
                }
                Symptom::Fails => is_server,
            },
        }
    }

    /// Returns whether an annotation or a profile makes it fail.
    fn is_told_to_fail(&self) -> bool {
        let annotations = self.item.template().at("metadata").at("annotations");
        let keys = ["exit-code", "exit-after", "status", "hang-after", "startup-needs-calls"];
        keys.iter().any(|key| {
            let stated = self.behavior().and_then(|it| it.stated(key));
            stated.is_some_and(|it| it.origin != Origin::Catalog)
                || !annotations.at(&format!("orrery.sim/{key}.{}", self.name())).is_null()
        })
    }

    /// Returns whether a well-known image runs its own program, whose refusals are the real ones.
    pub(super) fn runs_default_program(&self, script: &Script) -> bool {
        let first = command_words(self.spec).first().copied();
        self.image().known().is_some_and(|image| match first {
            None => true,
            Some(_) if script.is_shell() => script.is_empty(),
            Some(first) => {
                image.server().is_some() && (first.starts_with('-') || image.is_own_program(first))
            }
        })
    }

    /// Returns whether a command needs a common tool that its image is known to lack.
    fn lacks_tool(&self, failure: &Failure) -> bool {
        let image = self.image();

        let is_described = self.behavior().is_some_and(|it| it.stated("tools").is_some());
        let installs = self.program().programs().any(|it| PACKAGE_MANAGERS.contains(it));
        let is_common = |tool: &str| COMMON_TOOLS.contains(tool) && !image.has(tool, false);
        let mut missed = failure.missed_programs.iter();
        missed.any(|it| is_described || !installs && is_common(base_name(it)))
    }

    /// Returns its mounts, each with its volume.
    fn mounts(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.spec.at("volumeMounts").items().iter().map(|mount| {
            let mut volumes = self.item.pod_spec().at("volumes").items().iter();
            let volume = volumes.find(|it| it.at("name") == mount.at("name"));
            (mount.at("mountPath").text(), volume.unwrap_or(Value::null()))
        })
    }

    /// Returns whether it may have failed for files or variables that the test has only made up.
    fn lacks_content(&self, failure: &Failure) -> bool {
        let script = &failure.script;
        let is_missing = |resource: Resource, source: &Value| {
            source
                .at("name")
                .as_str()
                .is_some_and(|it| self.input.referred(self.item, resource, it).is_none())
        };
        let has_neighbor = orrery_app::references::containers(self.item.pod_spec()).count() > 1;
        let serves_files =
            self.image().known().is_some_and(|it| matches!(it.like(), "nginx" | "httpd"));
        let is_made_up = |volume: &Value| {
            let is = |kind: &str| !volume.at(kind).is_null();
            match () {
                () if is("configMap") => is_missing(Resource::CONFIGMAPS, volume.at("configMap")),
                () if is("emptyDir") => has_neighbor,
                () if is("persistentVolumeClaim") || volume.is_null() => serves_files,
                () => true,
            }
        };
        let may_read = |path: &str| {
            ["/etc", "/usr", "/docker-entrypoint"].iter().any(|it| path.starts_with(it))
                || script.words().any(|it| it.contains(path))
                || failure.is_about_file_in(path)
                || serves_files && !failure.is_port_closed
                || script.is_shell()
        };
        self.echoes_made_up_value(&failure.last_line)
            || self.mounts().any(|(path, volume)| is_made_up(volume) && may_read(path))
            || self.spec.at("envFrom").items().iter().any(|it| {
                is_missing(Resource::SECRETS, it.at("secretRef"))
                    || is_missing(Resource::CONFIGMAPS, it.at("configMapRef"))
            })
    }

    /// Returns whether an error repeats a value that the test has put in place of the user's. This
    /// reads the error for the test's own token, because no program knows which values are made up.
    fn echoes_made_up_value(&self, error: &str) -> bool {
        let is_made_up = |reference: &orrery_app::references::Reference<'_>| {
            let is_masked = reference.resource == Resource::SECRETS;
            is_masked
                || self.input.referred(self.item, reference.resource, reference.name).is_none()
        };
        let spec = self.item.pod_spec();
        let has_any = orrery_app::references::required_config(spec).iter().any(is_made_up);
        let is_own_word = |word: &str| self.input.sources.iter().any(|it| it.text.contains(word));
        let mut words = error.split(|c: char| !c.is_ascii_alphanumeric());
        // A masked password has a number, and so is in no file of the user's.
        words.any(|word| {
            word.starts_with(MASK)
                && (!is_own_word(word) || has_any && word == MASK && !self.mentions(word))
        })
    }

    /// Returns whether its workload or a ConfigMap that it reads has a word.
    fn mentions(&self, word: &str) -> bool {
        orrery_rules::references::has_text(&self.item.value, &|text| text.contains(word))
            || self.config().any(|(key, text)| key.contains(word) || text.contains(word))
    }

    /// Returns whether a probe looks for a temporary file that no simulated command has left.
    fn misses_own_file(&self, probe: &Script) -> bool {
        probe.runs_only("[ cat ls stat test")
            && probe.words().any(|it| it.starts_with("/tmp/"))
            && self.program().runs_only("rm touch")
    }

    /// Returns whether an error follows from the pod's volumes or its security settings.
    fn is_file_error(&self, failure: &Failure) -> bool {
        let is_privileged =
            self.spec.at("securityContext").at("privileged").as_bool() == Some(true);
        let mut configs = self.mounts().filter(|(_, volume)| !volume.at("configMap").is_null());
        let is_in_config = configs.any(|(path, _)| failure.is_about_file_in(path));
        let knows_files = self.image().base().is_some();
        match &failure.cause {
            // An unknown image has its program, unless a volume hides it.
            _ if failure.is_unexecutable && !knows_files => true,
            // An official image has no application in it.
            Some(Cause::MissingScript(path)) => {
                is_in_config || knows_files && !path.starts_with("/usr/")
            }
            Some(
                Cause::File(_, FsError::NotFound | FsError::NotDir) | Cause::UnknownProgram(_),
            ) => is_in_config,
            Some(Cause::File(_, error)) => {
                use FsError::{NotPermitted, PermissionDenied, ReadOnly};
                let is_denied = matches!(error, ReadOnly | PermissionDenied | NotPermitted);
                let is_known = knows_files || is_in_config || failure.is_about_file_in("/tmp");
                is_denied && is_known && !is_privileged
            }
            _ => false,
        }
    }
}
