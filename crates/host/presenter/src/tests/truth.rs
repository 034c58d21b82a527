//! Seeded simulations that hold the page's sentences against the cluster. They read the English
//! text, as a user does, and look every name, count and state up.

use orrery_i18n::story;
use orrery_view::node::{NodeCondition, Power, RaftRole};

use super::*;

fn words(sentence: &str) -> impl Iterator<Item = &str> {
    sentence.split(|c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '=')
}

fn numbers(sentence: &str) -> Vec<u64> {
    words(sentence).filter_map(|word| word.parse().ok()).collect()
}

/// A phrase, and what must hold of the members and numbers of a caption that has it.
type Claim = (&'static str, fn(&RaftView, &[&RaftMember], &[u64]) -> bool);

/// Counts the disks that have the entry which `member` has at `index`.
fn disks(raft: &RaftView, member: &RaftMember, index: u64) -> Option<u64> {
    let term = |it: &RaftMember| it.cells.iter().find(|it| it.index == index).map(|it| it.term);
    let wanted = term(member)?;
    Some(
        raft.members.iter().filter(|it| it.log.durable >= index && term(it) == Some(wanted)).count()
            as u64,
    )
}

const CLAIMS: [Claim; 18] = [
    ("wins term", |raft, m, n| {
        m[0].role == RaftRole::Leader && n == [m[0].term, raft.quorum() as u64, raft.voters as u64]
    }),
    ("passes the PreVote", |_, m, n| m[0].role == RaftRole::Candidate && m[0].term == n[2]),
    ("timer runs out", |_, m, n| m[0].role == RaftRole::PreCandidate && m[0].term + 1 == n[0]),
    (" votes for m", |_, m, n| m[0].vote.as_ref() == Some(&m[1].name) && m[0].term == n[0]),
    ("that it needs", |raft, _, n| n[0] < n[1] && n[1] == raft.quorum() as u64),
    ("stopped counting", |_, m, _| m[0].role != RaftRole::Candidate),
    ("sends heartbeats", |_, m, _| m[0].role == RaftRole::Leader),
    ("resets its election timer", |_, m, _| m[0].timer_percent == Some(0)),
    ("election timers run down", |_, m, n| {
        // A timeout is from 10 to 19 ticks of 0.1 s. The sentence has seconds and tenths.
        let left = n[0] * 10 + n[1];
        let percent = |timeout: u64| (timeout.saturating_sub(left) * 100 / timeout) as u8;
        (10..20).any(|timeout| m[0].timer_percent == Some(percent(timeout)))
    }),
    ("steps down", |_, m, _| m[0].role == RaftRole::Follower),
    ("and follows it", |_, m, n| m[0].role == RaftRole::Follower && m[0].term == n[0]),
    ("only in memory", |_, m, n| m[0].log.last == n[0] && m[0].log.durable < n[0]),
    ("to disk. It is on", |raft, m, n| {
        disks(raft, m[0], n[0]).is_none_or(|it| it == n[1]) && n[2] == raft.voters as u64
    }),
    ("so it is committed", |raft, m, n| {
        m[0].log.committed == n[0]
            && 2 * n[1] > n[2]
            && disks(raft, m[0], n[0]).is_none_or(|it| it >= n[1])
    }),
    ("does not wait", |raft, m, n| disks(raft, m[0], n[0]).is_none_or(|it| it > n[1])),
    ("applies index", |_, m, n| m[0].log.applied == n[0] && m[0].log.committed >= n[0]),
    ("You crashed", |_, m, _| !m[0].runs),
    ("cleared all faults", |raft, _, _| {
        raft.cuts.is_empty() && raft.members.iter().all(|it| it.runs)
    }),
];

fn random_raft_intent(raft: &RaftView, rng: &mut Rng) -> Intent {
    match (rng.below(80), raft.leader()) {
        (0 | 1, _) => Intent::Raft(RaftAction::Write),
        (2, Some(leader)) => {
            Intent::Raft(RaftAction::Member(leader.name.clone(), MemberAction::Crash))
        }
        (3, _) => Intent::Raft(RaftAction::Groups(raft.split().into())),
        (4 | 5, _) => Intent::Fault(Fault::HealAll),
        (draw, _) => Intent::Step { grain: StepSize::Message, back: draw < 9 },
    }
}

#[test]
fn raft_captions_hold_against_the_members() {
    let mut seen = BTreeSet::new();
    for seed in 0..6 {
        let size = [3, 5][seed as usize % 2];
        let mut page = Page::in_raft(Config::etcd(seed, size, 9 - size));
        let mut rng = Rng::new(seed);
        for _ in 0..600 {
            page.perform(random_raft_intent(&page.raft, &mut rng));
            let caption = page.caption();
            let raft = page.raft.clone();
            let names = words(&caption).filter(|it| it.len() == 2 && it.starts_with('m'));
            let member = |name| raft.members.iter().find(|it| it.name == name).expect(&caption);
            let members: Vec<&RaftMember> = names.map(member).collect();
            assert_eq!(raft.members.len(), usize::from(size));
            assert!(!caption.contains("kubectl"), "{caption}");
            assert!(!caption.contains("/etcd: append"), "a raw label: {caption}");
            for (phrase, holds) in CLAIMS.iter().filter(|it| caption.contains(it.0)) {
                assert!(holds(&raft, &members, &numbers(&caption)), "seed {seed}: {caption}");
                seen.insert(*phrase);
            }
            if let Some(leader) = raft.leader() {
                page.send(Intent::Select(Some(Location::part(&leader.name, Part::Etcd).into())));
                let expected = Explanation::Leads(leader.term, size / 2 + 1, size);
                assert_eq!(page.details().answer, Some(expected));
            }
        }
    }
    assert_eq!(seen, CLAIMS.iter().map(|it| it.0).collect());
}

const WEB: &str = "\
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 4
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: api
        image: ghcr.io/acme/api:1
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 5}
        livenessProbe: {httpGet: {path: /live, port: http}}
