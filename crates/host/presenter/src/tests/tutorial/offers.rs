//! The author's files, blanks, and the buttons of a failure.

use orrery_view::tutorial::{Folder, Source};

use super::*;

const LAB: [&str; 3] = [
    "kubectl apply -f settings.yaml",
    "kubectl get node <node-name> -o name",
    "kubectl -n shop create configmap a",
];

fn lab() -> TutorialPage {
    let listing = ["lab/README.md", "lab/settings.yaml", "lab/unread.yaml"].map(String::from);
    let address = "https://example.org/lab/README.md".to_owned();
    TutorialPage {
        files: Some(Folder { path: "lab".into(), listing: Some(listing.into()), may_list: false }),
        source: Some(Source { title: "실습".into(), address, text: String::new() }),
        ..page("", &LAB)
    }
}

#[test]
fn a_block_waits_for_the_one_file_that_it_reads() {
    let mut reader = Reader::open(None, lab());
    assert_ne!(reader.run(0).state, Done);
    assert_eq!(reader.wanted, ["lab/settings.yaml"]);
    let text = Some(SETTINGS.to_owned());
    reader.act(TutorialAction::Supply { path: "lab/settings.yaml".into(), text });
    check(&reader.blocks[&0], Done, "configmap/settings created");

    reader.act(TutorialAction::Fill { blank: "<node-name>".into(), value: "node-2".into() });
    check(&reader.run(1), Done, "node/node-2");
    check(&reader.run(2), Failed, "not found");
    check(&reader.choose(2, 0), Done, "configmap/a created");
}

#[test]
fn a_stored_sample_has_its_file_its_blank_and_its_remedy() {
    let mut reader = Reader::open(Some(include_str!("saved-0.9.4.case").into()), lab());
    assert_eq!(reader.states(), [Done; 3]);
    assert_eq!(reader.blocks[&1].blanks[0].value, "node-2");
    assert_eq!(reader.blocks[&2].notes[0][0], "Orrery first ran: kubectl create namespace shop");
    check(&reader.run(0), Done, "configmap/settings unchanged");
    assert!(reader.wanted.is_empty());
}

#[test]
fn a_variable_that_the_page_never_sets_is_a_blank() {
    let mut reader = Reader::new(&["AA=1", "echo $AA $HOME ${NODE_IP} $NODE_IP_2"]);
    let blanks = reader.blocks[&1].blanks.clone();
    assert_eq!([&blanks[0].name, &blanks[0].value], ["${NODE_IP}", ""]);
    assert_eq!(blanks.len(), 2);
    let value = blanks[0].candidates[0].clone();
    reader.act(TutorialAction::Fill { blank: "${NODE_IP}".into(), value: value.clone() });
    reader.run(0);
    check(&reader.run(1), Done, &format!("1 /home/user {value}\n"));
}

#[test]
fn a_reference_to_an_object_does_not_define_it() {
    let head = "# a.yaml\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole";
    let binding = format!(
        "{head}Binding\nmetadata:\n  name: a\nroleRef:\n  kind: ClusterRole\n  name: view\n"
    );
    let role = format!("{head}\nmetadata:\n  name: view\n");
    let reader = Reader::new(&[&binding, &role]);
    assert_eq!([0, 1].map(|at| reader.blocks[&at].applies), [Some(true), Some(false)]);
}

#[test]
fn a_file_of_a_node_offers_a_node_even_if_the_workstation_took_it() {
    let mut reader = Reader::new(&["mkdir -p /etc/kubernetes/manifests; hostname"]);
    assert_eq!(reader.blocks[&0].hosts.last().unwrap(), "node-3");
    assert_eq!(reader.run(0).choices[0][0], "Run on master-1");
    check(&reader.choose(0, 0), Done, "master-1");
    assert!(reader.blocks[&0].choices.is_empty());
}

#[test]
fn run_all_passes_what_the_check_passes() {
    let texts =
        ["kubectl get pod a", "kubectl get pod b", "kubectl get ns", "kubectl get ns -w", "ls"];
    let mut page = page("", &texts);
    page.blocks[1].marks = "fails".into();
    page.blocks[2].marks = "fails".into();
    let mut reader = Reader::open(None, page);
    reader.act(TutorialAction::RunAll);
    reader.wait(30);
    let passes: Vec<bool> = reader.blocks.values().map(|it| it.passes).collect();
    assert_eq!(passes, [false, true, false, true, true]);
}

