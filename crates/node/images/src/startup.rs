//! Startup logs of well-known servers.
//!
//! Each follows the real program's format.

use orrery_api::{MicroTime, Timestamp};
use orrery_sim::{Duration, Time};
use orrery_userland::Stream;

/// A log line with its delay after the start.
pub(crate) type StartupLine = (Duration, Stream, String);

/// Returns the startup log of a server. `version` is the image tag.
pub(crate) fn lines(
    name: &str,
    version: &str,
    (started, address): (Time, &str),
) -> Vec<StartupLine> {
    let version = version.split('-').next().unwrap_or_default();
    let is_number = version.starts_with(|c: char| c.is_ascii_digit());
    let or = |known| if is_number { version } else { known };
    match name {
        "nginx" => nginx(or("1.29.3"), started),
        "httpd" => httpd(name, or("2.4.65"), started, address),
        // The tag of a PHP application is not the version of its Apache.
        "apache2" => httpd(name, "2.4.65", started, address),
        "redis" => redis(or("8.2.2"), started),
        "mysql" => mysql(or("9.5.0"), started),
        "mariadb" => mysql(or("12.0.2"), started),
        "postgres" => postgres(or("18.0"), started),
        "memcached" | "pause" => Vec::new(),
        "hello-app" => lines_at(
            Stream::Err,
            20,
            &format!("{} Server listening on port 8080\n", {
                slash_timestamp(started + Duration::from_millis(20))
            }),
        ),
        "registry" => lines_at(Stream::Err, 150, "level=info msg=\"listening on [::]:5000\"\n"),
        _ => Vec::new(),
    }
}

/// Returns the output of the `hello-world` image.
pub(crate) fn hello_world() -> &'static str {
    HELLO
}

const HELLO: &str = "\nHello from Docker!\nThis message shows that your installation appears to be \
                     working correctly.\n\n";

/// Splits `text` into lines that share one delay.
fn lines_at(stream: Stream, after_ms: u64, text: &str) -> Vec<StartupLine> {
    let after = Duration::from_millis(after_ms);
    let lines = text.split_inclusive('\n');
    lines.map(|line| (after, stream, line.to_owned())).collect()
}

fn nginx(version: &str, started: Time) -> Vec<StartupLine> {
    const ENTRYPOINT: &str = "/docker-entrypoint.sh:";
    const DIR: &str = "/docker-entrypoint.d";
    const LISTEN: &str = "10-listen-on-ipv6-by-default.sh";
    const CONFIGURATION: &str = "/etc/nginx/conf.d/default.conf";
    let entrypoint = format!(
        "{ENTRYPOINT} {DIR}/ is not empty, will attempt to perform configuration\n\
         {ENTRYPOINT} Looking for shell scripts in {DIR}/\n\
         {ENTRYPOINT} Launching {DIR}/{LISTEN}\n\
         {LISTEN}: info: Getting the checksum of {CONFIGURATION}\n\
         {LISTEN}: info: Enabled listen on IPv6 in {CONFIGURATION}\n\
         {ENTRYPOINT} Sourcing {DIR}/15-local-resolvers.envsh\n\
         {ENTRYPOINT} Launching {DIR}/20-envsubst-on-templates.sh\n\
         {ENTRYPOINT} Launching {DIR}/30-tune-worker-processes.sh\n\
         {ENTRYPOINT} Configuration complete; ready for start up\n"
    );
    let mut all = lines_at(Stream::Out, 40, &entrypoint);
    let time = slash_timestamp(started + Duration::from_millis(90));
    let notices = [
        "using the \"epoll\" event method".to_owned(),
        format!("nginx/{version}"),
        "OS: Linux 6.12.0".to_owned(),
        "getrlimit(RLIMIT_NOFILE): 1048576:1048576".to_owned(),
        "start worker processes".to_owned(),
        "start worker process 29".to_owned(),
        "start worker process 30".to_owned(),
    ];
    let notices: String =
        notices.iter().map(|notice| format!("{time} [notice] 1#1: {notice}\n")).collect();
    all.extend(lines_at(Stream::Err, 90, &notices));
    all
}

