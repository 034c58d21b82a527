//! `cargo xtask test install`: tests Orrery as downstream users get it, outside the checkout.
//!
//! Type-checks a program with a git dependency on the library, installs the binary with
//! `cargo install --git`, and runs a script with it, and a real kubectl against `orrery serve`.
//!
//! If the registry's name does not resolve, it uses the crates that cargo has downloaded, and lists
//! the newest dependencies as skipped. With `ORRERY_NO_SKIPS` it fails.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use super::child::ChildGuard;
use super::report::Report;
use super::steps::Options;
use crate::console::{output, run, step};
use crate::files::{copy, remove_directory, write};
use crate::{Result, tools};

/// The library's root file, whose documentation starts with an example.
const DOCUMENTATION: &str = include_str!("../../../src/lib.rs");
const SCRIPT: &str = "# A pod runs\ncluster teaching\n$ kubectl run web --image=nginx\nwait 20s\n\
                      $ kubectl get pod web --no-headers\nexpect Running\n";
/// The manifest that kubectl applies.
const MANIFEST: &str = "examples/deployment.yaml";

/// Runs all downstream checks.
pub fn test_downstream(_options: &Options, report: &mut Report) -> Result<()> {
    let home = tools::scratch_dir()?.join("install");
    remove_directory(&home)?;
    let url = create_repository(&home.join("repository"))?;
    let program = write_dependent(&home, &url)?;
    let is_offline = !super::forbids_skips() && is_offline(&program)?;
    if is_offline {
        report.skip("the newest versions of the dependencies", "connect to the crate registry");
    }
    step("type-checking a program that depends on orrery by git", || {
        let mut cargo = tools::cargo();
        cargo.current_dir(&program).env("CARGO_TARGET_DIR", home.join("target"));
        run(cargo.args(["check", "--quiet"]).args(is_offline.then_some("--offline")))
    })?;
    let orrery = install(&home, &url, is_offline)?;
    let script = home.join("pod.case");
    write(&script, SCRIPT)?;
    run(Command::new(&orrery).current_dir(&home).arg("run").arg(&script))?;
    // As with `| head`, the script must run to completion although stdout is closed.
    let (reader, unread) = io::pipe().map_err(|error| error.to_string())?;
    drop(reader);
    run(Command::new(&orrery).current_dir(&home).arg("run").arg(&script).stdout(unread))?;
    match tools::kubectl()? {
        Some(kubectl) => test_kubectl(&home, &orrery, &kubectl),
        None => {
            report.skip(
                "kubectl with the installed command",
                "install kubectl, or set KUBECTL to its path",
            );
            Ok(())
        }
    }
}

/// Copies the checkout, including uncommitted changes, into a new repository and returns its URL.
fn create_repository(repository: &Path) -> Result<String> {
    let files = output(tools::git().args(["ls-files", "-co", "--exclude-standard"]))
        .ok_or("cannot install from the checkout: it is not a git repository")?;
    for file in files.lines() {
        let from = tools::root().join(file);
        let to = repository.join(file);
        // `git ls-files` also lists deleted files.
        if from.is_file() {
            copy(&from, &to)?;
        }
    }
    let git = || {
        let mut git = Command::new("git");
        git.current_dir(repository).args([
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@localhost",
        ]);
        git
    };
    run(git().args(["init", "--quiet"]))?;
    run(git().args(["add", "--all"]))?;
    run(git().args(["commit", "--quiet", "--no-gpg-sign", "--message", "as it is"]))?;
    let slashes = repository.to_string_lossy().replace('\\', "/");
    Ok(format!("file:///{}", slashes.trim_start_matches('/')))
}

/// Writes the library's example as a downstream program, and returns its directory. A doc test runs
/// the example.
fn write_dependent(home: &Path, url: &str) -> Result<PathBuf> {
    let program = home.join("program");
    let manifest = format!(
        "[package]\nname = \"program\"\nedition = \"2024\"\n\n[dependencies]\n\
         orrery = {{ git = \"{url}\", default-features = false }}\n\n[workspace]\n"
    );
    write(&program.join("Cargo.toml"), manifest)?;
    write(&program.join("src/main.rs"), format!("fn main() {{\n{}}}\n", example()))?;
    Ok(program)
}

