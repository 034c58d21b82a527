//! The `orrery` CLI: tests manifests, runs scripts, compares them with recordings, and runs
//! benchmarks.
//!
//! Exit codes: 0 on success, 1 for a finding or a difference, 2 on a usage error or an unreadable
//! file.

#![deny(clippy::print_stdout, clippy::print_stderr)]

#[macro_use]
mod print;
mod args;
mod check;
mod environment;
mod grade_command;
mod lesson_command;
mod network;
mod script_file;
mod serve_command;
mod threads;
mod try_command;
mod tutorial;

use std::fs;
use std::io::Read;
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
use orrery::scenario::{self, ManifestVerdict, Manifests, ScriptRunner, Transcript};
use orrery::sim::SharedSort;
use orrery_repository::files::is_manifest;
use orrery_scenario::user_file::profile_error;

use args::{Command, Lesson, Tutorial};
use script_file::{ScriptFile, read_script};

/// A cluster makes millions of small, short-lived allocations, which mimalloc handles quickly.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The result of a subcommand: `Ok(true)` exits with 0, `Ok(false)` with 1, and `Err` with 2.
type CommandResult = Result<bool, String>;

fn main() -> ExitCode {
    // On Windows, the stack of the main thread has only 1 MiB.
    let result = if cfg!(windows) { threads::with_large_stack(run) } else { run() };
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(1),
        Err(error) => {
            eprintln!("{}", error.trim_end());
            ExitCode::from(2)
        }
    }
}

fn run() -> CommandResult {
    let (command, matches) = match args::parse(std::env::args_os().skip(1).collect()) {
        Ok(parsed) => parsed,
        Err(error) if error.use_stderr() => return Err(error.to_string()),
        Err(help_or_version) => {
            print!("{help_or_version}");
            return Ok(true);
        }
    };
    match command {
        Command::Check(flags) => {
            let (flags, matches) =
                check::configured(&flags, &matches, std::env::args_os().skip(2))?;
            check::check(&flags, &matches)
        }
        Command::Init(flags) => check::init::init(&flags),
        Command::Serve(flags) => serve_command::serve(flags),
        Command::Run { files } => run_scripts(&files),
        Command::Export { file } => export(&file),
        Command::Link { file } => link(&file),
        Command::Open { link } => open(&link),
        Command::Lesson(Lesson::Check { paths, strict }) => {
            lesson_command::check_all(&paths, strict)
        }
        Command::Lesson(Lesson::Grade(flags)) => grade_command::grade(&flags),
        Command::Lesson(Lesson::Try(flags)) => try_command::run(&flags),
        Command::Tutorial(Tutorial::Check(flags)) => tutorial::check(&flags),
        Command::Completions { shell } => completions(shell),
        Command::Conform { all, paths } => conform(&paths, if all { usize::MAX } else { 1 }),
        Command::ConformManifests { dir } => conform_manifests(&dir),
        Command::ConformNetwork { dir } => network::conform(&dir),
        Command::RaftConform { dir } => raft_conform(&dir),
        Command::Bench { names } => run_benchmarks(&names),
    }
}

/// Runs `orrery completions SHELL`.
fn completions(shell: clap_complete::Shell) -> CommandResult {
    // The generator panics if it cannot write, so it gets a buffer.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut args::definition(), "orrery", &mut script);
    print!("{}", String::from_utf8_lossy(&script));
    Ok(true)
}

/// Runs `orrery run FILE...`.
fn run_scripts(files: &[PathBuf]) -> CommandResult {
    let mut all_match = true;
    for file in files {
        let transcript = scenario::run(&read_script(file)?);
        print!("{transcript}");
        all_match &= transcript.differences().next().is_none();
    }
    Ok(all_match)
}

/// Runs `orrery export FILE`.
fn export(file: &Path) -> CommandResult {
    let script = read_script(file)?;
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    print!("{}", Export::of(runner.session()).script());
    Ok(true)
}

