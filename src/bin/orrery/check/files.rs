//! Reads the paths of `orrery check`: files, folders, standard input, kustomizations and charts.

use std::fs::{self, File};
use std::io::{Read, stdin};
use std::path::{Path, PathBuf};

use super::flags::Flags;
use crate::platform::Platform;
use orrery::api::Value;
use orrery::manifest::{self, BYTES_MAX};
use orrery::scenario::decode;
use orrery::sim::SharedSort;
use orrery::stress::{Source, render_chart, render_kustomization};
use orrery_scenario::user_file;

const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const CHART: &str = "Chart.yaml";
/// The most files and folders that are looked at, which also ends a loop of symbolic links.
const ENTRIES_MAX: usize = 10_000;
/// The most bytes of all files together.
const TOTAL_BYTES_MAX: usize = 10 * BYTES_MAX;

pub(super) fn read(flags: &Flags, sets: &[String]) -> Result<Vec<Source>, String> {
    let mut reader =
        Reader { flags, sets, sources: Vec::new(), entries: 0, bytes: 0, has_chart: false };
    for path in &flags.paths {
        reader.add(path, true)?;
    }
    for path in &flags.profile {
        let name = path.display().to_string();
        let text = text(&name, &reader.file(path)?)?;
        let Some(parts) = user_file::split(&text) else {
            return Err(format!("{name}: --profile needs a file with kind: ImageProfile"));
        };
        reader.sources.push(Source::new(name, parts.profile));
    }
    if !reader.has_chart && flags.values.len() + sets.len() > 0 {
        return Err("-f and --set give values to a Helm chart, and no path is one".to_owned());
    }
    Ok(reader.sources)
}

struct Reader<'a> {
    flags: &'a Flags,
    /// Helm's `--set` flags, each as one word.
    sets: &'a [String],
    sources: Vec<Source>,
    entries: usize,
    bytes: usize,
    has_chart: bool,
}

