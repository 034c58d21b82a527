//! The `orrery` command as a process: its help, arguments, exit codes and standard streams.

use std::fs;
use std::io::{self, BufRead, BufReader, PipeWriter, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const FOR_USERS: [&str; 9] =
    ["check", "serve", "run", "export", "link", "open", "lesson", "tutorial", "completions"];
const FOR_MAINTAINERS: [&str; 5] =
    ["conform", "conform-manifests", "conform-network", "raft-conform", "bench"];
const SERVE: &str = "serve --port 0 --http-port=0 --kubeconfig config --masters 1 --workers 1";
const CHECK: &str = "check web.yaml --only crash --seeds 1 --no-proposals";
const PUT: &str = "cluster etcd\n$ etcdctl put a b\n| OK\n";
const FILES: [(&str, &str); 12] = [
    ("put.case", PUT),
    ("-hyphen.case", PUT),
    ("help", PUT),
    ("differs.case", "cluster etcd\n$ etcdctl put a b\n| No\n$ etcdctl put c d\n| Never\n"),
    ("typo.case", "cluster etcd\nwait soon\n"),
    ("typo.md", "# Title\n\n```orrery\ncluster etcd\nwait soon\n```\n"),
    ("steps.case", "cluster etcd\nbeat\nwait 1s\n"),
    ("steps.en.md", "# Title\n\nSummary.\n\n## First\n\nText.\n\n## Surplus\n\nText.\n"),
    ("web.yaml", include_str!("stress/sturdy.yaml")),
    ("-map.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: first}\n"),
    ("verdicts.json", "{}"),
    ("defaulted.json", "{}"),
];

/// A directory with `FILES`, in which the command runs.
struct Dir(PathBuf);

impl Dir {
    fn new(name: &str) -> Self {
        let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("cli").join(name);
        _ = fs::remove_dir_all(&dir);
        fs::create_dir_all(&dir).unwrap();
        for (name, text) in FILES {
            fs::write(dir.join(name), text).unwrap();
        }
        Self(dir)
    }

    fn command(&self, args: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
        command.args(args.split_whitespace()).current_dir(&self.0);
        command
    }

    fn expect(&self, args: &str, code: i32, text: &str) -> String {
        expect(&mut self.command(args), code, text)
    }
}

/// Asserts the exit code and a part of the output, which it returns: stderr for 2, or else stdout.
fn expect(command: &mut Command, code: i32, text: &str) -> String {
    let output = command.output().unwrap();
    let printed = String::from_utf8_lossy(if code == 2 { &output.stderr } else { &output.stdout });
    assert_eq!(output.status.code(), Some(code), "{command:?}: {output:?}");
    assert!(printed.contains(text), "{command:?} lacks {text:?}: {output:?}");
    printed.into_owned()
}

fn closed_pipe() -> PipeWriter {
    io::pipe().unwrap().1
}

#[test]
fn every_subcommand_has_help_and_the_main_help_lists_those_for_users() {
    let dir = Dir::new("help");
    let help = dir.expect("--help", 0, "Kubernetes simulator");
    for name in FOR_USERS.into_iter().chain(FOR_MAINTAINERS).chain(["lesson check"]) {
        assert_eq!(help.contains(&format!("\n  {name} ")), FOR_USERS.contains(&name), "{name}");
        for args in [format!("{name} --help"), format!("{name} -h"), format!("help {name}")] {
            dir.expect(&args, 0, &format!("Usage: orrery {name} "));
        }
    }
    dir.expect("--version", 0, concat!("orrery ", env!("CARGO_PKG_VERSION"), "\n"));
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        dir.expect(&format!("completions {shell}"), 0, "no-proposals");
    }
}

