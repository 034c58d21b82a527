//! The image catalog of the simulated registry: well-known images with their sizes, and the names
//! of Docker Hub's official images.
//!
//! Sizes are compressed bytes for linux/amd64 as listed by registries in 2025 and 2026, rounded. A
//! small variation between tags is derived from the tag's name.

use super::Reference;

/// A well-known repository.
pub(super) struct CatalogEntry {
    /// The name of a Docker Hub official image, or a full repository name.
    pub name: &'static str,
    /// The size of a plain tag, in kB.
    pub kilobytes: u32,
    /// The size of an `alpine` tag, in kB; 0 if there is none.
    pub alpine_kilobytes: u32,
    /// A generous upper bound on the (major, minor) version. Later tags do not exist; (0, 0) means
    /// unknown.
    pub newest: (u32, u32),
}

/// The size of Debian slim, the base of most images, in kB.
pub(super) const DEBIAN_KILOBYTES: u32 = 28_230;
/// The size of the Alpine base, in kB.
pub(super) const ALPINE_KILOBYTES: u32 = 3_640;

const fn entry(
    name: &'static str,
    kilobytes: u32,
    alpine_kilobytes: u32,
    newest: (u32, u32),
) -> CatalogEntry {
    CatalogEntry { name, kilobytes, alpine_kilobytes, newest }
}

/// The catalog, sorted by name.
#[rustfmt::skip]
static CATALOG: &[CatalogEntry] = &[
    entry("adminer", 45_900, 0, (5, 5)),
    entry("almalinux", 66_300, 0, (10, 3)),
    entry("alpine", ALPINE_KILOBYTES, 0, (3, 24)),
    entry("amazonlinux", 53_600, 0, (2026, 0)),
    entry("archlinux", 152_400, 0, (0, 0)),
    entry("bash", 6_310, 0, (5, 4)),
    entry("busybox", 2_160, 0, (1, 38)),
    entry("caddy", 17_800, 17_800, (2, 12)),
    entry("cassandra", 151_200, 0, (5, 1)),
    entry("clickhouse", 211_000, 0, (26, 12)),
    entry("composer", 73_400, 0, (2, 10)),
    entry("couchdb", 92_700, 0, (3, 6)),
    entry("debian", 48_490, 0, (13, 9)),
    entry("docker", 134_600, 0, (30, 0)),
    entry("drupal", 187_300, 0, (11, 9)),
    entry("eclipse-mosquitto", 6_020, 0, (2, 2)),
    entry("eclipse-temurin", 233_800, 152_300, (26, 0)),
    entry("elasticsearch", 692_500, 0, (9, 9)),
    entry("elixir", 482_900, 48_100, (1, 20)),
    entry("fedora", 62_800, 0, (45, 0)),
    entry("gcr.io/google-samples/gb-frontend", 119_400, 0, (0, 0)),
    entry("gcr.io/google-samples/hello-app", 11_300, 0, (2, 0)),
    entry("gcr.io/google-samples/kubernetes-bootcamp", 83_600, 0, (2, 0)),
    entry("ghost", 233_100, 176_900, (6, 99)),
    entry("golang", 296_400, 71_200, (1, 27)),
    entry("gradle", 357_600, 0, (9, 9)),
    entry("grafana/grafana", 152_800, 0, (13, 9)),
    entry("haproxy", 45_600, 15_100, (3, 4)),
    entry("hello-world", 3, 0, (0, 0)),
    entry("httpd", 58_260, 20_440, (2, 4)),
    entry("influxdb", 142_900, 66_400, (3, 9)),
    entry("jocatalin/kubernetes-bootcamp", 83_600, 0, (2, 0)),
    entry("kibana", 472_300, 0, (9, 9)),
    entry("kong", 124_900, 0, (3, 10)),
    entry("mariadb", 117_300, 0, (12, 9)),
    entry("maven", 240_700, 0, (4, 9)),
    entry("memcached", 31_940, 9_870, (1, 7)),
    entry("mongo", 313_800, 0, (8, 9)),
    entry("mongo-express", 65_900, 65_900, (1, 1)),
    entry("mysql", 254_700, 0, (9, 9)),
    entry("nats", 8_120, 10_900, (2, 13)),
    entry("neo4j", 327_900, 0, (2026, 12)),
    entry("nextcloud", 476_200, 0, (34, 0)),
    entry("nginx", 72_230, 21_900, (1, 35)),
    entry("node", 392_900, 53_400, (27, 0)),
    entry("nvidia/cuda", 1_912_000, 0, (0, 0)),
    entry("perl", 366_800, 0, (5, 44)),
    entry("php", 188_500, 33_100, (8, 6)),
    entry("phpmyadmin", 204_300, 0, (6, 0)),
    entry("postgres", 161_300, 110_400, (19, 9)),
    entry("prom/prometheus", 113_500, 0, (0, 0)),
    entry("python", 381_600, 17_200, (3, 15)),
    entry("rabbitmq", 118_900, 77_300, (4, 4)),
    entry("redis", 52_870, 29_930, (8, 9)),
    entry("redmine", 206_700, 0, (6, 9)),
    entry("registry", 17_900, 0, (3, 9)),
    entry("registry.k8s.io/coredns/coredns", 23_550, 0, (0, 0)),
    entry("registry.k8s.io/e2e-test-images/agnhost", 52_400, 0, (0, 0)),
    entry("registry.k8s.io/etcd", 23_640, 0, (0, 0)),
    entry("registry.k8s.io/kube-apiserver", 27_190, 0, (1, 36)),
    entry("registry.k8s.io/kube-controller-manager", 23_130, 0, (1, 36)),
    entry("registry.k8s.io/kube-proxy", 25_970, 0, (1, 36)),
    entry("registry.k8s.io/kube-scheduler", 17_380, 0, (1, 36)),
    entry("registry.k8s.io/metrics-server/metrics-server", 21_760, 0, (0, 0)),
    entry("registry.k8s.io/pause", 320, 0, (0, 0)),
    entry("rockylinux", 69_800, 0, (10, 0)),
    entry("ruby", 389_300, 41_500, (4, 1)),
    entry("rust", 585_100, 324_200, (1, 99)),
    entry("sonarqube", 701_400, 0, (2026, 9)),
    entry("telegraf", 176_200, 71_800, (1, 40)),
    entry("tomcat", 203_600, 0, (11, 9)),
    entry("traefik", 51_700, 0, (3, 9)),
    entry("ubuntu", 29_720, 0, (26, 10)),
    entry("wordpress", 262_400, 105_900, (7, 9)),
    entry("zookeeper", 131_200, 0, (3, 9)),
];

