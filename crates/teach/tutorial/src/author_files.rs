//! The author's files: which of them a command reads, and where they are on the workstation.
//!
//! The page's folder is the home directory. A host supplies each text when it is first needed.
//!
//! On a web server, the folder above the page's is tried too, because many sites serve `lab.md` as
//! `lab/`.
//!
//! Invariant: no path leaves the repository, and the texts that are kept have a limit.

use std::collections::{BTreeMap, BTreeSet};

use orrery_api::Value;
use orrery_i18n::{Message, blocks as texts};
use orrery_images::base_name;
use orrery_sim::SharedSort;
use orrery_userland::files::{absolute_path, parent_dir};
use orrery_userland::glob;
use orrery_view::tutorial::{Folder, LISTED_MAX, LISTING, TEXT_BYTES_MAX};

use crate::file_uses::head;
use crate::kind::file_names;
use crate::text::is_listed;

/// Maximum number of files that are read for one page, and of their bytes.
const FILES_MAX: usize = 1000;
const BYTES_MAX: usize = 16 << 20;
/// Maximum number of files that one command reads.
const COMMAND_FILES_MAX: usize = 200;
/// Maximum number of files in which a namespace's creation is sought, and how many at a time.
const SEARCHED_MAX: usize = 300;
const BATCH: usize = 20;
/// The fields of a kustomization that hold paths.
const PATH_KEYS: &str = "resources bases components crds configurations generators transformers \
    patches patchesStrategicMerge path files env envs";

/// What a command does with a path.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Access {
    /// It may be a file, or any other word.
    Word,
    Enter,
    List,
    /// It is a file, or a folder whose own files are read.
    Files,
    Tree,
    Kustomization,
}

/// A path in a command.
pub(crate) struct Mention {
    pub word: String,
    /// Its absolute path on the workstation.
    pub path: String,
    pub access: Access,
}

/// Returns the words of a command that may be paths.
pub(crate) fn mentions(command: &str, home: &str, cwd: &str) -> Vec<Mention> {
    let mut cwd = cwd.to_owned();
    let mut found = Vec::new();
    for part in head(command).split([';', '|', '&', '\n', '(', ')', '`']) {
        let code = part.split(" #").next().unwrap_or(part).split(" >").next().unwrap_or(part);
        let words = code.split(|c: char| c.is_whitespace() || "=,<'\"".contains(c));
        let mut words: Vec<&str> =
            words.filter(|word| !word.is_empty() && *word != "sudo").collect();
        if matches!(words[..], ["ls"] | [.., "kustomize"] | [.., "kustomize", "build"]) {
            words.push(".");
        }
        let is_recursive = words.iter().any(|word| is_listed("-R -Rf --recursive", word));
        for (at, word) in words.iter().enumerate().filter(|it| !it.1.starts_with(['-', '#'])) {
            let access = match (words[0], words[at.saturating_sub(1)]) {
                _ if word.contains("://") => continue,
                _ if at == 0 => Access::Word,
                ("cd" | "pushd", _) => Access::Enter,
                ("ls", _) => Access::List,
                (_, "-k" | "--kustomize" | "kustomize" | "build") => Access::Kustomization,
                (_, "-f" | "--filename" | "--from-file") if !is_recursive => Access::Files,
                (_, "-f" | "--filename" | "-Rf") | ("tree" | "cp", _) => Access::Tree,
                ("helm", _) if at > 1 => Access::Tree,
                _ => Access::Word,
            };
            let expanded = word.replace("$HOME", home).replace("$PWD", &cwd).replacen('~', home, 1);
            let path = absolute_path(&cwd, &expanded);
            if access == Access::Enter {
                cwd.clone_from(&path);
            }
            found.push(Mention { word: (*word).to_owned(), path, access });
        }
    }
    found
}

