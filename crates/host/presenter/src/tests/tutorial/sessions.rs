//! The set-up, rewinding, and saved sessions.

use orrery_view::clock::SeekTo;

use super::*;

const STEPS: [&str; 3] = ["kubectl create ns a", "kubectl create ns b", POD];

fn finished() -> Reader {
    let mut reader = Reader::new(&STEPS);
    for block in 0..STEPS.len() {
        check(&reader.run(block), Done, "created");
        reader.wait(2);
    }
    reader
}

#[test]
fn rewinding_and_seeking_agree() {
    let mut reader = finished();
    let before = reader.blocks.clone();
    reader.send(Intent::Seek(SeekTo::Time(before[&1].time.unwrap() + Duration::from_secs(1))));
    assert_eq!(reader.states(), [Done, Done, Idle]);
    reader.send(Intent::Seek(SeekTo::Now));
    assert_eq!(reader.blocks, before);
    reader.act(TutorialAction::Rewind(0));
    assert_eq!(reader.states(), [Done, Idle, Idle]);
    check(&reader.run(1), Done, "namespace/b created");
    reader.wait(9);
    assert_eq!(reader.reload(page("", &STEPS)).states(), [Done, Done, Idle]);
}

#[test]
fn a_reload_brings_back_the_blocks_and_their_rewind_points() {
    let first = finished();
    let mut reader = first.reload(page("", &STEPS));
    assert_eq!(reader.blocks, first.blocks);
    assert_eq!(reader.blocks[&2].pods, ["box"]);
    reader.act(TutorialAction::Rewind(1));
    check(&reader.run(2), Done, "pod/box created");
}

#[test]
fn a_changed_page_and_the_next_page_keep_the_cluster() {
    let first = finished();
    let changed = first.reload(page("", &["echo new", STEPS[0], "kubectl create ns c", POD]));
    assert_eq!(changed.states(), [Idle, Done, Idle, Done]);

    let mut next = first.reload(TutorialPage { id: "/two".into(), ..page("node big", &STEPS) });
    assert_eq!(next.states(), [Idle; 3]);
    assert!(next.blocks[&0].notes[0][0].contains("set-up"));
    check(&next.run(0), Failed, "already exists");
    assert_eq!(next.reload(page("", &STEPS)).blocks, first.blocks);
}

#[test]
fn a_stored_sample_opens_with_its_watch_running() {
    let texts = ["kubectl get ns -w", "kubectl create ns dev"];
    let mut reader = Reader::open(Some(include_str!("saved-0.9.case").into()), page("", &texts));
    check(&reader.blocks[&0], Running, "\ndev ");
    check(&reader.blocks[&1], Done, "namespace/dev created\n");
    reader.act(TutorialAction::Rewind(0));
    assert_eq!(reader.states(), [Running, Idle]);
}

#[test]
fn a_set_up_names_the_nodes_and_the_machine_that_has_the_files() {
    let setup = "master cp\nnode w1\nfile a.txt <<EOF\ngiven\nEOF\nterminal cp\n";
    let texts = ["cat a.txt\nkubectl get no -o name\ncd /tmp", SETTINGS, "ls\nexit\nhostname"];
    let mut reader = Reader::open(None, page(setup, &texts));
    let first = reader.run(0);
    assert_eq!([first.output, first.prompt], ["given\nnode/cp\nnode/w1\n", ""]);
    check(&reader.run(1), Done, "configmap/settings created");
    let last = reader.run(2).output;
    assert!(last.contains("settings.yaml") && last.ends_with("\ncp\n"), "{last}");

    let mut later = reader.reload(page("", &texts));
    later.act(TutorialAction::Reset);
    assert_eq!(later.states(), [Idle; 3]);
    check(&later.run(0), Done, "node/w1");
}

#[test]
fn a_bad_set_up_names_its_line_and_runs_nothing() {
    for setup in ["node a\nterminal b", "node a\n$ kubectl apply -f none.yaml"] {
        let mut reader = Reader::open(None, page(setup, &STEPS));
        assert_eq!(reader.run(0).state, Idle);
        assert!(reader.errors[1].contains("line 2"), "{:?}", reader.errors);
        reader.act(TutorialAction::Page(page("node a", &STEPS)));
        assert_eq!(reader.run(0).state, Done);
    }
}

#[test]
fn the_cluster_counts_as_booting_during_its_set_up() {
    let mut reader = Reader::new(&["ls"]);
    reader.host.send(Intent::Tutorial(TutorialAction::Page(page("nodes 1", &["ls"]))));
    let changes = reader.host.changes();
    assert!(changes.iter().any(|it| matches!(it, Change::Clock(clock) if clock.booting)));
    reader.run(0);
    assert!(!reader.host.clock().booting);
}

#[test]
fn kind_s_cluster_replaces_an_unchanged_one_and_is_saved() {
    let config = "echo '{kind: Cluster, nodes: [{}, {role: worker, extraPortMappings: \
        [{containerPort: 80, hostPort: 8080}]}]}' > kind.yaml";
    let create = "kind create cluster --config kind.yaml\nkubectl get nodes -o name";
    let texts = [config, create, "kubectl get node kind-worker"];
    let mut reader = Reader::new(&texts);
    reader.run(0);
    check(&reader.run(1), Done, "node/kind-control-plane\nnode/kind-worker\n");
    let mut again = reader.reload(page("", &texts));
    assert_eq!(again.states(), [Done, Done, Idle]);
    check(&again.run(2), Done, "Ready");
    assert_eq!(again.host.session.cluster().config().workers[0].ports, [(8080, 80)]);
}
