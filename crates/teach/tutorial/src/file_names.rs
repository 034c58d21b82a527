//! Gives each file block the name by which the page calls it.
//!
//! A mark, a title or a comment comes first, then an editor or a sentence before the block, and
//! then the commands that follow. A file that the page never names is named after its first object.

use std::ops::Range;

use crate::file_uses::{FileUse, plain_path, writes};
use crate::kind::{GENERATOR, KUBECONFIG, file_names, is_manifest, stated_name};
use crate::plan::{Page, Part};
use crate::shown_files::{only_prints, opened_file};
use crate::text::{capture, is_listed, patterns};
use crate::{Marks, prose};
use orrery_images::base_name;

/// How many files and paths of one section are matched with each other.
const MATCHED_MAX: usize = 32;
/// The most blocks from a file to a command that gives it an unlike name.
const DISTANCE_MAX: usize = 12;
/// How file names abbreviate kinds.
const SHORT_KINDS: &str = "service:svc deployment:deploy deployment:dep namespace:ns configmap:cm \
    configmap:config persistentvolume:pv persistentvolumeclaim:pvc persistentvolumeclaim:claim \
    replicaset:rs replicationcontroller:rc daemonset:ds statefulset:sts serviceaccount:sa \
    storageclass:sc ingress:ing horizontalpodautoscaler:hpa networkpolicy:netpol";

patterns! {
    OBJECT_KIND = r#"(?m)(?:^kind|"kind") ?: *["']?(\w+)"#;
    OBJECT_NAME = r#"(?s)metadata.*?[\s{"]name"? ?: *["']?([\w.-]+)"#;
}

/// The kind and name of an object, in lower case.
#[derive(PartialEq)]
pub(crate) struct Object {
    kind: String,
    name: String,
}

/// A block that is a file.
pub(crate) struct File {
    /// Empty until the file is named.
    pub(crate) name: String,
    pub(crate) text: String,
    /// The objects of a manifest. They are found without parsing, as it may be wrong on purpose.
    pub(crate) objects: Vec<Object>,
    /// Whether the page shows it right below the command that reads it.
    pub(crate) follows_command: bool,
}

impl File {
    pub(crate) fn new(text: String) -> Self {
        let object = |document: &str| {
            let kind = capture(&OBJECT_KIND, document)?.to_ascii_lowercase();
            let name = capture(&OBJECT_NAME, document).unwrap_or("unnamed").to_ascii_lowercase();
            Some(Object { kind, name })
        };
        let objects = match is_manifest(&text) && !text.contains("\nEOF") {
            true => text.split("\n---").filter_map(object).collect(),
            false => Vec::new(),
        };
        Self { name: String::new(), text, objects, follows_command: false }
    }

    /// Rates how well a path describes the file. Zero means that they have nothing in common.
    fn likeness(&self, path: &str) -> usize {
        let path = base_name(path).to_ascii_lowercase();
        let rate = |Object { kind, name }: &Object| {
            let mut words = path.split(|c: char| !c.is_ascii_alphabetic());
            let has_kind =
                words.any(|word| word == kind || is_listed(SHORT_KINDS, &format!("{kind}:{word}")));
            let parts = path.split(['-', '_', '.']);
            let shared = parts.filter(|part| name.split('-').any(|own| own == *part));
            2 * usize::from(has_kind) + shared.count()
        };
        self.objects.iter().map(rate).max().unwrap_or(0)
    }

    pub(crate) fn has_object(&self, name: &str) -> bool {
        self.objects.iter().any(|object| object.name == name)
    }

    fn kind(&self) -> &str {
        self.objects.first().map_or("", |object| &object.kind)
    }
}

/// Names every file of the page.
pub(crate) fn name_files(page: &mut Page) {
    let len = page.parts.len();
    for at in 0..len {
        if let Some(name) = given_name(page, at) {
            set_name(page, at, name);
        }
    }
    let mut start = 0;
    while start < len {
        // A section has some files, and then the commands that read files.
        let reader = (start..len).find(|at| page.uses(*at..at + 1).next().is_some()).unwrap_or(len);
        let end = (reader..len).find(|at| page.file(*at).is_some()).unwrap_or(len);
        if let Some(name) = name_from_above(page, start, reader..end)
            && let Part::File(file) = &mut page.parts[start]
        {
            file.name = name;
            file.follows_command = true;
        }
        name_by_commands(page, start..reader, reader..end);
        for at in start..reader {
            if let Some(name) = remaining_name(page, at) {
                set_name(page, at, name);
            }
        }
        move_to_directory(page, start..reader, reader..end);
        start = end;
    }
}

fn set_name(page: &mut Page, at: usize, name: String) {
    if let Part::File(file) = &mut page.parts[at] {
        file.name = name;
    }
}

