//! Tests of running containers: output, termination and shared volumes.

use super::databases::sql;
use super::*;
use orrery_api::types::ContainerSettings;
use orrery_programs::Input;
use orrery_sim::Time;

fn at(secs: u64) -> Time {
    Time::from_secs(1000 + secs)
}

/// One pod and the disks of its node.
#[derive(Default)]
struct Lab {
    inside: Inside,
    disks: Disks,
}

impl Lab {
    /// Starts a container at `secs` seconds into the test.
    fn start(&mut self, name: &str, image: &str, words: &[&str], secs: u64) -> Result<(), String> {
        let scene = scene(name, image, at(secs));
        let words: Vec<Str> = words.iter().map(|word| Str::from(*word)).collect();
        self.inside.begin(0, scene, &words, &Input::Nothing, &mut self.disks)
    }

    fn log(&mut self, name: &str, secs: u64) -> String {
        self.inside.advance(at(secs), &mut self.disks);
        let log = self.inside.log(name, 0).expect("it has started");
        log.iter().filter(|said| said.at <= at(secs)).map(|said| said.text.as_str()).collect()
    }

    fn exec(&mut self, name: &str, script: &str) -> (String, i32) {
        let words = ["sh", "-c", script].map(Str::from);
        let (inside, disks) = (&mut self.inside, &mut self.disks);
        let channel =
            inside.exec(name, &words, (&Input::Nothing, false), disks).expect("sh is there");
        let said = inside.take_told(channel).into_iter().map(|told| told.text.to_string());
        (said.collect(), inside.end_of(channel).expect("it takes no time"))
    }
}

fn scene(name: &str, image: &str, started: Time) -> Scene {
    let mount =
        Mount { at: "/data".into(), disk: "1/data".into(), part: "".into(), is_read_only: false };
    Scene {
        name: name.into(),
        image: Named::new(image),
        started,
        place: orrery_programs::Place { flavour: flavour(image), ..Default::default() },
        directory: "/".into(),
        mounts: vec![mount],
        memory: Some(64 << 20),
        message: ("/dev/termination-log".into(), true),
        ..Scene::default()
    }
}

fn lab() -> Lab {
    let mut lab = Lab::default();
    lab.disks.put("1/data".into(), Disk::new(0o777, 0, at(0)));
    lab
}

#[test]
fn containers_see_what_others_write() {
    let mut lab = lab();
    let script = "until [ -f /data/go ]; do sleep 1; done; cat /data/go; sleep 100";
    lab.start("reader", "busybox", &["sh", "-c", script], 0).unwrap();
    assert_eq!(lab.log("reader", 9), "");
    lab.start("writer", "busybox", &["sh", "-c", "sleep 3; echo hi > /data/go"], 10).unwrap();
    assert_eq!(lab.log("reader", 12), "");
    assert_eq!(lab.log("reader", 15), "hi\n");
    assert_eq!(lab.exec("reader", "ls /data; exit 3"), ("go\n".to_owned(), 3));
    let ended = lab.inside.take_ended();
    assert_eq!((ended.len(), &*ended[0].name, ended[0].at), (1, "writer", at(13)));
}