impl Reader<'_> {
    /// Adds a path. A file that was not named is taken only if it looks like a manifest.
    fn add(&mut self, path: &Path, is_named: bool) -> Result<(), String> {
        let is_called = |name: &str| path.file_name().is_some_and(|it| it == name);
        let is_index = KUSTOMIZATIONS.into_iter().chain([CHART]).any(is_called) && path.is_file();
        let folder = path.parent().filter(|_| is_index).unwrap_or(path);
        let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
        let is_manifest = crate::is_manifest(path);
        if path == Path::new("-") {
            let text = text("stdin", &self.bytes("stdin", stdin())?)?;
            self.sources.push(Source::new("stdin", text));
        } else if folder.join(CHART).is_file() {
            self.add_chart(folder)?;
        } else if kustomization_in(folder).is_some() {
            self.add_kustomization(folder)?;
        } else if path.is_dir() {
            let is_hidden =
                |it: &Path| it.file_name().unwrap_or_default().to_string_lossy().starts_with('.');
            let entries = self.list(path)?;
            entries.iter().filter(|it| !is_hidden(it)).try_for_each(|it| self.add(it, false))?;
        } else if is_named || is_manifest {
            let text = text(&path.display().to_string(), &self.file(path)?)?;
            let is_wanted = is_named || text.contains("apiVersion");
            self.sources.extend(is_wanted.then(|| Source::new(path.display().to_string(), text)));
        }
        Ok(())
    }

    /// Returns the entries of a folder, sorted and without Git's own.
    fn list(&mut self, folder: &Path) -> Result<Vec<PathBuf>, String> {
        let with_path = |error: std::io::Error| format!("{}: {error}", folder.display());
        let mut paths = Vec::new();
        for entry in fs::read_dir(folder).map_err(with_path)? {
            let entry = entry.map_err(with_path)?;
            self.entries += 1;
            if self.entries > ENTRIES_MAX {
                return Err(format!(
                    "{}: the input has more than {ENTRIES_MAX} files",
                    folder.display()
                ));
            }
            paths.extend((entry.file_name() != ".git").then(|| entry.path()));
        }
        paths.shared_sort();
        Ok(paths)
    }

    fn bytes(&mut self, name: &str, from: impl Read) -> Result<Vec<u8>, String> {
        let mut bytes = Vec::new();
        from.take(BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)
            .map_err(|it| format!("{name}: {it}"))?;
        self.bytes += bytes.len();
        match (bytes.len() > BYTES_MAX, self.bytes > TOTAL_BYTES_MAX) {
            (true, _) => Err(format!("{name}: a file may have at most {} MiB", BYTES_MAX >> 20)),
            (_, true) => {
                Err(format!("{name}: all files may have at most {} MiB", TOTAL_BYTES_MAX >> 20))
            }
            _ => Ok(bytes),
        }
    }

    fn file(&mut self, path: &Path) -> Result<Vec<u8>, String> {
        let name = path.display().to_string();
        self.bytes(&name, File::open(path).map_err(|error| format!("{name}: {error}"))?)
    }

    /// Reads a file for Helm or kustomize, which decode it themselves.
    fn raw(&mut self, path: &Path) -> Result<String, String> {
        self.file(path).map(|bytes| orrery_api::bytes::to_text(&bytes))
    }

    fn add_chart(&mut self, folder: &Path) -> Result<(), String> {
        self.has_chart = true;
        let (root, mut files, mut left) = (simulated(folder), Vec::new(), self.list(folder)?);
        while let Some(path) = left.pop() {
            if path.is_dir() {
                left.extend(self.list(&path)?);
            } else {
                files.push(Source::new(simulated(&path), self.raw(&path)?));
            }
        }
        let mut flags = vec![format!("--namespace={}", self.flags.namespace)];
        for path in &self.flags.values {
            flags.push(format!("--values={}", simulated(path)));
            files.push(Source::new(simulated(path), self.raw(path)?));
        }
        let flags: Vec<&str> = flags.iter().chain(self.sets).map(String::as_str).collect();
        let chart = manifest::read(&self.raw(&folder.join(CHART))?).0;
        let release = chart.first().map_or("", |it| it.value.at("name").text()).to_lowercase();
        let rendered =
            render_chart(&files, &release.replace('_', "-"), &root, &flags).map_err(|error| {
                let hint = if error.to_string().contains("not simulated") { USE_HELM } else { "" };
                format!(
                    "{}\n{hint}",
                    error.to_string().replace(&root, &folder.display().to_string())
                )
            })?;
        self.sources.extend(rendered.into_iter().map(|it| renamed(it, folder)));
        Ok(())
    }

    /// Renders a kustomization with the files that it and its bases name.
    fn add_kustomization(&mut self, folder: &Path) -> Result<(), String> {
        let (mut files, mut left): (Vec<Source>, _) = (Vec::new(), vec![folder.to_owned()]);
        while let Some(path) = left.pop() {
            let index = kustomization_in(&path);
            let file = index.clone().unwrap_or(path.clone());
            if !file.is_file() || files.iter().any(|it| it.name == simulated(&file)) {
                continue;
            }
            let text = self.raw(&file)?;
            for document in index.iter().flat_map(|_| manifest::read(&text).0) {
                // A generator names a file as `KEY=PATH`.
                let names =
                    strings(&document.value).into_iter().filter_map(|it| it.rsplit('=').next());
                left.extend(names.filter(|it| Path::new(it).is_relative()).map(|it| path.join(it)));
            }
            files.push(Source::new(simulated(&file), text));
        }
        let root = simulated(folder);
        let rendered = render_kustomization(&files, &root)
            .map_err(|error| error.to_string().replace(&root, &folder.display().to_string()))?;
        self.sources.push(renamed(rendered, folder));
        Ok(())
    }
}

const USE_HELM: &str = "use: helm template CHART | orrery check -";

/// Decodes a manifest in any encoding that kubectl accepts.
fn text(name: &str, bytes: &[u8]) -> Result<String, String> {
    decode(bytes, &|_| None).ok_or_else(|| format!("{name}: not UTF-8 or UTF-16 text"))
}

fn kustomization_in(folder: &Path) -> Option<PathBuf> {
    KUSTOMIZATIONS.into_iter().map(|name| folder.join(name)).find(|it| it.is_file())
}

fn strings(value: &Value) -> Vec<&str> {
    let fields = value.as_map().into_iter().flat_map(|it| it.iter()).map(|(_, it)| it);
    value.as_str().into_iter().chain(fields.chain(value.items()).flat_map(strings)).collect()
}

/// Returns the path of a file in the simulated terminal: its absolute path, made relative.
fn simulated(path: &Path) -> String {
    let absolute = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    Platform::HOST.without_root(&absolute.to_string_lossy())
}

/// Names a rendered source and its origins as the user would, who has named `folder`.
fn renamed(mut source: Source, folder: &Path) -> Source {
    let root = simulated(folder);
    let shared = root.split('/').zip(source.name.split('/')).take_while(|(a, b)| a == b).count();
    let parts =
        root.split('/').skip(shared).map(|_| "..").chain(source.name.split('/').skip(shared));
    let path = folder.join(parts.collect::<PathBuf>());
    source.name = Platform::HOST.normalize(&path.to_string_lossy());
    source.origins = source.origins.into_iter().map(|it| renamed(it, folder)).collect();
    source
}
