//! Tests of the whole terminal against stub servers, including arbitrary input.

use std::sync::Arc;

use proptest::prelude::*;

use super::*;
use orrery_api::Status;
use orrery_api::rpc::Response;
use orrery_api::rpc::ToServer;
use orrery_kubectl::flags;
use orrery_kubectl::task::COMMANDS;
use orrery_sim::{Duration, Effect, HostId, RecordId, SharedSort};
use orrery_userland::ProcessEnv;
use orrery_userland::files::Entry;

/// The behavior of the stub server.
#[derive(Clone, Copy, PartialEq, Debug)]
enum StubServer {
    /// Connections fail.
    Gone,
    /// Every request returns NotFound.
    Empty,
    /// Requests get no response.
    Silent,
}

/// A terminal with its stub server and pending timers.
struct Fixture {
    terminal: Terminal,
    now: Time,
    server: StubServer,
    timers: Vec<(Time, Timer)>,
}

/// More steps than any command needs against these servers, and far fewer than a hang.
const STEPS_MAX: usize = 2000;

impl Fixture {
    fn new(server: StubServer) -> Self {
        let terminal = Terminal::new(Address::default(), Hosts::default());
        Self { terminal, now: Time::from_secs(1_767_603_600), server, timers: Vec::new() }
    }

    fn handle(&mut self, input: Input) {
        let mut inputs = vec![input];
        while let Some(input) = inputs.pop() {
            let mut out = Out::new();
            out.open(self.now, RecordId(1));
            self.terminal.handle(self.now, input, &mut out);
            let effects: Vec<_> = out.drain().collect();
            for effect in effects {
                match effect {
                    Effect::Timer { at, token, .. } => self.timers.push((at, token)),
                    Effect::Send {
                        message: Message::Server(ToServer::Request(id, request)),
                        ..
                    } => inputs.extend(self.respond(id, request.call.resource())),
                    Effect::Send { to, message: Message::Store(..), .. } => {
                        if self.server != StubServer::Silent {
                            inputs.push(Input::StoreGone(to));
                        }
                    }
                    Effect::Send { .. } | Effect::Record { .. } => {}
                }
            }
        }
    }

    fn respond(&self, id: u32, resource: orrery_api::Resource) -> Option<Input> {
        let refused = || Arc::new(Response::refused(Status::not_found(resource, "x")));
        match self.server {
            StubServer::Gone => Some(Input::Disconnected),
            StubServer::Empty => Some(Input::Message(ToClient::Response(id, refused()))),
            StubServer::Silent => None,
        }
    }

    /// Types a line and fires timers until it has run, at most `STEPS_MAX` times.
    fn type_line(&mut self, line: &str) {
        self.handle(Input::Line(line.into()));
        for _ in 0..STEPS_MAX {
            self.timers.shared_sort_by_key(|(at, _)| *at);
            if !self.terminal.busy() || self.timers.is_empty() {
                break;
            }
            let (at, timer) = self.timers.remove(0);
            self.now = self.now.max(at) + Duration::from_millis(1);
            self.handle(Input::Timer(timer));
        }
    }

    /// Types a line and interrupts a command that would wait forever.
    fn run(&mut self, line: &str) {
        self.type_line(line);
        if self.terminal.busy() {
            // `watch` and `snapshot save` retry until a member responds or they are interrupted.
            let retrying = ["etcdctl watch", "etcdctl snapshot save"];
            let waits =
                self.server == StubServer::Silent || retrying.iter().any(|it| line.contains(it));
            assert!(waits, "{line} does not end");
            self.handle(Input::Interrupt);
        }
        assert!(!self.terminal.busy(), "{line}");
    }

    fn output(&mut self, line: &str) -> String {
        self.run(line);
        let screen = self.terminal.screen();
        screen.output(screen.commands_end() - 1)
    }
}

#[track_caller]
fn check(line: &str, expected: &str) {
    let mut fixture = Fixture::new(StubServer::Gone);
    let name = "a.txt".into();
    let text = "one\ntwo\n".into();
    fixture.handle(Input::File { name, text });
    assert_eq!(fixture.output(line), expected, "{line}");
}

