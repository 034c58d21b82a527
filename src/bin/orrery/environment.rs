//! The environment variables of the user's shell, on Unix and on Windows.

use std::ffi::OsString;
use std::path::PathBuf;

use orrery_repository::platform::{Platform, shell_word};

/// Returns the command that sets `KUBECONFIG`, for each of a platform's shells.
pub(crate) fn set_kubeconfig(platform: Platform, path: &str) -> Vec<String> {
    match platform {
        Platform::Unix => vec![format!("export KUBECONFIG={}", shell_word(path))],
        Platform::Windows => vec![
            format!("$env:KUBECONFIG = '{}'  # PowerShell", path.replace('\'', "''")),
            format!("set \"KUBECONFIG={path}\"  & rem Command Prompt"),
        ],
    }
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
    fn each_shell_gets_its_own_syntax() {
        assert_eq!(set_kubeconfig(Unix, "/a/.b"), ["export KUBECONFIG=/a/.b"]);
        assert_eq!(set_kubeconfig(Unix, "/Jo's $x"), [r"export KUBECONFIG='/Jo'\''s $x'"]);
        let lines = set_kubeconfig(Windows, r"C:\Jo's x");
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
