//! The paths and shells of Unix and Windows. The functions work on text, so that the tests of both
//! run on any system.

use std::ffi::OsString;
use std::path::PathBuf;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Platform {
    Unix,
    Windows,
}

impl Platform {
    pub(crate) const HOST: Self = if cfg!(windows) { Self::Windows } else { Self::Unix };

    /// Returns a path with forward slashes, without `.`, and with `..` resolved where it can be.
    pub(crate) fn normalize(self, path: &str) -> String {
        let path = match self {
            Self::Unix => path.to_owned(),
            Self::Windows => {
                path.replace(r"\\?\UNC\", "//").replace(r"\\?\", "").replace('\\', "/")
            }
        };
        let root_length = match (self, path.as_bytes()) {
            (Self::Windows, [_, b':', b'/', ..]) => 3,
            (Self::Windows, [_, b':', ..] | [b'/', b'/', ..]) => 2,
            (_, [b'/', ..]) => 1,
            _ => 0,
        };
        let (root, rest) = path.split_at(root_length);
        let mut names = Vec::new();
        for name in rest.split('/') {
            match name {
                "" | "." => {}
                ".." if names.last().is_some_and(|it| *it != "..") => _ = names.pop(),
                _ => names.push(name),
            }
        }
        format!("{root}{}", names.join("/"))
    }

    /// Turns an absolute path into a relative Unix path. A drive becomes its first directory.
    pub(crate) fn without_root(self, path: &str) -> String {
        let path = self.normalize(path);
        let path = path.trim_start_matches('/');
        if self == Self::Windows { path.replacen(':', "", 1) } else { path.to_owned() }
    }

    /// Returns the path of a URI that refers to a file. There, a drive follows a slash.
    pub(crate) fn uri_path(self, path: &str) -> String {
        if self == Self::Unix {
            return path.to_owned();
        }
        let path = self.normalize(path);
        if path.get(1..3) == Some(":/") { format!("/{path}") } else { path }
    }

    /// Returns the command that sets `KUBECONFIG`, for each of the platform's shells.
    pub(crate) fn set_kubeconfig(self, path: &str) -> Vec<String> {
        match self {
            Self::Unix => vec![format!("export KUBECONFIG={}", shell_word(path))],
            Self::Windows => vec![
                format!("$env:KUBECONFIG = '{}'  # PowerShell", path.replace('\'', "''")),
                format!("set \"KUBECONFIG={path}\"  & rem Command Prompt"),
            ],
        }
    }
}

/// Returns a text as one word of a Unix shell.
pub(crate) fn shell_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_alphanumeric() || "/._-+@%,:=".contains(c));
    if is_plain { text.to_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Returns the user's cache directory, if the environment names it or a home directory.
pub(crate) fn cache_dir(variable: impl Fn(&'static str) -> Option<OsString>) -> Option<PathBuf> {
    let path = |name| variable(name).map(PathBuf::from);
    let home = path("HOME").or_else(|| path("USERPROFILE"));
    path("XDG_CACHE_HOME").or_else(|| Some(home?.join(".cache")))
}

#[cfg(test)]
mod tests {
    use super::Platform::{Unix, Windows};
    use super::*;

    #[test]
    fn a_normalized_path_keeps_its_root() {
        for (platform, path, normalized) in [
            (Unix, "./a//b/../c/", "a/c"),
            (Unix, "../../a", "../../a"),
            (Unix, "//a/./b", "/a/b"),
            (Unix, r"D:\a", r"D:\a"),
            (Windows, r"D:\repo\prod\..\base/a.yaml", "D:/repo/base/a.yaml"),
            (Windows, r"D:prod\..\base", "D:base"),
            (Windows, r".\차트\a", "차트/a"),
            (Windows, r"\repo", "/repo"),
            (Windows, r"\\host\share\a", "//host/share/a"),
            (Windows, r"\\?\UNC\host\share\a", "//host/share/a"),
            (Windows, r"\\?\D:\a", "D:/a"),
        ] {
            assert_eq!(platform.normalize(path), normalized);
        }
    }

    #[test]
    fn simulated_paths_and_uris_keep_the_drive() {
        assert_eq!(Windows.without_root(r"D:\repo\chart"), "D/repo/chart");
        assert_eq!(Unix.without_root("/a:b/chart"), "a:b/chart");
        assert_eq!(Windows.uri_path(r"C:\a.yaml"), "/C:/a.yaml");
        assert_eq!(Windows.uri_path(r".\app\a.yaml"), "app/a.yaml");
        assert_eq!(Unix.uri_path("C:/a.yaml"), "C:/a.yaml");
    }

    #[test]
    fn each_shell_gets_its_own_syntax() {
        assert_eq!(Unix.set_kubeconfig("/a/.b"), ["export KUBECONFIG=/a/.b"]);
        assert_eq!(Unix.set_kubeconfig("/Jo's $x"), [r"export KUBECONFIG='/Jo'\''s $x'"]);
        let lines = Windows.set_kubeconfig(r"C:\Jo's x");
        assert!(lines[0].starts_with(r"$env:KUBECONFIG = 'C:\Jo''s x' "));
        assert!(lines[1].starts_with(r#"set "KUBECONFIG=C:\Jo's x" "#));
    }

    #[test]
    fn the_cache_is_in_the_home_directory_on_windows_too() {
        let with = |set: &[&str]| cache_dir(|name| set.contains(&name).then(|| name.into()));
        assert_eq!(with(&["HOME", "XDG_CACHE_HOME"]), Some("XDG_CACHE_HOME".into()));
        assert_eq!(with(&["HOME", "USERPROFILE"]), Some("HOME/.cache".into()));
        assert_eq!(with(&["USERPROFILE"]), Some("USERPROFILE/.cache".into()));
        assert_eq!(with(&[]), None);
    }
}