/// Returns the name that the block `at`, or what precedes it, gives to its file.
fn given_name(page: &Page, at: usize) -> Option<String> {
    let file = page.file(at)?;
    let block = &page.blocks[at];
    if let Some(name) = Marks::parse(&block.marks).file {
        return Some(plain_path(&name).to_owned());
    }
    let later = || page.uses(at..page.parts.len());
    let is_named = |used: &FileUse, name: &str| base_name(&used.path) == base_name(name);
    let opened = || {
        let steps = page.steps(at.saturating_sub(1)..at).rev();
        let unshown = steps.filter(|step| step.shown.trim().is_empty());
        // After another paragraph or a heading, a block is no longer what `cat` has printed.
        let unshown = unshown.filter(|step| {
            let is_named = opened_file(&step.command.text)
                .is_some_and(|it| block.lead.contains(base_name(it)));
            !only_prints(&step.command.text) || is_named || prose::may_be_output(block)
        });
        let mut names = unshown.filter_map(|step| opened_file(&step.command.text));
        let before = at.checked_sub(2).and_then(|at| page.file(at));
        let is_mentioned = |name: &str| lead_names(page, at).all(|other| name.ends_with(other));
        names.find(|name| {
            let is_taken = before.is_some_and(|before| before.name == *name);
            is_manifest_name(name) && is_mentioned(name) && !is_taken
        })
    };
    let in_lead = || {
        let names: Vec<&str> = lead_names(page, at).collect();
        later().find_map(|used| names.iter().copied().find(|name| is_named(used, name)))
    };
    let conventional = || {
        let in_lead = lead_names(page, at).find(|name| name.contains("kustomization"));
        let is_kustomization = file.kind() == "kustomization" || GENERATOR.is_match(&file.text);
        is_kustomization.then(|| in_lead.unwrap_or("kustomization.yaml"))
    };
    // The name of a kubeconfig seldom has an ending.
    let without_ending = || {
        let mut commands = page.steps(at..page.parts.len()).map(|step| &step.command.text);
        let lead = block.lead.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
        let name = lead.rev().find(|word| word.contains('-'))?;
        (KUBECONFIG.is_match(&file.text) && commands.any(|it| it.contains(name))).then_some(name)
    };
    let stated = stated_name(block, &file.text);
    let name = stated.or_else(opened).or_else(conventional).or_else(in_lead);
    let name = plain_path(name.or_else(without_ending)?);
    // The command that reads the file knows its directory best.
    let is_same = |used: &&FileUse| {
        used.path == name
            || used.path.ends_with(&format!("/{name}"))
            || name.ends_with(&format!("/{}", used.path))
    };
    let used = later().filter(|used| !used.is_url() && !used.path.contains('$')).find(is_same);
    Some(used.map_or(name, |used| &used.path).to_owned())
}

fn lead_names<'a>(page: &'a Page, at: usize) -> impl Iterator<Item = &'a str> {
    file_names(&page.blocks[at].lead).filter(|name| is_manifest_name(name)).map(plain_path)
}

fn is_manifest_name(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, extension)| is_listed("yaml yml json", extension))
}

/// Returns the path that the block right above the file `at` applies, if nothing else supplies it
/// and it fits better than those of the later `readers`.
fn name_from_above(page: &Page, at: usize, readers: Range<usize>) -> Option<String> {
    let file = page.file(at).filter(|file| file.name.is_empty())?;
    let above =
        || page.uses(at.saturating_sub(1)..at).filter(|used| used.applies && !used.is_url());
    let named = above().find(|used| lead_names(page, at).any(|name| name == used.path));
    if named.is_none() && !page.blocks[at].lead.is_empty() || page.is_output(at) {
        return None;
    }
    let likest = above().max_by_key(|used| file.likeness(&used.path));
    let path = named.or(likest)?.path.as_str();
    let later = page.uses(readers).map(|used| file.likeness(&used.path)).max().unwrap_or(0);
    let is_free = is_manifest_name(path)
        && !path.contains(['*', '$'])
        && !is_typed(page, 0..at, path)
        && page.files(0..at).all(|earlier| earlier.name != path);
    (is_free && (named.is_some() || file.likeness(path) > later)).then(|| path.to_owned())
}

/// Returns whether one of `commands` writes a file or shows its text.
fn is_typed(page: &Page, commands: Range<usize>, path: &str) -> bool {
    page.steps(commands).any(|step| {
        let is_opened = opened_file(&step.command.text) == Some(path);
        (is_opened && is_manifest(&step.shown)) || writes(&step.command.text, path)
    })
}

/// Matches the unnamed files of a section with the paths that its commands read.
fn name_by_commands(page: &mut Page, files: Range<usize>, readers: Range<usize>) {
    let is_unnamed = |at: &usize| page.file(*at).is_some_and(|file| file.name.is_empty());
    let unnamed = files.clone().filter(is_unnamed).filter(|at| !page.is_output(*at));
    // A file without objects has a button only because its lead names it.
    let unnamed =
        unnamed.filter(|at| page.file(*at).is_some_and(|it| it.text.contains("apiVersion")));
    let mut unnamed: Vec<usize> = unnamed.collect();
    unnamed.drain(..unnamed.len().saturating_sub(MATCHED_MAX));
    let Some(&last) = unnamed.last() else { return };
    let mut paths = free_paths(page, files, last..readers.end);
    loop {
        let mut best = None;
        let mut best_rating = 0;
        // Of files that fit equally, those nearest to the commands take the paths, in order.
        let (far, near) = unnamed.split_at(unnamed.len().saturating_sub(paths.len()));
        for &at in near.iter().chain(far.iter().rev()) {
            for (index, path) in paths.iter().enumerate() {
                let rating = rating(page, at, readers.start, path);
                if rating > best_rating {
                    best = Some((at, index));
                    best_rating = rating;
                }
            }
        }
        let Some((at, index)) = best else { return };
        let path = paths.remove(index);
        let name = if path.contains("://") { base_name(&path) } else { &path };
        set_name(page, at, name.to_owned());
        unnamed.retain(|other| *other != at);
    }
}

