//! The paths and shells of Unix and Windows. The functions work on text, so that the tests of both
//! run on any system.

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Platform {
    Unix,
    Windows,
}

impl Platform {
    pub const HOST: Self = if cfg!(windows) { Self::Windows } else { Self::Unix };

    /// Returns a path with forward slashes, without `.`, and with `..` resolved where it can be.
    pub fn normalize(self, path: &str) -> String {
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
    pub fn without_root(self, path: &str) -> String {
        let path = self.normalize(path);
        let path = path.trim_start_matches('/');
        if self == Self::Windows { path.replacen(':', "", 1) } else { path.to_owned() }
    }

    /// Returns the path of a URI that refers to a file. There, a drive follows a slash.
    pub fn uri_path(self, path: &str) -> String {
        if self == Self::Unix {
            return path.to_owned();
        }
        let path = self.normalize(path);
        if path.get(1..3) == Some(":/") { format!("/{path}") } else { path }
    }
}

/// Returns a text as one word of a Unix shell.
pub fn shell_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_alphanumeric() || "/._-+@%,:=".contains(c));
    if is_plain { text.to_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

#[cfg(test)]
mod tests {
    use super::Platform::{Unix, Windows};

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
}