#[test]
fn links_lead_on_and_go_away_themselves() {
    let mut lab = lab();
    lab.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    for folder in ["/tmp", "/data"] {
        let mut check = |script: &str, expected: &str| {
            let script = format!("cd {folder}; {script}");
            assert_eq!(lab.exec("c", &script).0, expected, "{script}");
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
    assert_eq!(lab.exec("c", "echo 4 > /tmp/x; ln -s /tmp/x /data/x; cat /data/x").0, "4\n");
}

#[test]
fn files_do_not_grow_without_bound() {
    let mut lab = lab();
    lab.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    let double = "x=0123456789abcdef; for i in $(seq 16); do x=$x$x; done";
    for folder in ["/tmp", "/data"] {
        let fill = format!("for i in $(seq 12); do echo $x > {folder}/$i; done; cat {folder}/12");
        let (text, _) = lab.exec("c", &format!("{double}; {fill}"));
        let full = "sh: write error: No space left on device\n";
        assert!(text.starts_with(full), "{folder} is full by then");
        assert_eq!(text.replace(full, ""), "", "the last file of {folder} is empty");
    }
}

#[test]
fn databases_keep_what_they_are_told() {
    let mut lab = lab();
    lab.start("cache", "redis:8", &["redis-server"], 0).unwrap();
    lab.log("cache", 5);
    let mut check = |script: &str, expected: &str| {
        assert_eq!(lab.exec("cache", script).0, expected, "{script}");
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
fn a_table_that_others_have_written_to_can_be_read() {
    let mut lab = lab();
    lab.start("c", "busybox", &["sleep", "1000"], 0).unwrap();
    let run = |lab: &mut Lab, text: &str| {
        let mut view = lab.inside.look(&mut lab.disks).expect("a container runs");
        let (here, dialect) = ("shop".to_owned(), sql::Dialect::Postgres);
        sql::Session { files: &mut view, root: "/data", here, dialect }.run(text)
    };
    let (_, why) = run(&mut lab, "create database shop; create table t (a int, b int)");
    assert_eq!(why, None);
    assert_eq!(lab.exec("c", "echo 5 >> /data/shop/t.tbl").1, 0);
    let row = ["5", "NULL"].map(str::to_owned).to_vec();
    let columns = ["a", "b"].map(str::to_owned).to_vec();
    let (answers, why) = run(&mut lab, "select * from t where b = 'NULL'");
    assert_eq!((answers, why), (vec![sql::Answer::Rows(columns, vec![row])], None));
}

#[test]
fn a_program_that_is_not_there_is_not_started() {
    let mut lab = lab();
    let mut check = |image: &str, word: &str, why: &str| {
        assert_eq!(lab.start("c", image, &[word], 0), Err(why.to_owned()));
    };
    check("busybox", "python3", "exec: \"python3\": executable file not found in $PATH");
    check("busybox", "/app/run", "exec: \"/app/run\": stat /app/run: no such file or directory");
    check("busybox", "/etc/passwd", "exec: \"/etc/passwd\": permission denied");
}

#[test]
fn memory_has_its_limit() {
    let mut lab = lab();
    let words = ["stress", "--vm", "1", "--vm-bytes", "150M"];
    lab.start("c", "polinux/stress", &words, 0).unwrap();
    lab.inside.advance(at(30), &mut lab.disks);
    let ended = lab.inside.take_ended();
    assert!(ended[0].end.is_starved && ended[0].end.code == 137, "{ended:?}");
}

#[test]
fn what_is_said_last_is_left_behind() {
    let mut lab = lab();
    lab.start("c", "busybox", &["sh", "-c", "echo why; exit 1"], 0).unwrap();
    lab.start("d", "busybox", &["sh", "-c", "echo bye > /dev/termination-log"], 0).unwrap();
    lab.inside.advance(at(1), &mut lab.disks);
    let left: Vec<Str> = lab.inside.take_ended().into_iter().map(|ended| ended.message).collect();
    assert_eq!(left, ["why\n", "bye\n"]);
}

#[test]
fn a_web_server_serves_what_its_files_say() {
    let mut lab = lab();
    lab.start("web", "nginx:1.28", &["nginx", "-g", "daemon off;"], 0).unwrap();
    assert!(lab.log("web", 1).contains("nginx/1.28.0"));
    let (page, code) = lab.exec("web", "echo hi > /usr/share/nginx/html/a; curl -s localhost/a");
    assert_eq!((page.as_str(), code), ("hi\n", 0));
    assert!(lab.log("web", 1).contains("\"GET /a HTTP/1.1\" 200 3"));
    assert_eq!(lab.exec("web", "curl -sf localhost/nope").1, 22);
}

#[test]
fn what_is_known_costs_nothing() {
    let check = |image: &str, command: &[&str], expected: bool| {
        let command = command.iter().map(|word| Str::from(*word)).collect();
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
fn references_to_variables_are_filled_in() {
    let known = [("A".into(), "1".into()), ("B".into(), "2".into())];
    let check = |text: &str, expected: &str| assert_eq!(expanded(text, &known), expected, "{text}");
    check("$(A)-$(B)", "1-2");
    check("$(C) $A", "$(C) $A");
    check("$$(A) $$$$", "$(A) $$");
}
