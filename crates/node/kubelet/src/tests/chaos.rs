//! Randomized pod lifecycles on one kubelet: after apiserver outages, restarts and power cuts,
//! every deleted pod is removed and a new pod still starts.

use super::*;

const KINDS: [&str; 9] = [
    "",
    "image: busybox\ncommand: sh|-c|sleep 7; exit 1",
    "image: busybox\ncommand: sleep|3600",
    "image: ngnix\nimagePullPolicy: Always",
    "image: redis:7\nimagePullPolicy: Always\nreadinessProbe.tcpSocket.port: 6379",
    "image: busybox\ncommand: sleep|5\n.restartPolicy: Never",
    "livenessProbe.httpGet.port: 80\nlivenessProbe.httpGet.path: /no\n.restartPolicy: OnFailure",
    "* one\ncommand: sleep|2\n* two\nrestartPolicy: Always\n+ d\nlifecycle.preStop.sleep.seconds: 3",
    ".activeDeadlineSeconds: 9223372036854775807\n.terminationGracePeriodSeconds: 9",
];

fn step(harness: &mut Harness, rng: &mut Rng, created: &mut Vec<String>) {
    let pick = |rng: &mut Rng, created: &[String]| {
        created.get(rng.below(created.len() as u64) as usize).cloned()
    };
    match rng.below(12) {
        0..4 => {
            let name = format!("pod-{}", created.len());
            let kind = KINDS[rng.below(KINDS.len() as u64) as usize];
            harness.create(pod(&name, kind));
            created.push(name);
        }
        4 | 5 => {
            let grace = [None, Some(0), Some(1)][rng.below(3) as usize];
            let name = pick(rng, created).filter(|name| harness.exists(name));
            name.into_iter().for_each(|name| harness.delete(&name, grace));
        }
        6 => {
            let prefix = pick(rng, created).unwrap_or_default().into();
            harness.input(Input::Finish { prefix, code: rng.below(3) as i32 });
        }
        7 => harness.input(Input::Sicken { prefix: "pod-1".into(), sick: rng.chance(500_000) }),
        8 => harness.server.is_down = rng.chance(300_000),
        9 => harness.disconnect(),
        10 => harness.restart(|_, _| {}),
        _ if rng.chance(300_000) => harness.restart(|runtime, now| runtime.power_off(now)),
        _ => {}
    }
    let until = harness.secs() + rng.below(6_000) as f64 / 1000.0;
    harness.run_until(until);
}

#[test]
fn nothing_gets_stuck() {
    for seed in 0..40 {
        let mut harness = Harness::ready();
        let mut rng = Rng::new(seed);
        let mut created = Vec::new();
        for _ in 0..60 {
            step(&mut harness, &mut rng, &mut created);
        }
        harness.server.is_down = false;
        let settled = harness.secs() + 120.0;
        harness.run_until(settled);
        for name in &created {
            if harness.exists(name) {
                harness.delete(name, None);
            }
        }
        let ended = harness.secs() + 120.0;
        harness.run_until(ended);
        let left: Vec<_> = created.iter().filter(|name| harness.exists(name)).collect();
        assert!(left.is_empty(), "seed {seed}: {left:?} are still there");
        let kept = harness.kubelet.runtime().pods().count();
        assert_eq!(kept, 0, "seed {seed}: {kept} pods are left in the runtime");
        harness.create(pod("last", "image: redis:7\nimagePullPolicy: Always"));
        let up = harness.secs() + 20.0;
        harness.run_until(up);
        assert_eq!(harness.status("last").phase, "Running", "seed {seed}");
        assert!(harness.queue.len() < 50, "seed {seed}: {} timers wait", harness.queue.len());
    }
}