/// The meaning of each flag of `check` and `serve` is tested beside its definition.
#[test]
fn released_forms_keep_their_meaning_and_exit_code() {
    let dir = Dir::new("released");
    for (args, code, text) in [
        ("", 2, "Commands:"),
        ("help", 0, "Commands:"),
        ("help me --now", 0, "Commands:"),
        ("-h me", 0, "Commands:"),
        ("nothing --help", 2, "'nothing'"),
        ("check --nothing --help", 0, "--seeds"),
        ("check web.yaml -n -h", 0, "--seeds"),
        ("check web.yaml --page=", 2, "--page"),
        ("check web.yaml --seeds", 2, "--seeds"),
        ("serve --port none --help", 0, "--speed"),
        ("run", 2, "<FILE>"),
        ("run put.case -hyphen.case", 0, "| OK"),
        ("run help", 0, "| OK"),
        ("run differs.case put.case", 1, "| OK"),
        ("run missing.case", 2, "missing.case: "),
        ("export -hyphen.case", 0, "kind"),
        ("export put.case put.case", 2, "Usage:"),
        ("link -map.yaml", 0, "s1."),
        ("lesson", 2, "Usage:"),
        ("lesson check", 2, "<PATH>"),
        ("lesson check put.case -hyphen.case", 1, "0 of 2 lessons pass"),
        ("conform put.case -hyphen.case", 0, "2 of 2 commands"),
        ("conform --all differs.case", 1, "Never"),
        ("conform --all", 2, "<PATH>"),
        ("conform-manifests .", 0, "0 of 0 verdicts"),
        ("conform-network .", 2, "neither kube-proxy/ nor dns/"),
        ("raft-conform .", 1, "0 of 0"),
        ("bench nothing", 2, "page-brotli"),
    ] {
        dir.expect(args, code, text);
    }
    assert!(!dir.expect("conform differs.case", 1, "0/2 differs").contains("Never"));
    let link = dir.expect("link put.case", 0, "s1.");
    for start in ["", "#", "https://example.org/#"] {
        dir.expect(&format!("open {start}{}", link.trim_start_matches('#')), 0, PUT);
    }
}

#[test]
fn two_hyphens_end_the_flags() {
    let dir = Dir::new("hyphens");
    dir.expect("run put.case -- -hyphen.case", 0, "| OK");
    dir.expect("check -- --help", 2, "--help: ");
    dir.expect("run put.case --nothing", 2, "unexpected argument '--nothing'");
}

#[test]
fn a_second_only_gets_a_warning_and_the_same_report() {
    let dir = Dir::new("only");
    let once = dir.command(CHECK).output().unwrap();
    let twice = dir.command(&CHECK.replace("--only", "--only drain --only")).output().unwrap();
    assert!(once.status.success() && once.stderr.is_empty(), "{once:?}");
    assert!(twice.status.success() && twice.stdout == once.stdout, "{twice:?}");
    assert!(twice.stderr.starts_with(b"warning: the last --only replaces"), "{twice:?}");
}

#[test]
fn an_invalid_value_is_refused_with_the_valid_ones() {
    let dir = Dir::new("values");
    for (command, flag, values, text) in [
        (CHECK, "-o", "yaml", "text, json, markdown, sarif"),
        (CHECK, "--only", "dran crash,dran", "drain, node-loss"),
        (CHECK, "--sigterm", "stay", "exit, close, serve"),
        (CHECK, "--link", "web:dran:1", "drain, node-loss"),
        (CHECK, "--link", "web web:drain:-1", "WORKLOAD:DISRUPTION:SEED"),
        (CHECK, "--link", "web:drain:0 web:drain:4294967295", "from 1 to"),
        (CHECK, "--seeds", "0 4294967295", "from 1 to"),
        (CHECK, "--rate", "0 4294967295", "from 1 to"),
        (CHECK, "--workers", "0 4294967295", "from 1 to"),
        (CHECK, "--zones", "0 4294967295", "from 1 to"),
        (CHECK, "--startup", "-1s NaN 1s.. 99999999999h", "such as 500ms"),
        (SERVE, "--speed", "0 -1 NaN inf 0.0001 1001 4294967.999", "from 0.001 to 1000"),
        (SERVE, "--masters", "0 2 256", "1, 3 or 5"),
        (SERVE, "--workers", "-1 501", "0..=500"),
        (SERVE, "--zones", "27", "0..=26"),
        (SERVE, "--port", "65536", "0..=65535"),
    ] {
        for value in values.split(' ') {
            dir.expect(&format!("{command} {flag} {value}"), 2, text);
        }
    }
}

/// The file systems of macOS refuse such names.
#[cfg(target_os = "linux")]
#[test]
fn a_path_need_not_be_utf8_and_any_other_argument_must_be() {
    use std::os::unix::ffi::OsStrExt;
    let dir = Dir::new("latin-1");
    let name = Path::new(std::ffi::OsStr::from_bytes(b"caf\xe9"));
    fs::write(dir.0.join(name), PUT).unwrap();
    expect(dir.command("run").arg(name), 0, "| OK");
    for args in ["", "open", "bench", "check web.yaml -n", "check web.yaml --only"] {
        expect(dir.command(args).arg(name), 2, "error: ");
    }
    fs::copy(dir.0.join("web.yaml"), dir.0.join(name)).unwrap();
    expect(dir.command(&CHECK.replace("web.yaml", "")).arg(name), 0, "of 1 workload");
    fs::copy(dir.0.join("steps.case"), dir.0.join(name)).unwrap();
    fs::copy(dir.0.join("steps.en.md"), dir.0.join(name).with_extension("en.md")).unwrap();
    expect(dir.command("run").arg(name), 2, "caf\u{fffd}.en.md:");
}

