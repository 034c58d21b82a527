//! Assembles `index.html` and the files it references into one directory.
//!
//! Its `data-trunk` links list the page's files in Trunk's syntax, so `trunk serve` works too. URLs
//! become relative. Invariant: an unsupported link fails the build with an error that quotes it.

use std::fs;
use std::path::Path;

use crate::console::{run, step};
use crate::files::{copy, copy_directory, digest, files_below, read, with_path, write};
use crate::modules::BindgenOutput;
use crate::{Result, embed_scripts, lesson_pages, library, recordings, scorm, tools};

const LINK: &str = "<link data-trunk ";
/// The `index.html` element that receives the content-hashed file names.
const DOWNLOADS: &str = "id=\"downloads\"";
/// The directory of the lessons' scripts and texts, which the page downloads one by one. They are
/// in a subdirectory named by their hash, so an open tab never gets those of another build.
pub const LESSON_FILES: &str = "lazy/lessons/";
/// The page's own license and those of its dependencies. The page never requests them.
pub const LICENSE_FILES: [&str; 2] = ["LICENSE", "NOTICES.txt"];
/// The service worker, which `editor/offline.mjs` writes.
pub const SERVICE_WORKER: &str = "service-worker.js";

/// Adds the engine, its recordings, the examples and the lessons to the page in `dir`, and lists
/// them in its `index.html`. Also adds the lessons' static pages and the scripts for other sites.
pub fn add_downloads(engine: &BindgenOutput, dir: &Path) -> Result<()> {
    copy_directory(&engine.directory, &dir.join("lazy"))?;
    let examples = library::bundle()?;
    lesson_pages::add(&examples, dir)?;
    embed_scripts::add(dir)?;
    // The first paint does not wait for the lessons' titles, and each lesson comes when it opens.
    let (lessons, manifests): (Vec<_>, Vec<_>) =
        orrery_bundle::unpack(&examples).partition(|(path, _)| path.starts_with("lessons/"));
    let lesson_files = add_lesson_files(&lessons, dir)?;
    let mut attributes = format!("{DOWNLOADS} data-engine=\"lazy/{}\"", engine.name);
    attributes += &format!(" data-lesson-files=\"{lesson_files}\"");
    let mut add = |stem: &str, extension: &str, content: &[u8]| {
        let name = format!("{stem}-{}.{extension}", digest(content));
        let key = stem.trim_start_matches("lazy/");
        attributes += &format!(" data-{key}=\"{name}\"");
        write(&dir.join(name), content)
    };
    let titles = lessons.into_iter().map(|(path, text)| (path, library::summary_of(path, text)));
    add("examples", "txt", orrery_bundle::pack(manifests).as_bytes())?;
    add("lazy/lessons", "txt", orrery_bundle::pack(titles).as_bytes())?;
    attributes += &recordings::add(engine, &examples, dir)?;
    let file = dir.join("index.html");
    let page = read(&file)?;
    if !page.contains(DOWNLOADS) {
        return Err(format!("index.html has no element with {DOWNLOADS}"));
    }
    write(&file, page.replacen(DOWNLOADS, &attributes, 1))?;
    scorm::write_file_list(dir)
}

/// Writes the lessons' files into the page in `dir`, and returns their directory in it.
fn add_lesson_files(lessons: &[(&str, &str)], dir: &Path) -> Result<String> {
    let bundle = orrery_bundle::pack(lessons.iter().copied());
    let directory = format!("{LESSON_FILES}{}/", digest(bundle.as_bytes()));
    for (path, text) in lessons {
        let file = path.rsplit('/').next().unwrap_or(path);
        write(&dir.join(format!("{directory}{file}.txt")), text)?;
    }
    Ok(directory)
}

/// Copies the page's module and everything that `index.html` links to into `dir`.
pub fn add_page(module: &BindgenOutput, dir: &Path) -> Result<()> {
    let name = &module.name;
    copy_directory(&module.directory, dir)?;
    let template = read(&tools::root().join("index.html"))?;
    let mut page = String::new();
    let mut rest = template.as_str();
    while let Some(start) = rest.find(LINK) {
        let end = start + rest[start..].find('>').ok_or("index.html: unclosed link tag")? + 1;
        page.push_str(&rest[..start]);
        page.push_str(&process_link(&rest[start..end], name, dir)?);
        rest = &rest[end..];
    }
    page.push_str(rest);
    let wasm = dir.join(format!("{name}_bg.wasm"));
    let size = fs::metadata(&wasm).map_err(with_path(&wasm))?.len();
    let page = page.replace("</body>", &format!("{}</body>", start_script(name, size)));
    write(&dir.join("index.html"), page)
}

