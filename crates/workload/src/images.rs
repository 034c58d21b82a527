//! Well-known container images: their programs, userland and default command.
//!
//! Based on the images' Dockerfiles. An unknown image is assumed to contain the command it is
//! given.

use super::{Reference, http, short_name};
use orrery_api::Str;
use orrery_programs::{self as programs, Flavour};
use orrery_sim::Duration;

/// An image's base layer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ImageBase {
    /// No base: only the image's own program.
    Scratch,
    /// BusyBox or Alpine.
    Busybox,
    /// Debian or a similar distribution.
    Debian,
}

/// A well-known image.
#[derive(Clone, Copy, Debug)]
pub struct Image {
    name: &'static str,
    pub base: ImageBase,
    /// Programs it has in addition to those of its base.
    has: &'static [&'static str],
    /// The default command.
    pub command: &'static [&'static str],
    /// True if `args` always go to the default program, as with `ENTRYPOINT`.
    pub has_entrypoint: bool,
    /// The default UID.
    pub user: u32,
}

const fn image(
    name: &'static str,
    base: ImageBase,
    has: &'static [&'static str],
    command: &'static [&'static str],
) -> Image {
    Image { name, base, has, command, has_entrypoint: false, user: 0 }
}

impl Image {
    const fn with_entrypoint(self) -> Self {
        Self { has_entrypoint: true, ..self }
    }

    const fn with_user(self, user: u32) -> Self {
        Self { user, ..self }
    }
}

/// BusyBox programs in addition to the common ones.
const BUSYBOX: [&str; 22] = [
    "ash",
    "busybox",
    "httpd",
    "ifconfig",
    "ip",
    "killall",
    "nc",
    "netstat",
    "nslookup",
    "pgrep",
    "pidof",
    "ping",
    "route",
    "sh",
    "sleep",
    "tar",
    "timeout",
    "top",
    "traceroute",
    "usleep",
    "vi",
    "wget",
];
/// Debian programs in addition to the common ones.
const DEBIAN: [&str; 13] = [
    "apt", "apt-get", "bash", "dash", "dpkg", "nice", "nohup", "perl", "setsid", "sh", "sleep",
    "tar", "timeout",
];
/// Common programs that Debian's minimal images lack.
const NOT_IN_DEBIAN: [&str; 6] = ["free", "jq", "less", "more", "ps", "uptime"];
/// Common programs that BusyBox lacks.
const NOT_IN_BUSYBOX: [&str; 2] = ["arch", "jq"];

const NETSHOOT: &[&str] = &[
    "bash", "curl", "dig", "host", "iptables", "jq", "nc", "nslookup", "ping", "ps", "ss",
    "telnet", "tcpdump", "wget",
];
const PYTHON: &[&str] = &["curl", "git", "pip", "ps", "python", "python3", "wget"];