/// Runs `orrery link FILE`.
fn link(path: &Path) -> CommandResult {
    let mut file = ScriptFile::read(path)?;
    if is_manifest(path) {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if let Some(error) = profile_error(&Default::default(), &name, &file.text) {
            return Err(format!("{}:{error}", path.display()));
        }
        let text = scenario::cluster(&Config::teaching(7)) + &scenario::applied(&name, &file.text);
        file = ScriptFile::generated(path, text);
    }
    file.parse()?;
    println!("{}", scenario::link::write(&file.text));
    Ok(true)
}

/// Runs `orrery open LINK`.
fn open(link: &str) -> CommandResult {
    let mut piped = String::new();
    if link == "-" {
        // No link of a script that fits the limit is longer.
        let mut input = std::io::stdin().take(2 * orrery_scenario::link::TEXT_MAX as u64);
        input.read_to_string(&mut piped).map_err(|error| format!("standard input: {error}"))?;
    }
    let link = if link == "-" { piped.trim() } else { link };
    let hash = link.split_once('#').map_or(link, |(_, hash)| hash);
    let decoded = scenario::link::read(hash).map_err(|error| error.to_string())?;
    print!("{}", decoded.text);
    if !decoded.is_whole {
        eprintln!("the link is truncated");
    }
    Ok(decoded.is_whole)
}

/// Runs `orrery conform [--all] PATH...`.
fn conform(paths: &[PathBuf], differences_max: usize) -> CommandResult {
    let mut files = Vec::new();
    for path in paths {
        files.extend(files_below(path, "case")?);
    }
    let mut recorded = 0;
    let mut compared = 0;
    let mut matched = 0;
    let mut all_match = true;
    let mut lines = (0, 0);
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
fn conform_manifests(dir: &Path) -> CommandResult {
    let verdicts = read_json(dir, "verdicts.json")?;
    let defaulted = read_json(dir, "defaulted.json")?;
    let mut manifests = Manifests::default();
    let mut all = [0, 0];
    let mut matched = [0, 0];
    for (name, verdict) in verdicts.as_map().into_iter().flat_map(Fields::iter) {
        let recorded = ManifestVerdict {
            exit: verdict.at("exit").as_int().and_then(|exit| exit.try_into().ok()).unwrap_or(0),
            output: verdict.at("output").text().to_owned(),
            defaulted: defaulted.at(name).as_str().map(str::to_owned),
        };
        let text = read_text(&dir.join(name.as_str()))?;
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

fn read_json(dir: &Path, name: &str) -> Result<Value, String> {
    let file = dir.join(name);
    manifest::parse_json(&read_text(&file)?).map_err(|error| format!("{}: {error}", file.display()))
}

/// Runs `orrery raft-conform DIR`.
fn raft_conform(dir: &Path) -> CommandResult {
    // `dir` is either one suite's directory or the parent of the suites' directories.
    let is_suite = |suite: &Suite| dir.ends_with(suite.dir_name());
    let suite_dir = |suite: Suite| match Suite::ALL.iter().any(is_suite) {
        true => is_suite(&suite).then(|| dir.to_owned()),
        false => Some(dir.join(suite.dir_name())).filter(|suite_dir| suite_dir.is_dir()),
    };
    let mut matched = 0;
    let mut all = 0;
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
    let is_wanted = |name: &&str| match names.is_empty() {
        true => bench::growth_loads().all(|load| load != *name),
        false => names.iter().any(|wanted| wanted == name),
    };
    let mut figures = Figures::new(Meter { clock, memory });
    for name in benchmark_names().filter(is_wanted) {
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

fn benchmark_names() -> impl Iterator<Item = &'static str> {
    let of_engine = bench::NAMES.into_iter().chain(bench::growth_loads());
    of_engine.chain(check::bench::NAMES).chain([bench::FIX_ALL_GROWTH, PAGE_BROTLI])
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
