//! Manifest addresses: which ones the library serves, and where a browser can fetch the others.

use orrery_api::Str;

const RAW: &str = "https://raw.githubusercontent.com";
/// Maximum length of an address, in bytes.
const URL_MAX: usize = 2048;
/// The last labels of names that exist only inside a cluster or a private network.
const LOCAL_DOMAINS: [&str; 4] = ["localhost", "local", "internal", "svc"];

/// A manifest of the library that stands in for an add-on's release manifest.
#[derive(PartialEq, Eq, Debug)]
pub(super) struct LibraryManifest {
    /// The name in the Examples menu.
    pub file: &'static str,
    /// The GitHub repositories that publish it.
    repositories: &'static [&'static str],
    /// The other hosts that publish it.
    sites: &'static [&'static str],
    /// The ends of its addresses, whatever the version.
    paths: &'static [&'static str],
    text: &'static str,
}

static LIBRARY: [LibraryManifest; 7] = [
    LibraryManifest {
        file: "local-path.yaml",
        repositories: &["rancher/local-path-provisioner/"],
        sites: &[],
        paths: &["/local-path-storage.yaml"],
        text: include_str!("../../../../../examples/local-path.yaml"),
    },
    LibraryManifest {
        file: "calico.yaml",
        repositories: &["projectcalico/calico/"],
        sites: &["docs.projectcalico.org", "projectcalico.docs.tigera.io", "docs.tigera.io"],
        paths: &["manifests/calico.yaml"],
        text: include_str!("../../../../../examples/calico.yaml"),
    },
    LibraryManifest {
        file: "flannel.yaml",
        repositories: &["flannel-io/flannel/", "coreos/flannel/"],
        sites: &[],
        paths: &["/kube-flannel.yml"],
        text: include_str!("../../../../../examples/flannel.yaml"),
    },
    LibraryManifest {
        file: "metallb.yaml",
        repositories: &["metallb/metallb/", "google/metallb/"],
        sites: &[],
        paths: &["/metallb-native.yaml", "/metallb.yaml"],
        text: include_str!("../../../../../examples/metallb.yaml"),
    },
    LibraryManifest {
        file: "metrics-server.yaml",
        repositories: &["kubernetes-sigs/metrics-server/"],
        sites: &[],
        paths: &["/components.yaml"],
        text: include_str!("../../../../../examples/metrics-server.yaml"),
    },
    LibraryManifest {
        file: "ingress-nginx.yaml",
        repositories: &["kubernetes/ingress-nginx/"],
        sites: &["kind.sigs.k8s.io"],
        paths: &["/deploy.yaml", "/deploy-ingress-nginx.yaml"],
        text: include_str!("../../../../../examples/ingress-nginx.yaml"),
    },
    LibraryManifest {
        file: "gateway-api.yaml",
        repositories: &["kubernetes-sigs/gateway-api/"],
        sites: &[],
        paths: &["/standard-install.yaml"],
        text: include_str!("../../../../../examples/gateway-api.yaml"),
    },
];

/// The edits that make ingress-nginx listen on a node's own ports, as its manifest for kind does.
const KIND_EDITS: [(&str, &str); 5] = [
    ("type: LoadBalancer", "type: NodePort"),
    ("containerPort: 80", "containerPort: 80, hostPort: 80"),
    ("containerPort: 443", "containerPort: 443, hostPort: 443"),
    ("--ingress-class=nginx", "--ingress-class=nginx\n        - --watch-ingress-without-class=true"),
    (
        "      labels: {app.kubernetes.io/name: ingress-nginx}\n    spec:\n",
        "      labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            preference: {matchExpressions: [{key: ingress-ready, operator: Exists}]}
",
    ),
];

impl LibraryManifest {
    /// Returns the manifest that stands in for `url`.
    pub(super) fn at(url: &str) -> Option<&'static Self> {
        let (host, path) = split(url)?;
        let path = path.split('?').next()?;
        let is_github = matches!(host.as_str(), "github.com" | "raw.githubusercontent.com");
        LIBRARY.iter().find(|manifest| {
            let is_in_repository =
                is_github && manifest.repositories.iter().any(|it| path.starts_with(it));
            (is_in_repository || manifest.sites.contains(&host.as_str()))
                && manifest.paths.iter().any(|end| path.ends_with(end))
        })
    }

    /// Returns the text that stands in for `url`.
    pub(super) fn text(&self, url: &str) -> Str {
        if url.contains("/provider/kind/") || url.starts_with("https://kind.sigs.k8s.io/") {
            let edit = |text: String, (old, new): &(&str, &str)| text.replacen(old, new, 1);
            return KIND_EDITS.iter().fold(self.text.to_owned(), edit).into();
        }
        // The library's Gateway API also installs an implementation, which the release does not.
        let implementation = self.text.find("---\napiVersion: v1\nkind: Namespace");
        let end = implementation.filter(|_| self.file == "gateway-api.yaml");
        Str::new_static(&self.text[..end.unwrap_or(self.text.len())])
    }
}

/// Splits an https address into its host, with any port, and what follows the first slash.
///
/// Returns `None` unless the host is a public DNS name. This excludes credentials, IP addresses and
/// every spelling in which a browser would find another host than the one the user confirms.
fn split(url: &str) -> Option<(String, &str)> {
    let rest = url.strip_prefix("https://").filter(|_| url.len() <= URL_MAX)?.split('#').next()?;
    let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
    let authority = authority.strip_suffix(":443").unwrap_or(authority).to_ascii_lowercase();
    let (host, port) = authority.split_once(':').unwrap_or((&authority, "443"));
    let (_, domain) = host.rsplit_once('.')?;
    let is_valid = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte))
        && domain.starts_with(|c: char| c.is_ascii_alphabetic())
        && !LOCAL_DOMAINS.contains(&domain)
        && port.parse::<u16>().is_ok()
        && !path.contains(char::is_control);
    is_valid.then_some((authority, path))
}

