//! The `orrery` CLI: tests manifests, runs scripts, compares them with recordings, and runs
//! benchmarks.
//!
//! Exit codes: 0 on success, 1 for a finding or a difference, 2 on a usage error or an unreadable
//! file.

#[macro_use]
mod print;
mod check;
mod lesson_command;
mod network;
mod serve_command;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::OnceLock;
use std::time::Duration;

use orrery::api::{Fields, Value};
use orrery::bench::{self, Meter, Suite as Figures};
use orrery::cluster::Config;
use orrery::cluster::portable::Export;
use orrery::etcd::raft::conform::{self, Suite};
use orrery::manifest;
use orrery::scenario::{
    self, ManifestVerdict, Manifests, Script, ScriptError, ScriptRunner, Transcript,
};
use orrery::sim::SharedSort;

/// A cluster makes millions of small, short-lived allocations, which mimalloc handles quickly.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "\
orrery: a deterministic Kubernetes simulator

  orrery check [FLAG...] PATH...
                             stress-test manifests: run them through rollouts, drains and
                             outages, and report what fails; see orrery check --help
  orrery run FILE...         run scripts and print them with their actual output
  orrery export FILE         run a script and print its cluster as kind and kubectl commands
  orrery link FILE           encode a script, or a manifest to apply, as a playground link
                             (prints the URL fragment, the part after #)
  orrery open LINK           print the script that a link contains
  orrery lesson check PATH...
                             play lessons (files or directories) with every attempt at their
                             tasks, and check their goals, questions and texts
  orrery conform [--all] PATH...
                             run recorded scripts (files or directories) and compare the output;
                             print the first difference of each, or every one with --all
  orrery conform-manifests DIR  submit the manifests in DIR to an apiserver; compare its verdicts
                             and defaults with DIR/verdicts.json and DIR/defaulted.json
  orrery conform-network DIR generate kube-proxy rules and run DNS lookups for the cases in DIR,
                             and compare them with the recordings
  orrery raft-conform DIR    replay the etcd-io/raft test scripts in DIR and compare the output
  orrery bench [NAME...]     run the named benchmarks (default: all)
  orrery serve [FLAG...] [FILE...]
                             serve a cluster to kubectl and other real clients, applying the
                             manifests in the files; see orrery serve --help
";

/// The result of a subcommand: `Ok(true)` exits with 0, `Ok(false)` with 1, and `Err` with 2.
type CommandResult = Result<bool, String>;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = match args.split_first() {
        Some((command, rest)) => match command.as_str() {
            "check" => check::check(rest),
            "run" => run_scripts(rest),
            "export" => export(rest),
            "link" => link(rest),
            "open" => open(rest),
            "lesson" => lesson_command::lesson(rest),
            "conform" => conform(rest),
            "conform-manifests" => conform_manifests(rest),
            "conform-network" => network::conform(rest),
            "raft-conform" => raft_conform(rest),
            "bench" => run_benchmarks(rest),
            "serve" => serve_command::serve(rest),
            "help" | "--help" | "-h" => {
                print!("{USAGE}");
                Ok(true)
            }
            _ => Err(format!("unknown command {command:?}\n\n{USAGE}")),
        },
        None => Err(USAGE.to_owned()),
    };
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(1),
        Err(error) => {
            eprintln!("{}", error.trim_end());
            ExitCode::from(2)
        }
    }
}

/// Runs `orrery run FILE...`.
fn run_scripts(files: &[String]) -> CommandResult {
    require_args(files, "orrery run FILE...")?;
    let mut all_match = true;
    for file in files {
        let transcript = scenario::run(&read_script(Path::new(file))?);
        print!("{transcript}");
        all_match &= transcript.differences().next().is_none();
    }
    Ok(all_match)
}

/// Runs `orrery export FILE`.
fn export(files: &[String]) -> CommandResult {
    let [file] = files else { return Err("usage: orrery export FILE".to_owned()) };
    let script = read_script(Path::new(file))?;
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    print!("{}", Export::of(runner.session()).script());
    Ok(true)
}

