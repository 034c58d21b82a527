//! The tools of each base layer, and those that an unknown image is assumed to have.

use super::{Image, ImageBase};
use orrery_userland as userland;

/// BusyBox programs in addition to the common ones.
const BUSYBOX: [&str; 31] = [
    "ash",
    "busybox",
    "chroot",
    "httpd",
    "ifconfig",
    "ip",
    "kill",
    "killall",
    "mount",
    "nc",
    "netstat",
    "nohup",
    "nslookup",
    "pgrep",
    "pidof",
    "ping",
    "pkill",
    "route",
    "sh",
    "sleep",
    "sysctl",
    "tar",
    "timeout",
    "top",
    "traceroute",
    "usleep",
    "vi",
    "watch",
    "wget",
    "xargs",
    "yes",
];
/// Debian programs in addition to the common ones.
const DEBIAN: [&str; 17] = [
    "apt", "apt-get", "bash", "chroot", "dash", "dpkg", "mount", "nice", "nohup", "perl", "setsid",
    "sh", "sleep", "tar", "timeout", "xargs", "yes",
];
/// Common programs that Debian's minimal images lack.
const NOT_IN_DEBIAN: [&str; 10] =
    ["column", "envsubst", "free", "hexdump", "jq", "less", "more", "ps", "uptime", "yq"];
/// Common programs that BusyBox lacks.
const NOT_IN_BUSYBOX: [&str; 5] = ["arch", "column", "envsubst", "jq", "yq"];

/// The tools that `slim` and `alpine` tags lack, unless their base has them.
pub(super) const ONLY_IN_FULL_TAGS: [&str; 4] = ["curl", "git", "ps", "wget"];

/// Returns whether a base layer has a program.
pub(super) fn base_has(base: ImageBase, name: &str) -> bool {
    let is_common = || userland::names().any(|known| known == name);
    match base {
        ImageBase::Scratch => false,
        ImageBase::Busybox | ImageBase::Alpine => {
            BUSYBOX.contains(&name)
                || name == "apk" && base == ImageBase::Alpine
                || !NOT_IN_BUSYBOX.contains(&name) && is_common()
        }
        ImageBase::Debian | ImageBase::Ubuntu | ImageBase::Rhel => {
            // Where `sh` is bash, it has `[[`.
            DEBIAN.contains(&name)
                || matches!(name, "[[" | "dnf" | "yum") && base == ImageBase::Rhel
                || !NOT_IN_DEBIAN.contains(&name) && is_common()
        }
    }
}

/// Returns whether any base layer or well-known image has a tool of this name.
pub(crate) fn is_tool(name: &str) -> bool {
    base_has(ImageBase::Rhel, name)
        || base_has(ImageBase::Alpine, name)
        || Image::all().any(|image| image.list("tools").contains(&name))
}

/// Returns whether an image with an unknown base layer is assumed to have a program.
pub(super) fn is_usual(name: &str) -> bool {
    const BESIDES_DEBIAN: &str = "[[ apk ash curl dig envsubst free host ifconfig ip jq killall nc \
        netstat nslookup pgrep pidof ping pkill ps route ss top traceroute uptime watch wget";
    BESIDES_DEBIAN.split(' ').any(|tool| tool == name) || base_has(ImageBase::Debian, name)
}
