//! The NFS server of a machine: its package, its service, and the mounts that it accepts.
//!
//! Models Debian's nfs-kernel-server. As there, the exports in force are in `/var/lib/nfs/etab`,
//! which `exportfs` and a start of the service copy from `/etc/exports`.
//!
//! Departure: a machine on which the server has never been installed is assumed to export every
//! folder to everyone, without restrictions. Every node is assumed to be able to mount.

mod exports;

pub use self::exports::Export;
pub(crate) use self::exports::ExportTable;
use crate::packages::Package;
use crate::tools::{Effect, Unit};
use crate::{manifest, read_text, systemd};
use orrery_images::NfsAccess;
use orrery_userland::files::{Entry, Files, absolute_path};

/// The server's package.
pub(crate) const PACKAGE: &str = "nfs-kernel-server";
/// The packages and their versions. Guides for other distributions name `nfs-utils`, which here
/// installs the other two.
pub(crate) const PACKAGES: &str =
    "nfs-common=1:2.6.2-4 nfs-kernel-server=1:2.6.2-4 nfs-utils=1:2.6.2-4";
/// The other names of the service.
pub(crate) const ALIASES: [&str; 2] = [PACKAGE, "nfs"];
const EXPORTS: &str = "/etc/exports";
/// The exports in force.
const TABLE: &str = "/var/lib/nfs/etab";
/// The number of the kernel's server threads, which is 0 while the service is stopped.
const THREADS: &str = "/proc/fs/nfsd/threads";
/// The folder that an assumed server exports as `/`, so that such a volume is not its whole disk.
const ASSUMED_ROOT: &str = "/srv/nfs";
const EXAMPLE: &str = "# The folders that NFS clients may mount. See exports(5).\n\
    # /srv/share 192.168.1.0/24(rw,sync,no_subtree_check)\n";
const UNIT: &str = "[Unit]\nDescription=NFS server and services\n\n[Service]\nType=oneshot\n\
    RemainAfterExit=yes\nExecStartPre=-/usr/sbin/exportfs -r\nExecStart=/usr/sbin/rpc.nfsd\n\
    ExecStop=/usr/sbin/rpc.nfsd 0\nExecStopPost=/usr/sbin/exportfs -au\n\
    ExecReload=-/usr/sbin/exportfs -r\n\n[Install]\nWantedBy=multi-user.target\n";

/// The state of a machine's NFS server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Server {
    /// None has been installed, so one is assumed.
    Assumed,
    Stopped,
    /// It serves these exports.
    Running(Vec<Export>),
}

impl Server {
    /// Reads the state from a machine's files.
    pub fn of(files: &dyn Files) -> Self {
        match read_text(THREADS, files) {
            None => Self::Assumed,
            Some(threads) if threads.trim() == "0" => Self::Stopped,
            Some(_) => Self::Running(in_force(files)),
        }
    }

    /// Returns what a client, given by name and address, may do in a folder; `None` if the folder
    /// is not exported to it.
    pub fn access(&self, dir: &str, client: (&str, &str)) -> Option<NfsAccess> {
        let exports = match self {
            Self::Assumed => return Some(NfsAccess::default()),
            Self::Stopped => return None,
            Self::Running(exports) => exports,
        };
        let above = exports.iter().filter(|it| path_within(&it.path, dir).is_some());
        let ranked = above.filter_map(|it| Some((it, it.rank(client)?)));
        // The innermost export counts, and of its entries the most specific.
        let best = ranked.min_by_key(|(it, rank)| (std::cmp::Reverse(it.path.len()), *rank));
        best.map(|(it, _)| it.access())
    }

