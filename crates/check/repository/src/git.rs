//! Reads a commit with the user's git.
//!
//! Invariant: the work tree and the index are only read.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::files::{LFS_POINTER, identity, name};

/// What git sets for a hook. They would point at the wrong place from another folder.
const HOOK_VARIABLES: [&str; 3] = ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"];

#[derive(Clone)]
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
        run(git(folder).arg("--version"))?;
        let root = run(git(folder).args(["rev-parse", "--show-toplevel"])).map_err(|error| {
            format!(
                "--since needs a Git repository around {}; without one, use --from OLD\n{error}",
                name(folder)
            )
        })?;
        let root = outermost(&root);
        let reference = reference.strip_suffix("...HEAD").unwrap_or(reference);
        let parse = |args: &[&str]| run(git(&root).arg("rev-parse").args(args));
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

    /// Returns the last commit that it shares with HEAD; `None` if the clone shows none.
    pub(super) fn merge_base(&self) -> Option<Self> {
        // A shallow clone hides the parents of HEAD from `merge-base`.
        let head = run(git(&self.root).args(["cat-file", "commit", "HEAD"])).ok()?;
        let mut header = head.lines().take_while(|it| !it.is_empty());
        let id = match header.any(|it| it.strip_prefix("parent ") == Some(&self.id)) {
            true => self.id.clone(),
            false => run(git(&self.root).args(["merge-base", &self.id, "HEAD"])).ok()?,
        };
        Some(Self { root: self.root.clone(), id: id.trim().to_owned() })
    }

    /// Returns the records that git prints with `-z`.
    fn records(&self, args: &[&str]) -> Result<Vec<Vec<u8>>, String> {
        let output = run_bytes(git(&self.root).args(args), &[])?;
        Ok(output.split(|it| *it == 0).filter(|it| !it.is_empty()).map(<[u8]>::to_vec).collect())
    }

    pub(super) fn entries(&self) -> Result<Vec<Entry>, String> {
        let entry = |record: &Vec<u8>| {
            let tab = record.iter().position(|it| *it == b'\t')?;
            let about = str::from_utf8(&record[..tab]).ok()?;
            Some(Entry {
                path: path_of(&record[tab + 1..]),
                is_link: about.starts_with("120000"),
                submodule: about.strip_prefix("160000 commit ").map(str::to_owned),
            })
        };
        Ok(self.records(&["ls-tree", "-r", "-z", &self.id])?.iter().filter_map(entry).collect())
    }

    /// Returns the paths that later commits or the work tree have changed, added or deleted.
    pub(super) fn changed_paths(&self) -> Result<BTreeSet<PathBuf>, String> {
        let flags = ["-z", "--no-renames", "--ignore-submodules=none"];
        let diff = [&["diff-tree", "-r", "--name-only"][..], &flags, &[&self.id, "HEAD", "--"]];
        let status = [["status", "--porcelain", "--untracked-files=all"], flags];
        let mut paths: BTreeSet<PathBuf> =
            self.records(&diff.concat())?.iter().map(|it| path_of(it)).collect();
        paths.extend(
            self.records(&status.concat())?.iter().filter_map(|it| it.get(3..)).map(path_of),
        );
        Ok(paths)
    }

    /// Returns the files that a sparse checkout leaves out.
    pub(super) fn sparse_paths(&self) -> Result<BTreeSet<PathBuf>, String> {
        let records = self.records(&["ls-files", "-t", "-z"])?;
        let skipped = records.iter().filter_map(|it| it.strip_prefix(b"S ")).map(path_of);
        Ok(skipped.filter(|it| !self.root.join(it).exists()).collect())
    }

    /// Returns the file in which the clone keeps the object that a pointer of Git LFS names.
    pub(super) fn lfs_object(&self, pointer: &str) -> Option<PathBuf> {
        let mut lines = pointer.strip_prefix(LFS_POINTER)?.lines();
        let id = lines.find_map(|it| it.strip_prefix("oid sha256:"))?;
        if id.len() != 64 || !id.bytes().all(|it| it.is_ascii_hexdigit()) {
            return None;
        }
        let store = run(git(&self.root).args(["rev-parse", "--git-common-dir"])).ok()?;
        let path = format!("{}/lfs/objects/{}/{}/{id}", store.trim_end(), &id[..2], &id[2..4]);
        Some(self.root.join(path)).filter(|it| it.is_file())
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
        run(apart().args(["read-tree", "--no-recurse-submodules", &self.id]))?;
        let mut prefix = OsString::from("--prefix=");
        prefix.push(target.join(""));
        let names = paths.iter().flat_map(|it| [it.as_os_str().as_encoded_bytes(), &[0]]);
        let list = Vec::from_iter(names).concat();
        run_bytes(apart().args(["checkout-index", "-z", "--stdin"]).arg(prefix), &list).map(drop)
    }

    /// Returns whether the index has a file.
    pub(super) fn is_tracked(&self, path: &Path) -> bool {
        run(git(&self.root).args(["ls-files", "--error-unmatch", "--"]).arg(path)).is_ok()
    }

    /// Returns where the commit has a file or a folder that has been moved since.
    pub(super) fn moved_from(&self, path: &Path) -> Option<PathBuf> {
        let args = ["diff-index", "-M", "--diff-filter=R", "--name-status", "-z", &self.id, "--"];
        let list = run(git(&self.root).args(args)).ok()?;
        let fields: Vec<&Path> = list.split('\0').map(Path::new).collect();
        fields.as_chunks().0.iter().find_map(|[_, old, new]| {
            let depth = new.strip_prefix(path).ok()?.components().count();
            old.ancestors().nth(depth).filter(|it| !self.root.join(it).exists()).map(Path::to_owned)
        })
    }
}

