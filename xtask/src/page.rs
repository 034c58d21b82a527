//! Builds the page: `cargo xtask build`, `package` and `picture`.
//!
//! `dist/` holds the whole page with relative URLs, so it can be served from any path. Invariant:
//! it holds the files of exactly one build, and a failed build leaves the previous one in place.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use crate::console::run;
use crate::files::{self, with_path};
use crate::modules::{self, Module, Profile};
use crate::tools::Bindgen;
use crate::{Result, assemble, links, manual, scorm, size, tools, unknown_argument, web};

/// What `serve` and `build` leave out without Node.js. `docs/reference/upgrading.md` lists it too.
const WITHOUT_NODE: &str = "\
-- Node.js 26 or newer not found. The playground and its iframes work, but the build leaves out
   - the scripts for other sites: embed/orrery.js, orrery.classic.js and tutorial.js
   - the manual, and the reader of linked tutorials
   - the code editor, for which a plain text area stands in
   - the export of pictures, videos and SCORM packages
   - the recordings, so every embed downloads the engine";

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
            size::compress(&dist()).map(drop)
        }
        [single] if single == "--single-file" => {
            build_page(Profile::Release, &dist())?;
            let file = tools::root().join("target/single/orrery.html");
            web::write("packing the page as one file", "single-file/pack.mjs", &file)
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
    web::write("packing the page for npm", "npm/pack.mjs", &tools::root().join("target/npm"))
}

/// Runs `cargo xtask picture`: builds the page and takes the pictures with these names, or all.
pub fn picture(names: &[String]) -> Result<()> {
    if let Some(flag) = names.iter().find(|name| name.starts_with('-')) {
        return Err(unknown_argument("picture", flag));
    }
    build_page(Profile::Release, &dist())?;
    run(tools::browser_script()?.arg("tests/e2e/picture.mjs").args(names))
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
            // Only the tests build in the background. A warning must not stop a site's publication.
            cargo.envs(tools::is_ci().then_some(("CARGO_BUILD_WARNINGS", "deny")));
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

    /// Installs the npm packages and wasm-bindgen, then waits for cargo.
    fn wait(&mut self) -> Result<()> {
        let installed = match tools::has_node() {
            true => tools::install_npm_packages(web::PACKAGE),
            false => Ok(()),
        };
        let prepared = installed.and_then(|()| tools::bindgen(Bindgen::Plain));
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
        links::follow(&modules::bind(self.profile, Module::Page)?, &staging)?;
        complete(self.profile, &staging, self.has_manual)?;
        files::remove_directory(directory)?;
        fs::rename(&staging, directory).map_err(with_path(directory))
    }
}

/// Returns the output directory of `build`.
pub fn dist() -> PathBuf {
    tools::root().join("dist")
}

/// Makes a whole site of `dir`, which has what the links of `index.html` name. The engine must be
/// compiled.
pub fn complete(profile: Profile, dir: &Path, has_manual: bool) -> Result<()> {
    assemble::start_module(dir)?;
    assemble::inline_icon(dir)?;
    assemble::add_downloads(&modules::bind(profile, Module::Engine)?, dir)?;
    if tools::has_node() {
        // The bundles and the manual come afterwards, because they are minified already.
        if profile != Profile::Dev {
            web::write("minifying", "build/minify.mjs", dir)?;
        }
        web::write("bundling the scripts", "build/bundle.mjs", dir)?;
    } else {
        println!("{WITHOUT_NODE}");
    }
    if has_manual {
        manual::add(dir)?;
    }
    if profile != Profile::Dev {
        assemble::add_licenses(dir)?;
    }
    scorm::write_file_list(dir)?;
    // The worker keeps a whole build, and `serve` adds the manual later.
    if profile == Profile::Release && has_manual {
        assemble::add_service_worker(dir)?;
    }
    Ok(())
}