/// Resolves the dependencies of `program`, and returns whether that failed for lack of DNS. Any
/// other failure comes up again in the type check, which reports it.
fn is_offline(program: &Path) -> Result<bool> {
    let resolved = tools::cargo().current_dir(program).arg("generate-lockfile").output();
    let resolved = resolved.map_err(|error| format!("cannot start cargo: {error}"))?;
    let errors = String::from_utf8_lossy(&resolved.stderr);
    Ok(!resolved.status.success() && errors.contains("Could not resolve host"))
}

/// Extracts the example from the library's documentation.
fn example() -> String {
    let lines = DOCUMENTATION.lines().map_while(|line| line.strip_prefix("//!"));
    let code = lines.skip_while(|line| *line != " ```").skip(1).take_while(|line| *line != " ```");
    code.map(|line| format!("{line}\n")).collect()
}

/// Installs the binary from the repository at `url`, and returns its path. The debug profile
/// compiles sooner.
fn install(home: &Path, url: &str, is_offline: bool) -> Result<PathBuf> {
    step("installing orrery", || {
        let mut cargo = tools::cargo();
        cargo.current_dir(home).env("CARGO_TARGET_DIR", home.join("target"));
        cargo.args(["install", "--locked", "--debug", "--git", url, "orrery", "--root"]).arg(home);
        run(cargo.args(is_offline.then_some("--offline")))
    })?;
    Ok(home.join("bin").join(tools::executable("orrery")))
}

/// Runs a real kubectl against `orrery serve`: applies a manifest, waits for its pods, and forwards
/// a port.
fn test_kubectl(home: &Path, orrery: &Path, kubectl: &Path) -> Result<()> {
    let config = home.join("kubeconfig");
    let mut serve = Command::new(orrery);
    serve.current_dir(home).args(["serve", "--speed", "5", "--port", "0", "--http-port", "0"]);
    serve.arg("--kubeconfig").arg(&config).stdin(Stdio::piped());
    let mut server = ChildGuard::spawn(serve.stdout(Stdio::piped()))?;
    let lines = BufReader::new(server.0.stdout.take().expect("it is piped")).lines();
    lines
        .map_while(std::result::Result::ok)
        .find(|line| line.contains("KUBECONFIG"))
        .ok_or("`orrery serve` exited without printing its kubeconfig path")?;
    let run_kubectl = |args: &[&str]| {
        println!("-- kubectl {}", args.join(" "));
        run(Command::new(kubectl).current_dir(home).env("KUBECONFIG", &config).args(args))
    };
    let manifest = tools::root().join(MANIFEST);
    run_kubectl(&["apply", "-f", &manifest.to_string_lossy()])?;
    run_kubectl(&["wait", "--for=condition=Available", "--timeout=60s", "deployment", "--all"])?;
    run_kubectl(&["get", "pods", "--output=wide"])?;
    run_kubectl(&["run", "page", "--image=nginx"])?;
    run_kubectl(&["wait", "--for=condition=Ready", "--timeout=60s", "pod/page"])?;
    let mut forward = Command::new(kubectl);
    forward.env("KUBECONFIG", &config).args(["port-forward", "pod/page", ":80"]);
    test_port_forward(&mut forward)
}

/// Starts `kubectl port-forward` and fetches the pod's page through it twice, as browsers do.
fn test_port_forward(forward: &mut Command) -> Result<()> {
    println!("-- kubectl port-forward pod/page :80");
    let mut forward = ChildGuard::spawn(forward.stdout(Stdio::piped()))?;
    let mut lines = BufReader::new(forward.0.stdout.take().expect("it is piped")).lines();
    let port = lines
        .find_map(|line| Some(line.ok()?.split_once("127.0.0.1:")?.1.split_once(' ')?.0.to_owned()))
        .ok_or("`kubectl port-forward` did not print its local port")?;
    for _ in 0..2 {
        let page = get(&format!("127.0.0.1:{port}")).map_err(|error| error.to_string())?;
        if !page.contains("Welcome to nginx!") {
            return Err(format!("unexpected response through `kubectl port-forward`: {page:?}"));
        }
    }
    Ok(())
}

fn get(address: &str) -> io::Result<String> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(Duration::from_secs(30)))?;
    stream.write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
    let mut page = String::new();
    stream.read_to_string(&mut page)?;
    Ok(page)
}
