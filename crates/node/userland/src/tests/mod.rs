//! Tests that run scripts in a fake world and check their output, duration and exit code.

mod limits;

use std::collections::BTreeMap;

use super::files::{Entry, FileKind, Files, FsError, check_limits};
use super::machine::Input;
use super::shell::{Dialect, Shell};
use super::{Attachment, Flavour, Machine, ProcessEnv, ProgramState, Stream, World};
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// A world with an in-memory file system.
pub(crate) struct FakeWorld {
    now: Time,
    files: BTreeMap<String, Entry>,
    version: u64,
    env: ProcessEnv,
    output: String,
}

impl FakeWorld {
    pub(crate) fn new() -> Self {
        let dirs = ["/", "/tmp", "/etc", "/data"].map(|path| (path.to_owned(), Entry::dir()));
        let mut files = BTreeMap::from(dirs);
        files.insert("/etc/a.txt".to_owned(), Entry::text("one\ntwo\n"));
        let env = ProcessEnv {
            hostname: "web".into(),
            flavour: Flavour::Busybox,
            ..ProcessEnv::default()
        };
        Self { now: Time::from_secs(100), files, version: 0, env, output: String::new() }
    }
}

impl Files for FakeWorld {
    fn stat(&self, path: &str) -> Result<Entry, FsError> {
        self.files.get(path).cloned().ok_or(FsError::NotFound)
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError> {
        let start = format!("{}/", path.trim_end_matches('/'));
        let children = self.files.iter().filter_map(|(path, entry)| {
            let name =
                path.strip_prefix(&start).filter(|it| !it.is_empty() && !it.contains('/'))?;
            Some((Str::from(name), entry.clone().joined()))
        });
        if self.entry(path)?.is_dir() { Ok(children.collect()) } else { Err(FsError::NotDir) }
    }

    fn write(&mut self, path: &str, kind: FileKind) -> Result<(), FsError> {
        let dir = path.rsplit_once('/').map_or("/", |(it, _)| if it.is_empty() { "/" } else { it });
        self.entry(dir)?;
        let entry = Entry { kind, ..Entry::text("") }.with_mode(0o755);
        check_limits(path, &entry, self.files.len())?;
        self.version += 1;
        self.files.insert(path.to_owned(), entry);
        Ok(())
    }

    fn create_dir(&mut self, path: &str) -> Result<(), FsError> {
        if self.files.contains_key(path) {
            return Err(FsError::Exists);
        }
        self.version += 1;
        self.files.insert(path.to_owned(), Entry::dir());
        Ok(())
    }

    fn remove(&mut self, path: &str) -> Result<(), FsError> {
        self.version += 1;
        self.files.remove(path).map(|_| ()).ok_or(FsError::NotFound)
    }

    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), FsError> {
        self.files.get_mut(path).map(|entry| entry.mode = mode).ok_or(FsError::NotFound)
    }

    fn set_owner(&mut self, _: &str, _: u32, _: u32) -> Result<(), FsError> {
        Err(FsError::NotPermitted)
    }

    fn version(&self) -> u64 {
        self.version
    }
}

impl World for FakeWorld {
    fn now(&self) -> Time {
        self.now
    }

    fn process_env(&self) -> &ProcessEnv {
        &self.env
    }

    fn enter(&mut self, _: Attachment) {}

    fn print(&mut self, _: Stream, text: &str) {
        if self.output.len() < 1 << 20 {
            self.output.push_str(text);
        }
    }

    fn has_program(&self, program: &str) -> bool {
        program != "curl"
    }

    fn start(&mut self, _: u32, argv: &[Str], _: Option<&str>, _: &Shell) -> ProgramState {
        match argv[0].as_str() {
            "serve" => {
                ProgramState::Running { end: None, on_term: Some((Duration::from_secs(1), 0)) }
            }
            _ => ProgramState::NotFound,
        }
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        vec![(1, "sh".into())]
    }

    fn disk_usage(&self, _: &str) -> (Str, u64, u64, Str) {
        ("overlay".into(), 1000, 10, "/".into())
    }
}

