//! The repositories and tags of the simulated registry: Docker Hub's official images, and the
//! versions that the catalog of well-known images allows.

use super::Reference;
use orrery_images::Image;

/// The size of Debian slim, the base of most images, in kB.
pub(super) const DEBIAN_KILOBYTES: u32 = 28_230;
/// The size of the Alpine base, in kB.
pub(super) const ALPINE_KILOBYTES: u32 = 3_640;

/// Docker Hub's official images, including deprecated ones that can still be pulled; sorted.
#[rustfmt::skip]
static OFFICIAL: &[&str] = &[
    "adminer", "adoptopenjdk", "aerospike", "almalinux", "alpine", "alt", "amazoncorretto",
    "amazonlinux", "api-firewall", "arangodb", "archlinux", "azul-zulu", "backdrop", "bash",
    "bonita", "buildpack-deps", "busybox", "caddy", "cassandra", "celery", "centos",
    "chronograf", "cirros", "clearlinux", "clefos", "clickhouse", "clojure", "composer",
    "consul", "convertigo", "couchbase", "couchdb", "crate", "crux", "dart", "debian", "django",
    "docker", "docker-dev", "drupal", "eclipse-mosquitto", "eclipse-temurin", "eggdrop",
    "elasticsearch", "elixir", "emqx", "erlang", "espocrm", "euleros", "express-gateway",
    "fedora", "flink", "fluentd", "friendica", "fsharp", "gazebo", "gcc", "geonetwork", "ghost",
    "glassfish", "golang", "gradle", "groovy", "haproxy", "haskell", "haxe", "hello-seattle",
    "hello-world", "hipache", "hitch", "hola-mundo", "httpd", "hylang", "ibm-semeru-runtimes",
    "ibmjava", "influxdb", "iojs", "irssi", "java", "jenkins", "jetty", "jobber", "joomla",
    "jruby", "julia", "kaazing-gateway", "kapacitor", "kibana", "known", "kong", "krakend",
    "lightstreamer", "liquibase", "logstash", "mageia", "mariadb", "matomo", "maven",
    "mediawiki", "memcached", "mongo", "mongo-express", "monica", "mono", "mysql", "nats",
    "nats-streaming", "neo4j", "neurodebian", "nextcloud", "nginx", "nim", "node", "notary",
    "nuxeo", "odoo", "open-liberty", "openjdk", "opensuse", "oraclelinux", "orientdb",
    "owncloud", "percona", "perl", "photon", "php", "php-zendserver", "phpmyadmin", "piwik",
    "plone", "postfixadmin", "postgres", "pypy", "python", "r-base", "rabbitmq", "rails",
    "rakudo-star", "rapidoid", "redis", "redmine", "registry", "rethinkdb", "rocket.chat",
    "rockylinux", "ros", "ruby", "rust", "sapmachine", "satosa", "sentry", "silverpeas", "sl",
    "solr", "sonarqube", "sourcemage", "spark", "spiped", "storm", "swarm", "swift", "swipl",
    "tarantool", "teamspeak", "telegraf", "thrift", "tomcat", "tomee", "traefik", "ubuntu",
    "ubuntu-debootstrap", "ubuntu-upstart", "unit", "varnish", "vault", "websphere-liberty",
    "wordpress", "xwiki", "yourls", "znc", "zookeeper",
];

/// Common words in official images' tags, by which a misspelling is recognized.
#[rustfmt::skip]
const TAG_PREFIXES: &[&str] = &[
    "alpine", "apache", "beta", "bookworm", "bullseye", "buster", "cli", "current", "debug",
    "devel", "edge", "experimental", "focal", "fpm", "glibc", "jammy", "jdk", "jre", "latest",
    "lts", "mainline", "management", "musl", "nightly", "noble", "oldoldstable", "oldstable",
    "perl", "plucky", "questing", "rc", "resolute", "rolling", "sid", "slim", "stable",
    "testing", "trixie", "uclibc", "unstable", "windowsservercore",
];

/// Returns the catalog entry of a reference's repository. A mirror has none, since its tags differ.
pub(super) fn entry(reference: &Reference) -> Option<Image> {
    let repository = reference.repository();
    let name = reference.official().unwrap_or(repository.trim_start_matches("docker.io/"));
    Image::of(reference).filter(|image| image.name == name)
}

/// Returns whether a repository is a misspelling of a control plane image.
pub(super) fn is_misspelled_component(reference: &Reference) -> bool {
    let repository = reference.repository();
    let mut components = Image::all().filter(|it| it.name.starts_with("registry.k8s.io/kube-"));
    components.any(|known| differs_slightly(known.name, &repository))
}

/// Returns whether Docker Hub has an official image of this name.
pub(super) fn is_official(name: &str) -> bool {
    OFFICIAL.binary_search(&name).is_ok()
}

