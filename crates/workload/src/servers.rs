//! Well-known server images and the default behavior of their entrypoints.
//!
//! Ports, first responses and SIGTERM exits follow the images' documentation and Dockerfiles
//! (EXPOSE, STOPSIGNAL). Startup times are typical figures.

use super::{Reference, short_name};
use orrery_api::Str;

/// A well-known server image.
pub struct Server {
    name: &'static str,
    /// The names of its server program; the first is the default.
    programs: &'static [&'static str],
    pub ports: &'static [u16],
    /// True if it exits at once on a bad configuration, so that it cannot be predicted.
    pub validates_config: bool,
    /// True if it serves static files, by default only an index page.
    pub has_pages: bool,
    /// Milliseconds from start until it accepts connections.
    pub ready_ms: u32,
    /// Milliseconds from SIGTERM to exit.
    pub term_ms: u32,
    /// The exit code after SIGTERM.
    pub term_code: i32,
    /// It exits at once unless one of these environment variables is set.
    pub required_env: &'static [&'static str],
}

const fn server(
    name: &'static str,
    programs: &'static [&'static str],
    ports: &'static [u16],
    (ready_ms, term_ms, term_code): (u32, u32, i32),
) -> Server {
    let (has_pages, validates_config) = (false, false);
    Server {
        name,
        programs,
        ports,
        validates_config,
        has_pages,
        ready_ms,
        term_ms,
        term_code,
        required_env: &[],
    }
}

impl Server {
    const fn validates_config(self) -> Self {
        Self { validates_config: true, ..self }
    }

    const fn pages(self) -> Self {
        Self { has_pages: true, ..self }
    }

    const fn required_env(self, required_env: &'static [&'static str]) -> Self {
        Self { required_env, ..self }
    }

    /// Looks up the server of an image, by full repository path and then by short name.
    pub fn find(reference: &Reference) -> Option<&'static Self> {
        let named = |name: &str| SERVERS.iter().find(|server| server.name == name);
        named(&reference.path).or_else(|| named(short_name(reference)))
    }

    /// Returns the server that `program` starts: the image's own if the name matches, or else the
    /// first with a program of that name.
    pub fn of(image: &str, program: &str) -> Option<&'static Self> {
        let reference = Reference::parse(image).ok();
        let own = reference.as_ref().and_then(Self::find);
        let own = own.filter(|server| server.is_program(program));
        own.or_else(|| SERVERS.iter().find(|server| server.is_program(program)))
    }

    /// Returns the port that replaces a database's first port, from `--port` or the value of
    /// `PGPORT`.
    pub fn port_override(&self, args: &[Str], pgport: Option<&str>) -> Option<u16> {
        let mut rest = args.iter().skip_while(|arg| arg.split('=').next() != Some("--port"));
        let flag = rest
            .next()
            .and_then(|flag| flag.strip_prefix("--port=").or(rest.next().map(Str::as_str)));
        match self.name {
            "mariadb" | "mongo" | "mysql" | "redis" => flag?.parse().ok(),
            "postgres" => flag.or(pgport)?.parse().ok(),
            _ => None,
        }
    }

    /// Returns the image name.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Returns the name of the default program.
    pub fn program(&self) -> &'static str {
        self.programs[0]
    }

    /// Returns whether `program` starts this server.
    pub fn is_program(&self, program: &str) -> bool {
        let name = program.rsplit('/').next().unwrap_or(program);
        name == self.name || self.programs.contains(&name)
    }
}

const MYSQL: &[&str] = &[
    "MYSQL_ROOT_PASSWORD",
    "MYSQL_ROOT_PASSWORD_FILE",
    "MYSQL_ALLOW_EMPTY_PASSWORD",
    "MYSQL_RANDOM_ROOT_PASSWORD",
    "MARIADB_ROOT_PASSWORD",
    "MARIADB_ROOT_PASSWORD_FILE",
    "MARIADB_ALLOW_EMPTY_ROOT_PASSWORD",
    "MARIADB_RANDOM_ROOT_PASSWORD",
];
const POSTGRES: &[&str] =
    &["POSTGRES_PASSWORD", "POSTGRES_PASSWORD_FILE", "POSTGRES_HOST_AUTH_METHOD"];

