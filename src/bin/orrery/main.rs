//! The `orrery` CLI: runs scripts, compares them with recordings, and runs benchmarks.
//!
//! Exit codes: 0 on success, 1 if a comparison finds a difference, 2 on a usage error or an
//! unreadable file.

#[macro_use]
mod print;
mod network;
mod served;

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
use orrery::scenario::{self, ManifestVerdict, Manifests, Runner, Script, Transcript};
use orrery::sim::SharedSort;

/// A cluster makes millions of small, short-lived allocations, which mimalloc handles quickly.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "\
orrery: a deterministic Kubernetes simulator

  orrery run FILE...         run scripts and print them with their actual output
  orrery export FILE         run a script and print its cluster as kind and kubectl commands
  orrery link FILE           encode a script, or a manifest to apply, as a playground link
                             (prints the URL fragment, the part after #)
  orrery open LINK           print the script that a link contains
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
type Outcome = Result<bool, String>;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let outcome = match args.split_first() {
        Some((command, rest)) => match command.as_str() {
            "run" => play(rest),
            "export" => export(rest),
            "link" => link(rest),
            "open" => open(rest),
            "conform" => conform(rest),
            "conform-manifests" => conform_manifests(rest),
            "conform-network" => network::conform(rest),
            "raft-conform" => raft_conform(rest),
            "bench" => measure(rest),
            "serve" => served::serve(rest),
            "help" | "--help" | "-h" => {
                print!("{USAGE}");
                Ok(true)
            }
            _ => Err(format!("unknown command {command:?}\n\n{USAGE}")),
        },
        None => Err(USAGE.to_owned()),
    };
    match outcome {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(1),
        Err(problem) => {
            eprintln!("{}", problem.trim_end());
            ExitCode::from(2)
        }
    }
}

/// Runs `orrery run FILE...`.
fn play(files: &[String]) -> Outcome {
    need(files, "orrery run FILE...")?;
    let mut well = true;
    for file in files {
        let transcript = scenario::run(&read(Path::new(file))?);
        print!("{transcript}");
        well &= transcript.differences().next().is_none();
    }
    Ok(well)
}

/// Runs `orrery export FILE`.
fn export(files: &[String]) -> Outcome {
    let [file] = files else { return Err("usage: orrery export FILE".to_owned()) };
    let script = read(Path::new(file))?;
    let mut runner = Runner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    print!("{}", Export::of(runner.session()).script());
    Ok(true)
}

/// Runs `orrery link FILE`.
fn link(files: &[String]) -> Outcome {
    let [file] = files else { return Err("usage: orrery link FILE".to_owned()) };
    let path = Path::new(file);
    let mut text = text_of(path)?;
    if path.extension().is_some_and(|kind| kind == "yaml" || kind == "yml" || kind == "json") {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        text = scenario::cluster(&Config::teaching(7)) + &scenario::applied(&name, &text);
    }
    let text = with_words(path, &text);
    checked(path, &text)?;
    println!("{}", scenario::link::write(&text));
    Ok(true)
}

/// Runs `orrery open LINK`.
fn open(links: &[String]) -> Outcome {
    let [link] = links else { return Err("usage: orrery open LINK".to_owned()) };
    let hash = link.split_once('#').map_or(link.as_str(), |(_, hash)| hash);
    let read = scenario::link::read(hash).map_err(|error| error.to_string())?;
    print!("{}", read.text);
    if !read.is_whole {
        eprintln!("the link is truncated");
    }
    Ok(read.is_whole)
}

/// Runs `orrery conform [--all] PATH...`.
fn conform(args: &[String]) -> Outcome {
    let (shown_max, paths) = match args.split_first() {
        Some((flag, paths)) if flag == "--all" => (usize::MAX, paths),
        _ => (1, args),
    };
    need(paths, "orrery conform [--all] PATH...")?;
    let mut files = Vec::new();
    for path in paths {
        files.extend(files_below(Path::new(path), "case")?);
    }
    let (mut recorded, mut compared, mut matched) = (0, 0, 0);
    let (mut well, mut lines) = (true, (0, 0));
    for file in &files {
        let transcript = scenario::run(&read(file)?);
        recorded += transcript.commands();
        let score = transcript.score();
        (matched, compared) = (matched + score.0, compared + score.1);
        let of_file = transcript.lines();
        lines = (lines.0 + of_file.0, lines.1 + of_file.1);
        well &= tell(file, &transcript, shown_max);
    }
    // A command is not compared if its output differed between two runs of the real software.
    println!("commands: {recorded} recorded, {compared} compared, {matched} equal");
    println!("{matched} of {compared} commands, {} of {} lines", lines.0, lines.1);
    Ok(well)
}

/// Prints the score line and up to `differences_max` differences. Returns whether there are none.
fn tell(file: &Path, transcript: &Transcript, shown_max: usize) -> bool {
    let (matched, compared) = transcript.score();
    let name = file.file_stem().unwrap_or_default().display();
    println!("{matched}/{compared} {name}");
    let mut equal = true;
    for (command, difference) in transcript.differences().take(shown_max) {
        println!("  command {command}, {difference}");
        equal = false;
    }
    equal
}

