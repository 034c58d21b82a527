//! Tests of running containers: output, termination and shared volumes.

use super::databases::sql;
use super::*;
use orrery_api::types::{ContainerSettings, PodSpec};
use orrery_sim::Time;
use orrery_userland::Input;

fn at(secs: u64) -> Time {
    Time::from_secs(1000 + secs)
}

/// One pod and the disks of its node.
#[derive(Default)]
struct Fixture {
    pod: PodProcesses,
    disks: Disks,
}

impl Fixture {
    /// Starts a container at `secs` seconds into the test.
    fn start(&mut self, name: &str, image: &str, argv: &[&str], secs: u64) -> Result<(), String> {
        let config = container_config(name, image, at(secs));
        let argv: Vec<Str> = argv.iter().map(|arg| Str::from(*arg)).collect();
        self.pod.begin(0, config, &argv, &Input::Null, &mut self.disks)
    }

    fn log(&mut self, name: &str, secs: u64) -> String {
        self.pod.advance(at(secs), &mut self.disks);
        let log = self.pod.log(name, 0).expect("it has started");
        log.iter().filter(|entry| entry.at <= at(secs)).map(|entry| entry.text.as_str()).collect()
    }

    fn exec(&mut self, name: &str, script: &str) -> (String, i32) {
        let argv = ["sh", "-c", script].map(Str::from);
        let pod = &mut self.pod;
        let disks = &mut self.disks;
        let channel = pod.exec(name, &argv, (&Input::Null, false), disks).expect("sh is there");
        let output = pod.take_output(channel).into_iter().map(|chunk| chunk.text.to_string());
        (output.collect(), pod.end_of(channel).expect("it takes no time"))
    }
}

fn container_config(name: &str, image: &str, started: Time) -> ContainerConfig {
    let mount =
        Mount { at: "/data".into(), disk: "1/data".into(), part: "".into(), is_read_only: false };
    ContainerConfig {
        name: name.into(),
        image: ResolvedImage::new(image),
        started,
        place: orrery_userland::ProcessEnv { flavour: flavour(image), ..Default::default() },
        directory: "/".into(),
        mounts: vec![mount],
        memory: Some(64 << 20),
        message: ("/dev/termination-log".into(), true),
        ..ContainerConfig::default()
    }
}

fn fixture() -> Fixture {
    let mut fixture = Fixture::default();
    fixture.disks.put("1/data".into(), Disk::new(0o777, 0, at(0)));
    fixture
}

#[test]
fn containers_see_what_others_write() {
    let mut fixture = fixture();
    let script = "until [ -f /data/go ]; do sleep 1; done; cat /data/go; sleep 100";
    fixture.start("reader", "busybox", &["sh", "-c", script], 0).unwrap();
    assert_eq!(fixture.log("reader", 9), "");
    fixture.start("writer", "busybox", &["sh", "-c", "sleep 3; echo hi > /data/go"], 10).unwrap();
    assert_eq!(fixture.log("reader", 12), "");
    assert_eq!(fixture.log("reader", 15), "hi\n");
    assert_eq!(fixture.exec("reader", "ls /data; exit 3"), ("go\n".to_owned(), 3));
    let ended = fixture.pod.take_ended();
    assert_eq!((ended.len(), &*ended[0].name, ended[0].at), (1, "writer", at(13)));
}

#[test]
fn symlinks_are_followed_but_removed_as_links() {
    let mut fixture = fixture();
    fixture.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    for dir in ["/tmp", "/data"] {
        let mut check = |script: &str, expected: &str| {
            let script = format!("cd {dir}; {script}");
            assert_eq!(fixture.exec("c", &script).0, expected, "{script}");
        };
        check("mkdir d; echo 1 > d/f; ln -s d l; ln -s d/f g; echo 2 > g; cat d/f l/f", "2\n2\n");
        check("ln -s d g", "ln: g: File exists\n");
        check("rm l/f; ls d; echo 3 > l/f; rm -r l g; ls; cat d/f", "d\n3\n");
        check("ln -s nope n; cat n; rm n; ls", {
            "cat: can't open 'n': No such file or directory\nd\n"
        });
        check("ln -s a b; ln -s b a; cat a; echo x > a; rm a b; ls", {
            "cat: can't open 'a': Too many levels of symbolic links\n\
             sh: can't create a: Too many levels of symbolic links\nd\n"
        });
    }
    assert_eq!(fixture.exec("c", "echo 4 > /tmp/x; ln -s /tmp/x /data/x; cat /data/x").0, "4\n");
}

#[test]
fn files_do_not_grow_without_bound() {
    let mut fixture = fixture();
    fixture.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    let double = "x=0123456789abcdef; for i in $(seq 16); do x=$x$x; done";
    for dir in ["/tmp", "/data"] {
        let fill = format!("for i in $(seq 12); do echo $x > {dir}/$i; done; cat {dir}/12");
        let (text, _) = fixture.exec("c", &format!("{double}; {fill}"));
        let full = "sh: write error: No space left on device (simulation limit exceeded: more than \
                    8 MiB of files)\n";
        assert!(text.starts_with(full), "{dir} is full by then");
        assert_eq!(text.replace(full, ""), "", "the last file of {dir} is empty");
    }
}

