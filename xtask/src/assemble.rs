//! `index.html` and what it names, put together in one folder.
//!
//! Its links with `data-trunk` say which files the page is made of, in the terms of Trunk, so that
//! `trunk serve` works as well. Addresses become relative. Invariant: a link that is not understood
//! stops the build with its text.

use std::fs;
use std::path::Path;

use crate::files::{at, copy, copy_directory, digest, read, write};
use crate::modules::Bound;
use crate::{Result, tools};

const LINK: &str = "<link data-trunk ";
/// The element of `index.html` that gets the names of the files with a digest.
const DOWNLOADS: &str = "id=\"downloads\"";

/// Adds the engine, its preview and the examples to the page in `folder`, and names them in its
/// `index.html`.
pub fn add_downloads(engine: &Bound, folder: &Path) -> Result<()> {
    copy_directory(&engine.directory, &folder.join("lazy"))?;
    let mut attributes = format!("{DOWNLOADS} data-engine=\"lazy/{}\"", engine.name);
    let mut add = |key: &str, extension: &str, content: &[u8]| {
        let name = format!("{key}-{}.{extension}", digest(content));
        attributes += &format!(" data-{key}=\"{name}\"");
        write(&folder.join(name), content)
    };
    let examples = orrery_bundle::pack_directory(&tools::root().join("examples"));
    add("examples", "txt", examples.map_err(|error| error.to_string())?.as_bytes())?;
    if let Some(preview) = &engine.preview {
        add("preview", "bin", &fs::read(preview).map_err(at(preview))?)?;
    }
    let file = folder.join("index.html");
    let page = read(&file)?;
    if !page.contains(DOWNLOADS) {
        return Err(format!("index.html has no element with {DOWNLOADS}"));
    }
    write(&file, page.replacen(DOWNLOADS, &attributes, 1))
}

/// Puts the page's module and everything that `index.html` links to into `folder`.
pub fn add_page(module: &Bound, folder: &Path) -> Result<()> {
    let name = &module.name;
    copy_directory(&module.directory, folder)?;
    let template = read(&tools::root().join("index.html"))?;
    let mut page = String::new();
    let mut rest = template.as_str();
    while let Some(start) = rest.find(LINK) {
        let end = start + rest[start..].find('>').ok_or("index.html: a link has no end")? + 1;
        page.push_str(&rest[..start]);
        page.push_str(&place(&rest[start..end], name, folder)?);
        rest = &rest[end..];
    }
    page.push_str(rest);
    let page = page.replace("</body>", &format!("{}</body>", start(name)));
    write(&folder.join("index.html"), page)
}

/// Tells the page in `folder` its address. Previews of links need it: only whole addresses count
/// there.
pub fn settle(folder: &Path, address: &str) -> Result<()> {
    const PICTURE: &str = "content=\"embed/card.png\"";
    if !address.starts_with("http") || address.contains(['"', '<']) {
        return Err(format!("--site wants the page's address, such as https://…/, not {address}"));
    }
    let file = folder.join("index.html");
    let whole = format!("content=\"{}/embed/card.png\"", address.trim_end_matches('/'));
    write(&file, read(&file)?.replace(PICTURE, &whole))
}

/// Does what a link asks for, and returns what stands in its place.
fn place(link: &str, name: &str, folder: &Path) -> Result<String> {
    let value = |attribute: &str| {
        let from = link.find(&format!(" {attribute}=\""))? + attribute.len() + 3;
        link[from..].split('"').next()
    };
    let unknown = || format!("index.html: `cargo xtask` does not understand {link}");
    let source = tools::root().join(value("href").ok_or_else(unknown)?);
    let file_name = source.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let target = folder.join(value("data-target-path").unwrap_or_default());
    Ok(match value("rel").ok_or_else(unknown)? {
        "inline" => format!("<style>{}</style>", read(&source)?),
        // Chromium asks for an icon's file again whenever the address changes, which it does with
        // every command. So the page holds its icon; the file is for the pages beside it.
        "icon" => {
            copy(&source, &folder.join(&file_name))?;
            format!("<link rel=\"icon\" href=\"{}\" />", data_address(&read(&source)?))
        }
        "copy-file" => {
            copy(&source, &target.join(file_name))?;
            String::new()
        }
        "copy-dir" => {
            copy_directory(&source, &target)?;
            String::new()
        }
        // Needed for the first paint, so ahead of everything else.
        "rust" => format!(
            "<link rel=\"modulepreload\" href=\"./{name}.js\" />\
             <link rel=\"preload\" href=\"./{name}_bg.wasm\" as=\"fetch\" \
             type=\"application/wasm\" crossorigin />"
        ),
        _ => return Err(unknown()),
    })
}

/// An SVG picture as an address that holds it.
fn data_address(svg: &str) -> String {
    let line = svg.split_whitespace().collect::<Vec<_>>().join(" ");
    let escaped = line.chars().map(|letter| match letter {
        '"' | '#' | '%' | '&' | '<' | '>' => format!("%{:02X}", u32::from(letter)),
        _ => letter.to_string(),
    });
    format!("data:image/svg+xml,{}", escaped.collect::<String>())
}

/// What starts the page.
fn start(name: &str) -> String {
    format!("<script type=\"module\">orrery.start(\"./{name}.js\",\"./{name}_bg.wasm\")</script>")
}