/// Sorted by name.
#[rustfmt::skip]
static IMAGES: &[Image] = &[
    image("almalinux", ImageBase::Debian, &["curl"], &["bash"]),
    image("alpine", ImageBase::Busybox, &["apk"], &["sh"]),
    image("amazonlinux", ImageBase::Debian, &["curl"], &["bash"]),
    image("bash", ImageBase::Busybox, &["bash"], &["bash"]),
    image("bitnami/kubectl", ImageBase::Debian, &["kubectl"], &["kubectl", "--help"]).with_user(1001),
    image("busybox", ImageBase::Busybox, &[], &["sh"]),
    image("centos", ImageBase::Debian, &["curl", "ps"], &["bash"]),
    image("coredns", ImageBase::Scratch, &["coredns"], &["coredns"]).with_entrypoint(),
    image("curlimages/curl", ImageBase::Busybox, &["curl"], &["curl", "--help"]).with_user(100),
    image("debian", ImageBase::Debian, &[], &["bash"]),
    image("e2e-test-images/agnhost", ImageBase::Busybox, &["agnhost", "curl", "dig"], &["agnhost", "pause"]),
    image("e2e-test-images/jessie-dnsutils", ImageBase::Debian, &["dig", "nslookup"], &["sleep", "infinity"]),
    image("etcd", ImageBase::Scratch, &["etcd", "etcdctl", "etcdutl"], &["etcd"]),
    image("fedora", ImageBase::Debian, &["curl"], &["bash"]),
    image("flannel-io/flannel", ImageBase::Busybox, &["flanneld", "install-conf"], &["flanneld"]),
    image("flannel-io/flannel-cni-plugin", ImageBase::Busybox, &[], &["sh"]),
    image("google-samples/hello-app", ImageBase::Scratch, &["hello-app"], &["hello-app"]),
    image("google-samples/kubernetes-bootcamp", ImageBase::Debian, &["curl", "node"], &["node", "server.js"]),
    image("hashicorp/http-echo", ImageBase::Scratch, &["http-echo"], &["http-echo"]).with_entrypoint(),
    image("hello-world", ImageBase::Scratch, &["hello"], &["hello"]),
    image("httpd", ImageBase::Debian, &["ab", "httpd", "httpd-foreground"], &["httpd-foreground"]),
    image("jocatalin/kubernetes-bootcamp", ImageBase::Debian, &["curl", "node"], &["node", "server.js"]),
    image("kube-apiserver", ImageBase::Scratch, &["kube-apiserver"], &["kube-apiserver"]),
    image("kube-controller-manager", ImageBase::Scratch, &["kube-controller-manager"], &["kube-controller-manager"]),
    image("kube-proxy", ImageBase::Debian, &["iptables", "kube-proxy"], &["kube-proxy"]),
    image("kube-scheduler", ImageBase::Scratch, &["kube-scheduler"], &["kube-scheduler"]),
    image("mariadb", ImageBase::Debian, &["mariadb", "mariadb-admin", "mariadbd", "mysql", "mysqladmin", "mysqld"], &["mariadbd"]),
    image("memcached", ImageBase::Debian, &["memcached"], &["memcached"]).with_user(11211),
    image("mongo", ImageBase::Debian, &["mongod", "mongosh"], &["mongod"]),
    image("mysql", ImageBase::Debian, &["mysql", "mysqladmin", "mysqld"], &["mysqld"]),
    image("nginx", ImageBase::Debian, &["curl", "nginx"], &["nginx", "-g", "daemon off;"]),
    image("nicolaka/netshoot", ImageBase::Busybox, NETSHOOT, &["bash"]),
    image("node", ImageBase::Debian, &["curl", "node", "npm", "ps", "wget"], &["node"]),
    image("pause", ImageBase::Scratch, &["pause"], &["pause"]),
    image("perl", ImageBase::Debian, &["curl", "perl", "ps", "wget"], &["perl", "-de0"]),
    image("polinux/stress", ImageBase::Busybox, &["stress"], &["stress", "--verbose"]),
    image("postgres", ImageBase::Debian, &["pg_isready", "postgres", "psql"], &["postgres"]),
    image("python", ImageBase::Debian, PYTHON, &["python3"]),
    image("redis", ImageBase::Debian, &["redis-cli", "redis-server"], &["redis-server"]),
    image("rockylinux", ImageBase::Debian, &["curl"], &["bash"]),
    image("ruby", ImageBase::Debian, &["curl", "ps", "ruby", "wget"], &["irb"]),
    image("ubuntu", ImageBase::Debian, &["pgrep", "pidof", "ps", "top"], &["bash"]),
];

impl Image {
    /// Looks up a well-known image by reference.
    pub fn find(image: &str) -> Option<&'static Self> {
        let reference = Reference::parse(image).ok()?;
        let short = short_name(&reference);
        let named = |name: &str| IMAGES.binary_search_by(|known| known.name.cmp(name)).ok();
        // On other registries, the full path may identify the image too.
        let at = named(short).or_else(|| named(&reference.path))?;
        Some(&IMAGES[at])
    }

    /// Returns whether this tag of the image has the program `name`.
    pub fn has(&self, tag: &str, name: &str) -> bool {
        let name = name.rsplit('/').next().unwrap_or(name);
        let is_alpine = tag.contains("alpine");
        let is_slim = tag.contains("slim");
        if self.has.contains(&name) {
            // The `alpine` and `slim` variants lack some tools of the full image.
            return !((is_alpine || is_slim) && matches!(name, "curl" | "git" | "ps" | "wget"))
                || self.base == ImageBase::Busybox
                || self.name == "nginx" && name == "curl";
        }
        let is_common = programs::names().any(|known| known == name);
        match self.base {
            ImageBase::Scratch => false,
            ImageBase::Debian if !is_alpine => {
                DEBIAN.contains(&name) || is_common && !NOT_IN_DEBIAN.contains(&name)
            }
            _ => BUSYBOX.contains(&name) || is_common && !NOT_IN_BUSYBOX.contains(&name),
        }
    }
}

/// A container's image reference, parsed and looked up once.
#[derive(Clone, Debug, Default)]
pub struct ResolvedImage {
    text: Str,
    pub tag: Str,
    /// CPU time of one request to the image's server.
    pub request: Duration,
    known: Option<&'static Image>,
    files: &'static [(&'static str, &'static str)],
    dirs: &'static [&'static str],
}

