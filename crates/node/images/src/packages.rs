//! Package managers in containers: `apk`, `apt-get`, `pip` and others.
//!
//! No package is downloaded. The command says so and succeeds, and the container has the package's
//! programs from then on, as far as they are simulated.

use super::images::{BINARY, base_name};
use super::launch::{failed, not_simulated};
use super::view::View;
use orrery_sim::{declined, wrap};
use orrery_userland::ProgramState;
use orrery_userland::files::{FileKind, Files};

/// The package managers.
pub(crate) const MANAGERS: [&str; 7] = ["apk", "apt", "apt-get", "dnf", "pip", "pip3", "yum"];

/// The programs of the packages whose names begin with a prefix. Any other package has a program
/// of its own name.
const PROGRAMS: [(&str, &str); 15] = [
    ("apache2-utils", "ab"),
    ("bind", "dig host nslookup"),
    ("default-mysql", "mysql mysqladmin"),
    ("dnsutils", "dig host nslookup"),
    ("gettext", "envsubst"),
    ("iproute", "ip ss"),
    ("iputils", "ping"),
    ("mariadb", "mariadb mysql mysqladmin"),
    ("mysql", "mysql mysqladmin"),
    ("net-tools", "ifconfig netstat route"),
    ("netcat", "nc"),
    ("postgresql", "pg_isready psql"),
    ("procps", "free pgrep ps top uptime"),
    ("redis", "redis-cli"),
    ("vim", "vi"),
];

fn path_of(program: &str) -> String {
    format!("/usr/local/bin/{}", base_name(program))
}

impl View<'_> {
    /// Returns whether the container has a program, from its image or from a package.
    pub(super) fn has_installed(&self, name: &str, is_main: bool) -> bool {
        let container = self.container();
        let installed =
            || container.writable_layer.get(path_of(name).as_str())?.as_ref()?.kind.text();
        container.config.has_program(name, is_main) && !self.has_removed(name)
            || installed().is_some_and(|it| it == BINARY)
    }

    /// Returns whether the file of one of the image's programs was deleted or moved.
    pub(crate) fn has_removed(&self, name: &str) -> bool {
        let layer = &self.container().writable_layer;
        let is_whiteout = |dir: &str| {
            layer.get(format!("{dir}/{}", base_name(name)).as_str()).is_some_and(Option::is_none)
        };
        !layer.is_empty() && ["/bin", "/usr/bin"].into_iter().any(is_whiteout)
    }
}

/// Runs a package manager.
pub(crate) fn run(view: &mut View<'_>, manager: &str, args: &[&str]) -> ProgramState {
    let mut operands = args.iter().filter(|arg| !arg.starts_with('-'));
    let command = operands.next().copied().unwrap_or_default();
    if !matches!(command, "add" | "clean" | "install" | "update" | "upgrade") {
        return not_simulated(format!("{manager} {command}").trim_end());
    }
    // pip falls back to the user's home directory.
    let is_pip = manager.starts_with("pip");
    if view.container().config.place.uid != 0 && !is_pip {
        return failed(100, format!("{manager}: could not lock the database: Permission denied\n"));
    }
    for package in operands.map(|operand| operand.split('=').next().unwrap_or_default()) {
        let known = PROGRAMS.iter().find(|(prefix, _)| !is_pip && package.starts_with(prefix));
        for program in known.map_or(package, |(_, programs)| programs).split(' ') {
            let path = path_of(program);
            let written = view.write(&path, FileKind::Text(BINARY.into()));
            if let Err(error) = written.and_then(|()| view.set_mode(&path, 0o755))
                && !is_pip
            {
                return failed(100, wrap!(error, "{manager}: cannot install {package}: {error}\n"));
            }
        }
    }
    failed(0, declined!("{manager} {command}: not simulated; assumed to succeed\n"))
}
