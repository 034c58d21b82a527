//! Reads a commit with the user's git.
//!
//! Invariant: the work tree and the index are only read.

use std::ffi::OsString;
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::files::{identity, name};

/// What git sets for a hook. They would point at the wrong place from another folder.
const HOOK_VARIABLES: [&str; 3] = ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"];

pub(super) struct Commit {
    /// The top of the work tree.
    pub root: PathBuf,
    pub id: String,
}

/// A file of a commit. Its path starts at the top of the work tree.
pub(super) struct Entry {
    pub path: PathBuf,
    pub is_link: bool,
    /// The commit, if it is a submodule.
    pub submodule: Option<String>,
}

impl Commit {
    /// Finds a commit in the repository that has `path`.
    pub(super) fn find(path: &Path, reference: &str) -> Result<Self, String> {
        let path = identity(path);
        let folder = path.ancestors().find(|it| it.is_dir()).unwrap_or(Path::new("."));
        run(git(folder).arg("--version"), "")?;
        let root = run(git(folder).args(["rev-parse", "--show-toplevel"]), "").map_err(|error| {
            format!(
                "--since needs a Git repository around {}; without one, use --from OLD\n{error}",
                name(folder)
            )
        })?;
        let root = identity(Path::new(root.trim_end_matches(['\r', '\n'])));
        let parse = |args: &[&str]| run(git(&root).arg("rev-parse").args(args), "");
        if !reference.starts_with(['-', '^'])
            && let Ok(id) = parse(&["--verify", "--quiet", &format!("{reference}^{{commit}}")])
        {
            return Ok(Self { root, id: id.trim().to_owned() });
        }
        Err(match parse(&["--is-shallow-repository"])?.trim() {
            "true" => format!(
                "--since: this shallow clone has no commit {reference:?}. Fetch it, as with `git \
                 fetch --unshallow`, or give actions/checkout `fetch-depth: 0`."
            ),
            _ => format!(
                "--since: git knows no commit {reference:?}. Name a branch, a tag or a commit, \
                 such as origin/main or HEAD~1."
            ),
        })
    }

    pub(super) fn entries(&self) -> Result<Vec<Entry>, String> {
        let list = run(git(&self.root).args(["ls-tree", "-r", "-z", &self.id]), "")?;
        let entry = |line: &str| {
            let (about, path) = line.split_once('\t')?;
            Some(Entry {
                path: path.into(),
                is_link: about.starts_with("120000"),
                submodule: about.strip_prefix("160000 commit ").map(str::to_owned),
            })
        };
        Ok(list.split('\0').filter_map(entry).collect())
    }

    /// Writes files below `target` as a checkout would, by way of an index of its own.
    pub(super) fn write(&self, paths: &[&Path], target: &Path, index: &Path) -> Result<(), String> {
        let apart = || {
            let mut command = git(&self.root);
            command.env("GIT_INDEX_FILE", index).env("GIT_LFS_SKIP_SMUDGE", "1");
            for setting in ["splitIndex", "sparseCheckout", "fsmonitor"] {
                command.args(["-c", &format!("core.{setting}=false")]);
            }
            command.args(["-c", "core.hooksPath=/dev/null"]);
            command
        };
        run(apart().args(["read-tree", "--no-recurse-submodules", &self.id]), "")?;
        let mut prefix = OsString::from("--prefix=");
        prefix.push(target.join(""));
        let list: String = paths.iter().map(|it| format!("{}\0", it.display())).collect();
        run(apart().args(["checkout-index", "-z", "--stdin"]).arg(prefix), &list).map(drop)
    }

    /// Returns whether the index has a file.
    pub(super) fn is_tracked(&self, path: &Path) -> bool {
        run(git(&self.root).args(["ls-files", "--error-unmatch", "--"]).arg(path), "").is_ok()
    }

    /// Returns where the commit has a file or a folder that has been moved since.
    pub(super) fn moved_from(&self, path: &Path) -> Option<PathBuf> {
        let args = ["diff-index", "-M", "--diff-filter=R", "--name-status", "-z", &self.id, "--"];
        let list = run(git(&self.root).args(args), "").ok()?;
        let fields: Vec<&Path> = list.split('\0').map(Path::new).collect();
        fields.as_chunks().0.iter().find_map(|[_, old, new]| {
            let depth = new.strip_prefix(path).ok()?.components().count();
            old.ancestors().nth(depth).filter(|it| !self.root.join(it).exists()).map(Path::to_owned)
        })
    }
}

fn git(folder: &Path) -> Command {
    let mut command = Command::new("git");
    command.current_dir(folder).arg("--literal-pathspecs");
    for variable in HOOK_VARIABLES {
        command.env_remove(variable);
    }
    command
}

/// Returns what git prints, or else its error.
fn run(command: &mut Command, input: &str) -> Result<String, String> {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|error| match error.kind() {
        ErrorKind::NotFound => {
            "--since needs git, which is not on the PATH; install it, or use --from OLD".to_owned()
        }
        _ => format!("--since cannot start git: {error}"),
    })?;
    let stdin = child.stdin.take();
    let output = std::thread::scope(|scope| {
        scope.spawn(|| stdin.map(|mut it| it.write_all(input.as_bytes())));
        child.wait_with_output()
    });
    let output = output.map_err(|error| format!("git: {error}"))?;
    match output.status.success() {
        true => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        false => Err(format!("git: {}", String::from_utf8_lossy(&output.stderr).trim())),
    }
}