/// Returns whether an official image may have this tag: the catalog does not rule it out, and it is
/// no misspelling.
pub(super) fn has_tag(entry: Option<Image>, tag: &str) -> bool {
    if tag.split('-').any(is_misspelled_variant) {
        return false;
    }
    let Some(version) = TagVersion::parse(tag) else {
        let word = tag.split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
        let names = entry.map_or(&[][..], |it| it.list("tag-names"));
        return names.is_empty() || tag == "latest" || names.contains(&word);
    };
    // These numbers are no versions: a snapshot's date, and a word size.
    if (20_130_000..20_300_000).contains(&version.major) || tag.starts_with("32bit") {
        return true;
    }
    let versions = |field| {
        entry.into_iter().flat_map(move |it| it.list(field)).filter_map(|it| TagVersion::parse(it))
    };
    let is_too_new =
        |newest: TagVersion| (version.major, version.minor) > (newest.major, newest.minor);
    let is_after = |last: TagVersion| {
        (version.major, version.minor) == (last.major, last.minor) && version.patch > last.patch
    };
    let highest = entry.and_then(|entry| entry.number("number-max"));
    let is_too_high = highest.is_some() && version.minor.max(version.patch) > highest;
    !is_too_high && !versions("newest").any(is_too_new) && !versions("last-patches").any(is_after)
}

/// Returns whether part of a tag is a near miss of a well-known variant, such as `alpne`.
fn is_misspelled_variant(part: &str) -> bool {
    let name = part.trim_end_matches(|c: char| !c.is_ascii_alphabetic());
    let is_near = |known: &&str| {
        known.len() > 5 && name.get(..1) == known.get(..1) && differs_slightly(known, name)
    };
    !TAG_PREFIXES.contains(&name) && TAG_PREFIXES.iter().any(is_near)
}

/// Returns whether two names differ, and only in at most two adjacent characters.
fn differs_slightly(known: &str, name: &str) -> bool {
    let prefix = known.bytes().zip(name.bytes()).take_while(|(a, b)| a == b).count();
    let suffix = known.bytes().rev().zip(name.bytes().rev()).take_while(|(a, b)| a == b).count();
    known != name && prefix + suffix + 2 >= known.len().max(name.len())
}

/// Returns whether a non-official repository is known not to have this version.
pub(super) fn lacks_version(entry: Option<Image>, tag: &str) -> bool {
    TagVersion::parse(tag).is_some() && entry.is_some() && !has_tag(entry, tag)
}

struct TagVersion {
    major: u32,
    minor: Option<u32>,
    patch: Option<u32>,
}

impl TagVersion {
    /// Parses a tag's leading version, such as 1.25 in `1.25.3-alpine`.
    fn parse(tag: &str) -> Option<Self> {
        let version = tag.split('-').next()?.trim_start_matches('v');
        let mut numbers = version.split('.').map(|part| {
            let end = part.find(|c: char| !c.is_ascii_digit()).unwrap_or(part.len());
            part[..end].parse().ok()
        });
        let major = numbers.next()??;
        let minor = numbers.next().flatten();
        Some(Self { major, minor, patch: numbers.next().flatten() })
    }
}

/// Returns the names of the images whose sizes are known.
pub fn catalog_images() -> impl Iterator<Item = &'static str> {
    Image::all().filter(|image| image.number("size").is_some()).map(|image| image.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_image_of_the_catalog_can_be_pulled() {
        assert!(TAG_PREFIXES.iter().all(|prefix| has_tag(None, prefix)));
        for image in Image::all() {
            let reference = Reference::parse(image.name).unwrap();
            assert_eq!(entry(&reference), Some(image));
            assert!(crate::cri::resolve(&reference).is_ok(), "{}", image.name);
        }
    }

    #[test]
    fn only_near_misses_of_components_are_misspellings() {
        let check = |name| {
            is_misspelled_component(&Reference::parse(&format!("registry.k8s.io/{name}")).unwrap())
        };
        assert!(
            ["kube-schedulerr", "kube-api-server", "kube-controller-manger"].into_iter().all(check)
        );
        assert!(
            !["kube-proxy", "kube-state-metrics/kube-state-metrics", "kube-dns"]
                .into_iter()
                .any(check)
        );
    }

    #[test]
    fn official_names_are_sorted() {
        assert!(OFFICIAL.is_sorted_by(|a, b| a < b), "{OFFICIAL:?}");
        assert!(is_official("nginx") && !is_official("ngnix"));
    }

    #[test]
    fn tags_exist_up_to_the_newest_version() {
        let nginx = entry(&Reference::parse("nginx").unwrap());
        let exists = |tag| has_tag(nginx, tag);
        let existing =
            ["latest", "1", "1.14.2", "1.25-alpine", "stable-perl", "alpine3.20", "v1.2"];
        assert!(existing.iter().all(|tag| exists(tag)));
        assert!(
            !["1.161", "2", "latestt", "nope", "99.1", "1.17.23", "1.29.77", "1.27-alpne"]
                .iter()
                .any(|tag| exists(tag))
        );
    }
}