/// Returns the branch that pull requests go into, as far as the clone in a folder tells.
pub fn default_branch(folder: &Path) -> Option<String> {
    let target = |name: &str| run(git(folder).args(["symbolic-ref", "--short", name])).ok();
    let branch = target("refs/remotes/origin/HEAD").or_else(|| target("HEAD"))?;
    Some(branch.trim().trim_start_matches("origin/").to_owned())
}

/// Returns the top of a work tree. A submodule gives way to its superproject, unless the working
/// directory is in the submodule.
fn outermost(top: &str) -> PathBuf {
    let root = identity(Path::new(top.trim_end_matches(['\r', '\n'])));
    if identity(Path::new(".")).starts_with(&root) {
        return root;
    }
    match run(git(&root).args(["rev-parse", "--show-superproject-working-tree"])) {
        Ok(outer) if !outer.trim().is_empty() => outermost(&outer),
        _ => root,
    }
}

fn path_of(bytes: &[u8]) -> PathBuf {
    #[cfg(unix)]
    return <std::ffi::OsStr as std::os::unix::ffi::OsStrExt>::from_bytes(bytes).into();
    #[cfg(not(unix))]
    return String::from_utf8_lossy(bytes).into_owned().into();
}

fn git(folder: &Path) -> Command {
    let mut command = Command::new("git");
    command.current_dir(folder).args(["--literal-pathspecs", "--no-optional-locks"]);
    for variable in HOOK_VARIABLES {
        command.env_remove(variable);
    }
    command
}

/// Returns what git prints, or else its error.
fn run(command: &mut Command) -> Result<String, String> {
    Ok(String::from_utf8_lossy(&run_bytes(command, &[])?).into_owned())
}

fn run_bytes(command: &mut Command, input: &[u8]) -> Result<Vec<u8>, String> {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|error| match error.kind() {
        ErrorKind::NotFound => {
            "--since needs git, which is not on the PATH; install it, or use --from OLD".to_owned()
        }
        _ => format!("--since cannot start git: {error}"),
    })?;
    let stdin = child.stdin.take();
    let output = std::thread::scope(|scope| {
        scope.spawn(|| stdin.map(|mut it| it.write_all(input)));
        child.wait_with_output()
    });
    let output = output.map_err(|error| format!("git: {error}"))?;
    match output.status.success() {
        true => Ok(output.stdout),
        false => Err(format!("git: {}", String::from_utf8_lossy(&output.stderr).trim())),
    }
}
