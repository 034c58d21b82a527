//! Tests of etcdctl in the terminal against one simulated etcd member.

use std::sync::Arc;

use crate::{Input, Message, Out, Terminal, Timer};
use orrery_api::Stored;
use orrery_etcd::{self as etcd, Disk, Identity, Member, MemberInfo, RecordWatermark, Settings};
use orrery_etcdctl::Hosts;
use orrery_sim::{Address, Duration, Effect, HostId, Outbox, Queue, RecordId, Rng, Time};

/// A queued input and its recipient.
enum Delivery {
    ToMember(etcd::Input<Stored>),
    ToTerminal(Input),
}

/// A terminal and one etcd member on a lossless network.
pub(crate) struct Fixture {
    terminal: Terminal,
    member: Member<Stored>,
    queue: Queue<Delivery>,
    now: Time,
    watermark: RecordWatermark,
}

const LATENCY: Duration = Duration::from_micros(250);
const TERMINAL: Address = Address::new(HostId(1), 40_000);
const MEMBER: Address = Address::new(HostId(0), 2379);

impl Fixture {
    pub(crate) fn new() -> Self {
        let hosts = Hosts {
            own: HostId(1),
            all: [("master".into(), "10.0.0.1".into(), HostId(0))].into(),
            members: ["10.0.0.1".into()].into(),
        };
        let founder = MemberInfo {
            id: 1,
            name: "master".into(),
            peer_urls: vec!["https://10.0.0.1:2380".into()],
            client_urls: Vec::new(),
            address: Some(Address::new(HostId(0), 2380)),
            is_learner: false,
        };
        let client_urls = vec!["https://10.0.0.1:2379".into()];
        let identity = Identity { name: "master".into(), client_urls };
        let known = [Arc::new(founder)].into();
        let disk = Disk::new();
        let member = Member::new((1, identity), Settings::default(), known, disk, Rng::new(1));
        let terminal = Terminal::new(Address::default(), hosts);
        let now = Time::from_secs(1_767_603_600);
        let mut fixture = Self {
            terminal,
            member,
            queue: Queue::new(),
            now,
            watermark: RecordWatermark::default(),
        };
        fixture.queue.push(now, Delivery::ToMember(etcd::Input::Start));
        fixture.advance(Duration::from_secs(3));
        fixture
    }

    /// Writes a workstation file, as the editor does.
    fn write(&mut self, name: &str, text: &str) {
        let file = Input::File { name: name.into(), text: text.into() };
        self.queue.push(self.now, Delivery::ToTerminal(file));
        self.advance(Duration::ZERO);
    }

    pub(crate) fn advance(&mut self, span: Duration) {
        let until = self.now + span;
        while self.queue.next_time().is_some_and(|at| at <= until) {
            self.step();
        }
        self.now = until;
    }

    fn step(&mut self) {
        let Some((now, _, delivery)) = self.queue.pop() else { return };
        self.now = now;
        match delivery {
            Delivery::ToMember(input) => {
                let mut out = Outbox::new();
                out.open(now, RecordId(1));
                self.member.handle(input, &mut self.watermark, &mut out);
                let effects: Vec<_> = out.drain().collect();
                effects.into_iter().for_each(|effect| self.apply_member_effect(effect));
            }
            Delivery::ToTerminal(input) => {
                let mut out = Out::new();
                out.open(now, RecordId(1));
                self.terminal.handle(now, input, &mut out);
                let effects: Vec<_> = out.drain().collect();
                effects.into_iter().for_each(|effect| self.apply_terminal_effect(effect));
            }
        }
    }

    fn apply_member_effect(
        &mut self,
        effect: Effect<etcd::Message<Stored>, etcd::Timer, etcd::Record>,
    ) {
        match effect {
            Effect::Timer { at, token, .. } => {
                _ = self.queue.push(at, Delivery::ToMember(etcd::Input::Timer(token)));
            }
            Effect::Send { after, message, .. } => {
                let input = match message {
                    etcd::Message::Response(id, response) => Input::Answer(id, response),
                    etcd::Message::Events(id, events) => Input::Changes(id, events),
                    _ => return,
                };
                self.queue.push(self.now + after + LATENCY, Delivery::ToTerminal(input));
            }
            Effect::Record { .. } => {}
        }
    }

