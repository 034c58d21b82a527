//! Puts an edited text into the encoding of its file, and replaces that file in one step.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use orrery::manifest::BYTES_MAX;
use orrery_finding_texts::stress::fix as texts;
use orrery_lang::Texts;
use orrery_repository::files;
use orrery_stress::{Source, patch};

const BOM: &str = "\u{feff}";
/// The unchanged lines around each change of a patch.
const CONTEXT: usize = 3;

/// A file as it was tested.
pub(super) struct Original {
    /// Its path without symbolic links, which therefore stay.
    pub path: PathBuf,
    pub is_read_only: bool,
    bytes: Vec<u8>,
    text: String,
}

impl Original {
    /// Reads the file of a source, which must be all of that file.
    pub(super) fn of(source: &Source) -> Result<Self, Texts> {
        let path = files::identity(Path::new(&source.name));
        let meta = fs::metadata(&path).ok().filter(|it| it.is_file()).ok_or(texts::NOT_A_FILE)?;
        let bytes = files::bytes(&path).map_err(|_| texts::FILE_CHANGED)?;
        let text = orrery::scenario::decode(&bytes, &|_| None).unwrap_or_default();
        if text != source.text {
            return Err(if text.len() > BYTES_MAX {
                texts::TOO_LARGE
            } else {
                texts::FILE_CHANGED
            });
        }
        Ok(Self { path, is_read_only: meta.permissions().readonly(), bytes, text })
    }

    pub(super) fn update(&self, text: &str) -> Result<Update, String> {
        let new = match self.bytes[..] {
            [0xff, 0xfe, ..] => self.in_utf16(text, u16::to_le_bytes),
            [0xfe, 0xff, ..] => self.in_utf16(text, u16::to_be_bytes),
            _ => self.with_changed_lines(text),
        };
        let reason = "the edit would garble characters of an unknown encoding; save it as UTF-8";
        let new = new.ok_or_else(|| format!("{}: {reason}. {UNCHANGED}", self.path.display()))?;
        Ok(Update { path: self.path.clone(), old: self.bytes.clone(), new })
    }

    fn in_utf16(&self, text: &str, unit: fn(u16) -> [u8; 2]) -> Option<Vec<u8>> {
        let encode = |text: &str| -> Vec<u8> {
            BOM.encode_utf16().chain(text.encode_utf16()).flat_map(unit).collect()
        };
        (encode(&self.text) == self.bytes).then(|| encode(text))
    }

    /// Copies the bytes of every unchanged line, which keeps comments in a legacy encoding.
    fn with_changed_lines(&self, text: &str) -> Option<Vec<u8>> {
        let body = self.bytes.strip_prefix(BOM.as_bytes()).unwrap_or(&self.bytes);
        let is_lossy = body != self.text.as_bytes();
        let raw: Vec<&[u8]> = body.split_inclusive(|it| *it == b'\n').collect();
        let old: Vec<&str> = self.text.split_inclusive('\n').collect();
        let new: Vec<&str> = text.split_inclusive('\n').collect();
        let mut bytes = self.bytes[..self.bytes.len() - body.len()].to_vec();
        for block in orrery_diff::blocks(&old, &new) {
            let lines = new[block.new].concat();
            match block.same {
                true => bytes.extend(raw[block.old].concat()),
                false if is_lossy && lines.contains(char::REPLACEMENT_CHARACTER) => return None,
                false => bytes.extend(lines.bytes()),
            }
        }
        Some(bytes)
    }
}

const UNCHANGED: &str = "No file was changed.";

pub(super) struct Update {
    pub path: PathBuf,
    old: Vec<u8>,
    new: Vec<u8>,
}

impl Update {
    /// Returns the patch to apply in `root`. Git compares bytes, so it has the file's encoding.
    pub(super) fn patch(&self, root: &Path) -> Vec<u8> {
        let as_latin1 = |bytes: &[u8]| bytes.iter().copied().map(char::from).collect::<String>();
        let header =
            patch::header(&files::name(self.path.strip_prefix(root).unwrap_or(&self.path)));
        let hunks = patch::hunks(&as_latin1(&self.old), &as_latin1(&self.new), CONTEXT);
        header.bytes().chain(hunks.chars().map(|it| it as u8)).collect()
    }

    /// Writes the new bytes beside the file, with its owner and its permissions.
    fn stage(&self, number: usize) -> io::Result<Staged> {
        if files::bytes(&self.path).map_err(io::Error::other)? != self.old {
            return Err(io::Error::other("it changed during the test"));
        }
        let meta = fs::metadata(&self.path)?;
        let path = self.path.with_file_name(format!(".orrery-{}-{number}", std::process::id()));
        let mut options = File::options();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let mut file = options.write(true).create_new(true).open(&path)?;
        let staged = Staged(path);
        #[cfg(unix)]
        {
            use std::os::unix::fs::{MetadataExt, fchown};
            // Only root may give a file away, but a member may keep its group.
            _ = fchown(&file, None, Some(meta.gid()));
            _ = fchown(&file, Some(meta.uid()), None);
        }
        file.write_all(&self.new)?;
        file.set_permissions(meta.permissions())?;
        file.sync_all()?;
        Ok(staged)
    }
}

/// A temporary file, which is removed unless it has been renamed.
struct Staged(PathBuf);

impl Drop for Staged {
    fn drop(&mut self) {
        _ = fs::remove_file(&self.0);
    }
}

/// Replaces the files. They were tested together, so none is replaced until all are written.
pub(super) fn replace_all(updates: &[Update]) -> Result<(), String> {
    let failure = |update: &Update, error: io::Error, done: &[Update]| {
        let names: Vec<String> = done.iter().map(|it| it.path.display().to_string()).collect();
        let state = match names.is_empty() {
            true => UNCHANGED.to_owned(),
            false => format!("Only these files were changed: {}", names.join(", ")),
        };
        format!("cannot replace {}: {error}. {state}", update.path.display())
    };
    let mut staged = Vec::new();
    for (at, update) in updates.iter().enumerate() {
        staged.push(update.stage(at).map_err(|error| failure(update, error, &[]))?);
    }
    for (at, update) in updates.iter().enumerate() {
        let renamed = fs::rename(&staged[at].0, &update.path);
        renamed.map_err(|error| failure(update, error, &updates[..at]))?;
    }
    Ok(())
}