#[test]
fn basic_commands_work() {
    check("foo bar", "bash: foo: command not found\n");
    check("ls", "a.txt\n");
    check("cat a.txt | grep -v one", "two\n");
    check(
        "cat b.txt || echo no; true && echo yes",
        "cat: b.txt: No such file or directory\nno\nyes\n",
    );
    check("echo a > b; echo b >> ./b; cat b *.txt | wc -l", "4\n");
    check("echo \"[$(kubectl config current-context)]\"", "[kubernetes-admin@kubernetes]\n");
    check("echo $(cat a.txt)x '$(no)'", "one twox $(no)\n");
    check("eval \"echo 'a\"", "bash: unexpected EOF while looking for matching `''\n");
    check("cat <<EOF\nx: y\nEOF\necho z", "x: y\nz\n");
    check("echo a # b", "a\n");
}

#[test]
fn the_shell_is_like_bash() {
    check("A=1; B=\"x $A\"; echo \"$B\" ${A}y '$A' $NOPE end", "x 1 1y $A end\n");
    check("false; echo $?", "1\n");
    check("cat nope 2>/dev/null || echo missing", "missing\n");
    check("cat nope 2>&1 | wc -l", "1\n");
    check("seq 3 | sort -r | head -2 | tail -n 1", "2\n");
    check("echo -e 'a\\nb\\na' | sort | uniq -c", "      2 a\n      1 b\n");
    check("echo a:b:c | cut -d: -f2-", "b:c\n");
    check("echo web-1 Running | awk '$2==\"Running\" {print $1 \"/\" $2}'", "web-1/Running\n");
    check("echo abc | sed 's/\\(b\\)c/[\\1]/'", "a[b]\n");
    check("sed -i s/one/1/ a.txt; cat a.txt", "1\ntwo\n");
    check("printf '%s=%s\\n' a b c d", "a=b\nc=d\n");
    check("seq 2 | xargs -n1 echo x", "x 1\nx 2\n");
    check("[ -f a.txt ] && echo there", "there\n");
    check("A=x; cat <<EOF\n$A \\$A\nEOF", "x $A\n");
    check("A=x; cat <<'EOF'\n$A\nEOF", "$A\n");
    check(
        "curl localhost:8001/api",
        "curl: (7) Failed to connect to localhost port 8001 after 0 ms: Couldn't connect to \
         server\n",
    );
}

#[test]
fn scripts_run() {
    check("for i in 1 2 3; do echo $((i * i)); done", "1\n4\n9\n");
    check("f() { echo \"<$1>\"; }; f 'a b'", "<a b>\n");
    check("while read x; do echo \"- $x\"; done < a.txt", "- one\n- two\n");
    check("case a.txt in *.txt) echo text;; *) echo other;; esac", "text\n");
    check("if [ -f b.txt ]; then echo b; else wc a.txt; fi", "2 2 8 a.txt\n");
    check("printf 'echo hi\\nnope\\n' > s.sh; bash s.sh; ./s.sh; chmod +x s.sh; ./s.sh | wc -l", {
        "hi\ns.sh: line 2: nope: command not found\nbash: ./s.sh: Permission denied\n./s.sh: line \
         2: nope: command not found\n1\n"
    });
    check("printf 'echo a\\nfi\\n' > s.sh; bash s.sh; . ./s.sh", {
        "a\ns.sh: line 2: syntax error near unexpected token `fi'\ns.sh: line 2: `fi'\na\nbash: \
         ./s.sh: line 2: syntax error near unexpected token `fi'\nbash: ./s.sh: line 2: `fi'\n"
    });
    check(
        "for x in view get-users; do kubectl config $x | head -1; done",
        "apiVersion: v1\nNAME\n",
    );
    check(
        "kubectl label --local -f <(echo '{kind: Pod, apiVersion: v1, metadata: {name: a}}') x=y",
        "pod/a labeled\n",
    );
    check("type k cd kubectl", {
        "k is aliased to `kubectl'\ncd is a shell builtin\nkubectl is /usr/bin/kubectl\n"
    });
    check("sleep 2 & sleep 1; jobs; wait; (exit 3) & sleep 1; echo on", {
        "[1] 2\n[1]+  Running                 sleep 2 &\n[1] 3\non\n[1]+  Exit 3                  \
         (exit 3)\n"
    });
    check("mkdir d; cd d; touch x; ls -l .. | cut -c1-29", {
        "total 8\n-rw-r--r-- 1 user user    8 J\ndrwxr-xr-x 2 user user 4096 J\n"
    });
}