    fn apply_terminal_effect(&mut self, effect: Effect<Message, Timer, crate::Record>) {
        let later = self.now + LATENCY;
        match effect {
            Effect::Timer { at, token, .. } => {
                _ = self.queue.push(at, Delivery::ToTerminal(Input::Timer(token)));
            }
            Effect::Send { to, message, .. } => {
                let delivery = match message {
                    Message::Store(id, request) if to == MEMBER => {
                        Delivery::ToMember(etcd::Input::Request(TERMINAL, id, request))
                    }
                    Message::CancelStore(id) => {
                        Delivery::ToMember(etcd::Input::Cancel(TERMINAL, id))
                    }
                    Message::Store(..) => Delivery::ToTerminal(Input::StoreGone(to)),
                    Message::Server(_) => Delivery::ToTerminal(Input::Disconnected),
                };
                self.queue.push(later, delivery);
            }
            Effect::Record { .. } => {}
        }
    }

    /// Runs a line to completion and returns its output.
    pub(crate) fn run(&mut self, line: &str) -> String {
        self.queue.push(self.now, Delivery::ToTerminal(Input::Line(line.into())));
        self.step();
        let end = self.now + Duration::from_secs(30);
        while self.terminal.busy() && self.now < end {
            self.step();
        }
        assert!(!self.terminal.busy(), "{line} does not end");
        let screen = self.terminal.screen();
        screen.output(screen.commands_end() - 1)
    }
}

#[track_caller]
fn check(fixture: &mut Fixture, line: &str, expected: &str) {
    assert_eq!(fixture.run(line), expected, "{line}");
}

#[test]
fn keys_are_put_got_and_deleted() {
    let fixture = &mut Fixture::new();
    check(fixture, "etcdctl put foo bar", "OK\n");
    check(fixture, "etcdctl put foo baz --prev-kv", "OK\nfoo\nbar\n");
    check(fixture, "etcdctl put fob x", "OK\n");
    check(fixture, "etcdctl get foo", "foo\nbaz\n");
    check(fixture, "etcdctl get foo --rev=2", "foo\nbar\n");
    check(fixture, "etcdctl get fo --prefix --keys-only", "fob\n\nfoo\n\n");
    check(fixture, "etcdctl get --from-key fob --limit 1", "fob\nx\n");
    check(fixture, "etcdctl get fo --prefix --print-value-only --order=DESCEND", "baz\nx\n");
    check(fixture, "etcdctl get foo --consistency=s", "foo\nbaz\n");
    check(fixture, "etcdctl put foo --ignore-value", "OK\n");
    check(fixture, "etcdctl put no --ignore-value", "Error: etcdserver: key not found\n");
    check(fixture, "etcdctl del fo --prefix --prev-kv", "2\nfob\nx\nfoo\nbaz\n");
    check(fixture, "etcdctl del foo", "0\n");
    check(fixture, "etcdctl get nothing", "");
    check(fixture, "etcdctl compaction 4", "compacted revision 4\n");
    let compacted = "Error: etcdserver: mvcc: required revision has been compacted\n";
    check(fixture, "etcdctl get foo --rev=2", compacted);
    let future = "Error: etcdserver: mvcc: required revision is a future revision\n";
    check(fixture, "etcdctl get foo --rev=99", future);
}

#[test]
fn write_out_selects_the_output_format() {
    let fixture = &mut Fixture::new();
    let header = |fixture: &Fixture, revision: u64| {
        let cluster = fixture.member.cluster();
        let term = fixture.member.node().term();
        format!(
            "{{\"header\":{{\"cluster_id\":{cluster},\"member_id\":1,\"revision\":{revision},\
             \"raft_term\":{term}}}"
        )
    };
    let expected = header(fixture, 2) + "}\n";
    check(fixture, "etcdctl put foo bar -w json", &expected);
    let kvs = "[{\"key\":\"Zm9v\",\"create_revision\":2,\"mod_revision\":2,\"version\":1,\
               \"value\":\"YmFy\"}]";
    let expected = format!("{},\"kvs\":{kvs},\"count\":1}}\n", header(fixture, 2));
    check(fixture, "etcdctl get foo -w json", &expected);
    let expected = header(fixture, 3) + ",\"deleted\":1}\n";
    check(fixture, "etcdctl del foo --write-out=json", &expected);
    check(fixture, "etcdctl put foo bar", "OK\n");
    let cluster = fixture.member.cluster();
    let term = fixture.member.node().term();
    let expected = format!(
        "\"ClusterID\" : {cluster}\n\"MemberID\" : 1\n\"Revision\" : 4\n\"RaftTerm\" : {term}\n\
         \"Key\" : \"foo\"\n\"CreateRevision\" : 4\n\"ModRevision\" : 4\n\"Version\" : 1\n\
         \"Value\" : \"bar\"\n\"Lease\" : 0\n\"More\" : false\n\"Count\" : 1\n"
    );
    check(fixture, "etcdctl get foo -w fields", &expected);
    let member = "Error: fields not supported as output format\n";
    check(fixture, "etcdctl move-leader 1 -w fields", member);
    let table = "Error: table not supported as output format\n";
    check(fixture, "etcdctl get foo -w table", table);
}

