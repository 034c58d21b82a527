//! A user who answers for an etcd member can lose a committed write, but cannot crash the engine.

use orrery::scenario::{Script, run};
use orrery_sim::Rng;

/// Only m3 and m2 get `seat`, which is acknowledged. Then m1, which lacks it, asks m2 for its vote.
const ELECTION: &str = "cluster etcd\nmasters 3\nseed 7\n$ etcdctl move-leader 3\n\
    until 3 etcd leader is m3\netcd-flags election=2s spread=50s pre-vote=false check-quorum=false\n\
    wait 1s\npartition m1 m2,m3\ntype etcdctl put seat 12A --endpoints=m3:2379\n\
    step until etcd/m2 log[key=seat].stored is true\ncut m3 m2 one-way\n\
    until etcd/m3 log[key=seat].committed is true\nwait 50ms\netcd m3 crash-stop\nwait 50ms\nheal all\n\
    etcd m2 manual\netcd m1 timeout\nuntil etcd/m2 unanswered is m1\n";
const READ: &str = "$ etcdctl get seat --print-value-only --endpoints=m2:2379\n";

fn differences(script: &str) -> Vec<String> {
    let (script, errors) = Script::parse(script);
    assert_eq!(errors, []);
    run(&script).differences().map(|(_, text)| text).collect()
}

#[test]
fn a_refusal_keeps_the_write_and_a_wrong_vote_loses_it() {
    let refused = "etcd m2 refuse\nwait 1s\netcd m2 automatic\netcd m2 timeout\nwait 1s\n";
    assert_eq!(differences(&format!("{ELECTION}{refused}{READ}| 12A\n")), [""; 0]);
    let granted = "etcd m2 grant\nuntil etcd/m1 role is leader\netcd m2 automatic\nwait 1s\n";
    let lost = format!("{ELECTION}{granted}{READ}expect no 12A\nexpect no Error\n");
    assert_eq!(differences(&lost), [""; 0]);
}

#[test]
fn only_a_standalone_member_can_be_manual() {
    let errors = Script::parse("cluster teaching\netcd master-1 manual\n").1;
    assert!(errors[0].to_string().contains("only a member of `cluster etcd`"), "{errors:?}");
}

#[test]
fn random_answers_cause_no_panic() {
    for seed in 0..40 {
        let mut rng = Rng::new(seed);
        let mut script = format!("cluster etcd\nmasters 3\nseed {seed}\n");
        script += "etcd-flags pre-vote=false check-quorum=false\netcd m1 manual\netcd m2 manual\n";
        for _ in 0..150 {
            let member = 1 + rng.next_u64() % 3;
            script += &match rng.next_u64() % 12 {
                0..=4 => format!("etcd m{member} grant\n"),
                5 => format!("etcd m{member} refuse\n"),
                6 => format!("etcd m{member} timeout\n"),
                7 => format!("isolate m{member}\n"),
                8 => format!("heal all\nstart etcd m{member}\n"),
                9 => format!("etcd m{member} automatic\nwait 200ms\netcd m{member} manual\n"),
                _ => format!("interrupt\ntype etcdctl put x 1 --endpoints=m{member}:2379\n"),
            };
            script += "wait 60ms\n";
        }
        assert_eq!(differences(&script), [""; 0], "seed {seed}");
    }
}
