//! Collects the files of a lab from a host, which supplies each one that is wanted.

use std::collections::{BTreeMap, BTreeSet};

use orrery_i18n::{Message, in_both, lab as texts, shorten};
use orrery_images::base_name;
use orrery_userland::files::absolute_path;
use orrery_view::Bilingual;
use orrery_view::tutorial::{LISTING, TEXT_BYTES_MAX};

use super::index::{AssetRule, Index, PartFiles};
use super::platform::with_addresses;
use super::{Asset, Lab, Markup, Part, PartKind, Platform};

const STEPS_MAX: usize = 100;
const FILES_MAX: usize = 400;
const BYTES_MAX: usize = 8 << 20;
/// Maximum number of characters of the paths in a note.
const PATHS_MAX: usize = 300;

/// A lab whose files are being read.
pub struct Loader {
    folder: String,
    /// The answers of the host, by path.
    texts: BTreeMap<String, Option<String>>,
    wanted: BTreeSet<String>,
    /// The files that the lab names, and that the host could not supply.
    unread: BTreeSet<String>,
}

fn too_large() -> Message {
    texts::too_large(STEPS_MAX, FILES_MAX, BYTES_MAX >> 20)
}

/// Returns the expression for a pattern in which `*` stays within a folder, and `**` does not.
fn pattern_of(glob: &str) -> Option<regex_lite::Regex> {
    let escaped = regex_lite::escape(glob.trim_start_matches("./"));
    let source =
        escaped.replace(r"\*\*/", "(?:.+/)?").replace(r"\*\*", ".+").replace(r"\*", "[^/]*");
    regex_lite::Regex::new(&format!("^{source}$")).ok()
}

impl Loader {
    /// Begins with the lab in `folder`, which is a path from the top of its repository.
    pub fn new(folder: &str) -> Self {
        Self {
            folder: folder.trim_matches('/').to_owned(),
            texts: BTreeMap::new(),
            wanted: BTreeSet::new(),
            unread: BTreeSet::new(),
        }
    }

    /// Returns the paths that [`Self::load`] waits for. [`LISTING`] may be among them.
    pub fn wanted(&self) -> Vec<String> {
        self.wanted.iter().cloned().collect()
    }

    /// Takes the text of a wanted file, or learns that it cannot be read.
    pub fn supply(&mut self, path: &str, text: Option<String>) {
        let Some(path) = self.wanted.take(path) else { return };
        let text = text.filter(|it| path == LISTING || it.len() <= TEXT_BYTES_MAX);
        let text = text.map(|it| it.trim_start_matches('\u{feff}').replace('\r', ""));
        self.texts.insert(path, text);
    }

    /// Returns the lab, or `None` while files are wanted.
    pub fn load(&mut self) -> Result<Option<Lab>, Bilingual> {
        if !self.wanted.is_empty() {
            return Ok(None);
        }
        let lab = self.assemble().map_err(in_both)?;
        Ok(lab.filter(|_| self.wanted.is_empty()))
    }

    /// Builds the lab from the files that are there, and asks for the others.
    fn assemble(&mut self) -> Result<Option<Lab>, Message> {
        let Some(text) = self.read(&self.path_of("index.json")) else {
            return if self.wanted.is_empty() { Err(texts::NO_INDEX.into()) } else { Ok(None) };
        };
        let index = Index::parse(&text, &self.folder)?;
        let steps = index.parts.iter().filter(|it| it.kind == PartKind::Step).count();
        let files = self.texts.iter().filter(|(path, _)| *path != LISTING);
        let bytes: usize = files.filter_map(|(_, text)| text.as_ref()).map(String::len).sum();
        if steps > STEPS_MAX || index.assets.len() > FILES_MAX || bytes > BYTES_MAX {
            return Err(too_large());
        }
        let parts: Vec<Part> = index.parts.iter().map(|it| self.part(it, &index)).collect();
        let is_incomplete = index.parts.iter().any(|it| self.lacks_file_of(it));
        let assets = self.assets(&index.assets)?;
        if self.texts.len() + self.wanted.len() > FILES_MAX {
            return Err(too_large());
        }
        let platform = Platform::of(&index.backend, &parts);
        let mut notes = Vec::from_iter(platform.note.clone());
        if self.texts.get(LISTING) == Some(&None) {
            notes.push(in_both(texts::NO_LISTING));
        }
        if platform.worker.is_none() && assets.iter().any(|it| it.is_on_worker) {
            notes.push(in_both(texts::NO_WORKER));
        }
        if !self.unread.is_empty() {
            let names: Vec<&str> = self.unread.iter().map(|it| base_name(it)).collect();
            notes.push(in_both(texts::unread_files(&shorten(&names.join(", "), PATHS_MAX))));
        }
        Ok(Some(Lab { title: index.title, parts, notes, is_incomplete, platform, assets }))
    }