#[test]
fn transactions_are_read_from_stdin() {
    let fixture = &mut Fixture::new();
    fixture.run("etcdctl put k 1");
    let txn = "etcdctl txn <<EOF\nvalue(\"k\") = \"1\"\n\nput k \"2 3\"\nget k\n\ndel k\n\nEOF";
    check(fixture, txn, "SUCCESS\n\nOK\n\nk\n2 3\n");
    check(fixture, txn, "FAILURE\n\n1\n");
    let bad = "etcdctl txn <<EOF\nvalue(k = 1\n\n\n\nEOF";
    check(fixture, bad, "Error: malformed comparison: value(k = 1\n");
    let keys = "etcdctl txn <<EOF\n\nput k 1\nget k --keys-only\n\n\nEOF";
    check(fixture, keys, "SUCCESS\n\nOK\n\nk\n\n");
    for cut in ["", "value(\"k\") = \"1\"\n", "\nput z 9\n", "\nput z 9\n\n", "\n\ndel k\n"] {
        check(fixture, &format!("etcdctl txn <<EOF\n{cut}EOF"), "Error: EOF\n");
    }
    check(fixture, "etcdctl get z", "");
    let twice = "etcdctl txn <<EOF\n\nput a 1\nput a 2\n\n\nEOF";
    check(fixture, twice, "Error: etcdserver: duplicate key given in txn request\n");
}

#[test]
fn leases_are_granted_renewed_and_revoked() {
    let fixture = &mut Fixture::new();
    let granted = fixture.run("etcdctl lease grant 60");
    let id = granted.split(' ').nth(1).unwrap().to_owned();
    assert_eq!(granted, format!("lease {id} granted with TTL(60s)\n"));
    check(fixture, &format!("etcdctl put k v --lease={id}"), "OK\n");
    let left = fixture.run(&format!("etcdctl lease timetolive {id} --keys"));
    let expected =
        format!("lease {id} granted with TTL(60s), remaining(59s), attached keys([k])\n");
    assert_eq!(left, expected);
    check(fixture, "etcdctl lease list", &format!("found 1 leases\n{id}\n"));
    let kept = format!("lease {id} keepalived with TTL(60)\n");
    check(fixture, &format!("etcdctl lease keep-alive --once {id}"), &kept);
    check(fixture, &format!("etcdctl lease revoke {id}"), &format!("lease {id} revoked\n"));
    check(fixture, "etcdctl get k", "");
    let expired = format!("lease {id} already expired\n");
    check(fixture, &format!("etcdctl lease timetolive {id}"), &expired);
    check(fixture, "etcdctl put k v --lease=7", "Error: etcdserver: requested lease not found\n");
    let gone = "Error: etcdserver: requested lease not found\n";
    check(fixture, &format!("etcdctl lease keep-alive --once {id}"), gone);
    let gone = format!("lease {id} expired or revoked.\n");
    check(fixture, &format!("etcdctl lease keep-alive {id}"), &gone);
    let bad = "Error: bad lease ID (strconv.ParseInt: parsing \"z\": invalid syntax), \
               expecting ID in Hex\n";
    check(fixture, "etcdctl put k v --lease=z", bad);
    let bad = "Error: bad lease ID arg (strconv.ParseInt: parsing \"xyz\": invalid syntax), \
               expecting ID in Hex\n";
    check(fixture, "etcdctl lease revoke xyz", bad);
}

