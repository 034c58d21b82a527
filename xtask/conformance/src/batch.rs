//! Runs `e2e.test` and a new server together in namespaces of their own.

use std::fs;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::Result;
use crate::report::{self, Outcome, Suite, Test};

/// Starts the server `$1` with the flags `$2`, waits for it, and runs the other arguments. The
/// server ends with the PID namespace.
const SCRIPT: &str = r#"
ip link set lo up || exit
"$1" serve --kubeconfig kubeconfig $2 >server.log 2>&1 &
until [ -s kubeconfig ]; do kill -0 $! || exit; sleep 0.2; done
shift 2
"$@" --kubeconfig="$PWD/kubeconfig" --ginkgo.json-report=report.json
"#;

/// The programs to run, and the directory for their files.
pub struct Programs {
    orrery: PathBuf,
    e2e: PathBuf,
    kubectl: PathBuf,
    dir: PathBuf,
    /// The time limit of a batch.
    pub timeout_secs: usize,
}

/// Returns the flags of `orrery serve` for a suite.
fn cluster_of(suite: Suite) -> &'static str {
    match suite {
        Suite::Conformance => "--masters 1 --workers 3",
        Suite::Other => "--masters 1 --workers 6 --zones 3 --addon csi-disk",
    }
}

/// Returns a regular expression that matches the end of a test's name, however it is spaced.
fn pattern(name: &str) -> String {
    let escape = |c: char| match c {
        ' ' => r"\s+".to_owned(),
        c if c.is_ascii_punctuation() => format!(r"\{c}"),
        c => c.to_string(),
    };
    name.chars().map(escape).collect::<String>() + r"\s*$"
}

impl Programs {
    /// Finds the programs, given cargo's target directory and the path of `e2e.test`.
    pub fn find(target: &Path, e2e: &Path) -> Result<Self> {
        let existing = |path: &Path| {
            path.canonicalize().map_err(|error| format!("{}: {error}", path.display()))
        };
        let dir = target.join("conformance");
        // Building again during a run must not change the server.
        let built = target.join("debug/orrery");
        let orrery = dir.join("orrery");
        let kubectl = e2e.with_file_name("kubectl");
        let e2e = existing(e2e)?;
        let kubectl = existing(&kubectl)?;
        let copied = fs::create_dir_all(dir.join("logs")).and_then(|()| fs::copy(built, &orrery));
        copied.map_err(|error| format!("{}: {error}", orrery.display()))?;
        Ok(Self { orrery, e2e, kubectl, dir, timeout_secs: 900 })
    }

    /// Runs tests of one suite against a new server. Keeps the log of each that does not pass.
    pub fn run(&self, job: usize, tests: &[&Test]) -> Result<Vec<Outcome>> {
        let patterns: Vec<String> = tests.iter().map(|test| pattern(&test.name)).collect();
        let flags = [
            format!("--ginkgo.focus={}", patterns.join("|")),
            format!("--ginkgo.timeout={}s", self.timeout_secs),
            "--ginkgo.grace-period=5s".to_owned(),
        ];
        let specs = self.execute(job, tests[0].suite, &flags)?;
        let outcome = |test: &&Test| {
            let spec = specs.iter().find(|spec| report::name_of(spec) == test.name);
            let outcome = spec.map_or(Outcome::DidNotEnd, report::outcome_of);
            let mut hasher = DefaultHasher::new();
            test.name.hash(&mut hasher);
            let log = self.dir.join(format!("logs/{:016x}.log", hasher.finish()));
            // The result holds without its log.
            _ = match spec.filter(|_| outcome != Outcome::Passed) {
                Some(spec) => fs::write(log, report::log_of(spec)),
                None => fs::remove_file(log),
            };
            outcome
        };
        Ok(tests.iter().map(outcome).collect())
    }

    /// Runs `e2e.test` in a new directory, and returns the reports of its tests.
    fn execute(
        &self,
        job: usize,
        suite: Suite,
        flags: &[String],
    ) -> Result<Vec<serde_json::Value>> {
        let dir = self.dir.join(format!("job-{job}"));
        let with_path = |error: std::io::Error| format!("{}: {error}", dir.display());
        if dir.exists() {
            fs::remove_dir_all(&dir).map_err(with_path)?;
        }
        fs::create_dir_all(&dir).map_err(with_path)?;
        let log = fs::File::create(dir.join("e2e.log")).map_err(with_path)?;
        let mut command = Command::new("unshare");
        command.args(["--map-root-user", "--net", "--pid", "--fork", "--kill-child"]);
        command.args(["sh", "-c", SCRIPT, "sh"]).arg(&self.orrery).arg(cluster_of(suite));
        command.arg(&self.e2e).arg("--kubectl-path").arg(&self.kubectl).args(flags);
        command.args(["--provider=skeleton", "--disable-log-dump", "--ginkgo.no-color"]);
        // No program finds the user's own credentials or proxy.
        command.current_dir(&dir).env_clear().env("HOME", &dir);
        command.env("PATH", std::env::var_os("PATH").unwrap_or_default());
        command.stdin(Stdio::null()).stdout(log.try_clone().map_err(with_path)?).stderr(log);
        // A failing test fails the program too, so only its report counts.
        command.status().map_err(|error| format!("cannot start unshare: {error}"))?;
        // A panic outside a test's own goroutine ends the program without a report.
        if fs::read_to_string(dir.join("e2e.log")).is_ok_and(|log| log.contains("\npanic(")) {
            return Ok(Vec::new());
        }
        let with_hint = |error| format!("{error}; see the logs in that directory");
        report::read(&dir.join("report.json")).map_err(with_hint)
    }
}