/// Adds `LICENSE_FILES` to the page in `dir`. Without Node.js it adds only the page's own license.
pub fn add_licenses(dir: &Path) -> Result<()> {
    let [license, notices] = LICENSE_FILES;
    copy(&tools::root().join(license), &dir.join(license))?;
    if !tools::has_node() {
        println!("-- Node.js 20 or newer not found: the page lacks {notices}; do not publish it");
        return Ok(());
    }
    step("collecting the license notices", || {
        run(tools::node()?.arg("page/notices.mjs").arg(dir.join(notices)))
    })?;
    scorm::write_file_list(dir)
}

/// Adds `SERVICE_WORKER` to the page in `dir`. It holds the hash of every file, so it comes last.
pub fn add_service_worker(dir: &Path) -> Result<()> {
    if !tools::has_node() {
        println!("-- Node.js 20 or newer not found: the page does not work offline");
        return Ok(());
    }
    step("writing the service worker", || run(tools::node()?.arg("editor/offline.mjs").arg(dir)))
}

/// Writes the site's URL into the pages in `dir`. Link previews need an absolute image URL.
pub fn set_site_url(dir: &Path, url: &str) -> Result<()> {
    if !url.starts_with("http") || url.contains(['"', '<']) {
        return Err(format!("--site needs the page's URL, such as https://…/, not {url}"));
    }
    let file = dir.join("index.html");
    let absolute = format!("content=\"{}/embed/card.png\"", url.trim_end_matches('/'));
    write(&file, read(&file)?.replace("content=\"embed/card.png\"", &absolute))?;
    for file in files_below(&dir.join(lesson_pages::DIRECTORY))? {
        write(&file, read(&file)?.replace("content=\"../embed/card.png\"", &absolute))?;
    }
    Ok(())
}

/// Processes a `data-trunk` link and returns the HTML that replaces it.
fn process_link(link: &str, name: &str, dir: &Path) -> Result<String> {
    let value = |attribute: &str| {
        let from = link.find(&format!(" {attribute}=\""))? + attribute.len() + 3;
        link[from..].split('"').next()
    };
    let unknown = || format!("index.html: `cargo xtask` does not support {link}");
    let source = tools::root().join(value("href").ok_or_else(unknown)?);
    let file_name = source.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let target = dir.join(value("data-target-path").unwrap_or_default());
    Ok(match value("rel").ok_or_else(unknown)? {
        "inline" => format!("<style>{}</style>", read(&source)?),
        // Chromium refetches an icon file whenever the URL changes, which happens on every command,
        // so the icon is inlined. The file is for the other pages.
        "icon" => {
            copy(&source, &dir.join(&file_name))?;
            format!("<link rel=\"icon\" href=\"{}\" />", data_url(&read(&source)?))
        }
        "copy-file" => {
            copy(&source, &target.join(file_name))?;
            String::new()
        }
        "copy-dir" => {
            copy_directory(&source, &target)?;
            String::new()
        }
        // The first paint needs the module, so it is preloaded.
        "rust" => format!(
            "<link rel=\"modulepreload\" href=\"./{name}.js\" />\
             <link rel=\"preload\" href=\"./{name}_bg.wasm\" as=\"fetch\" \
             type=\"application/wasm\" crossorigin />"
        ),
        _ => return Err(unknown()),
    })
}

/// Returns an SVG image as a `data:` URL.
fn data_url(svg: &str) -> String {
    let line = svg.split_whitespace().collect::<Vec<_>>().join(" ");
    let escaped = line.chars().map(|c| match c {
        '"' | '#' | '%' | '&' | '<' | '>' => format!("%{:02X}", u32::from(c)),
        _ => c.to_string(),
    });
    format!("data:image/svg+xml,{}", escaped.collect::<String>())
}

/// Returns the script tag that starts the page, whose module has `size` bytes.
fn start_script(name: &str, size: u64) -> String {
    let arguments = format!("\"./{name}.js\",\"./{name}_bg.wasm\",{size}");
    format!("<script type=\"module\">orrery.start({arguments})</script>")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_lesson_moves_every_lesson_file() {
        let dir = tools::scratch_dir().unwrap().join("lesson-files");
        let add = |text| add_lesson_files(&[("lessons/x/a.case", text)], &dir).unwrap();
        let before = add("beat\n");
        assert!(before.starts_with(LESSON_FILES));
        assert_eq!(add("beat\n"), before);
        assert_ne!(add("task\n"), before);
        assert_eq!(read(&dir.join(before).join("a.case.txt")).unwrap(), "beat\n");
    }

    #[test]
    fn the_site_url_reaches_the_preview_image_of_every_page() {
        let dir = tools::scratch_dir().unwrap().join("site-url");
        copy(&tools::root().join("index.html"), &dir.join("index.html")).unwrap();
        lesson_pages::add(&library::tests::sample(), &dir).unwrap();
        set_site_url(&dir, "https://example.org/k8s/").unwrap();
        for page in ["index.html", "lessons/shop.ko.html", "lessons/index.en.html"] {
            let html = read(&dir.join(page)).unwrap();
            assert!(html.contains("content=\"https://example.org/k8s/embed/card.png\""), "{page}");
        }
    }
}