#[test]
fn member_and_endpoint_commands_work() {
    let fixture = &mut Fixture::new();
    let line = "1, started, master, https://10.0.0.1:2380, https://10.0.0.1:2379, false\n";
    check(fixture, "etcdctl member list", line);
    let healthy = fixture.run("etcdctl endpoint health");
    let start = "https://10.0.0.1:2379 is healthy: successfully committed proposal: took = ";
    assert!(healthy.starts_with(start) && healthy.ends_with("ms\n") || healthy.ends_with("µs\n"));
    let status = fixture.run("etcdctl endpoint status --cluster");
    assert!(status.starts_with(
        "https://10.0.0.1:2379, 1, 3.6.8, 3.6.0, 20 kB, 20 kB, 0%, 2.1 GB, true, false, "
    ));
    let table = fixture.run("etcdctl endpoint status -w table");
    assert!(
        table.contains(
            "| STORAGE VERSION | DB SIZE | IN USE | PERCENTAGE NOT IN USE | QUOTA  | IS LEADER |"
        ),
        "{table}"
    );
    let hash = fixture.run("etcdctl endpoint hashkv");
    assert!(hash.ends_with(", 1\n"), "{hash}");
    check(fixture, "etcdctl alarm list", "");
    let refused = "Error: etcdserver: re-configuration failed due to not enough started members\n";
    check(fixture, "etcdctl member remove 1", refused);
    check(
        fixture,
        "etcdctl member promote 1",
        "Error: etcdserver: can only promote a learner member\n",
    );
    check(fixture, "etcdctl member remove 9", "Error: etcdserver: member not found\n");
    check(fixture, "etcdctl move-leader 9", "Error: etcdserver: bad leader transferee\n");
    let defrag = fixture.run("etcdctl defrag");
    assert!(defrag.starts_with("Finished defragmenting etcd member[https://10.0.0.1:2379]. took "));
    let added = fixture.run("etcdctl member add two --learner --peer-urls=https://10.0.0.2:2380");
    assert!(added.starts_with("Member                2 added as learner to cluster "), "{added}");
    assert!(added.contains(
        "ETCD_INITIAL_CLUSTER=\"master=https://10.0.0.1:2380,two=https://10.0.0.2:2380\"\n"
    ));
}

#[test]
fn snapshots_are_saved_restored_and_verified() {
    let fixture = &mut Fixture::new();
    fixture.run("etcdctl put k v");
    let saved = "Snapshot saved at a.db\nServer version 3.6.0\n";
    check(fixture, "etcdctl snapshot save a.db", saved);
    let status = fixture.run("etcdutl snapshot status a.db -w table");
    assert!(status.contains("|   HASH   | REVISION | TOTAL KEYS | TOTAL SIZE | VERSION |"));
    check(
        fixture,
        "etcdutl snapshot status none.db",
        "Error: stat none.db: no such file or directory\n",
    );
    fixture.run("etcdutl snapshot restore a.db --data-dir=restored");
    assert_eq!(fixture.terminal.backup("restored").unwrap().status().revision, 2);
    let again = fixture.run("etcdutl snapshot restore a.db --data-dir restored");
    assert_eq!(again, "Error: data-dir \"restored\" not empty or could not be read\n");
    let missing = "Error: open none.db: no such file or directory\n";
    check(fixture, "etcdutl snapshot restore none.db", missing);
    fixture.run("gzip a.db; etcdctl snapshot save b.db; gunzip a.db.gz");
    fixture.run("mv a.db kept.db; cp kept.db a.db");
    fixture.run("etcdutl snapshot restore kept.db --data-dir=moved");
    assert!(fixture.terminal.backup("moved").is_some());
    fixture.run("{ printf x; tail -c +2 kept.db; } > a.db");
    let altered = fixture.run("etcdutl snapshot restore a.db --data-dir=other");
    let hashes = altered.strip_prefix("Error: expected sha256 [").unwrap_or_default();
    let (expected, found) = hashes.split_once("], got [").unwrap_or_default();
    assert_eq!([expected, found].map(|hash| hash.split(' ').count()), [32, 32], "{altered}");
    fixture.write("a.db", "etcd snap");
    let cut = "Error: snapshot missing hash but --skip-hash-check=false\n";
    check(fixture, "etcdutl snapshot restore a.db --data-dir=cut", cut);
    assert!(fixture.terminal.backup("cut").is_none());
}