/// Runs a script for at most `secs` seconds. Returns its output and, if it exited, its exit code
/// and run time in milliseconds.
fn run(script: &str, dialect: Dialect, secs: u64) -> (String, Option<(i32, u64)>) {
    let mut world = FakeWorld::new();
    let mut machine = Machine::default();
    let shell = Shell { dialect, name: "sh".into(), cwd: "/".into(), ..Shell::default() };
    let name = if dialect == Dialect::Bash { "bash" } else { "sh" };
    let argv = [name, "-c", script].map(Str::from);
    let start = world.now;
    let end = world.now + Duration::from_secs(secs);
    let id = machine.start(Attachment::default(), shell, &argv, &Input::Null);
    loop {
        machine.run(&mut world);
        if let Some(end) = machine.take_exit_status(id) {
            let millis = world.now.since(start).as_millis() as u64;
            return (world.output, Some((end.code, millis)));
        }
        match machine.next_wakeup().filter(|next| *next <= end) {
            Some(next) => world.now = next,
            None => return (world.output, None),
        }
    }
}

#[track_caller]
fn assert_prints(script: &str, expected: &str) {
    let (output, end) = run(script, Dialect::Ash, 1000);
    assert_eq!(output, expected, "{script}");
    assert!(end.is_some(), "script exits: {script}");
}

#[track_caller]
fn assert_exits(script: &str, expected: Option<(i32, u64)>) {
    assert_eq!(run(script, Dialect::Ash, 1_000_000).1, expected, "{script}");
}

#[test]
fn scripts_exit_with_expected_code_and_duration() {
    assert_exits("echo hello; sleep 5; exit 3", Some((3, 5000)));
    assert_exits("sleep 0.5 && false || exit 7", Some((7, 500)));
    assert_exits("sleep 2m", Some((0, 120_000)));
    assert_exits("exit 256", Some((0, 0)));
    assert_exits("i=0; while [ $i -lt 3 ]; do sleep 1; i=$((i+1)); done; exit $i", Some((3, 3000)));
    assert_exits("while :; do sleep 1; exit 4; done", Some((4, 1000)));
    assert_exits("for i in $(seq 1 4); do sleep 1; done; exit 1", Some((1, 4000)));
    assert_exits("sleep infinity", None);
    assert_exits("tail -f /dev/null", None);
    assert_exits("sleep 3 & wait", Some((0, 3000)));
    assert_exits("timeout 5 sleep 60; exit $?", Some((124, 5000)));
    assert_exits("while true; do break; done; exit 2", Some((2, 0)));
    assert_exits("! true", Some((1, 0)));
    assert_exits("set -e; false; exit 9", Some((1, 0)));
    assert_exits("set -e; if false; then :; fi; false || exit 9", Some((9, 0)));
    assert_exits("tail /dev/zero", Some((137, 100)));
    assert_exits("nosuch", Some((127, 0)));
    assert_exits("f() { return 3; }; f", Some((3, 0)));
    assert_exits("if true", Some((2, 0)));
}

