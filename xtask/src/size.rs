//! The download size of the shipped page, and its budgets.
//!
//! Budgets count brotli bytes. Gzip sizes are printed too, because GitHub Pages serves gzip.

use crate::console::{capture, step};
use crate::files::{files_below, read};
use crate::page::dist;
use crate::{Result, assemble, lesson_pages, manual, scorm, tools};

/// A group of files in `dist/` with a budget.
struct Part {
    title: &'static str,
    /// The path prefix of this part's files. A file belongs to the last part that matches.
    prefix: &'static str,
    brotli_max: u64,
}

/// The export code, which a visit loads only for the Share dialog.
const PICTURES: &str = "lazy/pictures";
const PARTS: [Part; 12] = [
    Part { title: "the page", prefix: "", brotli_max: 1_113_000 },
    Part { title: "editor, API reference and styles", prefix: "lazy/", brotli_max: 273_300 },
    Part { title: "picture and video export", prefix: PICTURES, brotli_max: 75_000 },
    Part { title: "SCORM packing", prefix: scorm::PREFIX, brotli_max: 16_000 },
    Part { title: "the engine", prefix: "lazy/engine-", brotli_max: 3_885_000 },
    Part { title: "the lessons' titles", prefix: "lazy/lessons-", brotli_max: 20_000 },
    // A script and two texts for each lesson. A learner downloads two files at a time.
    Part { title: "the lessons", prefix: assemble::LESSON_FILES, brotli_max: 520_000 },
    Part { title: "files for other sites", prefix: "embed/", brotli_max: 72_000 },
    Part { title: "the script for embeds", prefix: "embed/orrery.js", brotli_max: 5_500 },
    Part { title: "the script for tutorials", prefix: "embed/tutorial.js", brotli_max: 9_999 },
    // Two pages for each lesson, and the indexes. A reader downloads one at a time.
    Part { title: "static lesson pages", prefix: lesson_pages::DIRECTORY, brotli_max: 630_000 },
    // Its pages and pictures, the text to search, and the Markdown reader.
    Part { title: "the manual", prefix: manual::DIRECTORY, brotli_max: 800_000 },
];
/// The number of files listed for each part, largest first.
const ROWS_MAX: usize = 20;

struct PageFile {
    /// The path relative to `dist/`.
    name: String,
    /// The raw, brotli and gzip sizes.
    bytes: [u64; 3],
}

/// Writes a brotli file beside every file of `dist/` and prints the sizes. Returns an error message
/// for each part that is over its budget, and for a poster that states the wrong size.
pub fn compress() -> Result<Vec<String>> {
    let mut files = measure()?;
    // No visit downloads these.
    files.retain(|file| !assemble::LICENSE_FILES.contains(&file.name.as_str()));
    files.sort_by_key(|file| std::cmp::Reverse(file.bytes[1]));
    let mut errors = Vec::new();
    for (index, Part { title, brotli_max, .. }) in PARTS.iter().enumerate() {
        let part_of = |name: &str| PARTS.iter().rposition(|part| name.starts_with(part.prefix));
        let part: Vec<_> = files.iter().filter(|file| part_of(&file.name) == Some(index)).collect();
        println!("{:>10} {:>10} {:>10}  {title}", "bytes", "brotli", "gzip");
        part.iter().take(ROWS_MAX).for_each(|file| print_row(file.bytes, &file.name));
        let total = [0, 1, 2].map(|column| part.iter().map(|file| file.bytes[column]).sum());
        print_row(total, &format!("total of {} (brotli budget {brotli_max})", part.len()));
        if total[1] > *brotli_max {
            errors.push(format!("{title}: {} bytes, over the budget of {brotli_max}", total[1]));
        }
    }
    errors.extend(poster_error(&files)?);
    Ok(errors)
}

/// Returns an error message if the poster of an embed states another size than a click downloads.
fn poster_error(files: &[PageFile]) -> Result<Option<String>> {
    let is_loaded = |name: &str| {
        let others = [
            "embed/",
            PICTURES,
            scorm::PREFIX,
            assemble::LESSON_FILES,
            lesson_pages::DIRECTORY,
            manual::DIRECTORY,
        ];
        !others.iter().any(|prefix| name.starts_with(prefix))
    };
    let loaded = files.iter().filter(|file| is_loaded(&file.name));
    let bytes: u64 = loaded.map(|file| file.bytes[1]).sum();
    let size = format!(" {:.1} MB", bytes as f64 / 1e6);
    let is_stated = read(&tools::root().join("embed/index.html"))?.matches(&size).count() == 2;
    Ok((!is_stated).then(|| format!("embed/index.html must state{size} in both languages")))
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