#[test]
fn programs_read_typed_input() {
    let mut fixture = Fixture::new(StubServer::Gone);
    fixture.run("read name; echo hi $name");
    assert_eq!(fixture.output("Ada"), "hi Ada\n");
    for line in ["cat > f", "a", "b", "^D"] {
        fixture.run(line);
    }
    assert_eq!(fixture.output("cat f"), "a\nb\n");
    // Ctrl+D ends the input of one program, not that of the next.
    for line in ["cat > g; cat > h", "c", "^D", "d", "^D"] {
        fixture.run(line);
    }
    assert_eq!(fixture.output("cat h g"), "d\nc\n");
    for line in ["for i in 1 2", "do", "  echo $i"] {
        assert_eq!(fixture.output(line), "");
    }
    assert_eq!(fixture.output("done"), "1\n2\n");
    fixture.run("cat <<EOF");
    fixture.run("x");
    assert_eq!(fixture.output("EOF"), "x\n");
    // A line typed by the page is never read as input, and it ends the program that is reading.
    fixture.run("cat");
    assert_eq!(fixture.output("kubectl config current-context; echo $?").lines().nth(1), Some("0"));
}

#[test]
fn editors_open_in_the_page() {
    let mut fixture = Fixture::new(StubServer::Gone);
    for (line, name) in [("vi notes", "notes"), ("cd /tmp; nano b; cat b", "/tmp/b")] {
        fixture.handle(Input::Line(line.into()));
        assert_eq!(fixture.terminal.editing().map(Str::as_str), Some(name));
        assert!(fixture.terminal.busy());
        fixture.handle(Input::File { name: name.into(), text: "x\n".into() });
        assert!(!fixture.terminal.busy() && fixture.terminal.editing().is_none());
        assert_eq!(fixture.terminal.file(name).map(Str::as_str), Some("x\n"));
    }
    fixture.handle(Input::Line("vi notes".into()));
    fixture.handle(Input::Interrupt);
    assert!(!fixture.terminal.busy() && fixture.terminal.editing().is_none());
}

#[test]
fn endless_loops_can_be_interrupted() {
    for line in ["while :; do echo x; done", "yes", "while :; do kubectl version --client; done"] {
        let mut fixture = Fixture::new(StubServer::Gone);
        fixture.handle(Input::Line(line.into()));
        assert!(fixture.terminal.busy(), "{line}");
        fixture.handle(Input::Interrupt);
        assert_eq!(fixture.output("echo on"), "on\n");
    }
}

#[test]
fn kubectl_reports_errors() {
    // Only the server knows whether a resource type exists.
    for line in ["kubectl get pods", "kubectl get nosuch"] {
        check(
            line,
            "The connection to the server 127.0.0.1:6443 was refused - did you specify the right \
             host or port?\n",
        );
    }
    check(
        "kubectl get pods --nope",
        "error: unknown flag: --nope\nSee 'kubectl get --help' for usage.\n",
    );
    check("kubectl apply", "error: must specify one of -f and -k\n");
    check("kubectl apply -f x.yaml", "error: the path \"x.yaml\" does not exist\n");
    check("kubectl delete pod", "error: resource(s) were provided, but no name was specified\n");
    check("kubectl config view -o jsonpath={.kind}", "Config\n");
}

#[test]
fn interrupt_stops_the_command_and_drops_queued_lines() {
    let mut fixture = Fixture::new(StubServer::Silent);
    fixture.handle(Input::Line("kubectl get pods".into()));
    fixture.handle(Input::Line("echo never".into()));
    assert!(fixture.terminal.busy());
    fixture.handle(Input::Interrupt);
    assert!(!fixture.terminal.busy());
    let lines: Vec<String> =
        fixture.terminal.screen().lines_since(0).map(|(_, line)| line.text.to_string()).collect();
    assert_eq!(lines, ["$ kubectl get pods", "^C"]);
    assert_eq!(fixture.output("echo on"), "on\n");
}

