//! Builds the page: `cargo xtask build`, `package`, and the Trunk hooks.
//!
//! `dist/` holds the whole page with relative URLs, so it can be served from any path. Invariant:
//! it holds the files of exactly one build, and a failed build leaves the previous one in place.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use crate::console::{run, step};
use crate::files::{self, with_path};
use crate::modules::{self, Module, Profile};
use crate::tools::Bindgen;
use crate::{Result, assemble, manual, size, tools, unknown_argument};

/// Runs `cargo xtask build`.
pub fn build(args: &[String]) -> Result<()> {
    match args {
        [] => build_page(Profile::Dev, &dist()),
        [release, rest @ ..] if release == "--release" => {
            let site = match rest {
                [] => None,
                [flag, url] if flag == "--site" => Some(url),
                [other, ..] => return Err(unknown_argument("build", other)),
            };
            build_page(Profile::Release, &dist())?;
            if let Some(url) = site {
                assemble::set_site_url(&dist(), url)?;
                assemble::add_service_worker(&dist())?;
            }
            size::compress().map(drop)
        }
        [single] if single == "--single-file" => {
            build_page(Profile::Release, &dist())?;
            let file = tools::root().join("target/single/orrery.html");
            run(tools::node()?.arg("page/single/pack.mjs").arg(file))
        }
        [other, ..] => Err(unknown_argument("build", other)),
    }
}

/// Runs `cargo xtask package`.
pub fn package(args: &[String]) -> Result<()> {
    if let Some(argument) = args.first() {
        return Err(unknown_argument("package", argument));
    }
    build_page(Profile::Release, &dist())?;
    step("packing the page for npm", || {
        run(tools::node()?.arg("page/npm/pack.mjs").arg(tools::root().join("target/npm")))
    })
}

/// Runs `cargo xtask picture`: builds the page and takes the pictures with these names, or all.
pub fn picture(names: &[String]) -> Result<()> {
    if let Some(flag) = names.iter().find(|name| name.starts_with('-')) {
        return Err(unknown_argument("picture", flag));
    }
    build_page(Profile::Release, &dist())?;
    run(tools::browser_script()?.arg("tests/e2e/picture.mjs").args(names))
}

/// Runs `cargo xtask editor`, Trunk's pre-build hook.
pub fn editor(args: &[String]) -> Result<()> {
    if let Some(argument) = args.first() {
        return Err(unknown_argument("editor", argument));
    }
    bundle_editor()
}

/// Runs `cargo xtask engine`, Trunk's post-build hook, which adds the engine and the examples to
/// Trunk's staging directory. A release build also gets the manual.
pub fn engine(args: &[String]) -> Result<()> {
    if let Some(argument) = args.first() {
        return Err(unknown_argument("engine", argument));
    }
    let staging = env::var_os("TRUNK_STAGING_DIR")
        .ok_or("Trunk runs this command; use `trunk build` or `cargo xtask build`")?;
    let is_release = env::var_os("TRUNK_PROFILE").is_some_and(|profile| profile == "release");
    let profile = if is_release { Profile::Release } else { Profile::Dev };
    run(&mut modules::compile(profile, &[Module::Engine])?)?;
    assemble::add_downloads(&modules::bind(profile, Module::Engine)?, Path::new(&staging))?;
    if is_release { manual::add(Path::new(&staging)) } else { Ok(()) }
}

/// Compiles the page and assembles it in `directory`.
pub fn build_page(profile: Profile, directory: &Path) -> Result<()> {
    Build::start(profile, false)?.finish(directory)
}

/// A page build in progress.
///
/// Link-time optimization of a release module uses one core, so other work can run meanwhile. If
/// that work fails, cargo keeps running and the next build finds the modules compiled.
pub struct Build {
    profile: Profile,
    cargo: Child,
    /// The file that captures cargo's output; `None` for a foreground build.
    log: Option<PathBuf>,
    has_manual: bool,
}

impl Build {
    /// Starts compiling both modules.
    pub fn start(profile: Profile, in_background: bool) -> Result<Self> {
        let mut cargo = modules::compile(profile, &[Module::Page, Module::Engine])?;
        if in_background {
            // At this priority the build overlaps the other steps and uses the cores they leave
            // idle.
            cargo = tools::niced(cargo, 5);
        }
        cargo.stdin(Stdio::null());
        println!("-- compiling the page{}", if in_background { " in the background" } else { "" });
        let mut log = None;
        if in_background {
            let path = tools::scratch_dir()?.join("page.log");
            let file = fs::File::create(&path).map_err(with_path(&path))?;
            cargo.stderr(file.try_clone().map_err(with_path(&path))?).stdout(file);
            log = Some(path);
        }
        let cargo = cargo.spawn().map_err(|error| format!("cannot start cargo: {error}"))?;
        Ok(Self { profile, cargo, log, has_manual: true })
    }

    /// Prepares the editor and wasm-bindgen, then waits for cargo.
    fn wait(&mut self) -> Result<()> {
        let prepared = bundle_editor().and_then(|()| tools::bindgen(Bindgen::Plain));
        let status = self.cargo.wait().map_err(|error| format!("waiting for cargo: {error}"))?;
        if let Some(log) = &self.log {
            print!("{}", fs::read_to_string(log).unwrap_or_default());
        }
        if !status.success() {
            return Err(format!("the page does not compile ({status})"));
        }
        prepared.map(drop)
    }

    /// Leaves out the manual, for a caller that adds it later.
    pub fn without_manual(self) -> Self {
        Self { has_manual: false, ..self }
    }

    /// Waits for the modules and assembles the page in `directory`.
    pub fn finish(mut self, directory: &Path) -> Result<()> {
        self.wait()?;
        let staging = directory.with_extension("staging");
        files::remove_directory(&staging)?;
        assemble::add_page(&modules::bind(self.profile, Module::Page)?, &staging)?;
        assemble::add_downloads(&modules::bind(self.profile, Module::Engine)?, &staging)?;
        if self.profile != Profile::Dev && tools::has_node() {
            step("minifying", || run(tools::node()?.arg("editor/shorten.mjs").arg(&staging)))?;
        }
        if self.has_manual {
            manual::add(&staging)?;
        }
        if self.profile != Profile::Dev {
            assemble::add_licenses(&staging)?;
        }
        // The worker keeps a whole build, and `serve` adds the manual later.
        if self.profile == Profile::Release && self.has_manual {
            assemble::add_service_worker(&staging)?;
        }
        files::remove_directory(directory)?;
        fs::rename(&staging, directory).map_err(with_path(directory))
    }
}

/// Returns the output directory of `build`.
pub fn dist() -> PathBuf {
    tools::root().join("dist")
}

/// Bundles the code editor. Without Node.js the page falls back to a plain text area.
fn bundle_editor() -> Result<()> {
    let bundle_dir = tools::root().join("editor/dist");
    fs::create_dir_all(&bundle_dir).map_err(with_path(&bundle_dir))?;
    if !tools::has_node() {
        println!("-- Node.js 20 or newer not found: a plain text area replaces the editor");
        return Ok(());
    }
    tools::install_npm_packages("editor")?;
    run(tools::node()?.arg("editor/build.mjs"))
}
