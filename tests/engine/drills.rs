//! Troubleshooting drills: after any single fault on a machine is undone, the cluster recovers.

use orrery::cluster::{Command, DrillDeed, Session};

use super::player::{pass, played, run};
use super::seeds::seeds;
use orrery::machines::diagnosis::Ailment;
use orrery::machines::drills::DRILLS;
use orrery::programs::files::Kind;
use orrery::sim::{HostId, Rng};

/// Returns whether both machines become healthy and a rollout then succeeds.
fn recovers(session: &mut Session) -> bool {
    let is_well = |session: &Session| (0..2).all(|host| session.cluster().is_well(HostId(host)));
    let came_back = (0..60).any(|_| {
        pass(session, 10);
        is_well(session)
    });
    let line = "kubectl rollout restart deployment/web; kubectl rollout status deployment/web --timeout=5m";
    came_back && run(session, line).contains("successfully rolled out") && is_well(session)
}

#[test]
fn every_drill_is_traced_to_its_line_and_can_be_undone() {
    let expected = [
        (Ailment::Fails, "--etcd-server="),
        (Ailment::Fails, ":2397"),
        (Ailment::Fails, "api-server.crt"),
        (Ailment::Expired, ""),
        (Ailment::NoManifest, ""),
        (Ailment::Fails, "/etc/kube/"),
        (Ailment::Fails, "manger"),
        (Ailment::Stopped, ""),
        (Ailment::Fails, "CA.crt"),
        (Ailment::Fails, "1O248"),
        (Ailment::WrongServer, ":6553"),
        (Ailment::Fails, "/usr/local/bin"),
        (Ailment::Stopped, ""),
        (Ailment::NoNetwork, ""),
    ];
    assert_eq!(expected.len(), DRILLS.len());
    let start = played("cluster drill");
    for (drill, (ailment, text)) in DRILLS.iter().zip(expected) {
        let (mut session, name) = (start.clone(), drill.name);
        session.execute(Command::Drill { deed: name.parse().unwrap() });
        pass(&mut session, 100);
        let cluster = session.cluster();
        let host = cluster.exercise().expect(name).host;
        let found = cluster.findings(host);
        assert_eq!(found.iter().map(|it| it.ailment).collect::<Vec<_>>(), [ailment], "{name}");
        let files = &cluster.terminal().host(host).unwrap().files;
        let line =
            found[0].place.as_ref().and_then(|(path, line)| files.get(path)?.lines().nth(line - 1));
        assert!(line.unwrap_or_default().contains(text), "{name}: {line:?}");
        let seen = run(&mut session, "ssh master-1 kubectl get nodes,pods -A --request-timeout=5s");
        let is_felt =
            !seen.contains("kube-scheduler") || seen.contains("NotReady") || seen.contains("0/1");
        assert!(is_felt, "{name} shows no symptom:\n{seen}");
        session.execute(Command::Drill { deed: DrillDeed::Undo });
        assert!(recovers(&mut session), "{name}");
    }
}

#[test]
fn any_file_can_be_spoilt_and_put_back() {
    let start = played("cluster drill\n$ ssh master-1 true; ssh worker-1 true");
    for seed in seeds("MACHINES", 24) {
        let (mut session, mut rng) = (start.clone(), Rng::new(seed));
        let host = HostId(u16::from(rng.below(3) == 0));
        let machine = session.cluster().places().name(host).clone();
        let files = session.cluster().terminal().host(host).unwrap().files.all();
        let ends = [".yaml", ".conf", ".conflist", ".env", ".service", "ca.crt"];
        let texts = files.filter_map(|(path, entry)| match entry.kind {
            Kind::Text(text) if ends.iter().any(|end| path.ends_with(end)) => Some((path, text)),
            _ => None,
        });
        let texts: Vec<_> = texts.collect();
        let (path, text) = &texts[rng.below(texts.len() as u64) as usize];
        let (before, after) = text.split_at(rng.below(text.len() as u64) as usize);
        let spoilt = match rng.below(4) {
            0 => String::new(),
            1 => before.to_owned(),
            2 => format!("{before}{}", &after[1..]),
            _ => format!("{before}\n\t: {{가 $X \\\n{after}"),
        };
        for text in [spoilt, text.to_string()] {
            // The runtime creates a directory at the path of a missing file that it has to mount.
            run(&mut session, &format!("ssh {machine} rm -rf {path}"));
            session.execute(Command::Write { name: format!("{machine}:{path}"), text });
            run(&mut session, &format!("ssh {machine} reboot"));
            pass(&mut session, 20 + rng.below(60));
            session.cluster().findings(host);
        }
        assert!(recovers(&mut session), "ORRERY_MACHINES_SEED={seed}: {machine}:{path}");
    }
}
