//! How large the page is that is shipped.
//!
//! Every file has a brotli twin beside it: servers can hand those out as they are, and they are
//! what is measured. What the page loads only when it is needed lies in `dist/lazy/`, what it hands
//! to other pages in `dist/embed/`; everything else counts towards the budget.

use std::fs;
use std::path::{Path, PathBuf};

use crate::console::{run, step};
use crate::page::{dist, files_below};
use crate::{Result, tools};

/// Everything before the lazy part, compressed, must fit: about three seconds on a slow phone line.
const BUDGET_BYTES: u64 = 450_000;
/// The same with what brings a cluster up and does the first Apply, compressed: little more than a
/// second over 10 Mbit/s.
const CLUSTER_BYTES_MAX: u64 = 1_800_000;
/// The lazy part, compressed: the cluster, which starts when it has come, the code editor and the
/// sentences of the API reference.
/// Hardly more than there is, so that nobody makes it larger without saying so here.
const LAZY_BYTES_MAX: u64 = 3_610_000;
/// The second part of the engine, uncompressed. The page compiles it on the spot when it is needed
/// early, and Chromium refuses that for more than 8 MiB.
const REST_BYTES_MAX: u64 = 8 << 20;
/// `orrery.js`, compressed: other people's pages load it.
const SCRIPT_BYTES_MAX: u64 = 3_000;

/// One file of the page, its address relative to `dist/`.
struct PageFile {
    name: String,
    raw_bytes: u64,
    brotli_bytes: u64,
}

/// The folders of `dist/`, each with what it is for; the first is everything else.
const PARTS: [(&str, &str); 3] =
    [("", "loaded at once"), ("lazy", "loaded when needed"), ("embed", "for other pages")];

impl PageFile {
    /// Which of [`PARTS`] it belongs to.
    fn part(&self) -> &'static str {
        let folder = self.name.split_once('/').map_or("", |(folder, _)| folder);
        PARTS.iter().find(|(part, _)| *part == folder).map_or("", |(part, _)| part)
    }
}

/// Writes a brotli twin beside every file of `dist/`.
pub fn compress() -> Result<()> {
    step("compressing the page with brotli", || {
        let mut compress = tools::cargo();
        compress.args(["run", "--quiet", "--profile", "tools", "--package", "compress", "--"]);
        run(compress.args(files_below(&dist())?))
    })
}

/// Prints the sizes of the last release build.
pub fn show() -> Result<()> {
    print(&sizes()?);
    Ok(())
}

/// Prints the sizes of the last release build and refuses a page over its budget, or with a lazy
/// part that has grown.
pub fn check() -> Result<()> {
    let files = sizes()?;
    print(&files);
    let bytes = |part: &str| -> u64 {
        files.iter().filter(|file| file.part() == part).map(|file| file.brotli_bytes).sum()
    };
    let (first_bytes, lazy_bytes) = (bytes(""), bytes("lazy"));
    if first_bytes > BUDGET_BYTES {
        return Err(format!(
            "the page is {first_bytes} bytes compressed, over its budget of {BUDGET_BYTES}; make \
             it smaller or load the new part lazily, from dist/lazy/"
        ));
    }
    let brings_up = |file: &&PageFile| file.name.starts_with("lazy/engine-");
    let cluster_bytes =
        first_bytes + files.iter().find(brings_up).map_or(0, |engine| engine.brotli_bytes);
    println!("{cluster_bytes} bytes until there is a cluster, compressed");
    if cluster_bytes > CLUSTER_BYTES_MAX {
        return Err(format!(
            "{cluster_bytes} bytes are loaded until there is a cluster, compressed, more than the \
             {CLUSTER_BYTES_MAX} of CLUSTER_BYTES_MAX"
        ));
    }
    if lazy_bytes > LAZY_BYTES_MAX {
        return Err(format!(
            "what is loaded after the page is {lazy_bytes} bytes compressed, more than the \
             {LAZY_BYTES_MAX} of LAZY_BYTES_MAX; make it smaller, or admit it there"
        ));
    }
    let rest = files.iter().find(|file| file.name.starts_with("lazy/rest-"));
    let rest_bytes = rest.map_or(0, |rest| rest.raw_bytes);
    if rest_bytes > REST_BYTES_MAX {
        return Err(format!(
            "the second part of the engine is {rest_bytes} bytes, more than the {REST_BYTES_MAX} \
             that Chromium compiles on the spot; make it smaller, or cut it in two"
        ));
    }
    let script = files.iter().find(|file| file.name == "embed/orrery.js");
    let script_bytes = script.map_or(0, |script| script.brotli_bytes);
    if script_bytes > SCRIPT_BYTES_MAX {
        return Err(format!(
            "orrery.js is {script_bytes} bytes compressed, more than the {SCRIPT_BYTES_MAX} that \
             other people's pages were promised"
        ));
    }
    Ok(())
}

fn twin_of(file: &Path) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(".br");
    PathBuf::from(name)
}

/// Every file of the last release build with its sizes, largest first.
fn sizes() -> Result<Vec<PageFile>> {
    let length = |path: &Path| {
        fs::metadata(path).map(|data| data.len()).map_err(|error| {
            format!("{}: {error}; run `cargo xtask build --release` first", path.display())
        })
    };
    let mut files = Vec::new();
    for path in files_below(&dist())? {
        if path.extension().is_some_and(|extension| extension == "br") {
            continue;
        }
        let name = path.strip_prefix(dist()).expect("files_below stays below");
        files.push(PageFile {
            name: name.to_string_lossy().replace('\\', "/"),
            raw_bytes: length(&path)?,
            brotli_bytes: length(&twin_of(&path))?,
        });
    }
    files.sort_by_key(|file| std::cmp::Reverse(file.brotli_bytes));
    Ok(files)
}

fn print(files: &[PageFile]) {
    for (folder, title) in PARTS {
        let part: Vec<_> = files.iter().filter(|file| file.part() == folder).collect();
        println!("{:>10} {:>10}  {title}", "bytes", "brotli");
        for file in &part {
            println!("{:>10} {:>10}  {}", file.raw_bytes, file.brotli_bytes, file.name);
        }
        let raw_bytes: u64 = part.iter().map(|file| file.raw_bytes).sum();
        let brotli_bytes: u64 = part.iter().map(|file| file.brotli_bytes).sum();
        println!("{raw_bytes:>10} {brotli_bytes:>10}  together");
    }
}
