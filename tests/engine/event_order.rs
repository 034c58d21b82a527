//! The order of Events, as kubectl prints them. The comparison of recordings sorts them.

use orrery::scenario::{Script, ScriptRunner};

/// Starts pods at every part of a second, and lists each pod's reasons in three ways.
const STEPS: &str = r#"
$ for n in $(seq 12); do kubectl run p$n --image=nginx; sleep 0.3; done; sleep 40
$ described() { kubectl describe $1 | sed '1,/^Events:/d' | awk 'NR > 2 {print $2}'; }
$ listed() { kubectl get events --no-headers | grep " $1 " | awk '{print $3}'; }
$ sorted() { kubectl events --no-headers --for $1 | awk '{print $3}'; }
$ for n in $(seq 12); do for f in described listed sorted; do echo $($f pod/p$n); done; done > pods
$ listed node/node-1 | grep NodeHas | head -3 | xargs > node
"#;

#[test]
fn events_are_listed_in_the_order_in_which_they_happened() {
    for seed in 1..=4 {
        let text = format!("# events\ncluster teaching\nseed {seed}{STEPS}");
        let (script, problems) = Script::parse(&text);
        assert_eq!(problems, []);
        let mut runner = ScriptRunner::new(&script);
        script.steps.iter().for_each(|step| _ = runner.play(step));
        let file = |name| runner.session().cluster().terminal().file(name).unwrap().to_string();
        let started = "Scheduled Pulling Pulled Created Started\n";
        assert_eq!(file("pods"), started.repeat(36), "seed {seed}");
        // The kubelet records these in one instant.
        let healthy = "NodeHasSufficientMemory NodeHasNoDiskPressure NodeHasSufficientPID\n";
        assert_eq!(file("node"), healthy, "seed {seed}");
    }
}