/// The address from which a browser can fetch a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Source {
    /// The host that receives the request, with its port unless that is 443.
    pub host: String,
    pub url: String,
}

impl Source {
    /// Returns the source of `url`, or `None` if it is not an https address on the internet.
    ///
    /// kubernetes.io and github.com do not allow requests from other sites, so their files are read
    /// from the repositories behind them.
    pub fn of(url: &str) -> Option<Self> {
        if let Some(rest) = url.strip_prefix("http://") {
            // The website redirects to https.
            return Self::of(&format!("https://{rest}")).filter(|_| is_official_example(url));
        }
        let (host, path) = split(url)?;
        let segments: Vec<&str> = path.split('?').next()?.splitn(4, '/').collect();
        let website = |language: &str, rest: &[&str]| {
            format!("{RAW}/kubernetes/website/main/content/{language}/examples/{}", rest.join("/"))
        };
        let url = match (host.trim_start_matches("www."), &segments[..]) {
            ("k8s.io" | "kubernetes.io", ["examples", rest @ ..]) => website("en", rest),
            ("k8s.io" | "kubernetes.io", [language, "examples", rest @ ..]) => {
                website(language, rest)
            }
            ("github.com", [owner, repository, "blob" | "raw", file]) => {
                format!("{RAW}/{owner}/{repository}/{file}")
            }
            ("gist.github.com", [_, _, "raw", ..]) => {
                format!("https://gist.githubusercontent.com/{path}")
            }
            _ => format!("https://{host}/{path}"),
        };
        Some(Self { host: url.split('/').nth(2)?.to_owned(), url })
    }
}

/// Returns whether `url` is an example of kubernetes.io.
pub(super) fn is_official_example(url: &str) -> bool {
    let secure = url.replacen("http://", "https://", 1);
    split(&secure).is_some_and(|(host, path)| {
        matches!(host.trim_start_matches("www."), "k8s.io" | "kubernetes.io")
            && path.split('/').take(2).any(|segment| segment == "examples")
    })
}

/// Returns whether `url` is GitHub's HTML page of a file, which a real kubectl cannot read.
pub(super) fn is_github_page(url: &str) -> bool {
    split(url).is_some_and(|(host, path)| {
        host == "github.com" && path.split('/').nth(2) == Some("blob") && !path.contains("raw=")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documentation_and_github_addresses_map_to_raw_files() {
        let examples = "/kubernetes/website/main/content";
        for (url, raw) in [
            ("k8s.io/examples/a/b/c/d.yaml", format!("{examples}/en/examples/a/b/c/d.yaml")),
            ("kubernetes.io/ko/examples/a.yaml", format!("{examples}/ko/examples/a.yaml")),
            ("github.com/o/r/blob/main/k8s/a.yaml?plain=1#L3", "/o/r/main/k8s/a.yaml".into()),
            ("GitHub.com:443/o/r/raw/v1/a.yaml", "/o/r/v1/a.yaml".into()),
        ] {
            let source = Source::of(&format!("https://{url}")).unwrap();
            assert_eq!(source.url, format!("{RAW}{raw}"));
            assert_eq!(source.host, "raw.githubusercontent.com");
        }
        let plain = Source::of("http://k8s.io/examples/a.yaml").unwrap();
        assert_eq!(plain.url, format!("{RAW}{examples}/en/examples/a.yaml"));
        let other = Source::of("https://example.org:8443/a.yaml?b=c").unwrap();
        assert_eq!(other.host, "example.org:8443");
        assert_eq!(other.url, "https://example.org:8443/a.yaml?b=c");
    }

    #[test]
    fn only_https_addresses_of_public_names_have_a_source() {
        for url in [
            "http://example.org/a",
            "http://k8s.io/docs/a",
            "https://user:secret@example.org/a",
            "https://example.org\\.example.net/a",
            "https://example.org?.example.net/a",
            "https://localhost/a",
            "https://192.0.2.1/a",
            "https://[2001:db8::1]/a",
            "https://web.default.svc/a",
            "https://",
        ] {
            assert_eq!(Source::of(url), None, "{url}");
        }
    }

    #[test]
    fn the_library_serves_release_addresses_of_any_version() {
        let at = |url: &str| LibraryManifest::at(&format!("https://{url}"));
        let flannel = "github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml";
        assert_eq!(at(flannel).unwrap().file, "flannel.yaml");
        assert_eq!(at(&flannel.replace("flannel-io", "someone")), None);
        assert_eq!(at(&flannel.replace("github.com", "example.org")), None);
        for site in ["raw.githubusercontent.com/projectcalico/calico/v3.31.2", "docs.tigera.io"] {
            assert_eq!(at(&format!("{site}/manifests/calico.yaml")).unwrap().file, "calico.yaml");
            assert_eq!(at(&format!("{site}/manifests/tigera-operator.yaml")), None);
        }
        let gateway = "github.com/kubernetes-sigs/gateway-api/releases/v1/standard-install.yaml";
        let text = at(gateway).unwrap().text(gateway);
        let kinds: Vec<&str> = text.lines().filter(|line| line.starts_with("kind:")).collect();
        assert_eq!(kinds, ["kind: CustomResourceDefinition"; 4]);
    }
}