    fn path_of(&self, name: &str) -> String {
        format!("{}/{name}", self.folder).trim_start_matches('/').to_owned()
    }

    /// Returns a file's text if the host has supplied it, and else asks for it.
    fn read(&mut self, path: &str) -> Option<String> {
        match self.texts.get(path) {
            Some(Some(text)) => return Some(text.clone()),
            Some(None) if path == LISTING => {}
            Some(None) => _ = self.unread.insert(path.to_owned()),
            None => _ = self.wanted.insert(path.to_owned()),
        }
        None
    }

    fn join<'a>(&mut self, paths: impl IntoIterator<Item = &'a String>) -> String {
        let texts: Vec<String> = paths.into_iter().filter_map(|path| self.read(path)).collect();
        with_addresses(&texts.join("\n"))
    }

    fn lacks_file_of(&self, files: &PartFiles) -> bool {
        let scripts = files.background.iter().chain(&files.foreground).chain(&files.check);
        scripts.chain(&files.text).any(|path| self.unread.contains(path))
    }

    fn part(&mut self, files: &PartFiles, index: &Index) -> Part {
        let mut text = self.join(&files.text);
        if files.kind == PartKind::Intro && files.text.is_none() {
            text.clone_from(&index.description);
        }
        let answer = self.join(&files.answer);
        if !answer.trim().is_empty() {
            let is_script = files.answer.as_ref().is_some_and(|path| path.ends_with(".sh"));
            let answer = if is_script { format!("````bash\n{answer}\n````") } else { answer };
            text += &format!("\n\n<details>\n\n{answer}\n\n</details>\n");
        }
        Part {
            kind: files.kind,
            title: files.title.clone(),
            path: files.text.clone().unwrap_or_default(),
            markup: Markup::parse(&text),
            background: self.join(&files.background),
            foreground: self.join(&files.foreground),
            check: self.join(&files.check),
        }
    }

    fn assets(&mut self, rules: &[AssetRule]) -> Result<Vec<Asset>, Message> {
        let mut assets = Vec::new();
        let mut bytes = 0;
        for rule in rules {
            for (name, source) in self.files_of(rule) {
                let text = self.read(&source);
                bytes += text.as_ref().map_or(0, String::len);
                if assets.len() == FILES_MAX || bytes > BYTES_MAX {
                    return Err(too_large());
                }
                assets.extend(text.map(|text| Asset {
                    is_on_worker: rule.is_on_worker,
                    path: absolute_path(&rule.target, name.trim_start_matches('/')),
                    mode: rule.mode.clone(),
                    text,
                }));
            }
        }
        Ok(assets)
    }

    /// Returns the files of a rule: each one's name below `assets`, and its path in the repository.
    fn files_of(&mut self, rule: &AssetRule) -> Vec<(String, String)> {
        if !rule.name.contains('*') {
            return vec![(rule.name.clone(), rule.source.clone())];
        }
        let folder = self.path_of("assets/");
        let listing = self.read(LISTING).unwrap_or_default();
        let Some(pattern) = pattern_of(&rule.name) else { return Vec::new() };
        let names = listing.lines().filter_map(|path| path.strip_prefix(&folder));
        let names = names.filter(|name| pattern.is_match(name));
        names.map(|name| (name.to_owned(), format!("{folder}{name}"))).collect()
    }
}