#[test]
fn a_watch_of_etcd_without_members_waits_until_it_is_interrupted() {
    for server in [StubServer::Gone, StubServer::Empty] {
        let mut fixture = Fixture::new(server);
        fixture.type_line("etcdctl watch k");
        assert!(fixture.terminal.busy(), "{server:?}");
        fixture.handle(Input::Interrupt);
        assert_eq!(fixture.output("echo on"), "on\n");
    }
}

#[test]
fn lines_typed_ahead_wait() {
    let mut fixture = Fixture::new(StubServer::Gone);
    fixture.handle(Input::Line("kubectl version --client".into()));
    fixture.run("echo next");
    let typed: Vec<String> =
        fixture.terminal.screen().lines().map(|(_, line)| line.text.to_string()).collect();
    assert_eq!(typed.first().map(String::as_str), Some("$ kubectl version --client"));
    assert_eq!(typed.last().map(String::as_str), Some("next"));
}

/// Generates command names, flags and other known tokens, mixed with random strings.
fn token() -> impl Strategy<Value = String> {
    let mut known: Vec<String> = COMMANDS.iter().map(|command| command.path.to_owned()).collect();
    for command in COMMANDS {
        for flag in flags::all(command.flags) {
            known.push(format!("--{}", flag.name));
            known.extend(flag.short.map(|letter| format!("-{letter}")));
        }
    }
    let more = "pod pods deploy/web svc,rs all node-1 a=b a- k=v:NoSchedule -f a.yaml - -- -o yaml \
                json wide name jsonpath={.a[?(@.b==1)]} jsonpath={range custom-columns=A:.b[*] -l \
                app!=x,y --replicas=-1 --timeout=1s ; && || | > < <<EOF $( ) $(kubectl ' \" \\ 0 \
                kubectl ls cat grep -n=<namespace> {} --patch={ --type=json [] \u{1b} 파드";
    known.extend(more.split_whitespace().map(str::to_owned));
    let etcdctl = orrery_etcdctl::command::COMMANDS;
    known.extend(etcdctl.iter().map(|command| format!("; {} {}", command.program, command.path)));
    prop_oneof![4 => proptest::sample::select(known), 1 => "\\PC{0,12}"]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 400,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_line_makes_it_panic_or_hang(
        tokens in proptest::collection::vec(token(), 0..10),
        server in proptest::sample::select(
            vec![StubServer::Gone, StubServer::Empty, StubServer::Silent],
        ),
        plain in any::<bool>(),
    ) {
        let mut fixture = Fixture::new(server);
        let text = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n---\nkind: List\n---\n- x\n";
        fixture.handle(Input::File { name: "a.yaml".into(), text: text.into() });
        let start = if plain { "" } else { "kubectl " };
        fixture.run(&format!("{start}{}", tokens.join(" ")));
        prop_assert!(fixture.terminal.screen().lines().count() <= LINES_MAX + 1);
        prop_assert!(!fixture.terminal.busy());
    }
}