#[test]
fn unreachable_endpoints_and_usage_errors_are_reported() {
    let fixture = &mut Fixture::new();
    let timeout = "Error: context deadline exceeded\n";
    check(fixture, "etcdctl get k --endpoints=127.0.0.1:2379", timeout);
    check(fixture, "ETCDCTL_ENDPOINTS=https://10.0.0.9:2379 etcdctl get k", timeout);
    check(fixture, "etcdctl get k --endpoints=10.0.0.9:2379,master:2379", "");
    let both = "--endpoints=10.0.0.9:2379,master:2379";
    let health = fixture.run(&format!("etcdctl endpoint health {both}"));
    assert!(health.starts_with("master:2379 is healthy: successfully committed proposal: took = "));
    let unhealthy = "10.0.0.9:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n\
               Error: unhealthy cluster\n";
    assert!(health.ends_with(unhealthy), "{health}");
    let none = fixture.run("etcdctl endpoint health --endpoints=10.0.0.8:1,10.0.0.9:1");
    let unhealthy = "is unhealthy: failed to commit proposal: context deadline exceeded\n";
    assert_eq!(none.matches(unhealthy).count(), 2, "{none}");
    let health = fixture.run(&format!("etcdctl endpoint health {both} -w fields"));
    let unhealthy = "\"Endpoint\" : \"10.0.0.9:2379\"\n\"Health\" : false\n\"Took\" : 5s\n\
               \"Error\" : context deadline exceeded\n\nError: unhealthy cluster\n";
    assert!(health.ends_with(unhealthy), "{health}");
    let status = fixture.run(&format!("etcdctl endpoint status {both} -w json"));
    let unhealthy =
        "Failed to get the status of endpoint 10.0.0.9:2379 (context deadline exceeded)\n";
    let rest = status.strip_prefix(unhealthy).unwrap_or_default();
    assert!(rest.starts_with("[{\"Endpoint\":\"master:2379\",\"Status\":{"), "{status}");
    let leader = "Error: context deadline exceeded\n";
    check(fixture, &format!("etcdctl move-leader 1 {both}"), leader);
    check(fixture, "etcdctl gte k", "Error: unknown command \"gte\" for \"etcdctl\"\n");
    let unknown = fixture.run("etcdctl get k --nope");
    assert!(unknown.starts_with("Error: unknown flag: --nope\nNAME:\n  get - "), "{unknown}");
    // An unambiguous prefix selects a command.
    assert_eq!(fixture.run("etcdctl mem li"), fixture.run("etcdctl member list"));
    check(fixture, "etcdctl m", "Error: unknown command \"m\" for \"etcdctl\"\n");
    check(
        fixture,
        "etcdctl put",
        "Error: put command needs 1 argument and input from stdin or 2 arguments\n",
    );
    check(fixture, "export ETCDCTL_ENDPOINTS=localhost:2379; etcdctl get k", timeout);
    assert!(fixture.run("etcdctl").contains("COMMANDS:\n  alarm disarm\t"));
    assert!(fixture.run("etcdctl lease").contains("\n  grant\t\tCreates leases\n"));
}

#[test]
fn a_watch_prints_until_it_is_interrupted() {
    let fixture = &mut Fixture::new();
    fixture.run("etcdctl put k 1");
    fixture
        .queue
        .push(fixture.now, Delivery::ToTerminal(Input::Line("etcdctl watch k --rev=1".into())));
    fixture.advance(Duration::from_secs(1));
    let delete = etcd::mvcc::Op::Delete { range: etcd::mvcc::KeyRange::one("k") };
    let request = etcd::rpc::Request::Txn(etcd::mvcc::Txn::of(vec![delete]));
    let other = Address::new(HostId(7), 1);
    let input = etcd::Input::Request(other, 1, Arc::new(request));
    fixture.queue.push(fixture.now, Delivery::ToMember(input));
    fixture.advance(Duration::from_secs(1));
    let screen = fixture.terminal.screen();
    let output = screen.output(screen.commands_end() - 1);
    assert_eq!(output, "PUT\nk\n1\nDELETE\nk\n\n");
    fixture.queue.push(fixture.now, Delivery::ToTerminal(Input::Interrupt));
    fixture.advance(Duration::from_secs(1));
    assert!(!fixture.terminal.busy());
}
