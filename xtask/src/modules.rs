//! The two WebAssembly modules, page and engine: compiled by cargo, then processed by wasm-bindgen.
//!
//! Invariant: wasm-bindgen reruns only for a module that cargo has rebuilt, so editing one module
//! does not affect the other, and editing a lesson or a stylesheet affects neither.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::Result;
use crate::console::{run, step};
use crate::files::{self, with_path};
use crate::tools::{self, Bindgen};

/// The build profile of the modules.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    /// Quick to compile.
    Dev,
    /// Small and fast, as shipped.
    Release,
    /// As shipped, with the engine's benchmarks added.
    Bench,
}

/// One WebAssembly module.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Module {
    /// The Leptos UI.
    Page,
    /// The simulation.
    Engine,
}

/// The output of wasm-bindgen for one module.
pub struct BindgenOutput {
    /// The directory with `NAME.js` and `NAME_bg.wasm`.
    pub directory: PathBuf,
    /// The base file name, which ends with the module's digest.
    pub name: String,
}

impl Profile {
    /// Returns the name of the cargo profile.
    const fn name(self) -> &'static str {
        match self {
            Self::Dev => "serve",
            Self::Release | Self::Bench => "page",
        }
    }
}

impl Module {
    /// Returns the cargo package and the prefix of the module's file names in the page.
    const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Page => ("playground", "playground"),
            Self::Engine => ("orrery-wasm", "engine"),
        }
    }
}

/// Returns the command that compiles `modules`.
pub fn compile(profile: Profile, modules: &[Module]) -> Result<Command> {
    tools::ensure_wasm_target()?;
    let mut cargo = tools::cargo();
    cargo.args(["build", "--target", tools::WASM_TARGET, "--profile", profile.name()]);
    for module in modules {
        cargo.args(["--package", module.names().0]);
    }
    if profile == Profile::Bench && modules.contains(&Module::Engine) {
        cargo.args(["--features", "orrery-wasm/bench"]);
    }
    Ok(cargo)
}

/// Runs wasm-bindgen on a compiled module, unless its output is up to date.
pub fn bind(profile: Profile, module: Module) -> Result<BindgenOutput> {
    let (package, stem) = module.names();
    let output = tools::target()?.join(tools::WASM_TARGET).join(profile.name());
    let compiled = output.join(format!("{}.wasm", package.replace('-', "_")));
    // The output depends on the wrapper too, and its name must change with it.
    let mut input = fs::read(&compiled).map_err(with_path(&compiled))?;
    input.extend(tools::BINDGEN_SOURCE.bytes());
    let name = format!("{stem}-{}", files::digest(&input));
    let home = output.join("bound").join(stem);
    let directory = home.join(&name);
    if !directory.is_dir() {
        let mut bindgen = Command::new(tools::bindgen(Bindgen::Plain)?);
        // An interrupted run must not look complete.
        let staging = home.join("staging");
        files::remove_directory(&home)?;
        step(&format!("running wasm-bindgen on the {stem}"), || {
            let reorder = (profile != Profile::Dev).then_some("--reorder");
            run(bindgen.arg(&compiled).arg(&staging).arg(&name).args(reorder))
        })?;
        fs::rename(&staging, &directory).map_err(with_path(&directory))?;
    }
    Ok(BindgenOutput { directory, name })
}