    /// Returns the folder that a client gets if it mounts `server:path`.
    ///
    /// # Errors
    ///
    /// Returns the message of `mount.nfs`. An assumed server refuses nothing.
    pub fn folder(
        &self,
        (server, path): (&str, &str),
        client: (&str, &str),
        files: &dyn Files,
    ) -> Result<String, String> {
        let dir = absolute_path("/", path);
        let exports = match self {
            Self::Assumed if dir == "/" => return Ok(ASSUMED_ROOT.to_owned()),
            Self::Assumed => return Ok(dir),
            Self::Stopped => return Err("Connection refused".to_owned()),
            Self::Running(exports) => exports,
        };
        let exists = |dir: &str| files.stat(dir).is_ok_and(|entry| entry.is_dir());
        let mut visible = exports.iter().filter(|it| it.rank(client).is_some());
        // The client tries NFSv4 first, whose paths start at the export with `fsid=0`.
        let root = visible.clone().find(|it| it.is_root());
        let below_root = root.map(|root| absolute_path(&root.path, &dir[1..]));
        match below_root.filter(|dir| exists(dir)) {
            Some(dir) => Ok(dir),
            None if !exists(&dir) => Err(missing_folder(server, path)),
            None if self.access(&dir, client).is_some() => Ok(dir),
            None if visible.any(|it| path_within(&dir, &it.path).is_some()) => {
                Err("mounting a folder above the exported ones is not simulated".to_owned())
            }
            None => Err(format!("access denied by server while mounting {server}:{path}")),
        }
    }
}

/// Returns the message of `mount.nfs` for a folder that the server lacks.
pub fn missing_folder(server: &str, path: &str) -> String {
    format!("mounting {server}:{path} failed, reason given by server: No such file or directory")
}

/// Returns `path` relative to `dir`, if it is that folder or is inside it. Both are absolute.
pub fn path_within<'a>(dir: &str, path: &'a str) -> Option<&'a str> {
    let rest = path.strip_prefix(dir.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// Returns the files of the server's package.
pub(crate) fn package_files() -> Vec<(String, Entry)> {
    let unit = systemd::unit_path(Unit::Nfs);
    vec![(EXPORTS.to_owned(), Entry::text(EXAMPLE)), (unit, Entry::text(UNIT))]
}

/// Returns what the installation of these packages does to the service. Debian's package enables
/// and starts it, whereas the distributions that have `nfs-utils` leave it stopped.
pub(crate) fn after_install(packages: &[Package]) -> Vec<Effect> {
    let has = |name: &str| packages.iter().any(|it| it.name == name);
    if !has(PACKAGE) {
        return Vec::new();
    }
    if has("nfs-utils") {
        return vec![Effect::Stop(Unit::Nfs)];
    }
    let link = systemd::symlink(&systemd::unit_path(Unit::Nfs));
    let enable = Effect::Put(systemd::enabling_link(Unit::Nfs.name()).into(), link);
    vec![enable, Effect::Start(Unit::Nfs)]
}

/// Returns the exports in force.
pub(crate) fn in_force(files: &dyn Files) -> Vec<Export> {
    let mut table = ExportTable::default();
    table.read(TABLE, &read_text(TABLE, files).unwrap_or_default());
    table.exports
}

/// Reads `/etc/exports` and the tables in `/etc/exports.d`.
pub(crate) fn configured(files: &dyn Files) -> ExportTable {
    let mut table = ExportTable::default();
    table.read(EXPORTS, &read_text(EXPORTS, files).unwrap_or_default());
    for (name, text, _) in manifest::read_text_files("/etc/exports.d", files) {
        if name.ends_with(".exports") {
            table.read(&format!("/etc/exports.d/{name}"), &text);
        }
    }
    table
}

/// Returns the write that puts exports into force.
pub(crate) fn enforce(all: &[Export]) -> Effect {
    Effect::Write(TABLE.to_owned(), exports::format_table(all).into())
}

/// Returns the writes with which the service starts or stops.
pub fn set_running(on: bool, files: &dyn Files) -> Vec<Effect> {
    let all = if on { configured(files).exports } else { Vec::new() };
    let threads = if on { "8\n" } else { "0\n" };
    vec![enforce(&all), Effect::Write(THREADS.to_owned(), threads.into())]
}
