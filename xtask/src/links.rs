//! Follows the `data-trunk` links of `index.html` as Trunk does, so that a build needs only Rust.
//!
//! Invariant: an unsupported link fails the build with an error that quotes it.

use std::path::Path;

use crate::files::{copy, copy_directory, read, write};
use crate::modules::BindgenOutput;
use crate::{Result, tools};

const LINK: &str = "<link data-trunk ";

/// Writes `index.html`, the page's module and every linked file into `dir`.
pub fn follow(module: &BindgenOutput, dir: &Path) -> Result<()> {
    let template = read(&tools::root().join("index.html"))?;
    let mut page = String::new();
    let mut rest = template.as_str();
    while let Some(start) = rest.find(LINK) {
        let end = start + rest[start..].find('>').ok_or("index.html: unclosed link tag")? + 1;
        page.push_str(&rest[..start]);
        page.push_str(&follow_link(&rest[start..end], module, dir)?);
        rest = &rest[end..];
    }
    page.push_str(rest);
    write(&dir.join("index.html"), page)
}

/// Follows one link, and returns the HTML that replaces it.
fn follow_link(link: &str, module: &BindgenOutput, dir: &Path) -> Result<String> {
    let value = |attribute: &str| {
        let from = link.find(&format!(" {attribute}=\""))? + attribute.len() + 3;
        link[from..].split('"').next()
    };
    let unknown = || format!("index.html: `cargo xtask` does not support {link}");
    let source = tools::root().join(value("href").ok_or_else(unknown)?);
    let target = dir.join(value("data-target-path").unwrap_or_default());
    match value("rel").ok_or_else(unknown)? {
        "inline" => return Ok(format!("<style>{}</style>", read(&source)?)),
        "copy-file" => copy(&source, &target.join(source.file_name().unwrap_or_default()))?,
        "copy-dir" => copy_directory(&source, &target)?,
        "rust" => copy_directory(&module.directory, dir)?,
        _ => return Err(unknown()),
    }
    Ok(String::new())
}