#[test]
fn redis_stores_values() {
    let mut fixture = fixture();
    fixture.start("cache", "redis:8", &["redis-server"], 0).unwrap();
    fixture.log("cache", 5);
    let mut check = |script: &str, expected: &str| {
        assert_eq!(fixture.exec("cache", script).0, expected, "{script}");
    };
    check("redis-cli hset h a \"$(printf 'x\\ty\\nz')\"; redis-cli hget h a", "1\nx\ty\nz\n");
    check("redis-cli hset h y 1; redis-cli hget h y", "1\n1\n");
    check("redis-cli rpush l 1 2 3 4", "4\n");
    check("redis-cli lrange l -3 -1", "2\n3\n4\n");
    check("redis-cli lrange l 0 -2", "1\n2\n3\n");
    check("redis-cli lrange l -9 9223372036854775807", "1\n2\n3\n4\n");
    check("redis-cli set n 9223372036854775807; redis-cli incr n", {
        "OK\nERR increment or decrement would overflow\n\n"
    });
    check("echo '[\"o\",\"hash\",\"a\"]' > /data/dump.rdb; redis-cli hset o a b", "1\n");
}

#[test]
fn externally_modified_table_is_readable() {
    let mut fixture = fixture();
    fixture.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    let run = |fixture: &mut Fixture, text: &str| {
        let mut view = fixture.pod.any_view(&mut fixture.disks).expect("a container runs");
        let database = "shop".to_owned();
        let dialect = sql::Dialect::Postgres;
        sql::Session { files: &mut view, root: "/data", database, dialect }.run(text)
    };
    let (_, error) = run(&mut fixture, "create database shop; create table t (a int, b int)");
    assert_eq!(error, None);
    assert_eq!(fixture.exec("c", "echo 5 >> /data/shop/t.tbl").1, 0);
    let row = ["5", "NULL"].map(str::to_owned).to_vec();
    let columns = ["a", "b"].map(str::to_owned).to_vec();
    let (results, error) = run(&mut fixture, "select * from t where b = 'NULL'");
    assert_eq!((results, error), (vec![sql::StatementResult::Rows(columns, vec![row])], None));
}

#[test]
fn missing_executable_fails_to_start() {
    let mut fixture = fixture();
    let mut check = |image: &str, arg: &str, error: &str| {
        assert_eq!(fixture.start("c", image, &[arg], 0), Err(error.to_owned()));
    };
    check("busybox", "python3", "exec: \"python3\": executable file not found in $PATH");
    check("busybox", "/app/run", "exec: \"/app/run\": stat /app/run: no such file or directory");
    check("busybox", "/etc/passwd", "exec: \"/etc/passwd\": permission denied");
}

#[test]
fn exceeding_the_memory_limit_is_oom_killed() {
    let mut fixture = fixture();
    let argv = ["stress", "--vm", "1", "--vm-bytes", "150M"];
    fixture.start("c", "polinux/stress", &argv, 0).unwrap();
    fixture.pod.advance(at(30), &mut fixture.disks);
    let ended = fixture.pod.take_ended();
    assert!(ended[0].end.is_oom_killed && ended[0].end.code == 137, "{ended:?}");
}

#[test]
fn termination_message_comes_from_file_or_log() {
    let mut fixture = fixture();
    fixture.start("c", "busybox", &["sh", "-c", "echo why; exit 1"], 0).unwrap();
    fixture.start("d", "busybox", &["sh", "-c", "echo bye > /dev/termination-log"], 0).unwrap();
    fixture.pod.advance(at(1), &mut fixture.disks);
    let left: Vec<Str> = fixture.pod.take_ended().into_iter().map(|ended| ended.message).collect();
    assert_eq!(left, ["why\n", "bye\n"]);
}

#[test]
fn nginx_serves_and_logs_static_files() {
    let mut fixture = fixture();
    fixture.start("web", "nginx:1.28", &["nginx", "-g", "daemon off;"], 0).unwrap();
    assert!(fixture.log("web", 1).contains("nginx/1.28.0"));
    let (page, code) =
        fixture.exec("web", "echo hi > /usr/share/nginx/html/a; curl -s localhost/a");
    assert_eq!((page.as_str(), code), ("hi\n", 0));
    assert!(fixture.log("web", 1).contains("\"GET /a HTTP/1.1\" 200 3"));
    assert_eq!(fixture.exec("web", "curl -sf localhost/nope").1, 22);
}

#[test]
fn only_plain_programs_are_predicted() {
    let check = |image: &str, command: &[&str], expected: bool| {
        let command = command.iter().map(|arg| Str::from(*arg)).collect();
        let settings =
            ContainerSettings { image: image.into(), command, ..ContainerSettings::default() };
        let container = Container { rest: settings.into(), ..Container::default() };
        let known = Program::known(&container, &PodSpec::default());
        assert_eq!(known.is_some(), expected, "{image}");
    };
    check("nginx", &[], true);
    check("redis:8", &[], true);
    check("redis:8", &["redis-server", "--port", "6380"], false);
    check("team/app", &[], true);
    check("team/app", &["/app/run"], true);
    check("busybox", &["sleep", "3600"], true);
    check("busybox", &["sh", "-c", "echo hi"], false);
    check("nginx", &["nginx", "-t"], false);
    check("mysql", &[], false);
}

#[test]
fn variable_references_are_expanded() {
    let vars = [("A".into(), "1".into()), ("B".into(), "2".into())];
    let check = |text: &str, expected: &str| assert_eq!(expanded(text, &vars), expected, "{text}");
    check("$(A)-$(B)", "1-2");
    check("$(C) $A", "$(C) $A");
    check("$$(A) $$$$", "$(A) $$");
}