impl ResolvedImage {
    /// Parses a reference and looks up the image.
    pub fn new(text: &str) -> Self {
        Self {
            text: text.into(),
            tag: tag(text),
            request: super::usage::of_request(text),
            known: Image::find(text),
            files: http::files(text),
            dirs: http::dirs(text),
        }
    }

    /// Returns the image's commonly inspected files, by absolute path.
    pub fn files(&self) -> &'static [(&'static str, &'static str)] {
        self.files
    }

    /// Returns the image's directories other than the parents of its files.
    pub fn dirs(&self) -> &'static [&'static str] {
        self.dirs
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `dirs`")]
    pub fn folders(&self) -> &'static [&'static str] {
        self.dirs()
    }

    /// Returns whether the image has a program. `is_main` marks the container's command, which an
    /// unknown image always has.
    pub fn has(&self, name: &str, is_main: bool) -> bool {
        match self.known {
            Some(known) => known.has(&self.tag, name),
            None => {
                let short = name.rsplit('/').next().unwrap_or(name);
                is_main
                    || matches!(short, "curl" | "sh" | "bash" | "sleep" | "wget")
                    || programs::names().any(|known| known == short)
            }
        }
    }
}

impl std::ops::Deref for ResolvedImage {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl PartialEq for ResolvedImage {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

/// Returns the tag of an image reference.
pub fn tag(image: &str) -> Str {
    Reference::parse(image).ok().and_then(|reference| reference.tag).unwrap_or_default()
}

/// Returns whether an image has the BusyBox or the GNU userland.
pub fn flavour(image: &str) -> Flavour {
    match Image::find(image).map(|known| known.base) {
        Some(ImageBase::Busybox) => Flavour::Busybox,
        _ if tag(image).contains("alpine") => Flavour::Busybox,
        _ => Flavour::Gnu,
    }
}

/// Returns whether an image has a program. `is_main` marks the container's command.
pub fn has(image: &str, name: &str, is_main: bool) -> bool {
    ResolvedImage::new(image).has(name, is_main)
}

/// Returns `/etc/passwd` and `/etc/group` for a userland.
pub fn account_files(flavour: Flavour) -> [(&'static str, &'static str); 2] {
    match flavour {
        Flavour::Busybox => [
            (
                "/etc/passwd",
                "root:x:0:0:root:/root:/bin/sh\ndaemon:x:1:1:daemon:/usr/sbin:/bin/false\n\
                 bin:x:2:2:bin:/bin:/bin/false\nsys:x:3:3:sys:/dev:/bin/false\n\
                 sync:x:4:100:sync:/bin:/bin/sync\nmail:x:8:8:mail:/var/spool/mail:/bin/false\n\
                 www-data:x:33:33:www-data:/var/www:/bin/false\n\
                 operator:x:37:37:Operator:/var:/bin/false\n\
                 nobody:x:65534:65534:nobody:/home:/bin/false\n",
            ),
            (
                "/etc/group",
                "root:x:0:\ndaemon:x:1:\nwheel:x:10:root\nusers:x:100:\nnobody:x:65534:\n",
            ),
        ],
        Flavour::Gnu => [
            (
                "/etc/passwd",
                "root:x:0:0:root:/root:/bin/bash\ndaemon:x:1:1:daemon:/usr/sbin:/usr/sbin/nologin\n\
                 www-data:x:33:33:www-data:/var/www:/usr/sbin/nologin\n\
                 nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n",
            ),
            ("/etc/group", "root:x:0:\ndaemon:x:1:\nwww-data:x:33:\nnogroup:x:65534:\n"),
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn images_have_their_programs() {
        assert!(IMAGES.is_sorted_by(|a, b| a.name < b.name));
        let check = |image: &str, name: &str, expected: bool| {
            assert_eq!(has(image, name, false), expected, "{image} {name}");
        };
        check("nginx:1.28", "sh", true);
        check("nginx", "/bin/bash", true);
        check("nginx", "curl", true);
        check("nginx", "ps", false);
        check("nginx:alpine", "bash", false);
        check("busybox", "sh", true);
        check("busybox", "wget", true);
        check("busybox", "curl", false);
        check("busybox", "python3", false);
        check("registry.k8s.io/pause:3.10", "sh", false);
        check("registry.k8s.io/busybox:1.27.2", "cat", true);
        check("team/app", "sh", true);
        check("team/app", "frobnicate", false);
        assert!(has("team/app", "frobnicate", true) && !has("busybox", "python3", true));
        assert_eq!(flavour("redis:7-alpine"), Flavour::Busybox);
    }
}
