//! The download size of the shipped page, and its budgets.
//!
//! Budgets count brotli bytes. Gzip sizes are printed too, because GitHub Pages serves gzip.

use std::path::Path;

use crate::console::{capture, step};
use crate::files::{files_below, read};
use crate::{Result, assemble, lesson_pages, manual, recordings, scorm, tools};

/// A group of files in `dist/` with a budget.
struct Budget {
    title: &'static str,
    /// Returns whether the file with this path counts.
    includes: fn(&str) -> bool,
    brotli_max: u64,
}

const BUDGETS: [Budget; 5] = [
    Budget { title: "a first visit", includes: is_in_first_visit, brotli_max: 6_150_000 },
    Budget { title: "a recorded lesson", includes: is_in_recorded_lesson, brotli_max: 1_440_000 },
    Budget {
        title: "the script for tutorials",
        includes: |it| it == "embed/tutorial.js",
        brotli_max: 20_000,
    },
    Budget {
        title: "the script for embeds",
        includes: |it| it == "embed/orrery.js",
        brotli_max: 20_000,
    },
    Budget { title: "the whole site", includes: |_| true, brotli_max: 10_020_000 },
];
/// The number of files listed for each budget, largest first.
const ROWS_MAX: usize = 20;
/// Builds of one commit differ in size by the paths that they contain.
const BUILD_VARIATION_MB: f64 = 0.02;

struct PageFile {
    /// The path relative to `dist/`.
    name: String,
    /// The raw, brotli and gzip sizes.
    bytes: [u64; 3],
}

/// Writes a brotli file beside every file of the page in `dir` and prints the sizes. Returns an
/// error message for each budget that is exceeded, and for a poster that states the wrong size.
pub fn compress(dir: &Path) -> Result<Vec<String>> {
    let mut files = measure(dir)?;
    // No visit downloads these.
    files.retain(|file| !assemble::LICENSE_FILES.contains(&file.name.as_str()));
    // These repeat files that are counted, and the offline copy gets them in their place.
    files.retain(|file| !file.name.starts_with(assemble::OFFLINE_PACKS));
    files.sort_by_key(|file| std::cmp::Reverse(file.bytes[1]));
    let mut errors = Vec::new();
    for Budget { title, includes, brotli_max } in BUDGETS {
        let part: Vec<&PageFile> = files.iter().filter(|file| includes(&file.name)).collect();
        println!("{:>10} {:>10} {:>10}  {title}", "bytes", "brotli", "gzip");
        part.iter().take(ROWS_MAX).for_each(|file| print_row(file.bytes, &file.name));
        let total = [0, 1, 2].map(|column| part.iter().map(|file| file.bytes[column]).sum());
        print_row(total, &format!("total of {} (brotli budget {brotli_max})", part.len()));
        if total[1] > brotli_max {
            errors.push(format!("{title}: {} bytes, over the budget of {brotli_max}", total[1]));
        }
    }
    let poster = read(&tools::root().join("web/poster/index.html"))?;
    errors.extend(poster_error(&poster, "data-live", &files, is_in_first_visit));
    errors.extend(poster_error(&poster, "data-recorded", &files, is_in_recorded_lesson));
    Ok(errors)
}

fn is_in_first_visit(name: &str) -> bool {
    let on_demand = [
        "embed/",
        "lazy/descriptions",
        "lazy/pictures",
        recordings::DIRECTORY,
        scorm::PREFIX,
        assemble::LESSON_FILES,
        assemble::SERVICE_WORKER,
        lesson_pages::DIRECTORY,
        manual::DIRECTORY,
    ];
    !on_demand.iter().any(|prefix| name.starts_with(prefix))
}

/// Returns whether the embed of the rollout's figure, one of the longest recordings, downloads a
/// file. It needs neither the first cluster, nor its story, nor the examples.
fn is_in_recorded_lesson(name: &str) -> bool {
    let is_for_page =
        !name.starts_with("lazy/") && !name.ends_with(".bin") || name.ends_with(".css");
    is_in_first_visit(name) && is_for_page && !name.starts_with("examples-")
        || name.ends_with("/deployment-rollout.bin")
        || name.ends_with("/glossary.ko.md.txt")
}

/// Returns an error message unless an attribute of the poster states the size of what a click
/// downloads, from Brotli to gzip.
fn poster_error(
    poster: &str,
    attribute: &str,
    files: &[PageFile],
    is_loaded: fn(&str) -> bool,
) -> Option<String> {
    let loaded = files.iter().filter(|file| is_loaded(&file.name));
    let total = |column: usize| loaded.clone().map(|file| file.bytes[column]).sum::<u64>();
    let [brotli, gzip] = [1, 2].map(|column| total(column) as f64 / 1e6);
    let stated =
        poster.split(&format!("{attribute}=\"")).nth(1).and_then(|it| it.split('"').next());
    let error = format!("web/poster/index.html must have {attribute}=\"{brotli:.1}–{gzip:.1} MB\"");
    (!stated.is_some_and(|stated| states(stated, brotli, gzip))).then_some(error)
}

/// Returns whether a text such as `1.3–1.8 MB` has both sizes, rounded to a tenth.
fn states(text: &str, brotli: f64, gzip: f64) -> bool {
    let is_rounded = |stated: &str, megabytes: f64| {
        let roundings = [megabytes - BUILD_VARIATION_MB, megabytes + BUILD_VARIATION_MB];
        roundings.iter().any(|size| stated == format!("{size:.1}"))
    };
    let range = text.strip_suffix(" MB").and_then(|range| range.split_once('–'));
    range.is_some_and(|(least, most)| is_rounded(least, brotli) && is_rounded(most, gzip))
}

fn measure(dir: &Path) -> Result<Vec<PageFile>> {
    let mut paths = files_below(dir)?;
    paths.retain(|path| path.extension().is_none_or(|extension| extension != "br"));
    let table = step("compressing the page", || {
        let mut compress = tools::cargo();
        compress.args(["run", "--quiet", "--profile", "tools", "--package", "compress", "--"]);
        capture(compress.args(&paths))
    })?;
    let mut sizes = table.split_whitespace().map_while(|size| size.parse::<u64>().ok());
    let mut files = Vec::new();
    for path in &paths {
        let mut next = || sizes.next().ok_or("`compress` printed too few sizes");
        let name = path.strip_prefix(dir).expect("files_below stays below");
        let name = name.to_string_lossy().replace('\\', "/");
        files.push(PageFile { name, bytes: [next()?, next()?, next()?] });
    }
    Ok(files)
}

fn print_row([raw, brotli, gzip]: [u64; 3], name: &str) {
    println!("{raw:>10} {brotli:>10} {gzip:>10}  {name}");
}

#[cfg(test)]
mod tests {
    use super::states;

    #[test]
    fn a_size_between_two_tenths_may_be_stated_as_either() {
        let poster = "5.4–7.2 MB";
        assert!(states(poster, 5.449, 7.2) && states(poster, 5.451, 7.2));
        assert!(!states(poster, 5.48, 7.2) && !states(poster, 5.4, 7.3));
        assert!(!states("5.4 MB", 5.4, 5.4));
    }
}
