//! Joins the modules of `embed/` into the scripts that other sites load, each with one request.
//!
//! It needs no Node.js, and works line by line: an import takes one line and renames nothing, the
//! modules share one scope, and no string may depend on its indentation, or have a line that looks
//! like a comment.

use std::path::{Path, PathBuf};

use crate::files::{read, remove_directory, write};
use crate::{Result, tools};

/// Replaces the sources in the page's directory `dir` with the joined scripts.
pub fn add(dir: &Path) -> Result<()> {
    let module = join("orrery.js")?;
    write(&dir.join("embed/orrery.js"), format!("{module}export {{ embed }};\n"))?;
    write(&dir.join("embed/orrery.classic.js"), classic(&module))?;
    write(&dir.join("embed/tutorial.js"), classic(&join("tutorial.js")?))?;
    remove_directory(&dir.join("embed/src"))
}

/// Returns a module as a classic script, which another origin loads without CORS.
fn classic(module: &str) -> String {
    let body = module.replace("import.meta.url", "document.currentScript.src");
    format!("(() => {{\n\"use strict\";\n{body}}})();\n")
}

/// Returns a module with all that it imports, in ASCII: browsers may decode a classic script in the
/// encoding of the page that loads it.
fn join(entry: &str) -> Result<String> {
    let script = inline(&tools::root().join("embed").join(entry), &mut Vec::new())?;
    let escaped = script.encode_utf16().map(|unit| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    });
    Ok(escaped.collect())
}

/// Returns the code of `file`, with that of each module not yet `included` in place of its import.
fn inline(file: &Path, included: &mut Vec<PathBuf>) -> Result<String> {
    let mut script = String::new();
    for line in read(file)?.lines() {
        let is_comment =
            ["//", "/**", "* ", "*/"].iter().any(|it| line.trim_start().starts_with(it));
        if is_comment || matches!(line.trim(), "" | "*") {
            continue;
        }
        if !line.starts_with("import ") {
            script += line.strip_prefix("export ").unwrap_or(line).trim_start();
            script.push('\n');
            continue;
        }
        let unsupported = || format!("{}: `cargo xtask` does not support {line}", file.display());
        let module = file.with_file_name(imported_path(line).ok_or_else(unsupported)?);
        if !included.contains(&module) {
            included.push(module.clone());
            script += &inline(&module, included)?;
        }
    }
    Ok(script)
}

/// Returns the path in `import { a, b } from "./PATH";`.
fn imported_path(line: &str) -> Option<&str> {
    let (names, path) = line.strip_prefix("import {")?.split_once("} from \"./")?;
    if names.contains(" as ") { None } else { path.strip_suffix("\";") }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_script_is_ascii_and_has_each_module_once() {
        for entry in ["orrery.js", "tutorial.js"] {
            let script = join(entry).unwrap();
            assert!(script.is_ascii() && !script.contains("\nimport "), "{entry}");
            // JavaScript would let one module's function silently replace another's.
            let mut names = BTreeSet::new();
            for function in script.split("\nfunction ").skip(1) {
                let (name, _) = function.split_once('(').unwrap();
                assert!(names.insert(name), "{entry} has two functions named {name}");
            }
            assert!(names.contains("findBlocks"), "{entry}");
        }
    }

    #[test]
    fn an_import_that_cannot_be_joined_is_refused() {
        assert_eq!(imported_path("import { a, b } from \"./src/a.js\";"), Some("src/a.js"));
        for line in ["import {", "import { a as b } from \"./a.js\";", "import { a } from \"a\";"] {
            assert_eq!(imported_path(line), None, "{line}");
        }
    }
}
