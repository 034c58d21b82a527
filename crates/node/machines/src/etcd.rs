//! etcd's flags, as they refer to a machine's files and ports.

use super::components::Flag;
use super::launch::LaunchConfig;
use super::manifest::ContainerFs;
use orrery_api::Str;
use orrery_userland::files::Files;

/// kubeadm's data directory.
pub const DATA_DIR: &str = "/var/lib/etcd";

/// Returns the scheme, host and port of each URL in a flag's value.
pub fn endpoints(urls: &str) -> impl Iterator<Item = (&str, &str, u16)> {
    urls.split(',').filter_map(|url| {
        let (scheme, address) = url.split_once("://").unwrap_or(("https", url));
        let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
        Some((scheme, if host == "localhost" { "127.0.0.1" } else { host }, port.parse().ok()?))
    })
}

/// Returns the value of a flag. The last one counts.
pub fn value<'a>(flags: &'a [Flag], name: &str) -> Option<&'a str> {
    flags.iter().rfind(|flag| flag.name == name).map(|flag| flag.value.as_str())
}

/// Returns the host path of an etcd's `--data-dir`; `None` if its pod does not mount it, so that
/// the data lasts only as long as the container.
pub fn data_dir(launch: &LaunchConfig, files: &dyn Files) -> Option<String> {
    ContainerFs { pod: &launch.pod, files }.path(value(&launch.flags(), "data-dir")?)
}

/// Returns the text of the file that a flag names, as the program sees it.
pub fn file(launch: &LaunchConfig, flag: &str, files: &dyn Files) -> Option<Str> {
    let entry = ContainerFs { pod: &launch.pod, files }.entry(value(&launch.flags(), flag)?);
    entry.ok()?.kind.text().cloned()
}