/// Generates text from fragments of JSONPath, custom columns and Go templates.
fn template() -> impl Strategy<Value = String> {
    let known = vec![
        "{",
        "}",
        "{{",
        "}}",
        "[",
        "]",
        "[?(@.",
        ")]",
        "(",
        ")",
        ".",
        "..",
        "*",
        "@",
        "$",
        "\"",
        "'",
        "\\",
        ",",
        ":",
        "-",
        "=",
        "==",
        "!=",
        "a",
        "items",
        "metadata.name",
        "range ",
        "end",
        "if ",
        "else",
        "index ",
        "len ",
        "printf ",
        "|",
        "0",
        "-1",
        "1:2",
        "\n",
        "한",
        " ",
    ];
    // Single characters rarely form a complete action.
    let actions = vec![
        "{{end}}",
        "{{else}}",
        "{{break}}",
        "{{range .items}}",
        "{{range $k, $v := .}}",
        "{{with .kind}}",
        "{{define \"t\"}}",
        "{{template \"t\" .}}",
        "{{$v := .kind}}",
        "{{$v = 1}}",
        "{{slice \"한\" 1 2}}",
        "{{printf \"%-*.3v%d\" 9 .items}}",
        "{{html . | js}}",
        "{{- /* 한 */ -}}",
    ];
    let piece = prop_oneof![5 => proptest::sample::select(known).prop_map(str::to_owned),
                            5 => proptest::sample::select(actions).prop_map(str::to_owned),
                            1 => "\\PC{0,3}"];
    proptest::collection::vec(piece, 0..20).prop_map(|pieces| pieces.concat())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1000,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_template_makes_it_panic_or_hang(text in template()) {
        use orrery_cli_runtime::printers::custom_columns::CustomColumnsPrinter;
        use orrery_cli_runtime::printers::go_template::GoTemplate;
        use orrery_cli_runtime::printers::jsonpath::JsonPathTemplate;
        let value = orrery_testkit::document(
            "{items: [{a: 1, metadata: {name: x}}, {a: [1, 2]}], kind: List}",
        );
        for text in [text.clone(), format!("{{{text}}}"), format!("{{.items[*]{text}}}")] {
            let _ = JsonPathTemplate::parse(&text).map(|template| template.print(&value));
        }
        let _ = CustomColumnsPrinter::parse(&text);
        let _ = GoTemplate::parse(&text).map(|template| template.print(&value));
    }
}

/// Logs in to a minimal machine and types the lines there.
fn type_over_ssh(lines: &[&str]) -> Fixture {
    let mut fixture = Fixture::new(StubServer::Gone);
    let dirs = ["/", "/etc", "/root", "/tmp"].map(|path| (path.into(), Entry::dir()));
    let files = Files::with_entries(dirs.into_iter(), ROOT_HOME, ROOT);
    let env = ProcessEnv { hostname: "node-1".into(), ..ProcessEnv::default() };
    fixture.terminal.add_host(RemoteMachine {
        id: HostId(3),
        env,
        files,
        servers: [].into(),
        absent_clients: Default::default(),
    });
    fixture.handle(Input::Line("ssh node-1".into()));
    let request = fixture.terminal.take_host_requests().remove(0);
    assert_eq!((request.env_id, request.argv.join(" ").as_str()), (0, "ssh node-1"));
    fixture.terminal.complete_host_request(
        request.id,
        fixture.now,
        HostResult::Login(env_id_of(HostId(3)), None),
    );
    fixture.handle(Input::Timer(MACHINE));
    lines.iter().for_each(|line| fixture.handle(Input::Line((*line).into())));
    fixture
}

#[test]
fn ssh_session_uses_the_remote_machine() {
    let fixture = type_over_ssh(&["cd /etc", "echo a > b", "hostname"]);
    let screen = fixture.terminal.screen();
    let typed = screen.lines().map(|(_, line)| line.text.as_str()).collect::<Vec<_>>();
    assert_eq!(
        typed[1..],
        [
            "root@node-1:~# cd /etc",
            "root@node-1:/etc# echo a > b",
            "root@node-1:/etc# hostname",
            "node-1",
        ]
    );
    assert_eq!(fixture.terminal.file("node-1:/etc/b").map(Str::as_str), Some("a\n"));
    assert_eq!(fixture.terminal.file("/etc/b"), None);
    let options = fixture.terminal.complete("cat /e", &|_| Vec::new());
    assert_eq!(options.line, "cat /etc/");
}

#[test]
fn editors_on_a_machine_edit_its_files() {
    let mut fixture = type_over_ssh(&["vi /etc/b"]);
    let name = Str::from("node-1:/etc/b");
    assert_eq!(fixture.terminal.editing(), Some(&name));
    fixture.handle(Input::File { name: name.clone(), text: "new\n".into() });
    assert_eq!(fixture.terminal.file(&name).map(Str::as_str), Some("new\n"));
    assert!(!fixture.terminal.busy());
}

#[test]
fn power_loss_ends_the_ssh_session() {
    let mut fixture = type_over_ssh(&["sleep 100"]);
    assert!(fixture.terminal.busy());
    fixture.terminal.disconnect_host(HostId(3));
    fixture.handle(Input::Timer(MACHINE));
    assert_eq!(fixture.output("hostname"), "workstation\n");
}
