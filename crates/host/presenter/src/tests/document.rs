//! Saving and opening documents, through the relay as in the page.

use super::*;
use crate::document::open::STEPS_MAX;
use orrery_scenario::link;
use orrery_view::editor::Caret;

fn open(text: &str) -> (Page<Relay>, OpenResult) {
    let mut page = Page::waiting().connect();
    page.open(text);
    let opened = page.opened.take().expect("a load result");
    (page, opened)
}

#[test]
fn a_damaged_link_cancels_the_document_before_it() {
    let mut page = Page::waiting().connect();
    page.send(Intent::Open("cluster teaching\n$ echo earlier\n".into()));
    page.open("s9.AAAA");
    assert!(!page.opened.take().unwrap().is_loaded);
    assert_eq!(page.save(OpenAt::Current).commands, 0);
}

#[test]
fn saved_session_round_trips() {
    let mut page = Page::waiting().connect();
    let text = library().first().unwrap().text;
    page.send(Intent::Apply { file: "web.yaml".into(), text: text.clone() });
    page.run("kubectl get pods");
    let draft = FileView { name: "new.yaml".into(), text: "kind: Secret".into() };
    let same = FileView { name: "web.yaml".into(), text };
    let workspace = Workspace { drafts: vec![draft.clone(), same.clone()], ..Workspace::default() };
    let early = page.host.save(&workspace, OpenAt::Current);
    assert!(early.script.contains("\ndraft web.yaml\n"), "{}", early.script);
    assert_eq!(open(&early.hash).1.files, workspace.drafts);

    page.send(Intent::Seek(SeekTo::Time(Duration::from_secs(9))));
    page.run("kubectl create ns shop");
    let pod = Subject::from(ObjectId::new("Deployment", "default", "web"));
    let workspace =
        Workspace { terminal_input: "kubectl ".into(), selected: Some(pod), ..workspace };
    let kept = page.host.save(&workspace, OpenAt::Current);
    assert_eq!((kept.commands, kept.files, kept.has_secrets), (3, 2, true));
    assert!(kept.script.contains("select deployment/default/web"), "{}", kept.script);

    for document in [&kept.script, &kept.hash, &format!("#{}", kept.hash)] {
        let (page, opened) = open(document);
        assert_eq!((opened.is_loaded, &opened.error), (true, &None));
        assert_eq!(opened.terminal_input, "kubectl ");
        assert_eq!(opened.files[0], draft);
        assert_eq!(page.host.save(&workspace, OpenAt::Current), kept);
    }
    let start = page.host.save(&workspace, OpenAt::Start);
    let (page, opened) = open(&start.hash);
    assert_eq!(opened.files, [draft, same]);
    assert_eq!(page.host.save(&workspace, OpenAt::Start), start);
}

#[test]
fn user_cluster_is_stashed_during_the_sandbox() {
    let mut page = Page::waiting().connect();
    page.run("kubectl create namespace dev");
    let original = page.save(OpenAt::Current);
    page.perform(Intent::Troupe(SandboxMembers::Alone(3)));
    assert!(!page.save(OpenAt::Current).script.contains("namespace"), "the stash is not shared");
    let all = page.save(OpenAt::Resume);
    let (mut page, _) = open(&all.hash);
    page.perform(Intent::Bench(true));
    assert_eq!(page.save(OpenAt::Resume), all);
    page.perform(Intent::Troupe(SandboxMembers::Cluster));
    assert_eq!(page.save(OpenAt::Current), original);
}

#[test]
fn manifests_and_examples_are_applied() {
    let manifest = "yaml=apiVersion: v1%0Akind: Namespace%0Ametadata: {name: dev}%0A";
    for hash in [manifest, "#example=namespace"] {
        let (page, opened) = open(hash);
        assert!(opened.is_loaded && opened.files[0].text.contains("kind: Namespace"));
        assert!(page.host.export().contains("kind: Namespace"), "{}", page.host.export());
    }
}

#[test]
fn failed_load_leaves_the_session_unchanged() {
    let untouched = Page::new().save(OpenAt::Current);
    let hash = link::write("seed 1\nfile a.yaml <<EOF\nkind: Pod\nmetadata: {name: ab}\nEOF\n");
    let cut = &hash[..hash.len() - 8];
    let many = "$ x\n".repeat(STEPS_MAX + 1);
    let check = |text: &str, expected: fn(&OpenError) -> bool| {
        let (page, opened) = open(text);
        let error = opened.error.expect("an error");
        assert!(!opened.is_loaded && expected(&error), "{text:.40}: {error:?}");
        assert_eq!(page.save(OpenAt::Current), untouched, "{text:.40}");
        opened.files
    };
    check("s9.abc", |it| *it == OpenError::NewerFormat("s9".into()));
    check("rubbish", |it| *it == OpenError::Damaged);
    check("", |it| *it == OpenError::Damaged);
    check("example=no", |it| *it == OpenError::UnknownExample("no".into()));
    check(&many, |it| *it == OpenError::TooLong);
    check(&"a b".repeat(4 << 20), |it| *it == OpenError::TooLong);
    let found = check(
        "seed 1\n  wait x\n",
        |it| matches!(it, OpenError::Script(all) if all[0].at == Caret { line: 2, col: 8 }),
    );
    assert!(found[0].text.contains("wait x"));
    let found = check(cut, |it| matches!(it, OpenError::Truncated(_)));
    assert!(found[0].text.starts_with("kind: Pod"), "{found:?}");
}

#[test]
fn slow_load_can_be_canceled() {
    let mut page = Page::waiting().connect();
    page.send(Intent::Open("cluster teaching\nwait 24h\n".into()));
    page.send(Intent::Run("kubectl get pods".into()));
    for _ in 0..100 {
        assert!(page.host.run(Duration::ZERO).busy);
    }
    page.perform(Intent::Interrupt);
    let opened = page.opened.take().expect("a load result");
    assert_eq!(opened.error, Some(OpenError::Interrupted));
    assert!(
        page.save(OpenAt::Current).script.contains("$ kubectl get pods"),
        "the queued command runs"
    );
}

#[test]
fn new_cluster_follows_the_options() {
    let mut page = Page::waiting().connect();
    let options =
        NewCluster { masters: 1, workers: 4, cpu: "8".into(), zones: 2, ..NewCluster::default() };
    page.perform(Intent::CreateCluster(NewCluster { seed: Some(3), ..options }));
    assert_eq!(page.opened.take(), None);
    let script = page.save(OpenAt::Current).script;
    let cluster = "cluster kubeadm\nmasters 1\nnodes 4 cpu=8 memory=4Gi zones=2\nseed 3\n";
    assert!(script.contains(cluster), "{script}");
    page.perform(Intent::CreateCluster(NewCluster { workers: 5001, ..NewCluster::default() }));
    let error = page.opened.take().and_then(|opened| opened.error);
    assert!(matches!(error, Some(OpenError::InvalidCluster(_))), "{error:?}");
    assert!(page.save(OpenAt::Current).script.contains(cluster), "the old cluster remains");
}
