//! Static pod manifests: parses the kubelet's manifest directory, and resolves hostPath mounts.
//!
//! Models pkg/kubelet/config/file.go: every file in the directory is read, whatever its extension,
//! unless its name starts with a dot. Symlinks are followed.

use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Typed, Value, decode, quote};
use orrery_manifest as manifest;
use orrery_sim::Time;
use orrery_userland::files::{Entry, FileKind, Files, FsError};
use orrery_validation::defaults;
use orrery_validation::validate_create;

/// A file that is not a valid pod manifest.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BadManifest {
    pub path: String,
    /// The parse or validation error.
    pub reason: String,
    /// The file's modification time.
    pub since: Time,
}

/// Parses and validates a static pod manifest.
///
/// # Errors
///
/// Returns the kubelet's error message for an invalid manifest.
pub fn parse(text: &str) -> Result<Typed<Pod>, String> {
    let (documents, error) = manifest::read(text);
    if let Some(error) = error {
        return Err(format!("couldn't parse as pod({}), please check config file", error.message));
    }
    let mut value = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
    if let Some(reason) = kind_error(&value).or_else(|| type_error(&value)) {
        return Err(format!("couldn't parse as pod({reason}), please check config file"));
    }
    defaults::apply(Resource::PODS, &mut value);
    let object = Object::load(Resource::PODS, &value);
    let pod = object.typed::<Pod>().ok_or("couldn't parse as pod(it is none)")?;
    if pod.meta().name.is_empty() {
        return Err("invalid pod: name is needed for the pod".to_owned());
    }
    let mut namespaced = object.to_value();
    if pod.meta().namespace.is_empty() {
        *namespaced.entry_path(&["metadata", "namespace"]) = "default".into();
    }
    let causes = validate_create(Resource::PODS, &namespaced);
    let causes = causes.iter().map(|cause| format!("{}: {}", cause.field, cause.message));
    match causes.collect::<Vec<_>>().join(" ") {
        causes if causes.is_empty() => Ok(pod),
        causes => Err(format!("invalid pod: [{causes}]")),
    }
}

/// Returns the decode error if the document is not a v1 Pod.
fn kind_error(value: &Value) -> Option<String> {
    let version = value.at("apiVersion").text();
    let kind = value.at("kind").text();
    match (version, kind) {
        ("v1", "Pod") => None,
        (_, "") => Some(format!("Object 'Kind' is missing in '{}'", value.to_json())),
        ("", _) => Some(format!("Object 'apiVersion' is missing in '{}'", value.to_json())),
        _ => Some(format!(
            "no kind {} is registered for version {} in scheme \
             \"pkg/api/legacyscheme/scheme.go:30\"",
            quote(kind),
            quote(version)
        )),
    }
}

/// Returns the error for the first field whose type does not match the Pod schema.
fn type_error(value: &Value) -> Option<String> {
    let decoded = decode::examine(Resource::PODS.ty(), value);
    decoded.error().map(|error| error.text.to_string())
}

/// Returns the name, text and modification time of each non-hidden text file in `dir`.
pub fn read_text_files(dir: &str, files: &dyn Files) -> Vec<(Str, Str, Time)> {
    let all = files.list(dir).unwrap_or_default().into_iter();
    let text = |(name, entry): (Str, Entry)| {
        let entry = match entry.kind {
            FileKind::Link(_) => files.entry(&format!("{dir}/{name}")).ok()?,
            _ => entry,
        };
        let text = entry.kind.text().filter(|_| !name.starts_with('.'))?.clone();
        Some((name, text, entry.modified))
    };
    all.filter_map(text).collect()
}

/// Parses all manifests in `dir` into pods and invalid files. Of several files for one pod, such as
/// a backup beside its original, the last by name counts.
pub fn load_dir(dir: &str, files: &dyn Files) -> (Vec<Typed<Pod>>, Vec<BadManifest>) {
    let mut pods = Vec::new();
    let mut invalid = Vec::new();
    for (name, text, since) in read_text_files(dir, files) {
        match parse(&text) {
            Ok(pod) => {
                pods.retain(|earlier: &Typed<Pod>| earlier.key() != pod.key());
                pods.push(pod);
            }
            Err(reason) => {
                invalid.push(BadManifest { path: format!("{dir}/{name}"), reason, since })
            }
        }
    }
    (pods, invalid)
}