/// Returns the rest of a path below a folder, which is empty for the folder itself.
fn below<'a>(path: &'a str, folder: &str) -> Option<&'a str> {
    let rest = path.strip_prefix(folder.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

fn shared_len(one: &str, other: &str) -> usize {
    one.split('/').zip(other.split('/')).take_while(|(a, b)| a == b).count()
}

/// A file of the author that a command reads.
pub(crate) struct Needed {
    /// Its absolute path on the workstation.
    pub path: String,
    pub text: String,
}

/// The files around one page. Their paths start with `/`, which is the top of the repository.
#[derive(Default)]
pub(crate) struct AuthorFiles {
    /// `None` if the page has no files.
    folder: Option<String>,
    listed: BTreeSet<String>,
    /// Whether a file that is not listed does not exist.
    is_complete: bool,
    /// Whether the host could list the files, and has not been asked to.
    may_list: bool,
    /// The paths of the workstation that stand for other paths than those beside the page.
    links: Vec<(String, String)>,
    /// The answers of the host.
    texts: BTreeMap<String, Option<String>>,
    bytes: usize,
    /// The paths that the host has been asked for, or must be.
    wanted: BTreeSet<String>,
    has_reached_limit: bool,
}

impl AuthorFiles {
    /// `named` are the paths that the set-up lists, from the page's folder.
    pub(crate) fn new(folder: Option<Folder>, named: &[&str]) -> Self {
        let Some(Folder { path, listing, may_list }) = folder else { return Self::default() };
        let folder = absolute_path("/", &path);
        let is_complete = listing.is_some();
        let mut listed: BTreeSet<String> =
            listing.iter().flatten().map(|it| format!("/{it}")).collect();
        listed.extend(named.iter().map(|it| absolute_path(&folder, it)).filter(|_| !is_complete));
        let may_list = may_list && !is_complete;
        Self { folder: Some(folder), listed, is_complete, may_list, ..Self::default() }
    }

    pub(crate) fn folder(&self) -> Option<&str> {
        self.folder.as_deref()
    }

    /// Returns the paths that the host must supply, from the top of the repository.
    pub(crate) fn wanted(&self) -> Vec<String> {
        self.wanted.iter().map(|path| path[1..].to_owned()).collect()
    }

    pub(crate) fn limit_note(&self) -> Option<Message> {
        let note = || texts::too_many_files(COMMAND_FILES_MAX, FILES_MAX, BYTES_MAX >> 20);
        self.has_reached_limit.then(note)
    }

    pub(crate) fn is_waiting(&self) -> bool {
        !self.wanted.is_empty()
    }

    pub(crate) fn supply(&mut self, path: &str, text: Option<String>) {
        let Some(path) = self.wanted.take(&format!("/{path}")) else { return };
        if path[1..] == *LISTING {
            self.is_complete = text.is_some();
            let paths = text.iter().flat_map(|it| it.lines()).take(LISTED_MAX);
            return self.listed.extend(paths.map(|it| format!("/{it}")));
        }
        let size = text.as_ref().map_or(0, String::len);
        let fits = size <= TEXT_BYTES_MAX && self.bytes + size <= BYTES_MAX;
        self.has_reached_limit |= !fits;
        self.bytes += if fits { size } else { 0 };
        self.texts.insert(path, text.filter(|_| fits));
    }

    /// Asks for the listing, if the host has one and has not been asked.
    fn ask_for_listing(&mut self) {
        if std::mem::take(&mut self.may_list) {
            self.wanted.insert(format!("/{LISTING}"));
        }
    }

    /// Returns a file's text if the host has supplied it, and else asks for it.
    fn read(&mut self, path: &str) -> Option<String> {
        if let Some(answer) = self.texts.get(path) {
            return answer.clone();
        }
        if self.texts.len() + self.wanted.len() < FILES_MAX {
            self.wanted.insert(path.to_owned());
        } else {
            self.has_reached_limit = true;
        }
        None
    }

    pub(crate) fn link(&mut self, path: &str, target: &str) {
        self.links.push((path.to_owned(), target.to_owned()));
    }

    /// Returns the path in the repository that a path of the workstation stands for.
    fn resolve(&self, path: &str, home: &str) -> Option<String> {
        let mut links = self.links.iter().rev();
        if let Some((rest, target)) = links.find_map(|it| Some((below(path, &it.0)?, &it.1))) {
            return Some(absolute_path(target, rest));
        }
        let mut folder = self.folder()?;
        let mut home = home;
        while below(path, home).is_none() {
            folder = (folder != "/").then_some(parent_dir(folder))?;
            home = parent_dir(home);
        }
        Some(absolute_path(folder, below(path, home)?))
    }

    /// Returns the listed files below a folder, by their paths from there.
    fn files_below<'a>(&'a self, folder: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let start = format!("{}/", folder.trim_end_matches('/'));
        let all = self.listed.range(start.clone()..);
        all.map_while(move |path| path.strip_prefix(&start))
    }

    fn exists(&self, path: &str) -> bool {
        self.listed.contains(path) || self.files_below(path).next().is_some()
    }

    /// Returns the files that an access to a folder reads, by their paths from there.
    fn members(&self, folder: &str, access: Access) -> Vec<String> {
        let all = || self.files_below(folder);
        let mut names: Vec<&str> = match access {
            Access::Word => Vec::new(),
            // A folder exists on the workstation once it has a file.
            Access::Enter => all()
                .filter(|it| file_names(it).next().is_some() || it.ends_with(".md"))
                .take(1)
                .collect(),
            Access::List | Access::Tree => all().collect(),
            Access::Files => all().filter(|it| !it.contains('/') && !it.ends_with(".md")).collect(),
            Access::Kustomization => vec!["kustomization.yaml", "kustomization.yml"],
        };
        if access == Access::List {
            names.dedup_by_key(|it| it.split('/').next());
        }
        names.into_iter().map(str::to_owned).collect()
    }

    /// Returns the files that a path names, as paths of the workstation and of the repository.
    fn expand(&self, mention: &Mention, home: &str) -> Vec<(String, String)> {
        let Some(source) = self.resolve(&mention.path, home) else { return Vec::new() };
        if base_name(&source).contains(['*', '?']) {
            let matching = self.files_below(parent_dir(&source));
            let names = matching.filter(|it| glob::matches(base_name(&source), it));
            let pair = |name| {
                (
                    absolute_path(parent_dir(&mention.path), name),
                    absolute_path(parent_dir(&source), name),
                )
            };
            return names.map(pair).collect();
        }
        let may_exist = !self.is_complete && file_names(&mention.word).next().is_some();
        if self.listed.contains(&source) || may_exist {
            return vec![(mention.path.clone(), source)];
        }
        let pair =
            |name: String| (absolute_path(&mention.path, &name), absolute_path(&source, &name));
        let members = self.members(&source, mention.access).into_iter().map(pair);
        members.filter(|it| !self.is_complete || self.listed.contains(&it.1)).collect()
    }

    /// Returns the files that a command reads, also through scripts and kustomizations, as far as
    /// the host has supplied them. `own` returns a file of the workstation that stays as it is.
    pub(crate) fn needed(
        &mut self,
        command: &str,
        [home, cwd]: [&str; 2],
        own: &dyn Fn(&str, &str) -> Option<String>,
    ) -> Vec<Needed> {
        let mut open =
            if self.folder.is_some() { mentions(command, home, cwd) } else { Vec::new() };
        let mut seen = BTreeSet::new();
        let mut needed = Vec::new();
        let is_for_cluster = command.split_whitespace().any(|it| matches!(it, "kubectl" | "k"));
        while let Some(mention) = open.pop() {
            // Only a name with a known ending is tried as a file without the listing.
            let is_file = file_names(&mention.word).next().is_some() && !mention.word.contains('*');
            let is_printed = command.starts_with("cat ") && !command.contains("<<");
            let is_path = mention.word.contains('/') || is_printed && mention.word != "cat";
            if !is_file && (mention.access != Access::Word || is_path && !is_for_cluster) {
                self.ask_for_listing();
            }
            for (path, source) in self.expand(&mention, home) {
                if seen.len() == COMMAND_FILES_MAX {
                    self.has_reached_limit = true;
                    return needed;
                }
                if !seen.insert(path.clone()) {
                    continue;
                }
                let kept = own(&path, &mention.word);
                let is_new = kept.is_none();
                let Some(text) = kept.or_else(|| self.read_beside(&source)) else { continue };
                if mention.access != Access::Enter && mention.access != Access::List {
                    open.extend(references(&path, &text, home, cwd));
                }
                needed.extend(is_new.then_some(Needed { path, text }));
            }
        }
        needed
    }

    /// Like [`Self::read`]. Many sites serve `lab.md` as `lab/`, so its files are one folder up.
    fn read_beside(&mut self, path: &str) -> Option<String> {
        let text = self.read(path);
        if self.is_complete || self.texts.get(path) != Some(&None) {
            return text;
        }
        if self.may_list || self.wanted.contains(&format!("/{LISTING}")) {
            // The listing shows whether the file is elsewhere.
            self.ask_for_listing();
            return None;
        }
        let folder = self.folder()?;
        let above = absolute_path(parent_dir(folder), below(path, folder)?);
        self.read(&above)
    }

    /// Returns whether a path seems to be a folder, on a site that cannot list one.
    pub(crate) fn is_unlisted_folder(&self, mention: &Mention) -> bool {
        let is_folder = mention.access > Access::List && file_names(&mention.word).next().is_none();
        is_folder && self.folder.is_some() && !self.is_complete && !self.may_list
    }

    /// Returns the one file or folder that a path probably means, if it is not beside the page.
    pub(crate) fn elsewhere(&self, mention: &Mention, home: &str) -> Option<String> {
        let folder = self.folder()?;
        if self.resolve(&mention.path, home).is_some_and(|it| self.exists(&it)) {
            return None;
        }
        let name = mention.word.trim_start_matches(['.', '~', '/']).trim_end_matches('/');
        // The first part may be the repository's own name.
        let shorter = name.split_once('/').map(|(_, rest)| rest);
        let in_folder =
            || self.only(base_name(name), folder).filter(|_| mention.word.starts_with(['/', '~']));
        let mut names = [name].into_iter().chain(shorter.filter(|it| it.contains('/')));
        let found = names.find_map(|name| {
            let mut ancestors =
                std::iter::successors(Some(folder), |it| (*it != "/").then(|| parent_dir(it)));
            let above = ancestors.find(|it| self.exists(&absolute_path(it, name)));
            let above = above.map(|it| absolute_path(it, name));
            above.or_else(|| self.only(name, folder)).or_else(|| self.only(name, "/"))
        });
        found.filter(|_| !name.is_empty()).or_else(in_folder)
    }

    /// Returns the path below `folder` that ends in `name`, if there is just one.
    fn only(&self, name: &str, folder: &str) -> Option<String> {
        let part = format!("/{name}/");
        let cut = |file: &str| {
            let path = format!("/{file}/");
            let end = path.find(&part)? + part.len();
            Some(absolute_path(folder, &path[1..end]))
        };
        let mut all = self.files_below(folder).filter(|it| it.contains(name)).filter_map(cut);
        let first = all.next()?;
        all.all(|other| other == first).then_some(first)
    }

    /// Returns the names of the files beside a path of the workstation.
    pub(crate) fn siblings(&self, path: &str, home: &str) -> Vec<String> {
        let folder = self.resolve(parent_dir(path), home);
        folder.map(|it| self.members(&it, Access::Files)).unwrap_or_default()
    }

    /// Returns whether a file of the repository creates a namespace; `None` until enough are read.
    pub(crate) fn has_creation_of(&mut self, namespace: &str) -> Option<bool> {
        self.ask_for_listing();
        if self.is_waiting() {
            return None;
        }
        let folder = self.folder().unwrap_or_default();
        let is_text =
            |path: &&String| [".md", ".yaml", ".yml", ".sh"].iter().any(|it| path.ends_with(it));
        let mut paths: Vec<String> = self.listed.iter().filter(is_text).cloned().collect();
        paths.shared_sort_by_key(|path| {
            let is_likely = path.contains("namespace") || path.contains(namespace);
            (!is_likely, std::cmp::Reverse(shared_len(path, folder)))
        });
        paths.truncate(SEARCHED_MAX);
        for batch in paths.chunks(BATCH) {
            let texts: Vec<String> = batch.iter().filter_map(|path| self.read(path)).collect();
            if self.is_waiting() {
                return None;
            }
            if texts.iter().any(|text| creates_namespace(text, namespace)) {
                return Some(true);
            }
        }
        Some(false)
    }
}