/// Runs `orrery link FILE`.
fn link(files: &[String]) -> CommandResult {
    let [file] = files else { return Err("usage: orrery link FILE".to_owned()) };
    let path = Path::new(file);
    let mut text = read_lesson(path)?;
    if is_manifest(path) {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        text = scenario::cluster(&Config::teaching(7)) + &scenario::applied(&name, &text);
    }
    parse_script(path, &text)?;
    println!("{}", scenario::link::write(&text));
    Ok(true)
}

/// Runs `orrery open LINK`.
fn open(links: &[String]) -> CommandResult {
    let [link] = links else { return Err("usage: orrery open LINK".to_owned()) };
    let hash = link.split_once('#').map_or(link.as_str(), |(_, hash)| hash);
    let decoded = scenario::link::read(hash).map_err(|error| error.to_string())?;
    print!("{}", decoded.text);
    if !decoded.is_whole {
        eprintln!("the link is truncated");
    }
    Ok(decoded.is_whole)
}

/// Runs `orrery conform [--all] PATH...`.
fn conform(args: &[String]) -> CommandResult {
    let (differences_max, paths) = match args.split_first() {
        Some((flag, paths)) if flag == "--all" => (usize::MAX, paths),
        _ => (1, args),
    };
    require_args(paths, "orrery conform [--all] PATH...")?;
    let mut files = Vec::new();
    for path in paths {
        files.extend(files_below(Path::new(path), "case")?);
    }
    let (mut recorded, mut compared, mut matched) = (0, 0, 0);
    let (mut all_match, mut lines) = (true, (0, 0));
    for file in &files {
        let transcript = scenario::run(&read_script(file)?);
        recorded += transcript.commands();
        let score = transcript.score();
        (matched, compared) = (matched + score.0, compared + score.1);
        let file_lines = transcript.lines();
        lines = (lines.0 + file_lines.0, lines.1 + file_lines.1);
        all_match &= print_score(file, &transcript, differences_max);
    }
    // A command is not compared if its output differed between two runs of the real software.
    println!("commands: {recorded} recorded, {compared} compared, {matched} equal");
    println!("{matched} of {compared} commands, {} of {} lines", lines.0, lines.1);
    Ok(all_match)
}

/// Prints the score line and up to `differences_max` differences. Returns whether there are none.
fn print_score(file: &Path, transcript: &Transcript, differences_max: usize) -> bool {
    let (matched, compared) = transcript.score();
    let name = file.file_stem().unwrap_or_default().display();
    println!("{matched}/{compared} {name}");
    let mut equal = true;
    for (command, difference) in transcript.differences().take(differences_max) {
        println!("  command {command}, {difference}");
        equal = false;
    }
    equal
}

/// Runs `orrery conform-manifests DIR`.
fn conform_manifests(args: &[String]) -> CommandResult {
    let [dir] = args else { return Err("usage: orrery conform-manifests DIR".to_owned()) };
    let (verdicts, defaulted) =
        (read_json(dir, "verdicts.json")?, read_json(dir, "defaulted.json")?);
    let mut manifests = Manifests::default();
    let (mut all, mut matched) = ([0, 0], [0, 0]);
    for (name, verdict) in verdicts.as_map().into_iter().flat_map(Fields::iter) {
        let recorded = ManifestVerdict {
            exit: verdict.at("exit").as_int().and_then(|exit| exit.try_into().ok()).unwrap_or(0),
            output: verdict.at("output").text().to_owned(),
            defaulted: defaulted.at(name).as_str().map(str::to_owned),
        };
        let text = read_text(&Path::new(dir).join(name.as_str()))?;
        let (verdict, defaults) = manifests.compare(name, &text, &recorded);
        all[0] += 1;
        all[1] += usize::from(recorded.defaulted.is_some());
        matched[0] += usize::from(verdict.is_none());
        matched[1] += usize::from(recorded.defaulted.is_some() && defaults.is_none());
        for (label, difference) in [("verdict", verdict), ("defaulted", defaults)] {
            if let Some(difference) = difference {
                println!("{name}: {label}\n{difference}");
            }
        }
    }
    println!("{} of {} verdicts", matched[0], all[0]);
    println!("{} of {} defaulted", matched[1], all[1]);
    Ok(all == matched)
}

