//! Golden test of the record hash: a fixed script must produce the same hash natively and in the
//! shipped WebAssembly engine.
//!
//! A change to the engine that alters the hash needs a new version, so that saved sessions of the
//! old one are migrated. A mismatch between the two engines is a bug. `record_hashes` holds the
//! scenarios and the stored links to the same rule.

use orrery::scenario::{Script, ScriptRunner, VERSION, link};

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

/// The record hash of `SCRIPT` in each version. Add a row; never change one that was released.
const HASHES: [(&str, u64); 19] = [
    ("0.1.0", 0x56ba_2f5c_cb49_1f03),
    ("0.2.0", 0x08bd_e041_b37b_6373),
    ("0.3.0", 0x08bd_e041_b37b_6373),
    ("0.4.0", 0x08bd_e041_b37b_6373),
    ("0.5.0", 0xc8b3_396a_00ba_642c),
    ("0.6.0", 0xea57_a683_32fe_2c49),
    ("0.7.0", 0xea57_a683_32fe_2c49),
    ("0.8.0", 0xea57_a683_32fe_2c49),
    ("0.9.0", 0x98fa_35d3_d21f_622b),
    ("0.9.1", 0x98fa_35d3_d21f_622b),
    ("0.9.2", 0x98fa_35d3_d21f_622b),
    ("0.9.3", 0x98fa_35d3_d21f_622b),
    ("0.9.4", 0x98fa_35d3_d21f_622b),
    ("0.10.0", 0x3f18_aef4_c540_8a92),
    ("0.10.1", 0x3f18_aef4_c540_8a92),
    ("0.10.2", 0x3f18_aef4_c540_8a92),
    ("0.10.3", 0x3f18_aef4_c540_8a92),
    ("0.11.0", 0x3f18_aef4_c540_8a92),
    ("0.11.1", 0x3f18_aef4_c540_8a92),
];

#[test]
fn the_record_hash_changes_only_with_the_version() {
    let (script, problems) = Script::parse(SCRIPT);
    assert_eq!(problems, []);
    let mut runner = ScriptRunner::new(&script);
    for step in &script.steps {
        runner.play(step);
    }
    let hash = runner.session().cluster().record_hash();
    let rows: Vec<_> = HASHES.iter().filter(|(version, _)| *version == VERSION).collect();
    assert_eq!(rows, [&(VERSION, hash)], "raise the version and add it with {hash:#x} to HASHES");
    crate::wasm_cases::check("constant", runner.session(), &link::write(SCRIPT));
}
