//! The download size of the shipped page, and its budgets.
//!
//! Budgets count brotli bytes. Gzip sizes are printed too, because GitHub Pages serves gzip.

use crate::console::{capture, step};
use crate::files::{files_below, read};
use crate::page::dist;
use crate::{Result, assemble, lesson_pages, manual, scorm, tools};

/// A group of files in `dist/` with a budget.
struct Budget {
    title: &'static str,
    /// Returns whether the file with this path counts.
    includes: fn(&str) -> bool,
    brotli_max: u64,
}

const BUDGETS: [Budget; 3] = [
    Budget { title: "a first visit", includes: is_in_first_visit, brotli_max: 6_000_000 },
    Budget {
        title: "the script for other sites",
        includes: |it| it == "embed/tutorial.js",
        brotli_max: 12_000,
    },
    Budget { title: "the whole site", includes: |_| true, brotli_max: 8_800_000 },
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

/// Writes a brotli file beside every file of `dist/` and prints the sizes. Returns an error message
/// for each budget that is exceeded, and for a poster that states the wrong size.
pub fn compress() -> Result<Vec<String>> {
    let mut files = measure()?;
    // No visit downloads these.
    files.retain(|file| !assemble::LICENSE_FILES.contains(&file.name.as_str()));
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
    errors.extend(poster_error(&files)?);
    Ok(errors)
}

fn is_in_first_visit(name: &str) -> bool {
    let on_demand = [
        "embed/",
        "lazy/pictures",
        scorm::PREFIX,
        assemble::LESSON_FILES,
        assemble::SERVICE_WORKER,
        lesson_pages::DIRECTORY,
        manual::DIRECTORY,
    ];
    !on_demand.iter().any(|prefix| name.starts_with(prefix))
}

/// Returns an error message if the poster of an embed states another size than a click downloads.
fn poster_error(files: &[PageFile]) -> Result<Option<String>> {
    let loaded = files.iter().filter(|file| is_in_first_visit(&file.name));
    let bytes: u64 = loaded.map(|file| file.bytes[1]).sum();
    let poster = read(&tools::root().join("embed/index.html"))?;
    let megabytes = bytes as f64 / 1e6;
    let error = || format!("embed/index.html must state {megabytes:.1} MB in both languages");
    Ok((!states_twice(&poster, megabytes)).then(error))
}

/// Returns whether a text has a size, rounded to a tenth, once for each language.
fn states_twice(text: &str, megabytes: f64) -> bool {
    let roundings = [megabytes - BUILD_VARIATION_MB, megabytes + BUILD_VARIATION_MB];
    roundings.iter().any(|size| text.matches(&format!(" {size:.1} MB")).count() == 2)
}

fn measure() -> Result<Vec<PageFile>> {
    let mut paths = files_below(&dist())?;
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
        let name = path.strip_prefix(dist()).expect("files_below stays below");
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
    use super::states_twice;

    #[test]
    fn a_size_between_two_tenths_may_be_stated_as_either() {
        let poster = "약 5.4 MB, about 5.4 MB";
        assert!(states_twice(poster, 5.449) && states_twice(poster, 5.451));
        assert!(!states_twice(poster, 5.48) && !states_twice("about 5.4 MB", 5.4));
    }
}