";

fn web(seed: u64) -> Page {
    let mut page = Page::of(Config::teaching(seed));
    page.send(Intent::Apply { file: "web.yaml".into(), text: WEB.into() });
    page
}

#[test]
fn healthy_starts_and_rollouts_raise_no_alarm() {
    for seed in 0..4 {
        let mut page = web(seed);
        for line in [
            "true",
            "kubectl set image deploy/web api=ghcr.io/acme/api:2",
            "kubectl scale deploy/web --replicas=7",
            "kubectl rollout undo deploy/web",
        ] {
            page.run(line);
            page.send(Intent::Play);
            let until = page.clock.time + Duration::from_secs(40);
            while page.clock.time < until {
                page.host.run(Duration::from_millis(100));
                page.drain();
                assert_eq!(page.problems(), [], "seed {seed}: {line}");
            }
        }
        assert_eq!(page.ready("web"), 7);
    }
}

/// Checks the countdown, and the Why tab of each node and of the Deployment.
fn assert_sentences_hold(page: &mut Page) {
    let id = ObjectId::new("Deployment", "default", "web");
    let (ready, desired) = page.picture.objects[&id].ready.unwrap();
    let caption = Headline { text: page.sentence(), ..Headline::default() };
    let why = page.headline(&Topic::Diagnosis(id.clone().into()));
    for Headline { title, text, .. } in why.into_iter().chain([caption]) {
        if let Some((_, counts)) = text.split_once("Ready pods:") {
            assert_eq!(numbers(counts), [ready, desired].map(u64::from));
        }
        let all = format!("{title} {text}");
        // A later sentence may be about another node.
        let all = all.split(". ").next().unwrap();
        for node in words(all).filter_map(|it| page.picture.workers.get(it)) {
            let is_off = node.power == Power::Off;
            let states = [
                ("powered off", is_off),
                ("is silent", is_off),
                ("is cordoned", node.cordoned),
                ("is NotReady", node.condition.label() == "NotReady"),
            ];
            assert!(states.iter().all(|(phrase, holds)| *holds || !all.contains(phrase)), "{all}");
        }
    }
    for name in ["node-1", "node-2", "node-3"] {
        page.send(Intent::Select(Some(Subject::node(name))));
        let why = plain(&story::explanation(page.details().answer.as_ref().unwrap(), Lang::En));
        let drawn = page.own_pods().filter(|it| it.node.as_deref() == Some(name)).count();
        assert!(numbers(&why).first().is_none_or(|it| *it == drawn as u64), "{why}");
    }
    page.send(Intent::Select(Some(id.into())));
    for cause in &page.details().causes {
        let text = plain(&story::step(&cause.content, Lang::En));
        let lost = page.own_pods().filter_map(|pod| {
            let node = &page.picture.workers[pod.node.as_ref()?];
            let is_lost = node.power == Power::Off || node.condition != NodeCondition::Ready;
            is_lost.then_some([pod.name.as_str(), node.name.as_str()])
        });
        let mut topics = ["web.yaml", "deploy/web", "Deployment web", "are not shown"]
            .into_iter()
            .chain(lost.flatten());
        assert!(topics.any(|it| text.contains(it)), "{text}");
    }
    assert!(page.picture.pods.values().all(|it| it.short_status().starts_with(it.status.as_str())));
}

#[test]
fn banners_and_explanations_hold_against_the_cluster() {
    for seed in 0..4 {
        let mut page = web(seed);
        let mut rng = Rng::new(seed);
        for _ in 0..14 {
            page.play(1 + rng.below(40));
            assert_sentences_hold(&mut page);
            let node = format!("node-{}", 1 + rng.below(3));
            match rng.below(6) {
                0 => page.send(Intent::Fault(Fault::StopHost(node.into()))),
                1 => page.send(Intent::Fault(Fault::HealAll)),
                2 => page.run(&format!("kubectl cordon {node}")),
                3 => page.run("kubectl set image deploy/web api=nginx:nope"),
                4 => page.run("kubectl rollout undo deploy/web"),
                _ => page.run(&format!("kubectl scale deploy/web --replicas={}", rng.below(9))),
            }
        }
    }
}

#[test]
fn countdowns_end_when_they_say() {
    for seed in 0..3 {
        let mut page = web(seed);
        page.play(20 + 3 * seed);
        page.send(Intent::Fault(Fault::StopHost("node-2".into())));
        for (phrase, tolerance) in [("NotReady in about", 6), ("Eviction starts in", 2)] {
            let text = page.sentence();
            let left = text.split_once(phrase).expect(&text).1;
            let [minutes, seconds, ..] = numbers(left)[..] else { panic!("{text}") };
            page.perform(Intent::SkipAhead(Duration::from_secs(
                minutes * 60 + seconds - tolerance,
            )));
            assert!(page.sentence().contains(phrase), "{}", page.sentence());
            page.press_in_caption();
        }
        let lost = page.own_pods().find(|it| it.node.as_deref() == Some("node-2"));
        assert!(lost.unwrap().status == "Terminating" && !page.clock.playing);
        assert!(page.sentence().contains("evicted from"));
        page.perform(Intent::SkipAhead(Duration::from_secs(30)));
        assert!(page.sentence().starts_with("Replacements are ready"));
    }
}
