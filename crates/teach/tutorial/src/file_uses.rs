//! Finds the files that a command gives to kubectl, and those that it writes.

use crate::kind::file_names;
use crate::text::{is_listed, patterns};
use orrery_images::base_name;

patterns! {
    /// A redirection or `tee`, with its file.
    WRITE = r#"(?:>|\btee (?:-a )?) *["']?([\w./~-]+)"#;
    COPY = r"^(sudo )?(wget|curl|cp|mv|sed -i)\b";
}

/// A file, directory, pattern or URL that kubectl reads.
pub(crate) struct FileUse {
    pub(crate) path: String,
    /// Whether the command changes the cluster, unlike `diff` or a dry run.
    pub(crate) applies: bool,
    pub(crate) is_kustomization: bool,
    is_recursive: bool,
}

impl FileUse {
    pub(crate) fn is_url(&self) -> bool {
        self.path.contains("://")
    }

    pub(crate) fn is_directory(&self) -> bool {
        !self.is_url() && (self.path == "." || !base_name(&self.path).contains(['.', '*', '$']))
    }

    /// Returns whether kubectl reads the file `name`, or downloads a copy of it.
    pub(crate) fn covers(&self, name: &str) -> bool {
        if self.is_url() {
            return base_name(&self.path) == base_name(name);
        }
        let directory = name.rsplit_once('/').map_or(".", |(directory, _)| directory);
        let is_below = self.path == "." || name.starts_with(&format!("{}/", self.path));
        orrery_userland::glob::matches(&self.path, name)
            || directory == self.path
            || (self.is_recursive && is_below)
    }
}

/// Returns a path without quotes, a leading `./` and a trailing `/`.
pub(crate) fn plain_path(path: &str) -> &str {
    path.trim_matches(['"', '\'']).trim_end_matches('/').trim_start_matches("./")
}

/// Returns a command without its continuations and here-documents.
pub(crate) fn head(command: &str) -> String {
    let mut joined = command.replace("\\\n", " ");
    if let Some(start) = joined.find("<<") {
        joined.truncate(joined[start..].find('\n').map_or(joined.len(), |len| start + len));
    }
    joined
}

/// Returns what a command gives to kubectl, other than to delete it.
pub(crate) fn uses(command: &str) -> Vec<FileUse> {
    let head = head(command);
    let mut uses = Vec::new();
    for part in head.split([';', '|', '&', '\n']) {
        let words = part.split([' ', '\t', '=']).filter(|word| !word.is_empty());
        let words: Vec<&str> = words.take_while(|word| !word.starts_with('#')).collect();
        let has = |list: &str| words.iter().any(|word| is_listed(list, word));
        if !has("apply create replace patch diff kustomize") || has("docker helm eksctl") {
            continue;
        }
        let applies = !has("diff --dry-run kustomize") || head.contains("apply -f -");
        let is_recursive = has("-R --recursive -Rf");
        for pair in words.windows(2) {
            let is_kustomization = is_listed("-k --kustomize kustomize build", pair[0]);
            if !is_kustomization && !is_listed("-f --filename -Rf --patch-file", pair[0]) {
                continue;
            }
            let paths: Vec<&str> = match pair[1] {
                "build" => continue,
                "-" if head.contains("--from-") => continue,
                "-" => file_names(&head).collect(),
                list => list.split(',').collect(),
            };
            for path in paths.into_iter().filter(|path| !path.starts_with('<')) {
                let path = plain_path(path).to_owned();
                uses.push(FileUse { path, applies, is_kustomization, is_recursive });
            }
        }
    }
    uses
}

/// Returns whether a command creates or changes the file `name`.
pub(crate) fn writes(command: &str, name: &str) -> bool {
    let name = base_name(name);
    if !command.contains(name) {
        return false;
    }
    let head = head(command);
    COPY.is_match(&head) || WRITE.captures_iter(&head).any(|found| base_name(&found[1]) == name)
}
