//! Troubleshooting drills: each one shows a symptom, is diagnosed correctly and can be undone. The
//! cluster also recovers once a corrupted file is restored.

use orrery::cluster::{Command, DrillAction, Session};

use super::helpers::{advance, run, run_script};
use orrery::machines::diagnosis::ProblemKind;
use orrery::machines::drills::DRILLS;
use orrery::programs::files::FileKind;
use orrery::sim::{HostId, Rng};
use orrery_testkit::seeds;

/// Returns whether master-1 and worker-1 become healthy and a rollout then succeeds.
fn recovers(session: &mut Session) -> bool {
    let is_healthy = |session: &Session| (0..2).all(|host| session.cluster().is_well(HostId(host)));
    let recovered = (0..60).any(|_| {
        advance(session, 10);
        is_healthy(session)
    });
    let line = "kubectl rollout restart deployment/web; kubectl rollout status deployment/web --timeout=5m";
    recovered && run(session, line).contains("successfully rolled out") && is_healthy(session)
}

#[test]
fn every_drill_is_traced_to_its_line_and_can_be_undone() {
    let expected = [
        (ProblemKind::StartupFailure, "--etcd-server="),
        (ProblemKind::StartupFailure, ":2397"),
        (ProblemKind::StartupFailure, "api-server.crt"),
        (ProblemKind::ExpiredCertificate, ""),
        (ProblemKind::NoManifest, ""),
        (ProblemKind::StartupFailure, "/etc/kube/"),
        (ProblemKind::StartupFailure, "manger"),
        (ProblemKind::Stopped, ""),
        (ProblemKind::StartupFailure, "CA.crt"),
        (ProblemKind::StartupFailure, "1O248"),
        (ProblemKind::WrongServer, ":6553"),
        (ProblemKind::StartupFailure, "/usr/local/bin"),
        (ProblemKind::Stopped, ""),
        (ProblemKind::NoNetwork, ""),
    ];
    assert_eq!(expected.len(), DRILLS.len());
    let start = run_script("cluster drill");
    for (drill, (problem, text)) in DRILLS.iter().zip(expected) {
        let mut session = start.clone();
        let name = drill.name;
        session.execute(Command::Drill { deed: name.parse().unwrap() });
        advance(&mut session, 100);
        let cluster = session.cluster();
        let host = cluster.exercise().expect(name).host;
        let found = cluster.findings(host);
        assert_eq!(found.iter().map(|it| it.kind).collect::<Vec<_>>(), [problem], "{name}");
        let files = &cluster.terminal().host(host).unwrap().files;
        let line = found[0]
            .location
            .as_ref()
            .and_then(|(path, line)| files.get(path)?.lines().nth(line - 1));
        assert!(line.unwrap_or_default().contains(text), "{name}: {line:?}");
        let output =
            run(&mut session, "ssh master-1 kubectl get nodes,pods -A --request-timeout=5s");
        let has_symptom = !output.contains("kube-scheduler")
            || output.contains("NotReady")
            || output.contains("0/1");
        assert!(has_symptom, "{name} shows no symptom:\n{output}");
        session.execute(Command::Drill { deed: DrillAction::Undo });
        assert!(recovers(&mut session), "{name}");
    }
}

#[test]
fn simulation_recovers_after_a_corrupted_file_is_restored() {
    let start = run_script("cluster drill\n$ ssh master-1 true; ssh worker-1 true");
    for seed in seeds("MACHINES", 24) {
        let mut session = start.clone();
        let mut rng = Rng::new(seed);
        let host = HostId(u16::from(rng.below(3) == 0));
        let machine = session.cluster().topology().name(host).clone();
        let files = session.cluster().terminal().host(host).unwrap().files.all();
        let suffixes = [".yaml", ".conf", ".conflist", ".env", ".service", "ca.crt"];
        let texts = files.filter_map(|(path, entry)| match entry.kind {
            FileKind::Text(text) if suffixes.iter().any(|suffix| path.ends_with(suffix)) => {
                Some((path, text))
            }
            _ => None,
        });
        let texts: Vec<_> = texts.collect();
        let (path, text) = &texts[rng.below(texts.len() as u64) as usize];
        let (before, after) = text.split_at(rng.below(text.len() as u64) as usize);
        let corrupted = match rng.below(4) {
            0 => String::new(),
            1 => before.to_owned(),
            2 => format!("{before}{}", &after[1..]),
            _ => format!("{before}\n\t: {{가 $X \\\n{after}"),
        };
        for text in [corrupted, text.to_string()] {
            // Clear the path first: the container runtime may have created a directory there, as it
            // does when a file to mount is missing.
            run(&mut session, &format!("ssh {machine} rm -rf {path}"));
            session.execute(Command::Write { name: format!("{machine}:{path}"), text });
            run(&mut session, &format!("ssh {machine} reboot"));
            advance(&mut session, 20 + rng.below(60));
            session.cluster().findings(host);
        }
        assert!(recovers(&mut session), "ORRERY_MACHINES_SEED={seed}: {machine}:{path}");
    }
}