/// The host files that a pod's first container sees through its hostPath mounts.
pub struct ContainerFs<'a> {
    pub pod: &'a Typed<Pod>,
    /// The host file system.
    pub files: &'a dyn Files,
}

impl ContainerFs<'_> {
    /// Maps a container path to its host path, if it is under a hostPath mount.
    pub fn path(&self, path: &str) -> Option<String> {
        let container = self.pod.spec.containers.first()?;
        let mounts = container.volume_mounts.iter().filter_map(|mount| {
            let at = mount.at("mountPath").text().trim_end_matches('/');
            let rest = path.strip_prefix(at)?;
            (rest.is_empty() || rest.starts_with('/'))
                .then(|| (at.len(), mount.at("name").text(), rest))
        });
        let (_, name, rest) = mounts.max_by_key(|(len, ..)| *len)?;
        let mut volumes = self.pod.spec.volumes.iter();
        let volume = volumes.find(|volume| volume.at("name").text() == name)?;
        let host = volume.at_path(&["hostPath", "path"]).text();
        (!host.is_empty()).then(|| format!("{}{rest}", host.trim_end_matches('/')))
    }

    /// Returns the container's UID and GID, or `None` if the user does not exist.
    pub fn user(&self) -> Option<(u32, u32)> {
        let container_context =
            self.pod.spec.containers.first().and_then(|it| it.other("securityContext"));
        let number = |name: &str| {
            let mut contexts =
                container_context.into_iter().chain(self.pod.spec.other("securityContext"));
            u32::try_from(contexts.find_map(|it| it.at(name).as_int()).unwrap_or(0)).ok()
        };
        number("runAsUser").zip(number("runAsGroup"))
    }

    /// Returns the entry at a container path if the container's user may read it.
    pub fn entry(&self, path: &str) -> Result<Entry, FsError> {
        let entry = self.files.entry(&self.path(path).ok_or(FsError::NotFound)?)?;
        let can_read = self.user().is_some_and(|user| entry.allows(user, &[], 4));
        if can_read { Ok(entry) } else { Err(FsError::PermissionDenied) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_manifests_are_rejected() {
        let check = |text: &str, expected: &str| {
            let reason = parse(text).map(|pod| pod.meta().name.to_string());
            let reason = reason.unwrap_or_else(|reason| reason);
            assert!(reason.contains(expected), "{text}: {reason}");
        };
        let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a, namespace: b}\nspec:\n  ";
        check(&format!("{pod}containers: [{{name: a, image: b}}]"), "a");
        let misspelled = format!("{pod}contaners: [{{name: a, image: b}}]");
        check(&misspelled, "invalid pod: [spec.containers: Required value]");
        check(
            &format!("{pod}containers: 7"),
            "couldn't parse as pod(json: cannot unmarshal number",
        );
        check("a: b: c", "mapping values are not allowed");
        check("", "couldn't parse as pod(Object 'Kind' is missing in 'null')");
        check("kind: Pod\n", "Object 'apiVersion' is missing in '{\"kind\":\"Pod\"}'");
        check("apiVersion: v1\nkind: Pood\n", "no kind \"Pood\" is registered for version \"v1\"");
        for malformed in
            ["7", "[]", "{a: 1}", "{containers: 7}", "{containers: [7, {}]}", "{volumes: x}"]
        {
            let kind = "apiVersion: v1\nkind: Pod\n";
            _ = parse(&format!("{kind}metadata: {{name: a}}\nspec: {malformed}\n"));
            _ = parse(&format!(
                "{kind}metadata: {malformed}\nspec: {{containers: [{{name: a}}]}}\n"
            ));
        }
    }
}