/// Docker Hub's official images, including deprecated ones that can still be pulled; sorted.
#[rustfmt::skip]
static OFFICIAL: &[&str] = &[
    "adminer", "aerospike", "almalinux", "alpine", "alt", "amazoncorretto", "amazonlinux",
    "api-firewall", "arangodb", "archlinux", "backdrop", "bash", "bonita", "buildpack-deps",
    "busybox", "caddy", "cassandra", "celery", "centos", "chronograf", "cirros", "clearlinux",
    "clefos", "clickhouse", "clojure", "composer", "consul", "convertigo", "couchbase",
    "couchdb", "crate", "crux", "dart", "debian", "django", "docker", "drupal",
    "eclipse-mosquitto", "eclipse-temurin", "eggdrop", "elasticsearch", "elixir", "emqx",
    "erlang", "euleros", "express-gateway", "fedora", "flink", "fluentd", "friendica", "gazebo",
    "gcc", "geonetwork", "ghost", "glassfish", "golang", "gradle", "groovy", "haproxy",
    "haskell", "haxe", "hello-world", "hitch", "httpd", "hylang", "ibm-semeru-runtimes",
    "ibmjava", "influxdb", "iojs", "irssi", "java", "jenkins", "jetty", "jobber", "joomla",
    "jruby", "julia", "kaazing-gateway", "kapacitor", "kibana", "known", "kong", "krakend",
    "lightstreamer", "liquibase", "logstash", "mageia", "mariadb", "matomo", "maven",
    "mediawiki", "memcached", "mongo", "mongo-express", "monica", "mono", "mysql", "nats",
    "nats-streaming", "neo4j", "neurodebian", "nextcloud", "nginx", "node", "notary", "nuxeo",
    "odoo", "open-liberty", "openjdk", "opensuse", "oraclelinux", "orientdb", "owncloud",
    "percona", "perl", "photon", "php", "php-zendserver", "phpmyadmin", "piwik", "plone",
    "postfixadmin", "postgres", "pypy", "python", "r-base", "rabbitmq", "rails", "rakudo-star",
    "rapidoid", "redis", "redmine", "registry", "rethinkdb", "rocket.chat", "rockylinux", "ros",
    "ruby", "rust", "sapmachine", "satosa", "sentry", "silverpeas", "sl", "solr", "sonarqube",
    "sourcemage", "spark", "spiped", "storm", "swarm", "swift", "swipl", "tarantool",
    "teamspeak", "telegraf", "thrift", "tomcat", "tomee", "traefik", "ubuntu",
    "ubuntu-debootstrap", "ubuntu-upstart", "unit", "varnish", "vault", "websphere-liberty",
    "wordpress", "xwiki", "yourls", "znc", "zookeeper",
];

