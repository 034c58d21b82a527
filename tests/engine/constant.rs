//! Golden test of the record hash: a fixed script must produce the same hash natively and in the
//! shipped WebAssembly engine.
//!
//! Any engine change that alters the simulated history changes the hash. That is expected, and the
//! test prints the new value. A mismatch between the two engines is a bug.

use orrery::scenario::{Script, ScriptRunner, link};

const SCRIPT: &str = "# the same everywhere
cluster teaching
seed 42
$ kubectl create deployment web --image=nginx:1.28 --replicas=4
wait 20s
power off node-2
wait 30s
stop etcd master-1
$ kubectl scale deployment web --replicas=6
wait 10s
start etcd master-1
power on node-2
wait 30s
";

/// The expected record hash after running `SCRIPT`.
const RECORD_HASH: u64 = 0x56ba_2f5c_cb49_1f03;

#[test]
fn the_record_hash_is_constant() {
    let (script, problems) = Script::parse(SCRIPT);
    assert_eq!(problems, []);
    let mut runner = ScriptRunner::new(&script);
    for step in &script.steps {
        runner.play(step);
    }
    let hash = runner.session().cluster().record_hash();
    assert_eq!(hash, RECORD_HASH, "the history has changed: RECORD_HASH would be {hash:#x}");
    crate::wasm_cases::write("constant", runner.session(), &link::write(SCRIPT));
}
