//! Variables whose values an init container has written to a file (`fileKeyRef`).
//!
//! Models pkg/kubelet/util/env and its use in makeEnvironmentVariables.

use crate::configmap_secret::items;
use crate::node_context::NodeContext;
use crate::worker::{PodWorker, container_at};
use orrery_api::{Str, Value, quote};

/// Reads the variables of container `at` that come from files. Fails with the kubelet's message.
pub(crate) fn read(
    worker: &PodWorker,
    at: usize,
    host: &NodeContext,
) -> Result<Vec<(Str, Str)>, String> {
    let mut variables = Vec::new();
    for entry in items(container_at(&worker.pod.spec, at), "env") {
        let source = entry.at("valueFrom").at("fileKeyRef");
        if !source.is_null() {
            let value = value_of(source, worker, host)?;
            variables.extend(value.map(|value| (entry.at("name").text().into(), value)));
        }
    }
    Ok(variables)
}

fn value_of(source: &Value, worker: &PodWorker, host: &NodeContext) -> Result<Option<Str>, String> {
    let volume = source.at("volumeName").text();
    let path = source.at("path").text();
    let key = source.at("key").text();
    let disk = host.runtime.disks.get(&format!("{}/{volume}", worker.uid()));
    let text = disk.and_then(|disk| disk.entry(path)?.kind.text());
    match text.and_then(|text| find(text, key)).ok_or("couldn't parse env file")? {
        "" if source.at("optional").as_bool() == Some(true) => Ok(None),
        "" => {
            let uid = worker.uid();
            let file = format!(
                "/var/lib/kubelet/pods/{uid}/volumes/kubernetes.io~empty-dir/{volume}/{path}"
            );
            Err(format!(
                "environment variable key {} not found in file {}",
                quote(key),
                quote(&file)
            ))
        }
        value => Ok(Some(value.into())),
    }
}

/// Returns the first value of a key, which is empty if the text lacks it. Returns `None` if a line
/// before it is not of the form `KEY='VALUE'`.
fn find<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    let end_of_line = |text: &'a str| text.split_once('\n').unwrap_or((text, ""));
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (line, following) = end_of_line(rest);
        if line.starts_with('#') {
            rest = following.trim_start();
            continue;
        }
        let (name, written) = line.split_once('=')?;
        if name.is_empty() || name.ends_with([' ', '\t']) {
            return None;
        }
        let (value, following) = match written.starts_with([' ', '\t']) {
            true => ("", following),
            false => {
                let (value, after) = rest[name.len() + 1..].strip_prefix('\'')?.split_once('\'')?;
                let (comment, following) = end_of_line(after);
                matches!(comment.trim().chars().next(), None | Some('#'))
                    .then_some((value, following))?
            }
        };
        if name == key {
            return Some(value);
        }
        rest = following.trim_start();
    }
    Some("")
}

#[cfg(test)]
mod tests {
    use super::find;

    #[test]
    fn values_stand_in_single_quotes() {
        for (text, expected) in [
            ("# note\n\n  A='1' # one\nB='two\nlines'\n", Some("two\nlines")),
            ("B= 'x'", Some("")),
            ("A='1'", Some("")),
            ("B=x", None),
            ("B ='x'", None),
            ("A='1' 2\nB='x'", None),
            ("B='x", None),
        ] {
            assert_eq!(find(text, "B"), expected, "{text}");
        }
    }
}