fn httpd(program: &str, version: &str, started: Time, address: &str) -> Vec<StartupLine> {
    let is_debian = program == "apache2";
    let module = if is_debian { "mpm_prefork" } else { "mpm_event" };
    let id = if is_debian { "AH00163" } else { "AH00489" };
    let system = if is_debian { "Debian" } else { "Unix" };
    let name = format!(
        "AH00558: {program}: Could not reliably determine the server's fully qualified domain \
         name, using {address}. Set the 'ServerName' directive globally to suppress this \
         message\n"
    );
    let moment = MicroTime::at(started + Duration::from_millis(120));
    // The format is `Sat Nov 21 23:48:43.123456 2026`.
    let rfc = Timestamp::at(moment.time()).rfc1123();
    let part = |range: std::ops::Range<usize>| rfc.get(range).unwrap_or_default();
    let micros = moment.0.rem_euclid(1_000_000);
    let time = format!(
        "{} {} {} {}.{micros:06} {}",
        part(0..3),
        part(8..11),
        part(5..7),
        part(17..25),
        part(12..16)
    );
    let notices = format!(
        "[{time}] [{module}:notice] [pid 1:tid 1] {id}: Apache/{version} ({system}) configured -- \
         resuming normal operations\n\
         [{time}] [core:notice] [pid 1:tid 1] AH00094: Command line: '{program} -D FOREGROUND'\n"
    );
    let mut all = lines_at(Stream::Err, 60, &name.repeat(2));
    all.extend(lines_at(Stream::Err, 120, &notices));
    all
}

fn redis(version: &str, started: Time) -> Vec<StartupLine> {
    let rfc = Timestamp::at(started).rfc1123();
    let part = |range: std::ops::Range<usize>| rfc.get(range).unwrap_or_default();
    let millis = started.as_micros() / 1000 % 1000;
    let time =
        format!("{} {} {} {}.{millis:03}", part(5..7), part(8..11), part(12..16), part(17..25));
    let text = [
        "* oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo".to_owned(),
        format!("* Redis version={version}, bits=64, commit=00000000, modified=0, pid=1, just started"),
        "# Warning: no config file specified, using the default config. In order to specify a config \
         file use redis-server /path/to/redis.conf"
            .to_owned(),
        "* Running mode=standalone, port=6379.".to_owned(),
        "* Server initialized".to_owned(),
        "* Ready to accept connections tcp".to_owned(),
    ];
    let role = |at: usize| if at < 3 { 'C' } else { 'M' };
    let lines = text.iter().enumerate();
    let text: String = lines.map(|(at, line)| format!("1:{} {time} {line}\n", role(at))).collect();
    lines_at(Stream::Out, 50, &text)
}

fn mysql(version: &str, started: Time) -> Vec<StartupLine> {
    let line = |after_ms: u64, text: &str| {
        let time = MicroTime::at(started + Duration::from_millis(after_ms));
        lines_at(Stream::Err, after_ms, &format!("{time} 0 [System] {text}\n"))
    };
    let mut all = line(
        500,
        &format!(
            "[MY-015015] [Server] MySQL Server - start. /usr/sbin/mysqld (mysqld {version}) starting as \
         process 1"
        ),
    );
    all.extend(line(1500, "[MY-013576] [InnoDB] InnoDB initialization has started."));
    all.extend(line(3000, "[MY-013577] [InnoDB] InnoDB initialization has ended."));
    all.extend(line(12_000, &format!(
        "[MY-010931] [Server] /usr/sbin/mysqld: ready for connections. Version: '{version}'  socket: \
         '/var/run/mysqld/mysqld.sock'  port: 3306  MySQL Community Server - GPL."
    )));
    all
}

fn postgres(version: &str, started: Time) -> Vec<StartupLine> {
    let line = |after_ms: u64, text: &str| {
        let time = MicroTime::at(started + Duration::from_millis(after_ms)).to_string();
        let time = time.get(..23).unwrap_or_default().replace('T', " ");
        lines_at(Stream::Err, after_ms, &format!("{time} UTC [1] LOG:  {text}\n"))
    };
    let mut all = Vec::new();
    all.extend(line(
        2100,
        &format!("starting PostgreSQL {version} on x86_64-pc-linux-gnu, 64-bit"),
    ));
    all.extend(line(2200, "listening on IPv4 address \"0.0.0.0\", port 5432"));
    all.extend(line(2200, "listening on IPv6 address \"::\", port 5432"));
    all.extend(line(2500, "database system is ready to accept connections"));
    all
}

/// Formats a time as `2026/11/21 23:48:43`.
pub(crate) fn slash_timestamp(time: Time) -> String {
    let text = Timestamp::at(time).to_string();
    text.trim_end_matches('Z').replace('T', " ").replace('-', "/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_log_their_startup() {
        let text = |name| -> String {
            let lines = lines(name, "1.28", (Time::default(), "10.244.1.2"));
            lines.into_iter().map(|(_, _, text)| text).collect()
        };
        assert!(text("nginx").contains("1970/01/01 00:00:00 [notice] 1#1: nginx/1.28\n"));
        assert!(text("httpd").contains("using 10.244.1.2. Set"));
        assert!(text("httpd").contains("[Thu Jan 01 00:00:00.120000 1970] [mpm_event:notice]"));
        assert_eq!(text("pause"), "");
        assert_eq!(text("team/app"), "");
    }
}