#[test]
fn blanks_for_addresses_and_ports_have_candidates() {
    let service = "kubectl create service nodeport web --tcp=80 --node-port=31000";
    let call = "echo <node-ip> <node-port> <cluster-ip> <pod-ip>";
    let mut reader = Reader::new(&[POD, service, call]);
    reader.run(0);
    reader.wait(30);
    reader.run(1);
    let output = reader.run(2).output;
    let starts = ["192.168.", "31000", "10.", "10.244."];
    let words = output.lines().last().unwrap().split(' ').zip(starts);
    assert_eq!(words.filter(|(word, start)| word.starts_with(start)).count(), 4, "{output}");
}

#[test]
fn run_all_names_the_lines_that_an_output_lacks() {
    let mut reader = Reader::new(&["$ kubectl get ns default -o name\nnamespace/other"]);
    reader.act(TutorialAction::RunAll);
    let note = "This output lacks lines that the page shows: namespace/other";
    assert_eq!(reader.blocks[&0].notes[0][0], note);
}

#[test]
fn a_pod_that_the_page_shows_terminating_is_listed_beside_its_deletion() {
    let table = "NAME READY STATUS RESTARTS AGE\nnap 1/1 Terminating 0 9s";
    let mut reader = Reader::new(&[
        "kubectl run nap --image=busybox:1.37 -- sleep 600",
        "kubectl delete pod nap",
        &format!("$ kubectl get pods\n{table}"),
    ]);
    reader.act(TutorialAction::RunAll);
    check(&reader.blocks[&2], Done, "Terminating");
}

#[test]
fn a_guessed_name_overwrites_no_file_of_the_repository() {
    let sketch = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: sketch\n";
    let mut page = TutorialPage { files: lab().files, ..page("", &[sketch, LAB[0]]) };
    page.blocks[0].language = "yaml".into();
    let mut reader = Reader::open(None, page);
    reader.run(0);
    let text = Some(SETTINGS.to_owned());
    reader.act(TutorialAction::Supply { path: "lab/settings.yaml".into(), text });
    assert_eq!(reader.blocks[&0].status[0], "Not saved");
    check(&reader.run(1), Done, "configmap/settings created");
    assert_eq!(reader.choose(0, 0).status[0], "Saved");
    check(&reader.run(1), Done, "configmap/sketch created");
}

#[test]
fn a_removed_version_is_repaired_and_the_change_stays_in_view() {
    let old = "# a.yaml\napiVersion: rbac.authorization.k8s.io/v1beta1\nkind: Role\nmetadata:\n  name: a\n";
    let mut reader = Reader::new(&[old]);
    check(&reader.run(0), Failed, "no matches for kind");
    let repaired = reader.choose(0, 0);
    check(&repaired, Done, "role.rbac.authorization.k8s.io/a created");
    let group = "apiVersion: rbac.authorization.k8s.io";
    assert_eq!(repaired.notes[0][0], "Orrery changed a.yaml:");
    let [line] = &repaired.changes[..] else { panic!("{repaired:#?}") };
    assert_eq!((line.number, &line.old), (Some(2), &format!("{group}/v1beta1")));
    assert_eq!(line.new, format!("{group}/v1"));
    assert!(line.reason[0].contains("v1beta1"), "{line:?}");
    assert_eq!(reader.reload(page("", &[old])).blocks[&0].changes, repaired.changes);
}

#[test]
fn one_offer_serves_every_path_from_the_top() {
    let texts = ["kubectl apply -f lab/settings.yaml", "cat lab/unread.yaml"];
    let mut reader = Reader::open(None, TutorialPage { files: lab().files, ..page("", &texts) });
    assert_eq!(reader.run(0).choices[0][0], "Work at the top");
    reader.choose(0, 0);
    reader.act(TutorialAction::Supply {
        path: "lab/settings.yaml".into(),
        text: Some(SETTINGS.into()),
    });
    check(&reader.blocks[&0], Done, "configmap/settings created");
    reader.run(1);
    reader.act(TutorialAction::Supply {
        path: "lab/unread.yaml".into(),
        text: Some("read\n".into()),
    });
    check(&reader.blocks[&1], Done, "read");
}