#[test]
fn scripts_print_expected_output() {
    assert_prints("echo -n a; printf '%s-%s\\n' b c", "ab-c\n");
    assert_prints("for i in 1 2 3; do echo $i; done", "1\n2\n3\n");
    assert_prints("for i in {1..3}; do echo $i; done", "{1..3}\n");
    assert_prints("cat /etc/a.txt | grep tw | wc -l", "1\n");
    assert_prints("wc -l < /etc/a.txt; cat < /nope", "2\nsh: can't open /nope: no such file\n");
    assert_prints(
        "echo x > /data/y; ls /data; cat /data/y; echo z >> /data/y; cat /data/y",
        "y\nx\nx\nz\n",
    );
    assert_prints("cat /nope; echo $?", "cat: can't open '/nope': No such file or directory\n1\n");
    assert_prints("cat /nope 2>/dev/null || echo none", "none\n");
    assert_prints("nope; echo $?", "sh: nope: not found\n127\n");
    assert_prints("echo ${A:-b} ${#A} $((2 * (3 + 4)))", "b 0 14\n");
    assert_prints("A=1 printenv A; echo [$A]", "1\n[]\n");
    assert_prints("cat /etc/a.txt | while read line; do echo \"- $line\"; done", "- one\n- two\n");
    assert_prints("while read a; do echo $a; done < /etc/a.txt", "one\ntwo\n");
    assert_prints(
        "echo abc | tr a-z A-Z | cut -c1; seq 2 3; echo a,b | cut -d, -f2",
        "A\n2\n3\nb\n",
    );
    assert_prints("timeout 3 sh -c 'while true; do echo x; sleep 2; done'; echo $?", "x\nx\n124\n");
    assert_prints("if true; then echo a; else echo b; fi >/data/f; cat /data/f", "a\n");
    assert_prints("case abc in x|a*) echo yes;; *) echo no;; esac", "yes\n");
    assert_prints("f() { local x=2; echo $1 $x; }; x=1; f a; echo $x", "a 2\n1\n");
    assert_prints("cat <<EOF\na $((1+1)) $(echo b)\nEOF\necho c", "a 2 b\nc\n");
    assert_prints("yes | head -2; echo done", "y\ny\ndone\n");
    assert_prints(
        "echo a b c | xargs -n1 echo -; echo x | xargs -I{} echo {}{}",
        "- a\n- b\n- c\nxx\n",
    );
    assert_prints("x=a.b.c; echo ${x%.*} ${x%%.*} ${x#*.} ${x##*.}", "a.b a b.c c\n");
    assert_prints(
        "set -- a 'b c'; for i in \"$@\"; do echo [$i]; done; shift; echo $#",
        "[a]\n[b c]\n1\n",
    );
    assert_prints("(cd /etc; pwd); pwd; cd /nope; echo $?", {
        "/etc\n/\nsh: cd: can't cd to /nope: No such file or directory\n2\n"
    });
    assert_prints("trap 'echo bye' EXIT; echo hi", "hi\nbye\n");
    assert_prints("echo 'echo in $1' > /data/s; sh /data/s x; . /data/s; rm /data/s", "in x\nin\n");
    assert_prints("sh -c 'echo $0 $1' a b; sh -c 'tail /dev/zero; echo $?'", "a b\nKilled\n137\n");
    assert_prints(
        "echo one | (read x; echo $x$x); for i in 1 2 3; do [ $i = 2 ] && continue; echo $i; done",
        "oneone\n1\n3\n",
    );
    assert_prints("sleep 1 & sleep 2; echo $!; echo $(date +%s)", "2\n102\n");
    assert_prints("ls /etc/*.txt /nope*", "ls: /nope*: No such file or directory\n/etc/a.txt\n");
}

#[test]
fn bash_extensions_work() {
    let check = |script: &str, expected: &str| {
        assert_eq!(run(script, Dialect::Bash, 10).0, expected, "{script}");
    };
    check("items=(foo bar baz); i=1; echo ${items[$i]} ${#items[@]}", "bar 3\n");
    check("for i in {1..3}; do echo -n $i; done", "123");
    check("[[ abc == a* && 1 -lt 2 ]] && echo yes", "yes\n");
    check("for ((i = 0; i < 3; i++)); do [ $i = 1 ] && continue; echo $i; done", "0\n2\n");
    check("diff=$(cat <(echo a) <(echo b)); echo $diff", "a b\n");
    check("x=5; ((x++)); echo $x ${x/6/7} <<< y", "6 7\n");
    check(
        "bash -c 'readonly r=1; r=2; echo no'; echo $?",
        "bash: line 1: r: readonly variable\n1\n",
    );
    check("sleep 1 & kill -STOP $!; sleep 2; kill -CONT $!; wait $!; echo $?", "0\n");
    check("nope", "bash: line 1: nope: command not found\n");
}