/// The non-version prefixes of official images' tags.
#[rustfmt::skip]
const TAG_PREFIXES: &[&str] = &[
    "alpine", "apache", "beta", "bookworm", "bullseye", "buster", "cli", "current", "debug",
    "devel", "edge", "experimental", "focal", "fpm", "glibc", "jammy", "jdk", "jre", "latest",
    "lts", "mainline", "management", "musl", "noble", "nightly", "oldstable", "perl", "plucky",
    "questing", "rc", "resolute", "rolling", "sid", "slim", "stable", "testing", "trixie",
    "uclibc", "unstable", "windowsservercore",
];

impl CatalogEntry {
    /// Returns the catalog entry for a reference's repository.
    pub fn find(reference: &Reference) -> Option<&'static Self> {
        let repository = reference.repository();
        let name = reference.official().unwrap_or(repository.trim_start_matches("docker.io/"));
        let at = CATALOG.binary_search_by(|entry| entry.name.cmp(name)).ok()?;
        Some(&CATALOG[at])
    }
}

/// Returns whether Docker Hub has an official image of this name.
pub(super) fn is_official(name: &str) -> bool {
    OFFICIAL.binary_search(&name).is_ok()
}

/// Returns whether an official image plausibly has this tag: it starts with a released version or a
/// known prefix.
pub(super) fn has_tag(entry: Option<&CatalogEntry>, tag: &str) -> bool {
    let Some(version) = TagVersion::parse(tag) else {
        let prefix = tag.split(['-', '.']).next().unwrap_or_default();
        return TAG_PREFIXES.contains(&prefix.trim_end_matches(|c: char| c.is_ascii_digit()));
    };
    let newest = entry.map_or((0, 0), |entry| entry.newest);
    newest == (0, 0)
        || version.major < newest.0
        || (version.major == newest.0 && version.minor.is_none_or(|minor| minor <= newest.1))
}

/// Returns whether a non-official repository is known not to have this version.
pub(super) fn lacks_version(entry: Option<&CatalogEntry>, tag: &str) -> bool {
    TagVersion::parse(tag).is_some() && entry.is_some() && !has_tag(entry, tag)
}

struct TagVersion {
    major: u32,
    minor: Option<u32>,
}

impl TagVersion {
    /// Parses a tag's leading version, such as 1.25 in `1.25.3-alpine`.
    fn parse(tag: &str) -> Option<Self> {
        let version = tag.split('-').next()?.trim_start_matches('v');
        let mut numbers = version.split('.').map(|part| {
            let end = part.find(|c: char| !c.is_ascii_digit()).unwrap_or(part.len());
            part[..end].parse().ok()
        });
        Some(Self { major: numbers.next()??, minor: numbers.next().flatten() })
    }
}

/// Returns the names of the images whose sizes are known.
pub fn catalog_images() -> impl Iterator<Item = &'static str> {
    CATALOG.iter().map(|entry| entry.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_are_sorted() {
        assert!(CATALOG.is_sorted_by(|a, b| a.name < b.name));
        assert!(TAG_PREFIXES.iter().all(|prefix| has_tag(None, prefix)));
        let entry = |name: &&str| {
            let reference = Reference::parse(name).unwrap();
            CatalogEntry::find(&reference).is_some_and(|found| found.name == *name)
        };
        assert!(CATALOG.iter().map(|k| k.name).all(|name| entry(&name)));
        for entry in CATALOG {
            let is_hub = !entry.name.contains('/');
            assert!(!is_hub || is_official(entry.name), "{} is official", entry.name);
        }
    }

    #[test]
    fn official_names_are_sorted() {
        assert!(OFFICIAL.is_sorted_by(|a, b| a < b), "{OFFICIAL:?}");
        assert!(is_official("nginx") && !is_official("ngnix"));
    }

    #[test]
    fn tags_exist_up_to_the_newest_version() {
        let nginx = CatalogEntry::find(&Reference::parse("nginx").unwrap());
        let exists = |tag| has_tag(nginx, tag);
        let existing =
            ["latest", "1", "1.14.2", "1.25-alpine", "stable-perl", "alpine3.20", "v1.2"];
        assert!(existing.iter().all(|tag| exists(tag)));
        assert!(!["1.161", "2", "latestt", "nope", "99.1"].iter().any(|tag| exists(tag)));
    }
}