#[test]
fn a_reader_who_is_too_early_gets_the_state_that_the_page_shows() {
    let shown = "$ kubectl get pods\nNAME READY STATUS RESTARTS AGE\nbox 1/1 Running 0 9s";
    let mut reader = Reader::new(&[POD, shown]);
    reader.run(0);
    check(&reader.run(1), Done, "Running");
}

#[test]
fn a_removed_flag_can_be_dropped() {
    let mut reader =
        Reader::new(&["kubectl run a --generator=run-pod/v1 --image=nginx -l side=front"]);
    assert_eq!(reader.run(0).choices[0][0], "Run without --generator");
    let view = reader.choose(0, 0);
    check(&view, Done, "pod/a created");
    assert_eq!(view.notes[0][0], "Orrery ran: kubectl run a --image=nginx -l side=front");
}

#[test]
fn a_call_from_a_pod_that_did_not_open_keeps_that_pod_s_labels() {
    let open = "kubectl run a --rm -it --image=alpine --labels side=front --generator=run-pod/v1";
    let call = format!("{open}\nwget -qO- -T 2 http://store");
    let serve = "kubectl run store --image=nginx --port=80 --expose";
    let mut reader = Reader::new(&[serve, &call]);
    reader.run(0);
    let failed = reader.run(1);
    let toolbox = "netshoot --labels side=front -- wget";
    assert!(failed.notes.iter().any(|it| it[0].contains(toolbox)), "{failed:#?}");
    reader.choose(1, 0);
    reader.wait(20);
    assert!(reader.blocks[&1].output.contains("Welcome to nginx"), "{:#?}", reader.blocks[&1]);
}

#[test]
fn another_way_that_begins_with_a_file_is_left_out_whole_and_offered_once() {
    let other = "cat > a.yaml <<EOF\n{apiVersion: v1, kind: Namespace, metadata: {name: b}}\nEOF";
    let text = format!("kubectl create ns a\n# or\n{other}\nkubectl create -f a.yaml");
    let mut reader = Reader::new(&[&text]);
    let view = reader.run(0);
    assert_eq!((view.state, view.output.as_str()), (Done, "namespace/a created\n"));
    assert!(view.notes[0][0].ends_with("kubectl create -f a.yaml"), "{view:#?}");
    let view = reader.choose(0, 0);
    check(&view, Done, "namespace/b created");
    assert!(view.choices.is_empty(), "{view:#?}");
}

#[test]
fn a_folder_that_a_site_cannot_list_is_explained() {
    let files = Some(orrery_view::tutorial::Folder::default());
    let page = TutorialPage { files, ..page("", &["kubectl apply -f extra/"]) };
    let mut reader = Reader::open(None, page);
    reader.run(0);
    while let Some(path) = reader.wanted.pop() {
        reader.act(TutorialAction::Supply { path, text: None });
    }
    let view = &reader.blocks[&0];
    assert!(
        view.notes.iter().any(|it| it[0].contains("no list of the files in extra/")),
        "{view:#?}"
    );
}

#[test]
fn an_assumed_installation_passes_if_the_page_shows_the_result() {
    let command = "$ kubectl exec box -- sh -c 'apt-get update > /dev/null; echo ready'";
    let mut reader =
        Reader::new(&[POD, &format!("{command}\nready"), &format!("{command}\nother")]);
    reader.run(0);
    assert_eq!([reader.run(1).state, reader.run(2).state], [Done, NotSimulated]);
}

#[test]
fn a_guessed_name_does_not_hide_a_folder_of_the_repository() {
    let manifest = "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: example\n";
    let listing = Some(vec!["notes/a.md".into(), "labs/one/settings.yaml".into()]);
    let files = Some(Folder { path: "notes".into(), listing, may_list: false });
    let blog = page("", &[manifest, "kubectl apply -f labs/one/"]);
    let label = |page| Reader::open(None, page).blocks[&0].label.clone();
    assert_eq!(label(blog.clone()), "labs/one/example-configmap.yaml");
    assert_eq!(label(TutorialPage { files, ..blog }), "example-configmap.yaml");
}