#[test]
fn work_per_instant_is_bounded() {
    let (output, end) = run("while true; do echo flood; done", Dialect::Ash, 3600);
    assert!(end.is_none() && output.len() <= 1 << 20);
    assert_eq!(run("while true; do :; done", Dialect::Ash, 36_000).1, None);
    run("f() { f | f & }; f", Dialect::Ash, 10);
    run("f() { f; }; f", Dialect::Ash, 10);
    run("x=aaaaaaaaaaaaaaaa; while true; do x=$x$x; done", Dialect::Ash, 10);
    run("yes > /data/f", Dialect::Ash, 10);
    run(
        "for i in $(seq 1 18446744073709551615); do sleep 99999999999999999999d; done",
        Dialect::Ash,
        10,
    );
    for script in ["$($($(", "${", "echo $((", "`", "> > >", "2>&1 <", "a=$(", "((((", "|| && ;;"] {
        run(script, Dialect::Ash, 10);
        run(script, Dialect::Bash, 10);
    }
}

#[test]
fn steady_loops_are_detected() {
    let steady = |script: &str| {
        let mut world = FakeWorld::new();
        let mut machine = Machine::default();
        let shell = Shell { dialect: Dialect::Ash, cwd: "/".into(), ..Shell::default() };
        machine.start(
            Attachment::default(),
            shell,
            &["sh", "-c", script].map(Str::from),
            &Input::Null,
        );
        for _ in 0..10 {
            machine.run(&mut world);
            world.now = machine.next_wakeup().unwrap_or(world.now);
        }
        machine.is_steady(world.version)
    };
    assert!(steady("while true; do echo x; sleep 5; done"));
    assert!(steady("while [ ! -e /data/x ]; do sleep 1; done"));
    assert!(!steady("i=0; while true; do i=$((i+1)); sleep 1; done"));
    assert!(!steady("while true; do echo $(date); sleep 1; done"));
    assert!(!steady("while true; do echo x >> /data/x; sleep 1; done"));
}

#[test]
fn shell_blocks_until_line_is_complete() {
    let mut world = FakeWorld::new();
    let mut machine = Machine::default();
    let shell = Shell { dialect: Dialect::Ash, cwd: "/".into(), ..Shell::default() };
    let id = machine.start_shell(Attachment::default(), shell, &Input::Open);
    machine.run(&mut world);
    machine.write(id, "ec");
    machine.run(&mut world);
    assert_eq!(machine.next_wakeup(), None, "no timer is pending");
    machine.write(id, "ho hi\n");
    machine.run(&mut world);
    assert!(world.output.ends_with("hi\n"), "{:?}", world.output);
}

#[test]
fn signals_are_handled() {
    let killed = |script: &str, signal: &str, secs: u64| {
        let mut world = FakeWorld::new();
        let mut machine = Machine::default();
        let shell = Shell { dialect: Dialect::Ash, cwd: "/".into(), ..Shell::default() };
        let argv = ["sh", "-c", script].map(Str::from);
        let id = machine.start(Attachment::default(), shell, &argv, &Input::Null);
        machine.run(&mut world);
        machine.signal(id, signal, true);
        let end = world.now + Duration::from_secs(secs);
        while machine.exit_status(id).is_none() {
            machine.run(&mut world);
            match machine.next_wakeup().filter(|next| *next <= end) {
                Some(next) => world.now = next,
                None => break,
            }
        }
        machine.run(&mut world);
        (machine.exit_status(id).map(|end| end.code), world.output)
    };
    assert_eq!(killed("sleep 60", "TERM", 30), (None, String::new()), "PID 1 ignores TERM");
    assert_eq!(killed("sleep 60", "KILL", 30).0, Some(137));
    let graceful = "trap 'echo bye; exit 3' TERM; while true; do sleep 1; done";
    assert_eq!(killed(graceful, "TERM", 30), (Some(3), "bye\n".to_owned()));
    assert_eq!(killed("trap 'exit 4' TERM; sleep 600 & wait", "TERM", 1).0, Some(4));
    assert_eq!(killed("serve", "TERM", 30).0, Some(0));
    assert_eq!(killed("serve; exit 1", "TERM", 30).0, None);
}
