//! Checks for every tool before the first step, so that a missing one costs seconds.
//!
//! Invariant: a missing tool is installed, or its message has the command that installs it.

use std::collections::BTreeSet;
use std::process::Command;

use super::generators;
use crate::console::{output, run};
use crate::{Result, tools};

/// Something that a step needs besides cargo.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tool {
    Git,
    /// rustfmt and Clippy.
    Linters,
    /// Rust's standard library for WebAssembly.
    Wasm,
    Node,
    Chromium,
    /// Chromium's WebDriver server, through which wasm-bindgen-test runs.
    ChromeDriver,
    Trunk,
    /// The Korean font with which the layout tests measure text.
    Fonts,
    Firefox,
    WebKit,
    Kubectl,
    Python,
    /// MkDocs Material and VitePress.
    Generators,
}

impl Tool {
    /// Returns whether its tests are skipped without it, outside CI.
    fn is_optional(self) -> bool {
        matches!(self, Self::Firefox | Self::WebKit | Self::Kubectl | Self::Python)
    }

    /// Finds or installs the tool.
    fn ensure(self) -> Result<()> {
        match self {
            Self::Git => tools::ensure_program("git"),
            Self::Linters => ensure_linters(),
            Self::Wasm => tools::ensure_wasm_target(),
            Self::Node => tools::node().and_then(|_| tools::ensure_program(tools::NPM)),
            Self::Chromium => {
                tools::chromium()?;
                tools::headless_shell();
                Ok(())
            }
            Self::ChromeDriver => tools::chromedriver().map(drop),
            Self::Trunk => tools::trunk().map(drop),
            Self::Fonts => ensure_fonts(),
            Self::Firefox => tools::firefox()?.map(drop).ok_or_else(|| {
                "Firefox is missing. Set FIREFOX, or run: sudo apt-get install firefox-esr".into()
            }),
            Self::WebKit => tools::webkit_driver()?.map(drop).ok_or_else(|| {
                let packages = tools::WEBKIT_PACKAGES.join(" ");
                format!("WebKitGTK is missing. On Debian, run: sudo apt-get install {packages}")
            }),
            Self::Kubectl => tools::kubectl()?.map(drop).ok_or_else(|| {
                let package = tools::KUBECTL_PACKAGE;
                format!("kubectl is missing. Set KUBECTL, or run: conda install -c conda-forge {package}")
            }),
            Self::Python if std::env::var_os("PYTHON").is_some() => Ok(()),
            Self::Python => tools::ensure_program("python3"),
            Self::Generators => generators::install().map(drop),
        }
    }
}

/// Finds or installs the tools, and fails with a line for each required one that is missing.
pub fn check(needed: BTreeSet<Tool>) -> Result<()> {
    let mut missing = Vec::new();
    for tool in needed {
        let Err(advice) = tool.ensure() else { continue };
        if tool.is_optional() && !tools::is_ci() {
            println!("-- some tests will be skipped: {advice}");
        } else {
            missing.push(advice);
        }
    }
    if missing.is_empty() { Ok(()) } else { Err(missing.join("\n")) }
}

fn ensure_linters() -> Result<()> {
    let has = |command: &str| output(tools::cargo().args([command, "--version"])).is_some();
    if has("fmt") && has("clippy") {
        return Ok(());
    }
    run(Command::new("rustup").args(["component", "add", "rustfmt", "clippy"]))
}

fn ensure_fonts() -> Result<()> {
    // macOS and Windows come with a Korean font.
    if !cfg!(target_os = "linux") {
        return Ok(());
    }
    let is_installed = || {
        let families = output(Command::new("fc-list").args([":lang=ko", "family"]));
        families.is_some_and(|families| families.contains("Noto Sans CJK"))
    };
    tools::ensure_packages("Noto Sans CJK", &["fontconfig", "fonts-noto-cjk"], is_installed)
}