#[rustfmt::skip]
static SERVERS: &[Server] = &[
    server("nginx", &["nginx", "nginx-debug"], &[80], (120, 60, 0)).pages(),
    server("httpd", &["httpd-foreground"], &[80], (150, 80, 0)).pages(),
    server("caddy", &["caddy"], &[80, 443, 2019], (200, 60, 0)).pages(),
    server("traefik", &["traefik"], &[80], (300, 100, 0)),
    server("redis", &["redis-server"], &[6379], (100, 60, 0)),
    server("memcached", &["memcached"], &[11211], (50, 50, 0)),
    server("mysql", &["mysqld"], &[3306, 33060], (12_000, 1_500, 0)).required_env(MYSQL),
    server("mariadb", &["mariadbd", "mysqld"], &[3306], (6_000, 800, 0)).required_env(MYSQL),
    server("postgres", &["postgres"], &[5432], (2_500, 300, 0)).required_env(POSTGRES),
    server("mongo", &["mongod"], &[27017], (1_500, 400, 0)),
    server("rabbitmq", &["rabbitmq-server"], &[5672, 15672], (8_000, 2_000, 0)),
    server("cassandra", &["cassandra"], &[9042, 7000], (30_000, 3_000, 143)),
    server("elasticsearch", &["eswrapper"], &[9200, 9300], (20_000, 2_000, 143)),
    server("kibana", &["kibana"], &[5601], (15_000, 1_000, 0)),
    server("influxdb", &["influxd"], &[8086], (1_500, 300, 0)),
    server("neo4j", &["neo4j"], &[7474, 7687], (10_000, 2_000, 143)),
    server("nats", &["nats-server"], &[4222, 8222], (50, 50, 1)),
    server("zookeeper", &["zkServer.sh"], &[2181], (2_000, 300, 143)),
    server("tomcat", &["catalina.sh"], &[8080], (3_000, 800, 143)),
    server("jetty", &["java"], &[8080], (1_500, 400, 143)),
    server("wordpress", &["apache2-foreground"], &[80], (1_500, 100, 0)),
    server("nextcloud", &["apache2-foreground"], &[80], (4_000, 100, 0)),
    server("drupal", &["apache2-foreground"], &[80], (800, 100, 0)),
    server("phpmyadmin", &["apache2-foreground"], &[80], (500, 100, 0)),
    server("adminer", &["php"], &[8080], (300, 100, 0)),
    server("ghost", &["node"], &[2368], (5_000, 300, 0)),
    server("registry", &["registry"], &[5000], (200, 60, 2)),
    server("sonarqube", &["java"], &[9000], (45_000, 4_000, 143)),
    server("prom/prometheus", &["prometheus"], &[9090], (800, 200, 0)),
    server("grafana/grafana", &["grafana"], &[3000], (2_500, 200, 0)),
    server("hello-app", &["hello-app"], &[8080], (50, 50, 2)),
    server("kubernetes-bootcamp", &["node"], &[8080], (300, 50, 143)),
    server("jocatalin/kubernetes-bootcamp", &["node"], &[8080], (300, 50, 143)),
    server("traefik/whoami", &["whoami"], &[80], (50, 50, 2)),
    server("containous/whoami", &["whoami"], &[80], (50, 50, 2)),
    server("paulbouwer/hello-kubernetes", &["node"], &[8080], (500, 50, 143)),
    server("stefanprodan/podinfo", &["podinfo"], &[9898], (100, 500, 0)),
    server("kodekloud/webapp-color", &["python"], &[8080], (500, 50, 143)),
    server("echoserver", &["nginx"], &[8080], (150, 60, 0)),
    server("hpa-example", &["apache2-foreground"], &[80], (500, 100, 0)),
    server("gb-frontend", &["apache2-foreground"], &[80], (500, 100, 0)),
    server("gb-redis-follower", &["redis-server"], &[6379], (100, 60, 0)),
    server("pause", &["pause"], &[], (0, 10, 0)),
    server("coredns", &["coredns"], &[53, 8080, 8181, 9153], (700, 5_000, 0)).validates_config(),
    server("kube-proxy", &["kube-proxy"], &[10249, 10256], (500, 100, 2)),
    server("ingress-nginx/controller", &["nginx-ingress-controller"], &[80, 443, 8443, 10254], (2_000, 300, 0)),
    server("metallb/controller", &["controller"], &[7472, 9120, 9443, 17472], (1_500, 50, 0)),
    server("nginx/nginx-gateway-fabric", &["gateway"], &[8081, 9113], (1_000, 300, 0)),
    server("nginx/nginx-gateway-fabric/nginx", &["nginx"], &[80, 443], (300, 60, 0)),
    server("metallb/speaker", &["speaker"], &[7472, 7946, 9120, 17472], (1_500, 50, 0)),
];

/// Returns the names of the images that run a simulated server.
pub fn server_images() -> impl Iterator<Item = &'static str> {
    SERVERS.iter().map(|server| server.name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::SharedSort;

    #[test]
    fn every_image_is_listed_once() {
        let mut names: Vec<_> = SERVERS.iter().map(|server| server.name).collect();
        names.shared_sort();
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]));
    }
}