/// Returns the files that `commands` read, and that neither they nor one of `files` supply.
fn free_paths(page: &Page, files: Range<usize>, commands: Range<usize>) -> Vec<String> {
    let mut paths = Vec::new();
    for used in page.uses(commands.clone()).take(MATCHED_MAX) {
        let read: Vec<&str> = match used.is_kustomization {
            true => page.kustomizations().flat_map(|text| file_names(text)).collect(),
            false => vec![&used.path],
        };
        for path in read.into_iter().filter(|path| is_manifest_name(path)) {
            let is_typed = is_typed(page, commands.clone(), path);
            let mut names = page.files(files.clone()).map(|file| &file.name).chain(&paths);
            let is_taken = names.any(|name| name == path || name.ends_with(&format!("/{path}")));
            if !is_typed && !is_taken && !path.contains(['*', '$']) && paths.len() < MATCHED_MAX {
                paths.push(path.to_owned());
            }
        }
    }
    paths
}

/// Rates `path` as the name of the file `at`, where 0 rules it out. The first command that reads a
/// file is in the block `reader`.
fn rating(page: &Page, at: usize, reader: usize, path: &str) -> usize {
    let Some(file) = page.file(at) else { return 0 };
    let likeness = file.likeness(path);
    let between = page.parts[at..reader].iter().filter(|part| matches!(part, Part::Shell(..)));
    let between = between.count();
    let near = reader..page.parts.len().min(reader + DISTANCE_MAX);
    let is_near = || page.uses(near).any(|used| used.path == path || used.is_kustomization);
    let fits = match page.files(0..at).rfind(|earlier| earlier.name == path) {
        Some(earlier) if earlier.objects == file.objects => return likeness + 4,
        Some(earlier) => between == 0 && (earlier.kind() == file.kind() || reader == at + 1),
        // The manual of Kubernetes shows each example above the command that downloads it.
        None if path.contains("k8s.io/examples/") => between == 0,
        None if path.contains("://") => between == 0 && likeness > 2,
        None => likeness > 0 || between <= 1 && is_near(),
    };
    if fits { likeness + 1 } else { 0 }
}

/// Returns a name for the file `at`, if no command has named it.
fn remaining_name(page: &Page, at: usize) -> Option<String> {
    let file = page.file(at).filter(|file| file.name.is_empty())?;
    let is_free = |name: &str| page.files(0..page.parts.len()).all(|other| other.name != name);
    if let Some(name) = lead_names(page, at).find(|name| is_free(name)) {
        return Some(name.to_owned());
    }
    if file.objects.is_empty()
        && let Some(name) = file_names(&page.blocks[at].lead).last()
    {
        return Some(plain_path(name).to_owned());
    }
    let version = page.files(0..at).rfind(|earlier| earlier.objects == file.objects);
    if let Some(version) = version.filter(|_| !page.is_output(at)) {
        return Some(version.name.clone());
    }
    let object = file.objects.first().map_or("unnamed", |object| &object.name);
    let name = format!("{object}-{}.yaml", file.kind()).replace("-.", ".");
    Some(if is_free(&name) { name } else { format!("{}-{name}", at + 1) })
}

/// Puts the files of a section into the directory that its commands read, if they would not be read
/// otherwise and the page puts nothing else there.
fn move_to_directory(page: &mut Page, files: Range<usize>, readers: Range<usize>) {
    let first = page.uses(readers).next().filter(|used| used.is_directory() && used.path != ".");
    let Some(directory) = first.map(|used| format!("{}/", used.path)) else { return };
    let name = base_name(directory.trim_end_matches('/'));
    let makes_it = |text: &str| text.contains("mkdir") && text.contains(name);
    let is_made = page.steps(0..page.parts.len()).any(|step| makes_it(&step.command.text));
    // A guessed file would hide the repository's own folder of that name.
    let is_authors = page.has_folders && !is_made;
    if is_authors || page.files(0..files.end).any(|file| file.name.starts_with(&directory)) {
        return;
    }
    for at in files {
        let Some(name) = page.file(at).map(|file| file.name.clone()) else { continue };
        let is_fixed = Marks::parse(&page.blocks[at].marks).file.is_some()
            || page.steps(at..page.parts.len()).any(|step| step.command.text.contains(&name));
        let is_manifest = page.file(at).is_some_and(|file| !file.objects.is_empty())
            || name.starts_with("kustomization.");
        if is_manifest && !name.contains('/') && !is_fixed && !page.is_output(at) {
            set_name(page, at, format!("{directory}{name}"));
        }
    }
}