fn read_json(dir: &str, name: &str) -> Result<Value, String> {
    let text = read_text(&Path::new(dir).join(name))?;
    manifest::parse_json(&text).map_err(|error| format!("{dir}/{name}: {error}"))
}

/// Runs `orrery raft-conform DIR`.
fn raft_conform(args: &[String]) -> CommandResult {
    let [dir] = args else { return Err("usage: orrery raft-conform DIR".to_owned()) };
    let dir = Path::new(dir);
    // `dir` is either one suite's directory or the parent of the suites' directories.
    let is_suite = |suite: &Suite| dir.ends_with(suite.dir_name());
    let suite_dir = |suite: Suite| match Suite::ALL.iter().any(is_suite) {
        true => is_suite(&suite).then(|| dir.to_owned()),
        false => Some(dir.join(suite.dir_name())).filter(|suite_dir| suite_dir.is_dir()),
    };
    let (mut matched, mut all) = (0, 0);
    for (suite, suite_dir) in
        Suite::ALL.into_iter().filter_map(|suite| Some((suite, suite_dir(suite)?)))
    {
        for file in files_below(&suite_dir, "txt")? {
            let name = file.strip_prefix(dir).unwrap_or(&file).display().to_string();
            let result = conform::run(suite, &name, &read_text(&file)?);
            all += 1;
            matched += usize::from(result.is_ok());
            match result.outcome {
                Ok(_) => println!("ok {name}"),
                Err(_) => print!("{result}"),
            }
        }
    }
    println!("{matched} of {all}");
    Ok(matched == all && all > 0)
}

/// Runs `orrery bench [NAME...]`.
fn run_benchmarks(names: &[String]) -> CommandResult {
    // `growth` runs all its loads, so one runs alone only if it is named.
    let loads = || bench::growth_loads().filter(|_| !names.is_empty());
    let all =
        || bench::NAMES.into_iter().chain(loads()).chain(check::bench::NAMES).chain([PAGE_BROTLI]);
    if let Some(name) = names.iter().find(|name| all().all(|known| known != name.as_str())) {
        let known = all().collect::<Vec<_>>().join(", ");
        return Err(format!("unknown benchmark {name:?}; available: {known}"));
    }
    let mut figures = Figures::new(Meter { clock, memory });
    for name in all().filter(|name| names.is_empty() || names.iter().any(|wanted| wanted == name)) {
        for figure in figures.measure_all(name).into_iter().chain(check::bench::measure(name)) {
            println!("{figure}");
        }
        if name == PAGE_BROTLI {
            match page_bytes(Path::new("dist")) {
                Some(bytes) => println!("{PAGE_BROTLI} {bytes} B"),
                None => eprintln!("{PAGE_BROTLI}: not built; run `cargo xtask build --release`"),
            }
        }
    }
    Ok(true)
}

/// The benchmark that reports the page's brotli-compressed size, excluding lazily loaded files.
const PAGE_BROTLI: &str = "page-brotli";

/// Returns the time elapsed since the first call. `cargo xtask bench --instructions` finds the
/// timed spans by this function's name.
#[expect(clippy::disallowed_types, reason = "benchmarks need a real clock; the engine has none")]
fn clock() -> Duration {
    use std::time::Instant;
    static START: OnceLock<Instant> = OnceLock::new();
    START.get_or_init(Instant::now).elapsed()
}