#[test]
fn closed_pipes_do_not_change_the_exit_code() {
    let dir = Dir::new("pipes");
    for (args, code) in [
        ("", 2),
        ("--help", 0),
        ("--version", 0),
        ("completions bash", 0),
        ("check missing.yaml --only drain --only crash", 2),
        ("run differs.case", 1),
        ("run typo.case", 2),
        ("lesson check typo.md", 1),
        ("bench page-brotli", 0),
    ] {
        let status = dir.command(args).stdout(closed_pipe()).stderr(closed_pipe()).status();
        assert_eq!(status.unwrap().code(), Some(code), "{args}");
    }
}

#[test]
fn an_error_shows_its_position_and_then_its_source_line() {
    let dir = Dir::new("errors");
    let error = dir.expect("run typo.case", 2, "\n2 | wait soon\n  |      ^^^^");
    assert!(error.starts_with("typo.case:2:6: "), "{error}");
    let error = dir.expect("lesson check typo.md", 1, "\n5 | wait soon\n  |      ^^^^");
    assert!(error.contains("\ntypo.md:5:6: "), "{error}");
    let error = dir.expect("link steps.case", 2, "\n9 | ## Surplus\n");
    assert!(error.starts_with("steps.en.md:9:1: "), "{error}");
}

#[test]
fn a_markdown_lesson_can_end_in_txt() {
    let dir = Dir::new("md-txt");
    let lesson = orrery_testkit::checkout().join("tests/recordings/hand-ins/lesson.md");
    fs::create_dir(dir.0.join("site")).unwrap();
    for name in ["site/lesson.md.txt", "site/notes.txt"] {
        fs::copy(&lesson, dir.0.join(name)).unwrap();
    }
    dir.expect("lesson check site", 0, "1 of 1 lessons pass");
    fs::rename(dir.0.join("typo.md"), dir.0.join("typo.md.txt")).unwrap();
    let error = dir.expect("lesson check typo.md.txt", 1, "\n5 | wait soon\n");
    assert!(error.contains("\ntypo.md.txt:5:6: "), "{error}");
}

/// A server that is killed on drop, so that it never outlives its test.
struct Served(Child);

impl Drop for Served {
    fn drop(&mut self) {
        _ = self.0.kill();
        _ = self.0.wait();
    }
}

/// Polls `path` until the response contains `text`.
fn wait_for(address: &str, path: &str, text: &str) {
    let mut response = String::new();
    for _ in 0..1200 {
        let mut client = TcpStream::connect(address).unwrap();
        write!(client, "GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n").unwrap();
        response.clear();
        client.read_to_string(&mut response).unwrap();
        if response.contains(text) {
            return;
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    panic!("{path} lacks {text:?}: {response}");
}

#[test]
fn serve_reads_on_after_invalid_directives_even_if_stderr_is_closed() {
    let dir = Dir::new("serve");
    let log = dir.0.join("errors");
    for stderr in [Stdio::from(closed_pipe()), fs::File::create(&log).unwrap().into()] {
        let mut command = dir.command(&format!("{SERVE} -map.yaml --speed 100"));
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(stderr);
        let mut server = Served(command.spawn().unwrap());
        let address = BufReader::new(server.0.stdout.take().unwrap()).lines().find_map(|line| {
            Some(line.unwrap().strip_prefix("  http://")?.split(' ').next()?.to_owned())
        });
        let address = address.expect("the server prints its address");
        wait_for(&address, "/api/v1/namespaces/default/configmaps/first", "200 OK");
        let directives = b"caf\xe9\n\r\npowr off\npower off node-1\r\n";
        server.0.stdin.take().unwrap().write_all(directives).unwrap();
        wait_for(&address, "/api/v1/nodes/node-1", "NodeStatusUnknown");
    }
    let errors = fs::read_to_string(log).unwrap();
    assert!(errors.starts_with("this directive is not UTF-8: caf\\xe9\n"), "{errors}");
    assert_eq!(errors.lines().count(), 2, "{errors}");
}