/// Returns the paths that a script or a kustomization names.
fn references(path: &str, text: &str, home: &str, cwd: &str) -> Vec<Mention> {
    if path.ends_with(".sh") {
        return text.lines().flat_map(|line| mentions(line, home, cwd)).collect();
    }
    if !base_name(path).starts_with("kustomization.") {
        return Vec::new();
    }
    let mention = |value: &Value| {
        // A generator's file may follow its key.
        let word = value.as_str()?.rsplit('=').next()?;
        let is_local = !word.is_empty() && !word.contains([':', '\n']);
        let path = absolute_path(parent_dir(path), word);
        is_local.then(|| Mention { word: word.to_owned(), path, access: Access::Kustomization })
    };
    let (documents, _) = orrery_manifest::read(text);
    let mut open: Vec<(&str, &Value)> = documents.iter().map(|it| ("", &it.value)).collect();
    let mut found = Vec::new();
    while let Some((key, value)) = open.pop() {
        open.extend(value.items().iter().map(|item| (key, item)));
        open.extend(
            value
                .as_map()
                .into_iter()
                .flat_map(|it| it.iter())
                .map(|(key, field)| (key.as_str(), field)),
        );
        found.extend(mention(value).filter(|_| is_listed(PATH_KEYS, key)));
    }
    found
}