/// Returns the resident set size in bytes on Linux, and 0 elsewhere.
fn memory() -> u64 {
    let counts = fs::read_to_string("/proc/self/statm").unwrap_or_default();
    let pages = counts.split_whitespace().nth(1).and_then(|pages| pages.parse::<u64>().ok());
    pages.unwrap_or(0) * 4096
}

/// Returns the total size of the `.br` files in `dir`, excluding those in `lazy/`.
fn page_bytes(dir: &Path) -> Option<u64> {
    let compressed = files_below(dir, "br").ok().filter(|compressed| !compressed.is_empty())?;
    let eager = compressed.iter().filter(|file| !file.starts_with(dir.join("lazy")));
    Some(eager.filter_map(|file| Some(fs::metadata(file).ok()?.len())).sum())
}

fn require_args(args: &[String], usage: &str) -> Result<(), String> {
    match args.is_empty() {
        true => Err(format!("usage: {usage}")),
        false => Ok(()),
    }
}

fn read_script(file: &Path) -> Result<Script, String> {
    // Running a script does not need its lesson texts, but errors in them should be reported.
    let with_texts = parse_script(file, &read_lesson(file)?)?;
    if is_markdown(file) { Ok(with_texts) } else { parse_script(file, &read_text(file)?) }
}

fn is_markdown(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("md"))
}

fn is_manifest(file: &Path) -> bool {
    let extension = file.extension().unwrap_or_default();
    ["yaml", "yml", "json"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}

/// Reads a script with the lesson texts beside it, or a lesson that is one Markdown file.
fn read_lesson(file: &Path) -> Result<String, String> {
    let text = read_text(file)?;
    if is_markdown(file) {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let error = || format!("{}: there is no ```orrery block in it", file.display());
        return scenario::from_markdown(&name, &text).ok_or_else(error);
    }
    let error = std::cell::OnceCell::new();
    let text = scenario::with_translations(&file.to_string_lossy(), &text, |name| {
        let sibling = Some(Path::new(name)).filter(|sibling| sibling.exists())?;
        read_text(sibling).map_err(|reason| error.set(reason)).ok()
    });
    error.into_inner().map_or(Ok(text), Err)
}

/// Parses `text` as a script. Errors are prefixed with the path of the file they occur in.
fn parse_script(file: &Path, text: &str) -> Result<Script, String> {
    let (script, problems) = Script::parse(text);
    if problems.is_empty() {
        return Ok(script);
    }
    Err(problems.iter().map(|problem| locate(file, problem)).collect::<Vec<_>>().join("\n"))
}

/// Formats an error of the script `file`, prefixed with the path of the file that it occurs in.
fn locate(file: &Path, error: &ScriptError) -> String {
    match error.file.is_empty() {
        true => format!("{}:{error}", file.display()),
        false => file.with_file_name(error.to_string()).display().to_string(),
    }
}

/// Reads a file in any encoding that kubectl accepts.
fn read_text(file: &Path) -> Result<String, String> {
    let bytes = fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?;
    if !is_manifest(file) && bytes.contains(&b'\r') && !bytes.contains(&b'\n') {
        return Err(format!("{}: the line ends are CR; save it with LF or CRLF", file.display()));
    }
    scenario::decode(&bytes, &|_| None).ok_or_else(|| {
        format!("{}: not a text file; save it as UTF-8, or as UTF-16 with a BOM", file.display())
    })
}

/// Returns `path` if it is a file, or else all files below it that end in `.extension`, sorted.
fn files_below(path: &Path, extension: &str) -> Result<Vec<PathBuf>, String> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let with_path = |error| format!("{}: {error}", path.display());
    let mut files = Vec::new();
    for entry in fs::read_dir(path).map_err(with_path)? {
        let entry = entry.map_err(with_path)?.path();
        if entry.is_dir() || entry.extension().is_some_and(|found| found == extension) {
            files.extend(files_below(&entry, extension)?);
        }
    }
    files.shared_sort();
    Ok(files)
}
