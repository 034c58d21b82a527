//! The bundle format, in which the page downloads `examples/` with one request.
//!
//! Each file is a line with its path, its text, and an ASCII record separator on a line of its own.
//! Invariant: line ends are LF, however the files were checked out.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

/// The terminator of each file. YAML does not allow this character.
const SEPARATOR: &str = "\u{1e}\n";

/// Packs files, given as path and text, into a bundle.
pub fn pack<'a>(files: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let entry = |(path, text): (&str, &str)| {
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        format!("{path}\n{text}{SEPARATOR}")
    };
    files.into_iter().map(entry).collect()
}

/// Returns the path and text of each file in a bundle.
pub fn unpack(bundle: &str) -> impl Iterator<Item = (&str, &str)> {
    bundle.split(SEPARATOR).filter_map(|entry| entry.split_once('\n'))
}

/// Packs every file below `directory`, in the order of their paths. Skips hidden files.
///
/// # Errors
///
/// Fails, naming the file, if one cannot be read as UTF-8 text.
pub fn pack_directory(directory: &Path) -> io::Result<String> {
    let mut files = BTreeMap::new();
    read_into(&mut files, directory, "")?;
    Ok(pack(files.iter().map(|(path, text)| (path.as_str(), text.as_str()))))
}

fn read_into(files: &mut BTreeMap<String, String>, from: &Path, prefix: &str) -> io::Result<()> {
    let located = |path: &Path, error: io::Error| {
        io::Error::new(error.kind(), format!("{}: {error}", path.display()))
    };
    for entry in fs::read_dir(from).map_err(|error| located(from, error))? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with('.') {
            continue;
        }
        if path.is_dir() {
            read_into(files, &path, &format!("{prefix}{name}/"))?;
        } else {
            let text = fs::read_to_string(&path).map_err(|error| located(&path, error))?;
            files.insert(format!("{prefix}{name}"), text);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_come_back_unchanged() {
        let files = [("a.yaml", "a: 1\n---\nb: 한\n"), ("empty", ""), ("lessons/b c.md", "no end")];
        assert_eq!(unpack(&pack(files)).collect::<Vec<_>>(), files);
        assert_eq!(unpack("").count(), 0);
    }

    #[test]
    fn files_saved_on_windows_are_normalised() {
        let bundle = pack([("a.md", "\u{feff}# Title\r\ntext\r\n")]);
        assert_eq!(unpack(&bundle).collect::<Vec<_>>(), [("a.md", "# Title\ntext\n")]);
    }

    #[test]
    fn a_missing_directory_is_named_in_the_error() {
        let error = pack_directory(Path::new("no/such/directory")).unwrap_err();
        assert!(error.to_string().starts_with("no/such/directory: "), "{error}");
    }
}