/// Returns whether a text has a command or a manifest that creates a namespace.
pub(crate) fn creates_namespace(text: &str, name: &str) -> bool {
    if !text.contains(name) {
        return false;
    }
    let words: Vec<&str> =
        text.split_whitespace().map(|it| it.trim_matches(['"', '\'', '`', ';'])).collect();
    let names_it =
        |rest: &[&str]| rest.iter().skip_while(|it| **it != "name:").nth(1) == Some(&name);
    (0..words.len()).any(|at| match &words[at..] {
        ["create", "ns" | "namespace" | "namespaces", own, ..] => *own == name,
        ["kind:", "Namespace", rest @ ..] => names_it(&rest[..rest.len().min(20)]),
        ["-n" | "--namespace", own, "--create-namespace", ..] => *own == name,
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOME: &str = "/home/user";
    const FILES: [(&str, &str); 7] = [
        ("labs/one/web.yaml", "web"),
        ("labs/one/pods/a.yaml", "a"),
        ("labs/one/pods/old/b.yaml", "b"),
        ("labs/one/prod/kustomization.yaml", "resources:\n- ../../base\n"),
        ("labs/base/kustomization.yaml", "resources:\n- db.yaml # the database\n"),
        ("labs/base/db.yaml", "db"),
        ("setup.md", "$ kubectl create ns shop\n"),
    ];

    fn repository() -> AuthorFiles {
        let listing = Some(FILES.map(|it| it.0.to_owned()).into());
        AuthorFiles::new(Some(Folder { path: "labs/one".into(), listing, may_list: false }), &[])
    }

    fn answer(files: &mut AuthorFiles) {
        for path in files.wanted() {
            files.supply(&path, FILES.iter().find(|it| it.0 == path).map(|it| it.1.to_owned()));
        }
    }

    fn read_by(command: &str) -> Vec<String> {
        let mut files = repository();
        loop {
            let needed = files.needed(command, [HOME, HOME], &|_, _| None);
            if !files.is_waiting() {
                return needed.into_iter().map(|it| it.path).collect();
            }
            answer(&mut files);
        }
    }

    #[test]
    fn a_command_reads_only_what_it_names() {
        assert_eq!(read_by("kubectl apply -f ./web.yaml"), ["/home/user/web.yaml"]);
        assert_eq!(read_by("kubectl apply -f pods/"), ["/home/user/pods/a.yaml"]);
        assert_eq!(read_by("cd pods/old && cat *.yaml"), ["/home/user/pods/old/b.yaml"]);
        assert_eq!(read_by("kubectl apply -k prod").last().unwrap(), "/home/base/db.yaml");
        assert!(read_by("kubectl get pods > web.yaml").is_empty());
    }

    #[test]
    fn a_path_is_found_elsewhere_only_if_it_has_one_reading() {
        let elsewhere = |word: &str| {
            let mention = mentions(&format!("cat {word}"), HOME, HOME).pop().unwrap();
            repository().elsewhere(&mention, HOME)
        };
        assert_eq!(elsewhere("labs/base/db.yaml").unwrap(), "/labs/base/db.yaml");
        assert_eq!(elsewhere("b.yaml").unwrap(), "/labs/one/pods/old/b.yaml");
        assert_eq!(elsewhere("web.yaml"), None);
        assert_eq!(elsewhere("absent.yaml"), None);
    }

    #[test]
    fn the_listing_is_asked_for_only_when_a_command_needs_a_folder() {
        let folder = Folder { path: "labs/one".into(), listing: None, may_list: true };
        let mut files = AuthorFiles::new(Some(folder), &[]);
        files.needed("kubectl apply -f web.yaml && kubectl get pods", [HOME, HOME], &|_, _| None);
        assert_eq!(files.wanted(), ["labs/one/web.yaml"]);
        answer(&mut files);
        files.needed("kubectl apply -f pods/", [HOME, HOME], &|_, _| None);
        assert_eq!(files.wanted(), [LISTING]);
        files.supply(LISTING, Some(FILES.map(|it| it.0).join("\n")));
        files.needed("kubectl apply -f pods/", [HOME, HOME], &|_, _| None);
        assert_eq!(files.wanted(), ["labs/one/pods/a.yaml"]);
    }

    #[test]
    fn a_namespace_is_sought_in_the_repository() {
        let mut files = repository();
        assert_eq!(files.has_creation_of("shop"), None);
        answer(&mut files);
        assert_eq!(files.has_creation_of("shop"), Some(true));
        assert_eq!(files.has_creation_of("sho"), Some(false));
    }
}
