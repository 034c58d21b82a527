//! The two hooks of `Trunk.toml`, which make Trunk's output the whole site.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use crate::console::run;
use crate::files::{copy_directory, with_path};
use crate::modules::{self, Module, Profile};
use crate::{Result, assemble, page, size, tools, unknown_argument};

/// Runs `cargo xtask pre-build`, which installs what Trunk's own build needs.
pub fn pre_build(args: &[String]) -> Result<()> {
    if let Some(argument) = args.first() {
        return Err(unknown_argument("pre-build", argument));
    }
    tools::ensure_wasm_target()
}

/// Runs `cargo xtask post-build`, which completes the site in Trunk's staging directory.
pub fn post_build(args: &[String]) -> Result<()> {
    if let Some(argument) = args.first() {
        return Err(unknown_argument("post-build", argument));
    }
    let staging = env::var_os("TRUNK_STAGING_DIR")
        .map(PathBuf::from)
        .ok_or("Trunk runs this command; use `trunk build` or `cargo xtask build`")?;
    let is_release = env::var_os("TRUNK_PROFILE").is_some_and(|profile| profile == "release");
    let profile = if is_release { Profile::Release } else { Profile::Dev };
    // Beside the page, which is up to date, the engine's crates get the features of xtask's build.
    run(&mut modules::compile(profile, &[Module::Page, Module::Engine])?)?;
    if is_release {
        reorder_page(&staging)?;
    }
    page::complete(profile, &staging, true)?;
    if is_release { size::compress(&staging).map(drop) } else { Ok(()) }
}

/// Replaces Trunk's bindings of the page's module with reordered ones, which compress better.
fn reorder_page(staging: &Path) -> Result<()> {
    let name = assemble::page_module(staging)?;
    for file in [format!("{name}.js"), format!("{name}_bg.wasm")] {
        let path = staging.join(file);
        fs::remove_file(&path).map_err(with_path(&path))?;
    }
    copy_directory(&modules::bind(Profile::Release, Module::Page)?.directory, staging)
}