/// Runs `orrery conform-manifests DIR`.
fn conform_manifests(args: &[String]) -> Outcome {
    let [folder] = args else { return Err("usage: orrery conform-manifests DIR".to_owned()) };
    let (verdicts, defaulted) = (json(folder, "verdicts.json")?, json(folder, "defaulted.json")?);
    let mut manifests = Manifests::default();
    let (mut all, mut matched) = ([0, 0], [0, 0]);
    for (name, verdict) in verdicts.as_map().into_iter().flat_map(Fields::iter) {
        let recorded = ManifestVerdict {
            exit: verdict.at("exit").as_int().and_then(|exit| exit.try_into().ok()).unwrap_or(0),
            output: verdict.at("output").text().to_owned(),
            defaulted: defaulted.at(name).as_str().map(str::to_owned),
        };
        let text = text_of(&Path::new(folder).join(name.as_str()))?;
        let (verdict, defaults) = manifests.compare(name, &text, &recorded);
        all[0] += 1;
        all[1] += usize::from(recorded.defaulted.is_some());
        matched[0] += usize::from(verdict.is_none());
        matched[1] += usize::from(recorded.defaulted.is_some() && defaults.is_none());
        for (what, difference) in [("verdict", verdict), ("defaulted", defaults)] {
            if let Some(difference) = difference {
                println!("{name}: {what}\n{difference}");
            }
        }
    }
    println!("{} of {} verdicts", matched[0], all[0]);
    println!("{} of {} defaulted", matched[1], all[1]);
    Ok(all == matched)
}

fn json(folder: &str, name: &str) -> Result<Value, String> {
    let text = text_of(&Path::new(folder).join(name))?;
    manifest::parse_json(&text).map_err(|error| format!("{folder}/{name}: {error}"))
}

/// Runs `orrery raft-conform DIR`.
fn raft_conform(args: &[String]) -> Outcome {
    let [folder] = args else { return Err("usage: orrery raft-conform DIR".to_owned()) };
    let folder = Path::new(folder);
    // `dir` is either one suite's directory or the parent of the suites' directories.
    let is_suite = |suite: &Suite| folder.ends_with(suite.folder());
    let place = |suite: Suite| match Suite::ALL.iter().any(is_suite) {
        true => is_suite(&suite).then(|| folder.to_owned()),
        false => Some(folder.join(suite.folder())).filter(|place| place.is_dir()),
    };
    let (mut matched, mut all) = (0, 0);
    for (suite, place) in Suite::ALL.into_iter().filter_map(|suite| Some((suite, place(suite)?))) {
        for file in files_below(&place, "txt")? {
            let name = file.strip_prefix(folder).unwrap_or(&file).display().to_string();
            let result = conform::run(suite, &name, &text_of(&file)?);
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
fn measure(names: &[String]) -> Outcome {
    let all = || bench::NAMES.into_iter().chain([PAGE_BROTLI]);
    if let Some(name) = names.iter().find(|name| all().all(|known| known != name.as_str())) {
        let known = all().collect::<Vec<_>>().join(", ");
        return Err(format!("unknown benchmark {name:?}; available: {known}"));
    }
    let mut figures = Figures::new(Meter { clock, memory });
    for name in all().filter(|name| names.is_empty() || names.iter().any(|wanted| wanted == name)) {
        match figures.measure(name) {
            Some(figure) => println!("{figure}"),
            None => match page_bytes(Path::new("dist")) {
                Some(bytes) => println!("{PAGE_BROTLI} {bytes} B"),
                None => eprintln!("{PAGE_BROTLI}: not built; run `cargo xtask build --release`"),
            },
        }
    }
    Ok(true)
}

/// The benchmark that reports the page's brotli-compressed size, excluding lazily loaded files.
const PAGE_BROTLI: &str = "page-brotli";

/// Returns the time elapsed since the first call.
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
fn page_bytes(folder: &Path) -> Option<u64> {
    let twins = files_below(folder, "br").ok().filter(|twins| !twins.is_empty())?;
    let eager = twins.iter().filter(|twin| !twin.starts_with(folder.join("lazy")));
    Some(eager.filter_map(|twin| Some(fs::metadata(twin).ok()?.len())).sum())
}

fn need(args: &[String], usage: &str) -> Result<(), String> {
    match args.is_empty() {
        true => Err(format!("usage: {usage}")),
        false => Ok(()),
    }
}

fn read(file: &Path) -> Result<Script, String> {
    let text = text_of(file)?;
    // Running a script does not need its lesson texts, but errors in them should be reported.
    checked(file, &with_words(file, &text))?;
    checked(file, &text)
}

/// Returns the script with the lesson texts from the Markdown files next to it appended.
fn with_words(file: &Path, text: &str) -> String {
    scenario::with_words(&file.to_string_lossy(), text, |name| fs::read_to_string(name).ok())
}

/// Parses `text` as a script. Errors are prefixed with the path of the file they occur in.
fn checked(file: &Path, text: &str) -> Result<Script, String> {
    let (script, problems) = Script::parse(text);
    if problems.is_empty() {
        return Ok(script);
    }
    let told = problems.iter().map(|problem| match problem.file.is_empty() {
        true => format!("{}:{problem}", file.display()),
        false => file.with_file_name(problem.to_string()).display().to_string(),
    });
    Err(told.collect::<Vec<_>>().join("\n"))
}

fn text_of(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()))
}

/// Returns `path` if it is a file, or else all files below it that end in `.extension`, sorted.
fn files_below(path: &Path, extension: &str) -> Result<Vec<PathBuf>, String> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let told = |error| format!("{}: {error}", path.display());
    let mut files = Vec::new();
    for entry in fs::read_dir(path).map_err(told)? {
        let entry = entry.map_err(told)?.path();
        if entry.is_dir() || entry.extension().is_some_and(|found| found == extension) {
            files.extend(files_below(&entry, extension)?);
        }
    }
    files.shared_sort();
    Ok(files)
}
